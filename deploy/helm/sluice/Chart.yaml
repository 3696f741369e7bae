apiVersion: v2
name: sluice
description: A cluster of Sluice, which stands in for Apache Kafka. It needs no operator.
type: application
version: 0.7.0
appVersion: 0.7.0
kubeVersion: ">=1.27.0-0"
keywords: [kafka, streaming]
