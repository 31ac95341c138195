// Everything that needs an operator's attention, each with the section of the manual that says what to do.

/** @import { Alarm, ClusterNode, Finding, Link, Status } from './types.js' */
import { count, duration, list } from './format.js';

/** Finality takes a moment in a healthy cluster too. */
const SLOW_FINALITY_MILLIS = 10_000;
/** The first write to an idle cluster shows the whole idle time as lag, until the nodes' next promises. */
const FINALITY_GRACE_MILLIS = 4000;
const CERTIFICATE_WARNING_MILLIS = 7 * 86_400_000;

/** @type {Record<string, [what: string, manual: string]>} */
const ALARMS = {
  damaged: ['is damaged', 'troubleshooting.html#an-entity-is-damaged'],
  'set-aside': [
    'has an event that was set aside, or conflicts with a timer',
    'entity-types.html#events-that-do-not-fit',
  ],
  oversold: ['has sold more than its stock', 'escrow.html#reclaim-a-share'],
  incompatible: ['cannot be rebuilt by the deployed code', 'changing-types.html#an-entity-responds-with-503'],
  differing: ['has different states for the same events', 'troubleshooting.html#replicas-diverge'],
  'too-late': ['received late events ordered before final ones', 'troubleshooting.html#replicas-diverge'],
  parked: ['has events with a newer schema version', 'changing-types.html#events'],
  'journal-growing': ['The journal is growing', 'troubleshooting.html#the-journal-keeps-growing'],
  'lost-commits': ['Acknowledged writes may be missing', 'postgresql.html#the-alarm-for-lost-commits'],
  'foreign-peer': [
    'A peer belongs to another replica set',
    'troubleshooting.html#a-peer-belongs-to-another-replica-set',
  ],
  'duplicate-peer': ['Two peers have one name', 'troubleshooting.html#two-processes-have-one-name'],
  'forked-log': ['Members have different rows', 'troubleshooting.html#members-have-different-histories'],
  'forked-membership': ['Members disagree on the replica set', 'troubleshooting.html#members-have-different-histories'],
  'majority-lost': ['The majority is lost', 'troubleshooting.html#the-replica-set-has-lost-its-majority'],
  'events-ahead': ['Events are dated in the future', 'troubleshooting.html#events-are-dated-in-the-future'],
  'store-peer-ignored': ['The store ignores a peer', 'troubleshooting.html#the-store-ignores-a-peer'],
  unrecovered: ['Some writes cannot be recovered', 'node-down.html#what-happens-to-unreplicated-writes'],
  hook: ['A final-event hook is failing', 'troubleshooting.html#a-hook-fails'],
  timer: ['has a stuck timer', 'troubleshooting.html#a-timer-is-stuck'],
  'timers-paused': ['Timers are paused', 'troubleshooting.html#clocks-are-skewed'],
  projection: ['stops a projection', 'troubleshooting.html#a-projection-is-stuck'],
  'linearizable-mismatch': ['differs in a linearizable option', 'linearizable.html#changing-the-option'],
  'layout-mismatch': ['is refused for its partition layout', 'troubleshooting.html#a-node-does-not-start'],
  'link-narrow': ['falls behind on a narrow link', 'troubleshooting.html#a-link-is-too-narrow'],
  'link-contradiction': ['has rows that contradict the log', 'troubleshooting.html#a-link-reports-a-fault'],
  'link-damaged': ['sent a corrupt row', 'troubleshooting.html#a-link-reports-a-fault'],
  'link-compacted': ['needs rows that were compacted', 'troubleshooting.html#a-link-reports-a-fault'],
  'link-incompatible': ['uses a protocol version that is unsupported', 'troubleshooting.html#a-link-reports-a-fault'],
};

/**
 * The causes for which a node refuses writes. Each is also the kind of an alarm.
 * @type {Record<string, [what: string, manual: string]>}
 */
export const CAUSES = {
  'duplicate-name': ['another process has its name', 'troubleshooting.html#two-processes-have-one-name'],
  'disk-full': ['its disk is full', 'troubleshooting.html#the-disk-is-full'],
  'database-unavailable': ['its database is unavailable', 'troubleshooting.html#the-database-is-unavailable'],
  checking: ['it is verifying its journal', 'operations.html#after-a-machine-crash'],
  'clock-ahead': ['its clock is far ahead', 'troubleshooting.html#a-clock-is-far-ahead'],
  joining: ['it is joining', 'operations.html#add-a-node'],
  fenced: ['it is fenced', 'monitoring.html#health'],
  'memory-exhausted': ['its memory is exhausted', 'troubleshooting.html#memory-is-exhausted'],
};

