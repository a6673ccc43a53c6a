/**
 * Tests that a running agent passes events, such as a stop order, between its threads, its outputs (the ways in which it stops a TSA), its
 * files and the nodes.
 */

import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { mock } from 'node:test';
import { Worker } from 'node:worker_threads';
import test, { type ExecutionContext } from 'ava';
import { Agent, type AgentEnvironment } from '#agent/agent.js';
import { readAgentConfig } from '#agent/config.js';
import { NOT_RECORDED, TIME_NOT_AVAILABLE, readResponse } from '#agent/core/tokens.js';
import { SharedState } from '#agent/shared-state.js';
import type { ToThread } from '#agent/threads.js';
import { DAY_MS, HOUR, NS_PER_MS, NS_PER_S, durNs, taiNs } from '#base/time/types.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { freePorts } from '#lab/ports.js';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { HostClock } from '#sdk/index.js';
import { TokenJournal } from '#sdk/store/token-journal.js';
import { post, writeAgentFiles } from '../../support/agent/setup.js';
import { until } from '../../support/cluster/until.js';
import { directoryFor } from '../../support/directory-for.js';
import { firstReport, laterAudit } from '../../support/sdk/connected-tsa.js';
import { startCluster } from '../../support/sdk/real-cluster.js';
import { skipPauses } from '../../support/skipped-pauses.js';

const unit = createUnit('TSU');
const units = [unit.certificate];
const RECORDING_UNIT = { registered: units, tokenLog: { rate: 100, burst: 100, units } };
const query = encodeTimeStampRequest({ digest: new Uint8Array(32), nonce: 1n, wantsCertificate: true });

/** A TSA that also answers probes. @returns its URL */
async function startTsa(t: ExecutionContext, offsetMs = 0): Promise<string> {
  const tsa = createServer((request, response) => {
    void buffer(request).then((body) =>
      response.end(answerTimeStampRequest(body, unit, BigInt(Date.now() + offsetMs) * NS_PER_MS)),
    );
  });
  await once(tsa.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => tsa.close().closeAllConnections());
  return `http://127.0.0.1:${(tsa.address() as AddressInfo).port}/tsa`;
}

const freeAddress = async (): Promise<string> => `127.0.0.1:${(await freePorts(1)).join()}`;

/** The files of an agent and its node. A test can change both before it starts the agent. */
async function prepare(t: ExecutionContext, settings: object = {}) {
  const { cluster, options } = await startCluster(t, ['n1']);
  // A busy machine must not end the permission between two lines of a test.
  cluster.policy = { ...cluster.policy, lease: durNs(HOUR) };
  const directory = directoryFor(t, 'taa-agent-');
  const config = readAgentConfig(writeAgentFiles(directory, options, { discover: false, ...settings }));
  const codes: string[] = [];
  const mainThread = (change: Partial<AgentEnvironment> = {}): Agent => {
    const agent = new Agent(config, {
      log: ({ code }) => void codes.push(code),
      fatal: (error) => t.fail(String(error)),
      ...change,
    });
    t.teardown(() => agent.stop());
    return agent;
  };
  const logged = (code: string): Promise<void> => until(code, () => codes.includes(code));
  const read = (file: string) =>
    JSON.parse(readFileSync(join(directory, file), 'utf8')) as Record<string, unknown>;
  return { cluster, directory, mainThread, logged, read };
}

/** Notes each message to a thread, with the snapshot that the thread could read at that moment. It serves one test at a time. */
function watchThreads(t: ExecutionContext) {
  const publish = mock.method(SharedState.prototype, 'publish');
  const observe = () => (publish.mock.calls.at(-1)?.this as SharedState).observe().snapshot;
  const messages: { thread: Worker; message: ToThread; snapshot: ReturnType<typeof observe> }[] = [];
  const send = Reflect.get(Worker.prototype, 'postMessage');
  const postMessage = mock.method(
    Worker.prototype,
    'postMessage',
    function (this: Worker, message: ToThread) {
      messages.push({ thread: this, message, snapshot: observe() });
      send.call(this, message);
    },
  );
  t.teardown(() => {
    publish.mock.restore();
    postMessage.mock.restore();
  });
  return messages;
}

