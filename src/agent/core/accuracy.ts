/** Reports when the agent's probes find the TSA's clock within the limit, but possibly outside the accuracy that the TSA's tokens state. */

import type { InterlockReport } from '#evidence/interlock-report.js';
import { disprovesAccuracy } from '#evidence/moment/accuracy.js';
import { finding } from './findings.js';
import type { AgentFinding } from './status.js';
import { formatOffset, type OffsetBounds } from './tokens.js';

export interface ProbedClock {
  readonly offset: OffsetBounds;
  /** As its tokens state it, in ns; zero if they state none. */
  readonly accuracy: bigint;
}

/** Every proven error is reported, because a client's token may state a finer accuracy than that of a probe. */
export const probedOffsetField = (probed: ProbedClock | undefined): Pick<InterlockReport, 'probedOffset'> =>
  probed !== undefined && disprovesAccuracy(0n, probed.offset) ? { probedOffset: probed.offset } : {};

export function accuracyFindings(probed: ProbedClock | undefined): readonly AgentFinding[] {
  if (probed === undefined || probed.accuracy === 0n || !disprovesAccuracy(probed.accuracy, probed.offset))
    return [];
  const { low, high } = probed.offset;
  return [
    finding(
      'note',
      'ACCURACY_DISPROVED',
      `the tokens state an accuracy of ±${Number(probed.accuracy) / 1e6} ms, but probes found the TSA ${formatOffset(low > 0n ? low : high)}; correct the TSA's clock, or let the TSA state a wider accuracy`,
    ),
  ];
}
