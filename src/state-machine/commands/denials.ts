/** Records denied access without flooding the log: one record per minute, identity and reason. Further denials are counted. */

import { taiNs, MINUTE } from '#base/time/types.js';
import { compareKeys } from '#base/cbor.js';
import { hasFeature } from '#evidence/features.js';
import { settleCoveredDevices } from '../subscribers/coverage.js';
import { recordIdleDevices } from '../audits/device-state.js';
import { recordDailyDoubtRoot } from '../doubts.js';
import { accept, type CommandOutcome } from '../refusals.js';
import { recordExpiredNotices } from '../subscribers/expired-notices.js';
import { expireNotices } from '../subscribers/outbox.js';
import { forgetExpired } from '../approval/signed-orders.js';
import { notifyOfExpiries } from '../expiry/notices.js';
import { MAX_DENIALS } from '../state.js';
import type { NodeCommand } from './node-commands.js';
import type { ApplyContext } from '../apply-context.js';
import { evaluateAlerts } from '../subscribers/alerts.js';
import { expireWaitingOrders } from '../approval/waiting-orders.js';
import { nextMinuteSizes } from '../token-audits/policy.js';

export function applyDenied(
  context: ApplyContext,
  command: Extract<NodeCommand, { kind: 'accessDenied' }>,
): CommandOutcome {
  const { identity, reason, count } = command;
  const { denials } = context.state;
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
    context.record('accessDenied', { ...command, kind: undefined, summary: false, ...context.delay }),
  );
}

/** Saturates, because a larger number cannot be encoded and no node could write a snapshot any more. */
const sumOf = (a: number, b: number): number => Math.min(Number.MAX_SAFE_INTEGER, a + b);

/** Runs once per minute of cluster time: records the counted denials, expires statements, orders and notices, and evaluates alerts. */
export function runMinutelyTasks(context: ApplyContext): void {
  const { state, time } = context;
  const minute = time / MINUTE;
  if (minute <= state.minute) return;
  if (hasFeature(state.version, 'tokenAudits'))
    state.minuteSizes = nextMinuteSizes(state.minuteSizes, state.minute * MINUTE, time, context.nextLeaf);
  const counted = [...state.denials].filter(([, { suppressed }]) => suppressed > 0);
  counted.sort(([a], [b]) => compareKeys(a, b));
  for (const [, { identity, reason, suppressed }] of counted) {
    const since = taiNs(state.minute * MINUTE);
    context.record('accessDenied', { identity, reason, count: suppressed, summary: true, since });
  }
  state.denials.clear();
  const isOpen = state.closed === undefined;
  if (isOpen) {
    recordDailyDoubtRoot(context, state.minute * MINUTE);
    notifyOfExpiries(context, state.minute * MINUTE);
    recordIdleDevices(context);
    settleCoveredDevices(context);
  }
  state.minute = minute;
  forgetExpired(state.statements, time);
  if (state.people.waiting.size > 0) expireWaitingOrders(context);
  recordExpiredNotices(context, expireNotices(state.outbox, time));
  if (isOpen) evaluateAlerts(context);
}
