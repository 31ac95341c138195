// The arguments, nodes and clocks of the growth benchmarks.
import { setTimeout as pause } from 'node:timers/promises';
import { checkOut, launcher } from '../documents/servers.mjs';
import { startNodes } from '../partitions/nodes.mjs';

const DOCUMENTS = {
  doc: { resolver: 'field-merge' },
  warm: { resolver: 'field-merge' },
  note: { resolver: 'last-writer-wins' },
};
/** Lets data that is quick to write exceed the caches. */
export const SMALL_BUDGET = { memory: { budget: '64 MiB' } };

export const shown = (value) =>
  Number.isFinite(value) ? value.toLocaleString('en', { maximumSignificantDigits: 3 }) : 'none';

/** Returns the selected keys of `parts`, and the options. A default is a number, or the first of a list of choices. */
export function parseArguments(parts, defaults) {
  const known = { database: ['sqlite', 'postgresql'], sides: ['both', 'ours', 'baseline'], ...defaults };
  const options = Object.fromEntries(Object.entries(known).map(([key, value]) => [key, [value].flat()[0]]));
  const names = [];
  for (const argument of process.argv.slice(2)) {
    const [key, value] = argument.split('=');
    if (argument in parts) names.push(argument);
    else if (typeof known[key] === 'number' && Number(value) > 0) options[key] = Number(value);
    else if (known[key]?.includes?.(value)) options[key] = value;
    else {
      const forms = Object.entries(known).map(([name, it]) => `${name}=${[it].flat().join('|')}`);
      throw new Error(`cannot use '${argument}'; the arguments are ${[...Object.keys(parts), ...forms].join(', ')}`);
    }
  }
  return { names: names.length ? names : Object.keys(parts), options };
}

export const sidesOf = ({ sides }) => [
  ...(sides === 'baseline' ? [] : [{ name: 'This checkout', command: launcher }]),
  ...(sides === 'ours' ? [] : [{ name: '0.4.0', command: checkOut('64047ab4') }]),
];

/** The nodes of one figure. Times are the CPU milliseconds of all nodes and their database servers. */
export class Trial {
  nodes = [];
  /** Whether the time ran out before the work was done. */
  isPartial = false;
  #closers = [];
  #options;

  constructor(command, options) {
    this.command = command;
    this.#options = options;
  }

  /** Starts the nodes, and returns the first. */
  async start(settings = {}) {
    const isOnPostgresql = this.#options.database === 'postgresql';
    const documents = { ...DOCUMENTS, ...settings.documents };
    this.nodes = await startNodes({ partitions: 1, command: this.command, isOnPostgresql, ...settings, documents });
    return this.nodes[0];
  }

  /** Restarts the first node, and returns the time until it is ready. */
  async restart() {
    const [node] = this.nodes;
    await node.stop('SIGTERM');
    const before = this.cpu();
    await node.startAgain();
    return this.cpu() - before;
  }

  cpu() {
    return this.nodes.reduce((sum, node) => sum + node.cpu(), 0) / 1000;
  }

  /** Waits up to ten seconds for background work to end. */
  async rest() {
    for (let tries = 40; tries--;) {
      const before = this.cpu();
      await pause(250);
      if (this.cpu() - before <= 20 * this.nodes.length) return;
    }
  }

  /** Returns the time for each unit of work. `step(done)` does some, and returns how many. */
  async each(units, step) {
    await this.rest();
    const before = this.cpu();
    // The first step may have to wait, as for the next retry of a webhook.
    let done = await step(0);
    const deadline = performance.now() + this.#options.seconds * 1000;
    while (done < units && performance.now() < deadline) done += await step(done);
    if (done === 0 || done > units) throw new Error(`expected ${units} units of work, but got ${done}`);
    this.isPartial ||= done < units;
    return (this.cpu() - before) / done;
  }

  /** Returns the time of an action, after as many calls to warm up. Each call gets a new number. */
  async repeated(times, action) {
    let calls = 0;
    const step = () => action(++calls).then(() => 1);
    await this.each(times, step);
    this.isPartial = false;
    return this.each(times, step);
  }

  onClose(closer) {
    this.#closers.push(closer);
  }

  async close() {
    for (const closer of this.#closers) await closer();
    for (const node of this.nodes) await node.stop('SIGKILL');
  }
}
