/**
 * Assembles the laboratory that `npm start` runs: three nodes on loopback, a laboratory reference clock, and two TSAs: one issues tokens
 * behind an agent's gate, and the other's clock is 700 ms wrong. The laboratory shows a newcomer what a cluster does for a TSA. Its evidence
 * proves nothing outside the laboratory, and says so.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { CborMap, CborValue } from '#base/cbor.js';
import { nodeVerifier } from '#base/crypto.js';
import { writeFileAtomically } from '#platform/files/atomic-file.js';
import { NS_PER_MS, taiNs, type TaiNs } from '#base/time/types.js';
import { formatUtc } from '#base/time/utc-label.js';
import { trustOfGenesis, type BundleTrust } from '#evidence/certificate/bundle.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { readOutline } from './cluster-files.js';
import { LabSite } from './coverage/site.js';
import { GatedTsa } from './gated-tsa.js';
import { LabCluster, type RegisteredClient } from './lab-cluster.js';
import { LabLink } from './lab-link.js';
import { LabTime } from './lab-time.js';
import { LabTsa } from './lab-tsa.js';
import { observeNode } from './watching/observe-node.js';
import { freePorts } from './ports.js';
import { StartReport } from './readiness.js';
import { SAMPLE_PDF, stampedPdf } from './rfc3161/sample-pdf.js';
import { CUT_LINK, releasableClocks, STOPPED_NODE, type LabObservation } from './watching/observation.js';

/** The clock error of the second TSA. */
const WRONG_BY = 700n * NS_PER_MS;
/** `--once` gives up when the honest TSA has no verified certificate by then. */
const FIRST_CERTIFICATE_TIMEOUT_MS = 60_000;
/** How long to wait for the clocks to synchronise before starting the TSAs anyway. */
const CLOCKS_TIMEOUT_MS = 10_000;
/** How often a slow start checks for held clocks that need a release. */
const HELD_POLL_INTERVAL_MS = 3_000;
/** Well within the time for which `taad lab --wait` waits (./remote/levers.ts). */
const GATE_TIMEOUT_MS = 30_000;
const SAMPLE_POLL_INTERVAL_MS = 250;

const lengthOf = (milliseconds: number): number => milliseconds * 1_000_000;

/** Audits every second, so that there is something to see. */
const policyWith = (leaseMs: number, voidAfterMs: number): CborMap =>
  new Map([
    [
      'audit',
      new Map<string, CborValue>([
        ['interval', lengthOf(1000)],
        ['lease', lengthOf(leaseMs)],
        ['voidAfter', lengthOf(voidAfterMs)],
      ]),
    ],
  ]);

/** The policy of `npm start`. Its lease outlasts an election on a busy machine. */
export const DEFAULT_LAB_POLICY = policyWith(15_000, 30_000);
/** The policy of tests and benchmarks, which often wait for a lease to end. */
export const LAB_POLICY = policyWith(3000, 10_000);

export interface LaboratoryReport {
  readonly certificates: number;
  readonly logSize: number;
  readonly leader: string;
  readonly verified: boolean;
}

export class Laboratory {
  readonly cluster: LabCluster;
  readonly trust: BundleTrust;
  readonly time: LabTime;
  readonly link: LabLink;
  readonly honest: LabTsa;
  /** The RFC 3161 service of the honest TSA. */
  readonly gate: GatedTsa;
  /** The public page of the honest TSA. */
  readonly site: LabSite;
  readonly wrong: LabTsa;
  /** When the laboratory and its certificates were created. */
  readonly createdAt: TaiNs;
  /** Whether the clock of the second TSA shows the true time. */
  isTsaRight = false;
  /** How long `startNodes` last took, which shows how busy this machine is. */
  lastStartMs = 0;
  readonly #print: (line: string) => void;
  /** Null until the second TSA is registered. */
  #wrongDevice: RegisteredClient | null = null;

