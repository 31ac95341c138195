// Writes the `--help` of each command that docs/cli.md lists to target/cli-options.md.
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { ROOT, read, TARGET } from './repository.js';

const launcher = resolve(ROOT, process.env.CONVERGE ?? 'converge');
const [table] = /^## Commands$.*?^## /ms.exec(read('docs/cli.md'));
const sections = [...table.matchAll(/^\| `([a-z -]+)` \|/gm)].map(([, command]) => {
  const help = execFileSync(launcher, [...command.split(' '), '--help'], { encoding: 'utf8' });
  return `## \`converge ${command}\`\n\n~~~text\n${help.trimEnd()}\n~~~\n`;
});

mkdirSync(TARGET, { recursive: true });
writeFileSync(join(TARGET, 'cli-options.md'), ['# Command-line options\n', ...sections].join('\n'));
