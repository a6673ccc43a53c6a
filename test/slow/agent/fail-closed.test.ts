/**
 * Tests that an agent process stops its TSA by every configured means (output), in each situation that requires a stop. The test stands in
 * for systemd: it listens on the notification socket, and acts as deploy/agent/taa-agent.service prescribes. The test logs how long each
 * stop takes, but sets no limit.
 */

import { execFile, spawn } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import test, { type ExecutionContext } from 'ava';
import { readResponse } from '#agent/core/tokens.js';
import { freePorts } from '#lab/ports.js';
import type { SessionHost } from '#rpc/backend.js';
import type { LeapState } from '#base/time/types.js';
import {
  AgentProcess,
  agentEnvironment,
  agentProgram,
  post,
  writeAgentFiles,
} from '../../support/agent/setup.js';
import { SignServerStandIn } from '../../support/agent/sign-server.js';
import { ANY_SIGNER, startScriptedTsa } from '../../support/agent/snapshots.js';
import { until } from '../../support/cluster/until.js';
import { directoryFor } from '../../support/directory-for.js';
import { RealCluster, startCluster } from '../../support/sdk/real-cluster.js';

class LeapingCluster extends RealCluster {
  leap: LeapState = 'none';

  override host(node: string): SessionHost {
    const host = super.host(node);
    return {
      open: (caller, send, ...rest) =>
        host.open(
          caller,
          (message) => send(message.kind === 'time' ? { ...message, leap: this.leap } : message),
          ...rest,
        ),
    };
  }
}

const LISTENER = String.raw`use Socket; $| = 1; socket(S, AF_UNIX, SOCK_DGRAM, 0); bind(S, pack_sockaddr_un($ARGV[0])) or die;
  print $line while defined recv(S, $line, 999, 0);`;

/** @returns the messages that arrive at a Unix datagram socket */
async function listenAsSystemd(t: ExecutionContext, socket: string): Promise<readonly string[]> {
  const listener = spawn('perl', ['-e', LISTENER, socket], { stdio: ['ignore', 'pipe', 'inherit'] });
  const messages: string[] = [];
  t.teardown(() => listener.kill());
  createInterface(listener.stdout).on('line', (line) => messages.push(line));
  await until('the socket', () => existsSync(socket));
  return messages;
}

async function isNtpSynchronised(port: number): Promise<boolean> {
  const socket = createSocket('udp4');
  try {
    socket.send(Buffer.alloc(48).fill(0x23, 0, 1).fill(1, 40), port, '127.0.0.1');
    const [response] = (await once(socket, 'message', { signal: AbortSignal.timeout(5_000) })) as [Buffer];
    return response.readUInt8(0) >> 6 !== 3;
  } finally {
    socket.close();
  }
}

async function setUp(t: ExecutionContext) {
  const { cluster, options, servers } = await startCluster(t, ['n1'], new LeapingCluster());
  const tsa = await startScriptedTsa(t);
  const signServer = await SignServerStandIn.start(t);
  const [gate = 0, status = 0, ntp = 0] = await freePorts(3);
  const directory = directoryFor(t, 'taa-agent-');
  const running = join(directory, 'running');
  const hang = join(directory, 'hang');
  const socket = join(directory, 'notify');
  const config = writeAgentFiles(directory, options, {
    gate: { listen: `127.0.0.1:${gate}`, tsa, ...ANY_SIGNER },
    signServer: signServer.config,
    status: `127.0.0.1:${status}`,
    ntp: `127.0.0.1:${ntp}`,
    statusFile: 'status.json',
    onClose: ['rm', '-f', running],
    onOpen: ['touch', running],
  });
  const notified = await listenAsSystemd(t, socket);
  const preload = pathToFileURL(join(import.meta.dirname, '../../support/agent/hang-main-thread.js')).href;
  const agent = new AgentProcess(config, {
    env: { NOTIFY_SOCKET: socket, TAA_TEST_HANG: hang, NODE_OPTIONS: `--import=${preload}` },
  });
  t.teardown(() => agent.kill());
  const file = () =>
    JSON.parse(readFileSync(join(directory, 'status.json'), 'utf8')) as { code: string; expiresMs: number };
  /** Whether each output that needs no answer of the agent lets the TSA issue. */
  const passive = () => ({
    signServer: signServer.issues,
    file: file().expiresMs > Date.now(),
    command: existsSync(running),
  });
  const outputs = async () => ({
    gate: readResponse(await post(`http://127.0.0.1:${gate}/`, Buffer.from('a request'))).kind === 'token',
    healthz: (await fetch(`http://127.0.0.1:${status}/healthz`)).ok,
    auth: (await fetch(`http://127.0.0.1:${status}/auth`)).ok,
    ...passive(),
  });
  const untilAll = async (isOpen: boolean): Promise<void> => {
    const begun = performance.now();
    await until(`every output to be ${isOpen ? 'open' : 'closed'}`, async () =>
      Object.values(await outputs()).every((one) => one === isOpen),
    );
    if (!isOpen) t.log(`closed after ${Math.round(performance.now() - begun)} ms`);
  };
  const execStopPost = () =>
    promisify(execFile)(
      process.execPath,
      [agentProgram, 'close', '--config', config, '--directory', directory],
      {
        env: agentEnvironment,
      },
    );
  await agent.logged('OPEN');
  await untilAll(true);
  return {
    cluster,
    servers,
    agent,
    config,
    signServer,
    notified,
    hang,
    ntp,
    file,
    passive,
    outputs,
    untilAll,
    execStopPost,
  };
}

