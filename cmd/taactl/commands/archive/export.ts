/** `taactl archive export`: writes the log into an archive, or extends one. */

import { clusterExportSource } from '../../../../src/auditor/archive/cluster-source.js';
import { exportArchive, type ExportSource } from '../../../../src/auditor/archive/export.js';
import { equalBytes, hexOf } from '../../../../src/base/bytes.js';
import { nodeVerifier } from '../../../../src/base/crypto.js';
import { sizeText } from '../../../../src/files/named-file.js';
import { exitCodes, usageError } from '../../../../src/operator/errors.js';
import { verifyGenesis } from '../../../../src/verify/genesis.js';
import { optionalString, requiredString } from '../../../shared/options.js';
import { renderFields } from '../../../shared/output/table.js';
import { command } from '../../cli/options.js';
import { print, withConnection, type GlobalFlags, type Session } from '../../cli/settings.js';
import { CONFIDENTIAL, progressOf, trustedGenesisOf } from './shared.js';

async function withSource<T>(
  flags: GlobalFlags & { readonly dataDir?: string | undefined },
  session: Session,
  work: (source: ExportSource) => Promise<T>,
): Promise<T> {
  if (flags.dataDir === undefined)
    return withConnection(flags, session, async ({ connection }) =>
      work(await clusterExportSource(connection)),
    );
  const { withDirectoryLog } = await import('../../../../src/auditor/offline/log.js');
  return withDirectoryLog(flags.dataDir, async (log) =>
    work({ ...log, newest: await log.checkpoint(log.published) }),
  );
}

export const exportCommand = command(
  'export <directory>',
  'write the whole log as plain files, with a description and a verifier; extend or repair an earlier export',
  (sub) =>
    sub
      .positional('directory', requiredString('new or empty directory, or an earlier export'))
      .option(
        'data-dir',
        optionalString('export a backup or a copied data directory instead of the running cluster'),
      ),
  async (flags, session) => {
    const trusted = trustedGenesisOf(flags, session);
    const result = await withSource(flags, session, (source) => {
      if (trusted !== null && !equalBytes(verifyGenesis(source.genesisFile, nodeVerifier).hash, trusted.hash))
        throw usageError('--genesis is of another cluster than the log that is to be exported');
      return exportArchive(flags.directory, source, progressOf(session, 'exported'));
    });
    const { head, previousSize, written, bodies, removedBodies, missingBodies } = result;
    const document = {
      archive: flags.directory,
      confidential: true,
      size: String(head.size),
      root: hexOf(head.root),
      previousSize: String(previousSize),
      filesWritten: written.files,
      bytesWritten: String(written.bytes),
      bodies,
      bodiesRemoved: removedBodies,
      bodiesMissing: missingBodies,
    };
    print(session, flags, document, () =>
      renderFields([
        ['archive', flags.directory],
        ['CONFIDENTIAL', CONFIDENTIAL],
        ['records', `${head.size}, of which ${head.size - previousSize} are new`],
        ['root', hexOf(head.root)],
        ['bodies', `${bodies}${removedBodies === 0 ? '' : `; ${removedBodies} erased ones removed`}`],
        ...missingBodies.map(
          (hash) => ['MISSING', `the source lacks the body ${hash}; export again from another one`] as const,
        ),
        ['written', `${written.files} files, ${sizeText(written.bytes)}`],
        ['next', 'check it with taactl archive verify, and time-stamp it with taactl archive renew'],
      ]),
    );
    if (missingBodies.length > 0) session.exitCode = exitCodes.notFullyChecked;
  },
);
