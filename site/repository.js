import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';

export const ROOT = join(import.meta.dirname, '..');
export const TARGET = join(ROOT, 'site/target');

/** The tracked files, so that no data or private notes reach the site. */
export const FILES = execFileSync('git', ['ls-files', '-z'], { cwd: ROOT, encoding: 'utf8', maxBuffer: 1 << 26 })
  .split('\0')
  .filter((file) => file && existsSync(join(ROOT, file)));

export const read = (file) => readFileSync(join(ROOT, file), 'utf8');

/** Each merged page with its successor, as paths in the repository, and the successor's anchor, which may be empty. */
export const REDIRECTS = [...read('docs/redirects.txt').matchAll(/^ *([^#\s]+)\s+([^#\s]+)(\S*)/gm)].map(
  ([, old, target, anchor]) => [`docs/${old}`, posix.join('docs', target), anchor],
);
