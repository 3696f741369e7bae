# 01-Fetch.msg — reads record batches; followers and KRaft replicas replicate with it.  KIP-227, KIP-392, KIP-516, KIP-595, KIP-903, KIP-951
request Fetch key 1 v4-18 flexible v12+
  ClusterId            string?       v12+ tag0 =null
  ReplicaId            int32         v4-14 =-1
  ReplicaState         struct        v15+ tag1
    ReplicaId     int32         =-1
    ReplicaEpoch  int64         =-1
  MaxWaitMs            int32
  MinBytes             int32
  MaxBytes             int32         =2147483647
  IsolationLevel       int8
  SessionId            int32         v7+
  SessionEpoch         int32         v7+ =-1
  Topics               []Topic
    Topic       string        v4-12
    TopicId     uuid          v13+
    Partitions  []Partition
      Partition           int32
      CurrentLeaderEpoch  int32         v9+ =-1
      FetchOffset         int64
      LastFetchedEpoch    int32         v12+ =-1
      LogStartOffset      int64         v5+ =-1
      PartitionMaxBytes   int32
      ReplicaDirectoryId  uuid          v17+ tag0
      HighWatermark       int64         v18+ tag1 =9223372036854775807
      UsesReserve         bool          v13+ tag10400  # only Sluice: the follower of a schedule topic has a full disk
  ForgottenTopicsData  []ForgottenTopic  v7+
    Topic       string        v7-12
    TopicId     uuid          v13+
    Partitions  []int32
  RackId               string        v11+
  RefusesRedirect      bool          v12+ tag10230  # only Sluice: the sender does not follow a PreferredReadReplica
  ReadsStore           bool          v13+ tag10240  # only Sluice: a follower offers to read the records from the object store

response Fetch key 1 v4-18 flexible v12+
  ThrottleTimeMs  int32
  ErrorCode       int16         v7+
  SessionId       int32         v7+
  Responses       []Topic
    Topic       string        v4-12
    TopicId     uuid          v13+
    Partitions  []Partition
      PartitionIndex        int32
      ErrorCode             int16
      HighWatermark         int64
      LastStableOffset      int64         =-1
      LogStartOffset        int64         v5+ =-1
      DivergingEpoch        struct        v12+ tag0
        Epoch      int32         =-1
        EndOffset  int64         =-1
      CurrentLeader         struct        v12+ tag1
        LeaderId     int32         =-1
        LeaderEpoch  int32         =-1
      SnapshotId            struct        v12+ tag2
        EndOffset  int64         =-1
        Epoch      int32         =-1
      AbortedTransactions   []AbortedTransaction?
        ProducerId   int64
        FirstOffset  int64
      PreferredReadReplica  int32         v11+ =-1
      Records               records?
      StoredRanges          []StoredRange?  v13+ tag10240 =null  # only Sluice, for ReadsStore: where the records are
        CreatedMs  int64
        BrokerId   int32
        Number     int32
        Position   int32
        Length     int32
        Checksum   int32
      RemovedEndOffset      int64         v13+ tag10380  # only Sluice, for replicas: tombstones and markers are missing below it
      RecordAges            []RecordAge?  v13+ tag10381 =null  # only Sluice, for followers: how long the cluster has had the records
        EndOffset  int64
        AgeMs      int64
      RemovalCount          int32         v13+ tag10382  # only Sluice, for repairs: changes whenever tombstones or markers are removed
  NodeEndpoints   []NodeEndpoint  v16+ tag0
    NodeId  int32
    Host    string
    Port    int32
    Rack    string?       =null
