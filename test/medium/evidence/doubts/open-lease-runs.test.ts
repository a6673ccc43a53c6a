/**
 * Tests that, once the clock of a device that gets leases is found wrong, the doubt stays open until the clock is shown to be right.
 * Devices with a recording unit are exempt. Times are in seconds.
 */

import test from 'ava';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { encode } from '#base/cbor.js';
import { earlierWrongTimes, type EarlierWrongTimes } from '#operations/procedures/earlier-wrong-times.js';
import { DAY, HOUR, taiNs } from '#base/time/types.js';
import type { WrongClock } from '#evidence/device-reports.js';
import type { Doubt } from '#evidence/doubts/doubt.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { LACKS_CLOCK_HISTORY } from '#platform/wire/doubts.js';
import { S } from '../../../support/state-machine/cluster.js';
import { newUnit, unitKeyOf } from '../../../support/state-machine/recording.js';
import { AuditedDevice } from '../../../support/evidence/audited-device.js';
import { listed, measure, notices } from '../../../support/evidence/leased-device.js';
import {
  doubtsBackendOf,
  faultsOfLog,
  periodsOf,
  recordsWith,
  restart,
} from '../../../support/evidence/stories/wrong-clock-story.js';

const WEEK = 604_800;
const plain = newUnit('Plain').certificate;
const recording = newUnit('Recording').certificate;

/** It passes at 0, and has a lease for 180 s. */
function leased(checks: 'token' | 'clock' | 'hostClock', units = [plain], version = SUPPORTED_VERSION) {
  const tsa = new AuditedDevice(version);
  const records = units.includes(recording);
  if (units.length > 0) tsa.units(units, records ? [unitKeyOf(recording)] : undefined);
  tsa.interlock = { checks, probed: true, records };
  return { tsa, start: tsa.audit() };
}

/** A probe finds the clock wrong ten seconds from now. @param period that the agent reports */
function report(tsa: AuditedDevice, start: bigint, error: number, period: readonly [number, number]): void {
  tsa.wait(10n * S);
  const from = start + BigInt(period[0]) * S;
  const until = start + BigInt(period[1]) * S;
  tsa.sendReport({ report: 'tokenFault', at: tsa.cluster.now, from, until, offset: BigInt(error) * S });
}

const probed = (error: number) => ({
  probed: false,
  wrongProbe: { low: BigInt(error) * S, high: BigInt(error + 1) * S },
});
async function listedForPeople(tsa: AuditedDevice) {
  const { doubts, proposed = [] } = tsa.cluster.stateMachine.doubts();
  const devices = { byToken: [], withLease: [tsa.device] };
  return (await earlierWrongTimes(tsa.log(), devices, tsa.genesis, [...doubts, ...proposed])).withLease;
}

const firstDoubt = ({ cluster }: AuditedDevice) => cluster.stateMachine.doubts().doubts[0] as Doubt;

for (const checks of ['token', 'clock', 'hostClock'] as const)
  test(`a device that checks "${checks}" and fails its audits stays in doubt beyond its lease, until an audit passes`, async (t) => {
    const { tsa, start } = leased(checks);
    measure(tsa, 'n1', -3_000, checks);
    t.deepEqual(await listed(tsa, start), ['proposed -3000 to Infinity']);
    measure(tsa, 'n2', -3_000, checks);
    tsa.wait(970n * S);
    restart(tsa);
    t.deepEqual(await listed(tsa, start), ['in force -3000 to Infinity']);
    measure(tsa, 'n2', 0, checks);
    t.deepEqual(await listed(tsa, start), ['in force -3000 to -2000']);
    t.deepEqual(faultsOfLog(tsa), []);
  });

for (const [which, units, version, doubts] of [
  ['only units that record', [recording], 10, 0],
  ['no unit', [], 10, 0],
  ['a unit that does not record beside one that does', [plain, recording], 10, 1],
  ['a unit that does not record, at version 9', [plain], 9, 0],
] as const)
  test(`a failed audit raises ${doubts === 0 ? 'no' : 'a'} doubt if the gate has ${which}`, async (t) => {
    const { tsa, start } = leased('token', [...units], version);
    tsa.audit(-60n * S);
    t.is((await listed(tsa, start)).length, doubts);
    t.deepEqual(faultsOfLog(tsa), []);
  });