test.serial(
  'the gate learns of a recording unit only once the snapshot demands the record of its tokens',
  async (t) => {
    const gate = { listen: await freeAddress(), tsa: await startTsa(t) };
    const { cluster, mainThread, logged } = await prepare(t, { gate });
    const messages = watchThreads(t);
    await mainThread().startThreads();
    await logged('OPEN');
    cluster.tellDeviceState(RECORDING_UNIT);
    const told = () => messages.find(({ message }) => typeof message === 'object' && 'units' in message);
    await until('the units', () => told() !== undefined);
    t.like(told()?.snapshot.tokens?.recording, { isActive: true });
  },
);

test.serial(
  'an agent tells its node that the TSA behind its gate is down, and says nothing of that as it ends',
  async (t) => {
    const gate = { listen: await freeAddress(), tsa: `http://${await freeAddress()}/tsa` };
    const { cluster, mainThread } = await prepare(t, { gate });
    const agent = mainThread();
    await agent.startThreads();
    const closure = () => cluster.heardOf('timeQuery').at(-1)?.closure;
    await until('the closure', () => closure() === 'TSA_DOWN');
    await agent.stop();
    t.is(closure(), undefined);
    t.throws(() => agent.client.reportClosure('the TSA is down'), { code: 'OPTIONS_INVALID' });
  },
);

test.serial('both threads are told of a stop order at once, even if its reason is very long', async (t) => {
  const { cluster, mainThread, logged } = await prepare(t, { probe: { tsa: await startTsa(t) } });
  const messages = watchThreads(t);
  const agent = mainThread();
  await agent.startThreads();
  await logged('OPEN');
  // This listener runs right after the agent's own, so no tick can publish in between.
  const told = new Promise<Worker[]>((resolve) =>
    agent.client.on('state', ({ interlock }) => {
      if (interlock.open || interlock.code !== 'STOPPED') return;
      const ofStop = messages.filter(({ message, snapshot: { sdk } }) => {
        return message === 'changed' && !sdk.interlock.open && sdk.interlock.code === 'STOPPED';
      });
      resolve(ofStop.map(({ thread }) => thread));
    }),
  );
  cluster.order('時'.repeat(10_000));
  t.is(new Set(await told).size, 2);
});

test('a gate gets the units that a node has named before its thread has started', async (t) => {
  const gate = { listen: await freeAddress(), tsa: await startTsa(t) };
  const { cluster, mainThread, logged } = await prepare(t, { gate });
  const agent = mainThread();
  await logged('OPEN');
  cluster.tellDeviceState({ registered: units });
  await until('the units', () => agent.client.deviceState() !== null);
  await agent.startThreads();
  await t.notThrowsAsync(
    until('a token', async () => readResponse(await post(`http://${gate.listen}/`, query)).kind === 'token'),
  );
});

test('a probe with a wrong time closes the gate, is reported to the TAA, and is kept for the next run', async (t) => {
  const gate = { listen: await freeAddress(), tsa: await startTsa(t, 600_000) };
  const { cluster, mainThread, logged, read } = await prepare(t, { gate });
  const agent = mainThread();
  await agent.startThreads();
  await logged('TSA_CLOCK_WRONG');
  t.deepEqual(await post(`http://${gate.listen}/`, query), Buffer.from(TIME_NOT_AVAILABLE));
  cluster.tellDeviceState({ registered: units });
  const { report } = await firstReport(cluster, 'tokenFault');
  t.true(report.report === 'tokenFault' && report.offset > 0n);
  await agent.stop();
  t.like(read('tokens.json'), { probing: { isClosed: true }, findings: null });
});

test('an agent without a gate reports to the TAA that the audited clock was stepped', async (t) => {
  const { cluster, mainThread, logged } = await prepare(t, { statusFile: 'status.json' });
  const host = new HostClock();
  let step = 0n;
  mainThread({ clock: { timescale: 'utc', now: () => taiNs(host.now() + step) } });
  await logged('OPEN');
  cluster.tellDeviceState();
  step = -600n * NS_PER_S;
  const { report } = await firstReport(cluster, 'tokenFault');
  t.true(report.report === 'tokenFault' && report.offset < 0n);
});

