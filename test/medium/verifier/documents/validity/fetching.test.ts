/** Tests which addresses `--fetch-crls` and `fetchCrl` ask, and what follows if one fails. OpenSSL acts as the CA. */

import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ExecutionContext } from 'ava';
import { DAY_S } from '#base/time/types.js';
import { Verifier } from '#verifier/index.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { startCaServer } from '../../../../support/evidence/ca-server.js';
import { redated } from '../../../../support/evidence/ocsp-dates.js';
import { AUTHORITY, date, Holder, UNIT } from '../../../../support/evidence/openssl-ca.js';
import { opensslTest as test } from '../../../../support/openssl.js';
import { auditUnit, stampedText } from '../../../../support/verifier/audited-unit.js';
import { withStamp } from '../../../../support/verifier/documents/pdf-updates.js';
import {
  checkFiles,
  invoiceOf,
  tsaOf,
  withStore,
  type Files,
  type Question,
} from '../../../../support/verifier/validity.js';

const STAMPED = date('2024-03-01');
const NOW = date('2024-06-01');
const CURRENT = { from: NOW - DAY_S, until: NOW + DAY_S };
const HOLD = 'holdInstruction,holdInstructionReject';

async function startCa(t: ExecutionContext) {
  const server = await startCaServer(t);
  const crlAt = (path: string): string => `crlDistributionPoints=URI:${server.address}${path}`;
  const accessAt = (method: string, path: string): string =>
    `authorityInfoAccess=${method};URI:${server.address}${path}`;
  /** @returns what `check --fetch-crls` says about the first document, and the paths that it has asked for */
  async function check(files: Files, question: Question, flags: readonly string[] = [], environment = {}) {
    server.requests.length = 0;
    const words = ['--fetch-crls', '--allow-private-addresses', '-o', 'json', ...flags];
    const ran = await checkFiles(t, files, question, words, environment);
    const asked = server.requests.map((request) => request.replace('GET ', ''));
    return { ...ran.documents()[0], exitCode: ran.code, note: ran.json()['note'] as string, asked };
  }
  return { files: server.files, requests: server.requests, crlAt, accessAt, check };
}

/** The unit's certificate names its CRL and its issuer. */
async function auditedWorld(t: ExecutionContext, until?: number) {
  const web = await startCa(t);
  const root = new Holder('Root');
  const ca = root.issue('CA');
  const extensions = [...UNIT, web.crlAt('/ca.crl'), web.accessAt('caIssuers', '/ca.crt')];
  const unit = ca.issueUnit('Unit', { extensions, ...(until !== undefined && { until }) });
  const taa = await auditUnit(unit);
  const { now, genesis, evidence, stampedAt } = taa;
  const check = (carried: Holder[], others: Files = {}, flags: readonly string[] = []) =>
    web.check(
      { ...stampedText(unit, stampedAt, carried), 'tsa.evidence': evidence, ...others },
      { now, genesis },
      flags,
    );
  return { web, root, ca, unit, ...taa, check };
}

test('a thief who leaves certificates out of his token still meets the revocation of an audited unit', async (t) => {
  const { web, ca, unit, theft, check } = await auditedWorld(t);
  web.files.set('/ca.crl', ca.crl(theft)).set('/ca.crt', ca.certificate);
  for (const carried of [[unit, ca], [unit], []])
    t.like(await check(carried), { answer: 'inDoubt', exitCode: 6, asked: ['/ca.crt', '/ca.crl'] });
  web.files.delete('/ca.crt');
  const unverified = await check([]);
  t.like(unverified, { answer: 'yes', next: 'review', exitCode: 6 });
  t.regex(unverified.warnings?.[0]?.text ?? '', /"\W?CA\W?".*\/ca\.crt/);
});

test('a fetched CRL that does not list an audited unit leaves its Yes, also without the certificate of the CA', async (t) => {
  const { web, ca, current, check } = await auditedWorld(t);
  web.files.set('/ca.crl', ca.crl(current));
  const unjudged = await check([]);
  t.like(unjudged, { answer: 'yes', next: 'none', exitCode: 0, warnings: [], revocationKnownAt: null });
  t.regex(unjudged.note, /revoked/);
  web.files.set('/ca.crt', ca.certificate);
  const cleared = await check([]);
  t.like(cleared, { answer: 'yes', exitCode: 0 });
  t.notRegex(cleared.note, /revoked/);
});

