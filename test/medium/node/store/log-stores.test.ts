/** Tests that the in-memory stores of the Raft log, which the simulations use, accept and refuse the same calls as the stores on disk. */

import test, { type ExecutionContext } from 'ava';
import { join } from 'node:path';
import { MemoryLogStore } from '../../../support/raft/memory-log-store.js';
import type { LogBatch, RaftLogStore } from '#raft/storage.js';
import { logIndex, type Entry } from '#raft/types.js';
import { SimulatedDisk } from '../../../support/simulation/environment/disk.js';
import { Prng } from '../../../support/simulation/prng.js';
import { newLife, Scheduler } from '../../../support/simulation/scheduler.js';
import {
  asked,
  entries,
  hardState,
  loaded,
  openNode,
  persist,
  plain,
  readEntries,
  seeded,
  temporaryDirectory,
} from '../../../support/node/store/harness.js';
import { sampledEngines } from '../../../support/node/store/sampled-engines.js';
import { runs } from '../../../support/runs.js';

interface Opened {
  readonly log: RaftLogStore;
  /** After a process that ended well. */
  readonly reopen: () => Promise<RaftLogStore>;
  readonly close: () => Promise<void>;
}

async function onDisk(engine: (typeof sampledEngines)[number]): Promise<Opened> {
  const path = join(temporaryDirectory(), 'data');
  let node = await openNode(path, engine);
  return {
    log: node.log,
    reopen: async () => {
      await node.close();
      node = await openNode(path, engine);
      return node.log;
    },
    close: () => node.close(),
  };
}

function inMemory(): Opened {
  const log = new MemoryLogStore();
  return { log, reopen: () => Promise.resolve(log), close: () => Promise.resolve() };
}

/** Its callbacks come on virtual time, which here passes by itself. */
function simulated(): Opened {
  const scheduler = new Scheduler();
  const ignored = (): void => undefined;
  const disk = new SimulatedDisk(scheduler, new Prng(1), {
    persistBegun: ignored,
    logDurable: ignored,
    persisted: ignored,
    witnessSaved: ignored,
    snapshotWritten: ignored,
    wroteAfterFailure: ignored,
  });
  const passing = (log: RaftLogStore): RaftLogStore => {
    const now = (ask: () => void): void => {
      ask();
      while (scheduler.step(Infinity));
    };
    return {
      load: (done) => now(() => log.load(done)),
      persist: (batch, done) => now(() => log.persist(batch, done)),
      read: (from, to, maxBytes, done) => now(() => log.read(from, to, maxBytes, done)),
      compact: (to, done) => now(() => log.compact(to, done)),
    };
  };
  return {
    log: passing(disk.log(newLife())),
    reopen: () => {
      disk.crash();
      return Promise.resolve(passing(disk.log(newLife())));
    },
    close: () => Promise.resolve(),
  };
}

const kinds: Readonly<Record<string, () => Promise<Opened>>> = {
  'the store in memory': () => Promise.resolve(inMemory()),
  'the simulated disk': () => Promise.resolve(simulated()),
  ...Object.fromEntries(sampledEngines.map((engine) => [`the real store (${engine})`, () => onDisk(engine)])),
};

/** What a log is, told in the simplest way. */
class Model {
  base = 0;
  log: Entry[] = [];

  get last(): number {
    return this.log.length;
  }

  write(from: number, count: number, inTerm: number): LogBatch {
    const added = entries(from, from + count - 1, inTerm);
    const cut = from <= this.last ? { truncateFrom: logIndex(from) } : {};
    this.log = [...this.log.slice(0, from - 1), ...added];
    return { hardState: hardState(inTerm), ...cut, entries: added };
  }
}

async function compare(t: ExecutionContext, log: RaftLogStore, model: Model): Promise<void> {
  const storedLog = await loaded(log);
  t.is(storedLog.lastIndex, logIndex(model.last));
  // A store may keep the front of a block.
  t.true(storedLog.firstIndex <= model.base + 1);
  t.is(storedLog.termRuns.at(-1)?.term, model.log.at(-1)?.term);
  const found = await readEntries(log, model.base + 1, model.last);
  t.deepEqual(plain(found), plain(model.log.slice(model.base)));
}

const refused = { instanceOf: RangeError } as const;

for (const [name, open] of Object.entries(kinds)) {
  test(`${name}: batches, truncations, compactions and restarts as in the model`, async (t) => {
    for (let seed = 1; seed <= runs(5, 2); seed++) {
      const below = seeded(seed);
      const opened = await open();
      const model = new Model();
      let { log } = opened;
      await loaded(log);
      for (let inTerm = 1; inTerm <= 40; inTerm++) {
        const from = below(4) === 0 ? model.base + 1 + below(model.last - model.base + 1) : model.last + 1;
        await persist(log, model.write(from, 1 + below(6), inTerm));
        if (below(5) === 0 && model.last > model.base + 1) {
          const to = model.base + 1 + below(model.last - model.base - 1);
          await asked((done) => log.compact(logIndex(to), done));
          model.base = to;
        }
        if (below(8) === 0) {
          log = await opened.reopen();
          await compare(t, log, model);
        }
      }
      await opened.close();
    }
  });

  test(`${name}: calls that break the storage contract are refused`, async (t) => {
    const opened = await open();
    const { log } = opened;
    await loaded(log);
    await persist(log, { hardState: hardState(1), entries: entries(1, 10) });
    await t.throwsAsync(persist(log, { entries: entries(12, 13) }), refused, 'a gap');
    await t.throwsAsync(persist(log, { entries: entries(10, 11) }), refused, 'an entry that is there');
    const beyond = { truncateFrom: logIndex(12), entries: entries(12, 12) };
    await t.throwsAsync(persist(log, beyond), refused, 'a truncation behind the end');
    await t.throwsAsync(
      asked((done) => log.compact(logIndex(10), done)),
      refused,
      'nothing would be left',
    );
    await persist(log, { entries: entries(11, 11) });
    t.is((await readEntries(log, 1, 11)).length, 11);
    await opened.close();
  });
}
