/**
 * Decides whether a node serves a gRPC call. Each listener has one `AuthInterceptor`, which runs before the call's message is read. It checks
 * who calls (the identity in the certificate), whether the role may call the method (./access.ts), whether the log still admits the
 * caller's key, and whether the caller is within the limits (./limits.ts).
 *
 * A refused call ends with the reason. The node records refusals of an identity, a role or a key in the audit log, but not those of a limit.
 */

import type { Http2Session } from 'node:http2';
import {
  ServerInterceptingCall,
  status as grpcStatus,
  type Metadata,
  type ServerInterceptor,
} from '@grpc/grpc-js';
import { callerOf } from '#platform/pki/tls.js';
import { isErrorReason, reasonInfo } from '#platform/wire/reasons.js';
import type { ListenerName } from '#platform/wire/methods.js';
import { isAlwaysRecorded, mayCall } from './access.js';
import { hasExpired, whenExpired } from './certificate-expiry.js';
import type { Caller, NodeBackend } from './backend.js';
import { statusOf } from './errors.js';
import { http2StreamOf } from './http2-stream.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { IdentityLimits, type RpcLimits } from './limits.js';
import { limitReceived } from './peers/received-messages.js';
import { resetStreamNow, GRACE_MS } from './reset-stream.js';
import type { Refusal } from '#platform/wire/messages.js';
import { hexOf } from '#base/bytes.js';
import { posixLabel, type PosixSeconds } from '#base/calendar.js';
import type { Role } from '#evidence/identity.js';
import { consistencyOf, freshnessIn, isOld, type Freshness } from '#platform/wire/consistency.js';

/** How often the caller of an open stream is checked against replicated state again. */
const READMISSION_MS = 1_000;
/** The node ends a session itself, as soon as it applies the order. */
const SESSION = '/taa.v1.TimeService/Session';

/** One call, for metrics. */
export interface CallEvent {
  readonly listener: ListenerName;
  /** `/package.Service/Method`; only methods that exist. */
  readonly method: string;
  /** Name of the gRPC status, e.g. OK. */
  readonly status: string;
  readonly seconds: number;
  readonly stream: boolean;
}

export interface CallObserver {
  readonly onCall: (event: CallEvent) => void;
  readonly onDenied: (listener: ListenerName, reason: string) => void;
}

export interface AuthInterceptorOptions {
  readonly listener: ListenerName;
  readonly clusterId: string;
  readonly backend: Pick<NodeBackend, 'admission' | 'denied' | 'failed' | 'read' | 'log'>;
  readonly limits: RpcLimits;
  readonly calls: CallObserver;
  /** Called for each admitted call, with the caller's certificate in DER. */
  readonly onAdmitted?: (identity: string, certificate: Uint8Array) => void;
}

type InterceptedCall = Parameters<ServerInterceptor>[1];

interface CertifiedCaller extends Caller {
  /** When the certificate expires. */
  readonly notAfter: PosixSeconds;
  readonly der: Uint8Array;
  /** Names the identity together with its key, for limits that one key must not use up for another. */
  readonly credential: string;
}

export class AuthInterceptor {
  readonly #options: AuthInterceptorOptions;
  readonly #identities: IdentityLimits;
  /** The caller of each call, by the metadata object that grpc-js passes from the interceptor to the handler. */
  readonly #callers = new WeakMap<Metadata, Caller>();
  /**
   * Fetching the certificate from the socket costs a fifth of a call, and under TLS 1.3 a connection cannot change it. Only the identity
   * is kept: whether the caller is admitted changes with the log.
   */
  readonly #callersByConnection = new WeakMap<Http2Session, CertifiedCaller>();

  constructor(options: AuthInterceptorOptions) {
    this.#options = options;
    this.#identities = new IdentityLimits(options.limits, () => performance.now());
  }

