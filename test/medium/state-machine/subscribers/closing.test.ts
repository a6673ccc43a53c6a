/** Tests the closing of a cluster: its preconditions, the commands that are still accepted afterwards, and the checks of an auditor. */

import test from 'ava';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { RecordChecks } from '#operations/auditor/checks/record-checks.js';
import { encode, type CborValue } from '#base/cbor.js';
import type { Order } from '#state-machine/orders/index.js';
import { taiNs } from '#base/time/types.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { S, detailOf, registration, typesOf } from '../../../support/state-machine/cluster.js';
import { AuditedDevice, DAY } from '../../../support/evidence/audited-device.js';
import {
  CLOSE,
  SUCCESSOR,
  close,
  pass,
  prepareClosing,
  report,
  terminate,
} from '../../../support/evidence/closing.js';
import { optIn, recordDueDays } from '../../../support/evidence/coverage.js';

const give = (tsa: AuditedDevice, order: Order) => tsa.cluster.propose('n1', tsa.signed(order));

/** What a dry run says. */
function missingFor(tsa: AuditedDevice): string {
  const { cluster } = tsa;
  const { statement, signer, body } = tsa.signed(CLOSE);
  const asked = { statement, signer, body, time: taiNs(cluster.now), logSize: cluster.leaves.length };
  return cluster.stateMachine.checkOrder(asked).refusal?.detail ?? '';
}

function audited(version = SUPPORTED_VERSION): AuditedDevice {
  const tsa = new AuditedDevice(version);
  tsa.audit();
  return tsa;
}

const doubtOn = (tsa: AuditedDevice) =>
  ({
    command: 'addDoubt',
    device: tsa.device,
    since: null,
    until: taiNs(tsa.cluster.now),
    reason: 'a call',
  }) as const;

test('a dry run lists everything that is missing, and the cluster closes once nothing is', async (t) => {
  const tsa = audited();
  optIn(tsa);
  t.regex(missingFor(tsa), /^no termination for all subscribers/);
  const endedAt = terminate(tsa);
  t.regex(
    missingFor(tsa),
    /^the 30 days .* until 2026-12-19.*; the report on 2026-11 .* s-1; the coverage statements from 2026-11-18 to 2026-11-19/,
  );
  await recordDueDays(tsa);
  pass(tsa, 30n * DAY - S);
  await recordDueDays(tsa);
  report(tsa, endedAt, ['n1']);
  t.regex(missingFor(tsa), /^the 30 days [^;]*; the report [^;]*$/);
  report(tsa, endedAt);
  t.regex(detailOf(give(tsa, CLOSE)), /^the 30 days [^;]*$/);
  pass(tsa, S);
  t.is(missingFor(tsa), '');
  t.deepEqual(typesOf(give(tsa, CLOSE)), ['serviceClosed', 'notice', 'doubtRoot']);
  tsa.cluster.restart();
  t.deepEqual(tsa.cluster.stateMachine.closing(), { at: taiNs(tsa.cluster.now), successor: SUCCESSOR });
});

test('the end of the service for one subscriber does not let the cluster close', (t) => {
  const tsa = audited();
  const from = taiNs(tsa.cluster.now + 92n * DAY);
  tsa.order({ command: 'terminateService', scope: { of: 'subscriber', name: 's-1' }, from, reason: 'left' });
  pass(tsa, 200n * DAY);
  t.regex(missingFor(tsa), /^no termination for all subscribers/);
});

test('a suspension of the whole service does not let the cluster close', (t) => {
  const tsa = audited();
  const until = taiNs(tsa.cluster.now + 2n * DAY);
  tsa.order({
    command: 'suspendService',
    scope: { of: 'all', name: '' },
    from: null,
    until,
    reason: 'repairs',
  });
  pass(tsa, DAY);
  t.regex(missingFor(tsa), /^no termination for all subscribers/);
});

test('a recovery that nobody has reviewed keeps the cluster open', async (t) => {
  const tsa = audited();
  await prepareClosing(tsa);
  tsa.recoverAndHold(DAY);
  t.regex(missingFor(tsa), /^the last recovery is not reviewed[^;]*$/);
});

test('doubts from before an upgrade must be entered before the closing', async (t) => {
  const tsa = audited(9);
  for (const version of [10, 11]) tsa.raiseVersion(version);
  await prepareClosing(tsa);
  t.regex(missingFor(tsa), /^earlier doubts are not entered[^;]*$/);
});

test('a proposed doubt must be decided before the closing', async (t) => {
  const tsa = audited();
  pass(tsa, 20n * DAY);
  const { now } = tsa.cluster;
  tsa.sendReport({ report: 'tokenFault', at: now, from: now - 19n * DAY, until: now, offset: -2n * S });
  await prepareClosing(tsa);
  t.regex(missingFor(tsa), /^people must decide on each proposed doubt[^;]*$/);
  for (const { id } of tsa.cluster.stateMachine.doubts().proposed ?? [])
    tsa.order({ command: 'withdrawDoubt', doubt: id, reason: 'a false alarm' });
  t.is(missingFor(tsa), '');
});

