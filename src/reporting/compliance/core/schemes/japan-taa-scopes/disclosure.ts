/** For each Japanese accreditation criterion on disclosure, a text that says what the software checks, and what the examiner must judge. */

import type { Scopes } from '../../scheme.js';
import type { Bilingual } from '#base/language.js';

const policyItem: Bilingual = {
  en: 'The registered TAA policy has this item filled in, and the values that it takes from the system are those in force.',
  ja: '運用規程における本項目の記載の有無、記載した設定値と現行の設定との一致',
};

const subscriberPaper: Bilingual = {
  en: 'The information for subscribers is registered, and each subscriber has a person who can fetch it.',
  ja: '加入者向け説明資料の登録、各加入者の閲覧担当者の登録',
};

export const disclosureScopes: Scopes = {
  'D1 H': {
    checked: {
      en: 'The registered TAA policy has all 14 items, and a node fetched that very version from a public address within two days.',
      ja: '運用規程の全 14 項目の記載、登録された版が公開アドレスから取得できること（直近 2 日以内）',
    },
    left: {
      en: 'The contents of the TAA policy, and whether its page is available at all times.',
      ja: '運用規程の記載内容、公開ページを常時参照できること',
    },
  },
  'D1.1': {
    checked: policyItem,
    left: {
      en: "Whether the operator's name, address and contacts are stated and right.",
      ja: '事業者名、住所、問い合わせ窓口の記載の正確さ',
    },
  },
  'D1.2': {
    checked: {
      en: 'The TAA policy states the source and the greatest difference in force. The source has an OID and is tied to UTC(NICT), and the clocks stop beyond that difference.',
      ja: '運用規程に記載した基準時刻源・最大時刻差と現行の設定との一致、基準時刻源の OID の設定と UTC(NICT) との関係、最大時刻差を超えた場合の自動停止の設定',
    },
    left: {
      en: 'Whether the OID identifies that source, and whether operation can keep the stated difference.',
      ja: 'OID が当該基準時刻源を特定するものであること、記載した最大時刻差を運用上確保できること',
    },
  },
  'D1.3': {
    checked: {
      en: 'The TAA policy has this item filled in. The source has an OID, and is tied to UTC(NICT).',
      ja: '運用規程に本項目の記載があること、基準時刻源の OID の設定と UTC(NICT) との関係',
    },
    left: {
      en: "Whether the stated OID or URL really leads to NICT's policy.",
      ja: '記載した OID や URL が NICT のポリシーを正しく指していること',
    },
  },
  'D1.4': {
    checked: policyItem,
    left: {
      en: 'Whether the text states how time is distributed to TSAs.',
      ja: 'TSA への配信ポリシーの記載内容',
    },
  },
  'D1.5': {
    checked: policyItem,
    left: {
      en: "Whether the text states the service and the operator's duties.",
      ja: 'サービス内容と事業者の義務の記載内容',
    },
  },
  'D1.6': {
    checked: {
      en: 'The TAA policy has this item filled in, and the paper on liability and disclaimers is registered.',
      ja: '運用規程に本項目の記載があること、賠償責任・免責事項に関する文書の登録',
    },
    left: {
      en: 'Whether the text states the scope of liability and the disclaimers.',
      ja: '賠償責任の範囲と免責事項の記載内容',
    },
  },
  'D1.7': {
    checked: policyItem,
    left: {
      en: 'Whether the text lets a reader judge the safety and reliability of the service.',
      ja: '業務の安全性と信頼性を判断するのに十分な技術情報であること',
    },
  },
  'D1.8': {
    checked: policyItem,
    left: {
      en: 'Whether the stated rules of operation are those that the operator follows.',
      ja: '記載した運用規定と実際の運用との一致',
    },
  },
  'D1.9': {
    checked: policyItem,
    left: {
      en: 'Whether the text states how long the information on time audits is kept.',
      ja: '時刻監査情報の保存期間の記載内容',
    },
  },
  'D1.10': {
    checked: {
      en: 'The TAA policy has this item filled in, and the terms of service are registered.',
      ja: '運用規程に本項目の記載があること、サービス約款の登録',
    },
    left: {
      en: 'The contents of the terms, and of any cautions for their use.',
      ja: 'サービス約款と利用上の注意事項の記載内容',
    },
  },
  'D1.11': {
    checked: policyItem,
    left: {
      en: 'Whether the text covers how information is obtained, managed, kept, destroyed and disclosed.',
      ja: '情報の取得、管理、保存期間、廃棄、開示に関する記載内容',
    },
  },
  'D1.12': {
    checked: policyItem,
    left: {
      en: 'Whether the text states what the operator does, and how subscribers are told, at a suspension and at the end.',
      ja: '一時停止・終了時の対応と加入者への通知に関する記載内容',
    },
  },
  'D1.13': {
    checked: policyItem,
    left: {
      en: 'Whether the text states what the operator does, and how subscribers are told, after trouble or a disaster.',
      ja: 'トラブル・災害時の対応と加入者への通知に関する記載内容',
    },
  },
  'D1.14': {
    checked: policyItem,
    left: {
      en: 'Whether the text names Japanese law as governing.',
      ja: '日本国内の法令に基づき解釈される旨が明記されていること',
    },
  },
  'D2 H': {
    checked: {
      en: 'Each subscriber has a registered person who can fetch the disclosed information.',
      ja: '各加入者について、開示情報を閲覧できる担当者の登録',
    },
    left: {
      en: 'How parties connected with a subscriber get this information.',
      ja: '加入者の関係者に対する情報開示の方法',
    },
  },
  'D2.1': {
    checked: subscriberPaper,
    left: {
      en: 'Whether that information names whom to ask, and whether they answer.',
      ja: '問い合わせ窓口の記載と、窓口の実際の対応',
    },
  },
  'D2.2': {
    checked: {
      en: "Each TAA clock's difference from its reference is measured, that reference is tied to UTC(NICT), and each subscriber has a person who can fetch the data.",
      ja: '各 TAA 時計と基準時刻源との時刻差の実測、基準時刻源と UTC(NICT) との関係、各加入者の閲覧担当者の登録',
    },
    left: {
      en: 'Whether the information for subscribers explains how to get these data.',
      ja: '実測データの入手方法が加入者向け説明資料に示されていること',
    },
  },
  'D2.3': {
    checked: {
      en: 'Audit certificates are being issued, no doubt is undecided, and each subscriber has a person who can fetch its audits.',
      ja: '時刻差証明書の発行実績、未処理の疑義の有無、各加入者の閲覧担当者の登録',
    },
    left: {
      en: 'Whether the information for subscribers explains how to get their audits.',
      ja: '時刻監査情報の入手方法が加入者向け説明資料に示されていること',
    },
  },
  'D2.4': {
    checked: subscriberPaper,
    left: {
      en: 'Whether that information states the cautions that the TAA policy lacks.',
      ja: '運用規程に記載のない注意事項の有無と記載内容',
    },
  },
  'D2.5': {
    checked: subscriberPaper,
    left: {
      en: "Whether that information or the web site explains how to request one's personal data.",
      ja: '個人情報の開示請求手続き等の記載内容（説明資料または Web サイト）',
    },
  },
  'D2.6': {
    checked: {
      en: 'The management information is registered, and each subscriber has a person who can fetch it.',
      ja: '経営情報の登録、各加入者の閲覧担当者の登録',
    },
    left: {
      en: "Whether that information lets subscribers judge the operator's stability.",
      ja: '経営の安定性を判断するのに十分な情報であること',
    },
  },
  'D3 H': {
    checked: {
      en: 'Each subscriber has a contact, and every notice of the last year has reached one. Any recovery was announced.',
      ja: '各加入者の連絡先の登録、過去 1 年間の通知の到達状況、記録からの復旧があった場合の周知',
    },
    left: {
      en: 'Whether a notice was given whenever one was needed, and promptly.',
      ja: '必要な通知が漏れなく速やかに行われたこと',
    },
  },
  'D3.1': {
    checked: {
      en: 'The software refuses a planned suspension or end without its period of notice. No notice to a subscriber is outstanding.',
      ja: '事前通知期間を満たさない一時停止・終了を受け付けない設定、加入者への通知の到達状況',
    },
    left: { en: 'The wording of the notices.', ja: '通知文書の記載内容' },
  },
  'D3.2': {
    checked: {
      en: 'No notice to a subscriber is outstanding, no incident is open, and any recovery was announced.',
      ja: '加入者への通知の到達状況、障害の対応状況、記録からの復旧があった場合の周知',
    },
    left: {
      en: 'Whether every trouble was registered, and whether its notice was prompt and gave the outlook for recovery.',
      ja: '障害が漏れなく登録されたこと、通知が速やかで復旧の見通しを含んでいたこと',
    },
  },
  'D3.3': {
    checked: {
      en: 'The TAA policy is registered, so each new version causes a notice. No notice to a subscriber is outstanding.',
      ja: '運用規程の登録（改訂のたびに自動で通知）、加入者への通知の到達状況',
    },
    left: {
      en: 'Whether the notices explain the change, and how changes to other disclosed information are announced.',
      ja: '通知に変更内容が示されていること、運用規程以外の開示情報を変更した際の連絡',
    },
  },
};
