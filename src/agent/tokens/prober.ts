/** Sends the agent's probes to the TSA, and passes the results to ./monitor.ts. ../core/token-check.ts and ../core/availability.ts make the decisions. */

import { bytesOf, hexOf } from '#base/bytes.js';
import { sha256, tokenDigest } from '#base/crypto.js';
import { NS_PER_MS } from '#base/time/types.js';
import type { TokenFault } from '#evidence/device-reports.js';
import type { Units } from '#evidence/moment/units.js';
import { encodeTimeStampRequest, type TimeStampRequest } from '#evidence/token/request.js';
import { readTimeStampResponse } from '#evidence/token/response.js';
import type { ProbeConfig } from '../config.js';
import { TsaAvailability, failureOf, type TsaResult } from '../core/availability.js';
import type { ProbingState } from '../core/probing.js';
import type { Open } from '../core/status.js';
import { TokenCheck } from '../core/token-check.js';
import { readResponse } from '../core/tokens.js';
import { errorText, throttled, type Log } from '../log.js';
import type { ProberPorts } from './ports.js';

/** How soon a client's token leads to a probe or an alarm. Polling keeps that work out of the requests. */
const POLL_MS = 250;
/** The cause of an outage may quote the TSA, and goes into the snapshot, which has a fixed size. */
const MAX_CAUSE = 300;

export interface ProberSettings
  extends
    Pick<ProbeConfig, 'everyMs' | 'timeoutMs' | 'maxPerDay' | 'hash' | 'policy'>,
    Partial<Pick<ProbeConfig, 'tsa' | 'path' | 'headersFile'>> {
  readonly hasGate: boolean;
  readonly requireRegisteredUnit: boolean;
}

export class Prober {
  readonly check: TokenCheck;
  readonly availability: TsaAvailability;
  readonly #settings: ProberSettings;
  /** A TSA that has granted probes may refuse those of other settings. */
  readonly #settingsId: string;
  readonly #ports: ProberPorts;
  readonly #log: Log;
  /** Identifies the condition that the monitor knows. */
  #published: readonly unknown[] = [];
  #isRunning = false;
  #cancelTimer: (() => void) | null = null;
  /** Null unless a probe is under way. */
  #cancelProbe: (() => void) | null = null;
  #cancelCheck: (() => void) | null = null;

  constructor(settings: ProberSettings, ports: ProberPorts) {
    const every = BigInt(settings.everyMs) * NS_PER_MS;
    const timeout = BigInt(settings.timeoutMs) * NS_PER_MS;
    // Closed until `start`, because the last run may have left it so.
    this.check = new TokenCheck({ ...settings, every, timeout, uptime: ports.uptime }, ports.verifier, {
      isClosed: true,
      trustedAt: null,
    });
    this.availability = new TsaAvailability(() => ports.timers.nowMs());
    this.#settings = settings;
    const { tsa, path, hash, policy, headersFile } = settings;
    this.#settingsId = hexOf(sha256(bytesOf(JSON.stringify([tsa, path, hash, policy, headersFile]))));
    this.#ports = ports;
    this.#log = throttled(ports.log, () => ports.timers.nowMs());
  }

  /** @param stored as the last run left it */
  start(stored: ProbingState): void {
    this.check.probing.restore(stored);
    this.availability.hasGrantedProbe = stored.grantedProbe === this.#settingsId;
    this.#isRunning = true;
    this.poll();
  }

  setUnits(registered: Units, stolen?: Units): void {
    this.check.setUnits(registered, stolen);
  }

