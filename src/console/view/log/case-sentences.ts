/**
 * Holds the Log page's sentences for record types that cover several cases, such as a key that was added, suspended or restored. One field of
 * the record selects the sentence for its case.
 */

import type { Bilingual } from '../language.js';
import type { LogRecord } from './api.js';

interface Cases {
  readonly field: string;
  /** By the value of that field. */
  readonly sentences: Readonly<Record<string, readonly [en: string, ja: string]>>;
}

const casesByType: Readonly<Record<string, Cases>> = {
  credential: {
    field: 'change',
    sentences: {
      added: ['A key of a TSA was added.', 'TSA の鍵が追加されました。'],
      suspended: ['A key of a TSA was suspended.', 'TSA の鍵が一時停止されました。'],
      restored: ['A key of a TSA was restored.', 'TSA の鍵の一時停止が解除されました。'],
      compromised: ['A key of a TSA was reported as compromised.', 'TSA の鍵の危殆化が報告されました。'],
    },
  },
  coverageChoice: {
    field: 'choice',
    sentences: {
      public: ['Public evidence was switched on.', 'TSA の保証期間を公開する設定になりました。'],
      private: ['Public evidence was switched off.', 'TSA の保証期間を公開しない設定になりました。'],
    },
  },
  listPublication: {
    field: 'choice',
    sentences: {
      public: ['The publication of token lists was allowed.', 'トークンの一覧を公開する設定になりました。'],
      private: ['The publication of token lists was ended.', 'トークンの一覧を公開しない設定になりました。'],
    },
  },
  person: {
    field: 'act',
    sentences: {
      registered: ['A person was appointed.', '担当者が任命されました。'],
      suspended: ['A person was suspended.', '担当者の権限が停止されました。'],
      restored: ['A suspended person was restored.', '停止されていた担当者が復帰しました。'],
      rotated: ['A person got a new key.', '担当者の鍵が交換されました。'],
    },
  },
  orderVote: {
    field: 'vote',
    sentences: {
      approved: ['A waiting order was approved.', '承認待ちの指示が承認されました。'],
      rejected: ['A waiting order was rejected.', '承認待ちの指示が却下されました。'],
      withdrawn: ['A waiting order was withdrawn.', '承認待ちの指示が取り下げられました。'],
    },
  },
  interruption: {
    field: 'change',
    sentences: {
      began: ['An interruption of the service began.', 'サービスの一時停止または終了が発効しました。'],
      ended: ['An interruption of the service ended.', 'サービスの一時停止が終わりました。'],
    },
  },
  membershipOrder: {
    field: 'order',
    sentences: {
      addNode: ['A new member was ordered in.', 'ノードの追加が指示されました。'],
      removeNode: ['A member was ordered out.', 'ノードの削除が指示されました。'],
      replaceNode: ['The replacement of a member was ordered.', 'ノードの交換が指示されました。'],
      promoteNode: ['A standby was ordered to vote.', 'ノードの昇格が指示されました。'],
    },
  },
  tlsCertificate: {
    field: 'presented',
    sentences: {
      true: [
        'A TLS certificate for a registered key was first used.',
        '登録済みの鍵の TLS 証明書が初めて使われました。',
      ],
      false: [
        'A TLS certificate for a registered key was uploaded.',
        '登録済みの鍵の TLS 証明書がアップロードされました。',
      ],
    },
  },
  storageDamage: {
    field: 'phase',
    sentences: {
      found: [
        'A node found damage in its own ledger or documents.',
        'ノードが、自身の保存データの破損を検出しました。',
      ],
      repaired: [
        'A node has repaired all damage in its ledger and documents.',
        'ノードが、自身の保存データの修復を終えました。',
      ],
    },
  },
  leapCheck: {
    field: 'phase',
    sentences: {
      dailyCheck: [
        'A node made its daily check for a leap second.',
        'ノードが、うるう秒の日次点検を行いました。',
      ],
      preset: ['A node preset a leap second.', 'ノードが、うるう秒を設定しました。'],
      executed: ['A node executed a leap second.', 'ノードが、うるう秒を実施しました。'],
      doubtful: [
        'A midnight passed while a leap second was in doubt.',
        'うるう秒の有無が不確かなまま、UTC の日付が変わりました。',
      ],
    },
  },
};

/** The field `change` of the records about leap seconds. */
const leapChanges: Cases = {
  field: 'change',
  sentences: {
    '0': ['The record states no leap second.', '記録上、うるう秒はありません。'],
    '1': ['A second is inserted.', '1 秒を挿入します。'],
    '-1': ['A second is left out.', '1 秒を削除します。'],
  },
};

export interface CaseSentence {
  /** The field that the sentence has told. */
  readonly field: string;
  readonly says: Bilingual;
}

function sentenceFor({ field, sentences }: Cases, { fields }: LogRecord): CaseSentence | null {
  const found = Object.entries(sentences).find(([value]) => value === fields[field]);
  if (found === undefined) return null;
  const [, [en, ja]] = found;
  return { field, says: { en, ja } };
}

/** Null if the type has only one case, or the record has a case that this program does not know. */
export function caseOf(record: LogRecord): CaseSentence | null {
  const cases = Object.hasOwn(casesByType, record.type) ? casesByType[record.type] : undefined;
  return cases === undefined ? null : sentenceFor(cases, record);
}

/** Null unless the record is about a leap second. */
export const leapChangeOf = (record: LogRecord): CaseSentence | null =>
  ['leapCheck', 'leapEntry'].includes(record.type) ? sentenceFor(leapChanges, record) : null;
