/** Calls the caller's function that reads a published file, and turns whatever it gives into bytes or a reason. */

import { codeOf, messageOf } from '#base/thrown.js';
import { limitedDownload, requirePublishedSize } from '../../examination/download.js';
import { isBytes } from '../arguments.js';
import type { ReadPublished } from '../options.js';

export type Reading =
  | { readonly is: 'read'; readonly bytes: Uint8Array }
  | { readonly is: 'notPublished' | 'failed'; readonly reason: string };

const notPublished: Reading = { is: 'notPublished', reason: 'the folder has no such file' };

/** `instanceof` would refuse the response of another library. */
const isResponse = (value: unknown): value is Response =>
  typeof value === 'object' && value !== null && 'status' in value && 'body' in value;

/** @throws TypeError if `read` returns something of a wrong type, which is the caller's mistake and no failure of the server */
export async function readPublished(read: ReadPublished, name: string): Promise<Reading> {
  try {
    const given: unknown = await read(name);
    if (given == null) return notPublished;
    if (isBytes(given)) {
      requirePublishedSize(name, given.length);
      // A copy, because the caller may use its buffer again.
      return { is: 'read', bytes: new Uint8Array(given) };
    }
    if (isResponse(given)) {
      const download = await limitedDownload(name, given);
      return download === null ? notPublished : { is: 'read', bytes: await download.bytes() };
    }
  } catch (error) {
    return codeOf(error) === 'ENOENT' ? notPublished : { is: 'failed', reason: reasonOf(error) };
  }
  throw new TypeError('read must return a Response, the contents of the file as a Uint8Array, or null');
}

/** `fetch` says only "fetch failed", and leaves the rest to the cause. */
function reasonOf(error: unknown): string {
  const cause = error instanceof Error ? error.cause : undefined;
  return cause === undefined ? messageOf(error) : `${messageOf(error)}: ${messageOf(cause) || codeOf(cause)}`;
}
