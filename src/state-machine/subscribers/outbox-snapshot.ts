/** Encodes and decodes the outbox in a snapshot. */

import { taiNs } from '#base/time/types.js';
import { encodeOnce, type CborObject, type EncodedCbor } from '#base/cbor.js';
import { asBytes, asText, asUint, type CborReader } from '#base/cbor-reader.js';
import { asMap, readMapOf } from '../snapshot-readers.js';
import { evidenceGaps } from '../audits/conditions.js';
import { tsaFailures } from '#evidence/token/audit.js';
import { emptyOutbox, enqueueNotice, type Notice, type Outbox } from './outbox.js';
import type { SubscriberState } from './subscribers.js';
import type { SubscriberAlert } from './alerts.js';

/** Encodings are cached: notices never change, snapshots are frequent, and thousands may wait for an unreachable subscriber. */
const encoded = new WeakMap<Notice, EncodedCbor>();

function noticeBody(notice: Notice): EncodedCbor {
  const known = encoded.get(notice);
  if (known !== undefined) return known;
  const { leaf, subscribers, until } = notice;
  const body = encodeOnce({ leaf, subscribers: subscribers ?? undefined, until });
  encoded.set(notice, body);
  return body;
}

/** The snapshot omits this part while it is empty. */
export function outboxBody({ notices, subscribers, texts, troubles }: Outbox): CborObject | undefined {
  if (notices.length + subscribers.size + texts.size + troubles.size === 0) return undefined;
  return {
    notices: notices.map(noticeBody),
    subscribers: new Map([...subscribers].map(([name, state]) => [name, { ...state }])),
    texts,
    troubles: new Map([...troubles].map(([key, alert]) => [key, { ...alert }])),
  };
}

export function readOutbox(reader: CborReader): Outbox {
  const outbox = {
    ...emptyOutbox(),
    subscribers: readMapOf(reader, 'subscribers', readSubscriber),
    texts: new Map(
      [...asMap(reader.value('texts'), 'texts')].map(([key, hash]) => [
        key,
        asBytes(hash, { length: 32 }, key),
      ]),
    ),
    troubles: readMapOf(reader, 'troubles', readAlert),
  };
  for (const notice of reader.maps('notices', readNotice)) enqueueNotice(outbox, notice);
  return outbox;
}

const readNotice = (reader: CborReader): Notice => ({
  leaf: reader.uint('leaf'),
  subscribers: reader.optionalArray('subscribers', (value, path) => asText(value, {}, path)) ?? null,
  until: taiNs(reader.int64('until')),
});

const readSubscriber = (reader: CborReader): SubscriberState => ({
  details: reader.value('details') === null ? null : reader.bytes('details', { length: 32 }),
  contacts: reader.array('contacts', (value, path) => asUint(value, Number.MAX_SAFE_INTEGER, path)),
  acknowledged: reader.uint('acknowledged'),
});

const readAlert = (reader: CborReader): SubscriberAlert => ({
  of: reader.oneOf('of', ['device', 'clock', 'service', 'wrongTokens', ...tsaFailures, ...evidenceGaps]),
  id: reader.text('id'),
  since: taiNs(reader.int64('since')),
  leaf: reader.uint('leaf'),
  failures: reader.uint('failures'),
  told: reader.value('told') === null ? null : reader.uint('told'),
  next: taiNs(reader.int64('next')),
  well: reader.value('well') === null ? null : taiNs(reader.int64('well')),
  isOver: reader.bool('isOver'),
  ends: reader.uint('ends'),
});
