/** Tests that an audit certificate with its receipt is accepted as issued, and is refused if any part does not match. */

import test, { type ExecutionContext } from 'ava';
import { taiNs } from '#base/time/types.js';
import { readCertificateRecord, readMeasurementRecord } from '#evidence/log/audit-records.js';
import { encode } from '#base/cbor.js';
import {
  trustOfGenesis,
  verifyCertificateBundle,
  type BundleRefusalCode,
} from '#evidence/certificate/bundle.js';
import { equalBytes } from '#base/bytes.js';
import { nodeVerifier, type SignatureVerifier } from '#base/crypto.js';
import { encodeReceipt } from '#evidence/log/receipt.js';
import { statementCodec } from '#state-machine/audits/statements.js';
import { NaiveTree } from '../../../support/audit/naive-tree.js';
import { Cluster, factsOf, keyOf, sign } from '../../../support/state-machine/cluster.js';
import {
  cluster,
  confirmation,
  datedStories,
  honest,
  judgement,
  make,
  note,
  policyVersion,
  stories,
  subject,
  trust,
  witnessed,
  type Story,
} from '../../../support/evidence/stories/certificate-stories.js';
import { genesisFixture } from '../../../support/evidence/genesis-fixture.js';
import { Random, text } from '../../../support/evidence/random.js';
import { statement as template } from '../../../support/evidence/statement-fixture.js';

function refused(
  t: ExecutionContext,
  why: string,
  certificate: Uint8Array | null,
  receipt: Uint8Array | null,
  codes: readonly BundleRefusalCode[],
  given = trust,
): void {
  const verdict = verifyCertificateBundle(certificate, receipt, given, nodeVerifier);
  t.deepEqual(verdict.ok ? 'accepted' : verdict.codes, codes, why);
  if (!verdict.ok) t.regex(verdict.message, /\w/);
}

test('a certificate with its receipt is what the authority committed', (t) => {
  for (const certificate of [honest.certificate, null]) {
    const verdict = verifyCertificateBundle(certificate, honest.receipt, trust, nodeVerifier);
    if (!verdict.ok) {
      t.fail(verdict.message);
      return;
    }
    t.is(verdict.statement.serial, 21);
    t.is(verdict.checkpoint.size, 33);
    t.deepEqual(verdict.lines.plain, ['n1', 'n2']);
  }
});

test('without a receipt nothing shows that a certificate was committed', (t) => {
  refused(t, 'none', honest.certificate, null, ['RECEIPT_MISSING']);
  refused(t, 'empty', honest.certificate, new Uint8Array(0), ['RECEIPT_MISSING']);
  refused(t, 'garbage', honest.certificate, text('receipt'), ['RECEIPT_UNREADABLE']);
});

test('too few cosigners are refused', (t) => {
  const story = (plain: readonly string[], stamped: readonly string[]) => make({ plain, stamped }).receipt;
  refused(t, 'one node', null, story(['n1'], ['n2']), ['BELOW_QUORUM', 'BELOW_SITES']);
  refused(t, 'stamped by the measurer alone', null, story(['n1', 'n2'], ['n1']), ['NO_INDEPENDENT_TIME']);
  refused(t, 'not stamped', null, story(['n1', 'n2', 'n3'], []), ['NO_INDEPENDENT_TIME']);
});

test('another cluster’s certificate, log or root is refused, though both chose one name', (t) => {
  const foreign = genesisFixture();
  const theirs = make({ cluster: foreign });
  t.true(verifyCertificateBundle(null, theirs.receipt, trustOfGenesis(foreign.genesis), nodeVerifier).ok);
  const verdict = verifyCertificateBundle(null, theirs.receipt, trust, nodeVerifier);
  t.false(verdict.ok);
  refused(t, 'our log, their root', null, honest.receipt, ['SIGNATURE_WRONG'], {
    ...trust,
    trustAnchors: [foreign.rootDer],
  });
  const renamed = trustOfGenesis({ ...cluster.genesis, clusterId: 'other.test' });
  refused(t, 'a log of another name', null, honest.receipt, ['OTHER_LOG'], renamed);
});

