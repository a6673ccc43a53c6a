/** Tests that a clock which failed an audit by token stays in doubt until the clock is shown to be right. */

import test from 'ava';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { bytesOf } from '#base/bytes.js';
import { encode, type CborValue } from '#base/cbor.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { wouldPassForFresh } from '#node/core/token-audits/late-failure.js';
import { earlierWrongTimes } from '#operations/procedures/earlier-wrong-times.js';
import { lostReports } from '#operations/procedures/recovery/lost-reports.js';
import { DAY, HOUR, taiNs } from '#base/time/types.js';
import { amendmentKindOf, type Doubt } from '#evidence/doubts/doubt.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { S, typesOf } from '../../../support/state-machine/cluster.js';
import {
  faultsOfLog,
  periodsOf,
  recordsWith,
  restart,
  WrongClockStory,
} from '../../../support/evidence/stories/wrong-clock-story.js';

const other = createUnit('Other', { notBefore: 1_700_000_000, notAfter: 2_100_000_000 });

/** It passes at 0 to 90 s, and is a minute behind at 100 s. */
const failing = (version = SUPPORTED_VERSION) => new WrongClockStory(version).audits(10).audits(1, -60);
const firstDoubt = ({ known }: WrongClockStory) => known.doubts[0] as Doubt;

const stop = ({ source, tsa }: WrongClockStory) =>
  source.order({ command: 'stopClient', device: tsa.device, reason: 'wrong' });
const setUrl = ({ tsa }: WrongClockStory, url: string) =>
  tsa.orderWith(bytesOf(url), (details) => ({ command: 'setTokenUrl', device: tsa.device, details }));

function stoppedWhileBehind(version: number): WrongClockStory {
  const story = new WrongClockStory(version).audits(22).audits(3, -190);
  stop(story);
  story.source.wait(HOUR);
  return story;
}

test('the tokens that a wrong TSA makes after it was stopped are in doubt', async (t) => {
  const story = stoppedWhileBehind(9);
  t.deepEqual([await story.answer(13), await story.answer(195)], ['provisional', 'inDoubt']);
  t.is(recordsWith(story.source, 'type', 'wrongTime').length, 1);
  t.deepEqual(faultsOfLog(story.source), []);
});

test('an upgrade extends the doubt about a clock that is still wrong, and notifies the subscriber', async (t) => {
  const story = stoppedWhileBehind(8);
  t.is(await story.answer(195), 'provisional');
  story.source.raiseVersion(9);
  t.is(await story.answer(195), 'inDoubt');
  t.is(recordsWith(story.source, 'kind', 'doubtCorrected').length, 1);
  t.deepEqual(faultsOfLog(story.source), []);
});

test('after people withdrew a doubt, an upgrade only proposes a new doubt about the clock that is still wrong', (t) => {
  const story = failing(8);
  story.source.order({ command: 'withdrawDoubt', doubt: firstDoubt(story).id, reason: 'nothing issued' });
  story.source.raiseVersion(9);
  t.deepEqual(story.proposed, [[70, Infinity]]);
});

for (const version of [8, 9])
  test(`only a passed audit at the same URL ends a doubt that began under version ${version}`, (t) => {
    const story = failing(version);
    if (version === 8) story.source.raiseVersion(9);
    setUrl(story, 'https://standby.example/');
    restart(story.source);
    t.deepEqual(story.audits(5).periods, [[30, Infinity]]);
    setUrl(story, 'https://tsa.example/tsa');
    t.deepEqual(story.audits(1).periods, [[30, 100]]);
    t.deepEqual(faultsOfLog(story.source), []);
  });

