/**
 * The statement extension with the evidence for the auditor's clock: how the measurement was confirmed, and what the
 * other nodes and the monitor sources said of the clock and its reference (docs/reference/formats.md).
 *
 * Older statements do not have it. Older verifiers ignore it, because it is not critical.
 */

import {
  peerVerdicts,
  referenceAnomalies,
  type PeerVerdict,
  type ReferenceAnomaly,
} from '#base/time/types.js';
import { oneOf, record } from '#base/der-codec.js';

/** `reference`: a later sample of the reference. `peers`: two later rounds in which a majority of the nodes agreed. */
export const confirmations = ['reference', 'peers'] as const;
export type ConfirmedBy = (typeof confirmations)[number];

/** How the clock of the measuring node was confirmed before the certificate was signed. */
export interface ClockConfirmation {
  /** What agreed with the clock after the measurement, which shows that the clock was right before and after it. */
  readonly by: ConfirmedBy;
  /** What a majority of the nodes' clocks said of the auditor's while it measured. */
  readonly peers: PeerVerdict;
  /** What the monitor sources said of the reference while it measured. */
  readonly anomaly: ReferenceAnomaly;
}

export const clockConfirmation = record<ClockConfirmation>({
  by: oneOf(confirmations),
  peers: oneOf(peerVerdicts),
  anomaly: oneOf(referenceAnomalies),
});
