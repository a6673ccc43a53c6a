/** Sums up a check below its table: the totals, the period, and the notes about its evidence. */

import { min } from '#base/time/arithmetic.js';
import { safeText } from '#base/safe-text.js';
import { isCovered, shownAnswer } from '#evidence/moment/rules/answer.js';
import {
  bilingual,
  counted,
  instant,
  joinSentences,
  laboratoryCaveat,
  type Bilingual,
} from '#evidence/messages/text.js';
import { closingSentences } from '#evidence/messages/details/closing.js';
import { contradictionWarning } from '#evidence/messages/details/contradiction.js';
import { explainRefusal } from '#evidence/messages/render.js';
import type { CheckRecord } from '../record.js';
import {
  countRow,
  collectMissingLists,
  needsReview,
  overallResult,
  shownResult,
  type DocumentResult,
  type Explained,
  type ShownTotals,
  type Totals,
} from '../rows.js';
import { isExpired, timeText, totalsAfter } from './table.js';

export function countAnswers(outcomes: readonly Explained[]): Totals {
  const totals: Totals = {};
  for (const outcome of outcomes) countRow(totals, outcome);
  return totals;
}

export function countShownAnswers(documents: readonly DocumentResult[]): ShownTotals {
  const totals: ShownTotals = {};
  for (const shown of documents.map(shownResult)) totals[shown] = (totals[shown] ?? 0) + 1;
  return totals;
}

export const hasSeveralTaas = ({ geneses }: CheckRecord): boolean => geneses.length > 1;

export const laboratoryLine = ({ geneses }: CheckRecord): Bilingual | null =>
  geneses.some(({ laboratory }) => laboratory) ? laboratoryCaveat : null;

export const byName = (a: { readonly file: string }, b: { readonly file: string }): number =>
  a.file < b.file ? -1 : Number(a.file > b.file);

export const documentCount = ({ documents }: CheckRecord): Bilingual =>
  bilingual(counted(documents.length, 'document'), `文書 ${documents.length} 件`);

/** A sentence with the date of the oldest evidence; null without evidence. */
export function knownOnLine({ documents }: CheckRecord): Bilingual | null {
  const dates = documents.flatMap(({ rows }) => rows.flatMap(({ knownAt }) => knownAt ?? []));
  if (dates.length === 0) return null;
  const { en, ja } = timeText(dates.reduce(min));
  return bilingual(`As known on ${en}.`, `${ja}時点の情報に基づきます。`);
}

export const withWarnings = ({ documents }: CheckRecord): readonly DocumentResult[] =>
  documents.filter(({ warnings }) => warnings.length > 0);

export function warningsLine(record: CheckRecord): Bilingual | null {
  const { length } = withWarnings(record);
  if (length === 0) return null;
  const edited = record.documents.filter(needsReview).length;
  return joinSentences(
    bilingual(
      `${counted(length, 'document')} ${length === 1 ? 'has' : 'have'} a warning.`,
      `警告のある文書は ${length} 件です。`,
    ),
    edited === 0
      ? null
      : bilingual(
          `${counted(edited, 'document')} ${edited === 1 ? 'shows' : 'show'} signs of an edit, and must be reviewed.`,
          `そのうち ${edited} 件には編集の形跡があり、目視での確認が必要です。`,
        ),
  );
}

export const remarksOnTotals = (record: CheckRecord): readonly (Bilingual | null)[] => [
  loneTokensLine(record),
  warningsLine(record),
  knownOnLine(record),
];

export const totalsLine = (record: CheckRecord): Bilingual =>
  joinSentences(
    totalsAfter(documentCount(record), countShownAnswers(record.documents)),
    ...remarksOnTotals(record),
  );

export const hiddenLine = ({ hidden }: CheckRecord): Bilingual | null =>
  hidden.documents === 0
    ? null
    : bilingual(
        `Outside the period, and not listed: ${counted(hidden.documents, 'document')} with ${counted(hidden.stamps, 'stamp')}.`,
        `期間外のため表示していない文書は ${hidden.documents} 件（タイムスタンプ ${hidden.stamps} 個）です。`,
      );

/** No sentence if there is no period. */
export function periodLines(record: CheckRecord): readonly Bilingual[] {
  const [first, end] = [record.from, record.until].map((time) => (time === null ? null : instant(time)));
  return [
    first && bilingual(`The period begins at ${first.en}.`, `対象期間は ${first.ja}からです。`),
    end && bilingual(`The period ends before ${end.en}.`, `対象期間は ${end.ja}の直前までです。`),
    hiddenLine(record),
  ].filter((line) => line != null);
}

const MAX_NAMES = 10;

export const abridged = (names: readonly string[]): string =>
  safeText(names.slice(0, MAX_NAMES).join(', ')) + (names.length > MAX_NAMES ? ', …' : '');

