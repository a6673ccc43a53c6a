/** `taactl compliance …`: shows the accreditation criteria with their evidence for each site, and exports a folder for an accreditation examiner. */

import { readdirSync, statSync } from 'node:fs';
import type { Argv } from 'yargs';
import { hexOf } from '#base/bytes.js';
import { safeText } from '#base/safe-text.js';
import { posixLabel } from '#base/calendar.js';
import { csvOf } from '#base/csv.js';
import type { Scheme } from '#reporting/compliance/core/scheme.js';
import { schemeNames, schemes, type SchemeName } from '#reporting/compliance/core/schemes/index.js';
import type { Table } from '#reporting/compliance/core/table.js';
import { entryKinds } from '#state-machine/register/kinds.js';
import { languageOption, terminalLanguage } from '../../cli/language.js';
import { argumentBytes } from '../../order/argument-text.js';
import { renderFields } from '../../../shared/output/table.js';
import { command, group } from '../../cli/options.js';
import {
  print,
  printAnswer,
  requireSetting,
  resolveFlags,
  type GlobalFlags,
  type Session,
  warnerOf,
  withConnection,
} from '../../cli/settings.js';
import { readGenesisFile } from '#operations/operator/trust.js';
import { exitCodes, usageError } from '#operations/cluster-client/errors.js';
import type { ComplianceSource } from '#operations/auditor/compliance-source.js';
import { requiredString, optionalString, optionalStrings } from '../../../shared/options.js';
import { HOUR_S } from '#base/time/types.js';
import { languages } from '#base/language.js';

const defaultScheme: SchemeName = 'japan-taa';

/** A longer name would push the cover onto a second page. */
const MAX_APPLICANT_LENGTH = 200;

const withSchemeOptions = <T>(sub: Argv<T>) =>
  sub
    .option('scheme', { choices: schemeNames, default: defaultScheme, describe: 'set of criteria' })
    .option('data-dir', optionalString('read a copied data directory instead of asking a node'));

const language = {
  choices: languages,
  default: languages[0],
  describe: 'language of criteria and findings',
} as const;

async function withTable<T>(
  flags: GlobalFlags & { readonly dataDir?: string | undefined },
  session: Session,
  scheme: Scheme,
  work: (table: Table, source: ComplianceSource) => T | Promise<T>,
): Promise<T> {
  const { clusterComplianceSource, withCopiedComplianceSource } =
    await import('#operations/auditor/compliance-source.js');
  const { gatherTable } = await import('#reporting/compliance/gather.js');
  const fromSource = async (source: ComplianceSource): Promise<T> => {
    const table = await gatherTable(scheme, source.facts, source.find);
    if (table.time === 0)
      session.stderr.write(
        'taactl: the cluster has no time yet, because no clock has synchronised; taactl status says why\n',
      );
    else if (flags.dataDir === undefined && Date.now() / 1000 - table.time > HOUR_S)
      session.stderr.write(
        `taactl: the log ends at ${posixLabel(table.time)}, and so does this table; taactl status says why\n`,
      );
    return work(table, source);
  };
  if (flags.dataDir !== undefined) return withCopiedComplianceSource(flags.dataDir, fromSource);
  return withConnection(flags, session, async ({ connection }) =>
    fromSource(await clusterComplianceSource(connection)),
  );
}

/**
 * Keeps only the wanted rows: `o10` selects O10 H and O10.1 to O10.4, and `f` every row that begins with F.
 * @throws CliError usage
 */
