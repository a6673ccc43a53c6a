/** Tests checking documents on the verification page that serves all TSAs of a published folder, in a real browser. */

import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import test, { type ExecutionContext } from 'ava';
import { bytesOf } from '#base/bytes.js';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { receiptFromLog } from '#operations/auditor/evidence/receipt.js';
import { printCertificate } from '#operations/auditor/printed-certificate.js';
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
    const { invoice, list, site, page, give, says } = await visitFolder(t);
    await give({ 'invoice.pdf': invoice });
    await says('One more step');
    await says('the TSAs and the hours of your stamps');
    t.notRegex(await page.locator('main').innerText(), /No evidence/);
    t.deepEqual([site.takeRequests(), await barriersOf(page)], [[], []]);
    await page.getByRole('link', { name: '日本語' }).click();
    await page.getByRole('button', { name: '証拠を取得' }).click();
    await says('すべての文書について、変更がないことと時刻を確認できました');
    t.deepEqual(site.takeRequests(), [INDEX, EVIDENCE, list.name]);
    t.deepEqual(await barriersOf(page), []);
  },
);

test.serial(
  "the folder's page names each failure of its server, and keeps the button that tries again",
  async (t) => {
    const { invoice, evidence, list, site, give, says, button } = await visitFolder(t);
    await give({ 'invoice.pdf': invoice });
    await says('One more step');
    site.files.set(EVIDENCE, '<html>Log in');
    site.files.set(list.name, 403);
    await button.click();
    await says(/A web page came in place of the file.*Press “Fetch the evidence” to try again/);
    await says(`/taa/${EVIDENCE}`);
    site.files.set(EVIDENCE, evidence);
    await button.click();
    await says('has not given these lists (HTTP 403)');
    site.files.set(list.name, list.bytes.subarray(0, -9));
    await button.click();
    await says(/The server's file is damaged or wrong\..*tell the TAA/);
    site.files.set(list.name, list.bytes);
    await button.click();
    await says('1 document: 1 Yes');
    t.deepEqual(
      site.takeRequests().filter((name) => name !== EVIDENCE),
      [INDEX, list.name, INDEX, list.name, list.name],
    );
  },
);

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
    await says('without a document: 2 Yes');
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
    await says('The server answers with an error (HTTP 500)');
    t.deepEqual(site.takeRequests().toSorted(), [INDEX, 'other.evidence', EVIDENCE, list.name].toSorted());
  },
);

test.serial(
  "the folder's page can cancel a server that hangs, and names a cache that holds its files",
  async (t) => {
    const { invoice, site, page, give, says, button } = await visitFolder(t);
    await give({ 'invoice.pdf': invoice });
    await page.route(`**/${EVIDENCE}`, () => undefined, { times: 1 });
    const hanging = page.waitForRequest(`**/${EVIDENCE}`);
    await button.click();
    await hanging;
    await page.getByRole('button', { name: 'Cancel' }).click();
    await says('To check the date, press “Fetch the evidence”.');
    site.headers = { age: '72000' };
    await button.click();
    await page.locator('#verdict.good').getByText('(Age: 72000)').waitFor();
  },
);

test.serial("the folder's page never asks for a file by its date", async (t) => {
  const { tsa, invoice, site, page, give, says, button } = await visitFolder(t);
  site.headers = { 'last-modified': 'Fri, 01 Jan 2100 00:00:00 GMT' };
  for (const days of [0, 1]) {
    await page.clock.setFixedTime(tsa.daysLater(days));
    await page.reload();
    await give({ 'invoice.pdf': invoice });
    await button.click();
    await says('1 document: 1 Yes');
  }
  t.is(site.requestsByDate, 0);
});

