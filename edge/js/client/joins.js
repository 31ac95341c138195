/** @import { Options, Write } from './types.js' */
import { own } from './json.js';

/** Returns the name of the only field that a write patches, if it sets a scalar. @param {Write} write */
function fieldOf({ command: { command, fields } }) {
  const [name, other] = command === 'patch' ? Object.keys(fields) : [];
  return name !== undefined && other === undefined && typeof fields[name] !== 'object' ? name : undefined;
}

/**
 * Returns the command that replaces two unsent patches of a field that the application has listed. Both must be based on
 * the same state, or the later one would hide that the first is concurrent with a change that has come between them.
 * @param {Options['joinPatches']} listed @param {Write} first @param {Write} second
 */
export function joinedPatch(listed = {}, first, second) {
  const names = own(listed, second.type);
  const name = names && first.seen === second.seen && fieldOf(first);
  return name && name === fieldOf(second) && names.includes(name) ? second.command : undefined;
}