/** A TAA whose files are left out cannot object, so the reader must learn for which good documents it was not heard. */
function unheardLines(documents: readonly DocumentResult[]): readonly Bilingual[] {
  const unheard = documents
    .filter(({ answer }) => isCovered(answer))
    .flatMap(({ rows }) => {
      // No theft takes the yes from a token that is on record.
      const others = rows.flatMap(({ recordedAt, otherTaas }) => (recordedAt === null ? otherTaas : []));
      return [...new Set(others.filter(({ answer }) => answer === 'noEvidence').map(({ name }) => name))];
    });
  return [...new Set(unheard)].sort().map((name) => {
    const { length } = unheard.filter((one) => one === name);
    return bilingual(
      `There is no evidence from ${name} about ${counted(length, 'good document')}. If that TAA has ever served the same TSA, add its evidence, because it may know of a stolen key.`,
      `問題のない文書のうち ${length} 件について、${name} の証拠がありません。この TAA が同じ TSA の時刻監査を行ったことがある場合は、鍵の盗難が報告されている可能性があるため、その証拠も追加してください。`,
    );
  });
}

function closingLines(documents: readonly DocumentResult[]): readonly Bilingual[] {
  const closings = documents.flatMap(({ rows }) => rows.flatMap(({ closed }) => closed ?? []));
  return [...new Map(closings.map((closed) => [closed.at, closed])).values()].map(closingSentences);
}

export const contradictionLine = ({ documents }: CheckRecord): Bilingual | null =>
  documents.some(({ rows }) => rows.some(({ contradiction }) => contradiction !== null))
    ? joinSentences(bilingual('Warning:', '注意：'), contradictionWarning)
    : null;

/** People take the option for the roots of the documents' own TSA, and would otherwise read only that every Yes is gone. */
function outsideDateLines({ demandsOutsideDate, documents }: CheckRecord): readonly Bilingual[] {
  if (demandsOutsideDate !== true) return [];
  const demand = bilingual(
    "An outside date was demanded: a Yes needs an outside service's time-stamp on the token's record within two days.",
    '外部による日付の証明を要求しています。「はい」には、トークンの記録に対する 2 日以内の外部タイムスタンプが必要です。',
  );
  const rows = documents.flatMap((result) => result.rows);
  if (rows.some(({ outsideDate }) => outsideDate !== null)) return [demand];
  if (!rows.some(({ clock, device }) => clock === 'notShown' && device !== null)) return [demand];
  return [
    demand,
    bilingual(
      "No stamp has an outside date under the given roots. These must be the roots of the TAA's outside time-stamping services, not those of the TSA that stamped the documents. For an ordinary check, give no roots.",
      '指定されたルート証明書では、どのタイムスタンプにも外部による日付の証明がありません。指定するのは、文書にタイムスタンプを付与した TSA のものではなく、TAA が利用する外部のタイムスタンプサービスのルート証明書です。通常の検証では、ルート証明書は指定しません。',
    ),
  ];
}

/** Each token alone counts as No document, so the totals would hide that a doubt hits some of them. */
function loneTokensLine({ documents }: CheckRecord): Bilingual | null {
  const totals: ShownTotals = {};
  for (const { answer, clock, isConfirmed } of documents.flatMap(({ rows }) => rows)) {
    const shown = answer === 'contentMissing' ? shownAnswer(clock, isConfirmed) : null;
    if (shown !== null) totals[shown] = (totals[shown] ?? 0) + 1;
  }
  if (Object.keys(totals).length === 0) return null;
  return totalsAfter(
    bilingual('The clocks of the tokens without a document', '文書のないトークンの時計の判定'),
    totals,
  );
}

const mayHideRevocation = ({ warnings }: DocumentResult): boolean =>
  warnings.some(({ next }) => next !== undefined);

const isUnfetched = ({ reasonCodes }: DocumentResult): boolean =>
  reasonCodes.includes('EVIDENCE_NOT_FETCHED');

/**
 * For all documents together. A Yes is not the last word while the TAA's files, which may hold a doubt, could not be fetched, or while a
 * person has yet to look at a sign of an edit.
 */
export function sumUpCheck({ documents }: CheckRecord): ReturnType<typeof overallResult> {
  const result = overallResult(countAnswers(documents));
  const isOpen = documents.some((one) => isUnfetched(one) || needsReview(one) || mayHideRevocation(one));
  return result !== 'altered' && isOpen ? 'incomplete' : result;
}

export function unfetchedLine({ documents }: Pick<CheckRecord, 'documents'>): Bilingual | null {
  const count = documents.filter(isUnfetched).length;
  if (count === 0) return null;
  return bilingual(
    `The TAA's evidence for ${counted(count, 'document')} could not be fetched, and the cache has no recent copy. Check the address, and check again.`,
    `${count} 件の文書について、TAA の証拠を取得できず、キャッシュにも新しい写しがありません。アドレスを確認して、もう一度検証してください。`,
  );
}

