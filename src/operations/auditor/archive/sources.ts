/** Opens the log that is exported into an archive: from a running cluster, a backup, a copied data directory or another archive. */

import type { Connection } from '../../cluster-client/connection.js';
import { retrying, THROUGH_RESTART } from '../../cluster-client/retry.js';
import { openLog } from '../../cluster-client/log/open-log.js';
import type { ExportSource } from './export.js';

/** An export can take hours, so this source outlasts a node's restart and its rate limit. @throws RpcError */
export async function clusterExportSource(connection: Connection): Promise<ExportSource> {
  const log = openLog(connection);
  return {
    ...log,
    genesisFile: (await connection.call('GetGenesis', {})).value.genesis,
    // It covers everything that was committed before this command, such as an erasure.
    newest: await log.checkpoint(),
    isPossiblyOld: connection.possiblyOld !== null,
    page: (start, count) => retrying(THROUGH_RESTART, () => log.page(start, count)),
    inclusionProof: (leaf, size) => retrying(THROUGH_RESTART, () => log.inclusionProof(leaf, size)),
    consistencyProof: (first, second) => retrying(THROUGH_RESTART, () => log.consistencyProof(first, second)),
    body: (hash) => retrying(THROUGH_RESTART, () => log.body(hash)),
  };
}

/** @throws StoreError, CliError */
export async function withDirectorySource<T>(
  path: string,
  work: (source: ExportSource) => Promise<T>,
): Promise<T> {
  const { withDirectoryLog } = await import('../offline/log.js');
  return withDirectoryLog(path, async (log) => work({ ...log, newest: await log.checkpoint() }));
}
