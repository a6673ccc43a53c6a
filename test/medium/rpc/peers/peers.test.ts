/** Tests the network between nodes on real sockets: which callers get message streams, and how a node reconnects to a lost peer. */

import test, { type ExecutionContext } from 'ava';
import { freePorts } from '#lab/ports.js';
import { channelOptions, clientCredentials } from '#platform/pki/tls.js';
import { openClient } from '#platform/wire/clients.js';
import type { PeerDirectory, PeerMember } from '#platform/wire/peers/peer-network.js';
import type { PeerEvent } from '#rpc/peers/peers.js';
import { testCluster } from '../../../support/platform/pki/material.js';
import { cluster, clusterId, endOf, until } from '../../../support/rpc/fake-node.js';
import {
  connected,
  genesisHash,
  nameService,
  portsOf,
  startMember,
  timing,
  type Member,
} from '../../../support/rpc/members.js';

const freePort = async (): Promise<number> => (await freePorts(1))[0] as number;

const isCutOff = ({ network }: Member): boolean =>
  network.statistics().every(({ receiving, sending }) => !receiving && !sending);

async function trio(t: ExecutionContext): Promise<readonly [Member, Member, Member]> {
  const ports = await portsOf(['n1', 'n2', 'n3']);
  const [n1, n2, n3] = await Promise.all(['n1', 'n2', 'n3'].map((name) => startMember(t, { name, ports })));
  if (!n1 || !n2 || !n3) throw new Error('three nodes were started');
  await until(() => [n1, n2, n3].every(connected), 'all streams');
  return [n1, n2, n3];
}

test.serial(
  'three nodes exchange messages on both lanes, named by the certificate of their sender',
  async (t) => {
    const members = await trio(t);
    for (const { name, network } of members) {
      for (const to of members) {
        if (to.name === name) continue;
        network.send(to.name, 'control', 'raft', Buffer.from(`${name} votes`));
        network.send(to.name, 'control', 'checkpoint', new Uint8Array());
        network.send(to.name, 'append', 'raft', new Uint8Array(3_000_000).fill(7));
        network.send(to.name, 'control', 'clock', Uint8Array.of(1));
      }
    }
    await until(() => members.every(({ received }) => received.length === 8), 'eight messages each');
    for (const { name, received } of members) {
      const others = members.map((member) => member.name).filter((other) => other !== name);
      t.deepEqual(
        received.map(({ from, kind, bytes }) => `${from} ${kind} ${bytes.length}`).sort(),
        [
          ...others.flatMap((from) => [
            `${from} checkpoint 0`,
            `${from} clock 1`,
            `${from} raft 3000000`,
            `${from} raft 8`,
          ]),
        ].sort(),
      );
      // A Buffer would slice differently from what the pure rooms expect.
      t.true(received.every(({ bytes }) => bytes.constructor === Uint8Array));
    }
  },
);

test.serial('a node that restarts is noticed and found again', async (t) => {
  const [n1, n2, n3] = await trio(t);
  await n2.stop();
  await until(() => n1.lost.includes('n2') && n3.lost.includes('n2'), 'the loss');
  t.deepEqual(n1.lost, ['n2'], 'one hint, for the control lane');
  t.notThrows(() => n1.network.send('n2', 'control', 'raft', Uint8Array.of(1)));
  await n2.restart();
  await until(() => [n1, n2, n3].every(connected), 'all streams again');
  n2.network.send('n1', 'control', 'raft', Uint8Array.of(42));
  n1.network.send('n2', 'append', 'raft', Uint8Array.of(43));
  await until(() => n1.received.some(({ bytes }) => bytes[0] === 42), 'a message from n2');
  await until(() => n2.received.some(({ bytes }) => bytes[0] === 43), 'a message to n2');
});

