/** Makes a value for every declared field, so that a test covers a new field without being changed. */

import { parse } from '#base/cbor-reader.js';
import type { CborInput, CborValue } from '#base/cbor.js';
import type { FieldTable, RecordField } from '#state-machine/records/fields.js';

const DAY = 86_400_000_000_000n;

/** From the most telling to the plainest. Neighbouring fields get different values where their limits allow that. */
const candidates = (place: number): Readonly<Record<string, readonly CborValue[]>> => ({
  text: [`TEXT_${place}`, `1.2.${place}`, `https://tsa.example/${place}`],
  bytes: [16, 32].map((length) => new Uint8Array(length).fill(place + 1)),
  boolean: [true],
  int: [place + 2, 1],
  uint: [place + 40, place + 2, 1],
  int64: [BigInt(place + 100) * DAY, BigInt(place + 100)],
});

function filledValue(name: string, field: RecordField, place: number): CborInput {
  const isArray = field.cbor.startsWith('array of ');
  if (field.fields !== undefined) return isArray ? [filled(field.fields)] : filled(field.fields);
  const items =
    field.values?.toReversed() ?? candidates(place)[field.cbor.replace(/^(array of )+| or null$/g, '')];
  const nested = (item: CborValue): CborValue =>
    field.cbor.startsWith('array of array') ? [[item]] : [item];
  const value = (isArray ? items?.map(nested) : items)?.find(
    (one) => parse(() => field.parse(one, name, Infinity)).ok,
  );
  if (value === undefined)
    throw new Error(`add a value that ${name} accepts to the candidates in filled-fields.ts`);
  return value as CborInput;
}

/** An object with every field, also the optional ones. */
export const filled = (fields: FieldTable, ...except: string[]): Record<string, CborInput> =>
  Object.fromEntries(
    Object.entries(fields).flatMap(([name, field], place) =>
      except.includes(name) ? [] : [[name, filledValue(name, field, place)]],
    ),
  );
