/** Words the answer about a token when no bracket decided it (a coverage statement did, say), for `taactl cert verify` and the verification page. */

import type { TaiNs } from '#base/time/types.js';
import { isCovered, shownAnswer } from '#evidence/moment/rules/answer.js';
import { bidiIsolate, bilingual, instant, untranslated } from '#evidence/messages/text.js';
import type { Verdict } from '#evidence/answer/token-verdict.js';
import type { AnswerWords } from '#evidence/messages/answers.js';
import { asSentences, explainAnswer } from '#evidence/messages/render.js';
import { outcomes } from '../outcomes.js';
import { headwords, timeText, warned } from './table.js';
import { stolenKey } from '../warnings.js';

/** @param verdict null without evidence @param genTime the time that the token states */
export function describeVerdict(verdict: Verdict | null, genTime: TaiNs, now: TaiNs): AnswerWords {
  const found = verdict ?? outcomes.noEvidence;
  const [tone, word] = headwords[shownAnswer(found.answer, verdict?.isConfirmed)];
  const reason = explainAnswer(found.answer, found.reasons, now);
  const lines = [
    { label: bilingual('Time in the token', 'トークンに記載の時刻'), text: instant(genTime) },
    { label: untranslated('TSA'), text: untranslated(bidiIsolate(verdict?.tsa ?? '-')) },
    ...(verdict?.theftReportedAt !== undefined && isCovered(verdict.answer)
      ? [
          {
            label: warned[1],
            tone: warned[0],
            text: asSentences(stolenKey(verdict.theftReportedAt).reasons, 'holder'),
          },
        ]
      : []),
    ...(verdict?.knownAt == null
      ? []
      : [{ label: bilingual('As known on', '情報の基準時点'), text: timeText(verdict.knownAt) }]),
  ];
  return {
    tone,
    title: bilingual(`${word.en}: ${reason.en}`, `${word.ja}：${reason.ja}`),
    scope: null,
    lines,
  };
}
