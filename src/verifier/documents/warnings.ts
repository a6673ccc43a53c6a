/**
 * What a reader must know about a document that matches its stamp. That stamp says nothing of the time before it, so whoever edits a
 * document can have it stamped again. A warning names a sign of such an edit, or a place where the check could not look for one.
 * One further warning says that the stamp no longer proves its date by itself.
 */

import type { TaiNs } from '#base/time/types.js';
import { bidiIsolate, bilingual, joinClauses, type Bilingual } from '#evidence/answer/text.js';
import { addTo } from './names.js';
import type { DocumentWarning } from './rows.js';
import { faultOf, isStamp, type BareSignature, type StampFinding } from './stamp.js';
import { counted, timeText } from './table.js';

const warning = (code: DocumentWarning['code'], en: string, ja: string): DocumentWarning => ({
  code,
  text: bilingual(en, ja),
});

const unseen = bilingual('so earlier changes would not be seen', '以前に変更されていても検出できません');

const notCompared = warning(
  'notCompared',
  `another stamp or signature cannot be compared with the document, ${unseen.en}`,
  `別のタイムスタンプまたは署名を文書と照合できないため、${unseen.ja}`,
);

const signatureMismatch = warning(
  'signatureMismatch',
  'a signature no longer matches, so the document was changed or saved anew after it was signed',
  '文書と一致しない署名があります。署名の後に、文書が変更されたか、保存し直されています',
);

export const notSearched = (part: Bilingual): DocumentWarning =>
  warning(
    'notSearched',
    `${part.en} was not searched for stamps, ${unseen.en}`,
    `${part.ja}にあるタイムスタンプは調べていないため、${unseen.ja}`,
  );

/** The CA revokes the certificate of a stolen key, so a holder must not wait for the day on which that certificate ends. */
export function stolenKey(reportedAt: TaiNs): DocumentWarning {
  const { en, ja } = timeText(reportedAt);
  const theft = bilingual(
    `the TSA's key was reported stolen on ${en}, so other programs may already refuse this stamp`,
    `TSA の鍵の盗難が ${ja}に報告されており、ほかのツールでは、証明書の期限前でも無効とされることがあります`,
  );
  const advice = bilingual(
    'its record still proves the date, so keep a proof file with the document',
    '日付は記録により証明できるため、証明ファイルを文書と一緒に保管してください',
  );
  return { code: 'stolenKey', text: joinClauses(theft, advice) };
}

/** A revision of a PDF is the beginning of its file, and is a PDF by itself. @param time of its stamp */
export function versionToCompare(revisionEnd: number, time: TaiNs | null = null): Bilingual {
  const stamped = time === null ? null : timeText(time);
  return bilingual(
    `compare with the ${stamped ? `version of ${stamped.en}` : 'earlier version'}, which is the first ${revisionEnd} bytes of the file`,
    `${stamped ? `${stamped.ja}の版` : '以前の版'}（ファイルの先頭 ${revisionEnd} バイト）と見比べてください`,
  );
}

/** Many signatures have a picture, but a document time-stamp needs none (ISO 32000-2 §12.8.5), and nobody answers for that of a bare field. */
const pictures = [
  warning(
    'visibleStamp',
    'a later time-stamp draws on a page, and may cover text',
    '後のタイムスタンプがページに描画しており、本文を覆い隠している可能性があります',
  ),
  warning(
    'visibleField',
    'a later signature field holds no signature that could be checked, but can draw on a page and cover text',
    '後から追加された署名欄に、照合できる署名がありません。この署名欄の表示が本文を覆い隠している可能性があります',
  ),
];

function ofPictures(earlier: StampFinding | BareSignature, time: TaiNs | null): readonly DocumentWarning[] {
  const { later, revisionEnd = 0 } = earlier;
  if (later?.verdict !== 'visibleSignature') return [];
  return pictures
    .filter(({ code }) => later.additions.some((addition) => addition === code))
    .map(({ code, text }) => ({ code, text: joinClauses(text, versionToCompare(revisionEnd, time)) }));
}

export function warningsOfSignature(signature: BareSignature): readonly DocumentWarning[] {
  const { comparison, later, revisionEnd = 0 } = signature;
  if (comparison === 'differs') return [signatureMismatch];
  if (later?.verdict === 'changed') {
    const change = bilingual(
      `the document was changed after it was signed (${later.reason.en})`,
      `署名の後に文書が変更されています（${later.reason.ja}）`,
    );
    return [{ code: 'changedAfterSignature', text: joinClauses(change, versionToCompare(revisionEnd)) }];
  }
  const isCompared = comparison === 'matches' && later?.verdict !== 'cannotTell';
  return [...(isCompared ? [] : [notCompared]), ...ofPictures(signature, null)];
}

/** For a finding that does not fail its document. */
export function warningsOfFinding(finding: StampFinding): readonly DocumentWarning[] {
  const fault = faultOf(finding);
  return [
    ...(fault === null || fault.hidesNoEdit === true ? [] : [notCompared]),
    ...ofPictures(finding, isStamp(finding) ? finding.time : null),
  ];
}

/** The first of each kind. */
export const distinctWarnings = (warnings: readonly DocumentWarning[]): readonly DocumentWarning[] =>
  warnings.filter(({ code }, i) => warnings.findIndex((other) => other.code === code) === i);

/** The warnings of a ZIP file, from those of the files in it that have no line of their own. Each names the first such file. */
export function warningsOfContents(
  contents: readonly (readonly [file: string, warning: DocumentWarning])[],
): readonly DocumentWarning[] {
  const byCode = new Map<DocumentWarning['code'], (typeof contents)[number][]>();
  for (const entry of contents) addTo(byCode, entry[1].code, entry);
  return [...byCode.values()].flatMap((entries) =>
    entries.slice(0, 1).map(([file, { code, text }]) => {
      const name = bidiIsolate(file);
      const more = entries.length - 1;
      return warning(
        code,
        `${name}${more === 0 ? '' : ` and ${counted(more, 'other file')}`}: ${text.en}`,
        `${name}${more === 0 ? '' : ` ほか ${more} 個`}：${text.ja}`,
      );
    }),
  );
}
