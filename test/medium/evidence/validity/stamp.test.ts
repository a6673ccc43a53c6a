/** Tests the X.509 validity of a time-stamp (chain, expiry, revocation) under the roots that the user trusts. OpenSSL acts as the CA. */

import { generateKeyPairSync } from 'node:crypto';
import { concat } from '#base/bytes.js';
import { DerReader, integer, sequence } from '#base/der.js';
import { DAY_S } from '#base/time/types.js';
import { readOutsideToken, verifyOutsideToken } from '#evidence/renewal/outside-token.js';
import { readTimeStampToken, type TimeStampToken } from '#evidence/time-stamp-token.js';
import { readValidationFile } from '#evidence/validity/containers.js';
import { readCrl } from '#evidence/validity/crl.js';
import { StampValidator } from '#evidence/validity/stamp.js';
import { decideValidity, type StampValidity } from '#evidence/validity/stamp-validity.js';
import { countItems, readValidationData } from '#evidence/validity/validation-data.js';
import { redated } from '../../../support/evidence/ocsp-dates.js';
import {
  AUTHORITY,
  date,
  Holder,
  inPem,
  lazily,
  RESPONDER,
  UNIT,
  type CrlOptions,
  type Profile,
  type Revoked,
} from '../../../support/evidence/openssl-ca.js';
import { opensslTest as test } from '../../../support/openssl.js';
import { runs } from '../../../support/runs.js';

const STAMPED = date('2024-03-01');
const NOW = date('2024-06-01');
const UNIT_ENDS = date('2090-01-01');
const CURRENT = { from: NOW - DAY_S, until: NOW + DAY_S };
const POINT = 'http://ca.invalid/1.crl';

const HOLD = 'holdInstruction,holdInstructionReject';
const LISTED_UNIT = [...UNIT, `crlDistributionPoints=URI:${POINT}`];

const world = lazily(() => {
  const root = new Holder('Root');
  const ca = root.issue('CA');
  const unit = ca.issueUnit('Unit', {
    until: UNIT_ENDS,
    extensions: LISTED_UNIT,
  });
  // A root issues its CRL rarely, so this one is older than the token.
  const rootCrl = root.crl({ from: date('2024-01-01'), until: date('2098-01-01') });
  return { root, ca, unit, rootCrl, clean: ca.crl(CURRENT) };
});

interface Question {
  readonly roots?: readonly Holder[];
  readonly unit?: Holder;
  readonly coveredAt?: readonly number[];
  readonly now?: number;
}

/** @param items what is at hand beside the unit's certificate and the root's CRL */
function validate(items: readonly (Uint8Array | Holder)[], question: Question = {}): StampValidity {
  const { roots = [world().root], unit = world().unit, coveredAt = [], now = NOW } = question;
  const read = (all: typeof items) =>
    readValidationData(all.map((one) => (one instanceof Holder ? one.certificate : one)));
  const validator = new StampValidator(read(roots).certificates, read([unit, world().rootCrl, ...items]));
  const facts = validator.examine(readTimeStampToken(unit.stamp(STAMPED)) as TimeStampToken);
  return decideValidity(facts, { signedAt: STAMPED, coveredAt, now });
}

const revoking = (revoked: Omit<Revoked, 'holder'>, options: Partial<CrlOptions> = {}): Uint8Array =>
  world().ca.crl({ ...CURRENT, revoked: [{ holder: world().unit, ...revoked }], ...options });

test('a stamp with a path and current CRLs is valid until its first certificate ends', (t) => {
  const { ca, clean } = world();
  t.like(validate([ca, clean]), { is: 'valid', until: UNIT_ENDS, coveredAt: [] });
  t.like(validate([clean]), { is: 'untrusted', fault: { fault: 'noIssuer', name: 'CA' } });
  t.like(validate([ca, clean], { roots: [new Holder('Root')] }), {
    fault: { fault: 'noIssuer', name: 'Root' },
  });
  t.deepEqual(validate([ca, clean], { now: STAMPED - DAY_S }), { is: 'future' });
  t.deepEqual(validate([ca, clean], { now: UNIT_ENDS + 1 }), { is: 'expired', name: 'Unit', at: UNIT_ENDS });
});

