/** Tests that an answer about a certificate names its true cause, and that its step then works. OpenSSL acts as the CA. */

import type { ExecutionContext } from 'ava';
import { sign } from 'node:crypto';
import { bytesOf, concat } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { integer, octetString, oid, sequence } from '#base/der.js';
import { oids } from '#base/oids.js';
import { DAY_S, NS_PER_S } from '#base/time/types.js';
import { encodeGenTime, signToken } from '#lab/rfc3161/token.js';
import { withFields } from '../../../../support/answers/adding-up/der-fields.js';
import { withCompressedKey } from '../../../../support/answers/adding-up/served-tsa.js';
import { LongLog } from '../../../../support/evidence/long-log.js';
import { date, Holder, UNIT } from '../../../../support/evidence/openssl-ca.js';
import { opensslTest as test } from '../../../../support/openssl.js';
import { stampedText } from '../../../../support/verifier/audited-unit.js';
import { withStamp } from '../../../../support/verifier/documents/pdf-updates.js';
import {
  askEverywhere,
  checkFiles,
  invoiceOf,
  tsaOf,
  type Files,
} from '../../../../support/verifier/validity.js';

const STAMPED = date('2024-03-01');
const NOW = date('2024-06-01');
const CURRENT = { from: NOW - DAY_S, until: NOW + DAY_S };

const ask = (t: ExecutionContext, files: Files, ...roots: Holder[]) =>
  askEverywhere(t, files, { now: NOW, roots: bytesOf(roots.map(({ pem }) => pem).join('')) });

test('a missing CRL is named with its address and the flag, or needs a person if it has no HTTP address', async (t) => {
  const root = new Holder('Root');
  const withCrlAt = (address: string): Files =>
    stampedText(
      root.issueUnit('Unit', { extensions: [...UNIT, `crlDistributionPoints=URI:${address}`] }),
      STAMPED,
    );
  const byHttp = await ask(t, withCrlAt('http://ca.invalid/root.crl'), root);
  t.like(byHttp, { answer: 'notShown', next: 'fetchEvidence' });
  t.regex(byHttp.reason, /http:\/\/ca\.invalid\/root\.crl.*--fetch-crls/);
  const byLdap = await ask(t, withCrlAt('ldap://ca.invalid/root'), root);
  t.like(byLdap, { next: 'review', reasonCodes: ['ADD_CRL_BY_HAND', 'REVOCATION_UNKNOWN'] });
  t.regex(byLdap.reason, /ldap:\/\/ca\.invalid\/root/);
});

test('a certificate that names no source needs a review, and each of the two remedies gives Valid', async (t) => {
  const root = new Holder('Root');
  const unit = root.issueUnit('Unit');
  const files = stampedText(unit, STAMPED);
  t.like(await ask(t, files, root), {
    answer: 'notShown',
    next: 'review',
    reasonCodes: ['ADD_CRL_OR_TRUST', 'NO_REVOCATION_SOURCE'],
  });
  t.like(await ask(t, { ...files, 'root.crl': root.crl(CURRENT) }, root), { answer: 'valid' });
  const trusted = await ask(t, files, root, unit);
  t.like(trusted, { answer: 'valid', revocationKnownAt: null });
  t.regex(trusted.note, /revoked/);
});

test('a missing intermediate CA is named with its address, and a root that is at hand is called untrusted', async (t) => {
  const root = new Holder('Root');
  const ca = root.issue('Issuing CA');
  const unit = ca.issueUnit('Unit', {
    extensions: [...UNIT, 'authorityInfoAccess=caIssuers;URI:http://ca.invalid/ca.crt'],
  });
  const missing = await ask(t, stampedText(unit, STAMPED), root);
  t.regex(missing.reason, /Issuing CA.*http:\/\/ca\.invalid\/ca\.crt.* is missing; add it/);
  const untrusted = await ask(t, stampedText(unit, STAMPED, [unit, ca, root]), new Holder('Other'));
  t.regex(untrusted.reason, /Root\W+, which is not among your roots/);
});

test('a root without basic constraints is not called missing, and the certificate below it can stand in', async (t) => {
  const root = new Holder('Root', null, { extensions: ['keyUsage=keyCertSign,cRLSign'] });
  const unit = root.issueUnit('Unit');
  const files = { ...stampedText(unit, STAMPED), 'root.crl': root.crl(CURRENT) };
  t.like(await ask(t, files, root), { answer: 'noEvidence', next: 'review', reasonCodes: ['ROOT_IS_NO_CA'] });
  t.like(await ask(t, files, root, unit), { answer: 'valid' });
});

