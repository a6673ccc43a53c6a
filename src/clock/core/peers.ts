/**
 * Compares this node's clock with its peers' clocks in rounds. In a round the node queries all peers at once, and reaches a verdict when
 * all have answered or the window has closed. It never relies on what one peer says about another: whether B and C agree is computed from
 * their own responses. ./peer-verdict.ts defines the verdicts of a round.
 *
 * `agree` and `disputed` need two rounds in a row, because a step between two responses of one round looks like a dispute. `outvoted` and
 * `doubted` take effect at once. One or two lost datagrams do not end `agree`.
 */

import { describeGap } from '#base/time/interval.js';
import { NS_PER_MS, type MonoNs, type PeerVerdict } from '#base/time/types.js';
import { THIS_NODE } from './own-view.js';
import {
  OscillatorTrack,
  claimsExclude,
  peerViewAt,
  type NodeView,
  type PeerExchange,
  type Range,
} from './peer-relation.js';
import {
  areComparable,
  decideVerdict,
  findFacts,
  type Conflict,
  type RoundVerdict,
  type RoundViews,
} from './peer-verdict.js';

export interface MonitoredPeer {
  readonly name: string;
  /** Majorities are counted among voters. The clocks of all other members are compared but have no vote. */
  readonly votes: boolean;
}

export interface PeersConfig {
  /** The other nodes. */
  readonly peers: readonly MonitoredPeer[];
  /** Whether this node is a voter. */
  readonly votes: boolean;
}

export const peerTuning = {
  /** Interval between the beginnings of two rounds while nothing is suspicious. */
  restNs: 500n * NS_PER_MS,
  /** Interval until this node agrees with the others, and while a response is missing or any two clocks conflict. */
  roundNs: 200n * NS_PER_MS,
  /** Interval for rounds that a caller waits for. */
  hurryNs: 5n * NS_PER_MS,
  /** A round ends after this time, even if responses are missing. */
  windowNs: 150n * NS_PER_MS,
  /** A peer that has not answered for this long counts as silent. */
  silentNs: 600n * NS_PER_MS,
  /** The same for a peer that has never answered. The nodes must first start, connect and agree on keys. */
  firstAnswerNs: 30_000n * NS_PER_MS,
  /** After this many rounds in a row without a response, rounds no longer wait for the peer. */
  waitedRounds: 2,
  /** Number of rounds in a row needed to establish `agree` or a dispute. */
  roundsToEstablish: 2,
  /** Rounds in a row without agreement that end `agree`. */
  roundsToForget: 3,
  /**
   * How long two conflicting nodes without a majority wait for the others to decide whose oscillator moved. Then both begin a new epoch.
   */
  deadlockNs: 1000n * NS_PER_MS,
} as const;

export type PeerNoteCode = 'peerSilent' | 'peerBack' | 'peerDisagrees' | 'peerAgrees';

/** A change in the relation to one peer. Each becomes an event. */
export interface PeerNote {
  readonly code: PeerNoteCode;
  readonly peer: string;
  readonly detail: string;
}

/**
 * A peer is *quiet* from the second round in a row that it misses, unless its own requests still arrive. Consensus takes that as a hint
 * that the peer's site is lost, so it is reported sooner than `peerSilent`, and is not recorded.
 */
export interface QuietChange {
  readonly peer: string;
  readonly isQuiet: boolean;
}

export interface RoundOutcome {
  readonly verdict: RoundVerdict;
  /** This node and a peer contradict each other, so this node must not start to serve time now. */
  readonly inDoubt: boolean;
  /** An oscillator has moved more than was assumed, so the samples are in doubt as well as the served time. */
  readonly oscillators: boolean;
  /** No majority can decide whether this node's oscillator moved or a peer's, so both must begin a new epoch. */
  readonly deadlocked: boolean;
  /** A caller waits for this round. */
  readonly wanted: boolean;
  /** Human-readable explanation. */
  readonly detail: string;
  readonly notes: readonly PeerNote[];
  readonly views: RoundViews;
}

export interface PeerStatus {
  readonly name: string;
  readonly verdict: PeerVerdict;
  readonly silent: boolean;
  readonly answered: number;
  readonly missed: number;
  /** Range of peer's TAI − own TAI, from both claims; null if either node knows no time. */
  readonly difference: Range | null;
  /** Round trip of the last exchange, nanoseconds. */
  readonly delay: bigint | null;
  readonly lastMono: MonoNs | null;
}

