/** The one-sentence summary of the cluster's health at the top of `taactl status`, `taactl doctor` and the console. The browser loads this file too. */

import type { Language } from '#base/language.js';

const en = {
  noAnswer: 'The state of the service is not known: no node answers from here.',
  minority: 'From here, the service seems down: only a minority of the nodes answers.',
  noMajority: 'The service is down: the nodes have no leader, and certify nothing.',
  closed: 'The service has ended: the cluster is closed.',
  noTime: 'No certificates: no node that answers from here can vouch for the time.',
  interrupted: 'The service is interrupted by order.',
  notServed: 'The TSAs are not served: most of them have lost their leases, and may not issue.',
  impaired: 'The service is impaired: no node that answers from here is ready to certify.',
  partlySeen: 'The service runs, but only a minority of the nodes answers from here.',
  holdover: 'The service runs for a limited time: no clock is synchronised to its reference.',
  fragile: 'The service runs, but cannot lose another site.',
  attention: 'The service runs, but something needs attention.',
  tsas: 'The service runs, but not every TSA is in order.',
  unchecked: 'The service runs, but not everything could be checked.',
  fragileByDesign: 'The service runs, but the loss of one site could stop it.',
  well: 'The service runs, and survives the loss of any one site.',
};

export type ServiceVerdict = keyof typeof en;

const ja: typeof en = {
  noAnswer: 'サービスの状態は不明です。この端末には、どのノードも応答しません。',
  minority: 'この端末からは、サービスが停止しているように見えます。応答するノードが過半数に達しません。',
  noMajority: 'サービスは停止しています。リーダーがいないため、証明書を発行できません。',
  closed: 'サービスは終了しました。クラスタは閉鎖されています。',
  noTime: '証明書を発行できません。この端末に応答するノードは、いずれも時刻を保証できません。',
  interrupted: '指示により、サービスを一時停止しています。',
  notServed: 'TSA にサービスが届いていません。大半の TSA がリースを失い、発行できません。',
  impaired: 'サービスに障害があります。この端末に応答するノードは、いずれも証明書を発行できません。',
  partlySeen: 'サービスは稼働中ですが、この端末に応答するノードは過半数に達しません。',
  holdover:
    'サービスは稼働中ですが、継続できる時間に限りがあります。基準時刻源に同期している時計がありません。',
  fragile: 'サービスは稼働中ですが、あと 1 拠点を失うと停止します。',
  attention: 'サービスは稼働中ですが、対応が必要な項目があります。',
  tsas: 'サービスは稼働中ですが、対応が必要な TSA があります。',
  unchecked: 'サービスは稼働中ですが、確認できなかった項目があります。',
  fragileByDesign: 'サービスは稼働中ですが、1 拠点を失うだけで停止することがある構成です。',
  well: 'サービスは稼働中で、どの拠点を 1 つ失っても継続できます。',
};

export const verdictTexts = { en, ja };

/** Precedes a verdict that says that the service runs, while every TSA is stopped, shut down or otherwise without a lease. */
export const idleTexts = {
  en: 'No TSA that needs a lease may issue now. ',
  ja: '現在、リースが必要な TSA は、いずれも発行できません。',
};

/** The first line of `taactl status` and `taactl doctor`. */
export const verdictLine = (
  { verdict, isIdle }: { verdict: ServiceVerdict; isIdle: boolean },
  language: Language,
): string => (isIdle ? idleTexts[language] : '') + verdictTexts[language][verdict];
