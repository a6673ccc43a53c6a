/**
 * Answers what a court asks about one moment: was this TSA's clock vouched for at that time, and was the TSA allowed to issue?
 *
 * A pass alone answers for its lease. Two passes answer for the time between them, if their records say the same of failures,
 * restrictions and time-stamping units: a *bracket*. It needs nobody else's records, and audits between them that decided
 * nothing do not break it. Permission is the lease only, and it is provisional until no stop can be recorded late any more.
 * A TSA that is audited by token has no lease, so only two passes close together answer for it, and the yes is "without interlock".
 * What was found out later about keys, clocks and lost records comes from a doubts file. ../answer/answer.ts joins the parts.
 */

import { orNull } from '../../base/cbor-reader.js';
import { sha256, type SignatureVerifier } from '../../base/crypto.js';
import type { TaiInterval } from '../../time/types.js';
import {
  clockAnswer,
  conclude,
  issuingAnswer,
  signerAnswer,
  type Judged,
  type Missing,
} from '../answer/answer.js';
import {
  certificateOf,
  findingsOf,
  newestDoubts,
  type DoubtSources,
  type Findings,
  type OtherDeviceRefusal,
} from '../answer/findings.js';
import {
  isLeapSecondRefuted,
  leapTableOf,
  taiOf,
  utcMomentOf,
  type UtcMoment,
} from '../answer/leap-seconds.js';
import { decodeBracket } from './bracket.js';
import type { BundleRefusal, BundleTrust, VerifiedBundle } from '../certificate/bundle.js';
import type { Doubt } from '../doubts/doubt.js';
import { decodeDoubtsFile, type DoubtsRefusal } from '../doubts/file.js';
import { auditsAround, type AuditsAround } from './audits.js';
import { judgeClock, type ClockAnswer } from './clock.js';
import {
  readEvidence,
  type Evidence,
  type EvidenceRefusal,
  type FailedAudit,
  type PassedAudit,
} from './evidence.js';
import { judgeIssuing, type IssuingAnswer } from './issuing.js';
import { judgeSigner, type SignerAnswer } from './signer.js';
import {
  readToken,
  readUnitCertificate,
  type TimeStampToken,
  type UnitCertificate,
} from '../time-stamp-token.js';
import { unitsOf } from './units.js';

export type { ClockAnswer } from './clock.js';
export type { FailedAudit } from './evidence.js';
export type { IssuingAnswer } from './issuing.js';
export type { SignerAnswer } from './signer.js';

/** The moment that the caller asks about. */
export type Asked =
  /** In TAI. */
  | { readonly at: TaiInterval }
  /**
   * Read from UTC with the leap seconds that this program knows; the audits may know a newer one. With `isLeapSecond` it names a
   * 23:59:60 that this program does not know, as one second after 23:59:59.
   */
  | { readonly atUtc: TaiInterval; readonly isLeapSecond?: boolean }
  /** When this time-stamp token was made. */
  | { readonly token: Uint8Array };

/** What the audits say about a moment, before doubts are considered. */
export interface MomentParts {
  readonly moment: TaiInterval;
  readonly clock: ClockAnswer;
  readonly issuing: IssuingAnswer;
  /** Null if no token was given. */
  readonly signer: SignerAnswer | null;
  /** The audits on which the answer rests, as verified. */
  readonly before: VerifiedBundle | null;
  readonly after: VerifiedBundle | null;
  /** The last audit that was certified before the moment: mostly `before`, but a certificate comes later than its measurement. */
  readonly inForce: VerifiedBundle | null;
  readonly failure: FailedAudit | null;
}

export interface JudgedMoment extends Judged, MomentParts {
  /** A cause of doubt that the evidence itself shows, while no current doubts file gives its period. The answer is then `notShown`. */
  readonly unexplained: 'deviceKey' | 'recovery' | null;
  /** The time-stamping units of the device at that time, if a bracket is given. Their subjects name the TSA. */
  readonly units: readonly UnitCertificate[];
}

/** The question cannot be answered, whatever the evidence. */
export interface MomentQueryRefusal {
  readonly ok: false;
  readonly codes: readonly ('TOKEN_UNREADABLE' | 'TOKEN_ALTERED' | 'NO_SUCH_SECOND')[];
  readonly message: string;
  /** `message` in Japanese. */
  readonly messageJa: string;
}

export type MomentRefusal =
  | BundleRefusal
  | EvidenceRefusal
  | DoubtsRefusal
  | OtherDeviceRefusal
  | MomentQueryRefusal;

/**
 * @param files receipts of one device or its bracket, and its doubts file, in any order. Of several doubts files the newest counts
 * @param trust without `at`: the evidence is judged for its own moment
 * @param inLog doubts that the caller has read from the log of a cluster that has no complete doubts file
 * @returns the answer, or why the evidence does not hold; never throws, whatever the bytes
 */
