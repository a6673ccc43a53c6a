/** Lists the topics, D1.1 to D1.14, that the accreditation criteria require a TAA policy (運用規程) to cover. */

import type { VariableName } from './terms.js';
import type { Language } from '#base/language.js';

export interface Item extends Readonly<Record<Language, string>> {
  readonly id: string;
  /** The variables that the item must use, because a typed number would become wrong when the cluster's policy changes. */
  readonly states: readonly VariableName[];
}

const item = (number: number, en: string, ja: string, ...states: readonly VariableName[]): Item => ({
  id: `D1.${number}`,
  en,
  ja,
  states,
});

export const items: readonly Item[] = [
  item(1, 'The operator', '事業者情報'),
  item(
    2,
    'Time source and greatest difference from UTC',
    '基準時刻源と UTC との最大時刻差',
    'source',
    'greatestDifference',
  ),
  item(3, 'Policy link to UTC(NICT)', 'UTC(NICT) とのポリシーリンク', 'policyOid'),
  item(4, 'Distribution policy', '配信ポリシー', 'limit', 'interval'),
  item(5, 'The service and the duties of the operator', 'サービス内容と事業者の義務'),
  item(6, 'Liability', '事業者の責任範囲'),
  item(7, 'Technical information', '技術情報'),
  item(8, 'Operating rules', '運用規定'),
  item(9, 'Retention of audit information', '時刻監査情報の保存期間', 'retention'),
  item(10, 'Terms of service', 'サービス約款'),
  item(11, 'Personal and confidential information', '個人情報・機密情報の取り扱い'),
  item(12, 'Suspension and termination', 'サービスの一時停止・終了', 'suspensionNotice', 'terminationNotice'),
  item(13, 'Trouble and disasters', '障害・災害時の対応'),
  item(14, 'Governing law', '準拠法'),
];
