/** Tests the making of an audit certificate with real keys: genesis, measurement, ECDSA signature, CMS, and verification by a third party. */

import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { statementOf, type Order } from '#state-machine/orders/index.js';
import { orderToBeSigned } from '#evidence/orders.js';
import test from 'ava';
import type { Command } from '#state-machine/commands/commands.js';
import { policyOfGenesis } from '#state-machine/policy.js';
import { StateMachineError } from '#state-machine/errors.js';
import { statementCodec } from '#state-machine/audits/statements.js';
import type { Audit, MeasurementFacts } from '#state-machine/model.js';
import { durNs, taiNs } from '#base/time/types.js';
import { nodeVerifier } from '#base/crypto.js';
import { taaOids } from '#base/oids.js';
import { verifyStatement } from '#evidence/certificate/signed-statement.js';
import { born, genesisFixture, clusterId } from '../../../support/evidence/genesis-fixture.js';
import { MembersFixture } from '../../../support/evidence/membership-fixture.js';
import { Cluster, MS, S, factsOf, sessionId, signedFacts } from '../../../support/state-machine/cluster.js';
import { keyedCluster } from '../../../support/state-machine/keyed-cluster.js';

const fixture = genesisFixture();
const genesis = {
  ...fixture.genesis,
  administrators: [{ name: 'ada', role: 'admin' as const, spki: fixture.admin.spki }],
};

function realCluster(stateMachineVersion = SUPPORTED_VERSION) {
  const cluster = new Cluster(
    { ...genesis, stateMachineVersion },
    { verifier: nodeVerifier, statements: statementCodec },
    (node, message) => fixture.log.get(node)?.signNow(message) ?? new Uint8Array(64),
  );
  const act: Order = {
    command: 'registerClient',
    subscriber: 's-1',
    identity: `taa://${clusterId}/client/tsa1`,
    spki: fixture.admin.spki,
    policy: {},
    details: null,
  };
  const signed = (given: Order): Command => {
    const nonce = cluster.random.bytes(16);
    const expires = taiNs(cluster.now + S);
    const statement = statementOf({ cluster: clusterId, nonce, expires, order: given });
    return {
      kind: 'signed',
      statement,
      signature: fixture.admin.signNow(orderToBeSigned(statement)),
      signer: 'ada',
      algorithm: 'ecdsa-p256-sha256',
      body: new Uint8Array(0),
      bodySalt: new Uint8Array(0),
    };
  };
  const registered = cluster.propose('n1', signed(act));
  const device = cluster.stateMachine.deviceByIdentity(act.identity)?.id;
  if (!registered.accepted || device === undefined) throw new Error(registered.reason);
  cluster.propose('n1', { kind: 'sessionOpen', device, session: sessionId('tsa1'), software: 'sdk' });
  return { cluster, device, signed };
}

/** As the device signs them, whose key is the administrator's here. */
const realFacts = (device: string, offset: bigint): MeasurementFacts =>
  signedFacts(factsOf(device, 'tsa1', 1, offset), (said) => fixture.admin.signNow(said));

function signedBy(cluster: Cluster, audit: Audit, node: string): Uint8Array {
  const message = cluster.stateMachine.toBeSigned(audit);
  const signer = fixture.issuing.get(node);
  if (message === null || signer === undefined) throw new Error('nothing to sign, or nobody');
  return cluster.stateMachine.assemble(audit, signer.signNow(message));
}

test('the committed certificate verifies offline and says what was committed', (t) => {
  const { cluster, device } = realCluster();
  const measured = cluster.measure('n1', realFacts(device, 3n * MS));
  cluster.confirm(cluster.audit(device, 1));
  const audit = cluster.audit(device, 1);
  const issue = (node: string) =>
    cluster.propose('n1', { kind: 'issue', device, sequence: 1, der: signedBy(cluster, audit, node) });
  t.is(issue('n2').reason, 'CERTIFICATE_WRONG', 'signed by another node’s key');
  t.true(issue('n1').accepted);

  const certificate = cluster.audit(device, 1).certificate as Uint8Array;
  const verified = verifyStatement(certificate, { trustAnchors: [fixture.rootDer], clusterId }, nodeVerifier);
  t.true(verified.ok, JSON.stringify(verified.ok ? '' : verified));
  if (!verified.ok) return;
  t.like(verified.statement, {
    serial: measured.leaf,
    measurementLeafHash: audit.leafHash,
    sequence: 1,
    verdict: 'pass',
    auditor: { node: 'n1', site: 'tokyo' },
    audited: { device, subscriber: 's-1', distinguishedName: null },
    policy: { oid: taaOids.testPolicy, version: 1 },
    source: { oid: taaOids.labReference, name: 'laboratory, not UTC(NICT)' },
    lease: durNs(180n * S),
  });
  t.is(verified.statement.result.low, audit.judgement.low);
  t.is(verified.statement.measuredAt.utc, '2026-11-18T11:07:43.001000000Z');
  t.is(verified.statement.validity.to.tai - verified.statement.validity.from.tai, 86_400n * S);
});

