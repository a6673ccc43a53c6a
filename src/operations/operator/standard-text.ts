/** Describes the state of a node's frequency standard in words, for `taactl clock` and `taactl doctor`. */

import { formatRoughly } from '#base/time/duration-text.js';
import type { Clock } from '../cluster-client/messages.js';

type FrequencyStandard = NonNullable<Clock['standard']>;

const states: Readonly<Record<string, string>> = {
  ready: 'is ready',
  carrying: 'carries the clock',
  silent: 'does not answer',
  unexpected: 'carries nothing, because it does not answer with the declared stratum and refid',
  unmeasured: 'has not been measured against the reference yet',
  unconfirmed:
    'may have stepped, or was not observed for a while, and waits for the reference or another voter to confirm it',
  notEnabled: 'carries nothing until the cluster is upgraded to state machine version 10',
};

const japaneseStates: Readonly<Record<string, string>> = {
  ready: '使用できます',
  carrying: '現在、時刻の維持に使われています',
  silent: '応答しません',
  unexpected: 'stratum または refid が申告と異なるため、使用できません',
  unmeasured: 'まだ基準時刻源との比較が済んでいません',
  unconfirmed: '時刻が飛んだか、観測が途切れたため、基準時刻源またはほかの投票ノードによる確認を待っています',
  notEnabled: '状態機械をバージョン 10 に上げるまで使用できません',
};

/** Only the state. `taactl clock` shows the identity and the rate. */
export const describeStandardInJapanese = ({ name, state }: FrequencyStandard): string =>
  `周波数標準器 ${name} は、${japaneseStates[state] ?? state}`;

export function describeStandard({
  name,
  state,
  declaredPpb,
  assumedPpb,
  observedNs,
  stratum,
  refid,
  identityDeclared,
}: FrequencyStandard): string {
  const identity =
    refid === '' ? '' : ` (stratum ${stratum}, refid ${refid}${identityDeclared ? '' : ', not declared'})`;
  const said = `the frequency standard ${name}${identity} ${states[state] ?? state}`;
  if (assumedPpb === 0n) return said;
  const rate =
    assumedPpb === declaredPpb
      ? `the declared ${declaredPpb} ppb`
      : `${assumedPpb} ppb (${declaredPpb} declared)`;
  return `${said}; ${formatRoughly(observedNs)} of observation prove ${rate}`;
}
