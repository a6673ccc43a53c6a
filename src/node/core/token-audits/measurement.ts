/**
 * Measures the clock of a TSA by asking it for time-stamp tokens, one after the other. The result is the facts that this node proposes.
 *
 * t1 is read right before a request is handed to an open connection, and t4 first thing when the response has arrived. Whatever happens in
 * between makes the interval wider, never wrong.
 */

import { isJudgeable } from '#state-machine/audits/measurement-facts.js';
import type { AuditSample, Judgement, MeasurementFacts } from '#state-machine/model.js';
import { clamp, durNs, NS_PER_S, taiNs, type ClockReading } from '#base/time/types.js';
import { equalBytes } from '#base/bytes.js';
import type { SignatureVerifier } from '#base/crypto.js';
import { posixSeconds } from '#base/calendar.js';
import { matchUnit, type UnitKey } from '#evidence/moment/unit-match.js';
import { unjudgedKey } from '#evidence/token/algorithms.js';
import {
  readingsOfStamp,
  requestOf,
  resolutionOf,
  type TokenBinding,
  type TokenFacts,
} from '#evidence/token/audit.js';
import { encodeTimeStampRequest, type TimeStampRequest } from '#evidence/token/request.js';
import {
  answersRequest,
  readStamp,
  readTimeStampResponse,
  withoutCertificates,
  type Stamp,
} from '#evidence/token/response.js';
import type { Environment } from '../environment.js';
import { MeasuringClock } from '../measuring-clock.js';
import { isSettled, waitBeforeRequest, type AimingPlan } from './aiming.js';
import {
  rejectionProblem,
  type RequestProfile,
  type TsaConnection,
  type TsaProblem,
  type TsaTransport,
} from './transport.js';
import {
  MAX_TOKEN_BYTES,
  MAX_EVIDENCE_BYTES,
  MAX_FAILURE_DETAIL,
} from '#state-machine/token-audits/policy.js';

/** No request is planned later than this. With spacing and timeouts, the checkpoint of the audit is still recent when it is recorded. */
export const MAX_DURATION = 25n * NS_PER_S;
export const MAX_SPACING_S = 30;

/** A TSA that answers within this is too slow, which is recorded with its delay. Later it counts as not answering. */
const timeoutFor = (maxDelay: bigint) => durNs(clamp(10n * maxDelay, NS_PER_S, 15n * NS_PER_S));

export interface TokenAuditPlan extends AimingPlan, RequestProfile {
  readonly url: string;
  readonly binding: TokenBinding;
  /** The units that are in force now. One that is registered during the audit counts at once. */
  readonly units: () => readonly UnitKey[];
  /** The units of which one should be measured; by default any. Another one is measured only if none of these answers. */
  readonly wanted?: readonly Uint8Array[] | undefined;
  /** How long the audit waits for a first token of those, in ns. */
  readonly seekFor?: bigint;
  readonly maxDelay: bigint;
  /** Of the state machine, which decides the algorithms that apply accepts; by default the newest. */
  readonly version?: number;
  /** The verdict that apply would reach. */
  readonly judge: (facts: MeasurementFacts) => Judgement;
}

export interface TokenAuditResult {
  /** Null if the node's own clock was disrupted or a leap second came, so that there is nothing to record. */
  readonly facts: MeasurementFacts | null;
  readonly requests: number;
  /** The keys of the units that answered. */
  readonly signers: readonly Uint8Array[];
  /** Why the facts hold no tokens. */
  readonly problem: TsaProblem | null;
}

type MeasuringEnvironment = Pick<Environment, 'clockReading' | 'timers' | 'verifier'>;

/** The tokens of one unit. Units behind one URL may have clocks of their own, so their tokens are never mixed. */
interface Series {
  readonly unitKey: Uint8Array;
  readonly samples: AuditSample[];
  readonly tokens: Uint8Array[];
  /** Whether more tokens of this unit would be wasted. */
  isComplete: boolean;
}

type Rejection = TsaProblem & { readonly rejected?: Uint8Array };

export class TokenAuditRun {
  readonly #env: MeasuringEnvironment;
  readonly #transport: TsaTransport;
  readonly #plan: TokenAuditPlan;
  readonly #done: (result: TokenAuditResult) => void;
  readonly #first: ClockReading;
  /** Wanted units come first, and among them the one with the most tokens. */
  readonly #series: Series[] = [];
  #requests = 0;
  readonly #clock: MeasuringClock;
  #isOver = false;
  #release: () => void = () => undefined;

