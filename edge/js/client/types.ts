/** A JSON value whose shape is defined by its entity type. Integers beyond 2^53 are represented as `bigint`. */
// biome-ignore lint/suspicious/noExplicitAny: states and commands have the shapes of users' own types
export type Json = any;
export type JsonObject = Record<string, Json>;
export type Command = JsonObject & { command: string };
/** A frame of the sync protocol, which `frames.js` checks at run time. */
export type Frame = JsonObject & { frame: string };

export type DocumentState<F> = { fields: Partial<F>; deleted: boolean };
export type ValueState = { type: string; value: Json };
export type TextState = { text: string };
export type ListState<E> = { elements: E[] };

/** The codes of errors and of `status`. A gateway may send additional codes. */
export type Code =
  // The connection.
  | 'offline'
  | 'timeout'
  | 'unauthenticated'
  | 'not-allowed'
  | 'origin-not-allowed'
  | 'no-gateway'
  | 'overloaded'
  | 'reset'
  | 'revoked'
  | 'upgrade-required'
  | 'wrong-user'
  | 'hub-unreachable'
  // The client and its database.
  | 'paused'
  | 'closed'
  | 'storage-full'
  | 'storage-failed'
  | 'unsupported'
  | 'in-use'
  | 'unsent'
  // An entity or a type.
  | 'unknown-type'
  | 'schema'
  | 'unavailable'
  | 'unreadable'
  | 'erased'
  | 'not-loaded'
  | 'lazy-type'
  // A call or a write.
  | 'invalid-argument'
  | 'invalid-value'
  | 'invalid'
  | 'command'
  | 'too-large'
  | 'waiting'
  | 'not-queued'
  | 'outcome-unknown'
  // A file.
  | 'file-missing'
  | 'wrong-hash'
  | 'quota-exceeded'
  | (string & {});

/** The type of the errors that the client throws or rejects with. */
export type CodedError = Error & {
  code: Code;
  /** The code with which the entity type has refused a command, such as `sold-out`. */
  refusalCode?: string;
};

/** Replaces `count` UTF-16 code units of a text, or `count` elements of a list, starting at `index`. */
export interface Splice<C = string> {
  index: number;
  count: number;
  inserted: C;
}

export interface Edit {
  op: 'set' | 'unset' | 'increment' | 'push' | 'pull';
  path: string | string[];
  value?: Json;
}

/** The client-side model of an entity type, used to apply writes optimistically before a node has processed them. */
export interface Model {
  empty: Json;
  /** Returns the state after a command. Must not modify its arguments. Throws to refuse the command. */
  predict(state: Json, command: Command, context?: { device: string }): Json;
  /** Internal to the type `escrow`: throws to refuse a new command, but is not called for queued writes. */
  admit?(state: Json, command: Command, context: { device: string }): void;
  /** Internal to the type `escrow`: stores the writes of a tab. */
  commit?(tab: Json, change: Change): Promise<void>;
  /** Internal to the type `ydoc`, which predicts nothing: applies a command to a draft. */
  include?(state: Json, command: Command): Json;
  /** Merges two unsent commands. Implement this only for idempotent commands. */
  coalesce?(first: Command, second: Command): Command | undefined;
  /** Splits a command that exceeds the nodes' size limit into smaller commands with the same effect. */
  split?(command: Command): Command[] | undefined;
  /** The schema version, 1 by default. */
  version?: number;
}

/** The timeouts, intervals and batch sizes of the sync. Times are in milliseconds. */
export interface Settings {
  firstBackoff: number;
  longestBackoff: number;
  jitter: number;
  /** The interval between syncs while the client is idle. */
  every: number;
  /** How long a write waits for further writes before a sync starts. */
  debounce: number;
  /** How long a gateway may hold a long poll for changes; 0 disables live updates. */
  poll: number;
  /** The timeout for a connection attempt or a response. */
  answer: number;
  /** The maximum number of writes per message. */
  batch: number;
  /** The maximum total length of the commands in a message, in characters. */
  batchSize: number;
  maxTries: number;
  /**
   * How long completed writes stay in the queue, for a restore and for reports of their loss. By default all stay for an
   * hour, and the last 5,000 for 30 days.
   */
  keepSynced: number;
}

