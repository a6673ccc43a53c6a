/** Tests in a real browser that the banner of verify.html says what is wrong, and what to do, when a sender's files are missing or wrong. */

import { mkdirSync, readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import test, { type ExecutionContext } from 'ava';
import { bytesOf } from '#base/bytes.js';
import { DAY, DAY_MS, NS_PER_MS, NS_PER_S } from '#base/time/types.js';
import { hashGenesisFile } from '#evidence/fingerprint.js';
import { checkPage } from '#verifier/pages/pages.js';
import { ArchivedLog } from '../../../support/archive/archived-log.js';
import { barriersOf, startBrowser } from '../../../support/browser.js';
import { directoryFor } from '../../../support/directory-for.js';
import { LongLog } from '../../../support/evidence/long-log.js';
import { countSentences } from '../../../support/verifier/pages/banners.js';
import { taactl } from '../../../support/taactl/run.js';

const TIMEOUT_MS = 100_000;

type Files = Readonly<Record<string, Uint8Array>>;

/** An invoice and an order, each with its token and its final proof file. `early` is a proof of the invoice from the day of its stamp. */
async function stampDocuments(t: ExecutionContext) {
  const log = new LongLog();
  const folder = directoryFor(t);
  const read = (name: string): Uint8Array => readFileSync(join(folder, name));
  const nowMs = (): number => Number(log.cluster.now / NS_PER_MS);
  const saveProofs = async (): Promise<void> => {
    await log.doubtsFile();
    const archive = await new ArchivedLog(log).exported(t);
    await taactl([
      'check',
      folder,
      '--save-proof',
      '--data-dir',
      archive,
      '--genesis',
      join(archive, 'genesis'),
    ]);
  };
  log.registerUnit();
  log.audits(2);
  for (const name of ['invoice', 'order']) {
    log.wait(NS_PER_S);
    log.stamp(folder, name);
  }
  log.audits(2);
  await saveProofs();
  const early = { proof: read('invoice.txt.proof'), nowMs: nowMs() };
  log.wait(3n * DAY);
  log.audits(2);
  await saveProofs();
  const sent = (name: string) => ({
    document: read(`${name}.txt`),
    token: read(`${name}.tsr`),
    proof: read(`${name}.txt.proof`),
  });
  return { invoice: sent('invoice'), order: sent('order'), early, genesis: log.genesisFile, nowMs: nowMs() };
}

type Stamped = Awaited<ReturnType<typeof stampDocuments>>;

const asInvoice = ({ document, token, proof }: Stamped['invoice']): Files => ({
  'invoice.txt': document,
  'invoice.tsr': token,
  'invoice.txt.proof': proof,
});

const ALTERED = bytesOf('another amount');

const ordersOf = <Item>(items: readonly Item[]): readonly (readonly Item[])[] =>
  items.length <= 1
    ? [items]
    : items.flatMap((first, i) => ordersOf(items.toSpliced(i, 1)).map((rest) => [first, ...rest]));

async function openPage(t: ExecutionContext, nowMs: number, genesis?: Uint8Array) {
  t.timeout(4 * TIMEOUT_MS);
  const browser = await startBrowser();
  t.teardown(() => browser.close());
  const page = await browser.newPage({ offline: true, locale: 'en-GB' });
  page.setDefaultTimeout(TIMEOUT_MS);
  page.on('pageerror', (error) => t.fail(error.message));
  const file = join(directoryFor(t), 'verify.html');
  writeFileSync(file, checkPage({ genesis }));
  await page.clock.setFixedTime(nowMs);
  await page.goto(pathToFileURL(file).href);
  const banner = page.locator('#verdict');
  return {
    page,
    give: (files: Files) =>
      page.locator('#chosen').setInputFiles(
        Object.entries(files).map(([name, bytes]) => ({
          name,
          mimeType: 'application/octet-stream',
          buffer: Buffer.from(bytes),
        })),
      ),
    giveFolder(name: string, files: Files): Promise<void> {
      const folder = join(directoryFor(t), name);
      for (const [path, bytes] of Object.entries(files)) {
        mkdirSync(dirname(join(folder, path)), { recursive: true });
        writeFileSync(join(folder, path), bytes);
      }
      return page.locator('#folder').setInputFiles(folder);
    },
    async type(fingerprint: string): Promise<void> {
      await page.locator('#published').fill(fingerprint);
      await page.keyboard.press('Enter');
    },
    startAgain: () => page.locator('#clear').click(),
    /** Waits for the words in the banner or its details, in each language that is given, and checks its colour and its length. */
    async shows(tone: string, english: RegExp, japanese?: RegExp): Promise<void> {
      for (const [language, words] of [
        ['ja', japanese],
        ['en', english],
      ] as const) {
        if (words === undefined) continue;
        await page.locator(`nav [lang=${language}]`).click();
        const isShown = async (): Promise<boolean> =>
          words.test((await page.locator('#verdict, #remarks').allTextContents()).join(' '));
        for (const end = performance.now() + TIMEOUT_MS; !(await isShown()); await page.waitForTimeout(50))
          if (performance.now() > end)
            t.fail(`${String(words)} is not in: ${await page.locator('main').innerText()}`);
        t.true(countSentences(await banner.locator('p').innerText()) <= 2);
        t.is(await banner.getAttribute('class'), tone, String(words));
      }
    },
  };
}

test.serial(
  'a genesis in the sender’s folder gives no answer until its fingerprint is typed, and hides no alteration',
  async (t) => {
    const { invoice, genesis, nowMs } = await stampDocuments(t);
    const { page, give, giveFolder, type, startAgain, shows } = await openPage(t, nowMs);
    await giveFolder('sent', { ...asInvoice(invoice), genesis });
    await shows('plain', /Type the fingerprint.*sent\/genesis/, /識別値を入力.*sent\/genesis/);
    t.notRegex(await page.locator('main').innerText(), /Yes|Unchanged/);
    await type(hashGenesisFile(new LongLog().genesisFile).fingerprint);
    await shows(
      'bad',
      /Not verified.*sent\/genesis.: Compare/,
      /検証できません.*sent\/genesis.：入力した識別値/,
    );
    await type(hashGenesisFile(genesis).fingerprint);
    await shows('good', /Every document is unchanged/);

    await startAgain();
    t.is(await page.locator('#published').inputValue(), '');
    await give(asInvoice({ ...invoice, document: ALTERED }));
    await shows('bad', /Altered: .invoice\.txt[^]*The genesis is missing/, /改変[^]*ジェネシスがありません/);
    await give({ genesis: genesis.subarray(0, -1) });
    await shows('bad', /Altered: .invoice\.txt[^]*The genesis cannot be read/);
    await give({ genesis });
    await shows('bad', /Altered: .invoice\.txt[^]*Type the fingerprint/);
  },
);

test.serial('a token or a proof file without its document is never green', async (t) => {
  const { invoice, order, genesis, nowMs } = await stampDocuments(t);
  const { page, give, shows } = await openPage(t, nowMs, genesis);
  await give({ 'invoice.tsr': invoice.token, 'invoice.txt.proof': invoice.proof });
  await shows(
    'doubt',
    /No document was checked[^]*For the token alone: Yes/,
    /文書は検証していません[^]*トークンのみの判定：はい/,
  );
  t.is(await page.locator('.good').count(), 0);
  await give({ 'invoice.txt': invoice.document });
  await shows('good', /Every document is unchanged/);
  await give({ 'order.txt.proof': order.proof });
  await shows(
    'doubt',
    /order\.txt\.proof.: This proof file is for another document/,
    /order\.txt\.proof.：別の文書/,
  );
});

test.serial(
  'another file of the same name is checked beside the first, and the same file counts once',
  async (t) => {
    const { invoice, order, early, genesis, nowMs } = await stampDocuments(t);
    const { give, giveFolder, startAgain, shows } = await openPage(t, nowMs, genesis);
    const altered = asInvoice({ ...order, document: ALTERED });
    await give(altered);
    await give(asInvoice(invoice));
    await shows('bad', /2 documents: 1 Yes, by audits; 1 Altered/, /改変/);

    await startAgain();
    await giveFolder('2027-01', asInvoice(invoice));
    await giveFolder('2027-01', altered);
    await shows('bad', /2 documents[^]*Altered: .2027-01\/invoice \(2\)\.txt/);

    await startAgain();
    await give(asInvoice({ ...invoice, proof: early.proof }));
    await shows('doubt', /1 document: 1 Provisional/);
    await give(asInvoice(invoice));
    await shows('good', /1 document: 1 Yes/);
  },
);

test.serial('the banner names a wrong or missing proof file, and says whom to ask', async (t) => {
  const { invoice, order, genesis, nowMs } = await stampDocuments(t);
  const foreign = await stampDocuments(t);
  const { page, give, startAgain, shows } = await openPage(t, nowMs, genesis);
  await give({ 'invoice.txt': invoice.document, 'invoice.tsr': invoice.token });
  await shows(
    'doubt',
    /invoice\.txt.: Ask the sender or the TSA for the proof file/,
    /invoice\.txt.：証明ファイル.*請求/,
  );
  const cases = [
    [order.proof, /\.proof.: This proof file is for another document/, /\.proof.：別の文書の証明ファイル/],
    [new Uint8Array(0), /\.proof.: This file is empty, cut off/, /\.proof.：空であるか/],
    [invoice.proof.subarray(0, 2_000), /\.proof.: This file is empty, cut off/, /\.proof.：空であるか/],
    [
      foreign.invoice.proof,
      /\.proof.: This file was altered, or is of another TAA/,
      /\.proof.：改変されているか、別の TAA/,
    ],
  ] as const;
  for (const [proof, english, japanese] of cases) {
    await startAgain();
    await give(asInvoice({ ...invoice, proof }));
    await shows('doubt', english, japanese);
  }
  t.deepEqual(await barriersOf(page), []);
  await give({ 'other.genesis': foreign.genesis });
  await shows('doubt', /other\.genesis.*is of another TAA/, /other\.genesis.*別の TAA/);

  await startAgain();
  await give({ 'invoice.tsr': invoice.token, 'order.txt.proof': order.proof });
  await shows('plain', /for another time-stamp.*order\.txt\.proof/, /別のタイムスタンプ.*order\.txt\.proof/);
});

test.serial('a provisional answer says until when to wait, and after that date what to get', async (t) => {
  const { invoice, early, genesis } = await stampDocuments(t);
  const { page, give, startAgain, shows } = await openPage(t, early.nowMs, genesis);
  const files = asInvoice({ ...invoice, proof: early.proof });
  await give(files);
  await shows(
    'doubt',
    /invoice\.txt.: Wait until \d{4}-.*new proof file/,
    /まで待ってから.*新しい証明ファイル/,
  );
  for (const days of [4, 30]) {
    await page.clock.setFixedTime(early.nowMs + days * DAY_MS);
    await startAgain();
    await give(files);
    await shows('doubt', /invoice\.txt.: Ask the sender or the TSA for a new proof/, /新しい証明ファイルを/);
    t.notRegex(await page.locator('main').innerText(), /Wait until|evidence after/);
  }
});

test.serial('each of many files can be removed', async (t) => {
  const { page, give, shows } = await openPage(t, Date.UTC(2027, 0));
  await give(
    Object.fromEntries(Array.from({ length: 52 }, (_, i) => [`${100 + i}.txt`, bytesOf(String(i))])),
  );
  await shows('doubt', /52 documents/);
  await page.getByRole('button', { name: 'Show 2 more' }).click();
  await page.getByRole('button', { name: 'Remove: 151.txt' }).click();
  await shows('doubt', /51 documents/);
});

test.serial('files that come one at a time give the same banner in every order', async (t) => {
  const { invoice, genesis, nowMs } = await stampDocuments(t);
  const { page, give, shows, startAgain } = await openPage(t, nowMs, genesis);
  const whole = asInvoice(invoice);
  const cases = [
    [whole, 'good', /Every document is unchanged/],
    [{ 'invoice.txt': invoice.document, 'invoice.txt.proof': invoice.proof }, 'doubt', /Add the stamp file/],
    [
      { ...whole, 'invoice.tsr': invoice.token.subarray(0, 300) },
      'doubt',
      /invoice\.tsr.: This stamp file is empty/,
    ],
    [
      { ...whole, 'invoice.txt.proof': invoice.proof.subarray(0, 300) },
      'doubt',
      /txt\.proof.: This file is empty/,
    ],
    [{ ...whole, 'invoice.txt': ALTERED }, 'bad', /Altered: .invoice\.txt/],
  ] as const;
  for (const [files, tone, words] of cases)
    for (const order of ordersOf(Object.entries(files))) {
      for (const [name, bytes] of order) {
        await give({ [name]: bytes });
        await page.locator('main').filter({ hasText: name }).waitFor();
      }
      await shows(tone, words);
      await startAgain();
    }
});

test.serial('a green banner does not outlast an edit of the fingerprint', async (t) => {
  const { invoice, genesis, nowMs } = await stampDocuments(t);
  const { page, give, type, shows } = await openPage(t, nowMs);
  await give({ ...asInvoice(invoice), genesis });
  await type(hashGenesisFile(genesis).fingerprint);
  await shows('good', /Every document is unchanged/);
  await page.locator('#published').fill(hashGenesisFile(new LongLog().genesisFile).fingerprint);
  await shows('bad', /Not verified/);
});

test.serial(
  'a document alone is asked for its stamp file, and a button takes each step that it can',
  async (t) => {
    const { invoice, order, genesis, nowMs } = await stampDocuments(t);
    const { page, give, giveFolder, startAgain, shows } = await openPage(t, nowMs, genesis);
    const press = (name: string) => page.getByRole('button', { name, exact: true }).click();
    await give({ 'invoice.txt': invoice.document });
    await shows('doubt', /Add its stamp file .* with “Choose files”/, /「ファイルを選択」から追加/);
    await startAgain();
    await giveFolder('sent', { ...asInvoice(invoice), 'order.txt.proof': order.proof });
    await shows('doubt', /sent\/order\.txt\.proof.*press “Remove”/, /「外す」を押して/);
    await press('Remove');
    await shows('good', /1 document: 1 Yes/);

    await page.getByText('More options').click();
    await page.getByLabel('Last day').fill('2020-01-01');
    await shows(
      'plain',
      /No document lies in the period.*press “Show all dates”/,
      /指定した期間の文書はありません/,
    );
    t.deepEqual(await barriersOf(page), []);
    await press('Show all dates');
    await shows('good', /1 document: 1 Yes/);
    await press('Remove: sent/');
    await shows('plain', /No files yet/);
  },
);

test.serial('a document that is edited on the disk loses its Yes at the next answer', async (t) => {
  const { invoice, order, genesis, nowMs } = await stampDocuments(t);
  const { page, give, shows } = await openPage(t, nowMs, genesis);
  const path = join(directoryFor(t), 'invoice.txt');
  writeFileSync(path, invoice.document);
  await page.locator('#chosen').setInputFiles(path);
  await give({ 'invoice.tsr': invoice.token, 'invoice.txt.proof': invoice.proof });
  await shows('good', /1 document: 1 Yes/);
  writeFileSync(path, ALTERED);
  utimesSync(path, 1e9, 1e9);
  await give({ 'order.txt': order.document, 'order.tsr': order.token, 'order.txt.proof': order.proof });
  await shows('doubt', /invoice\.txt.: This file cannot be read, or was changed after you added it/);
  await page.locator('#chosen').setInputFiles(path);
  await shows('bad', /Altered: .invoice\.txt/);
});

test.serial('the table shows the problems first, and further documents on demand', async (t) => {
  const { invoice, genesis, nowMs } = await stampDocuments(t);
  const { page, give, shows } = await openPage(t, nowMs, genesis);
  const copies = Object.fromEntries(
    Array.from({ length: 110 }, (_, i) => [`${100 + i}.txt`, invoice.document]),
  );
  await give({ ...asInvoice(invoice), ...copies, 'z.txt': ALTERED, 'z.txt.tsr': invoice.token });
  await shows('bad', /112 documents: 111 Yes, by audits; 1 Altered/);
  const rows = page.locator('#rows tbody');
  t.is(await rows.count(), 100);
  t.regex(await rows.first().innerText(), /z\.txt/);
  await page.getByRole('button', { name: 'Next documents' }).click();
  t.is(await rows.count(), 12);
  t.true(await page.getByRole('button', { name: 'Next documents' }).isDisabled());
});

test.serial('the button of a later step removes the file of that step, and no other', async (t) => {
  const { invoice, order, genesis, nowMs } = await stampDocuments(t);
  const { page, giveFolder, shows } = await openPage(t, nowMs, genesis);
  await giveFolder('sent', {
    ...asInvoice(invoice),
    'order.tsr': order.token,
    'note.txt': bytesOf('a note'),
  });
  await shows('doubt', /order\.tsr.*press “Remove”.*note\.txt.*press “Remove”/s);
  t.deepEqual(await barriersOf(page), []);
  await page.locator('#remarks li', { hasText: 'note.txt' }).getByRole('button', { name: 'Remove' }).click();
  await shows('doubt', /order\.tsr.*press “Remove”.*1 document: 1 Yes/s);
});
