/** Tests that the statement inside an audit certificate, signed or not, is refused if it has a single defect that no other test covers. */

import test from 'ava';
import { concat } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { DerReader, encode, explicit, integer, octetString, oid, sequence, Tag } from '#base/der.js';
import { oids, taaOids } from '#base/oids.js';
import { parseCertificate } from '#base/x509.js';
import { clockConfirmation } from '#evidence/certificate/confirmation.js';
import { assembleStatement, statementToBeSigned } from '#evidence/certificate/signed-statement.js';
import { encodeStatement, type TimeAuditStatement } from '#evidence/certificate/statement.js';
import { signToken } from '#lab/rfc3161/token.js';
import { decodeStatement, verifyStatement } from '#verifier/index.js';
import { genesisFixture } from '../../../support/evidence/genesis-fixture.js';
import { ms, statement, tokenStatement } from '../../../support/evidence/statement-fixture.js';

const { auditor, audited, clock, legs, limits, measuredAt, validity } = statement;
const { tokenAudit } = tokenStatement;
const unknown = { oid: '1.2.3', critical: false, value: new Uint8Array(1) };

test('a statement that contradicts itself is refused', (t) => {
  const inconclusive = { ...statement, verdict: 'inconclusive', lease: ms(0) } as const;
  t.notThrows(() => encodeStatement(inconclusive));
  const contradictions: Record<string, Partial<TimeAuditStatement>> = {
    'an outage behind an unknown extension': {
      extensions: [unknown, { ...unknown, oid: taaOids.referenceOutage }],
    },
    'an audit by token behind an unknown extension': {
      extensions: [unknown, { ...unknown, oid: taaOids.tokenAudit }],
    },
    'tokens without a resolution': { tokenAudit: { ...tokenAudit, resolution: ms(0) } },
    'a short hash of the unit': { tokenAudit: { ...tokenAudit, unit: new Uint8Array(31) } },
    'a lease after an audit by token': { tokenAudit, verdict: 'pass', lease: ms(1) },
    'no limit of the offset': { limits: { ...limits, offset: ms(0) } },
    'no limit of the delay': { limits: { ...limits, delay: ms(0) } },
    'a negative delay': { legs: { ...legs, tsaMinusTaa: { ...legs.tsaMinusTaa, delay: ms(-1) } } },
    'a node that is no name': { auditor: { ...auditor, node: 'N 1' } },
    'an overlong name': { audited: { ...audited, distinguishedName: 'x'.repeat(513) } },
    'a negative count': { clock: { ...clock, epoch: -1 } },
    'a measurement that ends before it begins': {
      measuredAt: { ...measuredAt, earliest: measuredAt.latest, latest: measuredAt.earliest },
    },
    'a fraction in TAI − UTC': { measuredAt: { ...measuredAt, taiMinusUtc: 36.5 } },
    'a label of another form': { validity: { ...validity, to: { ...validity.to, utc: 'tomorrow' } } },
  };
  for (const [what, change] of Object.entries(contradictions))
    t.throws(() => encodeStatement({ ...inconclusive, ...change }), { code: 'STATEMENT_INCONSISTENT' }, what);
});

test('the extensions of a statement have one encoding', (t) => {
  const fields = new DerReader(encodeStatement(statement)).element(Tag.sequence).content;
  const withExtensions = (...extensions: readonly Uint8Array[]): Uint8Array =>
    sequence(fields, explicit(0, sequence(...extensions)));
  const critical = (is: boolean): Uint8Array => encode(Tag.boolean, Uint8Array.of(is ? 0xff : 0));
  const confirmation = { by: 'peers', peers: 'agree', anomaly: 'none' } as const;
  const name = oid(taaOids.clockConfirmation);
  const value = octetString(clockConfirmation.write(confirmation));
  t.like(decodeStatement(withExtensions(sequence(name, value))), { confirmation });
  const encodings = {
    'an empty list': withExtensions(),
    'the default written out': withExtensions(sequence(name, critical(false), value)),
    'a known extension as critical': withExtensions(sequence(name, critical(true), value)),
  };
  for (const [what, der] of Object.entries(encodings))
    t.throws(() => decodeStatement(der), { code: 'STATEMENT_MALFORMED' }, what);
});

test('a signed statement is refused for the type of its key, or for too many certificates, before its signature counts', (t) => {
  const { rootDer } = genesisFixture();
  const { issuer, serial } = parseCertificate(rootDer);
  for (const [count, cause] of [
    [8, /not ECDSA P-256/],
    [9, /more than 8 certificates/],
  ] as const) {
    const signing = {
      hash: { name: 'sha256', oid: oids.sha256 },
      signerId: sequence(issuer, integer(serial)),
      algorithm: sequence(oid(oids.ecdsaSha256)),
      attributes: [],
      certificate: concat(Array.from({ length: count }, () => rootDer)),
      sign: () => new Uint8Array(64),
    } as const;
    const cms = signToken(encodeStatement(statement), signing, taaOids.timeAuditStatement);
    const verdict = verifyStatement(cms, { trustAnchors: [rootDer] }, nodeVerifier);
    t.like(verdict, { ok: false, code: 'CMS_MALFORMED' });
    t.regex(verdict.ok ? '' : verdict.message, cause);
  }
});

test('the refusal of a statement that another node has signed names both nodes', (t) => {
  const { genesis, issuing, rootDer } = genesisFixture();
  const certificate = genesis.members.find(({ id }) => id === 'n2')?.issuingCertificate;
  const signer = issuing.get('n2');
  if (certificate === undefined || signer === undefined) throw new Error('no member n2');
  const content = encodeStatement(statement);
  const cms = assembleStatement(
    content,
    certificate,
    signer.signNow(statementToBeSigned(content, certificate)),
  );
  const verdict = verifyStatement(cms, { trustAnchors: [rootDer] }, nodeVerifier);
  t.regex(verdict.ok ? '' : verdict.message, /names \S+\/n1, but \S+\/n2 signed it/);
});
