// The parts of the HTTP API that the console reads (see openapi.json), and its own shared shapes.

declare global {
  interface JSON {
    rawJSON(text: string): object;
    isRawJSON(value: unknown): boolean;
  }
}

export type Tone = 'good' | 'warn' | 'bad' | 'info' | 'plain';
/** The last good answer, and the error if the last request failed. */
export type Answer<T> = { data?: T; error?: string; isDenied?: boolean; isRejected?: boolean };
/** An entity, or a key of the store. */
export type Subject = { kind: 'entity' | 'key'; type: string; id: string };
export type Version = Record<string, number>;
export type Role = 'read' | 'write' | 'operate';
export type Session = { name: string; role: Role; keys?: string[] };
export type Index = { node: string; worker?: string; routes: string[] };
export type Types = { entities: string[]; store: string[] };
export type Visit = { session: Session; index: Index; types: Types };

export type Schema = {
  type?: string;
  enum?: string[];

  required?: string[];
  properties?: Record<string, Schema>;
};
export type TypeForms = { commands?: Record<string, Schema>; operations?: Record<string, Schema> };
export type Entity = { state: unknown; version: Version; final: boolean };
export type Keys = {
  keys: { key: string; type: string; value?: unknown; problem?: { detail: string } }[];
  next: string | null;
};
export type Ids = { ids: string[]; next: string | null };
export type Matches = {
  entities: { id: string; state: unknown }[];
  next: string | null;
  unreadable?: number;
  problems?: { id: string; problem: { detail: string } }[];
};
/** `scanned` and `failure` are absent if the token's scope covers only a part of the type. */
export type Group = { key: unknown[]; count: number; nonNumeric: number; sum: unknown; min: unknown; max: unknown };
export type Groups = { groups: Group[]; next: string | null; unreadable?: number };
export type EntityIndex = { name: string; paths: string[]; ready: boolean; scanned?: number; failure?: string };

export type Dot = { replica: string; seq: number };
export type Causal = { dot: Dot; dependencies: Version; alsoSeen?: { replica: string; first: number; last: number }[] };
export type EntityEvent = Causal & {
  time: string;
  by?: string;
  event: unknown;
  decision: string;
  reason: string | null;
  replacement?: unknown;
  duplicateOf?: Dot;
  final?: boolean;
  state?: unknown;
  /** Added by the console. */
  loss?: Loss;
};
/** The events that have overwritten a write, the fields if they are known, and the first winner's reason. */
export type Loss = { by: string[]; fields: string[]; isPartial: boolean; reason: string | null };
export type Schedule = {
  name: string;
  times: string;
  lastRun: string | null;
  lastFinished: string | null;
  nextRun: string;
};
export type HistoryPage = { events: EntityEvent[]; from: number; total: number; truncatedBefore?: number };
export type FeedEntry = Pick<EntityEvent, 'dot' | 'time' | 'by' | 'event' | 'decision'> & {
  cursor: string;
  type: string;
  id: string;
};
export type FeedPage = { events: FeedEntry[]; next: string; end: boolean };
/** The newest entries first, the cursor of the next request, and whether entries after these were skipped. */
export type FeedTail = { from: string; entries: FeedEntry[]; hasGap: boolean };
export type Side = EntityEvent & { side: string; open: boolean };
export type Conflict = {
  id: string;
  type: string;
  entity: string;
  reason: string;
  applied: boolean;
  setAside: boolean;
  timerFired?: boolean;
  sides: Side[];
  context: string;
};
export type Conflicts = { conflicts: Conflict[]; next: string | null };

export type Device = {
  device: string;
  user?: string;
  online: boolean;
  revoked: boolean;
  node?: string;
  client?: string;
  lastSeen?: string;
  pending?: number;
  oldestMillis?: number;
  problem?: { code: string; detail: string };
  behind?: number;
  refused?: number;
};
export type Devices = { devices: Device[]; online: number; next?: string | null };

