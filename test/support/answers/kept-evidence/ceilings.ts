/**
 * Holds the rules that say which tokens may get a different answer from a closed TAA's final export than from the running cluster. Each
 * rule follows from how the export is made, and reads only the facts of the simulation. The number of tokens that meet a rule is the upper
 * limit for the number of differing answers.
 */

import { MS } from '../../simulation/units.js';
import { widened, type Facts, type Token } from '../oracle/facts.js';
import { Prohibitions, type Prohibition } from '../oracle/prohibitions.js';

export const differences = {
  unregistered: 'tokens of unregistered or expired units with Not shown or In doubt in place of No',
  byStatement: 'right tokens with a Yes from their statement alone',
  beforeReview: 'tokens with Provisional in place of Not shown before a review',
} as const;
export type Difference = keyof typeof differences;

/** A certificate is noted up to this long after its measurement. */
const CERTIFIED_WITHIN = 200 * MS;

const isOfUnit = (prohibition: Prohibition): boolean =>
  prohibition === 'unregistered' || prohibition === 'expired';

export function possibleDifferences({ events }: Facts, token: Token): readonly Difference[] {
  const prohibitions = new Prohibitions(events, true);
  const { device } = token.host;
  const moment = widened(token.claimed, CERTIFIED_WITHIN);
  const holders = [moment.from, moment.to].flatMap((at) => prohibitions.holdersOf(token.unit, at));
  const hasOtherHolder = holders.some((holder) => holder !== device);
  const recoveredAt = events.find(({ kind }) => kind === 'held')?.at;
  const rules: Record<Difference, boolean> = {
    // A list does not name the signers of its tokens, so it gets a gap proof only if it touches a gap of the device. A device that may not
    // issue at all has such a gap. The No is thus lost only if the unit alone was at fault, or if another device answers for that unit.
    unregistered:
      prohibitions.atSomeTime(moment, device, token).some(isOfUnit) &&
      (hasOtherHolder || prohibitions.throughout(token.claimed, device, token).every(isOfUnit)),
    // A statement asks the verifier about the same audits as a bracket does. But it asks about all devices with the key, while the bracket
    // of a recorded token asks about its own device. So the two differ only if another device had the key.
    byStatement: hasOtherHolder,
    // Only a recovery between a token and the next audit makes its bracket say Not shown. That leaves the tokens after the last audit that
    // the backup has kept.
    beforeReview:
      recoveredAt !== undefined &&
      moment.from < recoveredAt &&
      !events.some(({ kind }) => kind === 'holdReleased') &&
      !events.some(
        (fact) =>
          fact.kind === 'certified' &&
          fact.device === device &&
          fact.lostAt === undefined &&
          moment.to < fact.at &&
          fact.at < recoveredAt,
      ),
  };
  return (Object.keys(rules) as Difference[]).filter((difference) => rules[difference]);
}
