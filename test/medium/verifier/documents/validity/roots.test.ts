/** Tests the answers for stamps of TSAs that no TAA audits, which are validated against the user's root certificates. OpenSSL acts as the CA. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { bytesOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { DAY_S } from '#base/time/types.js';
import { hashGenesisFile } from '#evidence/fingerprint.js';
import { Verifier } from '#verifier/index.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { AuditedDevice } from '../../../../support/evidence/audited-device.js';
import { startCaServer } from '../../../../support/evidence/ca-server.js';
import { date, Holder, inPem, lazily, UNIT } from '../../../../support/evidence/openssl-ca.js';
import { opensslTest as test } from '../../../../support/openssl.js';
import { requestFor } from '../../../../support/verifier/documents/documents.js';
import { withAmountChanged, withStamp } from '../../../../support/verifier/documents/pdf-updates.js';
import { zipOf } from '../../../../support/verifier/documents/zip.js';
import {
  askEverywhere,
  checkFiles,
  invoiceOf,
  tsaOf,
  withStore,
} from '../../../../support/verifier/validity.js';

const STAMPED = date('2024-03-01');
const NOW = date('2024-06-01');
const CURRENT = { from: NOW - DAY_S, until: NOW + DAY_S };

const world = lazily(() => {
  const root = new Holder('Root');
  const unit = root.issueUnit('Supplier TSA', {
    until: date('2035-01-01'),
    extensions: [...UNIT, 'crlDistributionPoints=URI:http://ca.invalid/root.crl'],
  });
  return { root, unit, crl: root.crl(CURRENT), question: { now: NOW, roots: bytesOf(root.pem) } };
});

test("a supplier's stamp is Valid until its certificate ends, and is never called Yes", async (t) => {
  const { unit, crl, question } = world();
  const files = { 'a.pdf': withStore(await invoiceOf(unit, STAMPED), crl) };
  const said = await askEverywhere(t, files, question);
  t.like(said, {
    answer: 'valid',
    next: 'unaudited',
    exitCode: 0,
    reasonCodes: ['VALID_UNTIL'],
    banner: { tone: 'doubt' },
  });
  t.regex(said.validUntil ?? '', /^2035-01-01T00:00:00/);
  const { out, err } = await checkFiles(t, files, question);
  t.log(out);
  t.regex(out, /Valid, clock not audited/);
  t.notRegex(out, /Yes|revoked/);
  t.is(err, '');
  for (const flag of ['--final', '--confirmed']) t.is((await checkFiles(t, files, question, [flag])).code, 6);
  t.like(await askEverywhere(t, { 'a.pdf': withAmountChanged(files['a.pdf']) }, question), {
    answer: 'changed',
    exitCode: 6,
  });
});

test('a stamp that is not Valid names the cause', async (t) => {
  const { root, unit, crl, question } = world();
  const invoice = await invoiceOf(unit, STAMPED);
  const ask = (pdf: Uint8Array, change = {}) =>
    askEverywhere(t, { 'a.pdf': pdf }, { ...question, ...change });
  const untrusted = await ask(withStore(invoice, root.certificate, crl), {
    roots: new Holder('Root').certificate,
  });
  t.like(untrusted, { answer: 'noEvidence', reasonCodes: ['NO_TRUSTED_ROOT'], exitCode: 6 });
  const unknown = await ask(invoice);
  t.like(unknown, {
    answer: 'notShown',
    next: 'fetchEvidence',
    reasonCodes: ['ADD_CRL', 'USE_FETCH_CRLS', 'REVOCATION_UNKNOWN'],
  });
  t.regex(unknown.note, /revoked/);
  const expired = await ask(withStore(invoice, crl), { now: date('2036-01-01') });
  t.like(expired, { answer: 'notShown', reasonCodes: ['SEEK_OTHER_PROOF', 'CERTIFICATE_EXPIRED'] });
  const revoking = root.crl({
    ...CURRENT,
    revoked: [{ holder: unit, at: CURRENT.from, reason: 'keyCompromise' }],
  });
  t.like(await ask(withStore(invoice, crl, revoking)), {
    answer: 'inDoubt',
    reasonCodes: ['TSA_KEY_REVOKED'],
    exitCode: 6,
  });
});

test('a stamp is Valid on its own day, and each output says as of when revocation is known', async (t) => {
  const { root, unit, question } = world();
  const yearly = root.crl({ from: date('2024-02-03T04:05:06Z'), until: date('2025-02-01') });
  const files = { 'a.pdf': await invoiceOf(unit, NOW), 'root.crl': yearly };
  const said = await askEverywhere(t, files, question);
  t.like(said, { answer: 'valid', exitCode: 0, revocationKnownAt: '2024-02-03T04:05:06.000000000Z' });
  const report = join(directoryFor(t), 'report.html');
  const line = await checkFiles(t, files, question, ['-o', 'wide', '--report', report]);
  const csv = await checkFiles(t, files, question, ['--csv']);
  for (const text of [line.out, readFileSync(report, 'utf8'), csv.out]) t.regex(text, /2024-02-03.04:05:06/);
});

test('a token without certificates is Valid once the reader adds them as files, and no such file is a root', async (t) => {
  const { root, crl, question } = world();
  const ca = root.issue('CA');
  const unit = ca.issueUnit('TSA');
  const text = bytesOf('an order');
  const files = {
    'a.txt': text,
    'a.txt.tsr': unit.stamp(STAMPED, sha256(text), []),
    'root.crl': crl,
    'ca.crl': ca.crl(CURRENT),
  };
  t.like(await askEverywhere(t, files, question), { reasonCodes: ['TSA_CERTIFICATE_MISSING'] });
  const withUnit = { ...files, 'tsa.cer': unit.certificate };
  t.like(await askEverywhere(t, withUnit, question), { reasonCodes: ['NO_TRUSTED_ROOT'] });
  const whole = { ...withUnit, 'chain.pem': bytesOf(`subject=CA\n${ca.pem}${root.pem}`) };
  t.deepEqual((await askEverywhere(t, whole, question)).answers, { 'a.txt': 'valid' });
  const otherRoots = { ...question, roots: new Holder('Other').certificate };
  t.deepEqual((await askEverywhere(t, whole, otherRoots)).answers, { 'a.txt': 'noEvidence' });
});

test("a later valid stamp keeps the date of one that it covers beyond that one's certificate", async (t) => {
  const { root, unit, crl, question } = world();
  const short = root.issueUnit('Earlier TSA', { until: date('2024-04-01') });
  const ofThatTime = root.crl({ from: STAMPED, until: STAMPED + 7 * DAY_S });
  const first = withStore(await invoiceOf(short, STAMPED), ofThatTime);
  const ask = (files: Record<string, Uint8Array>) =>
    askEverywhere(t, { ...files, 'root.crl': crl }, question);
  const renewedAt = STAMPED + DAY_S;
  const renewed = await ask({ 'a.pdf': await withStamp(first, tsaOf(unit, renewedAt)) });
  t.like(renewed, { answer: 'valid', reasonCodes: ['VALID_UNTIL', 'COVERED_BY_LATER_STAMP'] });
  t.regex(`${renewed.time} ${renewed.validUntil}`, /^2024-03-01.* 2035-01-01/);
  t.regex(
    (await ask({ 'a.pdf': first, 'a.pdf.tsr': unit.stamp(renewedAt, sha256(first)) })).time,
    /^2024-03-01/,
  );
  t.regex(
    (await ask({ 'a.pdf': await withStamp(first, tsaOf(unit, date('2024-05-01'))) })).time,
    /^2024-05-01/,
  );
  const untrusted = new Holder('Other').issueUnit('TSA');
  t.like(await ask({ 'a.pdf': await withStamp(first, tsaOf(untrusted, renewedAt)) }), { answer: 'notShown' });

  const text = bytesOf('an order');
  const pair = { 'a.txt': text, 'a.txt.tsr': short.stamp(STAMPED, sha256(text)), 'old.crl': ofThatTime };
  const beside = await ask({ ...pair, 'a.txt.tst': unit.stamp(renewedAt, sha256(text)) });
  t.regex(beside.time, /^2024-03-02/, 'a second token of the same file does not cover the first');
  const onToken = await ask({ ...pair, 'a.txt.tsr.tsr': unit.stamp(renewedAt, sha256(pair['a.txt.tsr'])) });
  t.regex(onToken.time, /^2024-03-01/);
  const zip = zipOf(Object.entries(pair));
  const packed = await checkFiles(
    t,
    { 'a.zip': zip, 'a.zip.tsr': unit.stamp(renewedAt, sha256(zip)), 'root.crl': crl },
    question,
    ['-o', 'json'],
  );
  t.regex(packed.documents().find(({ file }) => file === 'a.zip/a.txt')?.time ?? '', /^2024-03-01/);
});

test('a valid stamp makes a visible one before it good, as a Yes does', async (t) => {
  const { unit, crl, question } = world();
  const pdf = await withStamp(await invoiceOf(unit, STAMPED), tsaOf(unit, STAMPED + DAY_S), {
    rect: [72, 700, 300, 740],
  });
  const said = await askEverywhere(t, { 'a.pdf': pdf, 'root.crl': crl }, question);
  t.like(said, { answer: 'valid', warnings: [{ code: 'visibleStamp' }] });
  t.regex(said.time, /^2024-03-02/);
});

test("--fetch-crls asks each address under the roots once, and outweighs a thief's clean CRL", async (t) => {
  const { root, crl, question } = world();
  const server = await startCaServer(t);
  const naming = (path: string) => ({
    extensions: [...UNIT, `crlDistributionPoints=URI:${server.address}${path}`],
  });
  const unit = root.issueUnit('TSA', naming('/root.crl'));
  const files = {
    'a.pdf': withStore(await invoiceOf(unit, STAMPED), crl),
    'b.pdf': await invoiceOf(unit, STAMPED, 'b'),
    'c.pdf': await invoiceOf(new Holder('Root').issueUnit('TSA', naming('/stranger.crl')), STAMPED),
  };
  const FETCH = ['--fetch-crls', '--allow-private-addresses'];
  const check = async (flags: readonly string[], environment = {}) => {
    server.requests.length = 0;
    const ran = await checkFiles(t, files, question, [...flags, '-o', 'json'], environment);
    return { ...ran, answers: ran.documents().map(({ answer }) => answer) };
  };
  server.files.set('/root.crl', crl);
  t.deepEqual((await check([])).answers, ['valid', 'notShown', 'noEvidence']);
  t.deepEqual(server.requests, []);
  const refused = await check(['--fetch-crls']);
  t.regex(refused.err, /not a public address.*--allow-private-addresses/);
  t.like(refused.documents()[0], {
    answer: 'notShown',
    next: 'fetchEvidence',
    reasonCodes: ['ADD_CRL', 'CRL_NOT_FETCHED'],
  });
  t.deepEqual(server.requests, []);
  const cached = { HOME: directoryFor(t) };
  t.deepEqual((await check(FETCH, cached)).answers, ['valid', 'valid', 'noEvidence']);
  t.deepEqual(server.requests, ['GET /root.crl']);
  server.files.set('/root.crl', bytesOf('<html>Please log in</html>'));
  t.deepEqual((await check(FETCH, cached)).answers, ['valid', 'valid', 'noEvidence']);
  t.deepEqual((await check(FETCH)).answers, ['notShown', 'notShown', 'noEvidence']);
  server.files.set('/root.crl', root.crl({ ...CURRENT, revoked: [{ holder: unit, at: CURRENT.from }] }));
  t.deepEqual((await check(FETCH, cached)).answers, ['inDoubt', 'inDoubt', 'noEvidence']);

  const answerWith = async (fetchCrl: (address: string) => Promise<Response>) => {
    const verifier = new Verifier({ roots: [root.certificate], fetchCrl });
    return (await verifier.checkDocument({ name: 'a.pdf', bytes: files['a.pdf'] }, new Date(NOW * 1000)))
      .answer;
  };
  t.is(await answerWith(fetch), 'inDoubt');
  t.is(await answerWith(() => Promise.reject(new Error('no network'))), 'notShown');
});

test("a TAA's failed server wins over Valid", async (t) => {
  const { root, unit, crl } = world();
  const { genesisFile: genesis } = new AuditedDevice();
  const read = (): never => {
    throw new Error('no network');
  };
  const verifier = new Verifier({
    genesis,
    fingerprint: hashGenesisFile(genesis).fingerprint,
    read,
    roots: [root.certificate],
  });
  const bytes = withStore(await invoiceOf(unit, STAMPED), crl);
  t.like(await verifier.checkDocument({ name: 'a.pdf', bytes }, new Date(NOW * 1000)), {
    answer: 'noEvidence',
    next: 'fetchEvidence',
  });
});

test('roots that hold no certificate, and flags that need roots, are refused', async (t) => {
  const { unit, crl } = world();
  const files = { 'a.pdf': await invoiceOf(unit, STAMPED) };
  t.like(await checkFiles(t, files, { now: NOW, roots: crl }), { code: 2, out: '' });
  for (const flag of ['--fetch-crls', '--accept-unaudited', '--allow-private-addresses'])
    t.is((await checkFiles(t, files, { now: NOW }, [flag])).code, 2);
  t.throws(() => new Verifier({ roots: [crl] }), { instanceOf: TypeError });
  t.throws(() => new Verifier({ roots: [] }), { instanceOf: TypeError });
  const rootsOnly = new Verifier({ roots: [world().root.certificate] });
  const at = new Date(NOW * 1000);
  const needsTaa = { instanceOf: TypeError, message: /need a TAA/ };
  t.throws(() => rootsOnly.checkCertificate({ receipt: crl }, at), needsTaa);
  t.throws(() => rootsOnly.checkTime({ at, evidence: [] }, at), needsTaa);
  const named = join(directoryFor(t), 'ca.crl');
  writeFileSync(named, crl);
  t.is((await checkFiles(t, files, world().question, ['--evidence', named])).code, 0);
});

test('a CRL whose download has failed is refused by its name, and not taken for evidence of a TAA', async (t) => {
  const { unit, question } = world();
  const files = { 'a.pdf': await invoiceOf(unit, STAMPED) };
  const named = join(directoryFor(t), 'ca.crl');
  for (const contents of ['', '<html>Not found</html>']) {
    writeFileSync(named, contents);
    const { code, err } = await checkFiles(t, files, question, ['--evidence', named]);
    t.is(code, 2);
    t.regex(err, /ca\.crl: the file holds no certificate, CRL or OCSP response/);
  }
});

test('a signed file in PEM keeps its result, although it carries a certificate', async (t) => {
  const { unit, question } = world();
  const files = {
    'response.pem': bytesOf(inPem('PKCS7', tsaOf(unit, STAMPED)(requestFor(bytesOf('an order'))))),
    'signed.pem': bytesOf(inPem('PKCS7', unit.stamp(STAMPED))),
  };
  t.deepEqual(Object.keys((await askEverywhere(t, files, question)).answers), Object.keys(files));
});
