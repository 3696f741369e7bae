# For "promtool test rules": what ./campaign alarms can't easily cause, with the real durations. There is one value for each minute.
rule_files: [../../../deploy/prometheus/alarms.yml]
tests:
  - name: A group is stuck also if its coordinator changes, but not if it is slow, has just got records, or stands before a marker
    interval: 1m
    input_series:
      - { series: 'kafka_topic_partition_current_offset{job="sluice", instance="a", topic="t", partition="0"}', values: 100+0x10 }
      - { series: 'kafka_topic_partition_current_offset{job="sluice", instance="b", topic="t", partition="0"}', values: 7+0x10 }
      - { series: 'kafka_topic_partition_current_offset{job="sluice", instance="a", topic="u", partition="0"}', values: 5+0x4 50+0x5 }
      - series: kafka_consumergroup_current_offset{job="sluice", instance="c", consumergroup="a&b", topic="t", partition="0"}
        values: 40+0x4 stale
      - series: kafka_consumergroup_current_offset{job="sluice", instance="d", consumergroup="a&b", topic="t", partition="0"}
        values: _x4 40+0x6
      - { series: 'kafka_consumergroup_current_offset{job="sluice", consumergroup="slow", topic="t", partition="0"}', values: 1+1x10 }
      - { series: 'kafka_consumergroup_current_offset{job="sluice", consumergroup="done", topic="t", partition="0"}', values: 99+0x10 }
      - { series: 'kafka_consumergroup_current_offset{job="sluice", consumergroup="idle", topic="u", partition="0"}', values: 5+0x10 }
    alert_rule_test:
      - eval_time: 7m
        alertname: SluiceGroupStuck
        exp_alerts:
          - exp_labels: { job: sluice, consumergroup: a&b, topic: t, severity: warning }
            exp_annotations:
              summary: The group a&b makes no progress in 1 of the partitions of t.
              description: Its consumers are gone, hang, or fail at the same record again and again. Read their logs.
              console: /group?name=a%26b

  - name: Groups are judged although some nodes show no partitions
    interval: 1m
    input_series:
      - { series: 'sluice_group_topic_offset{job="sluice", instance="a", consumergroup="g", topic="t"}', values: 5+0x10 }
      - { series: 'sluice_group_topic_lag{job="sluice", instance="a", consumergroup="g", topic="t"}', values: 30+0x10 }
      - { series: 'sluice_group_topic_lag{job="sluice", instance="b", consumergroup="g", topic="t"}', values: 12+0x10 }
      - { series: 'sluice_group_stuck_partitions{job="sluice", instance="a", consumergroup="g", topic="t"}', values: 0+0x4 2+0x5 }
      - { series: 'sluice_group_topic_offset{job="sluice", instance="a", consumergroup="markers", topic="t"}', values: 5+0x10 }
      - { series: 'sluice_group_topic_lag{job="sluice", instance="a", consumergroup="markers", topic="t"}', values: 3+0x10 }
      - { series: 'sluice_group_stuck_partitions{job="sluice", instance="a", consumergroup="markers", topic="t"}', values: 0+0x10 }
      - { series: 'kafka_consumergroup_lag{job="sluice", instance="c", consumergroup="mixed", topic="t", partition="0"}', values: 9+0x10 }
    promql_expr_test:
      - expr: sum by (consumergroup) (sluice:group_lag)
        eval_time: 7m
        exp_samples:
          - { labels: '{consumergroup="g"}', value: 42 }
          - { labels: '{consumergroup="markers"}', value: 3 }
          - { labels: '{consumergroup="mixed"}', value: 9 }
    alert_rule_test:
      - eval_time: 7m
        alertname: SluiceGroupStuck
        exp_alerts:
          - exp_labels: { job: sluice, consumergroup: g, topic: t, severity: warning }
            exp_annotations:
              summary: The group g makes no progress in 2 of the partitions of t.
              description: Its consumers are gone, hang, or fail at the same record again and again. Read their logs.
              console: /group?name=g

  - name: The first dead letter and later ones count, but not those from before the start of Prometheus
    interval: 1m
    input_series:
      - { series: 'up{job="sluice", instance="a"}', values: 1+0x30 }
      - { series: 'kafka_server_brokertopicmetrics_messagesin_total{job="sluice", instance="a", topic="old.DLT"}', values: 5+0x30 }
      - { series: 'kafka_server_brokertopicmetrics_messagesin_total{job="sluice", instance="a", topic="new.DLT"}', values: _x12 1+0x18 }
      - { series: 'kafka_server_brokertopicmetrics_messagesin_total{job="sluice", instance="a", topic="more-dlq"}', values: 5+0x11 6+0x18 }
      - { series: 'kafka_server_brokertopicmetrics_messagesin_total{job="sluice", instance="a", topic="orders"}', values: 1+1x30 }
    alert_rule_test:
      - { eval_time: 5m, alertname: SluiceDeadLetters, exp_alerts: [] }
      - { eval_time: 25m, alertname: SluiceDeadLetters, exp_alerts: [] }
    promql_expr_test:
      - eval_time: 13m
        expr: count by (topic) (ALERTS{alertname="SluiceDeadLetters"})
        exp_samples: [{ labels: '{topic="new.DLT"}', value: 1 }, { labels: '{topic="more-dlq"}', value: 1 }]

  - name: Dead letters of share groups count when they are written, and when they are held up for long
    interval: 1m
    input_series:
      - { series: 'sluice_dead_letters_held{job="sluice", instance="a", group="moment"}', values: 0+0x4 3+0x2 }
      - { series: 'sluice_dead_letters_held{job="sluice", instance="a", group="moved"}', values: 2+0x3 0+0x3 }
      - { series: 'sluice_dead_letters_held{job="sluice", instance="b", group="moved"}', values: 0+0x3 2+0x3 }
      - { series: 'kafka_server_brokertopicmetrics_messagesin_total{job="sluice", instance="a", topic="dlq.mailers"}', values: 1+1x7 }
    promql_expr_test:
      - eval_time: 7m
        expr: count by (alertname, group, topic) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="SluiceDeadLettersHeld", group="moved"}', value: 1 }
          - { labels: '{alertname="SluiceDeadLetters", topic="dlq.mailers"}', value: 1 }

  - name: A clock can be wrong in both directions, and a slow scrape is no wrong clock
    interval: 1m
    input_series:
      - { series: 'sluice_time_seconds{instance="ahead"}', values: 0.15+60x6 }
      - { series: 'sluice_time_seconds{instance="behind"}', values: -0.15+60x6 }
      - { series: 'sluice_time_seconds{instance="slow"}', values: 2.9+60x6 }
      - { series: 'scrape_duration_seconds{instance="ahead"}', values: 0.01+0x6 }
      - { series: 'scrape_duration_seconds{instance="behind"}', values: 0.01+0x6 }
      - { series: 'scrape_duration_seconds{instance="slow"}', values: 3+0x6 }
    promql_expr_test:
      - eval_time: 6m
        expr: count by (instance) (ALERTS{alertstate="firing"})
        exp_samples: [{ labels: '{instance="ahead"}', value: 1 }, { labels: '{instance="behind"}', value: 1 }]

  - name: Each cluster needs its own controller, a missing metric is none, and other jobs don't count
    interval: 1m
    input_series:
      - { series: 'up{job="sluice"}', values: 1+0x2 }
      - { series: 'up{job="sluice-stalled"}', values: 1+0x2 }
      - { series: 'up{job="database"}', values: 0+0x2 }
      - { series: 'kafka_controller_kafkacontroller_activecontrollercount{job="sluice"}', values: 1+0x2 }
    promql_expr_test:
      - eval_time: 2m
        expr: count by (alertname, job) (ALERTS)
        exp_samples: [{ labels: '{alertname="SluiceNoController", job="sluice-stalled"}', value: 1 }]

  - name: The old quantile of a node without producers is no alarm
    interval: 1m
    input_series:
      - { series: 'kafka_network_requestmetrics_totaltimems{job="sluice", request="Produce", quantile="0.99"}', values: 5000+0x20 }
      - { series: 'kafka_network_requestmetrics_totaltimems_count{job="sluice", request="Produce"}', values: 0 1+0x19 }
    alert_rule_test:
      - { eval_time: 15m, alertname: SluiceSlowProduce, exp_alerts: [] }

  - name: A disk that lasts for two days is no alarm, but one that lasts for twelve hours is
    interval: 1m
    input_series:
      - { series: 'sluice_disk_usable_bytes{instance="days"}', values: 2880-1x30 }
      - { series: 'sluice_disk_usable_bytes{instance="hours"}', values: 2880-4x30 }
      - { series: 'sluice_disk_total_bytes{instance="days"}', values: 10000+0x30 }
      - { series: 'sluice_disk_total_bytes{instance="hours"}', values: 10000+0x30 }
    promql_expr_test:
      - eval_time: 30m
        expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        exp_samples: [{ labels: '{alertname="SluiceDiskFullWithinADay", instance="hours"}', value: 1 }]

  - name: The alarm for a disk advises a purge first, if deleted topics take space there
    interval: 1m
    input_series:
      - { series: 'sluice_disk_usable_bytes{job="sluice", instance="a", logDirectory="/kept"}', values: 1800+0x6 }
      - { series: 'sluice_disk_usable_bytes{job="sluice", instance="a", logDirectory="/live"}', values: 1800+0x6 }
      - { series: 'sluice_disk_total_bytes{job="sluice", instance="a", logDirectory="/kept"}', values: 10000+0x6 }
      - { series: 'sluice_disk_total_bytes{job="sluice", instance="a", logDirectory="/live"}', values: 10000+0x6 }
      - { series: 'sluice_disk_deleted_bytes{job="sluice", instance="a", logDirectory="/kept"}', values: 6144+0x6 }
      - { series: 'sluice_disk_deleted_bytes{job="sluice", instance="a", logDirectory="/live"}', values: 0+0x6 }
    alert_rule_test:
      - eval_time: 6m
        alertname: SluiceDiskAlmostFull
        exp_alerts:
          - exp_labels: { job: sluice, instance: a, logDirectory: /kept, severity: warning }
            exp_annotations:
              summary: The disk of /kept on a is 82% full.
              description: >-
                Deleted topics that can still be restored take 6kiB of it. "sluice topic list --deleted" shows them, and
                "sluice topic purge" frees their space. Do that first. Shorten the retention of large topics, or add space. Never delete
                segment files by hand.
              console: /brokers
          - exp_labels: { job: sluice, instance: a, logDirectory: /live, severity: warning }
            exp_annotations:
              summary: The disk of /live on a is 82% full.
              description: Shorten the retention of large topics, or add space. Never delete segment files by hand.
              console: /brokers

  - name: A disk that is full for a moment is no alarm, but one that stays so is
    interval: 1m
    input_series:
      - { series: 'sluice_disk_below_reserve{instance="moment"}', values: 0 0 0 1 0 0 }
      - { series: 'sluice_disk_below_reserve{instance="lasting"}', values: 0 0 0 1 1 1 }
    promql_expr_test:
      - eval_time: 5m
        expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        exp_samples: [{ labels: '{alertname="SluiceDiskFull", instance="lasting"}', value: 1 }]

  - name: One failed upload is no alarm, but lasting failures are
    interval: 1m
    input_series:
      - { series: 'kafka_server_brokertopicmetrics_remotecopyerrors_total{job="sluice", instance="once"}', values: 0 1+0x14 }
      - { series: 'kafka_server_brokertopicmetrics_remotecopyerrors_total{job="sluice", instance="lasting"}', values: 0+2x15 }
    promql_expr_test:
      - eval_time: 12m
        expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        exp_samples: [{ labels: '{alertname="SluiceTieredStorageFails", instance="lasting"}', value: 1 }]

  - name: Damage is told also if it was repaired at once, and wakes somebody only if it stays beyond repair
    interval: 1m
    input_series:
      - { series: 'sluice_damage_found_total{instance="repaired"}', values: 0+0x10 1+0x4 }
      - { series: 'sluice_damage_found_total{instance="long ago"}', values: 0 1+0x14 }
      - { series: 'sluice_damaged_replicas{instance="lost"}', values: 1+0x15 }
      - { series: 'sluice_damaged_replicas_beyond_repair{instance="lost"}', values: 1+0x15 }
      - { series: 'sluice_damaged_replicas_beyond_repair{instance="during a restart"}', values: 0+0x14 1 }
    promql_expr_test:
      - eval_time: 15m
        expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="SluiceDamageFound", instance="repaired"}', value: 1 }
          - { labels: '{alertname="SluiceDamageFound", instance="lost"}', value: 1 }
          - { labels: '{alertname="SluiceDamageBeyondRepair", instance="lost"}', value: 1 }

  - name: Retention that is blocked for a moment is no alarm
    interval: 1m
    input_series:
      - { series: 'sluice_retention_blocked_partitions{instance="moment"}', values: 0+0x7 1+0x4 }
      - { series: 'sluice_retention_blocked_partitions{instance="lasting"}', values: 1+0x12 }
    promql_expr_test:
      - eval_time: 12m
        expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        exp_samples: [{ labels: '{alertname="SluiceRetentionBlocked", instance="lasting"}', value: 1 }]

  - name: Replication that avoids the object store raises an alarm if that lasts
    interval: 1m
    input_series:
      - { series: 'sluice_node_finding{job="sluice", instance="a", culprit="1", kind="store-replication-failing", severity="warning"}', values: 1+0x20 }
      - { series: 'sluice_node_finding{job="sluice", instance="b", culprit="2", kind="store-replication-bypassed", severity="warning"}', values: 1+0x3 stale }
    promql_expr_test:
      - eval_time: 16m
        expr: count by (alertname, kind) (ALERTS{kind!="", alertstate="firing"})
        exp_samples: [{ labels: '{alertname="SluiceNodeWarning", kind="store-replication-failing"}', value: 1 }]

  - name: A sick node raises one alarm although several nodes report it, and a single blip and a warning raise none
    interval: 1m
    input_series:
      - { series: 'sluice_node_finding{job="sluice", instance="a", culprit="3", kind="disk-stalled", severity="problem"}', values: 1+0x6 }
      - { series: 'sluice_node_finding{job="sluice", instance="b", culprit="3", kind="disk-stalled", severity="problem"}', values: 1+0x6 }
      - { series: 'sluice_node_finding{job="sluice", instance="a", culprit="2", kind="link-lossy", severity="problem"}', values: _x4 1 stale }
      - { series: 'sluice_node_finding{job="sluice", instance="a", culprit="1", kind="node-drained", severity="warning"}', values: 1+0x20 }
    alert_rule_test:
      - eval_time: 6m
        alertname: SluiceSickNode
        exp_alerts:
          - exp_labels: { job: sluice, culprit: "3", kind: disk-stalled, severity: critical }
            exp_annotations:
              summary: "Node 3 of sluice is sick: disk-stalled."
              description: Run "sluice cluster health", which names the cause, the effect and the remedy.
              console: /
    promql_expr_test:
      - eval_time: 16m
        expr: count by (culprit) (ALERTS{alertname="SluiceNodeWarning", alertstate="firing"})
        exp_samples: [{ labels: '{culprit="1"}', value: 1 }]

  - name: Scheduled records are late also if their leader changes, but not during a burst that ends
    interval: 1m
    input_series:
      - { series: 'sluice_schedule_overdue_seconds{job="sluice", instance="a", topic="stuck"}', values: 120+60x3 stale }
      - { series: 'sluice_schedule_overdue_seconds{job="sluice", instance="b", topic="stuck"}', values: _x4 360+60x4 }
      - { series: 'sluice_schedule_overdue_seconds{job="sluice", instance="a", topic="burst"}', values: 0 0 0 30 90 150 210 0 0 }
    alert_rule_test:
      - eval_time: 6m
        alertname: SluiceScheduleLate
        exp_alerts:
          - exp_labels: { job: sluice, topic: stuck, severity: warning }
            exp_annotations:
              summary: Scheduled records of stuck are 8m 0s late.
              description: The records stay pending. "sluice schedule list" shows whether delivery is blocked, or only behind.
              console: /topics/stuck
