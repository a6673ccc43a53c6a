/**
 * Tests how a node retries when it cannot make or confirm a monthly report at once. Without retries, the report would wait ten minutes for
 * another node to take over.
 */

import { setImmediate as nextTurn } from 'node:timers/promises';
import test from 'ava';
import { hashOfDerived, MonthlyReports } from '#node/runtime/reporting/monthly-reports.js';
import type { LogEvent } from '#node/core/environment.js';
import type { NodeCore } from '#node/core/node.js';
import type { CommandResult } from '#node/core/proposing/proposals.js';
import type { ReportLog } from '#reporting/reports/derive.js';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { reportKey } from '#state-machine/subscribers/reports.js';
import { beginningOf, monthAt } from '#base/time/month.js';
import { DAY, NS_PER_S } from '#base/time/types.js';

const month = monthAt(1_900_000_000n);
const now = beginningOf(month + 1) * NS_PER_S + DAY;
const accepted: CommandResult = { status: 'accepted', leaf: 9, raftIndex: 9 };
const refused: CommandResult = { status: 'refused', reason: 'REPORT_UNKNOWN', detail: '' };

const emptyLog = {
  size: 1,
  leaf: () => Promise.resolve(Uint8Array.of(0xa0)),
  records: () => ({ [Symbol.asyncIterator]: () => ({ next: () => Promise.resolve({ done: true }) }) }),
} as unknown as ReportLog;

/**
 * @param state of the report; `confirmedMeanwhile`: by another node, when the first answer comes
 * @returns the seconds at which the node proposes during ten minutes, and what it logs
 */
async function reporting(
  answers: readonly CommandResult[],
  state: 'made' | 'confirmedMeanwhile' | 'notMade' = 'made',
) {
  const proposed = [] as number[];
  const logged = [] as LogEvent[];
  const clock = { ms: 0 };
  const report = {
    subscriber: 's-1',
    month,
    number: 1,
    size: 1,
    leaf: 1,
    node: 'n1',
    recorded: now,
    hash: hashOfDerived('NO_TIME'),
    confirmed: null as number | null,
    disputed: null,
  };
  const members = ['n1', 'n2'].map((id) => ({ id, site: id }));
  const core = {
    clusterTimeNow: now,
    impairments: () => [],
    catchUp: { ledgerComplete: true },
    ledger: emptyLog,
    stateMachine: {
      stateMachineVersion: () => SUPPORTED_VERSION,
      closing: () => null,
      devices: () => [{ subscriber: 's-1' }],
      membership: () => ({ current: { members } }),
      policy: () => ({ reportDay: 1 }),
      reports: () => ({
        made: new Map(state === 'notMade' ? [] : [[reportKey(report), report]]),
        later: new Map(),
      }),
    },
    options: {
      node: 'n2',
      genesis: { createdAt: now - 2n * DAY },
      environment: {
        clockReading: () => ({ taiMinusUtc: 37 }),
        logger: { notify: (event: LogEvent) => logged.push(event) },
      },
    },
    nodeCommands: {
      reportDerived: (_found: unknown, done: (result: CommandResult) => void) => {
        if (state === 'confirmedMeanwhile') report.confirmed = 2;
        done(answers[proposed.push(clock.ms / 1000) - 1] ?? accepted);
      },
    },
  } as unknown as NodeCore;
  // The clock has no time at first.
  const repeatDailyCheck = (): boolean => clock.ms > 0 && proposed.push(clock.ms / 1000) > 0;
  const reports = new MonthlyReports(
    core,
    { repeatDailyCheck },
    () => emptyLog,
    () => clock.ms,
  );
  reports.close();
  for (; clock.ms < 600_000; clock.ms += 5_000) {
    reports.poll();
    await nextTurn();
  }
  return { proposed, logged: logged.map(({ severity, code, message }) => `${severity} ${code} ${message}`) };
}

test('a refused confirmation is retried after 15 s and ever longer pauses, and each wait is logged', async (t) => {
  const { proposed, logged } = await reporting([refused, refused, refused]);
  t.deepEqual(proposed, [0, 15, 45, 105]);
  t.regex(logged[0] ?? '', /^info REPORT_WAITS .* s-1 .* REPORT_UNKNOWN; this node tries again in 15 s$/);
  t.regex(logged[2] ?? '', /^warning REPORT_FAILED .* tries again in 60 s$/);
});

test('a confirmation that meets an overloaded log is retried too', async (t) => {
  t.deepEqual((await reporting([{ status: 'overloaded' }])).proposed, [0, 15]);
});

test('a refusal is not logged if another node has done the work', async (t) => {
  t.deepEqual(await reporting([refused], 'confirmedMeanwhile'), { proposed: [0], logged: [] });
});

test('a node whose report lacks a clock’s record from after the month says so, and makes that record once', async (t) => {
  const { proposed, logged } = await reporting([], 'notMade');
  t.deepEqual(proposed, [15]);
  t.regex(logged.join('\n'), /^info REPORT_WAITS the report of s-1 .* after that month$/);
});
