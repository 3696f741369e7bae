const { spawn } = require('child_process');
const { setTimeout: sleep } = require('timers/promises');

const patienceMs = 1000 * (process.env.SLUICE_PATIENCE_SECONDS ?? 600);
const running = new Set();
process.on('exit', () => running.forEach(program => program.kill()));
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));

// A process whose output is watched. It doesn't outlive this one.
exports.Program = class {
  output = '';

  constructor(file, args, options) {
    this.child = spawn(file, args, options).on('close', (code, signal) => { this.status = code ?? signal; running.delete(this); });
    for (const stream of [this.child.stdout, this.child.stderr]) stream.on('data', text => { this.output += text; });
    this.child.stdin.on('error', () => {}); // a program that ends early is reported by its output
    running.add(this);
  }

  type(line) { this.child.stdin.write(`${line}\n`); return this; }

  interrupt() { this.child.kill('SIGINT'); return this; }

  kill() { this.child.kill('SIGKILL'); }

  // Waits for some output, and meanwhile repeats an action.
  see(pattern, repeat) { return this.#wait(pattern, () => pattern.test(this.output), repeat); }

  // Closes the input, waits for a successful end, and returns the output, which must match the patterns.
  async end(...patterns) {
    this.child.stdin.end();
    await this.#wait('the exit code 0', () => this.status === 0);
    for (const pattern of patterns) await this.see(pattern);
    if (/^(consume |store offset |an )?error\b|failed to deliver/im.test(this.output)) this.#fail('no errors');
    return this.output;
  }

  async #wait(what, condition, repeat) {
    const deadline = Date.now() + patienceMs;
    while (!condition()) {
      if (!running.has(this) || Date.now() > deadline) this.#fail(what);
      await repeat?.();
      await sleep(repeat ? 500 : 50);
    }
  }

  #fail(what) {
    throw new Error(`Expected ${what} from ${this.child.spawnargs.join(' ')} (${this.status ?? 'running'}):\n${this.output.slice(-2500)}`);
  }
};
