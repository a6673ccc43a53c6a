/** Drives a state machine without nodes through a scenario, and computes the table of `taactl compliance status` from its state. */

import { SUPPORTED_VERSION } from '#state-machine/state.js';
import type { BackupMade } from '#state-machine/members/backups.js';
import type { Order } from '#state-machine/orders/index.js';
import type { NodeReport, Safeguards } from '#state-machine/members/node-report.js';
import { encodeDetails } from '#state-machine/subscribers/details.js';
import { concat, hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { factsOf } from '#reporting/compliance/core/cluster-facts.js';
import { secondsOf } from '#reporting/compliance/core/past-records.js';
import { schemes, type SchemeName } from '#reporting/compliance/core/schemes/index.js';
import { rowsOf, type JudgedRow, type Table } from '#reporting/compliance/core/table.js';
import { gatherTable, type FindRecords } from '#reporting/compliance/gather.js';
import { matchesFilter, subjectOf } from '#reporting/history/subject.js';
import { PASSED } from '#state-machine/register/drills.js';
import type { EntryFields } from '#state-machine/register/entry.js';
import { stagesOf, type EntryKind } from '#state-machine/register/kinds.js';
import { durNs, taiNs } from '#base/time/types.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { Cluster, genesisOf, runOf, S, type Step } from '../../state-machine/cluster.js';
import { sampleNodeReport } from '../../state-machine/sample-node-report.js';
import { text } from '../../evidence/random.js';

export const nodes = ['n1', 'n2', 'w1'];

/** The safeguards of a node at which all is as it should be. */
export const sound: Safeguards = {
  passphrase: { besideKeys: false, weak: false },
  tlsKey: { digest: new Uint8Array(32) },
  mail: 'tls',
  policyUrl: 'https://taa.example.jp/policy/',
};

export class Story {
  readonly cluster: Cluster;
  /** Of documents that are not of an ordinary size, by their hexadecimal hashes. */
  readonly sizes = new Map<string, number>();

  /** @param hasStarted false: the log has only its genesis, and no time yet */
  constructor(stateMachineVersion = SUPPORTED_VERSION, hasStarted = true) {
    this.cluster = new Cluster({ ...genesisOf(false), stateMachineVersion });
    if (hasStarted) this.passDays(0);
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
    this.cluster.propose('n1', { kind: 'nodeStarted', run: runOf('n1'), version: '1', supports: 7 });
  }

  order(order: Order, by = 'ada'): Step {
    const step = this.cluster.order(by, order);
    if (!step.accepted) throw new Error(`${order.command} was refused: ${step.reason}`);
    const waiting = step.records.find((record) => record.get('type') === 'orderProposed')?.get('waiting');
    return waiting instanceof Uint8Array ? this.order({ command: 'approveOrder', waiting }, 'sven') : step;
  }

  /** From now on, what permits something takes the signatures of ada and sven. */
  needTwo(): void {
    const change = {
      audit: {},
      approvals: { permits: { signatures: 2, roles: ['admin', 'security-officer'] } },
    } as const;
    this.order({ command: 'setClusterPolicy', basedOn: this.cluster.stateMachine.policy().version, change });
  }

  /** A complete entry from today on. @returns its number */
  open(kind: EntryKind, fields: Partial<EntryFields> = {}): number {
    const whole = { responsible: 'olga', from: this.today, documents: [sha256(text(kind))], ...fields };
    this.order({ command: 'openEntry', entries: [{ kind, fields: whole }] });
    return this.cluster.stateMachine.register().last;
  }

  stage(entry: number, stage: string, change: Partial<EntryFields> = {}): void {
    this.order({ command: 'changeEntry', ...this.#step(entry), stage, change });
  }

  close(entry: number, outcome: 'done' | 'mistaken' = 'done', reason = 'so it is'): void {
    this.order({ command: 'closeEntry', ...this.#step(entry), outcome, reason });
  }

  /** Opens an entry of work, takes it to its last stage, and closes it. @returns its number */
  complete(kind: EntryKind, fields: Partial<EntryFields> = {}): number {
    const entry = this.open(kind, fields);
    this.stage(entry, stagesOf(kind).at(-1) ?? '');
    this.close(entry);
    return entry;
  }

  /** The orders of `taactl drill`. @param isMarked false: as its releases gave them, without `since` @returns the entry */
  drill(kind: EntryKind, outcome: 'passed' | 'failed' | 'killed', isMarked = true): number {
    const mark = isMarked ? { since: this.cluster.now } : {};
    this.order({ command: 'openEntry', entries: [{ kind, fields: { responsible: 'ada', ...mark } }] });
    const entry = this.cluster.stateMachine.register().last;
    const change = { ...mark, documents: [sha256(text(`protocol of ${entry}`))] };
    if (outcome === 'failed') this.stage(entry, 'planned', change);
    if (outcome !== 'passed') return entry;
    this.stage(entry, 'held', { ...change, from: this.today });
    this.close(entry, 'done', PASSED);
    return entry;
  }

  /** Of each node, with its keys. */
  backUp(more: Partial<BackupMade> = {}, of: readonly string[] = nodes): void {
    const hash = new Uint8Array(32);
    const made = {
      size: 1,
      root: hash,
      head: hash,
      documents: 0,
      until: taiNs(this.cluster.now),
      keys: true,
    };
    const sharesVolume = this.cluster.stateMachine.stateMachineVersion() < 7 ? undefined : false;
    for (const node of of) this.cluster.propose(node, { kind: 'backupMade', ...made, sharesVolume, ...more });
  }

  /** Every notice that waits for the first contact of a subscriber gets this answer. */
  send(subscriber: string, outcome: 'delivered' | 'refused'): void {
    const { details, contacts } = this.cluster.stateMachine.mailbox(subscriber);
    const sent = { subscriber, details: details ?? new Uint8Array(32), contact: 0, outcome, reply: '' };
    const results = (contacts[0] ?? []).map(({ leaf }) => ({ ...sent, notice: leaf }));
    if (results.length > 0) this.cluster.propose('n1', { kind: 'noticesSent', results });
  }

  report(
    change: (report: NodeReport) => Partial<NodeReport> = () => ({}),
    of: readonly string[] = nodes,
  ): void {
    const safeguards = this.cluster.stateMachine.stateMachineVersion() < 7 ? undefined : sound;
    const report = { ...sampleNodeReport(this.now), safeguards };
    for (const node of of)
      this.cluster.propose(node, { kind: 'nodeReport', report: { ...report, ...change(report) } });
  }

  /** Every node compares its clock, which is certain to 5 ms, with these monitors: each agrees exactly, to so many milliseconds. */
  hear(uncertaintiesMs: Readonly<Record<string, number>>, authenticated = true): void {
    const offset = durNs(0n);
    const halfWidth = durNs(5_000_000n);
    const same = { address: 'a', role: 'monitor', state: 'synchronised', sample: 0, authenticated } as const;
    for (const node of nodes)
      for (const [source, ms] of Object.entries(uncertaintiesMs)) {
        const uncertainty = durNs(BigInt(ms) * 1_000_000n);
        const measured = { source, offset, uncertainty, delay: uncertainty, halfWidth };
        this.cluster.propose(node, { kind: 'clockComparison', ...same, ...measured });
      }
  }

  /** @returns the hash of the details */
  giveContact(subscriber: string, address = 'noc@tsa.example', again: number | null = null): Uint8Array {
    const contacts = [{ way: 'email', address }] as const;
    const body = encodeDetails({ name: 'TSA', language: 'en', contacts });
    const bodySalt = new Uint8Array(16);
    const details = sha256(concat([bodySalt, body]));
    const { details: replaces } = this.cluster.stateMachine.mailbox(subscriber);
    const order = { command: 'setSubscriber', subscriber, replaces, details, again } as const;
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
    const find: FindRecords = ({ filter, limit, start, oldest }) =>
      Promise.resolve(
        leaves
          .slice(start)
          .filter(({ about }) => matchesFilter(about, filter))
          .slice(...(oldest === true ? [0, limit] : [-limit])),
      );
    const facts = factsOf(this.cluster.stateMachine, false, (hash) => this.sizes.get(hexOf(hash)) ?? 50_000);
    return Promise.resolve({ facts, find });
  };

  async table(scheme: SchemeName = 'japan-taa'): Promise<Table> {
    const { facts, find } = await this.look();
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

  /** Each finding of a row that is not green, as `colour: sentence`. */
  async faults(id: string): Promise<string> {
    const { findings } = await this.row(id);
    return findings
      .flatMap(({ colour, says }) => (colour === 'green' ? [] : [`${colour}: ${says.en}`]))
      .join('\n');
  }

  #step(entry: number) {
    const found = this.cluster.stateMachine.register().entries.get(entry);
    if (found === undefined) throw new Error(`there is no entry ${entry}`);
    return { entry, kind: found.kind, after: found.changed };
  }
}
