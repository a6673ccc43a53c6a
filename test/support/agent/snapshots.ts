/** Builds test values: the snapshots of the interlock's state that the agent's main thread publishes, and responses of a TSA. */

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { ExecutionContext } from 'ava';
import type { HostClocks, KnownTime, SdkState, Snapshot } from '#agent/core/status.js';
import { nextSnapshot } from '#agent/core/status.js';
import { integer, sequence } from '#base/der.js';
import { generateKey } from '#platform/pki/signer.js';
import { builtinLeapTable, taiFromPosixNs, taiMinusUtcAt } from '#base/time/leap-table.js';
import { NS_PER_MS, NS_PER_S, durNs, monoNs, taiNs } from '#base/time/types.js';
import { makeToken } from '../evidence/token-maker.js';

/** Distributed time that is right to ±1 ms. */
export function timeOf(posixMs: number): KnownTime {
  const best = taiFromPosixNs(BigInt(posixMs) * NS_PER_MS, builtinLeapTable);
  const taiMinusUtc = taiMinusUtcAt(best, builtinLeapTable);
  const earliest = taiNs(best - NS_PER_MS);
  const latest = taiNs(best + NS_PER_MS);
  return { state: 'synchronised', earliest, best, latest, taiMinusUtc, leap: 'none' };
}

export const NOON_MS = Date.UTC(2026, 10, 24, 12);

/** The clocks so many milliseconds after `start`. */
export function clocksAt(ms: number, start = NOON_MS): HostClocks {
  const mono = monoNs(BigInt(ms) * NS_PER_MS);
  return { before: mono, wallMs: start + ms, after: mono };
}

export const stopped = {
  open: false,
  code: 'STOPPED',
  reason: 'stop order 7: test',
  remedy: 'release it',
} as const;

/** By default it is open with a lease of three minutes and a limit of 500 ms. */
export function snapshotOf(
  clocks: HostClocks,
  change: Partial<SdkState> = {},
  previous: Snapshot | null = null,
): Snapshot {
  const permission = { until: monoNs(clocks.after + 180n * NS_PER_S), device: 'd-1', sequence: 4 };
  return nextSnapshot(previous, {
    clocks,
    sdk: {
      interlock: { open: true, permission },
      time: timeOf(clocks.wallMs),
      limit: durNs(500n * NS_PER_MS),
      ...change,
    },
    statistics: {
      connection: { kind: 'connected', node: 'tokyo', site: 'tokyo', device: 'd-1' },
      audits: { pass: 4, fail: 0, inconclusive: 1 },
      certificate: { low: durNs(-3n * NS_PER_MS), high: durNs(2n * NS_PER_MS) },
      errors: { UNREACHABLE: NOON_MS },
      logConflicts: 0,
      credentialEndMs: NOON_MS,
    },
  });
}

const key = generateKey('ecdsa-p256');

/** A TimeStampResp that grants a token. */
export const granted = (genTime: string): Buffer =>
  Buffer.from(sequence(sequence(integer(0)), makeToken(key, { genTime })));

/** For a gate in front of a TSA whose unit no node names, such as that of `startScriptedTsa`. */
export const ANY_SIGNER = { requireRegisteredUnit: false };

/** A TSA that grants every request a token with the host's time in whole seconds. @returns its URL */
export async function startScriptedTsa(t: ExecutionContext): Promise<string> {
  const tsa = createServer((_, response) =>
    response.end(granted(new Date().toISOString().replace(/[-:T]|\.\d+/g, ''))),
  );
  await once(tsa.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => tsa.close().closeAllConnections());
  return `http://127.0.0.1:${(tsa.address() as AddressInfo).port}/tsa`;
}