interface Peer {
  readonly name: string;
  votes: boolean;
  readonly watchedSince: MonoNs;
  verdict: PeerVerdict;
  /** Time of the peer's last response; null before the first. */
  heardMono: MonoNs | null;
  /** Start of the first round that the peer has missed since its last response; null if there is none. */
  unansweredSince: MonoNs | null;
  /** When the peer last queried this node's clock. */
  askedMono: MonoNs | null;
  missedInARow: number;
  silent: boolean;
  isQuiet: boolean;
  answered: number;
  missed: number;
  delay: bigint | null;
  difference: Range | null;
  /** The epoch and dispute flag of the peer's last response. */
  said: { readonly epoch: number; readonly disputed: boolean } | null;
  /** Start of an undecided conflict between the peer's oscillator and this node's, and the peer's epoch at that time. */
  atOdds: { readonly since: MonoNs; readonly epoch: number } | null;
}

interface Round {
  readonly number: number;
  readonly begun: MonoNs;
  readonly wanted: boolean;
  readonly answers: Map<string, PeerExchange>;
}

export class PeerMonitor {
  #votes: boolean;
  #peers: readonly Peer[];
  readonly #tracks = new Map<string, OscillatorTrack>();
  #round: Round | null = null;
  #number = 0;
  #nextMono: bigint;
  #wanted = 0;
  #lastBegun: bigint;
  #verdict: PeerVerdict = 'unknown';
  #agreedInARow = 0;
  #disputedInARow = 0;
  #otherInARow = 0;
  /** Nothing in the last round was suspicious. */
  #isCalm = false;
  /** Result of `#findDisputedPeer` in the last round. */
  #previousDispute: string | null = null;
  readonly #quietChanges: QuietChange[] = [];

  constructor(config: PeersConfig, now: MonoNs) {
    this.#votes = config.votes;
    this.#nextMono = now;
    this.#lastBegun = now - peerTuning.roundNs;
    this.#peers = config.peers.map((peer) => newPeer(peer, now));
  }

