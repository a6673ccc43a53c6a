/** Tests `RecordChecks`: the checks of every record in a log, and the checks that are skipped when records or detached bodies are missing. */

import test from 'ava';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { RecordChecks } from '#operations/auditor/checks/record-checks.js';
import { generateKey, softwareSigner } from '#platform/pki/signer.js';
import { taiNs } from '#base/time/types.js';
import { decode, encode, type CborMap } from '#base/cbor.js';
import { sha256 } from '#base/crypto.js';
import { leafHash } from '#evidence/log/merkle.js';
import { assembleStatement, statementToBeSigned } from '#evidence/certificate/signed-statement.js';
import { encodeStatement, type TimeAuditStatement } from '#evidence/certificate/statement.js';
import { S, clusterId, factsOf, sessionId, signedFacts } from '../../../../support/state-machine/cluster.js';
import { keyedCluster } from '../../../../support/state-machine/keyed-cluster.js';
import { born, genesisFixture } from '../../../../support/evidence/genesis-fixture.js';
import { statement as template } from '../../../../support/evidence/statement-fixture.js';

test('bodies beyond the first hundred thousand are counted as unchecked', (t) => {
  const checks = new RecordChecks(genesisFixture().genesis);
  for (let leaf = 1; leaf <= 100_003; leaf += 1) {
    const details = new Uint8Array(32);
    new DataView(details.buffer).setUint32(0, leaf);
    checks.inspect(leaf, encode({ v: 1, type: 'registration', details }));
  }
  t.is(checks.bodies.size, 100_000);
  t.is(checks.furtherBodies, 3);
});

test('the auditor looks for the signed statement of a registration beside the log', (t) => {
  const checks = new RecordChecks(genesisFixture().genesis);
  const details = new Uint8Array(32).fill(1);
  const statementHash = new Uint8Array(32).fill(2);
  checks.inspect(1, encode({ v: 1, type: 'registration', details, statementHash }));
  t.deepEqual(
    [...checks.bodies],
    [
      ['01'.repeat(32), 1],
      ['02'.repeat(32), 1],
    ],
  );
});

test('the auditor reports the period of a log, and the records that need an explanation', (t) => {
  const checks = new RecordChecks(genesisFixture().genesis);
  const record = (type: string, time: bigint): Uint8Array => encode({ v: 1, type, node: 'n2', time });
  const leaves = [
    record('nodeStarted', 0n),
    record('nodeStarted', 7n),
    record('diverged', 8n),
    record('nodeStopping', 9n),
  ];
  leaves.forEach((leaf, index) => checks.inspect(index, leaf));
  const { period, alarming } = checks.counts;
  t.deepEqual(period, { from: taiNs(7n), to: taiNs(9n) });
  t.deepEqual(alarming, [{ leaf: 2, type: 'diverged', node: 'n2' }]);
});