test('the algorithms of commercial CAs are accepted, and SHA-1 is named', (t) => {
  const key = generateKeyPairSync('rsa', { modulusLength: 2_048 }).privateKey;
  const ca = world().root.issue('RSA CA', { key });
  const crl = ca.crl(CURRENT);
  const validateWith = (...signing: string[]) =>
    validate([ca, crl], { unit: ca.issueUnit('Unit', { signing }) });
  t.like(validateWith('-md', 'sha384'), { is: 'valid' });
  t.like(validateWith('-sigopt', 'rsa_padding_mode:pss', '-sigopt', 'rsa_pss_saltlen:32'), { is: 'valid' });
  t.like(validateWith('-md', 'sha1'), { fault: { fault: 'algorithm', algorithm: 'SHA-1' } });
});

const WITH_POLICY = [...UNIT, 'certificatePolicies=1.2.3.4'];
const EXPLICIT = [...AUTHORITY, 'policyConstraints=critical,requireExplicitPolicy:0'];
const IN_EXAMPLE = [...AUTHORITY, 'nameConstraints=critical,permitted;dirName:n', '[n]', 'O=Example'];
const OF_HOSTS = [...AUTHORITY, 'nameConstraints=critical,permitted;DNS:example.jp'];
const NO_FAULT = null;

const profiles: readonly (readonly [
  what: string,
  ca: readonly string[],
  unit: readonly string[],
  fault: string | null,
])[] = [
  ['a purpose that is not critical', AUTHORITY, ['extendedKeyUsage=timeStamping'], 'purpose'],
  ['a second purpose', AUTHORITY, ['extendedKeyUsage=critical,timeStamping,codeSigning'], 'purpose'],
  ['a key that may only encrypt', AUTHORITY, ['keyUsage=keyEncipherment', UNIT[1] as string], 'purpose'],
  ['a CA for web servers', [...AUTHORITY, 'extendedKeyUsage=serverAuth'], UNIT, 'purpose'],
  ['a CA for time-stamps', [...AUTHORITY, 'extendedKeyUsage=timeStamping'], UNIT, NO_FAULT],
  ['an unknown critical extension', AUTHORITY, [...UNIT, '1.2.3=critical,DER:0500'], 'criticalExtension'],
  ['an unknown extension', AUTHORITY, [...UNIT, '1.2.3=DER:0500'], NO_FAULT],
  ['the demanded policy', [...EXPLICIT, 'certificatePolicies=1.2.3.4'], WITH_POLICY, NO_FAULT],
  [
    'another policy than the demanded one',
    [...EXPLICIT, 'certificatePolicies=1.2.3.5'],
    WITH_POLICY,
    'constraint',
  ],
  [
    'a mapped policy',
    [...EXPLICIT, 'certificatePolicies=1.2.3.5', 'policyMappings=1.2.3.5:1.2.3.4'],
    WITH_POLICY,
    NO_FAULT,
  ],
  ['a permitted name', IN_EXAMPLE, UNIT, NO_FAULT],
  ['a name that is not permitted', [...IN_EXAMPLE.slice(0, -1), 'O=Other'], UNIT, 'constraint'],
  ['an excluded name', IN_EXAMPLE.map((line) => line.replace('permitted', 'excluded')), UNIT, 'constraint'],
  ['constraints on host names, and no host name', OF_HOSTS, UNIT, NO_FAULT],
  [
    'constraints on host names, and a host name',
    OF_HOSTS,
    [...UNIT, 'subjectAltName=DNS:other.jp'],
    'constraint',
  ],
];

for (const [what, ofCa, ofUnit, fault] of profiles)
  test(`a path with ${what} is ${fault === null ? 'valid' : 'refused'}`, (t) => {
    const ca = world().root.issue('CA', { extensions: ofCa });
    const unit = ca.issueUnit('/O=EXAMPLE/CN=Unit', { extensions: ofUnit });
    t.like(
      validate([ca, ca.crl(CURRENT)], { unit }),
      fault === null ? { is: 'valid' } : { fault: { fault } },
    );
  });

test('a cross-certificate leads to another root, and invented CAs of the same name hide no path', (t) => {
  const { root, ca, clean } = world();
  const older = new Holder('Older root');
  const cross = older.issue('Root', { key: root.key });
  const invented = [new Holder('CA'), new Holder('Root').issue('CA', { key: ca.key })];
  const items = [...invented, root, ca, cross, clean, older.crl(CURRENT)];
  t.like(validate(items, { roots: [older] }), { is: 'valid' });
  const withdrawn = older.crl({ ...CURRENT, revoked: [{ holder: cross, at: NOW - DAY_S }] });
  t.like(validate([...items, withdrawn], { roots: [older] }), { is: 'revoked', revoked: { name: 'Root' } });
  t.like(validate([...items, withdrawn], { roots: [older, root] }), { is: 'valid' });
});

