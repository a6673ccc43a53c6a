/** Derives the recorded coverage statements again from the log, and checks that two nodes vouched for the statements of each day. */

import { recordAs, type StrictRecord } from '#state-machine/records/index.js';
import { equalBytes } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import type { BundleTrust } from '#evidence/certificate/bundle.js';
import { deriveCoverage } from '#reporting/reports/coverage/derive.js';
import { decodeCoverageStatement, windowOf } from '#evidence/coverage/statement.js';
import { decodeDayStatements, digestOfStatements, treeOf } from '#evidence/coverage/tree.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { bodyOf } from '../evidence/doubts-from-log.js';
import type { ProgressCallback } from '../progress.js';
import { coverageLogOf, recordsOfType } from './records.js';
import type { Log } from '../../cluster-client/log/log.js';

export interface VerifiedDay {
  readonly day: number;
  readonly leaf: number;
  readonly statements: number;
  /** Empty if all is in order. */
  readonly faults: readonly string[];
}

/** @param days both included @throws RpcError; ProofError */
export async function* verifyCoverage(
  log: Log,
  trust: BundleTrust,
  days = { first: 0, last: Infinity },
  progress: ProgressCallback = () => undefined,
): AsyncGenerator<VerifiedDay> {
  const start = await log.firstAt(windowOf(days.first).latest, await log.size());
  const roots = (await recordsOfType(log, 'coverageRoot', start)).filter(
    ({ fields: { day } }) => days.first <= day && day <= days.last,
  );
  const leaves = (roots.at(-1)?.index ?? start) - start;
  for (const { index, fields } of roots) {
    yield {
      day: fields.day,
      leaf: index,
      statements: fields.size,
      faults: await faultsOf(log, trust, fields),
    };
    progress(index - start, leaves);
  }
}

async function faultsOf(
  log: Log,
  trust: BundleTrust,
  record: StrictRecord<'coverageRoot'>,
): Promise<readonly string[]> {
  const recorded = decodeDayStatements(await bodyOf(log, record.lists));
  const { statements } = recorded;
  const decoded = statements.map(decodeCoverageStatement);
  const devices = decoded.map(({ device }) => device);
  // A day without classes claims less, so either form is true at any version.
  const withErrorClasses = decoded.some(({ units }) => units.some((unit) => 'errorClass' in unit));
  const derived = await deriveCoverage(
    coverageLogOf(log),
    { day: record.day, devices, withErrorClasses },
    trust,
    nodeVerifier,
  );
  const faults = devices
    .filter((_, i) => !equalBytes(statements[i] as Uint8Array, derived[i] as Uint8Array))
    .map((device) => `the statement of ${device} does not follow from the log`);
  if (record.size !== statements.length || !equalBytes(treeOf(recorded).root, record.root))
    faults.push('the root is not that of the statements');
  if (!(await isConfirmed(log, record, digestOfStatements(statements))))
    faults.push('no other node derived the same statements');
  return faults;
}

async function isConfirmed(
  log: Log,
  { derived, node }: StrictRecord<'coverageRoot'>,
  hash: Uint8Array,
): Promise<boolean> {
  for await (const { leaf } of log.leaves(derived, derived + 1)) {
    const first = recordAs('coverageDerived', recordOf(leaf));
    if (first?.hash !== undefined && first.node !== node && equalBytes(first.hash, hash)) return true;
  }
  return false;
}
