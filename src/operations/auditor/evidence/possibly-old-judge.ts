/** Keeps `taactl check` from giving a final Yes when the node that it asks cannot prove that its state is current. */

import { nextStep } from '#evidence/answer/reason.js';
import { bilingual, joinClauses } from '#evidence/answer/text.js';
import { asProvisional, type TokenJudge } from '#evidence/answer/token-verdict.js';
import { possiblyOldReason, type PossiblyOld } from '../../cluster-client/possibly-old.js';

const awaitQuorum = nextStep(
  'check again when the cluster has a quorum',
  '過半数のノードが復旧してから検証し直してください',
  'wait',
);

/**
 * A yes becomes provisional, also if it rests on a proof file, because the user has asked the cluster for newer doubts.
 * @param judge uses all evidence @param byLog uses only the node's log, with the doubts that the node knows
 */
export function unlessPossiblyOld(
  judge: TokenJudge,
  byLog: TokenJudge,
  possiblyOld: () => PossiblyOld | null,
): TokenJudge {
  const careful: TokenJudge = async (token, bytes) => {
    const verdict = await judge(token, bytes);
    const old = possiblyOld();
    if (old === null || verdict === null) return verdict;
    if (!['yes', 'yesWithoutInterlock', 'provisional'].includes(verdict.answer)) return verdict;
    const ofLog = judge === byLog ? verdict : await byLog(token, bytes);
    if (ofLog?.answer === 'inDoubt') return ofLog;
    const { en, ja } = possiblyOldReason(old);
    return asProvisional(verdict, joinClauses(awaitQuorum, bilingual(`the node ${en}`, ja), verdict.reason));
  };
  const { knowsSigner, expect } = byLog;
  return Object.assign(careful, knowsSigner && { knowsSigner }, expect && { expect });
}
