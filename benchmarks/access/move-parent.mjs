// Moves a board with many descendants to another team, while users of a third team write, read and list. The run fails
// if the move takes more than one write, if a former reader can read a descendant after it, or if any request of the
// other users fails. The target for their p99 is 100 ms.
//
//   node benchmarks/access/move-parent.mjs [DESCENDANTS]    100000 by default
import { setTimeout as pause } from 'node:timers/promises';
import { request, run, startGuardedNode } from '../documents/servers.mjs';
import { AS_OPERATOR, startIssuer, TOKENS, write } from './callers.mjs';

const DESCENDANTS = Number(process.argv[2] ?? 100_000);
const PER_CARD = 10;
const BATCH = 500;
const OTHERS = 4;
const MOVES = 4;

const settings = (issuer) => `converge {
  security.jwt { issuer = "${issuer.url}", audience = converge }
  documents {
    member { resolver = field-merge, on-create-create = first-wins }
    board.resolver = field-merge, card.resolver = field-merge, comment.resolver = field-merge
  }
  access {
    member { readers = "['team:' + doc.team]", grants = "{doc.user: ['team:' + doc.team]}" }
    board { readers = "['team:' + doc.team]", update = "true" }
    card { parent { type = board, id = "doc.board" }, update = "true" }
    comment.parent { type = card, id = "doc.card" }
  }
}`;

/** Creates a board whose descendants are cards with nine comments each. */
async function fill(node, board, team, count) {
  await write(node, 'board', [[board, { team }]]);
  for (let first = 0; first < count; first += BATCH) {
    const numbers = Array.from({ length: Math.min(BATCH, count - first) }, (_, i) => first + i);
    const cards = numbers.filter((n) => n % PER_CARD === 0).map((n) => [`${board}-${n}`, { board }]);
    const comments = numbers
      .filter((n) => n % PER_CARD !== 0)
      .map((n) => [`${board}-${n}`, { card: `${board}-${n - (n % PER_CARD)}` }]);
    await write(node, 'card', cards);
    await write(node, 'comment', comments);
  }
}

/** Repeats a request while the index of groups is behind. */
async function indexed(ask) {
  for (const deadline = Date.now() + 600_000; ; await pause(20)) {
    try {
      return await ask();
    } catch (error) {
      if (!error.message.includes(': 503 ') || Date.now() > deadline) throw error;
    }
  }
}

const percentile = (times, share) => times.toSorted((a, b) => a - b)[Math.ceil(times.length * share) - 1].toFixed(0);

await run(async () => {
  if (!(DESCENDANTS > 0 && DESCENDANTS % PER_CARD === 0)) throw new Error('DESCENDANTS must be a multiple of 10');
  const issuer = await startIssuer();
  const node = await startGuardedNode('1g', TOKENS, settings(issuer));
  const caller = (user) => {
    const headers = { authorization: `Bearer ${issuer.token(user)}` };
    return async (path, fields) => {
      const body = fields && JSON.stringify({ command: 'patch', fields });
      return JSON.parse(await request(body ? 'POST' : 'GET', `${node.url}/v1/entities/${path}`, body, headers));
    };
  };
  const others = Array.from({ length: OTHERS }, (_, i) => `other-${i}`);
  await write(node, 'member', [
    ...['a', 'b'].map((team) => [team, { team, user: team }]),
    ...others.map((user) => [user, { team: 'c', user }]),
  ]);
  await fill(node, 'large', 'a', DESCENDANTS);
  await fill(node, 'small', 'c', OTHERS * PER_CARD);
  await indexed(() => caller('a')('comment?limit=1'));

  /** Returns the milliseconds of the other users' requests during some work. */
  async function meanwhile(work) {
    const times = [];
    let isDone = false;
    const loops = others.map(async (user, i) => {
      const ask = caller(user);
      const card = `card/small-${i * PER_CARD}`;
      const requests = [[card, { title: user }], [`comment/small-${i * PER_CARD + 1}`], ['card']];
      do {
        for (const one of requests) {
          const started = performance.now();
          await ask(...one);
          times.push(performance.now() - started);
          await pause(10);
        }
      } while (!isDone);
    });
    const finished = work().finally(() => {
      isDone = true;
    });
    await Promise.all([finished, ...loops]);
    return times;
  }

  const feed = async (from) =>
    JSON.parse(await request('GET', `${node.url}/v1/feed?from=${from}`, undefined, AS_OPERATOR));
  let cursor = (await feed('end')).next;

  /** Returns the number of events of the large board and its descendants since the last call. */
  async function events(marker) {
    await write(node, 'board', [[marker, { team: 'none' }]]);
    for (let count = 0; ; await pause(100)) {
      const page = await feed(encodeURIComponent(cursor));
      cursor = page.next;
      count += page.events.filter(({ id }) => id.startsWith('large')).length;
      if (page.events.some(({ id }) => id === marker)) return count;
    }
  }

  await events('start');
  await meanwhile(() => pause(5_000));
  const idle = await meanwhile(() => pause(5_000));
  console.log(`Other users without a move: p99 ${percentile(idle, 0.99)} ms\n`);
  console.log(
    '| descendants | writes | former reader refused, ms | new reader lists, ms | other requests | p50 | p99 |',
  );
  console.log('| --- | --- | --- | --- | --- | --- | --- |');
  for (let move = 0; move < MOVES; move++) {
    const [from, to] = move % 2 === 0 ? ['a', 'b'] : ['b', 'a'];
    const [former, next] = [caller(from), caller(to)];
    const last = `comment/large-${DESCENDANTS - 1}`;
    await former(last);
    let [refused, listed] = [0, 0];
    const times = await meanwhile(async () => {
      const started = performance.now();
      await former('board/large', { team: to });
      const outcome = await former(last).catch((error) => error.message);
      if (!String(outcome).includes(': 404 ')) throw new Error(`a former reader got ${JSON.stringify(outcome)}`);
      refused = performance.now() - started;
      const { ids } = await indexed(() => next('comment?limit=1'));
      if (ids.length !== 1) throw new Error('the new reader lists no comment');
      listed = performance.now() - started;
    });
    const own = await events(`after-${move}`);
    const figures = [
      refused.toFixed(0),
      listed.toFixed(0),
      times.length,
      percentile(times, 0.5),
      percentile(times, 0.99),
    ];
    console.log(`| ${[DESCENDANTS, own, ...figures].join(' | ')} |`);
    if (own !== 1) throw new Error(`the move took ${own} writes`);
  }
});
