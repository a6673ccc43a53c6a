/** Opens the configured data directory, and reports whether its Raft log is damaged and whether the node has run before. */

import { asError } from '#base/thrown.js';
import type { SuspectLog, Logger } from '../core/environment.js';
import type { DamageListener } from '../store/damage/rebuild.js';
import {
  chooseEngine,
  openDataDirectory,
  recordedEngine,
  requireRecovered,
  type DataDirectory,
} from '../store/index.js';
import type { VerifiedGenesis } from '#evidence/genesis.js';
import type { NodeConfig } from './config/index.js';

export async function openStore(
  config: NodeConfig,
  genesis: VerifiedGenesis,
  genesisBytes: Uint8Array,
  logger: Logger,
  damage: DamageListener,
): Promise<DataDirectory> {
  requireRecovered(config.dataDirectory);
  const { engine, notice } = await chooseEngine({
    configured: config.storeEngine ?? undefined,
    recorded: await recordedEngine(config.dataDirectory),
  });
  if (notice !== null) logger.notify({ severity: 'info', code: 'STORE_ENGINE', message: notice });
  return openDataDirectory({
    path: config.dataDirectory,
    clusterId: genesis.genesis.clusterId,
    nodeId: config.node,
    engine,
    genesisBytes,
    damage,
  });
}

/** Converts damage that the store found into the core's form: one complete message, and a repair callback. */
export function suspectLog({ error, repair }: NonNullable<DataDirectory['suspect']>): SuspectLog {
  if (repair === null) return { message: error.message, repair: null };
  const { until } = repair;
  return {
    message:
      `${error.code}: ${error.what}. Term, vote and the last acknowledged entry are proven, so the damaged part is ` +
      `fetched again from the other nodes, up to entry ${until}; until then keep a majority of them running. ` +
      'Check the disk (kernel log, SMART): it may damage more',
    repair: {
      until,
      finish: (done) => {
        repair.finish().then(
          () => done(null),
          (failure: unknown) => done(asError(failure)),
        );
      },
    },
  };
}

/** Whether this node has ever voted or held an entry. A damaged log cannot be read, but must have been written. */
export function hasRunBefore({ log, suspect }: DataDirectory): Promise<boolean> {
  if (suspect !== null) return Promise.resolve(true);
  return new Promise((resolve, reject) => {
    log.load((error, storedLog) => {
      if (storedLog === undefined) reject(error ?? new Error('the log cannot be read'));
      else resolve(storedLog.hardState.term > 0 || storedLog.lastIndex > 0);
    });
  });
}
