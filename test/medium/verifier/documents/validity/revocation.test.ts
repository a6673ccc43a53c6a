/** Tests the answers for a token when a CA has revoked the certificate of an audited unit, and the TAA does not know. OpenSSL acts as the CA. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ExecutionContext } from 'ava';
import { bytesOf } from '#base/bytes.js';
import { posixSeconds } from '#base/calendar.js';
import { sha256 } from '#base/crypto.js';
import { DAY, DAY_S, NS_PER_S } from '#base/time/types.js';
import { hashGenesisFile } from '#evidence/fingerprint.js';
import { stampedPdf } from '#lab/rfc3161/sample-pdf.js';
import { Verifier } from '#verifier/index.js';
import { MAX_OF_ZIP } from '#evidence/validity/containers.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { startCaServer } from '../../../../support/evidence/ca-server.js';
import { LongLog } from '../../../../support/evidence/long-log.js';
import { Holder, inPem, RESPONDER, UNIT, type Revoked } from '../../../../support/evidence/openssl-ca.js';
import { opensslTest as test } from '../../../../support/openssl.js';
import { taactl } from '../../../../support/taactl/run.js';
import { onDate } from '../../../../support/today.js';
import { withStamp } from '../../../../support/verifier/documents/pdf-updates.js';
import { zipOf } from '../../../../support/verifier/documents/zip.js';
import {
  askEverywhere,
  checkFiles,
  invoiceOf,
  tsaOf,
  withStore,
  type Files,
} from '../../../../support/verifier/validity.js';
import { optIn, publishedEvidence } from '../../../../support/evidence/coverage.js';
import { requestFor } from '../../../../support/verifier/documents/documents.js';

/** An invoice is stamped by one unit, and a minute later by a second. Three days later, the CA revokes. */
async function makeWorld(t: ExecutionContext, records: boolean, extensions: readonly string[] = []) {
  const ca = new Holder('CA');
  const unit = ca.issueUnit('Unit', { extensions: [...UNIT, ...extensions] });
  const second = ca.issueUnit('Second unit');
  const log = new LongLog();
  const clock = (): number => posixSeconds(log.cluster.now as never, 37);
  log.interlock = { checks: 'token', probed: true, records };
  log.units([unit.certificate, second.certificate], records ? [sha256(unit.fields.spki)] : undefined);
  optIn(log);
  log.audits(2);
  const stampedAt = clock();
  let token: Uint8Array = new Uint8Array(0);
  const invoice = (await stampedPdf((request) => (token = tsaOf(unit, stampedAt)(request)))) as Uint8Array;
  log.wait(NS_PER_S);
  if (records) log.recordTokens([token]);
  log.audits(2);
  const restampedAt = clock();
  const restamped = await withStamp(invoice, tsaOf(second, restampedAt));
  log.audits(2);
  log.wait(4n * DAY);
  log.audits(2);
  const now = clock();
  const folder = directoryFor(t);
  const { auditor } = await log.listen(t, folder);
  writeFileSync(join(folder, 'a.pdf'), restamped);
  await onDate(log.cluster.now, () => taactl(['check', join(folder, 'a.pdf'), '--save-proof', ...auditor]));
  const proof = readFileSync(join(folder, 'a.pdf.proof'));
  const revokedAt = now - DAY_S;
  const current = { from: revokedAt, until: now + DAY_S };
  const question = { now, genesis: log.genesisFile };
  return {
    ca,
    unit,
    log,
    invoice,
    restamped,
    proof,
    stampedAt,
    restampedAt,
    revokedAt,
    current,
    question,
    crl: (revoked: Partial<Revoked> = { reason: 'keyCompromise' }): Uint8Array =>
      ca.crl({ ...current, revoked: [{ holder: unit, at: revokedAt, ...revoked }] }),
    ask: (pdf: Uint8Array, others: Files = {}, roots?: Holder) =>
      askEverywhere(
        t,
        { 'a.pdf': pdf, 'a.pdf.proof': proof, ...others },
        { ...question, ...(roots && { roots: roots.certificate }) },
      ),
  };
}

const IN_DOUBT = { answer: 'inDoubt', next: 'askSender', exitCode: 6 };
const YES = { answer: 'yes', next: 'none', exitCode: 0 };

