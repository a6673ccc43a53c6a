/** Tests doubts in the state machine: their causes, who may change them, and when the Merkle root of the doubts is recorded. */

import test from 'ava';
import type { Happened } from '#state-machine/commands/commands.js';
import type { Order } from '#state-machine/orders/index.js';
import type { CborMap } from '#base/cbor.js';
import { sha256 } from '#base/crypto.js';
import { taiNs, type ClockState } from '#base/time/types.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { MAX_CLOCK_DOUBTS_EACH } from '#evidence/doubts/caps.js';
import type { KeyUses } from '#evidence/doubts/causes.js';
import type { Doubt } from '#evidence/doubts/doubt.js';
import { DoubtsInLog } from '#evidence/doubts/doubts-in-log.js';
import {
  Cluster,
  bornAt,
  detailOf,
  keyOf,
  registration,
  runOf,
  S,
  START,
  typesOf,
  type Step,
} from '../../support/state-machine/cluster.js';
import { clockChange } from '../../support/state-machine/doubt-stories.js';
import { appoint, personKey, raised, recoveryFile } from '../../support/state-machine/people-story.js';

const DAY = 86_400n * S;
const EARLIER = taiNs(START - 136n * S);
const NO_USES: KeyUses = { units: [], node: null, retired: null };

const doubtsOf = (cluster: Cluster): readonly Doubt[] => cluster.stateMachine.doubts().doubts;
const rootIn = (step: Step) => step.records.find((record) => record.get('type') === 'doubtRoot');
const noticesIn = (step: Step) => step.records.filter((record) => record.get('type') === 'notice');
const askRoot = (cluster: Cluster): Step => cluster.propose('n1', { kind: 'doubtRoot' });

const report = (key: string, more: Partial<Order<'compromiseKey'>> = {}): Order => ({
  command: 'compromiseKey',
  spki: keyOf(key),
  since: null,
  reason: 'the safe was open',
  ...more,
});

const revocation = (device: string, key: string): Order<'revokeCredential'> => ({
  command: 'revokeCredential',
  device,
  spki: keyOf(key),
  reason: 'the safe was open',
});

const fault = (
  cluster: Cluster,
  from: ClockState,
  to: ClockState,
  reason?: string,
  happened?: Happened,
): Step => cluster.propose('n1', clockChange(cluster.now, from, to, reason), happened);

test('a device’s stolen key is in doubt from the stated time until the report', (t) => {
  const cluster = bornAt(7);
  const device = cluster.device('tsa1');
  const step = cluster.order('sven', { ...revocation(device, 'tsa1'), since: EARLIER });
  t.deepEqual(doubtsOf(cluster), [
    {
      id: step.leaf,
      cause: 'deviceKey',
      devices: [device],
      node: null,
      key: sha256(keyOf('tsa1')),
      since: EARLIER,
      until: START,
      reported: START,
      amendment: null,
    },
  ]);
  t.is(rootIn(step)?.get('complete'), true);
  const facts = noticesIn(step).map((notice) => [
    notice.get('kind'),
    (notice.get('facts') as Map<string, unknown>).get('since'),
  ]);
  t.deepEqual(facts, [
    ['keyCompromised', EARLIER],
    ['doubtRaised', EARLIER],
  ]);
});

test('a stolen key that several devices share raises one doubt, which a second report does not shorten', (t) => {
  const cluster = bornAt(7);
  const first = cluster.device('tsa1');
  const second = cluster.device('tsa2');
  cluster.device('tsa3');
  cluster.order('ada', { command: 'addCredential', device: second, spki: keyOf('tsa1') });
  cluster.order('sven', revocation(first, 'tsa1'));
  t.true(cluster.order('sven', report('tsa1', { since: taiNs(START) })).accepted);
  t.like(doubtsOf(cluster), [{ devices: [first, second].sort(), since: null }]);
  t.is(doubtsOf(cluster).length, 1);
  t.is(cluster.stateMachine.doubts().unknownUntil, null);
});

