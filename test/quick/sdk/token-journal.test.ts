/** Tests the files in which token hashes and faults wait until they are recorded in the log, and the check that a token must pass to be queued. */

import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { answerTimeStampRequest, rejection } from '#lab/rfc3161/responder.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { entryOfFreshToken } from '#sdk/core/tokens/token-entry.js';
import { FaultStore } from '#sdk/store/fault-store.js';
import { TokenJournal } from '#sdk/store/token-journal.js';
import { NS_PER_MS, NS_PER_S, durNs, taiNs } from '#base/time/types.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { directoryFor } from '../../support/directory-for.js';

const entry = (number: number) => ({ hash: new Uint8Array(32).fill(number), time: BigInt(number) });

test('the token journal is read back oldest first, without the segments that were dropped', async (t) => {
  const store = directoryFor(t);
  const journal = new TokenJournal(store);
  t.deepEqual(await journal.read(), { segments: new Map(), faults: [] });
  for (const [index, segment] of [8, 9, 9, 10].entries()) await journal.append(segment, [entry(index)]);
  await journal.drop(8);
  await journal.close();
  t.deepEqual(
    [...(await new TokenJournal(store).read()).segments],
    [
      [9, [entry(1), entry(2)]],
      [10, [entry(3)]],
    ],
  );
  t.is(readFileSync(join(store, 'tokens/10.v1'), 'hex'), `${'03'.repeat(32)}00000000000000031621a0ba`);
});

test('tokens that missed their record are listed for people before their segment is deleted', async (t) => {
  const store = directoryFor(t);
  const journal = new TokenJournal(store);
  const tokens = [1, 2].map((number) => ({
    ...entry(number),
    time: (1_800_000_037n + BigInt(number)) * NS_PER_S,
  }));
  await journal.append(1, tokens);
  for (const token of tokens) void journal.listExpired([token]);
  await journal.drop(1);
  t.regex(
    readFileSync(join(store, 'expired-tokens.csv'), 'utf8'),
    /^genTime,SHA-256 of TSTInfo\n2027-01-15T08:00:01[.0]*Z,(01){32}\n2027-01-15T08:00:02[.0]*Z,(02){32}\n$/,
  );
});

/** Of the tokens 1 to 4 in segment 1, the first two are confirmed, and the third waits for a second site. */
async function notedJournal(store: string): Promise<TokenJournal> {
  const journal = new TokenJournal(store);
  await journal.append(1, [1, 2, 3, 4].map(entry));
  await journal.note('tolerated', 1, [2, 3].map(entry));
  for (const number of [1, 2]) await journal.note('confirmed', 1, [entry(number)]);
  await journal.close();
  return journal;
}

const notesIn = async (store: string): Promise<string> =>
  [...(await new TokenJournal(store).readNotes())]
    .map(([hash, note]) => `${hash[1]} ${note}`)
    .sort()
    .join();

test('the notes about tokens are read back, and end with their segment', async (t) => {
  const store = directoryFor(t);
  const journal = await notedJournal(store);
  t.is(await notesIn(store), '1 confirmed,2 confirmed,3 tolerated');
  t.regex(readFileSync(join(store, 'tokens/1.confirmed'), 'hex'), /^(01){32}0{15}18f8069b8(02){32}/);
  await Promise.all([journal.note('confirmed', 1, [entry(3)]), journal.drop(1)]);
  t.deepEqual(readdirSync(journal.directory), []);
});

test('a damaged confirmation leaves its token in the journal, and unconfirmed', async (t) => {
  const store = directoryFor(t);
  const { directory } = await notedJournal(store);
  const file = join(directory, '1.confirmed');
  const sound = readFileSync(file);
  for (const [bytes, notes] of [
    [sound.with(35, 9), '2 confirmed,3 tolerated'],
    [sound.subarray(0, 80), '1 confirmed,2 tolerated,3 tolerated'],
    [readFileSync(join(directory, '1.v1')), '2 tolerated,3 tolerated'],
    [readFileSync(join(directory, '1.tolerated')), '2 tolerated,3 tolerated'],
  ] as const) {
    writeFileSync(file, bytes);
    t.is(await notesIn(store), notes);
    t.deepEqual(await new TokenJournal(store).read(), {
      segments: new Map([[1, [1, 2, 3, 4].map(entry)]]),
      faults: [],
    });
  }
});

