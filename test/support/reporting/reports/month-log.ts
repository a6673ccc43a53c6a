/**
 * Builds an audit log of real records for tests of monthly reports. The state machine makes the records in virtual time. Instants are
 * given as UTC date-time strings.
 */

import { SUPPORTED_VERSION } from '#state-machine/state.js';
import type { Order } from '#state-machine/orders/index.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { durNs, taiNs, type ClockState, type TaiNs } from '#base/time/types.js';
import { parseUtc } from '#base/time/utc-label.js';
import { deriveReport, type DerivedReport, type ReportLog } from '#reporting/reports/derive.js';
import { scannedLog } from '#reporting/reports/scan.js';
import type { NoReport } from '#reporting/reports/core/report-builder.js';
import { parseMonth } from '#base/time/month.js';
import {
  Cluster,
  MS,
  S,
  detailOf,
  eventsOf,
  factsOf,
  genesisOf,
  registration,
  runOf,
  sessionId,
  sign,
  keyOf,
  signedFacts,
} from '../../state-machine/cluster.js';
import { clusterId } from '../../state-machine/cluster.js';

export function at(label: string): TaiNs {
  const instant = parseUtc(label.length === 10 ? `${label}T00:00:00Z` : label, builtinLeapTable);
  if (instant === null) throw new Error(`${label} is no time`);
  return instant;
}

export class MonthLog {
  readonly cluster: Cluster;
  #requests = 0;

  /** @param born when the cluster was */
  constructor(born = '2026-10-01', stateMachineVersion = SUPPORTED_VERSION, base = genesisOf()) {
    const genesis = { ...base, createdAt: at(born), stateMachineVersion };
    this.cluster = new Cluster(genesis);
    this.cluster.now = at(born);
    this.synchronised('n1', born);
  }

  /** Time only goes on. */
  #reach(label: string): bigint {
    const time = at(label);
    if (time < this.cluster.now) throw new Error(`${label} comes before what the log has already`);
    return (this.cluster.now = time);
  }

  /** The clock of a node knows the time. */
  synchronised(node: string, label: string, taiMinusUtc = 37): void {
    this.#transition(node, label, { from: 'acquiring', to: 'synchronised' }, taiMinusUtc);
  }

  /** The clock of a node has been without its reference for too long. */
  outOfTolerance(node: string, label: string): void {
    this.#transition(node, label, { from: 'holdover', to: 'outOfTolerance' }, 37);
  }

  /** The clock of a node finds that it was wrong. */
  quarantined(node: string, label: string): void {
    this.#transition(node, label, { from: 'synchronised', to: 'quarantined' }, 37);
  }

  #transition(
    node: string,
    label: string,
    change: { readonly from: ClockState; readonly to: ClockState },
    taiMinusUtc: number,
  ): void {
    const now = this.#reach(label);
    const earliest = taiNs(now - MS);
    const best = taiNs(now);
    const latest = taiNs(now + MS);
    this.cluster.propose(node, {
      kind: 'clockTransition',
      ...change,
      clock: {
        earliest,
        best,
        latest,
        epoch: 1,
        samples: 4,
        rhoPpb: 15_000,
        taiMinusUtc,
        leap: 'none',
        unmonitored: true,
        peers: 'agree',
      },
    });
  }

  /** An order of an administrator that must be accepted. @returns the leaf of its record */
  order(label: string, order: Order): number {
    this.#reach(label);
    const step = this.cluster.order('ada', order);
    const leaf = eventsOf(step, 'accepted')[0]?.leaf;
    if (leaf == null) throw new Error(`${order.command} was refused: ${step.reason} ${detailOf(step)}`);
    return leaf;
  }

  /** Every member starts a newer program, and the version is raised. @returns the leaf of that record */
  raise(label: string, version: number): number {
    this.#reach(label);
    for (const { id } of this.cluster.genesis.members)
      this.cluster.propose(id, { kind: 'nodeStarted', run: runOf(id), version: '1', supports: version });
    return this.order(label, { command: 'raiseVersion', version });
  }

  register(name: string, label: string, subscriber = 's-1'): string {
    this.#reach(label);
    this.cluster.order('ada', { ...registration(name), subscriber });
    const device = this.cluster.stateMachine.deviceByIdentity(`taa://${clusterId}/client/${name}`);
    if (device === undefined) throw new Error(`${name} was not registered`);
    return device.id;
  }

  /** One audit of a clock that is `offsetMs` off. @param issued whether its certificate follows */
  audit(device: string, name: string, label: string, offsetMs = 0n, issued = true): void {
    const start = this.#reach(label);
    const facts = factsOf(device, name, (this.#requests += 1), offsetMs * MS);
    const first = facts.samples[0]?.t1 ?? 0n;
    const shift = (instant: TaiNs): TaiNs => taiNs(instant - first + start);
    const samples = facts.samples.map(({ t1, t2, t3, t4 }) => ({
      t1: shift(t1),
      t2: shift(t2),
      t3: shift(t3),
      t4: shift(t4),
    }));
    const signed = signedFacts({ ...facts, samples, session: sessionId(name) }, (statement) =>
      sign(keyOf(name), statement),
    );
    this.cluster.now = start + S;
    const step = this.cluster.measure('n1', signed);
    if (!step.accepted) throw new Error(`the audit at ${label} was refused: ${step.reason}`);
    const { lastSequence = 0 } = this.cluster.stateMachine.device(device) ?? {};
    const audit = this.cluster.audit(device, lastSequence);
    if (!issued || audit.outcome !== null) return;
    this.cluster.confirm(audit);
    const done = this.cluster.issue(this.cluster.audit(device, lastSequence));
    if (!done.accepted) throw new Error(`no certificate at ${label}: ${done.reason}`);
  }

  compared(node: string, label: string, offsetNs: bigint): void {
    this.#reach(label);
    this.cluster.propose(node, {
      kind: 'clockComparison',
      source: 'reference 1',
      address: '192.0.2.1',
      role: 'reference',
      authenticated: true,
      offset: durNs(offsetNs),
      uncertainty: durNs(MS),
      delay: durNs(2n * MS),
      state: 'synchronised',
      sample: 1,
      halfWidth: durNs(2n * MS),
    });
  }

  /** @param size of the log up to the named leaf */
  upTo(size = this.cluster.leaves.length): ReportLog {
    const { leaves } = this.cluster;
    return scannedLog((start, count) => Promise.resolve(leaves.slice(start, start + count)), size);
  }

  derive(month: string, subscriber = 's-1', size?: number): Promise<DerivedReport | NoReport> {
    return deriveReport(this.upTo(size), { subscriber, month: parseMonth(month) ?? 0 });
  }

  async report(month: string, subscriber = 's-1', size?: number): Promise<DerivedReport> {
    const derived = await this.derive(month, subscriber, size);
    if (typeof derived === 'string') throw new Error(derived);
    return derived;
  }
}
