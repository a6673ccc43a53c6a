/** For nodes in tests of other services: it knows no certificate. */

import type { ExpiryBackend } from '#rpc/backend.js';

export const noExpiries: ExpiryBackend = {
  list: () => [],
  presented: () => undefined,
  refresh: () => Promise.resolve(),
  endingBefore: () => Promise.resolve([]),
  upload: () => Promise.resolve(''),
  newest: () => Promise.resolve(new Uint8Array(0)),
};
