/**
 * The types and helpers that declare a kind of finding: its severity, lifetime and texts. ./areas holds the declarations, and ./catalogue.ts
 * joins them.
 */

import type { Language } from '#base/language.js';
import { HOUR_MS } from '#base/time/types.js';

export const areas = [
  'tsas',
  'cluster',
  'links',
  'clocks',
  'signers',
  'disks',
  'backups',
  'versions',
  'expiry',
  'service',
] as const;
export type Area = (typeof areas)[number];

/** A note is advice about a state that is deliberate or passes by itself. It changes neither the state of its area nor the exit code. */
export type Severity = 'problem' | 'notChecked' | 'note';

export type Lifetime =
  /** The cause is read afresh for each status, so an earlier alarm with this code says nothing. */
  | { readonly kind: 'status' }
  /** Like `status`, for advice about the set-up, which `taactl status` leaves out. */
  | { readonly kind: 'setUp' }
  /** The status may not show the cause, so the alarm counts until the node calls it off, and for a day at most. */
  | { readonly kind: 'alarm' }
  /** Until an event of severity info has the same code, and is about the same thing. */
  | { readonly kind: 'check'; readonly endsByItself: boolean }
  /** Like `check`, but beyond restarts, because the node could not find the cause again. */
  | { readonly kind: 'kept'; readonly endsByItself: boolean }
  /** Something that happened. Each repetition starts the time again. */
  | { readonly kind: 'event'; readonly durationMs: number };

export const status: Lifetime = { kind: 'status' };
export const setUp: Lifetime = { kind: 'setUp' };
export const alarm: Lifetime = { kind: 'alarm' };
export const check = { kind: 'check', endsByItself: true } as const;
export const kept = { kind: 'kept', endsByItself: true } as const;
export const untilDismissed = (lifetime: typeof check | typeof kept): Lifetime => ({
  ...lifetime,
  endsByItself: false,
});
export const hours = (count: number): Lifetime => ({ kind: 'event', durationMs: count * HOUR_MS });

/** Who mails a problem to the staff, and when. ./alarm-mail has the defaults, and applies these rules. */
export interface MailRule {
  /** How long the problem must last. */
  readonly afterMinutes: number;
  /** What `all` nodes see, only the leader mails. What only the `leader` sees has not ended just because that node stops leading. */
  readonly seenBy: 'node' | 'all' | 'leader';
  /** People suspend the service in order to stop nodes, links and clocks, so such a problem is expected then. */
  readonly isExcusedBySuspension: boolean;
}

export const excusedBySuspension = { isExcusedBySuspension: true } as const;

/**
 * The first sentence of each language is the title, and the rest is the remedy. The remedy may have `code` and [links](backup.md), which
 * name a page in docs/guides or docs/ja. Codes with the same texts are one entry in the console, and one row in the table of findings.
 */
export interface Texts extends Readonly<Record<Language, string>> {
  /** The alerts of deploy/prometheus/taa.rules.yml that watch this finding in particular. */
  readonly alerts?: readonly string[];
  readonly mail?: Partial<MailRule> | 'never';
}

export interface Declaration extends Texts {
  /** Released, so never reworded. In capitals it is a code of the journal, otherwise the subject of a monitor or a word of doctor's own. */
  readonly code: string;
  readonly area: Area;
  /** A node may report a problem as a note while the problem is young. */
  readonly severity: Severity;
  readonly lifetime: Lifetime;
}

type Entry = Omit<Declaration, 'area' | 'code'> & { readonly code?: string };

/** `code` is needed only where it differs from the entry's name, because one released code covers several cases. */
const entryOf =
  (severity: Severity) =>
  (lifetime: Lifetime, texts: Texts & Pick<Entry, 'code'>): Entry => ({ ...texts, severity, lifetime });
export const problem = entryOf('problem');
export const notChecked = entryOf('notChecked');
export const note = entryOf('note');

export const inArea = <Name extends string>(
  area: Area,
  entries: Readonly<Record<Name, Entry>>,
): Readonly<Record<Name, Declaration>> =>
  Object.fromEntries(
    Object.entries<Entry>(entries).map(([name, entry]) => [
      name,
      { ...entry, area, code: entry.code ?? name },
    ]),
  ) as Record<Name, Declaration>;
