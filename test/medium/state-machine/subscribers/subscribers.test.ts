/** Tests which events cause a notice to which subscribers, and how the cluster learns that a notice has arrived. */

import test from 'ava';
import type { Order } from '#state-machine/orders/index.js';
import { encodeDetails, type SubscriberDetails } from '#state-machine/subscribers/details.js';
import { concat } from '#base/bytes.js';
import { encode, type CborMap } from '#base/cbor.js';
import { sha256 } from '#base/crypto.js';
import { durNs, taiNs } from '#base/time/types.js';
import { text } from '../../../support/evidence/random.js';
import {
  Cluster,
  MS,
  S,
  bornAt,
  clusterId,
  detailOf,
  factsOf,
  keyOf,
  registration,
  runOf,
  sign,
  typesOf,
  type Step,
} from '../../../support/state-machine/cluster.js';
import type { NoticeSent } from '#state-machine/subscribers/delivery-results.js';

const HOUR = 3_600n * S;

const yamada: SubscriberDetails = {
  name: '山田 "タイム", =1+1\r\nBcc: x',
  language: 'ja',
  contacts: [
    { way: 'email', address: 'ops@yamada.example' },
    { way: 'webhook', address: 'https://yamada.example/taa' },
  ],
};

interface Told {
  readonly kind: unknown;
  readonly to: unknown;
  readonly facts: Record<string, unknown>;
}

const toldIn = ({ records }: Step): readonly Told[] =>
  records
    .filter((record) => record.get('type') === 'notice')
    .map((record) => ({
      kind: record.get('kind'),
      to: record.get('subscribers') ?? 'all',
      facts: Object.fromEntries(record.get('facts') as CborMap),
    }));

const kindsIn = (step: Step): readonly unknown[] => toldIn(step).map(({ kind }) => kind);

function setDetails(
  cluster: Cluster,
  details: SubscriberDetails | Uint8Array | null,
  replaces: Uint8Array | null = null,
  again: number | null = null,
) {
  const body = details instanceof Uint8Array ? details : details && encodeDetails(details);
  const bodySalt = cluster.random.bytes(16);
  const hash = body === null ? null : sha256(concat([bodySalt, body]));
  const act: Order = { command: 'setSubscriber', subscriber: 's-1', replaces, details: hash, again };
  const step = cluster.order('olga', act, body === null ? {} : { body, bodySalt });
  return { step, hash: hash ?? new Uint8Array(32) };
}

const pass = (cluster: Cluster, device: string, request: number): Step => {
  cluster.measure('n1', factsOf(device, 'a', request, 0n));
  const audit = cluster.audit(device, request);
  cluster.confirm(audit);
  return cluster.issue(cluster.audit(device, request));
};

const fail = (cluster: Cluster, device: string, request: number): Step =>
  cluster.measure('n1', factsOf(device, 'a', request, 700n * MS));

test('subscribers are told when their TSA is stopped or released, and when the limit is cut', (t) => {
  const cluster = bornAt(6);
  const a = cluster.device('a');
  cluster.order('ada', { ...registration('b'), subscriber: 's-2', policy: { limit: durNs(50n * MS) } });
  const stop = cluster.order('olga', { command: 'stopClient', device: a, reason: 'drill' });
  t.deepEqual(toldIn(stop), [{ kind: 'deviceStopped', to: ['s-1'], facts: { device: a } }]);
  t.is(stop.records.at(-1)?.get('about'), stop.leaf);
  const release = cluster.order('ada', { command: 'releaseClient', device: a, reason: 'over' });
  t.deepEqual(kindsIn(release), ['deviceReleased']);
  const cut = cluster.order('ada', {
    command: 'setClusterPolicy',
    basedOn: 1,
    change: { audit: { limit: durNs(100n * MS) } },
  });
  t.deepEqual(
    toldIn(cut).map(({ kind, to, facts }) => [
      kind,
      to,
      (facts['was'] as CborMap).get('limit'),
      (facts['now'] as CborMap).get('limit'),
      (facts['now'] as CborMap).size,
    ]),
    [['termsChanged', ['s-1'], 500_000_000, 100_000_000, 1]],
    'the other one has a limit of its own',
  );
  const own = cluster.order('ada', {
    command: 'setDevicePolicy',
    device: a,
    policy: { limit: durNs(100n * MS) },
  });
  t.deepEqual(kindsIn(own), [], 'the same limit');
  const key: Order = { command: 'revokeCredential', device: a, spki: keyOf('a'), reason: 'stolen' };
  t.deepEqual(toldIn(cluster.order('sven', key)), [
    { kind: 'keyCompromised', to: ['s-1'], facts: { device: a } },
  ]);
});

