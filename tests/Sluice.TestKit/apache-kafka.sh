#!/usr/bin/env bash
# Runs a tool of the Apache Kafka in KAFKA_HOME in the way that sluice runs its own: apache-kafka.sh kafka-topics --list …
# It needs only libs/, and writes nothing into that folder. Warnings and errors go to standard error.
set -eu
tool=${1:?name a tool, such as kafka-topics}
shift
tools=org.apache.kafka.tools
case ${tool#kafka-} in
  server-start) main=kafka.Kafka ;;
  storage) main=kafka.tools.StorageTool ;;
  configs)
    main=$tools.ConfigCommand
    if compgen -G "${KAFKA_HOME:-}/libs/kafka-tools-4.3.*" >/dev/null; then main=kafka.admin.ConfigCommand; fi ;;
  metadata-shell) main=org.apache.kafka.shell.MetadataShell ;;
  acls) main=$tools.AclCommand ;;
  broker-api-versions) main=$tools.BrokerApiVersionsCommand ;;
  client-metrics) main=$tools.ClientMetricsCommand ;;
  cluster) main=$tools.ClusterTool ;;
  console-consumer) main=$tools.consumer.ConsoleConsumer ;;
  console-producer) main=$tools.ConsoleProducer ;;
  console-share-consumer) main=$tools.consumer.ConsoleShareConsumer ;;
  consumer-groups) main=$tools.consumer.group.ConsumerGroupCommand ;;
  consumer-perf-test) main=$tools.ConsumerPerformance ;;
  delegation-tokens) main=$tools.DelegationTokenCommand ;;
  delete-records) main=$tools.DeleteRecordsCommand ;;
  dump-log) main=$tools.DumpLogSegments ;;
  e2e-latency) main=$tools.EndToEndLatency ;;
  features) main=$tools.FeatureCommand ;;
  get-offsets) main=$tools.GetOffsetShell ;;
  groups) main=$tools.GroupsCommand ;;
  jmx) main=$tools.JmxTool ;;
  leader-election) main=$tools.LeaderElectionCommand ;;
  log-dirs) main=$tools.LogDirsCommand ;;
  metadata-quorum) main=$tools.MetadataQuorumCommand ;;
  producer-perf-test) main=$tools.ProducerPerformance ;;
  reassign-partitions) main=$tools.reassign.ReassignPartitionsCommand ;;
  replica-verification) main=$tools.ReplicaVerificationTool ;;
  share-consumer-perf-test) main=$tools.ShareConsumerPerformance ;;
  share-groups) main=$tools.consumer.group.ShareGroupCommand ;;
  streams-application-reset) main=$tools.StreamsResetter ;;
  streams-groups) main=$tools.streams.StreamsGroupCommand ;;
  topics) main=$tools.TopicCommand ;;
  transactions) main=$tools.TransactionsCommand ;;
  verifiable-consumer) main=$tools.VerifiableConsumer ;;
  verifiable-producer) main=$tools.VerifiableProducer ;;
  verifiable-share-consumer) main=$tools.VerifiableShareConsumer ;;
  *) echo "$0 doesn't know the tool $tool. Add its main class there." >&2; exit 2 ;;
esac

# A node has Kafka's own defaults, so that measurements are fair. Tools that measure nothing should start soon.
heap=-Xmx512M flags="-XX:+UseSerialGC -XX:TieredStopAtLevel=1"
case $tool in
  kafka-server-start)
    heap="-Xmx1G -Xms1G"
    flags="-XX:+UseG1GC -XX:MaxGCPauseMillis=20 -XX:InitiatingHeapOccupancyPercent=35 -XX:+ExplicitGCInvokesConcurrent" ;;
  *-perf-test | *-latency) flags=-XX:+UseG1GC ;;
esac
read -ra options <<<"${KAFKA_HEAP_OPTS:-$heap} $flags ${SLUICE_TEST_JAVA_OPTIONS:-} -Djava.awt.headless=true ${KAFKA_OPTS:-}"
exec java "${options[@]}" "-Dlog4j2.configurationFile=${0%.sh}.properties" \
  -cp "${KAFKA_HOME:?must name the folder of Apache Kafka}/libs/*" "$main" "$@"
