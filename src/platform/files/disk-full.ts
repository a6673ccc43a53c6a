/** Recognises the errors with which the operating system and the database engines report a full disk. */

import { codeOf, messageOf } from '#base/thrown.js';

/** Whether the volume is full, which is a temporary condition and not damage. */
export function isDiskFull(cause: unknown): boolean {
  if (/No space left|ENOSPC|EDQUOT|quota/i.test(`${messageOf(cause)} ${codeOf(cause)}`)) return true;
  // Engines wrap the system's error.
  return cause instanceof Error && cause.cause !== undefined && isDiskFull(cause.cause);
}
