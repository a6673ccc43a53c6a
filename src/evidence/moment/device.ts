/**
 * Answers the question about a moment for one device, from evidence that is already verified. This file evaluates the parts of the answer in
 * turn (clock, permission, signer, record and doubts), and lets `deviceRules` in ./rules decide the answer from these facts.
 */

import { equalBytes } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { taiNs } from '#base/time/types.js';
import {
  clockAnswer,
  concludeFrom,
  issuingAnswer,
  missingByDoubts,
  recordAnswer,
  signerAnswer,
  type Missing,
  type PartAnswer,
} from './rules/answer.js';
import { certificateOf, findingsOf, knownDoubts, type Findings } from './doubts/findings.js';
import { leapTableOf } from './question/leap-seconds.js';
import {
  concernsDevice,
  doubtsAbout,
  isAboutKey,
  isWithdrawn,
  type Doubt,
  type DoubtQuery,
} from '../doubts/doubt.js';
import { probedOffsetsOf } from './accuracy.js';
import {
  auditsAround,
  auditsOfUnit,
  beginningOf,
  endsInLapse,
  isUnbroken,
  passesBetween,
  reachOf,
  type AuditsAround,
} from './audits.js';
import { basisOfAudits, wrongClockBeside, type Basis } from './basis.js';
import { judgeClock, type ClockAnswer } from './clock.js';
import { mayBePermittedInPart, type DeviceCase } from './cases/device-case.js';
import type { Evidence, PassedAudit } from './evidence.js';
import { widestLimit } from './facts.js';
import type { JudgedMoment, MomentParts } from './index.js';
import { judgeIssuing, settlesAt } from './issuing.js';
import {
  clockSoFar,
  COMPLETE,
  evidenceNeededForNo,
  mayBeOfUnknownDevice,
  mayHideLostRecords,
  objectionSoFar,
  provenCompleteness,
  type Completeness,
} from './objections/premature-no.js';
import { isConfirmed, keyAtRisk } from './recording.js';
import type { DeviceFacts } from './rules/device.js';
import { isServed } from './service.js';
import { unitsIn } from './signer.js';

export function judgeDevice(asked: DeviceCase): JudgedMoment {
  const { evidence, statesDuring } = asked;
  const { facts, parts, around, relied, unexplained, isServed } = gatherDeviceFacts(asked);
  const conclusion = concludeFrom(facts, evidence.signedAt);
  const basis = conclusion.covered ? basisOf(asked, relied) : null;
  return {
    ok: true,
    ...conclusion,
    basis,
    ...wrongClockBeside(basis, doubtsOfDevice(asked)),
    ...probedOffsetsOf(parts.clock, around),
    unexplained,
    ...(facts.isOfOtherDevice && { isOfOtherDevice: true }),
    ...parts,
    device: evidence.device,
    leapTable: leapTableOf(evidence.passes.map(({ bundle }) => bundle.statement)),
    units: unitsIn(statesDuring.during[0], evidence.units) ?? [],
    group: [],
    isServed,
    partners: statesDuring.group,
    stolenUnits: stolenUnitsOf(asked).filter((doubt) => !facts.doubts.inForce.includes(doubt)),
  };
}

/** The facts for the rules, and the grounds that the answer shows beside its result. */
interface Examination {
  readonly facts: DeviceFacts;
  readonly parts: MomentParts;
  readonly around: AuditsAround;
  readonly relied: readonly PassedAudit[];
  readonly unexplained: JudgedMoment['unexplained'];
  readonly isServed: boolean;
}

export function gatherDeviceFacts(asked: DeviceCase): Examination {
  const audits = bestAudits(asked);
  const { around } = audits;
  const relied = reliedAudits(around, asked);
  const doubts = findingsAbout(asked, relied);
  // The records may show the cause of a doubt, such as a stolen key. Only a doubts file can say which period that cause affects.
  const isExplained = doubts.state === 'current' || doubts.isStale === true || doubts.inForce.length > 0;
  const isOfOtherDevice = asked.isOfOtherDevice === true;
  const cause = isExplained || isOfOtherDevice ? null : doubtCauseOf(asked.evidence, around);
  const completeness = provenCompleteness(asked);
  // The rules get only what the records prove. For example, a stop may have been released in records that the evidence lacks.
  const provenParts = partsOf(asked, audits, completeness);
  const neededForNo = evidenceNeededForNo(asked);
  const answers = partAnswersOf(provenParts, doubts);
  const isNoWithheld = answers.includes('no') && !isOfOtherDevice && mayHideLostRecords(asked);
  const unexplained = isNoWithheld ? 'recovery' : cause;
  const facts: DeviceFacts = {
    parts: answers,
    doubts,
    isForbiddenSoFar: 'soFar' in provenParts.clock || 'soFar' in provenParts.issuing,
    isOfOtherDevice,
    mayBeOfUnknownDevice: mayBeOfUnknownDevice(asked),
    mayHideLostRecords: mayHideLostRecords(asked),
    neededForNo,
    isUnexplained: unexplained !== null,
    missing: [...missingEvidenceOf(provenParts, around, relied, asked, doubts), ...missingByDoubts(doubts)],
    withoutInterlock: asked.evidence.passes.some(({ tokenAudit }) => tokenAudit !== null),
  };
  const looksComplete = neededForNo?.askAgainAt === undefined && completeness !== COMPLETE;
  const apparentParts = looksComplete ? partsOf(asked, audits, COMPLETE) : provenParts;
  return {
    facts,
    // If the program has searched the log, the reader is shown a prohibition as one that has lasted.
    parts: neededForNo === null ? apparentParts : provenParts,
    around,
    relied,
    unexplained,
    // A TSA that leaves its TAA is stopped for good, and no later record proves that. Its tokens must keep the Yes of its next TAA.
    isServed: isServed(around, asked.evidence, asked.moment, apparentParts.issuing),
  };
}

