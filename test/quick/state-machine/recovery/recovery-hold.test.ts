/** Tests that, from state machine version 7 on, a recovery puts every device on hold so that no restriction is lost, and that an auditor checks this. */

import test from 'ava';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { RecoveriesInLog } from '#operations/auditor/checks/recoveries.js';
import type { Order } from '#state-machine/orders/index.js';
import { activeStaff } from '#state-machine/orders/release-held.js';
import { firstAuditAt, noticeLeaf, noticeNumber } from '#state-machine/recovery/numbers.js';
import { decode, encode, type CborMap } from '#base/cbor.js';
import { taiNs } from '#base/time/types.js';
import { readRestriction } from '#evidence/moment/restriction.js';
import {
  Cluster,
  bornAt,
  clusterId,
  factsOf,
  keyOf,
  S,
  sign,
  typesOf,
  type Step,
} from '../../../support/state-machine/cluster.js';
import { appoint, personKey, recoveryFile } from '../../../support/state-machine/people-story.js';

const DAY = 86_400n * S;
const YEAR = 365n * DAY;

/** The state of a backup: two devices, of which the first has passed an audit. */
function backedUp(version = SUPPORTED_VERSION) {
  const cluster = bornAt(version);
  cluster.configure(['n1', 'n2', 'w1']);
  const a = cluster.device('a');
  const b = cluster.device('b');
  cluster.measure('n1', factsOf(a, 'a', 1, 0n));
  cluster.confirm(cluster.audit(a, 1));
  cluster.issue(cluster.audit(a, 1));
  return { cluster, a, b };
}

/** Cluster time stands at the last surviving entry, while the survivor's host knows that `later` has passed. */
function recover(cluster: Cluster, later = DAY, signers = ['n1', 'n2']): Step {
  const { now } = cluster;
  const at = taiNs(now + later);
  cluster.now = at;
  const file = recoveryFile(cluster, { signers });
  cluster.now = now;
  const version = cluster.stateMachine.stateMachineVersion();
  const step = cluster.propose('n1', { kind: 'recovery', file, at: version < 7 ? undefined : at });
  cluster.configure(['n1']);
  return step;
}

const releaseOf = ({ stateMachine }: Cluster, ...devices: string[]) =>
  ({
    command: 'releaseHeld',
    recoveredAt: stateMachine.recoveries().at(-1)?.at ?? taiNs(0n),
    devices,
    staff: activeStaff(stateMachine.people()),
    reason: 'checked',
  }) satisfies Order;

const stopOf = (device: string): Order => ({ command: 'stopClient', device, reason: 'contract ended' });

let requests = 1;
const audit = (cluster: Cluster, device: string, name: string): CborMap =>
  cluster
    .measure('n1', factsOf(device, name, ++requests, 0n))
    .records.find((record) => record.get('type') === 'measurement') as CborMap;
const verdictOf = (record: CborMap): unknown => (record.get('judgement') as CborMap).get('verdict');

test('a recovery holds every device until an administrator releases the device', (t) => {
  const { cluster, a, b } = backedUp();
  cluster.measure('n1', factsOf(b, 'b', 1, 0n));
  const step = recover(cluster);
  t.like(typesOf(step), ['recovery', 'stopOrder', 'stopOrder', 'voided', 'incident']);
  const stop = readRestriction(step.leaves[1] as Uint8Array, 0);
  t.like(stop, { kind: 'stopped', number: 1, from: cluster.now + DAY });
  cluster.restart();
  t.is(verdictOf(audit(cluster, a, 'a')), 'inconclusive');
  t.is(cluster.order('ada', { command: 'releaseClient', device: a, reason: '' }).reason, 'DEVICE_HELD');
  t.is(cluster.order('olga', releaseOf(cluster, a)).reason, 'ROLE_NOT_ALLOWED');
  t.deepEqual(typesOf(cluster.order('ada', releaseOf(cluster, a))), [
    'holdRelease',
    'stopRelease',
    'notice',
    'doubtRoot',
  ]);
  t.is(verdictOf(audit(cluster, a, 'a')), 'pass');
  t.is(verdictOf(audit(cluster, b, 'b')), 'inconclusive');
  t.is(cluster.order('ada', releaseOf(cluster, a)).reason, 'NOT_HELD');
  t.is(cluster.order('ada', releaseOf(cluster, b, 'd-0')).reason, 'DEVICE_UNKNOWN');
  t.true(cluster.order('ada', releaseOf(cluster, a, b, b)).accepted);
});

