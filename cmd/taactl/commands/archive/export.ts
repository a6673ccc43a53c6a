/** `taactl archive export`: writes the log into an archive, or extends one. */

import { exportArchive, type ExportSource } from '#operations/auditor/archive/export.js';
import { clusterExportSource, withDirectorySource } from '#operations/auditor/archive/sources.js';
import { hexOf } from '#base/bytes.js';
import { sizeText } from '#platform/files/named-file.js';
import { exitCodes } from '#operations/cluster-client/errors.js';
import { skippedText } from '#node/store/backup/recheck.js';
import { flag, optionalString, requiredString } from '../../../shared/options.js';
import { renderFields } from '../../../shared/output/table.js';
import { progressOf } from '../../cli/progress.js';
import { command } from '../../cli/options.js';
import { print, withConnection } from '../../cli/settings.js';
import { CONFIDENTIAL, trustedGenesisOf } from './shared.js';

export const exportCommand = command(
  'export <directory>',
  {
    summary: 'Export the whole log as plain files, with a description and a verifier',
    details: 'An earlier export in the directory is extended and repaired.',
    examples: ['taactl archive export /mnt/archive --genesis genesis'],
    readsGenesis: true,
  },
  (sub) =>
    sub
      .positional('directory', requiredString('new or empty directory, or an earlier export'))
      .option('full', flag('check and repair all old files, not only those whose monthly turn has come'))
      .option(
        'data-dir',
        optionalString('export a backup or a copied data directory instead of the running cluster'),
      ),
  async (flags, session) => {
    const options = {
      trusted: trustedGenesisOf(flags, session),
      progress: progressOf(session, 'leaves exported'),
      full: flags.full,
    };
    const write = async (source: ExportSource) =>
      [await exportArchive(flags.directory, source, options), source.isPossiblyOld === true] as const;
    const [result, possiblyOld] = await (flags.dataDir === undefined
      ? withConnection(flags, session, ({ connection }) => clusterExportSource(connection).then(write))
      : withDirectorySource(flags.dataDir, write));
    const { head, previousSize, written, skippedRecords, repaired, bodies, removedBodies, missingBodies } =
      result;
    const document = {
      archive: flags.directory,
      confidential: true,
      size: String(head.size),
      root: hexOf(head.root),
      previousSize: String(previousSize),
      filesWritten: written.files,
      bytesWritten: String(written.bytes),
      recordsSkipped: String(skippedRecords),
      filesRepaired: repaired,
      bodies,
      bodiesRemoved: removedBodies,
      bodiesMissing: missingBodies,
      ...(possiblyOld && { possiblyOld }),
    };
    print(session, flags, document, () =>
      renderFields([
        ['archive', flags.directory],
        ['CONFIDENTIAL', CONFIDENTIAL],
        ['records', `${head.size}, of which ${head.size - previousSize} are new`],
        ['root', hexOf(head.root)],
        ['bodies', `${bodies}${removedBodies === 0 ? '' : `; ${removedBodies} erased ones removed`}`],
        ...(!possiblyOld
          ? []
          : [
              [
                'MAY LACK',
                `the records from ${head.size} on, and their erasures; export again from a current node`,
              ] as const,
            ]),
        ...missingBodies.map(
          (hash) => ['MISSING', `the source lacks the body ${hash}; export again from another one`] as const,
        ),
        [
          'checked',
          skippedRecords === 0
            ? 'all records'
            : `${head.size - skippedRecords} records; ${skippedText(skippedRecords)}`,
        ],
        ...(repaired.length === 0
          ? []
          : [
              [
                'REPAIRED',
                `${repaired.length} damaged files (${repaired.slice(0, 3).join(', ')}); check the volume`,
              ] as const,
            ]),
        ['written', `${written.files} files, ${sizeText(written.bytes)}`],
        [
          'next',
          'check it with taactl archive verify FOLDER --genesis FILE, and then run taactl archive renew',
        ],
      ]),
    );
    if (missingBodies.length > 0 || possiblyOld) session.exitCode = exitCodes.notFullyChecked;
  },
);
