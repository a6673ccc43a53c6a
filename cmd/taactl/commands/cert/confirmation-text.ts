/** Describes how the auditing node's own clock was checked against other clocks, for a reader who has only the time-audit certificate. */

import { bilingual, type Bilingual, type Line } from '#evidence/messages/text.js';
import { outageLine } from '#evidence/messages/certificate.js';
import type { TimeAuditStatement } from '#evidence/certificate/statement.js';
import { detail } from './moment-text.js';

export const confirmations: Readonly<Record<string, Bilingual>> = {
  reference: bilingual('a later sample of the reference', 'その後の基準時刻源のサンプルによる'),
  peers: bilingual('two later rounds among the nodes', 'その後 2 回のノード間の比較による'),
};

const peerMessages = {
  agree: bilingual(
    'a majority of the nodes agreed with the clock that measured',
    '測定に使った時計は、過半数のノードと一致しました',
  ),
  disagree: bilingual(
    'the other nodes disagreed with the clock that measured',
    '測定に使った時計は、ほかのノードと一致しませんでした',
  ),
  unknown: bilingual(
    'too few other nodes answered to confirm the clock that measured',
    '応答したノードが少なく、測定に使った時計と比較できませんでした',
  ),
} as const;

const monitorMessages = {
  unmonitored: bilingual('no monitor source was heard', '応答はありませんでした'),
  none: bilingual('no monitor source contradicted the reference', '基準時刻源との矛盾はありませんでした'),
  suspected: bilingual('a monitor source found the reference wrong', '1 つが基準時刻源の誤りを示しました'),
  confirmed: bilingual('the monitor sources found the reference wrong', '複数が基準時刻源の誤りを示しました'),
} as const;

const confirmedBy = bilingual('clock confirmed by', '時計の確認');

export function confirmationLines({ clock, confirmation, outage }: TimeAuditStatement): readonly Line[] {
  if (confirmation === null) return [detail(confirmedBy, bilingual('not stated', '記載なし'))];
  const { by, peers, anomaly } = confirmation;
  return [
    detail(confirmedBy, confirmations[by] ?? by),
    detail(bilingual('other nodes', 'ほかのノード'), peerMessages[peers]),
    detail(
      bilingual('monitors', '監視用時刻源'),
      monitorMessages[clock.unmonitored ? 'unmonitored' : anomaly],
    ),
    ...(outage === undefined ? [] : [outageLine(outage)]),
  ];
}
