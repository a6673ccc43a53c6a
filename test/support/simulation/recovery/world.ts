/**
 * A simulation in which every site is lost and the cluster is restored from an old backup, once or twice. Stop orders, the rejection of an
 * order, audits and notices happen after the backup, so their records are lost. Then people bring the service back, while processes crash
 * and the network fails. In some runs they also add and replace members before the old records have reached any new member.
 */
import type { StateMachine } from '#state-machine/api.js';
import type { Order } from '#state-machine/orders/index.js';
import { activeStaff } from '#state-machine/orders/release-held.js';
import { HOLD_REASON, isOrderedStop } from '#state-machine/recovery/hold.js';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { equalBytes } from '#base/bytes.js';
import { encode } from '#base/cbor.js';
import { sha256 } from '#base/crypto.js';
import type { CommandResult } from '#node/core/proposing/proposals.js';
import type { SessionResponse } from '#platform/wire/messages.js';
import { Reference } from '../environment/clock.js';
import type { FaultKind, WorldDescription } from '../description.js';
import { EvidenceCheck } from '../checks/evidence.js';
import { CLUSTER, clientKey, makeGenesis, memberNamed, orderCommand, registrationOf } from '../genesis.js';
import { Prng } from '../prng.js';
import { Scheduler } from '../scheduler.js';
import { simulatedSign } from '../environment/signatures.js';
import type { SimulatedNode } from '../simulated-node.js';
import { SimulatedTsa } from '../tsa.js';
import { MS, S } from '../units.js';
import { demand, Violation } from '../violation.js';
import type { WorldResult, WorldSetup } from '../world.js';
import { History, type Backup, type Surroundings } from './history.js';
import { TsaRules } from './rules.js';
import type { SignedCommandSubmission, SessionPeer } from '#platform/wire/node-types.js';

/** The faults that two members get over by themselves. */
const PASSING_FAULTS: readonly FaultKind[] = [
  'crash',
  'crashAt',
  'powerCut',
  'pause',
  'isolation',
  'lossBurst',
  'duplicateBurst',
  'tornWrite',
  'diskStall',
];
/** For anything that people wait for. No fault of a world lasts that long. */
const TIMEOUT = 20 * S;
const GLANCE = 20 * MS;
const LIMIT = 500_000_000n;

interface Tsa {
  readonly device: string;
  readonly program: SimulatedTsa;
  readonly rules: TsaRules;
}

interface KeptBackup extends Backup {
  /** The hash of an order that waited when the backup was made, and was rejected afterwards. */
  readonly rejected: Uint8Array | null;
}

export class RecoveryWorld {
  readonly #around: Surroundings;
  readonly #scheduler = new Scheduler();
  readonly #prng: Prng;
  readonly #evidence: EvidenceCheck;
  readonly #tsas: readonly Tsa[];
  readonly #histories: History[] = [];
  readonly #backups: KeptBackup[] = [];
  readonly #events: Record<string, number> = {};

