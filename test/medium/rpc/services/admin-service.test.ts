/** Tests that AdminService passes the staff's requests on to the node, and returns the node's data on devices, notices and expiries. */

import { Metadata } from '@grpc/grpc-js';
import test, { type ExecutionContext } from 'ava';
import { DAY, DAY_S, durNs, taiNs } from '#base/time/types.js';
import type { ListClientsResponse__Output } from '#platform/wire/gen/taa/v1/ListClientsResponse.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import type { ClientView } from '#rpc/backend.js';
import { newExpiry } from '#state-machine/expiry/expiry.js';
import { nowSeconds } from '../../../support/platform/pki/material.js';
import { answerOf, clusterId, device, policy, startFake } from '../../../support/rpc/fake-node.js';
import { TwoSubscribers } from '../../../support/rpc/two-subscribers.js';

const OLGA = `taa://${clusterId}/operator/olga`;

async function asOperator(t: ExecutionContext) {
  const { node, client } = await startFake(t);
  return { node, admin: client('taa.v1.AdminService', 'administration', ['operator', 'olga']) };
}

const reasonOf = (answer: unknown): string => (answer instanceof RpcError ? answer.reason : 'OK');

test('the list of devices tells each state that a device has, and none that it lacks', async (t) => {
  const { node, admin } = await asOperator(t);
  const plain = device('d-1', `taa://${clusterId}/client/tsa-1`);
  const stop = { leaf: 7, reason: 'drifts', acknowledgedLeaf: null };
  const key = { spki: Uint8Array.of(1), suspended: false };
  const tokenAudit = { url: 'https://tsa.example.jp/' };
  const certified = { sequence: 4, at: taiNs(100n), lease: durNs(30n) };
  const tokenLog = { count: 5, rate: 6, burst: 7, isPublic: true };
  const cases: readonly (readonly [device: object, view: object, expected: object])[] = [
    [{}, {}, { retirementProposed: false, tokenAudit: null, reportedStop: null, held: false, tokenRate: 0 }],
    [{ stop }, {}, { stopped: true, stopOrder: '7', stopReason: 'drifts', stopAcknowledged: false }],
    [{ stop: { ...stop, acknowledgedLeaf: 9 } }, {}, { stopAcknowledged: true }],
    [{}, { terminationProposed: true }, { retirementProposed: true }],
    [{ credentials: [key] }, { terminationProposed: true }, { retirementProposed: false }],
    [{ tokenAudit }, { terminationProposed: true }, { retirementProposed: false, tokenAudit }],
    [{ tokenLog }, {}, { recordedTokens: '5', tokenRate: 6, tokenBurst: 7, publishesLists: true }],
    [{}, { held: true, retired: true }, { held: true, retired: true }],
    [{}, { reportedStop: { lost: null } }, { reportedStop: { supported: true } }],
    [
      {},
      { lastResults: { certified, failed: true } },
      { certifiedSequence: '4', certifiedTaiNs: '100', leaseEndTaiNs: '130', failed: true },
    ],
  ];
  node.backend.admin.clients = () =>
    cases.map(([ofDevice, ofView]): ClientView => ({
      device: { ...plain, ...ofDevice },
      policy,
      connected: false,
      lastAudit: null,
      ...ofView,
    }));
  t.like(await answerOf((done) => admin.ListClients({}, done)), {
    clients: cases.map(([, , expected]) => expected),
  });
});

test('the list of devices names each waiting order beside the devices that it concerns', async (t) => {
  const { node, admin } = await asOperator(t);
  const proposal = { signer: 'olga', approvedBy: [], signatures: 2, approvers: ['ada'], until: taiNs(100n) };
  node.backend.admin.waitingOrders = () => [
    { ...proposal, leaf: 4, command: 'releaseClient', devices: ['d-2', 'd-1'] },
    { ...proposal, leaf: 5, command: 'registerPerson', devices: [] },
    { ...proposal, leaf: 6, command: 'setPolicy', devices: ['d-1'] },
  ];
  const answer = await answerOf<ListClientsResponse__Output>((done) => admin.ListClients({}, done));
  if (answer instanceof RpcError) throw answer;
  t.deepEqual(
    answer.clients.map((one) => [one.device, one.waitingCommands]),
    [
      ['d-1', ['releaseClient', 'setPolicy']],
      ['d-2', ['releaseClient']],
    ],
  );
});

