/** Tests that a check reads an hourly list file at most twice, and keeps only the records of the tokens that are being checked. */

import { mock } from 'node:test';
import test from 'ava';
import { hexOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { taiNs } from '#base/time/types.js';
import { verifyGenesis } from '#evidence/genesis.js';
import {
  decodeTokenListsFile,
  encodeTokenListsFile,
  type VerifiedTokenLists,
} from '#evidence/moment/list-file.js';
import { splitByToken } from '#evidence/proof/hourly-list.js';
import { TaaPools } from '#evidence/proof/taa-pools.js';
import { readTimeStampToken, tokenHash } from '#evidence/time-stamp-token.js';
import { openFolder } from '#verifier/documents/folder.js';
import { bytesSource, type DocumentFile } from '#verifier/documents/source.js';
import { examineDocuments } from '#verifier/examination/documents.js';
import { combineTaas } from '#verifier/documents/combine-taas.js';
import { FileEvidence, type ListFinder } from '#verifier/examination/file-evidence.js';
import { busyHours, pathByCustomer } from '../../../support/evidence/busy-hours.js';
import { zipOf } from '../../../support/verifier/documents/zip.js';

const HOURS = 3;
const CUSTOMERS = 4;
const published = busyHours({ hours: HOURS, recordsOfHour: 60, customers: CUSTOMERS });
const allYes = Array.from({ length: HOURS * CUSTOMERS }, () => 'yes');

const first = <T>(items: readonly T[]): T => items[0] as T;

const fileOf = (name: string, bytes: Uint8Array) => ({
  name,
  open: mock.fn(() => Promise.resolve(bytesSource(bytes))),
});

async function setUp() {
  const { tsa, evidence, lists, documents } = await published;
  const now = taiNs(tsa.cluster.now);
  const pools = new TaaPools([verifyGenesis(tsa.genesisFile, nodeVerifier)], nodeVerifier, now);
  pools.add(evidence);
  const listFiles = [...lists].map(([name, bytes]) => fileOf(name, bytes));
  const byCustomer = documents
    .map((one) => [pathByCustomer(one), one.bytes] as const)
    .sort(([a], [b]) => a.localeCompare(b));
  return {
    pools,
    lists: [...lists.values()],
    listFiles,
    byCustomer,
    documentFiles: byCustomer.map(([name, bytes]) => fileOf(name, bytes)),
    tokens: documents.flatMap(({ bytes }) => readTimeStampToken(bytes) ?? []),
    findList: (name: string) => listFiles.filter((file) => file.name === name),
    answersOf: async (files: readonly DocumentFile[], findList?: ListFinder) => {
      const folder = await openFolder(files);
      const { documents: checked } = await examineDocuments({
        folder,
        now,
        evidence: new FileEvidence(pools, findList),
      });
      return Array.fromAsync(checked, ({ result }) => result?.answer);
    },
  };
}

test('a list that is found by its name is read once, although the documents are not in the order of time', async (t) => {
  const { documentFiles, listFiles, findList, answersOf } = await setUp();
  t.deepEqual(await answersOf(documentFiles, findList), allYes);
  for (const { open } of listFiles) t.is(open.mock.callCount(), 1);
});

test('a list is read once for the documents in a ZIP file too', async (t) => {
  const { byCustomer, listFiles, findList, answersOf } = await setUp();
  t.deepEqual(await answersOf([fileOf('day.zip', zipOf(byCustomer))], findList), allYes);
  for (const { open } of listFiles) t.is(open.mock.callCount(), 1);
});

test('a list among the documents is verified twice, and its copy is not searched', async (t) => {
  const { pools, documentFiles, lists, listFiles, answersOf } = await setUp();
  const openings = mock.method(pools, 'openFile').mock;
  const copy = fileOf('copy.tokens', first(lists));
  t.deepEqual(await answersOf([...documentFiles, ...listFiles, copy]), allYes);
  t.is(openings.callCount(), 2 * HOURS + 1);
  t.true(pools.hasRoomFor(first(lists), first(lists).length), 'the pool keeps no list');
});

test('a token that was not expected gets its record, and never "not on record"', async (t) => {
  const { pools, tokens, findList } = await setUp();
  const { askTaas } = combineTaas([new FileEvidence(pools, findList).of(first(pools.all))]);
  for (const token of tokens) t.like(await askTaas(token, token.info), { answer: 'yes', basis: 'recorded' });
});

test('a list that is damaged between its two readings is named, and counts as missing', async (t) => {
  const { pools, tokens, lists, listFiles } = await setUp();
  const file = first(listFiles);
  const evidence = new FileEvidence(pools);
  await evidence.add(file);
  file.open.mock.mockImplementation(() => Promise.resolve(bytesSource(first(lists).subarray(0, -1))));
  const verdict = await combineTaas([evidence.of(first(pools.all))]).askTaas(
    first(tokens),
    first(tokens).info,
  );
  t.like(verdict, { answer: 'notShown', missingLists: [file.name] });
  t.deepEqual([...evidence.refused.keys()], [file.name]);
});

test("of a list, only the token's record is kept, in memory of its own", async (t) => {
  const { pools, tokens, lists } = await setUp();
  const whole = first(first(pools.openFile(first(lists)).taken).added.lists);
  const recorded = hexOf(tokenHash(first(tokens)));
  const nearMiss = recorded.slice(0, 8).padEnd(64, '0');
  const repeated = { ...whole, lists: [...whole.lists, ...whole.lists] };
  const split = splitByToken(repeated, new Set([recorded, nearMiss]));
  t.like(split.get(nearMiss), { hour: whole.hour, signedAt: whole.signedAt, lists: { length: 0 } });
  const { lists: kept, checkpoint } = split.get(recorded) as VerifiedTokenLists;
  t.is(kept.length, 1);
  for (const { buffer } of [first(kept).hashes, first(kept).proof.leaf, checkpoint])
    t.true(buffer.byteLength < first(lists).length / 4);
});

test('a pool tells when its hourly lists would pass a limit', async (t) => {
  const { pools, lists } = await setUp();
  const { evidence } = await published;
  const [earlier, later] = lists as [Uint8Array, Uint8Array];
  const limit = earlier.length + later.length - 1;
  t.true(pools.hasRoomFor(earlier, limit));
  pools.add(earlier);
  t.false(pools.hasRoomFor(later, limit));
  t.true(pools.hasRoomFor(later, limit + 1));
  t.true(pools.hasRoomFor(earlier, 0), 'a list that was added takes no more room');
  t.true(pools.hasRoomFor(evidence, 0));
});

test('a pool forgets no hourly list, even after 150 MiB of later lists', async (t) => {
  const { pools, tokens, lists } = await setUp();
  const [earlier, later] = lists as [Uint8Array, Uint8Array];
  pools.add(earlier);
  const model = decodeTokenListsFile(later);
  for (let hours = 0, bytes = 0; bytes < 150 << 20; hours++, bytes += later.length)
    t.is(pools.add(encodeTokenListsFile({ ...model, hour: (model.hour as number) + hours })).refusal, null);
  t.like(pools.verdictFor(first(tokens)), { answer: 'yes' });
});