test.serial(
  'a gate whose journal hangs lets no token out, and is unhealthy until the write ends',
  async (t) => {
    const gate = { listen: await freeAddress(), tsa: await startTsa(t), timeout: '1s' };
    const status = await freeAddress();
    const { cluster, mainThread, logged } = await prepare(t, { gate, status });
    const hasHealth = (code: string): Promise<void> =>
      until(code, async () =>
        (await (await fetch(`http://${status}/status`)).text()).includes(`"health":"${code}"`),
      );
    const agent = mainThread();
    await agent.startThreads();
    await logged('OPEN');
    cluster.tellDeviceState(RECORDING_UNIT);
    await until('the quota', () => agent.client.tokenLog().isActive);

    let endHang = (): void => undefined;
    const hang = new Promise<void>((resolve) => (endHang = resolve));
    const append = Reflect.get(TokenJournal.prototype, 'append');
    const hung = mock.method(
      TokenJournal.prototype,
      'append',
      function (this: TokenJournal, ...write: Parameters<typeof append>) {
        return hang.then(() => append.apply(this, write));
      },
    );
    t.teardown(() => {
      endHang();
      hung.mock.restore();
    });
    await until('a refusal', async () => {
      const response = await post(`http://${gate.listen}/`, query);
      t.not(readResponse(response).kind, 'token');
      return response.equals(NOT_RECORDED);
    });
    await hasHealth('TOKEN_NOT_STORED');
    endHang();
    await hasHealth('OPEN');
    // The stop need not wait for the record of the withheld token.
    skipPauses(t);
    await agent.stop();
  },
);

test.serial('if the thread of the outputs fails, the agent closes them and ends as a failure', async (t) => {
  const { cluster, mainThread, read } = await prepare(t, { statusFile: 'status.json' });
  const messages = watchThreads(t);
  const codesAtFatal: unknown[] = [];
  const agent = mainThread({ fatal: () => void codesAtFatal.push(read('status.json')['code']) });
  // The first audit passes only once the thread runs, so that the test finds the thread by the message about that audit.
  cluster.auditsUpTo = 0;
  await agent.startThreads();
  cluster.auditsUpTo = Infinity;
  await until('the open output', () => read('status.json')['code'] === 'OPEN');
  // No thread expects this message, so it throws as it would for a bug.
  messages[0]?.thread.postMessage(null);
  await until('the end', () => codesAtFatal.length > 0);
  t.deepEqual(codesAtFatal, ['AGENT_STOPPED']);
});

test('an agent that waits for the store leaves the state of the running agent alone', async (t) => {
  const { directory, mainThread, logged, read } = await prepare(t);
  mainThread();
  await logged('OPEN');
  await until('the findings', () => existsSync(join(directory, 'tokens.json')));
  const standby = mainThread();
  await logged('STORE_IN_USE');
  await standby.stop();
  t.not(read('tokens.json')['findings'], null, 'null says that the agent has ended in order');
});

test('after its first audit, the agent asks for a report that the last run did not get', async (t) => {
  const { directory, mainThread } = await prepare(t);
  mkdirSync(join(directory, 'pending-reports'));
  writeFileSync(join(directory, 'pending-reports', '2026-11-2'), '');
  const { client } = mainThread();
  const report = mock.method(client, 'report', () => Promise.reject(new Error('no node has it')));
  await until('the request', () => report.mock.callCount() > 0);
  t.deepEqual(report.mock.calls[0]?.arguments, ['2026-11', 2]);
});

/** Makes the folder for the receipts of the month that was so many days ago. */
function receiptsOf(directory: string, daysAgo: number): string {
  const date = new Date(Date.now() - daysAgo * DAY_MS).toISOString();
  const folder = join(directory, 'store', 'certificates', 'd-1', date.slice(0, 4), date.slice(5, 7));
  mkdirSync(folder, { recursive: true });
  return folder;
}

test.serial(
  'a host whose date is years ahead deletes no receipts before keepReceipts has passed',
  async (t) => {
    const { directory, mainThread, logged } = await prepare(t, {
      keepReceipts: '400d',
      clock: 'distributed',
      ntp: await freeAddress(),
    });
    const folders = [receiptsOf(directory, 500), receiptsOf(directory, 300)];
    const realNow = Date.now;
    const now = mock.method(Date, 'now', () => realNow() + 1_000 * DAY_MS);
    t.teardown(() => now.mock.restore());
    mainThread();
    await logged('RECEIPTS_PRUNED');
    t.deepEqual(folders.map(existsSync), [false, true]);
  },
);

test('without keepReceipts the agent deletes no receipts', async (t) => {
  const { cluster, directory, mainThread, logged } = await prepare(t);
  const folder = receiptsOf(directory, 5_000);
  mainThread();
  await logged('OPEN');
  await laterAudit(cluster);
  t.true(existsSync(folder));
});
