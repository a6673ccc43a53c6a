/** People correct the doubt about a measured wrong clock with true times, and the cluster adds the error. */

import test from 'ava';
import { encode } from '../../../../src/base/cbor.js';
import { correctedPeriod } from '../../../../src/verify/doubts/decisions.js';
import { amendmentKindOf, OPEN_END } from '../../../../src/verify/doubts/doubt.js';
import { recordOf } from '../../../../src/verify/log/audit-records.js';
import { LACKS_CLOCK_HISTORY } from '../../../../src/wire/doubts.js';
import { S } from '../../../support/state-machine/cluster.js';
import { KeyStory } from '../../../support/verify/key-story.js';
import { doubtsBackendOf, faultsOfLog, restart } from '../../../support/verify/wrong-clock-story.js';

/** It passes from 0 to 90 s, gives no verdict for 100 s, and fails at 200, 210 and 220 s. It is 330 s now. */
function failed(error: number, version = 10): KeyStory {
  const story = new KeyStory(version).audits(10);
  story.source.wait(100n * S);
  story.audits(3, error).source.wait(100n * S);
  return story;
}

const refusalOf = (story: KeyStory, ...given: Parameters<KeyStory['correction']>): string =>
  story.source.cluster.propose('n1', story.source.signed(story.correction(...given))).reason;

const corrections = [
  ['the end of a clock that was ahead is later by its error', 60, { until: 300 }, [150, 360]],
  ['the end of a clock that was behind is the stated one', -60, { until: 300 }, [30, 300]],
  ['the beginning of a clock that was behind is earlier by its error', -60, { since: 150 }, [90, Infinity]],
  ['the beginning of a clock that was ahead is the stated one', 60, { since: 170 }, [170, Infinity]],
  ['an end before the last failure keeps what was written at that failure', 60, { until: 120 }, [150, 280]],
  [
    'a beginning after the first failure keeps what was written at that failure',
    -60,
    { since: 300 },
    [140, Infinity],
  ],
  ['a period beside all failures grows to hold them', -60, { since: 10, until: 20 }, [-50, 160]],
  ['measured times are cleared if the order says so', 60, { until: 200, clearsMeasured: true }, [150, 200]],
] as const;

for (const [title, error, ends, period] of corrections)
  test(title, (t) => {
    const story = failed(error);
    restart(story.source);
    t.deepEqual(story.correct(ends).periods, [period]);
    t.deepEqual(faultsOfLog(story.source), []);
  });

test('the last tokens of a host that was switched off while ahead are in doubt under its successor', async (t) => {
  const story = failed(60);
  const next = story.addHost('next');
  story.correct({ until: 330 }).giveUnit(next).removeUnit().rounds(10, [next, 0]).settleAll();
  t.is(await story.answerOf(383, next), 'inDoubt');
  t.is(await story.answerOf(403, next), 'yesWithoutInterlock');
});

test('a cluster at version 9 takes the stated times as they are, and knows no flag', (t) => {
  const story = failed(60, 9);
  t.not(refusalOf(story, { until: 300, clearsMeasured: true }), '');
  t.deepEqual(story.correct({ until: 300 }).periods, [[150, 300]]);
});

test('an error that grew without a new record counts, also for a correction after a withdrawal', (t) => {
  const story = new KeyStory(10).audits(10).audits(1, 20).audits(1, 80);
  story.source.order({ command: 'withdrawDoubt', doubt: story.newest.id, reason: 'nothing issued' });
  t.deepEqual(story.correct({ until: 120 }).periods, [[110, 200]]);
  t.deepEqual(faultsOfLog(story.source), []);
});

test('a second correction widens only the end that it states, and brings back nothing that people have cleared', (t) => {
  const story = failed(-60).correct({ since: 150 }).correct({ until: 300 });
  t.deepEqual(story.periods, [[90, 300]]);
  story.correct({ until: 100, clearsMeasured: true });
  t.deepEqual(story.correct({ until: 95 }).periods, [[90, 100]]);
});