function filterScheme(scheme: Scheme, wanted: readonly string[]): Scheme {
  const plain = (id: string): string => id.normalize('NFKC').toUpperCase().replaceAll(' ', '');
  const means = (name: string, id: string): boolean =>
    plain(id).startsWith(plain(name)) &&
    !(/\d$/.test(plain(name)) && /^\d/.test(plain(id).slice(plain(name).length)));
  const unknown = wanted.find(
    (name) => !scheme.sections.some(({ rows }) => rows.some(({ id }) => means(name, id))),
  );
  if (unknown !== undefined)
    throw usageError(`there is no row ${unknown}; taactl compliance status lists them`);
  const sections = scheme.sections.map(({ title, rows }) => ({
    title,
    rows: rows.filter(({ id }) => wanted.some((name) => means(name, id))),
  }));
  return wanted.length === 0 ? scheme : { ...scheme, sections };
}

const status = command(
  'status [rows..]',
  {
    summary: 'Show whether each site meets each criterion',
    details:
      'A criterion is green with its evidence, amber, or red with its remedy. The exit code is 1 if one is red.',
    examples: ['taactl compliance status', 'taactl compliance status O8.2 --language ja'],
  },
  (sub) =>
    withSchemeOptions(sub)
      .positional(
        'rows',
        optionalStrings('show only these criteria, with all their evidence, e.g. O8.2 O10 F'),
      )
      .option('language', languageOption('language of criteria and findings')),
  async (flags, session) => {
    const rows = flags.rows ?? [];
    const scheme = filterScheme(schemes[flags.scheme], rows);
    const { detailsOf, openingOf, overviewOf } = await import('./text.js');
    const { withDeviceNames } = await import('#operations/auditor/compliance-source.js');
    const { jsonOf } = await import('#reporting/compliance/core/table-json.js');
    await withTable(flags, session, scheme, (table, { deviceNames }) => {
      const document = jsonOf(table);
      const textOf = rows.length === 0 ? overviewOf : detailsOf;
      const chosen = terminalLanguage(flags, session);
      printAnswer(session, flags, document, {
        opening: () => openingOf(document.counts, rows, chosen),
        rest: () => withDeviceNames(textOf(table, chosen), deviceNames),
      });
      if (document.counts.red > 0) session.exitCode = exitCodes.failed;
    });
  },
);

const papers = command(
  'papers',
  {
    summary: 'List the papers that the register lacks, as CSV for "taactl register import"',
    examples: ['taactl compliance papers > papers.csv'],
  },
  (sub) => withSchemeOptions(sub).option('language', language),
  async (flags, session) => {
    const { rowsOf, tasksOf } = await import('#reporting/compliance/core/table.js');
    await withTable(flags, session, schemes[flags.scheme], (table) => {
      const missing = tasksOf(rowsOf(table)).flatMap(({ finding }) => finding.missingDocument ?? []);
      const rows = missing.map(({ kind, site, subscriber }) => [
        ...[kind, entryKinds[kind][flags.language], site ?? '', subscriber ?? ''],
        ...['', '', '', ''],
      ]);
      session.stdout.write(
        csvOf([['kind', 'title', 'site', 'subscriber', 'responsible', 'from', 'until', 'file'], ...rows]),
      );
    });
  },
);

/** @throws CliError usage */
function readApplicant(given: string | undefined): string | undefined {
  if (given === undefined) return undefined;
  argumentBytes('--applicant', given);
  const name = safeText(given).trim();
  if (name === '' || name.length > MAX_APPLICANT_LENGTH)
    throw usageError(`--applicant needs the company's name, in at most ${MAX_APPLICANT_LENGTH} characters`);
  return name;
}

