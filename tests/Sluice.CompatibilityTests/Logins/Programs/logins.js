// Does with kafkajs what LoginMatrixTests describes: logins.js FILE... Each file has librdkafka's settings for one login.
const { Kafka, logLevel } = require('kafkajs')
const fs = require('fs')
const path = require('path')

const topic = 'logins'
const partitions = [0, 1, 2]

async function fetchToken(settings) {
  const secret = btoa(`${settings['sasl.oauthbearer.client.id']}:${settings['sasl.oauthbearer.client.secret']}`)
  const response = await fetch(settings['sasl.oauthbearer.token.endpoint.url'], {
    method: 'POST', headers: { Authorization: `Basic ${secret}` }, body: 'grant_type=client_credentials',
  })
  return { value: (await response.json()).access_token }
}

function connect(settings) {
  const read = name => settings[name] && fs.readFileSync(settings[name])
  return new Kafka({
    brokers: [settings['bootstrap.servers']],
    logLevel: logLevel.NOTHING,
    connectionTimeout: 60000,
    authenticationTimeout: 60000,
    retry: { initialRetryTime: 50, retries: 3 },
    ssl: settings['security.protocol'].endsWith('SSL')
      && { ca: read('ssl.ca.location'), cert: read('ssl.certificate.location'), key: read('ssl.key.location') },
    sasl: settings['sasl.mechanisms'] && {
      mechanism: settings['sasl.mechanisms'],
      username: settings['sasl.username'],
      password: settings['sasl.password'],
      oauthBearerProvider: () => fetchToken(settings),
    },
  })
}

async function run(id, settings) {
  const kafka = connect(settings)
  const producer = kafka.producer()
  try {
    await producer.connect()
    await producer.send({ topic, messages: partitions.map(partition => ({ partition, value: id })) })
  } catch (failure) {
    return /SASL|SSL routines/.test(failure.message) ? 'refused' : failure.message
  } finally {
    await producer.disconnect()
  }
  const consumer = kafka.consumer({ groupId: id, maxWaitTimeInMs: 10 })
  await consumer.connect()
  await consumer.subscribe({ topic, fromBeginning: true })
  let missing = partitions.length
  await new Promise(done => consumer.run({ eachMessage: async ({ message }) => `${message.value}` === id && --missing === 0 && done() }))
  await consumer.disconnect()
  return 'ok'
}

async function main() {
  for (const file of process.argv.slice(2)) {
    const settings = Object.fromEntries(fs.readFileSync(file, 'utf8').trim().split('\n').map(line => line.split(/=(.*)/)))
    const name = path.basename(file)
    console.log(name, await run(`kafkajs.${name}`, settings))
  }
  process.exit()
}

main()
