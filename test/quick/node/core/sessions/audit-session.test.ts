/** Tests the node's side of an audit session in isolation, such as its replies when its clock or the device's state changes during a measurement. */
import test from 'ava';
import type { Audit, Device } from '#state-machine/model.js';
import { AuditSession } from '#node/core/sessions/audit-session.js';
import type { SessionNode } from '#node/core/sessions/audit-session.js';
import { Outcomes } from '#node/core/sessions/outcomes.js';
import type { ClockReading, MonoNs } from '#base/time/types.js';
import { monoNs, taiNs } from '#base/time/types.js';
import { readingsStatement } from '#sdk/core/statements.js';
import { encode } from '#base/cbor.js';
import type { MembersMessage, Refusal, SessionResponse } from '#platform/wire/messages.js';

const members: MembersMessage = { kind: 'members', history: new Uint8Array(0), addresses: [] };

const device: Device = {
  id: 'd1',
  subscriber: 's1',
  identity: 'taa://c/client/tsa',
  credentials: [{ spki: new Uint8Array(1), suspended: false }],
  policy: {},
  stop: null,
  lastSequence: 0,
};

/** Parts of a node that stand in for those that a session has anyway. */
type Replaced = {
  readonly [part in 'env' | 'stateMachine' | 'nodeCommands' | 'outcomes' | 'arrivals' | 'moves']?: Partial<
    SessionNode[part]
  >;
};

/** A live session whose clock is what `clock` says; everything that it sends. */
function liveSession(
  clock: { taiMinusUtc: number; epoch: number },
  replaced: Replaced = {},
  lastAudits: SessionNode['lastAudits'] = new Map(),
  follows = false,
  hello: { readonly stopReport?: undefined } = {},
) {
  const said: SessionResponse[] = [];
  const ended: (Refusal | null)[] = [];
  let now = 0n;
  const reading = (): ClockReading => ({
    earliest: taiNs(0n),
    best: taiNs(1n),
    latest: taiNs(2n),
    mono: monoNs(0n),
    state: 'synchronised',
    samples: 9,
    rhoPpb: 0,
    leap: 'none',
    unmonitored: false,
    anomaly: 'none',
    peers: 'unknown',
    peerRounds: 0,
    ...clock,
  });
  const unused = (): never => {
    throw new Error('not in this story');
  };
  const node: SessionNode = {
    cluster: 'c',
    node: 'n',
    run: new Uint8Array(16),
    env: {
      mono: () => monoNs((now += 1_000_000_000n)),
      timers: { after: () => () => undefined },
      random: (length) => new Uint8Array(length).fill(said.length),
      clockReading: reading,
      requestPeerRounds: unused,
      verifier: { verify: unused },
      ...replaced.env,
    },
    stateMachine: {
      device: () => device,
      member: () => undefined,
      audit: () => undefined,
      auditOfRequest: () => undefined,
      policy: () => ({ confirmBy: 'reference' }) as never,
      stateMachineVersion: () => 9,
      policyFor: () => ({ maxDelay: 100_000_000n }) as never,
      ...replaced.stateMachine,
    },
    nodeCommands: {
      sessionOpen: (_device, _session, _software, _address, done) =>
        done({ status: 'accepted', leaf: 1, raftIndex: 1 }),
      measure: unused,
      stopAcknowledged: unused,
      ...replaced.nodeCommands,
    },
    issuance: { foresee: () => null },
    outcomes: { tell: unused, ...replaced.outcomes },
    arrivals: {
      enter: (begin) => {
        begin();
        return () => undefined;
      },
      dismiss: unused,
      ...replaced.arrivals,
    },
    moves: { enter: unused, dismiss: unused, ...replaced.moves },
    lastAudits,
    mayMeasure: () => null,
    certified: () => true,
    recovery: { judge: (_device, _report, _stage, done) => done(null) },
    notices: unused,
    reports: unused,
    members: () => members,
    distrustProofs: () => [],
  };
  const session = new AuditSession(
    node,
    device,
    { identity: device.identity, spki: new Uint8Array(1), address: '' },
    (message) => said.push(message) > 0,
    (reason) => ended.push(reason),
  );
  session.receive({
    kind: 'hello',
    session: new Uint8Array(16),
    software: 'x',
    follows,
    stopReport: { stop: null },
    ...hello,
  });
  return { session, said, ended };
}

