/** @import { Frame, Json, JsonObject, Platform } from './types.js' */
/** @typedef {(value: Json, field?: string) => Json} Check */
import { binary } from './deltas.js';
import { checksum, isObject, own, parse, sha256, stringify, utf8 } from './json.js';

/** @param {string | undefined} field @param {string} rule @returns {never} */
function malformed(field, rule, code = 'bad-frame') {
  throw Object.assign(new TypeError(`${field ? `'${field}'` : 'a message'} must be ${rule}`), { code, field });
}

/** @param {string} rule @param {(value: Json) => unknown} test @returns {Check} */
const is = (rule, test) => (value, field) => (test(value) ? value : malformed(field, rule));
/** @param {RegExp} pattern */
const like = (pattern) => is(`like ${pattern}`, (value) => typeof value === 'string' && pattern.test(value));
/** Leaves out a field that is missing or has its usual value. @param {Check} check @param {Json} usual @returns {Check} */
const optional =
  (check, usual = 0) =>
  (value, field) =>
    (value ?? usual) === usual || (Array.isArray(value) && !value.length) ? undefined : check(value, field);
/** @param {Check} check @returns {Check} */
const list =
  (check, most = Infinity) =>
  (value = [], field) => {
    if (!Array.isArray(value)) malformed(field, 'an array');
    if (value.length > most) malformed(field, `at most ${most} long`, 'too-large');
    return value.map((item) => check(item, field));
  };
/** Keeps the known fields, in their order. @param {Record<string, Check>} fields @param {(result: JsonObject) => unknown} [rule] @returns {Check} */
const shape = (fields, rule) => (value, field) => {
  object(value, field);
  /** @type {JsonObject} */
  const result = {};
  for (const name in fields) {
    const checked = fields[name]?.(value[name], name);
    if (checked !== undefined) result[name] = checked;
  }
  rule?.(result);
  return result;
};

/** @type {Check} */
const any = (value) => value;
const object = is('an object', isObject);
const text = is('a string', (value) => typeof value === 'string');
const number = is('an integer >= 0', (value) => Number.isInteger(value) && value >= 0);
const maybeText = optional(text);
const maybeNumber = optional(number);
const flag = optional(any, false);
const words = optional((value, field) => [...new Set(list(text, 10_000)(value, field))].sort());
export const deviceName = like(/^[A-Za-z0-9-]{1,40}$/);
export const writeName = is('an integer >= 1 or run.number', (value) => /^([0-9a-z]{1,16}\.)?[1-9]\d*$/.test(value));
const names = optional(list(writeName));
const conditions = is(
  'values or lists of values',
  (where) =>
    isObject(where) &&
    Object.values(where)
      .flat()
      .every((value) => Object(value) !== value),
);
export const filter = shape(
  { type: text, ids: words, prefix: maybeText, where: optional(conditions) },
  (it) => it.ids && 'prefix' in it && malformed('ids', 'omitted with a prefix'),
);
const filters = optional(list(filter));
const entity = { t: text, k: text };
const problem = shape({ code: text, detail: maybeText, field: maybeText, after: maybeNumber, lowest: maybeNumber });
const state = shape(
  {
    ...entity,
    seen: text,
    time: maybeNumber,
    state: any,
    base: maybeText,
    patch: any,
    gone: flag,
    together: flag,
    form: maybeNumber,
    version: maybeText,
    erased: maybeText,
    groups: optional(list(text)),
    problem: optional(problem),
  },
  (it) =>
    it.patch
      ? text(it.base, 'base')
      : 'state' in it || 'erased' in it || it.gone || it.problem || malformed('state', 'set'),
);
const item = shape({
  n: writeName,
  ...entity,
  c: object,
  s: maybeNumber,
  own: names,
  at: number,
  how: optional(text, 'steady'),
  v: optional(number, 1),
  tried: maybeNumber,
  sum: text,
});
const verdict = shape({
  n: writeName,
  is: like(/^(applied|none|refused|conflict|wait|again|renamed)$/),
  place: maybeText,
  rule: maybeText,
  code: maybeText,
  why: maybeText,
  conflict: maybeText,
  after: maybeNumber,
  errors: optional(list(shape({ path: text, message: text }))),
});
const sums = list(
  shape({ group: text, filter: (value) => number(value ?? 0, 'filter'), sum: (value) => number(value ?? 0, 'sum') }),
);
// A depth of 41 leaves the 32 levels that nodes take.
export const presence = is('at most 1,024 bytes', (value) => utf8(stringify(value ?? null, false, 41)).length <= 1024);

