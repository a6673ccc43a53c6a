/** Builds the commands with which a node reports an outage of its reference. Times that a test does not give are the cluster time. */

import type { Command } from '#state-machine/commands/commands.js';
import { durNs, taiNs, type ClockState } from '#base/time/types.js';
import { MS } from './cluster.js';

export const sampleCommand = (
  state: ClockState = 'synchronised',
  role: 'reference' | 'monitor' | 'standard' = 'reference',
  offset = 0n,
): Command => ({
  kind: 'clockComparison',
  source: role,
  address: '192.0.2.1',
  role,
  authenticated: true,
  offset: durNs(offset),
  uncertainty: durNs(MS),
  delay: durNs(2n * MS),
  state,
  sample: 1,
});

export const holdoverCommand = (
  lastSample: bigint,
  at: bigint,
  servesUntil: bigint,
  more: { readonly halfWidth?: bigint; readonly standardPpb?: number } = {},
): Command => ({
  kind: 'clockHoldover',
  lastSample: taiNs(lastSample),
  at: taiNs(at),
  servesUntil: taiNs(servesUntil),
  halfWidth: durNs(more.halfWidth ?? 20n * MS),
  standardPpb: more.standardPpb,
});

/** The carried bound is ±30 ms. @param offset carried time − reference; null if no time was carried */
export const outageCommand = (lastSample: bigint, ended: bigint, offset: bigint | null): Command => ({
  kind: 'clockOutage',
  lastSample: taiNs(lastSample),
  ended: taiNs(ended),
  source: 'nict',
  address: '192.0.2.1',
  comparison:
    offset === null
      ? undefined
      : { offset: durNs(offset), uncertainty: durNs(2n * MS), bound: durNs(30n * MS) },
  contradicted: offset !== null && (offset > 32n * MS || offset < -32n * MS),
});
