/** @import { Json, JsonObject } from '../client/types.js' */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { Deltas } from '../client/deltas.js';
import { between, edited } from '../client/edits.js';
import { decode, encode, writeName } from '../client/frames.js';
import { suspectsOf, takeAccess } from '../client/groups.js';
import { canonical, checksum, frozen, parse, stringify } from '../client/json.js';
import { Ledger } from '../client/ledger.js';
import { modelsOf } from '../client/models.js';
import { patched } from '../client/patches.js';
import { matches } from '../client/query.js';
import { keyOf } from '../client/queue.js';
import { rankBetween } from '../client/rank.js';
import { digestOf } from '../client/recovery.js';
import { Sealing } from '../client/sealed.js';
import { covers, positions } from '../client/tokens.js';
import { checkQueryVector } from './query-vectors.js';
import { ScriptedDevice } from './scripted-device.js';

const FOLDER = new URL('../../vectors/', import.meta.url);

/** @type {Record<string, (vector: JsonObject) => unknown>} */
const RUNNERS = {
  canonical: (vector) => assert.equal(canonical(vector.json), vector.canonical),
  checksums: async ({ type, id, command, sum }) => assert.equal(await checksum(type, id, parse(command)), sum),
  conditions: (vector) => assert.equal(matches(vector.state, vector.where), vector.matches),
  names: ({ write, bad, device, request }) =>
    bad ? assert.throws(() => writeName(write)) : assert.equal(`~${device}.${writeName(write)}`, request),
  patches: ({ base, patch, form, state }) =>
    state
      ? assert.deepEqual(patched(frozen(base), patch, form), state)
      : assert.throws(() => patched(base, patch, form), /invalid patch/),
  deltas({ messages }) {
    const [receiver, sender, peer] = [new Deltas(), new Deltas(), new Deltas()];
    for (const { delta, text } of messages) {
      const bytes = Buffer.from(delta, 'hex');
      if (text === undefined) return assert.throws(() => receiver.decode(bytes), /invalid delta/);
      const encoded = sender.encode(Buffer.from(text));
      assert.ok(encoded.length <= bytes.length);
      for (const decoded of [receiver.decode(bytes), peer.decode(encoded)])
        assert.equal(`${Buffer.from(decoded)}`, text);
    }
  },
  digests({ states, digest }) {
    const held = states.map((/** @type {JsonObject} */ { t, k, ...state }) => ({ type: t, id: k, ...state }));
    assert.deepEqual(digestOf(held, digest[0], digest[1]), digest);
  },
  groups({ want, held, access, sums, kept, suspects }) {
    const states = held.map((/** @type {JsonObject} */ { t, k, ...state }) => ({ type: t, id: k, ...state }));
    const head = { device: 'phone', revision: 0, seq: 0, progress: { areas: [], lastSync: 0 } };
    const ledger = new Ledger({ head, writes: [], states });
    if (access) takeAccess(ledger, { groups: access, token: '' });
    ledger.takeChange();
    assert.deepEqual(
      [...ledger.states.values()].map(({ type, id, groups }) => ({ t: type, k: id, groups })),
      kept,
    );
    assert.deepEqual(sums ? suspectsOf(ledger.states, want, sums).map(keyOf).sort() : [], suspects);
  },
  queries: checkQueryVector,
  backoff({ failures, chance, wait }) {
    const { machine } = new ScriptedDevice();
    machine.now.chance = chance;
    assert.equal(machine.backoff(failures), wait);
  },
  tokens(vector) {
    if (vector.bad) return assert.throws(() => positions(vector.token));
    if (vector.other) return assert.equal(covers(vector.token, vector.other), vector.covers);
    assert.deepEqual(
      [...positions(vector.token)],
      vector.positions.map((/** @type {Json[]} */ [name, life, at]) => [`${name}~${life}`, BigInt(at)]),
    );
  },
  async frames({ text, message, writes, problem }) {
    const { $repeat: length, item } = message?.[0]?.items?.[0] ?? {};
    if (length) message[0].items = Array.from({ length }, (_, index) => ({ ...item, n: index + 1 }));
    const read = () => decode(text ?? stringify(message));
    if (problem) assert.throws(read, { field: undefined, ...problem });
    else assert.equal(await encode(read()), stringify(writes ?? message));
  },
  edits({ before, after, edits }) {
    assert.deepEqual(between(frozen(before), after), edits);
    assert.deepEqual(edits.reduce(edited, before), after);
  },
  predictions({ type, commands, shows, refused }) {
    const model = modelsOf({ documents: ['note'] }).get(type) ?? assert.fail(type);
    const play = () => commands.reduce(model.predict, frozen(model.empty));
    if (refused) return assert.throws(play, new RegExp(refused));
    const { runs: _, ...state } = play();
    assert.deepEqual(state, shows);
  },
  ranks({ a, b, rank, refused, run, times, longest }) {
    if (refused) return assert.throws(() => rankBetween(a, b), new RegExp(refused));
    if (!run) return assert.deepEqual([rankBetween(a, b), rankBetween(a ?? undefined, b ?? undefined)], [rank, rank]);
    let low = run === 'prepend' ? undefined : 'V';
    let high = run === 'append' ? undefined : 'W';
    for (let step = 0; step < times; step++) {
      const next = rankBetween(low, high);
      assert.ok((!low || low < next) && (!high || next < high) && next.length <= longest, next);
      if (run === 'append' || run === 'before' || (run === 'zigzag' && step % 2)) low = next;
      else high = next;
    }
  },
  async sealed({ type, id, sealed, keys, stored, fields, unreadable, command, after, refused }) {
    /** @param {JsonObject} entry */
    const decoded = ({ id, key }) => ({ id, key: Buffer.from(key, 'base64') });
    const sealing = new Sealing(sealed, keys.map(decoded));
    const view = { type, id, value: { fields: stored, deleted: false }, pending: 0, seen: '', isLoaded: true };
    const opened = await sealing.open(view);
    assert.deepEqual([opened.value.fields, opened.unreadable], [fields, unreadable]);
    if (refused) await assert.rejects(sealing.seal(view, command), new RegExp(refused));
    if (!after) return;
    const value = modelsOf({ documents: [type] })
      .get(type)
      ?.predict(view.value, await sealing.seal(view, command));
    assert.deepEqual((await sealing.open({ ...view, value })).value.fields, after);
  },
  async sessions({ poll, steps }) {
    const device = new ScriptedDevice(poll);
    await device.play(...steps);
    assert.deepEqual(device.said, []);
  },
};

for (const file of readdirSync(FOLDER).filter((name) => name.endsWith('.json'))) {
  const run = RUNNERS[file.replace('.json', '')] ?? assert.fail(`nothing runs ${file}`);
  for (const vector of parse(readFileSync(new URL(file, FOLDER), 'utf8'))) {
    test(`${file}: ${vector.name}`, async () => {
      await run(vector);
    });
  }
}