export interface Options {
  /** The IndexedDB database name, `converge` by default. Tabs that open the same database act as one device. */
  name?: string;
  /** The signed-in user. `open` rejects with `wrong-user` if the database belongs to a different user. */
  user?: string;
  /** A `SqliteStore` or `MemoryStore` to use instead of IndexedDB. Required outside a browser. */
  store?: Storage;
  /** Replaces Web Crypto and the compression streams, which React Native lacks. */
  platform?: Platform;
  /** The locks by which tabs elect their leader; `navigator.locks` by default. */
  locks?: Locks;
  /** The class of the channel between tabs; the global one by default. */
  BroadcastChannel?: new (
    name: string,
  ) => Channel;
  /** The WebSocket class, such as that of the package `ws`; the global one by default. */
  WebSocket?: new (
    url: string,
    protocols: string[],
  ) => Json;
  /** The function for HTTP requests; the global one by default. */
  fetch?: (url: string, request: RequestInit) => Promise<Response>;
  /**
   * Fields by document type, such as `{ job: ['title'] }`. Consecutive unsent patches that each set just one of these
   * fields become one write, so rules and history do not see the intermediate values.
   */
  joinPatches?: Record<string, string[]>;
  /** If false, an entity that matches no filter is deleted locally once it has no watchers or pending writes. */
  keepUsed?: boolean;
  /** If true, views have `isFinal`, and listeners are also called when only that changes. */
  finality?: boolean;
  /** The device name to use when the database is created; random by default. */
  device?: string;
  /** The application's name and version, such as `till/2.4`. Nodes can use it to require an upgrade. */
  client?: string;
  /** Node addresses, tried round-robin from a random start. The default is the page's origin. */
  gateways?: string[];
  /** A bearer token, or a function that is called to obtain one for each connection, and while a subscription is denied. */
  token?: string | (() => string | Promise<string>);
  /** `auto` tries a WebSocket first and falls back to HTTP requests. */
  transport?: 'auto' | 'websocket' | 'http';
  /** The names of the cluster's document types. */
  documents?: string[];
  /**
   * The indexes of each type, each a list of paths: first those that queries compare for equality, then those that
   * they sort by. A path that ends with `[]` indexes the elements of an array, for `contains`.
   */
  indexes?: Record<string, readonly (readonly string[])[]>;
  /** The document types that stay on disk, with their indexes, and are queried with `find`. */
  lazy?: readonly string[];
  /** The lazy types that a tab copies into memory in the background after their first query, to speed up later ones. */
  preload?: readonly string[];
  /** The models of custom entity types, by type name. */
  types?: Record<string, Model>;
  /** With the default, `strict`, writes survive a power failure. With `relaxed`, they survive only a browser crash. */
  durability?: 'relaxed' | 'strict';
  /** The priority of writes, by type. The default is `normal`, and `priority` on a handle overrides it. */
  priorities?: Record<string, Priority>;
  /** Starts with syncing paused, unless another tab is already syncing. */
  paused?: boolean;
  /** Loads the attachments module at once, so that it works offline. `cache` is in bytes, 256 MiB by default. */
  files?: true | { cache: number };
  settings?: Partial<Settings>;
}

type Bytes = Uint8Array<ArrayBuffer>;

/** AES-GCM with one key. A nonce has 12 bytes, and a ciphertext ends with its tag of 16 bytes. */
export interface Cipher {
  encrypt(nonce: Bytes, plaintext: Bytes, additionalData: Bytes): Promise<Bytes>;
  /** Rejects if the tag does not match. */
  decrypt(nonce: Bytes, ciphertext: Bytes, additionalData: Bytes): Promise<Bytes>;
}

