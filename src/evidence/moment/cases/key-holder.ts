/**
 * Chooses the devices whose evidence counts for a token. Whoever sends the files can send those of any device, so evidence counts only if it
 * shows that its device, or a member of that device's group, had the token's key at the token's time. For example, the expired lease of a
 * TSA that was switched off says nothing about the token of another TSA, and neither do the doubts of the first TSA.
 *
 * A key belongs to one group at a time. So if several devices seem to have had the key, the newest record decides.
 *
 *   A's records   ── has the key ── (removal, left out) ────────────────────▶
 *   B's records   ─────────────────────────── has the key ── token ─────────▶     B answers
 */

import { sha256 } from '#base/crypto.js';
import { isTheftOf, isWithdrawnSince } from '../doubts/theft.js';
import type { DoubtSources } from '../doubts/findings.js';
import type { Doubt } from '../../doubts/doubt.js';
import type { VerifiedDoubts } from '../../doubts/file.js';
import { isSameDoubt } from '../../doubts/known-doubts.js';
import { devicesLinkedTo, type DeviceCase } from './device-case.js';
import { isOfSameHistory } from '../../doubts/histories.js';

/** What a program knows that has just searched the log itself, in a cluster or in a copy. No file can prove that. */
export interface FromLog {
  /** The files that it made for this very moment, and from which nobody has removed a record. */
  readonly files: readonly Uint8Array[];
  /** It has searched the units of every device, and none had the token's key at the token's time. */
  readonly hasNoHolder?: boolean | undefined;
  /** The registered key that signed the token. A token need not carry its certificate, and a bracket has only the units of its own time. */
  readonly tokenKey?: Uint8Array | undefined;
}

/**
 * @param cases at least one
 * @returns the cases of one device or one group. If none is shown to have had the key, they are marked with `isOfOtherDevice`
 */
export function casesThatCount(cases: readonly DeviceCase[], fromLog?: FromLog): readonly DeviceCase[] {
  const hasNoHolder = fromLog?.hasNoHolder === true;
  // A copy of the log may end before the key moved to a device whose records are given too.
  const holders = cases.filter(
    ({ keyHeld, statesDuring }) => keyHeld !== 'notShown' && (statesDuring.isProven || !hasNoHolder),
  );
  if (holders.length > 0) return groupOf(holders.reduce(newerOf), cases);
  const tokenKey = cases.find((one) => one.tokenKey !== null)?.tokenKey ?? fromLog?.tokenKey ?? null;
  const others = groupOf(mostTellingOf(cases), cases).map((one) => ({ ...one, tokenKey }));
  if (hasNoHolder) return others;
  return others.map((one) => ({ ...one, isOfOtherDevice: true, doubts: onlyTheftsOf(tokenKey, one.doubts) }));
}

function groupOf({ evidence }: DeviceCase, cases: readonly DeviceCase[]): readonly DeviceCase[] {
  const linked = devicesLinkedTo(evidence.device, cases);
  return cases.filter((one) => linked.includes(one.evidence.device));
}

const lastStateAt = ({ statesDuring }: DeviceCase): bigint => statesDuring.during.at(-1)?.time ?? 0n;

const newerOf = (a: DeviceCase, b: DeviceCase): DeviceCase => (lastStateAt(b) > lastStateAt(a) ? b : a);

/** A forged token matches no key, and only the device with the certificate that it names can show the forgery. */
function mostTellingOf(cases: readonly DeviceCase[]): DeviceCase {
  const showsForgery = ({ signer }: DeviceCase): boolean =>
    signer?.registered === false && signer.because === 'SIGNATURE_WRONG';
  const fetched = cases.find(({ fetchedUnder }) => fetchedUnder !== undefined);
  return cases.find(showsForgery) ?? fetched ?? (cases[0] as DeviceCase);
}

function onlyTheftsOf(key: Uint8Array | null, sources: DoubtSources): DoubtSources {
  const { file, inLog } = sources;
  const isTheft = (doubt: Doubt): boolean => key !== null && isTheftOf(doubt, sha256(key));
  return {
    ...sources,
    file: file && { ...file, doubts: file.doubts.filter(isTheft) },
    inLog: inLog.filter(isTheft),
  };
}

export function withTheftsReportedElsewhere(
  asked: DeviceCase,
  reports: readonly VerifiedDoubts[],
): DeviceCase {
  const { evidence, doubts, tokenKey } = asked;
  const { file, inLog } = doubts;
  if (tokenKey === null) return asked;
  const thefts = theftsReportedElsewhere(sha256(tokenKey), evidence.device, file, reports);
  if (thefts.length === 0) return asked;
  if (file === null) return { ...asked, doubts: { ...doubts, inLog: [...inLog, ...thefts] } };
  return { ...asked, doubts: { ...doubts, file: { ...file, doubts: [...file.doubts, ...thefts] } } };
}

/**
 * The thefts of a key that only the doubts files of other devices report, as doubts of this device. An older file of the same history
 * does not count, because the device's own file would have the theft unless people have withdrawn it. A recovery can lose the report.
 * @param key SHA-256 of a DER SubjectPublicKeyInfo
 */
export function theftsReportedElsewhere(
  key: Uint8Array,
  device: string,
  own: VerifiedDoubts | null,
  others: readonly VerifiedDoubts[],
): readonly Doubt[] {
  const isKnown = (theft: Doubt): boolean =>
    own?.doubts.some((doubt) => isSameDoubt(doubt, theft) && isTheftOf(doubt, key)) === true;
  const all = own === null ? others : [own, ...others];
  const thefts = others
    .filter((file) => own === null || file.asOf > own.asOf || !isOfSameHistory(file, own))
    .flatMap(({ doubts, asOf }) =>
      doubts.filter(
        (doubt) => isTheftOf(doubt, key) && !isKnown(doubt) && !isWithdrawnSince(doubt, asOf, all),
      ),
    );
  return thefts.slice(0, 1).map((theft) => ({ ...theft, devices: [device] }));
}
