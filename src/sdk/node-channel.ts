/**
 * The gRPC connection to one node. The connection stays open and carries at most one session, plus short calls such as health queries.
 * Callers use the project's own message types, which are converted to protobuf here.
 */

import { connectivityState, type ClientDuplexStream, type MethodDefinition } from '@grpc/grpc-js';
import { openClient, type Clients } from '#platform/wire/clients.js';
import { serviceDefinition } from '#platform/wire/descriptor.js';
import type { GetReportRequest } from '#platform/wire/gen/taa/v1/GetReportRequest.js';
import type { GetReportResponse__Output } from '#platform/wire/gen/taa/v1/GetReportResponse.js';
import type { GetTimeResponse__Output } from '#platform/wire/gen/taa/v1/GetTimeResponse.js';
import type { SessionRequest as ProtoRequest } from '#platform/wire/gen/taa/v1/SessionRequest.js';
import type { SessionResponse__Output as ProtoResponse } from '#platform/wire/gen/taa/v1/SessionResponse.js';
import type { SessionRequest, SessionResponse } from '#platform/wire/messages.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { unaryCall } from '#platform/wire/unary-call.js';
import { NS_PER_MS, clockReason, durNs, type MonoNs } from '#base/time/types.js';
import type { LinkFailure, Survey } from './core/events.js';
import type { TimeExchange } from './core/time-bound.js';
import type { SdkErrorCode } from './errors.js';
import { monotonicNow } from './local-clocks.js';
import type { ListPage, ListSearch } from './records/log-questions.js';
import {
  DistrustedRootError,
  channelOptionsFor,
  credentialsFor,
  type Credential,
  type ExpectedNode,
} from './tls.js';
import {
  requestToProto,
  responseFromProto,
  timeAnswer,
  timeRequestToProto,
} from '#platform/wire/mapping/session.js';
import { UncheckedIdentityError } from '#platform/wire/checked-credentials.js';

export interface SessionStream {
  send(message: SessionRequest): void;
  /** Ends the stream. The listener is not called any more. */
  hangUp(): void;
  /** Like `hangUp`, but resolves only when the node has read all that was sent, or after a second. */
  flushAndHangUp(): Promise<void>;
}

/** `exchange` is null if the node has no time. */
export type TimeSurvey = Survey & { readonly exchange: TimeExchange | null };

export interface SessionListener {
  received(message: SessionResponse): void;
  /** Called at most once: with an error, or with null when the node ended the stream without one. */
  lost(failure: LinkFailure | null): void;
}

/** Errors that did not come from the node, and so say nothing about its distance. */
const unanswered: readonly string[] = ['UNREACHABLE', 'DEADLINE_EXCEEDED', 'CANCELLED'];
const QUERY_DEADLINE_MS = 2_000;
/** Records are published within two seconds. */
const CHECKPOINT_DEADLINE_MS = 5_000;

/** Long, because a node queues requests for reports and searches. */
const QUEUED_DEADLINE_MS = 20_000;
/** The audit has no certificate, or none yet. */
const withoutCertificate: readonly string[] = ['NOT_FOUND', 'NOT_YET_PUBLISHED'];

const logMethods = () => serviceDefinition('taa.v1.LogService');

export class NodeChannel {
  readonly address: string;
  readonly #client: Clients['taa.v1.TimeService'];
  /** Why the server at this address was last refused; null if it is the expected node. */
  #refusal: Error | null = null;
  #closed = false;

