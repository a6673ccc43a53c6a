import type { CborMap } from '#base/cbor.js';
import { posixOfMjd } from '#base/time/transfer-text.js';
import type { Correction } from './format.js';
import { commonOf, strictFieldsOf, type StrictRecord } from '#state-machine/records/index.js';

/** The corrections in a Circular T or common-view record that overlap [from, to), in POSIX seconds. */
export function correctionsIn(
  leaf: number,
  record: CborMap,
  from: bigint,
  to: bigint,
): readonly Correction[] {
  const all =
    commonOf(record).type === 'circularT'
      ? ofCircularT(leaf, strictFieldsOf('circularT', record, leaf))
      : [ofCommonView(leaf, strictFieldsOf('commonView', record, leaf))];
  return all.filter((correction) => correction.from < to && correction.to >= from);
}

function ofCircularT(leaf: number, reader: StrictRecord<'circularT'>): readonly Correction[] {
  const uncertainty = reader.uncertainty.u;
  const number = reader.number;
  return reader.values.map((day) => {
    const at = posixOfMjd(day.mjd);
    const found = day.utcMinusUtcKPs;
    return { what: 'circularT', leaf, number, node: '', from: at, to: at, value: found, uncertainty };
  });
}

const ofCommonView = (leaf: number, reader: StrictRecord<'commonView'>): Correction => ({
  what: 'commonView',
  leaf,
  number: 0,
  node: reader.of,
  from: reader.from,
  to: reader.to,
  // The record says NICT − own.
  value: -reader.nictMinusOwnPs,
  uncertainty: reader.spreadPs,
});
