#!/bin/bash
# /etc/confluent/docker/run. Its first two stages are needed only if somebody has changed a stage, as Testcontainers and many users do.
set -e
trap 'exit 143' TERM # The first process of a container gets only the signals that it handles.
trap 'exit 130' INT
# shellcheck source=/dev/null
. /etc/confluent/docker/bash-config
while [[ ${1-} == [A-Z]*=* ]]; do export "${1?}"; shift; done
if [[ $(cat /etc/confluent/docker/{configure,ensure,launch,run}) != "$(</opt/kafka/.stages)" ]]; then
  /etc/confluent/docker/configure
  /etc/confluent/docker/ensure
fi
exec /etc/confluent/docker/launch "$@"
