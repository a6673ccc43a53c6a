/** Builds the reason codes with which an answer names a doubt, or a contradiction between two doubts files. */

import type { LeapTable } from '#base/time/leap-table.js';
import { amendmentKindOf, type Doubt } from '../doubts/doubt.js';
import { isLost, type Contradiction } from '../doubts/histories.js';
import type { Reason } from '../reasons/reason.js';

const codesByCause = {
  deviceKey: 'DEVICE_KEY_STOLEN',
  unitKey: 'TSA_KEY_STOLEN',
  nodeKey: 'NODE_KEY_STOLEN',
  clockFault: 'NODE_CLOCK_FAULTY',
  wrongTime: 'TSA_CLOCK_WRONG',
  recovery: 'RECORDS_LOST',
} as const;

export const doubtReasons = (doubt: Doubt, leapTable: LeapTable): readonly Reason[] => [
  ...causeOfDoubt(doubt, leapTable),
  ...(isLost(doubt) ? [{ code: 'DOUBT_OF_EARLIER_LIST', file: doubt.keptIn } as const] : []),
];

/** What caused the doubt and which period it covers, and whether people have yet to decide about it. */
function causeOfDoubt(doubt: Doubt, leapTable: LeapTable): readonly Reason[] {
  const { cause, node, reported, since, until, proposed, amendment } = doubt;
  const values = { node, reported, since, until, leapTable };
  if (proposed === true) {
    const isAboutClock = cause === 'wrongTime' || cause === 'clockFault';
    const code = isAboutClock ? 'CLOCK_QUESTIONED' : codesByCause[cause];
    return [{ code, ...values }, { code: 'DOUBT_AWAITS_DECISION' }];
  }
  // People may also have confirmed the report of a wrong signer, which showed no clock to be wrong.
  const isConfirmed = cause === 'wrongTime' && amendment !== null && amendmentKindOf(doubt) === 'confirmed';
  return [{ code: isConfirmed ? 'TOKENS_QUESTIONED' : codesByCause[cause], ...values }];
}

/** Every answer names a contradiction, also a Yes. */
export const contradictionReasons = (contradiction: Contradiction | undefined): readonly Reason[] =>
  contradiction === undefined ? [] : [{ code: 'DOUBTS_CONTRADICT', contradiction }];
