/**
 * Answers the question about a moment for one device, from evidence that is already verified. This file asks the parts in turn (clock,
 * permission, signer, record and doubts), and joins their answers. ./group.ts combines the answers of devices that share a key.
 */

import { equalBytes } from '#base/bytes.js';
import { sha256, type SignatureVerifier } from '#base/crypto.js';
import { taiNs, type TaiInterval } from '#base/time/types.js';
import {
  clockAnswer,
  conclude,
  issuingAnswer,
  recordAnswer,
  signerAnswer,
  worstOf,
  type Missing,
} from '../answer/answer.js';
import {
  certificateOf,
  findingsOf,
  knownDoubts,
  type DoubtSources,
  type Findings,
} from '../answer/findings.js';
import { leapTableOf } from '../answer/leap-seconds.js';
import {
  concernsDevice,
  doubtsAbout,
  isAboutKey,
  isWithdrawn,
  type Doubt,
  type DoubtQuery,
} from '../doubts/doubt.js';
import type { TimeStampToken } from '../time-stamp-token.js';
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
import type { Evidence, PassedAudit } from './evidence.js';
import { widestLimit } from './facts.js';
import { gateOpeningDuring } from './gate-opening.js';
import type { JudgedMoment, MomentParts } from './index.js';
import { judgeIssuing, settlesAt } from './issuing.js';
import {
  clockSoFar,
  COMPLETE,
  isOfAnotherMoment,
  newerEvidenceFrom,
  objectionSoFar,
  provenCompleteness,
  type Completeness,
} from './objections/premature-no.js';
import { isConfirmed, keyAtRisk, type RecordAnswer } from './recording.js';
import { isServed } from './service.js';
import { judgeSigner, signingKeyOf, unitsIn, type SignerAnswer } from './signer.js';
import { deviceStatesDuring, type DeviceStatesDuring } from './device-state.js';

/** A question, with everything that is known about one device. */
export interface DeviceCase {
  readonly evidence: Evidence;
  readonly doubts: DoubtSources;
  readonly moment: TaiInterval;
  /** The whole moment of a confirmed token, if `moment` is only the part since its gate opened. Doubts apply to the whole. */
  readonly claimed?: TaiInterval;
  readonly standings: DeviceStatesDuring;
  /** Null if it is not asked who signed. */
  readonly signer: SignerAnswer | null;
  /** The key that signed the token, where a certificate of it is at hand, whether it is registered or not. */
  readonly tokenKey: Uint8Array | null;
  /** Null unless that key records its tokens. */
  readonly record: RecordAnswer | null;
}

export function caseOf(
  { evidence, doubts, moment }: Pick<DeviceCase, 'evidence' | 'doubts' | 'moment'>,
  token: TimeStampToken | null,
  verifier: SignatureVerifier,
): DeviceCase {
  const around = auditsAround(evidence.passes, moment);
  const deviceStates = deviceStatesDuring(evidence.standings, around, moment);
  const signer = token && judgeSigner(token, around.before && deviceStates, evidence.units, verifier);
  const tokenKey =
    signer?.registered === true ? signer.unit.spki : token && signingKeyOf(token, evidence.units, verifier);
  return { evidence, doubts, moment, standings: deviceStates, signer, tokenKey, record: null };
}

/** The case of a confirmed token again, for the part of its moment since the gate opened. Empty unless the gate opened within the moment. */
export function sinceGateOpened(
  whole: DeviceCase,
  token: TimeStampToken,
  verifier: SignatureVerifier,
): readonly DeviceCase[] {
  const { evidence, doubts, moment: claimed, record } = whole;
  const earliest = isConfirmed(record) ? gateOpeningDuring(evidence, claimed) : null;
  if (earliest === null) return [];
  const moment = { earliest, latest: claimed.latest };
  return [{ ...caseOf({ evidence, doubts, moment }, token, verifier), claimed, record }];
}

const BY_CONFIRMATION: ClockAnswer = { vouched: true, by: 'confirmation' };

/** A No stands if the evidence may be the moment's own bracket. The answer then says whether the No depends on that assumption. */
export function judgeDevice(asked: DeviceCase): JudgedMoment {
  if (newerEvidenceFrom(asked) !== null) return judgeWith(asked, provenCompleteness(asked));
  const judged = judgeWith(asked, COMPLETE);
  const isAssumed = judged.answer === 'no' && judgeWith(asked, provenCompleteness(asked)).answer !== 'no';
  return isAssumed ? { ...judged, assumesOwnBracket: true } : judged;
}

