/** Sends the gate's probes to the TSA, and tells the main thread what the gate has learnt. ../core/token-check.ts makes the decisions. */

import { randomBytes } from 'node:crypto';
import { nodeVerifier, tokenDigest } from '../../base/crypto.js';
import { fileKinds, readNamedText } from '../../files/named-file.js';
import { NS_PER_MS } from '../../time/types.js';
import type { TokenFault } from '../../verify/device-reports.js';
import type { Units } from '../../verify/moment/units.js';
import { encodeTimeStampRequest } from '../../verify/token/request.js';
import { readTimeStampResponse } from '../../verify/token/response.js';
import type { GateConfig, ProbeConfig } from '../config.js';
import type { ProbingState } from '../core/probing.js';
import type { Open } from '../core/status.js';
import { TokenCheck, type TsaCondition } from '../core/token-check.js';
import { AgentError, errorText, throttled, type Log } from '../log.js';
import type { SharedState } from '../shared-state.js';
import { Upstream, type UpstreamResponse } from '../upstream.js';

/** How soon a client's token leads to a probe or an alarm. Polling keeps that work out of the requests. */
const POLL_MS = 250;

export interface GateUpdate {
  readonly condition: TsaCondition;
  /** Set if a probe has just closed the gate. */
  readonly fault: TokenFault | null;
}

export interface ProberContext {
  readonly shared: Pick<SharedState, 'observe'>;
  readonly log: Log;
  readonly probing: ProbingState;
  readonly onGateUpdate: (update: GateUpdate) => void;
}

/** Names and values in turn. @throws NamedFileError, AgentError */
export function readProbeHeaders({ headersFile }: ProbeConfig): readonly string[] {
  if (headersFile === null) return [];
  return readNamedText(headersFile, fileKinds.configuration)
    .split('\n')
    .flatMap((line, index) => {
      if (line.trim() === '') return [];
      const header = /^([\w-]+):\s*([ -~]+)$/.exec(line.trim());
      if (header !== null) return header.slice(1);
      throw new AgentError(
        'CONFIG_INVALID',
        `line ${index + 1} of ${headersFile} is not an HTTP header; write it like "Authorization: Bearer TOKEN"`,
      );
    });
}

export class Prober {
  readonly check: TokenCheck;
  readonly #config: ProbeConfig;
  readonly #context: ProberContext;
  readonly #log: Log;
  readonly #tsa: Upstream;
  readonly #headers: readonly string[];
  /** Identifies the condition that the main thread knows. */
  #publishedKey = '';
  #timer: NodeJS.Timeout | undefined;
  /** Null unless a probe is under way. */
  #cancelProbe: (() => void) | null = null;

  /** @throws NamedFileError, AgentError */
  constructor(config: GateConfig, context: ProberContext) {
    const { probe, timeoutMs, requireRegisteredUnit } = config;
    const [every, timeout] = [BigInt(probe.everyMs) * NS_PER_MS, BigInt(timeoutMs) * NS_PER_MS];
    this.check = new TokenCheck({ every, timeout, requireRegisteredUnit }, nodeVerifier, context.probing);
    this.#config = probe;
    this.#context = context;
    this.#log = throttled(context.log);
    this.#tsa = new Upstream({ ...config, url: new URL(config.tsa), tls: null });
    this.#headers = ['Content-Type', 'application/timestamp-query', ...readProbeHeaders(probe)];
  }

  setUnits(registered: Units): void {
    this.check.signers.setUnits(registered);
    // The unit in use may have been removed.
    this.check.probing.suspect();
  }

  /** Sends a probe if one is due, and goes on doing so until `stop`. A TSA that must not issue is not asked. */
  poll(): void {
    const { status, snapshot } = this.#context.shared.observe();
    let waitMs = POLL_MS;
    if (status.open && this.#cancelProbe === null) {
      const dueMs = Number(this.check.probing.waitBeforeProbe(status) / NS_PER_MS);
      if (dueMs === 0) this.#probe(status, snapshot.closings);
      else waitMs = Math.min(dueMs, POLL_MS);
    }
    this.#publish(null);
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.poll(), waitMs);
  }

  stop(): void {
    clearTimeout(this.#timer);
    this.#cancelProbe?.();
    this.#tsa.close();
  }

  #probe(before: Open, closings: number): void {
    const { hash, policy, path } = this.#config;
    const [digest, nonce] = [tokenDigest(hash, randomBytes(32)), randomBytes(8).readBigUInt64BE() | 1n];
    const request = { hash, digest, nonce, policy: policy ?? undefined, wantsCertificate: true };
    this.#cancelProbe = this.#tsa.post(path, this.#headers, encodeTimeStampRequest(request), (result) => {
      this.#cancelProbe = null;
      const { status: after, snapshot } = this.#context.shared.observe();
      if (!after.open || snapshot.closings !== closings) return;
      const outcome = this.check.probed(
        request,
        result instanceof Error ? new Uint8Array(0) : result.body,
        before,
        after,
      );
      if (outcome !== 'unanswered') this.#publish(outcome);
      else {
        const message = `the TSA gave the gate no token for its probe: ${failureOf(result)}. Check the TSA, and gate.probe`;
        this.#log({ severity: 'warning', code: 'PROBE_FAILED', message });
      }
      this.poll();
    });
  }

  #publish(fault: TokenFault | null): void {
    const { condition, signers } = this.check;
    const { probing, lastRound, hasWrongTokens } = condition;
    const key = [probing.isClosed, probing.trustedAt, lastRound, hasWrongTokens, signers.revision].join();
    if (key === this.#publishedKey && fault === null) return;
    this.#publishedKey = key;
    this.#context.onGateUpdate({ condition, fault });
  }
}

function failureOf(result: UpstreamResponse | Error): string {
  if (result instanceof Error) return errorText(result);
  if (result.status !== 200) return `HTTP status ${result.status}`;
  const response = readTimeStampResponse(result.body);
  if (response?.status === 'rejected') return ['rejected', ...response.reasons].join(', ').slice(0, 300);
  return 'the response is malformed, or does not repeat the nonce';
}
