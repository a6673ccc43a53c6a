/** A stub of `ExpiryBackend` that knows no certificate, for tests of the other gRPC services. */

import type { ExpiryBackend } from '#rpc/backend.js';

export const noExpiries: ExpiryBackend = {
  list: () => [],
  presented: () => undefined,
  refresh: () => Promise.resolve(),
  endingBefore: () => Promise.resolve([]),
  upload: () => Promise.resolve(''),
  newest: () => Promise.resolve(new Uint8Array(0)),
};
