/** `taactl coverage publish`: writes an evidence file and a page for each TSA that has opted in, and the files by which readers find them. */

import { exitCodes } from '#operations/cluster-client/errors.js';
import { readFileOf, readGenesisFile } from '#operations/operator/trust.js';
import type { Publication } from '#operations/procedures/coverage-publication.js';
import { flag, requiredString } from '../../../shared/options.js';
import { renderTable } from '../../../shared/output/table.js';
import { command } from '../../cli/options.js';
import { print, requireSetting, resolveFlags, warnerOf, withConnection } from '../../cli/settings.js';

export const publishCommand = command(
  'publish',
  {
    summary: 'Write the public evidence file and page of each TSA for a web server',
    details:
      "Only TSAs that have opted in are published, and their hourly token lists only with a consent of their own. A holder then needs only the folder's address and the TAA's fingerprint. Run this command with --if-due every five minutes.",
    examples: ['taactl coverage publish --genesis genesis --out /var/www/taa/evidence'],
    readsGenesis: true,
  },
  (sub) =>
    sub
      .option(
        'out',
        requiredString(
          'directory; genesis, evidence.index, check.html, and NAME.html and NAME.evidence of each TSA in it are replaced',
        ),
      )
      .option(
        'if-due',
        flag(
          'publish only if the doubts or the names in the directory have changed, or the last attempt with this option is four hours old',
        ),
      ),
  async (flags, session) => {
    const { publishCoverage } = await import('#operations/procedures/coverage-publication.js');
    const { publishIfDue } = await import('#operations/procedures/due-publication.js');
    const { EvidenceKept } = await import('#operations/procedures/published-files.js');
    const path = requireSetting(resolveFlags(flags, session), 'genesis', 'it is built into the pages');
    const { genesis } = readGenesisFile(path);
    const site = { directory: flags.out, genesis, genesisFile: readFileOf('--genesis', path) };
    const warn = warnerOf(session);
    const publication = await withConnection(
      flags,
      session,
      async ({ connection, credentials: { identity }, stateDirectory }) => {
        const publish = async (): Promise<Publication> => {
          // Reading needs no registration, so a timer would work until the day on which its certificate ends.
          const { people } = (await connection.call('ListPeople', {})).value;
          if (!people.some(({ name, role }) => name === identity.name && role === identity.role))
            warn(
              `${identity.name} is not registered, so its certificate is neither listed by taactl expiry nor renewed; have it registered with taactl person register`,
            );
          return publishCoverage(connection, site);
        };
        const options = { directory: site.directory, stateDirectory, warn };
        return flags.ifDue ? publishIfDue(connection, options, publish) : publish();
      },
    );
    if (publication === null) {
      print(
        session,
        flags,
        { published: [], skipped: true },
        () => 'Nothing is due, so no file was replaced.\n',
      );
      return;
    }
    const { published, removed, refused, possiblyOld, isComplete } = publication;
    const failure = refused.find(({ error }) => !(error instanceof EvidenceKept))?.error;
    for (const { name, error } of refused) {
      if (error instanceof EvidenceKept) warn(error.message);
      // The command ends with the message of its first failure.
      else warn(`${name} is not up to date${error === failure ? '' : `: ${error.message}`}`);
    }
    if (possiblyOld !== null)
      warn(
        'a state that may be old writes no page, no index and no token list, and removes no file; publish again through a node that is in touch with the majority',
      );
    if (failure !== undefined) throw failure;
    if (!isComplete) session.exitCode = exitCodes.notFullyChecked;
    const document = {
      published: published.map((one) => ({ ...one })),
      ...(removed.length > 0 && { removed: removed.map((one) => ({ ...one })) }),
      ...(refused.length > 0 && { kept: [...new Set(refused.map(({ name }) => name))] }),
    };
    print(session, flags, document, () => publishedText(publication) + removed.map(removalLine).join(''));
    for (const { name, lastDay, isLastDayEmpty, isOverdue, oversizedLists } of published) {
      for (const file of oversizedLists)
        warn(
          `the token lists of ${name} do not fit into ${file}; documents of that hour need a proof file from taactl check --save-proof`,
        );
      if (isLastDayEmpty)
        warn(
          `nothing of ${name} is covered on ${lastDay}; it needs passed audits and a registered unit, and every device that shares the unit must opt in`,
        );
      if (!isOverdue) continue;
      warn(
        `the statements of ${name} are overdue; nodes at two sites must derive them, so look for COVERAGE_FAILED and COVERAGE_DIFFERS in their logs`,
      );
      session.exitCode = exitCodes.notFullyChecked;
    }
  },
);

function publishedText({ published, possiblyOld, isComplete }: Publication): string {
  if (published.length === 0)
    return isComplete
      ? 'No TSA has opted in. To opt one in: taactl coverage enable DEVICE --reason TEXT\n'
      : 'No file was replaced.\n';
  const written = possiblyOld === null ? 'page' : 'evidence';
  return renderTable(
    [
      { title: 'name', value: ({ name }) => name },
      { title: 'days', value: ({ days }) => String(days), right: true },
      { title: 'last day', value: ({ lastDay }) => lastDay ?? '-' },
      { title: written, value: (one) => one[written] },
    ],
    published,
  );
}

const removalLine = ({ name, files }: Publication['removed'][number]): string =>
  `The ${files === 'lists' ? 'token lists' : 'files'} of ${name} were removed, because the consent is withdrawn.\n`;
