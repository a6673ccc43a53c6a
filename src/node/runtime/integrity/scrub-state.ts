/**
 * Stores the progress of the scrub, and the damage that it has found, in the file `scrub` of the data directory: JSON with a checksum. If the
 * file is missing, a new pass over the data begins. If the file is damaged, the whole pass is due at once, because the file may have listed
 * damage. Times are POSIX ms of the host.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { StorageDamage } from '#state-machine/commands/node-commands.js';
import { bytesOf } from '#base/bytes.js';
import { codeOf } from '#base/thrown.js';
import { writeFileAtomically } from '#platform/files/atomic-file.js';
import { seal, unseal } from '../../store/sealed-value.js';
import type { Piece } from './pieces.js';

export interface ScrubState {
  passStartedMs: number;
  nextBundle: number;
  /** Whether this pass completes a rebuilt ledger. */
  isAfterRebuild: boolean;
  /** How many processes in a row have ended while they read. */
  interruptedReads: number;
  /** By name: the pieces that are damaged, or cannot be checked because the tile above them is. */
  readonly damaged: Record<string, Piece>;
  /** From the first damage until all is repaired. */
  incident: { readonly cause: string; repaired: number } | null;
  lastDamageMs: number | null;
  /** Waits for a quorum, or for a state machine version that records damage. */
  unrecorded: readonly StorageDamage[];
}

/** Part of the checksum, so that a file of another format counts as damaged. */
const FORMAT = bytesOf('scrub 1');

export function readScrubState(dataDirectory: string, nowMs: number): ScrubState {
  try {
    const payload = unseal(FORMAT, readFileSync(join(dataDirectory, 'scrub')));
    if (payload !== null) return JSON.parse(Buffer.from(payload).toString()) as ScrubState;
  } catch (error) {
    if (codeOf(error) === 'ENOENT') return newPass(nowMs);
  }
  return newPass(0);
}

function newPass(passStartedMs: number): ScrubState {
  return {
    passStartedMs,
    nextBundle: 0,
    isAfterRebuild: false,
    interruptedReads: 0,
    damaged: {},
    incident: null,
    lastDamageMs: null,
    unrecorded: [],
  };
}

export const writeScrubState = (dataDirectory: string, state: ScrubState): Promise<void> =>
  writeFileAtomically(join(dataDirectory, 'scrub'), seal(FORMAT, Buffer.from(JSON.stringify(state))));

/** How many bundles the pass should have read by now. After a downtime it catches up; if the host's clock went back, it ends at once. */
export function bundlesDue(passAgeMs: number, periodMs: number, bundles: number): number {
  return passAgeMs < 0 || passAgeMs >= periodMs ? bundles : Math.floor((passAgeMs / periodMs) * bundles);
}
