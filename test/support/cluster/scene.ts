/**
 * Runs the end-to-end fault scenario, on real processes: three nodes audit a TSA with a right clock and a TSA with a wrong clock, through many
 * faults within a minute. At the end the evidence is checked as an auditor would check it.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { LabCluster, LAB_SITES } from '#lab/lab-cluster.js';
import type { RegisteredClient } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import type { NodePorts } from '#lab/cluster-files.js';
import type { TsaClient, VerifiedCertificate } from '#sdk/index.js';
import { durNs, NS_PER_MS, NS_PER_S } from '#base/time/types.js';
import { verifyCluster } from './examination.js';
import type { Examination } from './examination.js';
import { handLeadershipTo, leaderOf, statusOf } from './one-node.js';
import { until } from './until.js';
import { LinkProxy } from '#lab/link-proxy.js';
import type { pipelineSteps } from './builds/alterations.js';
import type { PowerCutDisks } from './power-cut.js';

const AUDIT_EVERY = 600n * NS_PER_MS;
/**
 * The clock error of the wrong TSA. It is audited less often, because it gets no certificates between which a gap could be
 * measured.
 */
const WRONG_BY = 700n * NS_PER_MS;
const WRONG_POLICY = { interval: durNs(4n * NS_PER_S), lease: durNs(12n * NS_PER_S) };

export interface SceneOptions {
  /** The build to run; it must know the hooks of `killAtStep`. */
  readonly taad: string;
  /** Kills of single nodes: first the leader, then each node in turn. */
  readonly kills: number;
  /** Steps of the pipeline; the node that reaches one is killed. */
  readonly steps: readonly (typeof pipelineSteps)[number][];
  /** SIGSTOP of the leader, partition of the leader while it holds the session. */
  readonly pauses: boolean;
  /** With these, killing all nodes at once is a power cut. */
  readonly disks: PowerCutDisks | null;
  /** Keeps the directory after a failure, to find the reason. */
  readonly keep: boolean;
  readonly log: (line: string) => void;
}

export interface SceneResult extends Examination {
  readonly certificates: number;
  readonly kills: number;
  /** Longest times without a new certificate around each kill, ms, ascending. */
  readonly gapsMs: readonly number[];
  /** Median time between two certificates in the whole scene, ms: what this host needs when nothing happens. */
  readonly usualMs: number;
  readonly wrongInterlock: string;
  readonly problems: readonly string[];
}

const ascending = (times: readonly number[]): readonly number[] =>
  times.map(Math.round).sort((a, b) => a - b);
export const median = (sorted: readonly number[]): number => sorted[sorted.length >> 1] ?? Infinity;
const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

class Scene {
  readonly #options: SceneOptions;
  readonly #directory = mkdtempSync(join(tmpdir(), 'taa-scene-'));
  readonly #proxies = new Map<string, LinkProxy>();
  readonly #problems: string[] = [];
  readonly #received: { readonly at: number; readonly certificate: VerifiedCertificate }[] = [];
  readonly #gaps: number[] = [];
  readonly #clients: TsaClient[] = [];
  #cluster!: LabCluster;
  #kills = 0;
  #wrongJudged = false;

  constructor(options: SceneOptions) {
    this.#options = options;
  }

  get killFile(): string {
    return join(this.#directory, 'kill-at');
  }

  async run(): Promise<SceneResult> {
    try {
      const [honest, wrong] = await this.#start();
      for (const part of this.#parts()) {
        await part();
        // One failure is enough; the rest would only take time.
        if (this.#problems.length > 0) break;
      }
      return await this.#finish(honest, wrong);
    } finally {
      await this.#clear();
    }
  }

  *#parts(): Generator<() => Promise<void>> {
    const { kills, steps, pauses } = this.#options;
    yield () => this.#certificates(2, 'at the start');
    yield () => this.#until('a verdict on the wrong TSA', () => this.#wrongJudged);
    for (let i = 0; i < kills; i += 1) yield () => this.#killAndRestart(i);
    for (const step of steps) yield () => this.#killAtStep(step);
    if (pauses) {
      yield () => this.#pauseLeader();
      yield () => this.#partitionLeaderWithSession();
    }
    yield () => this.#loseAllAtOnce();
    yield () => this.#certificates(2, 'after all nodes were lost at once');
  }

  async #start(): Promise<readonly [RegisteredClient, RegisteredClient]> {
    const links = new Map<string, number>();
    for (const from of LAB_SITES) {
      for (const to of LAB_SITES) {
        if (from === to) continue;
        const proxy = await LinkProxy.start(() => links.get(to) as number);
        this.#proxies.set(`${from}>${to}`, proxy);
      }
    }
    this.#mountDisks();
    this.#cluster = await LabCluster.start({
      directory: this.#directory,
      policy: LAB_POLICY,
      peerAddress: (from, to, ports) => {
        links.set(to, (ports.get(to) as NodePorts).peers);
        return `127.0.0.1:${(this.#proxies.get(`${from}>${to}`) as LinkProxy).port}`;
      },
      process: { program: this.#options.taad, environment: { TAA_TEST_KILL_FILE: this.killFile } },
    });
    const [honest, wrong] = await Promise.all([
      this.#cluster.register('tsa-honest'),
      this.#cluster.register('tsa-wrong', WRONG_POLICY),
    ]);
    const first = this.#startTsa(honest, 0n);
    first.on('certificate', (certificate) => this.#received.push({ at: performance.now(), certificate }));
    const second = this.#startTsa(wrong, WRONG_BY);
    second.on('verdict', ({ outcome }) => {
      this.#wrongJudged ||= outcome.verdict !== 'inconclusive';
      if (outcome.verdict === 'pass') this.#problem('the wrong TSA was told a pass');
    });
    return [honest, wrong];
  }

