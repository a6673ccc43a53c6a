/** Tests the doubts that cover the false times which a TSA's wrong clock wrote into tokens, and the caps on doubts that arise without an order. */

import test from 'ava';
import { restoreStateMachine } from '#state-machine/state-machine.js';
import { encode } from '#base/cbor.js';
import { nodeVerifier } from '#base/crypto.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { doubtSentence } from '#operations/operator/orders/doubt-changes.js';
import { earlierWrongTimes } from '#operations/procedures/earlier-wrong-times.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { DAY, HOUR, taiNs } from '#base/time/types.js';
import { describeDoubt } from '#evidence/messages/details/findings.js';
import {
  MAX_CLOCK_DOUBTS_EACH,
  MAX_PROPOSED_EACH,
  MAX_WRONG_TIME_DOUBTS_EACH,
} from '#evidence/doubts/caps.js';
import { doubtsAfter } from '#evidence/doubts/causes.js';
import { NO_DOUBTS } from '#evidence/doubts/known-doubts.js';
import type { Doubt } from '#evidence/doubts/doubt.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { runOf, S, START } from '../../../support/state-machine/cluster.js';
import { audited, bracketOf, made, token } from '../../../support/evidence/stories/answer-stories.js';
import { AuditedDevice } from '../../../support/evidence/audited-device.js';
import {
  faultsOfLog,
  minuteBehind,
  recordsWith,
  reportWrongProbe,
  WrongClockStory,
} from '../../../support/evidence/stories/wrong-clock-story.js';
import { askAudits } from '../../../support/evidence/asking.js';

const YES = 'yesWithoutInterlock';

async function answerOf(tsa: AuditedDevice): Promise<string> {
  const judged = askAudits(
    [await bracketOf(tsa), await tsa.doubtsFile()],
    { token },
    tsa.trust,
    nodeVerifier,
  );
  return judged.ok ? judged.answer : judged.message;
}

test('the times that a clock wrote while it was a minute behind are one doubt, until people withdraw it', async (t) => {
  const story = minuteBehind();
  t.deepEqual(story.periods, [[30, 60]]);
  const answers = [];
  for (const second of [22, 30, 45, 59, 65, 123]) answers.push(await story.answer(second));
  t.deepEqual(answers, [YES, 'inDoubt', 'inDoubt', 'inDoubt', YES, YES]);
  story.source.order({
    command: 'withdrawDoubt',
    doubt: story.known.doubts[0]?.id ?? 0,
    reason: 'nothing was issued',
  });
  t.is(await story.answer(45), YES);
  t.deepEqual(faultsOfLog(story.source), []);
});

test('a clock that was ahead puts later times in doubt, but not under version 7', async (t) => {
  const ahead = (version: number) => new WrongClockStory(version).audits(1).audits(2, 45).audits(7).settle();
  const story = ahead(8);
  t.deepEqual(
    [await story.answer(33), await story.answer(60), await story.answer(83)],
    [YES, 'inDoubt', YES],
  );
  t.deepEqual(ahead(7).periods, []);
});

test('the times that a clock wrote under version 7 are found after the upgrade, until people have added them', async (t) => {
  const story = new WrongClockStory(7).audits(3).audits(1, -20).audits(1).settle();
  const { source, tsa } = story;
  for (const { id } of source.genesis.members)
    tsa.cluster.propose(id, { kind: 'nodeStarted', run: runOf(id), version: '1', supports: 8 });
  source.order({ command: 'raiseVersion', version: 8 });
  const devices = { byToken: [tsa.device], withLease: [] };
  const missing = async () =>
    (await earlierWrongTimes(source.log(), devices, source.genesis, story.known.doubts)).byToken;
  for (const { device, since, until } of await missing())
    source.order({ command: 'addDoubt', device, since, until, reason: 'earlier' });
  t.deepEqual(story.periods, [[0, 20]]);
  t.is(await story.answer(13), 'inDoubt');
  t.deepEqual(await missing(), []);
  t.deepEqual(faultsOfLog(source), []);
});

