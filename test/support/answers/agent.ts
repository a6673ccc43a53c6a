/** The agent beside a TSA: the production decisions of its status and its gate, without threads and sockets. */

import {
  nextSnapshot,
  statusAt,
  type AgentStatus,
  type HostClocks,
  type Open,
  type Snapshot,
  type Statistics,
} from '../../../src/agent/core/status.js';
import { withFault, type ProbingState } from '../../../src/agent/core/probing.js';
import { TokenCheck } from '../../../src/agent/core/token-check.js';
import { readResponse } from '../../../src/agent/core/tokens.js';
import { NS_PER_S } from '../../../src/time/types.js';
import type { TokenFault } from '../../../src/verify/device-reports.js';
import { encodeTimeStampRequest } from '../../../src/verify/token/request.js';
import { verifier } from './signatures.js';
import type { Description } from './description.js';
import { MS } from '../simulation/units.js';
import type { Token } from './facts.js';
import type { Sdk } from './sdk.js';
import type { Story, Timeline } from './timeline.js';
import { CLIENT_REQUEST } from './tokens.js';

const PUBLISH_EVERY = 500 * MS;
const POLL_EVERY = 250 * MS;
const statistics: Statistics = {
  connection: { kind: 'disconnected' },
  audits: { pass: 0, fail: 0, inconclusive: 0 },
  certificate: null,
  errors: {},
  credentialEndMs: Infinity,
};

/** What the agent keeps on disk. */
export interface AgentState {
  probing?: ProbingState;
  /** Those that the TAA has not recorded yet. */
  faults: readonly TokenFault[];
}

export interface AgentHost {
  readonly agentState: AgentState;
  wallMs(): number;
  /** Sends a request to the TSA behind the gate. */
  exchange(request: Uint8Array): Story<Token>;
  /** Notes that the gate has seen this token. */
  shownToGate(token: Token, isProbe: boolean): void;
}

export class Agent {
  readonly #time: Timeline;
  readonly #sdk: Sdk;
  readonly #host: AgentHost;
  readonly #check: TokenCheck;
  #snapshot: Snapshot;

  constructor(time: Timeline, sdk: Sdk, host: AgentHost, { interval, requiresUnit }: Description) {
    this.#time = time;
    this.#sdk = sdk;
    this.#host = host;
    const settings = { every: BigInt(interval), timeout: NS_PER_S, requireRegisteredUnit: requiresUnit };
    this.#check = new TokenCheck(settings, verifier, host.agentState.probing);
    this.#snapshot = this.#nextSnapshot(null);
    sdk.listeners.push((notice) => {
      if (notice.kind === 'interlock') this.#snapshot = this.#nextSnapshot(this.#snapshot);
      if (notice.kind !== 'deviceState') return;
      this.#check.signers.setUnits(notice.registered);
      this.#check.probing.suspect();
      host.agentState.faults = host.agentState.faults.filter(({ at }) => at > notice.lastFault);
    });
    time.start(this.#publish());
    time.start(this.#probe());
  }

  get status(): AgentStatus {
    return statusAt(this.#snapshot, this.#clocks());
  }

  /** A client's request. @returns null unless the gate passes a token */
  *request(): Story<Token | null> {
    const exchange = this.#check.probing.isClosed ? null : yield* this.#exchange(CLIENT_REQUEST);
    if (exchange === null) return null;
    const { token, before, after } = exchange;
    const found = readResponse(token.bytes);
    this.#host.shownToGate(token, false);
    return found.kind === 'token' && this.#check.judge(found, token.bytes, before, after) === null
      ? token
      : null;
  }

  /** Null unless the agent stays open meanwhile. */
  *#exchange(request: Uint8Array): Story<{ token: Token; before: Open; after: Open } | null> {
    const [before, { closings }] = [this.status, this.#snapshot];
    if (!before.open) return null;
    const token = yield* this.#host.exchange(request);
    const after = this.status;
    return after.open && this.#snapshot.closings === closings && this.#sdk.life.alive
      ? { token, before, after }
      : null;
  }

  *#probe(): Story {
    const [{ probing }, { agentState }] = [this.#check, this.#host];
    while (this.#sdk.life.alive) {
      const { status } = this;
      const wait = status.open ? Number(probing.waitBeforeProbe(status)) : POLL_EVERY;
      agentState.probing = probing.state;
      if (wait >= MS) {
        yield Math.min(wait, POLL_EVERY);
        continue;
      }
      const request = { digest: new Uint8Array(32), nonce: this.#time.mono(), wantsCertificate: true };
      const exchange = yield* this.#exchange(encodeTimeStampRequest(request));
      if (exchange === null) continue;
      const fault = this.#check.probed(request, exchange.token.bytes, exchange.before, exchange.after);
      if (fault === null || fault === 'unanswered') continue;
      this.#time.trace('a probe closes the gate');
      this.#host.shownToGate(exchange.token, true);
      agentState.faults = withFault(agentState.faults, fault);
    }
  }

  *#publish(): Story {
    while (this.#sdk.life.alive) {
      this.#snapshot = this.#nextSnapshot(this.#snapshot);
      const [fault] = this.#host.agentState.faults;
      if (fault !== undefined) this.#sdk.handle({ kind: 'tokenFault', fault });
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
