/** Simulates a whole cluster under the default production policy, in which rounds of clock comparisons among the nodes confirm each measurement. */

import test from 'ava';
import { describePlain } from '../../support/simulation/description.js';
import type { WorldDescription } from '../../support/simulation/description.js';
import { runWorld } from '../../support/simulation/world.js';

const calm = (confirmBy: WorldDescription['confirmBy']): WorldDescription => ({
  ...describePlain(11),
  nodes: 3,
  loss: 0,
  faults: [],
  confirmBy,
});

test('certificates say that rounds among the nodes confirmed them, under the policy that asks for them alone', (t) => {
  const byPeers = runWorld(calm('peers'));
  t.is(byPeers.violation, null);
  t.true((byPeers.events['byPeers'] ?? 0) > 0);
  const bySamples = runWorld(calm('reference'));
  t.is(bySamples.violation, null);
  t.true((bySamples.events['bySample'] ?? 0) > 0);
  t.is(bySamples.events['byPeers'], undefined);
});

test('UTC(NICT) steps between two samples: nodes that agree on the time of before confirm it, until one of them asks again', (t) => {
  // Seed 40, shrunk, from when the worlds held such a certificate for a lie: no clock could know yet.
  const world: WorldDescription = {
    ...describePlain(40),
    nodes: 3,
    faultMs: 1365,
    writers: 0,
    tsas: 1,
    auditEveryMs: 1333,
    lies: 0,
    loss: 0,
    duplication: 0,
    maxDelayMs: 2,
    electionSpreadMs: 300,
    ratePpb: 10_000,
    clockColdMs: 60_000,
    faults: [
      { at: 921, on: 'leader', ms: 333, kind: 'isolation' },
      { at: 1252, on: 'leader', ms: 116, kind: 'referenceStep', byMs: 280 },
    ],
    confirmBy: 'peers',
  };
  t.is(runWorld(world).violation, null);
});
