/** Tests which doubts each kind of record causes, both in the state machine and in the programs that derive doubts from the log. */

import test from 'ava';
import { decode, encode, type CborMap, type CborObject } from '#base/cbor.js';
import { sha256 } from '#base/crypto.js';
import { HOUR, NS_PER_S as S, taiNs } from '#base/time/types.js';
import { MAX_CLOCK_DOUBTS_EACH, MAX_PROPOSED_EACH } from '#evidence/doubts/caps.js';
import { doubtsAfter } from '#evidence/doubts/causes.js';
import { OPEN_END, type Doubt } from '#evidence/doubts/doubt.js';
import { DoubtsInLog } from '#evidence/doubts/doubts-in-log.js';
import { NO_DOUBTS, type KnownDoubts } from '#evidence/doubts/known-doubts.js';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { amended, doubtOf, period } from '../../../support/evidence/stories/plain-doubts.js';

const NOW = 1_800_000_000n * S;
const SPKI = Uint8Array.of(1, 2, 3);

const recordOf = (fields: CborObject): CborMap => decode(encode({ time: NOW, ...fields })) as CborMap;
const after = (doubts: readonly Doubt[], fields: CborObject, version = SUPPORTED_VERSION): KnownDoubts =>
  doubtsAfter({ ...NO_DOUBTS, doubts }, 20, recordOf(fields), version);
const periodsOf = (doubts: readonly Doubt[] = []) => doubts.map(({ since, until }) => ({ since, until }));

// ---- the clocks of nodes -------------------------------------------------------------------------------------------

const transition = (from: string, to: string, reason?: string, more: CborObject = {}): CborObject => ({
  type: 'clockTransition',
  node: 'n1',
  from,
  to,
  reason,
  ...more,
});

const transitions = [
  ['synchronised', 'disrupted', 'outvoted', true],
  ['holdover', 'quarantined', undefined, true],
  ['synchronised', 'disrupted', undefined, true],
  ['unsynchronised', 'quarantined', 'outvoted', true],
  ['synchronised', 'holdover', 'excessRate', true],
  ['holdover', 'unsynchronised', 'leapLearnt', true],
  ['unsynchronised', 'disrupted', 'leapLearnt', false],
  ['unsynchronised', 'disrupted', undefined, false],
  ['synchronised', 'disrupted', 'suspended', false],
  ['synchronised', 'disrupted', 'machineDisrupted', false],
  ['disrupted', 'disrupted', 'outvoted', false],
  ['synchronised', 'holdover', undefined, false],
] as const;

test('a change of a clock causes a doubt only if the clock may have been wrong while it served', (t) => {
  for (const [from, to, reason, isFault] of transitions)
    t.is(after([], transition(from, to, reason)).doubts.length, Number(isFault), `${from} ${to} ${reason}`);
});

test('a clock fault covers the ten minutes before it was noticed, and a plausible reading of that clock', (t) => {
  const secondsOf = (more: CborObject) =>
    after([], transition('synchronised', 'disrupted', 'outvoted', more)).doubts.flatMap(({ since, until }) =>
      [since ?? 0n, until].map((time) => Number((time - NOW) / S)),
    );
  t.deepEqual(secondsOf({}), [-600, 0]);
  t.deepEqual(secondsOf({ happened: { earliest: NOW - HOUR } }), [-4_200, -3_600]);
  t.deepEqual(secondsOf({ happened: { earliest: -1 } }), [-600, 0]);
  t.deepEqual(secondsOf({ happened: { earliest: NOW + HOUR } }), [-600, 0]);
  t.deepEqual(secondsOf({ clock: { best: NOW + 30n * S } }), [-600, 30]);
  t.deepEqual(secondsOf({ clock: { best: NOW + HOUR } }), [-600, 600]);
  t.deepEqual(secondsOf({ time: 0 }), [], 'no node has known the time yet');
});

test('a further report of a faulty clock adds a doubt unless the same fault goes on', (t) => {
  const fault = doubtOf({ cause: 'clockFault', node: 'n1', until: taiNs(NOW - S) });
  const isAdded = (known: Doubt, from = 'disrupted'): boolean =>
    after([known], transition(from, 'quarantined', 'outvoted')).doubts.length === 2;
  t.false(isAdded(fault));
  t.true(isAdded(fault, 'synchronised'), 'the clock has served since');
  t.true(isAdded({ ...fault, until: taiNs(NOW - HOUR) }), 'the known fault is old');
  t.true(isAdded(amended(fault, 'withdrawn')));
  t.true(isAdded({ ...fault, node: 'n2' }));
  t.true(isAdded({ ...fault, cause: 'nodeKey' }));
});

