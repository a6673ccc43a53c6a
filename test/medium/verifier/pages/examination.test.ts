/** Tests the answers and prompts of verify.html for the files that it is given, and compares them with those of `taactl cert verify`. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { bytesOf, hexOf } from '#base/bytes.js';
import { nodeVerifier, sha256 } from '#base/crypto.js';
import { encodePem } from '#platform/pki/pem.js';
import type { Presentation } from '#evidence/messages/text.js';
import { readGivenFile } from '#verifier/pages/given-files.js';
import { answerNamed, unnamed } from '../../../support/verifier/pages/named-taas.js';
import { withFiles } from '#verifier/pages/same-names.js';
import { presentAnswer, fileHashSections } from '#verifier/pages/outcome-messages.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { taiNs } from '#base/time/types.js';
import { formatUtc } from '#base/time/utc-label.js';
import { decodeBracket } from '#evidence/moment/bracket.js';
import { bytesSource } from '#verifier/documents/source.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { decodeReceipt } from '#evidence/log/receipt.js';
import { S } from '../../../support/state-machine/cluster.js';
import { directoryFor } from '../../../support/directory-for.js';
import { taactl } from '../../../support/taactl/run.js';
import { AuditedDevice, DAY, instant, LEASE } from '../../../support/evidence/audited-device.js';
import { fixture } from '../../../support/evidence/fixtures.js';
import type { Language } from '#base/language.js';
import { bracketFromLog } from '../../../support/operations/auditor/bracket-from-log.js';

const golden = (name: string): Uint8Array => new Uint8Array(readFileSync(fixture(name)));
const genesis = golden('formats/bracket-genesis.cbor');
const bracket = golden('formats/bracket.cbor');
const token = golden('tokens/rsa.tsr');
const [first = bracket, next = bracket] = decodeBracket(bracket).receipts;
const { certificate } = decodeReceipt(first);

const findingOf = (files: readonly Uint8Array[], typed: { at?: string; published?: string } = {}) =>
  answerNamed({ files: files.map(unnamed), at: '', ...typed });

const wordsOf = ({ title, lead, sections }: Presentation, language: Language): string =>
  [title, lead, ...sections.flatMap(({ lines }) => lines.map(({ text }) => text))]
    .map((one) => one[language])
    .join('\n');

test('a damaged genesis, and the proof of another token, are each named as the wrong file', (t) => {
  const named = (name: string, bytes: Uint8Array) => ({ ...unnamed(bytes), name });
  const lackOf = (...files: ReturnType<typeof named>[]) => answerNamed({ files, at: '' });
  const proof = named('other.proof', golden('formats/proof/token.proof'));
  const damaged = named('genesis', genesis.subarray(0, 99));
  t.like(lackOf({ ...named('a.txt', bytesOf('text')), kind: 'document' }, damaged), {
    distrust: { is: 'lacking', lack: 'readableGenesis', files: ['genesis'] },
  });
  t.like(lackOf(named('a.tsr', token), proof, named('genesis', golden('formats/proof/genesis.cbor'))), {
    is: 'lacking',
    lack: 'ownProof',
    files: ['other.proof'],
  });
});

test('files are recognised by what they hold, also as PEM', (t) => {
  const armoured = bytesOf(
    encodePem('CERTIFICATE', certificate).replaceAll('CERTIFICATE', 'CMS').replaceAll('\n', '\r\n'),
  );
  const files = [
    genesis,
    bracket,
    first,
    certificate,
    armoured,
    token,
    golden('tokens/sha1.tsr'),
    golden('tokens/rsa.crt'),
    new Uint8Array(0),
  ];
  t.deepEqual(
    files.map((file) => unnamed(file).kind),
    ['genesis', 'bracket', 'receipt', 'certificate', 'certificate', 'token', 'token', 'roots', 'unknown'],
  );
});

test('missing or surplus files cause a prompt, never a verdict', (t) => {
  const cases = {
    evidence: findingOf([genesis, token]),
    genesis: findingOf([first]),
    moment: findingOf([genesis, first, next]),
    knownFiles: findingOf([genesis, first, bytesOf('Dear court')]),
    oneOfEach: findingOf([genesis, bracket, token, token]),
    fingerprints: findingOf([genesis, golden('formats/members-genesis.cbor'), first], { published: '' }),
    oneQuestion: findingOf([genesis, bracket, token], { at: '2026-12-23' }),
    readableMoment: findingOf([genesis, bracket], { at: '01/02/2026' }),
    readableHash: findingOf([genesis, first], { published: 'abc' }),
  };
  for (const [lack, finding] of Object.entries(cases)) t.like(finding, { is: 'lacking', lack });
});

test('a certificate holds with its own receipt only, also beside other evidence', (t) => {
  t.like(findingOf([certificate, genesis, first]), { is: 'certificate' });
  t.like(findingOf([certificate, genesis]), { codes: ['RECEIPT_MISSING'] });
  t.like(findingOf([certificate, genesis, next]), { codes: ['RECEIPT_OF_ANOTHER_CERTIFICATE'] });
  t.like(findingOf([certificate, genesis, bracket, token]), { codes: ['RECEIPT_MISSING'] });
  t.like(findingOf([genesis, bracket, golden('tokens/sha1.tsr')]), { judged: { answer: 'notShown' } });
});

test('a genesis that is not built in gives no answer until its fingerprint is typed', (t) => {
  const hash = hexOf(verifyGenesis(genesis, nodeVerifier).hash);
  const shown = (published: string) => presentAnswer(findingOf([genesis, first], { published }), taiNs(0n));
  for (const files of [[first], [bracket, token]])
    t.like(findingOf([genesis, ...files], { published: '' }), { is: 'lacking', lack: 'fingerprint' });
  t.like(findingOf([genesis, first], { published: hash.toUpperCase().replace(/../g, '$&:') }), {
    is: 'certificate',
  });
  const yearAt = Buffer.from(token)
    .toString('latin1')
    .search(/20\d{12}[.Z]/);
  const altered = token.with(yearAt + 3, (token[yearAt + 3] ?? 0) ^ 1);
  t.like(findingOf([genesis, bracket, altered], { published: '' }), { codes: ['TOKEN_ALTERED'] });
  t.regex(shown('0'.repeat(64)).title.en, /^Not verified: the fingerprint of this genesis is not the one/);
});

test('the SHA-256 of the genesis file is accepted and explained, and that of any other file is refused', (t) => {
  const fingerprint = hexOf(verifyGenesis(genesis, nodeVerifier).hash);
  const fileHash = hexOf(sha256(genesis));
  const shown = (published: string) => presentAnswer(findingOf([genesis, first], { published }), taiNs(0n));
  const explained = shown(fileHash.toUpperCase());
  t.deepEqual({ ...explained, sections: [] }, { ...shown(fingerprint), sections: [] });
  t.like(explained.sections.at(-1)?.lines.at(-1), { tone: 'good', exact: fingerprint });
  t.regex(wordsOf(explained, 'en'), /value that you typed is the SHA-256 of this genesis file/);
  t.notRegex(wordsOf(shown(fingerprint), 'en'), /SHA-256/);
  t.throws(() => verifyGenesis(genesis, nodeVerifier, sha256(genesis)), { code: 'GENESIS_INCONSISTENT' });

  const other = golden('formats/members-genesis.cbor');
  for (const file of [other, first])
    t.like(findingOf([genesis, first], { published: hexOf(sha256(file)) }), { codes: ['OTHER_GENESIS'] });
  const withBoth = (published: string) => findingOf([bytesOf('%PDF-1.7'), genesis, other], { published });
  t.like(withBoth(''), { trusted: { length: 0 }, distrust: { lack: 'fingerprints' } });
  t.like(withBoth(fileHash), { trusted: { length: 1 }, distrust: undefined });
  const both = withBoth(`${fingerprint} ${hexOf(sha256(other))}`);
  const trusted = both.is === 'documents' ? both.trusted : [];
  t.deepEqual(
    trusted.map(({ pinnedBy }) => pinnedBy),
    ['typedHash', 'typedFileHash'],
  );
  t.is(fileHashSections(trusted).length, 1);
});

test('a page with a genesis needs no other, and trusts no other', (t) => {
  const other = golden('formats/members-genesis.cbor');
  const on = (own: Uint8Array, ...files: readonly Uint8Array[]) =>
    answerNamed({ builtIn: { genesis: own }, files: files.map(unnamed), at: '' });
  for (const files of [[first], [first, genesis]])
    t.like(on(genesis, ...files), { is: 'certificate', trusted: { pinnedBy: 'page' } });
  t.like(on(other, first), { is: 'refused' });
  t.like(on(genesis.subarray(9), first), { codes: ['GENESIS_MALFORMED'] });
  t.like(on(other, first, genesis), { is: 'lacking', lack: 'ownGenesis' });
  t.like(on(other, bytesOf('%PDF-1.7'), genesis), {
    trusted: { length: 1 },
    distrust: undefined,
  });
});

test('the page tells documents from evidence about audits, and never passes over a damaged receipt', async (t) => {
  const outcomeOf = async (given: Readonly<Record<string, Uint8Array>>) => {
    const files = await Promise.all(
      Object.entries(given).map(([name, bytes]) =>
        readGivenFile({ name, open: () => Promise.resolve(bytesSource(bytes)) }),
      ),
    );
    return answerNamed({ files: await withFiles([], files), at: '' });
  };
  const letter = bytesOf('Dear court');
  t.like(await outcomeOf({ 'a.txt': letter, 'a.tsr': token }), { is: 'documents', trusted: { length: 0 } });
  t.like(await outcomeOf({ 'x/a.txt': letter, 'x/a.bracket': bracket, 'x/genesis': genesis }), {
    is: 'documents',
    trusted: [{ pinnedBy: 'typedHash' }],
  });
  t.like(await outcomeOf({ a: first, b: first, c: genesis, d: genesis }), { is: 'certificate' });
  t.like(await outcomeOf({ 'a.receipt': first.subarray(9), genesis }), { lack: 'knownFiles' });
  t.like(await outcomeOf({ 'a.txt': letter, 'a.receipt': first, genesis }), { lack: 'knownFiles' });
});

test('cert page builds in the genesis that it is given, and refuses a file that is none', async (t) => {
  const out = join(directoryFor(t), 'verify.html');
  const write = (file: string) => taactl(['cert', 'page', '--genesis', file, '--out', out]);
  for (const file of [`${out}.missing`, fixture('formats/bracket.cbor')]) t.not((await write(file)).code, 0);
  t.regex(
    (await write(fixture('formats/bracket-genesis.cbor'))).out,
    new RegExp(hexOf(verifyGenesis(genesis, nodeVerifier).hash)),
  );
  const html = readFileSync(out, 'utf8');
  t.true(html.includes(`data-genesis="${Buffer.from(genesis).toString('base64')}"`));
  t.regex(html, /content="default-src 'none'; script-src [^;]+; style-src /);
});

test('the page and taactl give the same answer for each moment of a story', async (t) => {
  const tsa = new AuditedDevice();
  const { device } = tsa;
  const passed = tsa.audit();
  tsa.wait(30n * S);
  tsa.order({ command: 'stopClient', device, reason: '<b>\u202eroom open' });
  tsa.wait(30n * S);
  tsa.order({ command: 'releaseClient', device, reason: 'closed' });
  const again = tsa.audit();
  tsa.wait(LEASE + 600n * S);
  const late = tsa.audit();
  tsa.wait(30n * S);
  tsa.audit(700_000_000n);
  tsa.wait(3n * DAY);
  tsa.audit();
  const directory = directoryFor(t, 'taa-page-');
  const genesisFile = join(directory, 'genesis');
  const file = join(directory, 'bracket');
  writeFileSync(genesisFile, tsa.genesisFile);
  const moments = [
    [again + 20n * S, 'doubt', /^Provisional: [^]*the clock was vouched for/, /^暫定：[^]*時計は ±/],
    [
      passed + 45n * S,
      'bad',
      /^No: a stop order stood since .*\u2068<b>room open\u2069/,
      /停止指示が出ていました/,
    ],
    [
      again + LEASE + 60n * S,
      'bad',
      /^No: the lease of audit 2 had ended/,
      /監査 2 のリースは .*（日本時間）に終了/,
    ],
    [late + 60n * S, 'bad', /^No: audit 4 failed at/, /監査 4 が .*不合格になりました/],
  ] as const;
  for (const [moment, tone, en, ja] of moments) {
    const evidence = await bracketFromLog(tsa.log(), device, instant(moment).at);
    const at = formatUtc(taiNs(moment), builtinLeapTable);
    writeFileSync(file, evidence);
    t.is((await taactl(['cert', 'verify', file, '--genesis', genesisFile, '--at', at])).code, 6);
    const answer = presentAnswer(findingOf([evidence, tsa.genesisFile], { at }), taiNs(0n));
    t.is(answer.tone, tone);
    t.regex(wordsOf(answer, 'en'), en);
    t.regex(wordsOf(answer, 'ja'), ja);
  }
});
