/** `taactl practice …`: writes and publishes the TAA policy (運用規程), a document for people. The rules that nodes enforce are in `taactl policy`. */

import { join } from 'node:path';
import { dayText } from '#platform/files/written-day.js';
import type { PracticeVersion } from '#reporting/practice/version.js';
import { documentMaker } from '../register/entry-options.js';
import { command, group, withDryRun } from '../../cli/options.js';
import { submitOrder } from '../../order/submit.js';
import { print, printFields, withConnection, type GlobalFlags, type Session } from '../../cli/settings.js';
import { encodingOption, readWrittenFile, type EncodingFlags } from '../../cli/written-file.js';
import { printable, renderTable } from '../../../shared/output/table.js';
import { wholeNumber, notFoundError } from '#operations/cluster-client/errors.js';
import { flag, requiredString, optionalString } from '../../../shared/options.js';

const directory = requiredString('directory with policy.ja.md, policy.en.md, or both');
const out = requiredString('new directory for the files');

const writeFiles = async (to: string, files: readonly { name: string; contents: string | Uint8Array }[]) => {
  const { refuseExisting, writeTogether } = await import('#operations/operator/new-files.js');
  const placed = files.map(({ name, contents }) => ({ file: join(to, name), contents }));
  refuseExisting(placed.map(({ file }) => file));
  writeTogether(placed, to);
  return placed.map(({ file }) => file);
};

const printFiles = (session: Session, flags: GlobalFlags, files: readonly string[], next: string): void =>
  print(session, flags, { files: [...files] }, () => `${files.map(printable).join('\n')}\n${next}\n`);

async function readSourcesForSession(flags: EncodingFlags, session: Session, from: string) {
  const { fileOf, readPracticeSources } = await import('#operations/procedures/practice-versions.js');
  const { misnamesFingerprint } = await import('#reporting/practice/source.js');
  const tell = (line: string): void => void session.stderr.write(`${printable(line)}\n`);
  const written = await readPracticeSources(
    from,
    (path, kind) => readWrittenFile(flags, session, path, kind),
    tell,
  );
  for (const { language } of written.filter(({ source }) => misnamesFingerprint(source)))
    tell(
      `${fileOf(from, language)}: note: {genesis} prints the TAA's fingerprint (TAA の識別値); call it that, because it is not the SHA-256 of the file`,
    );
  return written;
}

const draft = command(
  'draft',
  {
    summary: 'Write a first draft of the TAA policy, in Japanese and English',
    details: 'The places that you have to fill in are marked.',
    examples: ['taactl practice draft --out policy'],
  },
  (sub) => sub.option('out', out).option('published', flag('begin with the newest version of the cluster')),
  async (flags, session) => {
    const { fileOf, fetchVersions } = await import('#operations/procedures/practice-versions.js');
    const texts = flags.published
      ? await withConnection(
          flags,
          session,
          async (connected) => (await fetchVersions(connected, Infinity))[0].texts,
        )
      : ([
          {
            language: 'ja',
            source: (await import('#reporting/practice/draft-ja.js')).japaneseDraft,
          },
          {
            language: 'en',
            source: (await import('#reporting/practice/draft-en.js')).englishDraft,
          },
        ] as const);
    const files = texts.map(({ language, source }) => ({ name: fileOf('', language), contents: source }));
    const next = `Edit them, then: taactl practice check ${printable(flags.out)}`;
    printFiles(session, flags, await writeFiles(flags.out, files), next);
  },
);

async function printDifference(
  session: Session,
  flags: GlobalFlags,
  older: PracticeVersion,
  newer: PracticeVersion,
): Promise<void> {
  const { differenceOf } = await import('#reporting/practice/difference.js');
  const textOf = ({ texts }: PracticeVersion, of: string): string =>
    texts.find(({ language }) => language === of)?.text ?? '';
  const changes = ['ja', 'en'].flatMap((language) =>
    differenceOf(textOf(older, language), textOf(newer, language)).map(({ heading, lines }) => ({
      language,
      heading,
      lines: lines.map((line) => ({ ...line })),
    })),
  );
  const sections = changes.map(({ heading, lines }) =>
    [heading, ...lines.map(({ mark, text }) => `${mark} ${text}`)].map(printable).join('\n'),
  );
  print(session, flags, { older: older.number, newer: newer.number, changes }, () =>
    sections.length === 0 ? `no text differs from version ${older.number}\n` : `${sections.join('\n\n')}\n`,
  );
}

const check = command(
  'check <directory>',
  {
    summary: 'Check a draft for missing items, and compare it with the published version',
    examples: ['taactl practice check policy --page preview.html'],
  },
  (sub) =>
    sub
      .positional('directory', directory)
      .option('page', optionalString('new HTML file: the page as it would be'))
      .option('encoding', encodingOption),
  async (flags, session) => {
    const written = await readSourcesForSession(flags, session, flags.directory);
    const { fetchPublishedPractice, fetchPracticeTerms } =
      await import('#operations/procedures/practice-versions.js');
    const { versionOf } = await import('#operations/procedures/practice-publication.js');
    await withConnection(flags, session, async (connected) => {
      const last = (await fetchPublishedPractice(connected))?.newest ?? null;
      const version = versionOf({}, written, last, await fetchPracticeTerms(connected));
      const { pageOf } = await import('#reporting/practice/page.js');
      const { writeTogether } = await import('#operations/operator/new-files.js');
      if (flags.page !== undefined) writeTogether([{ file: flags.page, contents: pageOf(version) }]);
      if (last === null) printFields(session, flags, { items: 'all there', version: version.number });
      else await printDifference(session, flags, last, version);
    });
  },
);

