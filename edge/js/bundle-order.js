// Rearranges a minified module so that gzip compresses it better. Gzip refers only to the last 32 KiB, and near
// references are shorter, so similar declarations should be neighbours. Nothing here depends on the version of zlib.
import { minifySync, parseSync } from 'vite';

/** Declarations are similar if they share substrings of this length that few others have. */
const GRAM = 5;
const MAX_OWNERS = 30;
const PASSES = 7;
/** The approximate cost of a reference by its distance, in bits. Beyond the window, the text has to be repeated. */
const costOf = (distance) =>
  Math.round(8 * Math.log2(Math.min(distance, 32_000) + 100)) / 8 + (distance > 30_000 ? 5 : 0);

/** Vite's minifier chooses names that compress better than those of esbuild. */
export function minified(text, options) {
  const { code, errors } = minifySync('module.js', text, { module: true, compress: { target: 'es2022' }, ...options });
  if (errors.length) throw new Error(errors[0].message);
  return code;
}

/** Returns how much each pair of texts has in common. */
function similarities(texts) {
  const owners = new Map();
  for (const [index, text] of texts.entries()) {
    for (let at = 0; at + GRAM <= text.length; at++) {
      const gram = text.slice(at, at + GRAM);
      owners.set(gram, (owners.get(gram) ?? new Set()).add(index));
    }
  }
  const weights = texts.map(() => new Float64Array(texts.length));
  for (const all of owners.values()) {
    if (all.size < MAX_OWNERS)
      for (const a of all) for (const b of all) if (a !== b) weights[a][b] += 1 / (all.size - 1);
  }
  return weights;
}

/** Moves each text in turn to the place where references cost least. It stays behind those that it `needs`. */
function arranged(texts, needs = []) {
  const weights = similarities(texts);
  let order = [...texts.keys()];
  for (let step = 0; step < PASSES * texts.length; step++) {
    const moved = step % texts.length;
    const { length } = texts[moved];
    const others = order.filter((it) => it !== moved);
    const starts = [0];
    for (const it of others) starts.push(starts.at(-1) + texts[it].length);
    const middles = others.map((_, at) => (starts[at] + starts[at + 1]) >> 1);
    // The text also lengthens the references that pass its place.
    const steps = new Float64Array(texts.length);
    for (let a = 0; a < others.length; a++) {
      for (let b = a + 1; b < others.length; b++) {
        const [weight, distance] = [weights[others[a]][others[b]], middles[b] - middles[a]];
        const extra = weight && weight * (costOf(distance + length) - costOf(distance));
        steps[a + 1] += extra;
        steps[b + 1] -= extra;
      }
    }
    let passing = 0;
    const first = others.findLastIndex((it) => needs[moved]?.has(it)) + 1;
    const last = others.findIndex((it) => needs[it]?.has(moved));
    const costs = starts.map((start, place) => {
      passing += steps[place];
      if (place < first || (last >= 0 && place > last)) return Infinity;
      const own = (sum, it, at) => sum + weights[moved][it] * costOf(Math.abs(middles[at] - start) + (length >> 1));
      return others.reduce(own, passing);
    });
    order = others.toSpliced(costs.indexOf(Math.min(...costs)), 0, moved);
  }
  return order.map((it) => texts[it]);
}

/** Returns a declaration with its name, and the code that runs when the module loads. */
function unitOf(node, textOf) {
  const { id, init } = node;
  const unit = { name: textOf(id), text: textOf(node), run: '' };
  if (node.type === 'FunctionDeclaration') {
    if (node.generator || /\b(this|arguments)\b(?! )/.test(unit.text))
      throw new Error(`${unit.name} cannot be an arrow`);
    const parameters = textOf({ start: id.end, end: node.body.start });
    return { ...unit, text: `${unit.name}=${node.async ? 'async' : ''}${parameters}=>${textOf(node.body)}` };
  }
  if (id?.type !== 'Identifier') throw new Error(`a module may only declare single names, unlike ${unit.text}`);
  if (init?.type === 'ArrowFunctionExpression') return unit;
  if (init?.type !== 'ClassExpression') return { ...unit, run: unit.text };
  const members = init.body.body;
  const isMethod = ({ type }) => type === 'MethodDefinition';
  const head = textOf({ start: node.start, end: init.body.start });
  // Fields keep their order, in which they are initialized.
  const fields = members.filter((it) => !isMethod(it)).map((it) => `${textOf(it)};`);
  const methods = arranged(members.filter(isMethod).map(textOf));
  const runsMembers = members.some((it) => it.computed || (it.static !== false && !isMethod(it)));
  const run = runsMembers ? unit.text : init.superClass ? textOf(init.superClass) : '';
  return { ...unit, text: `${head}{${fields.join('')}${methods.join('')}}`, run };
}

/** Returns the declarations of a module, first those that run nothing, and its exports. */
function split(text) {
  const textOf = ({ start, end }) => text.slice(start, end);
  const { body } = parseSync('module.js', text).program;
  const isExport = ({ type }) => type === 'ExportNamedDeclaration';
  const units = body
    .flatMap((node) => (isExport(node) ? [] : (node.declarations ?? node)))
    .map((it) => unitOf(it, textOf));
  return { units: units.sort((a, b) => !!a.run - !!b.run), exports: body.filter(isExport).map(textOf).join(';') };
}

/**
 * Returns a module with the same behaviour that compresses better. Its top-level names must differ from its local
 * ones, and its declarations must have no side effects.
 */
export function ordered(source) {
  // Long names show what a declaration refers to, and short ones how it compresses.
  const text = minified(source, { mangle: { toplevel: false } });
  const { units } = split(text);
  const short = split(minified(text, { compress: false }));
  const indexes = new Map(units.map(({ name }, index) => [name, index]));
  const namedIn = (code) => (code.match(/[\w$]+/g) ?? []).flatMap((word) => indexes.get(word) ?? []);
  const needs = units.map(({ run }, index) => {
    const reached = new Set(namedIn(run));
    for (const it of reached) for (const next of namedIn(units[it].text)) reached.add(next);
    return new Set([...reached].filter((it) => it < index));
  });
  const texts = short.units.map((unit) => unit.text);
  return minified(`var ${arranged(texts, needs)};${short.exports}`);
}
