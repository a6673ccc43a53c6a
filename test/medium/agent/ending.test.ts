/**
 * Tests that an agent announces an orderly shutdown to its node only when it is stopped on purpose, and not when it fails. Also tests that
 * `taa-agent check` notices when another agent occupies the status port.
 */

import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import { connect, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { mock } from 'node:test';
import test, { type ExecutionContext } from 'ava';
import { Agent, startAgent } from '#agent/agent.js';
import { checkTokens } from '#agent/check.js';
import { readAgentConfig } from '#agent/config.js';
import { readResponse } from '#agent/core/tokens.js';
import { freePorts } from '#lab/ports.js';
import type { SessionHost } from '#rpc/backend.js';
import { AgentProcess, post, writeAgentFiles } from '../../support/agent/setup.js';
import { ANY_SIGNER, granted } from '../../support/agent/snapshots.js';
import { until } from '../../support/cluster/until.js';
import { directoryFor } from '../../support/directory-for.js';
import { RealCluster, pemOf, startCluster } from '../../support/sdk/real-cluster.js';

/** Notes for each session that has ended whether its client announced a shutdown. */
class GoodbyeCluster extends RealCluster {
  readonly goodbyes: boolean[] = [];

  override host(node: string): SessionHost {
    const host = super.host(node);
    return {
      open: (caller, send, end) => {
        const peer = host.open(caller, send, end);
        let shutsDown = false;
        return {
          receive: (message) => {
            if (message.kind === 'timeQuery' && message.shutsDown === true) shutsDown = true;
            peer.receive(message);
          },
          closed: (...reason) => {
            this.goodbyes.push(shutsDown);
            peer.closed(...reason);
          },
        };
      },
    };
  }
}

async function setUp(t: ExecutionContext, settings: object = {}) {
  const { cluster, options } = await startCluster(t, ['n1'], new GoodbyeCluster());
  const directory = directoryFor(t, 'taa-agent-');
  const file = writeAgentFiles(directory, options, { discover: false, ...settings });
  const logged: string[] = [];
  const failures: unknown[] = [];
  const environment = {
    log: ({ code }: { readonly code: string }) => void logged.push(code),
    fatal: (error: unknown) => void failures.push(error),
  };
  const opened = (): Promise<void> => until('the first audit', () => logged.includes('OPEN'));
  const saidGoodbye = async (): Promise<boolean | undefined> => {
    await until('the end of the session', () => cluster.goodbyes.length > 0);
    return cluster.goodbyes.at(-1);
  };
  const config = readAgentConfig(file);
  return { cluster, options, directory, file, config, environment, failures, opened, saidGoodbye };
}

test('an agent that its owner stops says goodbye to its node', async (t) => {
  const { config, environment, opened, saidGoodbye } = await setUp(t);
  const agent = await startAgent(config, environment);
  await opened();
  await agent.stop();
  t.true(await saidGoodbye());
});

test('an agent that fails says no goodbye, even if a signal follows', async (t) => {
  const { config, environment, failures, opened, saidGoodbye } = await setUp(t);
  const agent = await startAgent(config, environment);
  await opened();
  void agent.fail(new Error('a thread has failed'));
  await agent.stop();
  t.is(failures.length, 1, 'the failure is reported before the stop ends the process');
  t.false(await saidGoodbye());
});

test.serial('an agent that gets a lease and then fails to start says no goodbye', async (t) => {
  const { config, environment, opened, saidGoodbye } = await setUp(t);
  const failLate = () => opened().then(() => Promise.reject(new Error('the port is in use')));
  // Only once, so that the agents of later tests start even if this test never ends.
  const replaced = mock.method(Agent.prototype, 'startThreads', failLate, { times: 1 });
  t.teardown(() => replaced.mock.restore());
  await t.throwsAsync(startAgent(config, environment), { message: 'the port is in use' });
  t.false(await saidGoodbye());
});

test('the check of an agent notices that another agent has its status port', async (t) => {
  const status = `127.0.0.1:${(await freePorts(1)).join()}`;
  const { cluster, options, config, environment, opened } = await setUp(t, { status, plainClock: true });
  const agent = await startAgent(config, environment);
  t.teardown(() => agent.stop());
  await opened();
  t.false((await checkTokens(config)).some(({ code }) => code === 'STATUS_PORT'));

  const directory = directoryFor(t, 'taa-agent-');
  const tls = pemOf(cluster.material('client', 'tsa-2'));
  const second = readAgentConfig(
    writeAgentFiles(directory, { ...options, tls }, { status, plainClock: true }),
  );
  const [found, ...others] = await checkTokens(second);
  t.like(found, { level: 'problem', code: 'STATUS_PORT' });
  t.regex(found?.message ?? '', /is \S+tsa-1, and not \S+tsa-2/);
  t.deepEqual(others, []);

  writeFileSync(join(directory, 'tsa.key'), '');
  const withoutName = await checkTokens(second);
  t.like(withoutName[0], { level: 'note', code: 'STATUS_PORT' });
  t.false(withoutName.some(({ level }) => level === 'ok'));
});

/** Lets the name `agent.test` stand for two addresses. On other systems than Linux, loopback has only one. */
const TWO_ADDRESSES = `
const { promises } = require('node:dns');
const { lookup } = promises;
const found = ['127.0.0.1', '127.0.0.2'].map((address) => ({ address, family: 4 }));
promises.lookup = (host, options) => (host === 'agent.test' ? Promise.resolve(found) : lookup(host, options));
`;
const linuxTest = process.platform === 'linux' ? test : test.skip;

const isRefused = (host: string, port: number): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = connect(port, host, () => {
      socket.destroy();
      resolve(false);
    });
    socket.on('error', () => resolve(true));
  });