test('a cluster at version 10 does not know the order', (t) => {
  t.is(give(audited(10), CLOSE).reason, 'MALFORMED');
});

test('a closed cluster refuses audits, token lists, new reports and orders that could improve an answer', async (t) => {
  const tsa = audited();
  const doubt = give(tsa, doubtOn(tsa)).leaf ?? 0;
  await close(tsa);
  const orders: Order[] = [
    CLOSE,
    registration('late'),
    { command: 'withdrawDoubt', doubt, reason: 'no' },
    { command: 'releaseClient', device: tsa.device, reason: 'no' },
    { command: 'setCoverage', device: tsa.device, choice: 'public', reason: 'no' },
  ];
  for (const order of orders) t.is(give(tsa, order).reason, 'CLUSTER_CLOSED', order.command);
  t.throws(() => tsa.audit(), { message: 'CLUSTER_CLOSED' });
  const list = {
    report: 'tokenList',
    at: tsa.cluster.now,
    earliest: 1n,
    latest: 1n,
    hashes: SUCCESSOR,
  } as const;
  t.throws(() => tsa.sendReport(list), { message: 'CLUSTER_CLOSED' });
  const { now } = tsa.cluster;
  pass(tsa, 40n * DAY);
  report(tsa, now, ['n1']);
  t.is(tsa.cluster.steps.at(-1)?.reason, 'CLUSTER_CLOSED');
});

test('after the closing, only a new doubt brings a newer final root', async (t) => {
  const tsa = audited();
  optIn(tsa);
  await close(tsa);
  const { cluster } = tsa;
  const final = cluster.stateMachine.doubts().lastRoot;
  const closedAt = cluster.now;
  pass(tsa, 400n * DAY);
  cluster.propose('n1', { kind: 'doubtRoot' });
  t.is(cluster.stateMachine.doubts().lastRoot, final);
  t.is(cluster.stateMachine.dueCoverage(), null);
  const root = give(tsa, doubtOn(tsa)).records.at(-1);
  t.is(root?.get('type'), 'doubtRoot');
  t.deepEqual(
    root?.get('closed'),
    new Map<string, CborValue>([
      ['at', closedAt],
      ['successor', SUCCESSOR],
    ]),
  );
});

test('a closed cluster still forgets a subscriber, and takes no new details', async (t) => {
  const tsa = audited();
  await close(tsa);
  const change = { command: 'setSubscriber', subscriber: 's-1', replaces: null, again: null } as const;
  t.true(give(tsa, { ...change, details: null }).accepted);
  t.is(
    give(tsa, { command: 'eraseSubscriber', subscriber: 's-1', reason: 'asked' }).reason,
    'NOTHING_TO_ERASE',
  );
  const { statement, signer, body } = tsa.signed({ ...change, details: SUCCESSOR });
  const asked = { statement, signer, body, time: taiNs(tsa.cluster.now), logSize: 0 };
  t.is(tsa.cluster.stateMachine.checkOrder(asked).refusal?.reason, 'CLUSTER_CLOSED');
});

test('an auditor finds a forged final root, an early closing, and an audit after the closing', async (t) => {
  const tsa = audited();
  await close(tsa);
  const { leaves } = tsa.cluster;
  const records = leaves.map((leaf) => recordOf(leaf) ?? new Map<string, CborValue>());
  const indexesOf = (type: string) => records.flatMap((record, i) => (record.get('type') === type ? i : []));
  const changed = (index = 0, key: string, value?: CborValue): readonly Uint8Array[] =>
    leaves.with(index, encode({ ...Object.fromEntries(records[index] ?? []), [key]: value }));
  const faultsIn = (log: readonly Uint8Array[]): string => {
    const checks = new RecordChecks(tsa.genesis);
    return log.flatMap((leaf, index) => checks.inspect(index, leaf) ?? []).join('\n');
  };
  t.is(faultsIn(leaves), '');
  const roots = indexesOf('doubtRoot');
  t.regex(faultsIn(changed(roots[0], 'closed', records.at(-1)?.get('closed'))), /misstates the closing/);
  t.regex(faultsIn(changed(roots.at(-1), 'closed')), /misstates the closing/);
  t.regex(
    faultsIn(changed(indexesOf('serviceTerminated')[0], 'from', tsa.cluster.now - 29n * DAY)),
    /less than 30 days/,
  );
  const oneSubscriber = new Map(Object.entries({ of: 'subscriber', name: 's-1' }));
  t.regex(
    faultsIn(changed(indexesOf('serviceTerminated')[0], 'scope', oneSubscriber)),
    /ended for all subscribers/,
  );
  const { index, time } = Object.fromEntries(records.at(-1) ?? []);
  const late = encode({ v: 1, type: 'coverageRoot', ret: 'evidence', index, time, node: 'n1' });
  t.regex(faultsIn([...leaves, late]), /a closed cluster writes no record of the type coverageRoot/);
});
