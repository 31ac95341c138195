import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export const ROOT = join(import.meta.dirname, '..');
export const TARGET = join(ROOT, 'site/target');

/** The tracked files, so that no data or private notes reach the site. */
export const FILES = execFileSync('git', ['ls-files', '-z'], { cwd: ROOT, encoding: 'utf8', maxBuffer: 1 << 26 })
  .split('\0')
  .filter((file) => file && existsSync(join(ROOT, file)));

export const read = (file) => readFileSync(join(ROOT, file), 'utf8');
