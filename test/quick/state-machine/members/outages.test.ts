/** Tests which faults of a node's clock propose a doubt about a whole outage of the reference, and which put only the last ten minutes in doubt. */

import test from 'ava';
import { confirmationLines } from '../../../../cmd/taactl/commands/cert/confirmation-text.js';
import { clockFactsOf } from '#operations/auditor/clock-charts/history.js';
import type { Command } from '#state-machine/commands/commands.js';
import { decode, type CborMap } from '#base/cbor.js';
import { durNs, HOUR, MINUTE, type ClockState } from '#base/time/types.js';
import { decodeStatement } from '#evidence/certificate/statement.js';
import type { Doubt } from '#evidence/doubts/doubt.js';
import { DoubtsInLog } from '#evidence/doubts/doubts-in-log.js';
import {
  Cluster,
  bornAt,
  factsOf,
  MS,
  START,
  typesOf,
  type Step,
} from '../../../support/state-machine/cluster.js';
import { clockChange } from '../../../support/state-machine/doubt-stories.js';
import {
  holdoverCommand,
  outageCommand,
  sampleCommand,
} from '../../../support/state-machine/outage-story.js';

/** The node n1 takes a sample at minute 0. Its clock would last for 72 hours. */
class Outage {
  readonly cluster = new Cluster();

  constructor() {
    this.at(0, sampleCommand());
  }

  /** Every command meets a state that was restored from a snapshot. */
  at(minute: number, command: Command, node = 'n1'): Step {
    this.cluster.now = timeOf(minute);
    this.cluster.restart();
    const step = this.cluster.propose(node, command);
    if (!step.accepted) throw new Error(step.reason);
    return step;
  }

  holdsOver(minute: number, lastSample = 0): Step {
    return this.at(minute, holdoverCommand(timeOf(lastSample), timeOf(minute), timeOf(lastSample + 72 * 60)));
  }

  changes(minute: number, from: ClockState, to: ClockState, reason: string): Step {
    return this.at(minute, clockChange(timeOf(minute), from, to, reason));
  }

  ends(minute: number, offset: bigint | null, lastSample = 0): Step {
    return this.at(minute, outageCommand(timeOf(lastSample), timeOf(minute), offset));
  }

  get inForce(): readonly string[] {
    return this.cluster.stateMachine.doubts().doubts.map(inMinutes);
  }

  get proposed(): readonly string[] {
    return (this.cluster.stateMachine.doubts().proposed ?? []).map(inMinutes);
  }
}

const timeOf = (minute: number): bigint => START + BigInt(minute) * MINUTE;
const inMinutes = ({ node, since, until }: Doubt): string =>
  `${node} ${((since ?? 0n) - START) / MINUTE}-${(until - START) / MINUTE}`;

function inOutage(): Outage {
  const outage = new Outage();
  outage.changes(12, 'synchronised', 'holdover', 'noSamples');
  outage.holdsOver(12);
  outage.holdsOver(2_000);
  return outage;
}

const faults = [
  ['disrupted', 'outvoted'],
  ['disrupted', 'disputed'],
  ['disrupted', 'oscillatorDoubted'],
  ['quarantined', 'referenceAnomaly'],
  ['outOfTolerance', 'excessRate'],
  ['unsynchronised', 'leapLearnt'],
] as const;

for (const [state, reason] of faults) {
  test(`the fault ${reason} in an outage proposes a doubt back to the last reference sample`, (t) => {
    const outage = inOutage();
    outage.changes(3_000, 'holdover', state, reason);
    t.deepEqual([outage.inForce, outage.proposed], [['n1 2990-3000'], ['n1 0-3000']]);
  });
}

test('a standard that is disproved proposes a doubt, and one that is only dropped does not', (t) => {
  const outage = inOutage();
  const anomaly = (code: string): Command => ({ kind: 'clockAnomaly', code, source: 'rb', detail: '' });
  outage.at(2_500, anomaly('standardDropped'));
  t.deepEqual(outage.proposed, []);
  outage.at(3_000, anomaly('standardDisproved'));
  t.deepEqual(outage.proposed, ['n1 0-3000']);
});

test('a clock that holds over until it stops, and then agrees with the reference, causes no doubt', (t) => {
  const outage = inOutage();
  outage.changes(4_320, 'holdover', 'outOfTolerance', 'boundAboveHoldLimit');
  t.true(typesOf(outage.ends(5_000, 7n * MS)).includes('clockOutage'));
  t.deepEqual([outage.inForce, outage.proposed], [[], []]);
});

