// The requests with which tests prepare a demo, which APP_URL names.
import assert from 'node:assert/strict';

export const APP = process.env.APP_URL ?? assert.fail('set APP_URL to the URL of a demo');

export const nodeUrl = async () => /http:\/\/127[\d.:]+/.exec(await (await fetch(APP)).text())?.[0] ?? assert.fail();

/** @param {string} user */
export const tokenOf = async (user) => (await fetch(`${APP}/demo/token/${user}`, { method: 'POST' })).text();

/** Runs a command at the node. @param {string} user @param {string} path `TYPE/ID` @param {object} command */
export async function request(user, path, command) {
  const response = await fetch(`${await nodeUrl()}/v1/entities/${path}`, {
    method: 'POST',
    headers: { Authorization: `Bearer ${await tokenOf(user)}`, 'Content-Type': 'application/json' },
    body: JSON.stringify(command),
  });
  assert.ok(response.ok, await response.text());
}
