/**
 * Decides whether the TSA behind the gate is down, so that a load balancer can send clients to another host.
 *
 *   a client's request fails, or waits ──► no token for 3 s ──► the agent asks ──► its own request fails ──► down
 *                                                                    ▲                                        │
 *                                                                    └──────────────── every 2 s ─────────────┘
 *
 * Invariant: the TSA is down only if a request of the agent's own has failed since the last token. So no client can take a host out of
 * service, and neither can a load under which the TSA still issues. Once a probe has got a token, only a token ends an outage.
 */

import { readTimeStampResponse } from '#evidence/token/response.js';

const QUIET_MS = 3_000;
/** A TSA that limits its rate refuses every request between two tokens, and each token that the agent gets is lost to a client. */
const QUIET_FOR_REFUSAL_MS = 10_000;
const REPEAT_MS = 2_000;

/** The HTTP response of the TSA, or why there is none. */
export type TsaResult = { readonly status: number; readonly body: Uint8Array } | Error;

export type Failure = 'noConnection' | 'noResponse' | 'refusal';
/** What clients have met. `delay`: their requests still wait. */
export type Symptom = Failure | 'delay';

/** The hardest for a client to provoke comes first. */
const SYMPTOMS: readonly Symptom[] = ['noConnection', 'noResponse', 'delay', 'refusal'];
const REFUSALS: readonly string[] = ['systemFailure', 'timeNotAvailable'];
/** What an application server answers while the TSA is not deployed in it. */
const NO_TSA_HERE: readonly number[] = [404, 405, 410];

/** Null for a token, and for an objection to the request, such as `badAlg` or HTTP status 401. */
export function failureOf(result: TsaResult): Failure | null {
  if (result instanceof Error) {
    // An error without a code is the agent's own objection, for example to the size of a response.
    if (!('code' in result)) return null;
    return /^(ETIMEDOUT|ECONNRESET|EPIPE|HPE_)/.test(String(result.code)) ? 'noResponse' : 'noConnection';
  }
  const response = readTimeStampResponse(result.body);
  if (response?.status === 'granted') return null;
  const isRefused = response?.reasons.some((reason) => REFUSALS.includes(reason)) === true;
  const isOtherPage = response === null && (result.status < 400 || NO_TSA_HERE.includes(result.status));
  return isRefused || isOtherPage || result.status >= 500 ? 'refusal' : null;
}

export class TsaAvailability {
  /** Until a probe has got a token, refusals prove nothing, because some TSAs refuse only probes. */
  hasGrantedProbe = false;
  readonly #nowMs: () => number;
  readonly #symptoms = new Set<Symptom>();
  #waitingClients = 0;
  /** Since when the waiting clients have seen no response. */
  #waitingSinceMs = 0;
  #lastTokenMs = -Infinity;
  #askedMs = -Infinity;
  /** How the agent's last request has failed, even if a client has got a token since. */
  #ownFailure: Failure | null = null;
  /** The same for people; null if a token has come since, or the failure proves nothing yet. */
  #cause: string | null = null;

  /** @param nowMs monotonic */
  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** Why the TSA is down; null if it is not. */
  get outage(): string | null {
    return this.#isQuiet() ? this.#cause : null;
  }

  /** Why the agent should ask the TSA now; null if it need not. */
  get reasonToAsk(): Symptom | 'repeat' | null {
    const nowMs = this.#nowMs();
    if (nowMs - this.#askedMs < REPEAT_MS) return null;
    if (this.#ownFailure !== null && this.#counts(this.#ownFailure)) return 'repeat';
    if (!this.#isQuiet()) return null;
    const isDelayed = this.#waitingClients > 0 && nowMs - this.#waitingSinceMs >= QUIET_MS;
    return (
      SYMPTOMS.find((one) => (one === 'delay' ? isDelayed : this.#symptoms.has(one) && this.#counts(one))) ??
      null
    );
  }

  #isQuiet(forMs = QUIET_MS): boolean {
    return this.#nowMs() - this.#lastTokenMs >= forMs;
  }

  /** A refusal soon after a token begins no outage. */
  #counts(failure: Failure): boolean {
    return failure !== 'refusal' || this.#cause !== null || this.#isQuiet(QUIET_FOR_REFUSAL_MS);
  }

  clientAsked(): void {
    if (this.#waitingClients === 0) this.#waitingSinceMs = this.#nowMs();
    this.#waitingClients += 1;
  }

  /** @param result a token counts also if the gate withholds it */
  clientAnswered(result: 'token' | Failure | null): void {
    this.#waitingClients -= 1;
    this.#waitingSinceMs = this.#nowMs();
    if (result === 'token') this.#tokenIssued();
    else if (result !== null) this.#symptoms.add(result);
  }

  agentAsked(): void {
    this.#askedMs = this.#nowMs();
  }

  agentGotToken(): void {
    this.hasGrantedProbe = true;
    this.#ownFailure = null;
    this.#waitingSinceMs = this.#nowMs();
    this.#tokenIssued();
  }

  /** @param cause for people @returns whether the request counts as failed */
  agentGotNoToken(found: Failure | null, cause: string): boolean {
    const failure = found ?? (this.#cause === null ? null : 'refusal');
    const hasFailed = failure !== null && (failure !== 'refusal' || this.hasGrantedProbe);
    this.#ownFailure = hasFailed ? failure : null;
    this.#cause = hasFailed && this.#counts(failure) ? cause : null;
    this.#symptoms.clear();
    return hasFailed;
  }

  #tokenIssued(): void {
    this.#lastTokenMs = this.#nowMs();
    this.#cause = null;
    if (this.#symptoms.size > 0) this.#symptoms.clear();
  }
}
