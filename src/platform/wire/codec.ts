/**
 * Builds converters between our own types and protobuf messages from converters of single fields. A field has the same name on both sides,
 * except that in proto/ it ends with its unit.
 */

import { durNs, type DurNs, type TaiNs } from '#base/time/types.js';
import { bytesOf, countOf, instantOf, lengthOf, present, spanOf, textOf, type EnumNames } from './fields.js';
import { MalformedMessage } from './malformed.js';
import { plainBytes } from './encoding/protobuf.js';

export interface Codec<Ours, Sent = unknown> {
  /** The suffix of the field's name in proto/. */
  readonly unit?: 'S' | 'Ns' | 'TaiNs';
  /** Set for a field added in a later release: if it was not sent, our message omits it. */
  readonly isLater?: true;
  readonly toProto: (ours: Ours) => Sent;
  /**
   * @param name of the field in proto/, for errors
   * @param proto as the loader gives it
   * @throws MalformedMessage
   */
  readonly fromProto: (name: string, proto: unknown) => Ours;
}

/** A codec for a value that is the same on both sides. `read` validates and returns it, or throws. */
const same = <Value>(read: (name: string, value: Value) => Value): Codec<Value> => ({
  toProto: (value) => value,
  fromProto: (name, value) => read(name, value as Value),
});

const nanoseconds = <Ours extends bigint>(
  unit: 'Ns' | 'TaiNs',
  read: (name: string, value: string) => Ours,
): Codec<Ours> => ({ unit, toProto: String, fromProto: (name, value) => read(name, value as string) });

export const flag = same<boolean>((_name, value) => value);
export const anyText = same<string>((_name, value) => value);
export const anyBytes = same<Uint8Array>((_name, value) => plainBytes(value));
/** A map of texts. */
export const texts = same<Readonly<Record<string, string>>>((_name, value) => value);
/** False is the same as absent. */
export const optionalFlag = same<boolean | undefined>((_name, value) => value);
export const text = (max: number) => same<string>((name, value) => textOf(name, value, max));
export const bytes = (min: number, max = min) =>
  same<Uint8Array>((name, value) => bytesOf(name, value, min, max));
export const count = (min = 0) => same<number>((name, value) => countOf(name, value, min));
export const seconds: Codec<number> = { ...same<number>((_name, value) => value), unit: 'S' };
export const instant = nanoseconds<TaiNs>('TaiNs', instantOf);
export const length = nanoseconds<DurNs>('Ns', lengthOf);
/** A length of time that is not negative. */
export const span = nanoseconds<DurNs>('Ns', spanOf);
/** 0 is the same as absent. */
export const optionalSpan: Codec<DurNs | undefined> = {
  unit: 'Ns',
  toProto: (ours) => span.toProto(ours ?? durNs(0n)),
  fromProto: (name, proto) => {
    const value = span.fromProto(name, proto);
    return value === 0n ? undefined : value;
  },
};

/** An optional scalar. It is absent from our message while it has the default value of protobuf. */
export const laterScalar = <Value>(codec: Codec<Value>, absent: Value): Codec<Value | undefined> => ({
  ...codec,
  isLater: true,
  toProto: (ours) => codec.toProto(ours ?? absent),
  fromProto: (name, proto) => {
    const value = codec.fromProto(name, proto);
    return value === absent ? undefined : value;
  },
});

export const named = <Ours extends string>(names: EnumNames<string, Ours>): Codec<Ours> => ({
  toProto: (ours) => names.proto(ours),
  fromProto: (name, value) => names.ours(name, value as string),
});

/** How each field of a message is converted. */
type Fields<Message> = { readonly [Name in Exclude<keyof Message, 'kind'>]: Codec<Message[Name]> };

type Values = Readonly<Record<string, unknown>>;

const snakeCase = (name: string): string => name.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);

/** A message, alone or in a field of another one. `Sent` is its generated type. */
export function message<Message, Sent = unknown>(fields: Fields<Message>): Codec<Message, Sent> {
  const known = Object.entries(fields as Readonly<Record<string, Codec<unknown>>>).map(([ours, codec]) => {
    const proto = ours + (codec.unit ?? '');
    return { ours, proto, codec, name: snakeCase(proto) };
  });
  return {
    // Plain loops, because an audit takes a dozen messages and `Object.fromEntries` is several times slower.
    toProto: (values) => {
      const sent: Record<string, unknown> = {};
      for (const { ours, proto, codec } of known) sent[proto] = codec.toProto((values as Values)[ours]);
      return sent as Sent;
    },
    fromProto: (within, sent) => {
      const values = present(within, sent) as Values;
      const prefix = within === '' ? '' : `${within}.`;
      const read: Record<string, unknown> = {};
      for (const { ours, proto, codec, name } of known) {
        if (codec.isLater === true && values[proto] == null) continue;
        const value = codec.fromProto(prefix + name, values[proto]);
        if (codec.isLater !== true || value !== undefined) read[ours] = value;
      }
      return read as Message;
    },
  };
}

/** A message that may be missing. */
export const optional = <Message>({ toProto, fromProto }: Codec<Message>): Codec<Message | null> => ({
  toProto: (ours) => ours && toProto(ours),
  fromProto: (name, sent) => (sent ? fromProto(name, sent) : null),
});

export const repeated = <Item>({ toProto, fromProto }: Codec<Item>): Codec<readonly Item[]> => ({
  toProto: (ours) => ours.map((item) => toProto(item)),
  fromProto: (name, sent) => (sent as readonly unknown[]).map((item) => fromProto(name, item)),
});

/** An optional list. It is absent from our message while it is empty. */
export function laterRepeated<Item>(item: Codec<Item>): Codec<readonly Item[] | undefined> {
  const { toProto, fromProto } = repeated(item);
  return {
    isLater: true,
    toProto: (ours) => toProto(ours ?? []),
    fromProto: (name, sent) => {
      const items = fromProto(name, sent);
      return items.length === 0 ? undefined : items;
    },
  };
}

/** An optional message. */
export const later = <Message>({ toProto, fromProto }: Codec<Message>): Codec<Message | undefined> => ({
  isLater: true,
  toProto: (ours) => (ours === undefined ? null : toProto(ours)),
  fromProto,
});

/**
 * A codec for the oneof `message`.
 * @param others the error detail for a message of none of these kinds
 */
export function oneOf<Message extends { readonly kind: string }>(
  kinds: {
    readonly [Kind in Message['kind']]: Fields<Extract<Message, { readonly kind: Kind }>>;
  },
  others: string,
) {
  const codecs = new Map(
    Object.entries<unknown>(kinds).map(([kind, fields]) => [
      kind,
      { ...message(fields as Fields<Message>), name: snakeCase(kind) },
    ]),
  );
  return {
    toProto: (ours: Message): object => ({ [ours.kind]: codecs.get(ours.kind)?.toProto(ours) }),
    /** @throws MalformedMessage */
    fromProto: (proto: { readonly message?: string }): Message => {
      const { message: kind = '' } = proto;
      const codec = codecs.get(kind);
      if (codec === undefined) throw new MalformedMessage('message', others);
      return { ...codec.fromProto(codec.name, (proto as Values)[kind]), kind };
    },
  };
}