  private constructor(
    cluster: LabCluster,
    time: LabTime,
    link: LabLink,
    [gatePort = 0, sitePort = 0]: readonly number[],
    print: (line: string) => void,
  ) {
    this.gate = new GatedTsa(cluster, gatePort, print);
    this.cluster = cluster;
    this.time = time;
    this.link = link;
    this.#print = print;
    const { genesis } = verifyGenesis(cluster.files.genesis, nodeVerifier);
    this.createdAt = genesis.createdAt;
    const timeLabel = (): string => formatUtc(time.now(), time.table).replace(/\.\d+/, '');
    this.trust = trustOfGenesis(genesis);
    const environment = { trust: this.trust, timeLabel, print };
    this.honest = new LabTsa('tsa-honest', environment);
    this.site = new LabSite(cluster, time, sitePort, this.honest.observation.name);
    this.wrong = new LabTsa('tsa-wrong', environment);
  }

  /**
   * Creates the laboratory's files and starts its reference, but no node. The caller closes it.
   * @param policy of a new laboratory; one that exists keeps the policy in its log
   */
  static async prepare(
    directory: string,
    print: (line: string) => void,
    policy = DEFAULT_LAB_POLICY,
  ): Promise<Laboratory> {
    // Refuses the directory of another program, before anything is written there.
    readOutline(directory);
    const time = await LabTime.open(directory);
    const link = await LabLink.between(...CUT_LINK);
    try {
      const { peerAddress, clockAddress } = link;
      const options = {
        directory,
        policy,
        leapSeconds: time.listFile,
        ntp: true,
        peerAddress,
        clockAddress,
      };
      const ports = await freePorts(2);
      const cluster = await LabCluster.prepare(options);
      time.attachReferenceOf(cluster);
      return new Laboratory(cluster, time, link, ports, print);
    } catch (error) {
      await link.close();
      throw error;
    }
  }

  /** Resolves when all nodes are ready. Releases any clock that an earlier run left waiting for a person, as its node would never be ready. */
  async startNodes(): Promise<void> {
    const ready = Promise.all(this.cluster.names.map((name) => this.cluster.startNode(name)));
    const isReady = ready.then(() => true);
    const begun = performance.now();
    const report = new StartReport();
    while (!(await Promise.race([isReady, delay(HELD_POLL_INTERVAL_MS, false, { ref: false })]))) {
      const nodes = this.cluster.names.map((name) => ({
        name,
        obstacle: this.cluster.process(name).obstacle,
      }));
      const line = report.lineAt(performance.now() - begun, nodes);
      if (line !== null) this.#print(line);
      // The release fails while there is no leader; the next iteration retries.
      const released = await this.releaseClocks('the laboratory starts again').catch(() => []);
      if (released.length > 0) this.#print(`released the clocks of ${released.join(', ')}, which were held`);
    }
    this.lastStartMs = performance.now() - begun;
  }

