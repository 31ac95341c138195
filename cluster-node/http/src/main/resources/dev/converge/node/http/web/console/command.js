// The fields of a command or an operation, made from the JSON Schema that the node gives for the type.

/** @import { Answer, Schema, Subject, TypeForms } from './types.js' */
import { h } from 'preact';
import { useState } from 'preact/hooks';
import { parse } from './json.js';
import { useAnswer } from './live.js';
import { field, problem, select } from './ui.js';

const SCHEMA_INTERVAL_MILLIS = 60_000;
/** Keeps the names of a type's fields apart from those of the form's buttons. */
const PREFIX = 'field.';
/** For commands that their type does not describe, or not in full. */
const AS_JSON = 'raw JSON';
/** @type {Schema} */
const WHOLE_BODY = { properties: { body: { type: 'object' } }, required: ['body'] };

/** @type {Record<string, string>} */
const EXAMPLES = {
  string: 'text',
  integer: 'integer',
  number: 'number',
  boolean: 'true or false',
  object: '{"name": "value"}',
  array: '["a", "b"]',
};

/** @type {(name: string, schema: Schema, text: string) => unknown} */
function typed(name, { type }, text) {
  if (type === 'string') return text;
  try {
    return parse(text);
  } catch {
    if (!type && !/^\s*["[{]/.test(text)) return text;
    throw new Error(`Invalid value for the field “${name}”. Expected: ${EXAMPLES[type ?? ''] ?? 'JSON'}`);
  }
}

/** @type {(name: string, schema: Schema, required: boolean) => import('preact').ComponentChild} */
const input = (name, schema, required) =>
  field(
    required ? name : `${name} (optional)`,
    h('input', {
      key: name,
      name: PREFIX + name,
      required,
      autocomplete: 'off',
      autocapitalize: 'off',
      placeholder: schema.enum?.join(' or ') ?? EXAMPLES[schema.type ?? ''] ?? 'text or JSON',
    }),
  );

/**
 * Returns the controls for a form, and a function that makes the body of a request from the submitted fields.
 * @param {Subject} subject
 */
export function useCommand({ kind, type }) {
  /** @type {Answer<TypeForms>} */
  const { data, error } = useAnswer(`/v1/types/${encodeURIComponent(type)}`, SCHEMA_INTERVAL_MILLIS);
  const [chosen, choose] = useState('');
  const forms = (kind === 'key' ? data?.operations : data?.commands) ?? {};
  const names = [...Object.keys(forms), AS_JSON];
  const name = chosen || names[0] || AS_JSON;
  const fixed = kind === 'key' ? { type, op: name } : { command: name };
  const { properties = {}, required = [] } = forms[name] ?? WHOLE_BODY;
  const open = Object.entries(properties).filter(([key]) => !Object.hasOwn(fixed, key));
  const controls = h(
    'div',
    { class: 'form-row' },
    field(kind === 'key' ? 'Operation' : 'Command', select(names, name, choose)),
    open.map(([key, schema]) => input(key, schema, required.includes(key))),
  );
  return {
    controls: data ? controls : problem(error),
    /** @param {Record<string, string>} fields */
    body(fields) {
      const given = Object.fromEntries(
        open.flatMap(([key, schema]) => {
          const text = fields[PREFIX + key];
          return text ? [[key, typed(key, schema, text)]] : [];
        }),
      );
      return name === AS_JSON ? given.body : { ...fixed, ...given };
    },
  };
}
