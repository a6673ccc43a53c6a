/** Tests with which peers a node compares its clock, and which addresses it uses for them. */

import test from 'ava';
import { clockPeersOf, connectClockPeers } from '#node/runtime/timekeeping/peers.js';
import type { PeersConfig } from '#clock/core/peers.js';
import type { PeerDirectory, PeerNetwork } from '#platform/wire/peers/peer-network.js';

const member = (node: string, address = '', votes = true) => ({
  node,
  votes,
  address,
  tlsKey: null,
  incarnation: null,
});
const history = new Uint8Array(0);
const configured = [
  { node: 'n2', clock: { host: '192.0.2.2', port: 7501 } },
  { node: 'n3', clock: { host: '192.0.2.3', port: 7401 } },
];

test('peers are the members at their configured or ordered addresses; a node that has not joined uses its configuration', (t) => {
  const members = [
    member('n2', '198.51.100.2:7401'),
    member('n4', '[2001:db8::4]:7401'),
    member('n5', 'n5.example:7402', false),
    member('n6'),
  ];
  t.deepEqual(clockPeersOf({ members, votes: true, former: ['n3'], complete: true, history }, configured), [
    { name: 'n2', votes: true, host: '192.0.2.2', port: 7501 },
    { name: 'n4', votes: true, host: '2001:db8::4', port: 7401 },
    { name: 'n5', votes: false, host: 'n5.example', port: 7402 },
  ]);
  t.deepEqual(
    clockPeersOf({ members, votes: true, former: [], complete: false, history }, configured).map(
      ({ name }) => name,
    ),
    ['n2', 'n3'],
  );
});

test('an ordered member is followed by clock, keys and network, without a new configuration', (t) => {
  const directories: PeerDirectory[] = [];
  const offered: string[] = [];
  const followed: string[][] = [];
  let receive: (from: string, bytes: Uint8Array) => void = () => undefined;
  const network: PeerNetwork = {
    send: (to, _lane, kind) => {
      if (kind === 'clockKeys') offered.push(to);
      return true;
    },
    onMessage: (handler) => {
      receive = (from, bytes) => handler(from, 'clockKeys', bytes);
    },
    onPeerLost: () => undefined,
    setDirectory: (directory) => directories.push(directory),
    onRefused: () => undefined,
    onHistory: () => undefined,
    incarnationOf: () => null,
  };
  const clock = {
    setPeerKeys: () => undefined,
    setPeers: ({ peers }: PeersConfig) => followed.push(peers.map(({ name }) => name)),
  };
  const peers = connectClockPeers(network, clock, { cluster: 'taa.test', node: 'n1', peers: configured });
  t.teardown(() => peers.close());
  peers.network.onMessage(() => undefined);
  const directory = {
    members: [member('n2'), member('n4', '192.0.2.4:7401')],
    votes: true,
    former: [],
    complete: true,
    history,
  };
  peers.network.setDirectory(directory);
  t.deepEqual(directories, [directory]);
  t.deepEqual(followed, [['n2', 'n4']]);
  receive('n3', new Uint8Array(3));
  receive('n4', new Uint8Array(3));
  t.deepEqual(offered, [], 'what is no offer gets no answer, from whomever');
});
