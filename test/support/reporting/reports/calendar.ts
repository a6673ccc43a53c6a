/**
 * Simulates a TAA that runs for months without a break, for tests of how monthly reports show ordinary events. Each running TSA is audited every six
 * hours, and gets a lease of twelve hours.
 */

import { encode } from '#base/cbor.js';
import type { Language } from '#base/language.js';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { genesisOf } from '../../state-machine/cluster.js';
import { at, MonthLog } from './month-log.js';
import { namesIn, pagesOf } from './pages.js';

const HOUR_MS = 3_600_000;
const AUDIT_INTERVAL_MS = 6 * HOUR_MS;
/** A cluster that records nothing for more than five minutes counts as out of service. */
const STEP_MS = 288_000;

const audit = new Map([
  ['interval', AUDIT_INTERVAL_MS * 1e6],
  ['lease', 2 * AUDIT_INTERVAL_MS * 1e6],
]);

export class Calendar extends MonthLog {
  /** The TSAs that ask for audits: the name of the key that each one uses, by device id. */
  readonly running = new Map<string, string>();
  /** A month needs 9,000 records only to show that the cluster ran. They cost little if they bypass the state machine. */
  bypassesStateMachine = false;
  #nextStepMs: number;

  constructor(born: string, version = SUPPORTED_VERSION) {
    super(born, version, { ...genesisOf(false), policy: new Map([['audit', audit]]) });
    this.#nextStepMs = Date.parse(born) + STEP_MS;
  }

  /** The cluster runs until just before this time. Audits take place in the first minute after 00:00, 06:00, 12:00 and 18:00. @returns the label */
  until(label: string): string {
    for (; this.#nextStepMs < Date.parse(label); this.#nextStepMs += STEP_MS) {
      const after = (seconds: number): string => new Date(this.#nextStepMs + seconds * 1_000).toISOString();
      if (this.#nextStepMs % AUDIT_INTERVAL_MS !== 0) {
        // An audit of the story may have taken this very second.
        if (at(after(0)) >= this.cluster.now) this.#showLife(after(0));
        continue;
      }
      this.synchronised('n1', after(0));
      for (const [place, [device, key]] of [...this.running].entries())
        this.audit(device, key, after(2 * place));
    }
    return label;
  }

  #showLife(label: string): void {
    if (this.bypassesStateMachine)
      this.cluster.leaves.push(encode({ v: 1, type: 'other', node: 'n2', time: at(label) }));
    else this.compared('n2', label, 0n);
  }

  /** The cluster records nothing from now until this time. */
  offUntil(label: string): void {
    while (this.#nextStepMs < Date.parse(label)) this.#nextStepMs += STEP_MS;
    this.synchronised('n1', label);
  }

  /** Registers a TSA, which passes its first audit at once. @returns its device id */
  join(name: string, label: string): string {
    const device = this.register(name, this.until(label));
    this.start(device, name, label);
    return device;
  }

  /** A TSA connects with this key, and passes an audit. */
  start(device: string, key: string, label: string): void {
    this.audit(device, key, this.until(label));
    this.running.set(device, key);
  }

  /** Runs past the end of the month. @returns the pages of that month's report, with or without what the log adds to the report */
  async month(month: string) {
    const next = new Date(month);
    next.setUTCMonth(next.getUTCMonth() + 1);
    this.until(new Date(next.getTime() + HOUR_MS).toISOString());
    const { report } = await this.report(month);
    const names = await namesIn(this, report);
    return {
      report,
      names,
      in: (language: Language) => pagesOf(report, names, language),
      withoutLog: () => pagesOf(report, { ...names, background: undefined }),
    };
  }
}
