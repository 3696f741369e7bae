#!/bin/bash
# The command of the image: chooses the settings, formats new directories and becomes the node. The program itself reads the KAFKA_…
# variables and the secrets, so no password is written to a file.
set -eo pipefail
trap 'exit 143' TERM # The first process of a container gets only the signals that it handles.
trap 'exit 130' INT
sluice=/opt/kafka/bin/sluice

fail() { echo "$*" >&2; exit 1; }

# Compose files from the time of ZooKeeper work if they have one broker. Several would each become a cluster of their own.
replace_zookeeper() {
  [[ ${KAFKA_BROKER_ID:-1} == [01] ]] || fail "KAFKA_BROKER_ID=$KAFKA_BROKER_ID looks like one of several brokers that meet in ZooKeeper," \
    "which Kafka 4 and Sluice don't use. For a cluster, set KAFKA_PROCESS_ROLES and KAFKA_CONTROLLER_QUORUM_VOTERS as in Sluice's" \
    "deploy/compose/cluster.yml. For a single broker, remove KAFKA_ZOOKEEPER_CONNECT."
  echo "KAFKA_ZOOKEEPER_CONNECT is ignored. This node keeps its metadata itself (KRaft), and is a cluster of its own." >&2
  if [[ $KAFKA_ADVERTISED_HOST_NAME && ! $KAFKA_ADVERTISED_LISTENERS ]]; then
    export KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://$KAFKA_ADVERTISED_HOST_NAME:${KAFKA_ADVERTISED_PORT:-9092}
  fi
  # Files for Confluent's image mount their volume here, without a variable. KAFKA_LOG_DIRS wins over this.
  export KAFKA_LOG_DIR=${KAFKA_LOG_DIR:-/var/lib/kafka/data}
  unset "${!KAFKA_ZOOKEEPER_@}" KAFKA_ADVERTISED_HOST_NAME KAFKA_ADVERTISED_PORT
}

# Variables that describe only a broker replace lines of the default file, so the controller must be added to them.
add_controller() {
  local id=${KAFKA_NODE_ID:-$KAFKA_BROKER_ID} port=9093
  [[ $id$KAFKA_LISTENERS$KAFKA_LISTENER_SECURITY_PROTOCOL_MAP ]] || return 0
  if [[ $KAFKA_LISTENERS =~ CONTROLLER://[^,]*:([0-9]+) ]]; then
    port=${BASH_REMATCH[1]}
  elif [[ $KAFKA_LISTENERS ]]; then
    while [[ $KAFKA_LISTENERS == *:$port* ]]; do port=$((port + 1)); done
    KAFKA_LISTENERS+=,CONTROLLER://localhost:$port
  fi
  : "${KAFKA_LISTENER_SECURITY_PROTOCOL_MAP:=PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL}"
  [[ $KAFKA_LISTENER_SECURITY_PROTOCOL_MAP == *CONTROLLER:* ]] || KAFKA_LISTENER_SECURITY_PROTOCOL_MAP+=,CONTROLLER:PLAINTEXT
  export KAFKA_LISTENER_SECURITY_PROTOCOL_MAP KAFKA_NODE_ID=${id:-1} KAFKA_CONTROLLER_QUORUM_VOTERS=${id:-1}@localhost:$port
}

# The image apache/kafka passes the variables through a properties file, where a backslash continues a line or begins an escape.
unescape() {
  local rest=${!1} plain= part pattern=$'^([^\\]*)[\\](u[0-9a-fA-F]{4}|\r?\n[ \t]*|.?)(.*)$' LC_ALL=C.UTF-8
  while [[ $rest =~ $pattern ]]; do
    part=${BASH_REMATCH[2]} rest=${BASH_REMATCH[3]}
    case $part in
      [tnrf] | u????) printf -v part %b "\\$part" ;;
      *$'\n'*) part= ;;
    esac
    plain+=${BASH_REMATCH[1]}$part
  done
  export "$1=$plain$rest"
}

for name in "${!KAFKA_@}"; do
  [[ $name == *_OPTS || ${!name} != *\\* ]] || unescape "$name"
done

# Testcontainers for .NET ends this list with a comma, and compose files often leave it empty for controllers.
KAFKA_ADVERTISED_LISTENERS=${KAFKA_ADVERTISED_LISTENERS%,}
[[ $KAFKA_ADVERTISED_LISTENERS ]] || unset KAFKA_ADVERTISED_LISTENERS
if [[ $KAFKA_ADVERTISED_LISTENERS && ! $KAFKA_LISTENERS ]]; then
  KAFKA_LISTENERS=$(sed -E 's#//[^,]*:([0-9]+)#//:\1#g' <<<"$KAFKA_ADVERTISED_LISTENERS")
  export KAFKA_LISTENERS
fi

if [[ -e /mnt/shared/config/server.properties ]]; then
  file=/mnt/shared/config/server.properties
elif [[ $KAFKA_PROCESS_ROLES$KAFKA_CONTROLLER_QUORUM_VOTERS$KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS ]]; then
  file=/dev/null # A real cluster must not inherit the single replicas of the default file.
else
  file=/etc/kafka/docker/server.properties
  [[ ! $KAFKA_ZOOKEEPER_CONNECT ]] || replace_zookeeper
  add_controller
fi

# "run restore FOLDER [flags]" fills the directories from a backup, with the settings that the node will have.
[[ $1 != restore ]] || exec $sluice backup restore "$2" $file "${@:3}"

# The default id is that of apache/kafka, whose volumes have it. The output is hidden because the node repeats the warnings.
# A restored volume has an id of its own. The node itself refuses directories and controllers that don't belong together.
read -ra flags <<<"$SLUICE_FORMAT_FLAGS"
output=$($sluice kafka-storage format --ignore-formatted --cluster-id="${CLUSTER_ID:-5L6g3nShT-eMCtK--X86sw}" -c $file "${flags[@]}" 2>&1) \
  || [[ $output == *"Invalid cluster.id in"* ]] || fail "$output"

# Testcontainers and many scripts wait for these words.
export SLUICE_READY_TEXT="Kafka Server started (Transitioning from RECOVERY to RUNNING)"
exec $sluice server $file "$@"
