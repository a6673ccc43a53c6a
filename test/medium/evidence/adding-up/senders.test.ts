/**
 * Tests hand-written attempts of a document's sender or of a web server to mislead `taactl check` and `Verifier` with chosen files.
 * ./subsets.test.ts and ./fields.test.ts try all subsets of files and all changed fields.
 */

import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { mock } from 'node:test';
import test, { type ExecutionContext } from 'ava';
import { nodeVerifier } from '#base/crypto.js';
import { DAY, HOUR, MINUTE, NS_PER_MS, taiNs } from '#base/time/types.js';
import { decodeEvidenceFile, encodeEvidenceFile, verifyEvidenceFile } from '#evidence/coverage/file.js';
import { MAX_CERTIFICATE_BYTES } from '#evidence/moment/units.js';
import { MAX_SIGNATURES } from '#verifier/documents/limits.js';
import { Verifier } from '#verifier/index.js';
import {
  INVOICE,
  newUnit,
  proofOf,
  ServedTsa,
  stampAt,
  withCompressedKey,
} from '../../../support/answers/adding-up/served-tsa.js';
import { zipOf } from '../../../support/verifier/documents/zip.js';
import { excerptIn } from '../../../support/answers/evidence.js';
import { directoryFor } from '../../../support/directory-for.js';
import { evidenceFileOf, publishedEvidence } from '../../../support/evidence/coverage.js';
import { taactl } from '../../../support/taactl/run.js';
import { MemoryFolder } from '../../../support/verifier/entry/memory-folder.js';

type Files = Readonly<Record<string, Uint8Array>>;

/** A reader with one cache, who runs `taactl check` on the date of the first TAA. */
function readerOf(t: ExecutionContext, ...taas: readonly ServedTsa[]) {
  const root = directoryFor(t);
  const put = (name: string, bytes: Uint8Array): string => {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), bytes);
    return join(root, name);
  };
  const trust = taas.flatMap(({ genesisFile }, i) => ['--genesis', put(`trust/${i}`, genesisFile)]);
  let checks = 0;
  return async (token: Uint8Array | null, files: Files, ...flags: readonly string[]) => {
    const folder = `check-${checks++}`;
    for (const [name, bytes] of Object.entries({
      invoice: INVOICE,
      ...(token && { 'invoice.tsr': token }),
      ...files,
    }))
      put(`${folder}/${name}`, bytes);
    const now = mock.method(Date, 'now', () => (taas[0] as ServedTsa).date.getTime());
    const args = ['check', join(root, folder), ...trust, ...flags, '-o', 'json'];
    const ran = await taactl(args, { XDG_CACHE_HOME: join(root, 'cache') }).finally(() => now.mock.restore());
    const { documents } = ran.json() as { documents: readonly Record<string, unknown>[] };
    const invoice = documents.find(({ file }) => String(file).endsWith('invoice'));
    const lines = documents.map(({ file }) => file);
    return { code: ran.code, lines, ...invoice } as Record<string, unknown>;
  };
}

function twoTaas(): readonly [ServedTsa, ServedTsa] {
  const a = new ServedTsa().join();
  return [a, new ServedTsa(a.unit).join()];
}

test.serial("a bracket of an earlier moment does not hide a serving TAA's doubt", async (t) => {
  const taas = twoTaas();
  const [a, b] = taas;
  for (const taa of taas) taa.audits(2);
  const earlier = a.stamp();
  for (const taa of taas) taa.audits(8);
  const token = a.stamp();
  const time = a.now;
  for (const taa of taas) taa.audits(3);
  a.doubtAround(time);
  const files = {
    'a.evidence': await publishedEvidence(a),
    'b.evidence': await publishedEvidence(b),
    'invoice.proof': proofOf(token, await a.filesFor(earlier)),
  };
  t.like(await readerOf(t, a, b)(token, files), { answer: 'inDoubt', code: 6 });
});