test('confirming a doubt changes neither end', (t) => {
  const story = failed(60).audits(1);
  const { since, until } = story.newest;
  t.like(story.correct({}).newest, { since, until });
  t.is(amendmentKindOf(story.newest), 'confirmed');
});

test('once people have stated when a removed clock stopped, its key is free for another host', (t) => {
  const periodsAfter = (ends: Parameters<KeyStory['correction']>[0]) => {
    const story = failed(60).removeUnit().correct(ends);
    return story.giveUnit(story.addHost('next')).periods;
  };
  t.deepEqual(periodsAfter({ until: 300 }), [[150, 360]]);
  t.deepEqual(periodsAfter({}).at(-1), [330, Infinity]);
});

test('the error that an agent reported widens a correction, and a doubt that people added has none', (t) => {
  const story = new KeyStory(10);
  const { source } = story;
  source.wait(1000n * S);
  const [from, until] = [story.at(100), story.at(900)];
  source.sendReport({ report: 'tokenFault', at: source.cluster.now, from, until, offset: 60n * S });
  t.deepEqual(story.correct({ until: 300 }).periods, [[100, 360]]);
  source.order({ command: 'addDoubt', device: source.device, since: from, until, reason: 'a call' });
  t.deepEqual(story.correct({ until: 300 }).periods[1], [100, 300]);
  t.is(refusalOf(story, { until: 50 }), 'DOUBT_NOT_ALLOWED');
  t.deepEqual(faultsOfLog(source), []);
});

test('two true times in the wrong order, and an end in the future, are refused', (t) => {
  const story = failed(60).audits(1);
  t.is(refusalOf(story, { since: 300, until: 200 }), 'DOUBT_NOT_ALLOWED');
  t.is(refusalOf(story, { until: 9000 }), 'DOUBT_NOT_ALLOWED');
});

test('what a node lists foretells the period that a correction puts in force', (t) => {
  const story = new KeyStory(10).audits(10).audits(1, 20).audits(1, 80);
  const foretold = correctedPeriod(
    { since: story.newest.since, until: story.at(120) },
    doubtsBackendOf(story.source).known()?.doubts ?? [],
  );
  t.like(story.correct({ until: 120 }).newest, foretold);
});

test('a doubt that ended before the raise is corrected only after doubt enter, which nodes ask for', async (t) => {
  const story = failed(60, 9).audits(1);
  story.source.raiseVersion(10);
  t.deepEqual(doubtsBackendOf(story.source).warnings, [LACKS_CLOCK_HISTORY]);
  t.is(refusalOf(story, { until: 300 }), 'DOUBT_NOT_ALLOWED');
  story.source.order((await story.entering()) ?? story.correction({}));
  t.deepEqual(doubtsBackendOf(story.source).warnings, []);
  t.deepEqual(story.correct({ until: 300 }).periods, [[150, 360]]);
});

test('a run that is open at the raise is corrected by its error at once', (t) => {
  const story = failed(60, 9);
  story.source.raiseVersion(10);
  t.deepEqual(story.correct({ until: 300 }).periods, [[150, 360]]);
  t.deepEqual(faultsOfLog(story.source), []);
});

test('an auditor finds a correction that was not widened by the measured error', (t) => {
  const { source } = failed(60).correct({ until: 300 });
  const leaves = source.cluster.leaves.map((leaf) => {
    const record = recordOf(leaf, 'doubtCorrected');
    return record === null ? leaf : encode(new Map([...record].filter(([key]) => key !== 'claimed')));
  });
  t.regex(faultsOfLog(source, leaves).join(), /does not follow from the measured error/);
});

test('a stopped TSA that falls further behind is in doubt for that much earlier, until it is seen right', (t) => {
  const story = new KeyStory(10).audits(20).audits(1, -20);
  story.source.order({ command: 'stopClient', device: story.tsa.device, reason: 'wrong' });
  t.true((story.audits(1, -130).newest.since ?? OPEN_END) < story.at(190 - 130));
  t.true(story.audits(1).newest.until < story.at(220));
});
