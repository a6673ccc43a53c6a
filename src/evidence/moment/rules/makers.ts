/**
 * The rules that find the devices which may have made a token. A token names its time-stamping unit, but not the host that used the unit.
 * The devices that share a unit at a moment are a *group*. ./index.ts has the order of the rules, and ../cases/key-holder.ts has already
 * set aside the evidence of unrelated devices.
 */

import type { SignatureVerifier } from '#base/crypto.js';
import type { TimeStampToken } from '../../time-stamp-token.js';
import { devicesLinkedTo, doubtsByDevice, sinceGateOpened, type DeviceCase } from '../cases/device-case.js';
import type { VerifiedTokenLists } from '../list-file.js';
import { judgeRecord } from '../recording.js';

export interface MakerFacts {
  readonly token: TimeStampToken;
  /** One case for each device of the group whose audits or records are given; at least one. */
  readonly cases: readonly DeviceCase[];
  readonly lists: readonly VerifiedTokenLists[];
  readonly verifier: SignatureVerifier;
}

/** One device, or one group, that answers for the token. If a rule gives several candidates, the best of their answers counts. */
export type Candidate =
  | { readonly kind: 'device'; readonly asked: DeviceCase }
  /** `devices` includes the members whose evidence is not given. */
  | { readonly kind: 'group'; readonly devices: readonly string[]; readonly cases: readonly DeviceCase[] };

type Candidates = readonly Candidate[];

const alone = (asked: DeviceCase): Candidate => ({ kind: 'device', asked });

/**
 * A device whose token list holds the token has made it, and answers alone. The list must count for the token's time (../recording.ts). If
 * the token is confirmed and the gate opened within its moment, the part of the moment since then is a second candidate.
 *
 * Example: host A has recorded the token, and its partner B failed an audit at 09:59:50. A answers, and B plays no part.
 */
export function recordedToken({ token, cases, lists, verifier }: MakerFacts): Candidates | null {
  const holders = cases
    .filter(({ record }) => record?.recorded === true)
    .map((one) => ({ ...one, record: judgeRecord(token, one.moment, doubtsByDevice([one]), lists) }))
    .filter((one) => one.record.recorded && !isShownToLackUnit(one));
  if (holders.length === 0) return null;
  return holders.flatMap((one) => [one, ...sinceGateOpened(one, token, verifier)]).map(alone);
}

/**
 * A device may have used a unit that is registered only for its partner. The device's list then says nothing about the signer, so the
 * group answers instead. That needs proof. Otherwise somebody who dislikes the device's answer could leave out a record, and get the
 * group's answer.
 */
const isShownToLackUnit = ({ signer, statesDuring }: DeviceCase): boolean =>
  signer?.registered === false &&
  statesDuring.isProven &&
  signer.because !== 'UNITS_NOT_GIVEN' &&
  signer.because !== 'NO_AUDIT_BEFORE';

/**
 * If the device had partners at the moment, the whole group answers.
 *
 * Example: hosts A and B share the unit, and only the files of A are given. A and B answer together, and the evidence of B is missing.
 */
export function oneGroup({ cases }: MakerFacts): Candidates | null {
  const linked = cases.flatMap(({ evidence }) => devicesLinkedTo(evidence.device, cases));
  const devices = [...new Set(linked)].sort();
  return devices.length > 1 ? [{ kind: 'group', devices, cases }] : null;
}

/**
 * Otherwise the device answers alone.
 *
 * Example: a TSA has one host, and that host answers. The files of a second, unrelated TSA change nothing.
 */
export function oneDevice({ cases }: MakerFacts): Candidates {
  return cases.map(alone);
}
