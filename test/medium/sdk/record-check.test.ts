/** Tests which tokens a TSA lists as unrecorded when the audit log has lost records, with real files and scripted nodes. */

import {
  appendFileSync,
  cpSync,
  existsSync,
  readFileSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { concat } from '#base/bytes.js';
import { encode } from '#base/cbor.js';
import type { TokenEntry } from '#sdk/core/tokens/token-entry.js';
import { monotonicNow } from '#sdk/local-clocks.js';
import { KEEPING_LIMITS } from '#sdk/records/kept-lists.js';
import type { CurrentLog, ListPage, ListSearch } from '#sdk/records/log-questions.js';
import { RecordCheck } from '#sdk/records/record-check.js';
import { ProvenLists } from '#sdk/store/proven-lists.js';
import { DAY, NS_PER_S, taiNs } from '#base/time/types.js';
import { encodeDeviceReport } from '#evidence/device-reports.js';
import { NaiveTree } from '../../support/audit/naive-tree.js';
import { directoryFor } from '../../support/directory-for.js';

type NodeState = 'whole' | 'down' | 'withoutSearch' | 'hidesLists' | 'inventsLists';

/** A TSA and its TAA. A token's hash begins with its number. */
class Story {
  readonly store: string;
  readonly sites = new Map([
    ['n1', 'tokyo'],
    ['n2', 'tokyo'],
    ['n3', 'osaka'],
  ]);
  readonly states: Record<string, NodeState> = {};
  readonly lost: number[] = [];
  readonly errors: string[] = [];
  limits = KEEPING_LIMITS;
  now = 1_800_000_000n * NS_PER_S;
  calls = 0;
  check!: RecordCheck;
  #tree = new NaiveTree();
  readonly #listLeaves = new Set<Uint8Array>();
  #tokens = 0;

  constructor(t: ExecutionContext) {
    this.store = directoryFor(t, 'taa-records-');
  }

  get log(): CurrentLog {
    const size = this.#tree.leaves.length;
    return { device: 'd1', size, root: this.#tree.root(size), measuredAt: taiNs(this.now) };
  }

  get status() {
    return this.check.addTo({ isActive: true, waiting: 0, recorded: 0, expired: 0, refusal: null });
  }

  async start(recordedIn: CurrentLog | null = null): Promise<this> {
    await (this.check as RecordCheck | undefined)?.close();
    const ports = {
      sites: () => this.sites,
      prove: (node: string, first: number, second: number) => {
        this.calls += 1;
        return Promise.resolve(this.states[node] === 'down' ? null : this.#tree.proof(first, second));
      },
      findLists: (node: string, search: ListSearch) => Promise.resolve(this.#page(this.states[node], search)),
      listLost: (tokens: readonly TokenEntry[]) => {
        this.lost.push(...tokens.map(({ hash }) => Buffer.from(hash).readUInt32BE()));
        return Promise.resolve();
      },
      error: ({ code }: { readonly code: string }) => void this.errors.push(code),
    };
    this.check = new RecordCheck(this.store, ports, this.limits);
    await this.check.restore(recordedIn);
    return this;
  }

  issue(count: number): readonly TokenEntry[] {
    return Array.from({ length: count }, () => {
      const hash = Buffer.alloc(32);
      hash.writeUInt32BE(++this.#tokens);
      return { hash, time: (this.now += 1n) };
    });
  }

  /** The TAA records the tokens. @param since the start of the list's window @returns the list as the TSA would keep it */
  record(tokens: readonly TokenEntry[], since = 0n) {
    const time = (this.now += 1n);
    const hashes = concat(tokens.map(({ hash }) => hash));
    const statement = encodeDeviceReport('taa', 'd1', {
      report: 'tokenList',
      at: time,
      earliest: 1n,
      latest: time,
      hashes,
    });
    const leaf = encode({
      v: 1,
      type: 'tokenList',
      device: 'd1',
      statement,
      key: hashes,
      count: tokens.length,
      time,
      since,
      until: time,
    });
    this.#listLeaves.add(leaf);
    this.#tree.push(leaf);
    return { ...this.log, leaf: this.log.size - 1, time, tokens: () => tokens };
  }

  /** Lists of so many tokens are recorded, proven and kept. */
  keep(...counts: number[]): void {
    for (const count of counts) this.check.keep(this.record(this.issue(count)));
  }

  /** Ends the session. */
  rollBack(size: number): void {
    const leaves = this.#tree.leaves.slice(0, size);
    this.#tree = new NaiveTree();
    for (const leaf of leaves) this.#tree.push(leaf);
    this.check.sessionChanged();
  }

  /** @param showsLoss the certificate shows a recovery or a conflict */
  async audit(showsLoss = false): Promise<void> {
    for (let i = 0; i < 20; i++) this.#tree.push(encode((this.now += 1n)));
    const arrival = { node: 'n1', requestedAt: monotonicNow(), arrivedAt: monotonicNow() };
    await Promise.all([this.check.certified(this.log, arrival, true), showsLoss && this.check.logChanged()]);
  }

  /** Pages of two lists. */
  #page(state: NodeState = 'whole', { start, proofSize }: ListSearch): ListPage | null {
    if (state === 'down' || state === 'withoutSearch') return null;
    if (state === 'hidesLists') return { entries: [], next: 0 };
    if (state === 'inventsLists')
      return { entries: [...this.#listLeaves].map((leaf) => ({ leaf, index: 0, path: [] })), next: 0 };
    const lists = this.#tree.leaves.flatMap((leaf, index) =>
      index >= start && this.#listLeaves.has(leaf)
        ? [{ leaf, index, path: index < proofSize ? this.#tree.path(index, 0, proofSize) : [] }]
        : [],
    );
    return { entries: lists.slice(0, 2), next: lists[2]?.index ?? 0 };
  }
}

const LAST_SEVEN = [4, 5, 6, 7, 8, 9, 10];

/** Of ten tokens, the last seven have lost their records. */
async function afterLoss(t: ExecutionContext): Promise<Story> {
  const story = await new Story(t).start();
  story.keep(1, 2, 3, 4);
  story.rollBack(2);
  return story;
}

test('exactly the tokens that lost their record are listed, once, also if no certificate shows the loss', async (t) => {
  const story = await afterLoss(t);
  await story.audit();
  t.like(story.status, { expired: 7, unchecked: undefined, unlistedUntil: undefined });
  await story.start();
  await story.audit(true);
  t.deepEqual([story.lost, story.errors], [LAST_SEVEN, ['TOKENS_EXPIRED']]);
});

test('a loss is found in lists that were checked before, and behind lists of the new history', async (t) => {
  const story = await new Story(t).start();
  story.keep(3, 7);
  story.check.sessionChanged();
  await story.audit();
  story.rollBack(1);
  story.keep(2);
  await story.audit(true);
  t.deepEqual(story.lost, LAST_SEVEN);
});

test('a list that outlives the checkpoint of its proof needs no search, and raises no alarm when it is deleted', async (t) => {
  const story = await new Story(t).start();
  const lists = [1, 2].map((count) => story.record(story.issue(count)));
  const survivor = story.log;
  story.record([...story.issue(1)]);
  for (const [i, list] of lists.entries()) story.check.keep({ ...list, ...(i === 0 ? survivor : story.log) });
  story.rollBack(2);
  Object.assign(story.states, { n1: 'withoutSearch', n2: 'withoutSearch', n3: 'withoutSearch' });
  await story.audit(true);
  story.now += 8n * DAY;
  await story.audit();
  t.deepEqual([story.errors, readdirSync(join(story.store, 'proven'))], [[], ['BEGIN']]);
});

test('a log that loses nothing costs one proof for each session, and raises no alarm', async (t) => {
  const story = await new Story(t).start();
  story.keep(5, 5);
  await story.audit();
  story.check.sessionChanged();
  story.keep(5);
  await story.audit();
  await story.audit();
  t.deepEqual([story.calls, story.errors, existsSync(join(story.store, 'unchecked-tokens'))], [1, [], false]);
});

test('a token stays unchecked until two sites hold all records and lack it, also across a restart', async (t) => {
  for (const state of ['down', 'withoutSearch', 'inventsLists'] as const) {
    const story = await afterLoss(t);
    story.states['n3'] = state;
    await story.audit(true);
    await story.audit();
    t.deepEqual([story.lost, story.errors], [[], ['TOKENS_UNCHECKED']], state);
    await story.start();
    t.is(story.status.unchecked, 7);
    story.states['n3'] = 'whole';
    await story.audit();
    t.deepEqual([story.lost, story.status.unchecked], [LAST_SEVEN, undefined]);
  }
});

test('the only site decides alone', async (t) => {
  const story = await afterLoss(t);
  story.sites.delete('n3');
  await story.audit(true);
  t.deepEqual(story.lost, LAST_SEVEN);
});

test('while no node has the old records all tokens are unchecked, and they are kept again once the records are back', async (t) => {
  const story = await new Story(t).start();
  story.keep(3, 7);
  Object.assign(story.states, { n1: 'down', n2: 'down', n3: 'down' });
  await story.audit(true);
  t.like(story.status, { expired: 0, unchecked: 10 });
  Object.assign(story.states, { n1: 'whole', n2: 'whole', n3: 'whole' });
  await story.audit();
  t.like(story.status, { expired: 0, unchecked: undefined });
  story.rollBack(1);
  await story.audit(true);
  t.deepEqual(story.lost, LAST_SEVEN);
});

test('a token whose list came too late is given up only if no earlier list counts for it, whatever one site says', async (t) => {
  const story = await new Story(t).start();
  const recorded = story.issue(6);
  const neverSent = story.issue(1);
  for (const token of recorded) story.record([token]);
  story.record([...recorded, ...neverSent], story.now + 1n);
  Object.assign(story.states, { n1: 'hidesLists', n2: 'hidesLists' });
  story.check.lookUp([...recorded, ...neverSent]);
  await story.audit();
  t.deepEqual([story.lost, story.status.unchecked], [[7], undefined]);
});

test('hashes are kept for seven days, and a loss that reaches further back says so', async (t) => {
  for (const [size, errors] of [
    [1, ['TOKENS_EXPIRED']],
    [0, ['TOKENS_UNLISTED', 'TOKENS_EXPIRED']],
  ] as const) {
    const story = await new Story(t).start();
    story.keep(3);
    const firstDay = story.now;
    story.now += 2n * DAY;
    story.keep(7);
    story.now += 6n * DAY;
    await story.audit();
    t.deepEqual(readdirSync(join(story.store, 'proven')), ['2.v1', 'BEGIN']);
    story.rollBack(size);
    await story.start();
    await story.audit(true);
    t.deepEqual([story.lost, story.errors], [LAST_SEVEN, [...errors]]);
    t.is(story.status.unlistedUntil, size === 0 ? firstDay : undefined);
  }
});

test('the hashes stay within their bytes', async (t) => {
  const story = await Object.assign(new Story(t), { limits: { ...KEEPING_LIMITS, bytes: 10_000 } }).start();
  story.keep(...Array<number>(8).fill(50));
  await story.check.written;
  const folder = join(story.store, 'proven');
  const bytes = readdirSync(folder).reduce((sum, name) => sum + statSync(join(folder, name)).size, 0);
  t.true(bytes > 8_000 && bytes <= 10_000, `${bytes} bytes`);
  story.rollBack(3);
  await story.audit(true);
  t.deepEqual([story.lost.length, story.errors], [200, ['TOKENS_UNLISTED', 'TOKENS_EXPIRED']]);
});

test('a store of a release that kept no hashes says so only if the loss reaches its tokens', async (t) => {
  for (const [size, errors] of [
    [1, []],
    [0, ['TOKENS_UNLISTED']],
  ] as const) {
    const story = new Story(t);
    story.record(story.issue(3));
    await story.start(story.log);
    await story.start();
    story.rollBack(size);
    await story.audit(true);
    t.deepEqual(story.errors, [...errors]);
  }
});

test('a proven list keeps its format on disk', async (t) => {
  const disk = new ProvenLists(directoryFor(t));
  const tokens = () => [{ hash: Buffer.alloc(32, 9), time: 10n }];
  await disk.append(1, [{ leaf: 5, size: 6, root: Buffer.alloc(32, 7), time: 8n, tokens }]);
  const header = `00000000000000050000000000000006${'07'.repeat(32)}00000000000000080001`;
  t.is(readFileSync(disk.pathOf(1), 'hex'), `${header}${'09'.repeat(32)}000000000000000a1d631022`);
});

test('a torn end of the kept hashes is no damage, and a changed byte is reported', async (t) => {
  for (const isDamaged of [false, true]) {
    const story = await afterLoss(t);
    await story.check.written;
    const file = join(story.store, 'proven', '1.v1');
    const bytes = readFileSync(file);
    if (isDamaged) writeFileSync(file, bytes.fill(0xff, bytes.length - 10, bytes.length - 9));
    else appendFileSync(file, Buffer.alloc(100));
    await story.start();
    await story.audit(true);
    t.deepEqual(story.lost, isDamaged ? [4, 5, 6] : LAST_SEVEN);
    t.is(story.errors.includes('STORE_UNUSABLE'), isDamaged);
  }
});

test('hashes that the disk refuses are reported as missing when they are needed', async (t) => {
  const story = await new Story(t).start();
  writeFileSync(join(story.store, 'proven'), '');
  story.keep(3);
  await story.check.written;
  rmSync(join(story.store, 'proven'));
  story.keep(7);
  story.rollBack(0);
  await story.audit(true);
  t.deepEqual(
    [story.lost, story.errors],
    [LAST_SEVEN, ['STORE_UNUSABLE', 'TOKENS_UNLISTED', 'TOKENS_EXPIRED']],
  );
});

test('people may save the list of unchecked tokens with a spreadsheet, or delete it', async (t) => {
  const story = await afterLoss(t);
  story.states['n3'] = 'down';
  await story.audit(true);
  const folder = join(story.store, 'unchecked-tokens');
  const copy = join(story.store, 'copy');
  const text = readFileSync(join(folder, '1.csv'), 'utf8');
  writeFileSync(
    join(folder, '1.csv'),
    `\ufeff${text.replaceAll(',', ';').replaceAll('\n', '\r\n').toUpperCase()};\r\n`,
  );
  cpSync(folder, copy, { recursive: true });
  rmSync(folder, { recursive: true });
  await story.audit();
  t.is(story.status.unchecked, undefined);
  cpSync(copy, folder, { recursive: true });
  story.states['n3'] = 'whole';
  await story.start();
  await story.audit();
  t.deepEqual(story.lost, LAST_SEVEN);
});

test('a list of unchecked tokens with a spoilt row is reported and kept, and is checked once people have corrected it', async (t) => {
  const story = await afterLoss(t);
  story.states['n3'] = 'down';
  await story.audit(true);
  const file = join(story.store, 'unchecked-tokens', '1.csv');
  const text = readFileSync(file, 'utf8');
  story.states['n3'] = 'whole';
  // A spreadsheet may take a time for a local date, and a hash for a number.
  for (const spoilt of [
    text.replace(/\d{4}-[\d-]+T[\d:.]+Z/, '15/01/27 08:00'),
    text.replace(/[\da-f]{64}/, '4E+55'),
  ]) {
    writeFileSync(file, spoilt);
    await story.start();
    story.errors.length = 0;
    await story.audit();
    t.true(story.errors.includes('STORE_UNUSABLE'));
    t.is(readFileSync(file, 'utf8'), spoilt);
  }
  writeFileSync(file, text);
  await story.start();
  await story.audit();
  t.deepEqual(story.lost, LAST_SEVEN);
});
