/**
 * Resets the HTTP/2 stream of a server call. The status of a call is sent after everything that was written before. If the
 * client does not read, it is never sent, and the stream with its buffers would live as long as the connection.
 *
 * grpc-js (pinned to 1.14.7) has no API for this: the stream is found through private fields. If these change, the functions do
 * nothing, and test/quick/rpc/sessions.test.ts fails.
 */

import { constants } from 'node:http2';

/** How long a client has to read the status before the reset. Unit: ms. */
export const GRACE_MS = 1_000;

interface Closable {
  close(code: number): void;
}

export function resetStream(
  call: { once(event: 'cancelled', listener: () => void): unknown },
  graceMs: number = GRACE_MS,
): void {
  const timer = setTimeout(() => resetStreamNow(field(call, 'call')), graceMs);
  call.once('cancelled', () => {
    clearTimeout(timer);
  });
}

/** Like `resetStream`, without the grace period. @param call as passed to an interceptor */
export function resetStreamNow(call: unknown): void {
  // grpc-js clients report this code as RESOURCE_EXHAUSTED.
  streamOf(call)?.close(constants.NGHTTP2_ENHANCE_YOUR_CALM);
}

/** Each interceptor wraps the next call; the innermost one has the stream. */
function streamOf(call: unknown): Closable | null {
  let layer = call;
  for (let depth = 0; depth < 16 && layer !== undefined; depth += 1) {
    const stream = field(layer, 'stream');
    if (isClosable(stream)) return stream;
    layer = field(layer, 'nextCall');
  }
  return null;
}

const field = (owner: unknown, name: string): unknown =>
  typeof owner === 'object' && owner !== null
    ? (owner as Readonly<Record<string, unknown>>)[name]
    : undefined;

const isClosable = (value: unknown): value is Closable => typeof field(value, 'close') === 'function';
