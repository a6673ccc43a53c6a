/**
 * Injects exceptions at the boundaries between the components of simulated nodes, and tests which exceptions affect only one client and
 * which end the node.
 */

import test, { type ExecutionContext } from 'ava';
import { bytesOf } from '#base/bytes.js';
import { saltedHash } from '#base/salted-hash.js';
import { ReportAttachments } from '#node/runtime/delivery/report-attachments.js';
import type { LogEvent } from '#node/core/environment.js';
import { ContainedFaults } from '#node/core/health/contained-faults.js';
import type { NodeCore, NodeCoreOptions } from '#node/core/node.js';
import { ADMISSION_LIMITS } from '#node/core/sessions/admission-queue.js';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { monoNs } from '#base/time/types.js';
import { encodeUnits } from '#evidence/moment/units.js';
import type { SessionResponse } from '#platform/wire/messages.js';
import { planted } from '../../../support/node/core/contained-faults.js';
import { S, SmallCluster, type SmallNode } from '../../../support/node/core/small-cluster.js';
import { device as honestDevice, tsaOf } from '../../../support/node/core/small-tsa.js';
import { simulatedStatements } from '../../../support/simulation/environment/signatures.js';
import {
  CLUSTER,
  clientKey,
  makeGenesis,
  orderCommand,
  registrationOf,
} from '../../../support/simulation/genesis.js';
import { newUnit } from '../../../support/state-machine/recording.js';
import type { SessionPeer } from '#platform/wire/node-types.js';

const { device, command: registration } = registrationOf('unlucky', 'other');
const caller = { identity: `taa://${CLUSTER}/client/unlucky`, spki: clientKey('unlucky'), address: '' };
const stop = { command: 'stopClient', device, reason: 'drill' } as const;
const bodySalt = new Uint8Array(16);

interface Client {
  readonly peer: SessionPeer;
  readonly received: SessionResponse[];
  readonly ends: (string | undefined)[];
}

/** A node that serves an honest TSA, and knows a second one. */
class Stage {
  readonly cluster: SmallCluster;
  readonly core: NodeCore;
  readonly honest: ReturnType<typeof tsaOf>;

  constructor(options: Partial<NodeCoreOptions> = {}) {
    this.cluster = new SmallCluster(3, options, makeGenesis(3, 'reference', SUPPORTED_VERSION));
    this.cluster.hasPlantedBug = true;
    this.cluster.begin();
    const node = this.cluster.leader as SmallNode;
    this.core = node.core as NodeCore;
    this.core.submitSigned(registration, () => undefined);
    this.honest = tsaOf(this.cluster, node);
    this.honest.start();
    this.certifyHonest();
  }

  get findings(): string {
    return this.cluster.notices.filter((line) => line.includes('INTERNAL_ERROR')).join('\n');
  }

  certifyHonest(): void {
    const { certificates } = this.honest;
    this.cluster.until(() => this.honest.certificates > certificates, 90n * S, 'the honest TSA is certified');
  }

  /** @param throwsAt the kind of message whose sending throws */
  connect(throwsAt?: SessionResponse['kind'], wait = S / 4n): Client {
    const received: Client['received'] = [];
    const ends: Client['ends'] = [];
    const peer = this.core.openSession(
      caller,
      (message) => (message.kind === throwsAt ? planted() : received.push(message) > 0),
      (refusal) => ends.push(refusal?.reason),
    );
    peer.receive({
      kind: 'hello',
      stopReport: { stop: null },
      session: new Uint8Array(16),
      software: 'x',
      notices: true,
      deviceState: true,
    });
    this.cluster.run(wait);
    return { peer, received, ends };
  }

  expectClosed(t: ExecutionContext, { ends }: Client): void {
    this.cluster.until(() => ends.length > 0, 10n * S, 'the session ends');
    t.deepEqual([ends, this.cluster.fatal], [['INTERNAL'], []]);
    t.true(
      this.findings.includes(`the session of ${caller.identity} (${device}) failed (TypeError: planted)`),
    );
    t.false(this.core.isConnected(device));
  }
}

function askForAudit(client: Client): Client {
  client.peer.receive({ kind: 'auditRequest', request: 1 });
  return client;
}

