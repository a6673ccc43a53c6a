/**
 * Tests, on fixed facts, the limits of each exception by which the simulations' oracle excuses a wrong Yes. A simulation cannot itself reveal
 * that its oracle excuses too much.
 */
import test from 'ava';
import { describeSeed, type Traits } from '../../support/answers/description.js';
import { Facts, type Machine, type Obstacle, type Token } from '../../support/answers/oracle/facts.js';
import { Oracle, type Exception } from '../../support/answers/oracle/oracle.js';
import { newKey } from '../../support/answers/signatures.js';
import { Timeline } from '../../support/answers/timeline.js';
import { CLIENT_REQUEST, createUnit, respond } from '../../support/answers/tokens.js';
import { MS, S } from '../../support/simulation/units.js';

const DAY = 86_400 * S;
const WRONG_FROM = 51 * S;

/** The clock falls 30 s behind, and dates a token at once. Audits are due every 10 s. */
interface Scene extends Traits {
  readonly wrongFor?: number;
  readonly leaseEnd?: number;
  readonly maker?: Token['maker'];
  /** It begins with the fault. */
  readonly obstacle?: readonly [Obstacle['kind'], length: number];
  /** When a thief records the token, just after the device's last certificate. */
  readonly listedAt?: number;
  /** Another host has got the key before the fault, and this one goes on signing with it. */
  readonly isKeyMoved?: true;
  readonly isTimeRight?: true;
  /** Its list claims that two sites confirmed it. */
  readonly isConfirmed?: true;
  readonly note?: (facts: Facts, token: Token) => unknown;
}

function exceptionIn(scene: Scene): Exception | null | undefined {
  const {
    wrongFor = 30 * S,
    leaseEnd = DAY,
    maker = 'tsa',
    obstacle,
    listedAt,
    note,
    isKeyMoved,
    isTimeRight,
    isConfirmed,
    ...traits
  } = scene;
  const description = describeSeed(1, {
    method: 'byToken',
    hosts: 1,
    interval: 10 * S,
    limit: 500 * MS,
    decimals: 3,
    records: false,
    hasProbes: false,
    lastDay: 3 * DAY,
    ...traits,
  });
  const time = new Timeline(0, false);
  const facts = new Facts(time);
  const unit = createUnit(time, 1, { key: newKey(), records: description.records });
  const host: Machine = { device: 'tsa', unitAt: () => unit };
  const fault = {
    host,
    scope: 'host',
    from: WRONG_FROM,
    to: WRONG_FROM + wrongFor,
    errorAt: () => -30 * S,
  } as const;
  const theft = { report: 'none', reportedAt: Infinity } as const;
  const token: Token = {
    ...respond(time, CLIENT_REQUEST, unit, WRONG_FROM - (isTimeRight ? 0 : 30 * S), description),
    host,
    maker,
    fault: isTimeRight ? null : fault,
    madeAt: WRONG_FROM,
    theft: maker === 'thief' ? theft : null,
    ...(listedAt !== undefined && { listed: { at: listedAt, theft } }),
  };
  facts.activity.splice(0, 1, ...[0, description.lastDay].map((from) => ({ from, to: from + 100 * S })));
  facts.add({ kind: 'units', at: 0, device: 'tsa', units: [unit] });
  for (const at of [0, listedAt ?? 0])
    facts.add({ kind: 'certified', at, device: 'tsa', node: 'n1', leaseEnd });
  for (const at of [20 * S, 30 * S])
    facts.exchanges.push({ by: 'tokenAudit', from: at, to: at, token: { ...token, fault: null } });
  facts.clockFaults.push(fault);
  if (obstacle)
    facts.obstacles.push({ kind: obstacle[0], host, from: WRONG_FROM, to: WRONG_FROM + obstacle[1] });
  const hosts = isKeyMoved ? [host, { ...host, device: 'next' }] : [host];
  if (isKeyMoved) {
    facts.add({ kind: 'units', at: 10 * S, device: 'tsa', units: [] });
    facts.add({ kind: 'units', at: 10 * S, device: 'next', units: [unit] });
    facts.add({ kind: 'certified', at: 10 * S, device: 'next', node: 'n1', leaseEnd });
  }
  note?.(facts, token);
  const oracle = new Oracle(facts, description, hosts);
  return (isConfirmed ? oracle.objectionToConfirmedYes(token) : oracle.objectionToYes(token))?.exception;
}

