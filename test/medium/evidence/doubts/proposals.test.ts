/** Tests proposed doubts: which events propose a doubt, how far back a proposed doubt applies, and which events put it in force. */

import test from 'ava';
import { confirmDoubt } from '#state-machine/orders/confirm-doubt.js';
import { bytesOf, concat } from '#base/bytes.js';
import { encode } from '#base/cbor.js';
import { sha256 } from '#base/crypto.js';
import { ConcernLog } from '#reporting/history/concerns/concern-log.js';
import { DAY, HOUR } from '#base/time/types.js';
import { MAX_UNDECIDED_EACH, MAX_WRONG_TIME_DOUBTS_EACH } from '#evidence/doubts/caps.js';
import { doubtsAfter } from '#evidence/doubts/causes.js';
import { NO_DOUBTS } from '#evidence/doubts/known-doubts.js';
import { doubtsAbout, doubtsAboutList, type Doubt } from '#evidence/doubts/doubt.js';
import { listedDoubts } from '#evidence/doubts/proposals.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { S, START } from '../../../support/state-machine/cluster.js';
import { cggtts } from '../../../support/base/time/transfer-files.js';
import { AuditedDevice, instant } from '../../../support/evidence/audited-device.js';
import { listed, measure, notices } from '../../../support/evidence/leased-device.js';
import {
  faultsOfLog,
  recordsWith,
  reportWrongProbe,
  restart,
  sendReport,
  WrongClockStory,
} from '../../../support/evidence/stories/wrong-clock-story.js';

const firstProposal = ({ cluster }: AuditedDevice) => cluster.stateMachine.doubts().proposed?.[0] as Doubt;

/** It has a lease from `start` for 180 s. Version 9 has rules of its own for leases; ./open-lease-runs.test.ts tests the later rules. */
function leased() {
  const tsa = new AuditedDevice(9);
  return { tsa, start: tsa.audit() };
}

test('failed audits at one site propose a doubt, a second site puts the doubt in force, and a passed audit shortens it', async (t) => {
  const { tsa, start } = leased();
  for (let i = 0; i < 3; i++) measure(tsa, 'n1', -60);
  t.deepEqual(await listed(tsa, start), ['proposed -60 to 120']);
  restart(tsa);
  measure(tsa, 'n2', -60);
  t.deepEqual(await listed(tsa, start), ['in force -60 to 120']);
  measure(tsa, 'n2', 0);
  t.deepEqual(await listed(tsa, start), ['in force -60 to -10']);
  t.deepEqual(notices(tsa), ['doubtProposed', 'doubtRaised', 'doubtCorrected']);
  t.deepEqual(faultsOfLog(tsa), []);
});

test('a second site does not confirm a proposed doubt if it measures a very different error', async (t) => {
  const { tsa, start } = leased();
  measure(tsa, 'n1', -86_400);
  measure(tsa, 'n2', -60);
  t.deepEqual(await listed(tsa, start), ['proposed -86400 to -86220', 'proposed -50 to 120']);
});

for (const [before, now, doubts] of [
  ['token', 'token', 0],
  ['clock', 'clock', 0],
  ['hostClock', 'hostClock', 1],
  ['hostClock', 'token', 1],
] as const)
  test(`a failed audit proposes ${doubts === 0 ? 'no' : 'a'} doubt if the device checked "${before}" before and checks "${now}" now`, async (t) => {
    const { tsa, start } = leased();
    measure(tsa, 'n1', 0, before);
    measure(tsa, 'n1', -60, now);
    t.is((await listed(tsa, start)).length, doubts);
    t.deepEqual(faultsOfLog(tsa), []);
  });

test('at version 9, failed audits of a device without a lease add no doubt', async (t) => {
  const tsa = new AuditedDevice(9);
  measure(tsa, 'n1', -60);
  const start = tsa.audit();
  tsa.wait(HOUR);
  for (const error of [-60, -600, 86_400, 0]) measure(tsa, 'n1', error);
  t.deepEqual(await listed(tsa, start), ['proposed -60 to 120']);
  t.deepEqual(faultsOfLog(tsa), []);
});

