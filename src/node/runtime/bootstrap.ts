/** The first stage of a node's start: genesis, keys, data directory and clock. Everything is checked before it is opened. */

import { join } from 'node:path';
import { policyOfGenesis } from '#state-machine/policy.js';
import { startClock, type BoundLimits, type ClockService } from '#clock/index.js';
import { makeDirectory } from '#platform/files/atomic-file.js';
import type { DataDirectory } from '../store/index.js';
import type { LeapTable } from '#base/time/leap-table.js';
import { HungFileError } from '#platform/files/read-lane.js';
import type { Genesis } from '#evidence/genesis.js';
import type { Logger } from '../core/environment.js';
import { CheckAlarm } from '../core/health/check-alarm.js';
import { limitsOf } from './timekeeping/policy-limits.js';
import { bufferClockEvents } from './timekeeping/records.js';
import type { NodeConfig } from './config/index.js';
import { openCredentials, readIssuingFiles } from './keys/credentials.js';
import { credentialsFingerprint, fingerprintOf } from './keys/credentials-renewal.js';
import { readGenesis, requireConfigFitsGenesis } from './config/genesis-file.js';
import type { LastExitFile } from './process/last-exit.js';
import { readLeapList, readLeapListCopy } from './timekeeping/leap-list.js';
import { isSalvaged } from '../store/damage/rebuild.js';
import { Suspicions } from './integrity/suspicions.js';
import { probeListeners } from './config/port-check.js';
import { hasRunBefore, openStore } from './node-store.js';

export interface BootstrapOptions {
  readonly config: NodeConfig;
  /** Records how this process ends, where possible. */
  readonly lastEnd: LastExitFile;
  /** Writes one line of JSON for each log event. */
  readonly logger: Logger;
}

export async function bootstrapNode({ config, logger, lastEnd }: BootstrapOptions) {
  const { genesisBytes, genesis: verified } = readGenesis(config);
  requireConfigFitsGenesis(config, verified);
  const { genesis } = verified;
  const { contents, keySources, tls } = await openOwnCredentials(config, genesis, logger);
  const configuredList = readLeapList(config.clock.leapSeconds);
  const suspicions = new Suspicions(logger);
  const store = await openStore(config, verified, genesisBytes, logger, suspicions);
  suspicions.isSalvaged = isSalvaged(store.directory);
  const leapList = readLeapListCopy(store.directory.clock) ?? configuredList;
  const howItEnded = lastEnd.begin();
  if (howItEnded !== null)
    logger.notify({ severity: 'info', code: 'LAST_END', message: `the last process ended ${howItEnded}` });
  await probeListeners(config.listen);
  const firstLimits = limitsOf(policyOfGenesis(genesis.policy, genesis.lab));
  const clock = await startNodeClock(config, store, leapList, firstLimits);
  const clockEvents = bufferClockEvents(clock);
  const genesisHash = verified.hash;
  return {
    genesis,
    genesisBytes,
    genesisHash,
    keySources,
    tls,
    contents,
    leapList,
    store,
    suspicions,
    howItEnded,
    clock,
    clockEvents,
  };
}

export type Bootstrap = Awaited<ReturnType<typeof bootstrapNode>>;

/**
 * A node cannot start without its own keys, so it waits for a file that hangs, but first names that file. All keys are read here, before
 * the process handles SIGTERM itself: a handler could not run during a read that hangs.
 */
async function openOwnCredentials(config: NodeConfig, genesis: Genesis, logger: Logger) {
  const hang = new CheckAlarm('FILE_HANGS', logger, 'warning');
  const nameHungFile = (error: unknown): string => {
    if (error instanceof HungFileError) hang.update(`the start waits, because ${error.message}`);
    return '';
  };
  // Fingerprint the credential files before reading them, so that no later change is missed.
  const contents = await credentialsFingerprint(config).catch(nameHungFile);
  const signingKeyFiles = ['log', 'issuing', 'issuing.next'].map((name) =>
    join(config.keys.directory, `${name}.key`),
  );
  await fingerprintOf(signingKeyFiles).catch(nameHungFile);
  const { keys, tls } = openCredentials(config, genesis);
  const keySources = { log: keys.source('log'), issuing: readIssuingFiles(keys) };
  hang.update(null);
  return { contents, keySources, tls };
}

async function startNodeClock(
  config: NodeConfig,
  store: DataDirectory,
  list: LeapTable,
  limits: BoundLimits,
): Promise<ClockService> {
  await makeDirectory(store.directory.clock);
  const chronyd = config.clock.hostClock?.chronyd;
  return startClock({
    sources: config.clock.sources,
    profile: config.clock.profile,
    limits,
    rho: { floorPpb: BigInt(config.clock.rhoFloorPpb) },
    // The clock has persisted the operators' entries, and the log supplies them again later.
    leap: { list, entries: [] },
    memoryPath: join(store.directory.clock, 'memory'),
    hasRunBefore: await hasRunBefore(store),
    hostChronyd: chronyd === undefined ? null : { address: chronyd.host, port: chronyd.port },
    peering: {
      listen: config.listen.peerClock,
      peers: config.peers.map(({ node, clock }) => ({ name: node, votes: true, ...clock })),
      votes: true,
    },
  });
}
