/** A visitor checks documents on the public page of a TSA, in a real browser. */

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import test from 'ava';
import { answerTimeStampRequest } from '../../../src/lab/rfc3161/responder.js';
import { stampedPdf } from '../../../src/lab/rfc3161/sample-pdf.js';
import { createUnit } from '../../../src/lab/rfc3161/unit.js';
import { checkPage } from '../../../src/public-pages/pages.js';
import { DAY_MS, NS_PER_MS } from '../../../src/time/types.js';
import { barriersOf, startBrowser } from '../../support/browser.js';
import { directoryFor } from '../../support/directory-for.js';
import { AuditedDevice } from '../../support/verify/audited-device.js';
import { optIn, publishedEvidence } from '../../support/verify/coverage.js';

const TIMEOUT_MS = 100_000;
/** The test answers for this address inside the browser. */
const SERVED = 'http://taa.invalid/tsa.html';

async function writeFiles(directory: string) {
  const [file, invoices] = [join(directory, 'tsa.html'), join(directory, 'invoices')];
  const [tsa, unit] = [new AuditedDevice(8), createUnit('Example TSA', { notBefore: 1e9, notAfter: 2e9 })];
  tsa.units([unit.certificate]);
  optIn(tsa);
  // Read as UTC, this is 37 s after the audit.
  const time = tsa.audit();
  const sample = Buffer.from(
    (await stampedPdf((request) => answerTimeStampRequest(request, unit, time))) ?? [],
  ).toString();
  mkdirSync(join(invoices, '12月'), { recursive: true });
  writeFileSync(join(invoices, 'genuine.pdf'), sample);
  writeFileSync(join(invoices, '12月', '<img src=x>.pdf'), sample.replace('10000 yen', '90000 yen'));
  writeFileSync(join(invoices, 'notes.txt'), 'no stamp');
  writeFileSync(file, checkPage(await publishedEvidence(tsa), tsa.genesisFile));
  return { file, invoices, now: Number(tsa.cluster.now / NS_PER_MS) };
}

test('the published page checks files and folders without a network, and sends nothing', async (t) => {
  t.timeout(4 * TIMEOUT_MS);
  const browser = await startBrowser();
  t.teardown(() => browser.close());
  const page = await browser.newPage({ offline: true, locale: 'en-GB' });
  page.setDefaultTimeout(TIMEOUT_MS);
  const remarks: string[] = [];
  page.on('request', (request) => request.isNavigationRequest() || remarks.push(request.url()));
  page.on('console', (line) => remarks.push(line.text()));
  page.on('pageerror', (error) => remarks.push(error.message));
  const says = (words: string | RegExp) => page.locator('main').getByText(words).first().waitFor();
  const answers = () => page.locator('#rows strong').allTextContents();
  const { file, invoices, now } = await writeFiles(directoryFor(t, 'taa-check-page-'));
  await page.clock.setFixedTime(now);
  await page.route(SERVED, (route) => route.fulfill({ path: file }));
  const dropFolderOn = async (address: string): Promise<void> => {
    await page.goto(address);
    await says('No files yet');
    const input = await page.context().newCDPSession(page);
    for (const type of ['dragEnter', 'dragOver', 'drop'] as const)
      await input.send('Input.dispatchDragEvent', {
        type,
        x: 300,
        y: 200,
        data: { items: [], files: [invoices], dragOperationsMask: 1 },
      });
  };

  await dropFolderOn(SERVED);
  await says('invoices/12月/<img src=x>.pdf');
  t.deepEqual(await answers(), ['Altered', 'Yes', 'No stamp']);
  t.deepEqual(await barriersOf(page), []);
  const [download] = await Promise.all([
    page.waitForEvent('download'),
    page.getByText('Save as CSV').click(),
  ]);
  t.regex(readFileSync(await download.path(), 'utf8'), /genuine\.pdf.*Yes/);

  await dropFolderOn(pathToFileURL(file).href);
  await says(/Use the button|3 files:/);
  await page.getByLabel('Choose files').setInputFiles(join(invoices, 'genuine.pdf'));
  await says('Every time-stamp gets a Yes');
  await page.getByLabel('Last day').fill('2020-01-01');
  await page.getByLabel('Choose a folder').setInputFiles(invoices);
  await says('3 files:');
  t.deepEqual(await answers(), ['Altered', 'No stamp']);

  await page.clock.setFixedTime(now + 8 * DAY_MS);
  await page.getByLabel('Last day').clear();
  await says('the list of doubts is more than seven days old');
  await page.getByRole('link', { name: '日本語' }).click();
  await says('改変された文書');
  writeFileSync(file, readFileSync(file, 'utf8').replace('data-evidence="', 'data-evidence="AAAA'));
  await page.reload();
  await says('証拠を検証できません');
  t.deepEqual(remarks, []);
});