test('a stolen key causes a doubt even if the report dates the theft in the future', (t) => {
  const cluster = new Cluster();
  cluster.order('sven', report('n1', { since: taiNs(START + DAY) }));
  t.like(doubtsOf(cluster), [{ cause: 'nodeKey', node: 'n1', since: START, until: START }]);
});

test('the theft of a unit notifies only the unit’s subscriber, and opens an incident that names the subscriber', (t) => {
  const cluster = bornAt(7);
  const device = cluster.device('tsa1');
  cluster.order('ada', { ...registration('other'), subscriber: 's-2' });
  const step = cluster.order(
    'sven',
    report('unit', { since: EARLIER, uses: { ...NO_USES, units: [device] } }),
  );
  t.like(doubtsOf(cluster), [{ cause: 'unitKey', devices: [device], since: EARLIER, until: START }]);
  const told = step.records.filter((record) => record.has('subscribers'));
  t.deepEqual(
    told.map((record) => [record.get('kind') ?? record.get('type'), record.get('subscribers')]),
    [
      ['incident', ['s-1']],
      ['keyCompromised', ['s-1']],
      ['doubtRaised', ['s-1']],
    ],
  );
});

test('the theft of a replaced issuing key puts in doubt only the time before the replacement', (t) => {
  const uses = { ...NO_USES, node: 'n1', retired: EARLIER };
  const doubtsAfter = (since: bigint) => {
    const cluster = new Cluster();
    cluster.order('sven', report('old', { since: taiNs(since), uses }));
    return doubtsOf(cluster);
  };
  t.like(doubtsAfter(EARLIER - DAY), [{ cause: 'nodeKey', node: 'n1', until: EARLIER, reported: START }]);
  t.deepEqual(doubtsAfter(EARLIER + S), []);
});

test('reporting an unknown key as stolen marks the list of doubts incomplete, unless the report states all uses of the key', (t) => {
  const completeAfter = (order: Order): unknown => {
    const cluster = new Cluster();
    cluster.order('sven', order);
    return rootIn(cluster.steps.find((step) => rootIn(step) !== undefined) ?? askRoot(cluster))?.get(
      'complete',
    );
  };
  t.is(completeAfter(report('a unit, perhaps')), false);
  t.is(completeAfter(report('a unit, perhaps', { uses: { ...NO_USES, partial: true } })), false);
  t.is(completeAfter(report('never used', { uses: NO_USES })), true);
  t.is(completeAfter(report('olga')), true);
});

const transitions: readonly (readonly [
  from: ClockState,
  to: ClockState,
  reason: string | undefined,
  isFault: boolean,
])[] = [
  ['synchronised', 'disrupted', 'emptyIntersection', true],
  ['holdover', 'disrupted', 'outvoted', true],
  ['synchronised', 'disrupted', undefined, true],
  ['synchronised', 'quarantined', 'referenceAnomaly', true],
  ['synchronised', 'outOfTolerance', 'excessRate', true],
  ['synchronised', 'unsynchronised', 'leapLearnt', true],
  ['holdover', 'outOfTolerance', 'boundAboveHoldLimit', false],
  ['synchronised', 'disrupted', 'suspended', false],
  ['synchronised', 'holdover', 'noSamples', false],
  ['unsynchronised', 'quarantined', undefined, false],
  ['acquiring', 'unsynchronised', 'leapLearnt', false],
];

for (const [from, to, reason, isFault] of transitions)
  test(`a clock that goes from ${from} to ${to} (${reason ?? 'no reason'}) causes ${isFault ? 'a' : 'no'} doubt`, (t) => {
    const cluster = new Cluster();
    fault(cluster, from, to, reason);
    t.deepEqual(
      doubtsOf(cluster).map(({ cause, node, since, until }) => [cause, node, since, until]),
      isFault ? [['clockFault', 'n1', START - 600n * S, START]] : [],
    );
  });

test('a clock fault that is recorded late puts in doubt the ten minutes before the fault happened', (t) => {
  const cluster = new Cluster();
  const at = taiNs(START - DAY);
  cluster.propose('n1', clockChange(at, 'synchronised', 'disrupted', 'disputed'), {
    earliest: at,
    latest: at,
  });
  t.like(doubtsOf(cluster), [{ since: at - 600n * S, until: at, reported: START }]);
});

