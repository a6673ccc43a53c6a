/** Tests which times without records become the finding OUTAGE_NOT_ANNOUNCED, and what ends it. The log is that of a real state machine. */

import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { FindingBoard } from '#node/runtime/findings/board.js';
import { OutageMonitor, type OutageMonitorOptions } from '#node/runtime/findings/outages.js';
import type { Order } from '#state-machine/orders/index.js';
import type { EntryFields } from '#state-machine/register/entry.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { fakeHistory } from '../../../../support/reporting/history/fake-history.js';
import { closing, incident, recover } from '../../../../support/reporting/reports/concern-stories.js';
import { LastHours, minute } from '../../../../support/reporting/reports/last-hours.js';
import { at } from '../../../../support/reporting/reports/month-log.js';

const CODE = 'OUTAGE_NOT_ANNOUNCED';
const ALL = { of: 'all', name: '' } as const;
/** In most stories the last record is that of minute 10, and the clocks are back at this minute. */
const BACK = 4 * 24 * 60;

const time = (number: number) => at(minute(number));
const period = (from: number, to: number): string => `--since ${minute(from)} --expected ${minute(to)}`;

class WatchingNode {
  readonly board = new FindingBoard({ notify: () => undefined });
  isBehind = false;
  readonly #t: ExecutionContext;
  readonly #log: LastHours;
  readonly #file: string;
  #monitor: OutageMonitor;

  /** @param isNew the node starts with an empty data directory */
  constructor(t: ExecutionContext, log: LastHours, isNew = false) {
    this.#t = t;
    this.#log = log;
    this.#file = join(directoryFor(t), 'outages-searched');
    this.#monitor = this.#start(isNew);
  }

