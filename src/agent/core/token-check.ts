/** Judges tokens for the gate: whether a token may be passed on to the client, and what the token of a probe says about the TSA's clock and signer. */

import { max, min } from '#base/time/arithmetic.js';
import { equalBytes } from '#base/bytes.js';
import type { SignatureVerifier } from '#base/crypto.js';
import type { TokenFault, WrongTokens } from '#evidence/device-reports.js';
import type { Units } from '#evidence/moment/units.js';
import type { TimeStampRequest } from '#evidence/token/request.js';
import type { ProbedClock } from './accuracy.js';
import { sumOfWrongTokens, toInt64 } from './faults.js';
import {
  TsaProbing,
  confirmsClock,
  type ProbingSettings,
  type ProbingState,
  type RoundResult,
} from './probing.js';
import { SeenTokens } from './seen-tokens.js';
import { SignerCheck, type SignerSighting, type SignerVerdict } from './signers.js';
import type { Open } from './status.js';
import { contradiction, offsetBounds, readResponse, type OffsetBounds, type Token } from './tokens.js';

/** A TSA may use several units in turn, so one probe with a wrong signer does not show that every token would be withheld. */
const WRONG_SIGNERS_IN_A_ROW = 3;

export interface TokenCheckSettings extends ProbingSettings {
  /** Withhold every token whose signer is not known to be a valid registered unit. */
  readonly requireRegisteredUnit: boolean;
}

export type Withholding =
  | { readonly outcome: 'closedMeanwhile' }
  /** `offset` is the least error in nanoseconds; positive if the TSA was ahead. */
  | { readonly outcome: 'wrongTime'; readonly offset: bigint }
  /** A copy of an earlier token, whose time was right then. It says nothing about the TSA's clock. */
  | { readonly outcome: 'cached' }
  | { readonly outcome: 'wrongSigner'; readonly verdict: SignerVerdict };

/** What the gate knows about its TSA. */
export interface TsaCondition {
  readonly probing: ProbingState;
  readonly lastRound: RoundResult | null;
  /** A client's token had a wrong time, and no round of probes has been good since. */
  readonly hasWrongTokens: boolean;
  readonly sightings: readonly SignerSighting[];
  /** Absent unless the last round of probes found the clock within the limit, or near it. */
  readonly probed?: ProbedClock;
  /** Why the TSA behind the gate is down; absent unless it is. */
  readonly outage?: string;
  /** The agent's own probes show that the gate withholds every token for its signer. */
  readonly hasOnlyWrongSigners?: boolean;
}

export class TokenCheck {
  readonly probing: TsaProbing;
  readonly signers: SignerCheck;
  readonly #requiresUnit: boolean;
  readonly #seen = new SeenTokens();
  #wrongTokenAt: bigint | null = null;
  /** Those that no probe has explained, by finding the clock right or wrong. */
  #wrongTokens: WrongTokens | null = null;
  #closedAt: bigint | null = null;
  /** That of the last probe's token. */
  #statedAccuracy = 0n;
  /** How many probes in a row had a signer whose tokens the gate withholds. */
  #wrongSigners = 0;
  /** A client's token has passed since the first of those probes, so the TSA signs probes with another unit than clients' requests. */
  #hasClientPassed = false;

  constructor(settings: TokenCheckSettings, verifier: SignatureVerifier, stored?: ProbingState) {
    this.probing = new TsaProbing(settings, stored);
    this.signers = new SignerCheck(verifier);
    this.#requiresUnit = settings.requireRegisteredUnit;
  }