test('a faulty clock that reads years ahead lengthens its doubt by ten minutes at most', (t) => {
  const cluster = new Cluster();
  cluster.propose('n1', clockChange(START + 3650n * DAY, 'synchronised', 'disrupted', 'outvoted'));
  t.like(doubtsOf(cluster), [{ since: START - 600n * S, until: START + 600n * S }]);
});

test('a node can restart after a doubt was raised before any clock had served time', (t) => {
  const cluster = bornAt(7);
  cluster.now = 0n;
  fault(cluster, 'acquiring', 'disrupted', 'outvoted');
  t.deepEqual(doubtsOf(cluster), [], 'nothing was certified yet');
  t.true(cluster.order('sven', report('n2')).accepted);
  t.notThrows(() => cluster.restart());
});

test('a lasting clock fault raises one doubt, and a node’s repeated faults cannot fill the list of doubts', (t) => {
  const cluster = bornAt(7);
  fault(cluster, 'synchronised', 'disrupted', 'innovation');
  fault(cluster, 'disrupted', 'quarantined', 'referenceAnomaly');
  t.is(doubtsOf(cluster).length, 1);
  for (let i = 0; i < MAX_CLOCK_DOUBTS_EACH + 2; i++) {
    cluster.now += S;
    fault(cluster, 'synchronised', 'disrupted', 'innovation');
  }
  t.is(doubtsOf(cluster).length, MAX_CLOCK_DOUBTS_EACH);
  t.is(doubtsOf(cluster).at(-1)?.until, taiNs(cluster.now), 'the newest fault is still covered');
});

test('a recovery puts in doubt the time since the last surviving record', (t) => {
  const cluster = new Cluster();
  const at = taiNs(START + 50n * S);
  const step = cluster.propose('n1', { kind: 'recovery', file: recoveryFile(cluster), at });
  t.like(doubtsOf(cluster), [
    { id: step.leaf, cause: 'recovery', devices: [], node: null, since: START, until: at },
  ]);
});

test('stops, suspended keys and entries of the register cause no doubt', (t) => {
  const cluster = new Cluster();
  const device = cluster.device('tsa1');
  const orders: readonly Order[] = [
    { command: 'stopClient', device, reason: 'drifts' },
    { command: 'suspendCredential', device, spki: keyOf('tsa1'), reason: 'mislaid' },
    { command: 'openEntry', entries: [{ kind: 'incident', fields: {} }] },
  ];
  for (const order of orders) t.is(cluster.order('ada', order).reason, '');
  t.deepEqual(doubtsOf(cluster), []);
});

test('raising a doubt takes one signature, correcting or withdrawing it takes two, and the stolen key stays refused', (t) => {
  const cluster = new Cluster();
  cluster.order('ada', appoint('bob', 'admin'));
  cluster.order('ada', appoint('eve', 'admin'));
  const approvals = { permits: { signatures: 2, roles: ['admin'] } } as const;
  cluster.order('ada', { command: 'setClusterPolicy', basedOn: 1, change: { audit: {}, approvals } });
  const doubt = cluster.order('sven', report('n2')).leaf ?? 0;
  const signedByTwo = (order: Order): Step => {
    const before = doubtsOf(cluster);
    const waiting = cluster.order('sven', order).records[0]?.get('waiting') as Uint8Array;
    t.is(doubtsOf(cluster), before, 'one signature changes nothing');
    return cluster.order('bob', { command: 'approveOrder', waiting }, { key: personKey('bob') });
  };
  const original = { since: null, until: START };
  cluster.now += 10n * S;
  const correction = {
    command: 'correctDoubt',
    doubt,
    since: EARLIER,
    until: taiNs(START),
    reason: 'the camera',
  } as const;
  const corrected = signedByTwo(correction);
  t.like(doubtsOf(cluster), [
    { since: EARLIER, amendment: { kind: 'corrected', time: cluster.now, original } },
  ]);
  const withdrawn = signedByTwo({ command: 'withdrawDoubt', doubt, reason: 'a false alarm' });
  t.like(doubtsOf(cluster), [{ reported: START, amendment: { kind: 'withdrawn', original } }]);
  t.deepEqual(
    [corrected, withdrawn].map((step) => [noticesIn(step)[0]?.get('kind'), rootIn(step) !== undefined]),
    [
      ['doubtCorrected', true],
      ['doubtWithdrawn', true],
    ],
  );
  t.true(cluster.stateMachine.isKeyRetired(keyOf('n2')));
  signedByTwo(correction);
  t.like(
    doubtsOf(cluster),
    [{ amendment: { kind: 'corrected', original } }],
    'a wrong withdrawal can be undone',
  );
});