test('passed audits of another unit do not end a doubt, and registering the failed unit again reopens the doubt', (t) => {
  const story = failing();
  const both = [story.tsa.unit.certificate, other.certificate];
  story.tsa.units(both);
  t.deepEqual(story.audits(9, 0, other).periods, [[30, Infinity]]);
  story.tsa.units([other.certificate]);
  restart(story.source);
  t.deepEqual(story.audits(3, 0, other).periods, [[30, 200]]);
  story.tsa.units(both);
  t.deepEqual(story.periods, [
    [30, 200],
    [230, Infinity],
  ]);
  t.deepEqual(story.audits(1).periods[1], [230, 230]);
  t.deepEqual(faultsOfLog(story.source), []);
});

test('the doubt about a new unit begins at the last passed audit of the unit that it replaced', (t) => {
  const story = new WrongClockStory().audits(1);
  const next = createUnit('Next', { notBefore: 1_700_000_000, notAfter: 2_100_000_000 });
  for (const [unit, error] of [
    [other, 0],
    [next, -60],
  ] as const) {
    story.source.wait(HOUR);
    story.tsa.units([unit.certificate]);
    story.audits(1, error, unit);
  }
  t.deepEqual(story.periods, [[3_550, Infinity]]);
});

test('the doubt about a unit that fails at a new URL begins at its own last pass, not at that of another unit', (t) => {
  const story = new WrongClockStory().audits(10);
  story.tsa.units([story.tsa.unit.certificate, other.certificate]);
  story.audits(5, 0, other);
  setUrl(story, 'https://standby.example/');
  // The unit last passed at 90 s, and is a minute behind.
  t.deepEqual(story.audits(1, -60).periods, [[30, Infinity]]);
});

test('a failed audit raises a new doubt after people have ended the previous doubt', (t) => {
  const story = failing();
  const { id, since } = firstDoubt(story);
  story.source.order({
    command: 'correctDoubt',
    doubt: id,
    since,
    until: taiNs(story.start + 40n * S),
    reason: 'off',
  });
  t.deepEqual(story.audits(1, -60).periods, [
    [30, 40],
    [50, Infinity],
  ]);
  t.deepEqual(faultsOfLog(story.source), []);
});

test('a passed audit ends an open doubt that people have confirmed', (t) => {
  const story = failing();
  const { id, since, until } = firstDoubt(story);
  story.source.order({ command: 'correctDoubt', doubt: id, since, until, reason: 'true' });
  t.deepEqual([story.audits(1, -60).audits(1).periods, story.proposed], [[[30, 60]], []]);
  t.is(amendmentKindOf(firstDoubt(story)), 'confirmed');
});

test('the doubt about a TSA’s clock that keeps falling behind grows with only a few records', (t) => {
  const story = new WrongClockStory().audits(1);
  for (let error = -2; error >= -40; error -= 2) {
    story.audits(1, error);
    t.true((firstDoubt(story).since ?? 0n) <= story.start + BigInt(error) * S);
  }
  t.true(recordsWith(story.source, 'type', 'wrongTime').length <= 5);
});

test('a clock that is a day behind puts twelve hours in doubt, and the rest is proposed until the clock passes an audit', (t) => {
  const story = new WrongClockStory().audits(1).audits(1, -86_400);
  t.deepEqual([story.periods, story.proposed], [[[-86_400, -43_200]], [[-86_400, Infinity]]]);
  t.deepEqual([story.audits(1).periods, story.proposed], [[[-86_400, -86_380]], []]);
  t.is(recordsWith(story.source, 'kind', 'doubtWithdrawn').length, 0);
  t.deepEqual(faultsOfLog(story.source), []);
});

/** The clock is a minute behind at 100 s, and the node that saw it records that only after `meanwhile`. */
function delayed(meanwhile: (story: WrongClockStory) => unknown, offset = -60n * S) {
  const story = new WrongClockStory().audits(10);
  const facts = story.tsa.facts({ node: 'n2', offset });
  story.source.wait(10n * S);
  story.tsa.cluster.propose('n1', { kind: 'doubtRoot' });
  meanwhile(story);
  return { story, facts, step: story.tsa.cluster.propose('n2', { kind: 'tokenFailure', facts }) };
}
const outage = ({ source }: WrongClockStory): void => source.wait(HOUR);

