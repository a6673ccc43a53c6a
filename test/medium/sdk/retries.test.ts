/** Tests that the SDK's retry loops end, or slow down, against a node that never recovers. */

import { symlinkSync } from 'node:fs';
import { mock } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import { nodeVerifier } from '#base/crypto.js';
import type { GetReportResponse__Output } from '#platform/wire/gen/taa/v1/GetReportResponse.js';
import { Connections } from '#sdk/connections.js';
import { Directory } from '#sdk/core/directory.js';
import { SdkError } from '#sdk/errors.js';
import type { NodeChannel } from '#sdk/node-channel.js';
import { NodePool } from '#sdk/node-pool.js';
import { checkOptions } from '#sdk/options.js';
import { fetchReport, type ReportsDeps } from '#sdk/reports.js';
import { StoreLock } from '#sdk/store/store-lock.js';
import { directoryFor } from '../../support/directory-for.js';
import { RealCluster, clientOptions } from '../../support/sdk/real-cluster.js';
import { skipPauses } from '../../support/skipped-pauses.js';
import { mockTimers } from '../../support/mock-timers.js';

const cluster = new RealCluster();
const ignore = (): void => undefined;

/** The settings of a client that makes no connection in these tests. */
function settings(t: ExecutionContext) {
  const options = checkOptions(clientOptions(t, cluster, [{ node: 'n1', address: '127.0.0.1:9' }]));
  return { options, directory: new Directory({ ...options, verifier: nodeVerifier, isAddress: () => true }) };
}

/** Virtual time for `setTimeout`, with the longest jitter. */
function virtualSeconds(t: ExecutionContext) {
  mockTimers(t, { apis: ['setTimeout'] });
  mock.method(Math, 'random', () => 1);
  t.teardown(() => mock.reset());
  const clock = {
    now: 0,
    async pass(seconds: number): Promise<void> {
      for (let left = seconds; left > 0; left--) {
        clock.now += 1;
        mock.timers.tick(1_000);
        await nextTurn();
      }
    },
  };
  return clock;
}

const gapsOf = (times: readonly number[]): number[] =>
  times.map((time, index) => time - (times[index - 1] ?? 0));

async function poolWithLostNode(t: ExecutionContext) {
  const { options, directory } = settings(t);
  const clock = virtualSeconds(t);
  const pool = new NodePool(options, directory, ignore);
  t.teardown(() => pool.close());
  const triedAt = new Set<number>();
  const channel = {
    address: directory.addressOf('n1'),
    isConnected: false,
    survey: () => {
      if (clock.now > 0) triedAt.add(clock.now);
      return Promise.resolve(null);
    },
  };
  pool.channelTo = () => channel as unknown as NodeChannel;
  await pool.survey(null);
  return { pool, clock, channel, pauses: () => gapsOf([...triedAt]) };
}

test.serial(
  'a node that stays away is tried after pauses that double up to a minute, until the client closes',
  async (t) => {
    const { pool, clock, pauses } = await poolWithLostNode(t);
    await clock.pass(200);
    pool.close();
    await clock.pass(200);
    t.deepEqual(pauses(), [4, 8, 16, 32, 60, 60]);
  },
);

test.serial(
  'a node that has come back is not tried again, and its next loss begins with the shortest pause',
  async (t) => {
    const { pool, clock, channel, pauses } = await poolWithLostNode(t);
    channel.isConnected = true;
    await clock.pass(100);
    channel.isConnected = false;
    await pool.survey(null);
    await clock.pass(5);
    t.deepEqual(pauses(), [4, 96, 4]);
  },
);

test.serial(
  'surveys go on after pauses that double up to eight minutes, until the client closes',
  async (t) => {
    const { options, directory } = settings(t);
    const clock = virtualSeconds(t);
    const listener = { handle: ignore, notice: ignore, directoryChanged: ignore, rootDistrusted: ignore };
    const connections = new Connections(options, directory, listener);
    const surveyedAt: number[] = [];
    connections.survey = () => Promise.resolve(void surveyedAt.push(clock.now));
    await connections.start();
    await clock.pass(1_600);
    connections.stop();
    await clock.pass(1_000);
    t.deepEqual(gapsOf(surveyedAt), [120, 60, 120, 240, 480, 480]);
  },
);

function reportFrom(
  t: ExecutionContext,
  node: ReturnType<ReportsDeps['nodes']>[number],
  closed: AbortSignal,
) {
  const { store, trust } = settings(t).options;
  const deps = { store, trust, verifier: nodeVerifier, nodes: () => [node], subscriber: () => null, closed };
  return fetchReport(deps, '2026-11', null);
}

const unreachable = (): Promise<never> =>
  Promise.reject(new SdkError('UNREACHABLE', 'n1 is down', { retryable: true }));

test.serial('a report is given up after five attempts with growing pauses', async (t) => {
  mock.method(Math, 'random', () => 0.5);
  t.teardown(() => mock.reset());
  const pauses = skipPauses(t);
  await t.throwsAsync(reportFrom(t, unreachable, new AbortController().signal), { code: 'UNREACHABLE' });
  t.deepEqual(pauses, [1_000, 2_000, 3_000, 4_000]);
});

test.serial('closing the client ends the attempts to get a report', async (t) => {
  const closing = new AbortController();
  const pauses = skipPauses(t, () => closing.abort());
  await t.throwsAsync(reportFrom(t, unreachable, closing.signal), { code: 'CANCELLED' });
  t.is(pauses.length, 1);
});

test.serial('the download of a report ends at a node that sends only empty parts', async (t) => {
  let asked = 0;
  const emptyPart = (): Promise<GetReportResponse__Output> => {
    if (++asked > 100) return unreachable();
    const part = { size: '1000', number: 1, data: new Uint8Array(0), receipt: new Uint8Array(0) };
    return Promise.resolve(part as unknown as GetReportResponse__Output);
  };
  skipPauses(t);
  await t.throwsAsync(reportFrom(t, emptyPart, new AbortController().signal), { code: 'MALFORMED_MESSAGE' });
});

test.serial(
  'a lock file that can be neither created nor read counts as held by another program',
  async (t) => {
    const lock = new StoreLock(directoryFor(t));
    symlinkSync('nowhere', lock.file);
    t.is(await lock.take(), 'another program');
    t.is(await lock.beat(), 'another program');
  },
);

test.serial('a client that has closed asks no node for the time', async (t) => {
  const { pool, channel } = await poolWithLostNode(t);
  const survey = mock.method(channel, 'survey');
  pool.close();
  t.is(await pool.answerOf('n1'), null);
  t.is(survey.mock.callCount(), 0);
});
