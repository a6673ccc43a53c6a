/** Tests that a notice about an event during frozen cluster time gets an added line which says that the stated time is uncertain. */

import test from 'ava';
import { LedgerError } from '#audit/errors.js';
import { bytesOf } from '#base/bytes.js';
import type { Language } from '#base/language.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { taiNs, type ClockState } from '#base/time/types.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { NoticeRenderer } from '#node/core/sessions/notice-renderer.js';
import type { LeafRanges } from '#node/core/sessions/notice-times.js';
import type { RenderedNotice } from '#reporting/notices/index.js';
import { AuditedDevice } from '../../../../support/evidence/audited-device.js';
import { release, stop } from '../../../../support/evidence/stories/token-stories.js';
import { faultsInto } from '../../../../support/node/core/contained-faults.js';
import { leafRangesOf } from '../../../../support/node/core/leaf-ranges.js';
import { S } from '../../../../support/state-machine/cluster.js';

function changeClocks({ cluster }: AuditedDevice, from: ClockState, to: ClockState): void {
  const now = taiNs(cluster.now);
  const reading = { earliest: now, best: now, latest: now, epoch: 1, samples: 1, rhoPpb: 1, taiMinusUtc: 37 };
  const clock = { ...reading, leap: 'none', unmonitored: false, peers: 'unknown' } as const;
  for (const node of ['n1', 'n2', 'n3']) cluster.propose(node, { kind: 'clockTransition', from, to, clock });
}

function running(): AuditedDevice {
  const world = new AuditedDevice();
  changeClocks(world, 'acquiring', 'synchronised');
  world.wait(60n * S);
  return world;
}

const failClocks = (world: AuditedDevice): void => changeClocks(world, 'synchronised', 'outOfTolerance');

function stopAndRelease(world: AuditedDevice, times = 1): void {
  for (let i = 0; i < times; i++) {
    stop(world, 'inspection');
    release(world);
  }
}

interface Reading {
  readonly language?: Language;
  readonly template?: string;
  readonly ledger?: () => LeafRanges;
  readonly leaderHasTime?: () => boolean | null;
}

/** @returns a function that renders all notices of stops and releases, always with the same renderer */
function readerOf({ cluster }: AuditedDevice, reading: Reading = {}) {
  const { language = 'en', template, ledger, leaderHasTime = () => true } = reading;
  const renderer = new NoticeRenderer({
    cluster: 'taa.example',
    faults: faultsInto([]),
    stateMachine: {
      device: (id) => cluster.stateMachine.device(id),
      noticeText: () => (template === undefined ? null : new Uint8Array(32)),
    },
    ledger: ledger ?? (() => leafRangesOf(cluster.leaves)),
    body: (hash, done) => done({ hash, salt: new Uint8Array(16), bytes: bytesOf(template ?? '') }),
    document: (_hash, done) => done(null),
    leaderHasTime,
    catchUp: () => ({ hasBodies: true, ledgerComplete: true }),
    leapTable: () => builtinLeapTable,
    contact: undefined,
  });
  return (isWanted: (position: number) => boolean = () => true): readonly RenderedNotice[] => {
    const kindAt = (leaf: Uint8Array) => recordOf(leaf, 'notice')?.get('kind');
    const leaves = cluster.leaves.flatMap((leaf, index) =>
      kindAt(leaf) === 'deviceStopped' || kindAt(leaf) === 'deviceReleased' ? [index] : [],
    );
    const notices: RenderedNotice[] = [];
    for (const leaf of leaves.filter((_leaf, position) => isWanted(position)))
      renderer.write(leaf, { language }, (notice) => notices.push(...(notice === null ? [] : [notice])));
    return notices;
  };
}

const timesOf = (notices: readonly RenderedNotice[]): readonly string[] =>
  notices.map(({ recordedTime }) => recordedTime);

test('only the notices of a stop and a release within an outage of the clocks say "not before"', (t) => {
  const world = running();
  stopAndRelease(world);
  world.wait(S);
  failClocks(world);
  stopAndRelease(world);
  world.wait(300n * S);
  changeClocks(world, 'outOfTolerance', 'synchronised');
  world.wait(S);
  stopAndRelease(world);
  const notices = readerOf(world)();
  t.deepEqual(timesOf(notices), ['exact', 'exact', 'notBefore', 'notBefore', 'exact', 'exact']);
  const [exact, , frozen] = notices.map(({ text }) => text);
  t.regex(frozen ?? '', /\nWhen: (.+)\n.*"not before \1"\.\nReason: inspection\n/);
  t.is(frozen?.split('\n').length, (exact?.split('\n').length ?? 0) + 1);
  t.regex(readerOf(world, { language: 'ja' })()[2]?.text ?? '', /UTC\) 以降」とお読みください。\n/);
});

test('an operator’s own text gets the line about a frozen time too, with or without {at}', (t) => {
  const world = running();
  failClocks(world);
  stopAndRelease(world);
  const textOf = (template: string): string => readerOf(world, { template })()[0]?.text ?? '';
  t.regex(textOf('Stop\nAt {at}\nRegards'), /^At (.+)\n.*"not before \1"\.\nRegards\n$/);
  t.regex(textOf('Stop\nRegards'), /^Regards\n\n.*"not before 20.+"\.\n$/);
});

test('the failure of the clocks is found many records before a notice', (t) => {
  const world = running();
  failClocks(world);
  stopAndRelease(world, 20);
  t.deepEqual(timesOf(readerOf(world)((position) => position === 39)), ['notBefore']);
});

test('many records of one time do not make a notice doubt that time', (t) => {
  const world = running();
  stopAndRelease(world, 20);
  t.deepEqual(timesOf(readerOf(world)((position) => position === 20)), ['exact']);
});

test('a failure of the clocks that is recorded after the notice, with its time, counts from then on', (t) => {
  const world = running();
  stopAndRelease(world);
  const read = readerOf(world);
  t.deepEqual(timesOf(read()), ['exact', 'exact']);
  failClocks(world);
  t.deepEqual(timesOf(read()), ['notBefore', 'notBefore']);
});

test('at the end of the log, a notice’s time is exact only while the leader is known to have a time', (t) => {
  const world = running();
  stopAndRelease(world);
  world.wait(S);
  stopAndRelease(world);
  let hasTime: boolean | null;
  const read = readerOf(world, { leaderHasTime: () => hasTime });
  for (hasTime of [false, null]) t.deepEqual(timesOf(read()), ['exact', 'exact', 'mayBeLater', 'mayBeLater']);
  hasTime = true;
  t.deepEqual(timesOf(read((position) => position >= 2)), ['exact', 'exact']);
});

test('a node that cannot read the records around a notice sends it at once, with "may be later"', (t) => {
  const world = running();
  stopAndRelease(world);
  const whole = leafRangesOf(world.cluster.leaves);
  const leaves: LeafRanges['leaves'] = (start, count, done) => {
    if (count === 1) whole.leaves(start, count, done);
    else done(new LedgerError('outOfRange', 'these leaves have not arrived yet'));
  };
  const notices = readerOf(world, { ledger: () => ({ size: whole.size, leaves }) })();
  t.deepEqual(timesOf(notices), ['mayBeLater', 'mayBeLater']);
  t.regex(notices[0]?.text ?? '', /\nWhen: (.+)\nThe true time may be later than \1,/);
});
