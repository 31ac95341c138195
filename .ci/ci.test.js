import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { plan } from './plan.js';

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