type Outcome = StampValidity['is'];

const revocations: readonly (readonly [reason: string | undefined, before: Outcome, after: Outcome])[] = [
  ['keyCompromise', 'revoked', 'revoked'],
  ['CACompromise', 'revoked', 'revoked'],
  [undefined, 'revoked', 'revoked'],
  ['unspecified', 'valid', 'revoked'],
  ['superseded', 'valid', 'revoked'],
  ['cessationOfOperation', 'valid', 'revoked'],
  ['holdInstruction,holdInstructionReject', 'valid', 'revoked'],
];

for (const [reason, before, after] of revocations)
  test(`a revocation for ${reason ?? 'no reason'} leaves an earlier token ${before}, and a later one ${after}, beside a clean CRL`, (t) => {
    const { ca } = world();
    const lastClean = ca.crl({ from: STAMPED, until: NOW + DAY_S });
    const given = reason === undefined ? {} : { reason };
    t.is(validate([ca, lastClean, revoking({ at: STAMPED + 1, ...given })]).is, before);
    t.is(validate([ca, lastClean, revoking({ at: STAMPED, ...given })]).is, after);
  });

test('a later CRL ends a hold, and no other revocation', (t) => {
  const { ca, clean } = world();
  const earlier = { from: STAMPED, until: STAMPED + DAY_S };
  const held = revoking({ at: STAMPED - 1, reason: 'holdInstruction,holdInstructionReject' }, earlier);
  t.like(validate([ca, held]), { is: 'revoked', revoked: { reason: 'certificateHold' } });
  t.is(validate([ca, held, clean]).is, 'valid');
  const final = revoking({ at: STAMPED, reason: 'superseded' });
  t.like(validate([ca, held, final]), { revoked: { reason: 'superseded' } });
  t.is(validate([ca, revoking({ at: STAMPED - 1, reason: 'superseded' }, earlier), clean]).is, 'revoked');
});

test('a stamp that covers a token saves it only from a later compromise', (t) => {
  const { ca } = world();
  const revokedAt = date('2024-05-01');
  const stolen = revoking({ at: revokedAt, reason: 'keyCompromise' });
  t.is(validate([ca, stolen], { coveredAt: [revokedAt - 1] }).is, 'valid');
  t.is(validate([ca, stolen], { coveredAt: [revokedAt] }).is, 'revoked');
  const stolenEarlier = revoking({ at: revokedAt, reason: 'keyTime,20240401000000Z' });
  t.like(validate([ca, stolenEarlier], { coveredAt: [revokedAt - 1] }), {
    revoked: { at: date('2024-04-01') },
  });
});

test('a compromise counts against every certificate of the key, unless a stranger has issued and revoked one', (t) => {
  const { ca, unit, clean } = world();
  const revokedTwin = (issuer: Holder): (Holder | Uint8Array)[] => {
    const twin = issuer.issueUnit('Unit', { key: unit.key });
    return [issuer, twin, issuer.crl({ ...CURRENT, revoked: [{ holder: twin, at: NOW - DAY_S }] })];
  };
  t.is(validate([ca, clean, ...revokedTwin(ca)]).is, 'revoked');
  t.is(validate([ca, clean, ...revokedTwin(new Holder('CA'))]).is, 'valid');
});

test('a stated compromise of a CA counts against every certificate of its key', (t) => {
  const { root, ca, clean } = world();
  const twin = root.issue('CA', { key: ca.key });
  const revokedFor = (given: Partial<Revoked>) =>
    validate([ca, twin, clean, root.crl({ ...CURRENT, revoked: [{ holder: ca, at: STAMPED, ...given }] })]);
  t.like(revokedFor({ reason: 'CACompromise' }), { is: 'revoked', revoked: { name: 'CA' } });
  t.is(revokedFor({ reason: 'superseded' }).is, 'valid');
  t.is(revokedFor({}).is, 'valid');
});

test("copies of a CA's certificate with an unsigned addition hide no path", (t) => {
  const { ca, clean } = world();
  const { content } = new DerReader(ca.certificate).any();
  const copies = Array.from({ length: 1_001 }, (_, n) => sequence(content, integer(n)));
  t.is(validate([...copies, ca, clean]).is, 'valid');
});

