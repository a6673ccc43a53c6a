/**
 * Hand-written codec of google.rpc.Status with one google.rpc.ErrorInfo, the value of the trailer grpc-status-details-bin, so
 * that a client can read it without loading a descriptor. The messages are defined in proto/google/rpc.
 */

import { bytesFieldLength, ProtobufReader, ProtobufWriter, varintLength, wireType } from './protobuf.js';

export interface StatusDetails {
  /** gRPC status code, 0–16. */
  readonly code: number;
  readonly message: string;
  readonly reason: string;
  readonly domain: string;
  readonly metadata: Readonly<Record<string, string>>;
}

export const statusDetailsKey = 'grpc-status-details-bin';
export const errorDomain = 'taa';
const errorInfoUrl = 'type.googleapis.com/google.rpc.ErrorInfo';

type Field = readonly [number: number, value: Uint8Array | string | number];

function encode(fields: readonly Field[]): Buffer {
  const parts = fields.map(([number, value]) => {
    if (typeof value === 'number')
      return new ProtobufWriter(1 + varintLength(value)).varintField(number, value).finish();
    const bytes = Buffer.from(value);
    return new ProtobufWriter(bytesFieldLength(bytes.length)).bytesField(number, bytes).finish();
  });
  return Buffer.concat(parts);
}

/** The numbers and byte strings of a message. */
function decode(message: string, encoded: Uint8Array) {
  const reader = new ProtobufReader(message, encoded);
  const fields: (readonly [number: number, value: Uint8Array | number])[] = [];
  while (!reader.done) {
    const { number, type } = reader.field();
    if (type === wireType.varint) fields.push([number, reader.varint()]);
    else if (type === wireType.bytes) fields.push([number, reader.bytes()]);
    else reader.skip(type);
  }
  const all = (wanted: number): readonly Uint8Array[] =>
    fields.flatMap(([number, value]) => (number === wanted && typeof value !== 'number' ? [value] : []));
  return {
    all,
    text: (wanted: number): string => Buffer.from(all(wanted).at(-1) ?? []).toString('utf8'),
    number: (wanted: number): number =>
      Number(fields.findLast(([number, value]) => number === wanted && typeof value === 'number')?.[1] ?? 0),
  };
}

export function encodeStatusDetails({ code, message, reason, domain, metadata }: StatusDetails): Buffer {
  const pairs = Object.entries(metadata).map(([key, value]): Field => [
    3,
    encode([
      [1, key],
      [2, value],
    ]),
  ]);
  const info = encode([[1, reason], [2, domain], ...pairs]);
  return encode([
    [1, code],
    [2, message],
    [
      3,
      encode([
        [1, errorInfoUrl],
        [2, info],
      ]),
    ],
  ]);
}

/**
 * @returns null if the status carries no ErrorInfo
 * @throws MalformedMessage
 */
export function decodeStatusDetails(encoded: Uint8Array): StatusDetails | null {
  const status = decode('google.rpc.Status', encoded);
  const any = status
    .all(3)
    .map((detail) => decode('google.protobuf.Any', detail))
    .findLast((detail) => detail.text(1) === errorInfoUrl);
  if (any === undefined) return null;
  const info = decode('google.rpc.ErrorInfo', any.all(2).at(-1) ?? new Uint8Array());
  const pairs = info.all(3).map((pair) => decode('google.rpc.ErrorInfo', pair));
  return {
    code: status.number(1),
    message: status.text(2),
    reason: info.text(1),
    domain: info.text(2),
    metadata: Object.fromEntries(pairs.map((pair) => [pair.text(1), pair.text(2)])),
  };
}
