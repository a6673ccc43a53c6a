/** Tests what a node mails when, from its findings minute by minute. */

import test from 'ava';
import { findAlarms, type NodeFinding, type Role } from '#reporting/diagnosis/alarm-mail/alarms.js';
import { AlarmSchedule, NOTHING_MAILED } from '#reporting/diagnosis/alarm-mail/schedule.js';

const MINUTE_MS = 60_000;
const DAY = 24 * 60;

const finding = (name: string, more: Partial<NodeFinding> = {}): NodeFinding => ({
  name,
  message: '',
  ...more,
});

class Node {
  /** For example `15: DISK_SLOW, -NO_QUORUM`: the minute, what stands, and what has ended. */
  readonly mails: string[] = [];
  role: Role = 'leader';
  kind = 'full';
  suspended: readonly string[] = [];
  minute = 0;
  #schedule = new AlarmSchedule(NOTHING_MAILED, 0);

  sees(minutes: number, ...given: readonly (NodeFinding | string)[]): this {
    const findings = given.map((one) => (typeof one === 'string' ? finding(one) : one));
    const members = ['tokyo', 'osaka', 'fukuoka'].map((id) => ({
      id,
      kind: this.kind,
      isSuspended: this.suspended.includes(id),
    }));
    const alarms = findAlarms({ node: 'tokyo', role: this.role, members, findings });
    for (const end = this.minute + minutes; this.minute < end; this.minute++) {
      const now = this.minute * MINUTE_MS;
      this.#schedule.observe(alarms, this.role, now);
      const mail = this.#schedule.take(now);
      if (mail === null) continue;
      this.#schedule.accepted(mail, now);
      const names = [...mail.standing.map(({ name }) => name), ...mail.ended.map(({ name }) => `-${name}`)];
      this.mails.push(`${this.minute}: ${names.join(', ')}`);
    }
    return this;
  }

  as(role: Role): this {
    this.role = role;
    return this;
  }

  during(suspended: readonly string[]): this {
    this.suspended = suspended;
    return this;
  }

  restarts(atMinute = this.minute): this {
    this.minute = atMinute;
    this.#schedule = new AlarmSchedule(this.#schedule.memory, atMinute * MINUTE_MS);
    return this;
  }
}

const silent = (peer: string): NodeFinding => finding('UNREACHABLE', { peer });

for (const [name, minute, isFollowersToo] of [
  ['UNIT_REVOKED', 0, false],
  ['UNIT_REVOCATION_UNVERIFIED', 0, false],
  ['TSA_CLOSED', 5, false],
  ['SERVICE_LOST', 5, false],
  ['UNREACHABLE', 15, false],
  ['OUTAGE_NOT_ANNOUNCED', 15, false],
  ['NO_QUORUM', 5, true],
  ['DISK_STALLED', 15, true],
  ['backup', 15, true],
  ['CLOCK_QUARANTINED', 15, true],
] as const)
  test(`${name} is mailed after ${minute} minutes, by ${isFollowersToo ? 'each node' : 'the leader alone'}`, (t) => {
    const mail = [`${minute}: ${name}`];
    t.deepEqual(new Node().sees(60, name).mails, mail);
    for (const role of ['follower', 'detached'] as const)
      t.deepEqual(new Node().as(role).sees(60, name).mails, isFollowersToo ? mail : []);
  });

test('notes, and the problems that people have ordered or are reminded of, are never mailed', (t) => {
  const young = finding('clock', { isNote: true });
  const never = [
    young,
    'TSA_SHUT_DOWN',
    'SERVICE_SUSPENDED',
    'NOT_A_MEMBER',
    'HISTORY_REBUILDING',
    'EXPIRY_DUE',
  ];
  for (const one of never) t.deepEqual(new Node().sees(DAY, one).mails, []);
});

test('an alarm is repeated each day, and called off five minutes after its end', (t) => {
  t.deepEqual(new Node().sees(3000, 'disk').sees(DAY).mails, [
    '15: disk',
    '1455: disk',
    '2895: disk',
    '3004: -disk',
  ]);
});

test('a finding that ends by time gets no all-clear, and a mail when it happens again', (t) => {
  const node = new Node().sees(60, 'ACCEPT_FAILED').sees(60).sees(60, 'ACCEPT_FAILED');
  t.deepEqual(node.mails, ['15: ACCEPT_FAILED', '135: ACCEPT_FAILED']);
});