test('a doubt stays open and grows with the error while probes are wrong, even if the host’s clock passes its audits', async (t) => {
  const { tsa, start } = leased('token');
  report(tsa, start, -600, [-10, 11]);
  t.deepEqual(await listed(tsa, start), ['in force -10 to 10', 'in force -610 to Infinity']);
  measure(tsa, 'n1', 0, 'token', probed(-600));
  measure(tsa, 'n1', 0, 'token', probed(-900));
  restart(tsa);
  measure(tsa, 'n1', 0, 'token');
  t.deepEqual(await listed(tsa, start), ['in force -10 to 10', 'in force -910 to -560']);
  const { id } = tsa.cluster.stateMachine.doubts().doubts[1] as Doubt;
  t.is(recordOf(tsa.cluster.leaves[id] as Uint8Array)?.get('type'), 'wrongTime');
  t.deepEqual(faultsOfLog(tsa), []);
});

test('the doubt that a gate of release 0.5 has reported stays open until its probes confirm the clock', async (t) => {
  const { tsa, start } = leased('token');
  report(tsa, start, 2, [0, 11]);
  restart(tsa);
  measure(tsa, 'n1', 0, 'token', { probed: false });
  t.deepEqual(await listed(tsa, start), ['in force 0 to Infinity']);
  measure(tsa, 'n1', 0, 'token');
  t.deepEqual(await listed(tsa, start), ['in force 0 to 30']);
});

test('a wrong probe behind a gate whose units record puts only the reported period in doubt', async (t) => {
  const { tsa, start } = leased('token', [recording]);
  report(tsa, start, -600, [0, 11]);
  measure(tsa, 'n1', 0, 'token', probed(-600));
  t.deepEqual(await listed(tsa, start), ['in force 0 to 10']);
});

test('at version 10, a wrong probe that is stated in an audit but never reported only proposes a doubt', async (t) => {
  const { tsa, start } = leased('token', [plain], 10);
  measure(tsa, 'n1', 0, 'token', probed(-600));
  t.deepEqual(await listed(tsa, start), ['proposed -600 to Infinity']);
  t.deepEqual(faultsOfLog(tsa), []);
});

test('the report of an agent without the gate raises one doubt for the reported period, with one notice', async (t) => {
  const { tsa, start } = leased('hostClock');
  report(tsa, start, -60, [-50, 120]);
  t.deepEqual(notices(tsa), ['doubtRaised']);
  measure(tsa, 'n1', -60, 'hostClock');
  t.deepEqual(await listed(tsa, start), ['in force -50 to Infinity']);
  restart(tsa);
  measure(tsa, 'n1', 0, 'hostClock');
  t.deepEqual(await listed(tsa, start), ['in force -50 to 120']);
  t.deepEqual(faultsOfLog(tsa), []);
});

test('a second report of nearly the same error does not move the beginning of the doubt', (t) => {
  const { tsa, start } = leased('hostClock');
  const from = start - 60n * S;
  const until = start + 120n * S;
  for (const offset of [-60n * S, -60n * S - S / 10n]) {
    tsa.wait(10n * S);
    tsa.sendReport({ report: 'tokenFault', at: tsa.cluster.now, from, until, offset });
  }
  t.true(from - S / 2n < (firstDoubt(tsa).since ?? 0n));
});

test('a device’s report puts in force the doubt that one site has proposed', async (t) => {
  const { tsa, start } = leased('hostClock');
  measure(tsa, 'n1', -60, 'hostClock');
  report(tsa, start, -60, [-50, 120]);
  t.deepEqual(await listed(tsa, start), ['in force -70 to Infinity', 'in force -50 to 120']);
  t.deepEqual(faultsOfLog(tsa), []);
});

test('the report of a fault that has ended raises a doubt for the reported period only', async (t) => {
  const { tsa, start } = leased('clock');
  report(tsa, start, 5, [-1_000, -900]);
  t.deepEqual(await listed(tsa, start), ['in force -1000 to -900']);
});

test('the report of a fault that has ended does not confirm the proposed doubt about a current fault', async (t) => {
  const { tsa, start } = leased('hostClock');
  measure(tsa, 'n1', -60, 'hostClock');
  report(tsa, start, -60, [-100, -50]);
  t.deepEqual(await listed(tsa, start), ['proposed -60 to Infinity', 'in force -100 to -50']);
});