test('a CRL of another key neither revokes nor clears', (t) => {
  const { ca, unit, clean } = world();
  const forger = new Holder('CA');
  t.is(validate([ca, forger, forger.crl(CURRENT)]).is, 'unknown');
  const forged = forger.crl({ ...CURRENT, revoked: [{ holder: unit, at: STAMPED }] });
  t.is(validate([ca, forger, clean, forged]).is, 'valid');
});

const unclearedOf = (name: string) => ({
  is: 'unknown',
  link: { certificate: { subjectName: { label: name } } },
});

test('only a CRL that is current clears a certificate, even if it is older than the token', (t) => {
  const { root, ca, clean } = world();
  t.like(validate([ca]), unclearedOf('Unit'));
  t.like(validate([ca, ca.crl({ from: STAMPED, until: NOW - 1 })]), unclearedOf('Unit'));
  t.like(validate([ca, ca.crl({ from: NOW + DAY_S, until: NOW + 2 * DAY_S })]), unclearedOf('Unit'));
  t.like(validate([ca, ca.crl({ from: STAMPED - 1, until: NOW + DAY_S })]), { is: 'valid' });
  const later = date('2098-06-01');
  const lasting = ca.issueUnit('Unit');
  const fresh = ca.crl({ from: later, until: later + DAY_S });
  t.like(validate([ca, fresh], { unit: lasting, now: later }), unclearedOf('CA'));
  const caRevoked = root.crl({
    ...CURRENT,
    revoked: [{ holder: ca, at: NOW - DAY_S, reason: 'superseded' }],
  });
  t.like(validate([ca, clean, caRevoked]), { is: 'revoked', revoked: { name: 'CA' } });
});

test('a covering stamp keeps a token beyond the end of its certificate, with the CRL of that time', (t) => {
  const { ca } = world();
  const ends = date('2024-04-01');
  const unit = ca.issueUnit('Unit', { until: ends });
  const coveredAt = [STAMPED + DAY_S];
  const ofThatTime = ca.crl({ from: STAMPED, until: STAMPED + 7 * DAY_S });
  t.is(validate([ca, ofThatTime], { unit, coveredAt }).is, 'valid');
  t.is(validate([ca, ofThatTime], { unit }).is, 'expired');
  t.is(validate([ca, ofThatTime], { unit, coveredAt: [ends + 1] }).is, 'expired');
  t.is(validate([ca, world().clean], { unit, coveredAt }).is, 'unknown', 'a CRL drops an ended certificate');
});

const scoped = (...lines: string[]): readonly string[] => [
  'issuingDistributionPoint=critical,@s',
  '[s]',
  ...lines,
];
const scopes: readonly (readonly [what: string, extensions: readonly string[], clears: boolean])[] = [
  ["the unit's partition", scoped(`fullname=URI:${POINT}`, 'onlyuser=TRUE'), true],
  ['another partition', scoped('fullname=URI:http://ca.invalid/2.crl'), false],
  ['only CAs', scoped('onlyCA=TRUE'), false],
  ['some reasons', scoped('onlysomereasons=keyCompromise'), false],
  ['other issuers too', scoped('indirectCRL=TRUE'), false],
  ['the changes since another CRL', ['2.5.29.27=DER:020101'], false],
  ['an unknown critical extension', ['1.2.3=critical,DER:0500'], false],
];

for (const [what, extensions, clears] of scopes)
  test(`a CRL with ${what} ${clears ? 'clears' : 'does not clear'} a unit, and can revoke it`, (t) => {
    const { ca, clean } = world();
    t.is(validate([ca, ca.crl({ ...CURRENT, extensions })]).is, clears ? 'valid' : 'unknown');
    t.is(validate([ca, clean, revoking({ at: STAMPED }, { extensions })]).is, 'revoked');
  });

test('a CA that may not sign CRLs clears nothing', (t) => {
  const ca = world().root.issue('CA', { extensions: [AUTHORITY[0] as string, 'keyUsage=keyCertSign'] });
  t.is(validate([ca, ca.crl(CURRENT)], { unit: ca.issueUnit('Unit') }).is, 'unknown');
});

