/** Tests that the cluster client decodes every gRPC response by the same rules, and that JSON output still shows 64-bit integers as strings. */

import test from 'ava';
import { decode, protoNameOf } from '#operations/cluster-client/decode.js';
import type { Request } from '#operations/cluster-client/messages.js';
import { serviceDefinition } from '#platform/wire/descriptor.js';
import { withPlainNumbers } from '../../../../cmd/shared/output/plain-numbers.js';
import { receivedClients, receivedStatus } from '../../../support/operations/received.js';

const LATEST = (1n << 63n) - 1n;

test('64-bit integers become bigints at any depth, and texts that look like numbers or enum values stay texts', (t) => {
  const [client] = receivedClients([
    {
      subscriber: '123',
      stopReason: 'VERDICT_PASS',
      leaseEndTaiNs: String(LATEST),
      lastLowNs: '-5',
      tokenRate: 7,
      policy: { limitNs: '500' },
    },
  ]);
  t.like(client, {
    subscriber: '123',
    stopReason: 'VERDICT_PASS',
    leaseEndTaiNs: LATEST,
    lastLowNs: -5n,
    lastSequence: 0n,
    tokenRate: 7,
    policy: { limitNs: 500n },
    tokenAudit: null,
  });
  t.deepEqual<unknown, unknown>(decode('ListStandingTimesResponse', { timesTaiNs: ['1', '2'] }), {
    timesTaiNs: [1n, 2n],
  });
});

test('an enum value loses its prefix, and is null if it is unspecified or unknown', (t) => {
  t.like(receivedStatus({ role: 'RAFT_ROLE_PRE_CANDIDATE' }), { role: 'preCandidate', clockState: null });
  t.is(decode('GetStatusResponse', { role: 99 }).role as unknown, null);
  t.is(protoNameOf('RAFT_ROLE_', 'preCandidate'), 'RAFT_ROLE_PRE_CANDIDATE');
  t.is(protoNameOf('LINK_CHECK_', null), 'LINK_CHECK_UNSPECIFIED');
});

test('bytes are copied out of the message, also in a map', (t) => {
  const key = Buffer.from('a long message').subarray(2, 6);
  const { issuingKeys } = decode('GetRecoveryStateResponse', { issuingKeys: { n1: key } });
  t.deepEqual(issuingKeys.n1, new TextEncoder().encode('long'));
  t.is(issuingKeys.n1.buffer.byteLength, 4);
});

test('a request carries a bigint without loss', (t) => {
  const { ListAudits } = serviceDefinition('taa.v1.LogService');
  const request: Request<'ListAudits'> = { fromTaiNs: -LATEST, toTaiNs: LATEST };
  t.like(ListAudits.requestDeserialize(ListAudits.requestSerialize(request as never)), {
    fromTaiNs: String(-LATEST),
    toTaiNs: String(LATEST),
  });
});

test('JSON shows a bigint as a decimal string, with a plain number beside it', (t) => {
  t.is(
    JSON.stringify(withPlainNumbers({ term: 3n, limitNs: 500_000_000n, notices: [LATEST] })),
    `{"term":"3","termNumber":3,"limitNs":"500000000","limitSeconds":0.5,"notices":["${LATEST}"]}`,
  );
});
