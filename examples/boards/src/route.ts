import { useHash } from '../../web/hash';

export const boardLink = (id: string) => `#${new URLSearchParams({ board: id })}`;
export const addressLink = (address: string) => `${location.origin}/#at=${address}`;

/** The id is in the fragment, which browsers do not send to servers or in a `Referer`. */
export const publicLink = (id: string) => `${location.origin}/#${new URLSearchParams({ public: id })}`;

/** Returns the page that the URL's fragment selects. */
export function useRoute() {
  const parameters = new URLSearchParams(useHash().slice(1));
  return { boardId: parameters.get('board'), address: parameters.get('at'), publicId: parameters.get('public') };
}
