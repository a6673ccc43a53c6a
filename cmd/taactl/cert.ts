/** `taactl cert …`: time-audit certificates: show what one states, fetch its receipt, verify both offline. */

import { posixLabel } from '../../src/base/calendar.js';
import { CborError } from '../../src/base/cbor.js';
import { CmsError, readSignedData } from '../../src/verify/cms.js';
import { DerError } from '../../src/base/der.js';
import { decodeStatement, StatementError, type TimeAuditStatement } from '../../src/verify/statement.js';
import { CertificateError, type Certificate } from '../../src/base/x509.js';
import type { LaterKnown } from '../../src/auditor/later-known.js';
import { jsonOf } from './answers.js';
import { certificateIn, readGiven } from './cert-files.js';
import { exportFiles } from './cert-export.js';
import { getCommand } from './cert-get.js';
import { pageCommand } from './cert-page.js';
import { verifyCommand } from './cert-verify.js';
import { factJson, factTable } from './clock-history.js';
import { confirmationFields, confirmations } from './confirmation-text.js';
import { formatNs } from './durations.js';
import { usageError } from './outcome.js';
import type { Json } from './output.js';
import { print, withConnection, type GlobalFlags, type Session } from './settings.js';
import { fieldsOf, renderFields } from './table.js';
import { command, flag, group, needed, optional } from './options.js';

// ---- show ----------------------------------------------------------------------------------------------------------

const show = command(
  'show <file>',
  'every field of a certificate or receipt, without verifying it',
  (sub) =>
    sub
      .positional('file', needed('certificate or receipt'))
      .option('later', flag('add from the log how the measurement was confirmed, and later corrections'))
      .option(
        'export',
        optional('instead of showing it, write EXPORT.p7m and EXPORT.pem, which OpenSSL verifies'),
      ),
  async (flags, session) => {
    if (flags.export !== undefined) {
      await exportFiles(flags, session, readStatement(flags.file), flags.export);
      return;
    }
    const { statement, signer } = readStatement(flags.file);
    const later = flags.later ? await askedLater(flags, session, statement) : null;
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
    const beside = {
      ...document,
      later: { confirmedBy: later.confirmedBy, corrections: later.corrections.map(factJson) },
    };
    print(session, flags, beside, () => `${statementTable(statement, document)}\n${laterTable(later)}`);
  },
);

async function askedLater(
  flags: GlobalFlags,
  session: Session,
  { serial, audited, sequence, auditor, measuredAt }: TimeAuditStatement,
): Promise<LaterKnown> {
  const { LogReader } = await import('../../src/operator/log-reader.js');
  const { laterKnown } = await import('../../src/auditor/later-known.js');
  return withConnection(flags, session, async ({ connection }) => {
    await connection.askNewest();
    return laterKnown(new LogReader(connection), {
      serial,
      device: audited.device,
      sequence,
      node: auditor.node,
      measuredAt: measuredAt.earliest,
    });
  });
}

/** Shown below the statement, which stays as it was signed. */
function laterTable({ confirmedBy, corrections }: LaterKnown): string {
  const confirmed = confirmedBy === null ? 'not on record' : (confirmations[confirmedBy] ?? confirmedBy);
  const known =
    corrections.length === 0
      ? 'no correction yet'
      : `${corrections.length} (the certificate stands as it is)`;
  const head = renderFields([
    ['confirmed by', confirmed],
    ['known later', known],
  ]);
  return corrections.length === 0 ? head : `${head}\n${factTable(corrections)}`;
}

interface ReadCertificate {
  readonly der: Uint8Array;
  readonly statement: TimeAuditStatement;
  readonly signer: Certificate;
}

function readStatement(file: string): ReadCertificate {
  const given = readGiven(file);
  try {
    const der = certificateIn(given);
    const data = readSignedData(der);
    return { der, statement: decodeStatement(data.content), signer: data.signer };
  } catch (cause) {
    const isFormat =
      cause instanceof CborError ||
      cause instanceof CmsError ||
      cause instanceof DerError ||
      cause instanceof StatementError ||
      cause instanceof CertificateError;
    if (!isFormat) throw cause;
    throw usageError(`${file} is neither a certificate nor a receipt of this version: ${cause.message}`, {
      cause,
    });
  }
}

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
    ...confirmationFields(statement),
    ['verified', 'no: taactl cert verify does that'],
  ]);
  return `${head}\n${renderFields(fieldsOf(document, ''))}`;
}

export const certCommands = group('cert', 'time-audit certificates', 'show, verify, get, page', [
  show,
  verifyCommand,
  getCommand,
  pageCommand,
]);
