/**
 * Evaluates the table of accreditation criteria periodically on a running node. It feeds the metrics, and logs unmet criteria and due
 * register entries.
 */

import { hexOf } from '#base/bytes.js';
import { factsOf, type ClusterFacts } from '#reporting/compliance/core/cluster-facts.js';
import { colours, dateOf, type CriterionFinding } from '#reporting/compliance/core/finding.js';
import { schemes } from '#reporting/compliance/core/schemes/index.js';
import { colourAt, countOf, rowsOf, tasksOf, type Table } from '#reporting/compliance/core/table.js';
import { gatherTable, type FindRecords } from '#reporting/compliance/gather.js';
import type { Logger } from '../../core/environment.js';
import { CheckAlarm } from '../../core/health/check-alarm.js';
import type { NodeCore } from '../../core/node.js';
import { promisifyCall } from '../../store/index.js';
import { hasFeature } from '#evidence/features.js';
import type { BrokenLink } from '#evidence/members/membership.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { operatorMessage } from '#platform/program/failure.js';
import { DocumentSizes } from './document-sizes.js';
import type { NodeHistory } from '../backends/node-history.js';
import type { PulledMetrics } from '#platform/program/pulled-metric.js';
import { codedWarning, type NodeWarning } from '#platform/wire/facts/findings.js';

/** Long enough for nodes that start together to record their first daily reports. */
const FIRST_DELAY_MS = 120_000;
const INTERVAL_MS = 600_000;
const REMEDIES = 'taactl compliance status has the remedies';

/** An entry of the register that keeps a row from being green. */
export interface DueEntry {
  readonly entry: number;
  readonly kind: string;
  /** A registered name; empty if nobody is responsible, or the person is suspended or named only in the entry's texts. */
  readonly responsible: string;
  readonly finding: CriterionFinding;
}

export interface Compliance {
  readonly table: Table;
  readonly due: readonly DueEntry[];
}

/** Reads the current state, and gives access to the log up to its current end. */
type ReadComplianceInputs = () => Promise<{ readonly facts: ClusterFacts; readonly find: FindRecords }>;

export function createComplianceReader(
  core: NodeCore,
  history: NodeHistory,
  brokenLinks: () => readonly BrokenLink[],
): ReadComplianceInputs {
  const documents = new DocumentSizes(core.options.environment.documents);
  return async () => {
    const sizes = new Map<string, number>();
    for (const hash of [...core.stateMachine.register().entries.values()].flatMap((entry) => entry.documents))
      sizes.set(hexOf(hash), await documents.of(hash));
    return {
      facts: {
        ...factsOf(core.stateMachine, core.options.genesis.lab, (hash) => sizes.get(hexOf(hash)) ?? 0),
        brokenLinks: brokenLinks(),
      },
      find: recordFinder(core.ledger, history),
    };
  };
}

export function recordFinder(ledger: NodeCore['ledger'], history: NodeHistory): FindRecords {
  const end = ledger.size;
  return async ({ oldest, ...query }) => {
    const { leaves } = await history.records({ ...query, end, newest: oldest !== true });
    const found = [];
    for (const index of leaves)
      found.push({ index, leaf: await promisifyCall<Uint8Array>((done) => ledger.leaf(index, done)) });
    return found;
  };
}

const redRows = ({ table }: Pick<Compliance, 'table'>): readonly string[] =>
  rowsOf(table).flatMap(({ id, colour }) => (colour === 'red' ? [id] : []));

export class ComplianceMonitor {
  readonly #readInputs: ReadComplianceInputs;
  readonly #logger: Logger;
  readonly #onTable: (compliance: Compliance) => Promise<void>;
  #timer: NodeJS.Timeout;
  readonly #failure: CheckAlarm;
  #isClosed = false;
  #last: Compliance | null = null;
  /** Before version 6 there is no register, and every second row would complain of that. */
  #hasRegister = false;
  /** The red rows of the last table that was logged; null before the first. */
  #redBefore: readonly string[] | null = null;
  /** The messages logged on the day of the last table. They are repeated the next day. */
  #logged = { day: '', messages: new Set<string>() };