  /** The authenticated caller of a call that passed. */
  callerOf(call: { readonly metadata: Metadata }): Caller {
    const caller = this.#callers.get(call.metadata);
    if (!caller) throw new RpcError('INTERNAL', 'a call reached its handler without passing the guard');
    return caller;
  }

  /** Checks again whether replicated state admits the caller, before a stream sends data. @throws RpcError if not */
  requireAdmitted(call: { readonly metadata: Metadata }): void {
    const refused = this.#refusalOf(this.callerOf(call), false);
    if (refused) throw refused;
  }

  /**
   * Waits for as current a state as a person's call needs, and admits the caller again, because that state may hold their suspension.
   * A TSA's calls are local: its session tells it of every restriction.
   * @throws RpcError
   */
  async awaitState(
    call: { readonly metadata: Metadata; getPath(): string },
    request: object,
  ): Promise<Freshness> {
    if (!isPerson(this.callerOf(call))) return 'local';
    const { log } = this.#options.backend;
    const asked = freshnessIn(call.metadata);
    if (isOld(asked)) throw new RpcError('MALFORMED_MESSAGE', 'the metadata taa-read is current or local');
    const needed = consistencyOf(call.getPath().replace(/.*\//, ''), request, log.size(), asked);
    if (needed === 'local') return needed;
    const freshness = await log.freshness(needed === 'published');
    this.requireAdmitted(call);
    return freshness;
  }

  /** Counts further work within a call as a call of its own. @returns false if the caller's rate does not allow it */
  mayContinue(caller: Caller): boolean {
    return this.#identities.mayCall(caller.identity);
  }

  /** @throws RpcError RATE_LIMITED if the identity opens sessions too often */
  requireSession(caller: Caller): void {
    if (!this.#identities.mayOpenSession(caller.identity))
      throw new RpcError('RATE_LIMITED', 'sessions are opened too often');
  }

  /** Records a refusal by authentication or authorisation; ignores all other errors. To be called once per refusal. */
  reportDenial(error: RpcError, caller: Caller | null, identity: string): void {
    const { status } = reasonInfo(error.reason);
    if (status !== 'PERMISSION_DENIED' && status !== 'UNAUTHENTICATED') return;
    this.#options.calls.onDenied(this.#options.listener, error.reason);
    this.#options.backend.denied(caller, identity, error.reason);
  }

  /** Tells the operator of an error whose cause the caller is not told; ignores all other errors. */
  reportFailure(error: RpcError, method: string, caller: Caller | null): void {
    if (error.reason === 'INTERNAL' && error.cause !== undefined)
      this.#options.backend.failed(method, caller, error.cause);
  }

  /**
   * Every call passes three checks before its handler runs: the certificate and its role, the caller's rate, and the admission by replicated
   * state. A call that fails a check gets its status here, and never reaches the handler.
   */
  readonly interceptor: ServerInterceptor = (method, call) => {
    // Laboratory appends are exempt, because they are sent as fast as possible.
    if (!method.path.startsWith('/taa.v1.LabService/')) limitReceived(call);
    const started = performance.now();
    const isStream = method.requestStream || method.responseStream;
    let status = 'CANCELLED';
    /** Null until the call is admitted. */
    let caller: CertifiedCaller | null = null;
    let releaseSlot: (() => void) | null = null;
    let stopWaiting: (() => void) | null = null;
    let hasFinished = false;
    // Runs at the end of every call: grpc-js reports each as cancelled after its status was sent.
    const finish = (): void => {
      hasFinished = true;
      releaseSlot?.();
      releaseSlot = null;
      stopWaiting?.();
      stopWaiting = null;
      const seconds = (performance.now() - started) / 1_000;
      this.#options.calls.onCall({
        listener: this.#options.listener,
        method: method.path,
        status,
        seconds,
        stream: isStream,
      });
    };
    const refuse = (caught: unknown): void => {
      this.reportFailure(RpcError.from(caught), method.path, caller);
      const refusal = statusOf(caught);
      status = grpcStatus[refusal.code];
      call.sendStatus(refusal);
    };
    /** Ends an open call with a status, and resets it if the client does not read that (./reset-stream.ts). */
    const endOpenCall = (caught: unknown): void => {
      stopWaiting?.();
      const timer = setTimeout(() => resetStreamNow(call), GRACE_MS);
      stopWaiting = () => clearTimeout(timer);
      refuse(caught);
    };
    const admit = (
      certified: CertifiedCaller,
      metadata: Metadata,
      proceed: (metadata: Metadata) => void,
    ): void => {
      if (hasFinished) return;
      try {
        this.#admit(method.path, certified);
        caller = certified;
        releaseSlot = isStream ? this.#openStream(caller) : this.#openCall(caller);
        this.#callers.set(metadata, caller);
        if (isStream) stopWaiting = this.#watchStream(method.path, caller, endOpenCall);
      } catch (caught) {
        refuse(caught);
        return;
      }
      proceed(metadata);
    };
    return new ServerInterceptingCall(call, {
      start: (next) => {
        next({
          onReceiveMetadata: (metadata, proceed) => {
            try {
              const certified = this.#authorise(method.path, call);
              const isRefused = this.#refusalOf(certified, false) !== null;
              this.#requireRate(certified, isRefused);
              if (!isRefused || !waitsBeforeRefusal(certified, metadata)) admit(certified, metadata, proceed);
              else
                void this.#options.backend.log
                  .freshness(false)
                  .then(() => admit(certified, metadata, proceed), refuse);
            } catch (caught) {
              refuse(caught);
            }
          },
          // A single request is handled only now, which a caller can put off until long after the call was admitted.
          onReceiveHalfClose: (proceed) => {
            if (method.requestStream || (caller !== null && this.#readmit(method.path, caller, endOpenCall)))
              proceed();
          },
          onCancel: finish,
        });
      },
      sendStatus: (sent, next) => {
        status = grpcStatus[sent.code];
        next(sent);
      },
    });
  };

  #authorise(method: string, call: InterceptedCall): CertifiedCaller {
    const { listener, clusterId } = this.#options;
    const caller = this.#authenticate(call);
    const refuse = (error: RpcError): RpcError => this.#denied(caller, error);
    if (hasExpired(caller.notAfter) && !this.#isPeer(caller)) throw refuse(expiryOf(caller));
    if (!caller.identity.startsWith(`taa://${clusterId}/`)) {
      throw refuse(new RpcError('WRONG_CLUSTER', `${caller.identity} is not of the cluster ${clusterId}`));
    }
    if (!mayCall(listener, method, caller.role as Role)) {
      throw refuse(
        new RpcError(
          'ROLE_NOT_ALLOWED',
          `the role ${caller.role} may not call ${method} on the ${listener} listener`,
        ),
      );
    }
    return caller;
  }

  /**
   * The admitted keys of an identity share one rate, and each refused key has a rate of its own. For example, a stolen laptop that keeps
   * calling with Yamada's replaced key is slowed down, while Yamada's new key keeps the full rate.
   */
  #requireRate({ identity, credential }: CertifiedCaller, isRefused: boolean): void {
    if (!this.#identities.mayCall(isRefused ? credential : identity)) throw new RpcError('RATE_LIMITED');
  }

  #admit(method: string, caller: CertifiedCaller): void {
    const { listener } = this.#options;
    this.#requireAdmission(method, caller);
    if (isAlwaysRecorded(listener, method)) this.#options.backend.read(caller);
    this.#options.onAdmitted?.(caller.identity, caller.der);
  }

  /**
   * Peers are judged by their keys alone (./peers/admission.ts), so that neither an expired certificate nor one person's reports of stolen
   * keys can break up a running cluster.
   */
  #isPeer({ role }: Caller): boolean {
    return this.#options.listener === 'peers' && role === 'node';
  }

  /** Calls `end` when the certificate expires, or replicated state refuses the caller. @returns a function that stops watching */
  #watchStream(method: string, caller: CertifiedCaller, end: (error: unknown) => void): (() => void) | null {
    if (this.#isPeer(caller)) return null;
    const cancelExpiry = whenExpired(caller.notAfter, () => end(this.#denied(caller, expiryOf(caller))));
    if (method === SESSION) return cancelExpiry;
    const timer = setInterval(() => this.#readmit(method, caller, end), READMISSION_MS).unref();
    return () => {
      cancelExpiry();
      clearInterval(timer);
    };
  }

  /** @returns false, after calling `end`, if the caller of an open call has lost access */
  #readmit(method: string, caller: Caller, end: (error: unknown) => void): boolean {
    try {
      this.#requireAdmission(method, caller);
      return true;
    } catch (caught) {
      end(caught);
      return false;
    }
  }

  #requireAdmission(method: string, caller: Caller): void {
    // Methods open to auditors count as reads; a submitted order is authorised by its own signature.
    const refused = this.#refusalOf(caller, !mayCall(this.#options.listener, method, 'auditor'));
    if (refused) throw this.#denied(caller, refused);
  }

  #refusalOf(caller: Caller, acts: boolean): RpcError | null {
    const refused = this.#isPeer(caller) ? null : this.#options.backend.admission(caller, acts);
    return refused && errorOfRefusal(refused);
  }

  #denied(caller: Caller, error: RpcError): RpcError {
    this.reportDenial(error, caller, caller.identity);
    return error;
  }