test('a token without a record is In doubt if its PDF carries the revocation of its key', async (t) => {
  const { ca, unit, invoice, crl, current, revokedAt, ask } = await makeWorld(t, false);
  const plain = await ask(invoice);
  t.like(plain, YES);
  t.regex(plain.note, /revoked/);
  const cleared = await ask(withStore(invoice, ca.certificate, ca.crl(current)));
  t.like(cleared, YES);
  t.notRegex(cleared.note, /revoked/);
  const response = ca.ocsp(unit, { at: revokedAt, reason: 'keyCompromise' });
  for (const item of [crl(), crl({}), response]) {
    const said = await ask(withStore(invoice, ca.certificate, ca.crl(current), item));
    t.like(said, { ...IN_DOUBT, reasonCodes: ['TSA_KEY_REVOKED'] });
    t.not(said.banner.tone, 'good');
  }
});

test('a recorded token keeps its Yes after a compromise, with the warning about a stolen key', async (t) => {
  const { ca, invoice, crl, ask } = await makeWorld(t, true);
  const said = await ask(withStore(invoice, ca.certificate, crl()));
  t.like(said, YES);
  t.deepEqual(
    said.warnings.map(({ code }) => code),
    ['stolenKey'],
  );
});

test("a token gets no Yes while the reader's CRL lists its unit, and the certificate of the CA is missing", async (t) => {
  const { ca, unit, stampedAt, log, crl, current, question } = await makeWorld(t, false);
  const document = bytesOf('invoice');
  const token = tsaOf(unit, stampedAt)(requestFor(document));
  const evidence = await publishedEvidence(log);
  const answerWith = async (...files: readonly Uint8Array[]) => {
    const verifier = new Verifier({
      ...question,
      fingerprint: hashGenesisFile(question.genesis).fingerprint,
    });
    for (const file of [evidence, ...files]) verifier.addEvidence(file);
    return verifier.checkDocument({ name: 'a', bytes: document, token }, new Date(1000 * question.now));
  };
  t.like(await answerWith(ca.crl(current)), { answer: 'yes' });
  t.like(await answerWith(crl()), {
    answer: 'notShown',
    reasonCodes: ['CHECK_WITH_CA_FILES', 'CA_CERTIFICATE_MISSING'],
  });
  t.like(await answerWith(crl(), ca.certificate), { answer: 'inDoubt' });
  t.like(await answerWith(crl({ reason: 'superseded' })), { answer: 'yes' });
  t.like(await answerWith(crl({ reason: 'superseded', at: stampedAt })), { answer: 'notShown' });
  const forged = new Holder('CA').crl({ ...current, revoked: [{ holder: unit, at: stampedAt }] });
  t.like(await answerWith(forged, ca.certificate), { answer: 'notShown', next: 'review' });
  // A response carries the certificate of its signer.
  t.like(await answerWith(ca.ocsp(unit, { at: stampedAt })), { answer: 'inDoubt' });
});

test('a loose CRL that lists the unit, and lacks the certificate of its CA, leaves the Yes and demands a review', async (t) => {
  const { ca, invoice, crl, current, ask } = await makeWorld(t, false);
  const said = await ask(invoice, { 'ca.crl': crl() });
  t.like(said, { answer: 'yes', next: 'review', exitCode: 6, warnings: [{ code: 'unverifiedRevocation' }] });
  t.not(said.banner.tone, 'good');
  t.deepEqual((await ask(invoice, { 'ca.crl': ca.crl(current) })).warnings, []);
});

test('a unit that was retired after the token raises no warning, even without the certificate of its CA', async (t) => {
  const { ca, unit, invoice, revokedAt, crl, ask } = await makeWorld(t, false);
  const responder = ca.issue('Responder', { extensions: RESPONDER });
  const said = await ask(invoice, {
    'ca.crl': crl({ reason: 'superseded' }),
    'unit.ocsp': ca.ocsp(unit, { at: revokedAt, reason: 'superseded' }, responder),
  });
  t.like(said, YES);
  t.deepEqual(said.warnings, []);
  const stolen = ca.ocsp(unit, { at: revokedAt, reason: 'keyCompromise' }, responder);
  t.like(await ask(invoice, { 'unit.ocsp': stolen }), { warnings: [{ code: 'unverifiedRevocation' }] });
});

