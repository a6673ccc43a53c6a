/** Tests the time limits of a document's upload to the cluster, with a virtual clock. */

import { mock } from 'node:test';
import test from 'ava';
import type { Connection } from '#operations/cluster-client/connection.js';
import { documentOf, sendDocument } from '#operations/cluster-client/documents.js';
import { mockTimers } from '../../../support/mock-timers.js';

const MINUTE_MS = 60_000;

test.serial('the five minutes for replication begin after the upload, however long that took', async (t) => {
  mockTimers(t, { apis: ['Date'] });
  let minutesAfterUpload = 0;
  const call = (_method: string, { at, data }: { at: number; data: Uint8Array }) => {
    if (at > 0 && data.length === 0) minutesAfterUpload += 1;
    mock.timers.tick(data.length > 0 ? 10 * MINUTE_MS : MINUTE_MS);
    return Promise.resolve({ value: { have: at + data.length, holders: ['n1'], needed: 2 } });
  };
  const document = documentOf(Uint8Array.of(1), new Uint8Array(1_000));
  await t.throwsAsync(sendDocument({ call } as unknown as Connection, document), {
    code: 'DOCUMENT_NOT_SPREAD',
  });
  t.is(minutesAfterUpload, 5);
});
