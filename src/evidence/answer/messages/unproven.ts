/** What an answer says in place of a No that the evidence does not prove, and which evidence could decide. */

import type { JudgedMoment } from '../../moment/index.js';
import { partsOf, type Part } from './part.js';
import { nextStep } from '../reason.js';
import { bilingual, wholeSecond, type Bilingual } from '../text.js';

/** Changes of units and partners are in the supplement, so even the token's own bracket may skip them. */
const includeSupplement = nextStep(
  'include the supplement of that bracket',
  'その際は、ブラケットの補足ファイルも指定してください',
  'askForProof',
);

/** It names no date, because a stopped TSA may get no further record until its release. */
const askTheLog = nextStep(
  "the TAA's log decides this, so check against its cluster or its archive, or ask the TAA to check",
  'TAA のログで判定できます。TAA のクラスタかアーカイブで検証するか、TAA に検証を依頼してください',
  'askForProof',
);

const askForOwnEvidence = nextStep(
  'get the evidence of the TSA that made this token',
  'このトークンを作成した TSA の証拠を入手してください',
  'askForProof',
);

const suspicion = bilingual(
  'the TSA may have been forbidden to issue',
  '発行が禁止されていた可能性があります',
);

/** The reason for evidence of a device that is not shown to have had the token's key. */
export function ofOtherDevice(judged: JudgedMoment): Bilingual {
  const { signer } = judged;
  const isUnrelated = signer?.registered === false && signer.because === 'NO_AUDIT_BEFORE';
  const part = isUnrelated ? undefined : partsOf(judged).find(({ field }) => field === 'signer');
  return (
    part?.reason ??
    bilingual(
      'no audit before the token is given, and nothing shows that this device had the key that signed the token',
      'トークンより前の時刻監査が指定されておらず、この機器がトークンの署名鍵を持っていたことを示す証拠もありません',
    )
  );
}

/** The part that says no although the device's answer does not. Only another device that the evidence may hide causes that. */
export const unprovenObjectionOf = (judged: JudgedMoment): Part | undefined =>
  judged.mayBeForbidden ? partsOf(judged).find(({ answer }) => answer === 'no') : undefined;

/**
 * Empty unless the evidence is of another device, or may lack a release, a pass or a change that would take back a no.
 * @param own the answer of the device that gives the reason
 */
export function askAgainClauses(judged: JudgedMoment, own: JudgedMoment): readonly Bilingual[] {
  const { answer, mayBeForbidden, signer } = judged;
  const hasOtherSigner =
    signer?.registered === false && ['ANOTHER_SIGNER', 'NO_AUDIT_BEFORE'].includes(signer.because);
  if (judged.isOfOtherDevice) return answer === 'notShown' && hasOtherSigner ? [askForOwnEvidence] : [];
  if (!mayBeForbidden) return [];
  // The reason of In doubt is the doubt, so the prohibition has not been named yet.
  const answers = [own, ...judged.group.flatMap((member) => member.judged ?? [])];
  const prohibition = answers
    .flatMap(partsOf)
    .find((part) => part.isPrematureNo === true || part.answer === 'no');
  const named = answer === 'inDoubt' && prohibition !== undefined ? [prohibition.reason] : [];
  return [...named, suspicion, ...stepsToDecide(judged, own)];
}

function stepsToDecide(judged: JudgedMoment, own: JudgedMoment): readonly Bilingual[] {
  const { askAgainAt, isOfAnotherMoment, signer, leapTable } = judged;
  if (askAgainAt === undefined) return [askTheLog];
  if (isOfAnotherMoment) {
    const subject = signer === null ? bilingual('moment', '時点') : bilingual('token', 'トークン');
    const step = nextStep(
      `check again with a new bracket for this ${subject.en}`,
      `この${subject.ja}のブラケットを新しく取得して、検証し直してください`,
      'askForProof',
    );
    return unprovenObjectionOf(own) === undefined ? [step] : [step, includeSupplement];
  }
  const { en, ja } = wholeSecond(askAgainAt, leapTable);
  return [nextStep(`check again with evidence from ${en} or later`, `${ja}以降の証拠で検証し直してください`)];
}
