/**
 * Whether this host's oscillator has kept pace with those of a majority. The peer rounds ask the same, but start afresh in each epoch. A
 * jump of the reference ends the epoch, so telling that jump from one of the oscillator needs a comparison that goes on.
 */

import type { MonoNs } from '#base/time/types.js';
import { OscillatorTrack, type NodeView } from '../peer-relation.js';
import type { RoundViews } from '../peer-verdict.js';
import { peerTuning } from '../peers.js';

/**
 * `fellBehind` and `ranAhead`: some oscillator has moved, and no majority shows that it was another's. A paused machine falls behind. A
 * clock has run ahead only if it has fallen behind none of the others.
 */
export type OscillatorFinding = 'steady' | 'fellBehind' | 'ranAhead' | 'unknown';

const inAnyEpoch = (view: NodeView): NodeView => ({ ...view, epoch: 0 });

export class OscillatorCheck {
  readonly #tracks = new Map<string, OscillatorTrack>();
  /** The least that each peer's oscillator had counted when it last answered. */
  readonly #counts = new Map<string, bigint>();
  /** Rounds for which the last `steady` still counts. One or two lost datagrams do not end it. */
  #steadyRounds = 0;

  get isSteady(): boolean {
    return this.#steadyRounds > 0;
  }

  onRound(views: RoundViews, now: MonoNs): OscillatorFinding {
    const finding = this.#findingOf(views, now);
    if (finding === 'unknown') this.#steadyRounds--;
    else this.#steadyRounds = finding === 'steady' ? peerTuning.roundsToForget : 0;
    return finding;
  }

  #findingOf({ self, selfVotes, voters, majority }: RoundViews, now: MonoNs): OscillatorFinding {
    const findings = voters.map((peer) => this.#compare(inAnyEpoch(self), inAnyEpoch(peer), now));
    const steady = findings.filter((finding) => finding === 'steady').length;
    if (steady > 0 && steady + Number(selfVotes) >= majority) return 'steady';
    if (findings.includes('fellBehind')) return 'fellBehind';
    return findings.includes('ranAhead') ? 'ranAhead' : 'unknown';
  }

  #compare(self: NodeView, peer: NodeView, now: MonoNs): OscillatorFinding {
    // Only a reboot sets a count back, and no fault of this host's oscillator can look like that.
    const hasRebooted = now + peer.oscillator.hi < (this.#counts.get(peer.name) ?? 0n);
    this.#counts.set(peer.name, now + peer.oscillator.lo);
    const known = hasRebooted ? undefined : this.#tracks.get(peer.name);
    const peerMoved = known?.update(self, peer, now);
    if (peerMoved === null) return 'steady';
    const track = new OscillatorTrack();
    track.update(self, peer, now);
    this.#tracks.set(peer.name, track);
    if (peerMoved === undefined) return 'unknown';
    return peerMoved.lo > 0n ? 'fellBehind' : 'ranAhead';
  }
}