/** What the client needs of its runtime, beyond the network and storage. */
export interface Platform {
  /** Fills an array with cryptographically strong random values, and returns it. */
  getRandomValues<T extends Bytes | Uint16Array<ArrayBuffer>>(array: T): T;
  sha256(bytes: Bytes): Promise<Bytes>;
  /** Returns the cipher for a key of 32 bytes. */
  aesGcm(key: Bytes): Promise<Cipher>;
  gzip(bytes: Bytes): Promise<Bytes>;
  gunzip(bytes: Bytes): Promise<Bytes>;
  /**
   * Calls the listener when the application returns to the foreground or the network changes, so that the client
   * reconnects at once. Returns a function that removes the listener.
   */
  onWake?(listener: () => void): () => void;
}

/** The part of the Web Locks API that the client uses. */
export interface Locks {
  request(
    name: string,
    options: { steal?: boolean; signal?: AbortSignal },
    hold: () => Promise<unknown>,
  ): Promise<unknown>;
}

/** The part of `BroadcastChannel` that the client uses. */
export interface Channel {
  onmessage: ((event: Json) => void) | null;
  postMessage(message: Json): void;
  close(): void;
}

export type Scalar = string | number | bigint | boolean | null;

/** Selects the entities of a type to sync, either by `ids` or by `prefix` and `where` conditions. */
export interface Filter {
  type: string;
  ids?: string[];
  prefix?: string;
  where?: Record<string, Scalar | Scalar[]>;
  /** Also downloads the attached files in advance. */
  files?: boolean;
}

/** A query condition. A `Date` is compared as the ISO 8601 string that a write would store for it. */
export type Condition<V = Scalar | Date> = V | V[] | { lt?: V; lte?: V; gt?: V; gte?: V; ne?: V | V[]; contains?: V };

export type SortKey<P = string> = P | { path: P; descending?: boolean };

export interface Query {
  type: string;
  prefix?: string;
  where?: Record<string, Condition>;
  /** The paths to sort by. Entities without a value at a path are sorted last. Ties are sorted by id. */
  orderBy?: SortKey | readonly SortKey[];
  /** Reverses the direction of all sort keys and of the ids. */
  descending?: boolean;
  /** A locale, such as `de`, for sorting strings. By default, strings are sorted by UTF-16 code units. */
  locale?: string;
  /** The last row of the previous page. The result starts after its position, even if the row has changed since. */
  after?: { id: string; value: Json };
  offset?: number;
  limit?: number;
}

export interface Named {
  type: string;
  id: string;
}

export interface View<T = Json> extends Named {
  /** The confirmed state with this device's pending writes applied. The object is frozen. */
  value: T;
  /** The number of writes that the confirmed state does not include yet. */
  pending: number;
  /** The session token of the confirmed state. */
  seen: string;
  /** False until a gateway has sent the entity. */
  isLoaded: boolean;
  /**
   * True if the view is loaded, has no pending writes, and no event can still be ordered before those in it. Present
   * only with the option `finality`.
   */
  isFinal?: boolean;
  erased?: string;
  /**
   * The reason why the entity does not sync: `not-allowed`, `unknown-type`, `unavailable` or `unreadable`. With
   * `not-allowed`, the local state is also deleted.
   */
  code?: Code;
  error?: string;
}

/** A row of a query result. If `F` is given, it is a document with those fields. */
export type Row<F = never> = [F] extends [never] ? View : View<DocumentState<F>>;

export type Unreadable = 'NO_KEY' | 'WRONG_KEY' | 'NOT_ENCRYPTED';

/** A view of a document whose sealed fields are decrypted. */
export interface OpenedView extends View<DocumentState<JsonObject>> {
  /** The fields that are omitted from the value, each with the reason. */
  unreadable: Record<string, Unreadable>;
}

