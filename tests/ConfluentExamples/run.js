// Runs Confluent.Kafka's examples with Sluice.Confluent. `./campaign confluent` calls it.
// Arguments: an empty folder, the program sluice, Confluent's repository, and optionally the names of examples.
const fs = require('fs');
const { copy, compile } = require('./compile');
const { addresses, startCluster } = require('./cluster');
const { checks, leftOut } = require('./examples');
const { Program } = require('./program');
const { startRegistry } = require('./registry');

const [folder, sluice, repository, ...only] = process.argv.slice(2);

async function check(name) {
  if (leftOut[name]) return `left out: ${leftOut[name]}`;
  if (!checks[name]) throw new Error('examples.js does not know this example.');
  const assembly = compile(name);
  const secrets = { LOCAL_SECRET: 'secret', AWS_ACCESS_KEY_ID: 'ada', AWS_SECRET_ACCESS_KEY: 'secret' };
  const env = { ...process.env, ...secrets, SSL_CERT_FILE: `${folder}/certificate.pem`, TMPDIR: folder };
  const programs = [];
  const start = (...args) => {
    programs.push(new Program('dotnet', [assembly, ...args], { cwd: `examples/${name}`, env }));
    return programs.at(-1);
  };
  try {
    await checks[name](start, (...args) => new Program(sluice, [...args, '-b', addresses.plain]).end());
    return 'passed';
  } finally {
    programs.forEach(program => program.kill());
  }
}

async function main() {
  process.chdir(folder);
  copy(repository);
  await startRegistry();
  await startCluster(sluice);
  const all = fs.readdirSync('examples').filter(name => fs.existsSync(`examples/${name}/Program.cs`));
  for (const name of only.length > 0 ? only : all) {
    console.log(`${name}: ${await check(name).catch(failure => {
      process.exitCode = 1;
      return `FAILED ${failure.message}\nrepeat: ./campaign confluent ${repository} ${name}`;
    })}`);
  }
  process.exit();
}

main();
