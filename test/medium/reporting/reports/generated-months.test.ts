/** Tests a monthly report's advice on randomly generated months, by comparing the advice with the events that the generator produced. */

import test from 'ava';
import { resultMessagesIn } from '#reporting/reports/rendering/result/messages.js';
import {
  awaitsSuspendedKey,
  generateMonth,
  hasNoReadyTsa,
  MONTH,
} from '../../../support/comparison/months.js';
import { keyOfAdvice } from '../../../support/comparison/reports.js';
import { runs } from '../../../support/runs.js';

/** Together, these seeds reach every case that the test counts. A new kind of event in the generator needs new ones. */
const TELLING_SEEDS: readonly number[] = [5, 14, 25, 34, 45];
const FIRST_OTHER_SEED = 1_000;

test('a report advises restoring a key and starting a TSA in exactly the months that need it', async (t) => {
  t.timeout(1_200_000);
  const others = Array.from({ length: runs(60, 0) }, (_, place) => FIRST_OTHER_SEED + place);
  const reached = new Set<string>();
  for (const seed of [...TELLING_SEEDS, ...others]) {
    const { log, facts } = generateMonth(seed);
    const { tone, advice, rows } = (await log.month(MONTH)).in('en');
    const keys = advice.map((sentence) => keyOfAdvice(sentence, resultMessagesIn('en').advice));
    const story = `seed ${seed}: ${facts.story.join('; ')}`;

    t.is(keys.includes('start'), hasNoReadyTsa(facts), story);
    if (hasNoReadyTsa(facts)) reached.add(tone === 'bad' ? 'start, red' : 'start, not red');

    const withSuspendedKey = facts.tsas.filter(
      (tsa) => !tsa.isRetired && [...tsa.keys.values()].includes('suspended'),
    );
    if (facts.tsas.some(awaitsSuspendedKey)) {
      t.true(keys.includes('suspendedKey'), story);
      reached.add('no pass since a suspension');
    } else if (tone === 'good' || !withSuspendedKey.some(({ lostLastKey }) => lostLastKey)) {
      // A month that is red for the loss of a last key advises for as long as that key stays suspended.
      t.false(keys.includes('suspendedKey'), story);
      if (withSuspendedKey.length > 0) reached.add('a replaced key');
      if (withSuspendedKey.some(({ lastPass }) => (lastPass ?? '') < MONTH))
        reached.add('a replaced key, idle');
    }

    const spares = facts.tsas.filter(({ isAudited }) => !isAudited);
    t.is(rows.filter((row) => row['Without service'] === 'not started').length, spares.length, story);
    if (spares.length > 0 && !hasNoReadyTsa(facts)) reached.add('a spare');
  }
  for (const one of [
    'start, not red',
    'start, red',
    'no pass since a suspension',
    'a replaced key',
    'a replaced key, idle',
    'a spare',
  ])
    t.true(reached.has(one), one);
});
