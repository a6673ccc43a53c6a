/** Applies a `doubtsEntered` record, in which people enter from the log what earlier versions did not keep in the state. */

import type { CborMap } from '#base/cbor.js';
import { orNull, readMap } from '#base/cbor-reader.js';
import type { TaiNs } from '#base/time/types.js';
import { readDoubt, type Doubt } from '../doubt.js';
import { changeDoubts, withDoubts, type Head, type KnownDoubts } from '../known-doubts.js';
import { listOf } from '../record-fields.js';
import { readClockHistory, withEarlierClock, withEarlierKeys } from './clock-history.js';

export const afterDoubtsEntered = (
  known: KnownDoubts,
  record: CborMap,
  { id, reported }: Head,
): KnownDoubts => afterEnteredHistory(afterEntering(known, id, record), record, reported);

/** The doubts that a `doubtsEntered` record lists. */
export const enteredDoubtsOf = (record: CborMap): readonly Doubt[] =>
  listOf(record.get('doubts')).flatMap((item) => orNull(() => readMap(item, 'doubt', readDoubt)) ?? []);

function afterEntering(known: KnownDoubts, leaf: number, record: CborMap): KnownDoubts {
  const next = withDoubts(known, leaf, enteredDoubtsOf(record));
  const logSize = record.get('logSize');
  // The signers cannot have seen what was recorded after they read the log.
  const isComplete = typeof logSize === 'number' && next.unknownUntil !== null && next.unknownUntil < logSize;
  return isComplete ? { ...next, unknownUntil: null } : next;
}

function afterEnteredHistory(known: KnownDoubts, record: CborMap, time: TaiNs): KnownDoubts {
  const history = orNull(() => readMap(record.get('history') ?? null, 'history', readClockHistory));
  if (history === null) return known;
  const { holders = [], historyUnknownUntil } = known;
  const isComplete = Number(record.get('logSize') ?? 0) > (historyUnknownUntil ?? 0);
  return {
    ...changeDoubts(known, (doubt) => withEarlierClock(doubt, history.clocks)),
    holders: withEarlierKeys(holders, history.holders, time),
    historyUnknownUntil: isComplete ? undefined : historyUnknownUntil,
  };
}
