/**
 * Judges whether the host's chrony.conf agrees with the rate error that the SDK assumes of the monotonic clock. The SDK's interlock and
 * `taa-agent check` both take their verdict from here.
 *
 * chronyd also slews the monotonic clock, by default by up to 83,333 ppm. At that rate, a clock that was 2 s behind is right again after
 * 24 s. The SDK would carry the time of the nodes back over those seconds, and confirm tokens that were 2 s wrong.
 */

import { messageOf } from '#base/thrown.js';
import {
  findChronyFile,
  readClockAdjustments,
  readInBackground,
  type ClockAdjustments,
} from '#platform/files/chrony/configuration.js';
import type { FastSlew } from './core/interlock.js';
import { DEFAULT_RATE_ERROR_PPB } from './core/time-bound.js';

/** The part of the rate error that the crystal itself may take. */
const CRYSTAL_PPB = 100_000;

/** The fastest slew that an assumed rate error covers, in parts per million. */
export const coveredSlewPpm = (rateErrorPpb = DEFAULT_RATE_ERROR_PPB): number =>
  (rateErrorPpb - CRYSTAL_PPB) / 1000;

export interface SlewSettings {
  /** Undefined: the file is looked for in the usual places. */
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

interface WholeFile {
  readonly file: string;
  readonly adjustments: ClockAdjustments;
}

export type SlewVerdict =
  | { readonly kind: 'noFile' }
  /** The file, or one that it includes. What was read proves nothing, because the last `maxslewrate` counts. */
  | { readonly kind: 'unreadable'; readonly detail: string }
  | ({ readonly kind: 'covered' } & WholeFile)
  | ({ readonly kind: 'tooFast'; readonly slew: FastSlew } & WholeFile);

/** Never rejects, and does not wait for ever for a file that hangs. */
export async function judgeSlew({
  file: named,
  rateErrorPpb = DEFAULT_RATE_ERROR_PPB,
}: SlewSettings): Promise<SlewVerdict> {
  let file: string | undefined;
  let adjustments: ClockAdjustments;
  try {
    // Under `node --permission`, even looking for a file throws.
    file = named ?? findChronyFile();
    if (file === undefined) return { kind: 'noFile' };
    adjustments = await readClockAdjustments(file, readInBackground);
  } catch (error) {
    return { kind: 'unreadable', detail: `chronyd's maxslewrate is not known: ${messageOf(error)}` };
  }
  if (adjustments.maxSlewPpm <= coveredSlewPpm(rateErrorPpb)) return { kind: 'covered', file, adjustments };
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
