/**
 * The error class of a remote call, for server and client. Its message begins with the reason and ends with the remedy, so that
 * a log line alone says what to do. The message is for people: programs decide by the other fields. `RpcError.from` converts whatever
 * was caught.
 */

import { decodeErrorFacts, encodeErrorFacts, type ErrorFacts, type MissingHistory } from './facts/errors.js';
import { MalformedMessage } from './malformed.js';
import { isErrorReason, reasonInfo, statusCodes, type ErrorReason } from './reasons.js';
import {
  decodeStatusDetails,
  encodeStatusDetails,
  errorDomain,
  statusDetailsKey,
  type StatusDetails,
} from './encoding/status-details.js';

export interface RpcErrorOptions extends ErrorOptions, Partial<ErrorFacts> {
  /** Name of the node to call instead. */
  readonly leader?: string | null;
  /** How long to wait before repeating the call; null if the other side does not say. Unit: ms. */
  readonly retryAfterMs?: number | null;
}

/** Longest detail that is sent, because trailers must be small. Unit: characters. */
const MAX_DETAIL = 600;

export class RpcError extends Error {
  override readonly name = 'RpcError';
  /** From the closed list of docs/reference/error-reasons.md. */
  readonly reason: ErrorReason;
  /** The same as `reason`; all error classes of this project have a `code`. */
  readonly code: ErrorReason;
  /** gRPC status code, 1–16. */
  readonly status: number;
  /** The same call may succeed later or on another node, and repeating it does no harm. */
  readonly retryable: boolean;
  /** Name of the node to call instead; null if it is unknown. */
  readonly leader: string | null;
  /** How long to wait before calling again; null if the other side did not say. Unit: ms. */
  readonly retryAfterMs: number | null;
  /** What happened in this case, without reason and remedy. */
  readonly detail: string;
  /** With `COMMAND_REFUSED`: the state machine's code, such as `SIGNER_SUSPENDED`. Otherwise null. */
  readonly refusal: string | null;
  /** With `CATCHING_UP`: which old records the node lacks, if that is the cause. Otherwise null. */
  readonly missingHistory: MissingHistory | null;

  constructor(reason: ErrorReason, detail?: string, options: RpcErrorOptions = {}) {
    const info = reasonInfo(reason);
    // Cutting may leave half of a surrogate pair, for which grpc-js would throw an exception that nobody catches.
    const detailText = (detail ?? info.meaning).slice(0, MAX_DETAIL).replaceAll(/\p{Surrogate}/gu, '\ufffd');
    super(`${reason}: ${detailText.replace(/\.$/, '')}. ${info.remedy}`, options);
    this.reason = reason;
    this.code = reason;
    this.status = statusCodes[info.status];
    this.retryable = info.retryable;
    this.leader = options.leader ?? null;
    this.retryAfterMs = options.retryAfterMs ?? null;
    this.detail = detailText;
    this.refusal = options.refusal ?? null;
    this.missingHistory = options.missingHistory ?? null;
  }

  /** The same error in other words, for a caller that knows better what the person should do. */
  withDetail(detail: string): RpcError {
    const { leader, retryAfterMs, refusal, missingHistory } = this;
    return new RpcError(this.reason, detail, { cause: this, leader, retryAfterMs, refusal, missingHistory });
  }

  /**
   * Converts whatever was caught. An RpcError is returned as it is, and an abort becomes CANCELLED. A gRPC error with our details
   * becomes the error that the other side sent; without them (connection lost, deadline, limits of grpc-js), its status determines the
   * reason. An error whose `code` is one of our reasons keeps it. Anything else is INTERNAL: its text stays in `cause`, and is not
   * sent to the other side.
   */
  static from(caught: unknown): RpcError {
    if (caught instanceof RpcError) return caught;
    if (caught instanceof MalformedMessage) {
      return new RpcError('MALFORMED_MESSAGE', caught.message, { cause: caught });
    }
    const fields = asRecord(caught);
    if (fields['name'] === 'AbortError') return new RpcError('CANCELLED', undefined, { cause: caught });
    if (typeof fields['code'] === 'number') return fromGrpc(caught, fields, fields['code']);
    if (caught instanceof Error) {
      const { code } = fields;
      if (typeof code === 'string' && isErrorReason(code)) {
        return new RpcError(code, caught.message, { cause: caught });
      }
    }
    return new RpcError('INTERNAL', undefined, { cause: caught });
  }

  /** The value of the trailer grpc-status-details-bin. */
  encodeDetails(): Buffer {
    return encodeStatusDetails({
      code: this.status,
      message: this.detail,
      reason: this.reason,
      domain: errorDomain,
      metadata: {
        retryable: String(this.retryable),
        ...(this.leader === null ? {} : { leader: this.leader }),
        ...(this.retryAfterMs === null ? {} : { retryAfterMs: String(this.retryAfterMs) }),
        ...encodeErrorFacts(this),
      },
    });
  }
}

/** The state machine's refusal of an order. The detail begins with the code, so that people see it too. */
export const commandRefused = (code: string, sentence: string): RpcError =>
  new RpcError('COMMAND_REFUSED', `${code}: ${sentence}`, { refusal: code });

