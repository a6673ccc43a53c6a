/** Builds a Raft log with its guard file, over a storage engine that a test can make fail. */

import { join } from 'node:path';
import type { RaftLogStore } from '#raft/storage.js';
import { logIndex } from '#raft/types.js';
import { createGuard, openGuard } from '#node/store/raft-log/guard.js';
import { openKeyValueStore, type Engine } from '#node/store/engines/kv.js';
import { initialLogContent, openRaftLog, type OpenRaftLog } from '#node/store/raft-log/raft-log.js';
import { asked, temporaryDirectory } from './harness.js';

const incarnation = new Uint8Array(16).fill(7);

export const compact = (log: RaftLogStore, to: number): Promise<unknown> =>
  asked((done) => log.compact(logIndex(to), done));

/** A log over any engine, that can be opened again and again. */
interface Bench {
  open(wrap?: (engine: Engine) => Engine): Promise<{ log: OpenRaftLog; close: () => Promise<void> }>;
}

export async function bench(makeEngine: () => Promise<Engine>): Promise<Bench> {
  const guardPath = join(temporaryDirectory(), 'guard');
  await createGuard(guardPath, incarnation);
  const born = await openKeyValueStore(await makeEngine());
  await born.batch(initialLogContent(), true);
  await born.close();
  return {
    open: async (wrap = (engine) => engine) => {
      const store = await openKeyValueStore(wrap(await makeEngine()));
      const guard = await openGuard(guardPath, incarnation, { readOnly: false });
      const close = async (): Promise<void> => {
        await guard.close().catch(() => undefined);
        await store.close();
      };
      try {
        const log = await openRaftLog(store, guard, { readOnly: false });
        return {
          log,
          close: async () => {
            await log.close();
            await close();
          },
        };
      } catch (error) {
        await close();
        throw error;
      }
    },
  };
}
