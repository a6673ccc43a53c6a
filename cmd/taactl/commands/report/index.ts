/** `taactl report …`: the subscribers' monthly reports, which are derived from the log. */

import { readFileSync, statSync } from 'node:fs';
import { argumentBytes } from '../../order/argument-text.js';
import type { Order } from '#state-machine/orders/index.js';
import { equalBytes, hexOf } from '#base/bytes.js';
import { decodeReport } from '#reporting/reports/core/format.js';
import { formatMonth, parseMonth, type Month } from '#base/time/month.js';
import type { VerifiedReport } from '#evidence/report-receipt.js';
import { languages } from '#state-machine/subscribers/details.js';
import { command, group, withDryRun } from '../../cli/options.js';
import { genesisHashOption, requireNamedGenesis, type NamingFlags } from '../../cli/named-taa.js';
import { submitOrder } from '../../order/submit.js';
import {
  rederiveReport,
  reportDiffersError,
  fileNameOf,
  findReportRecord,
  openReports,
  reportsInLog,
  type Reports,
} from '#operations/auditor/reports/get.js';
import {
  print,
  printFields,
  requireSetting,
  resolveFlags,
  withConnection,
  type GlobalFlags,
  type Session,
} from '../../cli/settings.js';
import { renderFields, renderTable } from '../../../shared/output/table.js';
import { readFileOf, readGenesisFile } from '#operations/operator/trust.js';
import { wholeNumber, CliError, exitCodes, usageError } from '#operations/cluster-client/errors.js';
import {
  clusterReportSource,
  scannedReportSource,
  type ReportRecord,
  type ReportSource,
} from '#operations/auditor/reports/log.js';
import {
  ownReport,
  ownReports,
  requireSigned,
  type WantedReport,
} from '#operations/auditor/reports/own-reports.js';
import { sha256 } from '#base/crypto.js';
import type { ClusterAccess } from '#operations/cluster-client/connection.js';
import { fetchGenesis } from '#operations/cluster-client/answers.js';
import { requiredString, optionalString } from '../../../shared/options.js';

const subscriber = requiredString('id of the subscriber, as given when its TSAs were registered');
const month = requiredString('month in UTC, e.g. 2026-11');
const dataDir = optionalString('read an archive, a backup or a copied data directory instead of a node');
const number = { type: 'number', describe: 'number of the report; default: the newest' } as const;

/** @throws CliError usage */
function monthOf(text: string): Month {
  // Accept full-width digits, and forms such as 2026/1.
  const written = text
    .normalize('NFKC')
    .trim()
    .replace(/^(\d{4})[/.](\d{1,2})$/, (_all, year: string, of: string) => `${year}-${of.padStart(2, '0')}`);
  const found = parseMonth(written);
  if (found === null) throw usageError(`${JSON.stringify(text)} is not a month; write it like 2026-11`);
  return found;
}

const list = command(
  'list [subscriber]',
  {
    summary: 'List the recorded reports with their number, hash and confirmation',
    examples: ['taactl report list acme'],
  },
  (sub) =>
    sub.positional('subscriber', optionalString('only of this subscriber')).option('data-dir', dataDir),
  async (flags, session) => {
    const wanted = flags.subscriber;
    const all = await withOpenReports(flags, session, (reports) => reports.list(wanted));
    const found = all.filter((each) => wanted === undefined || each.subscriber === wanted);
    const reports = found.map((each) => ({
      month: formatMonth(each.month),
      subscriber: each.subscriber,
      number: each.number,
      sha256: hexOf(each.hash),
      leaf: String(each.leaf),
      node: each.node,
      confirmedBy: each.confirmedBy,
      confirmedLeaf: each.confirmedLeaf === null ? null : String(each.confirmedLeaf),
      disputedBy: each.disputedBy,
    }));
    print(session, flags, { reports }, () =>
      renderTable(
        [
          { title: 'month', value: (row) => row.month },
          { title: 'subscriber', value: (row) => row.subscriber },
          { title: 'no.', value: (row) => String(row.number), right: true },
          { title: 'SHA-256', value: (row) => row.sha256.slice(0, 16) },
          { title: 'made by', value: (row) => row.node },
          { title: 'confirmed by', value: statusOf },
        ],
        reports,
      ),
    );
  },
);

