/** Tests that certificates and CRLs take part in deciding which stamps count, and which stamps cover others. OpenSSL acts as the CA. */

import type { ExecutionContext } from 'ava';
import { bytesOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { DAY_S } from '#base/time/types.js';
import { stampedPdf } from '#lab/rfc3161/sample-pdf.js';
import { readSignedData, readSignerInfo } from '#verifier/documents/signatures/signed-data.js';
import { Holder } from '../../../support/evidence/openssl-ca.js';
import { opensslTest as test } from '../../../support/openssl.js';
import { tokenOver } from '../../../support/verifier/documents/documents.js';
import {
  attribute,
  SIGNATURE_TIME_STAMP,
  signatureOver,
} from '../../../support/verifier/documents/signatures.js';
import { zipOf } from '../../../support/verifier/documents/zip.js';
import { checkFiles, invoiceOf, tsaOf, type Files } from '../../../support/verifier/validity.js';

const day = (number: number): number => Date.UTC(2026, 3, number) / 1000;
const invoice = bytesOf('an invoice');

/** The CA revokes the stolen unit on 20 April, and the reader checks on 25 April. */
function makeWorld() {
  const ca = new Holder('CA');
  const honest = ca.issueUnit('Honest unit');
  const stolen = ca.issueUnit('Stolen unit');
  const revoked = [{ holder: stolen, at: day(20), reason: 'keyCompromise' }] as const;
  const crl = ca.crl({ from: day(24), until: day(25) + DAY_S, revoked });
  return { ca, honest, stolen, crl };
}

let made: ReturnType<typeof makeWorld> | undefined;
const world = () => (made ??= makeWorld());

/** Each line has the answer, the day of April and the warnings. */
async function linesOf(t: ExecutionContext, files: Files): Promise<Record<string, string>> {
  const { ca, crl } = world();
  const ran = await checkFiles(t, { 'ca.crl': crl, ...files }, { now: day(25), roots: ca.certificate }, [
    '-o',
    'json',
  ]);
  return Object.fromEntries(
    ran
      .documents()
      .map(({ file, answer, time, warnings }) => [
        file,
        [answer, time?.slice(8, 10), ...warnings.map(({ code }) => code)].join(' ').trim(),
      ]),
  );
}

test('a token over a byte range does not cover the forged stamp in the gap of that range', async (t) => {
  const { honest, stolen } = world();
  let token: Uint8Array = new Uint8Array(0);
  await stampedPdf((request) => (token = tsaOf(honest, day(10))(request)));
  const forged = await invoiceOf(stolen, day(2));
  t.deepEqual(await linesOf(t, { 'a.pdf': forged, 'a.tsr': token }), { 'a.pdf': 'valid 10' });
  const overAll = honest.stamp(day(10), sha256(forged));
  t.deepEqual(await linesOf(t, { 'a.pdf': forged, 'a.tsr': overAll }), { 'a.pdf': 'valid 02' });
});

for (const [name, isAttached] of [
  ['a.p7m', true],
  ['a.txt', false],
] as const)
  test(`a token over the value of the signature of ${name} does not cover a forged unsigned attribute`, async (t) => {
    const { honest, stolen } = world();
    const unsigned = (value: Uint8Array) => [
      attribute(SIGNATURE_TIME_STAMP, stolen.stamp(day(2), sha256(value))),
    ];
    const signature = signatureOver(invoice, { isAttached, unsigned });
    const files: Files = isAttached ? { 'a.p7m': signature } : { 'a.txt': invoice, 'a.p7s': signature };
    const { signature: value } = readSignerInfo(readSignedData(signature).signers[0]);
    const over = (bytes: Uint8Array): Files => ({ ...files, 'x.tsr': honest.stamp(day(10), sha256(bytes)) });
    t.deepEqual(await linesOf(t, over(value)), { [name]: 'valid 10' });
    t.deepEqual(await linesOf(t, over(signature)), { [name]: 'valid 02' });
  });

test('the stamp of a ZIP file covers the tokens in it, and no token beside it', async (t) => {
  const { honest, stolen } = world();
  const token = stolen.stamp(day(2), sha256(invoice));
  const stamped = (zip: Uint8Array): Files => ({ 'x.zip': zip, 'x.tsr': honest.stamp(day(10), sha256(zip)) });
  const withToken = zipOf([
    ['a.txt', invoice],
    ['a.tsr', token],
  ]);
  t.like(await linesOf(t, stamped(withToken)), { 'x.zip/a.txt': 'valid 02' });
  t.deepEqual(await linesOf(t, { ...stamped(zipOf([['a.txt', invoice]])), 'a.tsr': token }), {
    'x.zip': 'valid 10',
    'a.tsr': 'contentMissing 02',
  });
});

test('a token in a folder of tokens counts if its renewal keeps it valid', async (t) => {
  const { honest, stolen } = world();
  const token = stolen.stamp(day(2), sha256(invoice));
  const tokens = { 'ts/1.tsr': token, 'ts/2.tsr': honest.stamp(day(10), sha256(token)) };
  t.deepEqual(await linesOf(t, { 'a.txt': invoice, ...tokens }), { 'a.txt': 'valid 02' });
});

test('no revoked or home-made stamp from another folder changes a Valid document', async (t) => {
  const { honest, stolen } = world();
  const sent = {
    'sender/revoked.tsr': stolen.stamp(day(2), sha256(invoice)),
    'sender/home-made.tsr': tokenOver(invoice, 3),
    'sender/a.txt.p7s': signatureOver(bytesOf('another invoice')),
  };
  for (const tokenName of ['a.txt.tsr', 'tokens/a.txt.tsr'])
    t.deepEqual(
      await linesOf(t, { 'a.txt': invoice, [tokenName]: honest.stamp(day(10), sha256(invoice)), ...sent }),
      {
        'a.txt': 'valid 10',
        'sender/revoked.tsr': 'contentMissing 02',
        'sender/home-made.tsr': 'contentMissing 03',
        'sender/a.txt.p7s': 'noStamp',
      },
    );
});

test("a stamp on the reader's CRL gives that file a line, and the CRL still revokes", async (t) => {
  const { ca, honest, stolen, crl } = world();
  const clean = ca.crl({ from: day(19), until: day(26) });
  const forgery = { 'ca.crl': clean, 'f.txt': invoice, 'f.tsr': stolen.stamp(day(2), sha256(invoice)) };
  for (const name of ['crl.der', 'list.pdf'])
    t.deepEqual(
      await linesOf(t, { ...forgery, [name]: crl, 'sent/x.tsr': honest.stamp(day(24), sha256(crl)) }),
      {
        'f.txt': 'inDoubt 02',
        [name]: 'valid 24',
      },
    );
});
