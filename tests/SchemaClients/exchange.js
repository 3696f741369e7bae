// What Confluent's serializers write, the commands must read, and the reverse: in each language, with references, ids and GUIDs.
const assert = require('node:assert/strict');
const { after, before, test } = require('node:test');
const { createFileRegistry, createMutableRegistry, fromJson, toJson } = require('@bufbuild/protobuf');
const { FileDescriptorSetSchema, file_google_protobuf_timestamp: timestamp } = require('@bufbuild/protobuf/wkt');
const confluent = require('@confluentinc/schemaregistry');
const { startNode } = require('./node');

const { VALUE } = confluent.SerdeType;
const order = { item: '커피', tags: ['hot', 'large'], price: { cents: -350 } };
const record = (name, ...fields) => JSON.stringify({ type: 'record', name, namespace: 'shop', fields });
const plain = value => JSON.parse(JSON.stringify(value));

let node;
before(async () => node = await startNode());
after(() => node.stop());

// Each client is new, so that nothing comes from its cache.
const connect = () => new confluent.SchemaRegistryClient({ baseURLs: [node.url] });

function describeOrder() {
  const field = (name, number, type, more) => ({ name, jsonName: name, number, type: `TYPE_${type}`, label: 'LABEL_OPTIONAL', ...more });
  const file = (name, dependency, ...messageType) => ({ name, package: 'shop', syntax: 'proto3', dependency, messageType });
  const fields = [
    field('item', 1, 'STRING'),
    field('tags', 2, 'STRING', { label: 'LABEL_REPEATED' }),
    field('price', 3, 'MESSAGE', { typeName: '.shop.Money' }),
    field('at', 4, 'MESSAGE', { typeName: '.google.protobuf.Timestamp' }),
  ];
  const files = fromJson(FileDescriptorSetSchema, {
    file: [
      file('shop/money.proto', [], { name: 'Money', field: [field('cents', 1, 'SINT32')] }),
      file('shop/order.proto', ['shop/money.proto', timestamp.proto.name], { name: 'First' }, { name: 'Order', field: fields }),
    ],
  });
  files.file.unshift(timestamp.proto);
  return createFileRegistry(files).getMessage('shop.Order');
}

async function registerWithMoney(topic, schemaType, name, money, schema) {
  await connect().register(`${topic}-money`, { schemaType, schema: money });
  await connect().register(`${topic}-value`, { schemaType, schema, references: [{ name, subject: `${topic}-money`, version: 1 }] });
}

const languages = {
  async Avro(topic) {
    await registerWithMoney(topic, 'AVRO', 'shop.Money', record('Money', { name: 'cents', type: 'int' }), record('Order',
      { name: 'item', type: 'string' }, { name: 'tags', type: { type: 'array', items: 'string' } }, { name: 'price', type: 'shop.Money' }));
    return { config: { useLatestVersion: true } };
  },
  async Json(topic) {
    const schema = JSON.stringify({ type: 'object', properties: { item: { type: 'string' }, price: { $ref: 'money.json' } } });
    await registerWithMoney(topic, 'JSON', 'money.json', '{"type":"object","properties":{"cents":{"type":"integer"}}}', schema);
    return { config: { useLatestVersion: true, validate: true } };
  },
  async Protobuf() {
    const type = describeOrder();
    return {
      config: { autoRegisterSchemas: true, registry: createMutableRegistry(type) },
      json: { ...order, at: '2026-01-31T10:00:00Z' },
      toMessage: json => fromJson(type, json),
      fromMessage: message => toJson(type, message),
    };
  },
};

const bytesOf = field => field.valueBase64 ? Buffer.from(field.valueBase64, 'base64') : Buffer.from(field.value);