const statusOf = (row: { readonly confirmedBy: string | null; readonly disputedBy: string | null }): string =>
  row.confirmedBy ?? (row.disputedBy === null ? 'not yet' : `DISPUTED by ${row.disputedBy}`);

/** @throws CliError usage */
const wantedFromFlags = (flags: {
  readonly subscriber: string;
  readonly month: string;
  readonly number?: number | undefined;
}): WantedReport => ({
  subscriber: flags.subscriber,
  month: monthOf(flags.month),
  number: flags.number === undefined ? null : wholeNumber('--number', flags.number, 1),
});

const formats = ['pdf', 'html', 'csv', 'cbor'] as const;
const defaultFormat: (typeof formats)[number] = 'pdf';

const holdsOther = (file: string, contents: string | Uint8Array): boolean =>
  statSync(file, { throwIfNoEntry: false })?.isFile() === true &&
  !readFileSync(file).equals(Buffer.from(contents));

const get = command(
  'get <subscriber> <month>',
  {
    summary: 'Write a monthly report as PDF, HTML, CSV or CBOR',
    examples: ['taactl report get acme 2026-11 --format pdf'],
    readsGenesis: true,
  },
  (sub) =>
    sub
      .positional('subscriber', subscriber)
      .positional('month', month)
      .option('number', number)
      .option('format', {
        choices: formats,
        default: defaultFormat,
        describe: 'format of the file',
      })
      .option('language', {
        choices: languages,
        describe: "language of the pages; default: the subscriber's",
      })
      .option(
        'issuer',
        optionalString(
          'name of the Time Assessment Authority on the pages; default: notices.issuer of the node',
        ),
      )
      .option(
        'out',
        optionalString(
          'new file; default: report-SUBSCRIBER-MONTH-NUMBER.FORMAT in this directory, with .en or .ja before .FORMAT for a second language',
        ),
      )
      .option('data-dir', dataDir),
  async (flags, session) => {
    const wanted = wantedFromFlags(flags);
    const { record, contents, receipt, warning, language } = await withOpenReports(
      flags,
      session,
      (reports) => reports.file(wanted, flags),
    );
    const usual = fileNameOf(wanted, record.number, flags.format);
    // The second language of a report is written beside the first.
    const isSecond = flags.out === undefined && language !== null && holdsOther(usual, contents);
    const file =
      flags.out ?? (isSecond ? fileNameOf(wanted, record.number, `${language}.${flags.format}`) : usual);
    const beside = receipt === null ? null : { file: `${file}.receipt`, contents: receipt };
    const { writeTogether } = await import('#operations/operator/new-files.js');
    writeTogether([{ file, contents }, ...(beside === null ? [] : [beside])]);
    if (warning !== null) session.stderr.write(`taactl: ${warning}\n`);
    const document = {
      file,
      fileSha256: hexOf(sha256(Buffer.from(contents))),
      ...(beside === null ? {} : { receipt: beside.file }),
      sha256: hexOf(record.hash),
      confirmedBy: record.confirmedBy,
    };
    // The log has the hash of the report's CBOR form, which the other formats only quote.
    print(session, flags, document, () =>
      renderFields([
        ['file', file],
        ['SHA-256 of the file', document.fileSha256],
        ...(beside === null ? [] : [['receipt', beside.file] as const]),
        ['SHA-256 on record', `${document.sha256} (of the report as CBOR)`],
        ['confirmed by', record.confirmedBy ?? 'not yet'],
      ]),
    );
  },
);

