/**
 * The demand for an *outside date*: the time by which a time-stamping service of the holder's choice saw the token's record. The TAA dates its
 * own records, so a copy of the cluster with its clocks set back can record a token weeks after its date. That copy gets no old time-stamp.
 *
 *   true time      ── genTime ── list ── anchor ─────── two days ─────── list of a copy ── anchor ──
 *                                        in time                                           late
 *
 * Invariant: under the demand, a token that is dated more than two days ago gets a yes or a provisional answer only with an anchor in time.
 * The demand makes no answer better.
 */

import { hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { builtinLeapTable, taiFromDate } from '#base/time/leap-table.js';
import { readPresent, type PresentSource } from '../age/present.js';
import { anchorsInNote } from '../log/anchor-lines.js';
import {
  ANCHOR_LATE_AFTER_S,
  anchorOf,
  verifyAnchor,
  type AnchoredTree,
  type AuditAnchor,
} from '../moment/anchors.js';
import { filesHolding, type VerifiedTokenLists } from '../moment/list-file.js';
import type { TimeStampToken } from '../time-stamp-token.js';
import { checkAgainAfter, stampAgainWithRecord } from './covered-reason.js';
import { nextStep } from './reason.js';
import { bidiIsolate, bilingual, joinClauses, wholeSecond, type Bilingual } from './text.js';
import { asProvisional, withContradiction, type TokenVerdict } from './token-verdict.js';

export class OutsideDateDemand {
  readonly #roots: readonly Uint8Array[];
  readonly #now: PresentSource;
  /** By the digest of a note. All tokens of a day share their anchors. */
  readonly #verified = new Map<string, readonly (AnchoredTree | string)[]>();

  /** @param roots DER root certificates of the outside services @param now by the holder's own clock */
  constructor(roots: readonly Uint8Array[], now: PresentSource) {
    this.#roots = roots;
    this.#now = now;
  }

  applyTo(verdict: TokenVerdict, token: TimeStampToken, lists: readonly VerifiedTokenLists[]): TokenVerdict {
    const isCovered = ['yes', 'yesWithoutInterlock', 'provisional'].includes(verdict.answer);
    if (verdict.recordedAt === undefined)
      return isCovered ? notShown(verdict, joinClauses(reasons.noRecord, stampAgainWithRecord)) : verdict;
    const anchors = filesHolding(lists, token).flatMap(({ checkpoint }) => this.#anchorsIn(checkpoint));
    const dates = anchors
      .flatMap((anchor) => (typeof anchor === 'string' ? [] : anchorOf(token.seconds, anchor)))
      .sort((a, b) => a.time - b.time);
    const outsideDate = dates.find(({ timing }) => timing === 'inTime') ?? dates[0];
    if (outsideDate === undefined)
      return isCovered
        ? this.#withoutAnchor(
            verdict,
            token,
            anchors.find((one) => typeof one === 'string'),
          )
        : verdict;
    return isCovered && outsideDate.timing !== 'inTime'
      ? notShown({ ...verdict, outsideDate }, dateClause(outsideDate))
      : { ...verdict, outsideDate, reason: joinClauses(verdict.reason, dateClause(outsideDate)) };
  }

  /** @param refusal why an anchor in the evidence does not count */
  #withoutAnchor(verdict: TokenVerdict, token: TimeStampToken, refusal: string | undefined): TokenVerdict {
    const due = taiFromDate(1000 * (token.seconds + ANCHOR_LATE_AFTER_S));
    const refused = refusal === undefined ? [] : [refusalClause(refusal)];
    if (readPresent(this.#now) > due)
      return notShown(verdict, refused[0] ?? joinClauses(reasons.noAnchor, getNewProof));
    // A provisional answer already says when to check again.
    const step = verdict.answer === 'provisional' ? [] : [checkAgainAfter(due)];
    const reason = joinClauses(verdict.reason, reasons.awaited, ...refused, ...step);
    return { ...(verdict.overdue === undefined && { askAgainAt: due }), ...asProvisional(verdict, reason) };
  }

  #anchorsIn(note: Uint8Array): readonly (AnchoredTree | string)[] {
    const digest = hexOf(sha256(note));
    const anchors =
      this.#verified.get(digest) ?? anchorsInNote(note).map((anchor) => verifyAnchor(anchor, this.#roots));
    this.#verified.set(digest, anchors);
    return anchors;
  }
}

/** The reason of the yes is left out, because its date is only the word of the TAA. */
const notShown = (
  { basis: _basis, overdue: _overdue, ...verdict }: TokenVerdict,
  reason: Bilingual,
): TokenVerdict => withContradiction({ ...verdict, answer: 'notShown', reason }, verdict.contradiction);

const reasons = {
  noRecord: bilingual(
    'there is no outside date, because this key does not record its tokens',
    'この鍵のトークンは記録されないため、外部による日付の証明がありません',
  ),
  noAnchor: bilingual(
    "no outside time-stamp in this evidence shows the token's record within two days",
    'この証拠には、トークンの記録を 2 日以内に証明する外部タイムスタンプがありません',
  ),
  awaited: bilingual('the answer awaits an outside time-stamp', '判定は外部タイムスタンプを待っています'),
} as const;

const getNewProof = nextStep(
  'get a new proof file, which holds the outside time-stamp if the TAA has one',
  '新しい証明ファイルを入手してください。TAA が外部タイムスタンプを取得済みであれば、そこに含まれます',
  'askForProof',
);

const refusalClause = (why: string): Bilingual =>
  bilingual(
    `the outside time-stamp on the token's record does not count: ${bidiIsolate(why)}`,
    `トークンの記録に付いた外部タイムスタンプは採用できません（${bidiIsolate(why)}）`,
  );

export function dateClause({ time, signer, timing }: AuditAnchor): Bilingual {
  const at = wholeSecond(taiFromDate(1000 * time), builtinLeapTable);
  const service = bidiIsolate(signer);
  const fault = {
    inTime: bilingual('', ''),
    late: bilingual(
      ", which is more than two days after the token's time, so backdating is not ruled out",
      'が、トークンの時刻から 2 日を超えているため、日時をさかのぼって作られた可能性を否定できません',
    ),
    early: bilingual(
      ", which is before the token's time, so one of the two dates is wrong",
      'が、トークンの時刻より前のため、どちらかの日時が誤っています',
    ),
  }[timing];
  return bilingual(
    `the token was on record by ${at.en}, says "${service}"${fault.en}`,
    `「${service}」によれば、${at.ja}までに記録されていました${fault.ja}`,
  );
}
