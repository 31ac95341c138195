// The callers of the benchmarks of access rules: an operator, and the users of an identity provider.
import { createHash, generateKeyPairSync, sign } from 'node:crypto';
import { once } from 'node:events';
import http from 'node:http';
import { request } from '../documents/servers.mjs';

const OPERATOR = 'benchmark-secret-of-the-operator';
export const AS_OPERATOR = { authorization: `Bearer ${OPERATOR}` };
export const TOKENS = [
  `{ name = operator, role = operate, hash = "sha256:${createHash('sha256').update(OPERATOR).digest('hex')}" }`,
];

/** Starts an identity provider on loopback. */
export async function startIssuer() {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const server = http.createServer((asked, response) => {
    const keys = [{ ...publicKey.export({ format: 'jwk' }), kid: 'key' }];
    response.setHeader('content-type', 'application/json');
    response.end(JSON.stringify(asked.url === '/keys' ? { keys } : { issuer: url, jwks_uri: `${url}/keys` }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${server.address().port}`;
  const encode = (json) => Buffer.from(JSON.stringify(json)).toString('base64url');
  const token = (sub) => {
    const exp = Math.floor(Date.now() / 1000) + 3600;
    const claims = { iss: url, aud: 'converge', sub, exp, realm_access: { roles: ['write'] } };
    const signed = `${encode({ alg: 'ES256', kid: 'key' })}.${encode(claims)}`;
    const signature = sign('sha256', Buffer.from(signed), { key: privateKey, dsaEncoding: 'ieee-p1363' });
    return `${signed}.${signature.toString('base64url')}`;
  };
  return { url, token };
}

export async function write(node, type, documents) {
  const commands = documents.map(([id, fields]) => ({ id, body: { command: 'replace', fields } }));
  const headers = { ...AS_OPERATOR, prefer: 'return=minimal' };
  const body = await request('POST', `${node.url}/v1/entities/${type}`, JSON.stringify({ commands }), headers);
  if (body !== '') throw new Error(`a batch had errors: ${body.slice(0, 500)}`);
}