test('releasing a held device does not lift a stop that was ordered before or after the recovery', (t) => {
  const { cluster, a, b } = backedUp();
  cluster.order('olga', stopOf(a));
  recover(cluster);
  t.true(cluster.order('olga', stopOf(b)).accepted);
  t.deepEqual(typesOf(cluster.order('ada', releaseOf(cluster, a, b))), ['holdRelease', 'doubtRoot']);
  for (const device of [a, b]) {
    t.like(cluster.stateMachine.device(device), { held: undefined, stop: { reason: 'contract ended' } });
    t.true(cluster.order('ada', { command: 'releaseClient', device, reason: 'renewed' }).accepted);
  }
});

test('a hold outlasts the end of an interruption, and an ongoing interruption outlasts the end of a hold', (t) => {
  const { cluster, a, b } = backedUp();
  const interrupt = (name: string, until: bigint | null) =>
    cluster.order('ada', {
      command: 'suspendService',
      scope: { of: 'device', name },
      from: null,
      until: until === null ? null : taiNs(until),
      reason: 'power',
    });
  t.true(interrupt(a, cluster.now + 10n * S).accepted);
  t.true(interrupt(b, null).accepted);
  recover(cluster);
  cluster.now += 20n * S;
  t.is(verdictOf(audit(cluster, a, 'a')), 'inconclusive');
  cluster.order('ada', releaseOf(cluster, a, b));
  t.is(cluster.stateMachine.device(a)?.stop, null);
  t.like(cluster.stateMachine.device(b)?.stop, { reason: 'power' });
});

test('after a recovery, new devices are held until people first release a device, and a held device cannot be deregistered', (t) => {
  const { cluster, b } = backedUp();
  recover(cluster);
  t.is(cluster.order('ada', { command: 'deregisterClient', device: b, reason: '' }).reason, 'DEVICE_HELD');
  cluster.restart();
  const early = cluster.device('c');
  t.is(verdictOf(audit(cluster, early, 'c')), 'inconclusive');
  t.true(cluster.order('ada', releaseOf(cluster, early)).accepted);
  cluster.restart();
  t.is(verdictOf(audit(cluster, cluster.device('d'), 'd')), 'pass');
  const checks = new RecoveriesInLog(cluster.genesis);
  const records = cluster.leaves.map((leaf) => decode(leaf) as CborMap);
  t.deepEqual(
    records.flatMap((record, i) => checks.inspect(i, record.get('type') as string, record) ?? []),
    [],
  );
});

test('a cluster that never knew the time can be recovered and restarted', (t) => {
  const cluster = new Cluster();
  const at = taiNs(cluster.now);
  const recovery = { kind: 'recovery', file: recoveryFile(cluster), at } as const;
  cluster.now = 0n;
  t.true(cluster.propose('n1', recovery).accepted);
  t.notThrows(() => cluster.restart());
});

test('an order to release held devices is refused if it was signed for another recovery, or if the staff has changed since', (t) => {
  const { cluster, a } = backedUp();
  t.is(cluster.order('ada', releaseOf(cluster, a)).reason, 'NOT_HELD');
  const other = backedUp().cluster;
  recover(other, DAY / 2n);
  recover(cluster);
  t.is(cluster.order('ada', releaseOf(other, a)).reason, 'NOT_HELD', 'signed after an earlier restore');
  const confirmed = releaseOf(cluster, a);
  cluster.order('ada', appoint('eve', 'admin'));
  t.is(cluster.order('ada', confirmed).reason, 'STAFF_CHANGED');
});