/** Nobody is told to add a list that the server has just been asked for. */
function missingListLines({ documents, servedLists = [] }: CheckRecord): readonly Bilingual[] {
  const missing = collectMissingLists(documents.flatMap(({ rows }) => rows));
  const lines: Bilingual[] = [];
  for (const { address, absent } of servedLists) {
    const names = missing.filter((name) => absent.has(name));
    if (names.length === 0) continue;
    const statuses = [...new Set(names.map((name) => absent.get(name)))].join(', ');
    lines.push(
      bilingual(
        `The server ${address} has not given these lists (HTTP ${statuses}): ${abridged(names)}. A list is published within four days, if the TSA has agreed. For an older stamp, ask the TSA for a proof file, and tell the TAA.`,
        `サーバ ${address} から次の一覧を取得できませんでした（HTTP ${statuses}）：${abridged(names)}。TSA が同意していれば、一覧は 4 日以内に公開されます。それより古いタイムスタンプについては、TSA に証明ファイルを請求し、TAA にも連絡してください。`,
      ),
    );
  }
  const wasAsked = (name: string): boolean =>
    servedLists.some(({ absent, failed }) => absent.has(name) || failed.has(name));
  const others = abridged(missing.filter((name) => !wasAsked(name)));
  if (others !== '')
    lines.push(
      bilingual(
        `Lists not given: ${others}. If the TSA publishes them, they are beside its evidence file; otherwise ask it for a proof file.`,
        `指定されていない一覧：${others}。公開されていれば、証拠ファイルと同じ場所にあります。なければ、TSA に証明ファイルを請求してください。`,
      ),
    );
  return lines;
}

export function noteLines(record: CheckRecord): readonly Bilingual[] {
  const { documents, skipped, skippedFolders = [], checkedAt, refusedEvidence } = record;
  const { renamedEvidence = [], strayProofs = [] } = record;
  const expired = documents.filter((result) => isExpired(result, checkedAt)).length;
  return [
    contradictionLine(record) ?? false,
    record.demandsConfirmed === true &&
      bilingual(
        'Confirmed stamps were demanded: each document is dated by its earliest confirmed stamp, and gets no Yes without one.',
        '確認済みのタイムスタンプを要求しています。文書の日付は最も早い確認済みのタイムスタンプによるもので、それがない文書は「はい」になりません。',
      ),
    ...outsideDateLines(record),
    ...missingListLines(record),
    expired > 0 &&
      bilingual(
        `Warning: for ${counted(expired, 'document')}, the certificate of the newest stamp has expired. Other validators may refuse such a stamp.`,
        `注意：${expired} 件の文書で、最新のタイムスタンプの証明書が期限切れです。ほかの検証ツールでは無効とされることがあります。`,
      ),
    ...closingLines(documents),
    ...unheardLines(documents),
    ...[...refusedEvidence].map(([file, refusal]) => {
      const name = safeText(file);
      const { en, ja } = explainRefusal(refusal);
      return bilingual(
        `Warning: ${refusal.isPartlyUsed ? 'a part of ' : ''}${name} was not used as evidence: ${safeText(en)}.`,
        `注意：${name} ${refusal.isPartlyUsed ? 'の一部' : ''}は、証拠として使っていません。${safeText(ja)}。`,
      );
    }),
    renamedEvidence.length > 0 &&
      bilingual(
        `Used as evidence, and not checked as documents: ${abridged(renamedEvidence)}`,
        `次のファイルは、文書ではなく証拠として使いました：${abridged(renamedEvidence)}`,
      ),
    strayProofs.length > 0 &&
      bilingual(
        `Proof files for none of these stamps: ${abridged(strayProofs)}`,
        `どのタイムスタンプにも対応しない証明ファイル：${abridged(strayProofs)}`,
      ),
    skipped.length > 0 &&
      bilingual(
        `Skipped ${counted(skipped.length, 'file')}, since system files, requests and the like are not documents: ${abridged(skipped)}`,
        `文書ではない ${skipped.length} ファイル（システムファイル、タイムスタンプ要求など）は対象外としました：${abridged(skipped)}`,
      ),
    skippedFolders.length > 0 &&
      bilingual(
        `Skipped ${counted(skippedFolders.length, 'folder')}, since system folders and recycle bins are checked only if they are named: ${abridged(skippedFolders)}`,
        `システムフォルダやごみ箱など ${skippedFolders.length} フォルダは対象外としました。検証するには、そのフォルダを直接指定してください：${abridged(skippedFolders)}`,
      ),
  ].filter((line) => typeof line !== 'boolean');
}
