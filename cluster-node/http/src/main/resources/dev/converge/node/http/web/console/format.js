// Numbers, times and lists as the console words them.

const LIST = new Intl.ListFormat('en-GB');
const CLOCK = new Intl.DateTimeFormat('en-GB', { timeStyle: 'medium' });
const CALENDAR = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium', timeStyle: 'medium' });

/** @param {Iterable<string>} names */
export const list = (names) => LIST.format(names);

/** @param {number} value */
export const number = (value) => value.toLocaleString('en');

/** @type {(value: number, one: string, many?: string) => string} */
export const count = (value, one, many = `${one}s`) => `${number(value)} ${value === 1 ? one : many}`;

/** @param {number} millis */
export function duration(millis) {
  if (millis < 1000) return `${millis} ms`;
  const seconds = Math.round(millis / 1000);
  if (seconds < 120) return `${seconds} s`;
  if (seconds < 7200) return `${Math.round(seconds / 60)} min`;
  return seconds < 172_800 ? `${Math.round(seconds / 3600)} h` : `${Math.round(seconds / 86_400)} days`;
}

/**
 * Formats a moment in the browser's time zone, with the date unless it is today.
 * @param {Date} date
 */
export const moment = (date) => (date.toDateString() === new Date().toDateString() ? CLOCK : CALENDAR).format(date);

/**
 * Cuts each UUID in a text to its first eight digits, which tell it from the others of a page.
 * @param {string} text
 */
export const withShortIds = (text) => text.replace(/\b([0-9a-f]{8})(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b/gi, '$1…');

/** @type {(text: string, length: number) => string} */
export const shortened = (text, length) => (text.length > length ? `${text.slice(0, length)}…` : text);