for (const host of ['127.0.0.1', '127.0.0.2'])
  linuxTest(
    `an orderly stop refuses new clients at both addresses of a name, and finishes a request at ${host}`,
    async (t) => {
      const held: ServerResponse[] = [];
      const tsa = createServer((request, response) => {
        void buffer(request).then((body) => {
          if (body.toString() === 'slow') held.push(response);
          else response.writeHead(401).end();
        });
      });
      await once(tsa.listen(0, '127.0.0.1'), 'listening');
      t.teardown(() => tsa.close().closeAllConnections());
      const [port = 0, statusPort = 0] = await freePorts(2);
      const url = `http://127.0.0.1:${(tsa.address() as AddressInfo).port}/tsa`;
      const gate = { listen: `agent.test:${port}`, tsa: url, timeout: '120s', ...ANY_SIGNER };
      const { directory, file } = await setUp(t, { gate, status: `agent.test:${statusPort}` });
      const preload = join(directory, 'names.cjs');
      writeFileSync(preload, TWO_ADDRESSES);
      const agent = new AgentProcess(file, { env: { NODE_OPTIONS: `--require ${JSON.stringify(preload)}` } });
      t.teardown(() => agent.kill());
      await agent.logged('STARTED');
      t.deepEqual(
        agent.events.filter(({ code }) => code === 'LISTENING').map(({ message }) => message),
        [
          `gate.listen: agent.test:${port} is open at 127.0.0.1:${port} and 127.0.0.2:${port}`,
          `status: agent.test:${statusPort} is open at 127.0.0.1:${statusPort} and 127.0.0.2:${statusPort}`,
        ],
      );
      await until(
        'an open gate',
        async () => (await post(`http://${host}:${port}/`, Buffer.from('?'))).length === 0,
      );

      const underWay = post(`http://${host}:${port}/`, Buffer.from('slow'));
      await until('the request at the TSA', () => held.length === 1);
      agent.child.kill('SIGTERM');
      for (const each of ['127.0.0.1', '127.0.0.2']) await until('a refusal', () => isRefused(each, port));
      const status = await (await fetch(`http://${host}:${statusPort}/status`)).text();
      t.regex(status, /"health":"AGENT_STOPPED"/, 'a load balancer learns of the stop before it has ended');
      held[0]?.end(granted(new Date().toISOString().replace(/[-:T]|\.\d+/g, '')));
      t.is(readResponse(await underWay).kind, 'token');
      t.is(await agent.exited, 0);
    },
  );
