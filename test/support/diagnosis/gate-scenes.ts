/**
 * Compares the output of `taactl status` and `taactl doctor` with the interlocks of two real TSAs, through faults of a real cluster. Once
 * faults and interlocks have not changed for AGREE_AFTER_MS, the printed number of TSAs that may issue must equal the number of open
 * interlocks, and the output must report an outage exactly if both interlocks forbid issuing.
 */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { LabCluster, LAB_SITES } from '#lab/lab-cluster.js';
import { LinkProxy } from '#lab/link-proxy.js';
import type { TsaClient } from '#sdk/index.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { commandLine } from '../cluster/command-line.js';
import { handLeadershipTo } from '../cluster/one-node.js';
import { TIMEOUT_MS, until } from '../cluster/until.js';

const [TOKYO, OSAKA, FUKUOKA] = LAB_SITES;

/** A certificate that was on its way when a link broke counts for one lease of 12 s. A node needs 10 s to find checkpoints overdue. */
const AGREE_AFTER_MS = 15_000;
/** On a busy machine, a node that runs may answer too late. Such an output is not judged, and the next one is. */
const LATE_ANSWER = /DEADLINE_EXCEEDED|does not answer from here|is down or cut off/;
/** How many outputs are judged in each state of a scene. */
const LOOKS = 3;
const LOOK_EVERY_MS = 1_500;
const policy = new Map([
  [
    'audit',
    new Map([
      ['interval', 2e9],
      ['lease', 12e9],
    ]),
  ],
]);

interface Tsa {
  readonly client: TsaClient;
  readonly links: readonly LinkProxy[];
}

class Stage {
  readonly faults: string[] = [];
  readonly tsas: Tsa[] = [];
  readonly cluster: LabCluster;
  readonly stallFile: string;
  /** Which interlocks are open, and since when. */
  #gates = { open: [] as readonly boolean[], since: 0 };
  readonly #watch = setInterval(() => this.#readGates(), 50);

  constructor(cluster: LabCluster, stallFile: string) {
    this.cluster = cluster;
    this.stallFile = stallFile;
  }

  /** Without discovery, so that the TSA never learns the addresses behind its links. */
  async addTsa(name: string): Promise<void> {
    const { cluster } = this;
    const links = await Promise.all(
      LAB_SITES.map((node) => LinkProxy.start(() => cluster.ports.get(node)?.clients ?? null)),
    );
    const endpoints = LAB_SITES.map((node, i) => ({ node, address: `127.0.0.1:${links[i]?.port}` }));
    const client = cluster.connectTsa(await cluster.register(name), { endpoints, discover: false });
    client.on('error', () => undefined);
    this.tsas.push({ client, links });
    // A missing unit would be the first thing that doctor says about the TSA.
    const unit = join(dirname(this.stallFile), `${name}.der`);
    writeFileSync(unit, createUnit(name).certificate);
    const added = await commandLine(cluster)('client', 'add-unit', name, unit);
    if (added.code !== 0) throw new Error(added.err);
  }

