/**
 * Recognises the fixed reason text that marks the orders of a drill. A notice calls a stop a drill by that text alone. Monthly reports use a
 * stronger proof, but that proof needs the whole history, and can be withdrawn after a notice was sent. So `taactl` and the console refuse
 * the text wherever a person types a reason.
 */

import { DRILL_REASON } from '#state-machine/register/stop-drill.js';
import { oneLine } from './template.js';

/** Compares the reason as a notice shows it, so that a space or a line break makes no difference. */
export const isDrillReason = (reason: string): boolean => oneLine(reason) === DRILL_REASON;

export const DRILL_REASON_REFUSAL =
  'this reason is reserved for taactl drill stop, because it makes notices say that nothing has failed; give the reason in your own words';
