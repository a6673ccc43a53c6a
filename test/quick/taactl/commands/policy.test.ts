/** Tests that `taactl` refuses to sign a policy that would stop healthy TSAs or clocks. */

import test from 'ava';
import {
  requireClocksWithin,
  requireHarmless,
  requireHarmlessFor,
  requireNoGaps,
  requireOffsetsWithin,
  stopLimitWarning,
} from '#operations/operator/orders/policy-gaps.js';
import { DEFAULT_AUDIT_POLICY } from '#state-machine/policy.js';
import { NS_PER_MS, NS_PER_S, durNs } from '#base/time/types.js';
import { auditPolicyToProto } from '#platform/wire/mapping/common.js';
import type { ClusterAccess } from '#operations/cluster-client/connection.js';
import { decode } from '#operations/cluster-client/decode.js';

const seconds = (count: number) => durNs(BigInt(count) * NS_PER_S);

test('a policy whose lease or certificates end between audits is refused', (t) => {
  const policy = DEFAULT_AUDIT_POLICY;
  t.notThrows(() => requireNoGaps('TSAs', policy));
  t.throws(() => requireNoGaps('TSAs', { ...policy, interval: seconds(600) }), {
    message: /every 10 m and a lease of 3 m.*LEASE_EXPIRED.*three intervals/,
  });
  t.throws(() => requireNoGaps('TSAs', { ...policy, certificateLife: seconds(60) }), {
    message: /every 1 m and a certificateLife of 1 m/,
  });
  t.throws(() => requireNoGaps('TSAs', { ...policy, certificateLife: seconds(120) }), {
    message: /a lease of 3 m and a certificateLife of 2 m, TSAs could issue what no certificate covers/,
  });
  t.notThrows(
    () => requireNoGaps('TSAs', { ...policy, lease: durNs(0n) }),
    'audits that permit nothing, on purpose',
  );
});

test('a lease cannot be made shorter than the interval that connected TSAs still use', (t) => {
  const policy = { ...DEFAULT_AUDIT_POLICY, interval: seconds(10), lease: seconds(30) };
  t.throws(() => requireNoGaps('TSAs', policy, seconds(60)), { message: /every 1 m until the next session/ });
  t.notThrows(() => requireNoGaps('TSAs', policy, seconds(10)));
});

test('a taaStop above a quarter of the audit limit gives a warning that says what is left for a TSA', (t) => {
  const warningAt = (stopMs: bigint) => stopLimitWarning(stopMs * NS_PER_MS, 500n * NS_PER_MS);
  t.is(warningAt(125n), null);
  t.regex(warningAt(300n) ?? '', /a TSA must be within ±200(\.0+)? ms to pass\. Give at most 125/);
  t.regex(warningAt(500n) ?? '', /no TSA can pass/);
});

test('taaStop cannot be set below the bound of most clocks', (t) => {
  const bounds = [2n, 3n, 30n].map((milliseconds) => milliseconds * NS_PER_MS);
  t.throws(() => requireClocksWithin(durNs(1000n), bounds), {
    message: /±1 us, 3 of 3 clocks would stop at once.*±30 ms/,
  });
  t.notThrows(() => requireClocksWithin(durNs(10n * NS_PER_MS), bounds), 'one clock alone may be too wide');
});

test('a change of the cluster policy is checked against a lease that a TSA has of its own', async (t) => {
  const audit = decode('AuditPolicy', auditPolicyToProto(DEFAULT_AUDIT_POLICY));
  const cluster = (ownPolicy: readonly string[]): ClusterAccess => {
    const answers = {
      GetPolicy: { audit },
      ListClients: { clients: [{ device: 'd-1', policy: audit, ownPolicy }] },
    };
    const call = (method: keyof typeof answers) => Promise.resolve({ value: answers[method], node: 'n1' });
    return { connection: { call } } as unknown as ClusterAccess;
  };
  const change = { audit: { interval: seconds(300), lease: seconds(900) } };
  await t.notThrowsAsync(requireHarmless(cluster([]), change));
  await t.throwsAsync(requireHarmless(cluster(['lease']), change), {
    message: /every 5 m and a lease of 3 m, d-1/,
  });
});

test('a limit that no TSA would pass is refused', async (t) => {
  const offsets = [2n, 3n, 30n].map((milliseconds) => milliseconds * NS_PER_MS);
  t.throws(() => requireOffsetsWithin(durNs(500_000n), offsets), {
    message: /±500 us, 3 of 3 TSAs .* would not pass the next one: .*±30 ms/,
  });
  t.notThrows(() => requireOffsetsWithin(durNs(10n * NS_PER_MS), offsets), 'one alone may be too far off');
  const client = { ownPolicy: [], lastVerdict: 'pass', lastLowNs: -2000000n, lastHighNs: 1000000n };
  const cluster = (own: object): ClusterAccess =>
    ({
      connection: {
        call: () => Promise.resolve({ value: { clients: [{ ...client, ...own }] }, node: 'n1' }),
      },
    }) as unknown as ClusterAccess;
  const change = { audit: { limit: durNs(1_500_000n) } };
  await t.throwsAsync(requireHarmless(cluster({}), change), { message: /±2 ms/ });
  await t.notThrowsAsync(requireHarmless(cluster({ ownPolicy: ['limit'] }), change));
  await t.notThrowsAsync(requireHarmless(cluster({ lastVerdict: 'fail' }), change));
});

test('a limit that a device cannot meet is refused for it, whether it is its own or that of the cluster', async (t) => {
  const audit = (limit: bigint) =>
    decode('AuditPolicy', auditPolicyToProto({ ...DEFAULT_AUDIT_POLICY, limit: durNs(limit) }));
  const clusterWith = (limit: bigint, lastVerdict = 'pass'): ClusterAccess => {
    const client = {
      device: 'd-1',
      name: 'tsa-1',
      identity: 'taa://lab/client/tsa-1',
      policy: audit(500n * NS_PER_MS),
      ownPolicy: ['limit'],
      lastVerdict,
      lastLowNs: -2000000n,
      lastHighNs: 1000000n,
    };
    const answers = { GetPolicy: { audit: audit(limit) }, ListClients: { clients: [client] } };
    const call = (method: keyof typeof answers) => Promise.resolve({ value: answers[method], node: 'n1' });
    return { connection: { call } } as unknown as ClusterAccess;
  };
  const beyond = { message: /±1 us, d-1 would not pass its next audit: .*±2 ms/ };
  const wide = clusterWith(500n * NS_PER_MS);
  await t.throwsAsync(requireHarmlessFor(wide, 'd-1', { limit: durNs(1_000n) }), beyond);
  await t.throwsAsync(requireHarmlessFor(clusterWith(1_000n), 'd-1', {}), beyond);
  await t.notThrowsAsync(requireHarmlessFor(wide, 'd-1', { limit: durNs(3n * NS_PER_MS) }));
  await t.notThrowsAsync(requireHarmlessFor(clusterWith(1_000n, 'fail'), 'd-1', {}), 'nothing is known');
});