const exportCommand = command(
  'export <folder>',
  {
    summary: 'Export the dossier for an examiner, with its records, proofs and documents',
    details: 'To print the dossier, open index.html (Japanese) or index.en.html of the folder in a browser.',
    examples: [
      'taactl compliance export examination',
      'taactl compliance export examination --applicant "Example Time Ltd." --sample acme',
    ],
  },
  (sub) =>
    withSchemeOptions(sub)
      .positional('folder', requiredString('a new or empty directory'))
      .option('applicant', optionalString("company's name on the cover; default: notices.issuer of the node"))
      .option(
        'sample',
        optionalString("enclose this subscriber's newest audit certificate and monthly report"),
      ),
  async (flags, session) => {
    const { folder, sample: subscriber } = flags;
    const there = statSync(folder, { throwIfNoEntry: false });
    if (folder === '' || (there !== undefined && (!there.isDirectory() || readdirSync(folder).length > 0)))
      throw usageError(`${JSON.stringify(folder)} is not an empty directory; name a new one`);
    const named = readApplicant(flags.applicant);
    const warn = warnerOf(session);
    const { writeExport } = await import('#operations/auditor/export/write.js');
    const { records, documents, checksum } = await withTable(
      flags,
      session,
      schemes[flags.scheme],
      async (table, source) => {
        const issuer = named ?? (await (await source.reports()).issuer());
        const applicant = issuer === '' ? null : issuer;
        if (applicant === null) warn('the cover names no applicant; give --applicant NAME');
        if (subscriber === undefined)
          return writeExport(folder, table, await source.evidence(), { applicant, samples: [] });
        const { fetchSamples } = await import('#operations/auditor/export/samples.js');
        const samples = await fetchSamples(source, { subscriber, applicant, warn });
        return writeExport(folder, table, await source.evidence(), { applicant, samples });
      },
    );
    const fields = renderFields([
      ['folder', folder],
      ['records', String(records)],
      ['documents', String(documents)],
      ['checksum', checksum],
    ]);
    // Programs know the checksum under the name of the flag that takes it.
    const document = { folder, records, documents, fingerprint: checksum };
    print(
      session,
      flags,
      document,
      () => `${fields}Send the examiner the checksum separately from the folder.\n`,
    );
  },
);

const verify = command(
  'verify <folder>',
  {
    summary: 'Verify the files of an export, and name any that has changed',
    details:
      'The command does not check the colours of the rows. "taactl compliance status --data-dir" derives them anew from a copy of the log.',
    examples: ['taactl compliance verify examination --genesis genesis'],
    offline: ['genesis'],
  },
  (sub) =>
    sub
      .positional('folder', requiredString('directory that taactl compliance export wrote'))
      .option('fingerprint', optionalString("the export's checksum, which taactl compliance export printed"))
      .option('language', languageOption('language of the result')),
  async (flags, session) => {
    const file = requireSetting(resolveFlags(flags, session), 'genesis', 'it says whose log this must be');
    const expected = flags.fingerprint?.toLowerCase().replaceAll(/[\s:]/g, '');
    if (expected !== undefined && !/^[0-9a-f]{64}$/.test(expected))
      throw usageError("--fingerprint takes the export's checksum, which has 64 hexadecimal digits");
    if (statSync(flags.folder, { throwIfNoEntry: false })?.isDirectory() !== true)
      throw usageError(`${flags.folder} is not a directory; name the folder of an export`);
    const { verifyExport } = await import('#operations/auditor/export/verify.js');
    const { claimsByResult, verificationText } = await import('./verification-text.js');
    const { genesis, hash } = readGenesisFile(file);
    const verified = verifyExport(flags.folder, genesis, expected);
    const { result, files, skippedFolders, checksum, faults } = verified;
    const taaFingerprint = hexOf(hash);
    const document = {
      result,
      files,
      skippedFolders,
      fingerprint: checksum,
      faults: faults.map((fault) => ({ ...fault })),
      taaFingerprint,
      ...claimsByResult[result],
    };
    print(session, flags, document, () =>
      verificationText({ ...verified, taaFingerprint, expected }, terminalLanguage(flags, session)),
    );
    session.exitCode = {
      failed: exitCodes.verificationFailed,
      notFullyChecked: exitCodes.notFullyChecked,
      verified: exitCodes.ok,
    }[result];
  },
);

export const complianceCommands = group(
  'compliance',
  'Check the accreditation criteria, and export their evidence',
  [status, papers, exportCommand, verify],
);