for (const version of [6, 7]) {
  test(`a recovery under version ${version} cancels the orders that await approval`, (t) => {
    const { cluster, a } = backedUp(version);
    cluster.order('ada', appoint('bob', 'admin'));
    const approvals = { permits: { signatures: 2, roles: ['admin'] } } as const;
    cluster.order('ada', { command: 'setClusterPolicy', basedOn: 1, change: { audit: {}, approvals } });
    cluster.order('olga', stopOf(a));
    const propose = (order: Order) => {
      const waiting = cluster.order('ada', order).records[0]?.get('waiting') as Uint8Array;
      return cluster.signed('bob', { command: 'approveOrder', waiting }, { key: personKey('bob') });
    };
    const approval = propose({ command: 'releaseClient', device: a, reason: 'rejected in the lost records' });
    t.false(cluster.stateMachine.approvesEndedOrder(approval.statement));
    const lapsed = recover(cluster).records.filter((record) => record.get('type') === 'orderLapsed');
    t.deepEqual(cluster.stateMachine.waitingOrders(), []);
    if (version === 6) t.true(cluster.stateMachine.approvesEndedOrder(approval.statement), 'nodes refuse it');
    else {
      t.is(lapsed[0]?.get('reason'), 'RECOVERY');
      t.is(cluster.propose('n1', approval).reason, 'ORDER_NOT_WAITING');
    }
    const fresh = propose(version === 6 ? appoint('eve', 'admin') : releaseOf(cluster, a));
    t.false(cluster.stateMachine.approvesEndedOrder(fresh.statement));
    t.is(cluster.stateMachine.waitingOrders().length, 1, 'a release of a hold takes two signatures, too');
  });
}

test('a recovery opens an incident and tells all subscribers which period is lost', (t) => {
  const { cluster } = backedUp();
  const { records } = recover(cluster);
  const incident = records.find((record) => record.get('type') === 'incident');
  t.deepEqual([incident?.get('cause'), incident?.get('subscribers')], ['recovery', ['all']]);
  const notice = records.find((record) => record.get('kind') === 'recordsLost');
  t.false(notice?.has('subscribers'));
  const facts = Object.fromEntries(notice?.get('facts') as CborMap);
  t.deepEqual(facts, { incident: '1', since: cluster.now, until: cluster.now + DAY });
  t.like(cluster.stateMachine.recoveries(), [{ lostFrom: cluster.now, at: cluster.now + DAY, incident: 1 }]);
});

test('a second restore of the same backup uses higher audit and notice numbers than the first restore', (t) => {
  const firstAfter = (later: bigint) => {
    const { cluster, a } = backedUp();
    recover(cluster, later);
    cluster.order('ada', releaseOf(cluster, a));
    const leaves = cluster.stateMachine.mailbox('s-1').devices.map(({ leaf }) => leaf);
    const sequences = [
      audit(cluster, a, 'a'),
      audit(cluster, a, 'a'),
      audit(cluster, cluster.device('c'), 'c'),
    ];
    const [first = 0, ...next] = sequences.map((record) => record.get('sequence') as number);
    t.deepEqual(next, [first + 1, first], 'they count on, and a new device begins there as well');
    return { audit: first, notice: cluster.stateMachine.noticeNumber(leaves[0] as number) };
  };
  const once = firstAfter(DAY);
  const twice = firstAfter(DAY + 3_600n * S);
  t.true(once.audit > 1 + 10 * 86_400, 'more than a device can be audited in the lost day');
  t.is(twice.audit - once.audit, 10 * 3_600);
  t.is(twice.notice - once.notice, 1_000_000 * 3_600);
});

test('the first audit number after a recovery has at most ten digits, and keeps growing for 55 years', (t) => {
  const numbers = Array.from({ length: 56 }, (_, years) => firstAuditAt(BigInt(years) * YEAR));
  t.true(numbers.every((number, i) => number > (numbers[i - 1] ?? 0)));
  t.true(firstAuditAt(55n * YEAR) > firstAuditAt(55n * YEAR - 2n * S));
  t.true(firstAuditAt(290n * YEAR) <= 9_900_000_000);
  t.is(firstAuditAt(-YEAR), firstAuditAt(0n));
});

