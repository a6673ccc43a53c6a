/**
 * Supervises signing with keys on PKCS#11 tokens, which may answer late, out of order, wrongly or never. Keys in files pass straight
 * through.
 *
 * Invariants:
 *  - Every request is answered once, within the deadlines of ./token-queue.ts.
 *  - A signature is passed on only if it verifies with the key that the log names for this node.
 *  - After any failure a key is *unavailable*: requests fail at once, until a test message is signed correctly and in time.
 */

import { bytesOf } from '#base/bytes.js';
import { durNs, NS_PER_S, type DurNs, type MonoNs } from '#base/time/types.js';
import { ed25519Spki } from '#evidence/log/checkpoint-policy.js';
import type { Member } from '#evidence/members/membership.js';
import type { Refusal } from '#platform/wire/messages.js';
import type { Environment, NodeSigner, SigningKey } from '../environment.js';
import { secondsText, TokenQueue, type SignResult } from './token-queue.js';

/** A token that takes longer for one signature is late. */
export const SIGN_TIMEOUT = durNs(2n * NS_PER_S);
/** The probe of an unavailable key may include a login, and must not be repeated while the token still works on it. */
export const RECOVERY_TIMEOUT = durNs(10n * NS_PER_S);
const RECOVERY_INTERVAL = durNs(NS_PER_S);
/** An idle key is probed too, so that an unplugged token is noticed before an audit needs it. */
const IDLE_INTERVAL = durNs(10n * NS_PER_S);
/** No format that these keys sign begins like this. */
const PROBE = bytesOf('taa signer probe v1\0');

const REASON = 'SIGNER_UNAVAILABLE';
const NOT_TRIED = 'it has not signed since the node started';
const algorithms = { issuing: 'ecdsa-p256-sha256', log: 'ed25519' } as const;

type Done = (error: Error | null, signature?: Uint8Array) => void;
type Purpose = 'issue' | 'cosign' | 'signCommand';

interface KeyState {
  /** Null while the key is available. */
  problem: string | null;
  /** Since when the key has been as it is: available or not. */
  since: MonoNs;
  lastAnswer: MonoNs | null;
  isProbing: boolean;
  failures: number;
}

/** For the metrics. */
export interface TokenKeyStatus {
  readonly key: SigningKey;
  readonly isAvailable: boolean;
  readonly failures: number;
  readonly latency: DurNs;
  /** Signatures that wait for the key's token, or are being made. */
  readonly queued: number;
}

export class SupervisedSigner implements NodeSigner {
  readonly #env: Pick<Environment, 'signer' | 'mono' | 'verifier' | 'logger'>;
  readonly #member: () => Pick<Member, 'kind' | 'issuingKey' | 'logKey'> | undefined;
  readonly #queues = new Map<string, TokenQueue>();
  readonly #states: Readonly<Record<SigningKey, KeyState>>;

  /** @param member this node in the applied state; undefined while it is none */
  constructor(
    env: Pick<Environment, 'signer' | 'mono' | 'verifier' | 'logger'>,
    member: () => Pick<Member, 'kind' | 'issuingKey' | 'logKey'> | undefined,
  ) {
    this.#env = env;
    this.#member = member;
    const untried = {
      problem: NOT_TRIED,
      since: env.mono(),
      lastAnswer: null,
      isProbing: false,
      failures: 0,
    };
    this.#states = { issuing: { ...untried }, log: { ...untried } };
  }

  issue(message: Uint8Array, done: Done): void {
    this.#sign('issue', message, 'urgent', done);
  }

  issuesWith(issuingKey: Uint8Array): boolean {
    return this.#env.signer.issuesWith?.(issuingKey) ?? true;
  }

  cosign(message: Uint8Array, done: Done): void {
    this.#sign('cosign', message, 'urgent', done);
  }

  signCommand(message: Uint8Array, done: Done): void {
    this.#sign('signCommand', message, 'urgent', done);
  }

  /** Signs with the log key when no audit waits for the token. */
  signWebhook(message: Uint8Array, done: Done): void {
    this.#sign('signCommand', message, 'background', done);
  }

  /** The time that one signature of the log key takes; 0 for a key in a file. */
  get logKeyLatency(): DurNs {
    return this.#queueOf('log')?.latency ?? durNs(0n);
  }

  isAvailable(key: SigningKey): boolean {
    return this.#states[key].problem === null || this.#queueOf(key) === null;
  }

