/** Keeps `taactl check` from giving a final Yes when the node that it asks cannot prove that its state is current. */

import { isCovered } from '#evidence/answer/answer.js';
import { asProvisional, type Judge } from '#evidence/answer/token-verdict.js';
import type { PossiblyOld } from '../../cluster-client/possibly-old.js';

/**
 * A yes becomes provisional, also if it rests on a proof file, because the user has asked the cluster for newer doubts.
 * @param judge uses all evidence @param byLog uses only the node's log, with the doubts that the node knows
 */
export function unlessPossiblyOld(judge: Judge, byLog: Judge, possiblyOld: () => PossiblyOld | null): Judge {
  const careful: Judge = async (token, bytes) => {
    const verdict = await judge(token, bytes);
    const old = possiblyOld();
    if (old === null || verdict === null) return verdict;
    if (!isCovered(verdict.answer)) return verdict;
    const ofLog = judge === byLog ? verdict : await byLog(token, bytes);
    if (ofLog?.answer === 'inDoubt') return ofLog;
    return asProvisional(verdict, [
      { code: 'AWAIT_QUORUM' },
      { code: 'NODE_POSSIBLY_OLD', node: old.node },
      ...verdict.reasons,
    ]);
  };
  const { knowsSigner, expect } = byLog;
  return Object.assign(careful, knowsSigner && { knowsSigner }, expect && { expect });
}