export interface Write extends Named {
  /** The sequence number in the queue. */
  seq: number;
  /** The identifier by which the cluster deduplicates the write, in the format `run.number`. */
  name: string;
  command: Command;
  status: 'pending' | 'sending' | 'applied' | 'safe' | 'refused' | 'asked';
  /** The session token of the state on which the write is based. */
  seen: string;
  version: number;
  at: number;
  steady: number;
  /** The latest cluster time until which a gateway that sent no verdict may have accepted the write. */
  tried: number;
  tries: number;
  lastTry: number;
  notBefore: number;
  /** True once the confirmed state includes the write. */
  isIn?: boolean;
  place?: string;
  /** The rule by which the write is waiting, was refused, or was overridden by a concurrent write. */
  rule?: string;
  /**
   * The code with which the entity type has refused the write, such as `sold-out`, or `deleted` if a deletion has caused
   * the refusal. For a lost write: `deleted`, `overwritten`, `discarded` or `set-aside`.
   */
  refusalCode?: string;
  /** True if the write was accepted and is `safe`, but a concurrent write has undone it. It stays until `drop` or `retry`. */
  isLost?: boolean;
  /** What `client.draft` and `lostWork` return: values by type, for this write and the earlier ones to its entity. */
  draft?: JsonObject;
  why?: string;
  /** With the rule `invalid`, where the document violates its schema. A path is a JSON Pointer within `fields`. */
  errors?: { path: string; message: string }[];
  /** The id of the write's unresolved conflict. */
  conflict?: string;
  priority?: Priority;
  /** The write that was given to `after`. */
  needs?: Named & { seq: number };
  /** The name of the write that creates a document. Those that build on it have it too, and are refused with it. */
  creation?: string;
  /**
   * The position of a part in its batch. The parts are consecutive in the queue, and `command.c` is the command that the
   * application gave.
   */
  batch?: { index: number; size: number };
  /** On a hub, identifies the terminal's write from which this one was made. */
  via?: string;
  /** The last `seq` that the terminal had received. A hub stores it only if the write may have missed another. */
  basis?: number;
}

export interface Confirmed extends Named {
  seen: string;
  time: number;
  state?: Json;
  erased?: string;
  /** True if a newer state may exist that the checkpoint covers. */
  isBehind?: boolean;
  /** True if it is wanted by its id. */
  isNamed?: boolean;
  /** Set if only a watcher or a write has named it; `left` after `leave`. */
  use?: 'used' | 'left';
  /** Those of the user's groups that may read it. */
  groups?: string[];
  /** True if access rules apply, and it is foreign or absent. Its state is null. */
  isGone?: boolean;
  problem?: Problem;
}

export interface Problem {
  code: Code;
  detail?: string;
}

/** The user's groups, and a token that makes a gateway wait until it knows of them. */
export interface Access {
  groups: string[];
  token: string;
}

export interface Progress {
  /** Filters by prefix, with the number of complete listings that each still needs. */
  areas: { filter: Filter; listings: number }[];
  checkpoint?: string;
  /** True while the checkpoint is in the middle of a listing. */
  isPaging?: boolean;
  /** The cluster time up to which the stored states are final. */
  finalTo?: number;
  lastSync: number;
  /** The cluster's history, as its last `mark` named it. */
  history?: string;
  /** The first user that a gateway named. */
  user?: string;
  /** `user`, if that is known to be a JWT's subject. */
  subject?: string;
  /** The cluster's version of each type, which the states have. */
  versions?: Record<string, number>;
  /** The bytes of the largest command that the last gateway took. */
  largest?: number;
  /** The bytes of the largest file that it took. */
  largestFile?: number;
  /** True while the entities of a group that the user has gained are being listed. */
  isGrowing?: boolean;
  /** True if a report of lost writes came while the module for them was missing. */
  hasMissedLosses?: boolean;
  access?: Access;
}

