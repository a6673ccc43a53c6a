/**
 * Delays the proposal of a failed audit by token that was measured before an outage, while the state machine would mistake it for a new
 * failure. Each such audit names a checkpoint. While that checkpoint counts as recent, the state machine compares the audit's tokens with the
 * current cluster time. If all sites stopped before the next record, the checkpoint still counts as recent after the outage, and the TSA
 * would seem to be behind by the whole outage.
 *
 * Invariant: an old failure is proposed only when the state machine will record it as delayed, under its own date.
 *
 *   true time    ─ checkpoint ── fail, all sites stop ── … ── sites start ── two minutes ── delayedFailure
 *   recent          [───────────────────────────────────────────────────────────────]
 */

import type { Command, Happened } from '#state-machine/commands/commands.js';
import { MAX_RECORDING_DELAY } from '#evidence/doubts/written-times.js';
import { readCheckpoint } from '#evidence/log/checkpoint.js';

/** @param recentFrom the size of the smallest checkpoint that is recent */
export function wouldPassForFresh(
  command: Command,
  happened: Happened,
  now: Happened,
  recentFrom: number,
): boolean {
  const note = command.kind === 'tokenFailure' ? command.facts.tokenAudit?.checkpoint : undefined;
  if (note === undefined || now.latest - happened.earliest <= MAX_RECORDING_DELAY) return false;
  return (readCheckpoint(note)?.checkpoint.size ?? -1) >= recentFrom;
}
