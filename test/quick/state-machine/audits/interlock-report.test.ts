/** Tests how the state machine records a device's statements about the checks that its tokens pass, and about the tokens that it withheld. */

import test from 'ava';
import { interlockIn } from '#evidence/interlock-report.js';
import { S, bornAt, typesOf } from '../../../support/state-machine/cluster.js';
import { GATE, ListingDevice, recordIn } from '../../../support/state-machine/recording.js';

test('a measurement of any verdict states the checks of its own readings, and inherits none', (t) => {
  const device = new ListingDevice();
  const weaker = { checks: 'hostClock', probed: false, records: false } as const;
  const steps = [device.audit(GATE), device.audit(weaker, 5n * S)];
  device.cluster.restart();
  t.deepEqual(device.cluster.stateMachine.device(device.id)?.interlock, weaker);
  steps.push(device.audit());
  t.deepEqual(
    steps.map((step) => interlockIn(recordIn(step, 'measurement'))),
    [GATE, weaker, null],
  );
  t.is(device.cluster.stateMachine.device(device.id)?.interlock, undefined);
  t.is(device.audit({ ...GATE, checks: 'everything' as never }).reason, 'NOT_SIGNED_BY_DEVICE');
});

test('version 8 refuses the statements of version 9 as its released program does', (t) => {
  const device = new ListingDevice(bornAt(8));
  const at = device.cluster.now;
  const withheld = device.signed({ report: 'wrongTokens', at, from: at, until: at, offset: S, count: 1 });
  for (const step of [device.audit(GATE), device.list(), device.propose(withheld)])
    t.is(step.reason, 'NOT_SIGNED_BY_DEVICE');
  t.true(device.audit().accepted);
});

test('withheld tokens go on record once, also across a restart', (t) => {
  const device = new ListingDevice();
  const at = device.cluster.now;
  const withheld = device.signed({
    report: 'wrongTokens',
    at,
    from: at - S,
    until: at,
    offset: S,
    count: 106,
  });
  t.is(recordIn(device.propose(withheld), 'wrongTokens').get('count'), 106);
  device.cluster.restart();
  t.is(device.propose(withheld).reason, 'DEVICE_REPORT_NOT_ALLOWED');
});

test('the fault of a clock that is nine hours ahead is recorded', (t) => {
  const device = new ListingDevice();
  const at = device.cluster.now;
  const offset = 9n * 3_600n * S;
  const fault = device.signed({ report: 'tokenFault', at, from: at, until: at + offset, offset });
  t.true(typesOf(device.propose(fault)).includes('tokenFault'));
});
