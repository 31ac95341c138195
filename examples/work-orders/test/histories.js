// Random histories of four JavaScript devices on SQLite, with deletions, revocations, conflicts and restarts. APP_URL
// names a demo, of which they change team North. SEED is the first history, and SEEDS says how many follow.
/** @import { Json, Write } from '../../../edge/js/client/types.js' */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { after, test } from 'node:test';
import { EdgeClient } from '../../../edge/js/client/index.js';
import { lostWork } from '../../../edge/js/client/lost-work.js';
import { covers } from '../../../edge/js/client/tokens.js';
import { SqliteStore } from '../../../edge/js/sqlite/index.js';
import { eventually } from '../../../edge/js/test/node.js';
import { randomOf } from '../../../edge/js/test/random.js';
import { nodeUrl, tokenOf } from '../../web/requests.js';
import { addJob, setMember } from './data.js';

/**
 * @typedef {object} Made what a user did
 * @property {Device} device
 * @property {Write} write
 * @property {'title' | 'site' | 'state' | 'assignee' | 'photo' | 'note' | 'delete'} what
 * @property {Json} value
 * @property {string} [noteSeen] for a deletion, the token of the note on its device
 */

const FIRST = Number(process.env.SEED ?? 1);
const SEEDS = Number(process.env.SEEDS ?? (process.env.SEED ? 1 : 8));
const STEPS = 70;
const WORKERS = ['worker-1', 'worker-2'];
const folder = mkdtempSync(join(tmpdir(), 'converge-histories-'));
after(() => rmSync(folder, { recursive: true }));

class Device {
  /** @type {Map<number, { place: string, at: number }>} the accepted writes, and when the device heard of that */
  accepted = new Map();
  #file = join(folder, crypto.randomUUID());

  /** @param {string} user @param {string} prefix */
  constructor(user, prefix) {
    this.user = user;
    this.prefix = prefix;
  }

  get client() {
    return this.running ?? assert.fail();
  }