test('a failed audit that is recorded a few seconds late counts as an ordinary audit', (t) => {
  const { story, step } = delayed(() => undefined);
  t.true(typesOf(step).includes('measurement'));
  t.deepEqual([story.periods, story.proposed], [[[20, Infinity]], []]);
});

test('a failed audit that is recorded minutes late proposes a doubt about its own time, and spares later tokens', async (t) => {
  const { story } = delayed((one) => one.audits(20));
  t.deepEqual([story.periods, story.proposed], [[], [[10, 130]]]);
  story.settle();
  t.deepEqual([await story.answer(43), await story.answer(203)], ['inDoubt', 'yesWithoutInterlock']);
  t.deepEqual(faultsOfLog(story.source), []);
});

test('the doubt from a failed audit that is recorded late lasts until the first audit after an outage', (t) => {
  const { story } = delayed((one) => [outage(one), one.audits(5)]);
  t.deepEqual(story.proposed, [[10, 3_710]]);
});

test('the proposed doubt from a late record comes into force when the next audit fails too', (t) => {
  const { story } = delayed(outage);
  restart(story.source);
  t.deepEqual(story.proposed, [[30, Infinity]]);
  t.deepEqual([story.audits(1, -60).periods, story.proposed], [[[30, Infinity]], []]);
  t.deepEqual(faultsOfLog(story.source), []);
});

test('the doubt about a unit that fails at a new URL begins at its last pass, not at a failure that was recorded late', (t) => {
  const { story } = delayed(outage);
  setUrl(story, 'https://standby.example/');
  // The unit last passed at 90 s, and is a minute behind.
  t.deepEqual(story.audits(1, -60).periods, [[30, Infinity]]);
});

test('a failed audit directly before an outage of all sites waits, so that the outage does not count as its error', (t) => {
  const recorded = (isHeld: boolean) => {
    const story = new WrongClockStory().audits(10);
    const { cluster } = story.tsa;
    const command = {
      kind: 'tokenFailure',
      facts: story.tsa.facts({ node: 'n2', offset: -60n * S }),
    } as const;
    const now = () => ({ earliest: taiNs(cluster.now), latest: taiNs(cluster.now) });
    const happened = now();
    const mustWait = () =>
      wouldPassForFresh(command, happened, now(), cluster.stateMachine.smallestRecentCheckpoint());
    t.false(mustWait());
    outage(story);
    for (let seconds = 0; isHeld && mustWait(); seconds += 10) {
      t.true(seconds <= 120);
      cluster.propose('n1', { kind: 'doubtRoot' });
      story.source.wait(10n * S);
    }
    cluster.propose('n2', command, happened);
    return [story.periods, story.proposed];
  };
  t.deepEqual(recorded(false), [[[30 - 3_600, Infinity]], []]);
  t.deepEqual(recorded(true), [[], [[30, Infinity]]]);
});

test('a failed audit is recorded late even if the unit has been removed meanwhile', (t) => {
  const { story } = delayed(({ tsa }) => tsa.units([other.certificate]));
  t.deepEqual(story.proposed, [[30, 110]]);
  t.deepEqual(faultsOfLog(story.source), []);
});

/** A node sees a wrong signer at 100 s, and records it after `meanwhile`. @param margin the uncertainty of the date that it states */
function delayedSigner(meanwhile: (story: WrongClockStory) => unknown, margin = 0n): WrongClockStory {
  const story = new WrongClockStory().audits(10);
  const { cluster } = story.tsa;
  const facts = story.tsa.failureFacts('TSA_WRONG_SIGNER', 'n2');
  const happened = { earliest: taiNs(cluster.now - margin), latest: taiNs(cluster.now + margin) };
  meanwhile(story.audits(20));
  cluster.propose('n2', { kind: 'tokenFailure', facts }, happened);
  return story;
}