  /** @param onTable called with each new table */
  constructor(
    readInputs: ReadComplianceInputs,
    logger: Logger,
    onTable = (_: Compliance): Promise<void> => Promise.resolve(),
  ) {
    this.#onTable = onTable;
    this.#readInputs = readInputs;
    this.#logger = logger;
    this.#failure = new CheckAlarm('COMPLIANCE_FAILED', logger, 'warning');
    this.#timer = setTimeout(() => void this.refresh(), FIRST_DELAY_MS);
  }

  /** The latest table; null while it cannot be computed, because a stale one would be mistaken for today's. */
  get last(): Compliance | null {
    return this.#last;
  }

  /** What the journal says daily, in short. These are notes, because a cluster serves long before it meets every criterion. */
  get notes(): readonly NodeWarning[] {
    if (this.#last === null || !this.#hasRegister) return [];
    const tallies = [
      { code: 'COMPLIANCE', what: 'criteria without evidence', count: redRows(this.#last).length },
      { code: 'ENTRY_DUE', what: 'entries of the register that are due', count: this.#last.due.length },
    ];
    return tallies
      .filter(({ count }) => count > 0)
      .map(({ code, what, count }) => codedWarning(code, `${what}: ${count}; ${REMEDIES}`));
  }

  async refresh(): Promise<void> {
    try {
      const { facts, find } = await this.#readInputs();
      const table = await gatherTable(schemes['japan-taa'], facts, find);
      this.#last = { table, due: findDueEntries(table, facts) };
      this.#failure.update(null);
      this.#hasRegister = hasFeature(facts.version, 'register');
      if (this.#hasRegister) this.#logFindings(this.#last);
      if (!this.#isClosed) await this.#onTable(this.#last);
    } catch (error) {
      this.#last = null;
      // An RpcError means that the history is not ready, which the history reports itself.
      if (!(error instanceof RpcError) && !this.#isClosed)
        this.#failure.update(`the table of the criteria cannot be made: ${operatorMessage(error)}`);
    }
    clearTimeout(this.#timer);
    if (!this.#isClosed) this.#timer = setTimeout(() => void this.refresh(), INTERVAL_MS);
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
  }

  #logFindings({ table, due }: Compliance): void {
    const day = dateOf(table.time);
    const red = redRows({ table });
    const lost = red.filter((row) => this.#redBefore?.includes(row) === false);
    this.#redBefore = red;
    if (day !== this.#logged.day) {
      this.#logged = { day, messages: new Set() };
      // A new cluster has seventy of them, and its operator knows that.
      const message = `criteria without evidence: ${red.length}; ${REMEDIES}`;
      if (red.length > 0 && !this.#isClosed)
        this.#logger.notify({ severity: 'info', code: 'COMPLIANCE', message });
    }
    if (lost.length > 0)
      this.#warnOnce('COMPLIANCE', `criteria that have lost their evidence: ${lost.join(', ')}; ${REMEDIES}`);
    for (const { entry, responsible, finding } of due) {
      const who = responsible === '' ? `whoever is responsible (taactl register show ${entry})` : responsible;
      this.#warnOnce(
        'ENTRY_DUE',
        `for ${who}: entry ${entry}, ${[finding.says.en, ...finding.remedy].join('; ')}`,
      );
    }
  }

  #warnOnce(code: 'COMPLIANCE' | 'ENTRY_DUE', message: string): void {
    if (this.#isClosed || this.#logged.messages.has(message)) return;
    this.#logged.messages.add(message);
    this.#logger.notify({ severity: 'warning', code, message });
  }
}

function findDueEntries(table: Table, { entries, people }: ClusterFacts): readonly DueEntry[] {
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

export const complianceMetrics: PulledMetrics<{ readonly compliance: Compliance | null }> = {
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