const publish = command(
  'publish <directory>',
  {
    summary: 'Publish a new version, and tell the subscribers',
    details: 'A draft with a missing item is refused.',
    examples: [
      'taactl practice publish policy --url https://taa.example.jp/policy/ --summary "Adds the Nagoya site"',
    ],
  },
  (sub) =>
    withDryRun(sub)
      .positional('directory', directory)
      .option(
        'url',
        optionalString('where everybody can read it; the nodes watch this page. Default: as before'),
      )
      .option('from', optionalString('day (in Japan) from which it is in force; default: at once'))
      .option('summary', optionalString('what changed, for its list of revisions'))
      .option('responsible', optionalString('person who reviews it once a year. Default: as before'))
      .option('encoding', encodingOption),
  async (flags, session) => {
    const written = await readSourcesForSession(flags, session, flags.directory);
    const { preparePublication } = await import('#operations/procedures/practice-publication.js');
    const make = await documentMaker(flags, session);
    await submitOrder(flags, session, (connected) => preparePublication(connected, flags, written, make), {
      extraFields: [['next', 'put the files of taactl practice export on your web server']],
    });
  },
);

const fileHashNote = (version: number, fingerprint: string): string =>
  `Version ${version} states the SHA-256 of the genesis file. Verifiers show another value,
the TAA's fingerprint, which the next version that you publish will state:
${fingerprint}
`;

const list = command(
  'list',
  {
    summary: 'List the published versions, and say whether the newest is still accurate',
    examples: ['taactl practice list'],
  },
  (sub) => sub,
  (flags, session) =>
    withConnection(flags, session, async (connected) => {
      const { fetchPracticeTerms, fetchVersions } =
        await import('#operations/procedures/practice-versions.js');
      const { findOutdatedVariables } = await import('#reporting/practice/terms.js');
      const { statesFileHash } = await import('#reporting/practice/version.js');
      const [newest] = await fetchVersions(connected, Infinity);
      const terms = await fetchPracticeTerms(connected);
      const outdated = [...findOutdatedVariables(newest.stated, terms)];
      const { fingerprint } = terms.genesis;
      const hasFileHash = statesFileHash(newest);
      const versions = [newest, ...newest.earlier].map(({ number, from, summary }) => ({
        number,
        from: dayText(from),
        summary,
      }));
      const outdatedLine =
        outdated.length === 0 ? '' : `OUTDATED: ${outdated.join(', ')} changed since; publish it again\n`;
      const json = { url: newest.url, outdated, versions, fingerprint, statesFileHash: hasFileHash };
      const fileHashLines = hasFileHash ? fileHashNote(newest.number, fingerprint) : '';
      print(session, flags, json, () => {
        const table = renderTable(
          [
            { title: 'version', value: ({ number }) => String(number), right: true },
            { title: 'in force from', value: ({ from }) => from },
            { title: 'what changed', value: ({ summary }) => summary || '-' },
          ],
          versions,
        );
        return `${table}\n${printable(newest.url)}\n${outdatedLine}${fileHashLines}`;
      });
    }),
);

const diff = command(
  'diff [older] [newer]',
  {
    summary: 'Show what changed between two versions, by default the last two',
    examples: ['taactl practice diff', 'taactl practice diff 1 3'],
  },
  (sub) =>
    sub
      .positional('older', { type: 'number', describe: 'number of the older version' })
      .positional('newer', { type: 'number', describe: 'number of the newer version' }),
  (flags, session) =>
    withConnection(flags, session, async (connected) => {
      const { fetchVersions } = await import('#operations/procedures/practice-versions.js');
      const given = (name: 'older' | 'newer') =>
        flags[name] === undefined ? undefined : wholeNumber(name, flags[name], 1);
      const versions = await fetchVersions(connected);
      const newest = versions[0].number;
      const numbered = (wanted: number): PracticeVersion => {
        const found = versions.find(({ number }) => number === wanted);
        if (found !== undefined) return found;
        throw notFoundError(`there is no version ${wanted}; the newest is ${newest}`);
      };
      await printDifference(
        session,
        flags,
        numbered(given('older') ?? Math.max(1, newest - 1)),
        numbered(given('newer') ?? newest),
      );
    }),
);

const exportCommand = command(
  'export',
  {
    summary: 'Write all published versions as pages for a web server',
    details: 'The newest version is index.html.',
    examples: ['taactl practice export --out /var/www/taa/policy'],
  },
  (sub) =>
    sub.option('out', requiredString('directory for the pages: a new one, or that of an earlier export')),
  (flags, session) =>
    withConnection(flags, session, async (connected) => {
      const { exportPages } = await import('#operations/procedures/practice-publication.js');
      const { files, url } = await exportPages(connected, flags.out);
      printFiles(session, flags, files, `Serve them unchanged at ${printable(url)}`);
    }),
);

export const practiceCommands = group(
  'practice',
  'Write and publish the TAA policy (運用規程), your statement of practice',
  [draft, check, publish, list, diff, exportCommand],
);