test('a node that misstates its readings or TAI − UTC cannot aim a doubt at old tokens', (t) => {
  for (const [readings, leapSeconds] of [
    [-DAY, 0],
    [300n * S, 0],
    [0n, -30],
  ] as const) {
    const story = new WrongClockStory().audits(2);
    const facts = story.tsa.facts();
    const shift = BigInt(leapSeconds) * S;
    const samples = facts.samples.map(({ t1, t2, t3, t4 }) => ({
      t1: taiNs(t1 + readings),
      t2: taiNs(t2 + shift),
      t3: taiNs(t3 + shift),
      t4: taiNs(t4 + readings),
    }));
    t.true(story.tsa.cluster.measure('n1', { ...facts, samples, taiMinusUtc: 37 + leapSeconds }).accepted);
    const [[since = -1, until = Infinity] = []] = story.audits(1).periods;
    t.true(since >= 0 && until <= 150, `${since} to ${until}`);
  }
});

test('a lasting failure is covered at every audit, with few records and two notices', (t) => {
  const story = new WrongClockStory().audits(1);
  for (let audit = 0; audit < 40; audit++) {
    story.audits(1, -3_600);
    t.true((story.known.doubts[0]?.until ?? 0n) >= story.tsa.cluster.now - HOUR);
  }
  const { stateMachine, genesis, deps } = story.tsa.cluster;
  story.tsa.cluster.stateMachine = restoreStateMachine(stateMachine.snapshot(), genesis, deps);
  t.deepEqual(story.audits(1).periods, [[-3_600, -3_190]]);
  t.true(recordsWith(story.source, 'type', 'wrongTime').length <= 6);
  t.deepEqual(
    ['doubtRaised', 'doubtCorrected'].map((kind) => recordsWith(story.source, 'kind', kind).length),
    [1, 1],
  );
});

test('errors that lie far apart spare the time between them', (t) => {
  const story = new WrongClockStory().audits(1).audits(1, -86_400).audits(1, 60).audits(1);
  t.deepEqual(story.periods, [
    [-86_400, -86_380],
    [70, 90],
  ]);
});

test('at version 8, the passes of another unit end a run only once the wrong unit has stopped answering', (t) => {
  const story = new WrongClockStory(8);
  const other = createUnit('Other', { notBefore: 1_700_000_000, notAfter: 2_100_000_000 });
  story.tsa.units([story.tsa.unit.certificate, other.certificate]);
  story.audits(1, 0, other).audits(1).audits(1, -600, other).audits(1).audits(1, -600, other).audits(8);
  t.deepEqual(story.periods, [[-600, -500]]);
});

test('a failure that was recorded late covers the time before the passes that overtook it', (t) => {
  const story = new WrongClockStory().audits(1);
  const facts = story.tsa.facts({ node: 'n3', offset: -600n * S });
  story.audits(3).tsa.audit();
  story.tsa.cluster.measure('n3', facts);
  const [[since = 0, until = -Infinity] = []] = story.audits(1).periods;
  t.true(since <= -600 && until >= -590, `${since} to ${until}`);
});

test('doubts about absurd times can be stored and described', (t) => {
  const story = new WrongClockStory()
    .audits(1)
    .audits(1, 100 - Number(START / S))
    .audits(1, 2_500_000_000)
    .audits(1);
  reportWrongProbe(story.source, 1n, 5n);
  t.is(story.known.doubts.length, 3);
  for (const doubt of story.known.doubts) {
    t.regex(describeDoubt(doubt, builtinLeapTable).en, /times from (19|21)\d\d-/);
    t.regex(doubtSentence(doubt, builtinLeapTable), /wrote wrong times: since (19|21)\d\d-/);
  }
  t.deepEqual(faultsOfLog(story.source), []);
});

test('an auditor finds wrong times that were shortened or left out', (t) => {
  const { source } = new WrongClockStory().audits(1).audits(1, -60).audits(1);
  const [first] = recordsWith(source, 'type', 'wrongTime');
  const faultsWith = (key: string, value: string | bigint): string =>
    faultsOfLog(
      source,
      source.cluster.leaves.map((leaf) =>
        leaf === first ? encode(new Map([...(recordOf(leaf) ?? []), [key, value]])) : leaf,
      ),
    ).join('\n');
  t.regex(faultsWith('since', START), /wrong times do not follow from the audits/);
  t.regex(faultsWith('type', 'logRead'), /should have been recorded before/);
});

test('a wrong probe takes the yes from the tokens since the last good one, and from no other', async (t) => {
  const tsa = audited(new AuditedDevice());
  reportWrongProbe(tsa, made.latest + S, made.latest + 70n * S);
  t.is(await answerOf(tsa), 'yes');
  reportWrongProbe(tsa, made.earliest - 5n * S, made.latest + 5n * S);
  t.is(await answerOf(tsa), 'inDoubt');
});