test('a backdated report of a device puts at most twelve hours in doubt, and the rest is only proposed', async (t) => {
  const { tsa, start } = leased('token');
  const at = start - 3n * DAY;
  tsa.sendReport({ report: 'tokenFault', at, from: at, until: at, offset: S });
  measure(tsa, 'n1', 0, 'token');
  t.deepEqual(await listed(tsa, start), ['in force -259200 to -216000', 'proposed -259200 to 10']);
});

test('a passed audit does not end a doubt if it was measured before the fault was found', async (t) => {
  const { tsa, start } = leased('token');
  report(tsa, start, 2, [0, 11]);
  measure(tsa, 'n1', 0, 'token', { delay: 15n * S });
  t.deepEqual(await listed(tsa, start), ['in force 0 to Infinity']);
});

test('an audit inside the limit ends the doubt about a stopped device', async (t) => {
  const { tsa, start } = leased('token');
  for (const node of ['n1', 'n2']) measure(tsa, node, -60, 'token');
  tsa.order({ command: 'stopClient', device: tsa.device, reason: 'wrong' });
  measure(tsa, 'n1', 0, 'token');
  t.deepEqual(await listed(tsa, start), ['in force -60 to -30']);
});

test('a very different clock error ends one doubt and begins another', async (t) => {
  const { tsa, start } = leased('token');
  for (const error of [-60, 32_400, 0]) measure(tsa, 'n1', error, 'token');
  t.deepEqual(await listed(tsa, start), ['proposed -60 to -40', 'proposed 32410 to 32430']);
  t.deepEqual(faultsOfLog(tsa), []);
});

test('after people state when a wrong clock stopped, a later failed audit proposes a new doubt from the time of their order', async (t) => {
  const { tsa, start } = leased('token');
  for (const node of ['n1', 'n2']) measure(tsa, node, 60, 'token');
  tsa.wait(980n * S);
  const { id: doubt, since } = firstDoubt(tsa);
  tsa.order({
    command: 'correctDoubt',
    doubt,
    since,
    until: taiNs(start + 100n * S),
    reason: 'switched off',
  });
  measure(tsa, 'n1', 60, 'token');
  t.deepEqual(await listed(tsa, start), ['in force 60 to 160', 'proposed 1060 to Infinity']);
  t.deepEqual(faultsOfLog(tsa), []);
});

test('the doubt about a host that keeps falling behind grows with only a few records', (t) => {
  const { tsa, start } = leased('token');
  for (let error = -10; error >= -400; error -= 10) {
    measure(tsa, 'n1', error, 'token');
    t.true((tsa.cluster.stateMachine.doubts().proposed?.[0]?.since ?? start) <= start + BigInt(error) * S);
  }
  t.true(recordsWith(tsa, 'type', 'wrongTime').length <= 6);
});

test('a failed audit after the upgrade to version 10 reopens a doubt that had ended with the lease', async (t) => {
  const { tsa, start } = leased('hostClock', [plain], 9);
  measure(tsa, 'n1', -60, 'hostClock');
  tsa.raiseVersion(10);
  t.deepEqual(await listed(tsa, start), ['proposed -60 to 120']);
  measure(tsa, 'n1', -60, 'hostClock');
  t.deepEqual(await listed(tsa, start), ['proposed -60 to Infinity']);
});

test('after the upgrade to version 10, earlier failed audits of a gate are listed as missing doubts', async (t) => {
  const { tsa, start } = leased('token', [plain], 9);
  measure(tsa, 'n1', -600, 'token');
  tsa.audit();
  tsa.wait(HOUR);
  tsa.raiseVersion(10);
  t.deepEqual(periodsOf(await listedForPeople(tsa), start), [[-770, -410]]);
});

test('an auditor detects a failed audit whose record falsely claims that all units record their tokens', (t) => {
  const { tsa } = leased('token');
  measure(tsa, 'n1', -60, 'token');
  const leaves = tsa.cluster.leaves.map((leaf) => {
    const record = recordOf(leaf, 'measurement');
    return record === null ? leaf : encode(new Map([...record].filter(([key]) => key !== 'unchecked')));
  });
  t.regex(faultsOfLog(tsa, leaves).join(), /a unit of the device does not record its tokens/);
});