/** @type {Record<string, string>} */
const PHASES = {
  unformed: 'operations.html#configuration-and-start',
  joining: 'operations.html#add-a-node',
  checking: 'operations.html#after-a-machine-crash',
  fetching: 'operations.html#after-a-machine-crash',
  suspended: 'node-down.html#the-return',
  copying: 'node-down.html#the-return',
  returning: 'node-down.html#the-return',
  recovering: 'node-down.html#the-return',
};

/** @type {(title: string, detail: string, manual: string) => Finding} */
const fault = (title, detail, manual) => ({ tone: 'bad', title, detail, manual });

/** @type {typeof fault} */
const warning = (title, detail, manual) => ({ tone: 'warn', title, detail, manual });

/**
 * Describes an alarm. In a region, `server` is the worker that reported it, and otherwise the node.
 * @type {(node: string, server: string, alarm: Alarm) => Finding}
 */
function ofAlarm(node, server, { kind, detail, type, id, peer, partition, worker }) {
  const cause = CAUSES[kind];
  if (cause) return fault(`${server} rejects writes: ${cause[0]}`, detail, cause[1]);
  if (kind === 'worker-unreachable')
    return fault(`Worker ${worker} of ${node} is unreachable`, detail, 'troubleshooting.html#a-worker-is-unreachable');
  if (kind === 'partition-unavailable')
    return fault(
      `Partition ${partition} is unavailable on ${node}`,
      detail,
      'regions.html#when-a-partition-is-unavailable',
    );
  if (kind === 'disk-low')
    return warning(`The disk of ${server} is almost full`, detail, 'troubleshooting.html#the-disk-is-full');
  if (kind === 'store-large')
    return warning(`The store fills half the heap of ${server}`, detail, 'troubleshooting.html#memory-is-exhausted');
  const [what, manual] = ALARMS[kind] ?? [kind, 'monitoring.html#logs'];
  if (kind === 'projection' && !type) return fault(`A projection is stuck on ${node}`, detail, manual);
  const title = [type, id, peer, what, 'on', node].filter(Boolean).join(' ');
  const finding = kind === 'parked' ? warning(title, `Parked events: ${detail}`, manual) : fault(title, detail, manual);
  return type && id ? { ...finding, subject: { kind: 'entity', type, id } } : finding;
}

/** @type {(name: string, status: Status, now: number) => Generator<Finding>} */
function* ofNode(name, { worker, ready, notReady, replicas, partitions, alarms, peers, certificateExpires }, now) {
  const server = worker ?? name;
  yield* alarms.filter(({ kind }) => kind !== 'member-suspended').map((alarm) => ofAlarm(name, server, alarm));
  const manual = PHASES[replicas?.phase ?? ''] ?? 'monitoring.html#status';
  if (notReady) {
    if (!(notReady in CAUSES)) yield warning(`${server} is not ready`, `It is ${notReady}.`, 'monitoring.html#health');
  } else if (replicas?.refusesWrites && !partitions) {
    // Partitions have alarms of their own.
    yield fault(`${name} rejects commands`, replicas.refusesWrites, manual);
  } else if (!ready) yield warning(`${server} is not ready`, 'It is starting or stopping.', manual);
  if (replicas?.notes.length) yield warning(`${name} reports a replica set warning`, replicas.notes.join('; '), manual);
  for (const { node, clockSkewMillis: skew } of peers.filter((peer) => peer.clockOff)) {
    const title = `The clock of ${node} is ${skew > 0 ? 'ahead of' : 'behind'} ${name}`;
    yield warning(title, `The clock skew is ${duration(Math.abs(skew))}.`, 'troubleshooting.html#clocks-are-skewed');
  }
  if (certificateExpires && Date.parse(certificateExpires) - now < CERTIFICATE_WARNING_MILLIS) {
    yield fault(
      `The certificate of ${server} needs renewal`,
      `It is valid until ${certificateExpires}.`,
      'troubleshooting.html#a-certificate-expires',
    );
  }
}

/**
 * Reports the warnings about the configuration, or about entity types, once, since nodes usually share them.
 * @type {(nodes: ClusterNode[], areAboutTypes: boolean) => Finding[]}
 */
