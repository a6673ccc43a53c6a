/** Tests that a flag that names an output file overwrites an earlier output, but never a user's document. */

import { chmodSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { concat, equalBytes } from '#base/bytes.js';
import { encode } from '#base/cbor.js';
import { sha256 } from '#base/crypto.js';
import { document as svgDocument } from '#operations/auditor/clock-charts/svg.js';
import { generateKey, spkiOf } from '#platform/pki/signer.js';
import { bodyKind } from '../../../../cmd/taactl/commands/audit/output-kinds.js';
import { writeDrawing } from '../../../../cmd/taactl/commands/clock/drawing-file.js';
import { directoryFor } from '../../../support/directory-for.js';
import { AuditedDevice } from '../../../support/evidence/audited-device.js';
import { fixture } from '../../../support/evidence/fixtures.js';
import { copiedDirectory } from '../../../support/taactl/copied-directory.js';
import { taactl } from '../../../support/taactl/run.js';
import { commandLineOf, serveCluster } from '../../../support/taactl/served-cluster.js';
import { tokenOver } from '../../../support/verifier/documents/documents.js';

function folderFor(t: ExecutionContext) {
  const folder = directoryFor(t);
  return (name: string, contents?: string | Uint8Array): string => {
    if (contents !== undefined) writeFileSync(join(folder, name), contents);
    return join(folder, name);
  };
}

/** The command must end with a usage error, and leave the file as it was. */
async function refuses(t: ExecutionContext, words: readonly string[], file: string): Promise<void> {
  const before = readFileSync(file);
  const { code, err } = await taactl([...words, file]);
  t.is(code, 2, err);
  t.deepEqual(readFileSync(file), before);
}

for (const [flag, extension] of [
  ['--report', 'html'],
  ['--csv-file', 'csv'],
] as const) {
  test(`${flag} replaces an empty file and an earlier result in either language, but no document`, async (t) => {
    const file = folderFor(t);
    const check = ['check', file('other.txt', 'other')];
    await refuses(t, [...check, flag], file(`invoice.${extension}`, '<title>Invoice</title> 10000 yen'));
    const result = file(`result.${extension}`, '');
    const written = new Set<string>();
    for (const language of ['ja', 'en', 'ja']) {
      t.is((await taactl([...check, flag, result, '--language', language])).code, 6);
      written.add(readFileSync(result, 'utf8').includes('タイムスタンプ') ? 'ja' : 'en');
    }
    t.deepEqual([...written], ['ja', 'en']);
  });

  test(`${flag} keeps an earlier result that has been time-stamped`, async (t) => {
    for (const tokenName of [`result.${extension}.tsr`, 'result.tsr']) {
      const file = folderFor(t);
      const check = ['check', file('other.txt', 'other'), flag];
      const result = file(`result.${extension}`);
      await taactl([...check, result]);
      file(tokenName, tokenOver(readFileSync(result)));
      await refuses(t, check, result);
    }
  });

  test(`${flag} replaces a result that only shares its name with a stamped document`, async (t) => {
    const file = folderFor(t);
    const invoice = Buffer.from('10000 yen');
    file('invoice.tsr', tokenOver(invoice));
    const check = ['check', file('invoice.txt', invoice), flag, file(`invoice.${extension}`)];
    for (const run of ['first', 'second']) t.is((await taactl(check)).code, 6, run);
  });

  test(`${flag} reports that the document of its name was altered since the last run`, async (t) => {
    const file = folderFor(t);
    const invoice = Buffer.from('10000 yen');
    file('invoice.tsr', tokenOver(invoice));
    const result = file(`invoice.${extension}`);
    const check = ['check', file('invoice.txt', invoice), flag, result];
    await taactl(check);
    const before = readFileSync(result);
    file('invoice.txt', '90000 yen');
    t.is((await taactl(check)).code, 4);
    t.notDeepEqual(readFileSync(result), before);
  });

  test(`${flag} keeps a result whose full name a token bears, although the token does not match`, async (t) => {
    const file = folderFor(t);
    const check = ['check', file('other.txt', 'other'), flag];
    const result = file(`result.${extension}`);
    await taactl([...check, result]);
    file(`result.${extension}.tsr`, tokenOver(Buffer.from('an earlier version')));
    await refuses(t, check, result);
  });
}

test('--raw replaces an earlier record, but neither a document nor evidence', async (t) => {
  const file = folderFor(t);
  const { path } = await copiedDirectory({ hasSnapshot: true });
  const evidence = readFileSync(fixture('formats/proof/token.proof'));
  for (const command of ['get', 'prove']) {
    const words = ['audit', command, '0', '--data-dir', path, '--raw'];
    for (const run of ['first', 'second']) t.is((await taactl([...words, file('leaf')])).code, 0, run);
    await refuses(t, words, file('a.txt', 'a letter'));
    await refuses(t, words, file('a.proof', evidence));
  }
});

test('--raw and --svg keep the mode of the file that they replace', async (t) => {
  const file = folderFor(t);
  const { path } = await copiedDirectory({ hasSnapshot: true });
  const writers = {
    leaf: () => taactl(['audit', 'get', '0', '--data-dir', path, '--raw', file('leaf')]),
    'a.svg': () => writeDrawing(file('a.svg'), svgDocument(9, 9, 'title', [], [])),
  };
  for (const [name, write] of Object.entries(writers))
    for (const mode of [0o600, 0o664]) {
      chmodSync(file(name, ''), mode);
      await write();
      t.not(statSync(file(name)).size, 0);
      t.is(statSync(file(name)).mode & 0o777, mode, name);
    }
});

test('--body takes only CBOR without the marks of evidence, or the same bytes, for an earlier body', (t) => {
  const isBody = (contents: string | Uint8Array) =>
    bodyKind(Buffer.from('the next body')).recognises(Buffer.from(contents));
  t.true(isBody(readFileSync(fixture('formats/tsa/stopped.cbor'))));
  t.true(isBody('the next body'));
  t.false(isBody('a long passphrase'));
  t.false(isBody('-----BEGIN PRIVATE KEY-----'));
  for (const name of ['receipt.cbor', 'bracket.cbor', 'coverage/genesis.cbor', 'proof/token.proof'])
    t.false(isBody(readFileSync(fixture(`formats/${name}`))), name);
});

test.serial('--body can be repeated for details that are a PDF, and still keeps another PDF', async (t) => {
  const file = folderFor(t);
  const tsa = new AuditedDevice();
  const { clusterId } = tsa.genesis;
  const body = Buffer.from('%PDF-1.7\n%\xe2\xe3\xcf\xd3 contract', 'latin1');
  const bodySalt = new Uint8Array(16);
  const details = sha256(concat([bodySalt, body]));
  const client = {
    subscriber: 's-2',
    identity: `taa://${clusterId}/client/tsa2`,
    spki: spkiOf(generateKey('ecdsa-p256')),
  };
  tsa.order({ command: 'registerClient', ...client, policy: {}, details }, { body, bodySalt });
  const leaf = tsa.cluster.leaves.findIndex((one) => Buffer.from(one).includes(Buffer.from(details)));
  const { node, appoint } = await serveCluster(t, tsa.keyed);
  node.backend.log.body = (hash) =>
    Promise.resolve({ hash, salt: bodySalt, bytes: equalBytes(hash, details) ? body : encode({ v: 1 }) });
  const run = commandLineOf(appoint('ann', 'admin'));

  for (const attempt of ['first', 'second'])
    t.like(await run(`audit get ${leaf} --body ${file('details.pdf')}`), { code: 0 }, attempt);
  t.deepEqual(readFileSync(file('details.pdf')), body);
  t.like(await run(`audit get ${leaf} --body ${file('invoice.pdf', body.subarray(0, -1))}`), { code: 2 });
});

test('--svg replaces an earlier drawing, but no other picture', async (t) => {
  const file = folderFor(t);
  for (const title of ['first', 'second'])
    await writeDrawing(file('a.svg'), svgDocument(9, 9, title, [], []));
  t.regex(readFileSync(file('a.svg'), 'utf8'), /second/);
  const logo = '<?xml version="1.0"?>\n<svg xmlns="http://www.w3.org/2000/svg"><title>Logo</title></svg>';
  await t.throwsAsync(writeDrawing(file('logo.svg', logo), 'drawing'), { code: 'USAGE' });
  t.is(readFileSync(file('logo.svg'), 'utf8'), logo);
});