/** One transaction. Null deletes a row. */
export interface Change {
  added?: Write[];
  writes?: Map<number, Write | null>;
  states?: Map<string, Confirmed | null>;
  progress?: Progress;
  /** Rows of attachments, by `type|id`, U+0000 and a name. */
  files?: Map<string, Json>;
  /** The keys of entities whose states have left the device. Their files are deleted too, except unsent ones. */
  purged?: string[];
  /** The added writes that a hub or an escrow has rejected, while the others were stored. */
  rejected?: Map<Write, Error>;
}

export interface Head {
  device: string;
  /** The option `user`. */
  owner?: string;
  /** The number of transactions so far, by which a tab notices that it missed one. */
  revision: number;
  seq: number;
  /** The term of the only tab that may store the results of a sync. */
  term?: string;
  progress: Progress;
}

export interface Contents {
  head: Head;
  writes: Write[];
  states: Confirmed[];
}

/**
 * Closes a client whose database is gone. As in `IDBVersionChangeEvent`, a `newVersion` of null means a deletion.
 * `reason` replaces the default message.
 */
export type OnClose = (event?: Json) => void;

/** A device's database. */
export interface Storage {
  /** The database name. Set only if tabs share the database. */
  name?: string;
  /** True if the option `lazy` is an error, because all states are loaded into memory. */
  refusesLazy?: boolean;
  /** True for a terminal, whose database is at its hub. */
  isRemote?: boolean;
  /** Opens the database and creates it if necessary. Rejects if it belongs to a different owner. */
  open(device: string, owner: string | undefined, onClose: OnClose): Promise<void>;
  /**
   * Loads all contents. If `term` is given, also fences off previous leaders. May omit the writes and states if the
   * database is still at `revision`.
   */
  load(term?: string, revision?: number): Promise<Contents>;
  /** Returns the rows of attachments whose keys start with a prefix. */
  files?(prefix: string): Promise<[string, Json][]>;
  /** Wraps the bytes of a file for a row. Without this method, rows have a `Blob`. */
  contentOf?(bytes: Bytes): Content;
  /** Stores a change atomically, assigns sequence numbers to its added writes, and returns the new revision. */
  commit(change: Change, term?: string): Promise<number>;
  /** Deletes all contents and returns the writes that were not `safe`. Without `force`, rejects if there are any. */
  wipe(force: boolean): Promise<Write[]>;
  /** Called before the client waits for its last writes, so that the store can give up on an unreachable hub. */
  beforeClose?(): void;
  close(): void;
  /** Set by `close` if the client has to wait until the database is free. Never rejects. */
  whenClosed?: Promise<void>;
}

export interface Moment {
  wall: number;
  steady: number;
  chance: number;
}

export interface Identity {
  device: string;
  /** The run of this tab's writes, whose steady times hold here. */
  run: string;
  client: string;
  can?: string[];
  models: Map<string, Model>;
  keepUsed?: boolean;
  joinPatches?: Options['joinPatches'];
  /** Only a device with a token can be subject to access rules. */
  hasToken?: boolean;
  nextName(): string;
}

