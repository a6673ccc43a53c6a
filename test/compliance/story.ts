/** A cluster of the state machine alone, and its table. */

import type { Order } from '../../src/authority/orders/index.js';
import type { NodeReport } from '../../src/authority/node-report.js';
import { encodeDetails } from '../../src/authority/subscriber-details.js';
import { concat } from '../../src/base/bytes.js';
import { sha256 } from '../../src/base/crypto.js';
import { factsOf } from '../../src/compliance/core/cluster-facts.js';
import { secondsOf } from '../../src/compliance/core/past.js';
import { schemes, type SchemeName } from '../../src/compliance/core/schemes/index.js';
import { rowsOf, type JudgedRow, type Table } from '../../src/compliance/core/table.js';
import { gatherTable, type FindRecords } from '../../src/compliance/gather.js';
import { isAbout, subjectOf } from '../../src/history/subject.js';
import type { EntryFields } from '../../src/register/entry.js';
import type { EntryKind } from '../../src/register/kinds.js';
import { recordOf } from '../../src/verify/audit-records.js';
import { Cluster, genesisOf, runOf, S, type Step } from '../authority/cluster.js';
import { sampleNodeReport } from '../authority/sample-node-report.js';
import { text } from '../verify/random.js';

export const nodes = ['n1', 'n2', 'w1'];

export class Story {
  readonly cluster: Cluster;

  constructor(stateMachineVersion = 6) {
    this.cluster = new Cluster({ ...genesisOf(), stateMachineVersion });
    this.passDays(0);
  }

  /** POSIX seconds. */
  get now(): number {
    return secondsOf(this.cluster.now);
  }

  get today(): number {
    return Math.floor(this.now / 86_400);
  }

  /** The table goes by the time of the last record. */
  passDays(days: number): void {
    this.cluster.now += BigInt(days) * 86_400n * S;
    this.cluster.propose('n1', { kind: 'nodeStarted', run: runOf('n1'), version: '1', supports: 6 });
  }

  order(order: Order, by = 'ada'): Step {
    const step = this.cluster.order(by, order);
    if (!step.accepted) throw new Error(`${order.command} was refused: ${step.reason}`);
    return step;
  }

  /** A complete entry from today on. @returns its number */
  open(kind: EntryKind, fields: Partial<EntryFields> = {}): number {
    const whole = { responsible: 'olga', from: this.today, documents: [sha256(text(kind))], ...fields };
    this.order({ command: 'openEntry', entries: [{ kind, fields: whole }] });
    return this.cluster.authority.register().last;
  }

  stage(entry: number, stage: string): void {
    this.order({ command: 'changeEntry', ...this.#step(entry), stage, change: {} });
  }

  close(entry: number, outcome: 'done' | 'mistaken' = 'done'): void {
    this.order({ command: 'closeEntry', ...this.#step(entry), outcome, reason: 'so it is' });
  }

  report(change: (report: NodeReport) => Partial<NodeReport> = () => ({}), of = nodes): void {
    const report = sampleNodeReport(this.now);
    for (const node of of)
      this.cluster.propose(node, { kind: 'nodeReport', report: { ...report, ...change(report) } });
  }

  /** @returns the hash of the details */
  giveContact(subscriber: string): Uint8Array {
    const contacts = [{ way: 'email', address: 'noc@tsa.example' }] as const;
    const [body, bodySalt] = [encodeDetails({ name: 'TSA', language: 'en', contacts }), new Uint8Array(16)];
    const details = sha256(concat([bodySalt, body]));
    const order = { command: 'setSubscriber', subscriber, replaces: null, details, again: null } as const;
    this.cluster.order('ada', order, { body, bodySalt });
    return details;
  }

  /** The naive way: every question reads the whole log. */
  readonly look = () => {
    const leaves = this.cluster.leaves.map((leaf, index) => ({
      index,
      leaf,
      about: subjectOf(recordOf(leaf) ?? new Map()),
    }));
    const find: FindRecords = ({ filter, limit, start }) =>
      Promise.resolve(
        leaves
          .slice(start)
          .filter(({ about }) => isAbout(about, filter))
          .slice(-limit),
      );
    return { facts: factsOf(this.cluster.authority, false), find };
  };

  table(scheme: SchemeName = 'japan-taa'): Promise<Table> {
    const { facts, find } = this.look();
    return gatherTable(schemes[scheme], facts, find);
  }

  async row(id: string, scheme?: SchemeName): Promise<JudgedRow> {
    const row = rowsOf(await this.table(scheme)).find((one) => one.id === id);
    if (row === undefined) throw new Error(`there is no row ${id}`);
    return row;
  }

  async colour(id: string, scheme?: SchemeName): Promise<string> {
    return (await this.row(id, scheme)).colour;
  }

  #step(entry: number) {
    const found = this.cluster.authority.register().entries.get(entry);
    if (found === undefined) throw new Error(`there is no entry ${entry}`);
    return { entry, kind: found.kind, after: found.changed };
  }
}