const verify = command(
  'verify <subscriber> <month>',
  {
    summary: 'Verify a report against the log, or by its receipt',
    details:
      'The report is derived from the log again, and compared with the recorded one or with a file. A subscriber uses the receipt instead.',
    examples: [
      'taactl report verify acme 2026-11',
      'taactl report verify acme 2026-11 --file report.cbor --receipt report.receipt --genesis genesis',
    ],
    readsGenesis: true,
  },
  (sub) =>
    sub
      .positional('subscriber', subscriber)
      .positional('month', month)
      .option('number', number)
      .option('file', optionalString('report file (CBOR) to compare as well'))
      .option(
        'receipt',
        optionalString('verify --file by this receipt and --genesis instead, without the log'),
      )
      .option('data-dir', dataDir)
      .option('genesis-hash', genesisHashOption),
  async (flags, session) => {
    const given = flags.file === undefined ? null : readReportFile(flags.file);
    const wanted = wantedFromFlags({ ...flags, number: flags.number ?? given?.number });
    if (flags.genesisHash !== undefined && flags.dataDir === undefined)
      throw usageError('--genesis-hash is for --data-dir');
    if (flags.receipt !== undefined) {
      if (given === null) throw usageError('--file is missing: the report (CBOR) that the receipt signs');
      verifyByReceipt(flags, session, wanted, given.bytes, readFileOf('--receipt', flags.receipt));
      return;
    }
    const deriveAgain = async (log: ReportSource, record: ReportRecord): Promise<void> => {
      const derived = await rederiveReport(log, record);
      if (!equalBytes(derived.hash, record.hash)) throw reportDiffersError(record, derived);
      if (given !== null && !equalBytes(given.bytes, derived.file))
        throw wrongFileError(flags.file, record.hash);
      printFields(session, flags, {
        result: 'the log gives the report on record',
        sha256: hexOf(record.hash),
        number: record.number,
        leaf: String(record.leaf),
        madeBy: record.node,
        confirmedBy: record.confirmedBy,
        ...replacedBy(record, await findReportRecord(log, { ...wanted, number: null })),
      });
    };
    if (flags.dataDir !== undefined)
      return withProvenReport(flags.dataDir, flags, session, wanted, deriveAgain);
    await withConnection(flags, session, async (connected) => {
      const { log } = await openReports(connected, () => trustedGenesis(connected, flags, session));
      if (log === null) await verifyOwnReport(connected, flags, session, wanted, given?.bytes ?? null);
      else await deriveAgain(log, await findReportRecord(log, wanted));
    });
  },
);

const wrongFileError = (file: string | undefined, onRecord: Uint8Array): CliError =>
  new CliError(
    exitCodes.verificationFailed,
    'REPORT_DIFFERS',
    `${file ?? ''} is not the report on record, whose SHA-256 is ${hexOf(onRecord)}; taactl report get SUBSCRIBER MONTH --format cbor writes that one`,
  );

/** A subscriber may not read the log, so this fetches the report with its receipt and verifies the receipt. */
async function verifyOwnReport(
  connected: ClusterAccess,
  flags: GlobalFlags & { readonly file?: string | undefined },
  session: Session,
  wanted: WantedReport,
  given: Uint8Array | null,
): Promise<void> {
  const signed = await ownReport(connected, wanted, () => trustedGenesis(connected, flags, session));
  if (given !== null && !equalBytes(given, signed.bytes)) throw wrongFileError(flags.file, signed.hash);
  const newest = (await ownReports(connected, wanted.subscriber)).findLast(
    (each) => each.month === signed.month,
  );
  printFields(session, flags, { ...signedFields(signed), ...replacedBy(signed, newest) });
}

const signedFields = (signed: VerifiedReport) => ({
  result: 'the cluster made and confirmed this report',
  sha256: hexOf(signed.hash),
  number: signed.number,
  leaf: String(signed.leaf),
  madeBy: signed.node,
  confirmedBy: signed.confirmedBy,
});

/** A corrected report is still genuine, but the verifier must be told that it is no longer valid. */
const replacedBy = (report: { readonly number: number }, newest: { readonly number: number } | undefined) =>
  newest === undefined || newest.number <= report.number
    ? {}
    : { replaced: `no longer valid: report number ${newest.number} corrects it (taactl report get)` };

function verifyByReceipt(
  flags: GlobalFlags,
  session: Session,
  wanted: WantedReport,
  bytes: Uint8Array,
  receipt: Uint8Array,
): void {
  const trusted = readGenesisFile(
    requireSetting(resolveFlags(flags, session), 'genesis', 'evidence is verified against it'),
  );
  const signed = requireSigned({ bytes, receipt }, wanted, trusted.genesis);
  printFields(session, flags, { ...signedFields(signed), trustedGenesis: hexOf(trusted.hash) });
}

/** @throws CliError usage */
function readReportFile(path: string): { readonly bytes: Uint8Array; readonly number: number } {
  const bytes = readFileOf('--file', path, { name: 'a report', most: 20_000_000 });
  try {
    return { bytes, number: decodeReport(bytes).number };
  } catch (cause) {
    throw usageError(
      `${path} is not a report; pages and tables are made from one and cannot be compared, so give the file of taactl report get SUBSCRIBER MONTH --format cbor`,
      { cause },
    );
  }
}

