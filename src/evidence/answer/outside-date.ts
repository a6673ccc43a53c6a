/**
 * Checks an optional demand of a document's holder: that a time-stamping service of the holder's choice saw the token's record in time (an
 * *outside date*). The TAA dates its own records, so a copy of the cluster with its clocks set back can record a token weeks after the
 * token's date. But that copy cannot get a backdated anchor from the outside service.
 *
 *   true time      ── genTime ── list ── anchor ─────── two days ─────── list of a copy ── anchor ──
 *                                        in time                                           late
 *
 * Invariant: under the demand, a token that is dated more than two days ago gets a yes or a provisional answer only if an anchor dates its
 * record to within two days of the token. The demand makes no answer better.
 */

import { hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { taiFromDate } from '#base/time/leap-table.js';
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
import type { Reason } from '../reasons/reason.js';
import type { TimeStampToken } from '../time-stamp-token.js';
import { isCovered } from './answer.js';
import { asProvisional, withReasons, type Verdict } from './token-verdict.js';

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

  applyTo(verdict: Verdict, token: TimeStampToken, lists: readonly VerifiedTokenLists[]): Verdict {
    const isAtStake = isCovered(verdict.answer);
    if (verdict.recordedAt === undefined) return isAtStake ? notShown(verdict, withoutRecord) : verdict;
    const anchors = filesHolding(lists, token).flatMap(({ checkpoint }) => this.#anchorsIn(checkpoint));
    const dates = anchors
      .flatMap((anchor) => (typeof anchor === 'string' ? [] : anchorOf(token.seconds, anchor)))
      .sort((a, b) => a.time - b.time);
    const outsideDate = dates.find(({ timing }) => timing === 'inTime') ?? dates[0];
    const refusal = anchors.find((one) => typeof one === 'string');
    if (outsideDate === undefined) return isAtStake ? this.#withoutAnchor(verdict, token, refusal) : verdict;
    const change = isAtStake && outsideDate.timing !== 'inTime' ? notShown : withReasons;
    return change({ ...verdict, outsideDate }, [outsideDateReason(outsideDate)]);
  }

  /** @param refusal why an anchor in the evidence does not count */
  #withoutAnchor(verdict: Verdict, token: TimeStampToken, refusal: string | undefined): Verdict {
    const due = taiFromDate(1000 * (token.seconds + ANCHOR_LATE_AFTER_S));
    const refused: readonly Reason[] =
      refusal === undefined ? [] : [{ code: 'OUTSIDE_DATE_REFUSED', detail: refusal }];
    if (readPresent(this.#now) > due) return notShown(verdict, refused.length > 0 ? refused : withoutDate);
    const reasons: Reason[] = [...verdict.reasons, { code: 'AWAITS_OUTSIDE_DATE' }, ...refused];
    // A provisional answer already says when to check again.
    if (verdict.answer !== 'provisional') reasons.push({ code: 'CHECK_AGAIN_AFTER', at: due });
    return { ...(verdict.overdue === undefined && { askAgainAt: due }), ...asProvisional(verdict, reasons) };
  }

  #anchorsIn(note: Uint8Array): readonly (AnchoredTree | string)[] {
    const digest = hexOf(sha256(note));
    const anchors =
      this.#verified.get(digest) ?? anchorsInNote(note).map((anchor) => verifyAnchor(anchor, this.#roots));
    this.#verified.set(digest, anchors);
    return anchors;
  }
}

/** The reasons of the Yes are left out, because its date is only the word of the TAA. A contradiction is always named. */
const notShown = (
  { basis: _basis, overdue: _overdue, ...verdict }: Verdict,
  reasons: readonly Reason[],
): Verdict => ({
  ...verdict,
  answer: 'notShown',
  reasons: [...reasons, ...verdict.reasons.filter(({ code }) => code === 'DOUBTS_CONTRADICT')],
});

const withoutRecord: readonly Reason[] = [
  { code: 'KEY_DOES_NOT_RECORD' },
  { code: 'STAMP_AGAIN_WITH_RECORD' },
];
const withoutDate: readonly Reason[] = [{ code: 'NO_OUTSIDE_DATE' }, { code: 'GET_PROOF_WITH_OUTSIDE_DATE' }];

const codesByTiming = {
  inTime: 'OUTSIDE_DATE',
  late: 'OUTSIDE_DATE_LATE',
  early: 'OUTSIDE_DATE_EARLY',
} as const;

export const outsideDateReason = ({ time, signer, timing }: AuditAnchor): Reason => ({
  code: codesByTiming[timing],
  time,
  signer,
});
