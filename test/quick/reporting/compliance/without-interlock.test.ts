/** Tests how the compliance table and the metrics show a TSA that is audited by token. */

import test from 'ava';
import { countDevices } from '#node/runtime/metrics/device-counts.js';
import { durNs } from '#base/time/types.js';
import { factsOf, S } from '../../../support/state-machine/cluster.js';
import { TokenAuditedDevice } from '../../../support/state-machine/token-device.js';
import { Story } from '../../../support/reporting/compliance/story.js';

test('a TSA without interlock is never shown as stoppable, and counts as accurate for three intervals', async (t) => {
  const tsa = new TokenAuditedDevice();
  const { cluster } = tsa;
  const story = Object.assign(new Story(7, false), { cluster });
  const colours = async () => [
    await story.colour('TIS-7.7.2-01', 'etsi-319-421'),
    await story.colour('TIS-7.7.2-05', 'etsi-319-421'),
    countDevices(cluster.stateMachine, cluster.now).states.certified,
  ];
  const wait = (seconds: bigint): void => {
    cluster.now += seconds * S;
    story.passDays(0);
  };
  wait(5n);
  tsa.audit();
  t.regex(await story.faults('T3'), /^amber: audited by token, without interlock: d-/m);
  t.notRegex(await story.faults('T3'), /no stop acknowledged/);
  wait(170n);
  t.deepEqual(await colours(), ['green', 'green', 1]);
  wait(20n);
  t.deepEqual(await colours(), ['red', 'red', 0]);
  tsa.audit();
  tsa.fail('TSA_TIMEOUT');
  t.deepEqual(await colours(), ['green', 'red', 1]);
  t.regex(await story.faults('O1.1'), /amber: the last audit got no usable token/);
  tsa.fail('TSA_WRONG_SIGNER');
  t.deepEqual(await colours(), ['red', 'red', 0]);
  t.is(countDevices(cluster.stateMachine, cluster.now).states.failed, 1);
});

test('a clock that is audited without a lease counts as certified in the metric and the table, for three intervals', async (t) => {
  const story = new Story();
  const { cluster } = story;
  const device = cluster.device('clock');
  story.order({ command: 'setDevicePolicy', device, policy: { lease: durNs(0n) } });
  cluster.measure('n1', factsOf(device, 'clock', 0, 0n));
  cluster.confirm(cluster.audit(device, 1));
  cluster.issue(cluster.audit(device, 1));
  const after = async (seconds: bigint) => {
    cluster.now += seconds * S;
    story.passDays(0);
    return [
      await story.colour('TIS-7.7.2-01', 'etsi-319-421'),
      countDevices(cluster.stateMachine, cluster.now).states.certified,
    ];
  };
  t.deepEqual(await after(170n), ['green', 1]);
  t.notRegex(await story.faults('T3'), /no stop acknowledged/, 'a plain clock has nothing to stop');
  t.deepEqual(await after(20n), ['red', 0]);
});
