/** Tests that the laboratory's commentary describes only events that were observed. A real laboratory never fails here, so the observations are made up. */

import test from 'ava';
import { withNextLeap } from '#lab/lab-time.js';
import { leapListOf } from '#base/time/leap-table.js';
import type { LeapPassage } from '#lab/leap-second/passage.js';
import {
  releasableClocks,
  type NodeAnswer,
  type SeenCertificate,
  type LabObservation,
  type TsaObservation,
} from '#lab/watching/observation.js';
import {
  extendTrail,
  narrateLeapSecond,
  narrate,
  startTrail,
  type SimpleControl,
} from '#lab/watching/narration.js';
import { joinMessages } from '#lab/messages.js';
import { builtinLeapTable, parseLeapTable, taiFromDate, type LeapEntry } from '#base/time/leap-table.js';
import { NS_PER_MS, taiNs } from '#base/time/types.js';

const NODES = ['tokyo', 'osaka', 'fukuoka'];
const table = withNextLeap(builtinLeapTable, taiFromDate(Date.UTC(2031, 1, 10)));
const leap = table.entries.at(-1) as LeapEntry;
const OLD = leap.taiMinusUtc - 1;
const NEW = leap.taiMinusUtc;

const certificate = (serial: number, ms = 0, taiMinusUtc: number | null = NEW): SeenCertificate => ({
  sequence: serial,
  serial,
  node: 'osaka',
  dated: taiNs(leap.sinceTai + BigInt(ms) * NS_PER_MS),
  taiMinusUtc,
  receivedMs: serial * 100,
});

const offBy = (ms: bigint) => ({ decided: { passed: false, low: ms * NS_PER_MS, high: ms * NS_PER_MS } });

interface Differences {
  readonly nodes?: Partial<NodeAnswer>;
  readonly stopped?: string;
  readonly isMoved?: boolean;
  readonly honest?: Partial<TsaObservation>;
  readonly wrong?: Partial<TsaObservation>;
}

function sight({ nodes, stopped, isMoved = false, honest, wrong }: Differences = {}): LabObservation {
  const time = { tai: leap.sinceTai, taiMinusUtc: NEW };
  const clock = { clock: 'serving', epoch: 1, samples: 9, time, leapList: '', hears: NODES } as const;
  const answer = {
    holdoverLeft: null,
    leader: 'tokyo',
    term: 1,
    records: 10,
    isWell: true,
    ...clock,
    ...nodes,
  };
  const counts = { interruptions: 0, certificates: 1, decisions: 1 };
  const tsa = { name: '', mayIssue: true, isStopped: false, certificate: certificate(9), ...counts };
  return {
    positions: {
      isNodeStopped: stopped !== undefined,
      isLinkCut: false,
      isTsaRight: false,
      isReferenceMoved: isMoved,
      isReferenceSilent: false,
    },
    nodes: NODES.map((name) => ({
      name,
      isRunning: name !== stopped,
      answer: name === stopped ? null : answer,
    })),
    honest: { ...tsa, ...offBy(0n), ...honest },
    wrong: { ...tsa, ...offBy(700n), ...wrong },
  };
}

function told(lever: SimpleControl, ...sights: readonly Differences[]): string {
  const { ending, sentences } = narrate(sights.map(sight).reduce(extendTrail, startTrail(lever, sight())));
  return `${ending}: ${joinMessages(sentences).en}`;
}

test('the narration says that certificates continue only after one was measured since the loss', (t) => {
  const elected = { stopped: 'tokyo', nodes: { leader: 'osaka', term: 2, records: 20 } };
  t.is(told('stop-node', { stopped: 'tokyo' }), 'watching: Tokyo was killed without warning.');
  t.regex(
    told('stop-node', elected, { ...elected, honest: { certificate: certificate(19) } }),
    /^watching.*Osaka was elected to lead\.$/,
  );
  const after = (interruptions: number): string =>
    told('stop-node', elected, { ...elected, honest: { certificate: certificate(30), interruptions } });
  t.regex(after(0), /^goesOn.*: Osaka and Fukuoka\. .* pause was 2\.1 s, and tsa-honest never had to stop/);
  t.regex(after(1), /After 2\.1 s without one/);
});