export type Alarm = {
  kind: string;
  detail: string;
  type?: string;
  id?: string;
  peer?: string;
  partition?: number;
  worker?: string;
};
export type Peer = {
  node: string;
  up: boolean;
  rowsBehind: number;
  roundTripMillis: number | null;
  clockSkewMillis: number;
  clockOff: boolean;
};
export type Replicas = {
  epoch: number;
  phase: string;
  refusesWrites: string | null;
  members: { replica: string; id: string }[];
  finalityLagMillis: number;
  heldBackBy: string[];
  notes: string[];
};
/** One partition on one node. A closed one has only its `reason`. */
export type Partition = {
  partition: number;
  open: boolean;
  reason?: string;
  rows?: number;
  epoch?: number;
  phase?: string;
  members?: { node: string; id: string; reachable: boolean; rowsBehind: number }[];
  finalityLagMillis?: number;
  heldBackBy?: string[];
};
export type Status = {
  /** The hash of the node's access rules, if it has any. */
  accessRules?: string;
  /** The worker that responded for a region. Readiness and the certificate are its own. */
  worker?: string;
  replica: string;
  ready: boolean;
  /** The cause, such as `disk-full`. */
  notReady?: string;
  keys: number;
  conflicts: number;
  nodes: string[];
  held: Version;
  cutOff: string[];
  peers: Peer[];
  replicas?: Replicas;
  /** Present for a region, or if there are several. */
  partitions?: Partition[];
  certificateExpires?: string;
  warnings?: string[];
  alarms: Alarm[];
};

/** The optional fields are missing until the worker has published them. */
export type RegionWorker = {
  worker: string;
  status: string;
  reachable: boolean;
  partitions: number[];
  ready?: boolean;
  notReady?: string;
  http?: string;
  remote?: string;
  heapUsedBytes?: number;
  heapMaxBytes?: number;
};
export type RegionPartition = {
  partition: number;
  host: string | null;
  health: 'available' | 'unavailable' | 'unhosted';
  reason?: string;
  phase?: string;
  rows?: number;
  finalTime?: string;
  finalityLagMillis?: number;
};
export type RegionLink = { region: string; reachable: boolean; linkedPartitions: number; rowsBehind: number };
export type Region = {
  region: string;
  self: string;
  workers: RegionWorker[];
  partitions: RegionPartition[];
  regions: RegionLink[];
};

/** A node has neither status nor error until its first answer. */
export type ClusterNode = { name: string; status?: Status; error?: string; isDenied?: boolean };
export type Link = {
  a: string;
  b: string;
  state: 'up' | 'cut' | 'down' | 'unknown';
  cutBy: string[];
  /** Rows that one end has written and the other lacks. */
  waiting: { from: string; to: string; rows: number }[];
  roundTripMillis: number | null;
};
/** One partition on all nodes that respond. */
export type PartitionSummary = {
  partition: number;
  /** The nodes on which it is not active. */
  troubles: { node: string; tone: Tone; state: string; reason?: string }[];
  epoch: number;
  members: string[];
  finalityLagMillis: number;
  heldBackBy: string[];
  rows: number;
};
export type Finding = { tone: 'bad' | 'warn'; title: string; detail: string; manual: string; subject?: Subject };
export type Cluster = {
  self: string;
  /** The worker that serves the page, if `self` is a region. */
  worker?: string;
  nodes: ClusterNode[];
  links: Link[];
  findings: Finding[];
  types: Types;
  mayWrite: boolean;
  mayCut: boolean;
  mayRevoke: boolean;
  maySeeReaders: boolean;
  maySeeSchedules: boolean;
  hasDevices: boolean;
  hasNotes: boolean;
  /** Outlives the first page, which therefore catches up when it is opened again. */
  feed: { current: FeedTail };
  /** Whether counts and the feed are read; undefined until the size of the journal is known. */
  mayScan: boolean | undefined;
  allowScans: () => void;
  /** Returns the path under which a route of /v1 is answered by that node. */
  at(node: string, path: string): string;
};
/** A subject as one node has it. */
export type Copy = {
  node: string;
  known: boolean;
  isDenied?: boolean;
  /** Whether the error is the node's own response. */
  isRejected?: boolean;
  /** The type that a key has. */
  type?: string;
  error?: string;
  value?: unknown;
  version?: Version;
  final?: boolean;
};

export type Reader = {
  group: string;
  kind: 'user' | 'email' | 'public' | 'group';
  /** Each user with the document that grants the group. */
  grants: { user: string; type: string; id: string }[];
};

export type Readers = {
  hasRules: boolean;
  /** The entities through which it gets its readers, nearest first. */
  from: { type: string; id: string; status: 'live' | 'deleted' | 'absent' }[];
  readers: Reader[];
  complete: boolean;
};