function answerProbe({ session, said }: ReturnType<typeof liveSession>, received = 1n): void {
  const probe = said.at(-1);
  if (probe?.kind !== 'probe') throw new Error(`no probe, but ${probe?.kind ?? 'nothing'}`);
  session.receive({
    kind: 'probeReply',
    nonce: probe.nonce,
    received: taiNs(received),
    transmitted: taiNs(received),
    timescale: 'tai',
  });
}

for (const [what, change, reason] of [
  ['a leap second', { taiMinusUtc: 38 }, 'NEAR_LEAP_SECOND'],
  ['a new epoch of the clock', { epoch: 2 }, 'CLOCK_DISRUPTED'],
] as const) {
  test(`${what} between two readings aborts the measurement, which can be repeated`, (t) => {
    const clock = { taiMinusUtc: 37, epoch: 1 };
    const live = liveSession(clock);
    live.session.receive({ kind: 'auditRequest', request: 1 });
    answerProbe(live);
    Object.assign(clock, change);
    answerProbe(live);
    const outcome = live.said.at(-1);
    t.true(outcome?.kind === 'outcome' && outcome.verdict === 'inconclusive' && outcome.reason === reason);
    live.session.receive({ kind: 'auditRequest', request: 2 });
    t.is(live.said.at(-1)?.kind, 'probe', 'it may be asked again');
  });
}

test('a reading that no state machine can judge ends the measurement with the reason, and is not proposed', (t) => {
  const live = liveSession({ taiMinusUtc: 37, epoch: 1 });
  live.session.receive({ kind: 'auditRequest', request: 1 });
  answerProbe(live, (1n << 63n) - 1n);
  t.like(live.said.at(-1), { kind: 'outcome', reason: 'READINGS_INCONSISTENT' });
});

test('a new audit request ends the probe of the one that the client gave up', (t) => {
  let now = 1_000_000_000n;
  const { session, said } = liveSession({ taiMinusUtc: 37, epoch: 1 }, { env: { mono: () => monoNs(now) } });
  session.receive({ kind: 'auditRequest', request: 1 });
  const before = said.length;
  session.receive({ kind: 'auditRequest', request: 1 });
  t.is(said.length, before, 'the same request again changes nothing');
  now += 200_000_000n;
  session.receive({ kind: 'auditRequest', request: 2 });
  t.like(said.at(-2), { kind: 'outcome', request: 1, reason: 'PROBE_TIMEOUT' });
  t.like(said.at(-1), { kind: 'probe', request: 2 });
});

test('a device cannot be audited faster by having several streams', (t) => {
  let now = 1_000_000_000n;
  const node = { env: { mono: () => monoNs(now) } };
  const lastAudits = new Map<string, MonoNs>();
  const streams = [0, 1].map(() => liveSession({ taiMinusUtc: 37, epoch: 1 }, node, lastAudits));
  let begun = 0;
  for (let request = 1; request <= 1000; request += 1) {
    const live = streams[request % 2] as (typeof streams)[number];
    live.session.receive({ kind: 'auditRequest', request });
    const answer = live.said.at(-1);
    if (answer?.kind === 'probe') begun += 1;
    else t.like(answer, { kind: 'outcome', reason: 'RATE_LIMITED' });
    now += 1_000_000n;
  }
  t.is(begun, 11, 'ten a second, the last one a little early');
});

test('a client that asks every 100 ms is not refused because of jitter', (t) => {
  const sent = 1_000_000_000n;
  let now = sent;
  const { session, said } = liveSession({ taiMinusUtc: 37, epoch: 1 }, { env: { mono: () => monoNs(now) } });
  for (let request = 1; request <= 50; request += 1) {
    const onItsWay = request % 3 === 0 ? 1_000_000n : 30_000_000n;
    now = sent + BigInt(request) * 100_000_000n + onItsWay;
    session.receive({ kind: 'auditRequest', request });
    t.is(said.at(-1)?.kind, 'probe', `${request}`);
  }
});