test('a subscriber is notified of a failing device at once, daily while it fails, and when it recovers', (t) => {
  const cluster = new Cluster();
  const device = cluster.device('a');
  const began = cluster.now;
  t.deepEqual(toldIn(fail(cluster, device, 1)), [
    { kind: 'deviceFailing', to: ['s-1'], facts: { device, since: began } },
  ]);
  t.deepEqual(kindsIn(fail(cluster, device, 2)), []);
  cluster.restart();
  cluster.now += 24n * HOUR;
  const summary = fail(cluster, device, 3);
  t.deepEqual(toldIn(summary), [
    { kind: 'deviceStillFailing', to: ['s-1'], facts: { device, since: began, failures: 2 } },
  ]);
  const over = pass(cluster, device, 4);
  t.deepEqual(toldIn(over), [
    {
      kind: 'deviceRecovered',
      to: ['s-1'],
      facts: { device, since: began, until: cluster.now, failures: 3 },
    },
  ]);
  t.deepEqual(kindsIn(pass(cluster, device, 5)), []);
});

test('at version 6, a device that hovers around its limit does not flood its subscriber with notices', (t) => {
  const cluster = bornAt(6);
  const device = cluster.device('a');
  const told: unknown[] = [];
  for (let request = 1; request <= 600; request += 2) {
    told.push(...kindsIn(fail(cluster, device, request)));
    cluster.now += 60n * S;
    told.push(...kindsIn(pass(cluster, device, request + 1)));
    cluster.now += 60n * S;
  }
  t.deepEqual(told, [
    ...['deviceFailing', 'deviceRecovered'],
    ...['deviceFailing', 'deviceRecovered'],
    ...['deviceFailing', 'deviceRecovered'],
    'deviceFailing',
  ]);
  cluster.now += HOUR;
  const before = cluster.steps.length;
  pass(cluster, device, 601);
  t.deepEqual(cluster.steps.slice(before).flatMap(kindsIn), ['deviceRecovered']);
  cluster.now += 25n * HOUR;
  pass(cluster, device, 602);
  const after = [fail(cluster, device, 603), pass(cluster, device, 604)].flatMap(kindsIn);
  t.deepEqual(after, ['deviceFailing', 'deviceRecovered'], 'a day later it is told at once again');
});

test('at version 6, subscribers are notified when a TAA clock leaves and regains its tolerance, but not of a short disturbance', (t) => {
  const cluster = bornAt(6);
  const became = (from: string, to: string): Step =>
    cluster.propose('n1', {
      kind: 'clockTransition',
      from: from as 'holdover',
      to: to as 'holdover',
      clock: {
        earliest: taiNs(cluster.now),
        best: taiNs(cluster.now),
        latest: taiNs(cluster.now),
        epoch: 1,
        samples: 1,
        rhoPpb: 1,
        taiMinusUtc: 37,
        leap: 'none',
        unmonitored: false,
        peers: 'agree',
      },
    });
  const began = cluster.now;
  t.deepEqual(toldIn(became('holdover', 'outOfTolerance')), [
    { kind: 'clockOut', to: 'all', facts: { node: 'n1', site: 'tokyo', since: began } },
  ]);
  t.deepEqual(kindsIn(became('outOfTolerance', 'quarantined')), []);
  cluster.now += HOUR;
  t.deepEqual(kindsIn(became('unsynchronised', 'acquiring')), []);
  t.deepEqual(toldIn(became('acquiring', 'synchronised')), [
    {
      kind: 'clockBack',
      to: 'all',
      facts: { node: 'n1', site: 'tokyo', since: began, until: cluster.now },
    },
  ]);
  t.deepEqual(kindsIn(became('synchronised', 'disrupted')), []);
  cluster.now += 60n * S;
  t.deepEqual(kindsIn(became('disrupted', 'synchronised')), []);
  became('synchronised', 'disrupted');
  cluster.now += 600n * S;
  const later = cluster.propose('n2', { kind: 'nodeStopping', run: runOf('n2') });
  t.deepEqual(kindsIn(later), ['clockOut'], 'a disturbance that lasts');
});

