/**
 * Raises OUTAGE_NOT_ANNOUNCED if the whole cluster recorded nothing for over an hour, and the subscribers were
 * not told. Nodes that are off can send no notice, so a person must enter the incident afterwards.
 *
 * The file `outages-searched` holds the cluster time up to which this node has searched its log. A node without
 * that file begins where its last run ended, so an upgrade or a new member reports no outage of the past.
 */

import { readFile } from 'node:fs/promises';
import { bytesOf } from '#base/bytes.js';
import { formatRoughly } from '#base/time/duration-text.js';
import type { LeapTable } from '#base/time/leap-table.js';
import { taiNs, type TaiNs } from '#base/time/types.js';
import { formatUtc } from '#base/time/utc-label.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { writeFileAtomically } from '#platform/files/atomic-file.js';
import type { FindRecords } from '#reporting/compliance/gather.js';
import type { Span } from '#reporting/reports/core/format.js';
import { silencesIn } from '#reporting/reports/outages.js';
import { firstAt, timeOfLeaf } from '#reporting/reports/scan.js';
import { calledOff } from '../../core/health/check-alarm.js';
import type { NodeCore } from '../../core/node.js';
import { promisifyCall } from '../../store/index.js';
import { BEHIND } from '../monitors/service.js';
import {
  announcingTypes,
  isCoveredByIncidents,
  LONGEST_UNANNOUNCED,
  OUTAGE_NOT_ANNOUNCED,
  unannouncedParts,
  type PlacedRecord,
} from './announced-periods.js';
import type { FindingBoard } from './board.js';
import type { FindingFile } from './file.js';

const CHECK_MS = 2_000;
const RECORDS_AT_ONCE = 1_000;

export interface OutageMonitorOptions {
  readonly core: Pick<NodeCore, 'clusterTimeNow' | 'impairments' | 'ledger' | 'catchUp' | 'stateMachine'>;
  /** Searches the log as it is now. */
  readonly find: FindRecords;
  readonly leapTable: () => LeapTable;
  readonly file: string;
  readonly findings: Pick<FindingBoard, 'notify' | 'active'>;
  readonly findingFile: Pick<FindingFile, 'flush'>;
}

export class OutageMonitor {
  readonly #options: OutageMonitorOptions;
  readonly #timer = setInterval(() => void this.check(), CHECK_MS);
  /** The cluster time at which the node's last run ended; 0 for a new node. */
  readonly #lastRunEnded: bigint;
  /** Null until the file has been read. */
  #searchedUntil: bigint | null = null;
  #checking: Promise<void> | null = null;

  constructor(options: OutageMonitorOptions) {
    this.#options = options;
    this.#lastRunEnded = options.core.clusterTimeNow;
  }

  /** Never rejects. A ledger, an index or a disk that fails has a finding of its own, and the next check tries again. */
  check(): Promise<void> {
    this.#checking ??= this.#check()
      .catch(() => undefined)
      .finally(() => (this.#checking = null));
    return this.#checking;
  }

  async close(): Promise<void> {
    clearInterval(this.#timer);
    await this.#checking;
  }

  async #check(): Promise<void> {
    const { core, file } = this.#options;
    this.#searchedUntil ??= await readTime(file);
    if (this.#searchedUntil === null && this.#lastRunEnded > 0n) await this.#advanceTo(this.#lastRunEnded);
    if (core.impairments().some((reason) => BEHIND.includes(reason))) return;
    this.#endCoveredOutages();
    if (core.clusterTimeNow === 0n) return;
    if (this.#searchedUntil === null) await this.#advanceTo(core.clusterTimeNow);
    // This is so once an hour, and at once after any outage that matters.
    else if (core.clusterTimeNow - this.#searchedUntil > LONGEST_UNANNOUNCED && core.catchUp.ledgerComplete)
      await this.#search(taiNs(this.#searchedUntil));
  }

  async #search(from: TaiNs): Promise<void> {
    const { ledger } = this.#options.core;
    const { size } = ledger;
    const leaf = (index: number): Promise<Uint8Array> => promisifyCall((done) => ledger.leaf(index, done));
    const to = timeOfLeaf(await leaf(size - 1));
    if (to <= from) return;
    const silences = await silencesIn({ leaf, size }, { from, to });
    const long = silences.filter((silence) => silence.to - silence.from > LONGEST_UNANNOUNCED);
    const records = long.length === 0 ? [] : await this.#announcingRecords();
    for (const silence of long) {
      const firstLeaf = await firstAt(leaf, silence.from, size);
      for (const outage of unannouncedParts(silence, records)) this.#raise(outage, firstLeaf);
    }
    // After a crash between these two writes, the next process finds the same outage again.
    await this.#options.findingFile.flush();
    await this.#advanceTo(to);
  }

  async #announcingRecords(): Promise<readonly PlacedRecord[]> {
    const records: PlacedRecord[] = [];
    const query = { filter: { types: announcingTypes }, limit: RECORDS_AT_ONCE, oldest: true };
    for (;;) {
      const found = await this.#options.find({ ...query, start: (records.at(-1)?.leaf ?? -1) + 1 });
      if (found.length === 0) return records;
      for (const { index, leaf } of found) records.push({ leaf: index, record: recordOf(leaf) ?? new Map() });
    }
  }

  #raise(outage: Span, firstLeaf: number): void {
    const { core, findings, leapTable } = this.#options;
    // A cluster that is still being set up has nobody to tell.
    if (core.stateMachine.devices().length === 0 || this.#isSettled(outage, firstLeaf)) return;
    const label = (time: TaiNs): string => `${formatUtc(time, leapTable()).slice(0, 19)}Z`;
    const since = label(outage.from);
    const until = label(outage.to);
    findings.notify({
      severity: 'alarm',
      code: 'OUTAGE_NOT_ANNOUNCED',
      about: since,
      message:
        `the cluster recorded nothing for ${formatRoughly(outage.to - outage.from)}, from ${since} until ${until}, and the subscribers have not been told. ` +
        `Look for an incident with "taactl register list". If none covers the outage, run "taactl register open incident --title 'Outage of the service' --subscriber all --since ${since} --expected ${until}", which tells them and ends this finding. ` +
        `Once that has printed a number, close the incident: "taactl register close NUMBER --reason 'the service is back'"`,
      data: [outage.from, outage.to, firstLeaf].map(String),
    });
  }

  #endCoveredOutages(): void {
    const { findings } = this.#options;
    for (const { about, data } of findings.active(OUTAGE_NOT_ANNOUNCED)) {
      const [from = 0n, to = 0n, firstLeaf = 0n] = data.map(BigInt);
      if (this.#isSettled({ from: taiNs(from), to: taiNs(to) }, Number(firstLeaf)))
        findings.notify(calledOff(OUTAGE_NOT_ANNOUNCED, about));
    }
  }

  /** A closed cluster accepts no incident. */
  #isSettled(outage: Span, firstLeaf: number): boolean {
    const { stateMachine } = this.#options.core;
    if (stateMachine.closing() !== null) return true;
    return isCoveredByIncidents(outage, firstLeaf, stateMachine.register().entries.values());
  }

  async #advanceTo(time: bigint): Promise<void> {
    this.#searchedUntil = time;
    await writeFileAtomically(this.#options.file, bytesOf(`${time}\n`));
  }
}

/** Null if the file is missing or damaged. */
async function readTime(file: string): Promise<bigint | null> {
  const text = await readFile(file, 'utf8').catch(() => '');
  return /^\d+\n$/.test(text) ? BigInt(text) : null;
}
