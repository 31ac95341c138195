// The property `isFinal` of views. The client loads this module only with the option `finality`.
/** @import { Mirror } from './mirror.js' */
/** @import { Confirmed, View } from './types.js' */
import { keyOf } from './queue.js';

/** @param {Mirror} mirror */
export function addFinality(mirror) {
  /** @type {Map<string, number>} the times of the states whose views wait to become final */
  const tentative = new Map();
  let checkedTo = 0;
  mirror.finality = {
    /** @param {View} view @param {Partial<Confirmed>} known */
    check(view, { time = 0, isBehind }) {
      const isTentative = time > (mirror.progress.finalTo ?? 0);
      if (isTentative) tentative.set(keyOf(view), time);
      view.isFinal = view.isLoaded && !isTentative && !isBehind;
    },
    advance() {
      const { finalTo = 0 } = mirror.progress;
      if (finalTo === checkedTo) return;
      checkedTo = finalTo;
      for (const [key, time] of tentative) {
        if (time > finalTo) continue;
        tentative.delete(key);
        mirror.put(key, mirror.states.get(key));
        mirror.lazy?.finalize(key);
      }
    },
  };
}
