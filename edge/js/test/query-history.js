// Drives a paused client through a random history. The test plays the leader, and stores states and verdicts itself.
/** @import { EdgeClient } from '../client/index.js' */
/** @import { Change, Confirmed, JsonObject, View } from '../client/types.js' */
/** @import { Dice, Expected } from './query-model.js' */
import assert from 'node:assert/strict';
import { tabs } from '../client/tab.js';
import { NOTHING } from '../client/tokens.js';

export const PAUSED = { gateways: ['http://unused.invalid'], documents: ['job'], paused: true };

/** @param {EdgeClient} client */
export const tabOf = (client) => tabs.get(client) ?? assert.fail('not a client');

/** @param {Pick<View, 'id' | 'value'>[]} rows */
export const contentsOf = (rows) => rows.map(({ id, value }) => [id, value.fields]);

/** @param {[string, JsonObject | null][]} documents null removes one @returns {Change} */
export function statesOf(documents, seen = NOTHING) {
  /** @param {string} id @param {JsonObject} fields @returns {Confirmed} */
  const stateOf = (id, fields) => ({ type: 'job', id, seen, time: 1, state: { fields, deleted: false } });
  return { states: new Map(documents.map(([id, fields]) => [`job|${id}`, fields && stateOf(id, fields)])) };
}

/** Makes one random change: states from a node, a removal, a write, or a refusal. @param {EdgeClient} client @param {Dice} dice @param {Expected} expected */
export async function step(client, dice, expected) {
  const action = dice.below(6);
  const tab = tabOf(client);
  if (action < 2) {
    /** @type {[string, JsonObject | null][]} */
    const documents = dice.some(action ? 3 : 40, () => [dice.id(), dice.below(6) ? dice.fields() : null]);
    for (const [id, fields] of documents) fields ? expected.confirmed.set(id, fields) : expected.confirmed.delete(id);
    await tab.commit(statesOf(documents));
  } else if (action < 4 || !expected.pending.size) {
    const id = dice.id();
    const fields = dice.any([dice.fields(), dice.fields(), { n: dice.below(1000) }, undefined]);
    const job = client.document('job', id);
    // Deleting an absent document would show as an empty one, so a write comes first.
    const written = await job.patch(fields ?? { n: 0 });
    expected.pending.set(written.seq, { id, fields });
    if (!fields) await job.delete();
  } else {
    // All pending writes of one document are refused, which moves its row back.
    const { id } = dice.any([...expected.pending.values()]);
    const refused = client.queue().filter((write) => write.id === id);
    for (const [seq, write] of expected.pending) if (write.id === id) expected.pending.delete(seq);
    await tab.commit({ writes: new Map(refused.map((write) => [write.seq, { ...write, status: 'refused' }])) });
  }
}

/** Stores states without a broadcast, which makes the tab load everything again. @param {EdgeClient} client @param {Dice} dice @param {Expected} expected */
export async function missCommit(client, dice, expected) {
  const [removed, changed, fields] = [dice.id(), dice.id(), dice.fields()];
  expected.confirmed.delete(removed);
  expected.confirmed.set(changed, fields);
  await tabOf(client).store.commit(
    statesOf([
      [removed, null],
      [changed, fields],
    ]),
  );
  await tabOf(client).load();
}

/** Locks that are never granted, so that no tab syncs. */
export const NO_LEADER = { request: () => new Promise(() => {}) };
