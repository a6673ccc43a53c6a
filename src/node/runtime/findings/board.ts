/**
 * The logger of a node. It forwards every event to the systemd journal, and remembers the open warnings and alarms, so that no known fault
 * appears only in the journal. src/reporting/diagnosis declares how long each finding stays open.
 */

import type { LogEvent, Logger } from '../../core/environment.js';
import { declarationOf } from '#reporting/diagnosis/catalogue.js';
import { check, type Lifetime } from '#reporting/diagnosis/declaration.js';
import { HOUR_MS } from '#base/time/types.js';
import type { NodeWarning } from '#platform/wire/facts/findings.js';

export interface ActiveFinding {
  readonly code: string;
  /** Empty unless the code has a finding for each member, device or file. */
  readonly about: string;
  readonly message: string;
  /** What the check needs in order to tell, after a restart, whether the cause has ended. */
  readonly data: readonly string[];
}

/** Holds the findings that survive a restart. */
export interface FindingStore {
  readonly kept: readonly ActiveFinding[];
  save(findings: readonly ActiveFinding[]): void;
}

/** A finding as the status and the metrics show it. */
export interface ShownFinding extends NodeWarning {
  /** The code of the journal, or a word for all warnings of one monitor. */
  readonly subject: string;
  readonly isNote: boolean;
  /** The member, device or file, if the code has a finding for each. */
  readonly about?: string;
}

export interface BoardEvent extends LogEvent {
  readonly data?: ActiveFinding['data'];
}

interface Entry extends ActiveFinding {
  readonly isNote: boolean;
  /** Monotonic, because the finding may be about the host's wall clock. */
  readonly raisedMs: number;
}

/** `taactl status` stays readable when a thousand devices have the same fault. */
const MAX_SHOWN_PER_CODE = 5;

const lifetimeOf = (code: string): Lifetime => declarationOf(code)?.lifetime ?? check;

const isAlwaysNote = (code: string): boolean => declarationOf(code)?.severity === 'note';

function isDismissible(code: string): boolean {
  const lifetime = lifetimeOf(code);
  if (lifetime.kind === 'kept') return !isAlwaysNote(code);
  return lifetime.kind === 'event' || (lifetime.kind === 'check' && !lifetime.endsByItself);
}

/** Asks for a dismissal only where the finding would otherwise stay after its cause is removed. */
function endingOf(code: string): string {
  const lifetime = lifetimeOf(code);
  const dismiss = `run taactl doctor --dismiss ${code} --reason TEXT`;
  if (lifetime.kind === 'event' && !isAlwaysNote(code))
    return `. This finding ends ${lifetime.durationMs / HOUR_MS} h after the last such event. If you have removed its cause, ${dismiss}`;
  return 'endsByItself' in lifetime && !lifetime.endsByItself ? `. Once this is dealt with, ${dismiss}` : '';
}

const worded = ({ code, message, isNote }: Entry): ShownFinding => ({
  subject: code,
  message: `${code}: ${message}${endingOf(code)}`,
  isNote,
});

export class FindingBoard implements Logger {
  readonly #journal: Logger;
  readonly #now: () => number;
  /** By code, and then by what each is about. */
  readonly #entries = new Map<string, Map<string, Entry>>();
  readonly #dismissalListeners: ((code: string) => void)[] = [];
  #store: FindingStore | null = null;

  constructor(journal: Logger, now = (): number => performance.now()) {
    this.#journal = journal;
    this.#now = now;
  }

  /** Raises the findings of the last process again, and keeps findings in this store from now on. */
  restore(store: FindingStore): void {
    // After a rollback, the store may hold a finding of a later release, which nothing here would end.
    for (const finding of store.kept.filter(({ code }) => declarationOf(code) !== undefined))
      this.notify({ severity: isAlwaysNote(finding.code) ? 'warning' : 'alarm', ...finding });
    this.#store = store;
  }

  notify({ severity, code, message, about = '', isNote = false, data = [], stack }: BoardEvent): void {
    this.#journal.notify({ severity, code, message, ...(stack !== undefined && { stack }) });
    const lifetime = lifetimeOf(code);
    if (!['check', 'kept', 'event'].includes(lifetime.kind)) return;
    const entries = this.#entries.get(code) ?? new Map<string, Entry>();
    if (severity === 'info') {
      if (!entries.delete(about)) return;
    } else {
      const isAdvice = isNote || isAlwaysNote(code);
      entries.set(about, { code, about, message, data, isNote: isAdvice, raisedMs: this.#now() });
      this.#entries.set(code, entries);
    }
    if (lifetime.kind === 'kept') this.#save();
  }

  active(code: string): readonly ActiveFinding[] {
    return this.#current(code).map(({ about, message, data }) => ({ code, about, message, data }));
  }

  /** Unlike `shown`, this leaves out no finding, and says what each is about. */
  get all(): readonly ShownFinding[] {
    return [...this.#entries.keys()]
      .flatMap((code) => this.#current(code))
      .map((entry) => ({ ...worded(entry), about: entry.about }));
  }

  get shown(): readonly ShownFinding[] {
    return [...this.#entries.keys()].flatMap((code) => {
      const all = this.#current(code).map(worded);
      const rest = all.splice(MAX_SHOWN_PER_CODE);
      if (rest.length === 0) return all;
      const message = `${code}: and ${rest.length} more, which journalctl -u taad -g ${code} names`;
      return [...all, { subject: code, message, isNote: rest.every(({ isNote }) => isNote) }];
    });
  }

  /** The findings of this code that a person may end. Those of a repeated check end only when the check passes. */
  dismissible(code: string): readonly ActiveFinding[] {
    return isDismissible(code) ? this.active(code) : [];
  }

  /** @param findings of `dismissible` */
  dismiss(findings: readonly ActiveFinding[], person: string, reason: string): void {
    for (const { code, about } of findings)
      this.notify({ severity: 'info', code, about, message: `dismissed by ${person}: ${reason}` });
    for (const code of new Set(findings.map((finding) => finding.code)))
      for (const listener of this.#dismissalListeners) listener(code);
  }

  onDismissed(listener: (code: string) => void): void {
    this.#dismissalListeners.push(listener);
  }

  #current(code: string): readonly Entry[] {
    const lifetime = lifetimeOf(code);
    const since = lifetime.kind === 'event' ? this.#now() - lifetime.durationMs : -Infinity;
    return [...(this.#entries.get(code)?.values() ?? [])].filter(({ raisedMs }) => raisedMs > since);
  }

  #save(): void {
    const codes = [...this.#entries.keys()].filter((code) => lifetimeOf(code).kind === 'kept');
    this.#store?.save(codes.flatMap((code) => this.active(code)));
  }
}
