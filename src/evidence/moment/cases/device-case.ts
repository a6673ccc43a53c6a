/** Defines a *case*: the question about a moment for one device, together with that device's verified evidence. The rules in ../rules judge cases. */

import type { SignatureVerifier } from '#base/crypto.js';
import type { TaiInterval } from '#base/time/types.js';
import { knownDoubts, type DoubtSources } from '../doubts/findings.js';
import type { Doubt } from '../../doubts/doubt.js';
import type { TimeStampToken } from '../../time-stamp-token.js';
import { auditsAround } from '../audits.js';
import { deviceStatesDuring, type DeviceStatesDuring } from '../device-state.js';
import type { Evidence } from '../evidence.js';
import { gateOpeningDuring } from '../gate-opening.js';
import { isConfirmed, type RecordAnswer } from '../recording.js';
import { judgeSigner, keyHeldDuring, signingKeyOf, type KeyHeld, type SignerAnswer } from '../signer.js';

/** A question, with everything that is known about one device. */
export interface DeviceCase {
  readonly evidence: Evidence;
  readonly doubts: DoubtSources;
  readonly moment: TaiInterval;
  /** The whole moment of a confirmed token, if `moment` is only the part since its gate opened. Doubts apply to the whole. */
  readonly claimed?: TaiInterval;
  /** The audits leave open whether a leap second preceded the token, so `moment` covers both possibilities. */
  readonly isWidened?: boolean;
  readonly statesDuring: DeviceStatesDuring;
  /** Null if it is not asked who signed. */
  readonly signer: SignerAnswer | null;
  /** The key that signed the token, where a certificate of it is at hand, whether it is registered or not. */
  readonly tokenKey: Uint8Array | null;
  /** Null unless that key records its tokens. */
  readonly record: RecordAnswer | null;
  /** Whether the given records have that key among the device's units. Absent without a token. */
  readonly keyHeld?: KeyHeld;
  /** Neither the device nor a partner is shown to have had that key, so `doubts` has only its thefts (./key-holder.ts). */
  readonly isOfOtherDevice?: boolean;
  /** The checkpoint of the files that the program itself has just made for this moment, if there are any. */
  readonly fetchedUnder?: Uint8Array | undefined;
}

export function caseOf(
  given: Pick<DeviceCase, 'evidence' | 'doubts' | 'moment' | 'fetchedUnder'>,
  token: TimeStampToken | null,
  verifier: SignatureVerifier,
): DeviceCase {
  const { evidence, moment } = given;
  const around = auditsAround(evidence.passes, moment);
  const deviceStates = deviceStatesDuring(evidence.standings, around, moment);
  const signer = token && judgeSigner(token, around.before && deviceStates, evidence.units, verifier);
  const tokenKey =
    signer?.registered === true ? signer.unit.spki : token && signingKeyOf(token, evidence.units, verifier);
  const asked = { ...given, statesDuring: deviceStates, signer, tokenKey, record: null };
  if (signer === null) return asked;
  const keyHeld = signer.registered ? 'throughout' : keyHeldDuring(deviceStates, evidence.units, tokenKey);
  return { ...asked, keyHeld };
}

/**
 * A confirmed token passed a gate that held a lease, so a permission for a part of its moment is enough. That does not hold for a widened
 * moment, whose permitted part may lie outside the true moment. Leaving out the audit that settles the leap second would turn a No into a Yes.
 */
export const mayBePermittedInPart = ({ record, isWidened }: DeviceCase): boolean =>
  isConfirmed(record) && isWidened !== true;

/** The case of a confirmed token again, for the part of its moment since the gate opened. Empty unless the gate opened within the moment. */
export function sinceGateOpened(
  whole: DeviceCase,
  token: TimeStampToken,
  verifier: SignatureVerifier,
): readonly DeviceCase[] {
  const { evidence, doubts, fetchedUnder, moment: claimed, record } = whole;
  const earliest = mayBePermittedInPart(whole) ? gateOpeningDuring(evidence, claimed) : null;
  if (earliest === null) return [];
  const moment = { earliest, latest: claimed.latest };
  return [{ ...caseOf({ evidence, doubts, moment, fetchedUnder }, token, verifier), claimed, record }];
}

/** The devices whose evidence the answer needs if one begins with this device, sorted. */
export function devicesLinkedTo(device: string, cases: readonly DeviceCase[]): readonly string[] {
  const partnersOf = ({ statesDuring }: DeviceCase): readonly string[] => statesDuring.group;
  const linked = new Set([device]);
  for (const id of linked)
    for (const other of cases.filter(({ evidence }) => evidence.device === id).flatMap(partnersOf))
      linked.add(other);
  return [...linked].sort();
}

export const doubtsByDevice = (cases: readonly DeviceCase[]): ReadonlyMap<string, readonly Doubt[]> =>
  new Map(cases.map(({ evidence, doubts }) => [evidence.device, knownDoubts(doubts)]));
