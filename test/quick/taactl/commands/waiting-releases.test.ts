/** Tests when `taactl recovery release` skips a held TSA because another order about that TSA awaits approval. */

import test from 'ava';
import { encode } from '#base/cbor.js';
import type { Connection } from '#operations/cluster-client/connection.js';
import { waitingReleases } from '#operations/procedures/recovery/findings.js';
import { statementOf, type Order } from '#state-machine/orders/index.js';
import { taiNs } from '#base/time/types.js';

const at = taiNs(1_800_000_000_000_000_000n);
const proposed: readonly Order[] = [
  { command: 'releaseClient', device: 'd-by-habit', reason: 'the TSA asked for it' },
  { command: 'releaseHeld', recoveredAt: at, devices: ['d-reviewed'], staff: [], reason: 'checked' },
];
const records = proposed.map((order) => {
  const statement = statementOf({ cluster: 'taa.test', nonce: new Uint8Array(16), expires: at, order });
  return encode({ v: 1, type: 'orderProposed', statement });
});
const orders = proposed.map(({ command }, leaf) => ({ command, leafIndex: BigInt(leaf) }));
const connection = {
  call: (_method: string, { start = 0 }: { readonly start?: number }) =>
    Promise.resolve({ value: { orders, leaves: records.slice(start, start + 1) } }),
} as unknown as Connection;

test('a waiting `client release` does not keep `recovery release` from ending a hold', async (t) => {
  t.deepEqual([...(await waitingReleases(connection, { firstAudit: 1_000_000 }))], [['d-reviewed', '1']]);
});

test('before version 7, a waiting `client release` is what ends a hold, so it is not proposed twice', async (t) => {
  t.deepEqual([...(await waitingReleases(connection, { firstAudit: null }))], [['d-by-habit', '0']]);
});
