import { CborError } from '#base/cbor.js';
import { monthEndsBetween } from '#base/time/leap-renewal.js';
import { civilFromDays } from '#base/time/utc-label.js';
import { firstVersionWith, hasFeature } from '#evidence/features.js';
import { optional, orderFormat, text, type Field } from '#evidence/order-fields.js';
import type { LeapEntry } from '../model.js';
import { accept, refuse } from '../refusals.js';
import { orderKind } from './kind.js';
import { SECONDS_PER_DAY } from '#base/time/types.js';

/** Year 2100, POSIX seconds. */
const MAX_MIDNIGHT = 4_102_444_800n;

/** Before version 8, the state keeps only the entries about the latest midnights. */
const ENTRIES_BEFORE_8 = 64;
/** The most months that one order covers. */
export const MAX_ENTERED_MONTHS = 120;

/** The 00:00:00 UTC that begins the next month, POSIX seconds. */
const midnight: Field<bigint> = {
  read: (reader, key) => {
    const value = reader.int64(key);
    const isDay = value >= 0n && value < MAX_MIDNIGHT && value % SECONDS_PER_DAY === 0n;
    if (isDay && civilFromDays(Number(value / SECONDS_PER_DAY)).day === 1) return value;
    const detail = 'a leap second ends a UTC month: 00:00:00 UTC of the first of the next';
    throw new CborError('outOfRange', key, detail);
  },
  write: (value) => value,
};

/** +1: 23:59:60 is inserted, −1: 23:59:59 is left out, 0: neither. */
const change: Field<-1 | 0 | 1> = {
  read: (reader, key) => {
    const value = reader.int(key);
    if (value === -1 || value === 0 || value === 1) return value;
    const detail = 'a leap second inserts one (1), leaves one out (-1), or is none (0)';
    throw new CborError('outOfRange', key, detail);
  },
  write: (value) => value,
};

/** What was announced about the end of one month, or of several. A later entry about the same midnight replaces an earlier one. */
export const enterLeap = orderKind(
  orderFormat<'enterLeap', Omit<LeapEntry, 'leaf'> & { readonly lastMidnight?: bigint | undefined }>(
    'enterLeap',
    {
      midnight,
      change,
      /** Where that was announced: bulletin or gazette with its number. */
      reference: text({ min: 1, max: 256 }),
      lastMidnight: optional(midnight),
    },
  ),
  {
    notes: {
      midnight: 'POSIX seconds of the 00:00:00 UTC after it',
      change: '1: 23:59:60 is inserted, −1: 23:59:59 is left out, 0: neither',
      lastMidnight: 'optional, version 8: the last midnight of a run of months without a leap second',
    },
    requiredVersion: ({ lastMidnight }) => (lastMidnight === undefined ? 0 : firstVersionWith.allLeapEntries),
    roles: ['admin', 'operator'],
    approval: 'permits',
    record: 'leapEntry',
    recordFields: (order) => ({
      midnight: order.midnight,
      change: order.change,
      reference: order.reference,
      lastMidnight: order.lastMidnight,
    }),
    apply: (context, order, { record }) => {
      const midnights = monthEndsBetween(order.midnight, order.lastMidnight ?? order.midnight);
      const isValidRun = order.change === 0 && midnights.length > 0 && midnights.length <= MAX_ENTERED_MONTHS;
      if (order.lastMidnight !== undefined && !isValidRun) return refuse('LEAP_MONTHS_INVALID');
      const leaf = record();
      const { table, entries } = context.state.leap;
      const others = entries.filter((entry) => !midnights.includes(entry.midnight));
      const added = midnights.map((each): LeapEntry => ({
        midnight: each,
        change: order.change,
        reference: order.reference,
        leaf,
      }));
      const sorted = [...others, ...added].sort((a, b) => (a.midnight < b.midnight ? -1 : 1));
      context.state.leap = {
        table,
        entries: hasFeature(context.state.version, 'allLeapEntries')
          ? sorted
          : sorted.slice(-ENTRIES_BEFORE_8),
      };
      context.events.push({ kind: 'leapChanged' });
      return accept(leaf);
    },
  },
);
