/** Tests a listener's checks beyond roles: rate limits for a refused key, a suspension while a call waits, withdrawn trust, and the recording of reads. */

import { once } from 'node:events';
import { mock } from 'node:test';
import { connect } from 'node:tls';
import { Client } from '@grpc/grpc-js';
import test, { type ExecutionContext } from 'ava';
import { bytesOf } from '#base/bytes.js';
import { admissionRefusal } from '#node/core/sessions/admission.js';
import { generateKey } from '#platform/pki/signer.js';
import {
  channelOptions,
  clientCredentials,
  secureContextOptions,
  type TlsMaterial,
} from '#platform/pki/tls.js';
import { metadataOf } from '#platform/wire/consistency.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import type { ListenerName } from '#platform/wire/methods.js';
import type { RpcLimits } from '#rpc/limits.js';
import { AuditedDevice } from '../../support/evidence/audited-device.js';
import { unitCertificate } from '../../support/evidence/token-maker.js';
import { testCluster } from '../../support/platform/pki/material.js';
import { accessOn } from '../../support/rpc/access.js';
import {
  answerOf,
  cluster as pki,
  serverIdentity,
  startFake,
  until,
  type TestServers,
} from '../../support/rpc/fake-node.js';
import { keyIn, TwoSubscribers } from '../../support/rpc/two-subscribers.js';
import { Cluster } from '../../support/state-machine/cluster.js';

const reasonOf = (answer: unknown): string => (answer instanceof RpcError ? answer.reason : 'OK');

// ---- a replaced key ------------------------------------------------------------------------------------------------

/** Yamada is registered with the key `stolen`, until `replaceKey` is called. */
async function yamadaWithTwoKeys(t: ExecutionContext, limits: Partial<RpcLimits>) {
  const stolen = pki.material('admin', 'yamada');
  const fresh = pki.material('admin', 'yamada');
  const cluster = new Cluster();
  cluster.order('ada', { command: 'registerPerson', name: 'yamada', role: 'admin', spki: keyIn(stolen) });
  const { node, client, metrics } = await startFake(t, { limits });
  node.refuse = (caller, acts) => admissionRefusal(cluster.stateMachine, caller, acts);
  const logAs = (who: TlsMaterial) => client('taa.v1.LogService', 'administration', who);
  const replaceKey = (): void =>
    void cluster.order('ada', { command: 'rotatePerson', name: 'yamada', spki: keyIn(fresh), reason: '' });
  return { node, metrics, logAs, stolen: logAs(stolen), fresh: logAs(fresh), replaceKey };
}

type Log = Awaited<ReturnType<typeof yamadaWithTwoKeys>>['fresh'];

async function callRepeatedly(log: Log, times: number): Promise<readonly string[]> {
  const reasons: string[] = [];
  while (reasons.length < times)
    reasons.push(reasonOf(await answerOf((done) => log.GetCheckpoint({}, done))));
  return reasons;
}

const TWO_CALLS = { callsPerSecond: 1e-6, callBurst: 2 };

test.serial('a refused key is slowed down, and the rightful holder keeps the whole rate', async (t) => {
  const { stolen, fresh, replaceKey } = await yamadaWithTwoKeys(t, TWO_CALLS);
  replaceKey();
  const refused = 'CREDENTIAL_NOT_REGISTERED';
  t.deepEqual(await callRepeatedly(stolen, 3), [refused, refused, 'RATE_LIMITED']);
  t.deepEqual(await callRepeatedly(fresh, 3), ['OK', 'OK', 'RATE_LIMITED']);
});

test.serial('the admitted keys of one identity share its rate', async (t) => {
  const { logAs } = await yamadaWithTwoKeys(t, TWO_CALLS);
  t.deepEqual(await callRepeatedly(logAs(pki.material('auditor', 'visitor')), 2), ['OK', 'OK']);
  t.deepEqual(await callRepeatedly(logAs(pki.material('auditor', 'visitor')), 1), ['RATE_LIMITED']);
});

test.serial('the calls that a replaced key has left open cost the new key nothing', async (t) => {
  const { stolen, fresh, replaceKey } = await yamadaWithTwoKeys(t, { openCallsPerIdentity: 1 });
  // The fake node never publishes its third leaf.
  const waiting = stolen.GetCheckpoint({ minSize: 3 }, () => undefined);
  t.teardown(() => waiting.cancel());
  t.deepEqual(await callRepeatedly(stolen, 1), ['RATE_LIMITED']);
  replaceKey();
  t.deepEqual(await callRepeatedly(fresh, 1), ['OK']);
});

