/** Ends and closes the cluster of a device in a test log, as people and nodes would. */

import { sha256 } from '#base/crypto.js';
import { monthAt } from '#base/time/month.js';
import { durNs, taiNs } from '#base/time/types.js';
import { S } from '../state-machine/cluster.js';
import { DAY, type AuditedDevice } from './audited-device.js';
import { recordDueDays, twoNodesOf } from './coverage.js';

export const SUCCESSOR = new Uint8Array(32).fill(0xab);

export function pass(tsa: AuditedDevice, time: bigint): void {
  tsa.wait(time);
  tsa.cluster.propose('n1', { kind: 'checkpoint' });
}

/** The service ends for everybody after a notice of one day, so that few days need coverage statements. @returns when */
export function terminate(tsa: AuditedDevice): bigint {
  const basedOn = tsa.cluster.stateMachine.policy().version;
  tsa.order({ command: 'setClusterPolicy', basedOn, change: { audit: {}, terminationNotice: durNs(DAY) } });
  const from = taiNs(tsa.cluster.now + DAY);
  tsa.order({ command: 'terminateService', scope: { of: 'all', name: '' }, from, reason: 'the end' });
  pass(tsa, DAY);
  return from;
}

/** @param nodes the first makes the report on the month of `time`, and the second confirms it */
export function report(
  { cluster }: AuditedDevice,
  time: bigint,
  nodes = ['n1', 'n2'],
  subscriber = 's-1',
): void {
  const hash = sha256(Uint8Array.of(1));
  const name = { subscriber, month: monthAt(time / S), number: 1, hash };
  const [maker = '', confirmer] = nodes;
  cluster.propose(maker, {
    kind: 'report',
    ...name,
    says: hash,
    document: hash,
    size: cluster.leaves.length,
  });
  if (confirmer !== undefined) cluster.propose(confirmer, { kind: 'reportDerived', ...name });
}

export const CLOSE = { command: 'closeService', successor: SUCCESSOR, reason: 'replaced' } as const;

/** Everything that must precede the closing. */
export async function prepareClosing(tsa: AuditedDevice): Promise<void> {
  const endedAt = terminate(tsa);
  await recordDueDays(tsa);
  pass(tsa, 4n * DAY);
  await recordDueDays(tsa);
  pass(tsa, 30n * DAY);
  report(tsa, endedAt, [...twoNodesOf(tsa)]);
}

export async function close(tsa: AuditedDevice): Promise<void> {
  await prepareClosing(tsa);
  tsa.order(CLOSE);
}
