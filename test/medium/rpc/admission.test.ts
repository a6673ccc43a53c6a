/** Tests who may call each gRPC method, for every role and every state of the caller's key, through real listeners and the real state machine. */

import { once } from 'node:events';
import { mock } from 'node:test';
import { TLSSocket } from 'node:tls';
import { Client, type ClientDuplexStream } from '@grpc/grpc-js';
import test, { type ExecutionContext } from 'ava';
import { parseCertificate } from '#base/x509.js';
import { admissionRefusal } from '#node/core/sessions/admission.js';
import { generateKey, spkiOf } from '#platform/pki/signer.js';
import { channelOptions, clientCredentials } from '#platform/pki/tls.js';
import { listenerNames, type ListenerName } from '#platform/wire/methods.js';
import type { Order } from '#state-machine/orders/index.js';
import { roles, type Role } from '#evidence/identity.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { accessOn } from '../../support/rpc/access.js';
import { cluster as pki, endOf, serverIdentity, startFake, until } from '../../support/rpc/fake-node.js';
import { Cluster, registration } from '../../support/state-machine/cluster.js';
import { sampled } from '../../support/runs.js';

/** The fake node has a device of this name, which its handlers look up. */
const NAME = 'tsa-1';
type KeyEvent = 'registered' | 'suspended' | 'replaced' | 'reported';
const OK = 'admitted';
const REFUSED = 'CREDENTIAL_SUSPENDED';
const UNKNOWN = 'CREDENTIAL_NOT_REGISTERED';
const NO_DEVICE = 'CLIENT_NOT_REGISTERED';

/** What has happened to the key, and the answer for each kind of holder. No order registers or suspends a node's key for these calls. */
const states: readonly (readonly [readonly KeyEvent[], Partial<Record<Role | 'staff', string>>])[] = [
  [[], { staff: OK, subscriber: UNKNOWN, client: NO_DEVICE, node: OK }],
  [['reported'], { staff: REFUSED, subscriber: UNKNOWN, client: NO_DEVICE, node: REFUSED }],
  [['registered'], { staff: OK, subscriber: OK, client: OK }],
  [['registered', 'suspended'], { staff: REFUSED, subscriber: REFUSED, client: REFUSED }],
  [['registered', 'replaced'], { staff: UNKNOWN, subscriber: UNKNOWN, client: REFUSED }],
  [['registered', 'reported'], { staff: OK, subscriber: REFUSED, client: REFUSED }],
  [['registered', 'reported', 'suspended'], { staff: REFUSED }],
];

function ordersFor(event: KeyEvent, role: Role, spki: Uint8Array, device?: string): readonly Order[] {
  const name = NAME;
  const reason = '';
  const next = spkiOf(generateKey('ecdsa-p256'));
  const report: Order = { command: 'compromiseKey', spki, since: null, reason };
  if (event === 'registered') {
    if (role === 'client' || role === 'node') return [{ ...registration(name), spki }];
    if (role === 'subscriber')
      return [{ command: 'registerSubscriberPerson', name, subscriber: 's-1', spki }];
    return [{ command: 'registerPerson', name, role, spki }];
  }
  if (device === undefined) {
    if (event === 'reported') return [report];
    return [
      event === 'suspended'
        ? { command: 'suspendPerson', name, reason }
        : { command: 'rotatePerson', name, spki: next, reason },
    ];
  }
  if (event === 'reported') return [{ command: 'revokeCredential', device, spki, reason }, report];
  const suspension: Order = { command: 'suspendCredential', device, spki, reason };
  return event === 'suspended'
    ? [suspension]
    : [{ command: 'addCredential', device, spki: next }, suspension];
}

type Call = ClientDuplexStream<Buffer, Buffer>;
const same = (bytes: Buffer): Buffer => bytes;

/** A node, and a holder who keeps one connection to each listener whatever happens to the key. */
async function connectAs(t: ExecutionContext, role: Role) {
  const tls = pki.material(role, NAME);
  const { node, servers } = await startFake(t, {
    lab: { append: () => undefined },
    limits: { callsPerSecond: 1e9, streamsPerIdentity: 100, openCallsPerIdentity: 100 },
  });
  const credentials = clientCredentials(tls, serverIdentity);
  const clients = listenerNames.map(
    (name) => new Client(`127.0.0.1:${servers.ports[name]}`, credentials, channelOptions(serverIdentity)),
  );
  t.teardown(() => clients.forEach((client) => client.close()));
  const { spki } = parseCertificate(tls.chain[0] as Uint8Array);
  return {
    node,
    open: (listener: ListenerName, method: string): Call =>
      (clients[listenerNames.indexOf(listener)] as Client).makeBidiStreamRequest(method, same, same),
    setKeyState: (events: readonly KeyEvent[]): void => {
      const cluster = new Cluster();
      cluster.device('tsa-of-the-subscriber');
      for (const event of events) {
        const device = cluster.stateMachine.deviceByIdentity(registration(NAME).identity)?.id;
        for (const order of ordersFor(event, role, spki, device))
          t.is(cluster.order('ada', order).reason, '');
      }
      node.refuse = (caller, acts) => admissionRefusal(cluster.stateMachine, caller, acts);
      node.backend.admin.people = () => cluster.stateMachine.people();
    },
  };
}

