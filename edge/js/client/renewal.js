// The second attempt at what an old token is denied. A connection keeps its token for hours, while the user may gain
// scopes or a role. Loaded at the first denial, if the application supplies tokens with a function.
/** @import { Leader } from './leader.js' */
/** @import { Machine } from './machine.js' */
/** @import { Frame, JsonObject, Session } from './types.js' */
/** @typedef {() => unknown} Supplier */
import { isEqual } from './json.js';

/** Makes the machine reconnect at once, which asks the supplier, and repeat what has no response. */
const RECONNECT = { frame: 'problem', code: 'hello-first' };

/** @type {WeakMap<Machine, { denied: unknown, checks: number, timer?: ReturnType<typeof setTimeout> }>} */
const polls = new WeakMap();

/**
 * Returns the frames that the machine is to take for a message with a denial. It counts only if the token is fresh.
 * @param {Leader} leader @param {Machine} machine @param {Supplier} supplier
 * @param {string | undefined} token the connection's @param {Frame[]} frames
 */
export function review(leader, machine, supplier, token, frames) {
  const { session } = machine;
  const denied = frames.find(({ frame }) => frame === 'welcome')?.denied;
  if (denied) poll(leader, machine, supplier, token, denied);
  if (!session?.hasSynced) return frames;
  const kept = frames.flatMap((frame) => withoutDenials(session, frame));
  return frames.every((frame) => kept.includes(frame)) ? frames : [...kept, RECONNECT];
}

/** @param {Session} session @param {Frame} frame @returns {Frame[]} */
function withoutDenials(session, frame) {
  if (frame.frame === 'welcome') return isEqual(frame.denied, session.welcome.denied) ? [frame] : [];
  if (frame.frame === 'answer') return frame.problem?.code === 'not-allowed' ? [] : [frame];
  /** @param {JsonObject} verdict */
  const isDenied = ({ rule }) => rule === 'not-allowed';
  // An access rule may deny one write to an entity and accept the next, which must not pass it.
  const hasRules = session.welcome.can.includes('groups');
  if (frame.frame !== 'verdicts' || hasRules || !frame.items.some(isDenied)) return [frame];
  const items = frame.items.map((/** @type {JsonObject} */ it) => (isDenied(it) ? { n: it.n, is: 'wait' } : it));
  return [{ ...frame, items }];
}

/**
 * Asks the supplier with back-off while the connection's subscriptions are denied, and reconnects for a new token.
 * The back-off continues if that token changes nothing.
 * @param {Leader} leader @param {Machine} machine @param {Supplier} supplier @param {string | undefined} token
 * @param {unknown} denied
 */
function poll(leader, machine, supplier, token, denied) {
  const { link } = machine;
  const last = polls.get(machine);
  clearTimeout(last?.timer);
  /** @type {NonNullable<typeof last>} */
  const state = { denied, checks: last && isEqual(last.denied, denied) ? last.checks : 0 };
  polls.set(machine, state);
  const isCurrent = () =>
    !leader.isStopped && machine.link === link && polls.get(machine) === state && machine.session?.welcome.denied;
  const schedule = () => {
    state.timer = setTimeout(check, machine.backoff(++state.checks));
    Object(state.timer).unref?.(); // Node.js must be able to exit after `close`
  };
  const check = async () => {
    if (!isCurrent()) return;
    const isNew = await hasChanged(supplier, token);
    await leader.step(() => {
      if (!isCurrent()) return;
      // A reconnection would interrupt a sync.
      if (isNew && machine.phase === 'idle') machine.connect();
      else schedule();
    });
  };
  schedule();
}

/** @param {Supplier} supplier @param {string | undefined} token */
async function hasChanged(supplier, token) {
  try {
    return `${(await supplier()) || ''}`.trim() !== token;
  } catch {
    return false; // the connection still works with the old one
  }
}
