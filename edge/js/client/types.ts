/** JSON of a shape that only its entity type knows. Whole numbers beyond 2^53 are `bigint`. */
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

/** Codes of errors and of `status`. A gateway may send others. */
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
  // A call or a write.
  | 'invalid-argument'
  | 'invalid-value'
  | 'command'
  | 'too-large'
  | 'waiting'
  | 'not-queued'
  | (string & {});

/** What the client throws, and rejects with. */
export type CodedError = Error & { code: Code };

/** Replaces `count` UTF-16 units of a text, or elements of a list, at `index`. */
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

/** The client's knowledge of an entity type, for showing writes before a node has seen them. */
export interface Model {
  empty: Json;
  /** Returns the state after a command without changing its arguments. Throws to refuse the command. */
  predict(state: Json, command: Command): Json;
  /** Joins two unsent commands. Only for commands that may safely be applied twice. */
  coalesce?(first: Command, second: Command): Command | undefined;
  /** Splits a command that is too large for nodes into smaller ones with the same effect. */
  split?(command: Command): Command[] | undefined;
  /** The schema version, 1 by default. */
  version?: number;
}

/** Times are in milliseconds. */
export interface Settings {
  firstBackoff: number;
  longestBackoff: number;
  jitter: number;
  /** The pause between syncs when nothing happens. */
  every: number;
  /** The time that a write waits for others to travel with. */
  debounce: number;
  /** The time that a gateway may hold a request for changes; 0 turns live updates off. */
  poll: number;
  /** The time limit of a connection attempt or an answer. */
  answer: number;
  /** The most writes in a message. */
  batch: number;
  /** The most characters of commands in a message. */
  batchSize: number;
  maxTries: number;
  /** The time for which finished writes stay in the queue. */
  keepSynced: number;
}

export interface Options {
  /** The IndexedDB database, `converge` by default. Tabs that open the same one are one device. */
  name?: string;
  /** Who has signed in. `open` rejects with `wrong-user` if the database was opened for another. */
  user?: string;
  /** A `MemoryStore` in place of IndexedDB. Outside a browser, a new one is the default. */
  store?: Storage;
  /** False deletes an entity that no filter takes once its watchers and writes have ended. */
  keepUsed?: boolean;
  /** The device's name in a new database; random by default. */
  device?: string;
  /** The application's name and version, such as `till/2.4`, by which nodes can ask for an upgrade. */
  client?: string;
  /** Addresses of nodes, tried in turn from a random one; the page's origin by default. */
  gateways?: string[];
  /** A bearer token, or a function that is asked for one at each connection. */
  token?: string | (() => string | Promise<string>);
  /** `auto` tries a WebSocket, then HTTP. */
  transport?: 'auto' | 'websocket' | 'http';
  /** Names of the cluster's document types. */
  documents?: string[];
  /** Entity types of your own. */
  types?: Record<string, Model>;
  /** `strict` survives a loss of power; the default survives a crash of the browser. */
  durability?: 'relaxed' | 'strict';
  /** Starts without syncing, unless another tab syncs already. */
  paused?: boolean;
  settings?: Partial<Settings>;
}

export type Scalar = string | number | bigint | boolean | null;

/** The entities of a type to keep on the device: by `ids`, or by `prefix` and values at paths. */
export interface Filter {
  type: string;
  ids?: string[];
  prefix?: string;
  where?: Record<string, Scalar | Scalar[]>;
}

/** A condition of a query. A date stands for the string that a write makes of it. */
export type Condition<V = Scalar | Date> = V | V[] | { lt?: V; lte?: V; gt?: V; gte?: V; ne?: V | V[] };

export interface Query {
  type: string;
  prefix?: string;
  where?: Record<string, Condition>;
  /** A path. Entities without a value there come last. */
  orderBy?: string;
  descending?: boolean;
  /** Sorts strings as this language does, such as `de`, and not by their UTF-16 units. */
  locale?: string;
  offset?: number;
  limit?: number;
}

export interface Named {
  type: string;
  id: string;
}

export interface View<T = Json> extends Named {
  /** The confirmed state with this device's writes on top. Frozen. */
  value: T;
  /** The number of writes on top. */
  pending: number;
  /** The token of the confirmed state. */
  seen: string;
  /** False until a gateway has sent the entity. */
  isLoaded: boolean;
  erased?: string;
  /** Why the entity does not sync: `not-allowed`, which also empties it, `unknown-type`, `unavailable` or `unreadable`. */
  code?: Code;
  error?: string;
}

/** A result of a query: a document with the fields `F`, if they are given. */
export type Row<F = never> = [F] extends [never] ? View : View<DocumentState<F>>;

export type Unreadable = 'NO_KEY' | 'WRONG_KEY' | 'NOT_ENCRYPTED';

/** A view of a document whose sealed fields are decrypted. */
export interface OpenedView extends View<DocumentState<JsonObject>> {
  /** The fields that are left out of the value, each with the reason. */
  unreadable: Record<string, Unreadable>;
}

export interface Write extends Named {
  /** The position in the queue. */
  seq: number;
  /** `run.number`, under which it counts once. */
  name: string;
  command: Command;
  status: 'pending' | 'sending' | 'applied' | 'safe' | 'refused' | 'asked';
  /** The token of the state that it was made from. */
  seen: string;
  version: number;
  at: number;
  steady: number;
  /** The cluster's time until which a gateway that gave no verdict may have taken it. */
  tried: number;
  tries: number;
  lastTry: number;
  notBefore: number;
  /** True once the confirmed state contains it. */
  isIn?: boolean;
  place?: string;
  /** The rule by which it waits, was refused, or lost against a concurrent write. */
  rule?: string;
  why?: string;
  /** The id of a conflict that waits for a person. */
  conflict?: string;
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
  problem?: Problem;
}

