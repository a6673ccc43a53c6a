/** Tests which files the fields for roots on verify.html take. OpenSSL is the CA. */

import { bytesOf } from '#base/bytes.js';
import { bytesSource } from '#verifier/documents/source.js';
import {
  outsideRootsIn,
  readRootChoice,
  trustedRootsIn,
  withRootFiles,
  type RootFile,
} from '#verifier/pages/roots.js';
import { date, Holder, inPem } from '../../../support/evidence/openssl-ca.js';
import { opensslTest as test } from '../../../support/openssl.js';
import { invoiceOf, type Files } from '../../../support/verifier/validity.js';

const NOW = date('2024-06-01');

const choose = (files: Files) =>
  readRootChoice(
    Object.entries(files).map(([name, bytes]) => ({ name, open: () => Promise.resolve(bytesSource(bytes)) })),
  );

async function rootFilesAfter(...choices: readonly Files[]): Promise<readonly RootFile[]> {
  let files: readonly RootFile[] = [];
  for (const choice of await Promise.all(choices.map(choose)))
    if (!('reason' in choice)) files = withRootFiles(files, choice);
  return files;
}

test('the roots of several choices add up, also under one name, and the same file counts once', async (t) => {
  const first = new Holder('First');
  const second = new Holder('Second');
  const files = await rootFilesAfter(
    { 'root.cer': bytesOf(first.pem) },
    { 'root.cer': second.certificate },
    { 'copy.pem': bytesOf(first.pem) },
  );
  t.is(files.length, 2);
  t.deepEqual(
    trustedRootsIn(files).roots?.map(({ subjectName }) => subjectName.label),
    ['First', 'Second'],
  );
  t.deepEqual(outsideRootsIn(files).outsideDateRoots, [first.certificate, second.certificate]);
});

test('an empty field for roots trusts nothing and demands nothing', (t) => {
  t.deepEqual({ ...trustedRootsIn([]), ...outsideRootsIn([]) }, {});
});

test('a choice of roots is refused as a whole if one of its files is no certificate', async (t) => {
  const root = new Holder('Root');
  const unit = root.issueUnit('TSA');
  const token = unit.stamp(NOW, undefined, [unit, root]);
  const others = {
    'error.pem': bytesOf('<html>Not found</html>'),
    'cut.cer': root.certificate.subarray(0, -1),
    'root.crl': root.crl({ from: NOW, until: NOW + 1 }),
    'invoice.pdf': await invoiceOf(unit, NOW),
    'carries-its-root.tsr': token,
    'carries-its-root.pem': bytesOf(inPem('PKCS7', token)),
  };
  for (const [name, bytes] of Object.entries(others))
    t.like(await choose({ 'root.pem': bytesOf(root.pem), [name]: bytes }), { name });
});
