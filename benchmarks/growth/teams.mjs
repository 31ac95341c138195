import fs from 'node:fs';
import path from 'node:path';
import { AS_OPERATOR, startIssuer, TOKENS } from '../access/callers.mjs';
import { folder } from '../documents/servers.mjs';
import { patch, write } from './requests.mjs';

/** Starts a node on which user `n` reads and writes the documents of team `tn`. `as(n)` returns that user's headers. */
export async function startTeams(trial, teams, settings) {
  const issuer = await startIssuer();
  const tokens = path.join(folder, 'tokens.conf');
  fs.writeFileSync(tokens, TOKENS.join('\n'));
  const [readers, isMember] = ["['team:' + doc.team]", "'team:' + doc.team in user.groups"];
  const node = await trial.start({
    ...settings,
    headers: AS_OPERATOR,
    security: { 'tokens-file': tokens, audit: 'none', jwt: { issuer: issuer.url, audience: 'converge' } },
    documents: { member: { resolver: 'field-merge', 'on-create-create': 'first-wins' } },
    access: {
      member: { readers, grants: `{doc.user: ${readers}}` },
      doc: { readers, create: isMember, update: isMember },
    },
  });
  await write(
    node,
    'member',
    teams,
    (n) => ({ id: `u${n}`, body: patch({ user: `u${n}`, team: `t${n}` }) }),
    AS_OPERATOR,
  );
  const token = (n) => issuer.token(`u${n}`);
  return { node, token, as: (n) => ({ authorization: `Bearer ${token(n)}` }) };
}