test('the auditor finds a certificate that contradicts its measurement, or is dated long before its record', (t) => {
  const { genesis, issuing } = genesisFixture();
  const member = genesis.members.find(({ id }) => id === 'n1');
  const signer = issuing.get('n1');
  if (member === undefined || signer === undefined) throw new Error('the fixture has no n1');
  const { tsaMinusTaa } = template.legs;
  const { low, high } = template.result;
  const judgement = {
    low,
    high,
    tsaLow: tsaMinusTaa.low,
    tsaHigh: tsaMinusTaa.high,
    delay: tsaMinusTaa.delay,
  };
  const subject = { device: template.audited.device, sequence: 1, node: 'n1' };
  /** A measurement that was recorded so long after it took place, and what is said of its certificate. */
  const certified = (changes: Partial<TimeAuditStatement>, recordedAfter = 1n) => {
    const checks = new RecordChecks(genesis);
    const measurement = encode({
      v: 1,
      type: 'measurement',
      ...subject,
      policyVersion: template.policy.version,
      time: template.measuredAt.latest + recordedAfter,
      policy: { voidAfter: 300n * S },
      judgement: { verdict: 'pass', reason: '', ...judgement },
    });
    const hash = leafHash(measurement);
    const said = { ...template, serial: 21, sequence: 1, measurementLeafHash: hash, ...changes };
    const content = encodeStatement(said);
    const signature = signer.signNow(statementToBeSigned(content, member.issuingCertificate));
    const der = assembleStatement(content, member.issuingCertificate, signature);
    t.is(checks.inspect(21, measurement), null);
    const found = checks.inspect(22, encode({ v: 1, type: 'certificate', ...subject, measurement: 21, der }));
    return { found, ...checks.counts };
  };
  t.like(certified({}), { found: null, certificates: 1, alarming: [] });
  const others: readonly Partial<TimeAuditStatement>[] = [
    { sequence: 2 },
    { audited: { ...template.audited, device: 'd-0000' } },
    { policy: { ...template.policy, version: 9 } },
  ];
  for (const other of others) {
    const { found, certificates } = certified(other);
    t.is(found, 'the certificate contradicts its measurement record');
    t.is(certificates, 0);
  }
  const old = certified({}, 30n * 86_400n * 1_000_000_000n);
  t.is(old.found, null);
  t.deepEqual(old.alarming, [{ leaf: 22, type: 'certificate dated long before its record', node: 'n1' }]);
});

/** A device is audited while the members change. */
function auditedLog(version = SUPPORTED_VERSION) {
  const { fixture, genesis, cluster, order, newToken, attest } = keyedCluster(version);
  const { admin, issuing } = fixture.base;
  const identity = `taa://${clusterId}/client/tsa1`;
  const terms = { subscriber: 's-1', identity, spki: admin.spki, policy: {}, details: null };
  order({ command: 'registerClient', ...terms });
  const device = cluster.stateMachine.deviceByIdentity(identity)?.id ?? '';
  cluster.propose('n1', { kind: 'sessionOpen', device, session: sessionId('tsa1'), software: 'sdk' });
  const measure = (sequence: number): void => {
    const facts = factsOf(device, 'tsa1', sequence, 0n);
    cluster.measure(
      'n1',
      signedFacts(facts, (said) => admin.signNow(said)),
    );
  };
  /** The certificate that a key makes now. */
  const signed = (sequence: number, key = issuing.get('n1')): Uint8Array => {
    const audit = cluster.audit(device, sequence);
    const message = cluster.stateMachine.toBeSigned(audit) ?? new Uint8Array(0);
    return cluster.stateMachine.assemble(audit, key?.signNow(message) ?? new Uint8Array(0));
  };
  const certify = (sequence: number, key = issuing.get('n1')): void => {
    cluster.confirm(cluster.audit(device, sequence));
    const der = signed(sequence, key);
    const issued = cluster.propose('n1', { kind: 'issue', device, sequence, der });
    if (!issued.accepted) throw new Error(issued.reason);
  };
  const findings = (isThere = (_leaf: number) => true): readonly string[] => {
    const checks = new RecordChecks(genesis);
    return cluster.leaves.flatMap((leaf, i) => (isThere(i) ? (checks.inspect(i, leaf) ?? []) : []));
  };
  const add = (member: typeof fixture.n4, voters: readonly string[]): void => {
    order({ command: 'addNode', member });
    cluster.configure(voters);
    attest(['n1', 'n2', 'n3']);
  };
  return { fixture, cluster, device, measure, certify, signed, order, add, newToken, findings };
}

