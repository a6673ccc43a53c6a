/**
 * What a device states about the checks that a token passes before it leaves the TSA. The report is signed with the readings of each audit,
 * so it holds for exactly the lease of that audit. No node can alter or withhold it, and a device that is reconfigured, or goes back to an
 * older release, keeps no earlier claim.
 */

import { equalBytes } from '#base/bytes.js';
import { encode, type CborMap } from '#base/cbor.js';
import { CborReader, isMap, orNull } from '#base/cbor-reader.js';
import type { Feature } from './features.js';

/** The strongest first. */
export const interlockChecks = ['token', 'clock', 'hostClock'] as const;

/** What a device checks before a token leaves. */
export interface InterlockReport {
  /** `token`: a gate checks each token. `clock`: the TSA checks its clock before each token. `hostClock`: neither happens. */
  readonly checks: (typeof interlockChecks)[number];
  /** The device asks its TSA for tokens of its own, and gets them. */
  readonly probed: boolean;
  /** No token leaves before its hash is stored for the log. */
  readonly records: boolean;
  /**
   * The bounds of the TSA's clock − UTC in ns, if the last probes have shown that it is not zero. Audits measure only the host's clock, so
   * nothing else could disprove the accuracy that the tokens state. It is sent from state machine version 10 on.
   */
  readonly probedOffset?: { readonly low: bigint; readonly high: bigint };
  /**
   * The same bounds, from a probe that has shown the clock outside the limit until probes have confirmed it again. Meanwhile a passed audit
   * of the host does not end the doubt about that clock. It is sent from state machine version 10 on.
   */
  readonly wrongProbe?: { readonly low: bigint; readonly high: bigint };
}

const readBounds = (bounds: CborReader) => ({ low: bounds.int64('low'), high: bounds.int64('high') });

/** @throws CborError */
export const readInterlockReport = (reader: CborReader): InterlockReport => ({
  checks: reader.oneOf('checks', interlockChecks),
  probed: reader.bool('probed'),
  records: reader.bool('records'),
  ...(reader.has('probedOffset') && { probedOffset: reader.map('probedOffset', readBounds) }),
  ...(reader.has('wrongProbe') && { wrongProbe: reader.map('wrongProbe', readBounds) }),
});

export const isSameReport = (a: InterlockReport, b: InterlockReport | null): boolean =>
  b !== null && equalBytes(encode({ ...a }), encode({ ...b }));

/** What a cluster needs to accept this report. */
export const featureOfReport = ({ probedOffset, wrongProbe }: InterlockReport): Feature =>
  (probedOffset ?? wrongProbe) === undefined ? 'interlockReports' : 'probedOffsets';

/** The report in a `measurement` record or in decoded readings; null if there is none that this program understands. Never throws. */
export function interlockIn(record: CborMap): InterlockReport | null {
  const report = record.get('interlock') ?? null;
  return isMap(report) ? orNull(() => readInterlockReport(new CborReader(report, 'interlock'))) : null;
}