  #authenticate(call: InterceptedCall): CertifiedCaller {
    const connection = http2StreamOf(call)?.session;
    const known = connection && this.#callersByConnection.get(connection);
    if (known) return known;
    const context = call.getAuthContext();
    const address = call.getPeer();
    try {
      const { identity, uri, certificate } = callerOf(context);
      const caller: CertifiedCaller = {
        identity: uri,
        role: identity.role,
        name: identity.name,
        spki: certificate.spki,
        address,
        notAfter: certificate.notAfter,
        der: certificate.der,
        credential: `${uri} ${hexOf(certificate.spki)}`,
      };
      if (connection) this.#callersByConnection.set(connection, caller);
      return caller;
    } catch (cause) {
      const detail = cause instanceof Error ? cause.message : undefined;
      const error = new RpcError('IDENTITY_NOT_ACCEPTED', detail, { cause });
      this.reportDenial(error, null, context.sslPeerCertificate?.subjectaltname ?? address);
      throw error;
    }
  }

  #openStream(caller: Caller): () => void {
    const release = this.#identities.openStream(caller.identity);
    if (release) return release;
    throw new RpcError('SESSION_LIMIT');
  }

  /** Counted for each key, because the calls that a key opened before it was replaced can stay open for as long as the caller likes. */
  #openCall(caller: CertifiedCaller): () => void {
    const release = this.#identities.openCall(caller.credential);
    if (release) return release;
    throw new RpcError('RATE_LIMITED', 'too many calls of this identity wait for their answers');
  }
}

const isPerson = ({ role }: Caller): boolean => role !== 'client' && role !== 'node';

/** A node that lags may not have applied a person's registration yet, so the node becomes current before it refuses a person. */
const waitsBeforeRefusal = (caller: Caller, metadata: Metadata): boolean =>
  isPerson(caller) && freshnessIn(metadata) !== 'local';

const expiryOf = ({ identity, notAfter }: CertifiedCaller): RpcError =>
  new RpcError('CERTIFICATE_EXPIRED', `the certificate of ${identity} ended at ${posixLabel(notAfter)}`);

/** The error that the caller receives for a refusal by the node. */
export function errorOfRefusal({ reason, detail, retryAfterMs }: Refusal): RpcError {
  if (isErrorReason(reason))
    return new RpcError(reason, detail === '' ? undefined : detail, { retryAfterMs: retryAfterMs ?? null });
  return new RpcError('INTERNAL', `${reason}: ${detail}`);
}
