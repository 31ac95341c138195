// References to attached files, as links that download them.

/** @import { Subject } from './types.js' */
import { h } from 'preact';
import { pathOf } from './api.js';
import { count, shortened } from './format.js';
import { isObject } from './json.js';

const LONGEST_NAME = 60;
const MOST_LINKS = 100;

/**
 * @param {unknown} value
 * @returns {value is {$file: string, size: number, name?: unknown}}
 */
const isReference = (value) =>
  isObject(value) &&
  typeof value.$file === 'string' &&
  /^[0-9a-f]{64}$/.test(value.$file) &&
  typeof value.size === 'number';

/**
 * Returns links for a reference or an array of references, and undefined for any other value.
 * @type {(subject: Subject, value: unknown, hasSizes: boolean) => import('preact').ComponentChild}
 */
export function fileLinks(subject, value, hasSizes) {
  const all = [value].flat();
  if (subject.kind !== 'entity' || all.length === 0 || all.length > MOST_LINKS || !all.every(isReference))
    return undefined;
  const links = all.map(({ $file, size, name }, position) => {
    const title = typeof name === 'string' && name.trim() ? name : $file.slice(0, 8);
    const text = shortened(title, LONGEST_NAME) + (hasSizes ? ` (${count(size, 'byte')})` : '');
    return [
      position > 0 && ', ',
      h('a', { href: `/v1${pathOf(subject)}/files/${$file}`, download: title, title }, text),
    ];
  });
  return h('span', { class: 'files' }, links);
}
