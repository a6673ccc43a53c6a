/**
 * Turns each gRPC response of a node into the types that the rest of the program uses. gRPC's loader gives 64-bit integers and enum values as
 * strings, and bytes as Buffers. The same rules decode every message, so a new call or field in proto/ needs no line here:
 *
 * - A 64-bit integer becomes a `bigint`. It is a `TaiNs` if its name ends in `TaiNs`, and a `DurNs` if it ends in `Ns`.
 * - An enum value loses its prefix, so `RAFT_ROLE_PRE_CANDIDATE` becomes `preCandidate`. It is null if it is unspecified, or if only a newer
 *   program knows it.
 * - Bytes become a `Uint8Array` of their own, which does not keep the whole message in memory.
 */

import type { DurNs, TaiNs } from '#base/time/types.js';
import { fieldKinds } from '#platform/wire/gen/field-kinds.js';

type Kinds = typeof fieldKinds;

type KindOfField<Message, Field> = Message extends keyof Kinds
  ? Field extends keyof Kinds[Message]
    ? Kinds[Message][Field]
    : undefined
  : undefined;

type Integer<Field> = Field extends `${string}TaiNs` ? TaiNs : Field extends `${string}Ns` ? DurNs : bigint;

type CamelCase<Name extends string> = Name extends `${infer First}_${infer Rest}`
  ? `${Lowercase<First>}${Capitalize<CamelCase<Rest>>}`
  : Lowercase<Name>;

type DecodedString<Value, Kind, Field> = Kind extends 'int64'
  ? Integer<Field>
  : Kind extends string
    ? Value extends `${Kind}${infer Name}`
      ? Name extends 'UNSPECIFIED'
        ? null
        : CamelCase<Name>
      : never
    : Value;

/** What `decode` makes of a value of the loader. `Kind` is the name of a message, or what `fieldKinds` says about `Field`. */
export type Decoded<Value, Kind, Field = ''> = Value extends string
  ? DecodedString<Value, Kind, Field>
  : Value extends Uint8Array
    ? Uint8Array
    : Value extends readonly (infer Item)[]
      ? readonly Decoded<Item, Kind, Field>[]
      : Value extends object
        ? { readonly [Name in keyof Value]: Decoded<Value[Name], KindOfField<Kind, Name>, Name> }
        : Value;

const kindsByMessage = new Map(
  Object.entries(fieldKinds).map(([name, fields]) => [name, new Map<string, string>(Object.entries(fields))]),
);

/** Keeps the order of the fields, which `--output json` shows. @param name of the message in proto/, such as `GetStatusResponse` */
export const decode = <Name extends string, Message extends object>(
  name: Name,
  message: Message,
): Decoded<Message, Name> => decodeValue(message, name) as Decoded<Message, Name>;

function decodeValue(value: unknown, kind = ''): unknown {
  if (Array.isArray(value)) return value.map((item) => decodeValue(item, kind));
  if (kind === 'int64') return BigInt(value as string);
  if (kind.endsWith('_')) return labelOf(value, kind);
  if (typeof value !== 'object' || value === null) return value;
  if (value instanceof Uint8Array) return new Uint8Array(value);
  const kinds = kindsByMessage.get(kind);
  const decoded: Record<string, unknown> = { ...value };
  for (const field in decoded) decoded[field] = decodeValue(decoded[field], kinds?.get(field));
  return decoded;
}

/** The loader gives a number for a value that proto/ does not have. */
function labelOf(value: unknown, prefix: string): string | null {
  if (typeof value !== 'string' || value === `${prefix}UNSPECIFIED`) return null;
  const words = value.slice(prefix.length).toLowerCase();
  return words.replaceAll(/_([a-z])/g, (_match, letter: string) => letter.toUpperCase());
}

/** The name in proto/ of a decoded enum value, for the outputs that have always shown that name. */
export const protoNameOf = (prefix: `${string}_`, label: string | null): string =>
  prefix + (label ?? 'unspecified').replaceAll(/[A-Z]/g, '_$&').toUpperCase();
