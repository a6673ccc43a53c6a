/**
 * Summarises each drill for the accreditation dossier, in English or Japanese. A drill's own written report is English, and its hash is on
 * record, so that report cannot be translated. So the summary takes the outcome from the drill's register entry, and adds a fixed text that
 * says what any passed drill of that kind has shown.
 */

import type { Language, Bilingual } from '#base/language.js';
import { isDrill, type DrillKind } from '#state-machine/register/drills.js';
import { entryKinds } from '#state-machine/register/kinds.js';
import { attemptsIn, type Attempt } from '../checks/drills.js';
import { lastStepOf, type EntryHistory } from '../entry-history.js';
import { dateOf } from '../finding.js';
import type { Table } from '../table.js';
import { commas, entryAnchor, partHeading, recordLink, tableHtml, textHtml } from './html.js';

const passes: Readonly<Record<DrillKind, Bilingual>> = {
  'drill-stop': {
    en: 'A TSA was ordered to stop, and signed that it had stopped. After its release, it passed a time audit again.',
    ja: 'TSA に停止を指示し、署名付きの確認応答を受領しました。停止の解除後、同 TSA が再び時刻監査に合格することを確認しました。',
  },
  'drill-site-loss': {
    en: 'The site was cut off, and the other sites measured and certified a TSA without it. The site then returned, and caught up with the log.',
    ja: '対象の拠点を切り離し、残る拠点だけで時刻監査と時刻差証明書の発行を継続できることを確認しました。その後、同拠点を復帰させ、記録の同期が完了することを確認しました。',
  },
  'drill-restore': {
    en: 'A backup was restored into a temporary directory. Its records verified, and the running log continues them. The protocol says whether the copies of the keys were tried.',
    ja: 'バックアップを一時領域に復元し、記録に破損や改ざんがないこと、運用中の監査ログと整合することを確認しました。鍵の複製を試験したかどうかは、実施ログに記載しています。',
  },
  'drill-leap-second': {
    en: 'A temporary laboratory was taken through a leap second, and its log verified afterwards. The cluster in service took no part.',
    ja: '一時的な実験環境でうるう秒を発生させ、正しく処理されること、その監査ログが検証に合格することを確認しました。運用中のシステムは使用していません。',
  },
};

const messages = {
  en: {
    introduction: "Each attempt has a protocol, which is among its entry's documents in part 5.",
    none: 'No drill is in the register.',
    head: ['Date', 'Drill', 'Result', 'Summary'],
    entry: 'entry',
    by: 'Held by: ',
    targets: 'With: ',
    outcomes: { passed: 'passed', failed: 'FAILED', begun: 'no result', notRun: 'not run' },
    failed: 'The drill did not pass. The last line of its protocol gives the cause.',
    begun: 'The drill was begun, and no result is on record.',
    notRun: 'The entry was made by hand. The software has no record that it ran this drill.',
    withdrawn: 'The entry was later closed as mistaken or replaced, so this pass does not count.',
  },
  ja: {
    introduction: '各回の実施ログ（英文）は、第 5 章の該当する項目に添付しています。',
    none: '台帳に登録された訓練はありません。',
    head: ['実施日', '訓練', '結果', '概要'],
    entry: '台帳',
    by: '実施者：',
    targets: '対象：',
    outcomes: { passed: '合格', failed: '不合格', begun: '結果なし', notRun: '記録なし' },
    failed: '合格の条件を満たしませんでした。原因は実施ログの最終行に記載しています。',
    begun: '訓練を開始しましたが、結果は記録されていません。',
    notRun: '手入力で登録された項目です。システムによる実施の記録はありません。',
    withdrawn: 'この項目は後に誤登録または差し替えとして終了したため、合格には数えません。',
  },
} as const;

/** The beginning of a drill needs a line only while nothing follows it. The register lists every step. */
const shownAttempts = (history: EntryHistory): readonly Attempt[] =>
  attemptsIn(history).filter(({ outcome }, place, all) => outcome !== 'begun' || place === all.length - 1);

function summaryOf(kind: DrillKind, history: EntryHistory, attempt: Attempt, language: Language): string {
  const say = messages[language];
  if (attempt.outcome !== 'passed') return say[attempt.outcome];
  const isWithdrawn = (lastStepOf(history).closing?.outcome ?? 'done') !== 'done';
  return isWithdrawn ? say.withdrawn : passes[kind][language];
}

/** The sites, or the subscriber and the TSA, that the entry named when `leaf` was written. A repeated stop drill may use another TSA. */
function targetsAt({ steps }: EntryHistory, leaf: number): readonly string[] {
  const earlier = steps.filter((step) => step.leaf <= leaf).map(({ fields }) => fields);
  const sites = earlier.findLast((fields) => fields.sites !== undefined)?.sites ?? [];
  const subscribers = earlier.findLast((fields) => fields.subscribers !== undefined)?.subscribers ?? [];
  return [...sites, ...subscribers];
}

function linesOf(history: EntryHistory, language: Language): readonly (readonly string[])[] {
  const { kind, number } = history;
  if (!isDrill(kind)) return [];
  const say = messages[language];
  const entry = `<a href="#${entryAnchor(number)}">${say.entry} ${number}</a>`;
  const name = `${entryKinds[kind][language]}<br><small>${entry}</small>`;
  const attempts = shownAttempts(history);
  if (attempts.length === 0) return [['', name, say.outcomes.notRun, say.notRun]];
  return attempts.map((attempt) => {
    const { outcome, step } = attempt;
    const [holder = ''] = step.signers;
    const targets = targetsAt(history, step.leaf).map(textHtml).join(commas[language]);
    const details = [say.by + textHtml(holder), ...(targets === '' ? [] : [say.targets + targets])];
    return [
      recordLink(step.leaf, dateOf(step.time)),
      name,
      outcome === 'failed' ? `<b class="red">${say.outcomes.failed}</b>` : say.outcomes[outcome],
      `${summaryOf(kind, history, attempt, language)}<br><small>${details.join(' · ')}</small>`,
    ];
  });
}

export function drillsHtml({ scene: { facts, histories } }: Table, language: Language): string {
  const say = messages[language];
  const lines = facts.entries
    .flatMap(({ number }) => histories.get(number) ?? [])
    .flatMap((history) => linesOf(history, language));
  const body =
    lines.length === 0
      ? [`<p>${say.none}</p>`]
      : [`<p>${say.introduction}</p>`, tableHtml('drills', say.head, lines)];
  return [partHeading('drills', language), ...body].join('\n');
}