const throwingSessions: Readonly<Record<string, (stage: Stage) => Client>> = {
  'the result of its command': (stage) => stage.connect('welcome'),
  'a message': (stage) => askForAudit(stage.connect('probe')),
  'a timer': (stage) => askForAudit(stage.connect('outcome')),
  'a rendered notice': (stage) => {
    const body = bytesOf('Subject\nText');
    const details = saltedHash(bodySalt, body);
    stage.cluster.order({ command: 'setNoticeText', kind: 'deviceStopped', language: 'en', details }, 1, {
      body,
      bodySalt,
    });
    stage.cluster.order(stop, 2);
    return stage.connect('notice');
  },
  'a read of storage': (stage) => {
    const body = encodeUnits([newUnit('TSU').certificate]);
    const details = saltedHash(bodySalt, body);
    stage.cluster.order({ command: 'registerUnits', device, replaces: null, details }, 1, { body, bodySalt });
    return stage.connect('deviceState');
  },
  'its turn in the admission queue': (stage) => {
    const ahead = Array.from({ length: ADMISSION_LIMITS.places }, () => stage.connect(undefined, 0n));
    const client = stage.connect(undefined, 0n);
    stage.core.nodeCommands.sessionOpen = planted;
    for (const { peer } of ahead) peer.closed();
    return client;
  },
};

for (const [cause, connect] of Object.entries(throwingSessions)) {
  test(`a session that throws at ${cause} is closed, and another TSA is served on`, (t) => {
    const stage = new Stage();
    stage.expectClosed(t, connect(stage));
    stage.certifyHonest();
    t.deepEqual([stage.core.sessionCount, stage.core.arrivals.entering], [1, 0]);
    t.false(
      stage.cluster
        .records('sessionClosed')
        .some((record) => record.get('device') === honestDevice && record.get('reason') === 'INTERNAL'),
    );
  });
}

test('the record of a closed session says that its client ended it', (t) => {
  const stage = new Stage();
  stage.connect().peer.closed();
  stage.cluster.run(5n * S);
  const closed = stage.cluster.records('sessionClosed').filter((record) => record.get('device') === device);
  t.deepEqual(
    closed.map((record) => record.get('reason')),
    ['ENDED_BY_CLIENT'],
  );
});

test('a session that throws at a stop order is closed, and the other sessions and the next one get the stop', (t) => {
  const stage = new Stage();
  const throwing = stage.connect('stopOrder');
  const second = stage.connect();
  const order = stage.cluster.order(stop, 1);
  t.true(second.received.some(({ kind }) => kind === 'stopOrder'));
  second.peer.closed();
  stage.expectClosed(t, throwing);
  t.like(stage.connect().received[0], { kind: 'welcome', stop: { order } });
});

test('a session that throws at a stop order without a quorum is closed', (t) => {
  const stage = new Stage();
  const client = stage.connect('stopOrder');
  for (const node of stage.cluster.nodes) if (node.core !== stage.core) stage.cluster.kill(node);
  stage.core.submitSigned(orderCommand(stop, new Uint8Array(16)), () => undefined);
  stage.expectClosed(t, client);
});

test('a session that throws at its farewell and again while it is closed does not hinder a clean stop', (t) => {
  const stage = new Stage();
  const client = stage.connect('goingAway');
  stage.core.nodeCommands.sessionClose = planted;
  let hasStopped = false;
  stage.core.stop(() => (hasStopped = true));
  stage.expectClosed(t, client);
  stage.cluster.until(() => hasStopped, 10n * S, 'the node stops');
});

test('a throw while a certificate is handed over ends neither the node nor later audits', (t) => {
  const statements = { ...simulatedStatements };
  const observer = { certified: (): void => undefined, committed: () => undefined, synced: () => undefined };
  const stage = new Stage({ statements, observer });
  statements.signerOf = planted;
  stage.cluster.run(3n * S);
  t.regex(stage.findings, new RegExp(`a receipt for ${honestDevice} failed`));
  Object.assign(statements, simulatedStatements);
  stage.certifyHonest();
  observer.certified = planted;
  stage.cluster.run(3n * S);
  t.regex(stage.findings, /the session of \S+honest/);
  t.deepEqual(stage.cluster.fatal, []);
});

