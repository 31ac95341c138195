// The address behind "#" names the view, so that reload, Back and copied links work.

/** @import { Subject } from './types.js' */
import { useLayoutEffect, useState } from 'preact/hooks';
import { withQuery } from './api.js';

/** @typedef {Record<string, string | undefined>} Params */

/** @returns {{page: string, params: Params}} */
function current() {
  const [, page = '', query = ''] = /^#\/(\w*)\??(.*)$/.exec(location.hash) ?? [];
  return { page, params: Object.fromEntries(new URLSearchParams(query)) };
}

/** @type {(page: string, params?: Params) => string} */
export const href = (page, params = {}) => withQuery(`#/${page}`, params);

/** @type {(subject: Subject) => Params} */
export const paramsOf = ({ kind, type, id }) => (kind === 'key' ? { type, key: id } : { type, id });

/** @type {(params: Params) => Subject | undefined} */
export function subjectOf({ type, key, id }) {
  if (type && key) return { kind: 'key', type, id: key };
  return type && id ? { kind: 'entity', type, id } : undefined;
}

/**
 * Changes parameters of the present view, without an entry in the browser's history.
 * @param {Params} changes
 */
export function amend(changes) {
  const { page, params } = current();
  history.replaceState(null, '', href(page, { ...params, ...changes }));
  dispatchEvent(new Event('hashchange'));
}

export function useRoute() {
  const [route, setRoute] = useState(current);
  useLayoutEffect(() => {
    const update = () => setRoute(current());
    addEventListener('hashchange', update);
    return () => removeEventListener('hashchange', update);
  }, []);
  return route;
}