test('a Yes without a record says to fetch again while no current CRL of its CA can be had', async (t) => {
  const { web, ca, unit, current, now, check } = await auditedWorld(t);
  const unfetched = {
    answer: 'yes',
    next: 'fetchEvidence',
    exitCode: 6,
    warnings: [{ code: 'revocationNotFetched' }],
  };
  const sendersCrl = { 'clean.crl': ca.crl(current) };
  const failed = await check([unit, ca], sendersCrl);
  t.like(failed, unfetched);
  t.true(failed.reasonCodes?.includes('CRL_NOT_FETCHED'));
  t.regex(failed.note, /revoked/);
  web.files.set('/ca.crl', ca.crl({ from: now - 9 * DAY_S, until: now - 1 }));
  t.like(await check([]), unfetched, 'an ended CRL');
  web.files.set('/ca.crl', new Holder('CA').crl(current)).set('/ca.crt', ca.certificate);
  const forged = await check([]);
  t.like(forged, unfetched);
  t.true(forged.reasonCodes?.includes('CRL_NOT_USABLE'));
  const own = join(directoryFor(t), 'ca.crl');
  writeFileSync(own, ca.crl(current));
  t.like(await check([], {}, ['--evidence', own]), { answer: 'yes', exitCode: 0 }, "the reader's own CRL");
});

test('the CRL of an ended certificate is asked for, and may be gone', async (t) => {
  const { stampedAt } = await auditUnit(new Holder('CA').issueUnit('Unit'));
  const { web, ca, unit, theft, check } = await auditedWorld(t, stampedAt + DAY_S);
  t.like(await check([unit, ca]), { answer: 'yes', next: 'none', exitCode: 0 });
  web.files.set('/ca.crl', ca.crl(theft));
  t.like(await check([unit, ca]), { answer: 'inDoubt' });
});

test("a backdated stamp of an ended certificate loses its date by today's CRL", async (t) => {
  const web = await startCa(t);
  const root = new Holder('Root');
  const revokedAt = STAMPED + 10 * DAY_S;
  const stolen = root.issueUnit('Stolen', {
    extensions: [...UNIT, web.crlAt('/root.crl')],
    until: NOW - DAY_S,
  });
  const lastClean = root.crl({ from: revokedAt - DAY_S, until: revokedAt + 6 * DAY_S });
  const forged = withStore(await invoiceOf(stolen, date('2022-01-01')), lastClean);
  const files = {
    'a.pdf': await withStamp(forged, tsaOf(root.issueUnit('Honest'), revokedAt + DAY_S)),
    'a.crl': root.crl(CURRENT),
  };
  const question = { now: NOW, roots: root.certificate };
  t.regex((await web.check(files, question)).time ?? '', /^2022/);
  web.files.set('/root.crl', root.crl({ ...CURRENT, revoked: [{ holder: stolen, at: revokedAt }] }));
  t.regex((await web.check(files, question)).time ?? '', /^2024-03-12/);
});

test('a Verifier asks only about certificates with a valid path, which may start from the registered one', async (t) => {
  const { web, root, ca, unit, theft, evidence, genesis, fingerprint, now, stampedAt } =
    await auditedWorld(t);
  web.files.set('/ca.crl', ca.crl(theft)).set('/ca.crt', ca.certificate);
  const { 'a.txt': bytes, 'a.txt.tsr': token } = stampedText(unit, stampedAt, []);
  const answerUnder = (...roots: Holder[]) => {
    const verifier = new Verifier({
      genesis,
      fingerprint,
      roots: roots.map((one) => one.certificate),
      fetchCrl: fetch,
    });
    verifier.addEvidence(evidence);
    return verifier.checkDocument({ name: 'a.txt', bytes: bytes as Uint8Array, token }, new Date(1000 * now));
  };
  const withoutPath = await answerUnder(root);
  t.like(withoutPath, { answer: 'yes', next: 'fetchEvidence' });
  t.true(withoutPath.reasonCodes.includes('CRL_NOT_ASKED'));
  t.deepEqual(web.requests, []);
  t.like(await answerUnder(root, ca), { answer: 'inDoubt' });
  t.deepEqual(web.requests, ['GET /ca.crl']);
});