test('a fault must last without a break to be mailed, and short breaks do not call it off', (t) => {
  const node = new Node().sees(14, 'disk').sees(1).sees(16, 'disk');
  for (let round = 0; round < 10; round++) node.sees(3).sees(20, 'disk');
  t.deepEqual(node.mails, ['30: disk']);
});

test('a mail lists all alarms that stand, and the next waits for ten minutes', (t) => {
  const unit = (about: string): NodeFinding => finding('UNIT_REVOKED', { about });
  const node = new Node().sees(2, 'disk').sees(1, 'disk', unit('a')).sees(60, 'disk', unit('a'), unit('b'));
  t.deepEqual(node.mails, ['2: UNIT_REVOKED, disk', '12: UNIT_REVOKED, UNIT_REVOKED, disk']);
});

test('a restarted node calls nothing off before its checks have had fifteen minutes', (t) => {
  const node = new Node().sees(30, 'backup').restarts().sees(14).sees(30, 'backup').restarts().sees(30);
  t.deepEqual(node.mails, ['15: backup', '89: -backup']);
});

test('a host clock that was set back holds up a mail by ten minutes at most', (t) => {
  const node = new Node()
    .restarts(1000 * DAY)
    .sees(1, 'UNIT_REVOKED')
    .restarts(0);
  t.is(node.sees(11, 'UNIT_REVOKED', 'NO_QUORUM').mails.at(-1), '10: UNIT_REVOKED, NO_QUORUM');
});

test('a new leader mails a standing alarm without a new delay, and only once', (t) => {
  const node = new Node().as('follower').sees(20, silent('osaka'));
  for (const role of ['leader', 'follower', 'leader'] as const) node.as(role).sees(30, silent('osaka'));
  t.deepEqual(node.mails, ['20: UNREACHABLE']);
});

test('the node that led when an alarm ended calls it off', (t) => {
  const handedOver = new Node().sees(20, 'SERVICE_LOST').as('follower').sees(20, 'SERVICE_LOST').sees(60);
  t.deepEqual(handedOver.mails, ['5: SERVICE_LOST']);
  const endedFirst = new Node().sees(20, silent('osaka')).as('follower').sees(60);
  t.deepEqual(endedFirst.mails, ['15: UNREACHABLE', '25: -UNREACHABLE']);
});

test('a node does not call off what it can no longer see', (t) => {
  t.deepEqual(new Node().sees(20, 'TSA_CLOSED').as('detached').sees(DAY).mails, ['5: TSA_CLOSED']);
  t.deepEqual(new Node().sees(20, 'notice').as('follower').sees(DAY).mails, ['15: notice']);
});

test('the suspension of a site excuses its silence, its links and its clock, but no other site, and no disk', (t) => {
  const atOsaka = [silent('osaka'), finding('link', { peer: 'osaka' })];
  t.deepEqual(new Node().during(['osaka']).sees(DAY, ...atOsaka).mails, []);
  t.deepEqual(new Node().during(['tokyo']).sees(DAY, 'longHoldover', 'NO_QUORUM').mails, []);
  t.deepEqual(new Node().during(['tokyo']).sees(60, silent('osaka'), 'disk', 'SERVICE_LOST').mails, [
    '5: SERVICE_LOST, UNREACHABLE, disk',
  ]);
});

test('a suspension does not call off an alarm, and its end starts the delay', (t) => {
  const all = ['tokyo', 'osaka', 'fukuoka'];
  const mailedBefore = new Node()
    .sees(20, silent('osaka'))
    .during(all)
    .sees(2 * DAY, silent('osaka'));
  t.deepEqual(mailedBefore.mails, ['15: UNREACHABLE']);
  const node = new Node().during(all).sees(60, 'NO_QUORUM').during([]).sees(60, 'NO_QUORUM');
  t.deepEqual(node.mails, ['65: NO_QUORUM']);
});

test('a node that joins mails nothing, and one that was removed mails only that', (t) => {
  t.deepEqual(new Node().sees(DAY, 'NOT_A_MEMBER', 'NO_QUORUM').mails, []);
  t.deepEqual(new Node().sees(DAY, silent('sapporo')).mails, []);
  t.deepEqual(new Node().sees(60, 'NODE_REMOVED', 'NO_QUORUM').mails, ['15: NODE_REMOVED']);
  const standby = Object.assign(new Node(), { kind: 'standby' });
  t.deepEqual(standby.sees(DAY, 'CATCHING_UP', 'FETCHING_HISTORY').mails, []);
  t.deepEqual(new Node().sees(60, 'CATCHING_UP', 'FETCHING_HISTORY').mails, ['15: CATCHING_UP']);
});
