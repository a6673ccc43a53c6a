/**
 * What a cluster must have finished before it closes, and what it still accepts afterwards.
 *
 *   ── termination announced ── service ends ────── 30 days ────── closing ── anchors, erasures, new doubts ──▶
 *
 * Invariant: after the closing, nothing enters the log that could give a token a better answer. Nodes go on recording what concerns
 * only themselves, such as their starts and the keys that they destroy.
 */

import type { CborReader } from '#base/cbor-reader.js';
import { posixLabel } from '#base/calendar.js';
import { builtinLeapTable, posixNsFromTai } from '#base/time/leap-table.js';
import { formatMonth } from '#base/time/month.js';
import { NS_PER_S, taiNs, type TaiNs } from '#base/time/types.js';
import { dayOf, formatDay } from '#evidence/coverage/statement.js';
import { CLOSING_WAIT, type Closing } from '#evidence/doubts/closing.js';
import type { Command } from '../commands/commands.js';
import type { State } from '../state.js';
import { monthOfTai } from './reports.js';

/** A refusal names this many subscribers, so that it stays readable. */
const MAX_NAMED = 5;

/** Since when the service has ended for everybody; null if it has not. */
export const serviceEndedAt = (interruptions: State['interruptions']): TaiNs | null =>
  interruptions.find(({ scope, isFinal, hasBegun }) => scope.of === 'all' && isFinal && hasBegun)?.from ??
  null;

/** What is missing for the closing, each as a clause with its remedy. */
export function obstaclesToClosing(state: State, time: TaiNs): readonly string[] {
  const endedAt = serviceEndedAt(state.interruptions);
  const ofEnd =
    endedAt === null
      ? ['no termination for all subscribers is in force (taactl service terminate --all)']
      : [waitAfter(endedAt, time), lastReports(state, endedAt), lastCoverage(state, endedAt)];
  return [...ofEnd, ...openDoubts(state)].filter((obstacle) => obstacle !== null);
}

function waitAfter(endedAt: TaiNs, time: TaiNs): string | null {
  const from = taiNs(endedAt + CLOSING_WAIT);
  const label = posixLabel(Number(posixNsFromTai(from, builtinLeapTable) / NS_PER_S));
  return time < from ? `the 30 days after the end of the service last until ${label}` : null;
}

/** A later month will do, because nodes make no reports for months that a long outage has made them miss. */
function lastReports({ devices, reports }: State, endedAt: TaiNs): string | null {
  const last = monthOfTai(endedAt);
  const waiting = new Set(Array.from(devices.values(), ({ device }) => device.subscriber));
  for (const { subscriber, month, confirmed } of reports.made.values())
    if (month >= last && confirmed !== null) waiting.delete(subscriber);
  if (waiting.size === 0) return null;
  const named = [...waiting].sort().slice(0, MAX_NAMED).join(', ');
  const others = waiting.size > MAX_NAMED ? ` and ${waiting.size - MAX_NAMED} more` : '';
  return `the report on ${formatMonth(last)} is not yet made and confirmed for ${named}${others}`;
}

function lastCoverage({ coverage }: State, endedAt: TaiNs): string | null {
  const next = Math.min(...(coverage?.devices ?? []).map(({ day }) => day));
  return next > dayOf(endedAt)
    ? null
    : `the coverage statements from ${formatDay(next)} to ${formatDay(dayOf(endedAt))} are not yet recorded`;
}

function openDoubts({ doubts, recoveries }: State): readonly (string | null)[] {
  const proposed = doubts.proposed?.length ?? 0;
  return [
    recoveries.at(-1)?.isConfirmed === false
      ? 'the last recovery is not reviewed (taactl recovery review)'
      : null,
    doubts.unknownUntil !== null || doubts.historyUnknownUntil !== undefined
      ? 'earlier doubts are not entered (taactl doubt enter)'
      : null,
    proposed > 0
      ? `people must decide on each proposed doubt, of which there are ${proposed} (taactl doubt list)`
      : null,
  ];
}

/** Whether a closed cluster refuses this command of a node. Orders say so in their own declarations. */
export function isEndedByClosing(command: Command): boolean {
  // A new doubt still corrects the reports that exist.
  if (command.kind === 'report') return command.number === 1;
  return ['measure', 'tokenFailure', 'deviceReport', 'enterUnits', 'ntpKeyIssued'].includes(command.kind);
}

/** @throws CborError */
export const readClosing = (reader: CborReader): Closing => ({
  at: taiNs(reader.int64('at')),
  ...(reader.has('successor') && { successor: reader.bytes('successor', { length: 32 }) }),
});
