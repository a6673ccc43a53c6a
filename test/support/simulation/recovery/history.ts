/**
 * Simulates one lifetime (a `History`) of a cluster, from its genesis or from a restore until every site is lost. Each lifetime has its own
 * machines and network, and the Raft invariants are checked for each lifetime separately.
 */
import { decodeSnapshotMessage } from '#node/core/catch-up/snapshot-messages.js';
import { bootstrapStateMachine } from '#state-machine/state-machine.js';
import { initialMembership } from '#node/core/membership/initial.js';
import { recoveryEntries } from '#node/core/membership/recovery-entries.js';
import { toApplicableEntry } from '#raft/configuration.js';
import { decodeMembership, incarnationOf } from '#raft/membership.js';
import { logIndex, nodeId, term, type Entry, type HardState } from '#raft/types.js';
import { durNs, NS_PER_MS, taiNs } from '#base/time/types.js';
import { ed25519Spki, nodesOf } from '#evidence/log/checkpoint-policy.js';
import type { Genesis } from '#evidence/genesis.js';
import {
  encodeRecovery,
  encodeRecoveryOrder,
  RECOVERY_VALID_FOR,
  recoveryToBeSigned,
} from '#evidence/members/recovery.js';
import { Host, type Reference } from '../environment/clock.js';
import type { WorldDescription } from '../description.js';
import { Faults } from '../faults.js';
import { memberNamed, signedBy } from '../genesis.js';
import { Invariants } from '../checks/invariants.js';
import { SimulatedNetwork } from '../environment/network.js';
import type { Prng } from '../prng.js';
import { Quorums } from '../checks/quorums.js';
import { newLife, type Scheduler } from '../scheduler.js';
import { simulatedSign, simulatedStatements, simulatedVerifier } from '../environment/signatures.js';
import { SimulatedNode } from '../simulated-node.js';
import { MS } from '../units.js';
import { Violation } from '../violation.js';

/** What all histories of a world share. */
export interface Surroundings {
  readonly description: WorldDescription;
  readonly scheduler: Scheduler;
  readonly prng: Prng;
  readonly reference: Reference;
  readonly genesis: Genesis;
  readonly trace: (who: string, what: string) => void;
}

/** The committed log of one node. */
export interface Backup {
  readonly node: string;
  readonly entries: readonly Entry[];
}

/** The log of the survivor after `taad restore` and `taad recover`. */
interface Recovered {
  readonly entries: readonly Entry[];
  readonly hardState: HardState;
  /** Of the state machine. */
  readonly version: number;
}

const milliseconds = (count: bigint) => durNs(count * NS_PER_MS);
const TIMING = {
  heartbeat: milliseconds(100n),
  electionMin: milliseconds(300n),
  electionMax: milliseconds(600n),
};
/** So few that a new member begins with a snapshot, and has to fetch the old records. */
const TRAILING_ENTRIES = 20;

const asksForRecords = (bytes: Uint8Array): boolean =>
  ['askBundles', 'askCompressedBundle'].includes(decodeSnapshotMessage(bytes)?.kind ?? '');

export class History {
  readonly nodes: SimulatedNode[] = [];
  readonly invariants: Invariants;
  readonly faults: Faults;
  /** No request for old records leaves a node meanwhile. That stands for the day which the answers take in an old cluster. */
  withholdsRecords = false;
  readonly #around: Surroundings;
  readonly #quorums: Quorums;
  readonly #network: SimulatedNetwork;

  private constructor(around: Surroundings, first: readonly string[], recovered: Recovered | null) {
    const { scheduler, prng, reference, genesis, description, trace } = around;
    this.#around = around;
    const restored = recovered?.entries ?? [];
    const alone = restored.at(-1);
    const quorums = new Quorums(
      this.nodes,
      alone ? decodeMembership(alone.payload) : initialMembership(genesis),
      true,
    );
    this.#quorums = quorums;
    this.invariants = new Invariants({
      // The recovery makes everything in the restored log committed.
      isQuorum: (holds) => holds(restored) || quorums.isQuorum(holds),
      committed: (entry) => {
        if (entry.index > restored.length) quorums.committed(entry);
      },
    });
    this.#network = new SimulatedNetwork(scheduler, prng.fork(), first);
    this.faults = new Faults({
      scheduler,
      reference,
      trace,
      network: this.#network,
      nodes: this.nodes,
      seed: description.seed,
      leader: () => this.leader,
      leaderChanges: () => this.invariants.leaderChanges,
      bears: () => false,
      lost: () => undefined,
    });
    for (const id of first) this.#addNode(id, recovered !== null && description.trims);
  }

  static born(around: Surroundings): History {
    const history = new History(
      around,
      around.genesis.members.map(({ id }) => id),
      null,
    );
    for (const node of history.nodes) node.boot();
    return history;
  }