test.serial('a certificate that is added to an evidence file does not hide a theft', async (t) => {
  const former = new ServedTsa().join();
  former.audits(2);
  const forged = former.stamp();
  former.audits(2);
  const present = new ServedTsa(former.unit);
  present.wait(HOUR);
  present.join().audits(2);
  present.reportTheft();
  const genuine = await publishedEvidence(present);
  const certificates = [withCompressedKey(former.unit.certificate)];
  const files = {
    'added.evidence': encodeEvidenceFile({ ...decodeEvidenceFile(genuine), days: [], certificates }),
    'former.evidence': await publishedEvidence(former),
    'present.evidence': genuine,
  };
  t.like(await readerOf(t, present, former)(forged, files), { answer: 'inDoubt', code: 6 });
});

test('an opened evidence file holds nothing of the certificates that no statement names', async (t) => {
  const tsa = new ServedTsa().join();
  tsa.audits(2);
  const genuine = await publishedEvidence(tsa);
  const { certificates, days, ...rest } = decodeEvidenceFile(genuine);
  const padding = Array.from({ length: 100 }, () => new Uint8Array(MAX_CERTIFICATE_BYTES));
  const padded = { ...rest, days: [...days, ...days], certificates: [...padding, ...certificates] };
  const open = (file: Uint8Array) => verifyEvidenceFile(file, tsa.trust, nodeVerifier);
  t.like(open(genuine), { ok: true });
  const opened = open(encodeEvidenceFile(padded));
  t.deepEqual(opened, open(genuine));
  const buffers = opened.ok ? opened.file.certificates.map(({ buffer }) => buffer.byteLength) : [];
  t.deepEqual(
    buffers,
    certificates.map(({ length }) => length),
  );
});

test.serial(
  'a fresh token of a unit that no statement names yet is told to wait, and stays in every period',
  async (t) => {
    const tsa = new ServedTsa().join();
    tsa.audits(2);
    const token = tsa.stamp();
    const check = readerOf(t, tsa);
    const files = { 'tsa.evidence': await evidenceFileOf(tsa) };
    t.like(await check(token, files), { answer: 'notShown', next: 'wait', code: 6 });
    t.like(await check(token, files, '--until', '2001'), { answer: 'notShown', code: 6 });
  },
);

test.serial(
  "another TSA's bracket leaves a self-made stamp without evidence, and in the report",
  async (t) => {
    const tsa = new ServedTsa().join();
    tsa.audits(2);
    const genuine = tsa.stamp();
    tsa.audits(2);
    const [bracket] = (await tsa.filesFor(genuine)) as [Uint8Array];
    const forged = stampAt(newUnit('Self-made TSA'), 1_585_700_000n * 10n ** 9n);
    const check = readerOf(t, tsa);
    for (const files of [{ 'other.bracket': bracket }, { 'invoice.proof': proofOf(forged, [bracket]) }])
      t.like(await check(forged, files, '--since', '2021'), { answer: 'noEvidence', code: 6 });
  },
);

test.serial('a bracket from after a recovery gives no No without the doubts', async (t) => {
  const tsa = new ServedTsa().join();
  tsa.audits(3);
  const restore = tsa.backup();
  tsa.audits(10);
  const token = tsa.stamp();
  tsa.audits(2);
  restore();
  tsa.recover(HOUR);
  tsa.audits(3);
  const files = await tsa.filesFor(token);
  const check = readerOf(t, tsa);
  t.like(await check(token, { 'invoice.proof': proofOf(token, files) }), { answer: 'inDoubt' });
  const withoutDoubts = files.flatMap((file) => excerptIn(file)?.encode({}) ?? []);
  const result = await check(token, { 'invoice.proof': proofOf(token, withoutDoubts) });
  t.like(result, { answer: 'notShown', next: 'fetchEvidence' });
  t.true((result['reasonCodes'] as string[]).includes('RECOVERY_UNEXPLAINED'));
});

