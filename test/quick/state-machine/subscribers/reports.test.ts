/** Tests monthly reports in the state machine: who makes, confirms, disputes and corrects them, and that each report of a month has a unique number. */

import test from 'ava';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { beginningOf, parseMonth } from '#base/time/month.js';
import { taiNs } from '#base/time/types.js';
import { sha256 } from '#base/crypto.js';
import { concat } from '#base/bytes.js';
import type { CborMap } from '#base/cbor.js';
import { hex, text } from '../../../support/evidence/random.js';
import {
  Cluster,
  S,
  START,
  genesisOf,
  keysOf,
  registration,
  type Step,
} from '../../../support/state-machine/cluster.js';

const month = parseMonth('2026-11') ?? 0;
const DAY = 86_400n * S;

/** Version 6 on 2026-12-20, with one device. Sites: n1 tokyo, n2 osaka, w1 fukuoka. */
function december(now = START + 32n * DAY): Cluster {
  const cluster = new Cluster();
  cluster.order('ada', registration('tsa'));
  cluster.now = now;
  return cluster;
}

interface Said {
  readonly number?: number;
  readonly says?: string;
  readonly size?: number;
  readonly subscriber?: string;
  readonly month?: number;
}

function report(cluster: Cluster, node: string, said: Said = {}): Step {
  const { number = 1, says = 'one', size = cluster.leaves.length } = said;
  const hash = sha256(text(says));
  return cluster.propose(node, {
    kind: 'report',
    subscriber: said.subscriber ?? 's-1',
    month: said.month ?? month,
    number,
    size,
    hash,
    says: hash,
    document: sha256(concat([hash, hash])),
  });
}

const derived = (cluster: Cluster, node: string, says = 'one', number = 1): Step =>
  cluster.propose(node, {
    kind: 'reportDerived',
    subscriber: 's-1',
    month,
    number,
    hash: sha256(text(says)),
  });

test('one node makes a report, and a node of another site confirms it', (t) => {
  const cluster = december();
  t.true(report(cluster, 'n1').accepted);
  t.is(report(cluster, 'n2').reason, 'REPORT_MADE', 'somebody else was quicker');
  t.is(derived(cluster, 'n1').reason, 'REPORT_SAME_SITE');
  t.is(report(cluster, 'n2', { number: 2 }).reason, 'REPORT_MADE', 'the first one waits to be confirmed');
  const confirmed = derived(cluster, 'w1');
  t.deepEqual(
    confirmed.records.map((record) => record.get('type')),
    ['reportConfirmed', 'notice'],
    'only now the subscriber hears of it',
  );
  t.is(derived(cluster, 'n2').leaf, confirmed.leaf, 'once is enough');
  t.true(cluster.stateMachine.register().documents.size === 1, 'every node keeps the file');
});

test('a correction has the next number and names the report that it replaces', (t) => {
  const cluster = december();
  const first = report(cluster, 'n1');
  derived(cluster, 'n2');
  t.is(report(cluster, 'n2', { number: 2, says: 'two', size: 1 }).reason, 'REPORT_OUTDATED');
  t.is(report(cluster, 'n2', { number: 3, says: 'two' }).reason, 'REPORT_MADE');
  t.is(report(cluster, 'n2', { number: 2 }).reason, 'REPORT_MADE', 'it corrects nothing');
  const second = report(cluster, 'n2', { number: 2, says: 'two' });
  t.is(second.records[0]?.get('replaces'), first.leaf);
  t.is(derived(cluster, 'n1', 'one').reason, 'REPORT_UNKNOWN');
  const [, notice] = derived(cluster, 'n1', 'two', 2).records;
  t.like(Object.fromEntries(notice?.get('facts') as CborMap), { number: 2, correction: 1 }, 'told as one');
});

test('a disputed report is confirmed by a third node, or made again by somebody else', (t) => {
  const cluster = december();
  report(cluster, 'n1', { says: 'false' });
  t.is(derived(cluster, 'n2').records[0]?.get('type'), 'reportDisputed');
  t.is(report(cluster, 'n1', { number: 2 }).reason, 'REPORT_MADE', 'not by the one who is doubted');
  t.true(report(cluster, 'n2', { number: 2 }).accepted);
  t.true(derived(cluster, 'w1', 'one', 2).accepted);
});