for (const [state, reason] of [
  ['disrupted', 'emptyIntersection'],
  ['disrupted', 'innovation'],
  ['quarantined', 'repeatedDisruption'],
] as const) {
  test(`a forged answer that ends an outage with ${reason} keeps the ten minutes`, (t) => {
    const outage = inOutage();
    outage.changes(3_000, 'holdover', state, reason);
    outage.changes(3_001, 'acquiring', 'disrupted', 'outvoted');
    outage.ends(3_002, 7n * MS);
    t.deepEqual([outage.inForce, outage.proposed], [['n1 2990-3000'], []]);
  });
}

test('a contradiction proposes the time up to the stop of the clock, also if later samples are recorded first', (t) => {
  const outage = inOutage();
  outage.changes(3_000, 'holdover', 'disrupted', 'emptyIntersection');
  outage.at(3_001, sampleCommand('acquiring'));
  const wrong = outage.ends(3_002, 300n * MS).records.find((one) => one.get('type') === 'wrongReference');
  t.deepEqual([outage.proposed, wrong?.get('offset')], [['n1 0-3000'], -300_000_000]);

  const overtaken = inOutage();
  overtaken.at(3_001, sampleCommand());
  overtaken.ends(3_002, 300n * MS);
  t.deepEqual(overtaken.proposed, ['n1 0-3002']);
});

test('samples of monitors, of a standard and of other nodes do not shorten the proposal', (t) => {
  const outage = inOutage();
  outage.at(2_100, sampleCommand('holdover', 'monitor'));
  outage.at(2_200, sampleCommand('holdover', 'standard'));
  outage.at(2_300, sampleCommand(), 'n2');
  outage.changes(3_000, 'holdover', 'disrupted', 'outvoted');
  t.deepEqual(outage.proposed, ['n1 0-3000']);
});

test('one fault needs one decision, and a clock that has served again needs another', (t) => {
  const outage = inOutage();
  outage.changes(3_000, 'holdover', 'disrupted', 'outvoted');
  outage.at(3_100, { kind: 'clockAnomaly', code: 'standardDisproved', source: 'rb', detail: '' });
  t.deepEqual(outage.proposed, ['n1 0-3000']);
  outage.changes(3_200, 'acquiring', 'holdover', 'acquired');
  outage.changes(3_300, 'holdover', 'disrupted', 'emptyIntersection');
  outage.ends(3_301, 300n * MS);
  t.deepEqual(outage.proposed, ['n1 0-3000', 'n1 0-3300']);
});

test('a fault proposes nothing outside an outage, after its end, or if the ten minutes cover it', (t) => {
  const none = new Outage();
  const ended = inOutage();
  const short = new Outage();
  ended.at(2_500, sampleCommand('holdover'));
  // The last report of a holdover may follow the sample that ends it.
  ended.at(2_501, holdoverCommand(START, timeOf(2_500), timeOf(4_320)));
  for (const outage of [none, ended]) outage.changes(3_000, 'synchronised', 'disrupted', 'outvoted');
  short.holdsOver(1);
  short.changes(9, 'holdover', 'disrupted', 'outvoted');
  t.deepEqual([none.proposed, ended.proposed, short.proposed], [[], [], []]);
});

test('a node cannot put time in doubt that lies before its last sample on record', (t) => {
  const outage = new Outage();
  outage.at(5_000, sampleCommand());
  outage.holdsOver(5_020);
  outage.ends(5_030, 300n * MS);
  t.deepEqual(outage.proposed, ['n1 5000-5030']);
});

test('an outage whose end was never recorded does not lengthen the proposal about the next one', (t) => {
  const outage = inOutage();
  outage.at(2_500, sampleCommand());
  outage.ends(2_600, 300n * MS, 2_500);
  t.deepEqual(outage.proposed, ['n1 2500-2600']);
});

test('a reader of the log arrives at the proposal about an outage from the record wrongReference alone', (t) => {
  const outage = inOutage();
  outage.ends(3_000, 300n * MS);
  const log = new DoubtsInLog();
  for (const [leaf, bytes] of outage.cluster.leaves.entries()) log.inspect(leaf, decode(bytes) as CborMap);
  t.deepEqual(log.doubts().map(inMinutes), ['n1 0-3000']);
});

