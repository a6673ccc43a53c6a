/** Tests that a node cannot date a measurement ahead of cluster time, while honest measurements are still accepted. */

import test from 'ava';
import type { MeasurementFacts } from '#state-machine/model.js';
import { taiNs } from '#base/time/types.js';
import { Cluster, S, factsOf, keyOf, sign, signedFacts } from '../../../support/state-machine/cluster.js';
import { TokenAuditedDevice } from '../../../support/state-machine/token-device.js';

const DAY = 86_400n * S;

/** Facts that the keys of a node and of a TSA can sign together: the same measurement with its begin and end shifted. */
function shifted(
  facts: MeasurementFacts,
  by: { readonly begin: bigint; readonly end: bigint },
): MeasurementFacts {
  const samples = facts.samples.map(({ t1, t2, t3, t4 }) => ({
    t1: taiNs(t1 + by.begin),
    t2: taiNs(t2 + by.begin),
    t3: taiNs(t3 + by.end),
    t4: taiNs(t4 + by.end),
  }));
  return signedFacts({ ...facts, samples }, (statement) => sign(keyOf('tsa1'), statement));
}

function refusal(begin: bigint, end = begin, clusterTime?: bigint): string {
  const cluster = new Cluster();
  const device = cluster.device('tsa1');
  cluster.now = clusterTime ?? cluster.now;
  return cluster.measure('n1', shifted(factsOf(device, 'tsa1', 1, 0n), { begin, end })).reason;
}

test('a measurement that is dated ahead of cluster time is refused', (t) => {
  t.is(refusal(300n * DAY), 'DATED_AHEAD');
  t.is(
    refusal(0n, 300n * DAY),
    'DATED_AHEAD',
    'an exchange that lasts 300 days would be dated in its middle',
  );
});

test('a failed audit by token that is dated ahead of cluster time is refused', (t) => {
  const tsa = new TokenAuditedDevice();
  tsa.cluster.now += DAY;
  const facts = tsa.facts({ offset: 5n * S });
  tsa.cluster.now -= DAY;
  t.is(tsa.cluster.measure('n1', facts).reason, 'DATED_AHEAD');
});

test('an honest measurement is taken while cluster time stands still or is years ahead', (t) => {
  t.is(refusal(300n * S), '', 'the leader has had no time for five minutes');
  const ahead = new Cluster().now + 3650n * DAY;
  t.is(refusal(0n, 0n, ahead), '', 'a false reference has taken cluster time ahead');
  t.is(refusal(0n, 0n, 0n), '', 'no leader has had a time yet');
});
