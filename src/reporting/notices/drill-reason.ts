/**
 * Recognises the fixed reason text that marks the orders of a drill. A notice calls a stop a drill by that text alone, so `taactl` and the
 * console refuse the text wherever a person types a reason. Monthly reports also require that the register announced the drill. Notices cannot
 * do so, because that check needs the whole history, and its result can change after a notice was sent.
 */

import { DRILL_REASON } from '#state-machine/register/stop-drill.js';
import { oneLine } from './template.js';

/** Compares the reason as a notice shows it, so that a space or a line break makes no difference. */
export const isDrillReason = (reason: string): boolean => oneLine(reason) === DRILL_REASON;

export const DRILL_REASON_REFUSAL =
  'this reason is reserved for taactl drill stop, because it makes notices say that nothing has failed; give the reason in your own words';
