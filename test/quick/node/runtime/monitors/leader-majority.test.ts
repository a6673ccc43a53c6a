/** Tests that a leader whose large messages are lost on some links counts as able to commit only if the other links reach a majority of the voters. */

import test from 'ava';
import type { LinkMonitor } from '#node/runtime/monitors/links.js';
import { ReplicationMonitor } from '#node/runtime/monitors/replication.js';
import type { Raft } from '#raft/driver-api.js';
import type { BrokenLink } from '#evidence/members/membership.js';

for (const [peers, cutOff, isBlocked] of [
  [1, 1, true],
  [2, 1, false],
  [2, 2, true],
  [3, 1, false],
  [3, 2, true],
  [4, 2, false],
  [4, 3, true],
] as const)
  test(`a leader whose large messages miss ${cutOff} of ${peers} other voters ${isBlocked ? 'has no' : 'keeps its'} majority`, (t) => {
    const voters = Array.from({ length: peers }, (_, i) => ({
      id: `n${i + 2}`,
      participation: 'voter',
      recentlyActive: true,
    }));
    const learner = { id: 'new', participation: 'learner', recentlyActive: true };
    const status = { id: 'n1', leader: 'n1', role: 'leader', peers: [...voters, learner] };
    const broken = voters
      .slice(0, cutOff)
      .map(({ id }) => ({ from: 'n1', to: id, passesSmallMessages: true }));
    const watch = new ReplicationMonitor({
      raft: () => ({ status: () => status }) as unknown as Raft,
      isCatchingUp: () => false,
      peers: () => [],
      links: { broken, describe: ({ to }: BrokenLink) => to } as unknown as LinkMonitor,
      port: 7401,
      logger: { notify: () => undefined },
    });
    t.teardown(() => watch.close());
    t.is(watch.impairment?.reason, isBlocked ? 'NO_QUORUM' : undefined);
  });