test('a Verifier remembers a revocation that it has fetched', async (t) => {
  const root = new Holder('Root');
  const unit = root.issueUnit('Unit', {
    extensions: [...UNIT, 'crlDistributionPoints=URI:http://ca.invalid/1.crl'],
  });
  const served = [root.crl({ ...CURRENT, revoked: [{ holder: unit, at: STAMPED }] }), root.crl(CURRENT)];
  const verifier = new Verifier({ roots: [root.certificate], fetchCrl: () => served.shift() ?? null });
  const document = { name: 'a.pdf', bytes: await invoiceOf(unit, STAMPED) };
  while (served.length > 0)
    t.is((await verifier.checkDocument(document, new Date(1000 * NOW))).answer, 'inDoubt');
});

test('no address is asked of a certificate without a valid path for time-stamping', async (t) => {
  const web = await startCa(t);
  const root = new Holder('Root');
  const naming = [web.crlAt('/x.crl'), web.accessAt('caIssuers', '/x.crt')];
  const forWeb = root.issue('Web CA', {
    extensions: [...AUTHORITY, 'extendedKeyUsage=serverAuth', ...naming],
  });
  const honest = root.issueUnit('Unit');
  const units = [forWeb, root.issue('Absent CA'), new Holder('Root')].map((issuer) =>
    issuer.issueUnit('Unit', { extensions: [...UNIT, ...naming] }),
  );
  const mail = root.issue('Mail', {
    key: honest.key,
    extensions: ['extendedKeyUsage=emailProtection', ...naming],
  });
  const files = Object.assign(
    {},
    ...[...units, honest].map((unit, i) => stampedText(unit, STAMPED, [unit, forWeb, mail], `${i}.txt`)),
  ) as Files;
  t.deepEqual((await web.check(files, { now: NOW, roots: root.certificate })).asked, []);
});

test('the CRL of a root about another certificate among the roots is fetched', async (t) => {
  const web = await startCa(t);
  const root = new Holder('Root');
  const ca = root.issue('CA', { extensions: [...AUTHORITY, web.crlAt('/root.crl')] });
  const unit = ca.issueUnit('Unit', { extensions: [...UNIT, web.crlAt('/ca.crl')] });
  web.files.set('/ca.crl', ca.crl(CURRENT));
  web.files.set(
    '/root.crl',
    root.crl({ ...CURRENT, revoked: [{ holder: ca, at: STAMPED, reason: 'CACompromise' }] }),
  );
  const said = await web.check(stampedText(unit, STAMPED), {
    now: NOW,
    roots: Buffer.from(root.pem + ca.pem),
  });
  t.like(said, { answer: 'inDoubt', reasonCodes: ['CERTIFICATE_REVOKED'] });
});

test('one cleared path is enough, but a compromise on another path counts', async (t) => {
  const web = await startCa(t);
  const oldRoot = new Holder('Old root');
  const root = new Holder('Root');
  const cross = oldRoot.issue('Root', { extensions: [...AUTHORITY, web.crlAt('/old.crl')], key: root.key });
  const unit = root.issueUnit('Unit', { extensions: [...UNIT, web.crlAt('/root.crl')] });
  web.files.set('/root.crl', root.crl(CURRENT));
  const files = stampedText(unit, STAMPED, [unit, cross]);
  const question = { now: NOW, roots: Buffer.from(root.pem + oldRoot.pem) };
  t.like(await web.check(files, question), { answer: 'valid', exitCode: 0 });
  const revoked = [{ holder: cross, at: STAMPED, reason: 'CACompromise' }];
  web.files.set('/old.crl', oldRoot.crl({ ...CURRENT, revoked }));
  t.like(await web.check(files, question), { answer: 'inDoubt' });
});

