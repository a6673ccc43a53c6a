/** Tests the report of a check of documents as Chromium prints it. */

import { execFileSync } from 'node:child_process';
import test from 'ava';
import { bytesOf } from '#base/bytes.js';
import { reportPage } from '#verifier/documents/output/report/html.js';
import type { DocumentResult } from '#verifier/documents/rows.js';
import { barriersOf, startBrowser } from '../../../support/browser.js';
import { recordOf, tokenOver } from '../../../support/verifier/documents/documents.js';

const GOOD = 1_500;

/** The good invoices are copies of one result, because only the layout is tested. The altered invoice is the last by its name. */
async function makePaper() {
  const invoice = bytesOf('an invoice');
  const token = tokenOver(invoice);
  const files = {
    'a.txt': invoice,
    'a.txt.tsr': token,
    'z.txt': bytesOf('more'),
    'z.txt.tsr': tokenOver(bytesOf('less')),
  };
  const record = await recordOf(files, { withHashes: true });
  const [good, altered] = record.documents as [DocumentResult, DocumentResult];
  const copies = Array.from({ length: GOOD }, (_, i) => ({
    ...good,
    file: `invoices/2026/invoice-${10_000 + i}.pdf`,
  }));
  const documents = [...copies, altered];
  const column = (heading: string, text: string) => ({
    heading,
    texts: new Map(documents.map((one) => [one, text])),
  });
  return {
    ...record,
    documents,
    columns: [column('取引先', '株式会社サンプル商事'), column('金額', '1,234,560')],
  };
}

test('1,500 good invoices print on at most 40 pages, one line each, after the problems in full', async (t) => {
  t.timeout(600_000);
  const paper = await makePaper();
  const browser = await startBrowser();
  t.teardown(() => browser.close());
  const page = await browser.newPage();
  // The table for the screen takes long to lay out.
  await page.emulateMedia({ media: 'print' });
  for (const language of ['en', 'ja'] as const) {
    await page.setContent(reportPage(paper, language), { timeout: 0 });
    const input = await page.pdf({ format: 'A4' });
    const text = execFileSync('pdftotext', ['-layout', '-', '-'], { input, encoding: 'utf8' });
    const pages = text.split('\f').length - 1;
    t.true(pages <= 40, `${pages} pages`);
    const line =
      /^ *invoices\/2026\/invoice-\d+\.pdf +株式会社サンプル商事 +1,234,560 +2026-04-01 \d\d:00:00 +[\da-f]{16}/gm;
    t.is(text.match(line)?.length, GOOD);
    t.is(text.match(/invoice-\d+/g)?.length, GOOD);
    t.regex(text.slice(0, text.indexOf('invoice-10000')), /z\.txt \(\.tsr\).*SHA-256 [\da-f]{64}/s);
  }
  await page.setContent(reportPage({ ...paper, documents: paper.documents.slice(-2) }, 'en'));
  await page.emulateMedia({ media: 'screen' });
  t.false(await page.locator('#brief').isVisible());
  t.is(await page.locator('#rows tbody:visible').count(), 2);
  t.deepEqual(await barriersOf(page), []);
});