export interface Session {
  welcome: Frame;
  /** True after the first sync. From then on, the application may have a newer token than the connection. */
  hasSynced?: boolean;
  /** The cluster's time minus the steady clock. */
  lead: number;
  /** Writes that this gateway has. */
  verified: Set<Write>;
  /** Those of them that were sent before, so that another gateway may have a copy. */
  repeated: WeakSet<Write>;
  /** Writes that it must be sent, whatever other gateways said. */
  lacking: Set<Write>;
  /** This round's `Backlog`. Dropped whenever a write that it has passed can be due again. */
  backlog?: unknown;
  /** The writes that the gateway holds back for other nodes, and the round that may pass each. */
  passed: Map<Write, number>;
  /** Writes without a verdict, and their `tried` before this batch. */
  flying: Map<Write, number>;
  /** Writes of this batch that were reported as safe before their verdict arrived. */
  early: Set<Write>;
  /** States that wait for those verdicts. */
  held: Map<string, JsonObject>;
  /** The token of the newest state of each entity that the device could not take. */
  skipped: Map<string, string>;
  /** States that the gateway has to check, because the sum of one of their groups differs. */
  suspects: Named[];
  /** Applied writes whose entities were asked for, because no state had confirmed them. */
  queried: WeakSet<Write>;
  /** Responses to requests up to this one may be older than a removal that the device has stored. */
  fence: number;
  /** The number of responses in a row whose batches the device could not take. */
  blocked: number;
  /** Entities with a problem, which are not asked for: true until the next `welcome`, false until the next regular sync. */
  deferred: Map<string, boolean>;
  conflicts: Write[];
  batch: number;
  asked: number;
  askedAt: number;
  /** The entities that this request names, if more are behind. */
  naming: Named[];
  /** The keys that earlier such requests have named. Those that are still behind must not keep the others out. */
  named: Set<string>;
  poll: number;
  pollAt: number;
  /** When the last message arrived. */
  heardAt: number;
  /** When an empty message was sent to test the socket; 0 once anything has arrived. */
  probedAt: number;
  /** The number of reads without a response. */
  reads: number;
  /** The time from which a round is a regular sync again. */
  fullAt: number;
  /** The messages that went up since the last states came, at `turnAt`. */
  uploads: number;
  turnAt: number;
  /** The large write whose pieces are going up; `ask` is 0 between them. */
  upload?: { write: Write; at: number; ask: number; sentAt: number; isWhole?: boolean };
  isThrough: boolean;
  slow?: { until: number; items: number };
}

export type Priority = 'critical' | 'high' | 'normal' | 'low';

export type Phase = 'idle' | 'connecting' | 'handshake' | 'syncing' | 'resolving' | 'offline' | 'paused' | 'stopped';

export interface SyncResult {
  uploaded: number;
  downloaded: number;
  conflicts: number;
  refused: number;
  /** A code as in `status`, or `waiting` if a write has no verdict yet or a batch cannot be shown yet. */
  code?: Code;
  error?: string;
}

/** The figures of one sync or failed attempt, for monitoring. Times are in milliseconds. */
export interface SyncReport {
  /** The id of the latest session, which the node logs as `sync=`, and its gateway. */
  session?: string;
  node?: string;
  result: SyncResult;
  /** Includes any handshake. It is 0 if an idle connection was lost. */
  duration: number;
  /** The attempts that have failed in a row, including this one. */
  failedAttempts: number;
  /** The writes that still have no verdict, and the age of the oldest. */
  backlog: number;
  oldest: number;
  /** The size of the sync messages since the previous report, as compressed and without headers. */
  bytesSent: number;
  bytesReceived: number;
}

export type Effect =
  | { kind: 'open'; link: number; gateway: number }
  | { kind: 'close' }
  | { kind: 'send'; frame?: Frame }
  | { kind: 'welcome' }
  | { kind: 'audit' }
  | { kind: 'conflicts'; writes: Write[] }
  | { kind: 'refused'; write: Write }
  | { kind: 'synced'; round: number; result: SyncResult }
  | { kind: 'answer' | 'peers'; frame: JsonObject };

/** An entity or id prefix that is excluded from syncing because of an error. Other entities continue to sync. */
export interface SetAside {
  type: string;
  id?: string;
  prefix?: string;
  code: Code;
  error: string;
}

/** What is only on this device, or not yet on a majority of the nodes. */
export interface Unsent {
  /** The writes that are on their way. */
  writes: number;
  /** The attachments that are on their way. One that a failed write names counts with that write. */
  files: number;
  /** The refused, asked and lost writes, which wait for the application. */
  failed: number;
  /** The sum of these. */
  total: number;
}