test('an OCSP response counts if the CA signed it, or a responder that the CA appointed', (t) => {
  const { ca, unit } = world();
  const outcomeOf = (...items: Uint8Array[]) =>
    validate([ca, ...items], { now: Math.ceil(Date.now() / 1000) }).is;
  const stolen = { at: NOW, reason: 'keyCompromise' };
  const signedBy = (issuer: Holder, profile: Profile) => {
    const responder = issuer.issue('Responder', profile);
    return [undefined, stolen].map((status) => outcomeOf(ca.ocsp(unit, status, responder)));
  };
  t.is(outcomeOf(ca.ocsp(unit)), 'valid');
  t.is(outcomeOf(ca.ocsp(unit), ca.ocsp(unit, stolen)), 'revoked');
  t.is(outcomeOf(ca.ocsp(unit, 'unknown')), 'unknown');
  t.is(outcomeOf(ca.ocsp(ca.issueUnit('Other'))), 'unknown');
  t.deepEqual(signedBy(ca, { extensions: RESPONDER }), ['valid', 'revoked']);
  t.deepEqual(signedBy(ca, { extensions: RESPONDER.slice(0, 1) }), ['unknown', 'revoked']);
  t.deepEqual(signedBy(ca, { extensions: RESPONDER, until: NOW }), ['unknown', 'unknown']);
  t.deepEqual(signedBy(ca, { extensions: UNIT }), ['unknown', 'unknown']);
  t.deepEqual(signedBy(new Holder('CA'), { extensions: RESPONDER }), ['unknown', 'unknown']);
  const dismissed = ca.issue('Responder', { extensions: RESPONDER });
  t.is(outcomeOf(ca.ocsp(unit, undefined, dismissed), ca.ocsp(dismissed, stolen)), 'unknown');
  t.is(outcomeOf(ca.ocsp(unit, stolen, dismissed), ca.ocsp(dismissed, stolen)), 'unknown');
  const retired = ca.ocsp(dismissed, { at: Math.ceil(Date.now() / 1000) + DAY_S, reason: 'superseded' });
  t.is(outcomeOf(ca.ocsp(unit, undefined, dismissed), retired), 'unknown');
  t.is(outcomeOf(ca.ocsp(unit, stolen, dismissed), retired, ca.ocsp(unit)), 'revoked');
});

test("a TSA's own certificate among the roots still needs its CA's CRL", (t) => {
  const { ca, unit, clean } = world();
  t.is(validate([], { roots: [unit] }).is, 'unknown');
  t.is(validate([ca, clean], { roots: [unit] }).is, 'valid');
  t.is(validate([ca, clean, revoking({ at: NOW - DAY_S })], { roots: [unit] }).is, 'revoked');
});

test('a CA whose RSA exponent a forger could have chosen revokes only under a root', (t) => {
  const key = generateKeyPairSync('rsa', { modulusLength: 2_048, publicExponent: 3 }).privateKey;
  const ca = world().root.issue('CA', { key });
  const unit = ca.issueUnit('Unit', { extensions: LISTED_UNIT });
  const crl = ca.crl({ ...CURRENT, revoked: [{ holder: unit, at: STAMPED }] });
  t.is(validate([ca, crl], { unit, roots: [unit] }).is, 'unknown');
  t.is(validate([ca, crl], { unit }).is, 'revoked');
});

test('an anchor or a renewal needs no CRL, but a CRL among its roots refuses a stolen key unless it was renewed in time', (t) => {
  const { root, ca, unit } = world();
  const token = readOutsideToken(unit.stamp(STAMPED, undefined, [unit, ca])) as TimeStampToken;
  const issuer = { name: 'Unit', expires: UNIT_ENDS };
  const roots = [root.certificate, revoking({ at: NOW - DAY_S, reason: 'keyCompromise' })];
  t.deepEqual(verifyOutsideToken(token, [root.certificate]), issuer);
  t.deepEqual(verifyOutsideToken(token, roots), {
    cause: 'untrusted',
    reason: 'the certificate "Unit" was revoked on 2024-05-31T00:00:00Z (keyCompromise)',
  });
  t.deepEqual(verifyOutsideToken(token, roots, NOW - 2 * DAY_S), issuer);
  t.like(verifyOutsideToken(token, roots, NOW), { cause: 'untrusted' });
});

test('the same CRL is read once, and no cut or changed byte makes a reader throw or clear a unit', (t) => {
  const { ca, unit } = world();
  const crl = revoking({ at: STAMPED });
  t.is(readCrl(crl), readCrl(Uint8Array.from(crl)));
  for (const item of [crl, ca.ocsp(unit, { at: STAMPED })])
    for (let at = 0; at < item.length; at += runs(3, 17)) {
      const changed = Uint8Array.from(item, (byte, i) => (i === at ? byte ^ 0x21 : byte));
      t.not(validate([ca, changed, item.subarray(0, at)]).is, 'valid');
    }
});

