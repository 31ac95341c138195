// Prints one line for each run of a test class: SUITE STAGE MODULE CLASS [MAVEN OPTION...]. The suite is the gate or a
// shard. Fails if a class, or one of its longer forms, would never run, or if shards.js names a class that is gone.
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import * as table from './shards.js';

/** @typedef {{ module: string, file: string, name: string, path: string, text: string, traits: Set<string> }} Source */

/** Properties of a source that also hold for the tests that use it. */
const TRAITS = {
  integration: /@Tag\("integration"\)/,
  partitions: /@Tag\("any-partitions"\)/,
  quick: /"tests\.quick"/,
  // The profile "full" of some modules sets these sizes.
  long: /@Tag\("full"\)|"tests\.full"|"converge\.(kills|calls|orders|nemesis|histories)"/,
  region: /\bnew TestRegion\(/,
};

/** These have builds of their own, which the stages "guides", "android" and "languages" and `PlugInTest` run. */
const SEPARATE = /^(examples\/(plugin|spring-boot|template|template-pekko)|edge\/android|language-tests)\//;

/** The first need the packaged jar. Pekko's own TestKit, on which the others build, fails with Arabic digits. */
const NOT_IN_LOCALES = '*IT *TckTest';

/** @param {Source} source */
const isTest = (source) => /(Test|IT)$/.test(source.name);

/** @param {string} patterns */
const words = (patterns) => patterns.match(/\S+/g) ?? [];

/** @param {Source} source @param {string} patterns */
function matches(source, patterns) {
  return words(patterns).some((pattern) =>
    pattern.startsWith('@')
      ? source.traits.has(pattern.slice(1))
      : new RegExp(`(^|/)${pattern.replaceAll('*', '.*')}$`).test(source.path),
  );
}

/** @param {Record<string, string>} files the text of each test source, by its path @returns {Source[]} */
function analyze(files) {
  const sources = Object.entries(files).map(([location, content]) => {
    const [module = '', file = ''] = location.replace(/\.java$/, '').split('/src/test/java/');
    const text = content.replace(/^ *(\/\*|\*|\/\/).*$/gm, '');
    const traits = new Set(Object.entries(TRAITS).flatMap(([trait, sign]) => (sign.test(text) ? [trait] : [])));
    const path = `${module}/${file.replace('dev/converge/', '')}`;
    return { module, file, name: file.replace(/.*\//, ''), path, text, traits };
  });
  const pending = sources.filter((source) => source.traits.size > 0);
  for (const used of pending) {
    const use = new RegExp(`${isTest(used) ? 'extends ' : '\\b'}${used.name}\\b`);
    for (const user of sources.filter((it) => it.module === used.module && use.test(it.text))) {
      if ([...used.traits].every((trait) => user.traits.has(trait))) continue;
      user.traits = new Set([...user.traits, ...used.traits]);
      pending.push(user);
    }
  }
  return sources;
}

/** @param {Record<string, string>} files @param {typeof table} assignments */
export function plan(files, { GATE, ALONE, SHARDS, LOCALES, SOAKS }) {
  const sources = analyze(files);
  const tests = sources.filter(isTest);
  /** @type {string[]} */
  const runs = [];
  const problems = sources
    .filter((it) => !isTest(it) && /^ *@(Test|TestFactory|\w+edTest)\b/m.test(it.text))
    .filter((it) => !new RegExp(`(abstract class|interface) ${it.name}\\b`).test(it.text))
    .map((it) => `${it.path} has tests that Maven does not find; end its name with Test`);
  const patterns = [GATE, ALONE, ...Object.values(SHARDS), ...Object.values(SOAKS).map((soak) => soak.tests)];
  for (const pattern of words(patterns.join(' '))) {
    if (!tests.some((test) => matches(test, pattern))) {
      problems.push(`${pattern} matches no test class; correct it in .ci/shards.js`);
    }
  }

  for (const test of tests) {
    const { traits, module, file } = test;
    /** @param {string} suite @param {string} variant @param {string} rest */
    const add = (suite, variant, rest) =>
      runs.push(`${suite} ${suite}${variant}.${matches(test, ALONE) ? 'alone' : 'shared'} ${module} ${file}${rest}`);

    const isSoakOnly = /^@Tag\("full"\)/m.test(test.text);
    if (!isSoakOnly) {
      if (!/^@Tag\("integration"\)/m.test(test.text)) {
        // The options make a rerun, which names its class, as short as the first run.
        const fast = `${module} ${file} -Dtests.excluded=integration,full -Dtests.quick=true`;
        runs.push(`gate verify ${fast}`);
        for (const locale of matches(test, NOT_IN_LOCALES) ? [] : LOCALES) {
          runs.push(`locale-${locale} locale-${locale}.shared ${fast} -P${locale}`);
        }
      }
      const isInGate = matches(test, GATE);
      if (isInGate) add('gate', '', ' -Pci -Dtests.quick=true');
      if (traits.has('quick') || (traits.has('integration') && !isInGate)) {
        const shard = Object.entries(SHARDS).find(([, its]) => matches(test, its));
        if (shard) add(shard[0], '', ' -Pci');
        else problems.push(`${test.path} belongs to neither the gate nor a shard; add it to .ci/shards.js`);
      }
      if (traits.has('partitions')) add('partitions', '.four', ' -Pci');
    }

    const matching = Object.entries(SOAKS).filter(([, soak]) => matches(test, soak.tests));
    const first = traits.has('long') ? matching.find(([, soak]) => !soak.repeats)?.[1] : undefined;
    if (traits.has('long') && !first) {
      problems.push(`the long form of ${test.path} belongs to no soak shard; add it to .ci/shards.js`);
    }
    for (const [name, soak] of matching.filter(([, it]) => it === first || it.method || (it.repeats && !isSoakOnly))) {
      const rest = `${soak.method ? `#${soak.method}` : ''} ${soak.repeats ? '-Pci' : '-Pfull'} ${soak.options ?? ''}`;
      for (let piece = 1; piece <= (soak.pieces ?? 1); piece++) {
        const suite = `soak-${name}${soak.pieces ? `-${piece}` : ''}`;
        add(suite, '', rest);
        if (traits.has('partitions')) add(suite, '.four', rest);
      }
    }
  }
  return { runs, problems };
}

if (process.argv[1] === import.meta.filename) {
  const files = execFileSync('git', ['ls-files', '-co', '--exclude-standard', '*/src/test/java/*.java'], {
    encoding: 'utf8',
  });
  const texts = words(files)
    .filter((file) => !SEPARATE.test(file))
    .map((file) => [file, readFileSync(file, 'utf8')]);
  const { runs, problems } = plan(Object.fromEntries(texts), table);
  console.log(runs.sort().join('\n'));
  for (const problem of problems) console.error(problem);
  process.exitCode = problems.length > 0 ? 1 : 0;
}
