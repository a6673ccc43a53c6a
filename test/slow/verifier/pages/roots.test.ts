/** Tests in a real browser that verify.html validates an invoice's stamp from an unaudited TSA against the user's root certificates. OpenSSL is the CA. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { DAY_S } from '#base/time/types.js';
import { checkPage } from '#verifier/pages/pages.js';
import { barriersOf, startBrowser } from '../../../support/browser.js';
import { directoryFor } from '../../../support/directory-for.js';
import { date, Holder } from '../../../support/evidence/openssl-ca.js';
import { opensslTest as test } from '../../../support/openssl.js';
import { invoiceOf } from '../../../support/verifier/validity.js';

const NOW = date('2024-06-01');
const CURRENT = { from: NOW - DAY_S, until: NOW + DAY_S };

test("the page calls a stamp Valid under the visitor's roots, until an OCSP response revokes it", async (t) => {
  t.timeout(300_000);
  const root = new Holder('Example root');
  const unit = root.issueUnit('Supplier TSA');
  const folder = directoryFor(t);
  const write = (name: string, contents: string | Uint8Array): string => {
    writeFileSync(join(folder, name), contents);
    return join(folder, name);
  };
  const browser = await startBrowser();
  t.teardown(() => browser.close());
  const page = await browser.newPage();
  page.setDefaultTimeout(100_000);
  await page.clock.setFixedTime(NOW * 1000);
  await page.goto(pathToFileURL(write('verify.html', checkPage())).href);
  const shows = (text: string) => page.locator('#verdict', { hasText: text }).waitFor();

  await page.setInputFiles('#chosen', write('invoice.pdf', await invoiceOf(unit, date('2024-03-01'))));
  await shows('No evidence');
  await page.setInputFiles('#chosen', write('dropped.pem', root.pem));
  await shows('A root certificate does not count if it is added like a document');
  await page.click('summary');
  await page.setInputFiles('#roots', write('roots.pem', root.pem));
  await shows('Get the current revocation list');
  await page.setInputFiles('#chosen', write('root.crl', root.crl(CURRENT)));
  await shows('Valid, clock not audited');
  t.regex(await page.locator('#report').innerText(), /Trusted roots\W+Example root/);
  t.deepEqual(await barriersOf(page), []);
  await page.setInputFiles('#chosen', write('status.ocsp', root.ocsp(unit, { at: CURRENT.from })));
  await shows('In doubt');
});
