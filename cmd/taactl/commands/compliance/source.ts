/** The data for the compliance table, from a running cluster or a copied data directory. Both give the same result. */

import type { ExportSource } from '../../../../src/auditor/export/write.js';
import { hexOf } from '../../../../src/base/bytes.js';
import { factsOf } from '../../../../src/compliance/core/cluster-facts.js';
import { historiesIn, withFilingDays } from '../../../../src/compliance/core/entry-history.js';
import { gather } from '../../../../src/compliance/gather.js';
import type { Connection } from '../../../../src/operator/connection.js';
import { LogReader } from '../../../../src/operator/log-reader.js';
import type { EntryWithTexts } from '../../../../src/operator/register/entries.js';
import { withConnection, type GlobalFlags, type Session } from '../../cli/settings.js';
import {
  type ComplianceSource,
  clusterComplianceSource,
  recordFinder,
} from '../../../../src/auditor/compliance-source.js';

export function withSource<T>(
  flags: GlobalFlags & { readonly dataDir?: string | undefined },
  session: Session,
  work: (source: ComplianceSource) => Promise<T>,
): Promise<T> {
  if (flags.dataDir !== undefined) return withCopy(flags.dataDir, work);
  return withConnection(flags, session, async ({ connection }) =>
    work(await clusterComplianceSource(connection)),
  );
}

/** Adds the days on which the entries' documents were filed, which limit how long they are valid. */
export const withFiling = async (
  connection: Connection,
  entries: readonly EntryWithTexts[],
): Promise<readonly EntryWithTexts[]> =>
  withFilingDays(entries, await gather(await recordFinder(new LogReader(connection)), historiesIn));

/** Ignores records beyond the copy's last published checkpoint, because nothing in the copy proves them. */
async function withCopy<T>(path: string, work: (source: ComplianceSource) => Promise<T>): Promise<T> {
  const { withDirectoryState } = await import('../../../../src/auditor/offline/log.js');
  const { CopiedHistory } = await import('../../../../src/auditor/offline/copied-history.js');
  const { keptSizes } = await import('../../../../src/auditor/offline/copied-documents.js');
  return withDirectoryState(path, async (log) => {
    const history = new CopiedHistory(path, log, Math.max(1, Math.min(await log.size(), log.published)));
    const named = log.authority.register().documents;
    try {
      return await work({
        facts: factsOf(log.authority, log.genesis.lab, keptSizes(path)),
        find: (query) => history.newest(query),
        evidence: async () => ({
          ...log,
          genesis: log.genesisFile,
          document: await documentsIn(path, named),
        }),
      });
    } finally {
      history.close();
    }
  });
}

async function documentsIn(
  path: string,
  named: ReadonlyMap<string, { readonly leaf: number }>,
): Promise<ExportSource['document']> {
  const { keptDocuments } = await import('../../../../src/auditor/offline/copied-documents.js');
  const kept = keptDocuments(path);
  return (hash) => {
    const leaf = named.get(hexOf(hash))?.leaf;
    return Promise.resolve(leaf === undefined ? null : { ...kept(hash), leaf });
  };
}