test.serial('a stop after a recovery keeps its No beside complete doubts', async (t) => {
  const tsa = new ServedTsa().join();
  tsa.audits(2);
  tsa.recover(HOUR);
  tsa.audits(2);
  tsa.stop();
  tsa.wait(MINUTE);
  const token = tsa.stamp();
  tsa.wait(MINUTE);
  tsa.release();
  tsa.audits(2);
  t.like(await readerOf(t, tsa)(token, { 'invoice.proof': proofOf(token, await tsa.filesFor(token)) }), {
    answer: 'no',
  });
});

for (const isRecorded of [false, true])
  test.serial(
    `a server with evidence of a month ago ${isRecorded ? 'leaves a recorded token its Yes' : 'gives a token without a record fetchEvidence'}`,
    async (t) => {
      const stale = new ServedTsa().join();
      const current = new ServedTsa(stale.unit).join(isRecorded);
      const taas = [current, stale];
      for (const taa of taas) taa.audits(2);
      const token = stale.stamp();
      if (isRecorded) current.recordTokens([token]);
      for (const taa of taas) taa.audits(2);
      const old = new MemoryFolder(stale.genesisFile).publish({ tsa: await publishedEvidence(stale) });
      current.wait(30n * DAY);
      const fresh = new MemoryFolder(current.genesisFile).publish({ tsa: await publishedEvidence(current) });
      const proof = proofOf(token, await current.filesFor(token));
      const next = isRecorded ? 'none' : 'fetchEvidence';

      const flags = ['--evidence', await old.serve(t), '--evidence', await fresh.serve(t)];
      const result = await readerOf(t, ...taas)(token, { 'invoice.proof': proof }, ...flags);
      t.like(result, { answer: 'yes', next, code: isRecorded ? 0 : 6 });
      // A cache on the way must not hide that the evidence itself is old.
      old.headers = { age: '7200' };
      const verifier = await Verifier.open({
        taas: [
          { fingerprint: stale.fingerprint, read: old.read },
          { fingerprint: current.fingerprint, read: fresh.read },
        ],
      });
      t.like(await verifier.checkDocument({ name: 'invoice', bytes: INVOICE, token, proof }, current.date), {
        next,
      });
    },
  );

test.serial(
  'an open doubt in the cache ends with the recovery that has lost its file, and the reason names the cache',
  async (t) => {
    const tsa = new ServedTsa().join();
    const wrong = 700n * NS_PER_MS;
    tsa.audits(2);
    const first = tsa.stamp();
    tsa.audits(2);
    await publishedEvidence(tsa);
    tsa.audits(3);
    const doubtedAt = tsa.now - MINUTE;
    const doubted = tsa.stamp(doubtedAt);
    tsa.audits(1, wrong);
    tsa.sendReport({
      report: 'tokenFault',
      at: tsa.now,
      from: taiNs(tsa.now - MINUTE),
      until: tsa.now,
      offset: wrong,
    });
    const restore = tsa.backup();
    tsa.audits(1, wrong);
    tsa.doubtAround(doubtedAt);
    const folder = new MemoryFolder(tsa.genesisFile).publish({ tsa: await evidenceFileOf(tsa) });
    const flags = ['--evidence', await folder.serve(t)];
    const check = readerOf(t, tsa);
    t.like(await check(first, {}, ...flags), { code: 0 });

    restore();
    tsa.recover(HOUR);
    tsa.audits(3);
    tsa.wait(20n * DAY);
    tsa.audits(3);
    const later = tsa.stamp();
    tsa.audits(3);
    folder.publish({ tsa: await publishedEvidence(tsa) });
    t.like(await check(later, {}, ...flags), { answer: 'yes', code: 0 });
    const lost = await check(doubted, {}, ...flags);
    t.like(lost, { answer: 'inDoubt' });
    t.regex(String(lost['reason']), /stands in an earlier list, in .*cache/);
  },
);