test('a stop is acknowledged through consensus once, however often the device says so, and only if it signed that', (t) => {
  const stopped = {
    ...device,
    stop: { leaf: 7, reason: 'under repair', acknowledgedLeaf: null as number | null },
  };
  const proposed: (() => void)[] = [];
  const { session, ended } = liveSession(
    { taiMinusUtc: 37, epoch: 1 },
    {
      stateMachine: { device: () => stopped },
      env: { verifier: { verify: () => true } },
      nodeCommands: {
        stopAcknowledged: (...args) =>
          void proposed.push(() => args[4]({ status: 'accepted', leaf: 8, raftIndex: 9 })),
      },
    },
  );
  const acknowledge = (order: number): void => {
    const statement = encode({ v: 1, cluster: 'c', order, stoppedAt: 5 });
    session.receive({ kind: 'stopAcknowledgement', order: 7, statement, signature: new Uint8Array(1) });
  };
  for (let i = 0; i < 5; i += 1) acknowledge(7);
  t.is(proposed.length, 1, 'one is under way');
  stopped.stop.acknowledgedLeaf = 8;
  proposed[0]?.();
  acknowledge(7);
  t.is(proposed.length, 1, 'it stands in the log');
  stopped.stop.acknowledgedLeaf = null;
  t.deepEqual(ended, []);
  acknowledge(6);
  t.like(ended, [{ reason: 'MALFORMED_MESSAGE' }]);
});

test('a Hello without a stop report is refused by name, and an empty report is welcomed', (t) => {
  const clock = { taiMinusUtc: 37, epoch: 1 };
  t.like(liveSession(clock).said, [{ kind: 'welcome' }]);
  const { said, ended } = liveSession(clock, {}, new Map(), false, { stopReport: undefined });
  t.deepEqual(said, []);
  t.like(ended, [{ reason: 'MALFORMED_MESSAGE' }]);
  t.regex(ended[0]?.detail ?? '', /lacks stop_report/);
});

test('a release names the order that it lifts, so that it cannot lift another', (t) => {
  const { session, said } = liveSession({ taiMinusUtc: 37, epoch: 1 });
  session.applied({ kind: 'stopReleased', device, order: 41 });
  t.deepEqual(said.at(-1), { kind: 'stopRelease', order: 41 });
  session.applied({ kind: 'stopReleased', device: { ...device, id: 'd2' }, order: 42 });
  t.is(said.length, 2, 'nor does it concern another device');
});

test('a client is told when another program connects with its certificate', (t) => {
  const { session, said } = liveSession({ taiMinusUtc: 37, epoch: 1 });
  const before = said.length;
  const opened = (id: number, of = device) =>
    session.applied({
      kind: 'sessionOpened',
      device: of,
      session: new Uint8Array(16).fill(id),
      node: 'osaka',
    });
  opened(99);
  t.deepEqual(said.slice(before), [{ kind: 'otherProgram', node: 'osaka' }]);
  opened(0);
  opened(99, { ...device, id: 'd2' });
  t.is(said.length, before + 1, 'neither its own session elsewhere nor that of another device');
});

test('a client is told again after each of its audits that another program is audited with its certificate', (t) => {
  const { session, said } = liveSession({ taiMinusUtc: 37, epoch: 1 });
  const isTold = (id: number, t1: bigint, more = {}): boolean => {
    const before = said.length;
    const facts = { device: 'd1', session: new Uint8Array(16).fill(id), samples: [{ t1 }], ...more };
    session.applied({ kind: 'measured', audit: { node: 'osaka', facts } as unknown as Audit });
    return said.slice(before).some(({ kind }) => kind === 'otherProgram');
  };
  t.false(isTold(99, 2n), 'this audit may be the last one of its predecessor');
  t.deepEqual([isTold(99, 3n, { device: 'd2' }), isTold(99, 3n, { tokenAudit: {} })], [false, false]);
  const told = [99, 99, 0, 99].map((id) => isTold(id, 3n));
  t.deepEqual(told, [true, false, false, true]);
});

test('the session of a device ends with its registration', (t) => {
  const { session, ended } = liveSession({ taiMinusUtc: 37, epoch: 1 });
  session.applied({ kind: 'deviceRemoved', device: { ...device, id: 'd2' } });
  t.true(session.live);
  session.applied({ kind: 'deviceRemoved', device });
  t.like(ended, [{ reason: 'CLIENT_NOT_REGISTERED' }]);
});

