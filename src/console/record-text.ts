/** Converts a log record to the form that the Log page describes in sentences, and renders those sentences as plain text for `taactl audit tail`. */

import { viewRecord, type RecordJson } from '#operations/auditor/record-view.js';
import { NO_FROZEN_TIMES } from '#operations/operator/frozen-times.js';
import { recordOf as decodeRecord } from '#evidence/log/audit-records.js';
import { stopEffectiveTime } from '#reporting/history/concerns/devices.js';
import { recordCatalogue } from '#state-machine/records.js';
import { label } from './routes/instants.js';
import { textOf } from './view/html.js';
import type { FilterOptions, LogRecord } from './view/log/api.js';
import { describeRecord } from './view/log/sentences.js';

/** Longer hexadecimal values are shortened; a hash still fits. */
const MAX_HEX = 64;

/** Matches the end of a catalogue description that lists a record's contents rather than what happened. */
const CONTENTS_SUFFIX = /; (the signed order|its signed statement|[^;]*detached body)\.$/;

export const catalogue = new Map<string, (typeof recordCatalogue)[number]>(
  recordCatalogue.map((entry) => [entry.type, entry]),
);

function flatten(value: RecordJson, path: readonly string[]): readonly (readonly [string, string])[] {
  if (typeof value === 'object' && value !== null)
    return Object.entries(value).flatMap(([key, inner]) => flatten(inner, [...path, key]));
  const text = String(value);
  const isHex = text.length > MAX_HEX && /^([0-9a-f]{2})+$/.test(text);
  // A signed order is nested CBOR.
  const order = isHex && path.join() === 'statement' ? viewRecord(Buffer.from(text, 'hex')) : null;
  if (order !== null) return flatten(order, path);
  return [[path.join('.'), isHex ? `${text.slice(0, 32)}… (${text.length / 2} B)` : text]];
}

export function recordOf(leaf: number, bytes: Uint8Array, frozenTimes = NO_FROZEN_TIMES): LogRecord {
  const fields = Object.fromEntries(flatten(viewRecord(bytes) ?? {}, []));
  const { type = '', time = '0' } = fields;
  const recorded = /^[1-9]\d*$/.test(time) ? BigInt(time) : null;
  const stopped = type === 'stopOrder' ? stopEffectiveTime(decodeRecord(bytes) ?? new Map()) : null;
  return {
    leaf,
    type,
    says: catalogue.get(type)?.says.replace(CONTENTS_SUFFIX, '.') ?? '',
    time: recorded === null ? null : label(recorded),
    ...(recorded !== null && frozenTimes.has(recorded) && { isFrozen: true }),
    ...(stopped !== null && { inForceSince: label(stopped) }),
    fields,
  };
}

export const recordText = (leaf: number, bytes: Uint8Array, devices: FilterOptions['devices']): string =>
  textOf(describeRecord(recordOf(leaf, bytes), { devices }, 'en'));