  get condition(): TsaCondition {
    const { state, lastResult, lastOffset } = this.probing;
    const hasWrongTokens = this.#wrongTokenAt !== null && this.#wrongTokenAt > (state.trustedAt ?? 0n);
    return {
      probing: state,
      lastRound: lastResult,
      hasWrongTokens,
      sightings: this.signers.sightings,
      hasOnlyWrongSigners: this.#hasOnlyWrongSigners,
      ...(lastOffset && { probed: { offset: lastOffset, accuracy: this.#statedAccuracy } }),
    };
  }

  get #hasOnlyWrongSigners(): boolean {
    return this.#wrongSigners >= WRONG_SIGNERS_IN_A_ROW && !this.#hasClientPassed;
  }

  setUnits(registered: Units, stolen?: Units): void {
    if (!this.signers.setUnits(registered, stolen)) return;
    // The unit in use may have been approved or removed, so the probes begin anew.
    this.#countWrongSigners(0);
    this.probing.suspect();
  }

  /**
   * Hands over the wrong tokens of clients while probes cannot decide about the clock.
   * @param isLast no further probe will be sent
   */
  takeWrongTokens(isLast: boolean): WrongTokens | null {
    const taken = this.#wrongTokens;
    const { lastResult } = this.probing;
    if (!isLast && lastResult !== 'failed' && lastResult !== 'undecided') return null;
    this.#wrongTokens = null;
    return taken;
  }

  /**
   * Judges a client's token. The agent must have been open from `before` to `after`.
   * @param response the bytes that it was read from
   * @returns null if it may leave
   */
  judge(token: Token, response: Uint8Array, before: Open, after: Open): Withholding | null {
    const closedAt = this.#closedAt;
    const wasClosed = closedAt !== null && before.time.best <= closedAt && closedAt <= after.time.best;
    if (this.probing.isClosed || wasClosed) return { outcome: 'closedMeanwhile' };
    const offset = contradiction(token, before, after);
    if (offset !== null) {
      if (this.#seen.has(token.content)) return { outcome: 'cached' };
      this.#noteWrongToken(after, offset, offsetBounds(token, before, after));
      return { outcome: 'wrongTime', offset };
    }
    this.#seen.add(token.content);
    const { revision } = this.signers;
    const verdict = this.signers.judge(token, response, after.time.best);
    // A probe asks for the certificate, which the client's token may lack.
    if (this.signers.revision !== revision) this.probing.suspect();
    if (this.#isWithheld(verdict)) return { outcome: 'wrongSigner', verdict };
    this.#hasClientPassed = true;
    this.probing.schedule.setSignerWrong(false);
    return null;
  }

  #isWithheld(verdict: SignerVerdict): boolean {
    return this.#requiresUnit && verdict !== 'registered';
  }

  #noteProbeSigner(verdict: SignerVerdict): void {
    if (!this.#isWithheld(verdict)) {
      this.#countWrongSigners(0);
      return;
    }
    if (this.#wrongSigners === 0) this.#hasClientPassed = false;
    this.#countWrongSigners(this.#wrongSigners + 1);
    if (this.#wrongSigners < WRONG_SIGNERS_IN_A_ROW) this.probing.suspect();
  }

  #countWrongSigners(count: number): void {
    this.#wrongSigners = count;
    this.probing.schedule.setSignerWrong(this.#hasOnlyWrongSigners);
  }

  #noteWrongToken(now: Open, offset: bigint, { low, high }: OffsetBounds): void {
    const at = now.time.earliest;
    const lastSeen = max(this.probing.unconfirmedSince(now), this.#wrongTokenAt ?? 0n);
    const clock = { from: min(lastSeen, at), low: toInt64(low), high: toInt64(high) };
    const token = { at, from: at, until: at, offset: toInt64(offset), count: 1, clock };
    this.#wrongTokenAt = at;
    this.#wrongTokens = sumOfWrongTokens(this.#wrongTokens, token);
    this.probing.suspect();
  }

  /**
   * Judges the response to a probe. The agent must have been open from `before` to `after`.
   * @returns the fault to report if it closes the gate; `unanswered` if it has no token for this very request
   */
  probed(
    request: TimeStampRequest,
    response: Uint8Array,
    before: Open,
    after: Open,
  ): TokenFault | 'unanswered' | null {
    const token = readResponse(response);
    if (
      token.kind !== 'token' ||
      token.nonce !== request.nonce ||
      !equalBytes(token.digest, request.digest)
    ) {
      this.probing.failed(after);
      return 'unanswered';
    }
    this.#statedAccuracy = token.accuracy;
    const fault = this.probing.answered(token, before, after);
    if (fault !== null) this.#closedAt = after.time.best;
    const { isClosed, isInRound, lastResult } = this.probing;
    if (isClosed || (!isInRound && confirmsClock(lastResult))) this.#wrongTokens = null;
    // With a wrong date, a valid certificate could seem expired.
    if (!isClosed) this.#noteProbeSigner(this.signers.judge(token, response, after.time.best));
    return fault;
  }
}
