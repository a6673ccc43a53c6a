/**
 * Tests that a TSA whose network is dead or slow keeps or soon regains its lease, as the operator's guide says. Agents and nodes are real,
 * with the supplied policy. Each scenario waits for up to four minutes, so all run at once. test/medium/sdk/core/network-faults.test.ts
 * varies the instant at which each fault begins.
 */

import { existsSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import test from 'ava';
import { LabCluster } from '#lab/lab-cluster.js';
import { freePorts } from '#lab/ports.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { AgentProcess, writeAgentFiles } from '../../support/agent/setup.js';
import { commandLine } from '../../support/cluster/command-line.js';
import { until } from '../../support/cluster/until.js';
import { directoryFor } from '../../support/directory-for.js';
import { proxiedEndpoints, type TsaNetwork } from '../../support/sdk/tsa-network.js';

/** What is left of the lease shortly before the next audit. No fault begins at a worse time. */
const LEASE_LEFT_MS = 122_000;
/** In each direction. */
const SLOW_MS = 100;

class Tsa {
  readonly network: TsaNetwork;
  readonly #agent: AgentProcess;
  readonly #status: string;
  readonly #inbox: string;

  private constructor(network: TsaNetwork, agent: AgentProcess, status: string, inbox: string) {
    this.network = network;
    this.#agent = agent;
    this.#status = status;
    this.#inbox = inbox;
  }

  static async start(cluster: LabCluster, directory: string, name: string): Promise<Tsa> {
    const { pem: tls } = await cluster.register(name);
    const unit = join(directory, `${name}-unit.der`);
    writeFileSync(unit, createUnit(name).certificate);
    await commandLine(cluster)('client', 'add-unit', name, unit);
    const network = await proxiedEndpoints(cluster.clientEndpoints());
    const status = `127.0.0.1:${(await freePorts(1)).join()}`;
    const { endpoints } = network;
    const config = writeAgentFiles(
      join(directory, name),
      { trust: cluster.files.genesis, tls, endpoints },
      { status, discover: false },
    );
    return new Tsa(network, new AgentProcess(config), status, join(directory, name, 'inbox'));
  }

  async untilWorstStart(): Promise<void> {
    await this.#agent.logged('OPEN');
    await until('a young lease', async () => (await this.#leaseLeftMs()) > LEASE_LEFT_MS + 5_000);
    await sleep((await this.#leaseLeftMs()) - LEASE_LEFT_MS);
  }

  async #leaseLeftMs(): Promise<number> {
    const metrics = await (await fetch(`http://${this.#status}/metrics`)).text();
    return 1000 * Number(/^taa_agent_lease_left_seconds (.*)$/m.exec(metrics)?.[1]);
  }

  async state(): Promise<{ readonly open: boolean; readonly node: string | null }> {
    return (await (await fetch(`http://${this.#status}/status`)).json()) as { open: boolean; node: string };
  }

  /** @returns the seconds until the agent is open */
  async reopens(): Promise<number> {
    const begun = performance.now();
    await until('the opening', async () => (await this.state()).open);
    return Math.round((performance.now() - begun) / 1000);
  }

  /** What the agent has logged. */
  get codes(): readonly string[] {
    return this.#agent.events.map(({ code }) => code);
  }

  get hasLostLease(): boolean {
    return this.codes.includes('LEASE_EXPIRED');
  }

  /** The notices about inconclusive audits and missing evidence. */
  get notices(): readonly string[] {
    return (existsSync(this.#inbox) ? readdirSync(this.#inbox) : [])
      .map((name) => readFileSync(join(this.#inbox, name), 'utf8'))
      .filter((text) => text.includes('"evidenceMissing"'));
  }

  async stop(): Promise<void> {
    await this.#agent.kill();
    await this.network.close();
  }
}

async function deadFor({ network }: Tsa, lengthMs: number): Promise<void> {
  for (const path of network.paths.values()) path.cut();
  await sleep(lengthMs);
  for (const path of network.paths.values()) path.forget();
}

async function slowDuring({ network }: Tsa, wait: () => Promise<unknown>): Promise<void> {
  for (const path of network.paths.values()) path.delay(SLOW_MS);
  await wait();
  for (const path of network.paths.values()) path.delay(0);
}

test('agents keep their lease through a dead or slow network, or get a new one soon after it', async (t) => {
  t.timeout(900_000);
  const directory = directoryFor(t, 'taa-network-faults-');
  const cluster = await LabCluster.start({
    directory: join(directory, 'cluster'),
    sites: ['tokyo', 'osaka', 'fukuoka'],
    // The defaults are the values of the supplied policy.
    policy: new Map(),
  });
  t.teardown(() => cluster.close());

  const staysOpen = (fault: (tsa: Tsa) => Promise<void>) => async (tsa: Tsa, name: string) => {
    await Promise.all([fault(tsa), sleep(LEASE_LEFT_MS + 5_000)]);
    t.deepEqual([(await tsa.state()).open, tsa.hasLostLease, tsa.notices], [true, false, []], name);
  };
  const reopens = (fault: (tsa: Tsa) => Promise<void>) => async (tsa: Tsa, name: string) => {
    await fault(tsa);
    t.true(tsa.hasLostLease, name);
    const seconds = await tsa.reopens();
    t.log(`${name}: open after ${seconds} s`);
    t.true(seconds <= 45, name);
  };
  const scenes = {
    'dead-90s': staysOpen((tsa) => deadFor(tsa, 90_000)),
    'slow-110s': staysOpen((tsa) => slowDuring(tsa, () => sleep(110_000))),
    'one-slow-path': staysOpen(async (tsa) => {
      const { node } = await tsa.state();
      tsa.network.paths.get(node ?? '')?.delay(SLOW_MS);
      await until('the move', async () => ![node, null].includes((await tsa.state()).node));
    }),
    'dead-150s': reopens((tsa) => deadFor(tsa, 150_000)),
    'slow-for-long': reopens(async (tsa) => {
      // The third inconclusive audit ends after the lease, and the cluster looks for notices once a minute.
      await slowDuring(tsa, () => until('the notice', () => tsa.notices.length > 0, 360_000));
      t.regex(tsa.notices.join(), /判定不能|inconclusive/);
      t.notRegex(tsa.notices.join(), /Yes|はい/);
    }),
  };

  const play = async (name: string, scene: (tsa: Tsa, name: string) => Promise<void>): Promise<void> => {
    const tsa = await Tsa.start(cluster, directory, name);
    t.teardown(() => tsa.stop());
    try {
      await tsa.untilWorstStart();
      await scene(tsa, name);
    } finally {
      t.log(`${name}: ${tsa.codes.join(' ')}`);
    }
  };
  // A scene that fails must not take the cluster away from the others.
  const played = await Promise.allSettled(Object.entries(scenes).map(([name, scene]) => play(name, scene)));
  t.deepEqual(
    played.filter(({ status }) => status === 'rejected'),
    [],
  );
});
