/** Answers for tokens from an evidence file. It never says no, because a statement does not tell why a time is not covered. */

import { equalBytes, hexOf } from '../../base/bytes.js';
import { sha256, type SignatureVerifier } from '../../base/crypto.js';
import { builtinLeapTable, taiMinusUtcAtPosix } from '../../time/leap-table.js';
import { beginningOf, monthAt } from '../../time/month.js';
import { DAY, NS_PER_S, taiNs, type TaiInterval, type TaiNs } from '../../time/types.js';
import { findingsOf, type Findings } from '../answer/findings.js';
import { doubtReason } from '../answer/findings-messages.js';
import { bilingual, type Bilingual } from '../answer/text.js';
import { unitName } from '../answer/tsa-name.js';
import type { BundleTrust } from '../certificate/bundle.js';
import { forgedToken, yesReasons, type TokenVerdict } from '../documents/judge.js';
import { matchUnit, type UnitMatch } from '../moment/unit-match.js';
import { checkSignature, type TimeStampToken, type UnitCertificate } from '../time-stamp-token.js';
import { verifyEvidenceFile, type EvidenceFileRefusal, type VerifiedEvidence } from './file.js';
import {
  dayOf,
  dueAt,
  MAX_MOMENT,
  windowOf,
  type CoverageStatement,
  type UnitCoverage,
} from './statement.js';

/** With an older list of doubts, a yes is only provisional. */
export const MAX_DOUBTS_AGE = 7n * DAY;

/** A verified public evidence file of one TSA, with a function that judges the TSA's tokens by it. */
export interface EvidenceJudge {
  readonly ok: true;
  /** A `TokenJudge` for `checkDocuments`. */
  readonly judge: (token: TimeStampToken) => TokenVerdict | null;
  readonly device: string;
  /** The name in the last certificate of the file. */
  readonly tsa: string | null;
  /** From the beginning of the first statement to the end of the last; null if there is none yet. */
  readonly span: TaiInterval | null;
  /** The date of the doubts. */
  readonly knownAt: TaiNs;
}

/**
 * Verifies an evidence file once, for any number of tokens. Never throws, whatever the bytes.
 * @param trust from `trustOfGenesis`
 * @param now decides whether the doubts in the file are recent enough
 */
export function evidenceJudge(
  file: Uint8Array,
  trust: BundleTrust,
  verifier: SignatureVerifier,
  now: TaiNs,
): EvidenceJudge | EvidenceFileRefusal {
  const evidence = verifyEvidenceFile(file, trust, verifier);
  if (!evidence.ok) return evidence;
  const { device } = evidence;
  const units = [...evidence.certificates.values()];
  const knownAt = evidence.doubts.map(({ asOf }) => asOf).reduce((a, b) => (a < b ? a : b));
  const days = [...evidence.statements.keys()];
  const span =
    days.length === 0
      ? null
      : { earliest: windowOf(Math.min(...days)).earliest, latest: windowOf(Math.max(...days)).latest };
  const judge = (token: TimeStampToken): TokenVerdict | null => {
    const match = matchUnit(token.signer, token.seconds, units, verifier);
    const signature = match?.isNamed === true ? 'sound' : checkSignature(token, units);
    if (signature === 'wrong') return forgedToken;
    if (match === null || typeof signature === 'object') return null;
    const cover = findCover({ evidence, token, match, verifier });
    const outcome =
      cover === null
        ? notShown(gapOf(token, span), trust.clusterId)
        : answerWithin(cover, evidence, now - knownAt);
    return { ...outcome, tsa: unitName(cover?.certificate ?? match.unit), device, knownAt };
  };
  return { ok: true, judge, device, tsa: unitName(units.at(-1)), span, knownAt };
}

interface Query {
  readonly evidence: VerifiedEvidence;
  readonly token: TimeStampToken;
  /** Among all certificates of the file. */
  readonly match: UnitMatch<UnitCertificate>;
  readonly verifier: SignatureVerifier;
}

/** Where a statement covers a token. */
interface Cover {
  readonly day: number;
  readonly unit: UnitCoverage;
  readonly certificate: UnitCertificate;
  readonly moment: TaiInterval;
  readonly distance: bigint;
}

type Outcome = Pick<TokenVerdict, 'answer' | 'reason'>;

const isTooLong = ({ earliest, latest }: TaiInterval): boolean => latest - earliest > MAX_MOMENT;

function findCover(query: Query): Cover | null {
  const { evidence, token } = query;
  const nominal = dayOf(token.made.latest);
  // A leap second that this program does not know can move the moment into a neighbouring day.
  for (const statement of [nominal, nominal + 1, nominal - 1].flatMap(
    (day) => evidence.statements.get(day) ?? [],
  )) {
    const moment = momentOf(token, statement);
    if (moment === null || isTooLong(moment)) continue;
    for (const unit of statement.units) {
      const period = unit.periods.find(
        ({ earliest, latest }) => earliest <= moment.earliest && moment.latest <= latest,
      );
      if (period === undefined) continue;
      const certificate = validCertificate(query, unit, moment);
      if (certificate !== null)
        return { day: statement.day, unit, certificate, moment, distance: period.distance };
    }
  }
  return null;
}

