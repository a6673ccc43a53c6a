/** `taactl service close` and `taactl service export-final`: close a cluster for good, and write its final evidence for the subscribers. */

import { existsSync } from 'node:fs';
import { safeText } from '#base/safe-text.js';
import { usageError } from '#operations/cluster-client/errors.js';
import { readFileOf, readGenesisFile } from '#operations/operator/trust.js';
import { utc } from '#operations/operator/time-text.js';
import type { FinalEvidence } from '#operations/procedures/final-export.js';
import { optionalString, requiredString } from '../../../shared/options.js';
import { renderFields, renderTable } from '../../../shared/output/table.js';
import { progressOf } from '../../cli/progress.js';
import { command, publicReason, withDryRun } from '../../cli/options.js';
import { print, requireSetting, resolveFlags, warnerOf, withConnection } from '../../cli/settings.js';
import { submitOrder } from '../../order/submit.js';

/** @throws CliError usage */
function successorOf(given: string): Uint8Array {
  const digits = given.replaceAll(/[\s:]/g, '');
  if (/^[0-9a-f]{64}$/i.test(digits)) return new Uint8Array(Buffer.from(digits, 'hex'));
  if (existsSync(given)) return readGenesisFile(given).hash;
  throw usageError(
    `--successor: ${given} is neither a genesis file nor a fingerprint of 64 hexadecimal digits`,
  );
}

export const closeCommand = command(
  'close',
  {
    summary: 'Close the cluster for good, and make its list of doubts final',
    details:
      'The service must have ended for all subscribers 30 days ago. With --dry-run, the command lists what is still missing. Afterwards the cluster accepts only anchors, erasures and new doubts.',
    examples: [
      'taactl service close --successor new/genesis --reason "replaced by the second cluster" --dry-run',
    ],
  },
  (sub) =>
    withDryRun(sub)
      .option(
        'successor',
        optionalString('genesis file or fingerprint of the TAA that follows; verifiers only show it'),
      )
      .option('reason', publicReason),
  (flags, session) =>
    submitOrder(
      flags,
      session,
      {
        command: 'closeService',
        successor: flags.successor === undefined ? undefined : successorOf(flags.successor),
        reason: flags.reason,
      },
      {
        extraFields: [
          ['recorded tokens', 'keep their Yes for ever'],
          ['other tokens', 'become Provisional, because nobody can report a stolen key any more'],
          ['next', 'taactl service export-final --out DIRECTORY'],
        ],
      },
    ),
);

const exportedJson = ({
  gapProofs: { missingUntil, ...gapProofs },
  serviceFolders,
  ...rest
}: FinalEvidence) => ({
  ...rest,
  serviceFolders: serviceFolders.map((each) => ({ ...each })),
  gapProofs: { ...gapProofs, missingUntil: missingUntil === null ? null : utc(missingUntil) },
});

function gapProofsText({ name, gapProofs: { tokens, folder, freeText } }: FinalEvidence): string {
  if (tokens === 0) return '';
  return `\n${renderFields([
    ['gap proofs', `${folder}, for ${tokens} of the tokens of ${name}; send this folder to that TSA alone`],
    ...freeText.map(
      (text) => ['free text', `Whoever gets these proofs can read: "${safeText(text)}"`] as const,
    ),
  ])}`;
}

function serviceFoldersText(exported: readonly FinalEvidence[]): string {
  const lines = exported
    .flatMap(({ serviceFolders }) => serviceFolders)
    .map(({ service, folder }) => `${folder}, for holders who trust ${safeText(service)}`);
  return lines.length === 0 ? '' : `\n${renderFields([...new Set(lines)].map((line) => ['anchors', line]))}`;
}

export const exportFinalCommand = command(
  'export-final',
  {
    summary: 'Write the final evidence of each TSA',
    details:
      'Each subscriber gets a folder with the genesis and the final doubts of its TSAs. A TSA with public evidence also gets its evidence file, its page and its hourly token lists. If outside services have anchored different checkpoints, the folder has a copy for each service in anchored-by. A second folder, SUBSCRIBER.private, gets proof files for the recorded tokens that the public evidence does not answer for. Run the command again after a new doubt.',
    examples: ['taactl service export-final --genesis genesis --out final'],
    readsGenesis: true,
  },
  (sub) =>
    sub
      .option('out', requiredString('directory that gets a folder for each subscriber'))
      .option('max-gap-proofs', {
        type: 'string',
        default: '256',
        describe: 'MiB of gap proofs after which the older tokens of a TSA get none',
      }),
  async (flags, session) => {
    if (!/^\d{1,8}$/.test(flags.maxGapProofs))
      throw usageError(`--max-gap-proofs: ${flags.maxGapProofs} is not a whole number of MiB`);
    const { exportFinalEvidence } = await import('#operations/procedures/final-export.js');
    const path = requireSetting(resolveFlags(flags, session), 'genesis', 'it goes into each folder');
    const { genesis } = readGenesisFile(path);
    const site = { directory: flags.out, genesis, genesisFile: readFileOf('--genesis', path) };
    const exported = await withConnection(flags, session, ({ connection }) =>
      exportFinalEvidence(
        connection,
        site,
        Number(flags.maxGapProofs) * 2 ** 20,
        progressOf(session, 'TSAs exported'),
      ),
    );
    print(
      session,
      flags,
      { exported: exported.map(exportedJson) },
      () =>
        renderTable(
          [
            { title: 'name', value: ({ name }) => name },
            { title: 'days', value: ({ days }) => String(days ?? '-'), right: true },
            { title: 'folder', value: ({ folder }) => folder },
          ],
          exported,
        ) +
        serviceFoldersText(exported) +
        exported.map(gapProofsText).join(''),
    );
    const warn = warnerOf(session);
    for (const { name, days, oversizedLists, gapProofs } of exported) {
      if (gapProofs.missingUntil !== null)
        warn(
          `the gap proofs of ${name} have reached ${flags.maxGapProofs} MiB, so tokens in gaps until ${utc(gapProofs.missingUntil)} have none; raise --max-gap-proofs, or answer for those tokens from the archive`,
        );
      if (gapProofs.skippedTokens > 0)
        warn(
          `${gapProofs.skippedTokens} tokens of ${name} have no gap proof, because their lists span too many records; answer for those tokens from the archive`,
        );
      if (days === null)
        warn(
          `${name} has no public evidence, so its holders need their own proof files beside ${name}.doubts, a gap proof, or the archive`,
        );
      for (const file of oversizedLists)
        warn(
          `the token lists of ${name} do not fit into ${file}; documents of that hour need a proof file or the archive`,
        );
    }
  },
);
