/** Tests verify.html and the status page when they are opened from a disk, in a real browser without a network. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import test from 'ava';
import { hashGenesisFile } from '#evidence/fingerprint.js';
import { statusPage } from '#verifier/pages/pages.js';
import { barriersOf, startBrowser } from '../../../support/browser.js';
import { directoryFor } from '../../../support/directory-for.js';
import { taactl } from '../../../support/taactl/run.js';
import { fixture } from '../../../support/evidence/fixtures.js';
import { PRINTED_FINGERPRINT } from '../../../support/verifier/documents/attachments.js';
import { signingCluster } from '../../../support/verifier/pages/signed-status.js';

const TIMEOUT_MS = 100_000;

test('a browser verifies the golden evidence and a status from a disk, and sends nothing', async (t) => {
  t.timeout(3 * TIMEOUT_MS);
  const directory = directoryFor(t, 'taa-pages-');
  const verifier = join(directory, 'verify.html');
  const index = join(directory, 'index.html');
  t.is((await taactl(['cert', 'page', '--out', verifier])).code, 0);
  const browser = await startBrowser();
  t.teardown(() => browser.close());
  const page = await browser.newPage({ offline: true, locale: 'en-GB' });
  page.setDefaultTimeout(TIMEOUT_MS);
  const remarks: string[] = [];
  page.on('request', (request) => request.isNavigationRequest() || remarks.push(request.url()));
  page.on('console', (line) => remarks.push(line.text()));
  page.on('pageerror', (error) => remarks.push(error.message));
  const says = (words: string) => page.locator('main').getByText(words).first().waitFor();

  await page.goto(pathToFileURL(verifier).href);
  const chosen = page.getByLabel('Choose files');
  await chosen.setInputFiles(['formats/bracket.cbor', 'tokens/rsa.tsr'].map((name) => fixture(name)));
  await says('The genesis is missing');
  await chosen.setInputFiles({
    name: '<img src=x>',
    mimeType: 'text/plain',
    buffer: readFileSync(fixture('formats/bracket-genesis.cbor')),
  });
  const typeFingerprintOf = async (name: string): Promise<void> => {
    const { fingerprint } = hashGenesisFile(readFileSync(fixture(name)));
    await page.getByLabel('Fingerprint of the TAA', { exact: true }).fill(fingerprint);
    await page.keyboard.press('Enter');
  };
  await says('Type the fingerprint of the TAA');
  await typeFingerprintOf('formats/bracket-genesis.cbor');
  await says('Provisional: the evidence is genuine');
  await says('C=JP, O=Example TSA, CN=Unit 1');
  t.deepEqual(await barriersOf(page), []);
  await page.getByRole('button', { name: 'Remove: <img src=x>' }).click();
  const other = JSON.stringify([...readFileSync(fixture('formats/members-genesis.cbor'))]);
  await page.evaluate(`const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File([new Uint8Array(${other})], 'genesis'));
    document.body.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true }))`);
  await typeFingerprintOf('formats/members-genesis.cbor');
  await says('Not verified');
  await page.getByRole('link', { name: '日本語' }).click();
  await says('検証できません');

  await page.getByRole('link', { name: 'English' }).click();
  await page.getByRole('button', { name: 'Start again' }).click();
  await chosen.setInputFiles(fixture('documents/printed-certificate.pdf'));
  await says('Type the fingerprint of the TAA');
  await page.getByLabel('Fingerprint of the TAA', { exact: true }).fill(PRINTED_FINGERPRINT);
  await page.keyboard.press('Enter');
  await says('Compare the printed values');
  t.is(await page.locator('.good').count(), 0);
  await says('Compare with the sheet');
  t.deepEqual(await barriersOf(page), []);
  await chosen.setInputFiles(fixture('documents/stamped.pdf'));
  await says('Not opened');

  const { genesisFile, status, signed } = signingCluster();
  writeFileSync(index, statusPage(status, signed(), genesisFile));
  await page.clock.setFixedTime(status.made * 1000);
  await page.goto(pathToFileURL(index).href);
  await says('In service, but not at every site');
  await says('</script><b>"tokyo"');
  await page.clock.setFixedTime(status.stale * 1000);
  await says('This status is out of date');
  writeFileSync(index, statusPage(status, signed().replace('reduced', 'operating'), genesisFile));
  await page.reload();
  await says('this status was altered');
  t.deepEqual(remarks, []);
});