/** If the audits disagree about TAI − UTC in the token's month, the moment covers every value. Null if they state none. */
function momentOf({ made, seconds }: TimeStampToken, { offsets }: CoverageStatement): TaiInterval | null {
  const month = Number(beginningOf(monthAt(BigInt(seconds))));
  const builtIn = taiMinusUtcAtPosix(BigInt(seconds), builtinLeapTable);
  const shifts = offsets
    .filter((offset) => offset.month === month)
    .map(({ taiMinusUtc }) => taiMinusUtc - builtIn);
  if (shifts.length === 0) return null;
  return {
    earliest: taiNs(made.earliest + BigInt(Math.min(...shifts)) * NS_PER_S),
    latest: taiNs(made.latest + BigInt(Math.max(...shifts)) * NS_PER_S),
  };
}

/** As with a bracket, the token must count under every list of units that was in force during its moment. */
function validCertificate(
  { evidence, token, match, verifier }: Query,
  { registrations }: UnitCoverage,
  moment: TaiInterval,
): UnitCertificate | null {
  const matches = registrations
    .filter(({ earliest, latest }) => earliest <= moment.latest && moment.earliest <= latest)
    .map(({ certificates }) => {
      const ofKey = certificates
        .flatMap((hash) => evidence.certificates.get(hexOf(hash)) ?? [])
        .filter(({ spki }) => equalBytes(spki, match.unit.spki));
      // The usual token is spared a second verification.
      return match.isNamed && ofKey.includes(match.unit)
        ? match
        : matchUnit(token.signer, token.seconds, ofKey, verifier);
    });
  return matches.every((one) => one?.isValid === true) ? (matches.at(-1)?.unit ?? null) : null;
}

/** A statement does not say which node audited when, so every node counts as having audited throughout the distance. */
function findingsWithin(
  { day, unit, certificate, moment, distance }: Cover,
  { device, doubts, recoveries }: VerifiedEvidence,
): readonly Findings[] {
  const measured = { earliest: taiNs(moment.earliest - distance), latest: taiNs(moment.latest + distance) };
  const tokenKey = sha256(certificate.spki);
  return doubts
    .filter((file) => file.device === device || unit.group.includes(file.device))
    .map((file) => {
      const nodes = new Set(file.doubts.map(({ node }) => node ?? ''));
      const certificates = [...nodes].map((node) => ({ node, measured, byToken: unit.withoutInterlock }));
      const query = { device: file.device, moment, tokenKey, certificates };
      return findingsOf({ file, inLog: [] }, query, { time: dueAt(day), recoveries, leaf: -1 });
    });
}

function answerWithin(cover: Cover, evidence: VerifiedEvidence, doubtsAge: bigint): Outcome {
  const findings = findingsWithin(cover, evidence);
  const [doubt] = findings.flatMap(({ standing }) => standing);
  if (doubt !== undefined) return { answer: 'inDoubt', reason: doubtReason(doubt, builtinLeapTable) };
  const { withoutInterlock } = cover.unit;
  if (doubtsAge > MAX_DOUBTS_AGE)
    return provisional(bilingual('more than seven days old', ' 7 日以上前のものです'), withoutInterlock);
  if (findings.some(({ state }) => state !== 'current'))
    return provisional(bilingual('not complete', '完全ではありません'), withoutInterlock);
  const answer = withoutInterlock ? 'yesWithoutInterlock' : 'yes';
  return { answer, reason: yesReasons[answer] };
}

const provisional = ({ en, ja }: Bilingual, withoutInterlock: boolean): Outcome => ({
  answer: 'provisional',
  reason: bilingual(
    `unchanged${withoutInterlock ? ', without interlock' : ''}; the list of doubts is ${en}, so get newer evidence`,
    `改変はありません${withoutInterlock ? '（インターロックなし）' : ''}が、疑義の一覧が${ja}。新しい証拠を入手してください`,
  ),
});

function gapOf({ made }: TimeStampToken, span: TaiInterval | null): Bilingual {
  if (isTooLong(made))
    return bilingual('the token states an accuracy of more than 2 s', 'トークンの精度が 2 秒を超えています');
  return span === null || made.latest > span.latest
    ? bilingual(
        'not published yet, which takes up to four days',
        'この時刻の証拠は未公開です（公開まで最長 4 日）',
      )
    : bilingual('not covered by the published periods', '公開されている保証期間の対象外です');
}

const notShown = ({ en, ja }: Bilingual, cluster: string): Outcome => ({
  answer: 'notShown',
  reason: bilingual(
    `${en}; ask the TSA or its TAA (${cluster}) for a bracket`,
    `${ja}。TSA または TAA（${cluster}）にブラケットを請求してください`,
  ),
});
