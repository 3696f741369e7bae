// A node with its registry on free ports, and the commands that use it.
const { spawn, execFile } = require('node:child_process');
const { promisify } = require('node:util');

const program = process.env.SLUICE_PROGRAM;

async function run(bootstrap, words, input = '') {
  const running = promisify(execFile)(program, [...words, '-b', bootstrap, '-X', 'default.api.timeout.ms=120000']);
  running.child.stdin.end(input);
  return (await running).stdout;
}

exports.startNode = () => new Promise((resolve, reject) => {
  const child = spawn(program, ['up', '--ephemeral', '--port', '0', '--log-level', 'WARN']);
  process.on('exit', () => child.kill());
  let output = '';
  const onOutput = text => {
    output += text;
    const bootstrap = /ready in .*?(localhost:\d+)/.exec(output)?.[1];
    const url = /(http:\S+)\s+the schema registry/.exec(output)?.[1];
    if (bootstrap && url) resolve({ url, stop: () => child.kill(), run: (words, input) => run(bootstrap, words, input) });
  };
  child.stdout.on('data', onOutput);
  child.stderr.on('data', onOutput);
  child.on('error', reject);
  child.on('close', () => reject(new Error(`The node has ended:\n${output}`)));
});
