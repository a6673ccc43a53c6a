/** Tests the order that names the preferred site for the leader. test/medium/node/core/membership/preferred-site.test.ts tests its effect on Raft. */

import type { Order } from '#state-machine/orders/index.js';
import test from 'ava';
import { detailOf, typesOf, type Cluster } from '../../../support/state-machine/cluster.js';
import { recoveryCommand, raised } from '../../../support/state-machine/people-story.js';

const prefer = (site: string | null): Order => ({ command: 'preferSite', site });

test('a site is preferred once a full member is in force there; the order is on record, and ends with another one', (t) => {
  const cluster = raised();
  const preferred = (): string | null => cluster.stateMachine.membership().preferredSite;
  t.is(preferred(), null);
  for (const site of ['nagoya', 'fukuoka']) {
    const refused = cluster.order('ada', prefer(site));
    t.is(refused.reason, 'SITE_UNKNOWN');
    t.is(
      detailOf(refused),
      `no node could lead at ${site}: it has no full member in force; name one of tokyo, osaka`,
    );
  }
  t.is(cluster.order('olga', prefer('osaka')).reason, 'ROLE_NOT_ALLOWED');
  const ordered = cluster.order('ada', prefer('osaka'));
  t.deepEqual(typesOf(ordered), ['sitePreference']);
  t.like(Object.fromEntries(ordered.records[0] ?? []), { site: 'osaka', signer: 'ada' });
  cluster.restart();
  t.is(preferred(), 'osaka');
  t.is(cluster.order('ada', prefer(null)).records[0]?.get('site'), null);
  t.is(preferred(), null);
});

test('the preference outlives the last member at its site, whether that was removed or lost with the majority', (t) => {
  const ends = [
    (cluster: Cluster) => {
      cluster.order('ada', { command: 'removeNode', node: 'n2', reason: 'the site closes' });
      return cluster.configure(['n1', 'w1']);
    },
    (cluster: Cluster) => {
      cluster.propose('n1', recoveryCommand(cluster));
      return cluster.configure(['n1']);
    },
  ];
  for (const end of ends) {
    const cluster = raised();
    cluster.configure(['n1', 'n2', 'w1']);
    cluster.order('ada', prefer('osaka'));
    t.true(end(cluster).records[0]?.get('inForce'));
    cluster.restart();
    const { current, preferredSite } = cluster.stateMachine.membership();
    t.false(current.members.some(({ site }) => site === 'osaka'));
    t.is(preferredSite, 'osaka');
  }
});
