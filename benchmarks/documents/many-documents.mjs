// Loads documents into one node and shows whether the cost of a write grows with their number. Any failed request fails
// the run. Needs wrk.
//
//   node benchmarks/documents/many-documents.mjs [DOCUMENTS]    5000000 by default; a multiple of 100000
import { peakResident, run, startConverge } from './servers.mjs';
import { load, read, writeConverge } from './workload.mjs';

const STEP = 100_000;
const count = Number(process.argv[2] ?? 5_000_000);
const sum = (values) => values.reduce((a, b) => a + b, 0);

await run(async () => {
  if (!(count >= 2 * STEP && count % STEP === 0))
    throw new Error('DOCUMENTS must be a multiple of 100000, from 200000');
  const node = await startConverge();
  const pausesAtStart = node.pauses().length;
  const steps = [];
  console.log('| documents | a second | CPU µs each | GC pauses, % of the time |\n| --- | --- | --- | --- |');
  for (let from = 0; from < count; from += STEP) {
    const before = node.pauses().length;
    const step = await load(node, writeConverge, from, from + STEP);
    const share = sum(node.pauses().slice(before)) / 10 / step.seconds;
    steps.push(step);
    const cells = [from + STEP, Math.round(STEP / step.seconds), Math.round(step.cpu / STEP), share.toFixed(1)];
    console.log(`| ${cells.join(' | ')} |`);
  }
  const pauses = node.pauses().slice(pausesAtStart);
  const [second, last] = [steps[1].cpu / STEP, steps.at(-1).cpu / STEP];
  const share = sum(pauses) / 10 / sum(steps.map((step) => step.seconds));
  console.log(
    `\nCPU µs a document: second 100,000 ${second.toFixed(0)}, last ${last.toFixed(0)}, ratio ${(last / second).toFixed(2)}`,
  );
  console.log(
    `garbage collection: ${share.toFixed(1)} % of the time, longest pause ${Math.max(0, ...pauses).toFixed(0)} ms`,
  );
  const reads = await read(node, '/v1/entities/note/', count, 10);
  console.log(`random reads: ${reads.rate.toFixed(0)} a second, p99 ${reads.p99} ms`);
  console.log(`peak resident memory: ${peakResident(node.pid).toFixed(0)} MB`);
});
