/** Finds what people wrote into the records of a bracket or a supplement. It cannot be removed, so whoever passes the file on should know. */

import { decode } from '../../base/cbor.js';
import { isMap, orNull } from '../../base/cbor-reader.js';
import { openMomentFile } from '../../verify/moment/files.js';
import { readRestriction } from '../../verify/moment/restriction.js';
import type { SignedOrder } from '../../verify/orders.js';

export interface FreeText {
  /** The record of the stop, release or refused key; null for an order that changed the cluster's members or administrators. */
  readonly leaf: number | null;
  readonly text: string;
}

export function freeTextIn(file: Uint8Array): readonly FreeText[] {
  const { records = [], members = [] } = openMomentFile(file).excerpt ?? {};
  const orders = members.flatMap(({ order, people = [] }) => [...people, order]);
  return [
    ...records.map(({ leaf, index }) => ({ leaf: index, text: readRestriction(leaf, index)?.reason ?? '' })),
    ...orders.map((order) => ({ leaf: null, text: reasonOf(order) })),
  ].filter(({ text }) => text !== '');
}

function reasonOf({ statement }: SignedOrder): string {
  const order = orNull(() => decode(statement));
  const body = (isMap(order) ? order.get('body') : null) ?? null;
  const reason = isMap(body) ? body.get('reason') : null;
  return typeof reason === 'string' ? reason : '';
}
