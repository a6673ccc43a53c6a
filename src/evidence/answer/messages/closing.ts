/** The messages about a TAA that has closed, for the holders of documents and for auditors. */

import { hexOf } from '#base/bytes.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import type { Closing } from '../../doubts/closing.js';
import { nextStep } from '../reason.js';
import { bilingual, joinSentences, wholeSecond, type Bilingual, type Line } from '../text.js';

/** The words that follow every Yes of a closed TAA. */
export function asKnownAtClosing({ at }: Closing): Bilingual {
  const { en, ja } = wholeSecond(at, builtinLeapTable);
  return bilingual(`as known when the TAA closed on ${en}`, `TAA が閉鎖した ${ja}時点の情報による`);
}

/** Why a token without a record is only provisional: a clause. */
export function theftUnreportable({ at }: Closing): Bilingual {
  const { en, ja } = wholeSecond(at, builtinLeapTable);
  return bilingual(
    `the TAA closed on ${en}, so nobody can report a stolen key any more, and this key does not record its tokens`,
    `TAA が ${ja}に閉鎖したため鍵の盗難はもう報告できず、この鍵のトークンは記録されていません`,
  );
}

/** The next steps of a holder who needs evidence that the closed TAA can no longer give. */
export const afterClosing = {
  finalEvidence: nextStep(
    "add the TSA's final evidence file (NAME.evidence), because the TAA has closed, or get a new proof file from the TSA or from the keeper of the TAA's archive",
    'TAA は閉鎖しているため、TSA の最終版の証拠ファイル（NAME.evidence）を追加するか、TSA または TAA のアーカイブの保管者から新しい証明ファイルを入手してください',
  ),
  gapProof: nextStep(
    "get the exact answer as a proof file from the TSA (NAME.gaps.proof) or from the keeper of the TAA's archive, because the TAA has closed",
    'TAA は閉鎖しているため、正確な判定には、TSA（NAME.gaps.proof）または TAA のアーカイブの保管者から証明ファイルを入手してください',
    'askForProof',
  ),
} as const;

export const fetchFromArchive = bilingual(
  'The TAA has closed, so the keeper of its archive must do that, with --data-dir ARCHIVE --genesis FILE.',
  'TAA は閉鎖しているため、アーカイブの保管者に、--data-dir ARCHIVE --genesis FILE を付けた取得を依頼してください。',
);

export const missingRecord = bilingual(
  'This key does not record its tokens, so a thief of the key could write this time today, and nobody could report the theft. A later time-stamp over the document and this token still shows since when the token has existed.',
  'この鍵のトークンは記録されていないため、鍵を盗んだ者が今からこの時刻を書くことができ、その盗難はもう報告できません。文書とこのトークンに後から付けたタイムスタンプがあれば、その時点でトークンが存在していたことは証明できます。',
);

/** Sentences that say when the TAA closed, and whom it named. */
export function closingSentences({ at, successor }: Closing): Bilingual {
  const { en, ja } = wholeSecond(at, builtinLeapTable);
  return joinSentences(
    bilingual(
      `The TAA closed on ${en}, so its list of doubts is final.`,
      `TAA は ${ja}に閉鎖しており、疑義の一覧は最終版です。`,
    ),
    successor === undefined
      ? null
      : bilingual(
          `It named the TAA with the fingerprint ${hexOf(successor)} as its successor, whose evidence counts only with that TAA's own genesis.`,
          `後継として識別値 ${hexOf(successor)} の TAA が指名されています。後継の証拠は、その TAA のジェネシスを指定した場合にだけ使われます。`,
        ),
  );
}

export const closingLines = (closed: Closing | undefined): readonly Line[] =>
  closed === undefined
    ? []
    : [{ field: 'closed', label: bilingual('Closed', '閉鎖'), text: closingSentences(closed) }];
