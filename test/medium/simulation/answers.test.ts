/** Runs a few of the simulations of `npm run answers`, which compare the answers about tokens with the simulated truth. */
import test from 'ava';
import { loadBuild } from '../../support/answers/builds.js';
import { SLEWED_PAUSE, describeSeed, type Traits } from '../../support/answers/description.js';
import { CONTRADICTED, PLAIN, FROZEN_CLUSTER_TIME } from '../../support/answers/mutants.js';
import { emptyFiguresOf, emptySummary, failuresOf, report } from '../../support/answers/summary.js';
import { S } from '../../support/simulation/units.js';
import { isFullRun } from '../../support/runs.js';

/** The short run takes these: a world for each method of auditing, and one with a fast slew. */
const firstWorlds: Readonly<Record<string, Traits>> = {
  'a TSA with the SDK leaves': { method: 'sdk', interval: S, changes: ['leaving'] },
  'the recording unit behind a gate is stolen': {
    method: 'agent',
    interval: S,
    records: true,
    faults: ['stolenUnitKey'],
  },
  'VMware Tools makes up the pause of a recording gate’s host': SLEWED_PAUSE,
  'a TSA that is audited by token goes wrong, and is stopped': {
    method: 'byToken',
    interval: 5 * S,
    faults: ['hostClock'],
    reactions: ['stop'],
  },
};

const worlds: Readonly<Record<string, Traits>> = {
  ...firstWorlds,
  'the host of a recording gate is paused': {
    method: 'agent',
    interval: S,
    records: true,
    faults: ['pause'],
  },
  'a paused host reaches one site, and its agent is restarted': { ...CONTRADICTED, interval: 2 * S },
  'systemd-timesyncd makes up the pause of a recording gate’s host': {
    ...SLEWED_PAUSE,
    timeDaemon: 'timesyncd',
  },
  'the host of a recording gate loses its power': {
    method: 'agent',
    interval: 5 * S,
    records: true,
    changes: ['restart'],
  },
  'a TSA is stopped while no clock of the TAA serves': {
    ...FROZEN_CLUSTER_TIME,
    interval: 3 * S,
    outageAct: 'stop',
  },
  'a thief lists tokens while the leader has no time': {
    ...FROZEN_CLUSTER_TIME,
    interval: 3 * S,
    records: true,
    sites: 3,
    outageOf: 'leader',
    outageAct: 'theft',
  },
  'the TAA is down for three days': { method: 'agent', interval: S, records: true, hasLongOutage: true },
  'a wrong host is replaced, and people state when it stopped': {
    method: 'byToken',
    interval: 5 * S,
    faults: ['hostClock'],
    moves: ['replacement', 'correction'],
    isEndless: true,
    clockStep: 12 * S,
  },
};

let build: ReturnType<typeof loadBuild> | undefined;

for (const [story, traits] of Object.entries(isFullRun() ? worlds : firstWorlds))
  test.serial(`every token gets a true answer if ${story}`, async (t) => {
    t.timeout(600_000);
    const checkWorld = await (build ??= loadBuild());
    const summary = emptySummary();
    await checkWorld(describeSeed(1, { ...PLAIN, ...traits }), summary);
    t.deepEqual(failuresOf(summary), []);

    t.true('yes' in summary.answers || 'yesWithoutInterlock' in summary.answers);
  });

test('a figure without samples is named as a failure, and never reads 100 %', (t) => {
  const summary = {
    ...emptySummary(),
    withoutFaults: { yes: 5 },
    awayFromFaults: { yes: 1, notShown: 1 },
    ofRecordingGates: { yes: 1 },
    right: { yes: 6 },
    confirmed: { yes: 1 },
  };
  t.regex(emptyFiguresOf(summary).join('\n'), /^the run has no honest token after the reported theft[^\n]*$/);
  t.regex(report(summary), /of a recording unit: no samples/);
  t.deepEqual(emptyFiguresOf({ ...summary, afterTheft: { yes: 1 } }), []);
});

test('a run fails if fewer than 99 % of the tokens of recording gates get a plain Yes', (t) => {
  const failuresWith = (others: number) =>
    failuresOf({ ...emptySummary(), ofRecordingGates: { yes: 99, 'not plain: yes': others } });
  t.deepEqual(failuresWith(1), []);
  t.regex(failuresWith(2).join(), /fewer than 99 % of the tokens of recording gates get a plain Yes/);
});

test('any 100 worlds have a sound recording gate that is restarted', (t) => {
  for (const from of [1, 777, 930_000_001]) {
    const sound = Array.from({ length: 100 }, (_, at) => describeSeed(from + at)).filter(
      ({ faults, moves, hasLongOutage }) => faults.length + moves.length === 0 && !hasLongOutage,
    );
    t.true(
      sound.some(
        ({ method, records, changes }) => method === 'agent' && records && changes.includes('restart'),
      ),
    );
  }
});
