/**
 * Finds the facts for an optional demand of a document's holder: that a time-stamping service of the holder's choice saw the token's record in time (an
 * *outside date*). The TAA dates its own records, so a copy of the cluster with its clocks set back can record a token weeks after the
 * token's date. But that copy cannot get a backdated anchor from the outside service.
 *
 *   true time      ── genTime ── list ── anchor ─────── two days ─────── list of a copy ── anchor ──
 *                                        in time                                           late
 */

import { hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { taiFromDate } from '#base/time/leap-table.js';
import { readPresent, type PresentSource } from '../age/present.js';
import { anchorsInNote } from '../log/anchor-lines.js';
import { ANCHOR_LATE_AFTER_S, anchorOf, verifyAnchor, type AnchoredTree } from '../moment/anchors.js';
import { filesHolding, type VerifiedTokenLists } from '../moment/list-file.js';
import type { TimeStampToken } from '../time-stamp-token.js';
import type { OutsideDateFacts } from './taa-facts.js';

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

  findFacts(token: TimeStampToken, lists: readonly VerifiedTokenLists[]): OutsideDateFacts {
    const anchors = filesHolding(lists, token).flatMap(({ checkpoint }) => this.#anchorsIn(checkpoint));
    const dates = anchors
      .flatMap((anchor) => (typeof anchor === 'string' ? [] : anchorOf(token.seconds, anchor)))
      .sort((a, b) => a.time - b.time);
    const dueAt = taiFromDate(1000 * (token.seconds + ANCHOR_LATE_AFTER_S));
    return {
      anchor: dates.find(({ timing }) => timing === 'inTime') ?? dates[0],
      refusal: anchors.find((one) => typeof one === 'string'),
      dueAt,
      isOverdue: readPresent(this.#now) > dueAt,
    };
  }

  #anchorsIn(note: Uint8Array): readonly (AnchoredTree | string)[] {
    const digest = hexOf(sha256(note));
    const anchors =
      this.#verified.get(digest) ?? anchorsInNote(note).map((anchor) => verifyAnchor(anchor, this.#roots));
    this.#verified.set(digest, anchors);
    return anchors;
  }
}
