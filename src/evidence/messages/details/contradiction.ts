/** Messages about doubts files that contradict each other (../../doubts/histories.ts). */

import type { Contradiction } from '../../doubts/histories.js';
import { bilingual, joinSentences, type Line } from '../text.js';

export const contradictionWarning = bilingual(
  "The TAA has signed lists of doubts that contradict each other, so its log was rewritten or holds a false record. The doubts of both lists count. Keep all these files, and give them to the TAA's auditor.",
  'TAA が、互いに矛盾する疑義の一覧に署名しています。ログが書き換えられたか、虚偽の記録があります。判定には両方の一覧の疑義を反映しています。ファイルをすべて保管し、TAA の監査人に渡してください。',
);

export function contradictionLines(contradiction: Contradiction | undefined): readonly Line[] {
  if (contradiction === undefined) return [];
  const { doubt, earlierLeaf, laterLeaf } = contradiction;
  const found = bilingual(
    `The list of record ${earlierLeaf} has doubt ${doubt}, which the list of record ${laterLeaf} omits or changes without an order.`,
    `記録 ${earlierLeaf} の一覧にある疑義 ${doubt} が、記録 ${laterLeaf} の一覧では、指示なしに削除または変更されています。`,
  );
  const text = joinSentences(found, contradictionWarning);
  return [{ field: 'contradiction', label: bilingual('Contradiction', '矛盾'), tone: 'bad', text }];
}
