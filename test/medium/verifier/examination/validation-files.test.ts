/** Tests that a file of certificates or CRLs is read whole, or is refused or gets a line, and that none costs more than its limit. */

import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { ExecutionContext } from 'ava';
import { bytesOf, concat } from '#base/bytes.js';
import { integer, sequence } from '#base/der.js';
import { taiFromDate } from '#base/time/leap-table.js';
import { DAY_S } from '#base/time/types.js';
import { examineValidationFile, MAX_ITEMS, MAX_OF_ZIP } from '#evidence/validity/containers.js';
import { MAX_CRL_BYTES } from '#evidence/validity/crl.js';
import { Verifier } from '#verifier/index.js';
import { withFields } from '../../../support/answers/adding-up/der-fields.js';
import { directoryFor } from '../../../support/directory-for.js';
import { date, Holder, inPem, lazily } from '../../../support/evidence/openssl-ca.js';
import { opensslTest as test } from '../../../support/openssl.js';
import { taactl } from '../../../support/taactl/run.js';
import { onDate } from '../../../support/today.js';
import { stampedText } from '../../../support/verifier/audited-unit.js';
import { zipOf } from '../../../support/verifier/documents/zip.js';
import { askEverywhere, checkFiles, type Files } from '../../../support/verifier/validity.js';

const STAMPED = date('2024-03-01');
const NOW = date('2024-06-01');
const CURRENT = { from: NOW - DAY_S, until: NOW + DAY_S };

const world = lazily(() => {
  const root = new Holder('Root');
  const unit = root.issueUnit('Unit');
  const clean = root.crl(CURRENT);
  const revoking = root.crl({ ...CURRENT, revoked: [{ holder: unit, at: CURRENT.from }] });
  const cleanText = inPem('X509 CRL', clean);
  const revokingText = inPem('X509 CRL', revoking);
  const inUtf16 = (text: string): Buffer => Buffer.from(`\ufeff${text}`, 'utf16le');
  return {
    root,
    unit,
    clean,
    revoking,
    files: { ...stampedText(unit, STAMPED), 'clean.crl': clean },
    question: { now: NOW, roots: root.certificate },
    /** Each holds the revocation. */
    whole: {
      'DER with a line end': concat([revoking, bytesOf('\r\n')]),
      'two in DER': concat([clean, revoking]),
      'two in PEM': bytesOf(cleanText + revokingText),
      'two in UTF-16': inUtf16(cleanText + revokingText),
      'two with byte order marks': bytesOf(`\ufeff${cleanText}\ufeff${revokingText}`),
    },
    /** Each has lost the revocation. */
    damaged: {
      'cut PEM': bytesOf((cleanText + revokingText).slice(0, -100)),
      'cut PEM before a whole block': bytesOf(revokingText.slice(0, -100) + cleanText),
      'PEM without a line': bytesOf(cleanText + revokingText.replace(/\n.*\n/, '\n')),
      'cut DER': concat([clean, revoking.subarray(0, -1)]),
      'UTF-16 after UTF-8': concat([bytesOf(cleanText), inUtf16(revokingText)]),
      'UTF-8 after UTF-16': concat([inUtf16(cleanText), bytesOf(revokingText)]),
      'DER after PEM': concat([bytesOf(cleanText), revoking]),
      'PEM after DER': concat([clean, bytesOf(revokingText)]),
    },
  };
});

/** Writes the files into a new folder. @returns that folder */
function write(t: ExecutionContext, files: Files): string {
  const folder = directoryFor(t);
  for (const [name, bytes] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), bytes);
  }
  return folder;
}

async function answersTo(t: ExecutionContext, others: Files, flags: readonly string[] = []) {
  const { files, question } = world();
  const ran = await checkFiles(t, { ...files, ...others }, question, [...flags, '-o', 'json']);
  return Object.fromEntries(ran.documents().map(({ file, answer }) => [file, answer]));
}

test('a revocation counts in each ordinary form of a file, loose or named', async (t) => {
  for (const [form, file] of Object.entries(world().whole)) {
    t.deepEqual(await answersTo(t, { 'x.crl': file }), { 'a.txt': 'inDoubt' }, form);
    const named = join(write(t, { lists: file }), 'lists');
    t.deepEqual(await answersTo(t, {}, ['--evidence', named]), { 'a.txt': 'inDoubt' }, form);
  }
});

test('a damaged file that the reader names is refused with its name, by the command and by a Verifier', async (t) => {
  const { root, files, question, damaged } = world();
  for (const [form, file] of Object.entries(damaged)) {
    const named = join(write(t, { 'lists.pem': file }), 'lists.pem');
    for (const flag of ['--evidence', '--roots']) {
      const { code, err } = await checkFiles(t, files, question, [flag, named]);
      t.is(code, 2, form);
      t.regex(err, /lists\.pem: .*cut off/, form);
    }
    const verifier = new Verifier({ roots: [root.certificate] });
    t.like(verifier.addEvidence(file), { ok: false, code: 'EVIDENCE_UNREADABLE' }, form);
    t.throws(() => new Verifier({ roots: [root.certificate, file] }), { message: /^roots\[1\]: .*cut off/ });
  }
});