test.serial('a data directory is known as long as the peer that named it is connected', async (t) => {
  const ports = await portsOf(['n1', 'n2']);
  const n1 = await startMember(t, { name: 'n1', ports });
  t.is(n1.network.incarnationOf('n2'), null);
  const n2 = await startMember(t, { name: 'n2', ports });
  await until(() => connected(n1) && connected(n2), 'all streams');
  t.deepEqual(n1.network.incarnationOf('n2'), new Uint8Array(16).fill(3));
  n2.network.close();
  await until(() => n1.network.incarnationOf('n2') === null, 'the loss');

  const member = { node: 'n2', votes: true, address: '', tlsKey: null, incarnation: null };
  const directory = { members: [member], votes: true, former: [], complete: true, history: new Uint8Array() };
  const again = await startMember(t, { name: 'n2', ports: new Map([...ports, ['n2', await freePort()]]) });
  await until(() => n1.network.incarnationOf('n2') !== null, 'another connection');
  // Ordered anew, with another key: what was shown with the old one is no word of the new member.
  n1.network.setDirectory({ ...directory, members: [{ ...member, tlsKey: Uint8Array.of(1) }] });
  t.is(n1.network.incarnationOf('n2'), null);
  again.network.close();
});

test.serial('a peer that connects is dialled back at once, whatever the backoff was', async (t) => {
  const ports = await portsOf(['n1', 'n2']);
  const n1 = await startMember(t, {
    name: 'n1',
    ports,
    timing: { ...timing, backoffMinMs: 600_000, backoffMaxMs: 600_000 },
  });
  const inVain = (): number => n1.events.filter(({ kind }) => kind === 'lost').length;
  await until(() => inVain() === 3, 'a dial in vain on each lane');
  const n2 = await startMember(t, { name: 'n2', ports });
  await until(() => connected(n1) && connected(n2), 'all streams');
  t.is(inVain(), 3, 'the next dial on each lane found it');
});

test.serial('a peer is found again where its name points now, and without any name service', async (t) => {
  // Of two kinds of addresses, as most names have them; only one leads to the peer.
  let answer = (): Promise<readonly string[]> => Promise.resolve(['::1', '127.0.0.1']);
  nameService(t, () => answer());
  const ports = await portsOf(['n1', 'n2']);
  const n2 = await startMember(t, { name: 'n2', ports });
  const n1 = await startMember(t, { name: 'n1', ports, host: 'n2.example' });
  const receives = (): boolean => n1.network.statistics().every(({ receiving }) => receiving);
  await until(receives, 'all streams');

  answer = () => Promise.reject(new Error('EAI_AGAIN'));
  await n2.stop();
  await until(() => !receives(), 'the loss');
  await n2.restart();
  await until(receives, 'all streams by the address that was known');

  answer = () => Promise.resolve(['127.0.0.3']);
  await n2.stop();
  await until(() => n1.events.slice(-3).every(({ kind }) => kind === 'lost'), 'dials in vain');
  await n2.restart('127.0.0.3');
  await until(receives, 'all streams by the new address');
  t.deepEqual(n1.lost, ['n2', 'n2']);
});

test.serial('what does not fit is dropped and counted, and the network goes on', async (t) => {
  const ports = await portsOf(['n1', 'n2']);
  const n1 = await startMember(t, { name: 'n1', ports });
  const n2 = await startMember(t, { name: 'n2', ports });
  await until(() => connected(n1) && connected(n2), 'all streams');
  const append = new Uint8Array(8 * 1024 * 1024);
  for (let count = 0; count < 10; count += 1) n1.network.send('n2', 'append', 'raft', append);
  const statistics = n1.network.statistics().find(({ lane }) => lane === 'append');
  t.is(statistics?.dropped, 3, '64 MiB less the envelopes hold seven of ten');
  await until(() => n2.received.length === 7, 'the seven');
  n1.network.send('n2', 'append', 'raft', Uint8Array.of(1));
  await until(() => n2.received.length === 8, 'one more');
});