function ofWarnings(nodes, areAboutTypes) {
  /** @param {ClusterNode} node */
  const chosen = ({ status }) =>
    (status?.warnings ?? []).filter((it) => it.startsWith('entity type ') === areAboutTypes);
  const texts = new Set(nodes.flatMap(chosen));
  const names = nodes.filter((node) => chosen(node).length > 0).map(({ name }) => name);
  const title = `Check the ${areAboutTypes ? 'entity types' : 'configuration'} of ${list(names)}`;
  const manual = areAboutTypes ? 'troubleshooting.html#a-node-warns-about-an-entity-type' : 'security.html';
  return texts.size > 0 ? [warning(title, `${[...texts].join('. ')}.`, manual)] : [];
}

/**
 * Returns any node's alarm about a suspended one, which may not know of it.
 * @type {(name: string, nodes: ClusterNode[]) => Alarm | undefined}
 */
export const suspensionOf = (name, nodes) =>
  nodes
    .flatMap(({ status }) => status?.alarms ?? [])
    .find(({ kind, peer }) => kind === 'member-suspended' && peer === name);

/** @type {(node: ClusterNode, nodes: ClusterNode[]) => Finding[]} */
function ofSilence({ name, error, isDenied }, nodes) {
  if (!error) return [];
  if (isDenied)
    return [warning(`Your role is insufficient to inspect ${name}`, error, 'monitoring.html#limits-of-the-console')];
  const title = `${name} is not responding`;
  // A node that still replicates is running, so its HTTP port or its tokens are at fault.
  const isRunning = nodes.some(({ status }) => status?.peers.some(({ node, up }) => node === name && up));
  if (isRunning) return [fault(title, error, 'monitoring.html#limits-of-the-console')];
  return [
    fault(
      title,
      `${error.replace(/\.$/, '')}. If it has stopped, start it again. Otherwise, check the network.`,
      'node-down.html',
    ),
  ];
}

/** @type {(link: Link) => Generator<Finding>} */
function* ofLink({ a, b, state, waiting }) {
  const title = `The link between ${a} and ${b} is ${state}`;
  const detail = waiting.map(({ from, to, rows }) => `${to} is ${count(rows, 'row')} behind ${from}.`).join(' ');
  if (state === 'cut') yield warning(title, detail, 'monitoring.html#the-web-console');
  if (state === 'down') yield fault(title, detail, 'troubleshooting.html#nodes-are-unreachable');
}

/** @type {(nodes: ClusterNode[]) => Generator<Finding>} */
export function* ofFinality(nodes) {
  const waits = nodes.flatMap(({ name, status }) => {
    const { finalityLagMillis = 0, heldBackBy = [] } = status?.replicas ?? {};
    const whom = list(heldBackBy) || 'the other replicas';
    return finalityLagMillis > SLOW_FINALITY_MILLIS
      ? [`${name} is waiting for ${whom} (${duration(finalityLagMillis)}).`]
      : [];
  });
  if (waits.length > 0) yield warning('Finality is delayed', waits.join(' '), 'monitoring.html#status');
}

/**
 * Lists the findings, faults first.
 * @type {(nodes: ClusterNode[], links: Link[], now: number, laggingSince: number) => Finding[]}
 */
export function findingsOf(nodes, links, now, laggingSince) {
  const conflicts = Math.max(0, ...nodes.map(({ status }) => status?.conflicts ?? 0));
  const all = [
    ...nodes.flatMap((node) => ofSilence(node, nodes)),
    ...nodes.flatMap(({ name, status }) => (status ? [...ofNode(name, status, now)] : [])),
    ...nodes.flatMap(({ name }) => {
      const alarm = suspensionOf(name, nodes);
      return alarm ? warning(`${name} is suspended`, alarm.detail, 'node-down.html') : [];
    }),
    ...ofWarnings(nodes, false),
    ...ofWarnings(nodes, true),
    ...links.flatMap((link) => [...ofLink(link)]),
    ...(now - laggingSince > FINALITY_GRACE_MILLIS ? ofFinality(nodes) : []),
  ];
  if (conflicts > 0) {
    const detail = `${count(conflicts, 'entity needs', 'entities need')} a decision.`;
    all.push(warning('Conflicts need manual resolution', detail, 'entity-types.html#resolve-conflicts-manually'));
  }
  return [...all.filter(({ tone }) => tone === 'bad'), ...all.filter(({ tone }) => tone === 'warn')];
}
