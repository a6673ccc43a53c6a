/** Checks our comparison of PDF revisions against the pages that MuPDF and Poppler render. MuPDF, Poppler and qpdf also write the test files. */

import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { bytesSource } from '#verifier/documents/source.js';
import { outcomes } from '#verifier/documents/outcomes.js';
import { findHiddenStamps } from '#verifier/documents/pdf/hidden-stamps.js';
import type { LaterRevisions } from '#verifier/documents/pdf/revisions.js';
import { Random } from '../../../support/clock/random.js';
import { directoryFor } from '../../../support/directory-for.js';
import { testWith } from '../../../support/test-with.js';
import { askOn, recordOf, sample } from '../../../support/verifier/documents/documents.js';
import {
  compared,
  contract,
  Draft,
  edits,
  type Edit,
} from '../../../support/verifier/documents/pdf-edits.js';
import { handlers, protect } from '../../../support/verifier/documents/pdf-protection.js';
import {
  fillStamp,
  newPdf,
  xrefFormats,
  type RevisionOptions,
} from '../../../support/verifier/documents/pdf-updates.js';

/** Runs a command on `in.pdf`, and returns the file `result`. */
function written(cwd: string, pdf: Uint8Array, command: string, result = 'out.pdf'): Buffer {
  const [program = '', ...words] = command.split(' ');
  writeFileSync(join(cwd, 'in.pdf'), pdf);
  execFileSync(program, words, { cwd, stdio: 'pipe' });
  return readFileSync(join(cwd, result));
}

function editedByMuPdf(cwd: string, pdf: Uint8Array, script: string): Buffer {
  writeFileSync(
    join(cwd, 'edit.js'),
    `var d = new PDFDocument("in.pdf"); ${script}; d.save("in.pdf", "incremental");`,
  );
  return written(cwd, pdf, 'mutool run edit.js', 'in.pdf');
}

function pictures(cwd: string, pdf: Uint8Array): string {
  writeFileSync(join(cwd, 'in.pdf'), pdf);
  // A large /UserUnit would give more output than spawnSync keeps.
  return ['mutool draw -q -N -r 50 -w 400 -h 400 -F pgm -o - in.pdf', 'pdftoppm -r 50 -gray -cropbox in.pdf']
    .map((command) => command.split(' '))
    .map(([program = '', ...words]) =>
      createHash('sha256')
        .update(spawnSync(program, words, { cwd }).stdout)
        .digest('hex'),
    )
    .join();
}

const KEYS =
  'AP AS Annots BS Border Contents DA DR DSS F FT Ff Kids MK Metadata OC Parent Rect Resources Rotate Subtype UserUnit V XObject'.split(
    ' ',
  );
const VALUES = [
  '0',
  '2',
  '90',
  'null',
  'true',
  '/Sig',
  '/Widget',
  '(/F1 30 Tf)',
  '[0 0 90 90]',
  '<< /N 10 0 R >>',
  '<< /W 30 /BG [0] >>',
];

/** An edit that knows nothing of the rules. */
function editBlindly(draft: Draft, random: Random): void {
  const anyNumber = (): number => 1 + random.below(Object.keys(draft.objects).length);
  const number = anyNumber();
  const reference = `${anyNumber()} 0 R`;
  const parts = draft.objects[number]?.match(/\/\w+ (\d+ 0 R|\/?\w+|\[.*?\]|\(.*?\)|<<[^<]*?>>)/g);
  const value = random.chance(0.3) ? reference : random.pick(VALUES);
  if (parts == null || random.chance(0.5)) return draft.extend(number, random.pick(KEYS), value);
  const part = random.pick(parts);
  draft.replace(number, part, random.chance(0.5) ? '' : part.replace(/ .*/, ` ${value}`));
}