test.serial('old control messages that make room for new ones are counted as dropped', async (t) => {
  const ports = await portsOf(['n1', 'n2']);
  const n1 = await startMember(t, { name: 'n1', ports });
  const n2 = await startMember(t, { name: 'n2', ports });
  await until(() => connected(n1) && connected(n2), 'all streams');
  for (let count = 0; count < 10; count += 1)
    n1.network.send('n2', 'control', 'raft', new Uint8Array(1024 * 1024).fill(count));
  const statistics = n1.network.statistics().find(({ lane }) => lane === 'control');
  t.is(statistics?.dropped, 3, '8 MiB less the envelopes hold seven of ten');
  await until(() => n2.received.length === 7, 'the seven');
  t.is(n2.received.at(-1)?.bytes[0], 9, 'the newest is not among the dropped');
});

test.serial('messages to a peer that is not there, or not known, are dropped in silence', async (t) => {
  const n1 = await startMember(t, { name: 'n1', ports: await portsOf(['n1', 'n2']) });
  t.notThrows(() => n1.network.send('n2', 'control', 'raft', Uint8Array.of(1)));
  t.notThrows(() => n1.network.send('nobody', 'append', 'raft', Uint8Array.of(1)));
  t.is(n1.network.statistics().find(({ lane }) => lane === 'control')?.dropped, 1);
  await until(() => n1.events.filter(({ kind }) => kind === 'lost').length >= 4, 'repeated dials');
  t.deepEqual(n1.lost, [], 'a peer that was never there is not lost');
});

test.serial('nodes born from different genesis documents do not talk, and it is put on record', async (t) => {
  const ports = await portsOf(['n1', 'n2']);
  const n1 = await startMember(t, { name: 'n1', ports });
  const n2 = await startMember(t, { name: 'n2', ports, genesisHash: new Uint8Array(32).fill(2) });
  const refused = (member: Member): boolean =>
    member.events.some((event) => event.kind === 'lost' && event.error.reason === 'WRONG_CLUSTER');
  await until(() => refused(n1) && refused(n2), 'the refusals');
  t.is(n1.denials[0]?.reason, 'WRONG_CLUSTER');
  t.is(n1.denials[0]?.identity, `taa://${clusterId}/node/n2`);
  t.false(n1.network.statistics().some(({ receiving, sending }) => receiving || sending));
});

test.serial('a caller sends its history of members, and so does a node that refuses it', async (t) => {
  const ports = await portsOf(['n1', 'n2']);
  const n1 = await startMember(t, { name: 'n1', ports });
  const n2 = await startMember(t, { name: 'n2', ports });
  await until(() => connected(n1) && connected(n2), 'all streams');
  const nobody = { members: [], votes: true, former: [], complete: true };
  const n2Joined = Uint8Array.of(2);
  const member = {
    node: 'n2',
    votes: true,
    address: `127.0.0.1:${ports.get('n2')}`,
    tlsKey: null,
    incarnation: null,
  };

  // n1 was away when n2 joined: it refuses it, says what it knows, and hears what n2 has to show.
  const heard: string[] = [];
  n2.network.onHistory((from, history) => heard.push(`${from} ${history.join()}`));
  n2.network.onRefused((from, reason) => heard.push(`${from} ${reason}`));
  n1.network.setDirectory({ ...nobody, history: Uint8Array.of(1) });
  await until(() => heard.includes('n1 NOT_A_MEMBER') && heard.includes('n1 1'), 'refusal and history');
  t.deepEqual(n1.network.statistics(), []);

  n1.network.onHistory((from, history) => {
    t.deepEqual([from, history], ['n2', n2Joined]);
    n1.network.setDirectory({ ...nobody, members: [member], history: Uint8Array.of(1) });
  });
  const known = { ...member, node: 'n1', address: '' };
  n2.network.setDirectory({ ...nobody, members: [known], history: n2Joined });
  await until(() => connected(n1) && connected(n2), 'all streams again');
  t.is(n1.network.statistics().length, 3);
});