  /** The node of the backup goes on alone. @param newcomer waits to be ordered in */
  static restored(
    around: Surroundings,
    backup: Backup,
    newcomer: string,
  ): { readonly history: History; readonly version: number } {
    const recovered = recover(around, backup);
    const history = new History(around, [backup.node], recovered);
    history.spare(newcomer);
    const survivor = history.nodes[0] as SimulatedNode;
    const { hardState, entries, version } = recovered;
    survivor.disk.log(newLife()).persist({ hardState, entries }, () => survivor.boot());
    return { history, version };
  }

  get leader(): SimulatedNode | undefined {
    const leaders = this.nodes.filter(({ isServing, role }) => isServing && role === 'leader');
    return leaders.sort((a, b) => b.term - a.term)[0];
  }

  /** Of a node whose log is whole. */
  backUp(): Backup | null {
    const whole = this.nodes.filter(
      ({ raft, disk }) => raft !== null && disk.durableEntries[0] !== undefined,
    );
    if (whole.length === 0) return null;
    const { id, raft, disk } = this.#around.prng.pick(whole);
    return { node: id, entries: disk.durableEntries.slice(0, raft?.status().appliedIndex) };
  }

  /** A further node, which waits to be ordered in. */
  spare(id: string): SimulatedNode {
    return Object.assign(this.#addNode(id, this.#around.description.trims), { isCalled: false });
  }

  destroy(): void {
    for (const node of this.nodes) {
      node.isGone = true;
      node.kill('is lost for good');
    }
  }

  #addNode(id: string, trims: boolean): SimulatedNode {
    const { scheduler, prng, reference, genesis, description, trace } = this.#around;
    const { logKey, issuingKey } = memberNamed(id);
    const host = new Host(scheduler, prng.fork(), reference, {
      ratePpb: description.ratePpb,
      coldNs: BigInt(description.clockColdMs * MS),
    });
    const node = new SimulatedNode(nodeId(id), host, prng.fork(), {
      scheduler,
      genesis,
      trace,
      issuingKey,
      network: this.#network,
      invariants: this.invariants,
      timing: TIMING,
      logKey: ed25519Spki(logKey),
      mutation: {},
      ended: (ended) => this.faults.died(ended),
      crashed: (crashed) => this.faults.crashed(crashed),
      leads: () => undefined,
      isInLedgers: (index) => this.#quorums.wasMajority(({ disk }) => disk.ledgerReached >= index),
      trailingEntries: trims ? TRAILING_ENTRIES : null,
      datagrams: null,
      wrap: ({ transport, ...environment }) => ({
        ...environment,
        transport: {
          ...transport,
          send: (to, lane, kind, bytes) =>
            !(this.withholdsRecords && kind === 'snapshot' && asksForRecords(bytes)) &&
            transport.send(to, lane, kind, bytes),
        },
      }),
    });
    this.nodes.push(node);
    return node;
  }
}

/** What the administrator, the holders of the log keys and `taad recover` do. */
function recover({ genesis, prng, reference }: Surroundings, { node, entries }: Backup): Recovered {
  const { authority: stateMachine, leaves } = bootstrapStateMachine(genesis, {
    verifier: simulatedVerifier,
    statements: simulatedStatements,
  });
  let size = leaves.length;
  for (const entry of entries) {
    const given = toApplicableEntry(entry);
    if (given !== null) size += stateMachine.apply(given, size).leaves.length;
  }
  const { index: lastIndex, term: lastTerm, time: lastTime } = entries.at(-1) as Entry;
  const now = reference.now();
  const incarnation = SimulatedNode.incarnationOf(node);
  const statement = encodeRecoveryOrder(
    { cluster: genesis.clusterId, nonce: prng.bytes(16), expires: taiNs(now + RECOVERY_VALID_FOR) },
    { command: 'recoverCluster', node, incarnation, lastIndex, lastTerm, reason: 'every site is lost' },
  );
  const signatures = nodesOf(stateMachine.checkpointPolicy(size)).map(({ name, spki }) => ({
    node: name,
    signature: simulatedSign(spki, recoveryToBeSigned(statement)),
  }));
  const hardState = { term: term(lastTerm), vote: null, commit: logIndex(lastIndex) };
  const made = recoveryEntries(
    { stateMachine, size, lastIndex, lastTerm, lastTime, hardState },
    encodeRecovery({ order: signedBy('administrator', statement), signatures }),
    { node, incarnation: incarnationOf(incarnation) },
    genesis,
    { nonce: prng.bytes(16), now, verifier: simulatedVerifier },
  );
  if (!made.ok) throw new Violation('BackupRecovers', `${made.reason}: ${made.detail}`);
  return {
    entries: [...entries, ...made.entries],
    hardState: made.hardState,
    version: stateMachine.stateMachineVersion(),
  };
}