test('a stamp from before the retirement of its CA is called older, and a later stamp makes it Valid', async (t) => {
  const root = new Holder('Root');
  const ca = root.issue('CA');
  const retiredAt = date('2024-05-01');
  const lists = {
    'ca.crt': ca.certificate,
    'ca.crl': ca.crl(CURRENT),
    'root.crl': root.crl({
      ...CURRENT,
      revoked: [{ holder: ca, at: retiredAt, reason: 'cessationOfOperation' }],
    }),
  };
  const unit = ca.issueUnit('Unit');
  const older = await invoiceOf(unit, STAMPED);
  t.like(await ask(t, { 'a.pdf': older, ...lists }, root), {
    answer: 'inDoubt',
    reasonCodes: ['CERTIFICATE_REVOKED', 'REVOKED_AFTER_STAMP'],
  });
  const younger = await ask(t, { 'a.pdf': await invoiceOf(unit, retiredAt), ...lists }, root);
  t.deepEqual(younger.reasonCodes, ['CERTIFICATE_REVOKED']);
  const renewed = await withStamp(older, tsaOf(root.issueUnit('Other'), retiredAt - DAY_S));
  t.regex((await ask(t, { 'a.pdf': renewed, ...lists }, root)).time, /^2024-03-01/);
});

test('an unknown critical extension is explained, with the word that no file helps', async (t) => {
  const root = new Holder('Root');
  const unit = root.issueUnit('Unit', { extensions: [...UNIT, '1.2.3=critical,DER:0500'] });
  t.regex(
    (await ask(t, stampedText(unit, STAMPED), root)).reason,
    /critical extension.*1\.2\.3.*another TSA/,
  );
});

test("an ended certificate under a later stamp asks the sender for a CRL of its time, and not for today's", async (t) => {
  const root = new Holder('Root');
  const ended = root.issueUnit('Ended', { until: date('2024-04-01') });
  const pdf = await withStamp(
    await invoiceOf(ended, STAMPED),
    tsaOf(root.issueUnit('Other'), STAMPED + DAY_S),
  );
  const said = await ask(t, { 'a.pdf': pdf, 'root.crl': root.crl(CURRENT) }, root);
  t.regex(said.reason, /ask the sender for a revocation list/i);
});

/** As RFC 3161 itself allows, the token names its certificate only by issuer and serial number. */
function looselyNamedStamp(unit: Holder, carried: readonly Uint8Array[]): Files {
  const text = bytesOf('an order');
  const imprint = sequence(sequence(oid(oids.sha256)), octetString(sha256(text)));
  const info = sequence(
    integer(1),
    oid('1.2.3'),
    imprint,
    integer(7),
    encodeGenTime(BigInt(STAMPED) * NS_PER_S, 0),
  );
  const token = signToken(info, {
    hash: { name: 'sha256', oid: oids.sha256 },
    signerId: sequence(unit.fields.issuer, integer(unit.fields.serial)),
    algorithm: sequence(oid(oids.ecdsaSha256)),
    attributes: [],
    certificate: concat(carried),
    sign: (message) => sign('sha256', message, unit.key),
  });
  return { 'a.txt': text, 'a.txt.tsr': token };
}

test("the TSA's name and key come from the valid path, and from no sender's copy of its certificate", async (t) => {
  const root = new Holder('Root');
  const unit = root.issueUnit('Cheap TSA');
  const SUBJECT = [0, 5];
  const renamed = withFields(unit.certificate, SUBJECT, new Holder('Accredited TSA').fields.subject);
  const named = { ...looselyNamedStamp(unit, [renamed, unit.certificate]), 'x.crt': renamed };
  t.like(await ask(t, { ...named, 'root.crl': root.crl(CURRENT) }, root), {
    answer: 'valid',
    tsa: 'Cheap TSA',
  });

  const log = new LongLog();
  log.units([unit.certificate]);
  log.audits(2);
  const uses = { units: [log.device], node: null, retired: null };
  log.order({ command: 'compromiseKey', spki: unit.fields.spki, since: null, uses, reason: 'stolen' });
  const files = {
    ...looselyNamedStamp(unit, [withCompressedKey(unit.certificate), unit.certificate]),
    'tsa.doubts': await log.doubtsFile(),
  };
  const question = {
    now: Number(log.cluster.now / NS_PER_S),
    genesis: log.genesisFile,
    roots: root.certificate,
  };
  t.like((await checkFiles(t, files, question, ['-o', 'json'])).documents(), [
    { reasonCodes: ['TSA_KEY_STOLEN'] },
  ]);
});