test('beyond the cap, a clock fault lengthens a doubt at version 7, joins a proposal at version 8, and stays apart later', (t) => {
  const fault = doubtOf({ cause: 'clockFault', node: 'n1' });
  const faults = (count: number) => Array.from({ length: count }, (_, i) => ({ ...fault, id: 100 + i }));
  const known = { ...NO_DOUBTS, doubts: faults(MAX_CLOCK_DOUBTS_EACH), proposed: faults(MAX_PROPOSED_EACH) };
  const record = recordOf(transition('synchronised', 'disrupted', 'outvoted'));
  const lastPeriodsAt = (version: number) => {
    const { doubts, proposed = [] } = doubtsAfter(known, 1_000, record, version);
    return [doubts, proposed].flatMap((list) => periodsOf(list.slice(-1)));
  };
  const old = { since: fault.since, until: fault.until };
  const lengthened = { ...old, until: taiNs(NOW) };
  const apart = { since: taiNs(NOW - 600n * S), until: taiNs(NOW) };
  t.deepEqual(lastPeriodsAt(7), [lengthened, old]);
  t.deepEqual(lastPeriodsAt(8), [old, lengthened]);
  for (const version of [9, SUPPORTED_VERSION]) t.deepEqual(lastPeriodsAt(version), [old, apart]);
});

// ---- stolen keys ---------------------------------------------------------------------------------------------------

test('the doubt about a stolen key ends when the key was retired or refused', (t) => {
  const doubtsOf = (fields: CborObject) =>
    after([], { type: 'keyCompromised', time: 500, spki: SPKI, ...fields }).doubts.map(
      ({ cause, node, devices, since, until }) => `${cause} ${node ?? devices.join()} ${since}-${until}`,
    );
  const issuing = { holder: 'n1', issuing: true };
  const ofNode = { node: 'n2', units: [], retired: 300 };
  const ofUnit = { units: ['d-1'], retired: 300 };
  t.deepEqual(doubtsOf({ ...issuing, since: 100 }), ['nodeKey n1 100-500']);
  t.deepEqual(doubtsOf({ ...issuing, since: 900 }), ['nodeKey n1 500-500']);
  t.deepEqual(doubtsOf({ ...issuing, uses: ofNode }), ['nodeKey n1 null-500']);
  t.deepEqual(doubtsOf({ holder: 'n1' }), [], 'another key of a node signs no certificates');
  t.deepEqual(doubtsOf({ uses: ofNode }), ['nodeKey n2 null-300']);
  t.deepEqual(doubtsOf({ uses: ofNode, since: 100 }), ['nodeKey n2 100-300']);
  t.deepEqual(doubtsOf({ uses: ofNode, since: 400 }), [], 'stolen after it was replaced');
  t.deepEqual(doubtsOf({ uses: ofUnit, since: 400 }), ['unitKey d-1 400-400']);
  t.deepEqual(doubtsOf({ uses: { ...ofUnit, retired: 900 } }), ['unitKey d-1 null-500']);
});

test('a report from before version 7 dates the theft of its own key, and no other doubt', (t) => {
  const log = new DoubtsInLog();
  const refusal = (device: string, spki: Uint8Array) => ({
    type: 'credential',
    change: 'compromised',
    device,
    spki,
  });
  const records = [
    { type: 'genesis', stateMachineVersion: 6 },
    transition('synchronised', 'disrupted', 'outvoted'),
    refusal('d-1', Uint8Array.of(9)),
    { type: 'keyCompromised', spki: Uint8Array.of(9) },
    refusal('d-2', SPKI),
    { type: 'keyCompromised', spki: SPKI, since: NOW - HOUR },
    { ...refusal('d-3', Uint8Array.of(8)), change: 'suspended' },
  ];
  for (const [leaf, fields] of records.entries()) log.inspect(leaf, recordOf(fields));
  t.deepEqual(
    log.doubts().map(({ key, since }) => [key, since]),
    [
      [null, NOW - 600n * S],
      [sha256(Uint8Array.of(9)), null],
      [sha256(SPKI), NOW - HOUR],
    ],
  );
  t.is(log.recorded, null);
});

// ---- the clocks of TSAs --------------------------------------------------------------------------------------------

