#!/bin/bash
# The command of the image. "run restore FOLDER [flags]" fills the directories from a backup, with the settings that the node will have.
[[ $1 != restore ]] || exec /opt/kafka/bin/sluice backup restore "$2" /etc/kafka/docker/server.properties "${@:3}"
exec /etc/confluent/docker/run "$@"