for (const first of ['report', 'failure'])
  test(`a fault that the device reports needs no decision if the ${first} comes first`, async (t) => {
    const { tsa, start } = leased();
    if (first === 'failure') measure(tsa, 'n1', -60);
    restart(tsa);
    reportWrongProbe(tsa, start - 50n * S, start + 120n * S, 10n * S);
    for (const error of [-60, 0]) measure(tsa, 'n1', error);
    t.deepEqual(await listed(tsa, start), ['in force -50 to 120']);
    t.deepEqual(faultsOfLog(tsa), []);
  });

test('the report of an earlier fault does not confirm the proposed doubt about a new fault', async (t) => {
  const { tsa, start } = leased();
  reportWrongProbe(tsa, start - 10n * S, start, 0n);
  tsa.wait(20n * S);
  tsa.audit();
  measure(tsa, 'n1', -60);
  t.deepEqual(await listed(tsa, start), ['in force -10 to 0', 'proposed -40 to 140']);
});

test('a proposed doubt applies seven days back, and one signature puts its whole period in force', async (t) => {
  const { tsa, start } = leased();
  const { cluster, keyed } = tsa;
  reportWrongProbe(tsa, start - 10n * DAY, start, 0n);
  tsa.wait(30n * DAY);
  t.deepEqual(await listed(tsa, start), ['in force -43200 to 0', 'proposed -604800 to 0']);
  const { id: doubt, since, until } = firstProposal(tsa);
  const order = { command: 'confirmDoubt', doubt, since, until, reason: 'true' } as const;
  t.is(confirmDoubt.approval, 'atOnce');
  t.is(cluster.propose('n1', keyed.signed({ ...order, since: until })).reason, 'DOUBT_NOT_ALLOWED');
  tsa.order(order);
  t.deepEqual(await listed(tsa, start), ['in force -864000 to 0']);
  t.is(cluster.propose('n1', keyed.signed(order)).reason, 'DOUBT_NOT_ALLOWED');
  t.deepEqual(faultsOfLog(tsa), []);
});

test('a doubt proposed under version 8 appears in doubts files and as an open concern after the upgrade', async (t) => {
  const tsa = new AuditedDevice(8);
  const start = tsa.audit();
  reportWrongProbe(tsa, start - DAY, start, 0n);
  t.deepEqual(await listed(tsa, start), ['in force -43200 to 0']);
  tsa.raiseVersion(9);
  t.deepEqual(await listed(tsa, start), ['in force -43200 to 0', 'proposed -86400 to 0']);
  const { doubts } = new ConcernLog('recorded');
  for (const [leaf, bytes] of tsa.cluster.leaves.entries())
    doubts.log.inspect(leaf, recordOf(bytes) ?? new Map());
  t.like(doubts.all(), [{ cause: 'wrongTime' }, { cause: 'wrongTimeProposed', open: true }]);
  t.deepEqual(faultsOfLog(tsa), []);
});

test('a doubt that is proposed because the device has reached its cap gives In doubt until people withdraw the doubt', async (t) => {
  const story = new WrongClockStory().audits(1);
  for (let i = 0; i < MAX_WRONG_TIME_DOUBTS_EACH; i++) story.audits(1, 2).audits(1);
  story.audits(10).audits(2, -60).audits(1).settle();
  t.deepEqual(story.proposed, [[680, 710]]);
  t.is(await story.answer(693), 'inDoubt');
  story.source.order({
    command: 'withdrawDoubt',
    doubt: firstProposal(story.source).id,
    reason: 'nothing issued',
  });
  t.is(await story.answer(693), 'yesWithoutInterlock');
  t.deepEqual(notices(story.source).slice(-3), ['doubtProposed', 'doubtCorrected', 'doubtWithdrawn']);
});

