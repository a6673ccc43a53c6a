/**
 * Tests corrections of a doubt about a wrong clock: people give the period in true time, and the cluster widens the period by the clock's
 * measured error.
 */

import test from 'ava';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { encode } from '#base/cbor.js';
import { correctedPeriod } from '#evidence/doubts/decisions.js';
import { amendmentKindOf, OPEN_END } from '#evidence/doubts/doubt.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { LACKS_CLOCK_HISTORY } from '#platform/wire/doubts.js';
import { S } from '../../../support/state-machine/cluster.js';
import { KeyStory } from '../../../support/evidence/stories/key-story.js';
import {
  doubtsBackendOf,
  faultsOfLog,
  restart,
} from '../../../support/evidence/stories/wrong-clock-story.js';

/** It passes from 0 to 90 s, gives no verdict for 100 s, and fails at 200, 210 and 220 s. It is 330 s now. */
function failed(error: number, version = SUPPORTED_VERSION): KeyStory {
  const story = new KeyStory(version).audits(10);
  story.source.wait(100n * S);
  story.audits(3, error).source.wait(100n * S);
  return story;
}

const refusalOf = (story: KeyStory, ...given: Parameters<KeyStory['correction']>): string =>
  story.source.cluster.propose('n1', story.source.signed(story.correction(...given))).reason;

const corrections = [
  [
    'the doubt about a clock that was ahead ends at the stated time plus the error',
    60,
    { until: 300 },
    [150, 360],
  ],
  ['the doubt about a clock that was behind ends at the stated time', -60, { until: 300 }, [30, 300]],
  [
    'the doubt about a clock that was behind begins at the stated time minus the error',
    -60,
    { since: 150 },
    [90, Infinity],
  ],
  ['the doubt about a clock that was ahead begins at the stated time', 60, { since: 170 }, [170, Infinity]],
  [
    'a doubt still covers the last failed audit if people state an earlier end',
    60,
    { until: 120 },
    [150, 280],
  ],
  [
    'a doubt still covers the first failed audit if people state a later beginning',
    -60,
    { since: 300 },
    [140, Infinity],
  ],
  [
    'a corrected period that misses all failed audits is widened to cover them',
    -60,
    { since: 10, until: 20 },
    [-50, 160],
  ],
  [
    'a correction can exclude the times of failed audits if the order expressly says so',
    60,
    { until: 200, clearsMeasured: true },
    [150, 200],
  ],
] as const;

for (const [title, error, ends, period] of corrections)
  test(title, (t) => {
    const story = failed(error);
    restart(story.source);
    t.deepEqual(story.correct(ends).periods, [period]);
    t.deepEqual(faultsOfLog(story.source), []);
  });

test('the last tokens of a host that was switched off while ahead stay in doubt when another host takes over the unit', async (t) => {
  const story = failed(60);
  const next = story.addHost('next');
  story.correct({ until: 330 }).giveUnit(next).removeUnit().rounds(10, [next, 0]).settleAll();
  t.is(await story.answerOf(383, next), 'inDoubt');
  t.is(await story.answerOf(403, next), 'yesWithoutInterlock');
});

test('at version 9, a correction takes the stated times literally, and `--clear-measured` is refused', (t) => {
  const story = failed(60, 9);
  t.not(refusalOf(story, { until: 300, clearsMeasured: true }), '');
  t.deepEqual(story.correct({ until: 300 }).periods, [[150, 300]]);
});

test('a correction adds the largest measured error, even after the doubt was withdrawn', (t) => {
  const story = new KeyStory().audits(10).audits(1, 20).audits(1, 80);
  story.source.order({ command: 'withdrawDoubt', doubt: story.newest.id, reason: 'nothing issued' });
  t.deepEqual(story.correct({ until: 120 }).periods, [[110, 200]]);
  t.deepEqual(faultsOfLog(story.source), []);
});

test('a second correction changes only the stated end, and does not restore times that people have cleared', (t) => {
  const story = failed(-60).correct({ since: 150 }).correct({ until: 300 });
  t.deepEqual(story.periods, [[90, 300]]);
  story.correct({ until: 100, clearsMeasured: true });
  t.deepEqual(story.correct({ until: 95 }).periods, [[90, 100]]);
});

