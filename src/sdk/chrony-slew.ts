/**
 * Judges whether the host's chrony.conf agrees with the rate error that the SDK assumes of the monotonic clock. The SDK's interlock and
 * `taa-agent check` both take their verdict from here.
 *
 * chronyd also slews the monotonic clock, by default by up to 83,333 ppm. At that rate, 24 s are enough to correct a clock that was two
 * seconds behind. The SDK confirms a token's time afterwards, by extrapolating the nodes' time backwards with the monotonic clock. Across
 * such a slew, it would confirm tokens that were two seconds wrong.
 */

import { messageOf } from '#base/thrown.js';
import {
  findChronyFiles,
  readClockAdjustments,
  readInBackground,
  UnclearIncludeError,
  type ClockAdjustments,
} from '#platform/files/chrony/configuration.js';
import { findMalformedLine } from '#platform/files/chrony/directives.js';
import type { FastSlew } from './core/interlock.js';
import { DEFAULT_RATE_ERROR_PPB } from './core/time-bound.js';

/** The part of the rate error that the crystal itself may take. */
const CRYSTAL_PPB = 100_000;

/** The fastest slew that an assumed rate error covers, in parts per million. */
export const coveredSlewPpm = (rateErrorPpb = DEFAULT_RATE_ERROR_PPB): number =>
  (rateErrorPpb - CRYSTAL_PPB) / 1000;

export interface SlewSettings {
  /** Undefined: the files in the usual places are judged. */
  readonly file: string | undefined;
  readonly rateErrorPpb?: number | undefined;
}

/**
 * The settings of the check that closes the interlock; null if the TSA is not checked. A laboratory runs on anybody's computer, so its
 * TSAs are checked only if they name a file.
 * @param configuration the option `chronyConfiguration`
 */
export function slewSettingsOf(
  configuration: string | false | undefined,
  isLaboratory: boolean,
  rateErrorPpb?: number,
): SlewSettings | null {
  if (configuration === false || (configuration === undefined && isLaboratory)) return null;
  return { file: configuration, rateErrorPpb };
}

/** The verdict about one file, with all that it includes. `slew` is what closes the interlock. */
export type SlewVerdict = { readonly file: string } & (
  | { readonly kind: 'covered'; readonly adjustments: ClockAdjustments; readonly slew: null }
  | { readonly kind: 'tooFast'; readonly adjustments: ClockAdjustments; readonly slew: FastSlew }
  /** What was read proves nothing, because the last `maxslewrate` counts. */
  | { readonly kind: 'unreadable'; readonly slew: FastSlew }
);

export const chronyFilesOf = (named: string | undefined): readonly string[] =>
  named === undefined ? findChronyFiles() : [named];

/** One verdict for each file that the host has. Never rejects, and does not wait for ever for a file that hangs. */
export function judgeSlew({
  file: named,
  rateErrorPpb = DEFAULT_RATE_ERROR_PPB,
}: SlewSettings): Promise<readonly SlewVerdict[]> {
  return Promise.all(chronyFilesOf(named).map((file) => judgeFile(file, rateErrorPpb)));
}

class MalformedLineError extends Error {}

async function readWellFormedText(file: string): Promise<string> {
  const text = await readInBackground.readText(file);
  const line = findMalformedLine(text);
  if (line !== undefined)
    throw new MalformedLineError(`${file} has the malformed line ${JSON.stringify(line)}`);
  return text;
}

function remedyForUnread(file: string, error: unknown): string {
  if (error instanceof MalformedLineError)
    return 'write that line with plain spaces and without a comment after it, and restart chronyd';
  if (error instanceof UnclearIncludeError)
    return 'write that include or confdir with an absolute path, without a comment after it, and with no wildcard but *, ? or a set such as [0-9] in the file name';
  return `let the account of this program read ${file} and all that it includes`;
}

async function judgeFile(file: string, rateErrorPpb: number): Promise<SlewVerdict> {
  let adjustments: ClockAdjustments;
  try {
    const access = { ...readInBackground, readText: readWellFormedText };
    adjustments = await readClockAdjustments(file, access, 'ignore');
  } catch (error) {
    const reason = `chronyd's maxslewrate is not known: ${messageOf(error)}`;
    return { kind: 'unreadable', file, slew: { reason, remedy: remedyForUnread(file, error) } };
  }
  if (adjustments.maxSlewPpm <= coveredSlewPpm(rateErrorPpb))
    return { kind: 'covered', file, adjustments, slew: null };
  const slew = {
    reason: `${file} lets chronyd slew the clock by ${adjustments.maxSlewPpm} ppm, so leases and the times of tokens may be wrong`,
    remedy: remedyFor(file, rateErrorPpb),
  };
  return { kind: 'tooFast', file, adjustments, slew };
}

function remedyFor(file: string, rateErrorPpb: number): string {
  // With "maxslewrate 0", chronyd could not correct the clock at all.
  if (coveredSlewPpm(rateErrorPpb) <= 0)
    return `raise \`rateErrorPpb\` to ${DEFAULT_RATE_ERROR_PPB}, ${remedyFor(file, DEFAULT_RATE_ERROR_PPB)}`;
  return `add "maxslewrate ${coveredSlewPpm(rateErrorPpb)}" at the end of ${file}, and restart chronyd`;
}