test("a sender's files cannot crowd out the reader's CRL", async (t) => {
  const { ca, invoice, proof, crl, current, question } = await makeWorld(t, false);
  // Text may surround the blocks of such a file.
  const junk = Buffer.alloc(MAX_OF_ZIP.bytes, ' ');
  junk.write(ca.pem);
  const flood = zipOf([
    ['1.crt', junk],
    ['2.crt', ca.certificate],
  ]);
  const answersWith = async (list: Uint8Array) => {
    const files = { 'a.zip': flood, 'b.pdf': invoice, 'b.pdf.proof': proof, 'z.crl': list };
    const results = (await checkFiles(t, files, question, ['-o', 'json'])).documents();
    return Object.fromEntries(results.map(({ file, answer }) => [file, answer]));
  };
  t.deepEqual(await answersWith(crl()), { 'b.pdf': 'inDoubt', 'a.zip/2.crt': 'unreadable' });
  t.deepEqual(await answersWith(ca.crl(current)), { 'b.pdf': 'yes', 'a.zip/2.crt': 'unreadable' });
});

test('data in a document counts for that document, and a loose file for all, without a result of its own', async (t) => {
  const { ca, invoice, proof, crl, question, ask } = await makeWorld(t, false);
  const carrying = withStore(invoice, ca.certificate, crl());
  t.deepEqual((await ask(invoice, { 'b.pdf': carrying })).answers, { 'a.pdf': 'yes', 'b.pdf': 'inDoubt' });
  const inText = bytesOf(inPem('X509 CRL', crl()) + ca.pem);
  for (const loose of [{ 'ca.crl': crl(), 'ca.crt': ca.certificate }, { download: inText }])
    t.deepEqual((await ask(invoice, loose)).answers, { 'a.pdf': 'inDoubt' });
  const letter = bytesOf(`${ca.pem}\nPlease pay 90,000 yen.`);
  t.deepEqual((await ask(invoice, { 'letter.txt': letter })).answers, {
    'a.pdf': 'yes',
    'letter.txt': 'noStamp',
  });

  const named = join(directoryFor(t), 'ca.pem');
  writeFileSync(named, inText);
  const files = { 'a.pdf': invoice, 'a.pdf.proof': proof };
  t.like((await checkFiles(t, files, question, ['--evidence', named, '-o', 'json'])).documents(), [
    { answer: 'inDoubt' },
  ]);
  const verifier = new Verifier({ ...question, fingerprint: hashGenesisFile(question.genesis).fingerprint });
  t.deepEqual(verifier.addEvidence(inText), { ok: true, kind: 'validationData' });
  const answer = await verifier.checkDocument(
    { name: 'a.pdf', bytes: invoice, proof },
    new Date(question.now * 1000),
  );
  t.is(answer.answer, 'inDoubt');
});

test('a later stamp with a Yes counts like a record, if it is from before the compromise', async (t) => {
  const { ca, invoice, restamped, restampedAt, crl, ask } = await makeWorld(t, false);
  const loose = (list: Uint8Array): Files => ({ 'ca.crt': ca.certificate, 'ca.crl': list });
  const saved = await ask(restamped, loose(crl()));
  t.like(saved, { ...YES, time: (await ask(invoice)).time, warnings: [{ code: 'stolenKey' }] });
  t.like(await ask(restamped, loose(crl({ at: restampedAt, reason: 'keyCompromise' }))), IN_DOUBT);
});

test('a stamp that is merely Valid saves no token of a stolen key, and neither fails nor dates a document with a Yes', async (t) => {
  const { ca, invoice, stampedAt, crl, current, ask } = await makeWorld(t, false);
  const root = new Holder('Other root');
  const other = root.issueUnit('Other TSA');
  const pdf = await withStamp(invoice, tsaOf(other, stampedAt + 60));
  const { time } = await ask(invoice);
  const clean = { 'other.crl': root.crl(current) };
  const stolen = { 'other.crl': root.crl({ ...current, revoked: [{ holder: other, at: stampedAt }] }) };
  for (const files of [clean, stolen, {}]) t.like(await ask(pdf, files, root), { ...YES, time });
  t.like(await ask(pdf, { ...clean, 'ca.crt': ca.certificate, 'ca.crl': crl() }, root), IN_DOUBT);
});

