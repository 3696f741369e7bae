#!/bin/bash
# ready.sh [PORT]: a health check that succeeds if this node is ready. The port is that of sluice.http.listeners, by default 9404.
set -e
exec 3<>"/dev/tcp/127.0.0.1/${1:-9404}"
printf 'GET /health/ready HTTP/1.0\r\nHost: localhost\r\n\r\n' >&3
read -r _ status _ <&3
tail -n 1 <&3
[[ $status == 200 ]]
