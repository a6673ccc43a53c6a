/** Tests that the SDK refuses malformed arguments from untyped JavaScript, because one malformed report or token hash would block all later ones. */

import test from 'ava';
import { decode, type CborMap } from '#base/cbor.js';
import { NS_PER_S } from '#base/time/types.js';
import { generateKey } from '#platform/pki/signer.js';
import { makeToken } from '../../support/evidence/token-maker.js';
import { until } from '../../support/rpc/fake-node.js';
import { PERMISSION_TIMEOUT_MS, connectTsa } from '../../support/sdk/connected-tsa.js';
import { startCluster } from '../../support/sdk/real-cluster.js';

const INVALID = { code: 'OPTIONS_INVALID' };

test.serial('a client refuses each malformed unit, fault and report of withheld tokens', async (t) => {
  const { client } = connectTsa(t, (await startCluster(t, ['n1'])).options);
  for (const units of ['unit.crt', ['unit.crt'], [7], [Uint8Array.of(1)]])
    t.throws(() => client.announceUnits(units as never), INVALID, String(units));

  const fault = { at: 3n, from: 1n, until: 2n, offset: -5n };
  const clock = { from: 1n, low: -6n, high: -5n };
  const withheld = { ...fault, count: 1, clock };
  t.notThrows(() => client.reportTokenFault(fault));
  t.notThrows(() => client.reportWrongTokens(withheld));
  for (const change of [{ at: 0n }, { at: 3 }, { from: -1n }, { from: 3n }, { offset: 1n << 63n }]) {
    t.throws(() => client.reportTokenFault({ ...fault, ...change } as never), INVALID);
    t.throws(() => client.reportWrongTokens({ ...withheld, ...change } as never), INVALID);
  }
  for (const change of [
    { count: 0 },
    { count: 1.5 },
    { clock: { ...clock, low: 0n } },
    { clock: { ...clock, from: 1 } },
  ])
    t.throws(() => client.reportWrongTokens({ ...withheld, ...change } as never), INVALID);
});

test.serial('a client refuses a group of token hashes in which one entry is malformed', async (t) => {
  const { client } = connectTsa(t, (await startCluster(t, ['n1'])).options);
  const check = { at: 1n, time: 1n, limit: 1n };
  const entry = { hash: new Uint8Array(32).fill(1), time: 1n };
  t.like(await client.recordTokenHashes([entry, { ...entry, check }]), { accepted: 2 });
  for (const change of [
    { hash: [...entry.hash] },
    { hash: entry.hash.subarray(1) },
    { hash: new Uint8Array(32) },
    { time: 1 },
    { time: -1n },
    { check: { ...check, at: 1 } },
    { check: { ...check, time: 1 } },
    { check: { ...check, limit: 1 } },
    { check: { ...check, limit: 0n } },
  ])
    await t.throwsAsync(client.recordTokenHashes([entry, { ...entry, ...change } as never]), INVALID);
});

test.serial('recordToken refuses what is no token, and a request time from another clock', async (t) => {
  const { options } = await startCluster(t, ['n1']);
  const { client } = connectTsa(t, { ...options, recordsTokens: true });
  const key = generateKey('ecdsa-p256');
  const token = makeToken(key);
  await t.throwsAsync(client.recordToken('MIIB' as never), { code: 'TOKEN_INVALID' });
  for (const requestedAt of [0, process.hrtime.bigint() + 3_600n * NS_PER_S])
    await t.throwsAsync(client.recordToken(token, requestedAt as bigint), INVALID);
  for (const damaged of [token.subarray(0, 50), makeToken(key, { genTime: 'noon' })]) {
    await client.permitted(PERMISSION_TIMEOUT_MS);
    await t.throwsAsync(client.recordToken(damaged), { code: 'TOKEN_INVALID' });
  }
});

test.serial('a client signs no malformed interlockReport, and goes on being audited', async (t) => {
  const { cluster, options } = await startCluster(t, ['n1']);
  cluster.takesInterlock = true;
  const sound = { checks: 'token', probed: true, records: false };
  const malformed = [
    { ...sound, checks: 'everything' },
    { ...sound, probed: 1 },
    { ...sound, records: 'no' },
    { ...sound, probedOffset: { low: -1, high: 1 } },
    { ...sound, wrongProbe: true },
    null,
  ];
  // The client asks once for each audit.
  const reports = [...malformed];
  const interlockReport = () => (reports.length > 0 ? reports.shift() : sound) as never;
  connectTsa(t, { ...options, interlockReport, auditEveryNs: NS_PER_S / 10n });
  const isStated = (): boolean[] =>
    cluster.heardOf('signedReadings').map(({ statement }) => (decode(statement) as CborMap).has('interlock'));
  await until(() => isStated().includes(true), 'an audit with a report');
  t.is(reports.length, 0);
});