test('a certificate that says who bore out the clock is accepted with a record that says the same', (t) => {
  const { receipt } = make(witnessed('agree', 'suspected', confirmation));
  const verdict = verifyCertificateBundle(null, receipt, trust, nodeVerifier);
  t.deepEqual(verdict.ok && verdict.statement.confirmation, confirmation);
});

for (const [why, story, codes] of datedStories) {
  test(`a certificate ${why} is ${codes.length === 0 ? 'accepted' : 'refused'}`, (t) => {
    const verdict = verifyCertificateBundle(null, make(story).receipt, trust, nodeVerifier);
    t.deepEqual(verdict.ok ? [] : verdict.codes, codes);
  });
}

for (const [why, story, codes] of stories) {
  test(`a certificate with ${why} is refused`, (t) => {
    const { certificate, receipt } = make(story);
    refused(t, why, certificate, receipt, codes);
  });
}

test('a node cannot move the UTC label of a certificate with an implausible TAI − UTC', (t) => {
  const NS = 1_000_000_000n;
  const labelled = (utcLater: number): Story => {
    const { measuredAt, validity } = template;
    const moved = (utc: string): string =>
      new Date(Date.parse(`${utc.slice(0, 19)}Z`) + utcLater * 1000).toISOString().slice(0, 19) +
      utc.slice(19);
    const { from, to } = validity;
    return {
      measured: { time: measuredAt.earliest + NS },
      statement: {
        measuredAt: { ...measuredAt, taiMinusUtc: 37 - utcLater, utc: moved(measuredAt.utc) },
        validity: { from: { ...from, utc: moved(from.utc) }, to: { ...to, utc: moved(to.utc) } },
      },
    };
  };
  for (const utcLater of [1000, -900]) {
    refused(t, `${utcLater} s`, null, make(labelled(utcLater)).receipt, ['STATEMENT_INCONSISTENT']);
  }
  const { receipt } = make(labelled(-3));
  t.true(verifyCertificateBundle(null, receipt, trust, nodeVerifier).ok, 'after three more leap seconds');
});

test('the two records exchanged are refused', (t) => {
  const { measurement, issuance } = honest.bundle;
  const receipt = encodeReceipt({ ...honest.bundle, measurement: issuance, issuance: measurement });
  refused(t, 'exchanged', honest.certificate, receipt, ['OTHER_MEASUREMENT', 'OTHER_ISSUANCE']);
});

test('the receipt of one certificate does not serve another', (t) => {
  const other = make({ statement: { lease: template.limits.offset } });
  refused(t, 'the same audit signed twice', other.certificate, honest.receipt, [
    'RECEIPT_OF_ANOTHER_CERTIFICATE',
  ]);
  const swapped = encodeReceipt({ ...honest.bundle, certificate: other.certificate });
  refused(t, 'put into its receipt', other.certificate, swapped, ['OTHER_ISSUANCE']);
});

test('evidence ends with its validity', (t) => {
  const { from, to } = template.validity;
  t.true(
    verifyCertificateBundle(null, honest.receipt, trustOfGenesis(cluster.genesis, from.tai), nodeVerifier).ok,
  );
  refused(t, 'after', null, honest.receipt, ['OUTSIDE_VALIDITY'], trustOfGenesis(cluster.genesis, to.tai));
  const before = trustOfGenesis(cluster.genesis, taiNs(from.tai - 1n));
  refused(t, 'before', null, honest.receipt, ['OUTSIDE_VALIDITY'], before);
});

test('no flipped bit is accepted, and nothing throws', (t) => {
  const random = new Random(3);
  for (let i = 0; i < 500; i += 1) {
    const damaged = Uint8Array.from(honest.receipt);
    const at = random.below(damaged.length);
    damaged[at] = (damaged[at] ?? 0) ^ (1 << random.below(8));
    t.false(verifyCertificateBundle(null, damaged, trust, nodeVerifier).ok, `byte ${at}`);
  }
});