test('invalid orders about doubts are refused', (t) => {
  const cluster = new Cluster();
  const id = cluster.order('sven', report('n2')).leaf ?? 0;
  const known = doubtsOf(cluster)[0] as Doubt;
  const correction = { command: 'correctDoubt', doubt: id, since: null, until: EARLIER, reason: '' } as const;
  const entering = (doubt: Partial<Doubt>, logSize: number | null = null): Order => ({
    command: 'enterDoubts',
    doubts: [{ ...known, id: 0, ...doubt }],
    logSize,
  });
  const refusal = (order: Order, by = 'ada'): string => {
    const step = cluster.order(by, order);
    return `${step.reason}: ${detailOf(step)}`;
  };
  t.regex(refusal(correction, 'olga'), /^ROLE_NOT_ALLOWED/);
  t.regex(refusal({ ...correction, doubt: id + 1 }), /^DOUBT_UNKNOWN/);
  t.regex(refusal({ ...correction, since: taiNs(START) }), /ends before it begins/);
  t.regex(refusal({ ...correction, until: taiNs(START + S) }), /ends in the future/);
  t.regex(refusal(entering({ id: 10_000 })), /no record 10000/);
  t.regex(refusal(entering({}, 10_000)), /fewer than 10000 leaves/);
  t.regex(refusal(entering({ node: null })), /do not fit its cause/);
  t.regex(refusal(entering({ cause: 'unitKey', node: null })), /do not fit its cause/);
  t.deepEqual(doubtsOf(cluster), [known]);
  const withdrawal = { command: 'withdrawDoubt', doubt: id, reason: '' } as const;
  t.true(cluster.order('ada', withdrawal).accepted);
  t.regex(refusal(withdrawal), /already withdrawn/);
});

test('after the upgrade to version 7, the list of doubts is incomplete until `doubt enter` covers the whole earlier log', (t) => {
  const cluster = raised(7);
  const size = cluster.leaves.length;
  const enter = (logSize: number | null) =>
    cluster.order('ada', { command: 'enterDoubts', doubts: [], logSize });
  t.is(rootIn(askRoot(cluster))?.get('complete'), false);
  enter(null);
  enter(size - 1);
  cluster.restart();
  t.is(cluster.stateMachine.doubts().unknownUntil, size - 1);
  t.is(rootIn(enter(size))?.get('complete'), true);
  t.is(rootIn(askRoot(bornAt(7)))?.get('complete'), true, 'a cluster born at 7 needs no such order');
});

test('the dry run of `doubt enter` accepts an order that covers the whole log', (t) => {
  const cluster = raised(7);
  const logSize = cluster.leaves.length;
  const { statement, body, signer } = cluster.signed('ada', { command: 'enterDoubts', doubts: [], logSize });
  t.is(
    cluster.stateMachine.checkOrder({ statement, body, signer, time: taiNs(cluster.now), logSize }).refusal,
    null,
  );
});

test('`doubt enter` leaves the list incomplete if an unknown key was reported stolen after the order was prepared', (t) => {
  const cluster = raised(7);
  const logSize = cluster.leaves.length;
  cluster.order('sven', report('a unit, perhaps'));
  t.true(cluster.order('ada', { command: 'enterDoubts', doubts: [], logSize }).accepted);
  t.not(cluster.stateMachine.doubts().unknownUntil, null);
});

