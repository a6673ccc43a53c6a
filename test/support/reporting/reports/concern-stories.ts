/** Holds events that a monthly report must tell a subscriber about, such as a stolen unit, as steps that a test adds to the log of a month. */

import type { Order } from '#state-machine/orders/index.js';
import { activeStaff } from '#state-machine/orders/release-held.js';
import { sha256 } from '#base/crypto.js';
import type { EntryFields } from '#state-machine/register/entry.js';
import { DRILL_REASON, markedSubscribers } from '#state-machine/register/stop-drill.js';
import { taiNs } from '#base/time/types.js';
import { keyOf } from '../../state-machine/cluster.js';
import { recoveryFile } from '../../state-machine/people-story.js';
import { at, type MonthLog } from './month-log.js';

/** The key of a time-stamping unit of this device is reported as stolen. */
export const unitStolen = (device: string, since: string | null): Order => ({
  command: 'compromiseKey',
  spki: keyOf(`unit of ${device}`),
  since: since === null ? null : at(since),
  uses: { units: [device], node: null, retired: null },
  reason: 'the HSM was stolen',
});

export const incident = (fields: Partial<EntryFields>): Order => ({
  command: 'openEntry',
  entries: [{ kind: 'incident', fields }],
});

/** Closes the entry that was opened last. */
export function closing(
  { cluster }: MonthLog,
  outcome: 'done' | 'mistaken' = 'done',
  reason = 'for the staff only',
): Order {
  const { entries, last } = cluster.stateMachine.register();
  const after = entries.get(last)?.changed ?? 0;
  return {
    command: 'closeEntry',
    entry: last,
    kind: 'incident',
    after,
    outcome,
    reason,
  };
}

/** Whatever was recorded after the present end of the log is lost, and n1 goes on alone at this time. */
export function recover(log: MonthLog, label: string): void {
  const { cluster } = log;
  cluster.configure(['n1', 'n2', 'w1']);
  const { now } = cluster;
  cluster.now = at(label);
  const file = recoveryFile(cluster);
  cluster.now = now;
  const step = cluster.propose('n1', { kind: 'recovery', file, at: at(label) });
  if (!step.accepted) throw new Error(`the recovery was refused: ${step.reason}`);
  cluster.configure(['n1']);
}

export const releasing = ({ cluster: { stateMachine } }: MonthLog, ...devices: string[]): Order => ({
  command: 'releaseHeld',
  recoveredAt: stateMachine.recoveries().at(-1)?.at ?? taiNs(0n),
  devices,
  staff: activeStaff(stateMachine.people()),
  reason: 'checked',
});

/** Puts the report of s-1 on record as it is derived now, confirmed by a second site. */
export async function putOnRecord(log: MonthLog, month: string): Promise<void> {
  const { report, hash, says } = await log.report(month);
  const name = { subscriber: report.subscriber, month: report.month, number: report.number, hash };
  const made = { ...name, says, size: report.log.size, document: sha256(hash) };
  const steps = [
    log.cluster.propose('n1', { kind: 'report', ...made }),
    log.cluster.propose('n2', { kind: 'reportDerived', ...name }),
  ];
  for (const step of steps) if (!step.accepted) throw new Error(`the report was refused: ${step.reason}`);
}

/** The orders of `taactl drill stop` with this device of s-1. */
export const drillOrders = (device: string) =>
  ({
    open: { command: 'openEntry', entries: [{ kind: 'drill-stop', fields: drillMark(device) }] },
    stop: { command: 'stopClient', device, reason: DRILL_REASON },
    release: { command: 'releaseClient', device, reason: DRILL_REASON },
    emergency: {
      command: 'suspendService',
      scope: { of: 'device', name: device },
      from: null,
      until: null,
      reason: DRILL_REASON,
    },
    resume: (service: number): Order => ({ command: 'resumeService', service, reason: DRILL_REASON }),
  }) as const;

export const drillMark = (device: string): Partial<EntryFields> => ({
  since: 1n,
  subscribers: markedSubscribers([], { subscriber: 's-1', device }),
});
