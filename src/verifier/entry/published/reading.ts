/** Wraps the caller's `read` function, which fetches a TAA's published files, as the `Transport` that the verifier uses. */

import { codeOf } from '#base/thrown.js';
import { downloadError, readResponse } from '../../fetching/response.js';
import { unlessStalled } from '../../fetching/stall.js';
import { withRetries, type Transport } from '../../fetching/transport.js';
import { isBytes } from '../arguments.js';
import type { ReadPublished } from '../options.js';

/** `instanceof` would refuse the response of another library. */
const isResponse = (value: unknown): value is Response =>
  typeof value === 'object' && value !== null && 'status' in value && 'body' in value;

/** The transport throws a TypeError if `read` returns something of a wrong type, which is the caller's mistake and no failure of the server. */
export function transportOf(read: ReadPublished): Transport {
  return withRetries(async (name) => {
    const given = await callRead(read, name);
    if (given == null) return null;
    // A copy, because the caller may use its buffer again.
    if (isBytes(given)) return new Uint8Array(given);
    if (isResponse(given)) return readResponse(name, given);
    throw new TypeError('read must return a Response, the contents of the file as a Uint8Array, or null');
  });
}

async function callRead(read: ReadPublished, name: string): Promise<unknown> {
  try {
    return await unlessStalled(async (signal) => read(name, { signal }));
  } catch (error) {
    if (codeOf(error) === 'ENOENT') return null;
    throw downloadError('unreachable', error);
  }
}