/** What grpc-js or OpenSSL said, also where `detail` has clearer words instead. They have no fields for the causes of a failed dial. */
export function transportTextOf({ cause, detail }: RpcError): string {
  const { details } = asRecord(cause);
  return typeof details === 'string' ? details : detail;
}

export const isFailedHandshake = (error: RpcError): boolean =>
  /certificate|handshake|\bSSL\b/i.test(transportTextOf(error));

function asRecord(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null ? (value as Readonly<Record<string, unknown>>) : {};
}

const NODE_CERTIFICATE_EXPIRED =
  "No connection established: the node's TLS certificate has expired, unless this machine's clock is wrong. Its operator renews it with taactl ca renew";
const NODE_CERTIFICATE_NOT_YET_VALID =
  "No connection established: the node's TLS certificate is not yet valid, so this machine's clock is probably behind. Check its date, time and time zone";

/** OpenSSL takes "HTTP/1.1 400" for a TLS record, and complains about its header. */
export const NO_TLS_RECORD = /wrong version number|packet length too long/;
const PORT_WITHOUT_TLS =
  "No connection established: this port answers without TLS, as a node's port of the metrics does. Staff use the port listen.administration, and TSAs and subscribers the port listen.clients";

/**
 * How grpc-js (1.14.7) words the end of a call whose connection broke, or whose node stopped. Its status is then INTERNAL or CANCELLED, which
 * would blame the node's program, and keep the caller from trying another node.
 */
const BROKEN_CONNECTION =
  /^(Received RST_STREAM with code|Failed to start HTTP\/2 stream|Write error:|Call cancelled$)/;

function fromGrpc(caught: unknown, fields: Readonly<Record<string, unknown>>, code: number): RpcError {
  const details = sentDetails(fields['metadata']);
  if (details?.domain === errorDomain && isErrorReason(details.reason)) {
    return new RpcError(details.reason, details.message, {
      cause: caught,
      leader: details.metadata['leader'] ?? null,
      retryAfterMs: parseRetryAfter(details.metadata['retryAfterMs']),
      ...decodeErrorFacts(details.metadata),
    });
  }
  const detailText = typeof fields['details'] === 'string' ? fields['details'] : '';
  // grpc-js appends this heading even if there is no note.
  const text = detailText.replace(/\. Resolution note: *$/, '');
  if (BROKEN_CONNECTION.test(text))
    return new RpcError('UNREACHABLE', `The connection ended before the answer (${text})`, { cause: caught });
  const reason = reasonOfStatus(code, text);
  // OpenSSL's words do not say whose certificate is meant. A caller is never told about its own in a handshake.
  if (reason === 'UNREACHABLE' && text.includes('certificate has expired'))
    return new RpcError(reason, NODE_CERTIFICATE_EXPIRED, { cause: caught });
  if (reason === 'UNREACHABLE' && text.includes('certificate is not yet valid'))
    return new RpcError(reason, NODE_CERTIFICATE_NOT_YET_VALID, { cause: caught });
  if (reason === 'UNREACHABLE' && NO_TLS_RECORD.test(text))
    return new RpcError(reason, PORT_WITHOUT_TLS, { cause: caught });
  return new RpcError(reason, text === '' ? undefined : text, { cause: caught });
}

/** Caps the retry delay at a day, so that clients come back whatever a node says. */
const MAX_RETRY_AFTER_MS = 86_400_000;

const parseRetryAfter = (text = ''): number | null =>
  /^\d{1,9}$/.test(text) ? Math.min(Number(text), MAX_RETRY_AFTER_MS) : null;

function sentDetails(metadata: unknown): StatusDetails | null {
  if (typeof metadata !== 'object' || metadata === null || !('get' in metadata)) return null;
  const values = (metadata as { get(key: string): unknown[] }).get(statusDetailsKey);
  const [value] = values;
  if (!(value instanceof Uint8Array)) return null;
  try {
    return decodeStatusDetails(value);
  } catch {
    return null; // not ours: only the status is used
  }
}

/** The reason for a status that was set by grpc-js or an intermediary, without our details. */
function reasonOfStatus(code: number, text: string): ErrorReason {
  switch (code) {
    case statusCodes.CANCELLED:
      return 'CANCELLED';
    case statusCodes.INVALID_ARGUMENT:
      return 'MALFORMED_MESSAGE';
    case statusCodes.DEADLINE_EXCEEDED:
      return 'DEADLINE_EXCEEDED';
    case statusCodes.NOT_FOUND:
      return 'NOT_FOUND';
    case statusCodes.PERMISSION_DENIED:
      return 'ROLE_NOT_ALLOWED';
    case statusCodes.RESOURCE_EXHAUSTED:
      // These are grpc-js's own messages for its size limit, and for a stream that the server reset with ENHANCE_YOUR_CALM.
      if (/larger than/i.test(text)) return 'MESSAGE_TOO_LARGE';
      return /bandwidth exhausted/i.test(text) ? 'SLOW_CONSUMER' : 'OVERLOADED';
    case statusCodes.OUT_OF_RANGE:
      return 'BEYOND_LOG';
    case statusCodes.UNIMPLEMENTED:
      return 'METHOD_UNKNOWN';
    case statusCodes.UNAVAILABLE:
      return 'UNREACHABLE';
    case statusCodes.UNAUTHENTICATED:
      return 'IDENTITY_NOT_ACCEPTED';
    default:
      return 'INTERNAL';
  }
}
