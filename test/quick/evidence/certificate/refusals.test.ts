/** Tests that `taa/verify` refuses faulty audit certificates and receipts with the right code. Each differs from a sound one in one place. */

import test from 'ava';
import { nodeVerifier } from '#base/crypto.js';
import { sequence } from '#base/der.js';
import { oids, taaOids } from '#base/oids.js';
import { keyAlgorithm, parseCertificate } from '#base/x509.js';
import { assembleSignedData, signedAttributes } from '#evidence/certificate/cms.js';
import { encodeStatement } from '#evidence/certificate/statement.js';
import { openAuthority } from '#platform/pki/ca.js';
import { assembleSigned, certificateToBeSigned, encodeName } from '#platform/pki/certificate-encoding.js';
import { generateKey, softwareSigner, type SynchronousSigner } from '#platform/pki/signer.js';
import {
  verifyCertificateBundle,
  verifyCheckpoint,
  verifyReceipt,
  verifyStatement,
} from '#verifier/index.js';
import {
  cluster,
  judgement,
  make,
  note,
  trust,
  type Story,
} from '../../../support/evidence/stories/certificate-stories.js';
import { born, clusterId } from '../../../support/evidence/genesis-fixture.js';
import { text } from '../../../support/evidence/random.js';
import { statement } from '../../../support/evidence/statement-fixture.js';

function codesOf(story: Story): readonly string[] {
  const verdict = verifyCertificateBundle(null, make(story).receipt, trust, nodeVerifier);
  return verdict.ok ? [] : verdict.codes;
}

for (const field of ['low', 'high', 'tsaLow', 'tsaHigh', 'delay'] as const)
  test(`a certificate is refused if ${field} alone differs from its measurement record, by 1 ns`, (t) => {
    const differingBy = (ns: bigint): Story => ({
      measured: { judgement: { ...judgement, [field]: judgement[field] + ns } },
    });
    t.deepEqual(codesOf(differingBy(0n)), []);
    t.deepEqual(codesOf(differingBy(1n)), ['OTHER_MEASUREMENT']);
    t.deepEqual(codesOf(differingBy(-1n)), ['OTHER_MEASUREMENT']);
  });

test('a certificate is refused if its issuance record names another audit or another node', (t) => {
  t.deepEqual(codesOf({ issued: { sequence: statement.sequence + 1 } }), ['OTHER_ISSUANCE']);
  t.deepEqual(codesOf({ issued: { node: 'n2' } }), ['OTHER_ISSUANCE']);
});

test('a receipt whose checkpoint is no signed note is refused', (t) => {
  t.deepEqual(codesOf({ bundle: { checkpoint: text('no note') } }), ['CHECKPOINT_MALFORMED']);
});

test('a checkpoint is refused if the version or the hash of its membership alone is another', (t) => {
  const label = { version: 2, hash: new Uint8Array(32) };
  const policy = { ...trust.policy, membership: label };
  const verdictOnLabel = (membership: typeof label | null): unknown => {
    const checkpoint = { origin: policy.origin, size: 1, root: new Uint8Array(32), membership };
    return verifyCheckpoint(note({}, policy, checkpoint), policy, nodeVerifier);
  };
  t.like(verdictOnLabel(label), { ok: true });
  for (const other of [null, { ...label, version: 3 }, { ...label, hash: new Uint8Array(32).fill(1) }])
    t.like(verdictOnLabel(other), { ok: false, reasons: ['otherMembership'] });
});

test('a receipt whose change of the members is not signed is refused before its checkpoint is read', (t) => {
  const order = {
    statement: text('an order'),
    signature: text('none'),
    signer: 'root-admin',
    algorithm: 'ecdsa-p256-sha256',
  } as const;
  const { receipt } = make({ bundle: { members: [{ order, note: text('no note') }] } });
  const { policy, membership } = trust;
  const verdict = verifyReceipt(receipt, {
    policy,
    verifier: nodeVerifier,
    ...(membership && { membership }),
  });
  t.like(verdict, { ok: false, reasons: ['badMembers'] });
});

const validity = { notBefore: born, notAfter: born + 86_400 };
const nodeKey = softwareSigner(generateKey('ecdsa-p256'));
const nodeRequest = {
  identity: { clusterId, role: 'node', name: statement.auditor.node },
  purpose: 'statement',
  spki: nodeKey.spki,
  ...validity,
} as const;

interface Signed {
  readonly contentType?: string;
  readonly content?: Uint8Array;
  /** The certificate of `nodeKey`, and then those of the authorities between it and the root. */
  readonly chain?: readonly [Uint8Array, ...Uint8Array[]];
  readonly root?: Uint8Array;
}

/** Signs correctly whatever it is given, so that only the check of the given part can refuse it. */
function verdictOn({
  contentType = taaOids.timeAuditStatement,
  content = encodeStatement(statement),
  chain: [leaf, ...above] = [cluster.authority.issue(nodeRequest)],
  root = cluster.rootDer,
}: Signed): string {
  const signer = parseCertificate(leaf);
  const signature = nodeKey.signNow(signedAttributes(contentType, content, signer));
  const authorities = above.map(parseCertificate);
  const cms = assembleSignedData({ contentType, content, signer, authorities, signature });
  const verdict = verifyStatement(cms, { trustAnchors: [root] }, nodeVerifier);
  return verdict.ok ? 'accepted' : verdict.code;
}

test('what a node signed is refused unless it is a time-audit statement', (t) => {
  t.is(verdictOn({}), 'accepted');
  t.is(verdictOn({ contentType: oids.timeStampToken }), 'WRONG_CONTENT');
  t.is(verdictOn({ content: sequence() }), 'STATEMENT_MALFORMED');
  t.is(verdictOn({ content: encodeStatement(statement).subarray(0, -1) }), 'STATEMENT_MALFORMED');
});

test('a trusted root that is no X.509 certificate is refused with a code, and nothing is thrown', (t) => {
  t.is(verdictOn({ root: sequence() }), 'CERTIFICATE_MALFORMED');
});

/** A root with a line of authorities below it, of which the lowest has certified `nodeKey`. */
function belowAuthorities(count: number, pathLength: number): Signed {
  const certify = (level: number, key: SynchronousSigner, issuer: SynchronousSigner): Uint8Array => {
    const toBeSigned = certificateToBeSigned({
      serial: 1n,
      issuer: encodeName(`Authority ${Math.max(level - 1, 0)}`),
      subject: encodeName(`Authority ${level}`),
      ...validity,
      spki: key.spki,
      issuerSpki: issuer.spki,
      authority: { pathLength },
      keyUsage: ['keyCertSign'],
      extendedKeyUsage: [],
      uris: [],
      dnsNames: [],
      addresses: [],
    });
    return assembleSigned(toBeSigned, keyAlgorithm(issuer.spki), issuer.signNow(toBeSigned));
  };
  let key = softwareSigner(generateKey('ecdsa-p256'));
  const root = certify(0, key, key);
  const authorities: Uint8Array[] = [];
  for (let level = 1; level <= count; level++) {
    const issuer = key;
    key = softwareSigner(generateKey('ecdsa-p256'));
    authorities.unshift(certify(level, key, issuer));
  }
  const leaf = openAuthority(authorities[0] ?? root, key).issue(nodeRequest);
  return { chain: [leaf, ...authorities], root };
}

test('a signer may stand below as many authorities as the root allows', (t) => {
  t.is(verdictOn(belowAuthorities(2, 2)), 'accepted');
  t.is(verdictOn(belowAuthorities(2, 1)), 'PATH_TOO_LONG');
});
