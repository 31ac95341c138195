// Hooks that keep answers of the API current, and that run what a person does.

/** @import { Answer } from './types.js' */
import { useEffect, useRef, useState } from 'preact/hooks';
import { ask, messageOf, signals } from './api.js';

const INTERVAL_MILLIS = 1000;
const LONGEST_PAUSE_MILLIS = 15_000;
/** An expensive answer is asked for less often, so that an open console keeps no node busy. */
const PAUSE_PER_WORK = 3;

let isPaused = false;

export const refresh = () => signals.dispatchEvent(new Event('refresh'));

/** @param {boolean} paused */
export function pause(paused) {
  isPaused = paused;
  if (!paused) refresh();
}

/**
 * Asks again and again, until the returned function is called.
 * @template T
 * @param {(signal: AbortSignal) => Promise<T>} read
 * @param {number} interval
 * @param {(answer: Answer<T>) => void} deliver
 */
function poll(read, interval, deliver) {
  let request = new AbortController();
  let timer = 0;
  const cancel = () => {
    request.abort();
    clearTimeout(timer);
  };
  /** @param {number} millis */
  const schedule = (millis) => {
    timer = window.setTimeout(() => (isPaused || document.hidden ? schedule(INTERVAL_MILLIS) : load()), millis);
  };
  const load = async () => {
    cancel();
    request = new AbortController();
    const { signal } = request;
    const start = performance.now();
    const answer = await read(signal).then(
      (data) => ({ data, error: undefined, isDenied: false, isRejected: false }),
      (error) => ({ error: messageOf(error), isDenied: error?.cause === 403, isRejected: error?.cause <= 500 }),
    );
    if (signal.aborted) return;
    deliver(answer);
    const rest = Math.min(PAUSE_PER_WORK * (performance.now() - start), LONGEST_PAUSE_MILLIS);
    schedule(Math.max(answer.error ? INTERVAL_MILLIS : interval, rest));
  };
  signals.addEventListener('refresh', load);
  load();
  return () => {
    cancel();
    signals.removeEventListener('refresh', load);
  };
}

/**
 * Follows several paths, each on its own, so that a silent node delays no other. An empty path is not asked.
 * @template T
 * @param {string[]} paths
 * @returns {Answer<T>[]}
 */
export function useAnswers(paths, interval = INTERVAL_MILLIS) {
  const [answers, setAnswers] = useState(/** @type {Record<string, Answer<T> | undefined>} */ ({}));
  useEffect(() => {
    setAnswers((old) => Object.fromEntries(paths.map((path) => [path, old[path]])));
    const stops = paths.filter(Boolean).map((path) =>
      poll(
        (signal) => ask('GET', path, { signal }),
        interval,
        (/** @type {Answer<T>} */ answer) => setAnswers((old) => ({ ...old, [path]: { ...old[path], ...answer } })),
      ),
    );
    return () => {
      for (const stop of stops) stop();
    };
  }, [paths.join(' '), interval]);
  return paths.map((path) => answers[path] ?? {});
}

/**
 * Follows one path. When it changes, the old answer stays until the new one is there: nothing flickers or loses focus.
 * @template T
 * @param {string} path
 * @returns {Answer<T>}
 */
export function useAnswer(path, interval = INTERVAL_MILLIS) {
  /** @type {Answer<T>[]} */
  const [answer] = useAnswers([path], interval);
  const last = useRef(/** @type {Answer<T>} */ ({}));
  if (answer?.data || answer?.error) last.current = answer;
  return last.current;
}

/**
 * Follows an answer that takes more than one fixed request. Only the first `read` that is given is used.
 * @template T
 * @param {(signal: AbortSignal) => Promise<T>} read
 * @param {number} interval
 * @returns {Answer<T>}
 */
export function usePolled(read, interval, isActive = true) {
  const [answer, setAnswer] = useState(/** @type {Answer<T>} */ ({}));
  useEffect(
    () => (isActive ? poll(read, interval, (next) => setAnswer((old) => ({ ...old, ...next }))) : undefined),
    [interval, isActive],
  );
  return isActive ? answer : {};
}

/** Runs one action at a time, keeps its error until the next, and then refreshes all views. */
export function useAction() {
  const [state, setState] = useState({ busy: false, error: '' });
  /** @param {() => Promise<unknown>} action */
  const run = async (action) => {
    if (state.busy) return;
    setState({ busy: true, error: '' });
    const error = await action().then(() => '', messageOf);
    setState({ busy: false, error });
    refresh();
  };
  return { ...state, run };
}