test('a notice that cannot be worded is sent as bare facts, and holds up neither the session nor the next notice', (t) => {
  let calls = 0;
  const stage = new Stage({
    notices: { contact: null, leapTable: () => (++calls === 1 ? planted() : builtinLeapTable) },
  });
  const { received, ends } = stage.connect();
  stage.cluster.order(stop, 1);
  stage.cluster.order({ ...stop, command: 'releaseClient' }, 2);
  stage.certifyHonest();
  const notices = received.filter((message) => message.kind === 'notice');
  t.like(notices[0], {
    topic: 'deviceStopped',
    subject: 'Notice from your TAA: deviceStopped',
    values: { device },
  });
  t.regex(notices[0]?.text ?? '', new RegExp(`ask us[^]*^device: ${device}$`, 'm'));
  t.regex(notices.find(({ topic }) => topic === 'deviceReleased')?.text ?? '', /unlucky/);
  t.regex(
    stage.findings,
    new RegExp(`wording a notice deviceStopped about ${device} failed.*Notice ${notices[0]?.notice} `),
  );
  t.deepEqual(ends, []);
});

test("an operator's text that is no valid template gives way to the built-in text", (t) => {
  const stage = new Stage();
  const body = bytesOf('Stopped\n{nonsense}');
  const details = saltedHash(bodySalt, body);
  stage.cluster.order({ command: 'setNoticeText', kind: 'deviceStopped', language: 'en', details }, 1, {
    body,
    bodySalt,
  });
  stage.cluster.order(stop, 2);
  const notice = stage.connect().received.find((message) => message.kind === 'notice');
  t.regex(notice?.text ?? '', /unlucky[^]*drill/);
  t.regex(stage.findings, /your own text of deviceStopped \(en\) failed.*no \{nonsense\}/);
});

test('a throw in apply ends the node, although a session proposed the command', (t) => {
  const statements = { ...simulatedStatements };
  const { cluster } = new Stage({ statements });
  statements.check = planted;
  cluster.run(3n * S);
  t.regex(cluster.fatal.join(), /planted/);
});

test('a throw in the cosigner ends the node, although a session asked for the checkpoint', (t) => {
  const stage = new Stage();
  const client = stage.connect();
  const { stateMachine, publication } = stage.core;
  // A session asks when its client repeats a request whose certificate is not published yet.
  stateMachine.auditOfRequest = () => stateMachine.audit(honestDevice, 1);
  Object.defineProperty(publication, 'publishedSize', { value: 0 });
  publication.wanted = planted;
  askForAudit(client);
  t.regex(stage.cluster.fatal.join(), /planted/);
  t.is(stage.findings, '');
});

test('a throw while a report is attached gives a finding and no files', async (t) => {
  const stage = new Stage();
  const attachments = new ReportAttachments(stage.core, 'TAA', planted);
  t.teardown(() => attachments.close());
  stage.core.ledger.leaf = planted;
  const notice = {
    notice: 7,
    topic: 'reportMade',
    subject: '',
    text: '',
    values: {},
    recordedTime: 'exact',
  } as const;
  t.is(await attachments.filesOf(notice, { name: 'other', language: 'en', contacts: [] }), null);
  t.regex(stage.findings, /attaching a report failed \(TypeError: planted\)\. Notice 7 /);
});

test('a throw in the tick or the clock is not contained', (t) => {
  const tick = new Stage();
  const clock = new Stage();
  tick.core.publication.tick = planted;
  Object.assign(clock.cluster.leader?.clock ?? {}, { reading: planted });
  for (const { cluster } of [tick, clock])
    t.throws(() => cluster.until(() => false, S, 'the node ends'), { message: /planted/ });
});

test('a job that keeps failing is logged with its stack once a minute, and hides no other job', (t) => {
  const events: LogEvent[] = [];
  let now = 0n;
  const faults = new ContainedFaults({ notify: (event) => events.push(event) }, () => monoNs(now));
  for (; now <= 60n * S; now += S) faults.attempt({ name: now === S ? 'b' : 'a', consequence: '' }, planted);
  t.deepEqual(
    events.map(({ about }) => about),
    ['a', 'b', 'a'],
  );
  t.regex(events[0]?.stack ?? '', /at planted/);
});
