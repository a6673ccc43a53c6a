/** Tests that the console tells a subscriber that the TAA is out of service only when the TAA really is out of service. */

import test, { type ExecutionContext } from 'ava';
import { Connection } from '#operations/cluster-client/connection.js';
import { surveyOf } from '#operations/cluster-client/survey.js';
import { checkService } from '#operations/cluster-client/no-service.js';
import { seen, silent } from '../../support/console/surveyed.js';
import { nodeOf } from '../../support/console/world.js';
import { clusterId } from '../../support/rpc/fake-node.js';
import { TwoSubscribers } from '../../support/rpc/two-subscribers.js';

const ACQUIRING = { state: 'CLOCK_STATE_ACQUIRING' } as const;

const surveys = {
  'all nodes are sound': surveyOf([seen('fukuoka'), seen('osaka'), seen('tokyo')], []),
  'one node is down': surveyOf([seen('fukuoka'), seen('osaka')], [silent('tokyo')]),
  'one clock serves no time': surveyOf([seen('fukuoka'), seen('osaka'), seen('tokyo', {}, ACQUIRING)], []),
};

interface Case {
  readonly survey: keyof typeof surveys;
  readonly isPublishing: boolean;
  readonly retired?: boolean;
}

/** The subscriber's only TSA has just passed an audit. */
async function isWithoutService(t: ExecutionContext, { survey, isPublishing, retired = false }: Case) {
  const world = new TwoSubscribers();
  world.audit();
  const { node, servers } = await nodeOf(t, world);
  let checkpointReads = 0;
  node.freshness = (needsCheckpoint) => {
    if (needsCheckpoint) checkpointReads += 1;
    const old = { logSize: 1, ageSeconds: 60, isWorthRetrying: false };
    return Promise.resolve(needsCheckpoint && !isPublishing ? old : 'current');
  };
  const endpoints = [{ node: 'n1', address: `127.0.0.1:${servers.ports.clients}` }];
  const connection = new Connection({
    cluster: clusterId,
    endpoints,
    tls: world.person,
    isOfSubscriber: true,
  });
  t.teardown(() => connection.close());
  const { clients } = (await connection.call('ListClients', {})).value;
  const checked = await checkService(
    connection,
    { ...surveys[survey], now: world.cluster.now },
    clients.map((client) => ({ ...client, retired })),
  );
  return { answer: checked.isWithoutService, checkpointReads };
}

for (const survey of ['one node is down', 'one clock serves no time'] as const)
  test.serial(`if ${survey}, the TAA is out of service only while it publishes nothing`, async (t) => {
    t.like(await isWithoutService(t, { survey, isPublishing: true }), { answer: false });
    t.like(await isWithoutService(t, { survey, isPublishing: false }), { answer: true });
  });

test.serial('a subscriber whose nodes and TSAs are sound makes the nodes sign no checkpoint', async (t) => {
  const found = await isWithoutService(t, { survey: 'all nodes are sound', isPublishing: true });
  t.deepEqual(found, { answer: false, checkpointReads: 0 });
});

test.serial('a subscriber whose TSAs are all retired misses no service', async (t) => {
  const found = await isWithoutService(t, { survey: 'one node is down', isPublishing: false, retired: true });
  t.false(found.answer);
});