  /** Judges the outputs until it has judged LOOKS of them while so many interlocks were open. */
  async watch(situation: string, expected: number): Promise<void> {
    const taactl = commandLine(this.cluster);
    const begun = performance.now();
    for (let looks = 0; looks < LOOKS && this.faults.length === 0; await delay(LOOK_EVERY_MS)) {
      if (performance.now() > begun + TIMEOUT_MS)
        throw new Error(`${situation}: ${expected} interlocks did not stay open`);
      const gates = this.#gates;
      if (performance.now() - Math.max(begun, gates.since) < AGREE_AFTER_MS) continue;
      const status = await taactl('status');
      const doctor = await taactl('doctor');
      if (gates !== this.#gates || LATE_ANSWER.test(status.out + doctor.out + status.err + doctor.err))
        continue;
      const open = gates.open.filter(Boolean).length;
      const found = [
        ...[status, doctor].flatMap(({ out }) => [
          !out.includes(` ${open} of 2 may issue`) && 'the count is wrong',
          out.startsWith('The service runs') !== open > 0 && 'the verdict is wrong',
        ]),
        open === 0 && (doctor.code !== 1 || /^tsas +ok/m.test(doctor.out)) && 'doctor finds no problem',
      ].filter((fault) => fault !== false);
      this.faults.push(
        ...found.map((fault) => `${situation}, ${open} open: ${fault}\n${status.out}\n${doctor.out}`),
      );
      if (open === expected) looks += 1;
    }
  }

  async close(): Promise<void> {
    clearInterval(this.#watch);
    this.cluster.killAll();
    for (const { client, links } of this.tsas) {
      await Promise.all(links.map((link) => link.close()));
      await client.close();
    }
    await this.cluster.close();
  }

  #readGates(): void {
    const open = this.tsas.map(({ client }) => client.state().interlock.open);
    if (open.join() !== this.#gates.open.join()) this.#gates = { open, since: performance.now() };
  }
}

const scenes = {
  async cutOffInTurn(stage: Stage): Promise<void> {
    for (const [i, { links }] of stage.tsas.entries()) {
      for (const link of links) link.cut();
      await stage.watch('the TSAs lose their way to the nodes in turn', 1 - i);
    }
    for (const link of stage.tsas.flatMap(({ links }) => links)) link.heal();
    await stage.watch('the TSAs are back', 2);
  },
  async slowUplinks(stage: Stage): Promise<void> {
    const links = stage.tsas.flatMap((tsa) => tsa.links);
    for (const link of links) link.delay(100);
    await stage.watch('the audits of both TSAs are too slow to pass', 0);
    const taactl = commandLine(stage.cluster);
    await until('doctor names the slow audits beside the loss of service', async () =>
      /SERVICE_LOST[^]*Audits decided nothing: a, b/.test((await taactl('doctor')).out),
    );
    for (const link of links) link.delay(0);
    await stage.watch('the uplinks are fast again', 2);
  },
  async stalledCosigning(stage: Stage): Promise<void> {
    await handLeadershipTo(stage.cluster, FUKUOKA);
    writeFileSync(stage.stallFile, '');
    await stage.cluster.process(OSAKA).kill();
    await stage.watch('one node is dead, and another cannot cosign', 0);
    rmSync(stage.stallFile);
    await stage.watch('two nodes cosign again', 2);
  },
  async lostMajority(stage: Stage): Promise<void> {
    for (const node of [TOKYO, OSAKA])
      if (stage.cluster.isRunning(node)) await stage.cluster.process(node).kill();
    await stage.watch('two nodes are dead', 0);
  },
};
export type SceneName = keyof typeof scenes;

/** Plays the scenes on one cluster, up to the first difference. @returns the differences */
export async function playGateScenes(names: readonly SceneName[]): Promise<readonly string[]> {
  const directory = mkdtempSync(join(tmpdir(), 'taa-gates-'));
  const stallFile = join(directory, 'stall');
  const stalling = {
    NODE_OPTIONS: `--import ${new URL('stalled-witness.js', import.meta.url).href}`,
    TAA_TEST_STALL_FILE: stallFile,
  };
  const cluster = await LabCluster.prepare({
    directory,
    policy,
    nodeEnvironment: (node) => (node === TOKYO ? stalling : {}),
  });
  const stage = new Stage(cluster, stallFile);
  try {
    await Promise.all(LAB_SITES.map((node) => cluster.startNode(node)));
    for (const name of ['a', 'b']) await stage.addTsa(name);
    await Promise.all(stage.tsas.map(({ client }) => client.permitted(TIMEOUT_MS)));
    for (const name of names) if (stage.faults.length === 0) await scenes[name](stage);
    return stage.faults;
  } finally {
    await stage.close();
    rmSync(directory, { recursive: true, force: true });
  }
}