export function judgeMoment(
  files: readonly Uint8Array[],
  asked: Asked,
  trust: BundleTrust,
  verifier: SignatureVerifier,
  inLog: readonly Doubt[] = [],
): JudgedMoment | MomentRefusal {
  const query = readMomentQuery(asked);
  if ('ok' in query) return query;
  const evidence = readEvidence(
    files.filter((file) => !isDoubtsFile(file)),
    trust,
    verifier,
  );
  if (!evidence.ok) return evidence;
  const doubtsFile = newestDoubts(files.flatMap(doubtsFilesIn), evidence.device, trust, verifier);
  if (doubtsFile?.ok === false) return doubtsFile;
  const { when, token } = query;
  const statements = evidence.passes.map(({ bundle }) => bundle.statement);
  if ('read' in when && when.isLeapSecond && isLeapSecondRefuted(when, statements)) return noSuchSecond;
  const moment = 'read' in when ? taiOf(when, statements) : when;
  const around = auditsAround(evidence, moment);
  const signer = token === null ? null : judgeSigner(token, around.before, evidence.units);
  const clock = judgeClock(around, evidence, moment, signer?.registered === true ? signer.unit.spki : null);
  const issuing = judgeIssuing(around, evidence, moment);
  const parts: MomentParts = {
    moment,
    clock: clock.answer,
    issuing: issuing.answer,
    signer,
    before: around.before?.bundle ?? null,
    after: around.after?.bundle ?? null,
    inForce: around.inForce?.bundle ?? null,
    failure: clock.failure ?? issuing.failure,
  };
  const findings = findingsAbout(parts, evidence, { file: doubtsFile, inLog });
  const isExplained = findings.state === 'current' || findings.standing.length > 0;
  const unexplained = isExplained ? null : doubtCauseOf(evidence, around);
  const answers = [clockAnswer(parts), issuingAnswer(parts), signerAnswer(parts)];
  if (unexplained !== null) answers.push('notShown');
  const withoutInterlock = evidence.passes.some(({ tokenAudit }) => tokenAudit !== null);
  return {
    ok: true,
    ...conclude(answers, missingEvidenceOf(parts), findings, evidence.signedAt, withoutInterlock),
    unexplained,
    ...parts,
    device: evidence.device,
    leapTable: leapTableOf(statements),
    units: unitsAt(around.before, evidence),
  };
}

export interface MomentQuery {
  readonly when: TaiInterval | UtcMoment;
  readonly token: TimeStampToken | null;
}

export function readMomentQuery(asked: Asked): MomentQuery | MomentQueryRefusal {
  if ('at' in asked) return { when: asked.at, token: null };
  if ('atUtc' in asked) return { when: utcMomentOf(asked.atUtc, asked.isLeapSecond), token: null };
  const token = readToken(asked.token);
  if ('fault' in token) {
    const code = token.fault === 'altered' ? 'TOKEN_ALTERED' : 'TOKEN_UNREADABLE';
    return { ok: false, codes: [code], message: token.en, messageJa: token.ja };
  }
  return { when: { read: token.made, posixSeconds: BigInt(token.seconds), isLeapSecond: false }, token };
}

const noSuchSecond: MomentQueryRefusal = {
  ok: false,
  codes: ['NO_SUCH_SECOND'],
  message:
    'the time names a second that does not exist: the audits show that no leap second was inserted then',
  messageJa: '存在しない秒が指定されています。監査によれば、そのときうるう秒は挿入されていません',
};

export const isDoubtsFile = (file: Uint8Array): boolean => orNull(() => decodeDoubtsFile(file)) !== null;

const doubtsFilesIn = (file: Uint8Array): readonly Uint8Array[] =>
  isDoubtsFile(file) ? [file] : [orNull(() => decodeBracket(file))?.doubts ?? []].flat();

function missingEvidenceOf({ after, failure, issuing }: MomentParts): readonly Missing[] {
  // A failed audit also counts as the next audit, because a device may never pass again.
  const hasNext = after !== null || failure?.time != null;
  const isSettled = issuing.settled === true;
  return [...(hasNext ? [] : (['nextAudit'] as const)), ...(isSettled ? [] : (['settlement'] as const))];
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

function findingsAbout(
  { moment, signer, inForce, before, after }: MomentParts,
  { device, recoveries, restrictions }: Evidence,
  sources: DoubtSources,
): Findings {
  const tokenKey = signer?.registered === true ? sha256(signer.unit.spki) : undefined;
  const certificates = [inForce, before, after].flatMap((audit) =>
    audit ? certificateOf(audit.statement) : [],
  );
  const compromises = restrictions.filter(({ kind }) => kind === 'keyCompromised');
  return findingsOf(
    sources,
    { device, moment, tokenKey, certificates },
    {
      time: moment.latest,
      recoveries: recoveries.length,
      leaf: Math.max(-1, ...compromises.map(({ leaf }) => leaf)),
    },
  );
}

function unitsAt(audit: PassedAudit | null, { units }: Evidence): readonly UnitCertificate[] {
  const hash = audit?.standing?.units ?? null;
  const given = hash === null ? [] : units.flatMap((one) => unitsOf(hash, one) ?? []);
  return given.flatMap((der) => readUnitCertificate(der) ?? []);
}