const ALL_CLOSED = { signServer: false, file: false, command: false };

test('a stop order and a leap second in doubt close every output, as SIGTERM does; only the doubt silences NTP', async (t) => {
  const { cluster, agent, signServer, ntp, file, passive, untilAll } = await setUp(t);
  cluster.order('suspect');
  await untilAll(false);
  // The earlier status may have expired before this one arrives.
  await until('the refusal', () => signServer.entries.get('TIMESOURCE0_INSYNC')?.value === 'false');
  await until('NTP', () => isNtpSynchronised(ntp));
  cluster.release();
  await untilAll(true);
  cluster.leap = 'doubtful';
  await untilAll(false);
  await until('the code', () => file().code === 'LEAP_SECOND_IN_DOUBT');
  t.false(await isNtpSynchronised(ntp));
  cluster.leap = 'none';
  await untilAll(true);
  agent.child.kill('SIGTERM');
  t.is(await agent.exited, 0);
  t.deepEqual(passive(), ALL_CLOSED);
});

test('a hung main thread closes all outputs and starves the watchdog, and an exception ends the agent with 70', async (t) => {
  const { agent, notified, hang, ntp, file, passive, untilAll } = await setUp(t);
  await until('the watchdog', () => notified.includes('WATCHDOG=1'));
  t.is(notified[0], 'READY=1');
  writeFileSync(hang, '');
  agent.child.kill('SIGUSR2');
  await untilAll(false);
  await until('the code', () => file().code === 'AGENT_STALLED');
  t.false(await isNtpSynchronised(ntp));
  await until('silence', async () => {
    const before = notified.length;
    await sleep(1_200);
    return notified.length === before;
  });
  rmSync(hang);
  await untilAll(true);
  await agent.logged('AGENT_STALLED');
  agent.child.kill('SIGUSR2');
  t.is(await agent.exited, 70);
  t.deepEqual(passive(), ALL_CLOSED);
});

for (const signal of ['SIGSTOP', 'SIGKILL'] as const)
  test(`after ${signal}, the agent’s published permission expires by itself, and ExecStopPost stops the TSA`, async (t) => {
    const { agent, config, signServer, passive, outputs, file, execStopPost } = await setUp(t);
    // Somebody is editing the configuration at that moment.
    if (signal === 'SIGKILL') writeFileSync(config, 'onClose: [');
    agent.child.kill(signal);
    // On a busy machine, the threads run on until one of them has taken the signal.
    if (signal === 'SIGKILL') await agent.exited;
    else
      await until('the stop', () =>
        /^State:\s+T/m.test(readFileSync(`/proc/${agent.child.pid}/status`, 'utf8')),
      );
    const asked = outputs().then(
      () => 'answered',
      () => 'no answer',
    );
    // WatchdogSec, and a margin.
    await sleep(2_200);
    t.like(passive(), { signServer: false, file: false });
    await agent.kill();
    t.is(await asked, 'no answer');
    if (signal === 'SIGKILL') await t.throwsAsync(execStopPost(), { message: /not YAML/ });
    else await execStopPost();
    t.deepEqual(passive(), ALL_CLOSED);
    t.deepEqual(
      [file().code, signServer.entries.get('TIMESOURCE0_INSYNC')?.value],
      ['AGENT_STOPPED', 'false'],
    );
  });

test('without a node the lease closes everything, and NTP ends in holdover', async (t) => {
  const { servers, ntp, file, untilAll } = await setUp(t);
  await servers.get('n1')?.close(50);
  await until('the code', () => file().code === 'LEASE_EXPIRED');
  await untilAll(false);
  // A stall of the agent silences NTP too, but under another code.
  await t.notThrowsAsync(
    until('holdover', async () => !(await isNtpSynchronised(ntp)) && file().code === 'LEASE_EXPIRED'),
  );
});