  /** Sends a probe if one is due, and goes on doing so until `stop`. A TSA that must not issue is not asked. */
  poll(): void {
    if (!this.#isRunning) return;
    const { status, snapshot } = this.#ports.observe();
    let waitMs = POLL_MS;
    if (status.open && this.#cancelProbe === null) {
      const dueMs = Number(this.check.probing.waitBeforeProbe(status) / NS_PER_MS);
      if (dueMs === 0) this.#probe(status, snapshot.closings);
      else waitMs = Math.min(dueMs, POLL_MS);
    }
    if (status.open && this.#cancelProbe === null && this.#cancelCheck === null)
      this.#checkIfDue(status, snapshot.closings);
    this.#publish(status.open ? this.check.probing.endTrialIfDue(status) : null);
    this.#cancelTimer?.();
    this.#cancelTimer = this.#ports.timers.after(waitMs, () => this.poll());
  }

  stop(): void {
    if (!this.#isRunning) return;
    this.#isRunning = false;
    this.#publish(null);
    this.#cancelTimer?.();
    this.#cancelProbe?.();
    this.#cancelCheck?.();
  }

  #probe(before: Open, closings: number): void {
    this.#cancelProbe = this.#ask(closings, (request, result, after) => {
      this.#cancelProbe = null;
      if (after === null) {
        this.check.probing.discarded(before);
        return;
      }
      if (this.#hasFailed(result)) this.check.probing.foundDown(after);
      else {
        const body = result instanceof Error ? new Uint8Array(0) : result.body;
        const outcome = this.check.probed(request, body, before, after);
        if (outcome === 'unanswered') this.#logFailure(result);
        else this.#publish(outcome);
      }
      this.poll();
    });
  }

  /** A check runs beside the rounds, so that one which waits for its timeout delays no round. */
  #checkIfDue(before: Open, closings: number): void {
    const { probing } = this.check;
    const reason = this.availability.reasonToAsk;
    if (reason === null || !probing.schedule.mayCheck(before.time.best, reason)) return;
    this.#cancelCheck = this.#ask(closings, (_, result, after) => {
      this.#cancelCheck = null;
      if (after === null || !this.#hasFailed(result)) probing.schedule.checkAnswered(before.time.best);
      if (reason === 'repeat' && hasToken(result) && probing.lastResult === 'failed')
        probing.schedule.resume();
      this.poll();
    });
  }

  /**
   * @param done `after` is null if the agent has closed meanwhile. The result then says nothing, because closing may have stopped the TSA
   * @returns a function that cancels the request
   */
  #ask(
    closings: number,
    done: (request: TimeStampRequest, result: TsaResult, after: Open | null) => void,
  ): () => void {
    const { hash, policy } = this.#settings;
    const digest = tokenDigest(hash, this.#ports.random(32));
    const nonce = BigInt(`0x${hexOf(this.#ports.random(8))}`) | 1n;
    const request = { hash, digest, nonce, policy: policy ?? undefined, wantsCertificate: true };
    this.availability.agentAsked();
    return this.#ports.send(encodeTimeStampRequest(request), (result) => {
      const { status, snapshot } = this.#ports.observe();
      done(request, result, status.open && snapshot.closings === closings ? status : null);
    });
  }

  /** Notes what the result says about the availability of the TSA. Only a gate has clients that a balancer could send elsewhere. */
  #hasFailed(result: TsaResult): boolean {
    if (!this.#settings.hasGate) return false;
    if (hasToken(result)) {
      this.availability.agentGotToken();
      return false;
    }
    const hasFailed = this.availability.agentGotNoToken(failureOf(result), causeOf(result));
    if (hasFailed) this.#logFailure(result);
    return hasFailed;
  }

  #logFailure(result: TsaResult): void {
    const message = `the TSA gave no token for a probe: ${causeOf(result)}. Check the TSA, and ${this.#settings.hasGate ? 'gate.probe' : 'probe'} in the configuration`;
    this.#log({ severity: 'warning', code: 'PROBE_FAILED', message });
  }

  #publish(fault: TokenFault | null): void {
    const { condition, signers } = this.check;
    const { outage, hasGrantedProbe } = this.availability;
    const key = [
      condition.probing,
      condition.hasWrongTokens,
      condition.hasOnlyWrongSigners,
      signers.revision,
      outage,
      hasGrantedProbe,
    ];
    const wrongTokens = this.check.takeWrongTokens(!this.#isRunning);
    if (fault === null && wrongTokens === null && key.every((part, i) => part === this.#published[i])) return;
    this.#published = key;
    const probing = { ...condition.probing, ...(hasGrantedProbe && { grantedProbe: this.#settingsId }) };
    this.#ports.onGateUpdate({
      condition: { ...condition, probing, ...(outage !== null && { outage }) },
      fault,
      wrongTokens,
    });
  }
}

const hasToken = (result: TsaResult): boolean =>
  !(result instanceof Error) && readResponse(result.body).kind === 'token';

function causeOf(result: TsaResult): string {
  if (result instanceof Error) return errorText(result).slice(0, MAX_CAUSE);
  if (result.status !== 200) return `HTTP status ${result.status}`;
  const response = readTimeStampResponse(result.body);
  if (response?.status === 'rejected')
    return ['rejected', ...response.reasons].join(', ').slice(0, MAX_CAUSE);
  return 'the response is malformed, or does not repeat the nonce';
}