/** Sends an empty request. Whatever the handler makes of that, the caller was admitted. */
const outcomeOf = (call: Call): Promise<string> =>
  new Promise((resolve) => {
    call.on('data', () => call.cancel());
    call.on('error', (error) => {
      const { reason } = RpcError.from(error);
      resolve(
        [REFUSED, UNKNOWN, NO_DEVICE, 'ROLE_NOT_ALLOWED', 'UNREACHABLE', 'RATE_LIMITED'].includes(reason)
          ? reason
          : OK,
      );
    });
    call.on('status', () => resolve(OK));
    call.end(Buffer.alloc(0));
  });

for (const [row, role] of roles.entries()) {
  test.serial(`every method admits the role ${role} by the present state of its key`, async (t) => {
    const { open, setKeyState } = await connectAs(t, role);
    for (const [column, [events, answers]] of states.entries()) {
      const answer = answers[['node', 'client', 'subscriber'].includes(role) ? role : 'staff'];
      if (answer === undefined) continue;
      setKeyState(events);
      for (const listener of listenerNames) {
        // The keys of members are judged by the peer network, and tested in ./peers.
        const allowed = role === 'node' && listener === 'peers' ? OK : answer;
        // The short run takes every method with a key to which nothing has happened, and a sample in the other states.
        const methods = sampled([...accessOn(listener)], events.length === 0 ? 1 : 8, row + column);
        t.deepEqual(
          await Promise.all(
            methods.map(async ([method]) => [method, await outcomeOf(open(listener, method))]),
          ),
          methods.map(([method, who]) => [method, who.includes(role) ? allowed : 'ROLE_NOT_ALLOWED']),
          `on ${listener}, after: ${events.join(', ')}`,
        );
      }
    }
  });
}

test.serial('the idle streams of a reported key end, and each refusal is recorded once', async (t) => {
  const { node, open, setKeyState } = await connectAs(t, 'auditor');
  const streams = ['/taa.v1.LogService/Tail', '/grpc.health.v1.Health/Watch'].map((method) =>
    open('administration', method).end(Buffer.alloc(0)),
  );
  await Promise.all(streams.map((stream) => once(stream, 'data')));
  setKeyState(['reported']);
  const ends = await Promise.all(streams.map(endOf));
  t.deepEqual(
    ends.map((end) => end?.reason),
    [REFUSED, REFUSED],
  );
  t.is(node.denials.length, 2);
});

test.serial('a call that was opened before the report is refused when its request arrives', async (t) => {
  const { node, open, setKeyState } = await connectAs(t, 'auditor');
  const call = open('administration', '/taa.v1.AdminService/ListClients');
  await until(() => node.readers.length > 0, 'the call to be admitted');
  setKeyState(['reported']);
  t.is(await outcomeOf(call), REFUSED);
});

// Unlike a read of the log, GetTime asks for no admission of its own, so only the interceptor stands before its handler.
test.serial('a key that is suspended after its call was opened gets no time', async (t) => {
  const { node, open, setKeyState } = await connectAs(t, 'client');
  setKeyState(['registered']);
  const admission = mock.method(node, 'refuse');
  const call = open('clients', '/taa.v1.TimeService/GetTime');
  await until(() => admission.mock.callCount() > 0, 'the call to be admitted');
  setKeyState(['registered', 'suspended']);
  t.is(await outcomeOf(call), REFUSED);
});

test.serial('only the first call of a connection fetches the certificate from the socket', async (t) => {
  const { open } = await connectAs(t, 'auditor');
  const call = (): Promise<string> => outcomeOf(open('administration', '/taa.v1.AdminService/GetStatus'));
  const fetching = mock.method(TLSSocket.prototype, 'getPeerCertificate');
  t.teardown(() => fetching.mock.restore());
  await call();
  const first = fetching.mock.callCount();
  t.deepEqual([first > 0, await call(), await call(), fetching.mock.callCount()], [true, OK, OK, first]);
});
