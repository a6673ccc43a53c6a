/** Tests the laboratory's RFC 3161 TSA, with `openssl ts` as its client. */

import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { hexOf } from '#base/bytes.js';
import { explicit, integer, octetString, oid, sequence } from '#base/der.js';
import { oids } from '#base/oids.js';
import { answerTimeStampRequest, rejection } from '#lab/rfc3161/responder.js';
import { startTimeStampServer } from '#lab/rfc3161/server.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { encodePem } from '#platform/pki/pem.js';
import { checkSignature, readTimeStampToken } from '#evidence/time-stamp-token.js';
import { directoryFor } from '../../support/directory-for.js';
import { opensslTest } from '../../support/openssl.js';

const imprint = (hash: string, bytes: number): Uint8Array =>
  sequence(sequence(oid(hash)), octetString(new Uint8Array(bytes)));
const SHA256 = imprint(oids.sha256, 32);

const post = (url: string, body: Uint8Array, type = 'application/timestamp-query'): Promise<Response> =>
  fetch(url, { method: 'POST', body: Buffer.from(body), headers: { 'content-type': type } });
const stamp = async (url: string, request: Uint8Array): Promise<Uint8Array> =>
  new Uint8Array(await (await post(url, request)).arrayBuffer());

opensslTest(
  'openssl verifies a token of the laboratory against its request, and reads a rejection',
  async (t) => {
    const tsa = await startTimeStampServer({ accuracyMs: 1500 });
    t.teardown(() => tsa.close());
    const cwd = directoryFor(t);
    const ts = (...words: string[]): Buffer =>
      execFileSync('openssl', ['ts', ...words], { cwd, stdio: 'pipe' });
    writeFileSync(join(cwd, 'root.crt'), encodePem('CERTIFICATE', tsa.unit.root));
    const request = ts('-query', '-data', 'root.crt', '-sha512', '-cert');
    const response = await stamp(tsa.url, request);
    writeFileSync(join(cwd, 'request'), request);
    writeFileSync(join(cwd, 'response'), response);
    t.regex(
      ts('-verify', '-queryfile', 'request', '-in', 'response', '-CAfile', 'root.crt').toString(),
      /: OK/,
    );
    t.regex(ts('-reply', '-in', 'response', '-text').toString(), /Accuracy: 0x01 seconds, 0x01F4 millis/);
    const token = readTimeStampToken(response);
    t.is(token && checkSignature(token, []), 'sound');
    writeFileSync(join(cwd, 'response'), rejection('timeNotAvailable', 'Closed.'));
    t.regex(ts('-reply', '-in', 'response', '-text').toString(), /time source is not available/);
  },
);

test('the genTime of the laboratory follows its clock, offset and resolution', async (t) => {
  const tsa = await startTimeStampServer({
    now: () => BigInt(Date.UTC(2027, 0, 31, 23, 59, 59)) * 1_000_000n,
  });
  t.teardown(() => tsa.close());
  const genTime = async (): Promise<string | undefined> =>
    readTimeStampToken(await stamp(tsa.url, sequence(integer(1), SHA256)))?.genTime;
  t.is(await genTime(), '20270131235959Z');
  tsa.configure({ offsetNs: 1_970_999_999n });
  t.is(await genTime(), '20270201000000.97Z');
  tsa.configure({ wholeSeconds: true });
  t.is(await genTime(), '20270201000000Z');
  t.is((await fetch(tsa.url)).status, 405);
  t.is((await post(tsa.url, SHA256, 'text/plain')).status, 415);
  t.is((await post(tsa.url, new Uint8Array(9000))).status, 413);
});

test('the TSA of the laboratory rejects what it cannot grant, with the failure bit of RFC 3161', (t) => {
  const unit = createUnit('Test');
  const cases = [
    ['03020780', sequence(integer(1), imprint('1.3.14.3.2.26', 20))],
    ['03020520', sequence(integer(2), SHA256)],
    ['03020204', sequence(integer(1), imprint(oids.sha256, 31))],
    ['03020204', new Uint8Array(0)],
    ['0303000001', sequence(integer(1), SHA256, oid('1.2.3'))],
    ['030407000080', sequence(integer(1), SHA256, explicit(0, sequence()))],
  ] as const;
  for (const [failInfo, request] of cases)
    t.regex(hexOf(answerTimeStampRequest(request, unit, 0n)), new RegExp(`^30..30..020102.*${failInfo}$`));
});

test('the TSA of the laboratory takes any octet but zero for TRUE, as LibreOffice needs', (t) => {
  const unit = createUnit('Test');
  const carriesCertificate = (octet: number): boolean =>
    hexOf(
      answerTimeStampRequest(sequence(integer(1), SHA256, Uint8Array.of(1, 1, octet)), unit, 0n),
    ).includes(hexOf(unit.certificate));
  t.deepEqual([0, 1, 0xff].map(carriesCertificate), [false, true, true]);
});