  /** @param onVerified called after each handshake in which the server proved to be the expected node */
  constructor(address: string, expected: ExpectedNode, credential: Credential, onVerified: () => void) {
    this.address = address;
    this.#client = openClient(
      'taa.v1.TimeService',
      address,
      credentialsFor(credential, expected, (refusal) => {
        this.#refusal = refusal;
        if (refusal === null) onVerified();
      }),
      channelOptionsFor(expected.cluster, expected.node),
    );
  }

  /** Connects, or reconnects after a loss, so that a later call finds the connection open. */
  warm(): void {
    this.#client.getChannel().getConnectivityState(true);
  }

  /** Whether the connection is open, so that a call needs no handshake. */
  get isConnected(): boolean {
    return this.#client.getChannel().getConnectivityState(false) === connectivityState.READY;
  }

  openSession(listener: SessionListener): SessionStream {
    return new Stream(this.#client.Session(), {
      received: (message) => listener.received(message),
      lost: (failure) => listener.lost(failure && this.#explainFailure(failure)),
    });
  }

  /** Reports a server with the wrong certificate as WRONG_NODE; grpc-js only calls it unreachable. */
  #explainFailure(failure: LinkFailure): LinkFailure {
    if (this.#refusal === null || failure.code !== 'UNREACHABLE') return failure;
    const code = codeOfRefusal(this.#refusal);
    return { code, message: this.#refusal.message, retryable: false, cause: failure.cause };
  }

  /** Calls GetTime once; null if there was no response. An error from the node counts as a response, meaning that it has no time. */
  survey(nonce: Uint8Array): Promise<TimeSurvey | null> {
    if (this.#closed) return Promise.resolve(null);
    return new Promise((resolve) => {
      const sent = monotonicNow();
      const deadline = Date.now() + QUERY_DEADLINE_MS;
      this.#client.GetTime(timeRequestToProto(nonce), { deadline }, (error, time) => {
        const arrived = monotonicNow();
        const exchange = time === undefined ? null : exchangeOf(time, sent, arrived);
        const answered = error === null || !unanswered.includes(RpcError.from(error).reason);
        resolve(
          answered ? { roundTrip: durNs(arrived - sent), fit: time?.uncertified === false, exchange } : null,
        );
      });
    });
  }

  /**
   * The receipt of one of the device's last audits; null if that audit has no certificate, or none yet.
   * @throws RpcError for any other answer, or none
   */
  async receipt(device: string, sequence: number): Promise<Uint8Array | null> {
    try {
      const { receipt } = await this.#call(logMethods().GetReceipt, { device, sequence }, QUERY_DEADLINE_MS);
      return new Uint8Array(receipt);
    } catch (error) {
      if (withoutCertificate.includes(RpcError.from(error).reason)) return null;
      throw error;
    }
  }

  /** The proof that the node's log of `secondSize` records begins with that of `firstSize`; null if the node gives none. */
  consistencyProof(firstSize: number, secondSize: number): Promise<readonly Uint8Array[] | null> {
    return this.#call(
      logMethods().GetConsistencyProof,
      { firstSize, secondSize },
      CHECKPOINT_DEADLINE_MS,
    ).then(
      ({ path }) => path,
      () => null,
    );
  }

  /** Null if the node gives no answer, as one that lacks old records. */
  tokenLists({ device, from, to, start, proofSize }: ListSearch): Promise<ListPage | null> {
    const request = { device, fromTaiNs: String(from), toTaiNs: String(to), start, proofSize };
    return this.#call(logMethods().FindOwnTokenLists, request, QUEUED_DEADLINE_MS).then(
      ({ entries, next }) => ({
        entries: entries.map((entry) => ({ ...entry, index: Number(entry.index) })),
        next: Number(next),
      }),
      () => null,
    );
  }

  /** The TSA's newest certificate on record; null if the node gives no answer. */
  ownCertificate(): Promise<Uint8Array | null> {
    return this.#call(logMethods().GetOwnCertificate, {}, QUERY_DEADLINE_MS).then(
      ({ certificate }) => new Uint8Array(certificate),
      () => null,
    );
  }

  /** One part of a monthly report. @throws RpcError */
  reportPart(request: GetReportRequest): Promise<GetReportResponse__Output> {
    return this.#call(serviceDefinition('taa.v1.ReportService').GetReport, request, QUEUED_DEADLINE_MS);
  }

  /** Calls a method of another service over the same connection. @throws RpcError */
  #call<Request, Answer>(
    {
      path,
      requestSerialize,
      responseDeserialize,
    }: Pick<MethodDefinition<Request, Answer>, 'path' | 'requestSerialize' | 'responseDeserialize'>,
    request: NoInfer<Request>,
    deadlineMs: number,
  ): Promise<Answer> {
    return unaryCall(this.#client, deadlineMs, (answered) =>
      this.#client.makeUnaryRequest(path, requestSerialize, responseDeserialize, request, answered),
    );
  }

  close(): void {
    this.#closed = true;
    this.#client.close();
  }
}