export interface Problem {
  code: Code;
  detail?: string;
}

export interface Progress {
  /** Filters by prefix, with the number of complete listings that each still needs. */
  areas: { filter: Filter; listings: number }[];
  checkpoint?: string;
  /** True while the checkpoint is in the middle of a listing. */
  isPaging?: boolean;
  lastSync: number;
  /** The cluster's history, as its last `mark` named it. */
  history?: string;
  /** The first user that a gateway named. */
  user?: string;
  /** The cluster's version of each type, which the states have. */
  versions?: Record<string, number>;
  /** The bytes of the largest command that the last gateway took. */
  largest?: number;
}

/** One transaction. Null deletes a row. */
export interface Change {
  added?: Write[];
  writes?: Map<number, Write | null>;
  states?: Map<string, Confirmed | null>;
  progress?: Progress;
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

/** A device's database. */
export interface Storage {
  /** Set if tabs share it. */
  name?: string;
  /** Creates it if need be. Rejects if it belongs to another owner. */
  open(device: string, owner: string | undefined, onClose: () => void): Promise<void>;
  /** Reads everything. With a term, it also fences off earlier leaders. */
  load(term?: string): Promise<Contents>;
  /** Stores all of a change or nothing, numbers its added writes, and returns its revision. */
  commit(change: Change, term?: string): Promise<number>;
  /** Deletes everything, and returns the writes that were not safe. Without `force`, rejects if there are any. */
  wipe(force: boolean): Promise<Write[]>;
  close(): void;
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
  nextName(): string;
}

export interface Session {
  welcome: Frame;
  /** The cluster's time minus the steady clock. */
  lead: number;
  /** Writes that this gateway has. */
  verified: Set<Write>;
  /** Writes that it must be sent, whatever other gateways said. */
  lacking: Set<Write>;
  /** Writes without a verdict, and their `tried` before this batch. */
  flying: Map<Write, number>;
  /** States that wait for those verdicts. */
  held: Map<string, JsonObject>;
  /** Entities with a problem, which are not asked for: true until the next `welcome`, false until the next regular sync. */
  deferred: Map<string, boolean>;
  conflicts: Write[];
  batch: number;
  asked: number;
  /** The number of entities that were behind at that request. */
  behind: number;
  poll: number;
  pollAt: number;
  /** Long polls from before the last `hello` that are still open. */
  abandoned: number;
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

export type Phase = 'idle' | 'connecting' | 'handshake' | 'syncing' | 'resolving' | 'offline' | 'paused' | 'stopped';

export interface SyncResult {
  uploaded: number;
  downloaded: number;
  conflicts: number;
  refused: number;
  /** As in `status`, or `waiting` if a write has no verdict yet. */
  code?: Code;
  error?: string;
}

export type Effect =
  | { kind: 'open'; link: number; gateway: number }
  | { kind: 'close' }
  | { kind: 'send'; frame: Frame }
  | { kind: 'welcome' }
  | { kind: 'audit' }
  | { kind: 'conflicts'; writes: Write[] }
  | { kind: 'refused'; write: Write }
  | { kind: 'synced'; round: number; result: SyncResult }
  | { kind: 'answer' | 'peers'; frame: JsonObject };

/** An entity, or all with a prefix, that does not sync while the rest does. */
export interface SetAside {
  type: string;
  id?: string;
  prefix?: string;
  code: Code;
  error: string;
}

export interface Status {
  phase: Phase;
  /** The reason of the last failure, until a gateway answers again. */
  error?: string;
  code?: Code;
  /** As of the last sync. */
  setAside?: SetAside[];
  /** The user that the database belongs to, as nodes name that. */
  user?: string;
  node?: string;
  /** The id of the session in the node's log. */
  session?: string;
  /** The client's types that the node has. */
  types?: string[];
  transport?: 'websocket' | 'http';
  /** True while the leading tab is in the background. */
  isHidden?: boolean;
}

export interface Traffic {
  direction: 'up' | 'down';
  /** The length of the message as it was sent, without headers. */
  bytes: number;
  /** The names of its frames. */
  frames: string[];
  /** Its first 2,000 characters. */
  text: string;
}

export interface Peer {
  device: string;
  run: string;
  state: Json;
}

export interface Events {
  status: Status;
  /** The types whose entities or writes have changed. */
  change: Set<string>;
  conflict: Write;
  /** A write that has become `refused` or `asked`. */
  refused: Write;
  traffic: Traffic;
  /** Without a room: the connection is lost, so all rooms are empty. */
  peers: { room?: string; peers: Peer[]; code?: Code };
}

export interface TabEvents extends Events {
  /** This tab has written to an entity. */
  staged: Named;
}

export type TabMessage =
  | { kind: 'commit'; revision: number; change: Change }
  | { kind: 'elected' }
  | { kind: 'failed'; code?: Code; error: string }
  | { kind: 'unwatch'; watcher: string }
  | { kind: 'call'; id: string; method: string; args: Json[] }
  | { kind: 'result'; id: string; value?: Json }
  | { kind: 'event'; name: keyof Events; detail: Json };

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
