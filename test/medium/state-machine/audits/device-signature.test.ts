/** Tests that measurements and acknowledgements need the audited device's own signature, so that a node's keys are not enough to forge them. */

import test from 'ava';
import { encodeCommand } from '#state-machine/commands/commands.js';
import type { MeasurementFacts } from '#state-machine/model.js';
import { SIGNATURE_VALID_ENTRIES, encodeSignedCommand } from '#state-machine/commands/node-signature.js';
import { readingsStatement, stopStatement } from '#sdk/core/statements.js';
import { taiNs } from '#base/time/types.js';
import {
  everyVersion,
  bornAt,
  Cluster,
  S,
  clusterId,
  factsOf,
  keyOf,
  runOf,
  sessionId,
  sign,
  signedFacts,
} from '../../../support/state-machine/cluster.js';

for (const version of everyVersion)
  test(`a measurement counts only if its device has signed it, at version ${version}`, (t) => {
    const forged = (forge: (facts: MeasurementFacts) => Partial<MeasurementFacts>): string => {
      const cluster = bornAt(version);
      const device = cluster.device('tsa1');
      const facts = factsOf(device, 'tsa1', 1, 0n);
      const { reason } = cluster.measure('n1', { ...facts, ...forge(facts) });
      if (reason !== '') t.true(cluster.measure('n1', facts).accepted, 'nothing is used up');
      return reason;
    };
    const byAnother = (facts: MeasurementFacts) => signedFacts(facts, (said) => sign(keyOf('n1'), said));
    const shifted = ({ samples }: MeasurementFacts) => ({
      samples: samples.map((sample) => ({ ...sample, t2: taiNs(sample.t2 + 1n) })),
    });
    const forgeries: Record<string, (facts: MeasurementFacts) => Partial<MeasurementFacts>> = {
      'no key of the device': byAnother,
      'another reading at arrival': shifted,
      'another reading at departure': ({ samples }) => ({
        samples: samples.map((sample) => ({ ...sample, t3: taiNs(sample.t3 + 1n) })),
      }),
      'an exchange more': ({ samples }) => ({ samples: [...samples, ...samples] }),
      'a request far ahead': () => ({ request: Number.MAX_SAFE_INTEGER }),
      'another timescale': () => ({ timescale: 'utc' }),
      'no seed': () => ({ seed: undefined }),
      'no statement': () => ({ clientStatement: new Uint8Array(0) }),
    };
    for (const [what, forge] of Object.entries(forgeries)) t.is(forged(forge), 'NOT_SIGNED_BY_DEVICE', what);
    t.is(
      forged(() => ({})),
      '',
    );
  });

test('what a device signed for one session, device or cluster counts for no other', (t) => {
  const cluster = new Cluster();
  const device = cluster.device('tsa1');
  const other = cluster.device('tsa2');
  const facts = factsOf(device, 'tsa1', 1, 0n);
  const session = sessionId('another');
  cluster.propose('n1', { kind: 'sessionOpen', device, session, software: 'sdk' });
  t.is(cluster.measure('n1', { ...facts, session }).reason, 'NOT_SIGNED_BY_DEVICE');
  // One key may be registered for two devices.
  cluster.order('ada', { command: 'addCredential', device: other, spki: keyOf('tsa1') });
  cluster.propose('n1', { kind: 'sessionOpen', device: other, session: facts.session, software: 'sdk' });
  t.is(cluster.measure('n1', { ...facts, device: other }).reason, 'NOT_SIGNED_BY_DEVICE');
  const namesAnother = readingsStatement({
    cluster: `other.${clusterId}`,
    device,
    session: facts.session,
    request: 1,
    timescale: 'tai',
    readings: [],
  });
  const signed = { clientStatement: namesAnother, clientSignature: sign(keyOf('tsa1'), namesAnother) };
  t.is(cluster.measure('n1', { ...facts, ...signed, samples: [] }).reason, 'NOT_SIGNED_BY_DEVICE');
});

test('readings that a device signed for one node count for no other node or run', (t) => {
  const cluster = new Cluster();
  const device = cluster.device('tsa1');
  const facts = factsOf(device, 'tsa1', 1, 0n);
  t.is(cluster.measure('n2', facts).reason, 'NOT_SIGNED_BY_DEVICE');
  const another = { ...facts, run: runOf('another') };
  t.is(cluster.measure('n1', another).reason, 'NOT_SIGNED_BY_DEVICE', 'nor in another run');
  t.is(cluster.measure('n1', facts).reason, '');
});

test('sessions that others open in the name of a device do not block its audits', (t) => {
  const cluster = new Cluster();
  const device = cluster.device('tsa1');
  for (let i = 0; i < 9; i += 1)
    cluster.propose('n2', { kind: 'sessionOpen', device, session: sessionId(`flood ${i}`), software: '' });
  for (const request of [1, 2]) t.is(cluster.measure('n1', factsOf(device, 'tsa1', request, 0n)).reason, '');
});

