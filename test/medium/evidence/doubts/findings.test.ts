/**
 * Tests when audits begin and end a doubt about a device whose unit records no tokens. The doubt begins when the measured offset, with its
 * whole uncertainty, lies outside the limit. The doubt ends when a later offset lies wholly inside. Times are in seconds, rounded to ten.
 */

import test from 'ava';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { encode, type CborMap } from '#base/cbor.js';
import { DAY, HOUR } from '#base/time/types.js';
import { MAX_WRONG_TIME_DOUBTS_EACH } from '#evidence/doubts/caps.js';
import type { HostReport } from '#evidence/host-report.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { MS, S } from '../../../support/state-machine/cluster.js';
import { newUnit, unitKeyOf } from '../../../support/state-machine/recording.js';
import { AuditedDevice, LEASE } from '../../../support/evidence/audited-device.js';
import { listed, measure, notices, type MeasureOptions } from '../../../support/evidence/leased-device.js';
import { faultsOfLog, restart } from '../../../support/evidence/stories/wrong-clock-story.js';

const unit = newUnit('Shared').certificate;
const SLOW = 320n * MS;

/** A gate with the unit. It has not been audited yet. */
function registered(tsa: AuditedDevice, records = false): AuditedDevice {
  tsa.units([unit], records ? [unitKeyOf(unit)] : undefined);
  tsa.interlock = { checks: 'token', probed: true, records };
  return tsa;
}

/** It passes at 0. */
function leased(version = SUPPORTED_VERSION) {
  const tsa = registered(new AuditedDevice(version));
  return { tsa, start: tsa.audit() };
}

/** An hour after the first pass of `tsa`, a partner is registered at 0. */
function pair(version = SUPPORTED_VERSION, records = false) {
  const tsa = registered(new AuditedDevice(version), records);
  tsa.audit();
  tsa.wait(HOUR);
  const start = tsa.cluster.now;
  return { tsa, start, partner: registered(new AuditedDevice(version, LEASE, tsa.keyed, 'tsa2'), records) };
}

const admitting = (error: number, uptime?: bigint): HostReport => ({
  uptime,
  wrongClock: { low: BigInt(error) * S - 5n * MS, high: BigInt(error) * S + 5n * MS },
});

const audit = (tsa: AuditedDevice, error: number, options?: MeasureOptions): void =>
  measure(tsa, 'n1', error, 'token', options);

const lastJudgement = ({ cluster, device }: AuditedDevice) =>
  cluster.audit(device, cluster.stateMachine.device(device)?.lastSequence ?? 0).judgement;

const hasIncident = ({ cluster }: AuditedDevice): boolean =>
  cluster.leaves.some((leaf) => Buffer.from(leaf).includes('doubtProposed'));

test('a standby host that boots with a wrong clock is in doubt only since the boot, and nobody has to decide', async (t) => {
  const { tsa, partner } = pair();
  partner.audit();
  tsa.wait(2n * DAY);
  const boot = tsa.cluster.now;
  audit(partner, -60, { host: admitting(-60, 10n * S) });
  t.deepEqual(await listed(tsa, boot), ['in force -60 to Infinity']);
  restart(tsa);
  audit(partner, 0, { host: { uptime: 20n * S } });
  t.deepEqual(await listed(tsa, boot), ['in force -60 to -40']);
  t.false(notices(tsa).includes('doubtProposed') || hasIncident(tsa));
  t.deepEqual(faultsOfLog(tsa), []);
});

for (const [which, host] of [
  ['whose agent alone was restarted', { uptime: 30n * DAY }],
  ['that states no uptime', {}],
  ['that states a negative uptime', { uptime: -HOUR }],
  ['with an agent of release 0.6', undefined],
] as const)
  test(`the doubt about a host ${which} begins at the last passed audit`, async (t) => {
    const { tsa, start } = leased();
    tsa.wait(HOUR);
    audit(tsa, -60, host && { host });
    t.deepEqual(await listed(tsa, start), ['proposed -60 to Infinity']);
    t.true(hasIncident(tsa));
  });

test('a boot does not shorten an open doubt', async (t) => {
  const { tsa, start } = leased();
  audit(tsa, -60, { host: admitting(-60, DAY) });
  tsa.wait(HOUR);
  audit(tsa, -60, { host: admitting(-60, 5n * S) });
  audit(tsa, 0);
  t.deepEqual(await listed(tsa, start), ['in force -60 to 3570']);
});

for (const [version, records, doubts] of [
  [11, false, ['proposed -60 to Infinity']],
  [11, true, []],
  [10, false, []],
] as const)
  test(`at version ${version}, a new host that fails its first audit ${doubts.length > 0 ? 'puts' : 'does not put'} its partner in doubt if their shared unit ${records ? 'records' : 'does not record'} tokens`, async (t) => {
    const { tsa, partner, start } = pair(version, records);
    restart(tsa);
    audit(partner, -60, { records });
    t.deepEqual(await listed(tsa, start), [...doubts]);
    t.deepEqual(faultsOfLog(tsa), []);
  });

