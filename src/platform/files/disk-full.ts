/** Recognises a full volume in the errors of the system and of the database engines. */

import { codeOf, messageOf } from '#base/thrown.js';

/** Whether the volume is full, which is a temporary condition and not damage. */
export function isDiskFull(cause: unknown): boolean {
  if (/No space left|ENOSPC|EDQUOT|quota/i.test(`${messageOf(cause)} ${codeOf(cause)}`)) return true;
  // Engines wrap the system's error.
  return cause instanceof Error && cause.cause !== undefined && isDiskFull(cause.cause);
}
