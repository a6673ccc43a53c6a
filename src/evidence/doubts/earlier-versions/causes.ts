/** Where state machine versions 7 to 9 derive other doubts from a record than ../causes.ts does. These rules are frozen. */

import type { CborMap } from '#base/cbor.js';
import { taiNs } from '#base/time/types.js';
import { hasFeature } from '../../features.js';
import {
  hasRoomFor,
  isOfSameClock,
  MAX_CLOCK_DOUBTS_EACH,
  MAX_PROPOSED_EACH,
  MAX_WRONG_TIME_LENGTH,
} from '../caps.js';
import { clockFaultsOf, newClockFault } from '../clock-faults.js';
import { covers, isWithdrawn, spanning, type Doubt } from '../doubt.js';
import { headOf, isSameDoubt, replaceDoubt, withDoubts, type KnownDoubts } from '../known-doubts.js';
import { replaceProposal } from '../proposals.js';
import { instantIn } from '../record-fields.js';
import {
  isSameFault,
  statedTimesIn,
  withoutUnconfirmed,
  withReportedTimes,
  withTimesOfRun,
  type StatedTimes,
} from '../wrong-times.js';

/** @param byCurrentRule the doubts after this record by the rules of ../causes.ts */
export function afterEarlierCause(
  known: KnownDoubts,
  leaf: number,
  record: CborMap,
  version: number,
  byCurrentRule: () => KnownDoubts,
): KnownDoubts {
  switch (record.get('type')) {
    case 'clockTransition': {
      if (hasFeature(version, 'proposedDoubts')) return byCurrentRule();
      const doubt = newClockFault(known, record, headOf(leaf, record));
      if (doubt === null) return known;
      return hasFeature(version, 'wrongTimeDoubts')
        ? withClockFaultOfVersion8(known, doubt)
        : withClockFaultOfVersion7(known, doubt);
    }
    case 'wrongTime':
    case 'tokenFault': {
      const stated = statedTimesIn(record, headOf(leaf, record));
      if (stated === null) return known;
      return hasFeature(version, 'lastingDoubts')
        ? withWrongTimeOfVersion9(known, leaf, record, stated)
        : withWrongTimeOfVersion8(known, leaf, stated);
    }
    case 'recovery':
      return hasFeature(version, 'wrongTimeDoubts') ? byCurrentRule() : withoutReview(byCurrentRule());
    default:
      return byCurrentRule();
  }
}

const withoutReview = ({ awaitsReview: _awaitsReview, ...known }: KnownDoubts): KnownDoubts => known;

/** Beyond the cap, a node's last doubt is lengthened. */
function withClockFaultOfVersion7(known: KnownDoubts, doubt: Doubt): KnownDoubts {
  const own = clockFaultsOf(known, doubt.node);
  const last = own.at(-1);
  if (last?.amendment !== null || own.length < MAX_CLOCK_DOUBTS_EACH)
    return withDoubts(known, doubt.id, [doubt]);
  return last.until >= doubt.until ? known : replaceDoubt(known, last, { ...last, until: doubt.until });
}

const withClockFaultOfVersion8 = (known: KnownDoubts, doubt: Doubt): KnownDoubts =>
  hasRoomFor(known.doubts, doubt) ? withDoubts(known, doubt.id, [doubt]) : withMergedProposal(known, doubt);

function withWrongTimeOfVersion8(
  known: KnownDoubts,
  leaf: number,
  { doubt, isTooLong }: StatedTimes,
): KnownDoubts {
  const { since, until } = doubt;
  const existing = known.doubts.find((other) => isSameDoubt(other, doubt));
  if (existing === undefined) {
    if (!hasRoomFor(known.doubts, doubt)) return withMergedProposal(known, doubt);
    if (!isTooLong) return withDoubts(known, leaf, [doubt]);
    const lastPart = { ...doubt, since: taiNs(until - MAX_WRONG_TIME_LENGTH) };
    return withMergedProposal(withDoubts(known, leaf, [lastPart]), doubt);
  }
  if (existing.amendment !== null)
    return covers(spanning(existing, existing.amendment.original), doubt)
      ? known
      : withMergedProposal(known, doubt);
  return isTooLong
    ? withMergedProposal(known, doubt)
    : replaceDoubt(known, existing, { ...existing, since, until });
}

/** The rule of version 8, whose proposals apply to nothing. */
function withMergedProposal(known: KnownDoubts, doubt: Doubt): KnownDoubts {
  const { proposed = [] } = known;
  const own = proposed.filter((other) => isOfSameClock(other, doubt));
  const overflow = own[MAX_PROPOSED_EACH - 1];
  const existing = own.find(({ id }) => id === doubt.id) ?? overflow;
  if (existing === undefined) return { ...known, proposed: [...proposed, doubt] };
  const { since, until } = existing === overflow ? spanning(existing, doubt) : doubt;
  return replaceProposal(known, existing, { since, until });
}

/** Any report of the device takes the place of what a failed audit proposes about the same fault. */
function withWrongTimeOfVersion9(
  known: KnownDoubts,
  leaf: number,
  record: CborMap,
  stated: StatedTimes,
): KnownDoubts {
  const { doubt } = stated;
  if (record.get('type') === 'tokenFault') return withReportedTimes(withoutUnconfirmed(known, doubt), stated);
  const passed = instantIn(record, 'failingSince') ?? 0n;
  const isReport = (other: Doubt): boolean =>
    other.reported >= passed && !isWithdrawn(other) && isSameFault(other, doubt);
  const isProposal =
    record.get('unconfirmed') === true && !known.doubts.some((other) => isSameDoubt(other, doubt));
  // A TSA that is audited by token reports nothing.
  return isProposal && !record.has('unit') && known.doubts.some(isReport)
    ? known
    : withTimesOfRun(known, leaf, record, stated);
}
