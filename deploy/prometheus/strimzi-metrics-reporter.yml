# Only for the dashboards that Strimzi has for its own metrics reporter. Those for jmx_exporter need no rules.
# The names are not on the page of a node, because they would repeat seven more series for each topic.
groups:
  - name: sluice-for-strimzi-metrics-reporter
    rules:
      - record: kafka_controller_controllerstats_uncleanleaderelectionspersec_total
        expr: kafka_controller_controllerstats_uncleanleaderelections_total
      - record: kafka_server_brokertopicmetrics_messagesinpersec_total
        expr: kafka_server_brokertopicmetrics_messagesin_total
      - record: kafka_server_brokertopicmetrics_bytesinpersec_total
        expr: kafka_server_brokertopicmetrics_bytesin_total
      - record: kafka_server_brokertopicmetrics_bytesoutpersec_total
        expr: kafka_server_brokertopicmetrics_bytesout_total
      - record: kafka_server_brokertopicmetrics_totalproducerequestspersec_total
        expr: kafka_server_brokertopicmetrics_totalproducerequests_total
      - record: kafka_server_brokertopicmetrics_failedproducerequestspersec_total
        expr: kafka_server_brokertopicmetrics_failedproducerequests_total
      - record: kafka_server_brokertopicmetrics_totalfetchrequestspersec_total
        expr: kafka_server_brokertopicmetrics_totalfetchrequests_total
      - record: kafka_server_brokertopicmetrics_failedfetchrequestspersec_total
        expr: kafka_server_brokertopicmetrics_failedfetchrequests_total
      - record: kafka_server_raft_channel_metrics_request
        expr: kafka_server_raft_channel_metrics_request_total
      - record: kafka_server_raft_channel_metrics_response
        expr: kafka_server_raft_channel_metrics_response_total
      - record: kafka_server_raft_channel_metrics_incoming_byte
        expr: kafka_server_raft_channel_metrics_incoming_byte_total
      - record: kafka_server_raft_channel_metrics_outgoing_byte
        expr: kafka_server_raft_channel_metrics_outgoing_byte_total
      - record: kafka_server_raft_metrics_current_state_info
        expr: kafka_server_raftmetrics_current_state