test('the doubt about a host that never passed an audit begins no earlier than the upgrade to version 11', async (t) => {
  const { tsa, partner, start } = pair(10);
  tsa.wait(HOUR);
  tsa.raiseVersion(11);
  audit(partner, -60);
  t.deepEqual(await listed(tsa, start), ['proposed 3540 to Infinity']);
  t.deepEqual(faultsOfLog(tsa), []);
});

test('on a slow link, a measurement outside the limit raises a doubt, and only a measurement wholly inside ends the doubt', async (t) => {
  const { tsa, start } = leased();
  audit(tsa, -60, { roundTrip: SLOW, host: admitting(-60) });
  t.is(lastJudgement(tsa).verdict, 'fail');
  audit(tsa, 0, { roundTrip: 1_200n * MS });
  t.deepEqual(await listed(tsa, start), ['in force -60 to Infinity']);
  audit(tsa, 0, { roundTrip: SLOW });
  t.is(lastJudgement(tsa).reason, 'DELAY_TOO_LONG');
  t.deepEqual(await listed(tsa, start), ['in force -60 to -30']);
  t.deepEqual(faultsOfLog(tsa), []);
});

test('at version 10, a measurement over a slow link neither raises nor ends a doubt', async (t) => {
  const { tsa, start } = leased(10);
  audit(tsa, -60, { roundTrip: SLOW });
  t.deepEqual(await listed(tsa, start), []);
  audit(tsa, -60);
  audit(tsa, 0, { roundTrip: SLOW });
  tsa.raiseVersion(11);
  t.deepEqual(await listed(tsa, start), ['proposed -60 to Infinity']);
  t.deepEqual(faultsOfLog(tsa), []);
});

for (const [which, facts] of [
  ['a disputed node', { peers: 'disagree' }],
  ['a node that may have missed a leap second', { leap: 'doubtful' }],
] as const)
  test(`a measurement by ${which} neither raises nor ends a doubt`, async (t) => {
    const { tsa, start } = leased();
    audit(tsa, -60, { roundTrip: SLOW, facts });
    t.deepEqual(await listed(tsa, start), []);
    audit(tsa, -60);
    audit(tsa, 0, { roundTrip: SLOW, facts });
    t.deepEqual(await listed(tsa, start), ['proposed -60 to Infinity']);
  });

const wrongProbe = { low: -60n * S, high: -59n * S };
for (const [which, error, options, state] of [
  ['a wrong probe', 0, { wrongProbe }, 'in force'],
  ['a wrong probe, but the node misdates the readings', -60, { wrongProbe }, 'proposed'],
  ['a smaller error than the node measured', -60, { host: admitting(-3) }, 'proposed'],
  ['an error in the opposite direction', 60, { host: admitting(-60) }, 'proposed'],
  ['an error within the limit', -1, { host: admitting(0) }, 'proposed'],
  [
    'an error in readings that are older than its last passed audit',
    -60,
    { host: admitting(-60), delay: HOUR },
    'proposed',
  ],
] as const)
  test(`a doubt is ${state} if the device admits ${which}`, async (t) => {
    const { tsa, start } = leased();
    audit(tsa, error, options);
    t.regex((await listed(tsa, start)).join(), new RegExp(`^${state} \\S+ to Infinity$`));
    t.deepEqual(faultsOfLog(tsa), []);
  });

test('a proposed doubt comes into force when the device admits the error', async (t) => {
  const { tsa, start } = leased();
  audit(tsa, -60);
  audit(tsa, -60, { host: admitting(-60) });
  t.deepEqual(await listed(tsa, start), ['in force -60 to Infinity']);
});

test('a device that has reached its cap of doubts gets only a proposed doubt, even if it admits the error', (t) => {
  const { tsa } = leased();
  for (let i = 0; i <= MAX_WRONG_TIME_DOUBTS_EACH; i++)
    for (const error of [-60, 0]) audit(tsa, error, { host: error === 0 ? {} : admitting(error, S) });
  const { doubts, proposed } = tsa.cluster.stateMachine.doubts();
  t.deepEqual([doubts.length, proposed?.length], [MAX_WRONG_TIME_DOUBTS_EACH, 1]);
});

test('a cluster at version 10 refuses clock readings that state the host’s uptime, as older nodes do', (t) => {
  t.throws(() => audit(leased(10).tsa, 0, { host: { uptime: S } }), { message: 'NOT_SIGNED_BY_DEVICE' });
});

const withUnchecked = ({ cluster }: AuditedDevice, change: (unchecked: CborMap) => CborMap | undefined) =>
  cluster.leaves.map((leaf) => {
    const record = recordOf(leaf, 'measurement');
    return record?.has('unchecked') === true
      ? encode({ ...Object.fromEntries(record), unchecked: change(record.get('unchecked') as CborMap) })
      : leaf;
  });

test('an auditor detects a forged admission of an error, and a failed first audit whose doubt was left out', (t) => {
  const { tsa, partner } = pair();
  audit(partner, -60);
  const admitted = withUnchecked(tsa, (unchecked) => new Map([...unchecked, ['admitted', true]]));
  t.regex(faultsOfLog(tsa, admitted).join(), /did not admit the error/);
  t.regex(
    faultsOfLog(
      tsa,
      withUnchecked(tsa, () => undefined),
    ).join(),
    /does not record its tokens/,
  );
});
