/**
 * Tests for each gRPC method that a subscriber's staff get their own data, and learn nothing of another subscriber, not even that it
 * exists.
 *
 * The list of methods comes from proto/. The expected results are written out here, and not taken from the node's table of access rules, so
 * that a mistake in that table fails a test.
 */

import type { MethodDefinition } from '@grpc/proto-loader';
import test from 'ava';
import { receiptFromLog } from '#operations/auditor/evidence/receipt.js';
import { bytesOf, hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import type { TlsMaterial } from '#platform/pki/tls.js';
import { MAX_SEARCH_LEAVES } from '#rpc/services/own-evidence.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { packageDefinition } from '#platform/wire/descriptor.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { MS, S, START } from '../../support/state-machine/cluster.js';
import { DAY, instant } from '../../support/evidence/audited-device.js';
import { answerOf, cluster as pki, type TestServers } from '../../support/rpc/fake-node.js';
import { keyIn, MONTH, TwoSubscribers } from '../../support/rpc/two-subscribers.js';
import { findRecords } from '#operations/cluster-client/log/log.js';
import { openLog } from '#operations/cluster-client/log/open-log.js';
import { bracketFromLog } from '../../support/operations/auditor/bracket-from-log.js';

const world = new TwoSubscribers();
const { device, rivalDevice } = world;
const { leaves } = world.cluster;
world.units([bytesOf('the first unit')]);
const formerUnits = world.cluster.stateMachine.device(device)?.standing?.units;
world.audit();
world.units([bytesOf('the second unit')]);
world.audit(700n * MS);
world.order({ command: 'stopClient', device: rivalDevice, reason: 'rival drifts' });
world.order({ command: 'stopClient', device, reason: 'drifts' });
world.wait(32n * DAY);
world.report('s-1', bytesOf('our report'));
const rivalReport = world.report('rival', bytesOf('rival report'));
world.report('rival', bytesOf('rival report, corrected'), 2);
const ours = [
  world.document('practice statement', { readers: 'everybody' }),
  world.document('cautions', { readers: 'subscribers', note: 'rival asked for it' }),
  world.document('what happened', { readers: 'subscribers', subscribers: ['all'] }),
  world.document('our contract', { readers: 'subscribers', subscribers: ['rival', 's-1'] }),
];
const hidden = [
  rivalReport,
  world.document('rival contract', { readers: 'subscribers', subscribers: ['rival'] }),
  world.document('rival visit', { readers: 'auditors' }),
  world.document('rival staff', { readers: 'team' }),
  world.document('rival by mistake', { readers: 'everybody', closedTaiNs: '5' }),
];

/** The first record of a type that says this. */
const leafOf = (type: string, says: string): number =>
  leaves.findIndex((leaf) => recordOf(leaf, type) !== null && Buffer.from(leaf).includes(says));

const period = { fromTaiNs: String(START - DAY), toTaiNs: String(START + DAY), count: 10 };
const nothing = new Uint8Array(32);

interface Answered {
  /** Requests for what is theirs, each with something that the answer must hold. */
  readonly own: readonly (readonly [request: object, holds: string])[];
  /** Requests for what is not. The first is for what does not exist, and all get the same answer. */
  readonly others?: readonly object[];
}

const listeners = ['peers', 'clients', 'administration'] as const;

/** Every other method must be refused. */
const decisions: Readonly<Record<string, Readonly<Record<string, Answered>>>> = {
  'taa.v1.SubscriberService': {
    GetStatus: { own: [[{}, 'tokyo']] },
    GetGenesis: { own: [[{}, 'genesis']] },
    GetClock: { own: [[{}, 'nict']] },
    GetCheckpoint: { own: [[{}, 'taa.test']] },
    ListClients: {
      own: [
        [{}, device],
        [{ device }, device],
      ],
      others: [{ device: 'd-0' }, { device: rivalDevice }],
    },
    ListSubscribers: { own: [[{}, 's-1']] },
    ListNotices: {
      own: [[{ count: 100 }, 's-1']],
      others: [{ subscriber: 'nobody' }, { subscriber: 'rival' }],
    },
    GetNotice: {
      own: [[{ notice: leafOf('notice', 's-1') }, 'to s-1']],
      others: [
        { notice: 1e9 },
        { notice: leafOf('notice', 'rival') },
        { notice: leafOf('stopOrder', device) },
      ],
    },
    ListConcerns: { own: [[{}, 'stop']] },
    ListDocuments: {
      own: [
        [{}, 'practice statement'],
        [{}, 'cautions'],
        [{}, 'our contract'],
      ],
    },
    GetDocument: {
      own: ours.map((hash) => [{ hash }, Buffer.from(world.files.get(hexOf(hash)) ?? []).toString()]),
      others: [nothing, ...hidden].map((hash) => ({ hash })),
    },
    ListAudits: {
      own: [[{ device, ...period, failed: true }, 'n1']],
      others: ['d-0', rivalDevice, ''].map((id) => ({ device: id, ...period })),
    },
    GetTrend: {
      own: [[{ device, ...period, stepNs: String(DAY) }, '']],
      others: [{ device: 'd-0' }, { device: rivalDevice }, { node: 'n1' }].map((of) => ({
        ...of,
        ...period,
        stepNs: String(DAY),
      })),
    },
    FindEntries: {
      own: [[{ device, count: 256 }, 'drifts']],
      others: [
        { device: 'd-0' },
        { device: rivalDevice },
        { type: 'stopOrder' },
        { person: 'root-admin' },
      ].map((filter) => ({ ...filter, count: 256 })),
    },
    GetInclusionProof: {
      own: [[{ leafIndex: leafOf('certificate', device) }, device]],
      others: [1e9, 0, leafOf('stopOrder', rivalDevice), leafOf('report', 'rival')].map((leafIndex) => ({
        leafIndex,
      })),
    },
    GetReceipt: {
      own: [[{ device, sequence: 1 }, device]],
      others: ['d-0', rivalDevice].map((id) => ({ device: id, sequence: 1 })),
    },
    // test/medium/rpc/doubts.test.ts looks at what these two answers hold.
    GetOwnCertificate: { own: [[{}, '']] },
    GetDoubts: { own: [[{ device }, device]], others: ['d-0', rivalDevice].map((id) => ({ device: id })) },
    ListDoubts: { own: [[{}, '']] },
    ListStandingTimes: { own: [[{}, '']] },
    GetBody: {
      own: [
        [{ hash: sha256(bytesOf('contacts of s-1')) }, 'a body'],
        [{ hash: formerUnits }, 'the first unit'],
      ],
      others: [
        nothing,
        sha256(bytesOf('contacts of rival')),
        recordOf(leaves[leafOf('registration', 'rival')] as Uint8Array)?.get('statementHash'),
      ].map((hash) => ({ hash })),
    },
  },
  'taa.v1.ReportService': {
    ListReports: { own: [[{}, MONTH]] },
    GetReport: { own: [[{ month: MONTH }, 'our report']], others: [{ month: MONTH, number: 2 }] },
  },
};

type Method = MethodDefinition<object, object>;

const methods = Object.entries(packageDefinition()).flatMap(([service, definition]) =>
  Object.entries(definition as Record<string, unknown>).flatMap(([name, method]) =>
    typeof method === 'object' && method !== null && 'path' in method
      ? [{ method: method as Method, decision: decisions[service]?.[name] }]
      : [],
  ),
);

const answered = methods.flatMap(({ method, decision }) =>
  decision === undefined ? [] : [{ method, ...decision }],
);

/** @returns makes a call, and gives the bytes of the answer as text, or `REASON: detail` */
function callerAs(
  { client }: TestServers,
  who: TlsMaterial,
  listener: (typeof listeners)[number] = 'clients',
) {
  const channel = client('grpc.health.v1.Health', listener, who);
  return async ({ path, requestSerialize }: Method, request: object): Promise<string> => {
    const answer = await answerOf<Buffer>((done) =>
      channel.makeUnaryRequest(path, requestSerialize, (bytes) => bytes, request, done),
    );
    return answer instanceof RpcError
      ? `${answer.reason}: ${answer.detail}`
      : `OK ${answer.toString('latin1')}`;
  };
}

test('every method that has an expectation exists', (t) => {
  t.is(answered.length, Object.values(decisions).flatMap(Object.keys).length);
});

test.serial('what is not for subscribers is refused on every listener', async (t) => {
  const servers = await world.serve(t);
  for (const listener of listeners) {
    const call = callerAs(servers, world.person, listener);
    for (const { method, decision } of methods)
      if (decision === undefined || listener !== 'clients')
        t.regex(await call(method, {}), /^(ROLE_NOT_ALLOWED|METHOD_UNKNOWN): /, `${listener} ${method.path}`);
  }
});

test.serial('subscribers get their own data, and that of others looks as if it did not exist', async (t) => {
  const servers = await world.serve(t);
  const call = callerAs(servers, world.person);
  for (const { method, own, others = [] } of answered) {
    for (const [request, holds] of own) {
      const answer = await call(method, request);
      t.true(answer.startsWith('OK ') && answer.includes(holds), `${method.path}: ${answer}`);
      t.notRegex(answer, new RegExp(`rival|${rivalDevice}|127\\.0\\.0\\.1|/etc/`), method.path);
    }
    const refusals = new Set<string>();
    for (const request of others) refusals.add(await call(method, request));
    t.is(refusals.size, Math.min(1, others.length), method.path);
    for (const refusal of refusals) t.regex(refusal, /^NOT_FOUND: you have no /, method.path);
  }
  t.deepEqual(servers.node.readers, [], 'nobody read the data of others');
});

test.serial('the status tells a subscriber nothing of sessions, members or warnings', async (t) => {
  const { connection } = await world.serve(t);
  const { value } = await connection.call('GetStatus', {});
  t.like(value, { node: 'n1', sessions: 0n, leader: '', version: '', storageEngine: '' });
  t.deepEqual(value.nodes, []);
});

test.serial('a certificate that is not registered, suspended, replaced or stolen gets nothing', async (t) => {
  const changing = new TwoSubscribers();
  const servers = await changing.serve(t);
  const answersTo = async (who: TlsMaterial): Promise<readonly string[]> => {
    const call = callerAs(servers, who);
    const all = new Set<string>();
    for (const { method } of answered) all.add(await call(method, {}));
    return [...all];
  };
  const strangers = await answersTo(pki.material('subscriber', 'nobody'));
  t.regex(strangers.join('\n'), /^CREDENTIAL_NOT_REGISTERED: [^\n]*$/);
  for (const name of ['s-1-a', 'root-admin'])
    t.deepEqual(
      await answersTo(pki.material('subscriber', name)),
      strangers,
      'whether the name is known or not',
    );
  const name = 's-1-a';
  changing.order({ command: 'suspendPerson', name, reason: 'left' });
  t.deepEqual(await answersTo(changing.person), ['CREDENTIAL_SUSPENDED: s-1-a is suspended']);
  const next = pki.material('subscriber', name);
  changing.order({ command: 'rotatePerson', name, spki: keyIn(next), reason: 'a successor' });
  changing.order({ command: 'restorePerson', name, reason: 'a successor' });
  t.deepEqual(await answersTo(changing.person), strangers);
  t.true((await answersTo(next)).some((answer) => answer.includes(changing.device)));
  changing.order({ command: 'compromiseKey', spki: keyIn(next), since: null, reason: 'stolen' });
  t.regex((await answersTo(next)).join('\n'), /^CREDENTIAL_SUSPENDED: [^\n]*$/);
});

test.serial('the search of one call by a subscriber is bounded', async (t) => {
  const { connection, node } = await world.serve(t);
  for (const toTaiNs of ['0', String(START + 92n * DAY)])
    await t.throwsAsync(connection.call('ListAudits', { device, ...period, toTaiNs }), {
      message: /at most 92 days/,
    });
  const { history, log } = node.backend;
  const records = history.records.bind(history);
  const searched: (number | 'one turn')[] = [];
  log.size = () => 3 * MAX_SEARCH_LEAVES;
  history.records = (question, options) => {
    searched.push(options?.isPartial === true ? 'one turn' : (question.end ?? Infinity) - question.start);
    return records(question);
  };
  const question = { filter: { device }, start: 0, end: 3 * MAX_SEARCH_LEAVES, limit: 100 };
  const reader = openLog(connection, device);
  const found = await findRecords(reader, { ...question, newest: true });
  t.deepEqual(
    found.map(({ leaf }) => recordOf(leaf)?.get('type')),
    ['standing', 'measurement', 'certificate', 'standing', 'measurement', 'stopOrder', 'standing'],
  );
  t.deepEqual(await findRecords(reader, { ...question, newest: false }), found);
  // Released programs do not ask for partial pages.
  for (const newest of [true, false]) {
    const { value } = await connection.call('FindEntries', { device, count: 100, newest });
    t.is(Number(value.next), (newest ? 2 : 1) * MAX_SEARCH_LEAVES);
  }
  t.deepEqual(searched, ['one turn', 'one turn', MAX_SEARCH_LEAVES, MAX_SEARCH_LEAVES]);
});

test.serial(
  'from their own records subscribers make the same evidence as auditors from the log',
  async (t) => {
    const story = new TwoSubscribers();
    const times = [START - S];
    const audit = (offset = 0n): void => {
      times.push(story.audit(offset) + S);
      story.wait(60n * S);
    };
    audit();
    audit(700n * MS);
    story.voidedAudit();
    for (let i = 0; i < 600; i++)
      story.cluster.propose('n1', {
        kind: 'logRead',
        identity: 'taa://taa.test/auditor/a',
        count: 1,
        address: '',
      });
    story.order({ command: 'stopClient', device: story.rivalDevice, reason: 'drifts' });
    times.push(story.cluster.now + S);
    story.wait(100n * DAY);
    audit();
    const record = story.stopUnrecorded('cut off');
    audit();
    record();
    story.order({ command: 'releaseClient', device: story.device, reason: 'repaired' });
    story.wait(3n * DAY);
    audit();
    const own = openLog((await story.serve(t)).connection, story.device);
    const whole = story.log();
    for (const { at } of times.map(instant))
      t.deepEqual(await bracketFromLog(own, story.device, at), await bracketFromLog(whole, story.device, at));
    for (const sequence of [1, 4, 6])
      t.deepEqual(
        await receiptFromLog(own, story.device, sequence),
        await receiptFromLog(whole, story.device, sequence),
      );
    await t.throwsAsync(receiptFromLog(own, story.device, 2), { message: /no certificate of audit 2/ });
    const all = await own.audits({
      device: story.device,
      period: { from: 0n, to: 1n << 62n },
      failed: false,
    });
    t.deepEqual(
      all.map(({ sequence }) => sequence),
      [1, 2, 3, 4, 5, 6],
    );
  },
);