test('in a single-node cluster, a report needs no confirmation', (t) => {
  const [only] = genesisOf().members;
  if (only === undefined) throw new Error('unreachable');
  const genesis = {
    ...genesisOf(),
    members: [{ ...only, ...keysOf('n1') }],
    stateMachineVersion: SUPPORTED_VERSION,
  };
  const cluster = new Cluster({ ...genesis, trust: { quorum: 1, distinctSites: 1 } });
  cluster.order('ada', registration('tsa'));
  cluster.now += 32n * DAY;
  const made = report(cluster, 'n1');
  t.is([...cluster.stateMachine.reports().made.values()][0]?.confirmed, made.leaf);
});

test('a report is refused before its month ends, for an unknown subscriber, or for a month long ago', (t) => {
  const cluster = december();
  t.is(report(cluster, 'n1', { month: month + 1 }).reason, 'REPORT_NOT_DUE');
  // TAI is ahead: in UTC it is still November.
  t.is(report(december((beginningOf(month + 1) + 30n) * S), 'n1').reason, 'REPORT_NOT_DUE');
  t.is(report(cluster, 'n1', { month: month - 24 }).reason, 'REPORT_NOT_DUE');
  t.is(report(cluster, 'n1', { subscriber: 's-9' }).reason, 'SUBSCRIBER_UNKNOWN');
});

test('a later event that affects a reported month is noticed, also after a restart', (t) => {
  const cluster = december((beginningOf(month + 1) + 3_600n) * S);
  report(cluster, 'n1');
  derived(cluster, 'n2');
  const body = text('The power supply was repaired.');
  const salt = sha256(text('salt')).slice(0, 16);
  const order = {
    ...({ command: 'noteForReport', subscriber: 's-1', month } as const),
    details: sha256(concat([salt, body])),
  };
  t.is(cluster.order('olga', order, { body: text(''), bodySalt: salt }).reason, 'DETAILS_MISMATCH');
  const note = cluster.order('olga', order, { body, bodySalt: salt });
  t.is(note.records[0]?.get('type'), 'reportNote');
  // Carried out in November by a node that was cut off.
  const then = (beginningOf(month + 1) - 3_600n) * S;
  const device = cluster.stateMachine.devices()[0]?.id ?? '';
  const stop = { command: 'stopClient', device, reason: 'key stolen' } as const;
  const stopped = cluster.propose('n2', cluster.signed('olga', stop, { expires: then + 60n * S }), {
    earliest: taiNs(then),
    latest: taiNs(then),
  });
  t.true(stopped.accepted, stopped.reason);
  const later = [...cluster.stateMachine.reports().later.values()].map(({ month: of, leaf }) => [
    of - month,
    leaf,
  ]);
  t.deepEqual(later, [
    [0, stopped.leaf],
    [1, stopped.leaf],
  ]);
  const before = hex(cluster.stateMachine.snapshot());
  cluster.restart();
  t.is(hex(cluster.stateMachine.snapshot()), before);
  t.is(cluster.stateMachine.reports().made.size, 1);
});

test('reports are forgotten by the state after two years; the log has them for good', (t) => {
  const cluster = december();
  report(cluster, 'n1');
  derived(cluster, 'n2');
  cluster.now += 762n * DAY;
  t.true(report(cluster, 'n1', { month: month + 24 }).accepted);
  t.deepEqual(
    [...cluster.stateMachine.reports().made.values()].map((made) => made.month - month),
    [24],
  );
});

test('a report whose file finds no room says so, and opens one incident for its month', (t) => {
  const cluster = new Cluster();
  cluster.order('ada', registration('tsa'));
  cluster.order('ada', { ...registration('other'), subscriber: 's-2' });
  cluster.now = START + 32n * DAY;
  const document = { hash: new Uint8Array(32), leaf: 1 };
  const documents = cluster.stateMachine.register().documents as Map<string, typeof document>;
  for (let i = 0; i < 49_152; i++) documents.set(String(i), document);
  const records = ['s-1', 's-2'].flatMap((subscriber) => report(cluster, 'n1', { subscriber }).records);
  t.deepEqual(
    records.flatMap((record) => record.get('unregistered') ?? record.get('cause') ?? []),
    [true, 'reportsNotKept', true],
  );
});
