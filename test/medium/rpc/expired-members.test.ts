/** Tests on real sockets how nodes treat a peer whose TLS certificate expires or is renewed while the cluster runs. */

import type { TLSSocket } from 'node:tls';
import test, { type ExecutionContext } from 'ava';
import { freePorts } from '#lab/ports.js';
import { generateKey, spkiOf } from '#platform/pki/signer.js';
import { encodePem } from '#platform/pki/pem.js';
import { channelOptions, clientCredentials, type TlsMaterial } from '#platform/pki/tls.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import {
  checkMemberChain,
  inMemoryCertificates,
  MemberCertificates,
  type KnownCertificates,
} from '#rpc/peers/member-certificates.js';
import { createPeerNetwork, type PeerEvent } from '#rpc/peers/peers.js';
import { startServers } from '#rpc/server.js';
import { parseCertificate } from '#base/x509.js';
import { openClient } from '#platform/wire/clients.js';
import { nowSeconds, testCluster } from '../../support/platform/pki/material.js';
import { answerOf, cluster, clusterId, fakeNode, unobserved, until } from '../../support/rpc/fake-node.js';

const now = nowSeconds();
const DAY_S = 86_400;
const ended = { notBefore: now - 10 * DAY_S, notAfter: now - DAY_S };
const valid = { notBefore: now - DAY_S, notAfter: now + DAY_S };
const endsSoon = { notBefore: now - 5 * DAY_S, notAfter: now + DAY_S };

/** Certificates over one key, as an authority renews them. */
function keyOf(name: string, authority = cluster) {
  const key = generateKey('ecdsa-p256');
  return (validity: { readonly notBefore: number; readonly notAfter: number }): TlsMaterial => ({
    chain: [
      authority.authority.issue({
        identity: { clusterId, role: 'node', name },
        purpose: 'tls',
        spki: spkiOf(key),
        ...validity,
      }),
    ],
    key: encodePem('PRIVATE KEY', key.export({ type: 'pkcs8', format: 'der' })),
    trustAnchors: [cluster.rootDer],
  });
}

const certificateOf = ({ chain }: TlsMaterial): Uint8Array => chain[0] as Uint8Array;
const spkiIn = (tls: TlsMaterial): Uint8Array => parseCertificate(certificateOf(tls)).spki;

interface NodeOptions {
  readonly name: string;
  readonly ports: ReadonlyMap<string, number>;
  readonly tls: TlsMaterial;
  /** Certificates that it has seen before. */
  readonly met?: readonly (readonly [name: string, tls: TlsMaterial])[];
}

async function startNode(t: ExecutionContext, { name, ports, tls, met = [] }: NodeOptions) {
  const known: KnownCertificates = inMemoryCertificates();
  for (const [peer, shown] of met) known.keep(peer, certificateOf(shown));
  const events: PeerEvent[] = [];
  const network = createPeerNetwork({
    node: name,
    clusterId,
    genesisHash: new Uint8Array(32),
    incarnation: new Uint8Array(16).fill(3),
    peers: [...ports]
      .filter(([peer]) => peer !== name)
      .map(([node, port]) => ({ node, host: '127.0.0.1', port })),
    tls,
    knownCertificates: known,
    timing: { backoffMinMs: 100, backoffMaxMs: 1_000, dialTimeoutMs: 15_000 },
    onEvent: (event) => events.push(event),
  });
  const any = { host: '127.0.0.1', port: 0 };
  const servers = await startServers({
    listen: {
      peers: { host: '127.0.0.1', port: ports.get(name) ?? 0 },
      clients: any,
      administration: any,
      metrics: null,
    },
    clusterId,
    tls,
    backend: fakeNode().backend,
    peers: network,
    ...unobserved,
    unready: () => [],
  });
  network.start();
  t.teardown(async () => {
    network.close();
    await servers.close(0);
  });
  const isConnected = (): boolean =>
    network.statistics().every((link) => link.receiving && link.sending) && network.statistics().length > 0;
  const renew = (next: TlsMaterial): void => {
    servers.renew(next);
    network.renew(next);
  };
  return { network, servers, events, known, isConnected, renew };
}

async function twoPorts(): Promise<ReadonlyMap<string, number>> {
  const [one, two] = await freePorts(2);
  return new Map([
    ['n1', one as number],
    ['n2', two as number],
  ]);
}

test.serial('a member with an expired certificate is let back in, and the expiry is reported', async (t) => {
  const ports = await twoPorts();
  const key1 = keyOf('n1');
  const key2 = keyOf('n2');
  // As after a restart of all: every certificate has ended, and nobody is connected.
  const n1 = await startNode(t, { name: 'n1', ports, tls: key1(ended), met: [['n2', key2(ended)]] });
  const n2 = await startNode(t, { name: 'n2', ports, tls: key2(ended), met: [['n1', key1(ended)]] });
  await until(() => n1.isConnected() && n2.isConnected(), 'all streams');
  const told = n1.events.find((event) => event.kind === 'subscribed');
  t.like(told, { peer: 'n2', expired: ended.notAfter }, 'which is told');
});

