/** Tests how the log's history reveals the periods in which cluster time was frozen, and in which no clock served time. Times are seconds. */

import test from 'ava';
import { decode, encode, type CborMap, type CborObject } from '#base/cbor.js';
import { ClockOutages } from '#reporting/history/clock-outages.js';

const S = 1_000_000_000n;
type Told = readonly [second: number, node: string, fields: CborObject];

const started = (second: number, node: string): Told => [second, node, { type: 'nodeStarted' }];
const changed = (second: number, node: string, from: string, to: string, shown = second): Told => [
  second,
  node,
  { type: 'clockTransition', from, to, clock: { earliest: BigInt(shown) * S } },
];
const fails = (second: number, node: string) => changed(second, node, 'synchronised', 'disrupted');
const isBack = (second: number, node: string, shown?: number) =>
  changed(second, node, 'acquiring', 'synchronised', shown);
const acquires = (second: number, node: string) => changed(second, node, 'unsynchronised', 'acquiring');

const NODES = ['a', 'b', 'c'];
const founding = [
  ...NODES.flatMap((node) => [started(0, node), acquires(0, node)]),
  isBack(0, 'a', 10),
  isBack(11, 'b'),
  isBack(12, 'c'),
];

/** @returns each outage after the founding: its frozen time, and until when no clock served if that is shown */
function outagesAfter(story: readonly Told[], size?: number, first = founding) {
  const outages = new ClockOutages();
  for (const [leaf, [second, node, fields]] of [...first, ...story].entries())
    outages.add(leaf, decode(encode({ v: 1, time: BigInt(second) * S, node, ...fields })) as CborMap);
  return outages
    .upTo(size === undefined ? undefined : first.length + size)
    .map(({ frozenTime, noClock }) =>
      noClock === null ? [frozenTime / S] : [frozenTime / S, noClock.until && noClock.until / S],
    )
    .slice(first.length === 0 ? 0 : 1);
}

const falseReference = [...NODES.map((node) => fails(100, node)), isBack(100, 'b', 400), isBack(401, 'a')];

test('time zero stands until the reading of the first clock that serves', (t) => {
  t.deepEqual(outagesAfter(founding, undefined, []), [[0n, 10n]]);
});

test('no clock serves from the failure of the last one to the return of the first', (t) => {
  t.deepEqual(outagesAfter(falseReference), [[100n, 400n]]);
});

test('an outage is shown as far as the first leaves show it', (t) => {
  t.deepEqual(outagesAfter(falseReference, 0), []);
  t.deepEqual(outagesAfter(falseReference, 2), [[100n]]);
  t.deepEqual(outagesAfter(falseReference, 3), [[100n, null]]);
});

test('the time at which one clock fails may stand, because that node may lead', (t) => {
  t.deepEqual(outagesAfter([fails(100, 'a'), isBack(200, 'a')]), [[100n]]);
});

test('holdover and a rolling restart are no outage', (t) => {
  const restarts = NODES.flatMap((node, i): Told[] => [
    [200 + 10 * i, node, { type: 'nodeStopping' }],
    started(202 + 10 * i, node),
    acquires(202 + 10 * i, node),
    isBack(205 + 10 * i, node),
  ]);
  t.deepEqual(
    outagesAfter([...NODES.map((node) => changed(100, node, 'synchronised', 'holdover')), ...restarts]),
    [],
  );
});

test('after a power cut of all sites, no clock serves until the first has synchronised', (t) => {
  const story = [
    ...NODES.flatMap((node) => [started(100, node), acquires(100, node)]),
    isBack(100, 'c', 900),
  ];
  t.deepEqual(outagesAfter(story), [[100n, 900n]]);
});

test('a time stands that two starts bear, although a third node has crashed without a word', (t) => {
  t.deepEqual(outagesAfter([started(100, 'a'), started(100, 'b')]), [[100n]]);
});

test('a start that is recorded after its clock has synchronised leaves that clock serving', (t) => {
  const lateStarts = ['b', 'c'].flatMap((node, i) => [
    acquires(50 + i, node),
    isBack(50 + i, node),
    started(60 + i, node),
  ]);
  t.deepEqual(outagesAfter([...lateStarts, fails(100, 'a'), isBack(200, 'a')]), [[100n]]);
});

test('the clock of a removed member no longer counts as serving', (t) => {
  const removal: Told = [50, 'a', { type: 'membershipChanged', members: [{ node: 'a' }, { node: 'b' }] }];
  t.deepEqual(outagesAfter([removal, fails(100, 'a'), fails(100, 'b')]), [[100n, null]]);
});

test('the last time before a recovery stands, but the lost records may have had clocks', (t) => {
  t.deepEqual(outagesAfter([[100, 'a', { type: 'recovery' }], started(100, 'a'), isBack(900, 'a')]), [
    [100n],
  ]);
});
