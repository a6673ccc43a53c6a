/** Tests the spool: restrictions and faults that cannot be committed yet wait in order, survive a restart, and are recorded exactly once. */
import { appendFileSync, promises, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { dirname, join } from 'node:path';
import test from 'ava';
import { linuxTest } from '../../../../support/open-files.js';
import type { ExecutionContext } from 'ava';
import { decodeCommand } from '#state-machine/commands/commands.js';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import type { CommandResult } from '#node/core/proposing/proposals.js';
import { SPOOL_RECORDS, Spool } from '#node/core/proposing/spool.js';
import type { SpoolStore } from '#node/core/environment.js';
import { SpoolFile, readSpool, spoolItem } from '#node/runtime/spool-file.js';
import { monoNs, taiNs } from '#base/time/types.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { factsOf } from '../../../../support/state-machine/cluster.js';
import { clockChange } from '../../../../support/state-machine/doubt-stories.js';
import { Random } from '../../../../support/evidence/random.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { runs } from '../../../../support/runs.js';

const second = 1_000_000_000n;

function codeOf(payload: Uint8Array): string {
  const decoded = decodeCommand(payload, SUPPORTED_VERSION);
  if (!decoded.ok) return '';
  const { command } = decoded.envelope;
  return command.kind === 'clockAnomaly' ? command.code : command.kind;
}

/** A cluster as the spool sees it: a leader or none, and a log that answers for nonces. */
class FakeCluster {
  leader = false;
  /** Proposals are taken but never answered for. */
  deaf = false;
  /** A proposal with this code is never answered for: its node is killed before. */
  lastWords = '';
  /** If set, each proposal waits here until the test commits or loses it. */
  inFlight: { commit: () => void; lose: () => void }[] | null = null;
  /** The kind of record that must wait. */
  held = '';
  mono = 0n;
  /** Committed: code and whether it was marked as delayed. Each nonce once. */
  readonly log: string[] = [];
  readonly items: Uint8Array[] = [];
  readonly #nonces = new Set<string>();
  #count = 0;

  readonly store: SpoolStore = {
    load: (done) => done(null, [...this.items]),
    append: (item, done) => {
      this.items.push(item);
      done(null);
    },
    clear: (done) => {
      this.items.length = 0;
      done(null);
    },
  };

  start(): Spool {
    const spool = new Spool({
      node: 'tokyo',
      store: this.store,
      mono: () => monoNs(this.mono),
      random: (length) => {
        this.#count++;
        return new Uint8Array(length).fill(this.#count % 256, 0, 8).fill(this.#count >> 8, 8);
      },
      happened: () => ({ earliest: taiNs(1000n), latest: taiNs(2000n) }),
      hasLeader: () => this.leader,
      mustWait: ({ kind }) => kind === this.held,
      submit: (_nonce, payload, _timeout, done) => {
        if (this.inFlight !== null)
          this.inFlight.push({
            commit: () => done(this.#commit(payload)),
            lose: () => done({ status: 'unknown', leader: null }),
          });
        else if (this.lastWords === '' || !codeOf(payload).startsWith(this.lastWords))
          done(this.deaf ? this.#lost(payload) : this.#commit(payload));
      },
      failed: (error) => {
        throw error;
      },
    });
    spool.load();
    return spool;
  }

  /** Committed, but the answer never came. */
  #lost(payload: Uint8Array): CommandResult {
    this.#commit(payload);
    return { status: 'unknown', leader: null };
  }

  #commit(payload: Uint8Array): CommandResult {
    const decoded = decodeCommand(payload, SUPPORTED_VERSION);
    if (!decoded.ok) throw new Error('what is this?');
    const { nonce, happened } = decoded.envelope;
    const key = Buffer.from(nonce).toString('hex');
    if (!this.#nonces.has(key))
      this.log.push(`${codeOf(payload)}${happened === undefined ? '' : ' delayed'}`);
    this.#nonces.add(key);
    return { status: 'accepted', leaf: 0, raftIndex: 1 };
  }
}

const anomaly = (code: string) => ({ kind: 'clockAnomaly', code, source: '', detail: '' }) as const;

test('a failed audit survives a node that is killed during its first proposal, or whose spool is full', (t) => {
  for (const waiting of [0, SPOOL_RECORDS]) {
    const cluster = new FakeCluster();
    const spool = cluster.start();
    for (let i = 0; i < waiting; i++) spool.record(anomaly('a'));
    cluster.leader = true;
    cluster.lastWords = 'tokenFailure';
    spool.record({ kind: 'tokenFailure', facts: factsOf('d-0123456789abcdef', 'tsa', 1, second) });
    cluster.lastWords = '';
    cluster.start().drain();
    t.deepEqual([cluster.log.slice(waiting), cluster.items], [['tokenFailure delayed'], []]);
  }
});

test('a failed audit that must wait holds up no other record, and survives a restart meanwhile', (t) => {
  const cluster = Object.assign(new FakeCluster(), { leader: true, held: 'tokenFailure' });
  const spool = cluster.start();
  spool.record({ kind: 'tokenFailure', facts: factsOf('d-0123456789abcdef', 'tsa', 1, second) });
  spool.record(anomaly('a'));
  spool.drain();
  const restarted = cluster.start();
  restarted.drain();
  t.deepEqual(cluster.log, ['a']);
  cluster.held = '';
  restarted.drain();
  t.deepEqual([cluster.log, cluster.items], [['a', 'tokenFailure delayed'], []]);
});

test('with a leader, a record is committed at once and is not spooled', (t) => {
  const cluster = new FakeCluster();
  cluster.leader = true;
  const spool = cluster.start();
  spool.record(anomaly('a'));
  t.deepEqual(cluster.log, ['a']);
  t.deepEqual(cluster.items, []);
});

const transition = clockChange(second, 'synchronised', 'disrupted');

function slowCluster() {
  const inFlight: NonNullable<FakeCluster['inFlight']> = [];
  const cluster = Object.assign(new FakeCluster(), { leader: true, inFlight });
  const commitNewestFirst = () => {
    while (inFlight.length > 0) inFlight.pop()?.commit();
  };
  return { cluster, spool: cluster.start(), inFlight, commitNewestFirst };
}

test('the events of a clock are recorded in their order, although a later proposal may travel faster', (t) => {
  const { cluster, spool, commitNewestFirst } = slowCluster();
  const outage = {
    kind: 'clockOutage',
    lastSample: taiNs(second),
    ended: taiNs(2n * second),
    source: 'nict',
    address: '192.0.2.1',
    contradicted: false,
  } as const;
  for (const command of [anomaly('a'), transition, outage, anomaly('b')]) spool.record(command);
  commitNewestFirst();
  t.deepEqual([cluster.log, cluster.items], [['a', 'clockTransition', 'clockOutage', 'b'], []]);
});

test('the events of a clock keep their order if the first proposal is lost with its leader', (t) => {
  const { cluster, spool, inFlight, commitNewestFirst } = slowCluster();
  for (const command of [transition, anomaly('a')]) spool.record(command);
  inFlight.shift()?.lose();
  commitNewestFirst();
  t.is(cluster.items.length, 2);
  spool.drain();
  commitNewestFirst();
  t.deepEqual(cluster.log, ['clockTransition', 'a']);
});

test('events of a clock that have waited for two seconds behind slow commits survive a kill', (t) => {
  const { cluster, spool, inFlight, commitNewestFirst } = slowCluster();
  for (const code of 'abcd') spool.record(anomaly(code));
  for (let commits = 0; commits < 2; commits++) {
    cluster.mono += second;
    inFlight.shift()?.commit();
  }
  inFlight.length = 0;
  cluster.start().drain();
  commitNewestFirst();
  t.deepEqual(cluster.log, ['a', 'b', 'c delayed', 'd delayed']);
});

test('another fault is proposed without waiting for the event of a clock', (t) => {
  const { cluster, spool, commitNewestFirst } = slowCluster();
  spool.record(transition);
  spool.record({ kind: 'diverged', detail: '' });
  commitNewestFirst();
  t.deepEqual(cluster.log, ['diverged', 'clockTransition']);
});

test('without a leader, records wait on disk in order, and are marked as delayed only after a long wait', (t) => {
  const cluster = new FakeCluster();
  const spool = cluster.start();
  spool.record(anomaly('a'));
  cluster.mono = 4n * second;
  spool.record(anomaly('b'));
  t.is(cluster.items.length, 2);
  cluster.mono = 6n * second;
  spool.drain();
  t.deepEqual(cluster.log, []);
  cluster.leader = true;
  spool.drain();
  t.deepEqual(cluster.log, ['a delayed', 'b']);
  t.deepEqual(cluster.items, [], 'what is on record is no longer kept');
});

test('a new record queues behind those that wait', (t) => {
  const cluster = new FakeCluster();
  const spool = cluster.start();
  spool.record(anomaly('a'));
  cluster.leader = true;
  spool.record(anomaly('b'));
  t.deepEqual(cluster.log, []);
  spool.drain();
  t.deepEqual(cluster.log, ['a', 'b']);
});

test('a record with an unknown outcome is proposed until it is answered, and is recorded once', (t) => {
  const cluster = new FakeCluster();
  cluster.leader = true;
  cluster.deaf = true;
  const spool = cluster.start();
  spool.record(anomaly('a'));
  spool.drain();
  cluster.mono = 60n * second;
  spool.drain();
  t.is(spool.length, 1);
  cluster.deaf = false;
  spool.drain();
  t.deepEqual(cluster.log, ['a']);
  t.is(spool.length, 0);
});

test('after a kill at any point, every spooled record is committed once, in order', (t) => {
  for (let seed = 1; seed <= runs(300); seed++) {
    const random = new Random(seed);
    const cluster = new FakeCluster();
    let spool = cluster.start();
    const expected: string[] = [];
    for (let step = 0; step < 40; step++) {
      cluster.mono += BigInt(random.below(3)) * second;
      cluster.leader = random.below(3) > 0;
      cluster.deaf = random.below(3) === 0;
      switch (random.below(4)) {
        case 0:
          spool = cluster.start();
          break;
        case 1:
          spool.drain();
          break;
        default:
          expected.push(`${step}`);
          spool.record(anomaly(`${step}`));
      }
    }
    cluster.leader = true;
    cluster.deaf = false;
    spool.drain();
    t.deepEqual(
      cluster.log.map((entry) => entry.replace(' delayed', '')),
      expected,
      `seed ${seed}`,
    );
    t.deepEqual(cluster.items, []);
  }
});

test('records that do not fit into the spool are counted across restarts, and the count is recorded', (t) => {
  const cluster = new FakeCluster();
  let spool = cluster.start();
  for (let i = 0; i < SPOOL_RECORDS + 100; i++) spool.record(anomaly('x'));
  t.is(spool.length, SPOOL_RECORDS);
  t.true(cluster.items.length < SPOOL_RECORDS + 10, 'the file is bounded too');
  spool = cluster.start();
  cluster.leader = true;
  spool.drain();
  t.is(cluster.log.filter((entry) => entry.startsWith('x')).length, SPOOL_RECORDS);
  t.is(cluster.log.at(-1), 'spoolOverflow');
});

test('a node that is killed before the count is on record still knows it when it starts again', (t) => {
  const cluster = new FakeCluster();
  const spool = cluster.start();
  for (let i = 0; i < SPOOL_RECORDS + 1; i++) spool.record(anomaly('x'));
  cluster.leader = true;
  cluster.lastWords = 'spoolOverflow';
  spool.drain();
  t.is(cluster.log.length, SPOOL_RECORDS);
  cluster.lastWords = '';
  cluster.start().drain();
  t.deepEqual(cluster.log.slice(SPOOL_RECORDS), ['spoolOverflow']);
  t.deepEqual(cluster.items, []);
});

// ---- the file ------------------------------------------------------------------------------------------------------

function path(t: ExecutionContext): string {
  const directory = directoryFor(t, 'taa-spool-');
  return join(directory, 'spool', 'records');
}

const load = (file: SpoolFile): Promise<readonly Uint8Array[]> =>
  new Promise((resolve, reject) => {
    file.load((error, items) => (error === null ? resolve(items ?? []) : reject(error)));
  });
const append = (file: SpoolFile, item: Uint8Array): Promise<void> =>
  new Promise((resolve, reject) => {
    file.append(item, (error) => (error === null ? resolve() : reject(error)));
  });
const clear = (file: SpoolFile): Promise<void> =>
  new Promise((resolve, reject) => {
    file.clear((error) => (error === null ? resolve() : reject(error)));
  });

test('the spool file matches its golden bytes', (t) => {
  const golden = new Uint8Array(readFileSync(join(findPackageRoot(), 'test/fixtures/formats/spool')));
  const read = readSpool(golden);
  t.is(read.end, golden.length);
  t.is(read.items.length, 2);
  const [record, lost] = read.items;
  t.is(record?.[0], 1);
  const decoded = decodeCommand((record as Uint8Array).subarray(1), SUPPORTED_VERSION);
  t.true(decoded.ok);
  if (decoded.ok) t.like(decoded.envelope, { node: 'tokyo', command: anomaly('peerSilent') });
  t.deepEqual(lost, Uint8Array.of(2, 0, 0, 0, 0, 0, 0, 1, 44));
  const again = Buffer.concat([Buffer.from('TSP1'), ...read.items.map(spoolItem)]);
  t.deepEqual(new Uint8Array(again), golden);
});

test('appended records survive a restart, and a torn last one is dropped without hiding later ones', async (t) => {
  const at = path(t);
  const first = new SpoolFile(at);
  t.deepEqual(await load(first), []);
  await append(first, Uint8Array.of(1, 2, 3));
  await append(first, Uint8Array.of(4));
  await first.close();
  appendFileSync(at, spoolItem(Uint8Array.of(9, 9, 9)).slice(0, 9));
  const second = new SpoolFile(at);
  t.deepEqual(await load(second), [Uint8Array.of(1, 2, 3), Uint8Array.of(4)]);
  await append(second, Uint8Array.of(5));
  await second.close();
  const third = new SpoolFile(at);
  t.deepEqual(await load(third), [Uint8Array.of(1, 2, 3), Uint8Array.of(4), Uint8Array.of(5)]);
  await clear(third);
  await append(third, Uint8Array.of(6));
  await third.close();
  t.deepEqual(readSpool(new Uint8Array(readFileSync(at))).items, [Uint8Array.of(6)]);
  writeFileSync(at, 'something else');
  const fourth = new SpoolFile(at);
  await t.throwsAsync(load(fourth), { message: /was damaged/ });
  await append(fourth, Uint8Array.of(7));
  await fourth.close();
  t.deepEqual(readSpool(new Uint8Array(readFileSync(at))).items, [Uint8Array.of(7)]);
});

/** As long as `work` runs, `node:fs/promises` does this instead. */
async function withFiles<T>(changed: Partial<typeof promises>, work: () => Promise<T>): Promise<T> {
  const original = { ...promises };
  Object.assign(promises, changed);
  syncBuiltinESMExports();
  try {
    return await work();
  } finally {
    Object.assign(promises, original);
    syncBuiltinESMExports();
  }
}

/** Files of `node:fs/promises` on a disk with so many free bytes; with none, the first one is not even opened. */
async function onDiskWith<T>(free: number, work: () => Promise<T>): Promise<T> {
  const { open } = promises;
  const failure = (code: string): Error => Object.assign(new Error(code), { code });
  let left = free;
  let isRefused = free === 0;
  const limitedOpen: typeof open = async (...given) => {
    if (isRefused) {
      isRefused = false;
      throw failure('EMFILE');
    }
    const file = await open(...given);
    const write = file.write.bind(file) as (...given: unknown[]) => Promise<{ bytesWritten: number }>;
    const limited = async (
      bytes: Uint8Array,
      offset: number,
      length: number,
      at: number,
    ): Promise<unknown> => {
      if (left === 0) throw failure('ENOSPC');
      const result = await write(bytes, offset, Math.min(length, left), at);
      left -= result.bytesWritten;
      return result;
    };
    return Object.assign(file, { write: limited });
  };
  return withFiles({ open: limitedOpen }, work);
}

test.serial(
  'a record of which the disk took only a part is not durable, and hides none that comes later',
  async (t) => {
    const at = path(t);
    const spool = new SpoolFile(at);
    await onDiskWith(20, async () => {
      await append(spool, Uint8Array.of(1));
      await t.throwsAsync(append(spool, Uint8Array.of(2, 2, 2)), { code: 'ENOSPC' });
    });
    await spool.close();
    const next = new SpoolFile(at);
    t.deepEqual(await load(next), [Uint8Array.of(1)]);
    await append(next, Uint8Array.of(3));
    await next.close();
    t.deepEqual(readSpool(new Uint8Array(readFileSync(at))).items, [Uint8Array.of(1), Uint8Array.of(3)]);
  },
);

test.serial('a spool that cannot be opened at the moment keeps what it holds', async (t) => {
  const at = path(t);
  const spool = new SpoolFile(at);
  await append(spool, Uint8Array.of(1));
  await spool.close();
  await onDiskWith(0, () => t.throwsAsync(append(spool, Uint8Array.of(2)), { code: 'EMFILE' }));
  t.deepEqual(readSpool(new Uint8Array(readFileSync(at))).items, [Uint8Array.of(1)]);
});

test.serial('a spool that cannot be read is set aside, not overwritten', async (t) => {
  const at = path(t);
  const first = new SpoolFile(at);
  await append(first, Uint8Array.of(1));
  await first.close();
  const second = new SpoolFile(at);
  const readFile = (): Promise<never> => Promise.reject(new Error('EIO: i/o error, read'));
  await withFiles({ readFile }, () =>
    t.throwsAsync(load(second), {
      message: /records cannot be read \(EIO.*renamed to .*records\.unread-/,
    }),
  );
  await append(second, Uint8Array.of(2));
  await clear(second);
  await append(second, Uint8Array.of(3));
  await second.close();
  const found = readdirSync(dirname(at))
    .filter((name) => name !== 'records.created')
    .map((name) => readSpool(new Uint8Array(readFileSync(join(dirname(at), name)))).items);
  t.deepEqual(found, [[Uint8Array.of(3)], [Uint8Array.of(1)]]);
});

test.serial('records that follow a failed emptying of the spool can be read back', async (t) => {
  const at = path(t);
  const spool = new SpoolFile(at);
  await append(spool, Uint8Array.of(1));
  await spool.close();
  const { open } = promises;
  const failingOnce: typeof open = async (...given) => {
    const file = await open(...given);
    const datasync = file.datasync.bind(file);
    file.datasync = () => {
      file.datasync = datasync;
      return Promise.reject(new Error('EIO: i/o error, fdatasync'));
    };
    return file;
  };
  await withFiles({ open: failingOnce }, () => t.throwsAsync(clear(spool), { message: /EIO/ }));
  await append(spool, Uint8Array.of(2));
  await spool.close();
  t.deepEqual(await load(new SpoolFile(at)), [Uint8Array.of(2)]);
});

linuxTest('a record that a full disk refuses leaves no descriptor open', async (t) => {
  const spool = new SpoolFile(path(t));
  const openFiles = (): number => readdirSync('/proc/self/fd').length;
  await onDiskWith(0, async () => {
    await t.throwsAsync(append(spool, Uint8Array.of(1)), { code: 'EMFILE' });
    const before = openFiles();
    for (let i = 0; i < 10; i++) await t.throwsAsync(append(spool, Uint8Array.of(1)), { code: 'ENOSPC' });
    t.is(openFiles(), before);
  });
  await spool.close();
});

test('any flipped bit of a spool is noticed and costs at most one record, and 10^5 random files do not throw', (t) => {
  const items = [Uint8Array.of(1, 2, 3), Uint8Array.of(4, 5), Uint8Array.of(6)];
  const whole = new Uint8Array(Buffer.concat([Buffer.from('TSP1'), ...items.map(spoolItem)]));
  for (let bit = 0; bit < whole.length * 8; bit++) {
    const damaged = whole.slice();
    damaged[bit >> 3] = (damaged[bit >> 3] as number) ^ (1 << (bit & 7));
    const read = readSpool(damaged);
    t.true(read.isDamaged && read.items.length >= items.length - 1);
    t.deepEqual(
      read.items,
      items.filter((item) => read.items.some(([first]) => first === item[0])),
    );
  }
  const random = new Random(4);
  for (let i = 0; i < 100_000; i++) {
    const mutated = whole.slice(0, random.below(whole.length + 1));
    if (mutated.length > 0) mutated[random.below(mutated.length)] = random.below(256);
    readSpool(mutated);
  }
});
