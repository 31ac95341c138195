// The recurring jobs that the serving node declares.

/** @import { Answer, Schedule } from './types.js' */
import { h } from 'preact';
import { duration, moment } from './format.js';
import { useAnswer } from './live.js';
import { panel, problem, table } from './ui.js';

const INTERVAL_MILLIS = 10_000;

/** @param {Schedule} schedule */
function nextOf({ nextRun }) {
  const time = new Date(nextRun);
  const wait = time.getTime() - Date.now();
  return wait > 0 ? `In ${duration(wait)}, at ${moment(time)}` : `Due since ${moment(time)}`;
}

/** @param {Schedule} schedule */
const lastOf = ({ lastRun, lastFinished }) =>
  lastRun ? `${moment(new Date(lastRun))}, ${lastFinished === lastRun ? 'finished' : 'not finished'}` : 'None yet';

export function Schedules() {
  /** @type {Answer<{schedules: Schedule[]}>} */
  const { data, error } = useAnswer('/v1/schedules', INTERVAL_MILLIS);
  if (!data?.schedules.length) return null;
  return panel(
    'schedules',
    'Schedules',
    h('p', { class: 'muted small' }, "Runs are in your browser's time zone"),
    problem(error),
    table(
      ['Name', 'Times', 'Next run', 'Last run'],
      data.schedules.map((it) => ({
        key: it.name,
        cells: [it.name, it.times.replace(/ in Z$/, ' UTC'), nextOf(it), lastOf(it)],
      })),
    ),
  );
}
