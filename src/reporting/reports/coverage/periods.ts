/**
 * Finds the periods of a day in which a token gets a final Yes, by running the verifier. The day is cut into slices at each instant where an
 * answer can change. A Yes for each of two neighbouring slices does not imply a Yes for a moment that spans both, so such moments are
 * verified too.
 */

import { max } from '#base/time/arithmetic.js';
import { taiNs, type TaiInterval } from '#base/time/types.js';
import type { DoubtSources } from '#evidence/moment/doubts/findings.js';
import { errorClassOf } from '#evidence/coverage/error-class.js';
import { auditsAround, endOf, reachOf } from '#evidence/moment/audits.js';
import { weakestBasis, type Basis } from '#evidence/moment/basis.js';
import { devicesLinkedTo, type DeviceCase } from '#evidence/moment/cases/device-case.js';
import { judgeDevice, reliedAudits } from '#evidence/moment/device.js';
import type { Evidence } from '#evidence/moment/evidence.js';
import { judgeGroup, divideMoment } from '#evidence/moment/group.js';
import type { JudgedMoment } from '#evidence/moment/index.js';
import { deviceStatesDuring, type DeviceStateRecord } from '#evidence/moment/device-state.js';
import type { UnitCertificate } from '#evidence/time-stamp-token.js';
import type { DeviceHistory } from './device-history.js';
import {
  MAX_MOMENT,
  type BasisChange,
  type CoveredPeriod,
  type UnitCoverage,
} from '#evidence/coverage/statement.js';

/** The tokens of one key, asked about in the name of one device. */
export interface Subject {
  readonly device: string;
  /** Of the device, and of those that may be in its group. */
  readonly histories: readonly DeviceHistory[];
  /** Any certificate of the key. Whether one was valid is decided for each token. */
  readonly unit: UnitCertificate;
  readonly isRegisteredIn: (deviceState: DeviceStateRecord) => boolean;
}

type FinalYes = Pick<UnitCoverage, 'withoutInterlock' | 'group'> &
  Pick<CoveredPeriod, 'distance'> & { readonly basis: Basis; readonly errorClass: number };
export type FoundPeriod = FinalYes & TaiInterval;

export const kindOf = ({ withoutInterlock, group }: FinalYes): string => [withoutInterlock, ...group].join();

/** Every slice is judged as a whole, so an instant that is missing here can only shorten a period. */
export function slicesOf(
  evidence: readonly Evidence[],
  { earliest, latest }: TaiInterval,
): readonly TaiInterval[] {
  const inside = [...new Set(evidence.flatMap(edgesOf))].filter((edge) => earliest < edge && edge <= latest);
  const starts = [earliest, ...inside.sort((a, b) => (a < b ? -1 : 1))];
  return starts.map((start, i) => ({
    earliest: taiNs(start),
    latest: taiNs((starts[i + 1] ?? latest + 1n) - 1n),
  }));
}

function edgesOf({
  passes,
  failures,
  restrictions,
  standings: deviceStates,
  acknowledgements,
}: Evidence): readonly bigint[] {
  const limits = [...new Set(passes.map(({ bundle }) => bundle.statement.limits.offset))];
  return [
    ...passes.flatMap((pass) => [
      pass.measured.earliest,
      endOf(pass) + 1n,
      pass.issued,
      pass.leaseEnd + 1n,
      pass.bundle.statement.validity.to.tai,
    ]),
    ...failures.flatMap(({ time }) => time ?? []),
    ...restrictions.flatMap(({ from }) => limits.map((limit) => from - limit)),
    ...[...deviceStates.filter(({ isChange }) => isChange), ...acknowledgements].map(({ time }) => time),
  ];
}

/** The periods may overlap. @param pause awaited after each slice */
export async function coveredPeriods(
  subject: Subject,
  slices: readonly TaiInterval[],
  pause: () => Promise<void>,
): Promise<{
  readonly periods: readonly FoundPeriod[];
  readonly bases: readonly BasisChange[];
  readonly errorClass: number;
}> {
  const periods: FoundPeriod[] = [];
  const bases: BasisChange[] = [];
  let errorClass = 0;
  // The slices of the last period in which a moment may begin that ends in the present slice.
  let starts: FoundPeriod[] = [];
  for (const slice of slices) {
    await pause();
    const own = finalYes(subject, slice);
    if (own === null) {
      starts = [];
      continue;
    }
    if (own.basis !== (bases.at(-1)?.basis ?? 'unknown'))
      bases.push({ since: slice.earliest, basis: own.basis });
    const { latest } = slice;
    starts = starts.filter(
      (start) => start.latest >= slice.earliest - MAX_MOMENT && kindOf(start) === kindOf(own),
    );
    const longest = longestYes(subject, starts, { ...slice, ...own });
    const continued = longest.earliest === starts[0]?.earliest ? periods.pop() : undefined;
    starts = [...starts.filter(({ earliest }) => earliest >= longest.earliest), { ...slice, ...own }];
    const distance = [continued ?? own, longest, ...starts].map((one) => one.distance).reduce(max);
    periods.push({ ...(continued ?? longest), latest, distance });
    errorClass = Math.max(errorClass, own.errorClass, longest.errorClass);
  }
  return { periods, bases: withinLimit(bases), errorClass };
}

