// Compares a user's HTTP reads of pages with 2 and with 32 ancestors. The run fails if the median of the deep reads is
// more than twice that of the shallow ones.
//
//   node benchmarks/access/deep-read.mjs [READS]    2000 at each depth in each round by default
import { request, run, startGuardedNode } from '../documents/servers.mjs';
import { startIssuer, TOKENS, write } from './callers.mjs';

const READS = Number(process.argv[2] ?? 2000);
const DEPTHS = [2, 32];
const WARM_UP_ROUNDS = 3;

const settings = (issuer) => `converge {
  security.jwt { issuer = "${issuer.url}", audience = converge }
  documents.page.resolver = field-merge
  access.page {
    parent { type = page, id = "doc.up", inherit = "true" }
    readers = "doc.guests.map(g, 'user:' + g)"
  }
}`;

await run(async () => {
  const issuer = await startIssuer();
  const node = await startGuardedNode('1g', TOKENS, settings(issuer));
  const page = (_, i) => [`${i}`, i ? { up: `${i - 1}`, guests: [] } : { up: '', guests: ['ann'] }];
  await write(node, 'page', Array.from({ length: DEPTHS.at(-1) + 1 }, page));
  const headers = { authorization: `Bearer ${issuer.token('ann')}` };

  /** Returns the median milliseconds at each depth. The depths alternate, so that both meet the same noise. */
  async function round() {
    const times = DEPTHS.map(() => []);
    for (let i = 0; i < READS; i++) {
      for (const [index, depth] of DEPTHS.entries()) {
        const start = performance.now();
        await request('GET', `${node.url}/v1/entities/page/${depth}`, undefined, headers);
        times[index].push(performance.now() - start);
      }
    }
    return times.map((all) => all.sort((a, b) => a - b)[Math.floor(READS / 2)]);
  }

  for (let i = 0; i < WARM_UP_ROUNDS; i++) await round();
  const [shallow, deep] = await round();
  console.log(
    `depth 2: ${shallow.toFixed(3)} ms; depth 32: ${deep.toFixed(3)} ms; ratio ${(deep / shallow).toFixed(2)}`,
  );
  if (deep > 2 * shallow) throw new Error('a read at depth 32 costs more than twice one at depth 2');
});
