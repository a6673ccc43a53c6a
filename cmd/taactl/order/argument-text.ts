/** Converts a text for subscribers, given as an argument such as `"$(cat FILE)"`, to bytes. Refuses a text that was not in UTF-8. */

import { bytesOf } from '#base/bytes.js';
import { usageError } from '#operations/cluster-client/errors.js';

/** Node decodes arguments as UTF-8, so the bytes of any other encoding are already lost. @throws CliError usage */
export function argumentBytes(flag: string, text: string): Uint8Array {
  if (text.includes('\ufffd'))
    throw usageError(`${flag} is not in UTF-8; set the terminal to UTF-8, or save the text's file as UTF-8`);
  return bytesOf(text);
}