  /** The periods in the commands that the findings print. */
  async outages(): Promise<readonly string[]> {
    await this.#monitor.check();
    return this.board
      .active(CODE)
      .map(({ message }) => /--since \S+ --expected [^\s"]+/.exec(message)?.[0] ?? '');
  }

  async restart(): Promise<void> {
    await this.#monitor.close();
    this.#monitor = this.#start(false);
  }

  #start(isNew: boolean): OutageMonitor {
    const { cluster } = this.#log;
    const { leaves } = cluster;
    let isEmpty = isNew;
    const core = {
      get clusterTimeNow() {
        return isEmpty ? 0n : cluster.now;
      },
      impairments: () => (this.isBehind ? ['CATCHING_UP'] : []),
      ledger: {
        get size() {
          return leaves.length;
        },
        leaf: (index: number, done: (error: null, leaf?: Uint8Array) => void) => done(null, leaves[index]),
      },
      catchUp: { ledgerComplete: true },
      stateMachine: cluster.stateMachine,
    };
    const monitor = new OutageMonitor({
      core: core as unknown as OutageMonitorOptions['core'],
      find: async ({ filter, start, limit }) => {
        const found = await fakeHistory(leaves).records({ filter, start, limit, end: null, newest: false });
        return found.leaves.map((index) => ({ index, leaf: leaves[index] as Uint8Array }));
      },
      leapTable: () => builtinLeapTable,
      file: this.#file,
      findings: this.board,
      findingFile: { flush: () => Promise.resolve() },
    });
    isEmpty = false;
    this.#t.teardown(() => monitor.close());
    return monitor;
  }
}

/** The cluster is switched off at minute 10, and the node starts when the power is back. */
function afterOutage(t: ExecutionContext, before?: (log: LastHours) => unknown, back = BACK) {
  const log = new LastHours();
  log.audits(1, 5);
  before?.(log);
  log.idle(10, 10);
  const node = new WatchingNode(t, log);
  log.synchronised('n1', minute(back));
  return { log, node };
}

const suspension = (
  until: number | null,
  scope: { of: 'all' | 'subscriber'; name: string } = ALL,
): Order => ({
  command: 'suspendService',
  scope,
  from: null,
  until: until === null ? null : time(until),
  reason: 'maintenance',
});

const forAll = (fields: Partial<EntryFields>): Order => incident({ subscribers: ['all'], ...fields });

test('four days without a record are a finding, which the incident that it prints ends', async (t) => {
  const { log, node } = afterOutage(t);
  t.deepEqual(await node.outages(), [period(10, BACK)]);
  t.regex(
    node.board.active(CODE)[0]?.message ?? '',
    /register open incident .*--subscriber all .*register close/,
  );
  log.order(minute(BACK + 1), forAll({ since: time(10), expected: time(BACK) }));
  t.deepEqual(await node.outages(), []);
});

test('an hour without a record is no finding, but a minute more is', async (t) => {
  t.deepEqual(await afterOutage(t, undefined, 70).node.outages(), []);
  t.deepEqual(await afterOutage(t, undefined, 71).node.outages(), [period(10, 71)]);
});

test('only an incident for all subscribers and the whole period ends the finding', async (t) => {
  const whole = { since: time(10), expected: time(BACK) };
  for (const [fields, isEnded] of [
    [{ ...whole, subscribers: ['s-1'] }, false],
    [{ ...whole, sites: ['osaka'] }, false],
    [{ ...whole, since: time(200) }, false],
    [{ ...whole, expected: time(BACK - 200) }, false],
    [{}, false],
    [{ since: time(10) }, true],
    [{ since: time(15), expected: time(BACK - 5) }, true],
  ] as const) {
    const { log, node } = afterOutage(t);
    await node.outages();
    log.order(minute(BACK + 1), forAll(fields));
    t.is((await node.outages()).length, isEnded ? 0 : 1, Object.keys(fields).join());
  }
});

test('an incident that was left open, or was a mistake, hides no outage', async (t) => {
  const leftOpen = afterOutage(t, (log) => log.order(minute(6), forAll({})));
  t.deepEqual(await leftOpen.node.outages(), [period(10, BACK)]);
  const mistaken = afterOutage(t, (log) => {
    log.order(minute(6), forAll({ expected: time(BACK) }));
    log.order(minute(7), closing(log, 'mistaken'));
  });
  t.deepEqual(await mistaken.node.outages(), [period(10, BACK)]);
});

test('an outage counts only as far as no suspension of the whole service and no announcement covers it', async (t) => {
  const announcement = (site: string | null): Order => ({
    command: 'sendNotice',
    about: 'interruption',
    subscriber: null,
    site,
    from: time(9),
    until: time(BACK),
    details: null,
  });
  const ordered = (order: Order) => afterOutage(t, (log) => log.order(minute(6), order)).node.outages();
  t.deepEqual(await ordered(suspension(null)), []);
  t.deepEqual(await ordered(suspension(BACK - 30)), []);
  t.deepEqual(await ordered(announcement(null)), []);
  t.deepEqual(await ordered(suspension(600)), [period(600, BACK)]);
  t.deepEqual(await ordered(suspension(null, { of: 'subscriber', name: 's-1' })), [period(10, BACK)]);
});

test('a suspension counts if it is lifted while the clocks are still out, but not if it was lifted before', async (t) => {
  const liftedAt = (number: number) =>
    afterOutage(t, (log) => {
      const service = log.order(minute(6), suspension(null));
      log.order(minute(number), { command: 'resumeService', service, reason: 'done' });
    }).node.outages();
  t.deepEqual(await liftedAt(10), []);
  t.deepEqual(await liftedAt(8), [period(10, BACK)]);
});

test('a stop of the clocks that subscribers were told of is no finding, and excuses no later outage', async (t) => {
  const { log, node } = afterOutage(t, (story) => {
    for (const name of ['n1', 'n2']) story.compared(name, minute(6), 0n);
    for (const name of ['n1', 'n2']) story.outOfTolerance(name, minute(10));
  });
  t.deepEqual(await node.outages(), []);
  log.synchronised('n1', minute(2 * BACK));
  t.deepEqual(await node.outages(), [period(BACK, 2 * BACK)]);
});

test('a recovery is no finding', async (t) => {
  const { node } = afterOutage(t, (log) => {
    log.idle(10, 10);
    recover(log, minute(BACK - 10));
  });
  t.deepEqual(await node.outages(), []);
});

test('neither an upgraded node nor a new member reports an outage of the past', async (t) => {
  const { log } = afterOutage(t);
  const nodes = [new WatchingNode(t, log), new WatchingNode(t, log, true)];
  for (const node of nodes) await node.outages();
  log.idle(BACK + 4, BACK + 120);
  for (const node of nodes) t.deepEqual(await node.outages(), []);
});

test('a node that restarts before it has caught up still finds the outage, and finds it only once', async (t) => {
  const { node } = afterOutage(t);
  node.isBehind = true;
  t.deepEqual(await node.outages(), []);
  await node.restart();
  node.isBehind = false;
  t.deepEqual(await node.outages(), [period(10, BACK)]);
  node.board.dismiss(node.board.dismissible(CODE), 'ada', 'all were phoned');
  await node.restart();
  t.deepEqual(await node.outages(), []);
});

test('a node that comes back after the dismissal raises no finding', async (t) => {
  const { log, node } = afterOutage(t);
  const dismissal = { code: CODE, identity: 'ada', detail: 'all were phoned' };
  t.true(log.cluster.propose('n2', { kind: 'findingDismissed', ...dismissal }).accepted);
  t.deepEqual(await node.outages(), []);
  log.synchronised('n1', minute(2 * BACK));
  t.deepEqual(await node.outages(), [period(BACK, 2 * BACK)]);
});