for (const [language, prepare] of Object.entries(languages)) {
  test(`${language} goes both ways, with an id in the value and with a GUID in a header`, async () => {
    const topic = language.toLowerCase();
    const { config, json = order, toMessage = plain, fromMessage = plain } = await prepare(topic);
    const consume = async (...flags) => (await node.run(['consume', topic, '--json', ...flags])).trim().split('\n').map(JSON.parse);
    const produce = lines => node.run(['produce', topic, '--json'], lines.map(line => JSON.stringify(line)).join('\n'));
    const write = async schemaIdSerializer => {
      const headers = {};
      const serializer = new confluent[`${language}Serializer`](connect(), VALUE, { ...config, schemaIdSerializer });
      const valueBase64 = (await serializer.serialize(topic, toMessage(json), headers)).toString('base64');
      return { valueBase64, headers: Object.entries(headers).map(([key, value]) => ({ key, valueBase64: value.toString('base64') })) };
    };
    await node.run(['topic', 'create', topic, '-p', '1']);
    await produce([await write(confluent.PrefixSchemaIdSerializer), await write(confluent.HeaderSchemaIdSerializer)]);

    const decoded = await consume('--decode');
    assert.deepEqual(decoded.map(line => [line.value, line.headers.length]), [[json, 0], [json, 1]]);
    await produce(decoded.map(line => ({ ...line, headers: [], value: { ...json, item: 'tea' } })));

    const edited = await consume('--from', '2');
    assert.deepEqual(edited.map(line => line.headers.length), [0, 1]);
    for (const line of edited) {
      const headers = Object.fromEntries(line.headers.map(header => [header.key, bytesOf(header)]));
      const message = await new confluent[`${language}Deserializer`](connect(), VALUE, {}).deserialize(topic, bytesOf(line), headers);
      assert.deepEqual(fromMessage(message), { ...json, item: 'tea' });
    }
  });
}

test('serializers register the schemas that they derive from a value', async () => {
  for (const language of ['Avro', 'Json']) {
    const topic = `derived-${language}`;
    const value = { item: 'tea', cups: 2 };
    const bytes = await new confluent[`${language}Serializer`](connect(), VALUE, { autoRegisterSchemas: true }).serialize(topic, value);
    assert.deepEqual(plain(await new confluent[`${language}Deserializer`](connect(), VALUE, {}).deserialize(topic, bytes)), value);
  }
});

test('a .proto file that was registered as text is read with its maps, oneofs and optional fields', async () => {
  const text = `syntax = "proto3"; package shop;
    message Cart { map<string, int32> cups = 1; oneof buyer { string user_name = 2; int32 table = 3; } optional bool paid = 4; }`;
  await node.run(['schema', 'register', 'carts-value', '-'], text);
  await node.run(['topic', 'create', 'carts']);
  await node.run(['produce', 'carts', '--encode', '{"cups":{"tea":2},"userName":"ada","paid":false}']);
  const bytes = bytesOf(JSON.parse(await node.run(['consume', 'carts', '--json'])));

  const cart = await new confluent.ProtobufDeserializer(connect(), VALUE, {}).deserialize('carts', bytes);

  assert.deepEqual(plain(cart), { $typeName: 'shop.Cart', cups: { tea: 2 }, buyer: { case: 'userName', value: 'ada' }, paid: false });
});

test('the client manages a subject from its first version to its deletion', async () => {
  const subject = 'shop cups';
  const first = { schema: record('Cup', { name: 'size', type: 'int' }), metadata: { properties: { release: 'one' } } };
  const wider = { schema: record('Cup', { name: 'size', type: 'long' }), metadata: { properties: { release: 'two' } } };
  const broken = { schema: record('Cup', { name: 'size', type: 'boolean' }) };
  const { id, guid } = await connect().registerFullResponse(subject, first, true);
  assert.equal(await connect().getId(subject, first, true), id);
  assert.equal((await connect().getByGuid(guid)).schema, first.schema);
  assert.equal(await connect().testSubjectCompatibility(subject, wider), true);
  assert.equal(await connect().testCompatibility(subject, 1, broken), false);
  await assert.rejects(connect().register(subject, broken), { status: 409 });

  await connect().register(subject, wider);
  assert.deepEqual(await connect().getAllVersions(subject), [1, 2]);
  assert.equal(await connect().getVersion(subject, wider), 2);
  assert.equal((await connect().getLatestWithMetadata(subject, { release: 'one' })).version, 1);
  assert.ok((await connect().getAllSubjects()).includes(subject));
  assert.equal(await connect().updateCompatibility(subject, 'FULL'), 'FULL');
  assert.equal(await connect().getCompatibility(subject), 'FULL');
  assert.equal(await connect().getDefaultCompatibility(), 'BACKWARD');

  assert.equal(await connect().deleteSubjectVersion(subject, 2), 2);
  assert.equal((await connect().getSchemaMetadata(subject, 2, true)).schema, wider.schema);
  assert.deepEqual(await connect().deleteSubject(subject), [1]);
  assert.deepEqual(await connect().deleteSubject(subject, true), [1, 2]);
  await assert.rejects(connect().getLatestSchemaMetadata(subject), { status: 404, errorCode: 40401 });
});