for (const version of everyVersion)
  test(`a suspended key can sign no measurement, and its successor can, at version ${version}`, (t) => {
    const cluster = bornAt(version);
    const device = cluster.device('tsa1');
    const next = keyOf('tsa1 next');
    cluster.order('ada', { command: 'addCredential', device, spki: next });
    t.true(cluster.measure('n1', factsOf(device, 'tsa1', 1, 0n)).accepted);
    cluster.order('ada', { command: 'suspendCredential', device, spki: keyOf('tsa1'), reason: 'renewed' });
    const facts = factsOf(device, 'tsa1', 2, 0n);
    t.is(cluster.measure('n1', facts).reason, 'NOT_SIGNED_BY_DEVICE');
    t.true(
      cluster.measure(
        'n1',
        signedFacts(facts, (said) => sign(next, said)),
      ).accepted,
    );
  });

test('what a key signed just before its suspension is not certified', (t) => {
  const cluster = new Cluster();
  const device = cluster.device('tsa1');
  const next = keyOf('tsa1 next');
  cluster.order('ada', { command: 'addCredential', device, spki: next });
  const byNext = signedFacts(factsOf(device, 'tsa1', 2, 0n), (said) => sign(next, said));
  t.true(cluster.measure('n1', factsOf(device, 'tsa1', 1, 0n)).accepted);
  t.true(cluster.measure('n1', byNext).accepted);
  cluster.order('ada', { command: 'suspendCredential', device, spki: keyOf('tsa1'), reason: 'stolen' });
  const left = cluster.stateMachine.pending('n1').map(({ sequence }) => sequence);
  t.deepEqual(left, [2]);
  cluster.order('ada', { command: 'suspendCredential', device, spki: next, reason: 'stolen' });
  t.deepEqual(cluster.stateMachine.pending('n1'), []);
});

for (const version of everyVersion)
  test(`a stop is recorded as acknowledged only with the device’s signature over that order, at version ${version}`, (t) => {
    const acknowledged = (key: string, ahead: number, of = clusterId): string => {
      const cluster = bornAt(version);
      const device = cluster.device('tsa1');
      const order = cluster.order('olga', { command: 'stopClient', device, reason: 'drill' }).leaf ?? 0;
      const statement = stopStatement(of, order + ahead, null);
      const signature = sign(keyOf(key), statement);
      return cluster.propose('n1', { kind: 'stopAcknowledged', device, order, statement, signature }).reason;
    };
    t.is(acknowledged('tsa1', 0), '');
    t.is(acknowledged('n1', 0), 'NOT_SIGNED_BY_DEVICE');
    t.is(acknowledged('tsa1', 1), 'NOT_SIGNED_BY_DEVICE');
    t.is(acknowledged('tsa1', 0, 'other.test'), 'NOT_SIGNED_BY_DEVICE');
  });

test('a sealed command that is replayed after it has been forgotten is refused', (t) => {
  const cluster = new Cluster();
  const nonce = new Uint8Array(16);
  const started = { kind: 'nodeStarted', run: runOf('n1'), version: '1', supports: 5 } as const;
  const said = cluster.sealed(encodeCommand('n1', nonce, started));
  const first = cluster.applyPayload(said);
  t.true(first.accepted);
  t.is(cluster.applyPayload(said).leaf, first.leaf, 'it is known');
  // These commands need no seal, and each displaces a remembered one.
  for (let i = 0; i < SIGNATURE_VALID_ENTRIES; i++) cluster.propose('n2', { kind: 'checkpoint' });
  t.is(cluster.applyPayload(said).reason, 'SEAL_OUTDATED');
});

test('the record of a delayed stop order names the node that reported the delay', (t) => {
  const cluster = new Cluster();
  const device = cluster.device('tsa1');
  const stop = cluster.signed('ada', { command: 'stopClient', device, reason: 'drill' });
  const happened = { earliest: taiNs(cluster.now - S), latest: taiNs(cluster.now) };
  const open = encodeCommand('n1', new Uint8Array(16), stop, happened);
  t.is(cluster.applyPayload(open).reason, 'NOT_SIGNED_BY_NODE');
  t.is(cluster.applyPayload(cluster.sealed(open)).reason, '');
});

for (const version of everyVersion)
  test(`a command counts only if the node that it names has signed it, at version ${version}`, (t) => {
    const cluster = bornAt(version);
    const started = { kind: 'nodeStarted', run: runOf('forged'), version: '1', supports: 5 } as const;
    const nonce = new Uint8Array(16);
    // As somebody who has the keys of another node would send it.
    const open = encodeCommand('n1', nonce, started);
    t.is(cluster.applyPayload(open).reason, 'NOT_SIGNED_BY_NODE');
    const signature = cluster.sealed(encodeCommand('n2', nonce, started)).slice(1, 65);
    const byAnother = encodeSignedCommand(open, cluster.index, signature);
    t.is(cluster.applyPayload(byAnother).reason, 'NOT_SIGNED_BY_NODE');
    t.is(cluster.applyPayload(cluster.sealed(open)).reason, '');
  });
