/** Finds the outcomes of tokens by the coverage statements in a cluster's log. A day's statement takes two gRPC calls, whereas a bracket takes five for each token. */

import { isYes } from '#evidence/moment/rules/answer.js';
import type { SourceOutcome } from '#evidence/answer/outcome.js';
import type { BundleTrust } from '#evidence/certificate/bundle.js';
import { verifyEvidenceFile, type VerifiedEvidence } from '#evidence/coverage/file.js';
import { judgeByCoverage } from '#evidence/coverage/judge.js';
import { dayOf, dueAt, hasRecordingUnit } from '#evidence/coverage/statement.js';
import { recordOf } from '#evidence/log/audit-records.js';
import type { VerifiedTokenLists } from '#evidence/moment/list-file.js';
import { hasReason } from '#evidence/reasons/reason.js';
import type { TimeStampToken } from '#evidence/time-stamp-token.js';
import { strictFieldsOf } from '#state-machine/records/index.js';
import type { SignatureVerifier } from '#base/crypto.js';
import { CliError } from '../../cluster-client/errors.js';
import { findRecords, type Log } from '../../cluster-client/log/log.js';
import { nullIfCatchingUp } from '../../cluster-client/refusals.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import {
  assembleEvidence,
  provenStatements,
  unitListsIn,
  type CoverageRoot,
  type EvidenceParts,
} from '../coverage/evidence-files.js';
import { memoize } from './cached-log.js';
import { verifiedListsFinder } from './lists/token-lists.js';

/** A folder may hold ten years of documents in any order. */
const MAX_CACHED_DAYS = 4_096;
const ROOTS_PER_CALL = 32;

/**
 * The finder gives a final yes or null, because a statement cannot tell why a token is not covered, or when its clock was how far off.
 * @param logOf the log that expects the tokens of a device
 */
export function statementOutcomeFinder(
  log: Log,
  fetchDoubts: EvidenceParts['fetchDoubts'],
  logOf: (device: string) => Promise<Log | null>,
  trust: BundleTrust,
  verifier: SignatureVerifier,
): (device: string, token: TimeStampToken) => Promise<SourceOutcome | null> {
  const rootOf = rootFinder(log);
  const unitLists = memoize(() => unitListsIn(log));
  const fetchDay = async (device: string, day: number): Promise<VerifiedEvidence | null> => {
    const root = await rootOf(day);
    if (root === null) return null;
    const { published, days } = await provenStatements(log, [root]);
    if (!days.some((one) => one.device === device)) return null;
    try {
      const { file } = await assembleEvidence(
        log,
        { published, days, lists: await unitLists(), fetchDoubts },
        device,
      );
      const evidence = verifyEvidenceFile(file, trust, verifier);
      return evidence.ok ? evidence : null;
    } catch (error) {
      // Without a doubts file, or with erased units, a bracket says what is missing.
      if (error instanceof CliError || (error instanceof RpcError && error.reason === 'NOT_FOUND'))
        return null;
      throw error;
    }
  };
  const evidenceOf = memoize(fetchDay, undefined, MAX_CACHED_DAYS);
  const listsOf = verifiedListsFinder(trust, verifier);
  return async (device, token) => {
    const evidence = await evidenceOf(device, dayOf(token.made.latest));
    if (evidence === null) return null;
    const lists: VerifiedTokenLists[] = [];
    // The doubts were fetched in this run, so their age is not judged by this machine's clock.
    const judge = (): SourceOutcome | null =>
      judgeByCoverage(evidence, token, { lists, verifier, cluster: trust.clusterId });
    const mayBeRecorded = [...evidence.statements.values()].some(hasRecordingUnit);
    let outcome = mayBeRecorded ? null : judge();
    for (const member of mayBeRecorded ? evidence.doubts : []) {
      const file = await listsOf((await logOf(member.device)) ?? log, member.device, token);
      if (file !== null) lists.push(file);
      outcome = judge();
      if (outcome?.missingLists === undefined) break;
    }
    if (outcome === null || outcome.isAccuracyDisproved || hasReason(outcome.reasons, 'ACCURACY_UNCHECKED'))
      return null;
    return isYes(outcome.answer) ? outcome : null;
  };
}

/** Days are recorded in order, once they are due. A page has the roots of a month, which after a backlog may all be of earlier days. */
function rootFinder(log: Log): (day: number) => Promise<CoverageRoot | null> {
  const roots = new Map<number, CoverageRoot | null>();
  const fetchUpTo = async (day: number): Promise<void> => {
    const end = await log.size();
    for (let start = await log.firstAt(dueAt(day), end); start < end;) {
      const search = { filter: { type: 'coverageRoot' }, start, end, limit: ROOTS_PER_CALL };
      // Without a root the finder gives no outcome, and a bracket answers instead.
      const records = await findRecords(log, search).catch(nullIfCatchingUp);
      const found = (records ?? []).map(({ index, leaf }) => ({
        index,
        fields: strictFieldsOf('coverageRoot', recordOf(leaf) ?? new Map(), index),
      }));
      for (const root of found) roots.set(root.fields.day, root);
      const last = found[ROOTS_PER_CALL - 1];
      if (last === undefined || last.fields.day >= day) return;
      start = last.index + 1;
    }
  };
  return async (day) => {
    if (!roots.has(day)) await fetchUpTo(day);
    const root = roots.get(day) ?? null;
    roots.set(day, root);
    return root;
  };
}
