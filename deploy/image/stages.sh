#!/bin/bash
# /etc/confluent/docker/run. Its first two stages do nothing, but Testcontainers and many users add lines to them or replace them.
set -e
trap 'exit 143' TERM # The first process of a container gets only the signals that it handles.
trap 'exit 130' INT
. /etc/confluent/docker/bash-config
while [[ ${1-} == [A-Z]*=* ]]; do export "${1?}"; shift; done
/etc/confluent/docker/configure
/etc/confluent/docker/ensure
exec /etc/confluent/docker/launch "$@"
