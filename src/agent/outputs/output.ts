/** The interface and helpers of the agent's *outputs*, such as the status file, through which the agent tells a TSA whether it may issue. */

import { NS_PER_MS } from '#base/time/types.js';
import type { KeyPairOptions } from '#platform/pki/key-pair.js';
import type { AgentStatus, HostClocks } from '../core/status.js';
import { throttled, type Log } from '../log.js';

export interface Output {
  readonly health: OutputHealth;
  /** For an output that presents a client certificate, after a renewal. */
  useKeyPair?(keyPair: KeyPairOptions): void;
  /** Called at every change, and twice a second. Returns at once. */
  update(status: AgentStatus, clocks: HostClocks): void;
  /** Resolves when the last update has been carried out, or has failed. No update follows. */
  finish(): Promise<void>;
}

/** Whether the last attempt of an output failed. It logs failures, and the first success after them. */
export class OutputHealth {
  /** The label in the metrics. */
  readonly name: 'signServer' | 'statusFile' | 'commands';
  readonly #log: Log;
  #logFailure: Log;
  #isFailing = false;

  constructor(name: OutputHealth['name'], log: Log) {
    this.name = name;
    this.#log = log;
    this.#logFailure = throttled(log);
  }

  get isFailing(): boolean {
    return this.#isFailing;
  }

  /** @param failure null for a success */
  record(failure: string | null): void {
    if (failure !== null) {
      this.#logFailure({ severity: 'alarm', code: 'OUTPUT_FAILED', message: `${this.name}: ${failure}` });
    } else if (this.#isFailing) {
      this.#log({ severity: 'info', code: 'OUTPUT_WORKS', message: `${this.name} works again` });
      this.#logFailure = throttled(this.#log);
    }
    this.#isFailing = failure !== null;
  }
}

/** When an open status expires, by the host's clock; 0 for a closed one. POSIX milliseconds. */
export const expiryMs = (status: AgentStatus, { wallMs, after }: HostClocks): number =>
  status.open ? wallMs + Number((status.deadline - after) / NS_PER_MS) : 0;

/** The status as the file and the HTTP endpoints give it. It has the same keys whether it is open or closed. */
export function statusDocument(status: AgentStatus, clocks: HostClocks): Readonly<Record<string, unknown>> {
  const { code, reason, remedy } = status.open ? { code: 'OPEN', reason: null, remedy: null } : status;
  const { device, sequence } = status.open ? status.permission : { device: null, sequence: null };
  return { open: status.open, code, reason, remedy, device, sequence, expiresMs: expiryMs(status, clocks) };
}