const paused: Scene = {
  method: 'agent',
  note: ({ clockFaults }) => Object.assign(clockFaults[0] ?? {}, { pausedAt: WRONG_FROM - 30 * S }),
};
const unseen: Scene = { wrongFor: Infinity, obstacle: ['refusal', DAY] };
const pastGate: Scene = { method: 'agent', maker: 'pastGate' };
const scenes: readonly (readonly [string, Scene, Exception | null])[] = [
  ['an error between two audits', { wrongFor: 8 * S }, 'unprovedError'],
  ['an error that outlasts an interval, although nobody asked', { wrongFor: 12 * S }, null],
  [
    'a short error that a node has received',
    {
      wrongFor: S,
      note: (facts, token) =>
        facts.exchanges.push({ by: 'tokenAudit', from: WRONG_FROM, to: WRONG_FROM, token }),
    },
    null,
  ],
  ['an error while audits are refused', { obstacle: ['refusal', 30 * S] }, 'unprovedError'],
  ['an error that outlasts the refusal', { obstacle: ['refusal', 5 * S] }, null],
  [
    'a short error that claims a time without audits',
    { wrongFor: S, note: (facts) => facts.exchanges.pop() },
    null,
  ],
  ['a short error behind a gate', { method: 'agent', wrongFor: 100 * MS }, null],
  ['an error of two seconds beside an agent', { method: 'gateless', wrongFor: 2 * S }, null],
  [
    'a failure that the nodes suppress',
    { note: (facts) => facts.losses.push({ of: 'audits', from: 0, to: DAY }) },
    'unrecordedFailure',
  ],
  [
    'a failure that was recorded before a loss',
    { note: (facts) => facts.losses.push({ of: 'audits', from: 70 * S, to: DAY }) },
    null,
  ],
  ['an error that is found after eight days', { ...unseen, lastDay: 8 * DAY }, 'undecidedDoubt'],
  ['an error that is found after six days', { ...unseen, lastDay: 6 * DAY }, null],
  ['a token past the gate between two audits', { ...pastGate, wrongFor: S }, 'pastGate'],
  ['a token past the gate with an error that an audit proves', pastGate, null],
  ['a token of a recording unit past the gate', { ...pastGate, wrongFor: S, records: true }, null],
  [
    'a TSA that outlasts its lease with a proved error',
    { ...pastGate, method: 'gateless', leaseEnd: 40 * S },
    null,
  ],
  ['a TSA that is slow to stop', { method: 'gateless', maker: 'pastGate' }, null],
  [
    'a right time with a key that has moved away',
    { method: 'gateless', isKeyMoved: true, isTimeRight: true },
    'unreportedTheft',
  ],
  ['a reported error with a key that has moved away', { method: 'gateless', isKeyMoved: true }, null],
  [
    'a pause that is over before anybody can tell',
    { ...paused, method: 'sdk', wrongFor: S },
    'unprovedError',
  ],
  ['a short pause whose correction the agent sees', { ...paused, wrongFor: S }, null],
  ['a pause whose error lasts for an audit', paused, null],
  [
    'a confirmed token of a pause, however short',
    { ...paused, wrongFor: S, records: true, isConfirmed: true },
    null,
  ],
  [
    'an error that outlasts an audit on a slow link',
    { ...pastGate, wrongFor: Infinity, obstacle: ['slowLink', 48 * S] },
    null,
  ],
  ['a stolen unit', { method: 'agent', maker: 'thief' }, 'unreportedTheft'],
  ['a stolen unit for a time without a lease', { method: 'agent', maker: 'thief', leaseEnd: S }, null],
  ['a stolen recording unit', { method: 'agent', maker: 'thief', records: true }, null],
  [
    'a stolen host that dates back 14 minutes',
    { method: 'agent', maker: 'thief', records: true, listedAt: 860 * S },
    'unreportedTheft',
  ],
  [
    'a stolen host that dates back 16 minutes',
    { method: 'agent', maker: 'thief', records: true, listedAt: 980 * S },
    null,
  ],
];

for (const [what, scene, exception] of scenes)
  test(`the oracle ${exception === null ? 'does not excuse' : 'excuses'} ${what}`, (t) => {
    t.is(exceptionIn(scene), exception);
  });
