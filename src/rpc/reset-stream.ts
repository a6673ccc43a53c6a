/**
 * Resets the HTTP/2 stream of a server call. The status of a call is sent after everything that was written before. If the
 * client does not read, it is never sent, and the stream with its buffers would live as long as the connection.
 */

import { constants } from 'node:http2';
import { http2StreamOf } from './http2-stream.js';

/** How long a client has to read the status before the reset. Unit: ms. */
export const GRACE_MS = 1_000;

export function resetStream(call: { once(event: 'cancelled', listener: () => void): unknown }): void {
  const timer = setTimeout(() => resetStreamNow(call), GRACE_MS);
  call.once('cancelled', () => {
    clearTimeout(timer);
  });
}

/** Like `resetStream`, without the grace period. */
export function resetStreamNow(call: unknown): void {
  // grpc-js clients report this code as RESOURCE_EXHAUSTED.
  http2StreamOf(call)?.close(constants.NGHTTP2_ENHANCE_YOUR_CALM);
}