const FRAMES = {
  hello: shape({
    protocol: is('two numbers', (value) => value?.length === 2),
    device: deviceName,
    run: like(/^[0-9a-z]{1,16}$/),
    client: text,
    types: object,
    want: filters,
    code: words,
    now: number,
    lastSync: maybeNumber,
    pending: maybeNumber,
    oldest: maybeNumber,
    can: words,
    history: maybeText,
  }),
  write: shape(
    { batch: number, until: number, run: text, seen: list(text), items: list(item, 500), access: optional(text, '') },
    ({ items, seen }) => {
      for (const { s = 0 } of items) if (s >= seen.length) malformed('s', "an index into 'seen'");
    },
  ),
  read: shape({
    ask: number,
    ...entity,
    level: (value, field) => like(/^(causal|strong)$/)(value ?? 'causal', field),
    after: maybeText,
    linearizable: flag,
  }),
  got: shape({
    ask: number,
    from: maybeText,
    behind: filters,
    delay: maybeNumber,
    room: maybeNumber,
    digest: optional(list(number)),
    holds: filters,
    check: optional(any),
  }),
  presence: shape({ ...entity, state: presence }),
  welcome: shape({
    protocol: number,
    node: text,
    sync: text,
    now: number,
    types: object,
    want: filters,
    limits: shape({ items: number, item: number, message: number, file: maybeNumber }),
    remember: number,
    can: words,
    denied: filters,
    user: maybeText,
  }),
  mark: shape({ history: text, now: maybeNumber }),
  reset: shape({ history: text, kept: maybeText, removed: flag }),
  verdicts: shape({ batch: maybeNumber, run: text, items: list(verdict), safe: names }),
  lost: shape({ items: list(shape({ n: writeName, code: maybeText, why: maybeText })) }),
  changes: shape({
    ask: number,
    items: list(state),
    from: text,
    finalTo: maybeNumber,
    more: flag,
    continues: flag,
    access: optional(shape({ groups: list(text), token: (value) => text(value ?? '', 'token') })),
    // An empty list says that the device should hold nothing.
    sums: (value, field) => value && sums(value, field),
  }),
  answer: shape({ ask: number, item: optional(state), problem: optional(problem), linearizable: flag }),
  peers: shape({
    ...entity,
    peers: list(shape({ device: text, run: text, state: any, user: maybeText })),
    denied: flag,
  }),
  part: shape({ ask: number, sum: like(/^[0-9a-f]{64}$/), size: number, at: maybeNumber, bytes: maybeText }),
  have: shape({ ask: number, upTo: maybeNumber, size: number }),
  slow: shape({ ms: maybeNumber, items: maybeNumber }),
  problem,
};

const message = list((value) => ({ frame: text(object(value).frame, 'frame'), ...own(FRAMES, value.frame)?.(value) }));

/** @param {string} json @returns {Frame[]} */
export function decode(json) {
  try {
    return message(parse(json));
  } catch (error) {
    if (error instanceof SyntaxError) malformed(undefined, `JSON: ${error.message}`);
    throw error;
  }
}

/** Writes a message. Adds the checksums of its writes, and cuts the pieces of large commands. @param {Frame[]} frames @param {Platform} [platform] */
export async function encode(frames, platform) {
  const items = frames.flatMap((frame) => (frame.frame === 'write' ? frame.items : []));
  await Promise.all(
    items.map(async (it) => {
      it.sum ??= await checksum(it.t, it.k, it.c, platform);
      if (it.isInParts) it.c = { command: '~parts', sum: await sha256(utf8(stringify(it.c)), platform) };
    }),
  );
  for (const part of frames.filter((frame) => frame.command)) {
    const whole = utf8(stringify(part.command));
    const bytes = btoa(binary(whole.subarray(part.at, part.at + part.length)));
    Object.assign(part, { sum: await sha256(whole, platform), size: whole.length, bytes });
  }
  return stringify(message(frames));
}
