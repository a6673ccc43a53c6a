/** Tests that monthly reports are made automatically: by one node, even if other nodes are down, and never twice. */

import test from 'ava';
import { isScheduledFor, reportTasks, type ReportTask } from '#node/core/report-schedule.js';
import { hashOfDerived, isToBeMade } from '#node/runtime/reporting/monthly-reports.js';
import { reportKey } from '#state-machine/subscribers/reports.js';
import { parseMonth } from '#base/time/month.js';
import { taiNs } from '#base/time/types.js';
import { concat } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { S } from '../../../support/state-machine/cluster.js';
import { MonthLog, at } from '../../../support/reporting/reports/month-log.js';
import { text } from '../../../support/evidence/random.js';

const MINUTE = 60n * S;

/** What each node does, as src/node/runtime/reporting/monthly-reports.ts does it. */
class Nodes {
  readonly log = new MonthLog('2026-11-01');
  down: readonly string[] = [];
  readonly #done = new Set<string>();

  tasks(node: string): readonly ReportTask[] {
    const { stateMachine, genesis, now } = this.log.cluster;
    const members = stateMachine.membership().current.members;
    const subscribers = stateMachine.devices().map(({ subscriber }) => subscriber);
    const situation = { reports: stateMachine.reports(), subscribers, members, born: genesis.createdAt };
    return reportTasks({ ...situation, reportDay: 20, now: taiNs(now), taiMinusUtc: 37 }).filter(
      (task) =>
        isScheduledFor(node, task, taiNs(now)) &&
        !this.#done.has(`${node} ${JSON.stringify(task, stringOf)}`),
    );
  }

  async #do(node: string, task: ReportTask): Promise<void> {
    const { cluster } = this.log;
    this.#done.add(`${node} ${JSON.stringify(task, stringOf)}`);
    const { subscriber, month, number } = task;
    const size = task.kind === 'confirm' ? task.size : cluster.leaves.length;
    const derived = await this.log.derive('2026-11', subscriber, size);
    const hash = hashOfDerived(derived);
    const name = { subscriber, month, number, hash };
    const before = cluster.stateMachine.reports().made.get(reportKey(task));
    if (task.kind === 'confirm') cluster.propose(node, { kind: 'reportDerived', ...name });
    else if (typeof derived !== 'string' && isToBeMade(derived, task, before))
      cluster.propose(node, { kind: 'report', ...name, says: derived.says, size, document: sha256(hash) });
  }

  async until(label: string): Promise<void> {
    const end = at(label);
    while (this.log.cluster.now < end) {
      for (const node of ['n1', 'n2', 'w1'].filter((one) => !this.down.includes(one)))
        for (const task of this.tasks(node)) await this.#do(node, task);
      this.log.cluster.now += 5n * MINUTE;
    }
  }

  /** Type, month and number of all records about reports, with the node that made them. */
  get records(): readonly (readonly unknown[])[] {
    return this.log.cluster.steps
      .flatMap(({ records }) => records)
      .filter((record) => /^report(ed|Confirmed|Disputed)?$/.test(record.get('type') as string))
      .map((record) => ['type', 'subscriber', 'number', 'node'].map((key) => record.get(key)));
  }
}

const stringOf = (_key: string, value: unknown): unknown =>
  typeof value === 'bigint' ? value.toString() : value;

async function december(): Promise<Nodes> {
  const nodes = new Nodes();
  nodes.log.register('a', '2026-11-02', 's-1');
  nodes.log.register('b', '2026-11-02', 's-2');
  nodes.log.synchronised('n1', '2026-12-01T08:00:00Z');
  nodes.log.cluster.now = at('2026-12-19T23:00:00Z');
  await nodes.until('2026-12-20');
  return nodes;
}

test('on the day that the policy sets, each subscriber gets one report, confirmed at another site', async (t) => {
  const nodes = await december();
  t.deepEqual(nodes.records, [], 'not a day earlier');
  await nodes.until('2026-12-20T02:00:00Z');
  for (const subscriber of ['s-1', 's-2']) {
    const [made, confirmed, ...more] = nodes.records.filter((record) => record[1] === subscriber);
    t.deepEqual([made?.[0], made?.[2], confirmed?.[0], more], ['report', 1, 'reportConfirmed', []]);
    t.not(made?.[3], confirmed?.[3]);
  }
});

test('another node makes a report after waiting ten minutes for one that is down', async (t) => {
  for (const down of ['n1', 'n2', 'w1']) {
    const nodes = await december();
    nodes.down = [down];
    await nodes.until('2026-12-20T01:00:00Z');
    t.is(nodes.records.length, 4, `without ${down}`);
    t.true(nodes.records.every(([, , , node]) => node !== down));
    nodes.down = [];
    await nodes.until('2026-12-20T02:00:00Z');
    t.is(nodes.records.length, 4, `${down} is back and finds nothing to do`);
  }
});

test('a special note afterwards leads to one correction', async (t) => {
  const nodes = await december();
  await nodes.until('2026-12-20T01:00:00Z');
  const { cluster } = nodes.log;
  const salt = sha256(text('salt')).slice(0, 16);
  const body = text('The audit of the 3rd was repeated by hand.');
  const month = cluster.stateMachine.reports().made.values().next().value?.month ?? 0;
  const details = sha256(concat([salt, body]));
  cluster.order(
    'ada',
    { command: 'noteForReport', subscriber: 's-1', month, details },
    { body, bodySalt: salt },
  );
  await nodes.until('2026-12-20T02:00:00Z');
  t.deepEqual(
    nodes.records.slice(4).map(([type, subscriber, number]) => [type, subscriber, number]),
    [
      ['report', 's-1', 2],
      ['reportConfirmed', 's-1', 2],
    ],
  );
  await nodes.until('2026-12-20T06:00:00Z');
  t.is(nodes.records.length, 6);
});

test('a node that reports what nobody else can derive is disputed, and others make the report', async (t) => {
  const month = parseMonth('2026-11') ?? 0;
  for (const isAlmostRight of [false, true]) {
    const nodes = await december();
    const { cluster } = nodes.log;
    const { says } = await nodes.log.report('2026-11', 's-1');
    const hash = sha256(text('false'));
    // Of a log without any time in it, or with false bytes that claim to say the right thing.
    const said = isAlmostRight ? { says, size: cluster.leaves.length } : { says: hash, size: 1 };
    cluster.propose('n1', {
      kind: 'report',
      subscriber: 's-1',
      month,
      number: 1,
      hash,
      document: hash,
      ...said,
    });
    await nodes.until('2026-12-20T02:00:00Z');
    const of = nodes.records
      .filter((record) => record[1] === 's-1')
      .map(([type, , number]) => [type, number]);
    t.deepEqual(of[0], ['report', 1]);
    t.deepEqual(of.slice(-2), [
      ['report', 2],
      ['reportConfirmed', 2],
    ]);
  }
});