test('a node issues no certificate after its issuing certificate has expired', (t) => {
  const certified = (ahead: bigint): boolean => {
    const { cluster, device } = realCluster();
    cluster.now += ahead;
    const facts = factsOf(device, 'tsa1', 1, 0n);
    const samples = facts.samples.map(({ t1, t2, t3, t4 }) => ({
      t1: taiNs(t1 + ahead),
      t2: taiNs(t2 + ahead),
      t3: taiNs(t3 + ahead),
      t4: taiNs(t4 + ahead),
    }));
    cluster.measure(
      'n1',
      signedFacts({ ...facts, anomaly: 'none', samples }, (said) => fixture.admin.signNow(said)),
    );
    cluster.confirm(cluster.audit(device, 1));
    return cluster.stateMachine.toBeSigned(cluster.audit(device, 1)) !== null;
  };
  // The issuing certificates of the fixture hold for two years from 100 s before the stories begin.
  const twoYears = 730n * 86_400n * S;
  t.true(certified(twoYears - 200n * S));
  t.false(certified(twoYears));
});

test('a node whose issuing certificate ends gets a new one by an order, and keeps certifying', (t) => {
  const { cluster, device, signed } = realCluster(6);
  const spki = fixture.issuing.get('n1')?.spki ?? new Uint8Array(0);
  const issue = (changes: object): Uint8Array =>
    fixture.authority.issue({
      identity: { clusterId, role: 'node', name: 'n1' },
      purpose: 'statement',
      spki,
      notBefore: born,
      notAfter: born + 10 * 365 * 86_400,
      ...changes,
    });
  const renew = (certificate: Uint8Array, node = 'n1') =>
    cluster.propose('n1', signed({ command: 'renewIssuer', node, certificate }));
  const certificate = issue({});
  t.is(renew(certificate, 'n9').reason, 'MEMBER_UNKNOWN');
  t.is(renew(certificate, 'n2').reason, 'MEMBER_NOT_ALLOWED', 'it is of another node');
  const before = cluster.stateMachine.checkpointPolicy(cluster.leaves.length);
  t.true(renew(certificate).accepted);
  cluster.restart();
  t.deepEqual(
    cluster.stateMachine.checkpointPolicy(cluster.leaves.length),
    before,
    'verifiers see no change',
  );
  t.deepEqual(cluster.stateMachine.membershipSteps(cluster.leaves.length), []);
  t.deepEqual(cluster.stateMachine.membership().current.members[0]?.issuingCertificate, certificate);
  cluster.measure('n1', realFacts(device, 0n));
  cluster.confirm(cluster.audit(device, 1));
  const audit = cluster.audit(device, 1);
  const der = signedBy(cluster, audit, 'n1');
  t.true(cluster.propose('n1', { kind: 'issue', device, sequence: 1, der }).accepted);
  const verified = verifyStatement(der, { trustAnchors: [fixture.rootDer], clusterId }, nodeVerifier);
  t.true(verified.ok);
  if (verified.ok) t.deepEqual(verified.signer.der, certificate);
});

test('a new node can be added although cluster time is 20 years ahead', (t) => {
  const year = 365 * 86_400;
  const refusal = (from: number, to: number, root?: MembersFixture): string => {
    const { fixture: members, cluster, order } = keyedCluster();
    const { n4, base } = members;
    const issuingCertificate = (root?.base ?? base).authority.issue({
      identity: { clusterId, role: 'node', name: 'n4' },
      purpose: 'statement',
      spki: n4.issuingKey,
      notBefore: born + from,
      notAfter: born + to,
    });
    cluster.now += BigInt(20 * year) * S;
    try {
      order({ command: 'addNode', member: { ...n4, issuingCertificate } });
      return '';
    } catch (error) {
      return (error as Error).message;
    }
  };
  t.is(refusal(0, year), '');
  t.is(refusal(year, 2 * year), '', 'it is judged when it begins');
  t.regex(refusal(-3600, -1800), /MEMBER_NOT_ALLOWED/, 'it ended before the cluster was born');
  t.regex(refusal(0, year, new MembersFixture()), /MEMBER_NOT_ALLOWED/, 'it is of another root');
});

test('facts that contradict themselves are voided instead of signed', (t) => {
  const { cluster, device } = realCluster();
  cluster.measure('n1', realFacts(device, 0n));
  const audit = cluster.audit(device, 1);
  const absurd = { ...audit, judgement: { ...audit.judgement, low: durNs(9n * S), high: durNs(9n * S) } };
  t.is(cluster.stateMachine.toBeSigned(absurd), null);
});

test('the policy of a genesis has defaults, accepts its own values, and refuses invalid ones', (t) => {
  const lab = policyOfGenesis(new Map([['audit', new Map([['interval', S]])]]), true);
  t.like(lab, { version: 1, policyOid: taaOids.testPolicy, taaAlarm: 10n * MS, taaStop: 50n * MS });
  t.like(lab.audit, { limit: 500n * MS, maxDelay: 100n * MS, interval: S });
  t.like(policyOfGenesis(new Map(), false), { policyOid: taaOids.defaultPolicy, sourceName: 'UTC(NICT)' });
  for (const wrong of [
    new Map([['limits', 1]]),
    new Map([['policyOid', '1.2.3']]),
    new Map([['taaStop', 1]]),
    new Map([['audit', new Map([['limit', -1n]])]]),
    new Map([['sourceOid', 'x']]),
  ]) {
    const error = t.throws(() => policyOfGenesis(wrong, true), { instanceOf: StateMachineError });
    t.is(error.code, 'POLICY_MALFORMED');
  }
});