/** A client that asks again and again for an outcome that is not there yet, and what this costs the node. */
function impatientClient() {
  const pending = { device: device.id, sequence: 1, node: 'n', outcome: null } as Audit;
  const policy = { lease: 0n };
  const judgement = { verdict: 'pass', low: 0n, high: 0n };
  const certified = { ...pending, policy, judgement, outcome: { kind: 'certified', leaf: 7 } } as Audit;
  const state = { audit: pending, looked: 0, receipts: 0 };
  const outcomes = new Outcomes(
    {
      current: () => {
        state.looked += 1;
        return state.audit;
      },
      publishedSize: () => 8,
      wanted: () => undefined,
      receipt: (_audit, done) => {
        state.receipts += 1;
        done(Uint8Array.of(1));
      },
    },
    'n',
  );
  const live = liveSession(
    { taiMinusUtc: 37, epoch: 1 },
    {
      stateMachine: { auditOfRequest: () => state.audit },
      outcomes: { tell: (...asked) => outcomes.tell(...asked) },
    },
  );
  for (let i = 0; i < 100; i += 1) {
    live.session.receive({ kind: 'fetchOutcome', request: 1 });
    live.session.receive({ kind: 'auditRequest', request: 1 });
  }
  /** How many audits the node looks at after an applied batch. */
  const lookedAt = (): number => {
    state.looked = 0;
    outcomes.advance();
    return state.looked;
  };
  return { ...live, state, certified, lookedAt };
}

test('repeated requests for an outcome cause one wait and one answer', (t) => {
  const { session, said, state, certified, lookedAt } = impatientClient();
  t.is(lookedAt(), 1);
  state.audit = certified;
  const before = said.length;
  lookedAt();
  t.is(state.receipts, 1);
  t.is(said.length, before + 1);
  t.like(said.at(-1), { kind: 'outcome', request: 1, sequence: 1, verdict: 'pass' });
  session.receive({ kind: 'fetchOutcome', request: 1 });
  t.is(said.length, before + 2, 'who asks for it again later is told again');
});

test('a node stops waiting for outcomes when the client disconnects', (t) => {
  const { session, lookedAt } = impatientClient();
  session.closed();
  t.is(lookedAt(), 0);
});

for (const [what, found, reason] of [
  ['its key was suspended', { ...device, credentials: [] }, 'CREDENTIAL_SUSPENDED'],
  ['its registration was taken back', undefined, 'CLIENT_NOT_REGISTERED'],
] as const) {
  test(`a client that waits for a place is told that ${what}`, (t) => {
    let isChanged = false;
    let begin = (): void => undefined;
    const { said, ended } = liveSession(
      { taiMinusUtc: 37, epoch: 1 },
      {
        stateMachine: { device: () => (isChanged ? found : device) },
        arrivals: {
          enter: (enter) => {
            begin = enter;
            return () => undefined;
          },
        },
      },
    );
    isChanged = true;
    begin();
    t.deepEqual(said, []);
    t.like(ended, [{ reason }]);
  });
}

for (const [verdict, isIn] of [
  ['pass', true],
  ['inconclusive', false],
] as const) {
  test(`the next client ${isIn ? 'does not wait for the certificate of the one before' : 'waits while the first audit was inconclusive'}`, (t) => {
    let places = 1;
    const audit = { device: device.id, sequence: 1, judgement: { verdict } } as Audit;
    let isMeasured = false;
    const live = liveSession(
      { taiMinusUtc: 37, epoch: 1 },
      {
        arrivals: {
          enter: (begin) => {
            begin();
            places -= 1;
            return () => (places += 1);
          },
        },
        env: { verifier: { verify: () => true } },
        stateMachine: { auditOfRequest: () => (isMeasured ? audit : undefined) },
        nodeCommands: {
          measure: (_facts, done) => {
            isMeasured = true;
            done({ status: 'accepted', leaf: 5, raftIndex: 6 });
          },
        },
        outcomes: { tell: () => () => undefined },
      },
    );
    live.session.receive({ kind: 'auditRequest', request: 1 });
    const nonces: Uint8Array[] = [];
    for (let probe = live.said.at(-1); probe?.kind === 'probe'; probe = live.said.at(-1)) {
      nonces.push(probe.nonce);
      answerProbe(live);
    }
    t.is(places, 0);
    const statement = readingsStatement({
      cluster: 'c',
      device: device.id,
      session: new Uint8Array(16),
      request: 1,
      timescale: 'tai',
      readings: nonces.map((nonce) => ({ nonce, received: taiNs(1n), transmitted: taiNs(1n) })),
    });
    live.session.receive({ kind: 'signedReadings', request: 1, statement, signature: new Uint8Array(1) });
    t.is(places, isIn ? 1 : 0);
  });
}

