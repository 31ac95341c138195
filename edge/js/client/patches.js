/** @import { Json } from './types.js' */
import { isObject, own, withField } from './json.js';

/** Applies a gateway's patch, and throws if it does not fit. @param {Json} base @param {Json[]} steps */
export function patched(base, steps, form = 0) {
  if (!form) return steps.reduce((state, [path, ...step]) => changed(state, path, step), base);
  const bytes = atob(base);
  return btoa(
    steps
      .map((step) => {
        if (typeof step === 'string') return atob(step);
        fits(step[0] + step[1] <= bytes.length);
        return bytes.slice(step[0], step[0] + step[1]);
      })
      .join(''),
  );
}

/** @param {Json} value @param {Json[]} path @param {Json[]} step @returns {Json} */
function changed(value, [name, ...rest], step) {
  if (name === undefined) {
    if (step.length < 3) return step[0];
    const [at, count, insert] = step;
    fits(at + count <= value?.length);
    return value.slice(0, at).concat(insert, value.slice(at + count));
  }
  if (Array.isArray(value)) return value.with(name, changed(value[name], rest, step));
  fits(isObject(value));
  return withField(value, name, changed(own(value, name), rest, step));
}

/** @param {boolean} condition */
function fits(condition) {
  if (!condition) throw new Error('invalid patch');
}