/** A device that keeps changing its basis must not crowd the periods out of its statement. */
const MAX_BASIS_CHANGES = 16;

/** The last change that fits stands for all later ones. */
const withinLimit = (changes: readonly BasisChange[]): readonly BasisChange[] =>
  changes
    .slice(0, MAX_BASIS_CHANGES)
    .map((change, i) =>
      i < MAX_BASIS_CHANGES - 1
        ? change
        : { ...change, basis: weakestBasis(changes.slice(i).map(({ basis }) => basis)) },
    );

/** The longest moment from one of the starts to the end of the slice that gets the same yes as the slice. */
function longestYes(subject: Subject, starts: readonly TaiInterval[], slice: FoundPeriod): FoundPeriod {
  for (const { earliest } of starts) {
    const moment = { earliest, latest: slice.latest };
    const yes = finalYes(subject, moment);
    if (yes !== null && kindOf(yes) === kindOf(slice)) return { ...moment, ...yes };
  }
  return slice;
}

/** Doubts can be added and withdrawn for years, so they are applied when a token is judged. */
const NO_DOUBTS: DoubtSources = {
  file: {
    ok: true,
    device: '',
    doubts: [],
    asOf: taiNs(1n << 62n),
    complete: true,
    leaf: Infinity,
    recoveries: [],
  },
  inLog: [],
};

function caseFor({ unit, isRegisteredIn }: Subject, evidence: Evidence, moment: TaiInterval): DeviceCase {
  const around = auditsAround(evidence.passes, moment);
  const deviceStates = deviceStatesDuring(evidence.standings, around, moment);
  const isRegistered =
    around.before !== null && deviceStates.during.length > 0 && deviceStates.during.every(isRegisteredIn);
  return {
    evidence,
    doubts: NO_DOUBTS,
    moment,
    statesDuring: deviceStates,
    signer: isRegistered
      ? { registered: true, unit }
      : { registered: false, because: 'REGISTRATION_UNCLEAR' },
    tokenKey: unit.spki,
    // Like doubts, the record is asked for when a token is judged.
    record: null,
  };
}

function finalYes(subject: Subject, moment: TaiInterval): FinalYes | null {
  const cases = subject.histories.map((history) => caseFor(subject, history.evidenceAround(moment), moment));
  const caseOf = (device: string) => cases.find(({ evidence }) => evidence.device === device) as DeviceCase;
  const linked = devicesLinkedTo(subject.device, cases);
  const judged = linked.length > 1 ? judgeGroup(linked, cases) : judgeDevice(caseOf(subject.device));
  if (judged.answer !== 'yes' && judged.answer !== 'yesWithoutInterlock') return null;
  const vouched =
    linked.length > 1
      ? judged.group.flatMap((member) => (member.state === 'vouched' ? (member.judged ?? []) : []))
      : [judged];
  const distances = vouched
    .flatMap((one) => auditTimes(caseOf(one.device), one))
    .map(({ earliest, latest }) => max(moment.latest - earliest, latest - moment.earliest));
  return {
    withoutInterlock: judged.withoutInterlock,
    group: linked.filter((device) => device !== subject.device),
    distance: distances.reduce(max, 0n),
    errorClass: errorClassOf(judged),
    // Audits by token need no entry, and the statements of earlier versions must keep their bytes.
    basis: judged.withoutInterlock && judged.basis === 'sampled' ? 'unknown' : weakestBasis([judged.basis]),
  };
}

/** When the audits were measured about which a doubt would take the yes away. */
function auditTimes(asked: DeviceCase, judged: JudgedMoment): readonly TaiInterval[] {
  const { passes } = asked.evidence;
  // Another device made the token, and this one is vouched for only while its interlock was open.
  if (!judged.covered)
    return divideMoment(asked).flatMap((moment) => {
      const part = { ...asked, moment, signer: null };
      const ofPart = judgeDevice(part);
      return ofPart.covered ? auditTimes(part, ofPart) : [];
    });
  const [before = null, after = null, inForce = null] = [judged.before, judged.after, judged.inForce].map(
    (bundle) => passes.find((pass) => pass.bundle === bundle),
  );
  const isRollOver = 'rollOver' in judged.clock;
  // At a roll-over, a doubt also counts where a further audit of the former unit could have been.
  return reliedAudits({ before, after, inForce }, asked).map((audit) =>
    isRollOver && audit === before
      ? { ...audit.measured, latest: taiNs(audit.measured.latest + reachOf(audit)) }
      : audit.measured,
  );
}