test('contacts are detached bodies, and a notice stays pending until it arrives, also after a change of address', (t) => {
  const cluster = new Cluster();
  const device = cluster.device('a');
  const { step, hash } = setDetails(cluster, yamada);
  t.deepEqual([typesOf(step), step.bodies[0]?.bytes], [['subscriber'], encodeDetails(yamada)]);
  t.is(setDetails(cluster, yamada).step.reason, 'SUBSCRIBER_CHANGED', 'somebody else was faster');
  const notice = cluster.order('olga', { command: 'stopClient', device, reason: 'drill' }).leaf as number;
  const owed = () => cluster.stateMachine.mailbox('s-1').contacts.map((all) => all.map(({ leaf }) => leaf));
  t.deepEqual(owed(), [[notice + 1], [notice + 1]]);
  const result = (contact: number, reply = '250'): NoticeSent => ({
    subscriber: 's-1',
    details: hash,
    contact,
    notice: notice + 1,
    outcome: 'delivered',
    reply,
  });
  const say = (results: readonly NoticeSent[]): Step =>
    cluster.propose('n1', { kind: 'noticesSent', results });
  t.deepEqual(typesOf(say([result(1), result(7), { ...result(0), details: sha256(hash) }])), ['noticesSent']);
  t.deepEqual(typesOf(say([result(1)])), [], 'known already');
  cluster.restart();
  t.deepEqual(owed(), [[notice + 1], []]);
  const corrected = { ...yamada, contacts: [{ way: 'email', address: 'new@yamada.example' }] } as const;
  const changed = setDetails(cluster, corrected, hash);
  t.deepEqual(owed(), [[notice + 1]]);
  const arrived = { ...result(0), details: changed.hash, outcome: 'refused' as const, reply: '550 5.1.1' };
  say([arrived]);
  t.deepEqual(owed(), [[]]);
  t.true(setDetails(cluster, yamada, changed.hash, notice).step.accepted);
  t.deepEqual(owed(), [[notice + 1], [notice + 1]], 'owed again, because somebody said so');
});

test('a delayed notice stays pending, and after thirty days its missed recipients are recorded', (t) => {
  const cluster = new Cluster();
  const device = cluster.device('a');
  const { hash: details } = setDetails(cluster, yamada);
  const notice = (cluster.order('olga', { command: 'stopClient', device, reason: 'drill' }).leaf ?? 0) + 1;
  const sent = { subscriber: 's-1', details, notice, reply: '' };
  const results: readonly NoticeSent[] = [
    { ...sent, contact: 0, outcome: 'deferred' },
    { ...sent, contact: 1, outcome: 'delivered' },
  ];
  const outcomes = ({ records }: Step) =>
    records
      .flatMap((record) => (record.get('results') ?? []) as CborMap[])
      .map((result) => ['notice', 'contact', 'outcome'].map((key) => result.get(key)));
  t.deepEqual(outcomes(cluster.propose('n1', { kind: 'noticesSent', results })), [
    [notice, 0, 'deferred'],
    [notice, 1, 'delivered'],
  ]);
  t.is(cluster.stateMachine.mailbox('s-1').contacts[0]?.[0]?.leaf, notice);
  cluster.now += 721n * HOUR;
  const later = cluster.propose('n2', { kind: 'nodeStopping', run: runOf('n2') });
  t.deepEqual(outcomes(later), [[notice, 0, 'lapsed']]);
});

test('a device acknowledges a notice, and all before it, with its signature', (t) => {
  const cluster = new Cluster();
  const device = cluster.device('a');
  const stop = cluster.order('olga', { command: 'stopClient', device, reason: 'drill' }).leaf as number;
  const released = cluster.order('ada', { command: 'releaseClient', device, reason: 'over' }).leaf as number;
  const owed = () => cluster.stateMachine.mailbox('s-1').devices.map(({ leaf }) => leaf);
  t.deepEqual(owed(), [stop + 1, released + 1]);
  const acknowledge = (notice: number, key = 'a', said = notice, saidCluster = clusterId): Step => {
    const statement = encode({ v: 1, cluster: saidCluster, notice: said });
    const signature = sign(keyOf(key), statement);
    return cluster.propose('n2', { kind: 'noticeAcknowledged', device, notice, statement, signature });
  };
  t.is(acknowledge(released).reason, 'NOTICE_UNKNOWN');
  t.is(acknowledge(released + 1, 'b').reason, 'NOT_SIGNED_BY_DEVICE');
  t.is(acknowledge(released + 1, 'a', stop + 1).reason, 'NOT_SIGNED_BY_DEVICE');
  t.is(acknowledge(released + 1, 'a', released + 1, 'other.test').reason, 'NOT_SIGNED_BY_DEVICE');
  t.deepEqual(typesOf(acknowledge(released + 1)), ['noticeAcknowledgement']);
  t.deepEqual(typesOf(acknowledge(stop + 1)), []);
  cluster.restart();
  t.deepEqual(owed(), []);
});

test('subscriber details without a usable contact are refused', (t) => {
  const cluster = new Cluster();
  const withContact = (way: 'email' | 'webhook', address: string): SubscriberDetails => ({
    ...yamada,
    contacts: [{ way, address }],
  });
  for (const [details, detail] of [
    [text('no list'), /name, language/],
    [withContact('email', 'ops@yamada.example\r\nBcc: all@example.org'), /contact 1 is not a plain e-mail/],
    [withContact('email', 'Ops <ops@yamada.example>'), /not a plain e-mail/],
    [withContact('webhook', 'ftp://yamada.example/'), /not a URL/],
    [withContact('webhook', 'https://user:word@yamada.example/'), /not a URL/],
    [{ ...yamada, contacts: Array(17).fill(yamada.contacts[0]) }, /at most 16/],
  ] as const) {
    const { step } = setDetails(cluster, details);
    t.is(step.reason, 'SUBSCRIBER_INVALID');
    t.regex(detailOf(step), detail);
  }
});