test('the notes of a segment that an earlier release has deleted are removed', async (t) => {
  const store = directoryFor(t);
  const { directory } = await notedJournal(store);
  rmSync(join(directory, '1.v1'));
  t.deepEqual([await notesIn(store), readdirSync(directory)], ['', []]);
});

const comparison = (number: number, allowsBackdating = false) => ({
  hash: entry(number).hash,
  check: { at: 5n, time: 6n, limit: 7n, ...(allowsBackdating && { allowsBackdating }) },
  timeSuspended: -8n,
});

async function journalWithComparisons(store: string, clock: string | null): Promise<TokenJournal> {
  const journal = new TokenJournal(store, clock);
  await journal.append(1, [entry(1), entry(2)], [comparison(1)]);
  await journal.append(1, [entry(3)], [comparison(3, true)]);
  await journal.close();
  return journal;
}

const comparisonsIn = async (store: string, clock: string | null) => [
  ...(await new TokenJournal(store, clock).readOpenComparisons()).values(),
];

test('open comparisons are read back only on the same monotonic clock, and end with their segment', async (t) => {
  const store = directoryFor(t);
  const journal = await journalWithComparisons(store, 'boot');
  t.deepEqual(await comparisonsIn(store, 'boot'), [comparison(1), comparison(3, true)]);
  t.deepEqual(await comparisonsIn(store, 'next boot'), []);
  t.deepEqual(await comparisonsIn(store, null), []);
  t.regex(
    readFileSync(join(store, 'tokens/1.open'), 'hex'),
    /^(01){32}0{15}50{15}60{15}7f{15}8004f22ba61(03){32}/,
  );
  await journal.drop(1);
  t.deepEqual(readdirSync(journal.directory), []);
});

test('a system that does not name its boot stores no comparison', async (t) => {
  const { directory } = await journalWithComparisons(directoryFor(t), null);
  t.deepEqual(readdirSync(directory), ['1.v1']);
});

test('a damaged or torn comparison costs no other, and those of a deleted segment are removed', async (t) => {
  const store = directoryFor(t);
  const { directory } = await journalWithComparisons(store, 'boot');
  const file = join(directory, '1.open');
  writeFileSync(file, Buffer.concat([readFileSync(file).with(35, 9), Buffer.from('torn')]));
  t.deepEqual(await comparisonsIn(store, 'boot'), [comparison(3, true)]);
  rmSync(join(directory, '1.v1'));
  t.deepEqual([await comparisonsIn(store, 'boot'), readdirSync(directory)], [[], []]);
});

test('tokens whose comparisons cannot be written count as not stored', async (t) => {
  const journal = new TokenJournal(directoryFor(t), 'boot');
  t.teardown(() => journal.close());
  mkdirSync(join(journal.directory, '1.open'), { recursive: true });
  await t.throwsAsync(journal.append(1, [entry(1)], [comparison(1)]), { code: 'EISDIR' });
});

test('a mark is in its file when the call returns, and only marks from before are cleared', async (t) => {
  const store = directoryFor(t);
  const journal = new TokenJournal(store);
  const file = join(store, 'CONTRADICTED');
  writeFileSync(file, 'torn');
  const writes = [journal.clearMarks(), journal.mark([entry(2)])];
  t.is(readFileSync(file).length, 44);
  await Promise.all(writes);
  t.deepEqual([...(await journal.readMarks(new Map()))], ['02'.repeat(32)]);
  await journal.clearMarks();
  t.false(existsSync(file));
});

test('marks stay if their tokens cannot be listed, and a damaged mark stands for every token', async (t) => {
  const store = directoryFor(t);
  const journal = new TokenJournal(store);
  const segments = new Map([[1, [entry(1), entry(2)]]]);
  mkdirSync(join(store, 'expired-tokens.csv'));
  await journal.mark([entry(2)]);
  await Promise.all([t.throwsAsync(journal.listExpired([entry(2)])), journal.clearMarks()]);
  t.is((await journal.readMarks(segments)).size, 1);
  writeFileSync(join(store, 'CONTRADICTED'), 'x', { flag: 'r+' });
  t.is((await journal.readMarks(segments)).size, 2);
});

