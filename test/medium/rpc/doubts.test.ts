/** Tests the gRPC calls about doubts against a real state machine: which doubts each caller gets, and how recent the response is. */

import test, { type ExecutionContext } from 'ava';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { nodeVerifier } from '#base/crypto.js';
import { NodeDoubtsBackend } from '#node/runtime/backends/doubts.js';
import { Connection } from '#operations/cluster-client/connection.js';
import { fetchDoubtsFile, listDoubts } from '#operations/cluster-client/doubts.js';
import { fetchDoubtListing } from '#operations/procedures/doubts.js';
import { verifyDoubts } from '#evidence/doubts/file.js';
import { LACKS_CLOCK_HISTORY } from '#platform/wire/doubts.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { MS, registration, runOf, S, START } from '../../support/state-machine/cluster.js';
import { clockChange } from '../../support/state-machine/doubt-stories.js';
import { text } from '../../support/evidence/random.js';
import { answerOf, cluster as pki, clusterId } from '../../support/rpc/fake-node.js';
import { TwoSubscribers } from '../../support/rpc/two-subscribers.js';

async function served(t: ExecutionContext, version = SUPPORTED_VERSION) {
  // Only a cluster that was raised to version 7 has earlier doubts to enter.
  const world = new TwoSubscribers(version === 7 ? 6 : version);
  const { cluster } = world;
  if (version === 7) {
    for (const { id } of world.genesis.members)
      cluster.propose(id, { kind: 'nodeStarted', run: runOf(id), version: '1', supports: 7 });
    world.order({ command: 'raiseVersion', version: 7 });
  }
  const servers = await world.serve(t);
  const network = { hasQuorum: true, proposals: 0 };
  const doubtRoot = (done: (outcome: { readonly status: string }) => void): void => {
    network.proposals += 1;
    if (network.hasQuorum) cluster.propose('n1', { kind: 'doubtRoot' });
    queueMicrotask(() => done({ status: network.hasQuorum ? 'accepted' : 'unknown' }));
  };
  const doubts = new NodeDoubtsBackend(
    { stateMachine: cluster.stateMachine, nodeCommands: { doubtRoot } },
    {
      checkpoint: (size) => world.log().checkpoint(size),
      inclusionProof: async (leaf, size) => ({ ...(await world.log().inclusionProof(leaf, size)), size }),
      body: (hash) =>
        world
          .log()
          .body(hash)
          .then(({ salt, body }) => ({ salt, bytes: body })),
    },
    () => Number(cluster.now / MS),
  );
  servers.node.backend.doubts.known = () => doubts.known();
  servers.node.backend.doubts.file = (...given) => doubts.file(...given);
  const fetch = async () => {
    const fetched = await fetchDoubtsFile(servers.connection, world.device);
    return fetched.ok ? verifyDoubts(fetched.file, world.trust, nodeVerifier) : fetched;
  };
  return { world, servers, network, doubts, fetch };
}

test.serial(
  'at version 7, a fetched doubts file is up to date, and without a quorum keeps its last date',
  async (t) => {
    const { world, network, doubts, fetch } = await served(t, 7);
    network.hasQuorum = false;
    await t.throwsAsync(fetch, { message: /no list of doubts is on record/ });
    network.hasQuorum = true;
    world.wait(30n * S);
    t.like(await fetch(), { ok: true, device: world.device, asOf: START + 30n * S, complete: false });
    t.regex(doubts.warnings[0]?.message ?? '', /taactl doubt enter/);
    world.order({ command: 'enterDoubts', doubts: [], logSize: world.cluster.leaves.length });
    t.deepEqual(doubts.warnings, []);
    world.wait(90n * S);
    network.hasQuorum = false;
    t.like(await fetch(), { ok: true, asOf: START + 30n * S, complete: true });
  },
);