test('the narration describes a jump of the reference as the clocks experienced it', (t) => {
  const later = { honest: { certificate: certificate(30) }, wrong: { decisions: 9 } };
  t.is(told('move-reference', {}, later), 'watching: The reference clock jumped back by 200 ms.');
  const believed = { nodes: { epoch: 2 }, ...later, wrong: { decisions: 9, ...offBy(900n) }, isMoved: true };
  t.regex(
    told('release-clocks', { nodes: { epoch: 2 } }, believed),
    /^misled: .* believe a wrong time.* \+900 ms/,
  );
  const held = { nodes: { epoch: 2, clock: 'held' }, honest: { mayIssue: false } } as const;
  t.regex(told('move-reference', held), /^stopped: .* noticed .* wait for a person/);
});

test('the narration of an outage waits for the holdover, and says how long the clocks last', (t) => {
  t.is(told('silence-reference', {}), 'watching: The reference clock stopped answering.');
  const nodes = { holdoverLeft: 1_000_000n * NS_PER_MS };
  t.regex(
    told('silence-reference', { nodes }, { nodes, honest: { certificate: certificate(30) } }),
    /^goesOn: .* stop in 16 minutes.* issued certificate 30/,
  );
  t.is(told('resume-reference', { nodes }), 'watching: The reference clock answers again.');
});

test('each way in which a leap second can go wrong is found', (t) => {
  const certificates = [certificate(1, -1001, OLD), certificate(2, 0, NEW)];
  const right = {
    table,
    leap,
    before: sight(),
    after: sight(),
    certificates,
    refused: 1,
    reading: null,
    recorded: NODES,
  };
  t.is(narrateLeapSecond(right).ending, 'goesOn');
  const faults: readonly (readonly [Partial<LeapPassage>, string])[] = [
    [{ recorded: ['osaka'] }, 'The log has no record of it by Tokyo and Fukuoka.'],
    [{ after: sight({ nodes: { epoch: 2 } }) }, 'was disrupted'],
    [
      { after: sight({ nodes: { time: { tai: leap.sinceTai, taiMinusUtc: OLD } } }) },
      'does not say TAI − UTC',
    ],
    [{ after: sight({ wrong: offBy(1700n) }) }, 'slipped by 1000 ms'],
    [{ certificates: [certificate(3, 0, null)] }, 'Certificate 3 does not verify'],
    [{ certificates: [certificate(4, 0, OLD)] }, 'Certificate 4 is dated wrongly'],
    [{ certificates: [certificate(5, -500, OLD)] }, 'Certificate 5 is dated wrongly'],
  ];
  for (const [fault, words] of faults) {
    const { ending, sentences } = narrateLeapSecond({ ...right, ...fault });
    t.true(ending === 'wrong' && joinMessages(sentences).en.includes(words), words);
  }
});

test('the list of a laboratory reads back, and its leap seconds end one month after another', (t) => {
  const next = withNextLeap(table, taiNs(0n));
  t.deepEqual(parseLeapTable(Buffer.from(leapListOf(next)).toString(), next.source), next);
  const days = next.entries
    .slice(-2)
    .map(({ posixSeconds }) => new Date(Number(posixSeconds) * 1000).toISOString());
  t.deepEqual(days, ['2031-03-01T00:00:00.000Z', '2031-04-01T00:00:00.000Z']);
});

test('a held clock is not released while the other two could still outvote it', (t) => {
  const releasable = (...clocks: NodeAnswer['clock'][]) =>
    releasableClocks({
      ...sight(),
      nodes: clocks.flatMap((clock, at) => sight({ nodes: { clock } }).nodes[at] ?? []),
    });
  t.deepEqual(releasable('held', 'searching', 'searching'), []);
  t.deepEqual(releasable('held', 'held', 'searching'), ['tokyo', 'osaka']);
  t.deepEqual(releasable('serving', 'serving', 'held'), ['fukuoka']);
});
