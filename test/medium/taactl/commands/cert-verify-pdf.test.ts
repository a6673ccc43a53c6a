/** Tests `taactl cert verify` and verify.html when they are given the PDF of an audit certificate. */

import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { hexOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { taiNs } from '#base/time/types.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { receiptFromLog } from '#operations/auditor/evidence/receipt.js';
import { printCertificate } from '#operations/auditor/printed-certificate.js';
import { bytesSource } from '#verifier/documents/source.js';
import { type VerifyOutcome, type VerifyRequest } from '#verifier/pages/outcome.js';
import { answerNamed } from '../../../support/verifier/pages/named-taas.js';
import { findPrintedCertificate, readGivenFile } from '#verifier/pages/given-files.js';
import { presentAnswer } from '#verifier/pages/outcome-messages.js';
import { runTaactl } from '../../../../cmd/taactl/program.js';
import { directoryFor } from '../../../support/directory-for.js';
import { AuditedDevice } from '../../../support/evidence/audited-device.js';
import { audited, thefts } from '../../../support/evidence/stories/answer-stories.js';
import { pagesOf, testWithPoppler } from '../../../support/reporting/printed-certificates.js';
import { isOneSentence, type Ran } from '../../../support/taactl/run.js';
import { taactlOnFirstDay as taactl } from '../../../support/today.js';
import {
  contractWith,
  PRINTED_FINGERPRINT,
  stamped,
} from '../../../support/verifier/documents/attachments.js';
import { replaced, sample, tokenOver, type Files } from '../../../support/verifier/documents/documents.js';
import { stream } from '../../../support/verifier/documents/pdf-updates.js';

/** A new TAA's certificate, printed before and after the key of its TSA is reported stolen. */
async function printedStory() {
  const tsa = audited(new AuditedDevice());
  const genesis = tsa.genesisFile;
  const receipt = await receiptFromLog(tsa.log(), tsa.device, 1);
  const clean = await tsa.doubtsFile();
  thefts.deviceKey(tsa);
  const stolen = await tsa.doubtsFile();
  const print = async (doubts: readonly Uint8Array[], language: 'en' | 'ja' = 'en'): Promise<Uint8Array> => {
    const names = { taa: null, subscriber: null, tsa: null, origin: 'typed' } as const;
    return (await printCertificate({ genesis, receipt, doubts, present: 'justFetched' }, names, language))
      .pdf;
  };
  const fingerprint = hexOf(verifyGenesis(genesis, nodeVerifier).hash);
  return { genesis, fingerprint, receipt, clean, stolen, print, sheet: await print([clean]) };
}

type Story = Awaited<ReturnType<typeof printedStory>>;

let made: Promise<readonly [Story, Story]> | undefined;

/** The reader's TAA, and that of a forger. They are made once, when the first test needs them. */
async function stories() {
  made ??= Promise.all([printedStory(), printedStory()]);
  const [own, forged] = await made;
  return { own, forged, genesis: own.genesis, fingerprint: own.fingerprint, sheet: own.sheet };
}

/** Runs `cert verify` in a folder with these files. A word or a variable that names one of the files becomes its path. */
function verify(
  t: ExecutionContext,
  files: Files,
  words: string,
  variables: Readonly<Record<string, string>> = {},
): Promise<Ran> {
  const directory = directoryFor(t, 'taa-verify-pdf-');
  for (const [name, bytes] of Object.entries(files)) writeFileSync(join(directory, name), bytes);
  const placed = (word: string): string => (word in files ? join(directory, word) : word);
  const environment = Object.fromEntries(
    Object.entries(variables).map(([name, value]) => [name, placed(value)]),
  );
  return taactl(['cert', 'verify', ...words.split(' ').map(placed)], environment);
}

/** What the script of the page does with chosen files. */
async function onPage(given: Files, settings: Partial<VerifyRequest> = {}): Promise<VerifyOutcome> {
  const files = await Promise.all(
    Object.entries(given).map(([name, bytes]) =>
      readGivenFile({ name, open: () => Promise.resolve(bytesSource(bytes)) }),
    ),
  );
  const printed = await findPrintedCertificate(files);
  return answerNamed({ files, printed, at: '', ...settings }, taiNs(0n));
}

const NO_STAMP = /The PDF contains no time-stamp/;

const yesOnPage = { is: 'attachedCertificate', judged: { answer: 'yes' } };

test.serial(
  'a printed certificate gets the answer of its files, under the genesis or its fingerprint',
  async (t) => {
    const { own, forged, genesis, fingerprint, sheet } = await stories();
    const files = {
      'sheet.pdf': sheet,
      genesis,
      other: forged.genesis,
      'a.receipt': own.receipt,
      'a.doubts': own.clean,
    };
    const { summary, ...ofFiles } = (await verify(t, files, 'a.receipt --genesis genesis -o json')).json();
    t.is(ofFiles['answer'], 'yes');
    const fileHash = createHash('sha256').update(genesis).digest('hex');
    const typed = [fingerprint, fingerprint.toUpperCase().replace(/..(?!$)/g, '$&:'), fileHash];
    const runs = [
      await verify(t, files, 'sheet.pdf --genesis genesis -o json'),
      await verify(t, files, 'sheet.pdf -o json', { TAACTL_GENESIS: 'genesis' }),
      await verify(t, files, `sheet.pdf --genesis-hash ${fingerprint} -o json`, { TAACTL_GENESIS: 'other' }),
    ];
    for (const published of typed) {
      runs.push(await verify(t, files, `sheet.pdf --genesis-hash ${published} -o json`));
      t.like(await onPage({ 'sheet.pdf': sheet }, { published }), yesOnPage);
    }
    for (const { code, json } of runs) {
      t.is(code, 0);
      t.not(json()['summary'], summary, 'only the sentence differs');
      t.like(json(), {
        ...ofFiles,
        usedEvidence: { length: 1 },
        attachedTo: { isStamped: false, isTextChecked: false },
      });
    }
    t.like(await onPage({ 'sheet.pdf': sheet, genesis }), yesOnPage);
    t.like(
      await onPage({ 'sheet.pdf': sheet }, { builtIn: { genesis: [forged.genesis, genesis] } }),
      yesOnPage,
    );
  },
);

test.serial('both verifiers take a certificate that release 0.13.0 printed', async (t) => {
  const files = { 'old.pdf': sample('printed-certificate.pdf') };
  const { json } = await verify(t, files, `old.pdf --genesis-hash ${PRINTED_FINGERPRINT} -o json`);
  t.like(json(), { answer: 'yes', trustedGenesis: PRINTED_FINGERPRINT });
  t.like(await onPage(files, { published: PRINTED_FINGERPRINT }), yesOnPage);
});

test.serial('the attached genesis counts for nothing by itself', async (t) => {
  const { forged, genesis, fingerprint } = await stories();
  const pdf = { 'sheet.pdf': forged.sheet };
  const alone = await verify(t, pdf, 'sheet.pdf');
  t.deepEqual([alone.code, alone.out, alone.err.includes('--genesis-hash')], [2, '', true]);
  t.false(alone.err.includes(forged.fingerprint), 'people would paste it');
  for (const published of ['', ' - '])
    t.deepEqual(await onPage(pdf, { published }), { is: 'lacking', lack: 'fingerprintForPrinted' });
  t.like(await onPage(pdf, { published: 'abc' }), { is: 'lacking', lack: 'readableHash' });
  t.is((await verify(t, pdf, 'sheet.pdf --genesis-hash abc')).code, 2);

  const byHash = await verify(t, pdf, `sheet.pdf --genesis-hash ${fingerprint} -o json`);
  t.deepEqual([byHash.code, byHash.json()['reasons']], [4, ['OTHER_GENESIS']]);
  t.like(await onPage(pdf, { published: fingerprint }), { is: 'refused', codes: ['OTHER_GENESIS'] });

  const byFile = await verify(t, { ...pdf, genesis }, 'sheet.pdf --genesis genesis -o json');
  t.deepEqual([byFile.code, byFile.json()['verified']], [4, false]);
  t.like(await onPage({ ...pdf, genesis }), { is: 'refused', attachedTo: { isStamped: false } });
  t.like(await onPage(pdf, { builtIn: { genesis } }), { is: 'refused', attachedTo: { isStamped: false } });
});

test.serial('--genesis-hash also checks a genesis file', async (t) => {
  const { own, forged, genesis, fingerprint, sheet } = await stories();
  const files = { 'sheet.pdf': sheet, 'a.receipt': own.receipt, 'a.doubts': own.clean, genesis };
  for (const file of ['sheet.pdf', 'a.receipt']) {
    t.is((await verify(t, files, `${file} --genesis genesis --genesis-hash ${fingerprint}`)).code, 0);
    t.is((await verify(t, files, `${file} --genesis genesis --genesis-hash ${forged.fingerprint}`)).code, 4);
  }
});

test.serial('an attachment is only what its name says, so no genesis gets in as a doubts file', async (t) => {
  const { own, forged, genesis } = await stories();
  const pdf = contractWith({ 'cert-6.receipt': forged.receipt, 'cert-6.doubts': forged.genesis });
  t.like(await onPage({ 'sheet.pdf': pdf }), { is: 'lacking', lack: 'genesis' });
  const damaged = {
    'sheet.pdf': contractWith({ 'cert-6.receipt': own.receipt, 'cert-6.doubts': genesis }),
    genesis,
  };
  t.like(await onPage(damaged), { is: 'refused', codes: ['DOUBTS_UNREADABLE'] });
  t.like((await verify(t, damaged, 'sheet.pdf --genesis genesis -o json')).json(), {
    reasons: ['DOUBTS_UNREADABLE'],
  });
});

test.serial('given doubts files add to the attached one, and never replace it', async (t) => {
  const { own, genesis, sheet } = await stories();
  const cases = [
    [sheet, own.stolen, 'inDoubt'],
    [await own.print([own.stolen]), own.clean, 'inDoubt'],
    [await own.print([]), own.clean, 'yes'],
  ] as const;
  for (const [pdf, doubts, answer] of cases) {
    const files = { 'sheet.pdf': pdf, 'today.doubts': doubts, genesis };
    for (const words of [
      'sheet.pdf today.doubts',
      'today.doubts sheet.pdf',
      'sheet.pdf --doubts today.doubts',
    ])
      t.like((await verify(t, files, `${words} --genesis genesis -o json`)).json(), { answer }, words);
    const beside = { 'sheet.pdf': pdf, 'sheet.doubts': doubts, genesis };
    t.like((await verify(t, beside, 'sheet.pdf --genesis genesis -o json')).json(), { answer });
    t.like(await onPage(files), { judged: { answer } });
  }
  const withDamaged = { 'sheet.pdf': sheet, 'today.doubts': own.stolen.subarray(0, -9), genesis };
  t.like(await onPage(withDamaged), { judged: { answer: 'yes' }, setAside: [{ name: 'today.doubts' }] });
  t.like((await verify(t, withDamaged, 'sheet.pdf today.doubts --genesis genesis -o json')).json(), {
    answer: 'yes',
    refusedEvidence: { length: 1 },
  });
  t.is((await verify(t, withDamaged, 'sheet.pdf --doubts today.doubts --genesis genesis')).code, 2);
});

test.serial(
  'an attached certificate that fails is red, and its verdict says that the text is not checked',
  async (t) => {
    const { own, forged, genesis } = await stories();
    const cases = [
      [own.receipt, own.stolen, /^In doubt: /],
      [forged.receipt, own.clean, /^(Not verified|Altered): /],
    ] as const;
    for (const [receipt, doubts, verdict] of cases) {
      const files = {
        'contract.pdf': contractWith({ 'cert-6.receipt': receipt, 'cert-6.doubts': doubts }),
        genesis,
      };
      const [firstLine = ''] = (await verify(t, files, 'contract.pdf --genesis genesis')).out.split('\n');
      const { tone, title, lead } = presentAnswer(await onPage(files), taiNs(0n));
      t.is(tone, 'bad');
      for (const text of [firstLine, `${title.en} ${lead.en}`]) {
        t.regex(text, verdict);
        t.regex(text, /about the attached certificate only\. The printed text is not checked\./);
        t.regex(text, NO_STAMP);
      }
    }
  },
);

test.serial(
  'a genuine certificate makes no PDF green, and the page asks to compare the printed values',
  async (t) => {
    const { own, genesis, sheet } = await stories();
    const invoice = contractWith({ 'cert-6.receipt': own.receipt, 'cert-6.doubts': own.clean });
    for (const pdf of [sheet, invoice]) {
      const files = { 'a.pdf': pdf, genesis };
      const { tone, title, lead, sections } = presentAnswer(
        await onPage({ 'a.pdf': pdf }, { builtIn: { genesis } }),
        taiNs(0n),
      );
      t.is(tone, 'plain');
      t.false(sections.some(({ lines }) => lines.some((line) => line.tone === 'good')));
      t.regex(title.en, /^Compare the printed values/);
      t.regex(
        lead.en,
        /^The attached certificate no\. 6 is genuine, but .* The printed text is not checked\./,
      );
      t.notRegex(title.en + lead.en + title.ja + lead.ja, /Yes|はい/);
      t.regex(lead.en, NO_STAMP);

      const { code, out } = await verify(t, files, 'a.pdf --genesis genesis');
      const [firstLine = ''] = out.split('\n');
      t.is(code, 0);
      t.regex(
        firstLine,
        /^Yes: the attached certificate no\. 6 is genuine.* The printed text is not checked\./,
      );
      t.regex(firstLine, NO_STAMP);
    }
  },
);

test.serial(
  'on a terminal, a receipt gets a green Yes, and its printed certificate gets no colour',
  async (t) => {
    const { own, genesis, sheet } = await stories();
    const onTerminal: typeof runTaactl = (input, io) =>
      runTaactl(input, { ...io, stdout: { ...io.stdout, isTTY: true } });
    const directory = directoryFor(t);
    const path = (name: string, bytes: Uint8Array): string => {
      writeFileSync(join(directory, name), bytes);
      return join(directory, name);
    };
    const flags = ['--genesis', path('genesis', genesis), '--doubts', path('a.doubts', own.clean)];
    const shown = async (file: string) =>
      (await taactl(['cert', 'verify', file, ...flags], {}, undefined, onTerminal)).out;
    t.true((await shown(path('a.receipt', own.receipt))).startsWith('\x1b[1;32mYes'));
    t.true((await shown(path('a.pdf', sheet))).startsWith('\x1b[1;39mYes'));
  },
);

test.serial('a provisional certificate stays amber on the page, which asks to compare too', async (t) => {
  const { own, genesis } = await stories();
  const { tone, hint, lead } = presentAnswer(
    await onPage({ 'a.pdf': await own.print([]), genesis }),
    taiNs(0n),
  );
  t.is(tone, 'doubt');
  t.regex(hint?.en ?? '', /^Compare the printed values/);
  t.regex(lead.en, /^Provisional: the attached certificate/);
});

test.serial(
  'the box of a genuine certificate still warns of doubts files that contradict each other',
  async (t) => {
    const { genesis, sheet } = await stories();
    const outcome = await onPage({ 'a.pdf': sheet, genesis });
    if (outcome.is !== 'attachedCertificate') throw new Error(outcome.is);
    const contradiction = { device: outcome.judged.device, doubt: 7, earlierLeaf: 8, laterLeaf: 9 };
    const judged = { ...outcome.judged, doubts: { ...outcome.judged.doubts, contradiction } };
    t.regex(presentAnswer({ ...outcome, judged }, taiNs(0n)).lead.en, /contradict each other about doubt 7/);
  },
);

test.serial('both verifiers name the number of pages if there are several', async (t) => {
  const { own, genesis, sheet } = await stories();
  const contract = contractWith({ 'cert-6.receipt': own.receipt, 'cert-6.doubts': own.clean });
  for (const [pdf, pages, sentence] of [
    [sheet, 1, undefined],
    [contract, 2, 'The PDF has 2 pages, and none of them is checked.'],
  ] as const) {
    const files = { 'a.pdf': pdf, genesis };
    const { json } = await verify(t, files, 'a.pdf --genesis genesis -o json');
    t.like(json(), { answer: 'yes', attachedTo: { pages } });
    for (const text of [String(json()['summary']), presentAnswer(await onPage(files), taiNs(0n)).lead.en])
      t.is(/The PDF has \d+ page[^.]*\./.exec(text)?.[0], sentence);
  }
});

test.serial('a Japanese reader is told in Japanese what a printed certificate needs', async (t) => {
  const { own, genesis, sheet } = await stories();
  const files = { 'sheet.pdf': sheet, 'a.receipt': own.receipt, genesis };
  const mistakes = [
    ['sheet.pdf', /--genesis が指定されていません.*--genesis-hash/],
    ['a.receipt', /--genesis が指定されていません。証拠の検証には/],
    ['sheet.pdf --genesis-hash abc', /16 進数 64 桁/],
    ['sheet.pdf --at 2026-12-23T00:06:26Z', /1 回の測定/],
    ['sheet.pdf a.receipt', /証明ファイルだけです/],
  ] as const;
  for (const [words, message] of mistakes) {
    const { code, err } = await verify(t, files, `${words} --language ja`);
    t.is(code, 2);
    t.regex(err, message);
  }
});

testWithPoppler(
  'both verifiers say about doubts what the sheet says, and nothing about the clock since',
  async (t) => {
    const { own, genesis } = await stories();
    const bare = (text: string): string => text.replace(/\s/g, '');
    const files = { 'sheet.pdf': await own.print([own.clean], 'ja'), genesis };
    const { out } = await verify(t, files, 'sheet.pdf --genesis genesis --language ja');
    const onThePage = JSON.stringify(presentAnswer(await onPage(files), taiNs(0n)));
    for (const text of [pagesOf(files['sheet.pdf']).join(''), out, onThePage]) {
      t.regex(bare(text), /時点で、本証明書に対する疑義の登録はありません。/);
      t.notRegex(bare(text), /時計の異常/);
    }
  },
);

testWithPoppler('both verifiers show the values to compare as the sheet prints them', async (t) => {
  const { own, genesis } = await stories();
  const bare = (text: string): string => text.replace(/[\s/:]|ms$/g, '');
  for (const language of ['en', 'ja'] as const) {
    const files = { 'sheet.pdf': await own.print([own.clean], language), genesis };
    const printed = bare(pagesOf(files['sheet.pdf']).join(''));
    const { out } = await verify(t, files, `sheet.pdf --genesis genesis --language ${language}`);
    const [, ...values] = presentAnswer(await onPage(files), taiNs(0n)).sections[0]?.lines ?? [];
    t.true(values.length >= 12);
    for (const { label, text } of values) {
      const row = bare(label[language] + text[language]);
      t.true(bare(out).includes(row), row);
      t.true(printed.includes(row), row);
    }
  }
});

test.serial(
  'the page keeps a PDF a document if it has a stamp inside or beside it, or is not the only one',
  async (t) => {
    const { own, genesis, sheet } = await stories();
    const evidence = { 'cert-6.receipt': own.receipt, 'cert-6.doubts': own.clean };
    const documents = [
      { 'sheet.pdf': await stamped(sheet) },
      { 'sheet.pdf': sheet, 'sheet.pdf.tsr': tokenOver(sheet) },
      { 'sheet.pdf': sheet, 'another.tsr': tokenOver(genesis) },
      { 'sheet.pdf': sheet, 'copy.pdf': sheet },
      { 'sheet.pdf': sheet, 'letter.txt': Buffer.from('letter') },
      { 'contract.pdf': replaced(await stamped(contractWith(evidence)), '10000 yen', '90000 yen') },
      { 'cover.pdf': contractWith({ ...evidence, 'contract.pdf': sample('stamped.pdf') }) },
      { 'contract.pdf': contractWith({}) },
      { 'contract.pdf': contractWith({ 'birth-cert-2024.p7m': Buffer.from('signed') }) },
    ];
    for (const [i, files] of documents.entries())
      t.is((await onPage({ ...files, genesis })).is, 'documents', `case ${i}`);
  },
);

test.serial('the page names why it cannot answer for a printed certificate', async (t) => {
  const { own, genesis, sheet } = await stories();
  const damaged = contractWith({ 'cert-6.receipt': stream('damaged', '/Filter /FlateDecode') });
  t.like(await onPage({ 'sheet.pdf': damaged, genesis }), { is: 'unopened', fault: { code: 'unreadable' } });
  const files = { 'sheet.pdf': sheet, genesis };
  t.like(await onPage({ ...files, 'audit.receipt': own.receipt }), { lack: 'printedAlone' });
  t.like(await onPage(files, { confirmed: true }), { lack: 'tokenForConfirmed' });
  t.like(await onPage(files, { outsideDateRoots: [genesis] }), { lack: 'proofForOutsideDate' });
});

test.serial(
  'cert verify takes a sheet that was stamped later, and leaves the stamp to taactl check',
  async (t) => {
    const { genesis, sheet } = await stories();
    const files = { 'sheet.pdf': await stamped(sheet), genesis };
    const { json } = await verify(t, files, 'sheet.pdf --genesis genesis -o json');
    t.like(json(), { answer: 'yes', attachedTo: { isStamped: true } });
    const { out } = await verify(t, files, 'sheet.pdf --genesis genesis');
    t.regex(out, /^stamp of the PDF .*taactl check/m);
    t.notRegex(out, NO_STAMP);
  },
);

test.serial('a PDF is printed again from its attachments', async (t) => {
  const { own, fingerprint, sheet } = await stories();
  const again = join(directoryFor(t, 'taa-again-'), 'again.pdf');
  await verify(
    t,
    { 'sheet.pdf': sheet },
    `sheet.pdf --genesis-hash ${fingerprint} --language ja --pdf ${again}`,
  );
  t.deepEqual(new Uint8Array(readFileSync(again)), await own.print([own.clean], 'ja'));
});

test.serial(
  'a PDF that gives no evidence, or a question that it cannot answer, is a usage error',
  async (t) => {
    const { own, genesis, sheet } = await stories();
    const files = {
      'sheet.pdf': sheet,
      'copy.pdf': sheet,
      'contract.pdf': sample('stamped.pdf'),
      'altered.pdf': replaced(
        await stamped(contractWith({ 'cert-6.receipt': own.receipt })),
        '10000 yen',
        '90000 yen',
      ),
      'a.receipt': own.receipt,
      genesis,
    };
    const mistakes = [
      ['contract.pdf', /no audit certificate .* is attached.*taactl check/],
      ['contract.pdf --language ja', /添付されていません/],
      ['altered.pdf', /not shown to be unchanged.*taactl check/],
      ['sheet.pdf --at 2026-12-23T00:06:26Z', /proves one measurement/],
      ['sheet.pdf copy.pdf', /only doubts files/],
      ['sheet.pdf --receipt a.receipt', /only doubts files/],
    ] as const;
    for (const [words, message] of mistakes) {
      const { code, out, err } = await verify(t, files, `${words} --genesis genesis`);
      t.deepEqual([code, out, isOneSentence(err)], [2, '', true], err);
      t.regex(err, message);
    }
  },
);
