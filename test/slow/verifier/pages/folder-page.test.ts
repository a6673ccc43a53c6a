/** A visitor checks documents on the page that serves all TSAs of a published folder, in a real browser. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import test, { type ExecutionContext } from 'ava';
import { bytesOf } from '#base/bytes.js';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { folderPage } from '#verifier/pages/pages.js';
import { barriersOf, startBrowser } from '../../../support/browser.js';
import { directoryFor } from '../../../support/directory-for.js';
import { AuditedDevice } from '../../../support/evidence/audited-device.js';
import { evidenceFileOf, optIn, publishedEvidence } from '../../../support/evidence/coverage.js';
import { requestFor } from '../../../support/verifier/documents/documents.js';
import { MemoryFolder } from '../../../support/verifier/entry/memory-folder.js';
import { StampingTsa } from '../../../support/verifier/entry/stamping-tsa.js';

const TIMEOUT_MS = 100_000;
const INDEX = 'evidence.index';
const EVIDENCE = 'tsa.evidence';

/** The folder has a recording TSA, which has stamped the invoice, and another TSA. */
async function visitFolder(t: ExecutionContext) {
  t.timeout(4 * TIMEOUT_MS);
  const tsa = new StampingTsa({ isRecording: true });
  const other = new AuditedDevice(9, undefined, tsa.tsa.keyed, 'other');
  const unit = createUnit('Other TSA', { notBefore: 1e9, notAfter: 4e9 });
  other.units([unit.certificate]);
  optIn(other);
  const ofOther = answerTimeStampRequest(requestFor(bytesOf('a receipt')), unit, tsa.tsa.cluster.now);
  const token = tsa.stamp(bytesOf('a contract'));
  const invoice = await tsa.stampPdf();
  const evidence = await publishedEvidence(tsa.tsa);
  const list = await tsa.hourlyList();
  const site = new MemoryFolder(tsa.genesis).publish(
    { other: await evidenceFileOf(other), tsa: evidence },
    list,
  );
  site.files.set('check.html', folderPage(tsa.genesis));
  const browser = await startBrowser();
  t.teardown(() => browser.close());
  const page = await browser.newPage({ locale: 'en-GB' });
  page.setDefaultTimeout(TIMEOUT_MS);
  page.on('pageerror', (error) => t.fail(error.message));
  await page.clock.setFixedTime(tsa.now);
  await page.goto(`${await site.serve(t)}check.html`);
  t.deepEqual(site.takeRequests(), ['check.html']);
  const give = (files: Record<string, Uint8Array>) =>
    page.locator('#chosen').setInputFiles(
      Object.entries(files).map(([name, bytes]) => ({
        name,
        mimeType: 'application/octet-stream',
        buffer: Buffer.from(bytes),
      })),
    );
  const says = (words: string | RegExp) => page.locator('main').getByText(words).first().waitFor();
  const button = page.locator('#lists button');
  return { tsa, token, ofOther, invoice, evidence, list, site, page, give, says, button };
}

test.serial(
  "the folder's page fetches nothing before a click, and all that an invoice needs after one",
  async (t) => {
    const { invoice, list, site, page, give, says, button } = await visitFolder(t);
    await give({ 'invoice.pdf': invoice });
    await says('One more step');
    await says('the TSAs and the hours of your stamps');
    t.notRegex(await page.locator('main').innerText(), /No evidence/);
    t.deepEqual([site.takeRequests(), await barriersOf(page)], [[], []]);
    await page.getByRole('link', { name: '日本語' }).click();
    await page.getByRole('button', { name: '証拠を取得' }).click();
    await says('すべての文書について、変更がないことと時刻を確認できました');
    t.deepEqual(site.takeRequests(), [INDEX, EVIDENCE, list.name]);
    t.false(await button.isVisible());
    t.deepEqual(await barriersOf(page), []);
  },
);

test.serial("the folder's page tells a failed server from a list that is not published", async (t) => {
  const { invoice, evidence, list, site, give, says, button } = await visitFolder(t);
  await give({ 'invoice.pdf': invoice });
  await says('One more step');
  site.files.set(EVIDENCE, '<html>Log in');
  site.files.set(list.name, 403);
  await button.click();
  await says('The download of the TAA’s evidence failed');
  site.files.set(EVIDENCE, evidence);
  await button.click();
  await says('The server does not have them');
  site.files.set(list.name, list.bytes);
  await button.click();
  await says('1 document: 1 Yes');
  t.deepEqual(site.takeRequests(), [INDEX, EVIDENCE, EVIDENCE, list.name, list.name]);
});

test.serial(
  "the folder's page finds a doubt beside a proof, and no old file takes that doubt back",
  async (t) => {
    const { tsa, invoice, evidence, site, page, give, says, button } = await visitFolder(t);
    tsa.tsa.audit();
    await give({ 'invoice.pdf': invoice, 'invoice.pdf.proof': await tsa.proof() });
    await says('1 document: 1 Yes');
    site.isDown = true;
    await button.click();
    await page.locator('#verdict.doubt').getByText('The current evidence could not be fetched').waitFor();
    site.isDown = false;
    await button.click();
    await says('Evidence that was fetched');
    t.deepEqual(site.takeRequests(), [INDEX, INDEX, EVIDENCE]);
    tsa.doubtLastToken();
    for (const [i, file] of [await evidenceFileOf(tsa.tsa), evidence].entries()) {
      site.files.set(EVIDENCE, file);
      await page.clock.setFixedTime(tsa.daysLater(i + 1));
      await page.locator('form').dispatchEvent('submit');
      await button.click();
      await says('1 document: 1 In doubt');
      t.deepEqual(site.takeRequests(), [INDEX, EVIDENCE]);
    }
  },
);

test.serial(
  "on the folder's page, tokens alone get the answer about their clock, and no green",
  async (t) => {
    const { tsa, token, page, give, says, button } = await visitFolder(t);
    await give({ 'a.tsr': token });
    await button.click();
    await says('on record since');
    await give({ 'b.tsr': tsa.token });
    await says('2 No document');
    t.deepEqual(await page.locator('#rows td:nth-child(3) strong').allTextContents(), ['Yes', 'Yes']);
    t.is(await page.locator('#verdict.good, #rows .good').count(), 0);
  },
);

test.serial(
  "a saved copy of the folder's page offers no download, and takes the files instead",
  async (t) => {
    const { tsa, invoice, evidence, list, page, give, says, button } = await visitFolder(t);
    const file = join(directoryFor(t), 'check.html');
    writeFileSync(file, folderPage(tsa.genesis));
    await page.goto(pathToFileURL(file).href);
    await give({ 'invoice.pdf': invoice });
    await says('1 document: 1 No evidence');
    t.false(await button.isVisible());
    await give({ [EVIDENCE]: evidence, [list.name]: list.bytes });
    await says('1 document: 1 Yes');
  },
);

test.serial(
  "on the folder's page, the failed file of one TSA does not cost another TSA's invoice its Yes",
  async (t) => {
    const { ofOther, invoice, list, site, give, says, button } = await visitFolder(t);
    site.files.set('other.evidence', 500);
    await give({ 'invoice.pdf': invoice, 'receipt.txt': bytesOf('a receipt'), 'receipt.txt.tsr': ofOther });
    await says('One more step');
    await button.click();
    await says('on record since');
    await says('The download of the TAA’s evidence failed');
    t.deepEqual(site.takeRequests().toSorted(), [INDEX, 'other.evidence', EVIDENCE, list.name].toSorted());
  },
);