test.serial("a theft that a recovery has lost counts against the key's next host", async (t) => {
  const former = new ServedTsa().join();
  former.audits(2);
  const restore = former.backup();
  former.reportTheft();
  const report = await former.doubtsFile();
  restore();
  former.recover(HOUR);
  former.units([newUnit('Next TSA').certificate]);
  const next = new ServedTsa(former.unit, former).join();
  next.wait(HOUR);
  next.audits(2);
  const token = next.stamp();
  next.audits(2);
  const files = { 'next.evidence': await publishedEvidence(next) };
  const check = readerOf(t, next);
  t.like(await check(token, files), { answer: 'yes' });
  t.like(await check(token, { ...files, 'kept.doubts': report }), { answer: 'inDoubt', code: 6 });
});

test.serial(
  'a later stamp of the same bytes takes no document out of the period of its first stamp',
  async (t) => {
    const tsa = new ServedTsa().join();
    const ofUnknownTsa = stampAt(newUnit('Unknown TSA'), 1_585_700_000n * 10n ** 9n);
    const notShown = tsa.stamp(1_585_700_000n * 10n ** 9n);
    tsa.audits(2);
    const later = tsa.stamp();
    tsa.audits(2);
    const sent = { 'tsa.evidence': await publishedEvidence(tsa), 'sender/later.tsr': later };
    const check = readerOf(t, tsa);
    t.like(await check(ofUnknownTsa, sent, '--until', '2020'), { answer: 'yes' });
    t.like(await check(null, { ...sent, 'tokens/invoice.tsr': notShown }, '--until', '2020'), {
      answer: 'yes',
    });
  },
);

test.serial(
  "a thief's ZIP file takes no Yes from a document whose token lies in a folder of tokens",
  async (t) => {
    const tsa = new ServedTsa().join(true);
    tsa.audits(2);
    const token = tsa.stamp();
    tsa.recordTokens([token]);
    tsa.audits(2);
    const forged = tsa.stamp();
    tsa.audits(2);
    tsa.reportTheft();
    const files = {
      'tsa.evidence': await publishedEvidence(tsa),
      'tokens/invoice.tsr': token,
      'tokens/invoice.proof': proofOf(token, await tsa.filesFor(token)),
      'sent.zip': zipOf([['forged.tsr', forged]]),
    };
    t.like(await readerOf(t, tsa)(null, files), { answer: 'yes' });
  },
);

test.serial('a flood of self-made stamps takes no Yes from a token in a folder of tokens', async (t) => {
  const tsa = new ServedTsa().join();
  tsa.audits(2);
  const token = tsa.stamp();
  tsa.audits(2);
  const unit = newUnit('Self-made TSA');
  const flood = Array.from({ length: MAX_SIGNATURES }, (_, i) => stampAt(unit, tsa.now + BigInt(i) * MINUTE));
  const files = {
    'tsa.evidence': await publishedEvidence(tsa),
    'tokens/invoice.tsr': token,
    'sent.zip': zipOf(flood.map((stamp, i) => [`${i}.tsr`, stamp])),
  };
  t.like(await readerOf(t, tsa)(null, files), { answer: 'yes' });
});

const EDITED = Buffer.from('an edited invoice');

