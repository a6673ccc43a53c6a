/**
 * Raises alarms, mostly on the leader, about the nodes that take part in Raft: a node has lost entries that it had acknowledged, or a standby
 * that is to become a voter does not catch up. A node that has lost entries also raises the alarm itself.
 */

import type { RaftEvent, RaftStatus } from '#raft/driver-api.js';
import type { Logger } from '../environment.js';
import { CheckAlarm } from '../health/check-alarm.js';

/** The operator has to act, because the next leader counts the node again until it loses something else. */
const suspicion = (node: string): string =>
  `${node} came back without entries of the log that it had acknowledged: its disk has lost them, and may lose more, or an older copy of its data directory was started. Check the disk, and that taactl status shows the other nodes as ok. If so, replace the node by one with a new name (taactl node replace)`;

type Loss = Extract<RaftEvent, { readonly kind: 'matchRegressed' | 'tailLost' }>;

/** The leader saw how short the log was. The node itself only hears of it later, and may have got a newer copy back meanwhile. */
function describeLoss({ kind, from, to }: Loss): string {
  if (kind === 'matchRegressed') return `it had acknowledged entry ${from}, and its log ended at ${to}`;
  return to < from
    ? `it had acknowledged entry ${from}, and its log ends at ${to}`
    : `its leader saw its log end before entry ${from}, which it had acknowledged; now the log reaches entry ${to}`;
}

/** One sentence for each participant that this leader no longer counts. */
export const suspicions = ({ peers }: Pick<RaftStatus, 'peers'>): readonly string[] =>
  peers
    .filter(({ regressed }) => regressed)
    .map(({ id }) => `this leader does not count the vote of ${id}: ${suspicion(id)}`);

export class ParticipantMonitor {
  readonly #node: string;
  readonly #logger: Logger;
  /** Learners already reported as behind. Raft repeats the event, for hours if the log is long. */
  readonly #reportedBehind = new Set<string>();
  readonly #behind: CheckAlarm;
  /** Peers already reported for an impossible message. Raft may repeat the event thousands of times a second. */
  readonly #reportedImpossible = new Set<string>();

  constructor(node: string, logger: Logger) {
    this.#node = node;
    this.#logger = logger;
    this.#behind = new CheckAlarm('LEARNER_BEHIND', logger, 'note');
  }

  onEvent(event: RaftEvent): void {
    if (event.kind === 'matchRegressed' || event.kind === 'tailLost') {
      const peer = event.kind === 'tailLost' ? this.#node : event.peer;
      const message = `${suspicion(peer)}; ${describeLoss(event)}`;
      this.#logger.notify({ severity: 'alarm', code: 'MEMBER_SUSPECT', message, about: peer });
    }
    if (event.kind === 'impossible' && !this.#reportedImpossible.has(event.peer)) {
      this.#reportedImpossible.add(event.peer);
      const message = `${event.peer} ${event.claim}: its keys may be stolen, or its program altered; find out which. Once taactl status shows the other nodes as ok, replace it (taactl node replace)`;
      this.#logger.notify({ severity: 'alarm', code: 'MEMBER_CONTRADICTS', message, about: event.peer });
    }
    if (event.kind === 'entriesUndelivered') {
      const message = `this node stops leading, because its heartbeats reach ${event.peers.join(' and ')} but its entries do not; check the MTU of these links`;
      this.#logger.notify({ severity: 'warning', code: 'LINK_BROKEN', message });
    }
    if (event.kind === 'learnerBehind' && !this.#reportedBehind.has(event.peer)) {
      const { peer, match, lastIndex } = event;
      this.#reportedBehind.add(peer);
      const message = `${peer} has not caught up and does not vote yet: it has entry ${match} of ${lastIndex}; if taactl node list shows it no nearer later, check whether it runs, its links and its disk`;
      this.#behind.update(message, peer);
    }
    // The learner votes now, or is gone, or has another leader. If it is still behind, Raft says so again.
    if (event.kind === 'membership' || event.kind === 'role') {
      this.#reportedBehind.clear();
      this.#behind.updateAll(new Map());
    }
  }
}
