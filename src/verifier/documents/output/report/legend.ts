/** Builds the legend of the report of a check, which explains result words such as Altered to a reader who knows nothing of a TAA. */

import { bilingual, untranslated, type Bilingual, type Line, type Section } from '#evidence/messages/text.js';
import type { ShownTotals } from '../../rows.js';
import { expired, headwords, integrityWords, resultWord, warned } from '../table.js';

const meanings: readonly (readonly [word: readonly [unknown, Bilingual], en: string, ja: string])[] = [
  [
    integrityWords.unchanged,
    'The document that you see existed at that time. At most stamps, invisible signatures, data for checking them and file properties were added.',
    '現在の内容の文書が、その時刻に存在していました。その後の追加は、タイムスタンプ、不可視署名、検証情報、文書のプロパティに限られます。',
  ],
  [
    integrityWords.matches,
    'The document is the one that was stamped, but the date in the stamp is only claimed.',
    '文書はタイムスタンプの対象と同じものですが、記載された時刻は確認できていません。',
  ],
  [
    headwords.changed,
    'An earlier version was stamped, and the file was edited afterwards. That date does not hold for what you see.',
    '以前の版にタイムスタンプが付与され、その後に編集されています。現在の内容がその時刻に存在したことは証明されません。',
  ],
  [
    headwords.visibleSignature,
    'A signature with a picture was added after the stamp. Such a picture can cover any part of the page.',
    'タイムスタンプの後に、印影などの表示を持つ署名が追加されています。その表示によって、ページの内容が隠されているおそれがあります。',
  ],
  [
    headwords.altered,
    'The file and its stamp do not match. Ask for the original.',
    'ファイルとタイムスタンプが一致しません。原本を取り寄せてください。',
  ],
  [
    headwords.cannotTell,
    'This check can show neither a change nor that there was none.',
    'この検証では、変更があったかどうかを判別できません。',
  ],
  [
    headwords.unstampedBytes,
    'Data were added to the file after its last stamp.',
    '最後のタイムスタンプの後に、ファイルにデータが追加されています。',
  ],
  [
    headwords.noStamp,
    'No time-stamp was found. If it is a file of its own, add it.',
    'タイムスタンプが見つかりません。別のファイルになっている場合は、追加してください。',
  ],
  [
    headwords.contentMissing,
    'This file is a time-stamp or a signature. Add the document that it is for.',
    'このファイルはタイムスタンプか署名です。対象の文書を追加してください。',
  ],
  [
    headwords.notOpened,
    'The file may hold documents or stamps that were not checked.',
    'このファイルの中に、検証していない文書やタイムスタンプが含まれている可能性があります。',
  ],
  [
    headwords.unreadable,
    'The file is damaged, protected or too large.',
    'ファイルが破損しているか、保護されているか、サイズの上限を超えています。',
  ],
  [
    headwords.unsupported,
    'Another program is needed for this kind of stamp.',
    'この形式の検証には、別のツールが必要です。',
  ],
  [
    headwords.yes,
    'This very stamp is confirmed: its time was checked when it was made, compared with the TAA’s clocks afterwards, and put on record.',
    '確認済みのタイムスタンプです。このタイムスタンプの時刻は、発行時に検査され、発行後に TAA の時計と照合されたうえで、記録されています。',
  ],
  [
    headwords.yesByAudits,
    'Independent measurements vouch for the clock that made the stamp, but this stamp was not confirmed by itself. That is a normal, good answer.',
    'タイムスタンプを作成した時計の正確さが、第三者の測定によって保証されています。タイムスタンプ 1 件ごとの確認は行われていませんが、正常な判定結果です。',
  ],
  [
    headwords.yesWithoutInterlock,
    'The clock was measured before and after the stamp. The service does not stop by itself if its clock goes wrong.',
    '付与の前後の測定で、時計は正確でした。ただし、時計がずれたときに発行を自動停止する機能はありません。',
  ],
  [
    headwords.provisional,
    'Nothing speaks against the clock, but newer evidence is needed for a final answer: later measurements, or a current list of reported faults and thefts (“doubts”). If the TAA has closed, a stamp that is not on record stays provisional.',
    '時計に問題は見つかっていませんが、確定には、その後の測定結果か、異常や盗難の報告（疑義）の最新の一覧が必要です。TAA が業務を終了した後は、記録のないタイムスタンプは暫定のままです。',
  ],
  [
    headwords.valid,
    'The stamp is from a service under the root certificates that you chose, and no revocation counts against it. No independent measurement shows that the clock of that service was right.',
    '指定されたルート証明書のもとにある事業者のタイムスタンプで、証明書の失効の影響も受けていません。ただし、その事業者の時計が正確だったことを示す第三者の測定結果はありません。',
  ],
  [
    headwords.inDoubt,
    'A stolen key, a faulty clock or lost records were reported, or a certificate was revoked, so the date may be false.',
    '鍵の盗難、時計の異常、記録の喪失、証明書の失効のいずれかが報告されており、時刻が正しくないおそれがあります。',
  ],
  [
    headwords.no,
    'At that time the clock was wrong, or the service was not allowed to make this stamp.',
    'その時点で時計がずれていたか、このタイムスタンプの発行が許可されていませんでした。',
  ],
  [
    headwords.notShown,
    'The evidence says neither yes nor no about this stamp.',
    '指定された証拠からは、時刻が正しいかどうかを判定できません。',
  ],
  [
    headwords.noEvidence,
    'Nothing here is about the service that made the stamp. Ask it for an evidence file or a proof file.',
    'タイムスタンプの発行元についての証拠がありません。発行元から証拠ファイルか証明ファイルを入手してください。',
  ],
  [
    warned,
    'The document matches its stamp, and the answer holds. If the warning names a stolen key, keep a proof file. Otherwise the document may have been edited before that stamp: if an earlier date or signature matters, ask the sender for the original.',
    '文書はタイムスタンプと一致し、判定は有効です。鍵の盗難についての警告であれば、証明ファイルを保管してください。それ以外の警告では、付与より前に編集されている可能性があります。それ以前の日付や署名が重要であれば、送付元に原本を請求してください。',
  ],
  [
    expired,
    'The certificate of the newest stamp has ended. The answers here still hold, but other programs may refuse the stamp.',
    '最新のタイムスタンプの証明書は、有効期限が切れています。ここでの判定は変わりませんが、ほかのツールでは無効とされることがあります。',
  ],
];