test('a root of the doubts is recorded on request at most once a second, and at once for a new device', (t) => {
  const cluster = new Cluster();
  cluster.device('tsa1');
  const first = askRoot(cluster);
  t.deepEqual([rootIn(first)?.get('size'), first.bodies.length], [2, 1]);
  const again = askRoot(cluster);
  t.deepEqual([again.records.length, again.leaf], [0, first.leaf]);
  cluster.now += S;
  cluster.restart();
  const later = askRoot(cluster);
  t.deepEqual(
    [rootIn(later)?.get('root'), later.bodies],
    [rootIn(first)?.get('root'), []],
    'the tree is not built again',
  );
  cluster.device('tsa2');
  t.is(rootIn(askRoot(cluster))?.get('size'), 3);
});

test('a root of the doubts is recorded once a day without a request', (t) => {
  const cluster = new Cluster();
  for (let hour = 0; hour <= 72; hour++) {
    cluster.propose('n1', { kind: 'checkpoint' });
    cluster.now += 3_600n * S;
  }
  t.is(cluster.steps.filter((step) => rootIn(step) !== undefined).length, 3);
});

test('a cluster at version 6 keeps no doubts, and refuses the commands and fields of version 7', (t) => {
  const cluster = bornAt(6);
  const device = cluster.device('tsa1');
  const steps = [
    askRoot(cluster),
    cluster.order('ada', { ...revocation(device, 'tsa1'), since: EARLIER }),
    cluster.order('ada', report('unit', { uses: NO_USES })),
    cluster.order('ada', { command: 'enterDoubts', doubts: [], logSize: 1 }),
  ];
  t.deepEqual(
    steps.map(({ reason }) => reason),
    Array.from(steps, () => 'MALFORMED'),
  );
  cluster.now += 2n * DAY;
  t.deepEqual(typesOf(cluster.order('ada', report('unit'))), ['keyCompromised', 'incident']);
  t.deepEqual(doubtsOf(cluster), []);
});

test('the doubts derived from the log equal the doubts in the state, also after a restart', (t) => {
  const cluster = bornAt(7);
  const device = cluster.device('tsa1');
  cluster.propose('n1', { kind: 'nodeStarted', run: runOf('n1'), version: '1', supports: 7 });
  const doubt = cluster.order('sven', revocation(device, 'tsa1')).leaf ?? 0;
  cluster.order('sven', report('unit', { uses: { ...NO_USES, units: [device] } }));
  cluster.restart();
  fault(cluster, 'synchronised', 'disrupted', 'outvoted');
  cluster.order('ada', { command: 'correctDoubt', doubt, since: EARLIER, until: taiNs(START), reason: '' });
  cluster.order('sven', report('a unit, perhaps'));
  cluster.restart();
  const found = new DoubtsInLog();
  cluster.leaves.forEach((leaf, index) => found.inspect(index, recordOf(leaf) ?? new Map()));
  const { doubts, unknownUntil } = cluster.stateMachine.doubts();
  t.is(doubts.length, 3);
  t.deepEqual(found.recorded, { doubts, unknownUntil });
});

test('subscribers whose devices share a stolen key are each notified about their own device only', (t) => {
  const cluster = new Cluster();
  const first = cluster.device('tsa1');
  cluster.order('ada', { ...registration('other'), subscriber: 's-2', spki: keyOf('tsa1') });
  const second = cluster.stateMachine.devices().find(({ subscriber }) => subscriber === 's-2')?.id;
  const told = noticesIn(cluster.order('sven', revocation(first, 'tsa1')))
    .filter((record) => record.get('kind') === 'keyCompromised')
    .map((record) => [record.get('subscribers'), (record.get('facts') as CborMap).get('device')]);
  t.deepEqual(told, [
    [['s-1'], first],
    [['s-2'], second],
  ]);
});

test('all subscribers are notified of the theft of a replaced issuing key, even if it causes no doubt', (t) => {
  const uses = { ...NO_USES, node: 'n1', retired: EARLIER };
  const step = new Cluster().order('sven', report('old', { since: taiNs(EARLIER + S), uses }));
  const told = noticesIn(step).filter((record) => record.get('kind') === 'keyCompromised');
  t.deepEqual(
    told.map((record) => record.has('subscribers')),
    [false],
  );
});