test('another reason counts from the revocation on, and only if no other certificate of the key remains', async (t) => {
  const { ca, unit, invoice, stampedAt, crl, current, ask } = await makeWorld(t, false);
  const askWith = (...items: Uint8Array[]) => ask(withStore(invoice, ca.certificate, ...items));
  const superseded = crl({ at: stampedAt, reason: 'superseded' });
  t.like(await askWith(crl({ reason: 'superseded' })), { ...YES, warnings: [] });
  t.like(await askWith(superseded), { ...IN_DOUBT, reasonCodes: ['CERTIFICATE_REVOKED'] });
  t.like(await askWith(superseded, ca.issueUnit('Unit', { key: unit.key }).certificate), YES);
  const forger = new Holder('CA');
  t.like(
    await askWith(superseded, forger.certificate, forger.issueUnit('Unit', { key: unit.key }).certificate),
    IN_DOUBT,
  );
  const hold = [{ holder: unit, at: stampedAt, reason: 'holdInstruction,holdInstructionReject' }];
  const held = ca.crl({ from: stampedAt, until: current.from, revoked: hold });
  t.like(await askWith(held), {
    ...IN_DOUBT,
    next: 'fetchEvidence',
    reasonCodes: ['CERTIFICATE_REVOKED'],
  });
  t.like(await askWith(held, ca.crl(current)), YES);
});

test("no subset of a sender's files takes a Yes away with invented data, or lifts the reader's objection", async (t) => {
  const { ca, unit, invoice, proof, stampedAt, crl, current, question } = await makeWorld(t, false);
  const forger = new Holder('CA');
  const twin = forger.issueUnit('Unit', { key: unit.key, serial: Number(unit.fields.serial) });
  const revoked = [{ holder: twin, at: stampedAt, reason: 'keyCompromise' }];
  const offered = Object.entries({
    'forger.crt': forger.certificate,
    'twin.crt': twin.certificate,
    'forged.crl': forger.crl({ ...current, revoked }),
    'forged.ocsp': ca.ocsp(unit, revoked[0], forger),
    'clean.crl': ca.crl({ ...current, from: question.now }),
    'ca.crt': ca.certificate,
  });
  const options = {
    ...question,
    fingerprint: hashGenesisFile(question.genesis).fingerprint,
    roots: [ca.certificate],
  };
  const unaware = new Verifier(options);
  const informed = new Verifier(options);
  const withoutTaa = new Verifier({ roots: options.roots });
  for (const verifier of [informed, withoutTaa]) verifier.addEvidence(crl());
  for (let subset = 0; subset < 2 ** offered.length; subset++) {
    const sent = offered.filter((_, bit) => (subset >> bit) % 2 === 1);
    const zip = { name: 'sent.zip', bytes: zipOf([['a.pdf', invoice], ['a.pdf.proof', proof], ...sent]) };
    const answers: string[] = [];
    for (const verifier of [unaware, informed, withoutTaa])
      answers.push((await verifier.checkDocument(zip, new Date(question.now * 1000))).answer);
    t.deepEqual(answers, ['yes', 'inDoubt', 'inDoubt'], sent.map(([name]) => name).join());
  }
});

test('beside a TAA, Valid exits with 6 unless the reader accepts it, and no period hides it until then', async (t) => {
  const { proof, invoice, stampedAt, current, question } = await makeWorld(t, false);
  const root = new Holder('Other root');
  const pdf = withStore(await invoiceOf(root.issueUnit('Other TSA'), stampedAt), root.crl(current));
  const files = { 'a.pdf': invoice, 'a.pdf.proof': proof, 'b.pdf': pdf };
  const withRoots = { ...question, roots: root.certificate };
  t.like(await askEverywhere(t, files, withRoots), {
    answers: { 'a.pdf': 'yes', 'b.pdf': 'valid' },
    exitCode: 6,
  });
  t.like(await askEverywhere(t, files, question), { answers: { 'b.pdf': 'noEvidence' } });
  const check = (...flags: string[]) => checkFiles(t, files, withRoots, ['-o', 'json', ...flags]);
  t.is((await check('--accept-unaudited')).code, 0);
  t.is((await check('--accept-unaudited', '--final')).code, 6);
  t.is((await check('--until', '2021')).documents().length, 1);
  t.is((await check('--until', '2021', '--accept-unaudited')).documents().length, 0);
});

