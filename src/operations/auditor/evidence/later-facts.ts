/**
 * Reads what the log says about a certificate after its measurement: how the auditing node's time was confirmed, later corrections of that time (GNSS
 * common view, BIPM's Circular T), and doubts. These facts are shown beside what the certificate states, and change neither a record nor a certificate.
 */

import { clockFactsOf, correctionTypes, type CorrectionFact } from '../clock-charts/history.js';
import { nodeVerifier } from '#base/crypto.js';
import { findingsOfCertificate, newestDoubts, type Findings } from '#evidence/moment/doubts/findings.js';
import type { BundleTrust } from '#evidence/certificate/bundle.js';
import type { TimeAuditStatement } from '#evidence/certificate/statement.js';
import type { CurrentDoubts } from './source.js';
import { readCertificateRecord } from '#evidence/log/audit-records.js';
import { ProofError } from './leaf-proof.js';
import { viewRecord } from '../record-view.js';
import { scanning, WHOLE_LOG } from '../scanning.js';
import { builtinLeapTable, posixNsFromTai } from '#base/time/leap-table.js';
import { NS_PER_S, type TaiNs } from '#base/time/types.js';
import { eachRecord, type Log } from '../../cluster-client/log/log.js';

/** Circular T has a value every five days; the values before and after an instant apply to it. */
const CIRCULAR_T_S = 5n * 86_400n;
/** A receiver's files cover whole days: they also matter for measurements up to a day before or after their tracks. */
const COMMON_VIEW_S = 86_400n;

/** The certificate that is looked for. */
export interface CertificateReference {
  /** Leaf of the measurement. */
  readonly serial: number;
  readonly device: string;
  readonly sequence: number;
  /** The node that measured. */
  readonly node: string;
  readonly measuredAt: TaiNs;
}

export interface LaterFacts {
  /** `reference`: confirmed by a later sample of the reference. `peers`: by two rounds among the nodes. Null if not recorded. */
  readonly confirmedBy: string | null;
  readonly corrections: readonly CorrectionFact[];
}

/** Whether a correction concerns what `node` measured at this instant. */
export function correctionAppliesTo(
  { of, fromPosix, toPosix }: Pick<CorrectionFact, 'of' | 'fromPosix' | 'toPosix'>,
  { node, measuredAt }: Pick<CertificateReference, 'node' | 'measuredAt'>,
): boolean {
  const posix = posixNsFromTai(measuredAt, builtinLeapTable) / NS_PER_S;
  const near = of === null ? CIRCULAR_T_S : COMMON_VIEW_S;
  return (of === null || of === node) && fromPosix - near < posix && posix < toPosix + near;
}

/** Searches the log from the measurement on. */
export async function readLaterFacts(reader: Log, certified: CertificateReference): Promise<LaterFacts> {
  const size = await reader.size();
  const corrections: CorrectionFact[] = [];
  const log = scanning(reader, WHOLE_LOG);
  for await (const { index, leaf } of eachRecord(log, { types: correctionTypes }, certified.serial, size)) {
    for (const fact of clockFactsOf(index, leaf)) {
      if (fact.kind === 'correction' && correctionAppliesTo(fact, certified)) corrections.push(fact);
    }
  }
  return { confirmedBy: await findConfirmation(log, certified, size), corrections };
}

async function findConfirmation(
  reader: Log,
  certified: CertificateReference,
  size: number,
): Promise<string | null> {
  const { device, serial } = certified;
  const filter = { device, types: ['confirmation', 'certificate'] };
  for await (const { leaf } of eachRecord(reader, filter, serial, size)) {
    const confirmedBy = confirmationOf(leaf, certified);
    // A confirmation precedes its certificate.
    if (confirmedBy !== null || readCertificateRecord(leaf)?.measurement === serial) return confirmedBy;
  }
  return null;
}

/**
 * Whether the cluster now knows a doubt about the certificate.
 * @throws ProofError if the file does not verify
 */
export function laterFindings(
  statement: TimeAuditStatement,
  { fetched, inLog }: CurrentDoubts,
  trust: BundleTrust,
): Findings {
  const file = newestDoubts(fetched.ok ? [fetched.file] : [], statement.audited.device, trust, nodeVerifier);
  if (file?.ok === false) throw new ProofError(file.message);
  return findingsOfCertificate({ file, inLog }, statement, 0);
}

function confirmationOf(leaf: Uint8Array, { device, sequence }: CertificateReference): string | null {
  const view = viewRecord(leaf);
  if (view?.['type'] !== 'confirmation') return null;
  if (view['device'] !== device || view['sequence'] !== sequence.toString()) return null;
  return typeof view['by'] === 'string' ? view['by'] : null;
}