  /**
   * The members have changed. What is known about members that stay is kept. Majorities are counted among the new members from
   * now on; a different verdict takes the usual number of rounds. A round in progress is abandoned.
   */
  setPeers({ peers, votes }: PeersConfig, now: MonoNs): void {
    this.#votes = votes;
    this.#peers = peers.map((watched) => {
      const known = this.#peers.find(({ name }) => name === watched.name);
      return known === undefined ? newPeer(watched, now) : Object.assign(known, watched);
    });
    const names = new Set([THIS_NODE, ...peers.map(({ name }) => name)]);
    for (const key of this.#tracks.keys())
      if (!key.split('/').every((name) => names.has(name))) this.#tracks.delete(key);
    this.#startAfresh();
  }

  /** The verdict on this node's clock, with hysteresis. */
  get verdict(): PeerVerdict {
    return this.#verdict;
  }

  /** Earliest instant at which a round begins or times out. */
  nextMono(): bigint {
    if (this.#peers.length === 0) return this.#lastBegun + (1n << 62n);
    return this.#round === null ? this.#nextMono : this.#round.begun + peerTuning.windowNs;
  }

  /** Requests this many rounds without the usual pause, because a caller waits for their outcome. */
  requestRounds(rounds: number): void {
    this.#wanted = Math.max(this.#wanted, rounds);
    this.#schedule();
  }

  /**
   * Resets the verdict and abandons the current round, because this node has begun a new epoch. A suspended host's oscillator has not
   * counted that time, so an earlier response would become a false baseline for all later comparisons.
   */
  reset(): void {
    this.#verdict = 'unknown';
    this.#agreedInARow = 0;
    this.#disputedInARow = 0;
    this.#previousDispute = null;
    for (const peer of this.#peers) peer.atOdds = null;
    this.#startAfresh();
  }

  #startAfresh(): void {
    this.#isCalm = false;
    this.#round = null;
    this.#schedule();
  }

  /** Begins a round if one is due. @returns its number and the peers to ask, or null */
  beginRoundIfDue(now: MonoNs): { readonly number: number; readonly peers: readonly string[] } | null {
    if (this.#round !== null || now < this.#nextMono || this.#peers.length === 0) return null;
    this.#number++;
    this.#round = { number: this.#number, begun: now, wanted: this.#wanted > 0, answers: new Map() };
    this.#lastBegun = now;
    if (this.#wanted > 0) this.#wanted--;
    return { number: this.#number, peers: this.#peers.map(({ name }) => name) };
  }

  /**
   * Notes that a peer queried this node's clock. If the peer polls at the faster interval used under suspicion, it may have seen a conflict
   * that this node missed over a coarse path. So this node starts a round too.
   *
   * Two nodes cannot trigger each other endlessly, because the peer that is queried in return has just begun a round.
   *
   * @returns whether there is something to do now: a round is due, or the peer is no longer quiet
   */
  askedBy(name: string, now: MonoNs): boolean {
    const { restNs, roundNs } = peerTuning;
    const peer = this.#peers.find((candidate) => candidate.name === name);
    if (peer === undefined) return false;
    const pause = now - (peer.askedMono ?? now);
    peer.askedMono = now;
    const wasQuiet = peer.isQuiet;
    this.#setQuiet(peer, false);
    const suspects = pause > roundNs / 2n && pause < (roundNs + restNs) / 2n;
    if (!suspects || this.#round !== null || now - this.#lastBegun < roundNs / 2n) return wasQuiet;
    this.#nextMono = now;
    return true;
  }

  /** Takes an authentic response in that round. After the end of the round it only shows that the peer is alive. */
  onResponse(name: string, round: number, exchange: PeerExchange, now: MonoNs): void {
    const peer = this.#peers.find((candidate) => candidate.name === name);
    if (peer === undefined) return;
    peer.heardMono = now;
    peer.unansweredSince = null;
    peer.answered++;
    peer.missedInARow = 0;
    this.#setQuiet(peer, false);
    peer.delay = exchange.m4 - exchange.m1 - (exchange.sent.mono - exchange.received.mono);
    if (this.#round?.number === round) this.#round.answers.set(name, exchange);
  }

  /** The outcome of the round once it is over, otherwise null. @param self gives this node's own view at an instant */
  finishRoundIfOver(now: MonoNs, self: (at: MonoNs) => NodeView): RoundOutcome | null {
    const round = this.#round;
    if (round === null) return null;
    const complete = this.#peers.every(
      ({ name, missedInARow }) => round.answers.has(name) || missedInARow >= peerTuning.waitedRounds,
    );
    if (!complete && now - round.begun < peerTuning.windowNs) return null;
    this.#round = null;
    const outcome = this.#evaluateRound(round, now, self(now));
    this.#schedule();
    return outcome;
  }

  /** The peers that have become quiet since the last call, or are heard again, in order. */
  takeQuietChanges(): readonly QuietChange[] {
    return this.#quietChanges.splice(0);
  }

  status(): readonly PeerStatus[] {
    return this.#peers.map(
      ({ name, verdict, silent, answered, missed, difference, delay, heardMono }): PeerStatus => ({
        name,
        verdict,
        silent,
        answered,
        missed,
        difference,
        delay,
        lastMono: heardMono,
      }),
    );
  }

  #setQuiet(peer: Peer, isQuiet: boolean): void {
    if (peer.isQuiet !== isQuiet) this.#quietChanges.push({ peer: peer.name, isQuiet });
    peer.isQuiet = isQuiet;
  }

  #schedule(): void {
    const { hurryNs, restNs, roundNs } = peerTuning;
    const pace = this.#wanted > 0 ? hurryNs : this.#isCalm ? restNs : roundNs;
    this.#nextMono = this.#lastBegun + pace;
  }

  /** Number of nodes that form a majority of all voters, whether they answer or not. */
  get #majority(): number {
    const voters = this.#peers.filter(({ votes }) => votes).length + (this.#votes ? 1 : 0);
    return Math.floor(voters / 2) + 1;
  }

  /** Every step but the facts and the verdict also updates what the monitor remembers, so each must run in every round. */
  #evaluateRound(round: Round, now: MonoNs, self: NodeView): RoundOutcome {
    const { answered, views } = this.#viewsOf(round, now, self);
    const conflicts = this.#findConflicts(self, answered, now);
    const newDispute = this.#findDisputedPeer(round);
    const dispute = newDispute ?? this.#previousDispute;
    this.#previousDispute = newDispute;

    const facts = findFacts(views, conflicts);
    const verdict = decideVerdict(facts, dispute !== null);

    const isUndecided = verdict === 'doubted' && !facts.hasMajority;
    const undecidedPeers = isUndecided ? facts.openObjections.map(({ b }) => b.name) : [];
    const deadlock = this.#findDeadlock(round, now, undecidedPeers);
    const notes = this.#peers.flatMap((peer) => {
      const view = answered.find(({ name }) => name === peer.name);
      if (view === undefined) return this.#noteMissedRound(peer, round, now);
      return noteAnswer(peer, self, view, facts.objections);
    });
    const settledVerdict = this.#applyHysteresis(verdict);
    const awaitsNoPeer = this.#peers.every((peer) => isMissing(peer, now) || round.answers.has(peer.name));
    this.#isCalm = conflicts.length === 0 && dispute === null && this.#verdict === 'agree' && awaitsNoPeer;

    const toldConflicts = facts.isOutvoted ? facts.ownConflicts : facts.objections;
    const reasons = [...toldConflicts.map(({ detail }) => detail), dispute, deadlock];
    return {
      verdict: settledVerdict,
      // The first round of a dispute stops no clock yet, but must keep one from starting.
      inDoubt: verdict === 'outvoted' || verdict === 'disputed' || verdict === 'doubted',
      oscillators: facts.objections.some(({ oscillators }) => oscillators),
      deadlocked: deadlock !== null && !facts.hasMajority,
      wanted: round.wanted,
      detail: reasons.filter((reason) => reason !== null).join('; '),
      notes,
      views,
    };
  }

  /** @returns the clocks of all peers that have `answered`, and the `views` that have a vote */
  #viewsOf(
    round: Round,
    now: MonoNs,
    self: NodeView,
  ): { readonly answered: readonly NodeView[]; readonly views: RoundViews } {
    const answered: NodeView[] = [];
    const voters: NodeView[] = [];
    for (const { name, votes } of this.#peers) {
      const exchange = round.answers.get(name);
      if (exchange === undefined) continue;
      const view = peerViewAt(name, exchange, now);
      answered.push(view);
      if (votes) voters.push(view);
    }
    return { answered, views: { self, selfVotes: this.#votes, voters, majority: this.#majority } };
  }

  /**
   * Returns a message if a peer has just stopped because of a dispute, otherwise null. A stopped peer has no claim, so this node would not
   * see the conflict itself. Unless a majority agrees with this node, it is the other party to the dispute.
   *
   * Each stop is returned once, so that a peer still waiting for its release does not undo this node's. It counts for two rounds: a peer
   * can claim a dispute at will, and one lost datagram from the others must not be enough to confirm it.
   */
  #findDisputedPeer(round: Round): string | null {
    let found: string | null = null;
    for (const peer of this.#peers) {
      const exchange = round.answers.get(peer.name);
      if (exchange === undefined) continue;
      const { epoch, disputed } = exchange;
      const before = peer.said;
      const hasJustStopped = disputed && before !== null && !before.disputed && before.epoch < epoch;
      if (hasJustStopped) found = `${peer.name} stopped for a dispute`;
      peer.said = { epoch, disputed };
    }
    return found;
  }

  /**
   * Returns a message if this node and a peer have been in conflict for too long, or the peer has begun a new epoch. In the second case
   * this node must begin one too: the conflict ended with the peer's epoch, not because this node was right.
   *
   * @param undecided the peers in conflict with this node in this round, without a majority for either
   */
  #findDeadlock(round: Round, now: MonoNs, undecided: readonly string[]): string | null {
    let found: string | null = null;
    for (const peer of this.#peers) {
      const epoch = round.answers.get(peer.name)?.epoch;
      if (epoch === undefined) continue;
      const before = peer.atOdds;
      peer.atOdds = undecided.includes(peer.name) ? (before ?? { since: now, epoch }) : null;
      if (before === null) continue;
      if (epoch !== before.epoch) found = `${peer.name} was at odds with this node and began anew`;
      else if (peer.atOdds !== null && now - before.since >= peerTuning.deadlockNs)
        found = `nobody tells whether ${peer.name} or this node is right`;
    }
    return found;
  }

  /** Hysteresis: updates the lasting verdict from that of a single round. */
  #applyHysteresis(verdict: RoundVerdict): RoundVerdict {
    this.#agreedInARow = verdict === 'agree' ? this.#agreedInARow + 1 : 0;
    this.#disputedInARow = verdict === 'disputed' ? this.#disputedInARow + 1 : 0;
    this.#otherInARow = verdict === 'agree' ? 0 : this.#otherInARow + 1;
    switch (verdict) {
      case 'outvoted':
        this.#verdict = 'disagree';
        return verdict;
      case 'disputed':
        if (this.#disputedInARow < peerTuning.roundsToEstablish) return 'unknown';
        this.#verdict = 'disagree';
        return verdict;
      case 'doubted':
        this.#verdict = 'disagree';
        return verdict;
      case 'agree':
        if (this.#agreedInARow >= peerTuning.roundsToEstablish) this.#verdict = 'agree';
        return verdict;
      case 'unknown':
        if (this.#otherInARow >= peerTuning.roundsToForget) this.#verdict = 'unknown';
        return verdict;
    }
  }

  /** Compares each pair of clocks once. */
  #findConflicts(self: NodeView, answered: readonly NodeView[], at: MonoNs): readonly Conflict[] {
    const clocks = [self, ...answered];
    const found: Conflict[] = [];
    for (const [place, a] of clocks.entries()) {
      for (const b of clocks.slice(place + 1)) {
        const conflict = this.#findConflict(a, b, at, a === self);
        if (conflict !== null) found.push(conflict);
      }
    }
    return found;
  }

  /** @param isOwn whether `a` is this node. Its claim counts even before it serves time, so that a wrong one is never served */
  #findConflict(a: NodeView, b: NodeView, at: MonoNs, isOwn: boolean): Conflict | null {
    const moved = this.#track(a.name, b.name).update(a, b, at);
    const excluded = claimsExclude(a, b);
    const promises = b.serving && (isOwn || a.serving) && excluded;
    if (moved !== null) {
      const least = moved.lo > 0n ? moved.lo : moved.hi;
      const detail = `the oscillator of ${b.name} moved by ${least.toString()} ns against that of ${a.name}`;
      return { a, b, oscillators: true, promises, detail };
    }
    if (!excluded || a.claim === null || b.claim === null) return null;
    const say = ({ name, claim }: NodeView): string =>
      `${name} says [${(claim?.lo ?? 0n).toString()}, ${(claim?.hi ?? 0n).toString()}] ns`;
    const detail = `${b.name} is ${describeGap(b.claim, a.claim)} ${a.name} (TAI − own oscillator: ${say(a)}, ${say(b)})`;
    return { a, b, oscillators: false, promises, detail };
  }

  #track(a: string, b: string): OscillatorTrack {
    const key = `${a}/${b}`;
    const known = this.#tracks.get(key) ?? new OscillatorTrack();
    this.#tracks.set(key, known);
    return known;
  }

  #noteMissedRound(peer: Peer, round: Round, now: MonoNs): readonly PeerNote[] {
    peer.missed++;
    peer.missedInARow++;
    peer.unansweredSince ??= round.begun;
    // Only at the moment when the answers stop: where UDP is blocked, missing answers say nothing about the peer.
    const hasJustStopped = peer.heardMono !== null && peer.missedInARow === peerTuning.waitedRounds;
    const stillAsks = peer.askedMono !== null && peer.askedMono >= round.begun;
    if (hasJustStopped && !stillAsks) this.#setQuiet(peer, true);
    const hasHadItsTime = peer.heardMono !== null || now - peer.watchedSince >= peerTuning.firstAnswerNs;
    const becomesSilent = !peer.silent && isMissing(peer, now) && hasHadItsTime;
    if (!becomesSilent) return [];
    peer.silent = true;
    peer.verdict = 'unknown';
    const since = peer.heardMono ?? peer.watchedSince;
    const detail = `no answer from the clock of ${peer.name} for ${(now - since).toString()} ns`;
    return [{ code: 'peerSilent', peer: peer.name, detail }];
  }
}

