// Large commands go up in pieces, between which other writes pass.
/** @import { Machine } from './machine.js' */
/** @import { Frame, Session, Write } from './types.js' */

/** The length from which a command is sent in pieces. */
export const LARGE_COMMAND = 16 << 10;
export const FIRST_PIECE = 8 << 10;

/** @param {Machine} machine @param {Session} session @param {Write} write */
export function sendPiece(machine, session, write) {
  const at = session.upload?.write === write ? session.upload.at : 0;
  session.upload = { write, at, ask: ++machine.counter, sentAt: machine.now.steady };
  machine.request({ frame: 'part', ask: machine.counter, command: write.command, at, length: machine.piece });
}

/** Notes how far the gateway has come, and aims at pieces of one to three seconds. @param {Machine} machine @param {Session} session @param {Frame} have */
export function takeHave(machine, { upload, welcome }, { ask, upTo = 0, size }) {
  if (!upload || upload.ask !== ask) return;
  // A gateway that keeps forgetting the pieces must not be asked in a loop.
  if (upTo <= upload.at) return machine.fail('offline', 'the gateway lost a partial upload');
  const time = machine.now.steady - upload.sentAt;
  const piece = machine.piece * (time < 1000 ? 2 : time > 3000 ? 0.5 : 1);
  machine.piece = Math.floor(Math.max(1024, Math.min(piece, machine.room, welcome.limits.message / 4)));
  machine.failures = 0;
  Object.assign(upload, { ask: 0, at: upTo, isWhole: upTo >= size });
}