test.serial("on the folder's page, an old printed certificate is one click from its answer", async (t) => {
  const { tsa, site, page, give, says, button } = await visitFolder(t);
  const { genesis, device } = tsa;
  const receipt = await receiptFromLog(tsa.tsa.log(), device, 1);
  const printed = { genesis, receipt, doubts: [await tsa.tsa.doubtsFile()], present: 'justFetched' } as const;
  const { pdf } = await printCertificate(
    printed,
    { taa: null, subscriber: null, tsa: null, origin: 'typed' },
    'en',
  );
  tsa.idle(10).tsa.audit();
  site.files.set(EVIDENCE, await evidenceFileOf(tsa.tsa));
  await page.clock.setFixedTime(tsa.now);
  await give({ 'certificate.pdf': pdf });
  await says(/^The printed text is not checked\.\s+To complete the answer, press “Fetch the evidence”\.$/);
  await button.click();
  await page.locator('#verdict').getByText('Compare the printed values').waitFor();
  await says(/^Yes.*Example TSA/);
  t.deepEqual(site.takeRequests(), [INDEX, EVIDENCE]);
});

test.serial(
  "on the folder's page, a provisional answer says to fetch, and then when to come back",
  async (t) => {
    const { tsa, site, page, give, says, button } = await visitFolder(t);
    const fresh = await tsa.stampPdf('of today');
    tsa.tsa.audit();
    site.files.set(EVIDENCE, await evidenceFileOf(tsa.tsa));
    await page.clock.setFixedTime(tsa.now);
    await give({ 'fresh.pdf': fresh, 'fresh.pdf.proof': await tsa.proof() });
    await says(/1 Provisional\.\s+To complete the answer, press “Fetch the evidence”/);
    await button.click();
    await says(/1 Provisional\.\s+.fresh\.pdf.: Come back to this page after 20/);
  },
);

test.serial(
  "the folder's page says to fetch only once a stamp fits, and one click removes a wrong stamp file",
  async (t) => {
    const { token, ofOther, page, give, says, button } = await visitFolder(t);
    await give({ 'contract.txt': bytesOf('a contract'), 'receipt.tsr': ofOther });
    await says('1 document: 1 No stamp');
    t.notRegex(await page.locator('main').innerText(), /press “Fetch/);
    await page.getByRole('button', { name: 'Remove: receipt.tsr' }).click();
    await give({ 'contract.txt.tsr': ofOther });
    await says('1 Altered');
    await give({ 'contract.txt.tsr': token });
    await page.locator('#verdict').getByText('If you added it by mistake, press “Remove”').waitFor();
    await page.locator('#action').click();
    await says('To check the date, press “Fetch the evidence”.');
    await button.click();
    await says('1 document: 1 Yes');
  },
);

test.serial(
  "the folder's page gives the status of a recent list, and plain words for a redirection",
  async (t) => {
    const { invoice, evidence, list, site, page, give, says, button } = await visitFolder(t);
    await give({ 'invoice.pdf': invoice });
    site.files.set(EVIDENCE, 302);
    site.headers = { location: '/login' };
    await button.click();
    await says('The server names another address in place of the file');
    site.files.set(EVIDENCE, evidence);
    site.files.set(list.name, 403);
    await button.click();
    await says('Come back to this page');
    await page.locator('#lists').getByText('The server has not given them (HTTP 403)').waitFor();
    await page.getByRole('link', { name: '日本語' }).click();
    t.regex(await page.locator('#lists').innerText(), /取得できませんでした（HTTP 403）/);
  },
);

test.serial(
  "the folder's page names the way to check the stamp of a TSA that it does not know",
  async (t) => {
    const { tsa, page, give, says, button } = await visitFolder(t);
    const unit = createUnit('Unknown TSA', { notBefore: 1e9, notAfter: 4e9 });
    const order = bytesOf('an order');
    await give({
      'order.txt': order,
      'order.txt.tsr': answerTimeStampRequest(requestFor(order), unit, tsa.tsa.cluster.now),
    });
    await button.click();
    await says('1 No evidence');
    t.regex(
      await page.locator('#verdict').innerText(),
      /root certificate from that CA, never from the sender/,
    );
  },
);