function codeOfRefusal(refusal: Error): SdkErrorCode {
  if (refusal instanceof UncheckedIdentityError) return 'RUNTIME_UNSUPPORTED';
  return refusal instanceof DistrustedRootError ? 'ROOT_DISTRUSTED' : 'WRONG_NODE';
}

const FLUSH_MS = 1_000;

class Stream implements SessionStream {
  readonly #stream: ClientDuplexStream<ProtoRequest, ProtoResponse>;
  readonly #listener: SessionListener;
  #over = false;

  constructor(stream: ClientDuplexStream<ProtoRequest, ProtoResponse>, listener: SessionListener) {
    this.#stream = stream;
    this.#listener = listener;
    stream.on('data', (message: ProtoResponse) => this.#received(message));
    stream.on('error', (error: unknown) => this.#lost(failureOf(error)));
    stream.on('end', () => this.#lost(null));
  }

  send(message: SessionRequest): void {
    if (!this.#over) this.#stream.write(requestToProto(message));
  }

  hangUp(): void {
    if (this.#over) return;
    this.#over = true;
    // `end` closes the session in order; `cancel` discards what the node still sends.
    this.#stream.end();
    this.#stream.cancel();
  }

  flushAndHangUp(): Promise<void> {
    if (this.#over) return Promise.resolve();
    this.#over = true;
    this.#stream.end();
    return new Promise((resolve) => {
      const done = (): void => {
        clearTimeout(timer);
        this.#stream.cancel();
        resolve();
      };
      const timer = setTimeout(done, FLUSH_MS);
      // The node answers the end of the stream with its status.
      this.#stream.once('status', done);
    });
  }

  #received(proto: ProtoResponse): void {
    // Ignore an unknown message, which a newer node may send (proto/taa/v1/time.proto, SessionResponse).
    if (this.#over || proto.message === undefined) return;
    let message: SessionResponse;
    try {
      message = responseFromProto(proto);
    } catch (error) {
      this.#stream.cancel();
      this.#lost(failureOf(error));
      return;
    }
    this.#listener.received(message);
  }

  #lost(failure: LinkFailure | null): void {
    if (this.#over) return;
    // grpc-js emits `end` just before `error`, so wait for the more informative error.
    if (failure === null) {
      setImmediate(() => this.#finish(null));
      return;
    }
    this.#finish(failure);
  }

  #finish(failure: LinkFailure | null): void {
    if (this.#over) return;
    this.#over = true;
    this.#listener.lost(failure);
  }
}

function exchangeOf(proto: GetTimeResponse__Output, sent: MonoNs, arrived: MonoNs): TimeExchange | null {
  try {
    const { received, transmitted, clockState } = timeAnswer.fromProto('time', proto);
    return clockReason(clockState) === null ? { sent, arrived, received, transmitted } : null;
  } catch {
    // A malformed answer tells no time.
    return null;
  }
}

function failureOf(error: unknown): LinkFailure {
  const { reason, detail, retryable, retryAfterMs } = RpcError.from(error);
  const retryAfter = retryAfterMs === null ? null : durNs(BigInt(retryAfterMs) * NS_PER_MS);
  return { code: reason, message: detail, retryable, cause: error, retryAfter };
}
