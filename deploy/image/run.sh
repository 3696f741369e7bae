#!/bin/bash
# The command of the image. "run restore FOLDER [flags]" fills the directories from a backup, with the settings that the node will have.
# As in Apache's image, what users export in these stages counts.
for stage in bash-config configureDefaults configure; do . "/etc/kafka/docker/$stage"; done
[[ ${1-} != restore ]] || exec /opt/kafka/bin/sluice backup restore "$2" /etc/kafka/docker/server.properties "${@:3}"
exec /etc/confluent/docker/run "$@"
