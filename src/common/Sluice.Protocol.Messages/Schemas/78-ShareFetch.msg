# 78-ShareFetch.msg — acquires records for a member of a share group.  KIP-932, KIP-1206, KIP-1222
request ShareFetch key 78 v1-2 flexible v0+
  GroupId              string?       =null
  MemberId             string?
  ShareSessionEpoch    int32
  MaxWaitMs            int32
  MinBytes             int32
  MaxBytes             int32         =2147483647
  MaxRecords           int32
  BatchSize            int32
  ShareAcquireMode     int8          v2+ strict
  IsRenewAck           bool          v2+ strict
  Topics               []Topic
    TopicId     uuid
    Partitions  []Partition
      PartitionIndex          int32
      AcknowledgementBatches  []AcknowledgementBatch
        FirstOffset       int64
        LastOffset        int64
        AcknowledgeTypes  []int8
  ForgottenTopicsData  []ForgottenTopic
    TopicId     uuid
    Partitions  []int32

response ShareFetch key 78 v1-2 flexible v0+
  ThrottleTimeMs            int32
  ErrorCode                 int16
  ErrorMessage              string?       =null
  AcquisitionLockTimeoutMs  int32
  Responses                 []Topic
    TopicId     uuid
    Partitions  []Partition
      PartitionIndex           int32
      ErrorCode                int16
      ErrorMessage             string?       =null
      AcknowledgeErrorCode     int16
      AcknowledgeErrorMessage  string?       =null
      CurrentLeader            struct
        LeaderId     int32
        LeaderEpoch  int32
      Records                  records
      AcquiredRecords          []AcquiredRecord
        FirstOffset    int64
        LastOffset     int64
        DeliveryCount  int16
      MissedOffsets            int64         tag10480  # only Sluice: retention has deleted so many offsets that the group had not finished
      LogStartOffset           int64         tag10481  # only Sluice, with MissedOffsets: where the group goes on
  NodeEndpoints             []NodeEndpoint
    NodeId  int32
    Host    string
    Port    int32
    Rack    string?       =null