const parties = [
  {
    label: untranslated('TSA'),
    text: bilingual('The service that made the time-stamp.', 'タイムスタンプを発行した事業者です。'),
  },
  {
    label: untranslated('TAA'),
    text: bilingual(
      'The independent body that measures the clock of that service.',
      'その事業者の時計を測定している第三者機関です。',
    ),
  },
];

const yeses = ['yes', 'yesByAudits', 'yesWithoutInterlock'] as const;

/** The totals count a document by both of its answers. */
function totalsLine(answer: (typeof yeses)[number]): Line {
  const word = resultWord(answer);
  const clock = headwords[answer][1];
  return {
    label: bilingual(`${word.en} (in the totals)`, word.ja),
    text: bilingual(
      `The document is Unchanged, and the answer about its clock is “${clock.en}”.`,
      `文書の状態が「変更なし」で、時計の判定が「${clock.ja}」の文書です。`,
    ),
  };
}

export const legendOf = (isUsed: (word: Bilingual) => boolean, totals: ShownTotals): Section => ({
  heading: bilingual('What the words mean', '用語の説明'),
  lines: [
    ...yeses.filter((answer) => answer in totals).map(totalsLine),
    ...meanings
      .filter(([[, word]]) => isUsed(word))
      .map(([[, label], en, ja]) => ({ label, text: bilingual(en, ja) })),
    ...parties,
  ],
});