test('a theft that a TAA knows wins over Valid, even if that TAA has nothing else about the token', async (t) => {
  const { ca, unit, log, invoice, current, question } = await makeWorld(t, false);
  const uses = { units: [log.device], node: null, retired: null };
  const files = { 'a.pdf': withStore(invoice, ca.crl(current)) };
  const withRoots = { ...question, roots: ca.certificate };
  t.like(await askEverywhere(t, files, withRoots), { answer: 'valid' });
  log.order({ command: 'compromiseKey', spki: unit.fields.spki, since: null, uses, reason: 'stolen' });
  const said = await askEverywhere(t, { ...files, 'tsa.doubts': await log.doubtsFile() }, withRoots);
  t.like(said, { answer: 'inDoubt', reasonCodes: ['TSA_KEY_STOLEN'] });
});

test('a revocation counts against the Yes of a published evidence file too', async (t) => {
  const { ca, log, invoice, crl, question } = await makeWorld(t, false);
  const files = { 'a.pdf': invoice, 'tsa.evidence': await publishedEvidence(log) };
  t.like(await askEverywhere(t, files, question), YES);
  t.like(await askEverywhere(t, { ...files, 'ca.crt': ca.certificate, 'ca.crl': crl() }, question), IN_DOUBT);
});

test('a revocation sends no token back while its record may be unpublished, unless the token is from the future', async (t) => {
  const { ca, unit, log, crl } = await makeWorld(t, true);
  const files = { 'tsa.evidence': await publishedEvidence(log), 'ca.crt': ca.certificate };
  const now = posixSeconds(log.cluster.now as never, 37);
  const askAbout = async (at: number, list: Uint8Array) =>
    askEverywhere(
      t,
      { ...files, 'a.pdf': await invoiceOf(unit, at), 'ca.crl': list },
      { now, genesis: log.genesisFile },
    );
  const ofToday = await askAbout(now, crl());
  t.like(ofToday, { answer: 'inDoubt', next: 'wait', exitCode: 6 });
  t.not(ofToday.askAgainAt, null);
  t.like(await askAbout(now + DAY_S, crl()), IN_DOUBT);
  t.like(await askAbout(now, crl({ reason: 'superseded' })), IN_DOUBT, 'no record would help');
});

test('the warning about a stolen key begins with the earliest date, and says if the token is younger', async (t) => {
  const { ca, unit, log, invoice, stampedAt, crl, ask } = await makeWorld(t, true);
  const uses = { units: [log.device], node: null, retired: null };
  log.order({ command: 'compromiseKey', spki: unit.fields.spki, since: null, uses, reason: 'stolen' });
  const files = { 'tsa.doubts': await log.doubtsFile(), 'ca.crt': ca.certificate };
  const warningWith = async (list: Uint8Array) =>
    (await ask(invoice, { ...files, 'ca.crl': list })).warnings[0]?.text ?? '';
  t.regex(await warningWith(crl({ at: stampedAt - 1 })), /revoked as of .*younger.*reported stolen/);
  t.regex(await warningWith(crl()), /^(?!.*younger).*revoked as of .*reported stolen/);
});

test("a certificate of the same key revokes an audited unit only with a valid path to the reader's roots", async (t) => {
  const { ca, unit, invoice, stampedAt, current, ask } = await makeWorld(t, false);
  const revokedTwin = (issuer: Holder): Files => {
    const twin = issuer.issueUnit('Twin', { key: unit.key });
    const list = issuer.crl({ ...current, revoked: [{ holder: twin, at: stampedAt }] });
    return { 'issuer.crt': issuer.certificate, 'twin.crt': twin.certificate, 'twin.crl': list };
  };
  t.like(await ask(invoice, revokedTwin(ca.issue('Other CA')), ca), IN_DOUBT);
  t.like(await ask(invoice, revokedTwin(ca.issue('Ended CA', { until: stampedAt - 1 })), ca), YES);
  t.like(await ask(invoice, revokedTwin(ca)), YES);
});

test('a recorded token needs no CRL, even if one was to be fetched', async (t) => {
  const server = await startCaServer(t);
  const { invoice, proof, question } = await makeWorld(t, true, [
    `crlDistributionPoints=URI:${server.address}/ca.crl`,
  ]);
  const flags = ['--fetch-crls', '--allow-private-addresses'];
  t.is((await checkFiles(t, { 'a.pdf': invoice, 'a.pdf.proof': proof }, question, flags)).code, 0);
  t.deepEqual(server.requests, ['GET /ca.crl']);
});