test('certificates and CRLs are read from DER, PEM, Base64 and CMS, but not if they are commented out', (t) => {
  const { root, ca, unit, clean } = world();
  const count = (file: string | Uint8Array) => countItems(readValidationFile(Buffer.from(file)));
  t.is(count(clean), 1);
  t.is(count(Buffer.from(clean).toString('base64')), 1);
  t.is(count(`subject=Root\n${root.pem}${inPem('X509 CRL', clean)}`), 2);
  t.is(count(concat([Uint8Array.of(0xff, 0xfe), Buffer.from(root.pem, 'utf16le')])), 1);
  t.is(count(unit.stamp(STAMPED, undefined, [unit, ca, root])), 3);
  t.is(count(root.pem.replaceAll(/^/gm, '# ')), 0);
  t.is(count('an invoice'), 0);
});

test('a valid stamp is known as of the oldest among the newest lists of its path', (t) => {
  const { root, ca, clean } = world();
  const older = ca.crl({ from: STAMPED - DAY_S, until: NOW + DAY_S });
  t.like(validate([ca, clean]), { knownAt: date('2024-01-01') }, "the root's CRL");
  const ofRoot = root.crl({ from: NOW, until: NOW + DAY_S });
  t.like(validate([ca, ofRoot, older]), { knownAt: STAMPED - DAY_S });
  t.like(validate([ca, ofRoot, older, clean]), { knownAt: CURRENT.from });
  const future = ca.crl({ from: NOW + DAY_S, until: NOW + 2 * DAY_S });
  t.like(validate([ca, ofRoot, older, future]), { knownAt: STAMPED - DAY_S });
});

test("a root's revocation of another certificate among the roots counts, and no CRL of it is demanded", (t) => {
  const root = new Holder('Chain root');
  const upper = root.issue('Upper CA');
  const lower = upper.issue('Lower CA');
  const unit = lower.issueUnit('Unit');
  const clean = lower.crl(CURRENT);
  const withdrawing = (issuer: Holder, holder: Holder): Uint8Array =>
    issuer.crl({ ...CURRENT, revoked: [{ holder, at: STAMPED, reason: 'superseded' }] });
  const chain = { unit, roots: [root, upper, lower] };
  t.is(validate([clean], chain).is, 'valid');
  t.like(validate([clean, withdrawing(upper, lower)], chain), { revoked: { name: 'Lower CA' } });
  t.like(validate([clean, withdrawing(root, upper)], chain), { revoked: { name: 'Upper CA' } });
  const lone = validate([upper, clean, withdrawing(upper, lower)], { unit, roots: [lower] });
  t.is(lone.is, 'valid', 'a lone intermediate CA is a root');
});

test('a withdrawn cross-certificate among the roots fails no self-signed root', (t) => {
  const { root, ca, clean } = world();
  const older = new Holder('Older root');
  const cross = older.issue('Root', { key: root.key });
  const withdrawn = older.crl({ ...CURRENT, revoked: [{ holder: cross, at: STAMPED }] });
  t.is(validate([clean, withdrawn], { roots: [older, cross, root, ca] }).is, 'valid');
  t.is(validate([clean, withdrawn], { roots: [older, cross, ca] }).is, 'revoked');
});

test('a certificate of the same key revokes only if its own path is valid for time-stamping', (t) => {
  const { root, ca, unit, clean } = world();
  const outcomeWith = (
    issuer: Holder,
    extensions: readonly string[],
    key = unit.key,
    ...more: Uint8Array[]
  ) => {
    const twin = issuer.issue('Sender', { key, extensions });
    const revoked = [{ holder: twin, at: STAMPED, reason: 'keyCompromise' }];
    return validate([ca, clean, issuer, twin, issuer.crl({ ...CURRENT, revoked }), ...more]).is;
  };
  const other = root.issue('Other CA');
  const forWeb = root.issue('Web CA', { extensions: [...AUTHORITY, 'extendedKeyUsage=serverAuth'] });
  const ended = root.issue('Ended CA', { until: STAMPED - 1 });
  t.is(outcomeWith(other, UNIT), 'revoked');
  t.is(outcomeWith(other, ['extendedKeyUsage=emailProtection']), 'valid');
  t.is(outcomeWith(forWeb, UNIT), 'valid');
  t.is(outcomeWith(ended, UNIT), 'valid');
  const stolen = root.crl({ ...CURRENT, revoked: [{ holder: other, at: STAMPED, reason: 'CACompromise' }] });
  t.is(outcomeWith(other, UNIT, unit.key, stolen), 'valid');
  t.is(outcomeWith(other, AUTHORITY, ca.key), 'revoked', "the same holds for a CA's key");
  t.is(outcomeWith(forWeb, AUTHORITY, ca.key), 'valid');
  t.is(outcomeWith(other, ['extendedKeyUsage=timeStamping'], ca.key), 'valid');
});