/** Updates what the status says about a peer that has answered. @param view the peer's clock */
function noteAnswer(
  peer: Peer,
  self: NodeView,
  view: NodeView,
  objections: readonly Conflict[],
): readonly PeerNote[] {
  const notes: PeerNote[] = [];
  const note = (code: PeerNoteCode, detail: string): void =>
    void notes.push({ code, peer: peer.name, detail });
  if (peer.silent) {
    peer.silent = false;
    note('peerBack', `the clock of ${peer.name} answers again`);
  }
  peer.difference =
    self.claim === null || view.claim === null
      ? null
      : { lo: view.claim.lo - self.claim.hi, hi: view.claim.hi - self.claim.lo };
  const objection = objections.find(({ b }) => b === view);
  const hasDisagreed = peer.verdict === 'disagree';
  if (objection !== undefined) {
    peer.verdict = 'disagree';
    if (!hasDisagreed) note('peerDisagrees', objection.detail);
  } else if (areComparable(self, view)) {
    peer.verdict = 'agree';
    if (hasDisagreed) note('peerAgrees', `the clock of ${peer.name} agrees with this one again`);
  } else {
    peer.verdict = 'unknown';
  }
  return notes;
}

const isMissing = ({ unansweredSince }: Peer, now: MonoNs): boolean =>
  unansweredSince !== null && now - unansweredSince >= peerTuning.silentNs;

const newPeer = ({ name, votes }: MonitoredPeer, now: MonoNs): Peer => ({
  name,
  votes,
  watchedSince: now,
  verdict: 'unknown',
  heardMono: null,
  unansweredSince: null,
  askedMono: null,
  missedInARow: 0,
  silent: false,
  isQuiet: false,
  answered: 0,
  missed: 0,
  delay: null,
  difference: null,
  said: null,
  atOdds: null,
});
