/** Opens the audit logs for `taactl check`: a running cluster's log, and the logs in archives, backups and copied data directories. */

import { doubtsFileFromLog } from '#operations/auditor/evidence/doubts-from-log.js';
import { clusterSource, directorySource } from '#operations/auditor/evidence/source.js';
import { logGatherer, type LogGatherer } from '#operations/auditor/evidence/log-gatherer.js';
import { unitsInCluster, unitsInCopy } from '#operations/auditor/evidence/unit-directory.js';
import { nodeVerifier } from '#base/crypto.js';
import { taiFromDate } from '#base/time/leap-table.js';
import { fetchDoubtsFile, listDoubts, type FetchedDoubts } from '#operations/cluster-client/doubts.js';
import type { OutsideDateDemand } from '#evidence/answer/outside-date.js';
import { trustOfGenesis } from '#evidence/certificate/bundle.js';
import type { Doubt } from '#evidence/doubts/doubt.js';
import { verifyGenesis, type VerifiedGenesis } from '#evidence/genesis.js';
import { unitScanReporter } from '../../cli/progress.js';
import { withConnection, type GlobalFlags, type Session } from '../../cli/settings.js';
import type { PossiblyOld } from '#operations/cluster-client/possibly-old.js';

export interface OpenLog {
  /** What the user calls it. */
  readonly name: string;
  /** As the log itself states it. */
  readonly genesis: VerifiedGenesis;
  readonly gatherWith: (demand: OutsideDateDemand | undefined) => LogGatherer;
  /** Of all devices that the user may see, without proof. */
  readonly doubts: () => Promise<readonly Doubt[]>;
  readonly doubtsFile: (device: string) => Promise<FetchedDoubts>;
  /** Always null for a copy, which the user has chosen as it is. */
  readonly possiblyOld: () => PossiblyOld | null;
}

export const withCluster = (
  flags: GlobalFlags,
  session: Session,
  work: (log: OpenLog) => Promise<void>,
): Promise<void> =>
  withConnection(flags, session, async (connected) => {
    const { connection } = connected;
    const units = await unitsInCluster(connected);
    const file = (await connection.call('GetGenesis', {})).value.genesis;
    const genesis = verifyGenesis(file, nodeVerifier);
    return work({
      name: 'the cluster',
      genesis,
      gatherWith: (demand) =>
        logGatherer(
          units,
          (client) => clusterSource(connection, client),
          trustOfGenesis(genesis.genesis),
          demand,
        ),
      doubts: async () => (await listDoubts(connection))?.doubts ?? [],
      doubtsFile: (device) => fetchDoubtsFile(connection, device),
      possiblyOld: () => connection.possiblyOld,
    });
  });

export async function withCopies(
  [path, ...rest]: readonly string[],
  session: Session,
  work: (logs: readonly OpenLog[]) => Promise<void>,
): Promise<void> {
  if (path === undefined) return work([]);
  const { withDirectoryLog } = await import('#operations/auditor/offline/log.js');
  return withDirectoryLog(path, async (log) => {
    const genesis = verifyGenesis(log.genesisFile, nodeVerifier);
    const units = await unitsInCopy(log, unitScanReporter(session, path));
    const opened: OpenLog = {
      name: path,
      genesis,
      gatherWith: (demand) =>
        logGatherer(
          units,
          (device) => directorySource(log, device),
          trustOfGenesis(genesis.genesis),
          demand,
          taiFromDate(Date.now()),
        ),
      doubts: () => Promise.resolve(log.stateMachine.doubts().doubts),
      doubtsFile: (device) => doubtsFileFromLog(log, device),
      possiblyOld: () => null,
    };
    return withCopies(rest, session, (others) => work([opened, ...others]));
  });
}