test('a loose CRL that cannot be read gets the line Unreadable, and what can be read of it counts', async (t) => {
  const { files, question, damaged, whole } = world();
  for (const [form, file] of Object.entries({ ...damaged, empty: bytesOf(''), page: bytesOf('<html>') }))
    t.deepEqual(await answersTo(t, { 'x.crl': file }), { 'a.txt': 'valid', 'x.crl': 'unreadable' }, form);
  const withRest = concat([whole['two in PEM'], damaged['cut PEM']]);
  t.like(await askEverywhere(t, { ...files, 'x.crl': withRest, '._x.crl': bytesOf('macOS') }, question), {
    answers: { 'a.txt': 'inDoubt', 'x.crl': 'unreadable', '._x.crl': undefined },
    exitCode: 6,
  });
});

test('a CRL beyond the limit gets its line also beside a named document, and is refused if it is named', async (t) => {
  const { root, files } = world();
  const large = Buffer.alloc(MAX_CRL_BYTES + 1);
  const folder = write(t, {
    ...files,
    'large.crl': large,
    'tls.crt': bytesOf('cut'),
    roots: root.certificate,
  });
  const words = ['check', join(folder, 'a.txt'), '--roots', join(folder, 'roots'), '-o', 'json'];
  const run = (...more: string[]) => onDate(taiFromDate(1000 * NOW), () => taactl([...words, ...more]));
  const beside = await run();
  t.is(beside.code, 6);
  t.deepEqual(beside.json()['documentTotals'], { valid: 1, unreadable: 1 });
  const named = await run('--evidence', join(folder, 'large.crl'));
  t.is(named.code, 2);
  t.regex(named.err, /large\.crl.*50 MB/);
});

test('--evidence takes a folder of CRLs under any names, and refuses it for one damaged CRL', async (t) => {
  const { files, question, revoking, damaged } = world();
  const kept = { 'README.txt': bytesOf('our CRLs'), '2024/9d66eef0.r0': revoking };
  t.deepEqual(await answersTo(t, {}, ['--evidence', write(t, kept)]), { 'a.txt': 'inDoubt' });
  const withDamaged = write(t, { ...kept, 'b.crl': damaged['cut DER'] });
  const { code, err } = await checkFiles(t, files, question, ['--evidence', withDamaged]);
  t.is(code, 2);
  t.regex(err, /b\.crl/);
});

test('each certificate of a file of roots is a root, unless a file rejects it for time-stamping', async (t) => {
  const { root, unit, files } = world();
  const other = new Holder('Other root');
  const marked = (...marks: string[]): string =>
    execFileSync('openssl', ['x509', '-trustout', ...marks], { input: root.pem, encoding: 'utf8' });
  const answerUnder = async (roots: string | Uint8Array) =>
    (await askEverywhere(t, files, { now: NOW, roots: Buffer.from(roots) })).answer;
  t.is(await answerUnder(concat([other.certificate, root.certificate])), 'valid');
  t.is(await answerUnder(marked('-addtrust', 'serverAuth', '-addreject', 'emailProtection')), 'valid');
  t.is(
    await answerUnder(other.pem + marked('-addtrust', 'serverAuth', '-addreject', 'timeStamping')),
    'noEvidence',
  );
  const rejected = marked('-addreject', 'anyExtendedKeyUsage');
  t.is(await answerUnder(other.pem + root.pem + rejected), 'noEvidence');
  t.throws(() => new Verifier({ roots: [bytesOf(rejected)] }), { message: /rejected/ });
  const token = unit.stamp(STAMPED, undefined, [unit, root]);
  for (const file of [token, bytesOf(inPem('PKCS7', token))])
    t.throws(() => new Verifier({ roots: [file] }), { message: /no file of certificates/ });
});

/** Copies of the CA's certificate with other serial numbers. */
const namesakes = (first: number, count: number): readonly Uint8Array[] =>
  Array.from({ length: count }, (_, i) => withFields(world().root.certificate, [0, 1], integer(first + i)));

test('nothing is read of a file with more items than the limit, whatever the items are', (t) => {
  const { clean } = world();
  const forms = {
    'empty blocks': (count: number) => bytesOf('-----BEGIN X509 CRL-----MAA=-----END\n'.repeat(count)),
    'CRLs in one block': (count: number) =>
      bytesOf(inPem('X509 CRL', sequence(...Array.from({ length: count }, () => clean)))),
    'certificates in DER': (count: number) => concat(namesakes(1, count)),
  };
  for (const [form, make] of Object.entries(forms)) {
    t.is(examineValidationFile(make(10), 10).count, 10, form);
    t.like(
      examineValidationFile(make(11), 10),
      { count: 0, fault: { code: 'TOO_MUCH_VALIDATION_DATA' } },
      form,
    );
  }
});

test("what exceeds the limit of a file or a ZIP file gets a line, and changes no document's answer", async (t) => {
  const fitting = MAX_OF_ZIP.items / MAX_ITEMS;
  const bundles = Array.from(
    { length: fitting + 1 },
    (_, n) => [`${n}.crt`, concat(namesakes(n * MAX_ITEMS + 1, MAX_ITEMS))] as const,
  );
  const copies = bundles.map(([name]) => [name, bundles[0]?.[1] as Uint8Array] as const);
  const files = {
    'many.crt': concat(namesakes(1, MAX_ITEMS + 1)),
    'many.zip': zipOf(bundles),
    'same.zip': zipOf(copies),
    'padded.zip': zipOf([['ca.crt', Buffer.alloc(MAX_OF_ZIP.bytes + 1, ' ')]]),
  };
  t.deepEqual(await answersTo(t, files), {
    'a.txt': 'valid',
    'many.crt': 'unreadable',
    'padded.zip/ca.crt': 'unreadable',
    [`many.zip/${fitting}.crt`]: 'unreadable',
  });
});
