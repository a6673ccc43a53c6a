/**
 * Warns the operator of members from which this node has received nothing for a minute, and says why. As long as two nodes both reach the
 * leader, nothing else shows that they are cut off from each other, but they could not form a majority once the leader's site is lost. The
 * warning comes from the dialling node, because only that node learns why a connection is refused.
 */

import type { PeerEvent } from '#rpc/peers/peers.js';
import { posixLabel, type PosixSeconds } from '#base/calendar.js';
import type { Logger } from '../../core/environment.js';
import type { NodeWarning } from '#platform/wire/facts/findings.js';
import { isFailedHandshake, type RpcError } from '#platform/wire/rpc-error.js';

const CHECK_MS = 10_000;
/** Long enough for a node to restart without causing a warning. */
const UNREACHABLE_AFTER_MS = 60_000;

interface Lost {
  readonly since: number;
  readonly why: RpcError;
  readonly told: boolean;
}

export class PeerMonitor {
  readonly #members: () => readonly string[];
  readonly #logger: Logger;
  readonly #now: () => number;
  readonly #timer: NodeJS.Timeout;
  readonly #lost = new Map<string, Lost>();
  /** The certificate expiry that was already reported, by peer. */
  readonly #reportedExpiries = new Map<string, PosixSeconds>();

  /** @param members the peers that this node dials; removed ones are forgotten */
  constructor(members: () => readonly string[], logger: Logger, now = (): number => performance.now()) {
    this.#members = members;
    this.#logger = logger;
    this.#now = now;
    this.#timer = setInterval(() => this.check(), CHECK_MS);
  }

  get warnings(): readonly NodeWarning[] {
    return [...this.#lost].filter(([, { told }]) => told).map(([peer, { why }]) => warning(peer, why));
  }

  /** Only the control lane counts, on which a dead connection is noticed first. */
  onEvent(event: PeerEvent): void {
    if (event.lane !== 'control') return;
    const { peer } = event;
    if (event.kind === 'subscribed') {
      if (event.expired !== null) this.#reportExpiry(peer, event.expired);
      return;
    }
    const before = this.#lost.get(peer);
    if (event.kind === 'lost') {
      const { since = this.#now(), told = false } = before ?? {};
      this.#lost.set(peer, { since, told, why: event.error });
      return;
    }
    this.#lost.delete(peer);
    if (before?.told === true)
      this.#logger.notify({
        severity: 'info',
        code: 'PEER_UNREACHABLE',
        message: `${peer} is heard again`,
      });
  }

  /** Reported here because the peer's own alarms may reach nobody: clients and people can no longer connect to it. */
  #reportExpiry(peer: string, ended: PosixSeconds): void {
    if (this.#reportedExpiries.get(peer) === ended) return;
    this.#reportedExpiries.set(peer, ended);
    this.#logger.notify({
      severity: 'alarm',
      code: 'CERTIFICATE_ENDS',
      message: `the TLS certificate of ${peer} ended at ${posixLabel(ended)}: it remains a member by its key, but TSAs and people can no longer connect to it; put a new certificate in its place`,
    });
  }

  check(): void {
    const members = new Set(this.#members());
    for (const [peer, lost] of this.#lost) {
      if (!members.has(peer)) this.#lost.delete(peer);
      else if (!lost.told && this.#now() - lost.since >= UNREACHABLE_AFTER_MS) {
        this.#lost.set(peer, { ...lost, told: true });
        const { message } = warning(peer, lost.why);
        this.#logger.notify({ severity: 'warning', code: 'PEER_UNREACHABLE', message });
      }
    }
  }

  close(): void {
    clearInterval(this.#timer);
  }
}

/** With any other reason, the peer itself has answered. */
const SILENCES: readonly string[] = ['UNREACHABLE', 'DEADLINE_EXCEEDED', 'SHUTTING_DOWN', 'CANCELLED'];

const warning = (peer: string, why: RpcError): NodeWarning => ({
  message: `nothing is heard from ${peer}: ${why.message}`,
  peer,
  kind: SILENCES.includes(why.reason) && !isFailedHandshake(why) ? 'unheard' : 'refused',
});
