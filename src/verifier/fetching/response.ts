/** Reads the HTTP response to a request for a TAA's published file, up to a size limit, for the verification page and `Verifier`. */

import { concat } from '#base/bytes.js';
import { codeOf, messageOf } from '#base/thrown.js';
import { maxBytesOfPublished } from '#evidence/published/names.js';
import { DownloadError } from './faults.js';
import { unlessStalled } from './stall.js';
import type { Reply } from './transport.js';

/** `fetch` says only "fetch failed", and leaves the rest to the cause. */
export function downloadError(cause: 'unreachable' | 'interrupted', error: unknown): DownloadError {
  const inner = error instanceof Error ? error.cause : undefined;
  const detail =
    inner === undefined ? messageOf(error) : `${messageOf(error)}: ${messageOf(inner) || codeOf(inner)}`;
  return new DownloadError({ cause, detail });
}

/** @throws DownloadError */
export async function readResponse(name: string, response: Response): Promise<Reply> {
  const { status, body } = response;
  // A caller's stand-in for a response may have no headers.
  const header = (field: string): string | null =>
    (response as Partial<Response>).headers?.get(field) ?? null;
  try {
    if (status === 200 && body !== null)
      return { status, header, bytes: await readBody(body, maxBytesOfPublished(name) ?? 0) };
    // A body that nobody reads would keep its connection.
    await body?.cancel();
    return { status, header, bytes: new Uint8Array(0) };
  } catch (error) {
    throw downloadError('interrupted', error);
  }
}

/** Stops just beyond `maxBytes`. */
export function readBody(body: ReadableStream<Uint8Array>, maxBytes: number): Promise<Uint8Array> {
  return unlessStalled(async (signal, onData) => {
    const reader = body.getReader();
    const stop = (): void => void reader.cancel().catch(() => undefined);
    signal.addEventListener('abort', stop);
    const parts: Uint8Array[] = [];
    for (let size = 0; size <= maxBytes;) {
      const { done, value } = await reader.read();
      if (done) break;
      parts.push(value);
      size += value.length;
      onData(value.length);
    }
    stop();
    signal.throwIfAborted();
    return concat(parts);
  });
}
