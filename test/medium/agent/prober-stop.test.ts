/** Tests that the agent can end while one of its probes still waits for a silent TSA. */

import { randomBytes } from 'node:crypto';
import test from 'ava';
import { statusAt } from '#agent/core/status.js';
import { Prober } from '#agent/tokens/prober.js';
import { nodeVerifier } from '#base/crypto.js';
import { clocksAt, snapshotOf } from '../../support/agent/snapshots.js';

test('a prober that stops cancels the probe that is under way', (t) => {
  const clocks = clocksAt(0);
  const snapshot = snapshotOf(clocks);
  const underWay = new Set<Uint8Array>();
  const prober = new Prober(
    {
      hasGate: true,
      requireRegisteredUnit: false,
      everyMs: 60_000,
      timeoutMs: 10_000,
      maxPerDay: 5_760,
      hash: 'sha256',
      policy: null,
    },
    {
      timers: { nowMs: () => 0, after: () => () => undefined },
      random: randomBytes,
      verifier: nodeVerifier,
      send: (request) => {
        underWay.add(request);
        return () => void underWay.delete(request);
      },
      observe: () => ({ snapshot, status: statusAt(snapshot, clocks) }),
      log: () => undefined,
      onGateUpdate: () => undefined,
    },
  );
  prober.start({ isClosed: false, trustedAt: null });
  t.is(underWay.size, 1);
  prober.stop();
  t.is(underWay.size, 0);
});