test('confirming a doubt does not change its period', (t) => {
  const story = failed(60).audits(1);
  const { since, until } = story.newest;
  t.like(story.correct({}).newest, { since, until });
  t.is(amendmentKindOf(story.newest), 'confirmed');
});

test('once people have stated when a wrong clock stopped, another host can use the key without a new doubt', (t) => {
  const periodsAfter = (ends: Parameters<KeyStory['correction']>[0]) => {
    const story = failed(60).removeUnit().correct(ends);
    return story.giveUnit(story.addHost('next')).periods;
  };
  t.deepEqual(periodsAfter({ until: 300 }), [[150, 360]]);
  t.deepEqual(periodsAfter({}).at(-1), [330, Infinity]);
});

test('a correction adds the error that an agent reported, and adds nothing to a doubt that people added', (t) => {
  const story = new KeyStory();
  const { source } = story;
  source.wait(1000n * S);
  const from = story.at(100);
  const until = story.at(900);
  source.sendReport({ report: 'tokenFault', at: source.cluster.now, from, until, offset: 60n * S });
  t.deepEqual(story.correct({ until: 300 }).periods, [[100, 360]]);
  source.order({ command: 'addDoubt', device: source.device, since: from, until, reason: 'a call' });
  t.deepEqual(story.correct({ until: 300 }).periods[1], [100, 300]);
  t.is(refusalOf(story, { until: 50 }), 'DOUBT_NOT_ALLOWED');
  t.deepEqual(faultsOfLog(source), []);
});

test('a correction is refused if its period ends before it begins, or ends in the future', (t) => {
  const story = failed(60).audits(1);
  t.is(refusalOf(story, { since: 300, until: 200 }), 'DOUBT_NOT_ALLOWED');
  t.is(refusalOf(story, { until: 9000 }), 'DOUBT_NOT_ALLOWED');
});

test('the preview of a correction shows the period that the correction puts in force', (t) => {
  const story = new KeyStory().audits(10).audits(1, 20).audits(1, 80);
  const foretold = correctedPeriod(
    { since: story.newest.since, until: story.at(120) },
    doubtsBackendOf(story.source).known()?.doubts ?? [],
  );
  t.like(story.correct({ until: 120 }).newest, foretold);
});

test('a doubt that ended before the upgrade can be corrected only after `doubt enter`, and nodes ask for that order', async (t) => {
  const story = failed(60, 9).audits(1);
  story.source.raiseVersion(10);
  t.deepEqual(doubtsBackendOf(story.source).warnings, [{ message: LACKS_CLOCK_HISTORY }]);
  t.is(refusalOf(story, { until: 300 }), 'DOUBT_NOT_ALLOWED');
  story.source.order((await story.entering()) ?? story.correction({}));
  t.deepEqual(doubtsBackendOf(story.source).warnings, []);
  t.deepEqual(story.correct({ until: 300 }).periods, [[150, 360]]);
});

test('a doubt from before the upgrade loses its beginning without `doubt enter`, because that needs no measured error', (t) => {
  const story = failed(60, 9).audits(1);
  story.source.raiseVersion(10);
  const { id: doubt, until } = story.newest;
  t.is(refusalOf(story, { since: 100 }), 'DOUBT_NOT_ALLOWED');
  story.source.order({ command: 'correctDoubt', doubt, since: null, until, reason: 'it was never right' });
  t.like(story.newest, { since: null, until });
});

test('a doubt that is open during the upgrade can be corrected without `doubt enter`', (t) => {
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

test('the doubt about a stopped TSA grows when its clock falls further behind, and ends when the clock is right', (t) => {
  const story = new KeyStory().audits(20).audits(1, -20);
  story.source.order({ command: 'stopClient', device: story.tsa.device, reason: 'wrong' });
  t.true((story.audits(1, -130).newest.since ?? OPEN_END) < story.at(190 - 130));
  t.true(story.audits(1).newest.until < story.at(220));
});
