/**
 * Holds scenarios with confirmed tokens from just after the end of a month, when a leap second is possible. The evidence has no audit of the new
 * month. Two verifiers are tested with these scenarios.
 */

import { builtinLeapTable } from '#base/time/leap-table.js';
import { readInstant } from '#platform/files/written-instant.js';
import type { Answer } from '#verifier/index.js';
import { S } from '../../state-machine/cluster.js';
import { made } from './answer-stories.js';
import { RecordingScene } from './recording-stories.js';

/** In the seconds of a scene. */
const MIDNIGHT = Number((readInstant('2027-01-01', builtinLeapTable) - made.earliest) / S);
const LEASE_S = 180;

/** @param audit the only audit, in seconds after midnight */
function confirmedToken(
  leap: 'none' | 'announced',
  genTime: string,
  audit: { readonly at: number; readonly certifiedAfter?: bigint },
): RecordingScene {
  const scene = new RecordingScene().claiming(genTime);
  scene.tsa.leap = leap;
  scene.at(MIDNIGHT + audit.at).audit(0n, audit.certifiedAfter);
  scene.at(MIDNIGHT + 40).recordTokens([scene.token], 'confirmed');
  return scene.idle(3);
}

/** Each token has an accuracy of 2 s. */
const AT_SECOND_30 = '20270101000030Z';
const AT_SECOND_1 = '20270101000001Z';
const ENDS_AT_SECOND_31 = { at: 31 - LEASE_S };
const ENDS_AT_SECOND_60 = { at: 60 - LEASE_S };
const BEGINS_AT_SECOND_1 = { at: -2, certifiedAfter: 3n * S };

export const leapSecondStories: Readonly<Record<string, readonly [Answer, () => RecordingScene]>> = {
  'its lease ended within its accuracy, after an ordinary end of a month': [
    'yes',
    () => confirmedToken('none', AT_SECOND_30, ENDS_AT_SECOND_31),
  ],
  'its lease ended within its accuracy, and a leap second may have preceded it': [
    'notShown',
    () => confirmedToken('announced', AT_SECOND_30, ENDS_AT_SECOND_31),
  ],
  'its lease lasted, although a leap second may have preceded it': [
    'yes',
    () => confirmedToken('announced', AT_SECOND_30, ENDS_AT_SECOND_60),
  ],
  'its gate opened within its accuracy, after an ordinary end of a month': [
    'yes',
    () => confirmedToken('none', AT_SECOND_1, BEGINS_AT_SECOND_1),
  ],
  'its gate opened within its accuracy, and a leap second may have preceded it': [
    'notShown',
    () => confirmedToken('announced', AT_SECOND_1, BEGINS_AT_SECOND_1),
  ],
};