test('a client that answers slowly for a moment gets more probes', (t) => {
  let now = 0n;
  let delay = 150_000_000n;
  const clock = { taiMinusUtc: 37, epoch: 1 };
  const at = (): ClockReading => ({ ...clock, earliest: now, best: now, latest: now }) as ClockReading;
  let next = (): void => undefined;
  const timers: SessionNode['env']['timers'] = {
    after: (_delay, task) => {
      next = task;
      return () => undefined;
    },
  };
  const live = liveSession(clock, { env: { clockReading: at, timers } });
  const answer = (): void => {
    now += delay;
    const before = live.said.length;
    answerProbe(live, now - delay / 2n);
    // It pauses.
    if (live.said.length === before) next();
  };
  live.session.receive({ kind: 'auditRequest', request: 1 });
  for (let i = 0; i < 6; i += 1) answer();
  t.is(live.said.at(-1)?.kind, 'probe', 'nothing could be decided yet');
  delay = 20_000_000n;
  answer();
  t.is(live.said.at(-1)?.kind, 'readingsRequest');
  delay = 150_000_000n;
  live.session.receive({ kind: 'auditRequest', request: 2 });
  for (let i = 0; i < 32; i += 1) answer();
  t.is(live.said.at(-1)?.kind, 'readingsRequest', 'not for ever');
});

for (const follows of [true, false])
  test(`a client that ${follows ? 'follows' : 'does not follow'} the cluster is told of members and policy accordingly`, (t) => {
    let interval = 60n;
    const stateMachine = { policyFor: () => ({ interval }) as never };
    const { session, said } = liveSession(
      { taiMinusUtc: 37, epoch: 1 },
      { stateMachine },
      new Map(),
      follows,
    );
    session.applied({ kind: 'membershipChanged' });
    interval = 10n;
    session.applied({ kind: 'deviceChanged', device: { ...device, id: 'another' } });
    session.applied({ kind: 'deviceChanged', device });
    session.applied({ kind: 'policyChanged', policy: {} as never });
    interval = 5n;
    session.applied({ kind: 'policyChanged', policy: {} as never });
    t.deepEqual(
      said.map((message) => (message.kind === 'policyChanged' ? message.policy.interval : message.kind)),
      follows ? ['welcome', 'members', 10n, 5n] : ['welcome'],
    );
  });

/** Certified to the session of these stories, 100 ns before the reading of their clock. */
const certified = {
  outcome: { kind: 'certified' },
  facts: { session: new Uint8Array(16) },
  deadline: 902n,
  policy: { voidAfter: 1_000n },
};

for (const [who, last, interval, state, queue] of [
  ['is between two audits', certified, 101n, 'synchronised', 'moves'],
  ['is due for its next audit', certified, 100n, 'synchronised', 'arrivals'],
  ['was never audited', undefined, 101n, 'synchronised', 'arrivals'],
  [
    'has restarted',
    { ...certified, facts: { session: new Uint8Array(16).fill(1) } },
    101n,
    'synchronised',
    'arrivals',
  ],
  ['still awaits a certificate', { ...certified, outcome: null }, 101n, 'synchronised', 'arrivals'],
  ['comes to a node that has no time', certified, 101n, 'acquiring', 'arrivals'],
] as const) {
  test(`a client that ${who} ${queue === 'moves' ? 'holds a place only until Welcome' : 'waits its turn with those that need an audit'}`, (t) => {
    const steps: string[] = [];
    const entrance = (name: string): Replaced['moves'] & {} => ({
      enter: (begin) => {
        steps.push(`enters ${name}`);
        begin();
        return () => steps.push('leaves');
      },
    });
    let commit = (): void => undefined;
    const clock = { taiMinusUtc: 37, epoch: 1, state };
    const { said } = liveSession(clock, {
      arrivals: entrance('arrivals'),
      moves: entrance('moves'),
      stateMachine: { audit: () => last as never, policyFor: () => ({ interval }) as never },
      nodeCommands: {
        sessionOpen: (_device, _session, _software, _address, done) => {
          commit = () => done({ status: 'accepted', leaf: 1, raftIndex: 1 });
        },
      },
    });
    t.deepEqual(steps, [`enters ${queue}`]);
    commit();
    t.is(said[0]?.kind, 'welcome');
    t.is(steps.includes('leaves'), queue === 'moves');
  });
}