test('a node gets what staff ask with their identity, and nothing of a request that it refuses', async (t) => {
  const { node, admin } = await asOperator(t);
  const asked: unknown[][] = [];
  const noting =
    (result: unknown) =>
    (...values: unknown[]): Promise<unknown> => {
      asked.push(values);
      return Promise.resolve(result);
    };
  Object.assign(node.backend.admin, {
    notice: noting({}),
    testMail: noting({}),
    issueNtpKey: noting(null),
    dismissFindings: noting(2),
  });
  const address = 'olga@example.jp';
  const answers = [
    await answerOf((done) => admin.GetNotice({ notice: 5 }, done)),
    await answerOf((done) => admin.GetNotice({ notice: 5, subscriber: 's-1', language: 'ja' }, done)),
    await answerOf((done) => admin.TestMail({}, done)),
    await answerOf((done) => admin.TestMail({ to: address }, done)),
    await answerOf((done) => admin.IssueNtpKey({ device: 'd-1', renew: true }, done)),
    await answerOf((done) => admin.DismissFinding({ code: 'A_FINDING', reason: 'seen' }, done)),
  ];
  const ofNoState = new Metadata();
  ofNoState.set('taa-read', 'yesterday');
  const refusals = [
    await answerOf((done) => admin.GetNotice({ notice: 5, language: 'fr' }, done)),
    await answerOf((done) => admin.TestMail({ to: 'no address' }, done)),
    await answerOf((done) => admin.DismissFinding({ code: 'A_FINDING', reason: ' ' }, done)),
    await answerOf((done) => admin.GetPolicy({}, ofNoState, done)),
  ];
  t.deepEqual(new Set(answers.map(reasonOf)), new Set(['OK']));
  t.deepEqual(new Set(refusals.map(reasonOf)), new Set(['MALFORMED_MESSAGE']));
  t.deepEqual(asked, [
    [5, null, 'en'],
    [5, 's-1', 'ja'],
    [null],
    [address],
    ['d-1', true, OLGA],
    ['A_FINDING', 'seen', OLGA],
  ]);
});

test('expiries are refreshed on request, and their reader is recorded only if they reveal a device', async (t) => {
  const { node, admin } = await asOperator(t);
  const due = newExpiry('person', 'admin/ada', { until: nowSeconds() + DAY_S });
  const later = newExpiry('tsa', 'client/tsa-1', { until: nowSeconds() + 900 * DAY_S, device: 'd-1' });
  const { expiry } = node.backend;
  expiry.refresh = () => {
    expiry.list = () => [later, due];
    return Promise.resolve();
  };
  const namesFor = async (request: { readonly dueOnly?: boolean; readonly refresh?: boolean }) => {
    const answer = await answerOf<{ expiries: { name: string }[] }>((done) =>
      admin.ListExpiries(request, done),
    );
    return answer instanceof RpcError ? answer : answer.expiries.map(({ name }) => name);
  };
  t.deepEqual(await namesFor({}), []);
  t.deepEqual([await namesFor({ dueOnly: true, refresh: true }), node.readers], [[due.name], []]);
  t.deepEqual([await namesFor({}), node.readers], [[later.name, due.name], [OLGA]]);
});

test('each of up to 16 renewed certificates gets its own result', async (t) => {
  const { node, admin } = await asOperator(t);
  node.backend.expiry.upload = (der) => Promise.resolve(der[0] === 1 ? 'too old' : '');
  const put = (length: number) => {
    const certificates = Array.from({ length }, (_, index) => Uint8Array.of(index));
    return answerOf((done) => admin.PutCertificates({ certificates }, done));
  };
  t.like(await put(16), { refusals: ['', 'too old', ''] });
  t.is(reasonOf(await put(17)), 'MALFORMED_MESSAGE');
});

test('staff and the subscriber learn on request which notices have not been delivered', async (t) => {
  const world = new TwoSubscribers();
  const { node, client } = await world.serve(t);
  const bounced = { notice: 5, contact: 0, outcome: 'failed', reply: '550' } as const;
  Object.assign(node.backend.subscriberIndex, {
    deliveries: (id: string) => Promise.resolve({ latest: [], undelivered: id === 's-1' ? [bounced] : [] }),
  });
  const staff = client('taa.v1.AdminService', 'administration', ['operator', 'olga']);
  const subscriber = client('taa.v1.SubscriberService', 'clients', world.person);
  for (const service of [staff, subscriber]) {
    const list = (withDeliveries: boolean) =>
      answerOf((done) => service.ListNotices({ subscriber: 's-1', withDeliveries }, done));
    t.like(await list(true), { deliveries: { undelivered: [{ notice: '5', reply: '550' }] } });
    t.like(await list(false), { deliveries: null });
  }
});

test('a subscriber is shown every open concern, and the others for 400 days and as far as there is room', async (t) => {
  const world = new TwoSubscribers();
  const { node, connection } = await world.serve(t);
  const daysAgo = (days: bigint) => taiNs(world.cluster.now - days * DAY);
  const old = daysAgo(401n);
  const recent = daysAgo(399n);
  const about = { kind: 'stop', device: '', node: '', site: '', number: 0, cause: '', reason: '' } as const;
  const ended = { ...about, since: null, until: old, reported: old, open: false, withdrawn: false };
  const shownOf = async (changes: readonly object[]): Promise<readonly number[]> => {
    const concerns = changes.map((change, leaf) => ({ ...ended, ...change, leaf, revised: leaf }));
    node.backend.subscriberIndex.concerns = () => Promise.resolve(concerns);
    const { value } = await connection.call('ListConcerns', {});
    return value.concerns.map(({ leafIndex }) => Number(leafIndex));
  };
  t.deepEqual(
    await shownOf([{}, { open: true }, { until: null }, { until: recent }, { reported: recent }]),
    [1, 2, 3, 4],
  );
  const crowded = await shownOf([
    { open: true },
    ...Array.from({ length: 1_000 }, () => ({ until: recent })),
  ]);
  t.deepEqual([crowded.length, crowded.slice(0, 2)], [1_000, [0, 2]]);
});