test('at version 8, a TSA that reports days as wrong voids twelve hours, and people decide on the rest', async (t) => {
  const tsa = audited(new AuditedDevice(8));
  const until = tsa.cluster.now;
  reportWrongProbe(tsa, made.earliest, until);
  const { stateMachine, genesis, deps } = tsa.cluster;
  tsa.cluster.stateMachine = restoreStateMachine(stateMachine.snapshot(), genesis, deps);
  const { doubts, proposed = [] } = tsa.cluster.stateMachine.doubts();
  t.like(doubts, [{ cause: 'wrongTime', since: until - 12n * HOUR, until }]);
  t.is(await answerOf(tsa), 'yes');
  const proposal = proposed[0] as Doubt;
  tsa.order({
    command: 'correctDoubt',
    doubt: proposal.id,
    since: proposal.since,
    until: proposal.until,
    reason: 'true',
  });
  t.is(await answerOf(tsa), 'inDoubt');
  t.deepEqual(tsa.cluster.stateMachine.doubts().proposed, []);
  t.deepEqual(faultsOfLog(tsa), []);
});

test('at version 8, beyond its cap a device only proposes doubts, with one incident, until people have reviewed one', (t) => {
  const tsa = new AuditedDevice(8);
  const report = (): void => reportWrongProbe(tsa, tsa.cluster.now - S, tsa.cluster.now);
  const counts = () => [
    tsa.cluster.stateMachine.doubts().doubts.length,
    tsa.cluster.stateMachine.doubts().proposed?.length,
  ];
  for (let i = 0; i < MAX_WRONG_TIME_DOUBTS_EACH + MAX_PROPOSED_EACH + 2; i++) report();
  t.deepEqual(counts(), [MAX_WRONG_TIME_DOUBTS_EACH, MAX_PROPOSED_EACH]);
  const { doubts, proposed = [] } = tsa.cluster.stateMachine.doubts();
  t.like(proposed.at(-1), { since: tsa.cluster.now - 3n * HOUR - S, until: tsa.cluster.now - HOUR });
  t.is(recordsWith(tsa, 'cause', 'doubtProposed').length, 1);
  for (const list of [doubts, proposed])
    tsa.order({ command: 'withdrawDoubt', doubt: list[0]?.id ?? 0, reason: 'a test' });
  report();
  t.deepEqual(counts(), [MAX_WRONG_TIME_DOUBTS_EACH + 2, MAX_PROPOSED_EACH - 1]);
  t.deepEqual(faultsOfLog(tsa), []);
});

test('a clock fault beyond the cap of its node is proposed, and stretches no doubt over good time', (t) => {
  let known = NO_DOUBTS;
  for (let leaf = 0; leaf <= MAX_CLOCK_DOUBTS_EACH; leaf++) {
    const record = {
      type: 'clockTransition',
      node: 'n1',
      from: 'synchronised',
      to: 'disrupted',
      time: START + BigInt(leaf) * DAY,
    };
    known = doubtsAfter(known, leaf, new Map(Object.entries(record)), 8);
  }
  t.true(known.doubts.every(({ since, until }) => until - (since ?? 0n) === 600n * S));
  t.like(known.proposed, [{ id: MAX_CLOCK_DOUBTS_EACH, node: 'n1' }]);
});

test('people can add a doubt about one known clock', async (t) => {
  const tsa = audited(new AuditedDevice());
  const order = {
    command: 'addDoubt',
    since: taiNs(made.earliest - HOUR),
    until: made.latest,
    reason: 'found later',
  } as const;
  const wrong = [{}, { node: 'n1', device: tsa.device }, { node: 'n9' }, { node: 'n1', until: taiNs(1n) }];
  for (const fields of wrong)
    t.is(tsa.cluster.propose('n1', tsa.keyed.signed({ ...order, ...fields })).reason, 'DOUBT_NOT_ALLOWED');
  tsa.order({ ...order, node: 'n2' });
  t.is(await answerOf(tsa), 'yes');
  tsa.order({ ...order, device: tsa.device });
  t.is(await answerOf(tsa), 'inDoubt');
  t.deepEqual(faultsOfLog(tsa), []);
});
