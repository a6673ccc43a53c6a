/**
 * grpc.health.v1.Health, the standard health check, on every listener. The empty name stands for the node as a whole; all
 * services have the status of the node.
 */

import type { ServerWritableStream } from '@grpc/grpc-js';
import type { HealthDefinition } from '#platform/wire/gen/grpc/health/v1/Health.js';
import type { HealthCheckRequest__Output } from '#platform/wire/gen/grpc/health/v1/HealthCheckRequest.js';
import type { HealthCheckResponse } from '#platform/wire/gen/grpc/health/v1/HealthCheckResponse.js';
import { textOf } from '#platform/wire/fields.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import type { AuthInterceptor } from '../authorize.js';
import { failureStatus, requireReadable, unary, type Answers, type Unreadable } from '../handlers.js';

type ServingStatus = 'SERVING' | 'NOT_SERVING' | 'SERVICE_UNKNOWN';
type WatchCall = ServerWritableStream<HealthCheckRequest__Output | Unreadable, HealthCheckResponse>;

const MAX_SERVICE_NAME = 128;
/** How often the status is checked for watchers. Unit: ms. */
const WATCH_INTERVAL_MS = 500;

export class Health {
  readonly #services: ReadonlySet<string>;
  readonly #serving: () => boolean;
  readonly #watchers = new Set<() => void>();
  #timer: NodeJS.Timeout | null = null;

  /** @param services names served on the listener */
  constructor(services: readonly string[], serving: () => boolean) {
    this.#services = new Set(['', ...services]);
    this.#serving = serving;
  }

  handlers(auth: AuthInterceptor) {
    return {
      ...unary(auth, {
        Check: (request) => {
          const service = textOf('service', request.service, MAX_SERVICE_NAME);
          const answer = this.#statusOf(service);
          if (answer === 'SERVICE_UNKNOWN') throw new RpcError('NOT_FOUND', `${service} is not served here`);
          return { status: answer };
        },
      } satisfies Answers<HealthDefinition>),
      Watch: (call: WatchCall) => {
        try {
          this.#watch(call, textOf('service', requireReadable(call.request).service, MAX_SERVICE_NAME));
        } catch (caught) {
          call.emit('error', failureStatus(auth, call, caught));
        }
      },
    };
  }

  /** Stops all watches. Open calls end with the server. */
  close(): void {
    if (this.#timer) clearInterval(this.#timer);
    this.#timer = null;
    this.#watchers.clear();
  }

  #statusOf(service: string): ServingStatus {
    if (!this.#services.has(service)) return 'SERVICE_UNKNOWN';
    return this.#serving() ? 'SERVING' : 'NOT_SERVING';
  }

  #watch(call: WatchCall, service: string): void {
    let last: ServingStatus | null = null;
    const sendIfChanged = (): void => {
      const now = this.#statusOf(service);
      if (now === last || call.writableNeedDrain) return;
      last = now;
      call.write({ status: now });
    };
    sendIfChanged();
    this.#watchers.add(sendIfChanged);
    call.on('cancelled', () => {
      this.#watchers.delete(sendIfChanged);
      if (this.#watchers.size === 0) this.close();
    });
    this.#timer ??= setInterval(() => {
      for (const watcher of this.#watchers) watcher();
    }, WATCH_INTERVAL_MS);
  }
}
