/** Shows an order to its signer: every field of its statement, and the contents of its attached file. */

import type { Order } from '#state-machine/orders/index.js';
import { posixLabel } from '#base/calendar.js';
import { decode, type CborValue } from '#base/cbor.js';
import { hexOf } from '#base/bytes.js';
import { isMap } from '#base/cbor-reader.js';
import { sha256 } from '#base/crypto.js';
import { dayText } from '#platform/files/written-day.js';
import { taiNs } from '#base/time/types.js';
import { formatSpan, utc } from '../time-text.js';
import { tryParseCertificate } from '#platform/files/certificate-chain.js';
import { isFinalList, parseLeapTable } from '#base/time/leap-table.js';
import { isGroup, isLength, policyEntries } from '#state-machine/policy.js';
import type { PolicyKey } from '#state-machine/policy-keys.js';

export type Field = readonly [name: string, value: string];
export type Fields = readonly Field[];

const lengths = policyEntries
  .flatMap(([name, entry]): [string, PolicyKey][] =>
    isGroup(entry) ? Object.entries(entry.keys) : [[name, entry]],
  )
  .flatMap(([name, key]) => (isLength(key) ? [name] : []));
const instants = ['expires', 'from', 'until', 'since', 'expected', 'reported', 'retired'];
/** In an entry of the register, these fields are days instead of instants. */
const days = ['from', 'until', 'due'];
const entryFields = ['entries', 'change'];

/** All fields by path, including the envelope, so that nothing is signed unseen. */
export function statementFields(statement: Uint8Array): Fields {
  const fields = fieldsIn(decode(statement), []);
  const ofOrder = fields.filter(([path]) => path[0] === 'body');
  const command = fields.filter(([path]) => path[0] === 'command');
  const envelope = fields.filter((field) => !ofOrder.includes(field) && !command.includes(field));
  return [...command, ...ofOrder, ...envelope].map(([path, value]) => [
    (path[0] === 'body' ? path.slice(1) : path).join('.').replace(/\bspki$/, 'key'),
    value,
  ]);
}

function fieldsIn(
  value: CborValue,
  path: readonly string[],
): readonly (readonly [path: readonly string[], value: string])[] {
  if (value === null) return [[path, '-']];
  if (value instanceof Uint8Array) return [[path, bytesText(value)]];
  if (typeof value === 'number' || typeof value === 'bigint') return [[path, numberText(value, path)]];
  if (typeof value !== 'object') return [[path, String(value)]];
  const inner = isMap(value)
    ? [...value].flatMap(([key, item]) => fieldsIn(item, [...path, key]))
    : value.flatMap((item, i) => fieldsIn(item, [...path, String(i + 1)]));
  return inner.length === 0 ? [[path, 'none']] : inner;
}

function numberText(value: number | bigint, path: readonly string[]): string {
  const name = path.at(-1) ?? '';
  if (days.includes(name) && entryFields.includes(path[1] ?? '')) return dayText(Number(value));
  if (lengths.includes(name)) return formatSpan(BigInt(value));
  if (instants.includes(name)) return utc(taiNs(BigInt(value)));
  return name === 'midnight' || name === 'lastMidnight' ? posixLabel(Number(value)) : String(value);
}

/** Keys are shown by their SHA-256, as in `taactl person list` and `client show`. */
function bytesText(bytes: Uint8Array): string {
  if (bytes.length <= 32) return hexOf(bytes);
  const certificate = tryParseCertificate(bytes);
  if (certificate === null) return `SHA-256 ${hexOf(sha256(bytes))}`;
  const { spki, notAfter, uris } = certificate;
  const key = `key SHA-256 ${hexOf(sha256(spki))}`;
  return `certificate of ${uris.join(', ') || '-'}, until ${posixLabel(notAfter)}, ${key}`;
}

/** Describes an order's attached file. */
export async function fileFields(order: Order, file: Uint8Array): Promise<Fields> {
  const size = ['attached file', `${file.length} bytes, SHA-256 ${hexOf(sha256(file))}`] as const;
  if (order.command === 'approveLeapTable') {
    const table = parseLeapTable(Buffer.from(file).toString('latin1'), order.source);
    const ends = isFinalList(table.expiresPosix) ? 'never' : posixLabel(Number(table.expiresPosix));
    return [size, ['check word', table.hash], ['list ends', ends]];
  }
  if (order.command === 'setTokenUrl') return [size, ['url', Buffer.from(file).toString()]];
  if (order.command === 'registerUnits') {
    const { decodeUnits } = await import('#evidence/moment/units.js');
    const { describeUnit } = await import('../units.js');
    return [
      size,
      ...(decodeUnits(file) ?? [])
        .map(describeUnit)
        .map(
          (unit) =>
            ['time-stamping unit', `${unit.subject}, until ${unit.until} (SHA-256 ${unit.sha256})`] as const,
        ),
    ];
  }
  if (order.command === 'setSubscriber') {
    const { decodeDetails } = await import('#state-machine/subscribers/details.js');
    const details = decodeDetails(file);
    if (details === null) return [size];
    const contacts = details.contacts.map(({ way, address }) => [way, address] as const);
    return [size, ['name', details.name], ['language', details.language], ...contacts];
  }
  if (order.command === 'sendNotice' || order.command === 'setNoticeText')
    return [size, ...linesOf(Buffer.from(file).toString())];
  return [size];
}

const linesOf = (text: string): Fields =>
  text.split(/\r?\n/).map((line, i) => [i === 0 ? 'text' : '', line] as const);