function judgeWith(asked: DeviceCase, completeness: Completeness): JudgedMoment {
  const { evidence, moment, standings, signer } = asked;
  const { around, clock } = bestAudits(asked);
  const lag = asked.tokenKey === null ? 0n : widestLimit(around.before?.bundle ?? null, null);
  const issuing = judgeIssuing(around, evidence, moment, lag, isConfirmed(asked.record), (objection) =>
    objectionSoFar(objection, completeness),
  );
  const needsNoAudits = isConfirmed(asked.record) && !clock.answer.vouched;
  const permission = issuing.answer;
  const parts: MomentParts = {
    moment: asked.claimed ?? moment,
    clock: needsNoAudits ? BY_CONFIRMATION : clockSoFar(clock.answer, completeness),
    issuing: asked.claimed && permission.permitted ? { ...permission, inPart: true as const } : permission,
    signer,
    record: signer && asked.record,
    before: around.before?.bundle ?? null,
    after: around.after?.bundle ?? null,
    inForce: around.inForce?.bundle ?? null,
    // A failure that forbade issuing may be older than the one that speaks against the clock.
    failure:
      issuing.answer.permitted || issuing.answer.because !== 'AUDIT_FAILED'
        ? (clock.failure ?? issuing.failure)
        : issuing.failure,
  };
  const relied = reliedAudits(around, asked);
  const findings = findingsAbout(asked, relied);
  const isExplained =
    findings.state === 'current' || findings.isStale === true || findings.standing.length > 0;
  const unexplained = isExplained ? null : doubtCauseOf(evidence, around);
  const signed = signerAnswer(parts);
  // Tokens of a stolen key stay in doubt when its unit is removed.
  const answers = [
    clockAnswer(parts),
    issuingAnswer(parts),
    findings.isSignerStolen && signed === 'no' ? 'notShown' : signed,
    recordAnswer(parts),
  ];
  if (unexplained !== null) answers.push('notShown');
  const withoutInterlock = evidence.passes.some(({ tokenAudit }) => tokenAudit !== null);
  const missing = missingEvidenceOf(parts, around, relied, asked, findings);
  const conclusion = conclude(answers, missing, findings, evidence.signedAt, withoutInterlock);
  const wouldBeNo =
    ('soFar' in parts.clock || 'soFar' in parts.issuing) &&
    conclusion.answer !== 'no' &&
    worstOf([...answers, 'no'], findings) === 'no';
  const basis = conclusion.covered ? basisOf(asked, relied) : null;
  return {
    ok: true,
    ...conclusion,
    basis,
    ...wrongClockBeside(basis, doubtsOfDevice(asked)),
    ...probedOffsetsOf(parts.clock, around),
    unexplained,
    ...(wouldBeNo && evidenceNeededForNo(asked)),
    ...parts,
    device: evidence.device,
    leapTable: leapTableOf(evidence.passes.map(({ bundle }) => bundle.statement)),
    units: unitsIn(standings.during[0], evidence.units) ?? [],
    group: [],
    isServed: isServed(around, evidence, moment, permission),
    partners: standings.group,
    stolenUnits: stolenUnitsOf(asked).filter((doubt) => !findings.standing.includes(doubt)),
  };
}

/** Tells the reader which evidence could decide a premature No. Empty if the evidence is good enough for a No. */
export function evidenceNeededForNo(
  asked: DeviceCase,
): Pick<JudgedMoment, 'askAgainAt' | 'isOfAnotherMoment'> {
  const askAgainAt = newerEvidenceFrom(asked);
  if (askAgainAt === null) return {};
  return isOfAnotherMoment(asked) ? { askAgainAt, isOfAnotherMoment: true } : { askAgainAt };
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
  const leased = isConfirmed(asked.record) ? beginningOf(asked.moment) : asked.moment;
  const hasNext =
    around.after !== null || failure?.time != null || endsInLapse(asked.evidence, around, leased);
  const lacksSupplement =
    (signer !== null && asked.standings.lacksChange) || mayHideDoubt(around, relied, asked);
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