test.serial(
  'a read is refused if the state that it has waited for no longer admits the caller',
  async (t) => {
    const { node, stolen, replaceKey } = await yamadaWithTwoKeys(t, {});
    t.deepEqual(await callRepeatedly(stolen, 1), ['OK']);
    node.freshness = () => {
      replaceKey();
      return Promise.resolve('current');
    };
    t.deepEqual(await callRepeatedly(stolen, 1), ['CREDENTIAL_NOT_REGISTERED']);
    t.like(node.denials, [{ reason: 'CREDENTIAL_NOT_REGISTERED' }]);
  },
);

test.serial(
  'a call that its caller gives up while the node catches up takes no place afterwards',
  async (t) => {
    const { node, fresh, replaceKey, metrics } = await yamadaWithTwoKeys(t, { openCallsPerIdentity: 1 });
    const onCall = mock.method(metrics, 'onCall');
    let catchUp: (() => void) | undefined;
    node.freshness = () => new Promise((resolve) => (catchUp = () => resolve('current')));
    // The node does not know the new key yet, so it waits before it would refuse the call.
    const abandoned = fresh.GetCheckpoint({}, () => undefined);
    await until(() => catchUp !== undefined, 'the wait');
    abandoned.cancel();
    await until(
      () => onCall.mock.calls.some((call) => call.arguments[0].status === 'CANCELLED'),
      'the end of the call',
    );
    replaceKey();
    node.freshness = () => Promise.resolve('current');
    catchUp?.();
    t.deepEqual(await callRepeatedly(fresh, 1), ['OK']);
  },
);

test.serial('a node that lags admits a person whose new key it learns by catching up', async (t) => {
  const { node, fresh, replaceKey } = await yamadaWithTwoKeys(t, {});
  node.freshness = () => {
    node.freshness = () => Promise.resolve('current');
    replaceKey();
    return node.freshness(false);
  };
  t.deepEqual(await callRepeatedly(fresh, 1), ['OK']);
});

test.serial('without a quorum, a node still answers whoever needs no current state', async (t) => {
  const { node, client } = await startFake(t);
  node.freshness = () => Promise.reject(new RpcError('NO_QUORUM'));
  const admin = client('taa.v1.AdminService', 'administration', ['operator', 'olga']);
  const statusWith = async (freshness: 'local' | null): Promise<string> =>
    reasonOf(await answerOf((done) => admin.GetStatus({}, metadataOf(freshness), done)));
  t.is(await statusWith(null), 'OK', 'an admitted person');

  node.refuse = () => ({ reason: 'CREDENTIAL_SUSPENDED', detail: '' });
  t.is(await statusWith(null), 'NO_QUORUM', 'the suspension may have been lifted');
  t.is(await statusWith('local'), 'CREDENTIAL_SUSPENDED', 'a person who asks for the local state');
  const tsa = client('taa.v1.TimeService', 'clients', ['client', 'tsa-1']);
  const time = await answerOf((done) => tsa.GetTime({ nonce: new Uint8Array(16) }, done));
  t.is(reasonOf(time), 'CREDENTIAL_SUSPENDED', 'a device');
});

// ---- a distrusted root ---------------------------------------------------------------------------------------------

test.serial('a distrusted root ends the connections of its people and nodes, and no others', async (t) => {
  const second = testCluster();
  const { servers } = await startFake(t);
  servers.renew({ ...pki.material('node', 'n1'), trustAnchors: [pki.rootDer, second.rootDer] });
  const open = async (listener: ListenerName, tls: TlsMaterial) => {
    const socket = connect({
      ...secureContextOptions({ ...tls, trustAnchors: [pki.rootDer] }),
      host: '127.0.0.1',
      port: servers.ports[listener],
      ALPNProtocols: ['h2'],
      checkServerIdentity: () => undefined,
    }).on('error', () => undefined);
    t.teardown(() => socket.destroy());
    // The server begins HTTP/2 once it has admitted the connection.
    await once(socket, 'data');
    return socket.resume();
  };
  // A listener reviews its connections in the order of their arrival, so the ones that stay come first.
  const staying = [
    await open('administration', pki.material('admin', 'trusted')),
    await open('peers', pki.material('node', 'n3')),
    await open('clients', second.material('client', 'tsa-1')),
  ];
  const ending = [
    await open('administration', second.material('admin', 'distrusted')),
    await open('peers', second.material('node', 'n2')),
  ];
  servers.closeUntrusted([pki.rootDer]);
  await until(() => ending.every(({ closed }) => closed), 'the connections to end', 20_000);
  t.deepEqual(
    staying.map(({ closed }) => closed),
    [false, false, false],
  );
});

