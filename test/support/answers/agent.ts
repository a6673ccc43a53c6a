/** The agent beside a TSA: the production decisions of its status and its gate, without threads and sockets. */

import {
  nextSnapshot,
  statusAt,
  type AgentStatus,
  type HostClocks,
  type Snapshot,
  type Statistics,
} from '../../../src/agent/core/status.js';
import { contradiction, readResponse } from '../../../src/agent/core/tokens.js';
import { MS } from '../simulation/units.js';
import type { Token } from './facts.js';
import type { Sdk } from './sdk.js';
import type { Story, Timeline } from './timeline.js';
import { CLIENT_REQUEST } from './tokens.js';

const PUBLISH_EVERY = 500 * MS;
const statistics: Statistics = {
  connection: { kind: 'disconnected' },
  audits: { pass: 0, fail: 0, inconclusive: 0 },
  certificate: null,
  errors: {},
  credentialEndMs: Infinity,
};

export interface AgentHost {
  wallMs(): number;
  /** Sends a request to the TSA behind the gate. */
  exchange(request: Uint8Array): Story<Token>;
  /** Notes that the gate has seen this token. */
  shownToGate(token: Token): void;
}

export class Agent {
  readonly #time: Timeline;
  readonly #sdk: Sdk;
  readonly #host: AgentHost;
  #snapshot: Snapshot;

  constructor(time: Timeline, sdk: Sdk, host: AgentHost) {
    this.#time = time;
    this.#sdk = sdk;
    this.#host = host;
    this.#snapshot = this.#nextSnapshot(null);
    sdk.listeners.push(({ kind }) => {
      if (kind === 'interlock') this.#snapshot = this.#nextSnapshot(this.#snapshot);
    });
    time.start(this.#publish());
  }

  get status(): AgentStatus {
    return statusAt(this.#snapshot, this.#clocks());
  }

  /** A client's request. @returns null unless the gate passes a token */
  *request(): Story<Token | null> {
    const [before, { closings }] = [this.status, this.#snapshot];
    if (!before.open) return null;
    const token = yield* this.#host.exchange(CLIENT_REQUEST);
    const [after, found] = [this.status, readResponse(token.bytes)];
    if (!after.open || this.#snapshot.closings !== closings || found.kind !== 'token') return null;
    this.#host.shownToGate(token);
    return contradiction(found, before, after) === null ? token : null;
  }

  *#publish(): Story {
    while (this.#sdk.life.alive) {
      this.#snapshot = this.#nextSnapshot(this.#snapshot);
      yield PUBLISH_EVERY;
    }
  }

  #nextSnapshot(previous: Snapshot | null): Snapshot {
    const sdk = { interlock: this.#sdk.interlock(), limit: this.#sdk.session.limit, time: this.#sdk.now() };
    return nextSnapshot(previous, { clocks: this.#clocks(), sdk, statistics });
  }

  #clocks(): HostClocks {
    const mono = this.#time.mono();
    return { before: mono, wallMs: this.#host.wallMs(), after: mono };
  }
}
