import test from 'ava';
import { playGateScenes } from '../../../support/diagnosis/gate-scenes.js';

test('the verdict and the count of TSAs follow the interlocks through lost links, slow uplinks, stalled cosigning and a lost majority', async (t) => {
  t.timeout(15 * 60_000);
  t.deepEqual(await playGateScenes(['cutOffInTurn', 'slowUplinks', 'stalledCosigning', 'lostMajority']), []);
});