test.serial('a peer’s configured address takes precedence over the one in its order', async (t) => {
  const ports = await portsOf(['n1', 'n2']);
  const n1 = await startMember(t, { name: 'n1', ports });
  const n2 = await startMember(t, { name: 'n2', ports });
  await until(() => connected(n1) && connected(n2), 'all streams');
  const deserted = `127.0.0.1:${await freePort()}`;
  const member = { node: 'n2', votes: true, address: deserted, tlsKey: null, incarnation: null };
  n1.network.setDirectory({
    members: [member],
    votes: true,
    former: [],
    complete: true,
    history: new Uint8Array(),
  });
  t.false(connected(n1), 'the order is news: it dials again');
  await until(() => connected(n1), 'all streams again');
});

test.serial(
  'a peer that has moved is found at the address that it announces, with its other listeners',
  async (t) => {
    const ports = await portsOf(['n1', 'n2', 'deserted']);
    const portOf = (name: string): number => ports.get(name) ?? 0;
    const at = (port: number) => ({ host: '127.0.0.1', port });
    const n1 = await startMember(t, {
      name: 'n1',
      ports: new Map([
        ['n1', portOf('n1')],
        ['n2', portOf('deserted')],
      ]),
    });
    t.is(n1.network.announcedClockOf('n2'), null);
    await startMember(t, {
      name: 'n2',
      ports: new Map([
        ['n1', portOf('n1')],
        ['n2', portOf('n2')],
      ]),
      announces: {
        announcement: { address: at(portOf('n2')), clock: at(7405) },
        administration: 'admin.example:7403',
        clients: 'taa.example:7402',
      },
    });
    await until(() => connected(n1), 'all streams');
    t.deepEqual(n1.network.announcedClockOf('n2'), at(7405));
    t.is(n1.network.administrationOf('n2'), 'admin.example:7403');
    t.is(n1.network.clientAddressOf('n2'), 'taa.example:7402');
  },
);

const n2InDirectory: PeerMember = { node: 'n2', votes: true, address: '', tlsKey: null, incarnation: null };
const directoryWith = (change: Partial<PeerDirectory>): PeerDirectory => ({
  members: [],
  votes: true,
  former: [],
  complete: true,
  history: new Uint8Array(),
  ...change,
});

test.serial('a member without any configured address is dialled at the one that it announces', async (t) => {
  const ports = await portsOf(['n1', 'n2']);
  const n1 = await startMember(t, { name: 'n1', ports: new Map([...ports].slice(0, 1)) });
  n1.network.setDirectory(directoryWith({ members: [n2InDirectory] }));
  const address = { host: '127.0.0.1', port: ports.get('n2') ?? 0 };
  const clock = { host: '127.0.0.1', port: 7405 };
  const n2 = await startMember(t, { name: 'n2', ports, announces: { announcement: { address, clock } } });
  await until(() => connected(n2), 'all streams');
  t.deepEqual(n1.network.announcedClockOf('n2'), clock);
});

for (const [what, directory, reason] of [
  ['a removed member', directoryWith({ former: ['n2'] }), 'NODE_REMOVED'],
  [
    'a member with another data directory',
    directoryWith({ members: [{ ...n2InDirectory, incarnation: new Uint8Array(16).fill(4) }] }),
    'DIRECTORY_UNKNOWN',
  ],
] as const)
  test.serial(`${what} gets no stream in either direction, and learns why`, async (t) => {
    const ports = await portsOf(['n1', 'n2']);
    const n1 = await startMember(t, { name: 'n1', ports });
    n1.network.setDirectory(directory);
    const n2 = await startMember(t, { name: 'n2', ports });
    const refusals: string[] = [];
    n2.network.onRefused((peer, why) => refusals.push(`${peer} ${why}`));
    await until(() => refusals.length >= 9, 'three attempts on each lane');
    t.deepEqual([...new Set(refusals)], [`n1 ${reason}`]);
    t.true(n1.events.every(({ kind }) => kind === 'lost'));
  });

