// Chooses the one-letter names of a minified module so that its phrases repeat, which gzip rewards. A minifier names
// variables by their position, so the same statement has other letters in each function.
import { parseSync } from 'vite';
import { minified } from './bundle-order.js';

/** The module compresses the better, the fewer distinct substrings of these lengths it has. */
const GRAMS = [4, 6, 10];
const LETTERS = 'etnriaos';
const PASSES = 4;

/** Tells whether a node declares a scope. The body of a function or `catch` shares the scope of its parameters. */
const hasScope = ({ type }, parent) =>
  /Function|^(For|CatchClause|SwitchStatement|Class(Exp|Body))/.test(type) ||
  (type === 'BlockStatement' && !/Function|Catch/.test(parent.type));

/** Returns the variables and private members, each with its positions and the others whose names it must not have. */
function symbolsOf(text) {
  const symbols = [];
  const uses = [];
  const shorthands = new Set();
  const visit = (node, scope, declares, parent, key) => {
    if (Array.isArray(node)) for (const it of node) visit(it, scope, declares, parent, key);
    if (!node?.type) return;
    const isPrivate = node.type === 'PrivateIdentifier';
    if (isPrivate || node.type === 'Identifier') {
      if (!isPrivate && /^(key|property|exported|label)$/.test(key) && !parent.computed) return;
      const name = isPrivate ? `#${node.name}` : node.name;
      if ((isPrivate ? key === 'key' : declares) && !scope.names.has(name)) {
        const symbol = {
          name: node.name,
          isPrivate,
          isFixed: !scope.outer || node.name.length > 1,
          at: [],
          rivals: new Set(),
        };
        scope.names.set(name, symbol);
        symbols.push(symbol);
      }
      uses.push({ name, scope, at: node.end - 1 });
      return;
    }
    // These are hoisted out of their blocks. The minifier leaves none inside functions.
    if (scope.outer && (node.kind === 'var' || /^(Function|Class)Declaration/.test(node.type)))
      throw new Error(`use const or let in place of ${text.slice(node.start, node.start + 60)}`);
    if (node.shorthand) shorthands.add(node.key.end - 1);
    const inner = hasScope(node, parent) ? { outer: scope, names: new Map() } : scope;
    for (const [field, child] of Object.entries(node)) {
      const isPattern = /^(id|params?)$/.test(field) || (declares && field !== 'right' && field !== 'key');
      visit(child, inner, isPattern, node, field);
    }
  };
  visit(parseSync('module.js', text).program, { names: new Map() });
  for (const { name, scope, at } of uses) {
    // A symbol of any scope between the use and the declaration would hide it.
    const passed = [];
    let symbol;
    for (let it = scope; it && !symbol; it = it.outer) {
      passed.push(...it.names.values());
      symbol = it.names.get(name);
    }
    if (!symbol) continue;
    symbol.at.push(at);
    symbol.isFixed ||= shorthands.has(at);
    for (const other of passed) {
      if (other === symbol || other.isPrivate !== symbol.isPrivate) continue;
      other.rivals.add(symbol);
      symbol.rivals.add(other);
    }
  }
  return symbols;
}

/** Returns a module with the same behaviour and other local names. */
export function renamed(text) {
  const codes = Uint16Array.from(text.split(''), (it) => it.charCodeAt(0));
  // By hash: a collision only makes a choice slightly worse.
  const counts = new Int32Array(1 << 22);
  let distinct = 0;
  const count = (start, length, change) => {
    let hash = length << 16;
    for (let at = start; at < start + length; at++) hash = Math.imul(hash ^ codes[at], 0x9e3779b1);
    const before = counts[hash >>> 10];
    counts[hash >>> 10] += change;
    distinct += !before - !(before + change);
  };
  const countAround = (at, change) => {
    for (const length of GRAMS) for (let start = at - length + 1; start <= at; start++) count(start, length, change);
  };
  const exchange = (symbols, first, second) => {
    for (const symbol of symbols) {
      symbol.name = symbol.name === first ? second : first;
      for (const at of symbol.at) {
        countAround(at, -1);
        codes[at] = symbol.name.charCodeAt(0);
        countAround(at, 1);
      }
    }
  };
  for (const length of GRAMS) for (let start = 0; start < codes.length; start++) count(start, length, 1);
  const symbols = symbolsOf(text);
  for (let pass = 0; pass < PASSES; pass++) {
    for (const symbol of symbols) {
      for (const letter of LETTERS) {
        const { name } = symbol;
        // Rivals that have either letter exchange it too, and theirs in turn, so no two of them get the same.
        const chain = new Set([symbol]);
        for (const it of chain) {
          if (it.isFixed) break;
          for (const rival of it.rivals) if (rival.name === letter || rival.name === name) chain.add(rival);
        }
        if (letter === name || [...chain].some((it) => it.isFixed)) continue;
        const before = distinct;
        exchange(chain, name, letter);
        if (distinct >= before) exchange(chain, name, letter);
      }
    }
  }
  const result = Array.from(codes, (code) => String.fromCharCode(code)).join('');
  // The minifier names variables by their scopes alone, so equivalent modules get the same names.
  if (minified(result, { compress: false }) !== minified(text, { compress: false }))
    throw new Error('renaming has changed what a name refers to');
  return result;
}