  constructor(description: WorldDescription, { trace }: WorldSetup) {
    const scheduler = this.#scheduler;
    this.#prng = new Prng(description.seed ^ 0x4ec0);
    const genesis = makeGenesis(3, 'reference', description.born, description.approvals);
    this.#around = {
      description,
      scheduler,
      genesis,
      prng: this.#prng,
      reference: new Reference(scheduler),
      trace: (who, what) => trace?.(scheduler.now, who, what),
    };
    this.#evidence = new EvidenceCheck(genesis);
    this.#tsas = [this.#makeTsa('first'), this.#makeTsa('second')];
  }

  run(): WorldResult {
    let violation: Violation | null = null;
    try {
      this.#live();
    } catch (error) {
      if (!(error instanceof Error)) throw error;
      violation =
        error instanceof Violation ? error : new Violation('Assertion', error.stack ?? error.message);
      this.#around.trace('world', violation.message);
    }
    const total = (of: (history: History) => number): number =>
      this.#histories.reduce((sum, one) => sum + of(one), 0);
    const snapshots = total(({ nodes }) => nodes.reduce((sum, { installs }) => sum + installs, 0));
    const faults: Record<string, number> = { restore: this.#histories.length - 1 };
    for (const history of this.#histories)
      for (const [kind, count] of Object.entries(history.faults.counts()))
        faults[kind] = (faults[kind] ?? 0) + count;
    return {
      description: this.#around.description,
      violation,
      digest: this.#history.invariants.digest(),
      commits: total(({ invariants }) => invariants.commits),
      leaderTerms: total(({ invariants }) => invariants.leaderTerms),
      leaderChanges: total(({ invariants }) => invariants.leaderChanges),
      leads: this.#history.leader !== undefined,
      certificates: this.#tsas.reduce((sum, { program }) => sum + program.certificates, 0),
      checks:
        total(({ invariants }) => invariants.checks) +
        this.#tsas.reduce((sum, { rules }) => sum + rules.checks, 0),
      simulatedSeconds: this.#scheduler.now / S,
      faults,
      events: snapshots === 0 ? this.#events : { ...this.#events, snapshot: snapshots },
    };
  }

  #live(): void {
    this.#histories.push(History.born(this.#around));
    for (const { rules, program } of this.#tsas) {
      // Of different subscribers: a notice that one device has acknowledged does not come to the others of its subscriber.
      this.#submit(registrationOf(rules.name, rules.name).command);
      program.start();
    }
    this.#awaitCertificates();
    for (let restore = 0; restore < (this.#around.description.restores ?? 0); restore++) {
      this.#maybeRaise();
      // The second time, the first backup may be restored again.
      if (restore === 0 || this.#prng.chance(0.4)) this.#backUp();
      else this.#count('sameBackupAgain');
      this.#loseEverySite();
      const { restores, fetchesLate = false } = this.#around.description;
      this.#restore(`n${4 + restore}`, fetchesLate && restore + 1 === restores);
    }
    this.#demandEquality();
  }

  // --- before the loss

  #backUp(): void {
    if (this.#prng.chance(0.3)) this.#stop(this.#prng.pick(this.#tsas));
    const waiting = this.#around.description.approvals
      ? this.#sign({
          command: 'releaseClock',
          clock: this.#someMember(),
          what: 'latch',
          reason: 'rejected later',
        })
      : null;
    if (waiting !== null) this.#submit(waiting);
    const applied = this.#history.invariants.commits;
    this.#await('BackupIsMade', () =>
      this.#history.nodes.every(({ raft }) => (raft?.status().appliedIndex ?? 0) >= applied),
    );
    const backup = this.#history.backUp();
    const rejected = waiting === null ? null : sha256(waiting.statement);
    if (backup !== null) this.#backups.push({ ...backup, rejected });
    if (rejected !== null)
      this.#submit(this.#sign({ command: 'rejectOrder', waiting: rejected, reason: 'no' }, 'deputy'));
  }

  #loseEverySite(): void {
    this.#runFor(this.#prng.between(100, 700) * MS);
    // The release of a stop that the backup has is lost, too.
    for (const tsa of this.#tsas) {
      if (!this.#prng.chance(0.6)) continue;
      this.#releaseStopInForce(tsa);
      this.#stop(tsa);
    }
    this.#runFor(this.#prng.between(0, 100) * MS);
    this.#history.destroy();
    this.#runFor(this.#prng.between(200, 3000) * MS);
  }

  // --- after it

  #restore(newcomer: string, fetchesLate: boolean): void {
    const backup = this.#backups.at(-1) as KeptBackup;
    const { history, version } = History.restored(this.#around, backup, newcomer);
    this.#histories.push(history);
    history.withholdsRecords = fetchesLate;
    this.#count(`recoveryUnder${version}`);
    for (const { rules } of this.#tsas) rules.recovered(version);
    this.#await(
      'LeaderAfterRecovery',
      () => history.leader !== undefined && history.invariants.commits > backup.entries.length + 2,
    );
    this.#demandNotReady();
    if (version >= 7) this.#demandIncident(backup);
    this.#planFaults();
    const [first, second] = this.#prng.chance(0.5) ? this.#tsas : this.#tsas.toReversed();
    const isEarly = this.#prng.chance(0.3);
    if (isEarly) this.#releaseHold(first as Tsa);
    this.#addMember(newcomer);
    this.#maybeRaise();
    if (backup.rejected !== null) this.#demandEnded(backup.rejected);
    for (const tsa of isEarly ? [second] : [first, second]) {
      this.#runFor(this.#prng.between(50, 300) * MS);
      this.#releaseHold(tsa as Tsa);
    }
    this.#runFor(300 * MS);
    history.faults.heal();
    for (const tsa of this.#tsas) this.#releaseStop(tsa);
    this.#awaitCertificates();
    if (fetchesLate) this.#changeMembersWithoutHistory();
    this.#await('SubscribersAreTold', () => this.#tsas.every(({ rules }) => rules.wasToldOfLoss));
  }

  #planFaults(): void {
    this.#history.faults.plan(
      this.#around.description.faults
        .filter(({ kind }) => PASSING_FAULTS.includes(kind))
        .map((fault) => ({ ...fault, at: Math.floor(fault.at / 3), ms: Math.floor(fault.ms / 3) })),
    );
  }

  /** The survivor has the only complete ledger. A third member joins, one of the new members is replaced, and then the survivor. */
  #changeMembersWithoutHistory(): void {
    const history = this.#history;
    const [survivor, second] = history.nodes as [SimulatedNode, SimulatedNode];
    this.#await('EqualAtTheEnd', () => second.raft !== null);
    if (second.core?.catchUp.ledgerComplete === false) this.#count('certifiedWithoutHistory');
    this.#planFaults();
    const third = this.#orderIn('n6', null);
    this.#awaitMember(third, 'VotesWithoutHistory');
    const lost = this.#prng.pick([second, third]);
    lost.isGone = true;
    lost.kill('is lost for good');
    this.#awaitMember(this.#orderIn('n7', lost), 'VotesWithoutHistory');
    history.faults.heal();
    this.#awaitCertificates();
    if (this.#prng.chance(0.5)) this.#replaceSilentSurvivor(survivor);
    history.withholdsRecords = false;
    this.#demandEveryRecord();
  }

  #replaceSilentSurvivor(survivor: SimulatedNode): void {
    const heir = this.#orderIn('n8', survivor);
    this.#await('OrdersComeIntoForce', () => (heir.raft?.status().appliedIndex ?? 0) > 0);
    survivor.kill('is down for a long time');
    this.#runFor(8 * S);
    survivor.boot();
    this.#runFor(S);
    this.#history.withholdsRecords = false;
    this.#awaitMember(heir, 'NoRecordIsLost');
    survivor.isGone = true;
    survivor.kill('is switched off');
    this.#count('survivorReplaced');
  }

  #orderIn(id: string, replaced: SimulatedNode | null): SimulatedNode {
    const node = this.#history.spare(id);
    const member = memberNamed(id);
    this.#give(
      replaced === null
        ? { command: 'addNode', member }
        : { command: 'replaceNode', node: replaced.id, member, reason: 'its site is lost' },
    );
    node.call(true);
    node.boot();
    return node;
  }

  #awaitMember({ id }: SimulatedNode, invariant: string): void {
    this.#await(invariant, () => {
      const view = this.#history.leader?.core?.stateMachine.membership();
      return view?.attested === true && view.current.members.some((member) => member.id === id);
    });
  }

  /** NoRecordIsLost: each remaining member reads every published record from its own disk, and its tree proves each. */
  #demandEveryRecord(): void {
    const published = Math.max(
      ...this.#history.nodes.map(({ core }) => core?.publication.publishedSize ?? 0),
    );
    for (const node of this.#history.nodes.filter(({ isGone }) => !isGone)) {
      let hasAll = false;
      this.#await('NoRecordIsLost', () => {
        node.core?.ledger.leaves(0, published, (error) => (hasAll ||= error === null));
        return hasAll;
      });
    }
  }

  #demandNotReady(): void {
    const impairments = this.#history.leader?.core?.impairments() ?? [];
    demand(
      impairments.includes('SECOND_MEMBER_NEEDED'),
      'AloneIsNotReady',
      () => `the survivor says [${impairments.join()}]`,
    );
  }

  /** IncidentOpens: for everybody, and with a period that covers all that was lost. */
  #demandIncident({ entries }: Backup): void {
    const stateMachine = this.#stateMachine();
    const { incident = null, lostFrom = null, at = 0n } = stateMachine.recoveries().at(-1) ?? {};
    const entry = incident === null ? undefined : stateMachine.register().entries.get(incident);
    const lostUntil = this.#histories.at(-2)?.invariants.lastTime ?? 0n;
    const covers = lostFrom === entries.at(-1)?.time && at >= lostUntil;
    demand(
      entry?.closed === null && entry.subscribers.join() === 'all' && covers,
      'IncidentOpens',
      () => `incident ${String(incident)}, from ${String(lostFrom)} until ${at}`,
    );
  }

  #demandEnded(waiting: Uint8Array): void {
    const result = this.#submit(this.#sign({ command: 'approveOrder', waiting }, 'deputy'));
    demand(
      result.status === 'refused' && result.reason === 'ORDER_NOT_WAITING',
      'WaitingOrdersEnd',
      () => `an order that was rejected in the lost records is ${result.status}`,
    );
    this.#count('endedOrder');
  }

  #addMember(id: string): void {
    const { nodes } = this.#history;
    if (this.#around.description.trims) this.#outgrowLog();
    this.#await(
      'OrdersComeIntoForce',
      () => this.#history.leader?.core?.stateMachine.membership().attested === true,
    );
    this.#give({ command: 'addNode', member: memberNamed(id) });
    nodes.at(-1)?.call(true);
    nodes.at(-1)?.boot();
    this.#await('OrdersComeIntoForce', () => {
      const view = this.#history.leader?.core?.stateMachine.membership();
      return view?.current.members.length === 2 && view.attested;
    });
  }

  /** The survivor trims its log. A new member then begins with a snapshot, and has to fetch old records before it knows who is held. */
  #outgrowLog(): void {
    const records = Array.from({ length: 10 }, () => new Uint8Array(30));
    const lacksGap = (): boolean => {
      const { ledger, raft } = this.#history.leader?.core ?? {};
      return (ledger?.size ?? 0) < 600 || (raft?.status().firstIndex ?? 0) < 60;
    };
    for (
      let round = 0;
      round < 40 || (this.#history.withholdsRecords && lacksGap() && round < 400);
      round++
    ) {
      this.#history.leader?.core?.nodeCommands.labAppend(records, () => undefined);
      this.#runFor(25 * MS);
    }
  }

  /** As `taactl recovery release` does it. */
  #releaseHold({ device, rules }: Tsa): void {
    const stateMachine = this.#stateMachine();
    const recovery = stateMachine.recoveries().at(-1);
    const reason = 'staff and keys are confirmed';
    if (recovery?.isEnforcedByApply === true) {
      const staff = activeStaff(stateMachine.people());
      this.#give({ command: 'releaseHeld', recoveredAt: recovery.at, devices: [device], staff, reason }, () =>
        rules.signedHoldRelease(),
      );
    } else if (stateMachine.device(device)?.stop === null) {
      this.#give({ command: 'stopClient', device, reason: HOLD_REASON });
      this.#give({ command: 'releaseClient', device, reason }, () => rules.signedHoldRelease());
    }
  }

  /** A stop that survived is released. One that was lost has to be entered again first. */
  #releaseStop(tsa: Tsa): void {
    const { device, rules } = tsa;
    const obeyed = rules.stop?.reason;
    if (this.#releaseStopInForce(tsa) === obeyed || rules.stop === null) return;
    const isShown = ({ core, isServing }: SimulatedNode): boolean =>
      isServing && core?.reportedStop(device)?.lost?.reason === rules.stop?.reason;
    this.#await('LostStopIsShown', () => rules.stop === null || this.#history.nodes.some(isShown));
    this.#count('lostStopReported');
    const reason = this.#stop(tsa);
    this.#await('StopArrives', () => rules.stop?.reason === reason);
    this.#releaseStopInForce(tsa);
  }

  /** @returns the reason of the stop that stood */
  #releaseStopInForce({ device, rules }: Tsa): string | null {
    const stop = this.#stateMachine().device(device)?.stop ?? null;
    if (stop === null) return null;
    this.#give({ command: 'releaseClient', device, reason: 'resolved' }, () => {
      // Before version 7 this one signature ends the hold as well.
      rules.signedHoldRelease();
      rules.signedStopRelease(stop.reason);
    });
    return stop.reason;
  }

  #demandEquality(): void {
    for (const { program } of this.#tsas) program.stop();
    const { invariants } = this.#history;
    const nodes = this.#history.nodes.filter(({ isGone }) => !isGone);
    this.#await('EqualAtTheEnd', () =>
      nodes.every(({ raft }) => raft?.status().appliedIndex === invariants.commits),
    );
    const [first, ...others] = nodes.map(({ core }) => core?.stateMachine.snapshot() ?? new Uint8Array(0));
    demand(
      others.every((state) => equalBytes(state, first as Uint8Array)),
      'EqualAtTheEnd',
      () => 'the states differ',
    );
  }

  // --- people

  /** @returns its reason, or null if people have stopped the device already */
  #stop({ device, rules }: Tsa): string | null {
    const stop = this.#stateMachine().device(device)?.stop ?? null;
    if (stop !== null && isOrderedStop(stop)) return null;
    const reason = rules.nextStop();
    this.#give({ command: 'stopClient', device, reason });
    return reason;
  }

  #maybeRaise(): void {
    const version = this.#stateMachine().stateMachineVersion() + 1;
    if (version > SUPPORTED_VERSION || !this.#prng.chance(0.3)) return;
    this.#await('OrdersComeIntoForce', () =>
      this.#history.nodes.every(
        ({ id }) => this.#history.leader?.core?.stateMachine.programOf(id) !== undefined,
      ),
    );
    this.#give({ command: 'raiseVersion', version });
  }

  /** Has an order carried out, with the deputy's approval where it needs that. @param signed runs before the last signature is given */
  #give(order: Order, signed: () => void = () => undefined): void {
    let last = this.#sign(order);
    const needsTwo = this.#around.description.approvals && order.command !== 'stopClient';
    if (needsTwo) {
      this.#submit(last);
      last = this.#sign({ command: 'approveOrder', waiting: sha256(last.statement) }, 'deputy');
    }
    this.#around.trace('admin', `orders ${order.command}`);
    signed();
    const result = this.#submit(last);
    demand(
      result.status === 'accepted',
      'OrdersComeIntoForce',
      () => `${order.command}: ${JSON.stringify(result)}`,
    );
    this.#count(order.command);
  }

  #sign(order: Order, signer?: 'deputy'): SignedCommandSubmission {
    return orderCommand(order, this.#prng.bytes(16), signer);
  }

  /** Asks one member after the other, until one has an answer. */
  #submit(command: SignedCommandSubmission): CommandResult {
    const answers: CommandResult[] = [];
    let askAgainAt = 0;
    this.#await('OrdersComeIntoForce', () => {
      const members = this.#history.nodes.filter(
        ({ isServing, core }) => isServing && core?.members.unready().length === 0 && core.certified(),
      );
      if (answers.length === 0 && members.length > 0 && this.#scheduler.now >= askAgainAt) {
        askAgainAt = this.#scheduler.now + 500 * MS;
        const { core, life } = this.#prng.pick(members);
        core?.submitSigned(command, (result) => {
          if (life.alive && (result.status === 'accepted' || result.status === 'refused'))
            answers.push(result);
        });
      }
      return answers.length > 0;
    });
    return answers[0] as CommandResult;
  }

  #someMember(): string {
    return this.#prng.pick(this.#stateMachine().membership().current.members).id;
  }

  // --- TSAs

  #makeTsa(name: string): Tsa {
    const { device } = registrationOf(name);
    const rules = new TsaRules(name);
    const program = new SimulatedTsa(
      this.#scheduler,
      this.#prng.fork(),
      {
        nodes: 3,
        dial: (node, send, ended) => this.#dial(rules, node, send, ended),
        reference: () => this.#around.reference.now(),
        allowance: (node) => this.#reachable(node)?.clock?.allowance() ?? 0n,
      },
      {
        outcome: (outcome, said) => {
          this.#around.trace(name, `is told ${outcome.sequence} ${outcome.verdict} ${outcome.reason}`);
          this.#history.invariants.outcome(name, outcome, said, LIMIT);
          if (outcome.receipt.length > 0) this.#evidence.released(outcome, device);
        },
      },
      {
        name,
        cluster: CLUSTER,
        lies: 0,
        interval: 600 * MS,
        sign: (message) => simulatedSign(clientKey(name), message),
      },
      0n,
    );
    return { device, program, rules };
  }

  /** Adds what the SDK does about stops and notices to the sessions of a simulated TSA. */
  #dial(
    rules: TsaRules,
    index: number,
    send: (message: SessionResponse) => boolean,
    ended: () => void,
  ): SessionPeer | null {
    const node = this.#reachable(index);
    if (node?.core == null || !node.isServing) return null;
    const { life, core } = node;
    const spki = clientKey(rules.name);
    const later = (task: () => void): void => void this.#scheduler.inLife(life, 0, task);
    const acknowledge = (notice: number): void => {
      const statement = encode({ v: 1, cluster: CLUSTER, notice });
      later(() =>
        peer.receive({
          kind: 'noticeAcknowledgement',
          notice,
          statement,
          signature: simulatedSign(spki, statement),
        }),
      );
    };
    const peer: SessionPeer = core.openSession(
      { identity: `taa://${CLUSTER}/client/${rules.name}`, spki, address: 'simulated' },
      (message) => {
        if (!life.alive) return false;
        rules.told(message);
        if (message.kind === 'notice') acknowledge(message.notice);
        return send(message);
      },
      () => {
        if (life.alive) ended();
      },
    );
    life.atDeath.push(() => this.#scheduler.after(10 * MS, ended));
    return {
      receive: (message) =>
        later(() =>
          peer.receive(
            message.kind === 'hello'
              ? { ...message, notices: true, stopReport: { stop: rules.stop } }
              : message,
          ),
        ),
      closed: () => later(() => peer.closed()),
    };
  }

  /** A TSA follows the members. */
  #reachable(index: number): SimulatedNode | undefined {
    const { nodes } = this.#history;
    return nodes[index]?.isGone === true ? (nodes[3] ?? nodes[index]) : nodes[index];
  }

  #awaitCertificates(): void {
    const before = this.#tsas.map(({ program }) => program.certificates);
    this.#await('ServiceAfterRelease', () =>
      this.#tsas.every(
        ({ program, rules }, i) => program.certificates > (before[i] ?? 0) && rules.stop === null,
      ),
    );
  }

  // --- time

  get #history(): History {
    return this.#histories.at(-1) as History;
  }

  /** The state of a leader that has applied all that was committed. */
  #stateMachine(): StateMachine {
    const current = (): StateMachine | undefined => {
      const { leader, invariants } = this.#history;
      return leader?.raft?.status().appliedIndex === invariants.commits
        ? leader.core?.stateMachine
        : undefined;
    };
    this.#await('LeaderAfterHealing', () => current() !== undefined);
    return current() as StateMachine;
  }

  /** @param invariant that is violated if the condition does not come true in time */
  #await(invariant: string, condition: () => boolean): void {
    const until = this.#scheduler.now + TIMEOUT;
    while (!condition()) {
      demand(this.#scheduler.now < until, invariant, () => `not within ${TIMEOUT / S} s`);
      this.#runFor(GLANCE);
    }
  }

  #runFor(duration: number): void {
    const until = this.#scheduler.now + duration;
    // Time passes even if nothing happens.
    this.#scheduler.after(duration, () => undefined);
    while (this.#scheduler.step(until));
  }

  #count(event: string): void {
    this.#events[event] = (this.#events[event] ?? 0) + 1;
  }
}