  async restart() {
    await this.running?.close();
    const client = await EdgeClient.open({
      gateways: [await nodeUrl()],
      token: () => tokenOf(this.user),
      store: new SqliteStore(new DatabaseSync(this.#file), { durability: 'relaxed' }),
      documents: ['job'],
      files: true,
      paused: true,
    });
    this.running = client;
    client.on('change', () => {
      for (const { seq, place } of client.queue())
        if (place && !this.accepted.has(seq)) this.accepted.set(seq, { place, at: Date.now() });
    });
    for (const type of ['job', 'text']) await client.want({ type, prefix: this.prefix });
  }

  async sync() {
    await this.client.resume();
    return this.client.sync();
  }

  /** Unsent typing is joined, and then has the verdict of the last keystroke. @param {Write} write */
  outcomeOf({ type, id, seq }) {
    const write = this.client.queue().find((it) => it.type === type && it.id === id && it.seq >= seq);
    return { write, ...this.accepted.get(write?.seq ?? seq) };
  }
}

/** @param {number} seed @param {Device[]} devices @param {string[]} ids */
async function play(seed, devices, ids) {
  const random = randomOf(seed * 7919);
  /** @template T @param {readonly T[]} all */
  const any = (all) => /** @type {T} */ (all[random(all.length)]);
  /** @type {Made[]} */
  const made = [];
  for (let step = 0; step < STEPS; step++) {
    const [device, id, word] = [any(devices), any(ids), `<${seed}.${step}>`];
    const { client } = device;
    const [job, note] = [client.document('job', id), client.text(id)];
    /** @param {Made['what']} what @param {Json} value @param {() => Promise<unknown>} act */
    const edit = (what, value, act) => async () => {
      if (!job.view().value.fields.team) return;
      const noteSeen = note.view().seen;
      await act();
      made.push({ device, write: client.queue().at(-1) ?? assert.fail(), what, value, noteSeen });
    };
    /** @param {Made['what']} field @param {string} value */
    const patch = (field, value) => edit(field, value, () => job.patch({ [field]: value }));
    const photo = { bytes: Buffer.from(word), type: 'image/png', name: word };
    const edits = [
      patch('state', any(['open', 'started', 'done'])),
      edit('photo', word, () => job.attach('photos', photo)),
      edit('note', word, () => note.splice(0, 0, word)),
    ];
    const rare = [
      patch('assignee', any(WORKERS)),
      edit('delete', true, () => job.delete()),
      () => setMember(any(WORKERS), random(2) === 0),
    ];
    const ofLeads =
      device.user === 'lead' ? [patch('title', word), patch(any(['title', 'site']), word), any(rare)] : [];
    const visit = () => device.sync().then(() => client.pause());
    await any([...edits, ...ofLeads, visit, any([() => device.sync(), () => device.restart(), visit])])();
  }
  return made;
}

/** @param {Made} made @param {Json} job @param {string} note */
function isIn({ what, value }, { fields, deleted }, note) {
  if (what === 'delete' || deleted) return deleted && what === 'delete';
  if (what === 'photo') return fields.photos?.some((/** @type {Json} */ it) => it.name === value);
  return what === 'note' ? note.includes(value) : fields[what] === value;
}

/** Tells whether an accepted write has knowingly replaced another. @param {Made} later @param {Made} made */
function supersedes(later, made) {
  const { place, at = Infinity } = made.device.outcomeOf(made.write);
  const overlaps = later.what === 'delete' || (later.what === made.what && !/photo|note/.test(made.what));
  if (!place || !overlaps || later.write.id !== made.write.id || !later.device.outcomeOf(later.write).place)
    return false;
  if (later.device === made.device) return later.write.seq > made.write.seq;
  // A deletion has no causal link to the note. For a node, it has seen what had reached the cluster when it was made.
  if (made.what === 'note') return covers(later.noteSeen ?? '', place) || at <= later.write.at;
  return covers(later.write.seen, place);
}

/** Checks that the device has all of a reported write. @param {Made} made @param {Write} write */
async function assertKept({ device: { client }, what, value }, write) {
  const work = lostWork(client).find(({ writes }) => writes.includes(write)) ?? assert.fail('not listed');
  // Of an accepted write to a job that the user may no longer read, the device keeps only the name.
  if (!write.command.command) return;
  if (what === 'note') assert.ok(client.draft(write).text.includes(value));
  else assert.ok(work.drafts.job);
  if (what !== 'photo' || write.place) return;
  const { entity, ref } = work.files.find((it) => it.ref.name === value) ?? assert.fail('no file');
  assert.equal(await (await client.entity(entity.type, entity.id).file(ref)).text(), value);
}

for (let seed = FIRST; seed < FIRST + SEEDS; seed++) {
  test(`each write is in the final state, was knowingly replaced, or is reported (SEED=${seed})`, async (t) => {
    const prefix = `${crypto.randomUUID()}-`;
    const ids = ['a', 'b', 'c'].map((it) => prefix + it);
    for (const user of WORKERS) await setMember(user, true);
    for (const [at, id] of ids.entries()) await addJob(id, id, `worker-${1 + (at % 2)}`);
    const devices = ['lead', 'lead', ...WORKERS].map((user) => new Device(user, prefix));
    for (const device of devices) {
      await device.restart();
      t.after(() => device.client.close());
      await device.sync();
      await device.client.pause();
    }
    const made = await play(seed, devices, ids);

    for (const device of devices) {
      await device.sync();
      await eventually(() => device.client.status.unsent.writes, 0);
    }
    // A device asks about hidden entities whenever the age of its writes has doubled.
    const { now } = Date;
    t.mock.method(Date, 'now', () => now() + 600_000);
    for (const device of devices) {
      await device.restart();
      assert.equal((await device.sync()).error, undefined);
    }

    const counts = { final: 0, superseded: 0, refused: 0, lost: 0 };
    const { client: lead } = devices[0] ?? assert.fail();
    for (const it of made) {
      const { id } = it.write;
      const { write } = it.device.outcomeOf(it.write);
      const isFinal = isIn(it, lead.document('job', id).view().value, lead.text(id).view().value.text);
      const name = `${it.what} ${it.value} of ${it.device.user}: ${JSON.stringify(write)}`;
      if (write?.isLost || write?.status === 'refused') {
        assert.ok(!(isFinal && String(it.value).startsWith('<')), `reported, but in the final state: ${name}`);
        await assertKept(it, write);
        counts[write.isLost ? 'lost' : 'refused']++;
      } else {
        assert.ok(isFinal || made.some((later) => supersedes(later, it)), `lost in silence: ${name}`);
        counts[isFinal ? 'final' : 'superseded']++;
      }
    }
    t.diagnostic(JSON.stringify(counts));
    assert.ok(made.length > 0);
  });
}