test.serial("after outdated evidence, the folder's page can fetch again at once", async (t) => {
  const { tsa, invoice, site, page, give, says, button } = await visitFolder(t);
  tsa.idle(10).tsa.audit();
  await page.clock.setFixedTime(tsa.now);
  await give({ 'invoice.pdf': invoice });
  await button.click();
  await page.locator('#verdict').getByText('has not been renewed').waitFor();
  await says('The button asks the server again');
  site.files.set(EVIDENCE, await evidenceFileOf(tsa.tsa));
  await button.click();
  await page.locator('#verdict.good').waitFor();
  t.notRegex(await page.locator('main').innerText(), /has not been renewed/);
});

test.serial(
  "for an old list that is refused, the folder's page names its button and the network",
  async (t) => {
    const { tsa, invoice, list, site, page, give, says, button } = await visitFolder(t);
    tsa.idle(10).tsa.audit();
    site.files.set(EVIDENCE, await evidenceFileOf(tsa.tsa));
    site.files.set(list.name, 403);
    await page.clock.setFixedTime(tsa.now);
    await give({ 'invoice.pdf': invoice });
    await button.click();
    await says('(HTTP 403), so press “Fetch the evidence” to try again');
    t.regex(await page.locator('#lists').innerText(), /your network’s administrator/);
    await page.getByRole('link', { name: '日本語' }).click();
    t.regex(await page.locator('#lists').innerText(), /ネットワークの管理者/);
  },
);

test.serial("the folder's page can fetch again at once, and the keyboard keeps its place", async (t) => {
  const { tsa, invoice, site, page, give, says, button } = await visitFolder(t);
  await give({ 'invoice.pdf': invoice });
  await says('One more step');
  await button.press('Enter');
  await says('1 document: 1 Yes');
  t.is(await page.evaluate('document.activeElement.id'), 'verdict');
  tsa.doubtLastToken();
  site.files.set(EVIDENCE, await evidenceFileOf(tsa.tsa));
  await page.keyboard.press('Tab');
  await page.keyboard.press('Enter');
  await says('1 document: 1 In doubt');
});

test.serial(
  'a document in doubt is not told to fetch again a list that the server has refused',
  async (t) => {
    const { tsa, invoice, list, site, page, give, says, button } = await visitFolder(t);
    tsa.idle(10).reportTheft();
    site.files.set(EVIDENCE, await evidenceFileOf(tsa.tsa));
    site.files.set(list.name, 403);
    await page.clock.setFixedTime(tsa.now);
    await give({ 'invoice.pdf': invoice });
    await button.click();
    await says(/1 In doubt\.\s+.invoice\.pdf.: The server has no record .*HTTP 403.*ask the sender/);
    t.notRegex(await page.locator('main').innerText(), /try again/);
  },
);

test.serial('the printed report names a failure of the server, and no button', async (t) => {
  const { invoice, token, site, page, give, says, button } = await visitFolder(t);
  site.files.set(EVIDENCE, 500);
  const altered = { 'contract.txt': bytesOf('another contract'), 'contract.txt.tsr': token };
  await give({ 'invoice.pdf': invoice, 'note.txt': bytesOf('a note'), ...altered });
  await button.click();
  await says('HTTP 500');
  for (const [language, facts, buttons] of [
    ['ja', /HTTP500.*改変.*contract\.txt/, /押し|「(外す|ファイルを選択|証拠を取得)」/],
    ['en', /HTTP500.*Altered.*contract\.txt/, /[Pp]ress“|“(Remove|Choose|Fetch)/],
  ] as const) {
    await page.locator(`nav [lang=${language}]`).click();
    await page.locator(`html[lang=${language}]`).waitFor();
    const printed = execFileSync('pdftotext', ['-', '-'], { input: await page.pdf(), encoding: 'utf8' });
    t.regex(printed.replaceAll(/\s/g, ''), facts);
    t.notRegex(printed.replaceAll(/\s/g, ''), buttons);
    t.regex((await page.locator('#remarks').innerText()).replaceAll(/\s/g, ''), buttons);
  }
});