test('version 9 refuses outages and standards, and version 10 judges no standard by its offset', (t) => {
  const commands = [
    holdoverCommand(START, START, START),
    outageCommand(START, START, null),
    sampleCommand('synchronised', 'standard', 9n * HOUR),
  ];
  const stepsAt = (version: number) => commands.map((command) => bornAt(version).propose('n1', command));
  t.deepEqual(
    stepsAt(9).map(({ accepted }) => accepted),
    [false, false, false],
  );
  t.deepEqual(
    stepsAt(10).map(({ accepted }) => accepted),
    [true, true, true],
  );
  t.is(stepsAt(10)[2]?.records[0]?.get('level'), 'ok');
});

test('a certificate of version 10 states the outage in its last extension, and version 9 refuses such a measurement', (t) => {
  for (const outage of [{ age: durNs(HOUR) }, { age: durNs(HOUR), standardPpb: 100 }]) {
    const cluster = bornAt(10);
    const older = bornAt(9);
    const facts = { ...factsOf(cluster.device('a'), 'a', 0, 0n), anomaly: 'none', outage } as const;
    cluster.measure('n1', facts);
    cluster.confirm(cluster.audit(facts.device, 1));
    cluster.restart();
    const content = cluster.stateMachine.toBeSigned(cluster.audit(facts.device, 1)) ?? new Uint8Array(0);
    t.deepEqual(decodeStatement(content).outage, outage);
    const carrier =
      outage.standardPpb === undefined ? 'the oscillator' : 'a frequency standard within 100 ppb';
    t.regex(
      confirmationLines(decodeStatement(content)).at(-1)?.text.en ?? '',
      new RegExp(`^silent for 1 h; ${carrier}`),
    );
    const value = outage.standardPpb === undefined ? '30080206034630b8a000' : '300b0206034630b8a000020164';
    t.true(Buffer.from(content).toString('hex').endsWith(value));
    t.false(older.measure('n1', { ...factsOf(older.device('a'), 'a', 0, 0n), outage }).accepted);
  }
});

const noticesIn = ({ records }: Step): readonly unknown[] =>
  records.flatMap((record) => (record.get('type') === 'notice' ? [record.get('kind')] : []));

test('subscribers are told once when half of the holdover is spent, and when the reference is back', (t) => {
  const outage = inOutage();
  t.deepEqual(noticesIn(outage.holdsOver(2_159)), []);
  const warning = outage.holdsOver(2_160).records.at(-1);
  t.deepEqual(
    [warning?.get('kind'), Object.fromEntries(warning?.get('facts') as CborMap)],
    ['holdoverRunsOut', { node: 'n1', site: 'tokyo', since: START, until: timeOf(4_320) }],
  );
  t.deepEqual(noticesIn(outage.holdsOver(2_300)), []);
  t.deepEqual(noticesIn(outage.ends(2_400, 7n * MS)), ['referenceBack']);
  t.deepEqual(noticesIn(inOutage().ends(2_100, 7n * MS)), [], 'nobody had been warned');
});

test('subscribers are told again if the end of a holdover comes nearer, but at most once an hour', (t) => {
  const outage = inOutage();
  const lasts = (minute: number, until: number) =>
    noticesIn(outage.at(minute, holdoverCommand(START, timeOf(minute), timeOf(until)))).length;
  t.deepEqual(
    [lasts(2_160, 4_320), lasts(2_170, 2_260), lasts(2_220, 2_260), lasts(2_230, 2_259)],
    [1, 0, 1, 0],
  );
  t.deepEqual(noticesIn(outage.ends(2_240, 300n * MS)), ['doubtProposed']);
});

test('the history of a clock shows the comparison at the end of an outage', (t) => {
  const detailOf = (offset: bigint | null) =>
    inOutage()
      .ends(3_000, offset)
      .leaves.flatMap((leaf) => clockFactsOf(0, leaf))
      .map((fact) => fact.kind === 'anomaly' && fact.detail);
  t.deepEqual([7n * MS, -300n * MS, null].flatMap(detailOf), [
    'the reference answers again after 180000 s; carried time - reference = +7 ms ±2 ms, no contradiction',
    'the reference answers again after 180000 s; carried time - reference = -300 ms ±2 ms, which contradicts the clock',
    'the reference answers again after 180000 s; no time was carried',
  ]);
});
