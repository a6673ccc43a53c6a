/** Tests checking documents on a TSA's public verification page, in a real browser. */

import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import test, { type ExecutionContext } from 'ava';
import { hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { hashGenesisFile } from '#evidence/fingerprint.js';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { stampedPdf } from '#lab/rfc3161/sample-pdf.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { checkPage } from '#verifier/pages/pages.js';
import { DAY_MS, NS_PER_MS } from '#base/time/types.js';
import { barriersOf, startBrowser } from '../../../support/browser.js';
import { directoryFor } from '../../../support/directory-for.js';
import { first, proofOf, second } from '../../../support/evidence/anchoring.js';
import { AuditedDevice } from '../../../support/evidence/audited-device.js';
import { close } from '../../../support/evidence/closing.js';
import { evidenceFileOf, optIn, publishedEvidence } from '../../../support/evidence/coverage.js';
import { requestFor } from '../../../support/verifier/documents/documents.js';
import { wholeMove } from '../../../support/verifier/documents/moved-tsa.js';
import { fixture } from '../../../support/evidence/fixtures.js';
import { mlDsaUnit, resigned } from '../../../support/evidence/ml-dsa.js';
import { doubt, forked } from '../../../support/evidence/stories/one-history-stories.js';
import { recordedInvoice } from '../../../support/evidence/recorded-invoice.js';
import { zipOf } from '../../../support/verifier/documents/zip.js';
import { taactl } from '../../../support/taactl/run.js';

const TIMEOUT_MS = 100_000;
/** The test answers for this address inside the browser. */
const SERVED = 'http://taa.invalid/tsa.html';

async function writeFiles(directory: string) {
  const file = join(directory, 'tsa.html');
  const invoices = join(directory, 'invoices');
  const tsa = new AuditedDevice(8);
  const unit = createUnit('Example TSA', { notBefore: 1e9, notAfter: 2e9 });
  tsa.units([unit.certificate, mlDsaUnit('65').der]);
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
  writeFileSync(file, checkPage({ evidence: await publishedEvidence(tsa), genesis: tsa.genesisFile }));
  const token = Buffer.from(answerTimeStampRequest(requestFor(Buffer.from('no stamp')), unit, time));
  return { file, invoices, token, now: Number(tsa.cluster.now / NS_PER_MS) };
}

async function openPage(t: ExecutionContext, offline: boolean) {
  t.timeout(4 * TIMEOUT_MS);
  const browser = await startBrowser();
  t.teardown(() => browser.close());
  const page = await browser.newPage({ offline, locale: 'en-GB' });
  page.setDefaultTimeout(TIMEOUT_MS);
  return { page, says: (words: string | RegExp) => page.locator('main').getByText(words).first().waitFor() };
}

test.serial('the published page checks files and folders without a network, and sends nothing', async (t) => {
  const { page, says } = await openPage(t, true);
  const remarks: string[] = [];
  page.on('request', (request) => request.isNavigationRequest() || remarks.push(request.url()));
  page.on('console', (line) => remarks.push(line.text()));
  page.on('pageerror', (error) => remarks.push(error.message));
  const answers = () => page.locator('#rows td:nth-child(2) strong').allTextContents();
  const { file, invoices, token, now } = await writeFiles(directoryFor(t, 'taa-check-page-'));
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
  t.deepEqual(await answers(), ['Altered', 'No stamp', 'Unchanged']);
  t.deepEqual(await barriersOf(page), []);
  await page.emulateMedia({ media: 'print' });
  t.regex(
    await page.locator('body').innerText(),
    /^(?!.*Choose a folder)Report on.*3 documents.*fingerprint.*Period.*Checked on.*taa \d.*Total\s+3.*SHA-256 \w{64}/s,
  );
  await page.emulateMedia({ media: 'screen' });
  const [download] = await Promise.all([
    page.waitForEvent('download'),
    page.getByText('Save as CSV').click(),
  ]);
  t.regex(readFileSync(await download.path(), 'utf8'), /genuine\.pdf.*Yes/);

  await dropFolderOn(pathToFileURL(file).href);
  await says(/Use the button|3 documents:/);
  await page.reload();
  await page.getByLabel('Choose files').setInputFiles(join(invoices, 'genuine.pdf'));
  await says('Every document is unchanged');
  await page.getByRole('button', { name: 'Start again' }).click();
  await page.getByLabel('Choose files').setInputFiles(join(invoices, 'notes.txt'));
  await says('1 document: 1 No stamp');
  await page
    .getByLabel('Choose files')
    .setInputFiles({ name: 'notes.tsr', mimeType: 'application/octet-stream', buffer: token });
  await says('1 document: 1 Yes, by audits');
  const withMlDsa = resigned(token, '65');
  for (const [bytes, result] of [
    [withMlDsa.with(-1_000, (withMlDsa.at(-1_000) ?? 0) ^ 1), 'Altered'],
    [withMlDsa, 'Yes, by audits'],
  ] as const) {
    await page.getByRole('button', { name: 'Start again' }).click();
    await page.getByLabel('Choose files').setInputFiles([
      { name: 'notes.txt', mimeType: 'text/plain', buffer: Buffer.from('no stamp') },
      { name: 'notes.tst', mimeType: 'application/octet-stream', buffer: Buffer.from(bytes) },
    ]);
    await says(`1 document: 1 ${result}`);
  }
  await page.getByRole('button', { name: 'Start again' }).click();
  await page.getByText('More options').click();
  await page.getByLabel('Last day').fill('2020-01-01');
  await page.getByLabel('Choose a folder').setInputFiles(invoices);
  await says('not listed: 1 document with 1 stamp');
  t.deepEqual(await answers(), ['Altered', 'No stamp']);

  await page.clock.setFixedTime(now + 8 * DAY_MS);
  await page.getByLabel('Last day').clear();
  await says('The list of doubts is more than seven days old');
  await page.getByRole('link', { name: '日本語' }).click();
  await says('改変された文書');
  writeFileSync(file, readFileSync(file, 'utf8').replace('data-evidence="', 'data-evidence="AAAA'));
  await page.reload();
  await says('証拠を検証できません');
  t.deepEqual(remarks, []);
});

test.serial(
  'only the page of a consenting TSA fetches a list, after a click, and every page takes a proof instead',
  async (t) => {
    const { page, says } = await openPage(t, false);
    const { scene, genuine, forged, evidence, genesis, list, nowMs } = await recordedInvoice(directoryFor(t));
    const other = new AuditedDevice(9, undefined, scene.tsa.keyed, 'other');
    optIn(other);
    const builtIn = { evidence: readFileSync(evidence), genesis: readFileSync(genesis) };
    const site = new Map<string, string | Buffer>([
      ['/taa/consenting.html', checkPage({ ...builtIn, hasLists: true })],
      ['/taa/silent.html', checkPage(builtIn)],
      [
        '/taa/other.html',
        checkPage({ ...builtIn, evidence: await publishedEvidence(other), hasLists: true }),
      ],
      ['/taa/verify.html', checkPage()],
      ['/taa/pinned.html', checkPage({ genesis: builtIn.genesis })],
    ]);
    const requests: string[] = [];
    let isDown = true;
    const server = createServer(({ url = '' }, response) => {
      if (!/\.(html|ico)$/.test(url)) requests.push(url);
      if (isDown && url.endsWith('.tokens')) response.writeHead(500).end();
      else response.writeHead(site.has(url) ? 200 : 404).end(site.get(url));
    }).listen(0, '127.0.0.1');
    t.teardown(() => void server.close());
    await once(server, 'listening');
    await page.clock.setFixedTime(nowMs);
    const visit = (name: string) =>
      page.goto(`http://127.0.0.1:${(server.address() as AddressInfo).port}/taa/${name}.html`);
    const give = (...paths: readonly string[]) => page.getByLabel('Choose files').setInputFiles(paths);
    const button = page.getByRole('button', { name: 'Fetch the lists' });
    const listUrl = `/taa/${basename(list)}`;

    await visit('consenting');
    await give(genuine, forged);
    await says('shows the server of this page the hours');
    t.deepEqual([requests, await barriersOf(page)], [[], []]);
    await button.click();
    await says('The server answers with an error (HTTP 500)');
    t.notRegex(await page.locator('main').innerText(), /has not given/);
    isDown = false;
    await button.click();
    await says('The server has not given them (HTTP 404)');
    await says("Add the TSA's list");
    site.set(listUrl, readFileSync(list));
    await button.click();
    await says('2 documents: 1 Yes, by audits; 1 Not shown');
    await says('not on record');

    await visit('other');
    writeFileSync(`${genuine}.zip`, zipOf([['a.pdf', readFileSync(genuine)]]));
    await give(`${genuine}.zip`);
    await says('1 No evidence');
    await give(evidence);
    await says("Add the TSA's list");
    t.false(await button.isVisible());
    await give(list);
    await says('on record since');

    await taactl(['check', genuine, '--evidence', evidence, '--genesis', genesis, '--save-proof']);
    await visit('silent');
    await give(genuine);
    await says("Add the TSA's list");
    t.is(await button.count(), 0);
    await t.throwsAsync(page.evaluate(`fetch('${listUrl}')`));
    await give(`${genuine}.proof`);
    await says('1 document: 1 Yes, by audits');

    await visit('verify');
    await give(genuine);
    await says('1 document: 1 No evidence');
    await give(`${genuine}.proof`);
    await says('The genesis is missing');
    await give(genesis);
    await page.getByLabel('Fingerprint of the TAA').fill(hashGenesisFile(builtIn.genesis).fingerprint);
    await page.keyboard.press('Enter');
    await says('1 document: 1 Yes, by audits');
    await t.throwsAsync(page.evaluate(`fetch('${listUrl}')`));

    await visit('pinned');
    await give(genuine, `${genuine}.proof`);
    await says('1 document: 1 Yes, by audits');
    t.is(await page.locator('main > :visible').first().getAttribute('id'), 'verdict');
    await give(fixture('formats/members-genesis.cbor'));
    await says('2 documents: 1 Yes, by audits; 1 No stamp');
    t.deepEqual([requests, await barriersOf(page)], [[listUrl, listUrl, listUrl], []]);
  },
);

test.serial(
  'the page checks the documents of a TSA that has moved, with both geneses built in or both fingerprints typed',
  async (t) => {
    const { page, says } = await openPage(t, true);
    const tsa = await wholeMove();
    const file = join(directoryFor(t), 'verify.html');
    const files = { ...tsa.documents(), ...(await tsa.proofs()) };
    const give = (given: typeof files) =>
      page.getByLabel('Choose files').setInputFiles(
        Object.entries(given).map(([name, bytes]) => ({
          name,
          mimeType: 'application/octet-stream',
          buffer: Buffer.from(bytes),
        })),
      );
    await page.clock.setFixedTime(Number(tsa.now / NS_PER_MS));
    writeFileSync(file, checkPage({ genesis: Object.values(tsa.geneses) }));
    await page.goto(pathToFileURL(file).href);
    await says('(TAAs) of this page');
    await give(files);
    await says('8 documents: 5 Yes, by audits; 3 Not shown');
    const taas = await page.locator('#rows td[data-title=TAA]').allTextContents();
    t.is(tsa.withSides(taas.slice(3, 5).join()), 'NEW,OLD');
    t.deepEqual(await barriersOf(page), []);

    writeFileSync(file, checkPage());
    await page.reload();
    await give({ ...files, ...tsa.geneses });
    await says('Type the fingerprint of each TAA');
    const field = page.getByLabel('Fingerprint of the TAA');
    await field.fill(`${tsa.fingerprint('old')} ${tsa.fingerprint('new')}`);
    await field.blur();
    await says('8 documents: 5 Yes, by audits; 3 Not shown');
    const fileHashes = Object.values(tsa.geneses).map((genesis) => hexOf(sha256(genesis)));
    await field.fill(fileHashes.join(' '));
    await field.blur();
    await says('The value that you typed is the SHA-256 of this genesis file');
    await says('8 documents: 5 Yes, by audits; 3 Not shown');
  },
);

test.serial(
  'ten years after its TAA has closed, the final page gives a recorded invoice its Yes',
  async (t) => {
    const { page, says } = await openPage(t, true);
    const directory = directoryFor(t);
    const { scene, genuine, forged, list, nowMs } = await recordedInvoice(directory, undefined, 11);
    const { tsa } = scene;
    await close(tsa);
    const file = join(directory, 'tsa.html');
    writeFileSync(file, checkPage({ evidence: await evidenceFileOf(tsa), genesis: tsa.genesisFile }));
    await page.clock.setFixedTime(nowMs + 3_700 * DAY_MS);
    await page.goto(pathToFileURL(file).href);
    await page.getByLabel('Choose files').setInputFiles([genuine, forged, list]);
    await says('2 documents: 1 Yes, by audits; 1 Not shown');
    await says(/As known when the TAA closed on/);
    t.notRegex(await page.locator('main').innerText(), /seven days|get it again/);
  },
);

test.serial(
  'a good invoice takes one more step, and then its answer is on the first screen, also of a phone',
  async (t) => {
    const { page, says } = await openPage(t, true);
    const { genuine, evidence, genesis, list, nowMs } = await recordedInvoice(directoryFor(t));
    const body = checkPage({
      evidence: readFileSync(evidence),
      genesis: readFileSync(genesis),
      hasLists: true,
    });
    await page.route(SERVED, (route) => route.fulfill({ body, contentType: 'text/html' }));
    await page.route('**/*.tokens', (route) => route.fulfill({ path: list }));
    await page.clock.setFixedTime(nowMs);
    const expectOnFirstScreen = async (selector: string): Promise<void> => {
      for (const width of [390, 1280])
        for (const language of ['ja', 'en']) {
          await page.setViewportSize({ width, height: 720 });
          await page.locator(`nav [lang=${language}]`).click();
          await page.locator(`html[lang=${language}]`).waitFor();
          const box = await page.locator(selector).boundingBox();
          t.true(
            box !== null && box.y + box.height <= 720,
            `${selector} at ${width} px in ${language}: ${box?.y}`,
          );
          t.is(await page.evaluate('document.documentElement.scrollWidth'), width);
        }
    };
    await page.goto(SERVED);
    await expectOnFirstScreen('#chosen');
    await page.locator('#chosen').setInputFiles(genuine);
    await says('One more step');
    t.notRegex(await page.locator('main').innerText(), /Not shown|not given|Demand/);
    await expectOnFirstScreen('#lists button');
    await page.locator('#lists button').click();
    await says('Every document is unchanged');
    await expectOnFirstScreen('#rows td:nth-child(3)');

    await page.reload();
    writeFileSync(`${genuine}.pdf`, readFileSync(genuine, 'utf8').replace('10000 yen', '90000 yen'));
    await page.locator('#chosen').setInputFiles([genuine, `${genuine}.pdf`]);
    await says('A document or a time-stamp was altered');
    t.true(await page.locator('#lists button').isVisible());
  },
);

test.serial('the page gives a plain Yes only to a confirmed stamp, and can demand one', async (t) => {
  const { page, says } = await openPage(t, true);
  for (const [kind, usual, demanded] of [
    ['confirmed', '1 Yes.', '1 Yes.'],
    ['plain', '1 Yes, by audits.', '1 Not shown.'],
  ] as const) {
    const directory = directoryFor(t, 'taa-check-page-');
    const { scene, genuine, evidence, list, nowMs } = await recordedInvoice(
      directory,
      undefined,
      11,
      false,
      kind,
    );
    writeFileSync(join(directory, 'verify.html'), checkPage({ genesis: scene.tsa.genesisFile }));
    await page.clock.setFixedTime(nowMs);
    await page.goto(pathToFileURL(join(directory, 'verify.html')).href);
    await page.getByLabel('Choose files').setInputFiles([genuine, evidence, list]);
    await says(`1 document: ${usual}`);
    await page.getByText('More options').click();
    await page.getByLabel('Demand confirmed stamps').check();
    await says('Confirmed stamps were demanded');
    await says(`1 document: ${demanded}`);
    t.deepEqual(await barriersOf(page), []);
    await page.getByRole('button', { name: 'Start again' }).click();
    t.false(await page.getByLabel('Demand confirmed stamps').isChecked());
  }
});

test.serial(
  'the page demands an outside date only with roots in that field, and names a contradiction',
  async (t) => {
    const { page, says } = await openPage(t, true);
    const directory = directoryFor(t, 'taa-check-page-');
    const { scene, genuine, nowMs } = await recordedInvoice(directory, undefined, 11, true);
    const give = (field: string, name: string, bytes: Uint8Array) =>
      page.setInputFiles(field, { name, mimeType: 'application/octet-stream', buffer: Buffer.from(bytes) });
    const { proof: doubted } = await forked({ original: [doubt] }, scene);
    writeFileSync(join(directory, 'verify.html'), checkPage({ genesis: scene.tsa.genesisFile }));
    await page.clock.setFixedTime(nowMs + DAY_MS);
    await page.goto(pathToFileURL(join(directory, 'verify.html')).href);
    await page.getByLabel('Choose files').setInputFiles(genuine);
    await give('#chosen', 'genuine.pdf.proof', await proofOf(scene));
    await says('1 document: 1 Yes, by audits');
    await page.getByText('More options').click();
    await give('#outside', 'second.crt', second.root);
    await says(/1 document: 1 Not shown\.\s.*You have chosen roots at “Demand an outside date”/);
    await give('#outside', 'genesis', scene.tsa.genesisFile);
    await says('No root was added');
    await give('#outside', 'first.crt', first.root);
    await says(/on record by 2026-12-23 .*First/);
    await says('1 document: 1 Yes, by audits');
    await give('#chosen', 'earlier.proof', doubted);
    await says('1 document: 1 In doubt');
    t.regex(await page.locator('#remarks').innerText(), /lists of doubts that contradict each other/);
    t.deepEqual(await barriersOf(page), []);
  },
);
