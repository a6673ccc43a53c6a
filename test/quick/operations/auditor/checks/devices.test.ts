/** Tests that the verification of a log checks the devices' own signatures on measurements and on acknowledgements of stops. */

import test from 'ava';
import { RecordChecks } from '#operations/auditor/checks/record-checks.js';
import { decode, encode, type CborMap, type CborObject } from '#base/cbor.js';
import { generateKey, softwareSigner } from '#platform/pki/signer.js';
import { stopStatement } from '#sdk/core/statements.js';
import { encodeDeviceReport } from '#evidence/device-reports.js';
import { clusterId, factsOf, sessionId, signedFacts } from '../../../../support/state-machine/cluster.js';
import { keyedCluster } from '../../../../support/state-machine/keyed-cluster.js';

function audited() {
  const { genesis, cluster, order } = keyedCluster();
  const key = softwareSigner(generateKey('ecdsa-p256'));
  const identity = `taa://${clusterId}/client/tsa1`;
  order({
    command: 'registerClient',
    subscriber: 's-1',
    identity,
    spki: key.spki,
    policy: {},
    details: null,
  });
  const device = cluster.stateMachine.deviceByIdentity(identity)?.id ?? '';
  cluster.propose('n1', { kind: 'sessionOpen', device, session: sessionId('tsa1'), software: 'sdk' });
  let request = 0;
  const measure = (signer = key): void => {
    const facts = signedFacts(factsOf(device, 'tsa1', ++request, 0n), (said) => signer.signNow(said));
    const step = cluster.measure('n1', facts);
    if (!step.accepted) throw new Error(step.reason);
  };
  const findings = (leaves: readonly Uint8Array[] = cluster.leaves): readonly string[] => {
    const checks = new RecordChecks(genesis);
    return leaves.flatMap((leaf, i) => checks.inspect(i, leaf) ?? []);
  };
  const last = (type: string): { readonly at: number; readonly record: CborMap } => {
    const records = cluster.leaves.map((leaf) => decode(leaf) as CborMap);
    const at = records.findLastIndex((record) => record.get('type') === type);
    return { at, record: records[at] ?? new Map() };
  };
  /** The log as whoever has the keys of all nodes could write it: no node records such a thing. */
  const forged = (type: string, fields: CborObject): readonly Uint8Array[] => {
    const { at, record } = last(type);
    return cluster.leaves.with(at, encode({ ...Object.fromEntries(record), ...fields }));
  };
  return { cluster, device, key, order, measure, findings, last, forged };
}

test('a measurement that its device did not sign is found, and who said so is named', (t) => {
  const { cluster, device, key, order, measure, findings, last, forged } = audited();
  const next = softwareSigner(generateKey('ecdsa-p384'));
  measure();
  order({ command: 'addCredential', device, spki: next.spki });
  measure(next);
  order({ command: 'suspendCredential', device, spki: key.spki, reason: 'renewed' });
  measure(next);
  t.deepEqual(findings(), []);
  const statement = last('measurement').record.get('clientStatement') as Uint8Array;
  const forgeries: readonly CborObject[] = [
    { clientSignature: softwareSigner(generateKey('ecdsa-p256')).signNow(statement) },
    { clientSignature: key.signNow(statement) },
    { request: 1000 },
  ];
  for (const fields of forgeries)
    t.deepEqual(findings(forged('measurement', fields)), [
      `${device} did not sign the readings that n1 says it measured`,
    ]);
  t.is(cluster.stateMachine.device(device)?.lastSequence, 3);
});

test('the auditor finds a signature by a key that was already suspended', (t) => {
  const { cluster, device, key, order, measure, findings, last } = audited();
  measure();
  order({ command: 'suspendCredential', device, spki: key.spki, reason: 'stolen' });
  t.deepEqual(findings(), []);
  // What a forged log would say: the suspension stands before the measurement.
  const suspension = cluster.leaves.splice(last('credential').at, 1);
  cluster.leaves.splice(last('measurement').at, 0, ...suspension);
  t.is(findings().filter((finding) => finding.includes('did not sign')).length, 1);
});

test('a stop that its device did not acknowledge is found', (t) => {
  const { cluster, device, key, order, findings, forged } = audited();
  order({ command: 'stopClient', device, reason: 'drill' });
  const leaf = cluster.stateMachine.device(device)?.stop?.leaf ?? 0;
  const statement = stopStatement(clusterId, leaf, null);
  const signature = key.signNow(statement);
  cluster.propose('n1', { kind: 'stopAcknowledged', device, order: leaf, statement, signature });
  order({ command: 'releaseClient', device, reason: 'over' });
  t.deepEqual(findings(), []);
  const another = softwareSigner(generateKey('ecdsa-p256')).signNow(statement);
  t.deepEqual(findings(forged('stopAcknowledgement', { signature: another })), [
    `${device} did not sign that it stopped, as n1 says`,
  ]);
});

test('a notice that its device did not acknowledge is found', (t) => {
  const { cluster, device, key, order, findings, forged } = audited();
  order({ command: 'stopClient', device, reason: 'drill' });
  const notice = cluster.stateMachine.notices(null, 1)[0]?.leaf ?? 0;
  const statement = encode({ v: 1, cluster: clusterId, notice });
  const signature = key.signNow(statement);
  t.true(
    cluster.propose('n1', { kind: 'noticeAcknowledged', device, notice, statement, signature }).accepted,
  );
  t.deepEqual(findings(), []);
  const another = softwareSigner(generateKey('ecdsa-p256')).signNow(statement);
  t.deepEqual(findings(forged('noticeAcknowledgement', { signature: another })), [
    `${device} did not sign that it got notice ${notice}, as n1 says`,
  ]);
});

test('a fault that its device did not report like this is found', (t) => {
  const { cluster, device, key, findings, forged } = audited();
  const at = cluster.now;
  const statement = encodeDeviceReport(clusterId, device, {
    report: 'tokenFault',
    at,
    from: at - 9n,
    until: at,
    offset: 7n,
  });
  const signature = key.signNow(statement);
  const none = new Uint8Array(0);
  t.true(
    cluster.propose('n1', { kind: 'deviceReport', device, statement, signature, salt: none, body: none })
      .accepted,
  );
  t.deepEqual(findings(), []);
  for (const fields of [{ signature: key.signNow(none) }, { from: at - 10n }])
    t.is(findings(forged('tokenFault', fields))[0], `${device} did not sign the tokenFault that n1 recorded`);
});