  #startTsa(client: RegisteredClient, offset: bigint): TsaClient {
    const tsa = this.#cluster.connectTsa(client, {
      ...(offset === 0n && { auditEveryNs: AUDIT_EVERY }),
      clock: this.#cluster.hostClock(offset),
    });
    tsa.on('error', ({ code, message }) => {
      if (code === 'VERIFICATION_FAILED') this.#problem(`${client.name}: ${message}`);
    });
    this.#clients.push(tsa);
    return tsa;
  }

  #problem(text: string): void {
    if (!this.#problems.includes(text)) this.#problems.push(text);
  }

  /** Waits for `count` more certificates. If they do not come, or if one does not verify, that is a problem. */
  async #certificates(count: number, when: string): Promise<void> {
    const wanted = this.#received.length + count;
    await this.#until(`a certificate ${when}`, () => this.#received.length >= wanted || this.#failed);
  }

  get #failed(): boolean {
    return this.#problems.length > 0;
  }

  /** A wait in vain is a problem, not the end of the scene: the evidence is examined in any case. */
  async #until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
    try {
      await until(what, holds);
    } catch (error) {
      this.#problem((error as Error).message);
    }
  }

  async #killAndRestart(round: number): Promise<void> {
    const name =
      round === 0 ? await leaderOf(this.#cluster) : (LAB_SITES[(round - 1) % LAB_SITES.length] as string);
    const before = this.#received.at(-1)?.at ?? performance.now();
    await this.#cluster.process(name).kill();
    this.#kills += 1;
    await this.#certificates(2, `after the kill of ${name}`);
    this.#noteGap(`kill -9 of ${name}`, before);
    await this.#restart(name);
  }

  /** The longest time between two certificates since `before`. */
  #noteGap(what: string, before: number): void {
    const times = [before, ...this.#received.map(({ at }) => at).filter((at) => at > before)];
    const gap = Math.max(0, ...times.slice(1).map((at, i) => at - (times[i] as number)));
    this.#gaps.push(gap);
    this.#options.log(`${what}: ${Math.round(gap)} ms without a certificate`);
  }

  /**
   * Starts a node again. If its log is suspect, it has lost something that was synced: it would wait for repair and never be
   * ready.
   */
  async #restart(name: string): Promise<void> {
    let started = false;
    const suspicion = async (): Promise<void> => {
      while (!started) {
        await sleep(200);
        const suspect = /"code":"(LOG_SUSPECT|GUARD_DAMAGED|WITNESS_DAMAGED)"[^\n]*/.exec(
          readFileSync(this.#cluster.logFile(name), 'utf8'),
        );
        if (suspect === null) continue;
        this.#problem(`${name} after a restart: ${suspect[0]}`);
        return;
      }
    };
    try {
      await Promise.race([this.#cluster.startNode(name), suspicion()]);
    } catch (error) {
      this.#problem((error as Error).message);
    } finally {
      started = true;
    }
  }

  /** Kills the next node that reaches this step. */
  async #killAtStep(step: string): Promise<void> {
    const before = this.#received.at(-1)?.at ?? performance.now();
    writeFileSync(this.killFile, step);
    const victim = (): string | undefined => LAB_SITES.find((name) => !this.#cluster.process(name).running);
    await this.#until(`somebody who comes to the step "${step}"`, () => victim() !== undefined);
    const killed = victim();
    if (killed === undefined) return;
    this.#kills += 1;
    await this.#certificates(2, `after the kill of ${killed} at "${step}"`);
    this.#noteGap(`kill -9 of ${killed} at "${step}"`, before);
    await this.#restart(killed);
  }

  async #pauseLeader(): Promise<void> {
    const name = await leaderOf(this.#cluster);
    const before = this.#received.at(-1)?.at ?? performance.now();
    this.#cluster.process(name).signal('SIGSTOP');
    await sleep(5_000);
    this.#cluster.process(name).signal('SIGCONT');
    await this.#certificates(2, `after SIGSTOP of ${name}`);
    this.#noteGap(`SIGSTOP of ${name} for 5 s`, before);
  }

  /** Cuts the leader off its peers while it holds the TSA's live session, which stays. */
  async #partitionLeaderWithSession(): Promise<void> {
    let name = '';
    await this.#until('a leader that holds the session', async () => {
      name = this.#sessionNode() ?? '';
      if (name === '') return false;
      await handLeadershipTo(this.#cluster, name);
      return this.#sessionNode() === name;
    });
    if (this.#failed) return;
    const before = this.#received.at(-1)?.at ?? performance.now();
    for (const [link, proxy] of this.#proxies)
      if (link.startsWith(`${name}>`) || link.endsWith(`>${name}`)) proxy.cut();
    await this.#certificates(2, `while ${name} was cut off`);
    this.#noteGap(`${name}, which led and held the session, cut off its peers`, before);
    const others: readonly string[] = LAB_SITES.filter((other) => other !== name);
    await this.#until('another leader', async () =>
      others.includes((await statusOf(this.#cluster, others[0] as string)).leader),
    );
    for (const proxy of this.#proxies.values()) proxy.heal();
    await this.#until(`${name} follows again`, async () =>
      others.includes((await statusOf(this.#cluster, name)).leader),
    );
  }

  #sessionNode(): string | null {
    const connection = this.#clients[0]?.state().connection;
    return connection?.kind === 'connected' ? connection.node : null;
  }

  async #loseAllAtOnce(): Promise<void> {
    const { disks } = this.#options;
    await Promise.all(LAB_SITES.map((name) => this.#cluster.process(name).kill()));
    this.#kills += LAB_SITES.length;
    if (disks !== null) {
      for (const name of LAB_SITES) disks.cut(name);
      for (const name of LAB_SITES) disks.unmount(name);
      this.#mountDisks();
    }
    this.#options.log(disks === null ? 'all nodes killed at once' : 'power cut on all nodes at once');
    await Promise.all(LAB_SITES.map((name) => this.#restart(name)));
  }

  #mountDisks(): void {
    for (const name of LAB_SITES) {
      this.#options.disks?.mount(name, join(this.#directory, 'nodes', name, 'data'));
    }
  }

  async #finish(honest: RegisteredClient, wrong: RegisteredClient): Promise<SceneResult> {
    const interlock = this.#clients[1]?.state().interlock;
    await Promise.all(this.#clients.map((client) => client.close()));
    const receipts = this.#received.map(({ certificate }) => certificate.receipt);
    const examination = await this.#verifyCluster(receipts, [honest.device, wrong.device]);
    return {
      ...examination,
      certificates: receipts.length,
      kills: this.#kills,
      gapsMs: ascending(this.#gaps),
      usualMs: median(
        ascending(this.#received.slice(1).map(({ at }, i) => at - (this.#received[i]?.at ?? 0))),
      ),
      wrongInterlock: interlock === undefined || interlock.open ? 'open' : interlock.code,
      problems: [...this.#problems, ...examination.problems],
    };
  }

  async #verifyCluster(receipts: readonly Uint8Array[], devices: readonly string[]): Promise<Examination> {
    // A control that has failed has served its purpose; in any other scene the evidence is examined in any case.
    if (this.#failed && !this.#options.keep) return { leaves: 0, outcomes: {}, problems: [] };
    try {
      return await verifyCluster(this.#cluster, receipts, devices);
    } catch (error) {
      return {
        leaves: 0,
        outcomes: {},
        problems: [`the logs cannot be examined: ${(error as Error).message}`],
      };
    }
  }

  async #clear(): Promise<void> {
    await Promise.allSettled(this.#clients.map((client) => client.close()));
    await (this.#cluster as LabCluster | undefined)?.close();
    for (const proxy of this.#proxies.values()) await proxy.close();
    for (const name of LAB_SITES) this.#options.disks?.discard(name);
    if (this.#options.keep && this.#problems.length > 0)
      this.#options.log(`what is left of it: ${this.#directory}`);
    else rmSync(this.#directory, { recursive: true, force: true });
  }
}

export function playScene(options: SceneOptions): Promise<SceneResult> {
  return new Scene(options).run();
}
