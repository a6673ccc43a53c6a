/** Describes the circumstances of an audit certificate in English and Japanese: its time source, an outage of that source, and recoveries. */

import { MINUTE, NS_PER_S } from '#base/time/types.js';
import { bidiIsolate, bilingual, type Bilingual, type Line } from './text.js';
import type { RecoveredBoundary } from '../members/membership-chain.js';
import type { StatedOutage } from '../certificate/outage.js';
import type { TimeAuditStatement } from '../certificate/statement.js';

/** The name that a laboratory's policy gives its time source. */
const LABORATORY_SOURCE = 'laboratory, not UTC(NICT)';

/** A source's name is the TAA's own text, so only the name that this software chooses has a translation. */
export const sourceName = ({ name }: Pick<TimeAuditStatement['source'], 'name'>): Bilingual =>
  bilingual(name, name === LABORATORY_SOURCE ? '実験環境（UTC(NICT) ではありません）' : name);

export const recoveryLine = ({ node, reason, orderedBy, allowedBy }: RecoveredBoundary): Line => ({
  label: bilingual('Recovery', '復旧'),
  tone: 'doubt',
  text: bilingual(
    `Before this, most nodes were lost and ${node} went on alone: ${bidiIsolate(reason)}. ${orderedBy} ordered it, with the keys of ${allowedBy.join(', ')}. What only the lost nodes held is not in this log.`,
    `これより前に過半数のノードが失われ、${node} が単独で継続しました（${bidiIsolate(reason)}）。${orderedBy} が ${allowedBy.join(', ')} の鍵とともに指示したものです。失われたノードだけが持っていた記録は、このログにありません。`,
  ),
});

export function outageLine({ age, standardPpb }: StatedOutage): Line {
  const silence = lengthOfSilence(age);
  const carrier =
    standardPpb === undefined
      ? bilingual('the oscillator of the host', 'ホストの発振器')
      : bilingual(
          `a frequency standard within ${standardPpb} ppb`,
          `誤差 ${standardPpb} ppb 以内の周波数標準器`,
        );
  return {
    field: 'reference',
    label: bilingual('Reference outage', '基準時刻源の途絶'),
    text: bilingual(
      `silent for ${silence.en}; ${carrier.en} carried the clock, and the interval allows for that`,
      `${silence.ja}にわたり途絶していたため、${carrier.ja}で時刻を維持しました。その誤差は時刻差の区間に含まれています`,
    ),
  };
}

/** Rounded down to minutes, and given in hours or days if it is a whole number of them. */
function lengthOfSilence(age: bigint): Bilingual {
  const minutes = age / MINUTE;
  const hours = minutes / 60n;
  if (minutes === 0n) return bilingual(`${age / NS_PER_S} s`, `${age / NS_PER_S} 秒間`);
  if (minutes % 60n !== 0n) return bilingual(`${minutes} m`, `${minutes} 分間`);
  if (hours % 24n !== 0n) return bilingual(`${hours} h`, `${hours} 時間`);
  return bilingual(`${hours / 24n} d`, `${hours / 24n} 日間`);
}
