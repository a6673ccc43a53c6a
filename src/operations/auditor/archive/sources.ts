/** The sources of an export: a running cluster, or a backup, a copied data directory or another archive. */

import { setTimeout as delay } from 'node:timers/promises';
import type { Connection } from '../../cluster-client/connection.js';
import { LogReader } from '../../cluster-client/log-reader.js';
import { isWorthRepeating } from '#platform/wire/missing-history.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import type { ExportSource } from './export.js';

/** The pause grows with each attempt; together they last about two minutes. */
const PAUSE_MS = 500;
const ATTEMPTS = 20;

async function retrying<T>(call: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await call();
    } catch (error) {
      if (attempt === ATTEMPTS || !isWorthRepeating(RpcError.from(error))) throw error;
      await delay(PAUSE_MS * attempt);
    }
  }
}

/** An export can take hours, so this source outlasts a node's restart and its rate limit. @throws RpcError */
export async function clusterExportSource(connection: Connection): Promise<ExportSource> {
  const log = new LogReader(connection);
  return {
    genesisFile: new Uint8Array((await connection.call('GetGenesis', {})).value.genesis),
    // It covers everything that was committed before this command, such as an erasure.
    newest: await log.currentCheckpoint(),
    isPossiblyOld: connection.possiblyOld !== null,
    page: (start, count) => retrying(() => log.page(start, count)),
    inclusionProof: (leaf, size) => retrying(() => log.inclusionProof(leaf, size)),
    consistencyProof: (first, second) => retrying(() => log.consistencyProof(first, second)),
    body: (hash) => retrying(() => log.body(hash)),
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
