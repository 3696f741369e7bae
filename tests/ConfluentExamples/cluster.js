const { execFileSync, execSync } = require('child_process');
const fs = require('fs');
const { Program } = require('./program');

const firstPort = 25100;
const listeners = { plain: 'PLAINTEXT', tls: 'SSL', sasl: 'SASL_PLAINTEXT', cloud: 'SASL_SSL', controller: 'CONTROLLER' };
const names = [...Object.keys(listeners), 'registry', 'web'];
const addressOf = (name, node) => `127.0.0.1:${firstPort + 10 * node + names.indexOf(name)}`;
const login = 'org.apache.kafka.common.security';

exports.addresses = Object.fromEntries(names.map(name => [name, addressOf(name, 0)]));

const settingsOf = node => `
node.id=${node}
process.roles=${node === 0 ? 'broker,controller' : 'broker'}
log.dirs=data${node}
listeners=${Object.keys(listeners).slice(0, node === 0 ? 5 : 4).map(name => `${listeners[name]}://${addressOf(name, node)}`)}
listener.security.protocol.map=${Object.values(listeners).map(name => `${name}:${name.replace('CONTROLLER', 'PLAINTEXT')}`)}
controller.listener.names=CONTROLLER
controller.quorum.voters=0@${addressOf('controller', 0)}
group.initial.rebalance.delay.ms=0
offsets.topic.num.partitions=3
transaction.state.log.num.partitions=3
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
allow.everyone.if.no.acl.found=true
super.users=User:ANONYMOUS
ssl.keystore.type=PKCS12
ssl.keystore.location=keys.p12
ssl.keystore.password=secret
ssl.truststore.type=PEM
ssl.truststore.location=certificate.pem
ssl.client.auth=required
sasl.enabled.mechanisms=PLAIN,OAUTHBEARER
sluice.sasl.oauthbearer.allow.unsecured=true
` + ['sasl_plaintext', 'sasl_ssl'].map(name => `
listener.name.${name}.plain.sasl.jaas.config=${login}.plain.PlainLoginModule required user_ada="secret";
listener.name.${name}.oauthbearer.sasl.jaas.config=${login}.oauthbearer.OAuthBearerLoginModule required;
`).join('');

// Starts three brokers, because one example wants three replicas. Brokers and clients share one certificate.
exports.startCluster = async sluice => {
  execSync('openssl req -x509 -newkey rsa:2048 -nodes -keyout key.pem -out certificate.pem -subj /CN=examples'
    + ' -addext subjectAltName=IP:127.0.0.1'
    + ' && openssl pkcs12 -export -inkey key.pem -in certificate.pem -out keys.p12 -passout pass:secret', { stdio: 'pipe' });
  await Promise.all([0, 1, 2].map(node => {
    const file = `node${node}.properties`;
    fs.writeFileSync(file, settingsOf(node));
    execFileSync(sluice, ['kafka-storage', 'format', '-t', 'ConfluentExamples0000A', '-c', file]);
    return new Program(sluice, ['server', file]).see(/ is running/);
  }));
};
