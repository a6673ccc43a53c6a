/** Evaluates the compliance table periodically on a running node, for the metrics, and to log red rows and due entries. */

import { hexOf } from '../../base/bytes.js';
import { factsOf, type ClusterFacts } from '../../compliance/core/cluster-facts.js';
import { colours, dateOf, type Finding } from '../../compliance/core/finding.js';
import { schemes } from '../../compliance/core/schemes/index.js';
import { colourAt, countOf, rowsOf, tasksOf, type Table } from '../../compliance/core/table.js';
import { gatherTable, type FindRecords } from '../../compliance/gather.js';
import type { Notifier } from '../../node/environment.js';
import type { NodeCore } from '../../node/node.js';
import { asked } from '../../store/index.js';
import { RpcError } from '../../wire/rpc-error.js';
import { operatorMessage } from '../process/failure.js';
import { DocumentSizes } from './document-sizes.js';
import type { NodeHistory } from '../backends/node-history.js';
import type { Pulled } from '../metrics/pulled-metric.js';

/** Long enough for nodes that start together to record their first daily reports. */
const FIRST_MS = 120_000;
const AGAIN_MS = 600_000;

/** An entry of the register that keeps a row from being green. */
export interface DueEntry {
  readonly entry: number;
  readonly kind: string;
  /** A registered name; empty if nobody is responsible, or the person is suspended or named only in the entry's texts. */
  readonly responsible: string;
  readonly finding: Finding;
}

export interface Compliance {
  readonly table: Table;
  readonly due: readonly DueEntry[];
}

/** Reads the current state, and gives access to the log up to its current end. */
type Look = () => Promise<{ readonly facts: ClusterFacts; readonly find: FindRecords }>;

export function lookAt(core: NodeCore, history: NodeHistory): Look {
  const documents = new DocumentSizes(core.options.environment.documents);
  return async () => {
    const sizes = new Map<string, number>();
    for (const hash of [...core.authority.register().entries.values()].flatMap((entry) => entry.documents))
      sizes.set(hexOf(hash), await documents.of(hash));
    return {
      facts: factsOf(core.authority, core.options.genesis.lab, (hash) => sizes.get(hexOf(hash)) ?? 0),
      find: recordFinder(core.ledger, history),
    };
  };
}

export function recordFinder(ledger: NodeCore['ledger'], history: NodeHistory): FindRecords {
  const end = ledger.size;
  return async ({ oldest, ...question }) => {
    const { leaves } = await history.records({ ...question, end, newest: oldest !== true });
    const found = [];
    for (const index of leaves)
      found.push({ index, leaf: await asked<Uint8Array>((done) => ledger.leaf(index, done)) });
    return found;
  };
}

export class ComplianceWatch {
  readonly #look: Look;
  readonly #notifier: Notifier;
  readonly #made: (compliance: Compliance) => Promise<void>;
  #timer: NodeJS.Timeout;
  #isClosed = false;
  #last: Compliance | null = null;
  /** The messages logged on the day of the last table. They are repeated the next day. */
  #told = { day: '', messages: new Set<string>() };

  /** @param onTable called with each new table */
  constructor(look: Look, notifier: Notifier, made = (_: Compliance): Promise<void> => Promise.resolve()) {
    this.#made = made;
    this.#look = look;
    this.#notifier = notifier;
    this.#timer = setTimeout(() => void this.refresh(), FIRST_MS);
  }

  /** The latest table; null while it cannot be computed, because a stale one would be mistaken for today's. */
  get last(): Compliance | null {
    return this.#last;
  }

  async refresh(): Promise<void> {
    try {
      const { facts, find } = await this.#look();
      const table = await gatherTable(schemes['japan-taa'], facts, find);
      this.#last = { table, due: dueIn(table, facts) };
      // Before version 6 there is no register, and every second row would complain of that.
      if (facts.version >= 6) this.#tell(this.#last);
      if (!this.#isClosed) await this.#made(this.#last);
    } catch (error) {
      this.#last = null;
      // An RpcError means that the history is not ready, which the history reports itself.
      if (!(error instanceof RpcError))
        this.#once('COMPLIANCE', `the table of the criteria cannot be made: ${operatorMessage(error)}`);
    }
    clearTimeout(this.#timer);
    if (!this.#isClosed) this.#timer = setTimeout(() => void this.refresh(), AGAIN_MS);
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
  }

  #tell({ table, due }: Compliance): void {
    const day = dateOf(table.time);
    if (day !== this.#told.day) this.#told = { day, messages: new Set() };
    const red = rowsOf(table).flatMap(({ id, colour }) => (colour === 'red' ? [id] : []));
    if (red.length > 0)
      this.#once(
        'COMPLIANCE',
        `criteria without evidence: ${red.join(', ')}; taactl compliance status has the remedies`,
      );
    for (const { entry, responsible, finding } of due) {
      const who = responsible === '' ? `whoever is responsible (taactl register show ${entry})` : responsible;
      this.#once(
        'ENTRY_DUE',
        `for ${who}: entry ${entry}, ${[finding.says.en, ...finding.remedy].join('; ')}`,
      );
    }
  }

  #once(code: 'COMPLIANCE' | 'ENTRY_DUE', message: string): void {
    if (this.#isClosed || this.#told.messages.has(message)) return;
    this.#told.messages.add(message);
    this.#notifier.notify({ severity: 'warning', code, message });
  }
}

function dueIn(table: Table, { entries, people }: ClusterFacts): readonly DueEntry[] {
  const due = new Map<number, DueEntry>();
  for (const { finding } of tasksOf(rowsOf(table))) {
    const entry = entries.find(({ number }) => finding.entries.includes(number));
    if (entry === undefined || due.has(entry.number)) continue;
    const { number, kind } = entry;
    // A person who has left must not be the only one to learn that a successor is needed.
    const responsible =
      people.find(({ name, suspended }) => name === entry.responsible && !suspended)?.name ?? '';
    due.set(number, { entry: number, kind, responsible, finding });
  }
  return [...due.values()];
}

export const complianceMetrics: Pulled<{ readonly compliance: Compliance | null }> = {
  taa_compliance_rows: [
    'Rows of taactl compliance status by colour; made every ten minutes.',
    ({ compliance }) =>
      compliance === null
        ? []
        : colours.map((colour) => [{ colour }, countOf(compliance.table, colour)] as const),
    ['colour'],
  ],
  taa_compliance_red_row: [
    '1 for each row that is red, at a site or (no site) for the whole TAA.',
    ({ compliance }) =>
      compliance === null
        ? []
        : rowsOf(compliance.table).flatMap((row) =>
            [null, ...compliance.table.sites]
              .filter((site) => colourAt(row, site) === 'red')
              .map((site) => [{ row: row.id, site: site ?? '' }, 1] as const),
          ),
    ['row', 'site'],
  ],
  taa_compliance_due_entry: [
    '1 for each entry of the register that needs its person responsible: soon (amber), or now (red).',
    ({ compliance }) =>
      (compliance?.due ?? []).map(
        ({ entry, kind, responsible, finding: { colour } }) =>
          [{ entry: String(entry), kind, responsible, colour }, 1] as const,
      ),
    ['entry', 'kind', 'responsible', 'colour'],
  ],
};
