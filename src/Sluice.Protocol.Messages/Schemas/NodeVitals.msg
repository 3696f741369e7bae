# NodeVitals.msg — what a node of Sluice tells its peers about its own progress, inside DescribeCluster. It is never stored.

data NodeVitals v0 flexible v0+
  NodeId             int32
  MetadataOffset     int64   # of the image from which the node has chosen its links
  IsRefusingClients  bool
  ClockOffsetMs      int64   # how far its clock is ahead of the majority; 0 while they agree
  BusyPercent        int8    # how often its lanes have recently had to wait for a processor
  StalledLane        string  # the lane for requests that has not responded for longest
  StalledLaneMs      int32
  Disks              []Disk
    Path                 string
    Operation            int8   # of the oldest unfinished I/O
    OldestIoMs           int32
    WriteLatencyMs       int32
    WriteBytesPerSecond  int64
  Links              []Link  # a link to a port for brokers or controllers is left out while it is good
    NodeId       int32
    Kind         int8
    Listener     string
    Address      string
    SilentMs     int32
    LatePercent  int8
    IsRefused    bool
    WasReached   bool
