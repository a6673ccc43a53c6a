/**
 * Decides whether a token is on record. A *recording unit* is a key all of whose tokens are listed in the log by their hashes. A list
 * *counts* for a token if it holds the token's hash, `genTime` lies in the *window* that the cluster wrote into its record, and the device's
 * key that signed the list was not in doubt when the list was recorded.
 *
 *   true time        ── token A ── list 1 ────── unit stolen ── token B, dated like A ── list 2 ──
 *   window of 1      [───────────────]
 *   window of 2                                                    [───────────────────────]
 *
 * Token A keeps its yes after the theft is reported. Token B gets none, even in list 2, because B's date lies outside that list's window.
 *
 * A recorded token is judged by the device whose list holds it, so the devices that share its key play no part. If that list is *confirmed*
 * (../token-lists.ts), the token carries its own proof of time, and what became of the TSA's clock does not matter either.
 *
 * Invariant: a token of a recording unit gets a yes only with a list that counts, whatever date it claims. Evidence cannot hide that a unit is
 * a recording unit, because every record that shows the unit as registered also states its kind. Absence cannot be proven, so a missing record
 * is never a no.
 */

import { MINUTE, taiNs, type TaiInterval, type TaiNs } from '#base/time/types.js';
import { doubtsAboutList, type Doubt } from '../doubts/doubt.js';
import { tokenHash, type TimeStampToken } from '../time-stamp-token.js';
import { countsFor, includesHash, isConfirmedList } from '../token-lists.js';
import { isSearchFor, type VerifiedTokenLists } from './list-file.js';

/** A device that is connected has recorded a token after this time. */
export const USUAL_DELAY = 5n * MINUTE;

/** Whether the token of a recording unit is in the log, and if that is not shown, why. */
export type RecordAnswer =
  /** The earliest list that counts, a confirmed one first: its cluster time, its leaf index, and the device that signed it. */
  | {
      readonly recorded: true;
      readonly since: TaiNs;
      readonly leaf: number;
      readonly device: string;
      /** Present if two sites, asked after the token, agreed with the time that the token was checked against. */
      readonly confirmed?: true;
    }
  | {
      readonly recorded: false;
      readonly because:
        /** For a device that may have made the token, no file with the lists of that time is given. */
        | 'LIST_NOT_GIVEN'
        /** The lists of that time are given, and none holds it. */
        | 'NOT_ON_RECORD'
        /** Its list was recorded during a doubt about the key that signed the list. */
        | 'LIST_IN_DOUBT'
        /** Its list does not count for the time that the token claims. */
        | 'OUTSIDE_WINDOW';
      /** Present if the lists were fetched so soon after the token's time that its record may have been on its way. */
      readonly askAgainAt?: TaiNs;
    };

/**
 * @param moment of the token, with the leap seconds that the evidence states
 * @param group the devices that may have made it, each with all its known doubts
 */
export function judgeRecord(
  token: TimeStampToken,
  moment: TaiInterval,
  group: ReadonlyMap<string, readonly Doubt[]>,
  given: readonly VerifiedTokenLists[],
): RecordAnswer {
  const hash = tokenHash(token);
  const genTime = taiNs(moment.earliest + token.accuracy);
  const files = given.filter(({ device }) => group.has(device));
  const holding = files.flatMap(({ lists }) => lists.filter((list) => includesHash(list, hash)));
  const inWindow = holding.filter((list) => countsFor(list, genTime));
  const [first] = inWindow
    .filter((list) => doubtsAboutList(group.get(list.device) ?? [], list).length === 0)
    .sort((a, b) => Number(isConfirmedList(b)) - Number(isConfirmedList(a)) || Number(a.time - b.time));
  if (first !== undefined)
    return {
      recorded: true,
      since: taiNs(first.time),
      leaf: first.proof.index,
      device: first.device,
      ...(isConfirmedList(first) && { confirmed: true }),
    };
  if (holding.length > 0)
    return { recorded: false, because: inWindow.length > 0 ? 'LIST_IN_DOUBT' : 'OUTSIDE_WINDOW' };
  const searches = files.filter((file) => isSearchFor(file, token));
  const areSearchedSince = (time: bigint): boolean =>
    [...group.keys()].every((id) =>
      searches.some(({ device, signedAt }) => device === id && signedAt >= time),
    );
  if (!areSearchedSince(0n)) return { recorded: false, because: 'LIST_NOT_GIVEN' };
  const askAgainAt = taiNs(genTime + USUAL_DELAY);
  return { recorded: false, because: 'NOT_ON_RECORD', ...(!areSearchedSince(askAgainAt) && { askAgainAt }) };
}

export const isConfirmed = (record: RecordAnswer | null): boolean =>
  record?.recorded === true && record.confirmed === true;

const NO_KEY = new Uint8Array(0);

/**
 * The key whose theft puts a token in doubt. A record lifts that doubt and no other, so a recorded token is asked about with no one's key.
 * @param key SHA-256 of the key that signed it
 */
export const keyAtRisk = (key: Uint8Array, record: RecordAnswer | null): Uint8Array =>
  record?.recorded === true ? NO_KEY : key;
