// Shared by the tests against a real node. CONVERGE_URL names one with the document types of `converge local`.
/** @import { Json } from '../client/types.js' */
import assert from 'node:assert/strict';
import { setTimeout } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';

export const NODE = process.env.CONVERGE_URL ?? 'http://127.0.0.1:8551';
export const LIMIT = Number(process.env.LIMIT ?? 90_000);

/** @param {() => unknown} look @param {unknown} expected */
export async function eventually(look, expected) {
  const end = Date.now() + LIMIT;
  let found = await look();
  for (; !isDeepStrictEqual(found, expected) && Date.now() < end; found = await look()) await setTimeout(50);
  assert.deepEqual(found, expected);
}

/** @param {string} path @param {object} [body] none for a GET @returns {Promise<Json>} */
export async function post(path, body) {
  const request = body && {
    method: 'POST',
    body: JSON.stringify(body),
    headers: { 'Content-Type': 'application/json' },
  };
  return (await fetch(NODE + path, request)).json();
}

/** Returns an entity's state at the node, after a command if there is one. @param {string} type @param {string} id @param {object} [command] */
export const atNode = async (type, id, command) =>
  (await post(`/v1/entities/${type}/${encodeURIComponent(id)}`, command)).state;
