/** The messages about a TAA that has closed, for the holders of documents and for auditors. */

import { hexOf } from '#base/bytes.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import type { Closing } from '../../doubts/closing.js';
import { bilingual, joinSentences, wholeSecond, type Bilingual, type Line } from '../text.js';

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
