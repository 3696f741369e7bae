// How each example is used, and what it must print. A check gets two functions: one starts the example, and one runs a command of sluice.
const assert = require('assert');
const { setTimeout: sleep } = require('timers/promises');
const { addresses: { plain, tls, sasl, cloud, registry, web } } = require('./cluster');
const { token } = require('./registry');

exports.leftOut = {
  AvroGenericMigration: 'its rules need the package Jsonata.Net.Native, which our NuGet feed does not have',
};

// These examples read only what is written after they have joined their group, so the name is typed until it comes back.
const echoes = (topic, echo, ...atEnd) => async (start, sluice) => {
  await sluice('topic', 'create', topic);
  const example = start(plain, registry, topic);
  await example.see(echo, () => example.type('Ada'));
  await example.type('q').end(...atEnd);
};

// The name must come back, although the topic has only the color in plain text.
const encrypts = topic => async (start, sluice) => {
  await sluice('topic', 'create', topic);
  const example = start(plain, registry, topic, topic, 'local-kms', 'key');
  await example.see(/name: Lovelace/, () => example.type('Lovelace'));
  await example.type('q').end();
  const stored = Buffer.from((await sluice('consume', topic, '-f', '%v{hex}')).replace(/\s/g, ''), 'hex').toString();
  assert.match(stored, /blue|green/);
  assert.doesNotMatch(stored, /Lovelace/);
};

// Two examples use the same topics and groups, and may end without leaving the groups.
const countsWords = (...stages) => async (start, sluice) => {
  while (/(map-words|aggregate)-consumer-group.*(Stable|Rebalanc)/i.test(await sluice('group', 'list'))) await sleep(1000);
  await start(plain, 'del').end();
  await start(plain, 'gen').end(/Wrote all input lines/);
  const programs = stages.map(stage => start(plain, stage, 'one'));
  // ExactlyOnceOldBroker commits only when a record arrives.
  for (const output of [/ river 3\n/, / lock 2\n/, / gate 1\n/, /Committed AggregateWords .* [1-9]\d* words/])
    await programs.at(-1).see(output, () => sluice('produce', 'lines', 'more'));
  // The exit code says nothing: after Ctrl-C, ExactlyOnce aborts its transaction, and then throws because it tries to commit it.
  for (const program of programs) await program.interrupt().see(/exiting/i);
};

