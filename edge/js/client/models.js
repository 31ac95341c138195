// Predictions for the ready-made types. Nodes decide each command again, and their state replaces the prediction.
/** @import { Command, Json, Model, Options } from './types.js' */
/** @typedef {Record<string, (state: Json, command: Command) => Json>} Handlers */
import { edited } from './edits.js';
import { failure } from './errors.js';
import { add, compare, isEqual, isNumber, isObject, own, withField } from './json.js';
import { sequenceModel } from './sequences.js';

/** @param {object} known @param {string} name */
function choose(known, name) {
  return own(known, name) ?? refuse(`'${name}' must be one of ${Object.keys(known).join(', ')}`);
}

/** @param {string} reason @returns {never} */
function refuse(reason) {
  throw failure('command', reason, TypeError);
}

/** @param {Json} empty @param {Handlers} handlers @returns {Model} */
const model = (empty, handlers) => ({
  empty,
  predict: (state, command) => choose(handlers, command.command)(state, command),
});

/** @param {Json} by */
const amount = (by = 1, least = 1) =>
  isNumber(by) && Number.isInteger(Number(by)) && by >= least ? by : refuse(`${by} must be an integer >= ${least}`);
/** @param {Json} fields */
const live = (fields) => (isObject(fields) ? { fields, deleted: false } : refuse("'fields' must be an object"));
/** @param {Json} cart */
const open = (cart) => (cart.checkedOut ? refuse('the cart is checked out') : cart);
/** @param {Json} cart @param {string} item @param {Json} quantity */
const withItem = (cart, item, quantity) => ({
  ...open(cart),
  items: withField(cart.items, item, quantity || undefined),
});
/** @param {Json[] | null} set @param {Json} element */
const without = (set, element) => (set ?? []).filter((other) => !isEqual(other, element));

const ABSENT = live({});
/** The state under each pending deletion. After a confirmed one, only nodes have the fields. */
const beforeDeletion = new WeakMap();
/** The states that lack the fields which a pending `restore` brings back. */
export const incomplete = new WeakSet();
/** @param {Json} state @param {boolean} isIncomplete */
function marked(state, isIncomplete) {
  if (isIncomplete) incomplete.add(state);
  return state;
}
const DOCUMENT = model(ABSENT, {
  patch(state, { fields }) {
    if (!Object.keys(live(fields).fields).length) refuse('a patch must have at least one field; null removes one');
    const all = Object.entries({ ...state.fields, ...fields });
    return marked(live(Object.fromEntries(all.filter(([name]) => own(fields, name) !== null))), incomplete.has(state));
  },
  replace: (_, { fields }) => live(fields),
  edit: (state, { edits }) =>
    edits.length && edits.length <= 10_000
      ? marked(live(edits.reduce(edited, state.fields)), incomplete.has(state))
      : refuse('a command must have 1 to 10,000 edits'),
  delete(state) {
    if (state === ABSENT || state.deleted) return state;
    const deleted = { fields: {}, deleted: true };
    beforeDeletion.set(deleted, state);
    return deleted;
  },
  restore: (state) =>
    beforeDeletion.get(state) ?? (state === ABSENT || state.deleted ? marked({ ...state }, true) : state),
});

/** Tells whether a command would change single fields of a document that is not there. @param {Model} type @param {Json} state @param {Command} command */
export const lacksDocument = (type, state, { command }) =>
  type === DOCUMENT && (state === ABSENT || state.deleted) && (command === 'patch' || command === 'edit');

/** @satisfies {Handlers} */
const COUNTER = {
  increment: (value, { by }) => add(value ?? 0, amount(by)),
  decrement: (value, { by }) => add(value ?? 0, -amount(by)),
};
/** @satisfies {Handlers} */
const SET = {
  add: (set, { element }) => [...without(set, element), element].sort(compare),
  remove: (set, { element }) => without(set, element),
};
const FLAG = { enable: () => true, disable: () => false };
/** @type {Record<string, Handlers>} */
const VALUES = {
  pncounter: COUNTER,
  gset: { add: SET.add },
  orset: SET,
  rwset: SET,
  ewflag: FLAG,
  dwflag: FLAG,
  lwwregister: { set: (_, { value }) => value },
  mvregister: { set: (_, { value }) => [value] },
  lwwmap: {
    put: (map, { field, value }) => withField(map, field, value),
    remove: (map, { field }) => withField(map, field, undefined),
  },
};

/** @type {Record<string, Model>} */
const READY_MADE = {
  counter: {
    empty: { value: 0 },
    predict: (state, command) => ({ value: choose(COUNTER, command.command)(state.value, command) }),
  },
  cart: model(
    { items: {}, checkedOut: false },
    {
      add: (cart, { item, quantity }) => withItem(cart, item, add(own(cart.items, item) ?? 0, amount(quantity))),
      remove: (cart, { item }) => withItem(cart, item, 0),
      setQuantity: (cart, { item, quantity }) => withItem(cart, item, amount(quantity, 0)),
      checkout: (cart) => ({ ...open(cart), checkedOut: true }),
    },
  ),
  value: model(
    { type: '', value: null },
    {
      do({ type, value }, command) {
        if (type && type !== command.type) refuse(`this value has the type ${type}, not ${command.type}`);
        return { type: command.type, value: choose(choose(VALUES, command.type), command.op)(value, command) };
      },
    },
  ),
  text: sequenceModel('text'),
  list: sequenceModel('elements'),
};

/** @param {Options} options @returns {Map<string, Model>} */
export const modelsOf = ({ documents = [], types }) =>
  new Map(
    Object.entries({ ...READY_MADE, ...Object.fromEntries(documents.map((name) => [name, DOCUMENT])), ...types }),
  );