const BY_CONFIRMATION: ClockAnswer = { vouched: true, by: 'confirmation' };

/** Answers each question about the moment. @param completeness how far the evidence is known to lack no release and no pass */
function partsOf(
  asked: DeviceCase,
  { around, clock }: ReturnType<typeof bestAudits>,
  completeness: Completeness,
): MomentParts {
  const { evidence, moment, signer, record } = asked;
  // A token's time comes from the TSA's clock, which may be behind by its limit. A moment without a token is given in true time.
  const lag = asked.tokenKey === null ? 0n : widestLimit(around.before?.bundle ?? null, null);
  const issuing = judgeIssuing(around, evidence, moment, lag, mayBePermittedInPart(asked), (objection) =>
    objectionSoFar(objection, completeness),
  );
  const permission = issuing.answer;
  const restsOnConfirmation = isConfirmed(record) && !clock.answer.vouched;
  const isForbiddenByFailure = !permission.permitted && permission.because === 'AUDIT_FAILED';
  return {
    moment: asked.claimed ?? moment,
    clock: restsOnConfirmation ? BY_CONFIRMATION : clockSoFar(clock.answer, completeness),
    // If only the time since the gate opened was judged, the permission covers a part of the moment that the token claims.
    issuing: asked.claimed && permission.permitted ? { ...permission, inPart: true as const } : permission,
    signer,
    record: signer && record,
    before: around.before?.bundle ?? null,
    after: around.after?.bundle ?? null,
    inForce: around.inForce?.bundle ?? null,
    // A failure that forbade issuing may be older than the one that speaks against the clock.
    failure: isForbiddenByFailure ? issuing.failure : (clock.failure ?? issuing.failure),
  };
}

function partAnswersOf(parts: MomentParts, { isSignerStolen }: Findings): readonly PartAnswer[] {
  const signer = signerAnswer(parts);
  // Tokens of a stolen key stay in doubt when its unit is removed.
  const isRemovedAfterTheft = isSignerStolen === true && signer === 'no';
  return [
    clockAnswer(parts),
    issuingAnswer(parts),
    isRemovedAfterTheft ? 'notShown' : signer,
    recordAnswer(parts),
  ];
}

const basisOf = ({ record }: DeviceCase, relied: readonly PassedAudit[]): Basis =>
  record?.recorded === true ? 'recorded' : basisOfAudits(relied);

export const doubtsOfDevice = ({ doubts, evidence }: DeviceCase): readonly Doubt[] =>
  knownDoubts(doubts).filter((doubt) => concernsDevice(doubt, evidence.device));

/** The thefts of the token's key, or without a token those of any unit of the device. */
function stolenUnitsOf(asked: DeviceCase): readonly Doubt[] {
  const { signer, tokenKey } = asked;
  return doubtsOfDevice(asked)
    .filter((doubt) => doubt.cause === 'unitKey' && !isWithdrawn(doubt))
    .filter((doubt) => signer === null || (tokenKey !== null && isAboutKey(doubt, sha256(tokenKey))));
}

/** The first choice of audits that vouches for the clock, or else the one that shows best why none does. */
function bestAudits({ evidence, moment, tokenKey, signer }: DeviceCase) {
  const unitKey = signer?.registered === false ? null : tokenKey;
  const judge = (around: AuditsAround) => ({ around, clock: judgeClock(around, evidence, moment, unitKey) });
  const choices =
    unitKey === null
      ? []
      : auditsOfUnit(evidence.passes, moment, (key) => equalBytes(key, unitKey)).map(judge);
  return (
    choices.find(({ clock }) => clock.answer.vouched) ??
    choices.find(({ around }) => around.rollOver === undefined) ??
    judge(auditsAround(evidence.passes, moment))
  );
}

/** The audits on which the answer rests. A doubt about one of them is a doubt about the moment. */
export function reliedAudits(around: AuditsAround, { evidence, moment }: DeviceCase): readonly PassedAudit[] {
  const { inForce, before, after } = around;
  if (before?.tokenAudit != null) return after === null ? [before] : [before, after];
  const audits = passesBetween(evidence, inForce ?? before, after);
  return endsInLapse(evidence, around, moment) ? audits.filter((audit) => audit !== after) : audits;
}