test('the auditor finds a certificate that is signed with a replaced or compromised issuing key', (t) => {
  const { fixture, cluster, measure, certify, signed, order, findings } = auditedLog(6);
  const next = softwareSigner(generateKey('ecdsa-p256'));
  const identity = { clusterId, role: 'node', name: 'n1' } as const;
  const validity = { notBefore: born, notAfter: born + 365 * 86_400 };
  const certificate = fixture.base.authority.issue({
    identity,
    purpose: 'statement',
    spki: next.spki,
    ...validity,
  });
  measure(1);
  certify(1);
  measure(2);
  cluster.confirm(cluster.audit(cluster.stateMachine.devices()[0]?.id ?? '', 2));
  const withOldKey = signed(2);
  order({ command: 'renewIssuer', node: 'n1', certificate });
  certify(2, next);
  t.deepEqual(findings(), []);
  const leaf = cluster.leaves.findLastIndex(
    (bytes) => (decode(bytes) as CborMap).get('type') === 'certificate',
  );
  const honest = decode(cluster.leaves[leaf] as Uint8Array) as CborMap;
  cluster.leaves[leaf] = encode(new Map([...honest, ['der', withOldKey]]));
  t.deepEqual(findings(), [
    'the certificate is signed with another issuing certificate than n1 had at that time',
  ]);
  cluster.leaves[leaf] = encode(honest);
  measure(3);
  cluster.confirm(cluster.audit(cluster.stateMachine.devices()[0]?.id ?? '', 3));
  const withLostKey = signed(3, next);
  order({ command: 'compromiseKey', spki: next.spki, since: null, reason: 'stolen' });
  const later = encode(new Map([...honest, ['der', withLostKey], ['sequence', 3]]));
  const measurement = cluster.audit(cluster.stateMachine.devices()[0]?.id ?? '', 3).leaf;
  cluster.leaves.push(encode(new Map([...(decode(later) as CborMap), ['measurement', measurement]])));
  t.deepEqual(findings(), [
    'the certificate is signed with a key of n1 that had been reported as compromised',
  ]);
});

test('missing records do not make the rest of an honest log look damaged', (t) => {
  const { fixture, cluster, device, measure, certify, add, newToken, findings } = auditedLog();
  measure(1);
  add(fixture.n4, ['n1', 'n2', 'n3', 'n4']);
  certify(1);
  measure(2);
  newToken();
  cluster.propose('n1', { kind: 'void', device, sequence: 2, reason: 'SIGNING_FAILED' });
  add(fixture.n5, ['n1', 'n2', 'n3', 'n4', 'n5']);
  measure(3);
  certify(3);
  t.deepEqual(findings(), []);
  const size = cluster.leaves.length;
  for (let from = 1; from < size; from++) {
    for (let to = from + 1; to < size; to++)
      t.deepEqual(
        findings((leaf) => leaf < from || leaf >= to),
        [],
        `without leaves ${from} to ${to - 1}`,
      );
  }
  cluster.leaves.push(cluster.leaves[size - 3] as Uint8Array);
  t.deepEqual(
    findings((leaf) => leaf !== 1),
    [`audit 3 of ${device} follows audit 3`],
    'what contradicts the records that are there is found',
  );
});

test('the auditor finds an audit that has no outcome after its deadline', (t) => {
  const { cluster, device, measure, certify, findings } = auditedLog();
  const later = (): void => {
    cluster.now += 301n * S;
    for (let i = 0; i < 2; i++)
      cluster.propose('n1', { kind: 'clockAnomaly', code: 'c', source: '', detail: '' });
  };
  measure(1);
  certify(1);
  measure(2);
  const measured = cluster.leaves.length - 1;
  later();
  t.deepEqual(findings(), []);
  const [voided] = cluster.leaves.splice(measured + 1, 1);
  t.is((decode(voided as Uint8Array) as CborMap).get('type'), 'voided');
  t.deepEqual(findings(), [
    `audit 2 of ${device} (leaf ${measured}) has no outcome, and its deadline has passed`,
  ]);
});

test('the auditor accepts the TLS key of a person who moves to a card', (t) => {
  const { fixture, cluster, order, findings } = auditedLog(7);
  const card = softwareSigner(generateKey('ecdsa-p256')).spki;
  const { spki } = fixture.base.admin;
  order({ command: 'setPersonTlsKey', name: 'root-admin', signingKey: sha256(card), spki, reason: '' });
  t.is(cluster.stateMachine.tlsKeys().length, 1);
  t.deepEqual(findings(), []);
});
