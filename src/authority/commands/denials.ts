/** Records denied access without flooding the log: one record per minute, identity and reason. Further denials are counted. */

import { taiNs, MINUTE } from '../../time/types.js';
import { compareKeys } from '../../base/cbor.js';
import { recordDailyDoubtRoot } from '../doubts.js';
import { accept, type CommandOutcome } from '../refusals.js';
import { recordLapsed } from '../subscribers/lapsed-notices.js';
import { lapseNotices } from '../subscribers/outbox.js';
import { forgetExpired } from '../approval/signed-orders.js';
import { MAX_DENIALS } from '../state.js';
import type { Testimony } from './node-commands.js';
import type { Turn } from '../apply-context.js';
import { lookAfterTroubles } from '../subscribers/alerts.js';
import { lapseWaiting } from '../approval/waiting-orders.js';

export function applyDenied(
  turn: Turn,
  { identity, reason, count, address }: Extract<Testimony, { kind: 'accessDenied' }>,
): CommandOutcome {
  const { denials } = turn.state;
  const key = JSON.stringify([identity, reason]);
  const known = denials.get(key);
  if (known !== undefined) {
    denials.set(key, { ...known, suppressed: sumOf(known.suppressed, count) });
    return accept(null);
  }
  if (denials.size >= MAX_DENIALS) {
    const rest = denials.get('')?.suppressed ?? 0;
    denials.set('', { identity: '', reason: 'OTHERS', suppressed: sumOf(rest, count) });
    return accept(null);
  }
  denials.set(key, { identity, reason, suppressed: 0 });
  return accept(
    turn.record('accessDenied', { identity, reason, count, address, summary: false, ...turn.delay }),
  );
}

/** Saturates, because a larger number cannot be encoded and no node could write a snapshot any more. */
const sumOf = (a: number, b: number): number => Math.min(Number.MAX_SAFE_INTEGER, a + b);

/** Runs once per minute of cluster time: records the counted denials, expires statements, orders and notices, and evaluates alerts. */
export function closeMinute(turn: Turn): void {
  const { state, time } = turn;
  const minute = time / MINUTE;
  if (minute <= state.minute) return;
  const counted = [...state.denials].filter(([, { suppressed }]) => suppressed > 0);
  counted.sort(([a], [b]) => compareKeys(a, b));
  for (const [, { identity, reason, suppressed }] of counted) {
    const since = taiNs(state.minute * MINUTE);
    turn.record('accessDenied', { identity, reason, count: suppressed, summary: true, since });
  }
  state.denials.clear();
  recordDailyDoubtRoot(turn, state.minute * MINUTE);
  state.minute = minute;
  forgetExpired(state.statements, time);
  if (state.people.waiting.size > 0) lapseWaiting(turn);
  recordLapsed(turn, lapseNotices(state.outbox, time));
  lookAfterTroubles(turn);
}