test('the times between proposed doubts stay free of doubt until the device has too many proposals', (t) => {
  const room = MAX_WRONG_TIME_DOUBTS_EACH + MAX_UNDECIDED_EACH;
  const days = Array.from({ length: room + 3 }, (_, day) => START + BigInt(day) * DAY);
  const known = days.reduce(
    (before, time, leaf) =>
      doubtsAfter(
        before,
        leaf,
        new Map(Object.entries({ type: 'tokenFault', device: 'd', time, from: time - S, until: time })),
        9,
      ),
    NO_DOUBTS,
  );
  const doubts = listedDoubts(known, 9);
  const isInDoubt = (time: bigint): boolean =>
    doubtsAbout(doubts, { device: 'd', certificates: [], moment: instant(time).at }).length > 0;
  t.is(doubts.length, room + 1);
  t.true(days.every(isInDoubt));
  t.is(
    days.findIndex((time) => isInDoubt(time + HOUR)),
    room,
  );
});

const YESTERDAY = START / DAY - 1n;

/** @param errors of the site's reference in ms, for each hour of yesterday and each satellite */
function importView(tsa: AuditedDevice, errors: readonly (readonly number[])[]): void {
  const file = (scale: number) =>
    bytesOf(
      cggtts(
        '2E',
        'LAB',
        errors.flatMap((ofHour, hour) =>
          ofHour.map((error, i) => ({
            satellite: i + 1,
            mjd: Number(YESTERDAY) + 40_587,
            start: `0${hour}0000`,
            refSys: 1 + error * scale,
          })),
        ),
      ),
    );
  const body = encode({ own: file(1e7), nict: file(0) });
  const bodySalt = tsa.cluster.random.bytes(16);
  tsa.order(
    { command: 'importCommonView', of: 'n2', details: sha256(concat([bodySalt, body])) },
    { body, bodySalt },
  );
}

test('a common view proposes one doubt for the hours in which most satellites prove the reference wrong', async (t) => {
  const right = [49, 49, 49];
  const outlier = [0, 900, 0];
  const wrong = [-60, -60, 0];
  for (const [version, expected] of [
    [8, []],
    [9, ['proposed 7200 to 18960']],
  ] as const) {
    const tsa = new AuditedDevice(version);
    for (let i = 0; i < 2; i++) importView(tsa, [right, outlier, right, wrong, wrong, right, right]);
    t.deepEqual(await listed(tsa, YESTERDAY * DAY + 37n * S), [...expected]);
    if (version === 9) t.like(firstProposal(tsa), { cause: 'clockFault', node: 'n2' });
    t.deepEqual(faultsOfLog(tsa), []);
  }
});

test('at version 9, withheld tokens raise no doubt, and people are notified at most once a day', async (t) => {
  const { tsa, start } = leased();
  for (const pause of [S, HOUR, DAY]) {
    tsa.wait(pause);
    const at = tsa.cluster.now;
    sendReport(tsa, { report: 'wrongTokens', at, from: at - S, until: at, offset: S, count: 106 });
    restart(tsa);
  }
  t.deepEqual(
    ['kind', 'cause'].map((key) => recordsWith(tsa, key, 'wrongTokens').length),
    [2, 2],
  );
  t.deepEqual(await listed(tsa, start), []);
});

test('a token list is in doubt only if it was recorded while its signing key was in doubt', (t) => {
  const stolen = Uint8Array.of(1);
  const other = Uint8Array.of(2);
  const record = {
    type: 'credential',
    change: 'compromised',
    device: 'd',
    spki: stolen,
    since: 10,
    time: 20,
  };
  const { doubts } = doubtsAfter(NO_DOUBTS, 1, new Map(Object.entries(record)), 9);
  const count = (spki: Uint8Array, time: bigint) =>
    doubtsAboutList(doubts, { device: 'd', key: sha256(spki), time }).length;
  t.deepEqual([count(stolen, 9n), count(stolen, 10n), count(stolen, 20n), count(other, 15n)], [0, 1, 1, 0]);
});