  /** @param done runs once, unless the run is cancelled */
  constructor(
    env: MeasuringEnvironment,
    transport: TsaTransport,
    plan: TokenAuditPlan,
    done: (result: TokenAuditResult) => void,
  ) {
    this.#env = env;
    this.#transport = transport;
    this.#plan = plan;
    this.#done = done;
    this.#first = env.clockReading();
    this.#clock = new MeasuringClock(this.#first);
  }

  get requests(): number {
    return this.#requests;
  }

  /** Begins the next request. */
  advance(): void {
    const { spacing = 0n } = this.#plan;
    // The pause comes before connecting, because servers close idle connections.
    if (this.#requests === 0 || spacing === 0n) this.#connect();
    else this.#release = this.#env.timers.after(durNs(spacing), () => this.#connect());
  }

  #connect(): void {
    const { url, maxDelay } = this.#plan;
    this.#transport.connect(url, timeoutFor(maxDelay), (connection) => {
      if (!('failure' in connection)) this.#aim(connection);
      else if (!this.#isOver) this.#fail(connection);
    });
  }

  cancel(): void {
    this.#isOver = true;
    this.#release();
  }

  #aim(connection: TsaConnection): void {
    if (this.#isOver) {
      connection.close();
      return;
    }
    const { binding, hash, policy } = this.#plan;
    const request = { ...requestOf(binding, this.#requests, hash), policy };
    // A unit that is still sought probably has the resolution of the others, and fine tokens need no aiming.
    const aimed =
      this.#series.find(({ isComplete }) => !isComplete) ??
      this.#series.find(({ samples }) => resolutionOf(samples) < NS_PER_S);
    const bytes = encodeTimeStampRequest(request);
    const wait = waitBeforeRequest(this.#plan, aimed?.samples ?? [], this.#env.clockReading().best);
    const cancelTimer = this.#env.timers.after(durNs(wait), () => {
      this.#requests += 1;
      const sent = this.#env.clockReading();
      connection.exchange(bytes, (response) => {
        if (!this.#isOver) this.#answered(request, response, sent, this.#env.clockReading());
      });
    });
    this.#release = () => {
      cancelTimer();
      connection.close();
    };
  }

  #answered(
    request: TimeStampRequest,
    response: Uint8Array | TsaProblem,
    sent: ClockReading,
    arrived: ClockReading,
  ): void {
    this.#release();
    if (!this.#include(sent) || !this.#include(arrived)) {
      this.#end(null, null);
      return;
    }
    const checked =
      response instanceof Uint8Array
        ? checkResponse(response, request, this.#plan, arrived, this.#env.verifier)
        : response;
    if ('failure' in checked) {
      this.#fail(checked);
      return;
    }
    const { t2, t3 } = readingsOfStamp(checked.stamp, arrived.taiMinusUtc);
    const sample = { t1: sent.best, t2: taiNs(t2), t3: taiNs(t3), t4: arrived.best };
    if (isJudgeable(sample)) this.#add(checked, sample);
    else this.#fail(badResponse('genTime is centuries away'));
  }

  /** Widens the bounds by a reading. @returns false if it cannot be combined with the others */
  #include(reading: ClockReading): boolean {
    const { epoch, taiMinusUtc, leap } = reading;
    const first = this.#first;
    if (epoch !== first.epoch || taiMinusUtc !== first.taiMinusUtc || leap === 'inProgress') return false;
    if (reading.state !== 'synchronised' && reading.state !== 'holdover') return false;
    this.#clock.advance(reading);
    return true;
  }

  #add({ unitKey, token }: CheckedToken, sample: AuditSample): void {
    let series = this.#series.find((known) => equalBytes(known.unitKey, unitKey));
    if (series === undefined)
      this.#series.push((series = { unitKey, samples: [], tokens: [], isComplete: false }));
    series.samples.push(sample);
    series.tokens.push(token);
    const facts = this.#factsOf(series);
    const judgement = this.#plan.judge(facts);
    const isFull =
      series.tokens.reduce((sum, { length }) => sum + length, MAX_TOKEN_BYTES) > MAX_EVIDENCE_BYTES;
    series.isComplete = isSettled(this.#plan, series.samples, judgement);
    this.#series.sort(
      (a, b) => Number(this.#isWanted(b)) - Number(this.#isWanted(a)) || b.samples.length - a.samples.length,
    );
    // A wrong clock goes on record, whichever unit has it.
    if (
      judgement.verdict === 'fail' ||
      (series.isComplete && (this.#isWanted(series) || this.#hasSoughtInVain()))
    )
      this.#end(facts, null);
    else if (
      this.#requests < this.#plan.maxTokens &&
      !isFull &&
      this.#clock.last.mono - this.#first.mono < MAX_DURATION
    )
      this.advance();
    else this.#end(this.#factsOf(this.#series[0] ?? series), null);
  }

  #hasSoughtInVain(): boolean {
    const { seekFor = MAX_DURATION } = this.#plan;
    return (
      this.#clock.last.mono - this.#first.mono > seekFor &&
      !this.#series.some((series) => this.#isWanted(series))
    );
  }

  #isWanted({ unitKey }: Series): boolean {
    return this.#plan.wanted?.some((key) => equalBytes(key, unitKey)) ?? true;
  }

  /** Tokens that pass already are kept when a later request fails, unless that shows that the TSA cannot be trusted. */
  #fail(problem: Rejection): void {
    const { failure, detail, rejected } = problem;
    const [series] = this.#series;
    const facts = series === undefined || rejected !== undefined ? null : this.#factsOf(series);
    if (facts !== null && this.#plan.judge(facts).verdict === 'pass') this.#end(facts, null);
    else {
      const evidence = { tokens: [], failure, detail: detail.slice(0, MAX_FAILURE_DETAIL), rejected };
      this.#end(this.#facts([], evidence), problem);
    }
  }

  #end(facts: MeasurementFacts | null, problem: TsaProblem | null): void {
    this.cancel();
    this.#done({
      facts,
      requests: this.#requests,
      signers: this.#series.map(({ unitKey }) => unitKey),
      problem,
    });
  }

  #factsOf({ unitKey, samples, tokens }: Series): MeasurementFacts {
    return this.#facts([...samples], { unitKey, tokens: [...tokens] });
  }

  #facts(
    samples: readonly AuditSample[],
    evidence: Omit<TokenFacts, 'checkpoint' | 'requests'>,
  ): MeasurementFacts {
    const { device, session, request, run, seed, checkpoint } = this.#plan.binding;
    return {
      device,
      session,
      request,
      run,
      seed,
      samples,
      timescale: 'utc',
      ...this.#clock.facts(),
      clientStatement: new Uint8Array(0),
      clientSignature: new Uint8Array(0),
      tokenAudit: { ...evidence, checkpoint, requests: this.#requests },
    };
  }
}