test('records of another shape are not taken for those of an audit', (t) => {
  const issued = { v: 1, type: 'certificate', ...subject, measurement: 21, der: text('der') };
  const measured = { v: 1, type: 'measurement', ...subject, policyVersion, judgement };
  t.is(readCertificateRecord(encode(issued))?.measurement, 21);
  t.is(readMeasurementRecord(encode(measured))?.judgement.delay, judgement.delay);
  for (const change of [{ type: 'x' }, { device: 1 }, { sequence: '1' }, { node: null }]) {
    t.is(readCertificateRecord(encode({ ...issued, ...change })), null);
    t.is(readMeasurementRecord(encode({ ...measured, ...change })), null);
  }
  t.is(readCertificateRecord(encode({ ...issued, measurement: '21' })), null);
  t.is(readCertificateRecord(encode({ ...issued, der: 'x' })), null);
  for (const change of [{ verdict: 1 }, { low: '1' }, { delay: null }]) {
    t.is(readMeasurementRecord(encode({ ...measured, judgement: { ...judgement, ...change } })), null);
  }
  t.is(readMeasurementRecord(encode({ ...measured, judgement: [] })), null);
  t.is(readMeasurementRecord(encode({ ...measured, policyVersion: '3' })), null);
  for (const leaf of [new Uint8Array(0), encode([1]), encode('certificate'), text('certificate')]) {
    t.is(readCertificateRecord(leaf), null);
    t.is(readMeasurementRecord(leaf), null);
  }
});

test('what the state machine records and certifies is what verifies', (t) => {
  const real = genesisFixture();
  const ada = { name: 'ada', role: 'admin', spki: keyOf('ada') } as const;
  // Orders are signed cheaply in these stories, certificates for real.
  const verifier: SignatureVerifier = {
    verify: (algorithm, key, message, signature) =>
      equalBytes(signature, sign(key, message)) || nodeVerifier.verify(algorithm, key, message, signature),
  };
  const genesis = { ...real.genesis, administrators: [ada], policy: new Map() };
  const machine = new Cluster(
    genesis,
    { verifier, statements: statementCodec },
    (node, message) => real.log.get(node)?.signNow(message) ?? new Uint8Array(64),
  );
  const device = machine.device('tsa');
  const signer = real.issuing.get('n1');
  if (!signer) throw new Error('no key of n1');
  t.true(machine.measure('n1', factsOf(device, 'tsa', 1, 3_000_001n)).accepted);
  t.true(machine.confirm(machine.audit(device, 1)).accepted);
  const audit = machine.audit(device, 1);
  const toBeSigned = machine.stateMachine.toBeSigned(audit) ?? new Uint8Array(0);
  const der = machine.stateMachine.assemble(audit, signer.signNow(toBeSigned));
  const issued = machine.propose('n1', { kind: 'issue', device, sequence: 1, der });
  t.true(issued.accepted, issued.reason);

  const tree = new NaiveTree();
  for (const leaf of machine.leaves) tree.push(leaf);
  const size = machine.leaves.length;
  const proven = (index: number) => ({
    leaf: machine.leaves[index] ?? text(''),
    index,
    path: tree.path(index, 0, size),
  });
  const given = trustOfGenesis(real.genesis);
  const receipt = encodeReceipt({
    measurement: proven(audit.leaf),
    issuance: proven(issued.leaf ?? 0),
    checkpoint: note({ cluster: real }, given.policy, {
      origin: given.policy.origin,
      size,
      root: tree.root(size),
    }),
    certificate: der,
    chain: [],
    policyVersion: audit.policyVersion,
  });
  const verdict = verifyCertificateBundle(der, receipt, given, nodeVerifier);
  t.is(verdict.ok ? verdict.statement.audited.device : verdict.message, device);
  t.is(verdict.ok && verdict.statement.lease, audit.policy.lease);
});
