/** Tests in a real browser that verify.html validates an invoice's stamp from an unaudited TSA against the user's root certificates. OpenSSL is the CA. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { ExecutionContext } from 'ava';
import { DAY_S } from '#base/time/types.js';
import { checkPage } from '#verifier/pages/pages.js';
import { barriersOf, dropOn, startBrowser } from '../../../support/browser.js';
import { directoryFor } from '../../../support/directory-for.js';
import { date, Holder } from '../../../support/evidence/openssl-ca.js';
import { opensslTest as test } from '../../../support/openssl.js';
import { invoiceOf } from '../../../support/verifier/validity.js';

const NOW = date('2024-06-01');
const CURRENT = { from: NOW - DAY_S, until: NOW + DAY_S };

async function openPage(t: ExecutionContext) {
  t.timeout(300_000);
  const folder = directoryFor(t);
  const write = (name: string, contents: string | Uint8Array): string => {
    writeFileSync(join(folder, name), contents);
    return join(folder, name);
  };
  const browser = await startBrowser();
  t.teardown(() => browser.close());
  const page = await browser.newPage();
  page.setDefaultTimeout(100_000);
  page.on('pageerror', (error) => t.fail(error.message));
  await page.clock.setFixedTime(NOW * 1000);
  await page.goto(pathToFileURL(write('verify.html', checkPage())).href);
  const shows = (text: string) => page.locator('#verdict', { hasText: text }).waitFor();
  return { page, write, shows };
}

test("the page calls a stamp Valid under the visitor's roots, until an OCSP response revokes it", async (t) => {
  const { page, write, shows } = await openPage(t);
  const root = new Holder('Example root');
  const unit = root.issueUnit('Supplier TSA');
  await page.setInputFiles('#chosen', write('invoice.pdf', await invoiceOf(unit, date('2024-03-01'))));
  await shows('get the root certificate from that CA, never from the sender');
  await page.setInputFiles('#chosen', write('dropped.pem', root.pem));
  await shows('A root certificate does not count if it is added like a document');
  await page.getByRole('button', { name: 'Go to the roots' }).click();
  t.is(await page.evaluate('document.activeElement.id'), 'roots');
  await page.setInputFiles('#roots', write('roots.pem', root.pem));
  await shows('Get the current revocation list');
  await page.setInputFiles('#chosen', write('root.crl', root.crl(CURRENT)));
  await shows('Valid, clock not audited');
  t.regex(await page.locator('#report').innerText(), /Trusted roots\W+Example root/);
  t.deepEqual(await barriersOf(page), []);
  await page.setInputFiles('#chosen', write('status.ocsp', root.ocsp(unit, { at: CURRENT.from })));
  await shows('In doubt');
});

test('roots that are dropped on their field add up, are listed, and can be removed', async (t) => {
  const { page, write, shows } = await openPage(t);
  const first = new Holder('First root');
  const second = new Holder('Second root');
  const files: string[] = [];
  for (const [n, root] of [first, second].entries())
    files.push(
      write(`${n}.pdf`, await invoiceOf(root.issueUnit(`TSA ${n}`), date('2024-03-01'))),
      write(`${n}.crl`, root.crl(CURRENT)),
    );
  const firstFile = write('first.pem', first.pem);
  const secondFile = write('second.cer', second.certificate);
  const listed = () => page.locator('#roots-field li').allInnerTexts();

  await dropOn(page.locator('#verdict'), [...files, secondFile]);
  await shows('A root certificate does not count');
  await page.getByRole('button', { name: 'Go to the roots' }).click();
  await dropOn(page.locator('#roots-field'), [firstFile, files[0] as string]);
  await shows('No root was added');
  t.deepEqual(await listed(), []);
  await dropOn(page.locator('#roots-field'), [firstFile]);
  await page.locator('#totals', { hasText: /Valid, clock not audited\s*1/ }).waitFor();
  await dropOn(page.locator('#roots-field'), [secondFile]);
  await shows('2 documents: 2 Valid');
  t.regex((await listed()).join(), /First root\s+first\.pem.*Second root\s+second\.cer/s);
  t.is(await page.locator('#files li', { hasText: 'first.pem' }).count(), 0);
  t.deepEqual(await barriersOf(page), []);

  await page.getByRole('button', { name: 'Remove: first.pem' }).click();
  await shows('The stamp leads to none of your roots');
  await page.getByRole('button', { name: 'Start again' }).click();
  t.deepEqual(await listed(), []);
});
