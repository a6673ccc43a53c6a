/**
 * A test fixture of a TSA whose subscriber gives and withdraws consents to publication. Its log can be read at, or recovered from, any earlier
 * state. The fixture notes the orders given in each state, so that ./oracle.ts does not depend on the publishing code.
 */

import type { ExecutionContext } from 'ava';
import { sha256 } from '#base/crypto.js';
import { HOUR, MINUTE, taiNs } from '#base/time/types.js';
import { parseCertificate } from '#base/x509.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { doubtsFileFromLog } from '#operations/auditor/evidence/doubts-from-log.js';
import { Connection } from '#operations/cluster-client/connection.js';
import { publishCoverage, type Publication } from '#operations/procedures/coverage-publication.js';
import { restoreStateMachine } from '#state-machine/state-machine.js';
import { cluster as pki, clusterId, startFake, type TestServers } from '../../rpc/fake-node.js';
import { TwoSubscribers } from '../../rpc/two-subscribers.js';
import { optIn } from '../../evidence/coverage.js';
import { keyedCluster } from '../../state-machine/keyed-cluster.js';
import type { HasTeardown } from '../../teardown.js';

export type Consent = 'evidence' | 'lists';

export interface Decision {
  readonly agrees: boolean;
  readonly at: bigint;
}

/** What the log holds at one moment. */
export interface LogState {
  readonly at: bigint;
  readonly decisions: Readonly<Partial<Record<Consent, Decision>>>;
  /** When each of its doubts about the TSA's clock was added. */
  readonly doubts: readonly bigint[];
  /** When each of its recoveries took place. */
  readonly recoveries: readonly bigint[];
  readonly restore: () => void;
}

const MAX_RECOVERIES = 2;

export class PublishingWorld {
  readonly tsa: TwoSubscribers;
  /** Every state so far, also those that a recovery has lost. The last one is current. */
  readonly states: LogState[] = [];
  readonly #served: TestServers;

  private constructor(served: TestServers, isEnrolledAtZero: boolean) {
    this.#served = served;
    const keyed = keyedCluster();
    const firstTime = keyed.cluster.now;
    if (isEnrolledAtZero) keyed.cluster.now = 0n;
    const tsa = (this.tsa = new TwoSubscribers(undefined, keyed));
    const { certificate } = createUnit('Example TSA', { notBefore: 1e9, notAfter: 4e9 });
    tsa.interlock = { checks: 'token', probed: true, records: true };
    tsa.units([certificate], [sha256(parseCertificate(certificate).spki)]);
    if (isEnrolledAtZero) {
      optIn(tsa);
      keyed.cluster.now = firstTime;
      // The lists begin with the first record that has a time.
      tsa.audit();
    }
    // After two days of audits, the first hourly lists are due.
    for (let hours = 0; hours < 49; hours++) {
      tsa.wait(HOUR);
      tsa.audit();
    }
    this.#note({ decisions: {}, doubts: [], recoveries: [] });
  }

  /** @param isEnrolledAtZero the TSA gets its unit and its consent to the evidence before a clock has served */
  static async start(t: HasTeardown, { isEnrolledAtZero = false } = {}): Promise<PublishingWorld> {
    const served = await startFake(t as ExecutionContext, { limits: { callsPerSecond: 1e9 } });
    return new PublishingWorld(served, isEnrolledAtZero);
  }

  get current(): LogState {
    return this.states.at(-1) as LogState;
  }

  /** Gives the consent, or withdraws it if the log has it. */
  changeMind(consent: Consent): void {
    const { tsa, current } = this;
    const agrees = current.decisions[consent]?.agrees !== true;
    const command = consent === 'evidence' ? 'setCoverage' : 'setListPublication';
    const at = this.#tick();
    tsa.order({ command, device: tsa.device, choice: agrees ? 'public' : 'private', reason: 'asked' });
    this.#note({ ...current, decisions: { ...current.decisions, [consent]: { agrees, at } } });
  }

  addDoubt(): void {
    const { tsa, current } = this;
    const at = this.#tick();
    const since = taiNs(at - MINUTE);
    const until = taiNs(at);
    tsa.order({ command: 'addDoubt', device: tsa.device, since, until, reason: 'wrong' });
    this.#note({ ...current, doubts: [...current.doubts, at] });
  }

  get recoverable(): readonly LogState[] {
    return this.states.filter(({ recoveries }) => recoveries.length < MAX_RECOVERIES);
  }

  recoverFrom(state: LogState): void {
    const { tsa } = this;
    const downtime = this.#tick() - state.at;
    state.restore();
    if (state.recoveries.length === 0) tsa.recover(downtime);
    else tsa.goOnAlone(downtime, 'n4');
    this.#note({ ...state, recoveries: [...state.recoveries, tsa.cluster.now] });
  }

  /** @param old the state of a node that is cut off; without it, the node is current, and dates the doubts anew */
  async publish(directory: string, old?: LogState): Promise<Publication> {
    if (old === undefined) {
      this.#tick();
      this.#note(this.current);
    } else old.restore();
    const { genesis, genesisFile } = this.tsa;
    const connection = this.#serve(old !== undefined);
    try {
      return await publishCoverage(connection, { directory, genesis, genesisFile });
    } finally {
      connection.close();
      if (old !== undefined) this.current.restore();
    }
  }

  #serve(isOld: boolean): Connection {
    const { tsa } = this;
    const { node, servers } = this.#served;
    const { stateMachine, leaves } = tsa.cluster;
    const log = { ...tsa.log(), stateMachine, published: leaves.length };
    tsa.stand(node);
    node.refuse = () => null;
    node.freshness = () =>
      Promise.resolve(
        isOld ? { logSize: leaves.length, ageSeconds: 600, isWorthRetrying: false } : 'current',
      );
    node.backend.doubts.file = async (device) => {
      const fetched = await doubtsFileFromLog(log, device);
      if (!fetched.ok) throw new Error(fetched.message);
      return fetched.file;
    };
    const endpoints = [{ node: 'n1', address: `127.0.0.1:${servers.ports.administration}` }];
    return new Connection({ cluster: clusterId, endpoints, tls: pki.material('auditor', 'publisher') });
  }

  #tick(): bigint {
    this.tsa.wait(MINUTE);
    return this.tsa.cluster.now;
  }

  #note(facts: Omit<LogState, 'at' | 'restore'>): void {
    const { cluster } = this.tsa;
    cluster.propose('n1', { kind: 'doubtRoot' });
    const { index, now, genesis, deps } = cluster;
    const snapshot = cluster.stateMachine.snapshot();
    const leaves = [...cluster.leaves];
    const steps = [...cluster.steps];
    const restore = (): void => {
      const stateMachine = restoreStateMachine(snapshot, genesis, deps);
      Object.assign(cluster, { stateMachine, index, now, leaves: [...leaves], steps: [...steps] });
    };
    this.states.push({ ...facts, at: now, restore });
  }
}