test.serial('the removal of a member ends its open streams in both directions', async (t) => {
  const ports = await portsOf(['n1', 'n2']);
  const n1 = await startMember(t, { name: 'n1', ports });
  const n2 = await startMember(t, { name: 'n2', ports });
  await until(() => connected(n1) && connected(n2), 'all streams');
  n1.network.setDirectory(directoryWith({ former: ['n2'] }));
  await until(() => isCutOff(n2), 'the end of all streams');
  t.false(n1.network.send('n2', 'control', 'raft', Uint8Array.of(1)));
});

test.serial('a closed network ends its streams, and takes no new ones', async (t) => {
  const ports = await portsOf(['n1', 'n2']);
  const n1 = await startMember(t, { name: 'n1', ports });
  const n2 = await startMember(t, { name: 'n2', ports });
  await until(() => connected(n1) && connected(n2), 'all streams');
  n1.network.close();
  const isRefusal = (event: PeerEvent): boolean =>
    event.kind === 'lost' && !event.wasOpen && event.error.reason === 'SHUTTING_DOWN';
  await until(() => n2.events.some(isRefusal) && isCutOff(n2), 'a refused dial');
  t.deepEqual(n2.lost, ['n1']);
});

test.serial('a node that answers under the wrong name is not believed', async (t) => {
  const ports = await portsOf(['n1', 'n2']);
  const n1 = await startMember(t, { name: 'n1', ports });
  // It listens where n2 should, and its certificate is genuine, but names n3.
  await startMember(t, { name: 'n2', ports, tls: cluster.material('node', 'n3') });
  await until(() => n1.events.filter(({ kind }) => kind === 'lost').length >= 4, 'failed dials');
  t.true(n1.events.every(({ kind }) => kind === 'lost'));
  const [event] = n1.events;
  t.true(event?.kind === 'lost' && !event.wasOpen && event.error.reason === 'UNREACHABLE');
  await until(() => n1.denials.length > 0, 'the denial of n3, which is no peer');
  t.is(n1.denials[0]?.identity, `taa://${clusterId}/node/n3`);
});

for (const [what, material, reason] of [
  ['a client', () => cluster.material('client', 'tsa-1'), 'ROLE_NOT_ALLOWED'],
  ['an administrator', () => cluster.material('admin', 'alice'), 'ROLE_NOT_ALLOWED'],
  ['a node that is no peer', () => cluster.material('node', 'n9'), 'NOT_A_MEMBER'],
  [
    'a node of another cluster with the same root',
    () => cluster.material('node', 'n2', { identity: { clusterId: 'other.test', role: 'node', name: 'n2' } }),
    'WRONG_CLUSTER',
  ],
  ['a node of a foreign root', () => testCluster().material('node', 'n2'), 'UNREACHABLE'],
] as const) {
  test.serial(`${what} cannot subscribe`, async (t) => {
    const n1 = await startMember(t, { name: 'n1', ports: await portsOf(['n1', 'n2']) });
    const server = { clusterId, role: 'node', name: 'n1' } as const;
    const who = { ...material(), trustAnchors: [cluster.rootDer] };
    const client = openClient(
      'taa.v1.ConsensusService',
      `127.0.0.1:${n1.servers.ports.peers}`,
      clientCredentials(who, server),
      channelOptions(server),
    );
    t.teardown(() => client.close());
    const error = await endOf(client.Subscribe({ cluster: clusterId, genesisHash, lane: 'LANE_CONTROL' }));
    t.is(error?.reason, reason);
    if (reason !== 'UNREACHABLE') t.is(n1.denials[0]?.reason, reason);
  });
}
