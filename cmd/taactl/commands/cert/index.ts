/** `taactl cert …`: shows what a time-audit certificate states, fetches its receipt, and verifies both offline. */

import { posixLabel } from '#base/calendar.js';
import type { TimeAuditStatement } from '#evidence/certificate/statement.js';
import type { LaterFacts } from '#operations/auditor/evidence/later-facts.js';
import { nodeVerifier } from '#base/crypto.js';
import type { Findings } from '#evidence/moment/doubts/findings.js';
import { leapTableOf } from '#evidence/moment/question/leap-seconds.js';
import type { Line } from '#evidence/messages/text.js';
import { describeFindings } from '#evidence/messages/answers.js';
import { trustOfGenesis } from '#evidence/certificate/bundle.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { jsonOf } from '../../cli/answers.js';
import { contentsOf } from './contents.js';
import {
  withFormatErrors,
  certificateIn,
  NO_EVIDENCE,
  readCertificateInput,
  decodeAuditCertificate,
  type DecodedCertificate,
} from './files.js';
import { exportFiles } from './export.js';
import { getCommand } from './get.js';
import { pageCommand } from './page.js';
import { verifyCommand } from './verify.js';
import { factJson, factTable } from '../clock/history.js';
import { confirmationLines, confirmations } from './confirmation-text.js';
import { lookUpDevice } from '#operations/cluster-client/device-lookup.js';
import { findingsJson, lineFields, printFirstLine, methodLines } from './moment-text.js';
import { readGenesisFile } from '#operations/operator/trust.js';
import type { Json } from '../../../shared/output/output.js';
import { print, resolveFlags, withConnection, type GlobalFlags, type Session } from '../../cli/settings.js';
import { flattenFields, renderFields } from '../../../shared/output/table.js';
import { command, group } from '../../cli/options.js';
import { exitCodes, usageError } from '#operations/cluster-client/errors.js';
import { formatNs } from '#base/time/duration-text.js';
import { flag, requiredString, optionalString } from '../../../shared/options.js';

// ---- show ----------------------------------------------------------------------------------------------------------

const show = command(
  'show <file>',
  {
    summary: 'Show a certificate, receipt, bracket or doubts file without verifying it',
    examples: ['taactl cert show audit-7.p7m'],
    readsGenesis: true,
  },
  (sub) =>
    sub
      .positional('file', requiredString('certificate, receipt, bracket or doubts file'))
      .option(
        'later',
        flag(
          'ask the cluster whether the certificate is in doubt, how it was confirmed, and for corrections',
        ),
      )
      .option(
        'export',
        optionalString('instead of showing it, write EXPORT.p7m and EXPORT.pem, which OpenSSL verifies'),
      ),
  async (flags, session) => {
    const contents = contentsOf(flags.file);
    if (contents !== null) {
      if (flags.later || flags.export !== undefined)
        throw usageError(
          `--later and --export take one certificate or receipt, and ${flags.file} is neither`,
        );
      print(session, flags, { verified: false, ...contents.document }, () =>
        renderFields([...contents.fields, ['verified', 'no: taactl cert verify does that']]),
      );
      return;
    }
    if (flags.export !== undefined) {
      await exportFiles(flags, session, readStatement(flags.file), flags.export);
      return;
    }
    const { statement, signer } = readStatement(flags.file);
    const later = flags.later ? await fetchLaterFindings(flags, session, statement) : null;
    const document: Json = {
      verified: false,
      statement: jsonOf(statement),
      signer: {
        identity: signer.uris.join(', '),
        serial: signer.serial.toString(16),
        notBefore: posixLabel(signer.notBefore),
        notAfter: posixLabel(signer.notAfter),
        algorithm: signer.signatureAlgorithm,
      },
    };
    if (later === null) {
      print(session, flags, document, () => statementTable(statement, document));
      return;
    }
    const { confirmedBy, corrections, findings } = later;
    const leapTable = leapTableOf([statement]);
    const words = describeFindings(findings, statement.audited.device, later.name, leapTable);
    const beside = {
      ...document,
      later: {
        confirmedBy,
        corrections: corrections.map(factJson),
        inDoubt: findings.inForce.length > 0 || (findings.state === 'current' ? false : null),
        findings: findingsJson(findings, leapTable),
      },
    };
    if (words.headline !== null) {
      printFirstLine(session, flags, words.headline);
      session.exitCode = exitCodes.notFullyChecked;
    }
    print(
      session,
      flags,
      beside,
      () => `${statementTable(statement, document)}\n${laterTable(later, words.lines)}`,
    );
  },
);