test('a notice from before a recovery keeps its number, and a later notice is acknowledged only by its new number', (t) => {
  const { cluster, a } = backedUp();
  cluster.order('olga', stopOf(a));
  recover(cluster);
  const owed = () => cluster.stateMachine.mailbox('s-1').devices.map(({ leaf }) => leaf);
  const old = owed()[0] ?? 0;
  const lost = owed().at(-1) ?? 0;
  t.is(cluster.stateMachine.noticeNumber(old), old);
  const acknowledge = (notice: number): Step => {
    const statement = encode({ v: 1, cluster: clusterId, notice });
    const signature = sign(keyOf('a'), statement);
    return cluster.propose('n1', { kind: 'noticeAcknowledged', device: a, notice, statement, signature });
  };
  t.is(acknowledge(lost).reason, 'NOTICE_UNKNOWN', 'that number may have been used in the lost records');
  const number = cluster.stateMachine.noticeNumber(lost);
  const [record] = acknowledge(number).records;
  t.deepEqual([record?.get('notice'), record?.get('number')], [lost, number]);
  t.deepEqual(owed(), []);
});

test('each notice number belongs to one record, and the numbers that a recovery skipped belong to no record', (t) => {
  const recoveries = [
    { leaf: 10, firstNotice: 100 },
    { leaf: 20, firstNotice: 110 },
    { leaf: 25, firstNotice: 500 },
  ];
  const numbers = Array.from({ length: 130 }, (_, leaf) => noticeNumber(recoveries, leaf));
  for (let number = 0; number <= 600; number++)
    t.is(noticeLeaf(recoveries, number), numbers.includes(number) ? numbers.indexOf(number) : null);
});

test('before version 7, a recovery writes only its own record, and the fields and orders of version 7 are refused', (t) => {
  const { cluster, a } = backedUp(6);
  const file = recoveryFile(cluster);
  t.is(cluster.propose('n1', { kind: 'recovery', file, at: taiNs(cluster.now) }).reason, 'MALFORMED');
  t.deepEqual(typesOf(recover(cluster)), ['recovery']);
  t.like(cluster.stateMachine.recoveries(), [{ isEnforcedByApply: false, lostFrom: null }]);
  t.is(cluster.stateMachine.unenforcedRecovery(), cluster.leaves.length - 1);
  t.is(cluster.order('ada', releaseOf(cluster, a)).reason, 'MALFORMED');
});

test('from version 7 on, a recovery is refused if it states no time or if its order has expired', (t) => {
  const { cluster } = backedUp();
  t.is(cluster.propose('n1', { kind: 'recovery', file: recoveryFile(cluster) }).reason, 'MALFORMED');
  const at = taiNs(cluster.now + YEAR);
  t.is(cluster.propose('n1', { kind: 'recovery', file: recoveryFile(cluster), at }).reason, 'EXPIRED');
});

test('an auditor detects a device that a recovery did not hold, a release without an order, and audit numbers that jump too far', (t) => {
  const { cluster, a } = backedUp();
  recover(cluster);
  cluster.order('ada', releaseOf(cluster, a));
  const records = cluster.leaves.map((leaf) => decode(leaf) as CborMap);
  const findings = (altered: readonly CborMap[]): string => {
    const checks = new RecoveriesInLog(cluster.genesis);
    return altered
      .flatMap((record, i) => checks.inspect(i, record.get('type') as string, record) ?? [])
      .join();
  };
  const first = (type: string) => records.find((record) => record.get('type') === type) as CborMap;
  const without = (type: string) => records.filter((record) => record !== first(type));
  t.is(findings(records), '');
  t.regex(findings(without('stopOrder')), /did not stop every device/);
  t.regex(findings(without('holdRelease')), /released while it was held/);
  t.regex(findings(without('recovery')), /held without a recovery/);
  t.regex(findings([...without('holdRelease'), first('certificate')]), /certified while it was held/);
  t.regex(findings([...records, first('stopRelease')]), /it was none, or no order/);
  const further = new Map(first('recovery')).set('firstAudit', 9_000_000_000);
  t.regex(
    findings(records.map((record) => (record === first('recovery') ? further : record))),
    /do not jump/,
  );
});