interface CheckedToken {
  readonly token: Uint8Array;
  readonly stamp: Stamp;
  readonly unitKey: Uint8Array;
}

const badResponse = (detail: string): TsaProblem => ({ failure: 'TSA_BAD_RESPONSE', detail });

/** Signature algorithms that need a type of key of their own. The other unjudged ones, such as SHA-1, may be used by any key. */
const otherKeyTypes: readonly string[] = ['Ed25519', 'Ed448', 'DSA'];

/** Whether none of these units can have signed with this unjudged algorithm. */
const excludesKeys = (algorithm: string, units: readonly UnitKey[]): boolean =>
  otherKeyTypes.includes(algorithm) && units.every(({ spki }) => unjudgedKey(spki) !== algorithm);

function checkResponse(
  bytes: Uint8Array,
  request: TimeStampRequest,
  plan: TokenAuditPlan,
  now: ClockReading,
  verifier: SignatureVerifier,
): CheckedToken | Rejection {
  const response = readTimeStampResponse(bytes);
  if (response === null) return badResponse('not a time-stamp response');
  if (response.status === 'rejected') return rejectionProblem(response.reasons);
  const token = withoutCertificates(response.token);
  if (token !== null && token.length > MAX_TOKEN_BYTES) return badResponse('the token is too large');
  const stamp = token === null ? null : readStamp(token, plan.version);
  if (token === null || stamp === null) return badResponse('the token is malformed');
  const { scheme } = stamp.signer;
  const units = plan.units();
  if ('notJudged' in scheme && !excludesKeys(scheme.notJudged, units))
    return badResponse(`signed with ${scheme.notJudged}`);
  const matchAt = (seconds: number) => matchUnit(stamp.signer, seconds, units, verifier);
  const match = matchAt(Number(stamp.posixNs / NS_PER_S));
  if (match === null)
    return { failure: 'TSA_WRONG_SIGNER', detail: 'no unit in force signed it', rejected: token };
  if (stamp.defect !== null) return badResponse(stamp.defect);
  // A valid unit whose clock is years off must fail its audit, and not be taken for an expired one.
  if (!match.isValid && matchAt(posixSeconds(now.best, now.taiMinusUtc))?.isValid !== true)
    return badResponse('the registered certificate of its unit is not valid now');
  if (answersRequest(stamp, request)) return { token, stamp, unitKey: match.unit.spki };
  return stamp.nonce === null && answersRequest({ ...stamp, nonce: request.nonce }, request)
    ? badResponse('the token has no nonce')
    : { failure: 'TSA_REPLAYED', detail: 'it answers another request', rejected: token };
}
