global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alarms.yml

# Each cluster needs a job of its own, whose name begins with "sluice". List all nodes, also those that are only controllers.
scrape_configs:
  - job_name: sluice
    static_configs:
      - targets: ["kafka-1:9404", "kafka-2:9404", "kafka-3:9404"]