test('a refuted token does not come back from the journal, also if a spreadsheet has saved its list', async (t) => {
  const store = directoryFor(t);
  const journal = new TokenJournal(store);
  const list = join(store, 'expired-tokens.csv');
  await journal.append(1, [entry(1), entry(2), entry(3)]);
  await journal.listExpired([entry(2)]);
  await journal.close();
  const rest = { segments: new Map([[1, [entry(1), entry(3)]]]), faults: [] };
  t.deepEqual(await new TokenJournal(store).read(), rest);
  writeFileSync(list, `\uFEFF${readFileSync(list, 'utf8').replaceAll(/(.+),(.+)\n/g, '"$1";"$2"\r\n')}`);
  t.deepEqual(await new TokenJournal(store).read(), rest);
});

test('a torn end of the token journal is no damage, and a flipped bit costs one entry and is named', async (t) => {
  const journal = new TokenJournal(directoryFor(t));
  for (const segment of [1, 2, 3]) await journal.append(segment, [entry(1), entry(2)]);
  await journal.close();
  const file = (segment: number): string => join(journal.directory, `${segment}.v1`);
  appendFileSync(file(1), 'half an entry');
  appendFileSync(file(2), new Uint8Array(4_096).fill(7, 0, 20));
  writeFileSync(file(3), readFileSync(file(3)).fill(0, 5, 6));
  const { segments, faults } = await journal.read();
  t.deepEqual([...segments.values()], [[entry(1), entry(2)], [entry(1), entry(2)], [entry(2)]]);
  t.deepEqual(faults, [`1 of the entries in ${file(3)} cannot be read`]);
});

test('a segment of tokens that cannot be read is neither written to nor deleted', async (t) => {
  const journal = new TokenJournal(directoryFor(t));
  mkdirSync(join(journal.directory, '1.v1'), { recursive: true });
  t.regex((await journal.read()).faults.join(), /EISDIR/);
  await t.throwsAsync(journal.append(1, [entry(1)]));
  await journal.drop(1);
  t.deepEqual(readdirSync(journal.directory), ['1.v1']);
});

test('faults stay in the store until none is left', async (t) => {
  const store = new FaultStore(directoryFor(t));
  const fault = { at: 3n, from: 1n, until: 2n, offset: -300n * NS_PER_S };
  await store.store([fault]);
  t.deepEqual(await store.read(), [fault]);
  await store.store([]);
  t.false(existsSync(store.file));
  writeFileSync(store.file, '');
  await t.throwsAsync(store.read());
});

test('only a token that claims the present time is taken for the record', (t) => {
  const unit = createUnit('TSU');
  const posix = 1_795_000_000n * NS_PER_S;
  const request = encodeTimeStampRequest({ digest: new Uint8Array(32), nonce: 1n });
  const check = (token: Uint8Array, taiMinusUtc = 37, requestedAt?: bigint): string | bigint => {
    const best = taiNs(posix + BigInt(taiMinusUtc) * NS_PER_S);
    const now = {
      state: 'synchronised',
      earliest: best,
      best,
      latest: best,
      taiMinusUtc,
      leap: 'none',
    } as const;
    const result = entryOfFreshToken(token, now, durNs(500n * NS_PER_MS), {
      at: 60n * NS_PER_S,
      requestedAt,
    });
    return 'code' in result ? result.code : (result.time - best) / NS_PER_MS;
  };
  const dated = (offsetMs: bigint): Uint8Array =>
    answerTimeStampRequest(request, unit, posix + offsetMs * NS_PER_MS);
  t.deepEqual(
    [499n, 501n, -10_499n, -10_502n].map((offsetMs) => check(dated(offsetMs))),
    [499n, 'TOKEN_TIME_WRONG', -10_499n, 'TOKEN_TIME_WRONG'],
  );
  t.deepEqual(
    [-2_499n, -2_502n].map((offsetMs) => check(dated(offsetMs), 37, 58n * NS_PER_S)),
    [-2_499n, 'TOKEN_TIME_WRONG'],
    'two seconds after the request',
  );
  t.is(check(dated(-10_502n), 37, 0n), 'TOKEN_TIME_WRONG', 'a minute after the request');
  t.is(check(dated(1n), 38), 1n, 'with a leap second that only the nodes know');
  for (const other of [request, rejection('badAlg', 'no'), dated(0n).subarray(0, 100), new Uint8Array(0)])
    t.is(check(other), 'TOKEN_INVALID');
});
