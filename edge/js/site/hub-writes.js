// A hub makes each write of a terminal anew, with its own name, time, models and schemas. The site's writes thus belong
// to few runs for each start of the hub, however often terminals reload.
/** @import { Tab } from '../client/tab.js' */
/** @import { Json, Named } from '../client/types.js' */
/** @import { Draft } from '../client/writer.js' */
/** @import { HubStore } from './hub-store.js' */
import { Entity } from '../client/entities.js';
import { demand, demandNoMore } from '../client/errors.js';
import { isObject } from '../client/json.js';
import { checkPriority } from '../client/priorities.js';
import { isBeyond, keyOf, runOf } from '../client/queue.js';
import { covers, positions } from '../client/tokens.js';
import { concurrencyOf } from './hub-context.js';
import { MAX_WRITES } from './protocol.js';

const MAX_PARTS = 100;
/** Gateways refuse a write that builds on more runs of its device. */
const MAX_RUNS = 2000;
const LOST_REASON = {
  code: 'command',
  error: 'the hub rejected the write, and the reason was lost with the connection',
};

/** Returns a valid name of an entity, or throws. @param {Tab} tab @param {Json} given @returns {Named} */
export const entityOf = (tab, given) => new Entity(tab, given?.type, given?.id).name;

/** Returns a valid session token, or throws. @param {Json} token @returns {string} */
export function tokenOf(token) {
  demand(typeof token === 'string' && token.length <= 10_000, 'a session token must be a string');
  positions(token);
  return token;
}

/** Describes an error for a terminal. @param {Json} thrown */
export const problemOf = ({ code = 'invalid-argument', refusalCode, message, errors, part }) => ({
  code,
  refusalCode,
  error: message,
  errors,
  part,
});

/**
 * Stores the writes of one message in one transaction, unless an earlier copy of it was stored.
 * @param {Tab} tab @param {HubStore} store @param {string} terminal
 * @param {Json} groups each a single write, or the parts of a batch
 * @returns {Promise<Json[]>} for each group, its sequence numbers or the reason why it was not stored
 */
export function storeWrites(tab, store, terminal, groups) {
  const numbers = numbersOf(groups);
  const stored = () => store.receipts.get(terminal)?.seqs ?? {};
  const isResent = Object.keys(stored()).some((number) => +number >= Number(numbers[0]));
  /** @param {Json[]} group */
  const resultOf = async (group) => {
    if (!isResent) await tab.writer.writeAll(draftsOf(tab, terminal, group));
    const seqs = group.map(({ n }) => stored()[n]);
    return seqs.every(Boolean) ? { seqs } : LOST_REASON;
  };
  return Promise.all(groups.map((/** @type {Json[]} */ group) => resultOf(group).catch(problemOf)));
}

/** @param {Json} groups @returns {number[]} */
function numbersOf(groups) {
  const areLists = Array.isArray(groups) && groups.every((it) => Array.isArray(it) && it.length);
  demand(areLists, "'groups' must be lists of writes");
  const numbers = groups.flat().map((write) => write?.n);
  demand(numbers.length && numbers.length <= MAX_WRITES, `a message must have 1 to ${MAX_WRITES} writes`);
  const ascend = numbers.every((n, at) => Number.isSafeInteger(n) && n > (numbers[at - 1] ?? 0));
  demand(ascend, 'the numbers of writes must be positive and ascending');
  return numbers;
}

/** @param {Tab} tab @param {string} terminal @param {Json[]} group */
function draftsOf(tab, terminal, group) {
  const drafts = group.map((write) => draftOf(tab, terminal, write));
  const { size } = new Set(drafts.map(({ entity }) => keyOf(entity)));
  demand(size === group.length && size <= MAX_PARTS, `a batch must write to at most ${MAX_PARTS} entities, once each`);
  return drafts;
}

/** @param {Tab} tab @param {string} terminal @param {Json} write @returns {Draft} */
function draftOf(
  tab,
  terminal,
  { n, type, id, command, seen: given, version, needs, priority, basis, creates, ...others },
) {
  const { mirror } = tab;
  demandNoMore(others);
  const entity = entityOf(tab, { type, id });
  const expected = mirror.model(type).version ?? 1;
  demand(version === expected, `the hub has version ${expected} of '${type}'; upgrade it or the terminal`, 'schema');
  const name = isObject(command) && command.command;
  const isDecision = name === '~decide' && typeof command.conflict === 'string';
  demand(
    typeof name === 'string' && (isDecision || name[0] !== '~'),
    'a command must have a name without ~',
    'command',
  );
  demand(!needs || (Number.isInteger(needs.seq) && needs.seq > 0 && needs.seq <= mirror.seq), "'needs' is not stored");
  // Conflicts with other writers depend on what the user saw, which cannot be more than the hub has.
  const present = mirror.view(entity).seen;
  const seen = covers(present, tokenOf(given)) ? given : present;
  demand(
    basis === undefined || (Number.isInteger(basis) && basis >= 0 && basis <= mirror.seq),
    "'basis' is not stored",
  );
  const via = `${terminal}.${n}`;
  const concurrency = basis === undefined ? undefined : concurrencyOf(tab, entity, { via, basis }, creates === true);
  checkRuns(tab, entity, seen, concurrency ? runOf(concurrency) : tab.self.run);
  const handling = {
    needs: needs ? { ...entityOf(tab, needs), seq: needs.seq } : undefined,
    priority: priority === undefined ? undefined : checkPriority(priority),
  };
  return { entity: { ...entity, ...handling }, command, seen, via, concurrency };
}

/** Rejects a write now that a gateway would refuse after the outage. @param {Tab} tab @param {Named} entity @param {string} seen @param {string} run */
function checkRuns({ mirror: { queue } }, entity, seen, run) {
  if (queue.findLast(entity, (write) => runOf(write) === run)) return;
  const earlier = queue.of(entity).filter((write) => isBeyond(write, seen));
  const why = `${entity.type} '${entity.id}' has unsent writes from ${MAX_RUNS} starts of the hub; restore the uplink first`;
  demand(new Set(earlier.map(runOf)).size < MAX_RUNS, why, 'too-large', RangeError);
}