test('a responder clears no time after its end, and its "revoked" yields only to a CRL from after then', (t) => {
  const { ca, unit, clean } = world();
  const ends = date('2024-04-01');
  const responder = ca.issue('Responder', { extensions: RESPONDER, until: ends });
  const answer = (status: Omit<Revoked, 'holder'> | undefined, from: number): Uint8Array =>
    redated(ca.ocsp(unit, status, responder), responder, {
      producedAt: ends - DAY_S,
      from,
      until: NOW + DAY_S,
    });
  t.is(validate([ca, answer(undefined, NOW)]).is, 'unknown');
  t.is(validate([ca, answer(undefined, ends - DAY_S)]).is, 'unknown');
  t.is(validate([ca, answer(undefined, ends - DAY_S)], { now: ends }).is, 'valid');
  const revoked = answer({ at: STAMPED, reason: 'keyCompromise' }, ends - DAY_S);
  t.is(validate([ca, revoked]).is, 'revoked');
  t.is(validate([ca, revoked, ca.crl({ from: ends, until: NOW + DAY_S })]).is, 'revoked');
  t.is(validate([ca, revoked, new Holder('CA').crl(CURRENT)]).is, 'revoked');
  t.is(validate([ca, revoked, ca.crl({ from: UNIT_ENDS + 1, until: UNIT_ENDS + DAY_S })]).is, 'revoked');
  t.is(validate([ca, revoked, clean]).is, 'valid');
  const held = revoking({ at: STAMPED, reason: HOLD }, { from: STAMPED, until: STAMPED + DAY_S });
  t.is(validate([ca, held, answer(undefined, NOW)]).is, 'revoked', 'nor does it end a hold');
});

test("a verified list from after the certificate's end ends a hold", (t) => {
  const { ca, clean } = world();
  const unit = ca.issueUnit('Unit', { until: date('2024-04-01') });
  const heldAt = STAMPED - 300 * DAY_S;
  const held = ca.crl({
    from: heldAt,
    until: heldAt + DAY_S,
    revoked: [{ holder: unit, at: heldAt, reason: HOLD }],
  });
  t.is(validate([ca, held], { unit }).is, 'revoked');
  t.is(validate([ca, held, new Holder('CA').crl(CURRENT)], { unit }).is, 'revoked');
  t.is(validate([ca, held, clean], { unit }).is, 'expired');
});

test('a certificate needs no list if it says so, or if it names none and is among the roots', (t) => {
  const { root, ca } = world();
  const NO_REV_AVAIL = '2.5.29.56=DER:0500';
  const unlisted = ca.issueUnit('Unit', { extensions: [...UNIT, NO_REV_AVAIL] });
  const silent = ca.issueUnit('Unit');
  const revokingOne = (holder: Holder) => ca.crl({ ...CURRENT, revoked: [{ holder, at: STAMPED }] });
  t.is(validate([ca], { unit: unlisted }).is, 'valid');
  t.is(validate([ca, revokingOne(unlisted)], { unit: unlisted }).is, 'revoked');
  t.is(validate([ca], { unit: silent }).is, 'unknown');
  t.like(validate([], { unit: silent, roots: [silent] }), { is: 'valid', knownAt: null });
  t.is(validate([ca, revokingOne(silent)], { unit: silent, roots: [silent] }).is, 'revoked');
  const unlistedCa = ca.issue('Lower CA', { extensions: [...AUTHORITY, NO_REV_AVAIL] });
  const below = { unit: unlistedCa.issueUnit('Unit'), roots: [root] };
  t.like(validate([ca, unlistedCa, unlistedCa.crl(CURRENT)], below), unclearedOf('Lower CA'));
});
