#!/bin/bash
# Runs the user's own scripts, as Bitnami's and wurstmeister's images do, and becomes the node. The program does all the translation.
trap 'exit 143' TERM
trap 'exit 130' INT

# Settings and health checks name the copies. A file that is mounted there too can't be replaced, and needn't be.
[[ ! -d /bitnami/kafka/config ]] || cp -RLf /bitnami/kafka/config/. /opt/bitnami/kafka/config 2>/dev/null

done_before=/bitnami/kafka/.user_scripts_initialized
if [[ ! -e $done_before ]] && compgen -G '/docker-entrypoint-initdb.d/*.sh' >/dev/null; then
  # What a script has edited after setup.sh stays.
  settings=/opt/bitnami/kafka/config/server.properties
  [[ -e $settings.shown ]] || /opt/kafka/bin/sluice image show $settings
  for script in /docker-entrypoint-initdb.d/*.sh; do
    # shellcheck source=/dev/null
    if [[ -x $script ]]; then "$script"; else . "$script"; fi || { echo "$script has failed, so the node doesn't start." >&2; exit 1; }
  done
  touch $done_before
fi
[[ -z $CUSTOM_INIT_SCRIPT ]] || /opt/kafka/bin/sluice image show /opt/kafka/config/server.properties
eval "$CUSTOM_INIT_SCRIPT" || { echo "CUSTOM_INIT_SCRIPT has failed, so the node doesn't start." >&2; exit 1; }
exec /opt/kafka/bin/sluice image run "$@"
