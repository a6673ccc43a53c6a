/** Tests how an SDK client reports to its node that the TSA has stopped issuing for a local cause. Time is virtual. */

import test from 'ava';
import { rarelyAudited } from '../../../support/sdk/scene.js';
import { S, VirtualCluster, VirtualTsa, run } from '../../../support/sdk/virtual-cluster.js';

const FAST_SLEW = { reason: 'chronyd may slew fast', remedy: 'mend its file' };

/** A TSA with a clock of its own, which asks for the time only every ten seconds. */
function opened() {
  const cluster = new VirtualCluster();
  cluster.policy = rarelyAudited;
  const tsa = new VirtualTsa(cluster, { ownOffset: 0n });
  run(cluster, 5n * S);
  const closuresAt = (node: string) =>
    cluster.node(node).heard.flatMap((message) => (message.kind === 'timeQuery' ? [message.closure] : []));
  return { cluster, tsa, closuresAt };
}

test('a client tells of a closure of its own once that has lasted five seconds, and of its end at once', (t) => {
  const { cluster, tsa, closuresAt } = opened();
  tsa.handle({ kind: 'slewJudged', slew: FAST_SLEW, isLimited: false });
  run(cluster, 4n * S);
  t.is(closuresAt('n1').at(-1), undefined);
  run(cluster, 2n * S);
  t.is(closuresAt('n1').at(-1), 'CHRONY_SLEW');
  const before = closuresAt('n1').length;
  run(cluster, 30n * S);
  t.deepEqual(closuresAt('n1').slice(before), ['CHRONY_SLEW', 'CHRONY_SLEW', 'CHRONY_SLEW']);
  tsa.handle({ kind: 'slewJudged', slew: null, isLimited: true });
  run(cluster, S);
  t.is(closuresAt('n1').at(-1), undefined);
});

test('a closed client tells its next node with the first query', (t) => {
  const { cluster, tsa, closuresAt } = opened();
  tsa.session.stateClosure('TSA_DOWN');
  run(cluster, 8n * S);
  cluster.node('n1').kill();
  run(cluster, S);
  t.is(closuresAt('n2')[0], 'TSA_DOWN');
});

test('the cause of a closed interlock comes before the cause that the program states', (t) => {
  const { cluster, tsa, closuresAt } = opened();
  tsa.session.stateClosure('TSA_DOWN');
  tsa.ownClockFails = true;
  run(cluster, 8n * S);
  t.is(closuresAt('n1').at(-1), 'CLOCK_UNREADABLE');
});

const ordinary: Readonly<Record<string, (scene: ReturnType<typeof opened>) => unknown>> = {
  'a suspend that the next audit ends': ({ tsa }) => tsa.pause(2n * S, true),
  'a stop order, even if its TSA is down'({ cluster, tsa }) {
    tsa.session.stateClosure('TSA_DOWN');
    cluster.order({ order: 7, reason: 'maintenance' });
  },
  'a lease that ends in an outage of the TAA': ({ cluster }) => (cluster.halted = true),
  'its own end': ({ tsa }) => tsa.handle({ kind: 'drain' }),
};
for (const [cause, begin] of Object.entries(ordinary))
  test(`a client tells of no closure for ${cause}`, (t) => {
    const scene = opened();
    begin(scene);
    run(scene.cluster, 200n * S);
    t.deepEqual(new Set(['n1', 'n2', 'n3'].flatMap(scene.closuresAt)), new Set([undefined]));
  });
