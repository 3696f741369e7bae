# Alarms for Sluice. docs/recover/README.md says what each one means, and what to do.
# A job whose name begins with "sluice" is one cluster. The annotation "console" is a path in its web console.
# All durations are in minutes, because ./campaign alarms shortens those.
groups:
  - name: sluice-cluster
    rules:
      - alert: SluiceNodeDown
        expr: up{job=~"sluice.*"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} does not respond."
          description: Check its machine, read the end of its log, and start it again.
          console: /brokers

      # Several nodes report the same finding. The window joins the phases of a fault that comes and goes.
      - alert: SluiceSickNode
        expr: max by (job, culprit, kind) (max_over_time(sluice_node_finding{job=~"sluice.*", severity="problem"}[1m]))
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "Node {{ $labels.culprit }} of {{ $labels.job }} is sick: {{ $labels.kind }}."
          description: Run "sluice cluster health", which names the cause, the effect and the remedy.
          console: /

      # Written with "unless", so that it also fires if nodes respond but leave the metric out, as they do while their disks stall.
      - alert: SluiceNoController
        expr: count by (job) (up{job=~"sluice.*"}) unless sum by (job) (kafka_controller_kafkacontroller_activecontrollercount) == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }} has no active controller, or more than one."
          description: More than half of the controllers must run and reach one another.
          console: /quorum

      - alert: SluiceOfflinePartitions
        expr: max by (job) (kafka_controller_kafkacontroller_offlinepartitionscount{job=~"sluice.*"}) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Partitions without a leader in {{ $labels.job }}: {{ $value }}."
          description: Nobody can write or read them. Start the brokers that have their replicas.
          console: /topics

      - alert: SluiceUnderMinIsr
        expr: sum by (job) (kafka_server_replicamanager_underminisrpartitioncount{job=~"sluice.*"}) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Partitions with too few in-sync replicas in {{ $labels.job }}: {{ $value }}."
          description: Producers with acks=all are refused. Bring back the brokers that are not in sync.
          console: /topics

      - alert: SluiceUnderReplicated
        expr: sum by (job) (kafka_server_replicamanager_underreplicatedpartitions{job=~"sluice.*"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Partitions with a replica that is not in sync in {{ $labels.job }}: {{ $value }}."
          description: Find the broker that is behind, and restart no other one until it has caught up.
          console: /brokers

  - name: sluice-nodes
    rules:
      # A node's own certificate has the alarm SluiceCertificateExpires.
      - alert: SluiceNodeWarning
        expr: max by (job, culprit, kind) (sluice_node_finding{job=~"sluice.*", severity="warning", kind!="certificate-expiring"})
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.culprit }} of {{ $labels.job }} has a warning: {{ $labels.kind }}."
          description: Run "sluice cluster health", which names the cause, the effect and the remedy.
          console: /

      - alert: SluiceRestartLoop
        expr: changes(process_start_time_seconds{job=~"sluice.*"}[30m]) >= 3
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has restarted {{ $value }} times in half an hour."
          description: Read its log before each start. If that just ends, check the limit for its memory.
          console: /brokers

      - alert: SluiceTieredStorageFails
        expr: increase(kafka_server_brokertopicmetrics_remotecopyerrors_total{job=~"sluice.*", topic=""}[3m]) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} can't copy segments to tiered storage."
          description: Its disks fill up meanwhile. Look for "Tiered storage could not" in its log.
          console: /brokers

      - alert: SluiceDamageBeyondRepair
        expr: sluice_damaged_replicas_beyond_repair > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Replicas on {{ $labels.instance }} with damage that no running broker can repair: {{ $value }}."
          description: Consumers can't get past it. Start the brokers that are down. "sluice cluster health" names the records.
          console: /

      # Most repairs are over between two scrapes, so only the counter shows them.
      - alert: SluiceDamageFound
        expr: increase(sluice_damage_found_total[10m]) > 0 or sluice_damaged_replicas > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has found damaged records."
          description: It repairs them from other replicas. Its log names them. Test its disks.
          console: /

      - alert: SluiceRetentionBlocked
        expr: sluice_retention_blocked_partitions > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Replicas on {{ $labels.instance }} that keep old records because of a timestamp in the future: {{ $value }}."
          description: Correct the producer's clock, and remove the records. "sluice cluster health" names the partitions.
          console: /

      - alert: SluiceLogDirectoryOffline
        expr: kafka_log_logmanager_logdirectoryoffline{job=~"sluice.*"} == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} can't use {{ $labels.logDirectory }}."
          description: The disk has failed. Repair or replace it, and restart the node.
          console: /brokers

      # Also fires if retention and producers take turns, so that the disk is full only now and then.
      - alert: SluiceDiskFull
        expr: max_over_time(sluice_disk_below_reserve[1m]) == 1
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "The disk of {{ $labels.logDirectory }} on {{ $labels.instance }} is full, and producers are refused."
          description: Delete topics or records, shorten their retention, or add space. Writing resumes by itself.
          console: /topics

      - alert: SluiceDiskAlmostFull
        expr: 1 - sluice_disk_usable_bytes / sluice_disk_total_bytes > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The disk of {{ $labels.logDirectory }} on {{ $labels.instance }} is {{ $value | humanizePercentage }} full."
          description: >-
            {{ with printf "sluice_disk_deleted_bytes{job=%q, instance=%q, logDirectory=%q} >= sluice_disk_total_bytes / 100"
            $labels.job $labels.instance $labels.logDirectory | query }}Deleted topics that can still be restored take
            {{ . | first | value | humanize1024 }}B of it.
            "sluice topic list --deleted" shows them, and "sluice topic purge" frees their space. Do that first.
            {{ end }}Shorten the retention of large topics, or add space. Never delete segment files by hand.
          console: /brokers

      # A new topic grows until its retention begins. That is no reason for an alarm while most of the disk is free.
      - alert: SluiceDiskFullWithinADay
        expr: predict_linear(sluice_disk_usable_bytes[60m], 24 * 3600) < 0 and sluice_disk_usable_bytes / sluice_disk_total_bytes < 0.5
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "At this rate, the disk of {{ $labels.logDirectory }} on {{ $labels.instance }} is full within a day."
          description: Find the topic that grows. Limit its size or its producers, purge deleted topics, or add space.
          console: /topics

      # A node without requests keeps its last quantiles.
      - alert: SluiceSlowProduce
        expr: >-
          kafka_network_requestmetrics_totaltimems{job=~"sluice.*", request="Produce", quantile="0.99"} > 1000
          and ignoring (quantile) rate(kafka_network_requestmetrics_totaltimems_count{request="Produce"}[5m]) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'One in a hundred writes to {{ $labels.instance }} takes {{ $value | printf "%.0f" }} ms or more.'
          description: Look for a slow follower, a slow disk or busy processor loops in the dashboard.
          console: /brokers

      - alert: SluiceCertificateExpires
        expr: (sluice_certificate_expiry_time_seconds - time()) / 86400 < 14
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The certificate for {{ $labels.listener }} on {{ $labels.instance }} has {{ $value | printf "%.1f" }} days left.'
          description: Replace the file of the key store. The node loads it without a restart.
          console: /settings

      # The node reads its clock at some moment of the scrape. Only the distance from that span counts, so a slow scrape is no alarm.
      - alert: SluiceClockSkew
        expr: abs(sluice_time_seconds - timestamp(sluice_time_seconds) - scrape_duration_seconds / 2) - scrape_duration_seconds / 2 > 0.1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The clocks of {{ $labels.instance }} and Prometheus differ by {{ $value | humanizeDuration }}."
          description: Check the time synchronization of both machines.
          console: /brokers

  - name: sluice-consumers
    rules:
      # Without the instance, so that the series goes on when another node becomes the coordinator.
      # Nodes with sluice.metrics.partitions.enable=false have a sum for each topic instead.
      - record: sluice:group_offset
        expr: >-
          max by (job, consumergroup, topic, partition) (kafka_consumergroup_current_offset{job=~"sluice.*"} >= 0)
          or sum by (job, consumergroup, topic) (sluice_group_topic_offset)

      # The coordinator knows the group's offset, and the leader knows the end of the partition. They are often different nodes.
      # If one of them shows no partitions, the lag is the one that the coordinator has found.
      - record: sluice:group_lag
        expr: >-
          clamp_min(
            max by (job, topic, partition) (kafka_topic_partition_current_offset)
            - on (job, topic, partition) group_right () sluice:group_offset, 0)
          or max by (job, consumergroup, topic, partition) (kafka_consumergroup_lag{job=~"sluice.*"})
          or sum by (job, consumergroup, topic) (sluice_group_topic_lag)

      - alert: SluiceGroupLag
        expr: sum by (job, consumergroup) (sluice:group_lag) > 10000
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The group {{ $labels.consumergroup }} is {{ $value | humanize }} records behind."
          description: Add consumers, or make them faster. Delete the group if nobody needs it.
          console: /group?name={{ $labels.consumergroup | urlquery }}

      # A group that has read everything can have a lag of 1, because the marker of a transaction takes an offset.
      - alert: SluiceGroupStuck
        expr: >-
          count by (job, consumergroup, topic) (
            sluice:group_lag{partition!=""} > 1 and sluice:group_lag offset 5m > 1 and changes(sluice:group_offset[5m]) == 0)
          or sum by (job, consumergroup, topic) (sluice_group_stuck_partitions) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The group {{ $labels.consumergroup }} makes no progress in {{ $value }} of the partitions of {{ $labels.topic }}."
          description: Its consumers are gone, hang, or fail at the same record again and again. Read their logs.
          console: /group?name={{ $labels.consumergroup | urlquery }}

      - alert: SluiceScheduleLate
        expr: max by (job, topic) (sluice_schedule_overdue_seconds) > 60
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Scheduled records of {{ $labels.topic }} are {{ $value | humanizeDuration }} late."
          description: The records stay pending. "sluice schedule list" shows whether delivery is blocked, or only behind.
          console: /topics/{{ $labels.topic }}

      - alert: SluiceDeadLettersHeld
        expr: sum by (job, group) (sluice_dead_letters_held) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Share group {{ $labels.group }} can't write {{ $value }} dead letters."
          description: The records wait, and soon hold up their partitions. "sluice share-group describe" shows the cause.
          console: /group?name={{ $labels.group | urlquery }}

      # The counter of a topic appears with its first record, which increase() doesn't see. The second part finds such new counters.
      - alert: SluiceDeadLetters
        expr: >-
          sum by (job, topic) (
            increase(kafka_server_brokertopicmetrics_messagesin_total{job=~"sluice.*", topic=~"(?i).*dl[tq]|dlq[.].*"}[10m]) > 0
            or (
              kafka_server_brokertopicmetrics_messagesin_total{job=~"sluice.*", topic=~"(?i).*dl[tq]|dlq[.].*"}
              unless kafka_server_brokertopicmetrics_messagesin_total offset 10m
              and on (job, instance) up offset 10m == 1))
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.topic }} has new dead letters."
          description: See why with "sluice dlt show", remove the cause, and send them again with "sluice dlt replay".
          console: /topics/{{ $labels.topic }}/messages