  /** For how long the key has been unavailable; null if it is available. */
  outage(key: SigningKey): DurNs | null {
    return this.isAvailable(key) ? null : durNs(this.#env.mono() - this.#states[key].since);
  }

  /** Null if the keys that this node needs are available. */
  refusal(): Refusal | null {
    const details = this.#keysOnTokens()
      .filter((key) => !this.isAvailable(key))
      .map((key) => this.#detail(key));
    return details.length === 0 ? null : { reason: REASON, detail: details.join('. Also, ') };
  }

  status(): readonly TokenKeyStatus[] {
    return this.#keysOnTokens().map((key) => ({
      key,
      isAvailable: this.isAvailable(key),
      failures: this.#states[key].failures,
      latency: this.#queueOf(key)?.latency ?? durNs(0n),
      queued: this.#queueOf(key)?.length ?? 0,
    }));
  }

  tick(): void {
    for (const queue of this.#queues.values()) queue.tick();
    for (const key of this.#keysOnTokens()) {
      const state = this.#states[key];
      const interval = state.problem === null ? IDLE_INTERVAL : RECOVERY_INTERVAL;
      if (state.isProbing || (state.lastAnswer !== null && this.#env.mono() - state.lastAnswer < interval))
        continue;
      state.isProbing = true;
      this.#sign(key === 'log' ? 'signCommand' : 'issue', PROBE, 'probe', () => (state.isProbing = false));
    }
  }

  /** Only a full member needs its issuing key. */
  #keysOnTokens(): readonly SigningKey[] {
    const keys = (['log', 'issuing'] as const).filter((key) => this.#queueOf(key) !== null);
    return keys.filter((key) => key === 'log' || this.#member()?.kind === 'full');
  }

  /** Null for a key in a file. Keys on one token share its queue. */
  #queueOf(key: SigningKey): TokenQueue | null {
    const token = this.#env.signer.tokenOf?.(key) ?? null;
    if (token === null) return null;
    const queue = this.#queues.get(token) ?? new TokenQueue(this.#env.mono);
    this.#queues.set(token, queue);
    return queue;
  }

  #detail(key: SigningKey): string {
    return `the ${key} key cannot sign: ${this.#states[key].problem ?? ''}`;
  }

  #sign(purpose: Purpose, message: Uint8Array, kind: 'urgent' | 'background' | 'probe', done: Done): void {
    const key = purpose === 'issue' ? 'issuing' : 'log';
    const queue = this.#queueOf(key);
    if (queue === null) {
      this.#env.signer[purpose](message, done);
      return;
    }
    const isRefused = (): boolean => kind !== 'probe' && !this.isAvailable(key);
    if (isRefused()) {
      done(new Error(this.#detail(key)));
      return;
    }
    let wasSent = false;
    queue.add({
      isBackground: kind === 'background',
      timeout: this.isAvailable(key) ? SIGN_TIMEOUT : RECOVERY_TIMEOUT,
      start: (answer) => {
        // The key may have failed while this job waited.
        wasSent = !isRefused();
        if (wasSent) this.#callToken(key, purpose, message, answer);
        else answer(new Error(this.#detail(key)));
      },
      finish: (result, took) => {
        // A webhook may be longer than the token signs, so after a refusal the next probe decides.
        if (kind === 'background' && result instanceof Error && took !== null)
          this.#states[key].lastAnswer = null;
        // A webhook that never got its turn shows a busy token, not a faulty one.
        else if (wasSent || (took === null && kind !== 'background'))
          this.#judge(key, result, took, kind === 'probe');
        if (result instanceof Error) done(result);
        else done(null, result);
      },
    });
  }

  #callToken(
    key: SigningKey,
    purpose: Purpose,
    message: Uint8Array,
    answer: (result: SignResult) => void,
  ): void {
    const { signer, verifier } = this.#env;
    // Read now: an order may put another issuing key in force before the answer comes.
    const member = this.#member();
    const spki = member === undefined ? null : key === 'log' ? ed25519Spki(member.logKey) : member.issuingKey;
    signer[purpose](message, (error, signature) => {
      if (signature === undefined) answer(error ?? new Error('the token gave no signature'));
      else if (spki === null || verifier.verify(algorithms[key], spki, message, signature)) answer(signature);
      else
        answer(
          new Error(
            'its signature does not verify with the key that is registered for this node; check that the URI names the right key, and that the token is sound',
          ),
        );
    });
  }

  #judge(key: SigningKey, result: SignResult, took: DurNs | null, isProbe: boolean): void {
    const state = this.#states[key];
    const before = state.problem;
    const now = this.#env.mono();
    state.lastAnswer = now;
    if (result instanceof Error) state.problem = result.message;
    else if (!isProbe) return;
    else if (before !== null && took !== null && took > SIGN_TIMEOUT)
      state.problem = `the token takes longer than ${secondsText(SIGN_TIMEOUT)} for a signature`;
    else state.problem = null;
    if (state.problem !== null) state.failures += 1;
    if (state.problem === before) return;
    if (before === null) state.since = now;
    if (state.problem !== null)
      this.#env.logger.notify({
        severity: 'alarm',
        code: 'SIGNER_UNAVAILABLE',
        message: this.#detail(key),
      });
    // An event of severity info calls off the alarm with its code.
    else if (before !== NOT_TRIED && this.refusal() === null)
      this.#env.logger.notify({
        severity: 'info',
        code: REASON,
        message: 'called off: the token signs again',
      });
  }
}