export interface Status {
  phase: Phase;
  /** The cause of the last failure. Cleared when a gateway responds again. */
  error?: string;
  code?: Code;
  /** The entities that were excluded from the last sync. */
  setAside?: SetAside[];
  /** The user who owns the database: the subject of the first JWT that a node has accepted. */
  user?: string;
  node?: string;
  /** The session id, which also appears in the node's log. */
  session?: string;
  /** The client's entity types that are registered on the node. */
  types?: string[];
  transport?: 'websocket' | 'http';
  /** True while `criticalOnly` restricts uploads. */
  isCriticalOnly?: boolean;
  /** True while the leader tab is in the background. */
  isHidden?: boolean;
  /** True, with the code `closed`, if this tab or another one has signed out. All views are empty then. */
  isSignedOut?: boolean;
}

export interface Traffic {
  direction: 'up' | 'down';
  /** The size of the message on the wire, excluding headers. */
  bytes: number;
  /** The names of the message's frames. */
  frames: string[];
  /** The first 2,000 characters of the message. */
  text: string;
}

export interface Peer {
  device: string;
  run: string;
  state: Json;
  /** The peer's user, as verified by the gateway. */
  user?: string;
}

export interface Events {
  status: Status & { unsent: Unsent };
  /** The types whose entities or writes have changed. */
  change: Set<string>;
  /** The user's groups have changed; `client.groups` has the new ones. */
  groups: undefined;
  conflict: Write;
  /** A write whose status has changed to `refused` or `asked`, or that has been lost. */
  refused: Write;
  /** The entities whose states were deleted from the device because the user may no longer read them. */
  removed: Named[];
  traffic: Traffic;
  /** A sync has ended or failed. Occurs only in the leader tab, so that nothing is counted twice. */
  report: SyncReport;
  file: FileEvent;
  /** The members of a presence room. If `room` is absent, the connection was lost and all rooms are empty. */
  peers: { room?: string; peers: Peer[]; code?: Code };
}

export interface TabEvents extends Omit<Events, 'status'> {
  /** Each tab adds its own `unsent`. */
  status: Status & { unsent?: Unsent };
  /** This tab has written to an entity. */
  staged: Named;
  /** There are files for the leader to transfer. */
  files: undefined;
  /** The mirror has taken a transaction. */
  commit: { revision: number; change: Change };
}

export type TabMessage =
  | { kind: 'commit'; revision: number; change: Change }
  | { kind: 'contents'; contents: Contents }
  | { kind: 'elected' | 'opened' }
  | { kind: 'failed'; code?: Code; error: string }
  | { kind: 'unwatch'; watcher: string }
  | { kind: 'call'; id: string; method: string; args: Json[] }
  | { kind: 'result'; id: string; value?: Json; code?: Code; error?: string }
  | { kind: 'event'; name: keyof TabEvents; detail: Json };

/** Consecutive elements of one author of a text or a list, between which nothing was inserted. */
export interface Piece {
  author: string;
  start: number;
  length: number;
  after?: string;
  before?: string;
  /** Code points or elements; none if they are deleted. */
  content?: Json[];
}

/** The part of a `Blob` that the client needs of a stored file. */
export interface Content {
  readonly size: number;
  slice(start: number, end: number): Content;
  arrayBuffer(): Promise<ArrayBuffer>;
}

/** A file that this device has to deliver, and that a majority of the nodes does not have yet. */
export interface FileUpload extends Named {
  /** The `$file` of the reference. */
  hash: string;
}

/** The progress of an upload. */
export interface FileEvent extends FileUpload {
  size: number;
  /** The number of bytes that the gateway has. */
  sent: number;
  /**
   * `sent`: one node has the file. `safe`: a majority has it. `failed`: the device keeps the file and will retry.
   * `dropped`: the reference was removed, the upload or its refused write was dropped, or the entity was erased.
   */
  status: 'sending' | 'sent' | 'safe' | 'failed' | 'dropped';
  code?: Code;
  error?: string;
}