/** What the reader has of March 2020, and what a sender adds. `stamp` gives a later token with a Yes. */
const laterStamps: readonly {
  move: string;
  line: string;
  files: (early: Uint8Array, stamp: (bytes: Uint8Array) => Uint8Array) => Files;
}[] = [
  {
    move: 'a copy that takes the token',
    line: 'docs/invoice',
    files: (early, stamp) => ({
      'docs/invoice': INVOICE,
      'tokens/invoice.tsr': early,
      'acme/copy': INVOICE,
      'tokens/new/a.tsr': stamp(INVOICE),
    }),
  },
  {
    move: 'a copy beside the token',
    line: 'docs/invoice',
    files: (early, stamp) => ({
      'docs/invoice': INVOICE,
      'tokens/invoice.tsr': early,
      'tokens/invoice': INVOICE,
      'sender/x.tsr': stamp(INVOICE),
    }),
  },
  {
    move: 'the original and a stamp of the edited document',
    line: 'docs/a.txt',
    files: (early, stamp) => ({
      'docs/a.txt': EDITED,
      'docs/tokens/a.txt.tsr': early,
      'sender/original': INVOICE,
      'sender/x.tsr': stamp(EDITED),
    }),
  },
  {
    move: 'a stamp of the edited document',
    line: 'docs/a.txt',
    files: (early, stamp) => ({ 'docs/a.txt': EDITED, 'docs/a.tsr': early, 'sender/x.tsr': stamp(EDITED) }),
  },
  {
    move: 'a stamp of the ZIP file',
    line: 'docs.zip',
    files: (early, stamp) => {
      const zip = zipOf([['invoice', INVOICE]]);
      return { 'docs.zip': zip, 'tokens/invoice.tsr': early, 'sender/x.tsr': stamp(zip) };
    },
  },
];

for (const { move, line, files } of laterStamps)
  test.serial(`${move} takes no document out of the period of its token`, async (t) => {
    const tsa = new ServedTsa().join();
    const early = tsa.stamp(1_585_000_000n * 10n ** 9n);
    tsa.audits(2);
    const given = files(early, (bytes) => stampAt(tsa.unit, tsa.now, bytes));
    tsa.audits(2);
    const all = {
      ...given,
      invoice: Buffer.from('another document'),
      'tsa.evidence': await publishedEvidence(tsa),
    };
    const { lines } = await readerOf(t, tsa)(null, all, '--until', '2020');
    t.true((lines as string[]).some((file) => file.endsWith(line)));
  });

test.serial('neither an added token nor a flood of later ones changes the date of a document', async (t) => {
  const tsa = new ServedTsa().join();
  tsa.audits(2);
  const first = tsa.stamp();
  tsa.audits(2);
  const second = tsa.stamp();
  tsa.audits(2);
  const later = Array.from({ length: MAX_SIGNATURES }, (_, i) => tsa.stamp(tsa.now + BigInt(i) * NS_PER_MS));
  tsa.audits(2);
  const own = { 'tsa.evidence': await publishedEvidence(tsa), 'tokens/invoice.tsr': second };
  const check = readerOf(t, tsa);
  const { answer, time } = await check(null, own);
  t.deepEqual([answer, typeof time], ['yes', 'string']);
  const twin = { twin: INVOICE, 'tokens/twin.tsr': first, 'sender/x.tsr': later[0] as Uint8Array };
  t.like(await check(null, { ...own, ...twin }), { time });
  t.like(await check(null, { ...own, 'sent.zip': zipOf(later.map((one, i) => [`${i}.tsr`, one])) }), {
    time,
  });
});

test.serial(
  'a token of its name in another folder leaves a copy its Yes, and gets a line of its own',
  async (t) => {
    const tsa = new ServedTsa().join();
    tsa.audits(2);
    const twin = { 'old/twin': INVOICE, 'old/tokens/twin.tsr': tsa.stamp() };
    const tokens = [stampAt(tsa.unit, tsa.now, EDITED), stampAt(newUnit('Unknown TSA'), tsa.now)];
    tsa.audits(2);
    const files = { ...twin, 'tsa.evidence': await publishedEvidence(tsa) };
    const check = readerOf(t, tsa);
    t.like(await check(null, files), { answer: 'yes' });
    for (const token of tokens) {
      const checked = await check(null, { ...files, 'tokens/invoice.tsr': token });
      t.like(checked, { answer: 'yes', code: 6 });
      t.true((checked['lines'] as string[]).some((line) => line.endsWith('tokens/invoice.tsr')));
    }
  },
);