test('a wrong signer that is recorded late puts only the time around it in doubt', async (t) => {
  const story = delayedSigner(() => undefined).audits(1);
  t.deepEqual([story.periods, story.proposed], [[], [[70, 130]]]);
  story.settle();
  t.is(await story.answer(103), 'inDoubt');
  for (const time of [63, 143]) t.is(await story.answer(time), 'yesWithoutInterlock');
  t.deepEqual(faultsOfLog(story.source), []);
});

test('a wrong signer that is recorded late gets its own doubt, even if another doubt covers part of that time', (t) => {
  t.deepEqual(delayedSigner((story) => story.audits(1, -180).audits(1)).proposed, [[70, 130]]);
});

test('a node cannot put old or future tokens in doubt by misdating a wrong signer', async (t) => {
  const story = delayedSigner(({ source }) => source.wait(8n * DAY), 1_000n * DAY).audits(10);
  story.settle();
  for (const time of [103, 8 * 86_400 + 353]) t.is(await story.answer(time), 'yesWithoutInterlock');
  t.is(await story.answer(8 * 86_400 + 313), 'inDoubt');
});

test('an audit is accepted late only if it failed and the device signed its tokens', (t) => {
  t.is(delayed(outage, 0n).step.reason, 'POLICY_CHANGED');
  const { story, facts } = delayed(outage);
  for (const wrong of [
    { ...facts, seed: new Uint8Array(16) },
    story.tsa.facts({ node: 'n2', unit: other, offset: HOUR }),
  ])
    t.is(
      story.tsa.cluster.propose('n2', { kind: 'tokenFailure', facts: wrong }).reason,
      'NOT_SIGNED_BY_DEVICE',
    );
});

test('at version 9, an auditor detects an open doubt that was weakened, or ended without a reason', (t) => {
  const { source, tsa } = failing(9);
  tsa.units([tsa.unit.certificate, other.certificate]);
  tsa.fail('TSA_TIMEOUT');
  const faultsWith = (type: string, key: string, value: CborValue): string =>
    faultsOfLog(
      source,
      source.cluster.leaves.map((leaf) => {
        const record = recordOf(leaf, type);
        return record === null ? leaf : encode(new Map([...record, [key, value]]));
      }),
    ).join();
  t.regex(faultsWith('wrongTime', 'unconfirmed', true), /do not follow from the audits/);
  t.regex(faultsWith('failingUnits', 'keys', []), /misstates which failing units/);
  t.regex(faultsWith('failingUnits', 'type', 'logRead'), /failing units of .* should have been recorded/);
});

test('failed audits that got no full doubt under version 8 are listed until people add the doubts', async (t) => {
  const story = failing(8);
  const { source, tsa } = story;
  setUrl(story, 'https://standby.example/');
  story.audits(2);
  tsa.units([other.certificate]);
  for (const offset of [0n, -600n * S, -600n * S]) source.audit(offset);
  story.audits(1, -5, other).source.raiseVersion(9);
  story.audits(1, 0, other);
  const devices = { byToken: [tsa.device], withLease: [source.device] };
  const listed = () => earlierWrongTimes(source.log(), devices, source.genesis, story.known.doubts);
  const { byToken, withLease } = await listed();
  t.deepEqual(
    [byToken, withLease].map((runs) => periodsOf(runs, story.start)),
    [[[30, 130]], [[-650, -290]]],
  );
  for (const { device, since, until } of [...byToken, ...withLease])
    source.order({ command: 'addDoubt', device, since, until, reason: 'earlier' });
  t.deepEqual(await listed(), { byToken: [], withLease: [] });
});

test('a doubt that a recovery has lost is entered again with its latest known end', (t) => {
  const story = failing();
  const open = firstDoubt(story);
  const ended = firstDoubt(story.audits(1));
  const lost = (doubts: Doubt[], known: Doubt[]) =>
    lostReports({ doubts, keys: [] }, { doubts: known, keys: [] });
  t.like(lost([ended, open], []), [{ order: { until: ended.until } }]);
  t.like(lost([open], []), [{ order: { until: open.until } }]);
  t.deepEqual(lost([open], [ended]), []);
});