/** The path of the request that OpenSSL would send by GET. */
function ocspPathOf(t: ExecutionContext, issuer: Holder, holder: Holder): string {
  const cwd = directoryFor(t);
  writeFileSync(join(cwd, 'issuer'), issuer.pem);
  writeFileSync(join(cwd, 'holder'), holder.pem);
  execFileSync('openssl', 'ocsp -issuer issuer -cert holder -no_nonce -reqout request'.split(' '), { cwd });
  return `/ocsp/${encodeURIComponent(readFileSync(join(cwd, 'request'), 'base64'))}`;
}

test('the OCSP responder is asked if there is no HTTP address of a CRL, or if that address fails', async (t) => {
  const web = await startCa(t);
  const root = new Holder('Root');
  const question = { now: NOW, roots: root.certificate };
  const askAbout = (crl: readonly string[], status?: { at: number }) => {
    const unit = root.issueUnit('Unit', { extensions: [...UNIT, web.accessAt('OCSP', '/ocsp'), ...crl] });
    web.files.set(ocspPathOf(t, root, unit), redated(root.ocsp(unit, status), root, CURRENT));
    return web.check(stampedText(unit, STAMPED), question);
  };
  t.like(await askAbout([]), { answer: 'valid', exitCode: 0 });
  t.like(await askAbout([], { at: STAMPED }), { answer: 'inDoubt' });
  t.like(await askAbout(['crlDistributionPoints=URI:ldap://ca.invalid/crl']), { answer: 'valid' });
  t.like(await askAbout([web.crlAt('/root.crl')]), { answer: 'valid', asked: ['/root.crl'] });
  web.files.set('/root.crl', root.crl(CURRENT));
  t.deepEqual((await askAbout([web.crlAt('/root.crl')])).asked, ['/root.crl']);
});

test("a TSA's own certificate among the roots gets the certificate of its CA from its address", async (t) => {
  const web = await startCa(t);
  const root = new Holder('Root');
  const unit = root.issueUnit('Unit', {
    extensions: [...UNIT, web.crlAt('/root.crl'), web.accessAt('caIssuers', '/root.crt')],
  });
  web.files.set('/root.crl', root.crl(CURRENT));
  const check = () => web.check(stampedText(unit, STAMPED), { now: NOW, roots: unit.certificate });
  t.like(await check(), { answer: 'notShown', reasonCodes: ['CHECK_WITH_CA_FILES', 'ISSUER_MISSING'] });
  web.files.set('/root.crt', root.certificate);
  t.like(await check(), { answer: 'valid' });
});

test('the cache keeps a verified revocation against any later download, and only a hold ends', async (t) => {
  const web = await startCa(t);
  const root = new Holder('Root');
  const environment = { HOME: directoryFor(t) };
  /** Each CRL is served for one check. */
  async function answersAfter(...lists: readonly ((holder: Holder) => Uint8Array)[]) {
    const unit = root.issueUnit('Unit', { extensions: [...UNIT, web.crlAt('/root.crl')] });
    const answers: unknown[] = [];
    for (const list of lists) {
      web.files.set('/root.crl', list(unit));
      answers.push(
        (await web.check(stampedText(unit, STAMPED), { now: NOW, roots: root.certificate }, [], environment))
          .answer,
      );
    }
    return answers;
  }
  const listing =
    (reason: string, at: number, from = CURRENT.from, signer = root) =>
    (holder: Holder) =>
      signer.crl({ ...CURRENT, from, revoked: [{ holder, at, reason }] });
  const older = () => root.crl({ ...CURRENT, from: NOW - 3 * DAY_S });
  const newer = () => root.crl({ ...CURRENT, from: NOW });
  const stolen = listing('keyCompromise', CURRENT.from);
  const retired = listing('superseded', CURRENT.from, NOW);
  t.deepEqual(await answersAfter(stolen, older, retired, newer), [
    'inDoubt',
    'inDoubt',
    'inDoubt',
    'inDoubt',
  ]);
  t.deepEqual(await answersAfter(listing(HOLD, STAMPED), older, newer), ['inDoubt', 'inDoubt', 'valid']);
  const forged = listing('keyCompromise', STAMPED, NOW, new Holder('Root'));
  t.deepEqual(await answersAfter(forged, older), ['notShown', 'valid']);
});
