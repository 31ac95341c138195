import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { plan } from './plan.js';
import { findProblems } from './warnings.js';

const INTEGRATION = '@Tag("integration")';

function planOf(classes, table = {}) {
  const files = Object.entries(classes).map(([name, text]) => [`m/src/test/java/p/${name}.java`, text]);
  const empty = { GATE: '', ALONE: '', SHARDS: {}, LOCALES: [], SOAKS: {} };
  const { runs, problems } = plan(Object.fromEntries(files), { ...empty, ...table });
  return { stages: runs.map((run) => run.split(' ')[1]), problems: problems.join('\n') };
}

test('a class that would never run is a problem, and so is a stale pattern', () => {
  assert.match(planOf({ ATest: INTEGRATION }).problems, /ATest belongs to neither/);
  assert.match(planOf({ ATest: `  ${INTEGRATION}` }).problems, /ATest belongs to neither/);
  assert.match(planOf({ ATest: '  @Tag("full")' }).problems, /ATest belongs to no soak shard/);
  assert.match(planOf({ ASpec: '  @Test' }).problems, /ASpec has tests that Maven does not find/);
  assert.match(planOf({ ATest: '' }, { GATE: 'BTest' }).problems, /BTest matches no test class/);
});

test('a shard repeats a class of the gate only if the gate shortens it, also through helpers', () => {
  const table = { GATE: 'ATest', SHARDS: { first: 'p/*', second: 'ATest' } };
  const helpers = { Laws: 'Seeds.all()', Seeds: '"tests.quick"' };
  assert.deepEqual(planOf({ ATest: INTEGRATION, ...helpers }, table), { stages: ['gate.shared'], problems: '' });
  assert.deepEqual(planOf({ ATest: `${INTEGRATION} Laws`, ...helpers }, table).stages, ['gate.shared', 'first.shared']);
});

test('each locale repeats the fast tests alone', () => {
  const table = { LOCALES: ['ar-EG'], SHARDS: { first: 'BTest' } };
  const { stages } = planOf({ ATest: '', BTest: INTEGRATION }, table);
  assert.deepEqual(stages, ['verify', 'locale-ar-EG.shared', 'first.shared']);
});

/** Returns the exit code for a report with these test cases, and the classes to rerun. */
function judge(cases, stage = 'verify') {
  const logs = mkdtempSync(join(tmpdir(), 'results-'));
  try {
    const reports = join(logs, 'm/target/surefire-reports');
    mkdirSync(reports, { recursive: true });
    const body = cases?.map((it) => `  <testcase name="t">\n    ${it}\n  </testcase>\n`).join('');
    if (cases) writeFileSync(join(reports, 'TEST-p.ATest.xml'), `<testsuite time="1">\n${body}</testsuite>`);
    writeFileSync(join(logs, 'plan'), `gate ${stage} m p/ATest\n`);
    writeFileSync(join(logs, 'timeouts'), '');
    const { status } = spawnSync(join(import.meta.dirname, 'results'), [stage], {
      cwd: logs,
      env: { ...process.env, logs },
    });
    return [status, readFileSync(join(logs, 'timeouts'), 'utf8')];
  } finally {
    rmSync(logs, { recursive: true });
  }
}

const error = (type, message = '') => `<error message="${message}" type="${type}"/>`;
const TIMEOUT = error('java.util.concurrent.CompletionException', 'java.net.http.HttpTimeoutException: timed out');

test('a stage passes only if each planned class ran a test', () => {
  assert.deepEqual(judge(['']), [0, '']);
  assert.deepEqual(judge([]), [1, '']);
  assert.deepEqual(judge(undefined), [1, '']);
});

test('a class that timed out is rerun once', () => {
  assert.deepEqual(judge(['', TIMEOUT]), [76, 'verify m p/ATest\n']);
  assert.deepEqual(judge([TIMEOUT], 'rerun.verify.ATest'), [1, '']);
});

test('a wrong value is never rerun', () => {
  assert.deepEqual(judge([TIMEOUT, error('java.lang.AssertionError', 'java.util.concurrent.TimeoutException')]), [
    1,
    '',
  ]);
  assert.deepEqual(judge([error('org.awaitility.core.ConditionTimeoutException')]), [1, '']);
});

const compiling = (module) => [
  `[INFO] --- compiler:3.16.0:compile (default-compile) @ ${module} ---`,
  '[INFO] Compiling 2 source files with javac [debug release 25] to target/classes',
];
const warning = (name, check) => `[WARNING] /a clone/m/${name}.java:[8,3] [${check}] message`;
const problemsOf = (log, print = () => {}) => findProblems(log, '# Comment\nm/Old.java this-escape\n', print);

test('the baseline exempts only its own pairs of file and check', async () => {
  const others = [
    warning('New', 'this-escape'),
    warning('VeryOld', 'this-escape'),
    warning('Old', 'rawtypes'),
    '[WARNING] /a clone/m/Old.java:[8,3] empty <p> tag',
    '[WARNING] a warning without a file',
  ];
  const printed = [];
  const log = [...compiling('m'), warning('Old', 'this-escape'), ...others];
  assert.deepEqual(await problemsOf(log, (line) => printed.push(line)), others);
  assert.deepEqual(printed, log.with(2, '[BASELINE] /a clone/m/Old.java:[8,3] [this-escape] message'));
});

test('only warnings that -Werror would reject are problems', async () => {
  const log = [
    ...compiling('m').toSpliced(1, 0, '[WARNING] Could not transfer metadata'),
    '[INFO] --- jar:3.5.0:jar (default-jar) @ m ---',
    '[WARNING] JAR will be empty',
    ...compiling('converge-benchmarks'),
    warning('Generated', 'removal'),
  ];
  assert.deepEqual(await problemsOf(log), []);
});

test('a log without a compilation does not pass', async () => {
  assert.deepEqual(await problemsOf([compiling('m')[0]]), ['The log shows no compilation.']);
});
