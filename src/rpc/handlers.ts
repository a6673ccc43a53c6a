/**
 * Turns plain functions into gRPC handlers. Decoding errors get a reason, errors carry their details, the work is aborted when
 * the caller disconnects, and refusals are recorded.
 */

import type { MethodDefinition } from '@grpc/proto-loader';
import type { handleServerStreamingCall, handleUnaryCall, UntypedHandleCall } from '@grpc/grpc-js';
import type { Caller } from './backend.js';
import { statusOf } from './errors.js';
import type { Named } from '#platform/wire/descriptor.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import type { AuthInterceptor } from './authorize.js';
import { metadataOf, type Freshness } from '#platform/wire/consistency.js';

/** Returned by the deserialiser for a message that it cannot decode: the handler answers with the error. */
export class Unreadable {
  readonly error: RpcError;

  constructor(error: RpcError) {
    this.error = error;
  }
}

/**
 * The same method with a deserialiser that returns Unreadable instead of throwing, because grpc-js would answer INTERNAL without
 * a reason. The limit of the transport is higher than `maxBytes`, so that a slightly longer message gets a reason, too.
 */
export function withTolerantDecoder<Input, Output, InputOut, OutputOut>(
  definition: MethodDefinition<Input, Output, InputOut, OutputOut>,
  maxBytes: number,
): MethodDefinition<Input, Output, InputOut | Unreadable, OutputOut> {
  return {
    ...definition,
    requestType: definition.requestType,
    requestDeserialize: (bytes) => {
      if (bytes.length > maxBytes) {
        const detail = `the message has ${bytes.length} bytes, at most ${maxBytes} are accepted`;
        return new Unreadable(new RpcError('MESSAGE_TOO_LARGE', detail));
      }
      try {
        return definition.requestDeserialize(bytes);
      } catch (cause) {
        const error = RpcError.from(cause);
        if (error.reason === 'MALFORMED_MESSAGE') return new Unreadable(error);
        const detail = `${definition.path}: the request is not valid protobuf`;
        return new Unreadable(new RpcError('MALFORMED_MESSAGE', detail, { cause }));
      }
    },
  };
}

/** The same method with a serialiser that reports its errors. grpc-js ends such a call with INTERNAL, and tells nobody else. */
export const withReportingEncoder = (
  definition: MethodDefinition<object, object>,
  auth: AuthInterceptor,
): MethodDefinition<object, object> => ({
  ...definition,
  responseSerialize: (value) => {
    try {
      return definition.responseSerialize(value);
    } catch (cause) {
      const error = new RpcError('INTERNAL', undefined, { cause });
      auth.reportFailure(error, definition.path, null);
      throw error;
    }
  },
});

export function requireReadable<T>(message: T | Unreadable): T {
  if (message instanceof Unreadable) throw message.error;
  return message;
}

/** Without a reason, each abort would make an exception with its stack trace. */
const CALL_ENDED = new DOMException('the call has ended', 'AbortError');

/** Aborted when the call ends, for whatever reason. */
export function signalOf(call: { once(event: 'cancelled', listener: () => void): unknown }): AbortSignal {
  const controller = new AbortController();
  call.once('cancelled', () => {
    controller.abort(CALL_ENDED);
  });
  return controller.signal;
}

/** What a unary method does, without gRPC. */
type Answer<Method> = Method extends {
  requestDeserialize: (bytes: Buffer) => infer Input;
  responseSerialize: (value: infer Output) => Buffer;
}
  ? (request: Input, caller: Caller, signal: AbortSignal, freshness: Freshness) => Output | Promise<Output>
  : never;

/** Some unary methods of a service, typed by its generated definition. */
export type Answers<Definition> = {
  readonly [Method in keyof Named<Definition>]?: Answer<Named<Definition>[Method]>;
};

/** The result keeps the names of the methods in its type, so that the compiler can tell which method of a service lacks a handler. */
export function unary<Method extends string>(
  auth: AuthInterceptor,
  answers: Readonly<Record<Method, unknown>>,
): Record<Method, UntypedHandleCall> {
  const handlers = Object.entries(answers).map(([method, answer]) => [
    method,
    handlerOf(auth, answer as Answer<MethodDefinition<object, object>>),
  ]);
  return Object.fromEntries(handlers) as Record<Method, UntypedHandleCall>;
}

const handlerOf =
  (
    auth: AuthInterceptor,
    answer: Answer<MethodDefinition<object, object>>,
  ): handleUnaryCall<object | Unreadable, object> =>
  (call, callback) => {
    const work = async (): Promise<object> => {
      const request = requireReadable(call.request);
      const signal = signalOf(call);
      const freshness = await auth.awaitState(call, request);
      if (signal.aborted) throw new RpcError('CANCELLED');
      call.sendMetadata(metadataOf(freshness));
      return answer(request, auth.callerOf(call), signal, freshness);
    };
    work()
      .then(
        (value) => callback(null, value),
        (caught: unknown) => callback(failureStatus(auth, call, caught)),
      )
      .catch(() => callback(internalErrorStatus()));
  };

/** `produce` writes to the call. The stream ends when it resolves, or with the status of the error when it rejects. */
export function serverStream<Input, Output>(
  auth: AuthInterceptor,
  produce: (
    request: Input,
    call: Parameters<handleServerStreamingCall<Input | Unreadable, Output>>[0],
    signal: AbortSignal,
  ) => Promise<void>,
): handleServerStreamingCall<Input | Unreadable, Output> {
  return (call) => {
    const work = async (): Promise<void> => produce(requireReadable(call.request), call, signalOf(call));
    work()
      .then(
        () => call.end(),
        (caught: unknown) => call.emit('error', failureStatus(auth, call, caught)),
      )
      .catch(() => call.emit('error', internalErrorStatus()));
  };
}

/** For an error while answering, which must not end the process. */
const internalErrorStatus = (): ReturnType<typeof statusOf> => statusOf(new RpcError('INTERNAL'));

/** The status of a failed call. A refusal by the node is recorded like one by the auth interceptor. */
export function failureStatus(
  auth: AuthInterceptor,
  call: Parameters<AuthInterceptor['callerOf']>[0] & { getPath(): string },
  caught: unknown,
): ReturnType<typeof statusOf> {
  const error = RpcError.from(caught);
  const caller = auth.callerOf(call);
  auth.reportDenial(error, caller, caller.identity);
  auth.reportFailure(error, call.getPath(), caller);
  return statusOf(error);
}
