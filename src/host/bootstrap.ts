/** The first stage of a node's start: genesis, keys, data directory and clock. Everything is checked before it is opened. */

import { join } from 'node:path';
import { startClock, type ClockService } from '../clock/index.js';
import { makeDirectory } from '../files/atomic-file.js';
import type { DataDirectory } from '../store/index.js';
import type { LeapTable } from '../time/leap-table.js';
import type { Notifier } from '../node/environment.js';
import { collectEvents } from './timekeeping/records.js';
import type { NodeConfig } from './config/index.js';
import { openCredentials } from './keys/credentials.js';
import { contentsOf } from './keys/credentials-renewal.js';
import { readGenesis, requireFits } from './config/genesis-file.js';
import type { LastEnd } from './process/last-exit.js';
import { inLaboratory, readLeapList } from './timekeeping/leap-list.js';
import { tryListeners } from './config/port-check.js';
import { hasRunBefore, openStore } from './node-store.js';

export interface GroundOptions {
  readonly config: NodeConfig;
  /** Records how this process ends, where possible. */
  readonly lastEnd: LastEnd;
  /** Writes one line of JSON for each log event. */
  readonly notifier: Notifier;
}

export async function openGround({ config, notifier, lastEnd }: GroundOptions) {
  const { genesisBytes, genesis: verified } = readGenesis(config);
  requireFits(config, verified);
  const { genesis } = verified;
  // Fingerprint the credential files before reading them, so that no later change is missed.
  const contents = await contentsOf(config);
  const { keys, tls } = openCredentials(config, genesis);
  const listed = readLeapList(config.clock.leapSeconds);
  const leapList = genesis.lab ? inLaboratory(listed) : listed;
  const store = await openStore(config, verified, genesisBytes, notifier);
  const howItEnded = lastEnd.begin();
  if (howItEnded !== null)
    notifier.notify({ severity: 'info', code: 'LAST_END', message: `the last process ended ${howItEnded}` });
  await tryListeners(config.listen);
  const clock = await startNodeClock(config, store, leapList);
  const clockEvents = collectEvents(clock);
  const genesisHash = verified.hash;
  return {
    genesis,
    genesisBytes,
    genesisHash,
    keys,
    tls,
    contents,
    leapList,
    store,
    howItEnded,
    clock,
    clockEvents,
  };
}

export type Ground = Awaited<ReturnType<typeof openGround>>;

async function startNodeClock(
  config: NodeConfig,
  store: DataDirectory,
  list: LeapTable,
): Promise<ClockService> {
  await makeDirectory(store.directory.clock);
  return startClock({
    sources: config.clock.sources,
    profile: config.clock.profile,
    rho: { floorPpb: BigInt(config.clock.rhoFloorPpb) },
    // The clock has persisted the operators' entries, and the log supplies them again later.
    leap: { list, entries: [] },
    memoryPath: join(store.directory.clock, 'memory'),
    hasRunBefore: await hasRunBefore(store),
    peering: {
      listen: config.listen.peerClock,
      peers: config.peers.map(({ node, clock }) => ({ name: node, votes: true, ...clock })),
      votes: true,
    },
  });
}
