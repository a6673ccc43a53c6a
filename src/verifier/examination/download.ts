/** How the page and `Verifier` read a web server's response to the request for a published file, and when they ask again. */

import { HOUR, type TaiNs } from '#base/time/types.js';
import { maxBytesOfPublished, meansNotPublished } from '#evidence/published/names.js';

/**
 * A TAA publishes at once after a theft, so the default `interval` is how long a reader may overlook one. A present time that goes back
 * counts too. Otherwise one check with a wrong date would keep a file fresh until that date.
 */
export const isDueAgain = (askedAt: TaiNs, now: TaiNs, interval: bigint = HOUR): boolean =>
  now - askedAt >= interval || askedAt - now >= interval;

/** @throws Error if a published file of this name cannot be so large */
export function requirePublishedSize(name: string, size: number): void {
  if (size > (maxBytesOfPublished(name) ?? 0)) throw new Error('the file is larger than any genuine one');
}

/**
 * The same response, with a body that fails once it is too large for this name.
 * @returns null if the file is not published
 * @throws Error if the server has failed
 */
export async function limitedDownload(name: string, response: Response): Promise<Response | null> {
  if (!response.ok) {
    // A body that nobody reads would keep its connection.
    await response.body?.cancel();
    if (meansNotPublished(response.status)) return null;
    throw new Error(`the server answered with the status ${response.status}`);
  }
  let size = 0;
  const limit = new TransformStream<Uint8Array, Uint8Array>({
    transform(chunk, stream): void {
      size += chunk.length;
      requirePublishedSize(name, size);
      stream.enqueue(chunk);
    },
  });
  return new Response(response.body?.pipeThrough(limit));
}
