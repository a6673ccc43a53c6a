/** The days on which things happen in every generated folder. All stamps are made at noon. */

import type { PosixSeconds } from '#base/calendar.js';
import { DAY_S, NS_PER_S } from '#base/time/types.js';
import { START } from '../../state-machine/cluster.js';

export const days = {
  /** No document exists yet, so a date of this day is always wrong. */
  invented: 0,
  written: 1,
  stamped: 2,
  extended: 3,
  renewed: 4,
  /** Keys are stolen and certificates end. The reader's documents are edited. */
  theft: 5,
  /** The sender writes his forgeries, and the CA issues its current CRL. */
  forged: 6,
  last: 7,
} as const;

export type Day = (typeof days)[keyof typeof days];

const FIRST_MIDNIGHT = Math.ceil(Number(START / NS_PER_S) / DAY_S) * DAY_S;

export const noonOf = (day: Day): PosixSeconds => FIRST_MIDNIGHT + day * DAY_S + DAY_S / 2;

/** As `--since` and `--until` take it. */
export const dateOf = (day: Day): string => new Date(1000 * noonOf(day)).toISOString().slice(0, 10);