const strangers: readonly (readonly [what: string, tls: TlsMaterial])[] = [
  ['an expired certificate for an unknown key', keyOf('n2')(ended)],
  ['a certificate from a foreign CA', keyOf('n2', testCluster())(valid)],
  ['an expired certificate of another node', keyOf('n3')(ended)],
  ['an expired certificate of a client', { ...cluster.material('client', 'n2', ended) }],
];
for (const [what, tls] of strangers) {
  test.serial(`a node is refused if it presents ${what}`, async (t) => {
    const ports = await twoPorts();
    const key1 = keyOf('n1')(valid);
    const n1 = await startNode(t, { name: 'n1', ports, tls: key1, met: [['n2', keyOf('n2')(ended)]] });
    const n2 = await startNode(t, { name: 'n2', ports, tls });
    const lost = (): number => n2.events.filter(({ kind }) => kind === 'lost').length;
    await until(() => lost() > 3 && n1.events.length > 3, 'attempts in both directions');
    t.true([...n1.events, ...n2.events].every(({ kind }) => kind === 'lost'));
  });
}

test.serial(
  'peers and clients get a node’s renewed certificate and new key without a restart of the node',
  async (t) => {
    const ports = await twoPorts();
    const n1 = await startNode(t, { name: 'n1', ports, tls: keyOf('n1')(valid) });
    const former = keyOf('n2')(endsSoon);
    const next = keyOf('n2')(valid);
    const n2 = await startNode(t, { name: 'n2', ports, tls: former });
    await until(() => n1.isConnected() && n2.isConnected(), 'all streams');
    t.deepEqual(n1.known.of('n2'), certificateOf(former));
    const lostBefore = n1.events.filter(({ kind }) => kind === 'lost').length;
    n2.renew(next);
    await until(
      () => Buffer.from(certificateOf(next)).equals(n1.known.of('n2') ?? new Uint8Array()),
      'the new one',
    );
    await until(() => n1.isConnected() && n2.isConnected(), 'all streams again');
    t.is(
      n1.events.filter(({ kind }) => kind === 'lost').length,
      lostBefore,
      'no stream of consensus was lost',
    );

    const client = openClient(
      'taa.v1.TimeService',
      `127.0.0.1:${n2.servers.ports.clients}`,
      clientCredentials(cluster.material('client', 'tsa-1'), {
        clusterId,
        role: 'node',
        name: 'n2',
        spki: spkiIn(next),
      }),
      channelOptions({ clusterId, role: 'node', name: 'n2' }),
    );
    t.teardown(() => client.close());
    const answer = await answerOf((done) => client.GetTime({ nonce: Buffer.alloc(16) }, done));
    t.false(answer instanceof RpcError, String(answer));

    // The thief of the former certificate, which is still valid, does not become the one who is known.
    const thief = await startNode(t, {
      name: 'n2',
      ports: new Map([...ports, ['n2', (await freePorts(1))[0] as number]]),
      tls: former,
    });
    await until(() => thief.events.some(({ kind }) => kind === 'opened'), 'a connection of the thief');
    t.deepEqual(n1.known.of('n2'), certificateOf(next));
  },
);

test.serial('a person with an expired certificate is refused, even on the port for peers', async (t) => {
  const ports = await twoPorts();
  const n1 = await startNode(t, { name: 'n1', ports, tls: keyOf('n1')(valid) });
  const admin = cluster.material('admin', 'yamada', ended);
  for (const listener of ['peers', 'administration'] as const) {
    const health = openClient(
      'grpc.health.v1.Health',
      `127.0.0.1:${n1.servers.ports[listener]}`,
      clientCredentials(admin, { clusterId, role: 'node', name: 'n1' }),
      channelOptions({ clusterId, role: 'node', name: 'n1' }),
    );
    t.teardown(() => health.close());
    t.true((await answerOf((done) => health.Check({ service: '' }, done))) instanceof RpcError, listener);
  }
});

test.serial('the chain of a member may have expired, but must once have been valid as a whole', (t) => {
  const root = parseCertificate(cluster.rootDer);
  const leaf = parseCertificate(certificateOf(keyOf('n2')(ended)));
  // The CA issues nothing beyond the dates of its root, so the parsed root gets other dates.
  const checkUnder = (notBefore: number, notAfter: number) => (): void =>
    checkMemberChain({
      leaf,
      intermediates: [],
      trustAnchors: [{ ...root, notBefore, notAfter }],
      keyUsage: 'digitalSignature',
    });
  t.notThrows(checkUnder(leaf.notBefore - DAY_S, leaf.notBefore + DAY_S));
  t.notThrows(checkUnder(leaf.notAfter - DAY_S, leaf.notAfter + DAY_S));
  t.throws(checkUnder(leaf.notAfter + 1, leaf.notAfter + DAY_S), { code: 'EXPIRED' });
  t.throws(checkUnder(leaf.notBefore - DAY_S, leaf.notBefore - 1), { code: 'EXPIRED' });
});

test.serial('an expired certificate that names another cluster is refused, even with a member’s key', (t) => {
  const spki = spkiOf(generateKey('ecdsa-p256'));
  const members = new MemberCertificates({
    clusterId,
    trustAnchors: [cluster.rootDer],
    registeredKey: () => spki,
    known: inMemoryCertificates(),
  });
  const refusalOf = (named: string): Error | null => {
    const identity = { clusterId: named, role: 'node', name: 'n2' } as const;
    const raw = cluster.authority.issue({ identity, purpose: 'tls', spki, ...ended });
    return members.refusal({ getPeerCertificate: () => ({ raw }) } as unknown as TLSSocket, 'client');
  };
  t.is(refusalOf(clusterId), null);
  t.regex(refusalOf('other.test')?.message ?? '', /is not a node of/);
});
