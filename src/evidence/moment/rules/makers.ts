/**
 * The rules that find the devices which may have made a token. A token names its time-stamping unit, but not the host that used the unit.
 * The devices that share a unit at a moment are a *group*. ./index.ts has the order of the rules.
 */

import type { SignatureVerifier } from '#base/crypto.js';
import type { TimeStampToken } from '../../time-stamp-token.js';
import { devicesLinkedTo, doubtsByDevice, sinceGateOpened, type DeviceCase } from '../cases/device-case.js';
import type { MomentRefusal } from '../index.js';
import type { VerifiedTokenLists } from '../list-file.js';
import { judgeRecord } from '../recording.js';

export interface MakerFacts {
  readonly token: TimeStampToken;
  /** One case for each device whose audits or records are given. */
  readonly cases: readonly DeviceCase[];
  /** Every device that a file names, even if that file is only a doubts file. */
  readonly named: readonly string[];
  readonly lists: readonly VerifiedTokenLists[];
  readonly verifier: SignatureVerifier;
  /** Reads all files as those of one device, and refuses them if they are not. */
  readonly readAsOneDevice: () => DeviceCase | MomentRefusal;
}

/** One device, or one group, that answers for the token. If a rule gives several candidates, the best of their answers counts. */
export type Candidate =
  | { readonly kind: 'device'; readonly asked: DeviceCase }
  /** `devices` includes the members whose evidence is not given. */
  | { readonly kind: 'group'; readonly devices: readonly string[]; readonly cases: readonly DeviceCase[] };

type Candidates = readonly Candidate[] | MomentRefusal;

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
const isShownToLackUnit = ({ signer, standings }: DeviceCase): boolean =>
  signer?.registered === false &&
  standings.isProven &&
  signer.because !== 'UNITS_NOT_GIVEN' &&
  signer.because !== 'NO_AUDIT_BEFORE';

/**
 * If the named devices belong to one group at the moment, the whole group answers.
 *
 * Example: hosts A and B share the unit, and only the files of A are given. A and B answer together, and the evidence of B is missing.
 */
export function oneGroup({ cases, named }: MakerFacts): Candidates | null {
  const devices = cases
    .map(({ evidence }) => devicesLinkedTo(evidence.device, cases))
    .find((linked) => isGroupOfAll(linked, named));
  return devices === undefined ? null : [{ kind: 'group', devices, cases }];
}

const isGroupOfAll = (linked: readonly string[], named: readonly string[]): boolean =>
  linked.length > 1 && named.every((device) => linked.includes(device));

/**
 * If the named devices were partners only at another time, each is a candidate with its own group of the moment. Honest evidence can be
 * like this: audits that do not know of a leap second may name a partner that had left just before the true moment.
 *
 * Example: B gave up the shared unit at 09:59:45, and the files of A and B are given. A answers Yes and B answers No, so the answer is Yes.
 */
export function formerPartners(facts: MakerFacts): Candidates | null {
  const { cases, named } = facts;
  const partnersAtAnyTime = ({ evidence }: DeviceCase) => evidence.standings.flatMap(({ group }) => group);
  const werePartners = cases.some(({ evidence }) =>
    isGroupOfAll(devicesLinkedTo(evidence.device, cases, partnersAtAnyTime), named),
  );
  if (named.length === 1 || !werePartners) return null;
  return cases.map(({ evidence }) => withOwnGroup(evidence.device, facts));
}

/** Only the lists of the members count. The list of a device outside the group says nothing about a token of the group. */
function withOwnGroup(device: string, { token, cases, lists }: MakerFacts): Candidate {
  const devices = devicesLinkedTo(device, cases);
  const members = cases.filter(({ evidence }) => devices.includes(evidence.device));
  const own = members.map((one) => ({
    ...one,
    record: one.record && judgeRecord(token, one.moment, doubtsByDevice(members), lists),
  }));
  return devices.length > 1 ? { kind: 'group', devices, cases: own } : alone(own[0] as DeviceCase);
}

/**
 * Otherwise the files must be those of one device, and that device answers.
 *
 * Example: a TSA has one host, and that host answers. With the files of a second, unrelated TSA, the evidence is refused.
 */
export function oneDevice({ readAsOneDevice }: MakerFacts): Candidates {
  const asked = readAsOneDevice();
  return 'ok' in asked ? asked : [alone(asked)];
}