interface LaterFindings extends LaterFacts {
  readonly name: string;
  readonly findings: Findings;
  /** Why the cluster gave no doubts file. */
  readonly lack: string | null;
}

async function fetchLaterFindings(
  flags: GlobalFlags,
  session: Session,
  statement: TimeAuditStatement,
): Promise<LaterFindings> {
  const { serial, audited, sequence, auditor, measuredAt } = statement;
  const { device } = audited;
  const { openLog } = await import('#operations/cluster-client/log/open-log.js');
  const { readLaterFacts, laterFindings } = await import('#operations/auditor/evidence/later-facts.js');
  const { clusterSource, currentDoubts } = await import('#operations/auditor/evidence/source.js');
  const given = resolveFlags(flags, session).genesis;
  return withConnection(flags, session, async (connected) => {
    const { connection } = connected;
    const source = clusterSource(connection, await lookUpDevice(connected, device));
    const certified = { serial, device, sequence, node: auditor.node, measuredAt: measuredAt.earliest };
    const known = await readLaterFacts(openLog(connection), certified);
    const theirs = verifyGenesis(await source.genesisFile(), nodeVerifier);
    const doubts = await currentDoubts(source, theirs.genesis);
    const { genesis } = given === undefined ? theirs : readGenesisFile(given);
    const findings = laterFindings(statement, doubts, trustOfGenesis(genesis));
    return { ...known, name: source.name, findings, lack: doubts.fetched.ok ? null : doubts.fetched.message };
  });
}

/** Later findings are shown below the statement, which stays as it was signed. */
function laterTable({ confirmedBy, corrections, lack }: LaterFindings, doubts: readonly Line[]): string {
  const confirmed = confirmedBy === null ? 'not on record' : (confirmations[confirmedBy]?.en ?? confirmedBy);
  const head = renderFields([
    ['confirmed by', confirmed],
    ...lineFields(doubts),
    ...(lack === null ? [] : [['doubts file', `none. ${lack}`] as const]),
    [
      'corrections',
      corrections.length === 0 ? 'none yet' : `${corrections.length} (they change no certificate)`,
    ],
  ]);
  return corrections.length === 0 ? head : `${head}\n${factTable(corrections)}`;
}

const readStatement = (file: string): DecodedCertificate =>
  withFormatErrors(`${file} ${NO_EVIDENCE}`, () =>
    decodeAuditCertificate(certificateIn(readCertificateInput(file))),
  );

function statementTable(statement: TimeAuditStatement, document: Json): string {
  const { result, limits, verdict, measuredAt, source } = statement;
  const head = renderFields([
    ['verdict', verdict],
    [
      'TSA - UTC',
      `${formatNs(result.offset, true)}, in [${formatNs(result.low, true)}, ${formatNs(result.high, true)}], limit ±${formatNs(limits.offset)}`,
    ],
    ['measured', measuredAt.utc],
    ['traceable to', source.name],
    ...lineFields([...methodLines(statement), ...confirmationLines(statement)]),
    ['verified', 'no: taactl cert verify does that'],
  ]);
  return `${head}\n${renderFields(flattenFields(document, ''))}`;
}

export const certCommands = group(
  'cert',
  'Fetch and verify time-audit certificates and the evidence for a token',
  [show, verifyCommand, getCommand, pageCommand],
);