test.serial(
  'at version 7, a subscriber sees its own doubts and those that concern all devices, but no device of another subscriber',
  async (t) => {
    const { world, servers } = await served(t, 7);
    const { device, rivalDevice } = world;
    for (const units of [[device, rivalDevice].sort(), [rivalDevice]]) {
      const uses = { units, node: null, retired: null };
      world.order({ command: 'compromiseKey', spki: text(units.join()), since: null, uses, reason: '' });
    }
    world.cluster.propose('n1', clockChange(START, 'synchronised', 'disrupted', 'outvoted'));
    const shared = world.cluster.stateMachine.doubts().doubts[0]?.id ?? 0;
    world.order({ command: 'withdrawDoubt', doubt: shared, reason: '' });
    const [first, , common] = world.cluster.stateMachine.doubts().doubts;
    t.deepEqual(await listDoubts(servers.connection), {
      doubts: [{ ...first, devices: [device] }, common],
      proposed: [],
      complete: false,
      awaitsReview: false,
      lacksClockHistory: false,
    });
  },
);

test.serial(
  'repeated requests for a doubts file do not flood the log, and still show every new doubt and device at once',
  async (t) => {
    const { world, network, doubts, fetch } = await served(t);
    const ask = (device: string, isForStaff: boolean) =>
      doubts.file(device, isForStaff, new AbortController().signal);
    await Promise.all(Array.from({ length: 5 }, () => ask(world.device, true)));
    t.is(network.proposals, 1, 'concurrent calls share one');
    world.wait(59n * S);
    t.like(await fetch(), { asOf: START });
    world.cluster.propose('n1', clockChange(world.cluster.now, 'synchronised', 'disrupted', 'outvoted'));
    t.like(await fetch(), { asOf: START + 59n * S, doubts: [{ cause: 'clockFault' }] });
    t.is(network.proposals, 1, 'a subscriber gets the last root for a minute');
    await ask(world.device, true);
    await ask(world.device, true);
    t.is(network.proposals, 2, 'staff get it for a second');
    const newcomer = { ...registration('newcomer'), spki: world.key.spki };
    world.order(newcomer);
    await ask(world.cluster.stateMachine.deviceByIdentity(newcomer.identity)?.id ?? '', false);
    t.is(network.proposals, 3);
    world.wait(60n * S);
    t.like(await fetch(), { asOf: world.cluster.now });
  },
);

test.serial(
  'after the upgrade to version 10, only staff are told that an earlier withheld token has no doubt yet',
  async (t) => {
    const { world, servers } = await served(t, 7);
    world.order({ command: 'enterDoubts', doubts: [], logSize: world.cluster.leaves.length });
    for (const version of [8, 9]) world.raiseVersion(version);
    const at = world.cluster.now;
    world.sendReport({ report: 'wrongTokens', at, from: at, until: at, offset: -600n * S, count: 1 });
    servers.node.refuse = () => null;
    servers.node.backend.admin.genesis = () => world.genesisFile;
    const endpoints = [{ node: 'n1', address: `127.0.0.1:${servers.servers.ports.administration}` }];
    const connection = new Connection({
      cluster: clusterId,
      endpoints,
      tls: pki.material('admin', 'alice'),
    });
    t.teardown(() => connection.close());
    const listing = () => fetchDoubtListing({ connection } as never, () => undefined);
    t.like(await listing(), { doubts: [], note: null });
    world.raiseVersion(10);
    t.like(await listing(), { doubts: [], note: LACKS_CLOCK_HISTORY });
    t.like(await listDoubts(servers.connection), { lacksClockHistory: false });
  },
);

test.serial('a TSA gets the doubts file of its own device only', async (t) => {
  const { world, servers } = await served(t);
  servers.node.refuse = () => null;
  const log = servers.client('taa.v1.LogService', 'clients', pki.material('client', world.name));
  const ask = (device: string) => answerOf((done) => log.GetDoubts({ device }, done));
  t.false((await ask(world.device)) instanceof RpcError);
  for (const device of [world.rivalDevice, 'd-0']) t.like(await ask(device), { reason: 'NOT_YOUR_RECORD' });
});

test.serial('a cluster at version 6 says that it keeps no doubts', async (t) => {
  const { servers, fetch } = await served(t, 6);
  t.like(await fetch(), { ok: false, reason: 'NOT_KEPT' });
  t.is(await listDoubts(servers.connection), null);
});
