// Copies Maven's output from standard input, and fails if the compiler gave a warning that warnings-baseline does not
// list. It replaces -Werror in the profile newer-checks, because the compiler cannot exempt a file from a single check.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';

const REPORT = /^\[WARNING\] (?<path>.+?\.java):\[[\d,]+\] \[(?<check>[\w-]+)\] /;

/** Its POM turns the linters and -Werror off, because JMH generates sources. */
const UNCHECKED = '@ converge-benchmarks ';

/**
 * Returns the problems in a build's log.
 *
 * @param {Iterable<string> | AsyncIterable<string>} log
 * @param {string} baseline lines of the form FILE CHECK
 * @param {(line: string) => void} print receives the log, in which the baseline's reports are no longer warnings
 */
export async function findProblems(log, baseline, print) {
  const exemptions = [...baseline.matchAll(/^([^#\s]+) (\S+)$/gm)];
  /** @type {string[]} */
  const problems = [];
  let goal = '';
  let isCompiling = false;
  let hasCompiled = false;
  for await (const line of log) {
    // Maven's own warnings, such as those of downloads, come before the compiler starts or in a later goal.
    if (line.startsWith('[INFO] ---')) {
      goal = line;
      isCompiling = false;
    } else if (line.startsWith('[INFO] Compiling ') && goal.includes(' compiler:') && !goal.includes(UNCHECKED)) {
      isCompiling = true;
      hasCompiled = true;
    }

    const report = REPORT.exec(line)?.groups;
    const isExempt = exemptions.some(
      ([, file, check]) => report?.check === check && report?.path?.endsWith(`/${file}`),
    );
    if (isCompiling && !isExempt && line.startsWith('[WARNING]')) problems.push(line);
    // After a failure, .ci/stage shows the first warnings of the log.
    print(isExempt ? line.replace('[WARNING]', '[BASELINE]') : line);
  }
  // A quiet build, or one that is up to date, would pass whatever the sources contain.
  return hasCompiled ? problems : ['The log shows no compilation.'];
}

if (import.meta.main) {
  const baseline = readFileSync(join(import.meta.dirname, 'warnings-baseline'), 'utf8');
  const problems = await findProblems(createInterface({ input: process.stdin }), baseline, console.log);
  if (problems.length > 0) {
    console.log(['', 'The check of compiler warnings has failed:', ...problems.map((line) => `  ${line}`)].join('\n'));
    process.exitCode = 1;
  }
}
