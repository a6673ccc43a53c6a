/** `taactl check`: checks time-stamped documents, and the clocks that stamped them, in one step. */

import { resolve } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { documentFiles } from './document-files.js';
import { usageError } from '#operations/cluster-client/errors.js';
import { taiFromDate } from '#base/time/leap-table.js';
import { isAsked, openFolder } from '#verifier/documents/folder.js';
import { recordExamination } from '#verifier/examination/documents.js';
import { flag, optionalString, optionalStrings } from '../../../shared/options.js';
import { fileLanguage, languageOption, terminalLanguage } from '../../cli/language.js';
import { command } from '../../cli/options.js';
import { periodOf } from '../../cli/period.js';
import { dataCacheFolder } from '../../code-cache.js';
import { openCertificateSources } from './certificates.js';
import { withEvidence } from './evidence.js';
import { findNamedTaas, isAddress, namesTaa } from './geneses.js';
import { exitCodeOfCheck, printReport, progressPrinter } from './output.js';
import { savingProofs, type SavedProof } from './proofs.js';
import { requireCsvPath, requireReportPath, writeCsv, writeReport } from './result-files.js';

export const checkCommand = command(
  'check <paths..>',
  {
    summary: 'Check time-stamped PDFs and other documents, and the clock of their TSA',
    details:
      "It says whether each document is unchanged and since when, and whether the TSA's clock was right. Give the address at which the TAA publishes its evidence, and the TAA's fingerprint. The evidence can also come from the cluster, or offline from the proof files beside the documents, --evidence or --data-dir. For documents of several TAAs, name each TAA. For TSAs that no TAA audits, give --roots.",
    examples: [
      'taactl check invoices --evidence https://taa.example.jp/evidence/ --genesis-hash FINGERPRINT',
      'taactl check invoices --roots roots.pem --fetch-crls',
      'taactl check contract.pdf --genesis genesis',
      'taactl check contract.pdf --genesis genesis --details --report contract.html',
      'taactl check invoices --save-proof --report report.html',
      'taactl check invoices --evidence tsa-1.evidence --genesis genesis --csv-file stamps.csv',
      'taactl check contract.pdf --genesis genesis --confirmed --final',
      'taactl check contract.pdf --genesis genesis --tsa-roots tsa-roots.pem',
      'taactl check invoices --data-dir /mnt/archive --genesis-hash FINGERPRINT',
      'taactl check invoices --genesis new.genesis --genesis old.genesis --evidence old.evidence',
    ],
  },
  (sub) =>
    sub
      .positional('paths', {
        type: 'string',
        array: true,
        demandOption: true,
        describe: 'PDFs, CAdES files, documents with a .tsr or .tst beside them, ZIP files, or folders',
      })
      .option(
        'since',
        optionalString(
          'only documents that were stamped from this time on: 2026 or 2026-04 (UTC, or Japan time with --language ja), "2026-04-01 JST", R8.4.1 or 2026年度 (Japan time)',
        ),
      )
      .option('from', optionalString('the same as --since'))
      .conflicts('since', 'from')
      .option(
        'until',
        optionalString(
          'only documents that were stamped up to this time; a day, a month or a year is included as a whole',
        ),
      )
      .option('genesis', {
        ...optionalStrings('trust the TAA of this signed genesis file; may be given again'),
        nargs: 1,
      })
      .option('genesis-hash', {
        ...optionalStrings(
          'trust only the TAA with this published fingerprint. Its genesis may then be the one at the address of --evidence, in --data-dir or among the documents; may be given again',
        ),
        nargs: 1,
      })
      .option('data-dir', {
        ...optionalStrings(
          'take the evidence from an archive, a backup or a copied data directory; may be given for each TAA',
        ),
        nargs: 1,
      })
      .option('evidence', {
        ...optionalStrings(
          "fetch the evidence from this address of a TAA's published folder, or take it from this copy of such a folder, evidence file, proof file, doubts file or bracket, or take this CRL, X.509 certificate or folder of them; may be given again",
        ),
        nargs: 1,
      })
      .option('roots', {
        ...optionalStrings(
          'trust the TSAs under these root certificates, so that a stamp without a TAA can be "Valid, clock not audited"; may be given again. For an outside date, use --tsa-roots',
        ),
        nargs: 1,
      })
      .option(
        'fetch-crls',
        flag(
          'fetch current CRLs, or else OCSP responses, for the certificates that lead to --roots or that the TAA has registered',
        ),
      )
      .option(
        'allow-private-addresses',
        flag('let --fetch-crls also ask loopback, link-local and private addresses'),
      )
      .option('accept-unaudited', flag('exit with 0 for a Valid stamp, although you have named a TAA'))
      .option(
        'confirmed',
        flag('date each document by its earliest confirmed stamp, and exit with 6 if it has none'),
      )
      .option(
        'tsa-roots',
        optionalString(
          "demand that an outside time-stamping service under these root certificates saw each token's record within two days; for the roots of the documents' own TSAs, use --roots",
        ),
      )
      .option(
        'save-proof',
        flag('write the evidence for each document into DOCUMENT.proof, for checks offline'),
      )
      .option(
        'details',
        flag(
          'also show the audits, the permission, the signer and the doubts behind each stamp, in the report too',
        ),
      )
      .option('report', optionalString('also write a report for an examiner into this HTML file'))
      .option('csv', flag('print a row for each stamp, for a spreadsheet'))
      .option('csv-file', optionalString('also write a row for each stamp into this CSV file'))
      .option('language', languageOption('language of the table and of the files; ja shows Japan time'))
      .option('final', flag('exit with 6 for every provisional answer, and not only for an overdue one')),
  async (flags, session) => {
    const { paths, csv, csvFile, output, report, confirmed } = flags;
    const language = terminalLanguage(flags, session);
    const isData = output === 'json' || output === 'yaml';
    if (csv && isData) throw usageError(`give --csv or -o ${output}, not both`);
    if (flags.details && (csv || isData))
      throw usageError(`give --details or ${csv ? '--csv' : `-o ${output}`}, not both`);
    if (paths.includes('')) throw usageError('a path is empty; name a file or a folder');
    if (report !== undefined) await requireReportPath(report);
    if (csvFile !== undefined) await requireCsvPath(csvFile);
    const checkedAt = taiFromDate(Date.now());
    const { from, to: until } = periodOf(
      { since: flags.since ?? flags.from, until: flags.until },
      checkedAt,
      flags.from === undefined ? '--since' : '--from',
      // The reader of a report in Japan time means months that begin at midnight there.
      fileLanguage(flags) === 'ja' ? 'JST' : 'Z',
    );
    // Each file leaves only short-lived garbage. In a long run V8 would let its young generation grow by 30 MB for it.
    setFlagsFromString('--semi-space-growth-factor=1');
    const ownFolders = [dataCacheFolder(session.environment) ?? [], flags.evidence ?? []].flat();
    const { files, skippedFolders } = documentFiles(paths, ownFolders);
    const named = await findNamedTaas(flags, session, files.filter(isAsked));
    // The files that flags name may lie among the documents, and need no stamp.
    const ofFlags = new Set(
      [
        ...named.paths,
        report,
        csvFile,
        flags.tsaRoots,
        ...(flags.roots ?? []),
        ...(flags.evidence ?? []),
      ].map((path) => path && resolve(path)),
    );
    for (const path of paths) ofFlags.delete(resolve(path));
    const folder = await openFolder(
      files.map((file) =>
        ofFlags.has(resolve(file.name))
          ? { name: file.name, open: () => file.open(), isNeighbour: true }
          : file,
      ),
    );
    const hasTaa = namesTaa(flags, session, named);
    const certificates = await openCertificateSources(flags, session, checkedAt, hasTaa);
    const acceptsUnaudited = flags.acceptUnaudited || !hasTaa;
    const request = {
      ...certificates.options,
      acceptsUnaudited,
      folder,
      from,
      until,
      confirmed,
      withHashes: csv || isData || report !== undefined || csvFile !== undefined,
      now: checkedAt,
      onProgress: progressPrinter(session, language),
    };
    const addresses = flags.evidence?.filter(isAddress) ?? [];
    const published =
      addresses.length === 0
        ? null
        : await (
            await import('./published.js')
          ).PublishedSources.open(addresses, named, { session, language, now: checkedAt });
    const pinned = published?.geneses ?? named.geneses;
    await withEvidence(
      { ...flags, evidence: certificates.otherEvidence },
      session,
      { pinned, published },
      request,
      async (evidence) => {
        const { examination, geneses } = evidence;
        const proofs: SavedProof[] = [];
        let checked = examination.documents;
        if (flags.saveProof && 'partsFor' in evidence)
          checked = savingProofs(checked, folder, evidence, (proof) => proofs.push(proof));
        const details = flags.details
          ? new (await import('./details.js')).CheckDetails(flags, evidence, folder)
          : null;
        if (details !== null) checked = details.collect(checked);
        const circumstances = {
          checkedAt,
          from,
          until,
          geneses,
          skippedFolders,
          demandsOutsideDate: flags.tsaRoots !== undefined,
          demandsConfirmed: confirmed,
        };
        const recorded = await recordExamination(examination, circumstances, checked);
        const record = { ...recorded, servedLists: published?.servedLists };
        const result = {
          ...record,
          fileCount: files.filter(isAsked).length,
          proofs,
          fetchFailures: published?.failures,
          fetchWarnings: published?.warnings,
        };
        published?.warn(session, record);
        certificates.warn();
        printReport(session, csv ? 'csv' : output, language, result);
        details?.print(session, record, language);
        if (report !== undefined)
          await writeReport(report, { ...record, details: details?.ofDocuments }, fileLanguage(flags));
        if (csvFile !== undefined) await writeCsv(csvFile, record, fileLanguage(flags));
        if (evidence.failure !== null) throw evidence.failure;
        session.exitCode = exitCodeOfCheck(result, flags.final, acceptsUnaudited && !confirmed);
      },
    ).finally(() => {
      published?.close();
      // Back to the default, for whatever else runs in this process.
      setFlagsFromString('--semi-space-growth-factor=2');
    });
  },
);
