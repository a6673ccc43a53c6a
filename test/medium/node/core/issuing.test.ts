/** Tests when a node refuses to issue the certificate for a measurement, for example if somebody else wrote the measurement with the node's key. */

import test from 'ava';
import type { ClockReading } from '#base/time/types.js';
import { ed25519Spki } from '#evidence/log/checkpoint-policy.js';
import { encodeCommand } from '#state-machine/commands/commands.js';
import { commandToBeSigned, encodeSignedCommand } from '#state-machine/commands/node-signature.js';
import type { MeasurementFacts } from '#state-machine/model.js';
import { S, SmallCluster } from '../../../support/node/core/small-cluster.js';
import { device, tsaOf } from '../../../support/node/core/small-tsa.js';
import { simulatedSign } from '../../../support/simulation/environment/signatures.js';

/** Runs a cluster until n1 has measured a right TSA once. `propose` takes the place of proposing that measurement. */
function firstMeasurement(
  propose: (cluster: SmallCluster, facts: MeasurementFacts, asUsual: () => void) => void,
) {
  const cluster = new SmallCluster(7);
  cluster.begin();
  const node = cluster.node('n1');
  const { core } = node;
  if (core === null) throw new Error('n1 is down');
  const tsa = tsaOf(cluster, node);
  const measure = core.nodeCommands.measure.bind(core.nodeCommands);
  core.nodeCommands.measure = (facts, done) => {
    tsa.stop();
    propose(cluster, facts, () => measure(facts, done));
  };
  tsa.start();
  const outcome = () => core.stateMachine.audit(device, 1)?.outcome ?? null;
  cluster.until(() => outcome() !== null, 30n * S, 'the audit has its outcome');
  const alarms = cluster.notices.filter((notice) => notice.startsWith('n1 FORGED_MEASUREMENT'));
  return { outcome: outcome(), alarms: alarms.length };
}

test('a node certifies its own measurement', (t) => {
  const result = firstMeasurement((_cluster, _facts, asUsual) => asUsual());
  t.like(result, { outcome: { kind: 'certified' }, alarms: 0 });
});

test('a node voids a measurement that somebody else wrote with its log key, and raises one alarm', (t) => {
  const result = firstMeasurement((cluster, facts) => {
    const leader = cluster.leader?.core;
    const [n1] = cluster.genesis.members;
    if (!leader || !n1) throw new Error('no leader');
    const payload = encodeCommand('n1', new Uint8Array(16).fill(9), { kind: 'measure', facts });
    const signature = simulatedSign(ed25519Spki(n1.logKey), commandToBeSigned(payload, 0));
    leader.raft.propose([encodeSignedCommand(payload, 0, signature)], () => undefined);
  });
  t.like(result, { outcome: { kind: 'voided', reason: 'NOT_CONFIRMED' }, alarms: 1 });
});

test('a node does not certify its measurement once a leap second is in doubt', (t) => {
  const result = firstMeasurement((cluster, _facts, asUsual) => {
    asUsual();
    const { clock } = cluster.node('n1');
    if (clock === null) throw new Error('n1 is down');
    const read = clock.reading.bind(clock);
    clock.reading = (): ClockReading => ({ ...read(), leap: 'doubtful' });
  });
  t.like(result, { outcome: { kind: 'voided', reason: 'NOT_CONFIRMED' }, alarms: 0 });
});