const noteOption = requiredString('text for the special notes, at most 4,000 bytes');

const note = command(
  'note <month>',
  {
    summary: 'Add a special note to the reports of a month',
    examples: ['taactl report note 2026-11 --text "Osaka was offline for maintenance on 14 November."'],
  },
  (sub) =>
    withDryRun(sub)
      .positional('month', month)
      .option('text', noteOption)
      .option('subscriber', optionalString('only for this subscriber; default: for all')),
  (flags, session) => submitNote(flags, session, flags.subscriber ?? ''),
);

const correct = command(
  'correct <subscriber> <month>',
  {
    summary: 'Issue a corrected report with the next number, and state the reason in it',
    examples: ['taactl report correct acme 2026-11 --text "A note about the maintenance was missing."'],
  },
  (sub) =>
    withDryRun(sub)
      .positional('subscriber', subscriber)
      .positional('month', month)
      .option('text', noteOption),
  async (flags, session) => {
    const wanted = wantedFromFlags(flags);
    await withReports(flags, session, (log) => findReportRecord(log, wanted));
    await submitNote(flags, session, flags.subscriber);
  },
);

async function submitNote(
  flags: Parameters<typeof submitOrder>[0] & { readonly month: string; readonly text: string },
  session: Parameters<typeof submitOrder>[1],
  concerned: string,
): Promise<void> {
  const { detailsOf } = await import('#operations/operator/submit-order.js');
  const details = detailsOf(argumentBytes('--text', flags.text));
  const order: Order = {
    command: 'noteForReport',
    subscriber: concerned,
    month: monthOf(flags.month),
    details: details.hash,
  };
  await submitOrder(flags, session, order, {
    details,
    extraFields: [['reports', 'those made already are corrected within an hour (taactl report list)']],
  });
}

export const reportCommands = group(
  'report',
  'Fetch, verify and correct the monthly reports of subscribers',
  [list, get, verify, note, correct],
);

export async function withReports<T>(
  flags: GlobalFlags & { readonly dataDir?: string | undefined },
  session: Session,
  work: (log: ReportSource) => Promise<T>,
): Promise<T> {
  if (flags.dataDir !== undefined) {
    const { withDirectoryLog } = await import('#operations/auditor/offline/log.js');
    return withDirectoryLog(flags.dataDir, async (log) => work(await scannedReportSource(log)));
  }
  return withConnection(flags, session, async ({ connection }) =>
    work(await clusterReportSource(connection)),
  );
}

/** Like `withReports`, but also for a person who cannot read the log. */
function withOpenReports<T>(
  flags: GlobalFlags & { readonly dataDir?: string | undefined },
  session: Session,
  work: (reports: Reports) => Promise<T>,
): Promise<T> {
  if (flags.dataDir !== undefined) return withReports(flags, session, (log) => work(reportsInLog(log)));
  return withConnection(flags, session, async (connected) =>
    work(await openReports(connected, () => trustedGenesis(connected, flags, session))),
  );
}

/** A directory may be a forger's, so its record of the report counts only if the TAA that the reader names has published that record. */
async function withProvenReport(
  dataDir: string,
  flags: NamingFlags,
  session: Session,
  wanted: WantedReport,
  work: (log: ReportSource, record: ReportRecord) => Promise<void>,
): Promise<void> {
  const { genesis } = requireNamedGenesis(flags, session);
  const { withDirectoryLog } = await import('#operations/auditor/offline/log.js');
  const { proveLeaf } = await import('#operations/auditor/evidence/leaf-proof.js');
  return withDirectoryLog(dataDir, async (stored) => {
    const log = await scannedReportSource(stored);
    const record = await findReportRecord(log, wanted);
    await proveLeaf(stored, record.leaf, genesis);
    return work(log, record);
  });
}

export async function trustedGenesis({ connection }: ClusterAccess, flags: GlobalFlags, session: Session) {
  const given = resolveFlags(flags, session).genesis;
  if (given !== undefined) return readGenesisFile(given).genesis;
  session.stderr.write(
    "taactl: the receipt is verified by the node's own genesis; give yours with --genesis\n",
  );
  return fetchGenesis(connection);
}