  /** Registers and starts the two TSAs. */
  async startTsas(): Promise<void> {
    await this.#waitForClocks();
    const { cluster } = this;
    const [honest, wrong] = await Promise.all([
      cluster.register(this.honest.observation.name),
      cluster.register(this.wrong.observation.name),
    ]);
    this.#print(
      `tsa-honest has the right time; tsa-wrong is ${WRONG_BY / NS_PER_MS} ms ahead on purpose, so its audits must fail:`,
    );
    this.#wrongDevice = wrong;
    this.#connectWrongTsa();
    await this.gate.start(honest, (client) => this.honest.run(client));
  }

  #connectWrongTsa(): void {
    if (this.#wrongDevice === null) return;
    const software = 'taa laboratory';
    // This TSA has its own clock, which is not synchronised to the cluster.
    const now = (): TaiNs => taiNs(this.time.now() + (this.isTsaRight ? 0n : WRONG_BY));
    this.wrong.run(
      this.cluster.connectTsa(this.#wrongDevice, { software, clock: { timescale: 'tai', now } }),
    );
  }

  /** Shuts both TSAs down, and starts them again after `work`, even if that fails. */
  async whileTsasAreOff<T>(work: () => Promise<T>): Promise<T> {
    await Promise.all([this.gate.stopAgent(), this.wrong.close()]);
    try {
      return await work();
    } finally {
      this.#connectWrongTsa();
      await this.gate.startAgent();
    }
  }

  /** Waits for the clocks to synchronise. Nodes refuse audits until then, and a refusal should not be a newcomer's first sight. */
  async #waitForClocks(): Promise<void> {
    const deadline = performance.now() + CLOCKS_TIMEOUT_MS;
    for (const node of this.cluster.names) {
      const isSynchronised = async (): Promise<boolean> =>
        (await this.cluster.retry(() => this.cluster.statusOf(node))).clockState === 'synchronised';
      while (!(await isSynchronised()) && performance.now() < deadline) await delay(50);
    }
  }

  /** The honest TSA's first certificate that verifies. @throws Error when there is none in time */
  firstCertificate(): Promise<void> {
    return this.honest.permitted(FIRST_CERTIFICATE_TIMEOUT_MS);
  }

  /** Has the honest TSA stamp the sample PDF, unless an earlier run did. @returns its path; null if `stopped` came first */
  async stampSample(stopped: AbortSignal): Promise<string | null> {
    const path = join(this.cluster.files.plan.directory, SAMPLE_PDF);
    while (!existsSync(path)) {
      await delay(SAMPLE_POLL_INTERVAL_MS);
      if (stopped.aborted) return null;
      const pdf = await this.#tryStamp(stopped);
      if (pdf !== null) await writeFileAtomically(path, pdf, 0o644);
    }
    return path;
  }

  /** Resolves when the gate of the honest TSA has issued a token. It gives up after a while, because an earlier run may have stopped that TSA. */
  async waitForGate(stopped: AbortSignal): Promise<void> {
    const deadline = performance.now() + GATE_TIMEOUT_MS;
    while (!stopped.aborted && performance.now() < deadline && (await this.#tryStamp(stopped)) === null)
      await delay(SAMPLE_POLL_INTERVAL_MS);
  }

  async #tryStamp(stopped: AbortSignal): Promise<Uint8Array | null> {
    // A token from the very moment of the first certificate would get no Yes.
    if (this.honest.observation.certificates < 2) return null;
    return stampedPdf((request) => this.gate.ask(request, stopped)).catch(() => null);
  }

  async observe(): Promise<LabObservation> {
    const { cluster } = this;
    const nodes = await Promise.all(cluster.names.map((name) => observeNode(cluster, name)));
    const positions = {
      isNodeStopped: !cluster.isRunning(STOPPED_NODE),
      isLinkCut: this.link.isCut,
      isTsaRight: this.isTsaRight,
      isReferenceMoved: this.time.referenceError !== 0n,
      isReferenceSilent: !cluster.reference.isAnswering,
    };
    return { positions, nodes, honest: this.honest.observation, wrong: this.wrong.observation };
  }

  /**
   * Releases the held clocks together, by an administrator's orders.
   * @returns the names of their nodes
   */
  async releaseClocks(reason: string): Promise<readonly string[]> {
    const held = releasableClocks(await this.observe());
    const release = (clock: string): Promise<unknown> =>
      this.cluster
        .order({ command: 'releaseClock', clock, what: 'latch', reason })
        .catch((error: unknown) => {
          // Once two clocks serve, cluster time skips past the expiry of the last order, and the third clock follows the majority.
          if (!(error instanceof RpcError && error.refusal === 'EXPIRED')) throw error;
        });
    await Promise.all(held.map(release));
    return held;
  }

  /** Summarises a run in which no control was used. */
  async report(): Promise<LaboratoryReport> {
    const { value } = await this.cluster.retry(() => this.cluster.status());
    const honest = this.honest.observation.certificates;
    const wrong = this.wrong.observation.certificates;
    return {
      certificates: honest + wrong,
      logSize: Number(value.logSize),
      leader: value.leader,
      verified: honest > 0 && wrong === 0 && this.honest.unverified === 0,
    };
  }

  /** A second call does no harm. */
  async close(): Promise<void> {
    this.site.close();
    await Promise.all([this.gate.close(), this.wrong.close()]);
    await this.cluster.close();
    await this.link.close();
  }
}