function missingEvidenceOf(
  { failure, issuing, signer }: MomentParts,
  around: AuditsAround,
  relied: readonly PassedAudit[],
  asked: DeviceCase,
  findings: Findings,
): readonly Missing[] {
  // A device may never pass again, so a failed audit or the end of its leases also shows what came next.
  const leased = mayBePermittedInPart(asked) ? beginningOf(asked.moment) : asked.moment;
  const hasNext =
    around.after !== null || failure?.time != null || endsInLapse(asked.evidence, around, leased);
  const lacksSupplement =
    (signer !== null && asked.statesDuring.lacksChange) || mayHideDoubt(around, relied, asked);
  const tokenAuditAfter = around.before?.tokenAudit == null ? null : (around.after?.measured ?? null);
  const lacksDoubts =
    issuing.settled === true && isOlderThan(findings, settlesAt(asked.moment, tokenAuditAfter));
  return [
    ...(hasNext ? [] : (['nextAudit'] as const)),
    ...(issuing.settled === true ? [] : (['settlement'] as const)),
    ...(lacksSupplement ? (['supplement'] as const) : []),
    ...(lacksDoubts ? (['doubts'] as const) : []),
  ];
}

/**
 * Whether a current doubts file is still too old for a final yes. A clock that is behind dates its tokens before the doubt that it causes,
 * so a file from just after the claimed moment shows nothing.
 */
export const isOlderThan = ({ state, asOf }: Findings, settlement: bigint): boolean =>
  state === 'current' && asOf !== null && asOf < settlement;

/** Whether audits are left out that a known doubt may concern. Otherwise one could choose the audits on both sides of those in doubt. */
function mayHideDoubt(
  { rollOver }: AuditsAround,
  relied: readonly PassedAudit[],
  asked: DeviceCase,
): boolean {
  const first = relied[0];
  const last = relied.at(-1);
  // Without numbered certificates, nothing could show that the audits in between were voided.
  if (first?.number == null || last === undefined) return false;
  // Nothing shows that the former unit had no further audit.
  const isOpen = rollOver === 'from';
  if (!isOpen && isUnbroken(passesBetween(asked.evidence, first, last))) return false;
  const end = isConfirmed(asked.record) ? asked.moment.latest : last.measured.latest;
  const latest = isOpen ? taiNs(first.measured.latest + reachOf(first)) : end;
  const omitted = { ...certificateOf(first.bundle.statement), measured: { ...first.measured, latest } };
  const known = asked.doubts.file?.doubts ?? [];
  const certificates = [...new Set(known.map(({ node }) => node ?? ''))].map((node) => ({
    ...omitted,
    node,
  }));
  return doubtsAbout(known, doubtQueryOf(asked, certificates)).length > 0;
}

function doubtCauseOf(
  { restrictions, recoveries }: Evidence,
  { inForce, before, after }: AuditsAround,
): JudgedMoment['unexplained'] {
  const isOfAudits = (spki: Uint8Array): boolean =>
    [inForce, before, after].some((audit) => audit?.isSignedWith(spki));
  if (restrictions.some(({ kind, spki }) => kind === 'keyCompromised' && spki !== null && isOfAudits(spki)))
    return 'deviceKey';
  return before !== null && (after?.recoveries ?? recoveries.length) > before.recoveries ? 'recovery' : null;
}

const doubtQueryOf = (
  { evidence, moment, claimed = moment, tokenKey, record }: DeviceCase,
  certificates: DoubtQuery['certificates'],
): DoubtQuery => ({
  device: evidence.device,
  moment: claimed,
  tokenKey: tokenKey === null ? undefined : keyAtRisk(sha256(tokenKey), record),
  isConfirmed: isConfirmed(record),
  certificates,
});

/**
 * A confirmed token needs no later audit, only the permission of those in force. The node that gave it also told the time up to the token,
 * so each counts as measured until then.
 */
function certificatesOf(
  audits: readonly PassedAudit[],
  { record, moment }: DeviceCase,
): DoubtQuery['certificates'] {
  if (!isConfirmed(record)) return audits.map(({ bundle }) => certificateOf(bundle.statement));
  return audits
    .filter(({ issued }) => issued <= moment.latest)
    .map(({ bundle, measured }) => ({
      ...certificateOf(bundle.statement),
      measured: { earliest: measured.earliest, latest: moment.latest },
    }));
}

export function findingsAbout(asked: DeviceCase, audits: readonly PassedAudit[]): Findings {
  const { recoveries, restrictions } = asked.evidence;
  const compromises = restrictions.filter(({ kind }) => kind === 'keyCompromised');
  const { moment, record } = asked;
  return findingsOf(asked.doubts, doubtQueryOf(asked, certificatesOf(audits, asked)), {
    time: record?.recorded === true && record.since > moment.latest ? record.since : moment.latest,
    recoveries: recoveries.length,
    leaf: Math.max(-1, ...compromises.map(({ leaf }) => leaf)),
  });
}