/** The gate withholds a token ten seconds from now, and its probes are refused. */
function withhold(tsa: AuditedDevice, error: number, clock?: WrongClock): void {
  tsa.wait(10n * S);
  const at = tsa.cluster.now;
  const offset = BigInt(error) * S;
  tsa.sendReport({ report: 'wrongTokens', at, from: at, until: at, offset, count: 1, clock });
}

test('withheld tokens propose a doubt from the last good probe until the next good probe', async (t) => {
  const { tsa, start } = leased('token');
  withhold(tsa, -600, { from: start - 100n * S, low: -900n * S, high: -600n * S });
  restart(tsa);
  measure(tsa, 'n1', 0, 'token', { probed: false });
  withhold(tsa, -600);
  t.deepEqual(await listed(tsa, start), ['proposed -1000 to Infinity']);
  t.deepEqual(notices(tsa), ['doubtProposed']);
  measure(tsa, 'n1', 0, 'token');
  t.deepEqual(await listed(tsa, start), ['proposed -1000 to -560']);
  t.deepEqual(faultsOfLog(tsa), []);
});

for (const [which, units, version, doubts] of [
  ['a unit that does not record', [plain], 10, [`proposed ${10 - WEEK} to Infinity`]],
  ['only units that record', [recording], 10, []],
  ['a unit that does not record, at version 9', [plain], 9, []],
] as const)
  test(`tokens withheld by a gate of release 0.5 propose ${doubts.length === 0 ? 'no' : 'a'} doubt if the gate has ${which}`, async (t) => {
    const { tsa, start } = leased('token', [...units], version);
    withhold(tsa, -600);
    t.deepEqual(await listed(tsa, start), [...doubts]);
    t.deepEqual(faultsOfLog(tsa), []);
  });

test('a wrong probe confirms the doubt that withheld tokens have proposed', async (t) => {
  const { tsa, start } = leased('token');
  withhold(tsa, -600, { from: start + 10n * S, low: -600n * S, high: -600n * S });
  report(tsa, start, -600, [0, 21]);
  t.deepEqual(await listed(tsa, start), ['in force -600 to Infinity', 'in force 0 to 20']);
  t.deepEqual(faultsOfLog(tsa), []);
});

test('the cluster and an auditor both ignore a malformed `clock` field in a report of withheld tokens', async (t) => {
  const { tsa, start } = leased('token');
  withhold(tsa, -600, { from: 0n, low: S, high: -S });
  t.deepEqual(await listed(tsa, start), [`proposed ${10 - WEEK} to Infinity`]);
  t.deepEqual(faultsOfLog(tsa), []);
});

test('a node can restart after a gate reports a withheld token with the largest possible error', async (t) => {
  const { tsa, start } = leased('token');
  const most = (1n << 63n) - 1n;
  withhold(tsa, 600, { from: start, low: -most, high: most });
  restart(tsa);
  t.is((await listed(tsa, start)).length, 1);
  t.deepEqual(faultsOfLog(tsa), []);
});

test('the doubt from a second report by a gate of release 0.5 reaches back only to the first report', async (t) => {
  const { tsa, start } = leased('token');
  withhold(tsa, -600);
  tsa.order({
    command: 'withdrawDoubt',
    doubt: tsa.cluster.stateMachine.doubts().proposed?.[0]?.id ?? 0,
    reason: 'a cache',
  });
  tsa.wait(HOUR);
  withhold(tsa, -600);
  t.deepEqual(periodsOf(tsa.cluster.stateMachine.doubts().proposed ?? [], start), [[-590, Infinity]]);
});

test('after the upgrade to version 10, tokens that were withheld earlier are listed until people add the doubt', async (t) => {
  const { tsa, start } = leased('token', [plain], 9);
  const leaf = tsa.cluster.leaves.length;
  for (let i = 0; i < 2; i++) withhold(tsa, -600);
  measure(tsa, 'n1', 0, 'token', { probed: false });
  measure(tsa, 'n1', 0, 'token');
  measure(tsa, 'n1', 0, 'token');
  t.deepEqual(await listedForPeople(tsa), []);
  tsa.raiseVersion(10);
  const found = await listedForPeople(tsa);
  t.deepEqual(periodsOf(found, start), [[-590 - WEEK, -560]]);
  t.like(found, [{ finding: 'report', leaf }]);
  for (const { device, since, until } of found)
    tsa.order({ command: 'addDoubt', device, since, until, reason: 'withheld tokens' });
  t.deepEqual(await listedForPeople(tsa), []);
});

