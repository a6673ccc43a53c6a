/** Tests `taactl archive renew`, and the output of `archive verify` about evidence records. */

import { copyFileSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import {
  dayLabel,
  judgeEvidenceRecord,
  renewEvidenceRecord,
  requireRenewable,
  type ProtectedData,
  type RenewalOptions,
} from '#operations/auditor/archive/evidence.js';
import { exportArchive } from '#operations/auditor/archive/export.js';
import { bytesObject } from '#operations/auditor/archive/inspect.js';
import { renewArchive } from '#operations/auditor/archive/renew.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { bytesOf, hexOf } from '#base/bytes.js';
import { answerTimeStampRequest, rejection } from '#lab/rfc3161/responder.js';
import { startTimeStampServer } from '#lab/rfc3161/server.js';
import { createUnit, type TimeStampingUnit } from '#lab/rfc3161/unit.js';
import { withRenewal } from '#operations/operator/register/renewal.js';
import { encodePem } from '#platform/pki/pem.js';
import { DAY_S, NS_PER_S } from '#base/time/types.js';
import {
  EMPTY_RECORD,
  encodeEvidenceRecord,
  readEvidenceRecord,
  type EvidenceRecord,
} from '#evidence/renewal/evidence-record.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { ArchivedLog, filesIn, verified } from '../../../../support/archive/archived-log.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { isOneSentence, taactl } from '../../../../support/taactl/run.js';
import { answerWithMlDsa, mlDsaSample } from '../../../../support/evidence/ml-dsa.js';

/** A time-stamping service, and the command that renews with it. */
async function service(t: ExecutionContext) {
  const server = await startTimeStampServer();
  t.teardown(() => server.close());
  const roots = join(directoryFor(t), 'roots.pem');
  writeFileSync(roots, encodePem('CERTIFICATE', server.unit.root));
  const trust = ['--tsa-roots', roots];
  const renew = (...args: readonly string[]) =>
    taactl(['archive', 'renew', ...args, '--tsa', server.url, ...trust, '-o', 'json']);
  return { trust, renew, url: server.url, roots };
}

test('an archive keeps its first date through both renewals, an extension and an erasure', async (t) => {
  const { trust, renew } = await service(t);
  const log = new ArchivedLog().audit(1);
  const former = hexOf(log.nameSubscriber('the former name'));
  const path = await log.growTo(100).exported(t);
  const first = (await renew(path, '--hash', 'sha256')).json();
  t.like(first, { evidenceRecords: [{ file: 'exports/100/evidence.ers', renewal: 'initial' }] });
  const [{ provenSince }] = first['evidenceRecords'] as [{ provenSince: string }];
  t.like((await renew(path)).json(), { evidenceRecords: [{ renewal: 'timeStamp' }] });

  log.nameSubscriber('the new name');
  log.tsa.order({ command: 'eraseSubscriber', subscriber: 's-1', reason: 'on request' });
  await exportArchive(path, await log.growTo(300).source());
  t.false(filesIn(path).some((file) => file.includes(former)));
  t.regex((await taactl(['archive', 'verify', path, ...trust])).out, /not time-stamped +records 100 to 299/);
  t.like((await renew(path, '--hash', 'sha512')).json(), {
    evidenceRecords: [{ renewal: 'hashTree' }, { file: 'exports/300/evidence.ers', renewal: 'initial' }],
  });
  const timeStamps = [{ hash: 'sha256' }, { hash: 'sha256' }, { hash: 'sha512' }];
  t.like(await verified(path, ...trust), {
    code: 0,
    nextRenewal: first['nextRenewal'],
    evidenceRecords: [{ provenSince, timeStamps }, { file: 'exports/300/evidence.ers' }],
  });
  t.like(await verified(path), { code: 6, findings: [{ code: 'issuerUnchecked' }] });
  t.like(await renew(path, '--hash', 'sha256'), { code: 2 });

  const older = join(path, 'exports/100/evidence.ers');
  const newer = join(path, 'exports/300/evidence.ers');
  copyFileSync(newer, older);
  t.like(await verified(path, ...trust), {
    code: 4,
    findings: [{ code: 'fileDamaged' }, { code: 'evidenceInvalid', where: 'exports/100/evidence.ers' }],
  });
  rmSync(older);
  await exportArchive(path, await log.growTo(301).source());
  t.like(await verified(path, ...trust), {
    findings: [{ code: 'fileMissing', where: 'exports/100/evidence.ers' }],
  });
  t.like(await renew(path), { code: 4 });
  // The way out that the guide gives.
  for (const name of ['exports/100', 'SHA256SUMS', 'README.txt'])
    rmSync(join(path, name), { recursive: true });
  t.like(await taactl(['archive', 'export', path, '--data-dir', path]), { code: 0 });
  t.like(await verified(path, ...trust), {
    code: 0,
    evidenceRecords: [{ file: 'exports/300/evidence.ers' }],
  });
});

test("the command of the timer's unit time-stamps a new archive, and spends no time-stamp on the next export", async (t) => {
  const { url, roots } = await service(t);
  const log = new ArchivedLog().growTo(10);
  const path = await log.exported(t);
  const unit = readFileSync(join(findPackageRoot(), 'deploy/taad-archive-stamp.service'), 'utf8');
  const values: Readonly<Record<string, string>> = {
    '/var/backups/taad-archive': path,
    '/etc/taad/genesis': join(path, 'genesis'),
    '${TSA_URL}': url,
    '${TSA_ROOTS}': roots,
    '${STAMP_EVERY}': /STAMP_EVERY=(\S+)/.exec(unit)?.[1] ?? '',
  };
  const words = /^ExecStart=.*taactl\.js (.*) \$STAMP_OPTIONS$/m.exec(unit)?.[1]?.split(' ') ?? [];
  const run = () => taactl(words.map((word) => values[word] ?? word));
  t.regex((await run()).out, /^first time-stamp +exports\/10\//);
  await exportArchive(path, await log.growTo(20).source());
  const next = await run();
  t.like(next, { code: 0, err: '' });
  t.regex(next.out, /^not due +1 of the evidence records\nnext renewal +due on 20/);
});

test('a damaged or unfinished archive is not time-stamped', async (t) => {
  const { renew } = await service(t);
  const path = await new ArchivedLog().growTo(10).exported(t);
  writeFileSync(join(path, 'UNFINISHED'), '');
  t.regex((await renew(path)).err, /has not finished/);
  rmSync(join(path, 'UNFINISHED'));
  rmSync(join(path, 'tile/entries/000.p/10'));
  t.regex((await renew(path)).err, /nothing was renewed, because of tile\/entries\/000\.p\/10/);
  t.false(existsSync(join(path, 'exports/10/evidence.ers')));
});

test('the evidence record of a bracket covers its token, and notices a change of either', async (t) => {
  const { trust, renew } = await service(t);
  const directory = directoryFor(t);
  const bracket = join(directory, 'case.bracket');
  const token = join(directory, 'case.tst');
  for (const file of [bracket, token]) writeFileSync(file, file);
  const verify = () => taactl(['archive', 'verify', bracket, '--token', token, ...trust]);
  t.regex((await verify()).err, /there is no evidence record/);
  t.like(await renew(bracket, '--token', token, '--hash', 'sha256'), { code: 0 });
  const forgotten = await renew(bracket, '--hash', 'sha384');
  t.true(isOneSentence(forgotten.err) && forgotten.err.includes('--token'), forgotten.err);
  t.like(await renew(bracket, '--token', token, '--hash', 'sha384'), { code: 0 });
  t.regex((await verify()).out, /^verdict +intact\n[^]*next renewal +due on 20/);
  for (const file of [bracket, token, `${bracket}.ers`]) {
    const bytes = readFileSync(file);
    writeFileSync(file, bytes.subarray(1));
    const { code, out } = await verify();
    t.is(code, 4);
    t.regex(out, new RegExp(`evidenceInvalid: .*${file}`));
    t.like(await renew(bracket, '--token', token), { code: 4 });
    writeFileSync(file, bytes);
  }
});

// ---- years, without a server ---------------------------------------------------------------------------------------

const day = (number: number): number => (21_000 + number) * DAY_S;
const unitFor = (from: number, to: number) =>
  createUnit(`TSA ${from}`, { notBefore: day(from), notAfter: day(to) });
const early = unitFor(0, 400);
const late = unitFor(300, 9_000);
const roots = [early.root, late.root, mlDsaSample('root.crt')];

const dataWith = (record: ProtectedData['record']): ProtectedData => ({
  file: 'case.ers',
  record,
  required: new Map([['case', bytesObject(() => bytesOf('evidence'))]]),
  erasable: new Map(),
});

const answerOf = (unit: TimeStampingUnit, on: number) => (request: Uint8Array) =>
  answerTimeStampRequest(request, unit, BigInt(day(on)) * NS_PER_S);

async function renewed(
  record: EvidenceRecord,
  on: number,
  answer: (request: Uint8Array) => Uint8Array,
  hash?: 'sha256',
) {
  const options: RenewalOptions = {
    roots,
    hash,
    now: day(on),
    request: (der) => Promise.resolve(answer(der)),
  };
  return (await renewEvidenceRecord('case.ers', requireRenewable(dataWith(record), options), options)).record;
}

test('a daily timer stamps a new export every 30 days, and renews an earlier record only when it is due', async (t) => {
  const log = new ArchivedLog().growTo(10);
  const path = await log.exported(t);
  const run = async (on: number, unit = early): Promise<readonly string[]> => {
    const request = (der: Uint8Array) => Promise.resolve(answerOf(unit, on)(der));
    const options = { roots, request, trusted: null, everyS: 30 * DAY_S };
    const { renewed: records } = await renewArchive(path, options, () => day(on));
    return records.map(({ file, kind }) => `${file.split('/')[1]} ${kind}`);
  };
  t.deepEqual(await run(1), ['10 initial']);
  await exportArchive(path, await log.growTo(20).source());
  t.deepEqual(await run(30), []);
  t.deepEqual(await run(31), ['20 initial']);
  // The service's certificate ends on day 400, so both records are due on day 310.
  t.deepEqual(await run(302), []);
  t.deepEqual(await run(303), ['10 timeStamp', '20 timeStamp']);
  t.deepEqual(await run(309), []);
  t.deepEqual(await run(310, late), ['10 timeStamp', '20 timeStamp']);
  t.deepEqual(await run(400, late), []);
  writeFileSync(join(path, 'exports/10/evidence.ers'), 'damaged');
  await t.throwsAsync(run(401, late), { message: /nothing was renewed, because of exports\/10/ });
});

test('a renewal is due before the certificate ends, or after five years, and a late one loses the first date', async (t) => {
  const judged = (record: EvidenceRecord, on: number) => {
    const { verified: found, findings } = judgeEvidenceRecord(dataWith(record), { roots, now: day(on) });
    return [found?.provenSince, found?.due, ...findings.map(({ code }) => code)];
  };
  const first = await renewed(EMPTY_RECORD, 10, answerOf(early, 10));
  t.deepEqual(judged(first, 310), [day(10), day(310)]);
  t.deepEqual(judged(first, 311), [day(10), day(310), 'renewalDue']);
  t.deepEqual(judged(first, 401), [day(10), day(310), 'evidenceExpired']);
  t.deepEqual(judged(await renewed(first, 400, answerOf(late, 400)), 500), [day(10), day(400 + 5 * 365)]);
  t.deepEqual(judged(await renewed(first, 401, answerOf(late, 401)), 500), [
    day(401),
    day(401 + 5 * 365),
    'renewalLapsed',
  ]);
});

test('a record keeps its first date when an ML-DSA service renews it, and a wrong ML-DSA signature is refused', async (t) => {
  const first = await renewed(EMPTY_RECORD, 10, answerOf(early, 10));
  const answer = (request: Uint8Array, changes = {}): Uint8Array =>
    answerWithMlDsa('87', request, BigInt(day(300)) * NS_PER_S, changes);
  const record = await renewed(first, 300, answer);
  t.like(judgeEvidenceRecord(dataWith(record), { roots, now: day(1_000) }), {
    verified: { provenSince: day(10), last: { name: 'ML-DSA-87 TSA' } },
    findings: { length: 0 },
  });
  await t.throwsAsync(
    renewed(first, 300, (request) => answer(request, { sign: () => new Uint8Array(4_627) })),
    { message: /its signature is wrong/ },
  );
});

test('an answer with another imprint, an expired certificate or garbage is refused', async (t) => {
  const other = encodeTimeStampRequest({
    hash: 'sha512',
    digest: new Uint8Array(64),
    nonce: 1n,
    wantsCertificate: true,
  });
  let replayed: Uint8Array | null = null;
  const replaying = (request: Uint8Array) => (replayed ??= answerOf(late, 500)(request));
  await renewed(EMPTY_RECORD, 500, replaying);
  const answers: readonly (readonly [RegExp, (request: Uint8Array) => Uint8Array])[] = [
    [/another imprint/, () => answerOf(late, 500)(other)],
    [/another nonce/, replaying],
    [/had expired on/, answerOf(early, 500)],
    [/not certified by any of the given roots/, answerOf(unitFor(300, 9_000), 500)],
    [/signature is wrong/, answerOf({ ...late, key: early.key }, 500)],
    [/not for time-stamping|signature is wrong/, answerOf({ ...late, certificate: late.root }, 500)],
    [new RegExp(`dated ${dayLabel(day(502))}`), answerOf(late, 502)],
    [/rejected the request \(timeNotAvailable/, () => rejection('timeNotAvailable', 'later')],
    [/not a time-stamp response/, () => bytesOf('<html>Maintenance</html>')],
    [/not a time-stamp response/, (request) => answerOf(late, 500)(request).subarray(0, -9)],
  ];
  for (const [message, answer] of answers)
    await t.throwsAsync(renewed(EMPTY_RECORD, 500, answer), { code: 'TIME_STAMP_REFUSED', message });
});

test('a record from which a time-stamp or a chain was taken, or in which one was exchanged, is invalid', async (t) => {
  const start = () => renewed(EMPTY_RECORD, 10, answerOf(early, 10), 'sha256');
  const twice = await renewed(await start(), 20, answerOf(early, 20));
  const options = {
    roots,
    hash: 'sha512',
    now: day(350),
    request: (der: Uint8Array) => Promise.resolve(answerOf(late, 350)(der)),
  } as const;
  const { record } = await renewEvidenceRecord(
    'case.ers',
    requireRenewable(dataWith(twice), options),
    options,
  );
  const [old, renewal] = record.chains;
  const [one, two] = old?.stamps ?? [];
  const [foreign] = (await start()).chains[0]?.stamps ?? [];
  if (!old || !renewal || !one || !two || !foreign) throw new Error('the record lacks a time-stamp');
  const faultOf = (chains: EvidenceRecord['chains']) =>
    judgeEvidenceRecord(dataWith(readEvidenceRecord(encodeEvidenceRecord({ ...record, chains }))), options)
      .findings[0]?.detail ?? '';
  t.is(faultOf([old, renewal]), '');
  t.regex(faultOf([renewal]), /does not cover case/);
  t.regex(faultOf([{ ...old, stamps: [one] }, renewal]), /does not cover case/);
  t.regex(faultOf([{ ...old, stamps: [foreign, two] }]), /time-stamp 2 does not cover the one before/);
  t.regex(faultOf([renewal, old]), /does not cover case/);
  const bytes = encodeEvidenceRecord(record);
  for (let length = 0; length < bytes.length; length += 97)
    t.like(readEvidenceRecord(bytes.subarray(0, length)), { cause: 'damaged' });
});

test('an entry of the register that several archives share is due with the earliest of them', (t) => {
  const first = withRenewal('Kept in the safe.', 'tokyo', 21_100);
  const second = withRenewal(first.note, 'osaka', 21_200);
  t.is(second.due, 21_100);
  t.deepEqual(withRenewal(second.note, 'tokyo', 21_300), {
    note: 'Kept in the safe.\nRenew the evidence records of osaka by 2028-01-17.\nRenew the evidence records of tokyo by 2028-04-26.',
    due: 21_200,
  });
});
