/** Widens the HTTP/2 flow-control window for uploads of documents, which would wait a round trip for every 64 KiB. grpc-js has no such server option. */

import type { ServerInterceptor } from '@grpc/grpc-js';
import { FILE_WINDOW_BYTES } from '#platform/wire/clients.js';
import { http2StreamOf } from './http2-stream.js';

/** The larger window costs no memory, because a request is received whole in any case. */
export function withUploadWindow(next: ServerInterceptor): ServerInterceptor {
  const widened = new WeakSet();
  return (method, call) => {
    const session = method.path.endsWith('/PutDocument') ? http2StreamOf(call)?.session : undefined;
    if (session !== undefined && !session.destroyed && !widened.has(session)) {
      widened.add(session);
      session.settings({ initialWindowSize: FILE_WINDOW_BYTES });
      session.setLocalWindowSize(FILE_WINDOW_BYTES);
    }
    return next(method, call);
  };
}
