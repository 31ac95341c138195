// Validates documents before their writes are queued. The client loads this module only if `documents` has schemas.
/** @import { Mirror } from './mirror.js' */
/** @import { Schemas, StandardSchema } from './typed.js' */
/** @import { Command, Edit, JsonObject } from './types.js' */
/** @typedef {{ names: string[], message: string }} Issue */
import { between } from './edits.js';
import { demand, failure } from './errors.js';
import { isEqual } from './json.js';

const MAX_ERRORS = 20;

/** @param {Edit} edit */
const namesOf = ({ path }) => (Array.isArray(path) ? path : path.split('.'));

/** Returns a JSON Pointer, as in the errors of nodes. @param {string[]} names */
const pointerOf = (names) => names.map((name) => `/${name.replaceAll('~', '~0').replaceAll('/', '~1')}`).join('');

/** @param {string} type @param {StandardSchema} schema @param {JsonObject} fields @returns {Issue[]} */
function issuesOf(type, schema, fields) {
  // The client adds these markers for the files of sealed fields.
  const own = Object.entries(fields).filter(([name]) => !name.startsWith('$file:'));
  // A copy, because views are frozen and some validators fill in defaults.
  const result = schema['~standard'].validate(structuredClone(Object.fromEntries(own)));
  if (result instanceof Promise) {
    result.catch(() => {});
    throw failure('invalid-argument', `the schema of '${type}' must validate synchronously`, TypeError);
  }
  /** @param {Issue} issue */
  const isSealed = ({ names: [name] }) => name !== undefined && /^sealed:1:/.test(fields[name]?.slice?.(0, 9));
  return (result.issues ?? [])
    .map(({ path = [], message }) => ({
      names: path.map((step) => String(typeof step === 'object' ? step.key : step)),
      message,
    }))
    .filter((issue) => !isSealed(issue));
}

/** Returns the paths whose new values do not depend on the previous state. @param {Command} command @returns {string[][]} */
function assignedBy({ command, fields, edits }) {
  if (command === 'replace') return [[]];
  if (command === 'patch') return Object.keys(fields).map((name) => [name]);
  return edits.filter((/** @type {Edit} */ { op }) => op === 'set' || op === 'unset').map(namesOf);
}

/** @param {Issue} issue @param {string[][]} paths */
const isWithin = ({ names }, paths) => paths.some((path) => path.every((name, at) => name === names[at]));

/**
 * Makes a mirror refuse invalid writes. As on nodes, a write is refused only for errors at or below a path that it
 * changes, or that the document did not have before, so that old documents remain editable.
 * @param {Mirror} mirror @param {Schemas} schemas
 */
export function addSchemas(mirror, schemas) {
  const byType = new Map(Object.entries(schemas));
  for (const [type, schema] of byType) {
    const isSchema = schema === null || typeof schema?.['~standard']?.validate === 'function';
    demand(isSchema, `documents.${type} must be a Standard Schema or null`);
  }
  mirror.validate = (view, { fields, deleted }, command) => {
    const { type, id, value: old } = view;
    const schema = byType.get(type);
    if (!schema || deleted || !['patch', 'replace', 'edit'].includes(command.command)) return;
    let issues = issuesOf(type, schema, fields);
    if (!issues.length) return;
    if (!mirror.isKnown(view, false)) {
      // The node may have fields that the device has not received.
      const assigned = assignedBy(command);
      issues = issues.filter((issue) => isWithin(issue, assigned));
    } else if (Object.keys(old.fields).length) {
      const changed = between(old.fields, fields).map(namesOf);
      const before = issuesOf(type, schema, old.fields);
      issues = issues.filter((issue) => isWithin(issue, changed) || !before.some((it) => isEqual(it, issue)));
    }
    const errors = issues.slice(0, MAX_ERRORS).map(({ names, message }) => ({ path: pointerOf(names), message }));
    if (!errors.length) return;
    const reasons = errors.map(({ path, message }) => (path ? `${path}: ${message}` : message)).join('; ');
    throw Object.assign(failure('invalid', `${type} '${id}' is invalid: ${reasons}`, TypeError), { errors });
  };
}