const acl = 'Topic guarded Literal User:ada * Read Allow';
const commands = [
  ['library-version', /Version: \d/],
  ['create-topic managed', /^$/],
  ['metadata', /Broker: 2 127[^]*Topic: managed Success\s+Partition: 0/],
  [`create-acls ${acl}`, /All create ACL operations completed/],
  ['alter-user-scram-credentials UPSERT bob ScramSha512 5000 password salt', /completed successfully/],
  ['alter-consumer-group-offsets readers managed 0 7', /readers \[ managed .*@7/],
  ['list-consumer-group-offsets readers', /readers \[ managed .*@7/],
  ['list-groups', /Group: readers Success Empty/],
  ['list-consumer-groups 600 -states Empty', /readers, State = Empty, Type = Classic/],
  ['describe-consumer-groups ada secret 1 readers', /State: Empty[^]*operations: Read/, sasl],
  ['describe-topics ada secret 1 managed', /leader: {"Id": \d, "Host": "127[^]*operations: Read Write/, sasl],
  ['describe-cluster ada secret 1', /Cluster Id: ConfluentExamples[^]*operations: Create/, sasl],
  ['incremental-alter-configs 600 Topic managed cleanup.policy=Append:compact', /\[Topic\] managed altered correctly/],
  ['list-offsets ReadCommitted managed 0 LATEST', /managed .*@0: Success/],
  ['elect-leaders Preferred managed 0', /Code: ElectionNotNeeded/],
  ['describe-user-scram-credentials', /User: bob\s+Mechanism: ScramSha512\s+Iterations: 5000/],
  [`describe-acls ${acl}`, /"Name": "guarded".*"Principal": "User:ada"/],
  [`delete-acls ${acl}`, /Deleted ACLs[^]*"Name": "guarded"/],
];

exports.checks = {
  async AdminClient(start) {
    for (const [command, output, address = plain] of commands) await start(address, ...command.split(' ')).end(output);
  },
  async AvroBlogExamples(start) {
    await start('generic-produce', plain, registry).end(/produced to: log-messages/);
    await start('specific-produce', plain, registry).end();
    const consumer = start('consume', plain, registry);
    await consumer.see(/\[Error\] a test log message\n.*\[Info\] a test message 2/);
    await consumer.interrupt().end();
  },
  AvroGeneric: echoes('generic', /Key: Ada\nValue: .*name: Ada/),
  AvroGenericAssociation: echoes('associated', /Consumed - Key: Ada.*name: Ada/, /Deleted associations/),
  AvroGenericEncryption: encrypts('secret-generic'),
  AvroSpecific: echoes('specific', /user name: Ada.*hourly_rate: 67.99/),
  AvroSpecificEncryption: encrypts('secret-specific'),
  async Configuration(start, sluice) {
    await sluice('topic', 'create', 'my-test-topic');
    await start().end(/Read value: 'testvalue'/);
  },
  ConfluentCloud: start => start().end(/consumed: test value/),
  async Consumer(start, sluice) {
    await sluice('topic', 'create', 'read', '--partitions', '1');
    await sluice('produce', 'read', 'hello');
    const member = start('subscribe', plain, 'read');
    await member.see(/assigned: \[0\], all: \[0\][^]*@0: hello[^]*Reached end of topic read[^]*Statistics: {/);
    await member.interrupt().end(/Closing consumer[^]*revoked: \[0\]/);
    const alone = start('manual', plain, 'read');
    await alone.see(/@0: \$hello/);
    await alone.interrupt().end(/Closing consumer/);
  },
  ExactlyOnce: countsWords('map', 'reduce'),
  ExactlyOnceOldBroker: countsWords('proc'),
  JsonEncryption: encrypts('secret-json'),
  JsonSerialization: echoes('json', /user name: Ada.*color: blue/, /"required": \[\s+"name",\s+"favorite_color"/),
  JsonWithReferences: echoes('products', /CONSUMER: product name Ada.*Latitude: 37.7749/),
  async MultiProducer(start, sluice) {
    await start(plain).end();
    assert.match(await sluice('consume', 'first-topic'), /my-value/);
    assert.match(await sluice('consume', 'second-topic', '-f', '%v{hex}'), /0000002a/i);
  },
  OAuthBearerAws: (start, sluice) => exports.checks.OAuthOIDC(start, sluice, cloud),
  async OAuthConsumer(start, sluice) {
    await sluice('topic', 'create', 'private');
    await sluice('produce', 'private', 'hello');
    const consumer = start(sasl, 'private', 'members', 'principal=ada scope=all');
    await consumer.see(/Refreshing the token[^]*@0: hello/);
    await consumer.interrupt().end(/Closing consumer/);
  },
  async OAuthOIDC(start, _, address = sasl) {
    const example = start(address);
    await example.see(/Produced message .*@0, (.*)\nReceived message .*@0: \1/);
    await example.interrupt().end();
  },
  OAuthOIDCAzureIMDS: start => exports.checks.OAuthOIDC(start),
  async OAuthProducer(start) {
    const producer = start(sasl, 'tokens', 'principal=ada scope=all');
    await producer.see(/Refreshing the token[^]*Produced message .*@7/); // by then, its first token has expired
    await producer.interrupt().end();
  },
  async Producer(start, sluice) {
    await start(plain, 'written').type('key first').type('second').end(/delivered to: written .*@1/);
    assert.match(await sluice('consume', 'written'), /first[^]*second/);
  },
  Protobuf: echoes('protobuf', /user name: Ada.*color: green/),
  ProtobufEncryption: encrypts('secret-protobuf'),
  SchemaRegistryOAuth: start =>
    start('', registry, 'ada', 'secret', 'all', `http://${registry}/token`, 'cluster', 'pool', token).end(/(cluster, pool\n){3}/),
  SchemaRegistryOAuthAzureIMDS: start =>
    start('--schema.registry.url', registry, '--uami.client.id', 'ada').end(/Subjects: \[lsrc-XXXXX, pool-XXXXX]/),
  TlsAuth: start => start(tls, 'secure', 'auth', '../../certificate.pem', '../../keys.p12', 'secret').type('hello').end(/Wrote 'hello'/),
  async Web(start, sluice) {
    await sluice('topic', 'create', 'request_times');
    const site = start('--urls', `http://${web}`);
    await site.see(/Now listening/);
    await site.see(/\/Home\/Page1: \d+ms/, async () => assert.equal((await fetch(`http://${web}/Home/Page1`)).status, 200));
    await site.interrupt().end();
    assert.match(await sluice('consume', 'frivolous_topic'), /Frivolous message #1/);
  },
};