const wrongTime = doubtOf({ cause: 'wrongTime', devices: ['d-1'] });
const restated = (since: number, until: number | bigint, more: CborObject = {}): CborObject => ({
  type: 'wrongTime',
  device: 'd-1',
  doubt: 7,
  since,
  until,
  ...more,
});

test('a run of failures asks people again only about the time that they have not decided', (t) => {
  const decided = { ...amended(wrongTime, 'corrected'), ...period(120, 180) };
  const proposedAfter = (since: number, until: number, version?: number) => {
    const known = after([decided], restated(since, until), version);
    t.deepEqual(known.doubts, [decided]);
    return periodsOf(known.proposed);
  };
  t.deepEqual(proposedAfter(100, 200), []);
  t.deepEqual(proposedAfter(50, 150), [period(50, 100)]);
  t.deepEqual(proposedAfter(150, 250), [period(200, 250)]);
  t.deepEqual(proposedAfter(50, 250), [period(50, 250)]);
  t.deepEqual(proposedAfter(100, 200, 8), []);
  t.deepEqual(proposedAfter(150, 250, 8), [period(150, 250)]);
});

test('a run of failures gives the end that people have left open, and keeps their beginning', (t) => {
  const confirmed = { ...amended({ ...wrongTime, until: OPEN_END }, 'corrected'), since: taiNs(120n) };
  t.deepEqual(periodsOf(after([confirmed], restated(100, 400)).doubts), [period(120, 400)]);
  t.deepEqual(after([confirmed], restated(100, OPEN_END)).doubts, [confirmed]);
});

test('the finding of one site is proposed unless a doubt in force about the same clock and key covers it', (t) => {
  const unit = new Uint8Array(32).fill(1);
  const isProposed = (known: Doubt, more: CborObject = {}): boolean =>
    after([known], restated(120, 180, { doubt: 19, unconfirmed: true, ...more })).proposed?.length === 1;
  t.false(isProposed(wrongTime));
  t.false(isProposed({ ...wrongTime, unit }, { unit }));
  t.true(isProposed({ ...wrongTime, unit }));
  t.true(isProposed(wrongTime, { unit }));
  t.true(isProposed({ ...wrongTime, unit: new Uint8Array(32).fill(2) }, { unit }));
  t.true(isProposed({ ...wrongTime, devices: ['d-2'] }));
  t.true(isProposed({ ...wrongTime, cause: 'deviceKey' }));
  t.true(isProposed(amended(wrongTime, 'withdrawn')));
  t.true(isProposed({ ...wrongTime, until: OPEN_END }), 'a doubt without an end will be shortened');
  t.true(isProposed({ ...wrongTime, ...period(121, 200) }));
  t.true(isProposed({ ...wrongTime, ...period(100, 179) }));
});

test('the report of a device replaces only the unconfirmed proposal about the same fault', (t) => {
  const report = recordOf({ type: 'tokenFault', device: 'd-1', from: 150, until: 250, unchecked: {} });
  const unconfirmed = { ...wrongTime, kind: 'unconfirmed' } as const;
  const others = [
    { ...unconfirmed, id: 8, devices: ['d-2'] },
    { ...unconfirmed, id: 9, ...period(100, 149) },
    { ...unconfirmed, id: 10, ...period(251, 300) },
    { ...wrongTime, id: 11 },
  ];
  const known = doubtsAfter(
    { ...NO_DOUBTS, proposed: [unconfirmed, ...others] },
    20,
    report,
    SUPPORTED_VERSION,
  );
  t.deepEqual(known.proposed, others);
  t.deepEqual(periodsOf(known.doubts), [period(150, 250)]);
});

test('at version 9 a failed audit proposes nothing if the device has reported that fault since its last pass', (t) => {
  const isProposed = (known: Doubt, more: CborObject = {}): boolean => {
    const record = restated(50, 150, { doubt: 19, unconfirmed: true, failingSince: 60, ...more });
    return after([known], record, 9).proposed?.length === 1;
  };
  t.false(isProposed(wrongTime));
  t.true(isProposed({ ...wrongTime, reported: taiNs(59n) }));
  t.true(isProposed(amended(wrongTime, 'withdrawn')));
  t.true(isProposed({ ...wrongTime, ...period(151, 200) }));
  t.true(isProposed(wrongTime, { unit: new Uint8Array(32).fill(1) }), 'an audit by token');
});
