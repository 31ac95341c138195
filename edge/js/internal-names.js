// Properties that the bundle renames, to save bytes. A name belongs here only if it is never public, stored, sent to a
// node or another tab, read with a computed key, exported by a module that is loaded on demand, or used on an object of
// the platform or the application.
// Add names at the end: the position determines the short name, and the most frequent names come first.
const NAMES = `
  ledger mirror content step due self held confirm rows leader flying advance isThrough effects isStale suspects lead
  deferred upload models wall large failures failure connect link verified announce tell socket horizon lost uploads
  model stale emit saved goal piece recovery isAtRest lacking untold need writer transact wake skipped filtersOf hold
  members stand fail notSynced postponed backoff received early fence pollAt abandoned turnAt isNarrower unsettled
  isKnown table onChange refresh nextName chance resolved queried fullAt staysBehind reload unlisted watchers
  emitChanges calls withdraw stable order receive sentAt isWhole isInParts takeChange isInUse tellWanted hasGap take
  stage unstage confirmedView followers plan isStopped lacks readStates writeStates rank hasSynced prefetch prepare
  shed skips idSign asked conditions signedOut hasToken partsOf purge blocked writeAll track check hasListed
  unwatch
`;
/** The frames of the protocol use c, k, n, s, t and v. */
const LETTERS = [...'eirouldfhpmgbywxjqzABCDEFGHIJKLMNOPQRSTUVWXYZ'];
/** Frequent letters compress best. A pair must not be the name of a real property, such as `at`, `id` or `lt`. */
const PAIRS = [...'etrslc'].flatMap((first) => [...'etnriascludfpmh'].map((second) => first + second));
const SHORT = [...LETTERS, ...PAIRS.filter((it) => it !== 'lt')];

export const SHORT_NAMES = Object.fromEntries(NAMES.match(/\w+/g).map((name, at) => [name, SHORT[at]]));