for (const decided of [0, 1])
  test(`adding a shorter doubt for earlier report ${decided + 1} of 2 takes only that report off the list of missing doubts`, async (t) => {
    const { tsa } = leased('token', [plain], 9);
    for (let i = 0; i < 2; i++) {
      withhold(tsa, -600);
      measure(tsa, 'n1', 0, 'token');
      tsa.wait(HOUR);
    }
    tsa.raiseVersion(10);
    const found = await listedForPeople(tsa);
    t.is(found.length, 2);
    const { device, since, until } = found[decided] as EarlierWrongTimes;
    tsa.order({ command: 'addDoubt', device, since: taiNs(since + S), until, reason: 'right until then' });
    t.deepEqual(await listedForPeople(tsa), [found[1 - decided]]);
  });

test('an earlier report stays on the list of missing doubts when the cluster proposes a new doubt after the upgrade', async (t) => {
  const { tsa, start } = leased('token', [plain], 9);
  withhold(tsa, -600);
  tsa.raiseVersion(10);
  withhold(tsa, -600);
  t.deepEqual(periodsOf(await listedForPeople(tsa), start), [[-590 - WEEK, Infinity]]);
});

test('an earlier report is listed with an open end until probes confirm the clock, however many audits pass', async (t) => {
  const { tsa, start } = leased('token', [plain], 9);
  withhold(tsa, -600);
  tsa.raiseVersion(10);
  for (let i = 0; i < 40; i++) measure(tsa, 'n1', 0, 'token', { probed: false });
  t.deepEqual(periodsOf(await listedForPeople(tsa), start), [[-590 - WEEK, Infinity]]);
  measure(tsa, 'n1', 0, 'token');
  t.deepEqual(periodsOf(await listedForPeople(tsa), start), [[-590 - WEEK, -180]]);
});

for (const [checks, period, expected] of [
  ['token', [-10, 11], [[-610, -580]]],
  ['hostClock', [-600, -585], [[-600, -580]]],
  ['hostClock', [-600, -400], []],
  ['clock', [-1_000, -900], []],
] as const)
  test(`after the upgrade, ${expected.length === 0 ? 'no' : 'a'} doubt is missing for a device that checks "${checks}" and reported a wrong clock from ${period.join(' s to ')} s`, async (t) => {
    const { tsa, start } = leased(checks, [plain], 9);
    report(tsa, start, -600, period);
    measure(tsa, 'n1', 0, checks);
    tsa.raiseVersion(10);
    t.deepEqual(periodsOf(await listedForPeople(tsa), start), expected);
  });

test('earlier reports of very different errors are listed as separate missing doubts, and reports after the upgrade are left out', async (t) => {
  const { tsa, start } = leased('token', [plain], 9);
  report(tsa, start, -600, [0, 11]);
  report(tsa, start, 32_400, [10, 21]);
  measure(tsa, 'n1', 0, 'token');
  tsa.raiseVersion(10);
  const devices = { byToken: [], withLease: [tsa.device] };
  withhold(tsa, 60);
  const { withLease } = await earlierWrongTimes(tsa.log(), devices, tsa.genesis, []);
  t.deepEqual(periodsOf(withLease, start), [
    [-600, -580],
    [32_410, 32_430],
  ]);
});

for (const [what, happen, warnings] of [
  ['withheld tokens', (tsa: AuditedDevice) => withhold(tsa, -600), [LACKS_CLOCK_HISTORY]],
  ['a failed audit', (tsa: AuditedDevice) => measure(tsa, 'n1', -600, 'token'), [LACKS_CLOCK_HISTORY]],
  ['only passed audits', (tsa: AuditedDevice) => measure(tsa, 'n1', 0, 'token'), []],
] as const)
  test(`after the upgrade to version 10, nodes ${warnings.length === 0 ? 'do not ask' : 'ask'} for "doubt enter" if a gate had ${what} before`, (t) => {
    const { tsa } = leased('token', [plain], 9);
    happen(tsa);
    t.deepEqual(doubtsBackendOf(tsa).warnings, []);
    tsa.raiseVersion(10);
    t.deepEqual(
      doubtsBackendOf(tsa).warnings,
      warnings.map((message) => ({ message })),
    );
  });
