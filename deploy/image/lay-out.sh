#!/bin/bash
# Adds the user, folders and links of the image. It runs as root inside the image, where the program is /opt/kafka/bin/sluice and this
# folder is /etc/kafka/docker. The Dockerfile and the tests both use it.
set -euo pipefail
cd /etc/kafka/docker
chmod 755 . ./*.sh
chmod 644 server.properties
ln -s run.sh run
/opt/kafka/bin/sluice links /opt/kafka/bin --program /opt/kafka/bin/sluice

echo 'appuser:x:1000:1000::/home/appuser:/bin/bash' >>/etc/passwd
echo 'appuser:x:1000:' >>/etc/group

# Platforms that choose a user of their own, such as OpenShift, put it into the group 0.
install -d -o 1000 -g 0 -m 775 /home/appuser /var/lib/kafka /var/lib/kafka/data /etc/kafka/secrets /mnt/shared/config /opt/kafka/config
