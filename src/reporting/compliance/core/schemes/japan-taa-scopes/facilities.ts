/** For each Japanese accreditation criterion on facilities, a text that says what the software checks, and what the examiner must judge. */

import type { Scopes } from '../../scheme.js';
import type { Bilingual } from '#base/language.js';

const paperOfEachSite: Bilingual = {
  en: "Each site's paper is registered and in date, and somebody is responsible for it. The software does not read the paper.",
  ja: '各拠点の文書の登録、有効期限、責任者（文書の内容は確認していません）',
};

export const facilitiesScopes: Scopes = {
  'F1.1': {
    checked: paperOfEachSite,
    left: {
      en: 'Whether each building meets the earthquake rules of the Building Standards Act.',
      ja: '各建築物が地震に対する安全性について建築基準法等に適合していること',
    },
  },
  'F1.2': {
    checked: paperOfEachSite,
    left: {
      en: 'Whether the equipment is secured against toppling and falling parts.',
      ja: '設備の転倒や部品の脱落を防ぐ措置',
    },
  },
  F2: {
    checked: paperOfEachSite,
    left: {
      en: 'Whether each building is fire-resistant or semi-fire-resistant under the Building Standards Act.',
      ja: '各建築物が建築基準法上の耐火建築物または準耐火建築物であること',
    },
  },
  F3: {
    checked: paperOfEachSite,
    left: { en: 'Whether each building is protected from floods.', ja: '各建築物の水害防止措置' },
  },
  F4: {
    checked: paperOfEachSite,
    left: {
      en: 'Whether power continues through inspections, brief outages and disasters.',
      ja: '電源検査時、瞬停時、災害時に給電を継続できること',
    },
  },
  F5: {
    checked: paperOfEachSite,
    left: {
      en: 'Whether each building has automatic fire alarms and extinguishers.',
      ja: '自動火災報知機と消火装置の設置状況',
    },
  },
  F6: {
    checked: {
      en: "Each site's paper on temperature and humidity is registered, and its readings are at most 45 days old. The software does not read the values.",
      ja: '各拠点の温湿度管理に関する文書と、45 日以内の温湿度の記録の登録（測定値は確認していません）',
    },
    left: {
      en: 'Whether the readings stay within the range that the equipment needs.',
      ja: '温湿度が機器の性能を維持できる範囲に保たれていること',
    },
  },
  'F7.1': {
    checked: paperOfEachSite,
    left: {
      en: 'Whether all servers stand in a room or rack that only authorised people can unlock.',
      ja: 'すべてのサーバが、権限者のみ開錠できる別室またはラックに収容されていること',
    },
  },
  'F7.2': {
    checked: {
      en: "Each site's paper on entry control is registered, and its log of entries is at most 45 days old. The software does not read that log.",
      ja: '各拠点の入退室管理に関する文書と、45 日以内の入退室の記録の登録（記録の内容は確認していません）',
    },
    left: {
      en: 'Whether entries to the server rooms and the operation room are controlled.',
      ja: 'サーバ室とオペレーションルームの入退室管理の実態',
    },
  },
};