test('a person tells subscribers of a planned interruption, an expected recovery, or a new disclosure', (t) => {
  const cluster = new Cluster();
  const soon = taiNs(cluster.now + HOUR);
  const later = taiNs(cluster.now + 2n * HOUR);
  const whole = { command: 'sendNotice', subscriber: null, site: null, details: null } as const;
  const planned = { ...whole, about: 'interruption', from: soon, until: later } as const;
  t.deepEqual(toldIn(cluster.order('olga', { ...planned, site: 'osaka' })), [
    { kind: 'interruptionPlanned', to: 'all', facts: { site: 'osaka', from: soon, until: later } },
  ]);
  const one = cluster.order('ada', { ...planned, subscriber: 's-7' });
  t.deepEqual(toldIn(one)[0]?.to, ['s-7']);
  const recovery = { ...whole, about: 'recovery', from: null, until: later } as const;
  t.deepEqual(kindsIn(cluster.order('ada', recovery)), ['recoveryExpected']);
  const disclosure = { ...whole, about: 'disclosure', from: soon, until: null } as const;
  t.deepEqual(kindsIn(cluster.order('ada', disclosure)), ['disclosureChanged']);
  for (const [act, reason] of [
    [{ ...planned, site: 'nowhere' }, 'SITE_UNKNOWN'],
    [{ ...planned, from: later, until: soon }, 'PERIOD_NOT_ALLOWED'],
    [{ ...planned, until: taiNs(cluster.now) }, 'PERIOD_NOT_ALLOWED'],
    [{ ...recovery, until: taiNs(cluster.now) }, 'PERIOD_NOT_ALLOWED'],
    [{ ...disclosure, from: null }, 'PERIOD_NOT_ALLOWED'],
  ] as const)
    t.is(cluster.order('ada', act).reason, reason);
  t.is(cluster.order('sven', planned).reason, 'ROLE_NOT_ALLOWED');
});

test('a new subscriber does not get earlier notices to everybody', (t) => {
  const cluster = new Cluster();
  const act: Order = {
    command: 'sendNotice',
    about: 'disclosure',
    subscriber: null,
    site: null,
    from: taiNs(cluster.now + HOUR),
    until: null,
    details: null,
  };
  cluster.device('a');
  cluster.order('ada', act);
  cluster.order('ada', { ...registration('b'), subscriber: 's-2' });
  const later = cluster.order('ada', act).leaf as number;
  const owed = (subscriber: string) =>
    cluster.stateMachine.mailbox(subscriber).devices.map(({ leaf }) => leaf);
  t.deepEqual([owed('s-1').length, owed('s-2')], [2, [later + 1]]);
});

test('when a contact is removed, the next one is still owed its notices', (t) => {
  const cluster = new Cluster();
  const device = cluster.device('a');
  const { hash } = setDetails(cluster, yamada);
  const notice =
    (cluster.order('olga', { command: 'stopClient', device, reason: 'drill' }).leaf as number) + 1;
  const arrived = { outcome: 'delivered', reply: '250' } as const;
  const results = [{ subscriber: 's-1', details: hash, contact: 0, notice, ...arrived }];
  cluster.propose('n1', { kind: 'noticesSent', results });
  const [, webhook] = yamada.contacts;
  if (webhook === undefined) throw new Error('there are two');
  t.true(setDetails(cluster, { ...yamada, contacts: [webhook] }, hash).step.accepted);
  t.deepEqual(
    cluster.stateMachine.mailbox('s-1').contacts.map((owed) => owed.map(({ leaf }) => leaf)),
    [[notice]],
  );
});

test('a subscriber without details and devices leaves the list', (t) => {
  const cluster = new Cluster();
  const { hash } = setDetails(cluster, yamada);
  t.is(cluster.stateMachine.subscribers().size, 1);
  t.true(setDetails(cluster, null, hash).step.accepted);
  t.is(cluster.stateMachine.subscribers().size, 0);
});

test('a new device is not owed the old notices of its subscriber', (t) => {
  const cluster = new Cluster();
  setDetails(cluster, yamada);
  const from = taiNs(cluster.now + HOUR);
  const toAll = { subscriber: null, site: null, until: null, details: null };
  cluster.order('ada', { command: 'sendNotice', about: 'disclosure', from, ...toAll });
  cluster.device('a');
  const { contacts, devices } = cluster.stateMachine.mailbox('s-1');
  t.deepEqual([contacts.map(({ length }) => length), devices.length], [[1, 1], 0]);
});
