/**
 * Notices recognise a drill by the reason of its orders alone, because the proof that reports use needs the whole history, and can be
 * withdrawn after a notice has gone. taactl and the console therefore refuse that reason wherever a person types one.
 */

import { DRILL_REASON } from '#state-machine/register/stop-drill.js';
import { oneLine } from './template.js';

/** Compares the reason as a notice shows it, so that a space or a line break makes no difference. */
export const isDrillReason = (reason: string): boolean => oneLine(reason) === DRILL_REASON;

export const DRILL_REASON_REFUSAL =
  'this reason is reserved for taactl drill stop, because it makes notices say that nothing has failed; give the reason in your own words';