/** Moves one side of the pages by 0.0000001 to 9, so mostly by more than rounding. */
function moveSide(draft: Draft, random: Random): void {
  const distance = random.pick([1, -1]) * (1 + random.below(9)) * 10 ** -random.below(8);
  draft.replace(2, /(?<=MediaBox \[\S+ \S+ )\S+/, (200 + distance).toFixed(10));
}

const otherEdits = [edits.visibleSignature, edits.changed, edits.cannotTell].flatMap((named) =>
  Object.values(named),
);
const KINDS = ['honest', 'edited', 'edited', 'blind', 'blind', 'prepared', 'moved'] as const;

/** A stamped PDF, and the same with later revisions. Half of them are protected, and half of them end with a fresh stamp. */
async function randomRevisions(seed: number) {
  const random = new Random(seed);
  const kind = KINDS[seed % KINDS.length];
  const protection = random.chance(0.5) ? protect(random.pick(Object.values(handlers)), { seed }) : undefined;
  const options = (): RevisionOptions => ({ format: random.pick(xrefFormats), protection });
  const original = new Draft();
  for (let i = 0; kind === 'prepared' && i < 3; i++) editBlindly(original, random);
  original.prepareStamp();
  const stamped = await fillStamp(newPdf(original.objects, options()), askOn(1));
  const draft = new Draft(original.objects);
  let file = stamped;
  for (let left = 1 + random.below(3); left > 0; left--) {
    for (const edit of Object.values(edits.unchanged)) if (random.chance(0.2)) edit(draft);
    if (kind === 'edited' && left === 1) random.pick(otherEdits)(draft);
    if (kind === 'blind') editBlindly(draft, random);
    if (kind === 'moved') moveSide(draft, random);
    file = draft.saveOnto(file, options());
  }
  const hasFreshStamp = random.chance(0.5);
  if (hasFreshStamp) {
    draft.prepareStamp();
    file = await fillStamp(draft.saveOnto(file, options()), askOn(2));
  } else if (kind === 'blind' && random.chance(0.6))
    file.write(random.pick(' \n%01.'.split('')), stamped.length + random.below(file.length - stamped.length));
  return { kind, stamped, file, hasFreshStamp, isProtected: protection !== undefined };
}

const SEEDS = Number(process.env['TAA_PDF_SEEDS'] ?? 300);

testWith('mutool', 'pdftoppm')(
  'a PDF that counts as unchanged after random revisions draws the same pictures',
  async (t) => {
    const cwd = directoryFor(t);
    const original = pictures(cwd, newPdf(contract));
    const counts = { honest: 0, notHonest: 0, protected: 0, underFreshStamp: 0, drawnDifferently: 0 };
    for (let seed = 1; seed <= SEEDS; seed++) {
      const { kind, stamped, file, hasFreshStamp, isProtected } = await randomRevisions(seed);
      const { verdict } = await compared(stamped, file);
      const { documents } = await recordOf({ 'a.pdf': file });
      // A visible signature draws on the page, so the document is then unchanged only since the fresh stamp.
      const isYes = verdict === 'unchanged' || (verdict === 'visibleSignature' && hasFreshStamp);
      if (kind === 'honest') t.is(verdict, 'unchanged', `seed ${seed}`);
      if (kind !== 'blind' || !isYes) t.is(documents[0]?.answer === 'yes', isYes, `seed ${seed}`);
      if (verdict === 'unchanged') {
        t.is(pictures(cwd, file), kind === 'prepared' ? pictures(cwd, stamped) : original, `seed ${seed}`);
        counts[kind === 'honest' ? 'honest' : 'notHonest']++;
        counts.protected += Number(isProtected);
      } else if (
        kind === 'edited' &&
        hasFreshStamp &&
        counts.drawnDifferently < 10 &&
        pictures(cwd, file) !== original
      )
        counts.drawnDifferently++;
      counts.underFreshStamp += Number(verdict === 'changed' && hasFreshStamp);
    }
    t.log(counts);
    t.true(Object.values(counts).every((count) => count >= 10));
  },
);

testWith('mutool', 'qpdf')(
  'revisions that MuPDF appends are judged in each layout that qpdf writes',
  async (t) => {
    const cwd = directoryFor(t);
    const scripts = [
      ['unchanged', 'd.getTrailer().Root.DSS = d.addObject({ Certs: [d.addStream("certificate")] })'],
      ['changed', 'd.findPage(0).Contents.writeStream("0 0 99 99 re f")'],
      ['changed', 'd.loadPage(1).createAnnotation("Square")'],
      ['changed', 'd.deletePage(1)'],
    ] as const;
    for (const layout of [
      '--qdf',
      '--object-streams=generate',
      '--linearize',
      '--linearize --object-streams=generate',
    ]) {
      const first = written(cwd, newPdf(contract), `qpdf ${layout} in.pdf out.pdf`);
      for (const [verdict, script] of scripts) {
        const result = await compared(first, editedByMuPdf(cwd, first, script));
        t.is(result.verdict, verdict, `${layout}: ${script}: ${JSON.stringify(result)}`);
      }
    }
  },
);

const qpdfEncrypts = (words: string): string => `qpdf --allow-weak-crypto ${words} in.pdf out.pdf`;

testWith('mutool', 'qpdf')(
  'revisions that MuPDF appends are judged under each encryption that qpdf and MuPDF write',
  async (t) => {
    const cwd = directoryFor(t);
    const scripts = [
      // Both objects are encrypted anew, and the string moves into an object of its own.
      [
        'unchanged',
        'var p = d.findPage(0); p.Annots[0].V = d.addObject(p.Annots[0].V); p.Contents.writeRawStream(p.Contents.readRawStream())',
      ],
      ['changed', 'd.findPage(0).Annots[0].V = d.newString("South")'],
      [
        'changed',
        'var s = d.findPage(0).Contents, data = s.readRawStream(); data[30] ^= 1; s.writeRawStream(data)',
      ],
    ] as const;
    // The two spaces after --encrypt enclose the empty password.
    for (const command of [
      qpdfEncrypts('--encrypt  owner 40 --modify=n --'),
      qpdfEncrypts('--encrypt  owner 128 -- --object-streams=generate'),
      qpdfEncrypts('--encrypt  owner 128 --force-V4 --cleartext-metadata --'),
      qpdfEncrypts('--encrypt  owner 128 --use-aes=y -- --linearize --object-streams=generate'),
      qpdfEncrypts('--encrypt  owner 256 --force-R5 --'),
      qpdfEncrypts('--encrypt  owner 256 --modify=none --cleartext-metadata -- --object-streams=generate'),
      ...['rc4-40', 'rc4-128', 'aes-128', 'aes-256'].map(
        (cipher) => `mutool clean -E ${cipher} -O owner in.pdf out.pdf`,
      ),
    ]) {
      const first = written(cwd, newPdf(contract), command);
      for (const [verdict, script] of scripts) {
        const result = await compared(first, editedByMuPdf(cwd, first, script));
        t.is(result.verdict, verdict, `${command}: ${script}: ${JSON.stringify(result)}`);
      }
    }
  },
);

testWith('pdfsig', 'certutil')(
  'a signature by Poppler leaves a stamped PDF unchanged, and an attachment changes it',
  async (t) => {
    const cwd = directoryFor(t);
    const stamped = sample('stamped.pdf');
    written(cwd, stamped, 'certutil -N -d . --empty-password', 'in.pdf');
    written(cwd, stamped, 'certutil -S -d . -x -n signer -s CN=signer.example -t u,u,u -z in.pdf', 'in.pdf');
    const sign = 'pdfsig -nssdir . -no-ocsp -add-signature -nick signer in.pdf out.pdf';
    const signed = written(cwd, stamped, sign);
    t.deepEqual(await compared(stamped, signed), { verdict: 'unchanged', additions: ['signature'] });
    const signedAfter = (edit: Edit): Promise<LaterRevisions> => {
      const draft = new Draft();
      edit(draft);
      const first = newPdf(draft.objects);
      return compared(first, written(cwd, first, sign));
    };
    t.like(await signedAfter((d) => d.extend(3, 'MediaBox', '[0 0 595.303937007874 841.889763779528]')), {
      verdict: 'unchanged',
    });
    t.like(await signedAfter((d) => d.replace(6, /\/DR .*/, '/DR 8 0 R >>')), { verdict: 'cannotTell' });
    t.like(
      await compared(stamped, written(cwd, stamped, 'pdfattach in.pdf out.pdf attached.pdf', 'attached.pdf')),
      { verdict: 'changed' },
    );
  },
);

testWith('qpdf')('a stamp that qpdf has compressed, attached or encrypted is not overlooked', async (t) => {
  const cwd = directoryFor(t);
  const hidden = (words: string): ReturnType<typeof findHiddenStamps> =>
    findHiddenStamps(bytesSource(written(cwd, sample('stamped.pdf'), `qpdf ${words} out.pdf`)));
  t.is((await hidden('--object-streams=generate in.pdf')).signatures.length, 1);
  t.like(await hidden('--empty --add-attachment in.pdf --'), { unopened: outcomes.attachmentNotOpened });
  t.like(await hidden('--object-streams=generate --encrypt a b 256 -- in.pdf'), {
    unopened: outcomes.pdfNotOpened,
  });
  t.is((await hidden('--object-streams=generate --encrypt  b 256 -- in.pdf')).signatures.length, 1);
});
