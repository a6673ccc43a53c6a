/** What a check of documents asks of its evidence: the answer for one token. */

import type { TaiNs } from '../../time/types.js';
import { answerOfRefusal, type Answer, type Missing } from '../answer/answer.js';
import { missingNames } from '../answer/findings-messages.js';
import { momentReason } from '../answer/messages.js';
import { refusalReason } from '../answer/refusal-messages.js';
import { bilingual, type Bilingual } from '../answer/text.js';
import { tsaNameIn } from '../answer/tsa-name.js';
import type { JudgedMoment, MomentRefusal } from '../moment/index.js';
import type { TimeStampToken } from '../time-stamp-token.js';

/** The answer for one token, with its reason and the TSA that made it. */
export interface TokenVerdict {
  readonly answer: Answer;
  /** A short clause without a final stop. */
  readonly reason: Bilingual;
  readonly tsa: string | null;
  readonly device: string | null;
  readonly knownAt: TaiNs | null;
}

/** A function that gives `checkDocuments` the answer for each token. */
export interface TokenJudge {
  /** Must verify the token's signature. @returns null if no unit in the evidence signed it */
  (token: TimeStampToken, bytes: Uint8Array): TokenVerdict | null | Promise<TokenVerdict | null>;
  /** Whether a unit in the evidence signed the token. A slow judge offers this, and is then spared the tokens outside the period. */
  readonly knowsSigner?: (token: TimeStampToken) => Promise<boolean>;
}

export const yesReasons = {
  yes: bilingual('unchanged, and the clock was vouched for', '改変はなく、時計は保証されていました'),
  yesWithoutInterlock: bilingual(
    'unchanged, and audits by token vouch for the clock',
    '改変はなく、時計はトークンによる監査で保証されていました',
  ),
} as const;

const unattributed = { tsa: null, device: null, knownAt: null } as const;

export const forgedToken: TokenVerdict = {
  ...unattributed,
  answer: 'altered',
  reason: bilingual('the signature of the token is wrong', 'トークンの署名が正しくありません'),
};

/** What speaks against a token counts, whichever evidence shows it. Otherwise the evidence that shows the most counts. */
const precedence: readonly Answer[] = [
  'altered',
  'no',
  'inDoubt',
  'yesWithoutInterlock',
  'yes',
  'provisional',
  'notShown',
];

/** Makes one judge of several, for evidence about several TSAs or of several dates. */
export const combineJudges =
  (judges: readonly TokenJudge[]): TokenJudge =>
  async (token, bytes) => {
    let chosen: TokenVerdict | null = null;
    for (const judge of judges) {
      const verdict = await judge(token, bytes);
      if (
        verdict !== null &&
        (chosen === null || precedence.indexOf(verdict.answer) < precedence.indexOf(chosen.answer))
      )
        chosen = verdict;
    }
    return chosen;
  };

/** Shortens the result of `judgeMoment` for a token to what fits a row. */
export function verdictOfMoment(judged: JudgedMoment | MomentRefusal): TokenVerdict {
  if (!judged.ok) {
    const { en, ja } = refusalReason(judged);
    const reason = bilingual(
      `the evidence does not verify: ${en.replace(/\.$/, '')}`,
      `証拠を検証できません：${ja.replace(/。$/, '')}`,
    );
    return { ...unattributed, answer: answerOfRefusal(judged.codes) ?? 'notShown', reason };
  }
  const { answer, device, knownAt } = judged;
  return { answer, reason: shortReason(judged), tsa: tsaNameIn(judged), device, knownAt };
}

function shortReason(judged: JudgedMoment): Bilingual {
  const { answer, missing, withoutInterlock } = judged;
  if (answer === 'yes' || answer === 'yesWithoutInterlock') return yesReasons[answer];
  if (answer !== 'provisional') return momentReason(judged);
  const { en, ja } = listMissing(missing);
  return withoutInterlock
    ? bilingual(
        `unchanged, without interlock; awaits ${en}`,
        `改変はなく、${ja}を待っています（インターロックなし）`,
      )
    : bilingual(`unchanged; awaits ${en}`, `改変はなく、${ja}を待っています`);
}

const listMissing = (missing: readonly Missing[]): Bilingual =>
  bilingual(
    missing.map((one) => missingNames[one].en).join(' and '),
    missing.map((one) => missingNames[one].ja).join('と'),
  );