// ---- lists of time-stamping units ----------------------------------------------------------------------------------

test.serial(
  'a subscriber gets an old list of units that a scan has met only if the list is its own',
  async (t) => {
    const world = new TwoSubscribers();
    const other = new AuditedDevice(undefined, undefined, world.keyed, 'other', 's-2');
    const staffOfOther = pki.material('subscriber', 's-2-a');
    world.order({
      command: 'registerSubscriberPerson',
      name: 's-2-a',
      subscriber: 's-2',
      spki: keyIn(staffOfOther),
    });
    other.units([unitCertificate(generateKey('ecdsa-p256'), { serial: 1 })]);
    const hash = world.cluster.stateMachine.device(other.device)?.standing?.units ?? bytesOf('');
    other.audit();
    other.units([unitCertificate(generateKey('ecdsa-p256'), { serial: 2 })]);

    const { node, client } = await world.serve(t);
    const missingHistory = { kind: 'indexing', read: 0, size: 9 } as const;
    node.backend.history.records = () =>
      Promise.reject(new RpcError('CATCHING_UP', undefined, { missingHistory }));
    node.backend.subscriberIndex.bodies = () => Promise.resolve([]);
    const owner = client('taa.v1.SubscriberService', 'clients', staffOfOther);
    const stranger = client('taa.v1.SubscriberService', 'clients', world.person);
    const fetchList = async (as: typeof owner) =>
      reasonOf(await answerOf((done) => as.GetBody({ hash }, done)));

    t.is(await fetchList(owner), 'NOT_FOUND', 'no scan has met the list yet');
    t.is(
      reasonOf(await answerOf((done) => owner.FindEntries({ device: other.device, count: 10 }, done))),
      'OK',
    );
    t.is(await fetchList(owner), 'OK');
    t.is(await fetchList(stranger), 'NOT_FOUND');
  },
);

// ---- the record of readers -----------------------------------------------------------------------------------------

/** Calls each method of the listener with an empty request. @returns the names of the methods that put the caller on record */
async function recordedMethods(
  t: ExecutionContext,
  { node, servers }: TestServers,
  listener: ListenerName,
  tls: TlsMaterial,
): Promise<readonly string[]> {
  const credentials = clientCredentials(tls, serverIdentity);
  const client = new Client(
    `127.0.0.1:${servers.ports[listener]}`,
    credentials,
    channelOptions(serverIdentity),
  );
  t.teardown(() => client.close());
  const same = (bytes: Buffer): Buffer => bytes;
  const recorded: string[] = [];
  for (const method of accessOn(listener).keys()) {
    const before = node.readers.length;
    const call = client.makeBidiStreamRequest(method, same, same);
    const ended = new Promise((resolve) => call.on('status', resolve));
    call.on('data', () => call.cancel()).on('error', () => undefined);
    call.end(Buffer.alloc(0));
    await ended;
    if (node.readers.length > before) recorded.push(method.replace(/.*\//, ''));
  }
  return recorded.sort();
}

const aboutSubscribers = [
  ['ListClients', 'ListCertificates', 'ExportCertificates', 'GetRecoveryState'],
  ['ListSubscribers', 'ListNotices', 'GetNotice', 'ListEntries', 'ListDocuments', 'GetDocument'],
  ['GetEntries', 'FindEntries', 'Tail', 'GetInclusionProof', 'GetBody'],
  ['ListAudits', 'GetTrend', 'GetReceipt', 'GetDoubts', 'ListDoubts'],
].flat();

test.serial(
  "staff are recorded for each method that shows a subscriber's data, and for no other",
  async (t) => {
    const started = await startFake(t);
    const olga = pki.material('operator', 'olga');
    t.deepEqual(await recordedMethods(t, started, 'administration', olga), aboutSubscribers.toSorted());
  },
);

test.serial('the lists of people and interruptions are recorded once they name a subscriber', async (t) => {
  const world = new TwoSubscribers();
  const started = await world.serve(t);
  const scope = { of: 'subscriber', name: 's-1' } as const;
  world.order({ command: 'suspendService', scope, from: null, until: null, reason: 'unpaid' });
  started.node.backend.admin.interruptions = () => world.cluster.stateMachine.interruptions();
  t.deepEqual(
    await recordedMethods(t, started, 'administration', pki.material('operator', 'olga')),
    [...aboutSubscribers, 'ListPeople', 'ListInterruptions'].sort(),
  );
});

test.serial('a subscriber who reads its own data is not recorded', async (t) => {
  const world = new TwoSubscribers();
  t.deepEqual(await recordedMethods(t, await world.serve(t), 'clients', world.person), []);
});
