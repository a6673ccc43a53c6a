/** Tests that uploading many documents stays within a node's rate limit. */

import test from 'ava';
import type { Connection } from '#operations/cluster-client/connection.js';
import { documentOf, sendDocument } from '#operations/cluster-client/documents.js';
import { defaultLimits, TokenBucket } from '#rpc/limits.js';

test('uploads in a row stay within the rate of calls, even if the node answers at once', async (t) => {
  // A small burst shows with few uploads what the usual burst shows with thousands.
  const bucket = new TokenBucket(defaultLimits.callsPerSecond, 10, performance.now());
  let refused = 0;
  const call = () => {
    if (!bucket.take(performance.now())) refused += 1;
    return Promise.resolve({ value: { have: 1, holders: ['n1'], needed: 1 } });
  };
  const document = documentOf(Uint8Array.of(1), Uint8Array.of(2));
  for (let sent = 0; sent < 100; sent++) await sendDocument({ call } as unknown as Connection, document);
  t.is(refused, 0);
});
