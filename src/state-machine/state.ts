/**
 * Defines the replicated state, and the limits that keep it from growing without bound. The state is what
 * every node must remember to apply the next command: for example the policy, the members, the people, and
 * the *devices*, which are the TSAs and clocks that are registered for audits. The full history is in the
 * audit log, and not here.
 *
 * Only `apply` (./state-machine.ts) changes the state. It replaces a value, such as a `Device`, instead of
 * modifying it, so a value that a caller has obtained stays as it was.
 *
 * Invariant: no result depends on the iteration order of a map. Where `apply` visits several entries, it
 * sorts them first.
 */

import { durNs, type TaiNs } from '#base/time/types.js';
import { concat, equalBytes, hexOf } from '#base/bytes.js';
import type { Closing } from '#evidence/doubts/closing.js';
import type { SignedOrder } from '#evidence/orders.js';
import type { Certifying } from '#evidence/token-lists.js';
import type { Backups } from './members/backups.js';
import type { CoverageState } from './subscribers/coverage.js';
import type { DoubtState } from './doubts.js';
import type { MembersState } from './members/members.js';
import type { ApprovedLeap, Audit, AuditPolicy, ClockRelease, ClusterPolicy, Device } from './model.js';
import type { Outbox } from './subscribers/outbox.js';
import type { ClockOnRecord } from './members/outages.js';
import type { PeopleState } from './members/people.js';
import type { Recovery } from './recovery/history.js';
import type { CommandOutcome } from './refusals.js';
import type { CertificatesState } from './expiry/state.js';
import type { RegisterState } from './entries/register-state.js';
import type { ReportsState } from './subscribers/reports.js';
import type { DistrustedRoot } from './members/distrusted-roots.js';
import type { PersonTlsKey } from './members/tls-keys.js';
import type { RetiredKeys } from './members/retired-keys.js';
import { SIGNATURE_VALID_ENTRIES } from './commands/node-signature.js';
import type { Interruption } from './subscribers/interruption-state.js';
import { type MinuteSizes } from './token-audits/policy.js';
import type { AnchorService } from './anchors.js';
import type { AuditSummary } from './audits/summary.js';
import type { UnitKeys } from './unit-keys.js';
import { tokenPolicyOf } from './policy.js';

/** The state machine versions that this program can apply. src/evidence/features.ts says what each brings. */
export const OLDEST_VERSION = 5;
export const SUPPORTED_VERSION = 11;

/** Sessions that are remembered per device. A further session replaces the oldest one. */
export const MAX_SESSIONS = 8;
/**
 * Finished audits that the state keeps per device, as many as the device can have sessions. The log has all
 * audits. The number is small because these audits make up most of the state, and a node does nothing else
 * while it encodes the state.
 */
export const REMEMBERED_AUDITS = MAX_SESSIONS;
/** Audits of one device that may be under way at once. */
export const MAX_PENDING = 64;
/** Registered devices. The limit keeps an operator's key from filling the memory and the disks of all nodes. */
export const MAX_DEVICES = 4_096;
/** Keys per device. Suspended keys count, because they are kept so that they can never be registered as new. */
export const MAX_CREDENTIALS = 256;
/** Signed orders of one person that are remembered until they expire, so that none can be used twice. */
export const MAX_STATEMENTS = 4_096;
/** Commands that are remembered, so that one proposed twice takes effect once. */
export const MAX_COMMANDS = SIGNATURE_VALID_ENTRIES;
/**
 * Nonces of restrictions and faults that are remembered per node. Such a command may be proposed again long
 * afterwards, and its nonce then shows that it is on record already.
 */
export const MAX_DELAYED = 512;
/**
 * Refused calls are counted per minute, separately for each pair of caller and reason. This is the most pairs
 * in one minute.
 */
export const MAX_DENIALS = 512;
/** The most orders that may wait for approval: in total, and per person. */
export const MAX_WAITING = 64;
export const MAX_WAITING_EACH = 16;
/** Operators' leap-second entries: one for each month from 1970 to 2099. */
export const MAX_LEAP_ENTRIES = 1_560;

export interface SessionState {
  readonly id: Uint8Array;
  /** The node at which the session was last opened. */
  readonly node: string;
  /** The highest request number, which only grows; −1 before the first request. */
  readonly lastRequest: number;
}

export interface DeviceState {
  device: Device;
  /** Oldest first. */
  sessions: readonly SessionState[];
  /** Finished audits, in order of their sequence. */
  recent: readonly AuditSummary[];
}

/** What a node has reported about its running program. */
export interface NodeState {
  readonly run: Uint8Array;
  readonly version: string;
  /** The highest state machine version that the program can apply. */
  readonly supports: number;
}

/**
 * A signed order that has been used. A second submission gets the same outcome, and has no further effect.
 */
export interface StatementMemory {
  /** SHA-256 of the signed statement. */
  readonly digest: Uint8Array;
  readonly expires: TaiNs;
  readonly outcome: CommandOutcome;
  readonly signer: string;
  /** For a stop order, from version 6 on: the earliest recorded time of its execution. */
  readonly since?: TaiNs | undefined;
}

export interface Denials {
  readonly identity: string;
  readonly reason: string;
  /** Denials since the one that was recorded. */
  readonly suppressed: number;
}

/** An order that waits for more signatures. */
export interface WaitingOrder {
  readonly signed: SignedOrder;
  /**
   * The data that the order names by its hash and that is stored beside the log (a *detached body*), with its
   * salt. Both are empty if the order names none.
   */
  readonly body: Uint8Array;
  readonly bodySalt: Uint8Array;
  /** The record of its proposal. */
  readonly leaf: number;
  /** The cluster time at which the order expires. */
  readonly until: TaiNs;
  /** The names of the approvers, in the order of their approvals. */
  readonly approvedBy: readonly string[];
}

/**
 * An operator has lifted a block of a node's clock, such as a quarantine. `leaf` is the record of that order.
 */
export interface ClockReleased {
  readonly what: ClockRelease;
  readonly leaf: number;
}

export interface State {
  version: number;
  policy: ClusterPolicy;
  leap: ApprovedLeap;
  readonly members: MembersState;
  people: PeopleState;
  readonly devices: Map<string, DeviceState>;
  /** Identity → device id. */
  readonly identities: Map<string, string>;
  readonly nodes: Map<string, NodeState>;
  /** What the log has shown of each node's clock, by node. */
  readonly clocks: Map<string, ClockOnRecord>;
  /** Audits without an outcome, by `auditKey`. Oldest first. */
  readonly pending: Map<string, Audit>;
  /** Earliest deadline of a pending audit. */
  nextDeadline: TaiNs | null;
  /** Minute of cluster time for which `denials` counts. */
  minute: bigint;
  /**
   * The sizes of the log when the previous and the present minute began. Audits by token use them to tell
   * whether a checkpoint is recent. Kept from version 7 on.
   */
  minuteSizes: MinuteSizes;
  /** The outside services that were asked for a time-stamp, in the order of their last attempts. */
  anchors: readonly AnchorService[];
  readonly denials: Map<string, Denials>;
  /** The signed orders that have been used, by hexadecimal nonce. */
  readonly statements: Map<string, StatementMemory>;
  readonly commands: CommandMemory;
  /** By node: nonces of its last restrictions and faults, 16 bytes each, oldest first. */
  readonly delayable: Map<string, Uint8Array>;
  /** By node: the last release of each kind for that node's clock, in the order of their leaves. */
  readonly releases: Map<string, readonly ClockReleased[]>;
  readonly register: RegisterState;
  /** The notices that are still to be delivered to subscribers. */
  readonly outbox: Outbox;
  readonly reports: ReportsState;
  /** Keys that are never accepted again, because they were compromised or replaced. */
  spentKeys: RetiredKeys;
  unitKeys?: UnitKeys;
  /**
   * The periods in which the cluster was certifying. A token must be recorded within two days, and only these
   * periods count towards the two days (src/evidence/token-lists.ts).
   */
  certifying?: Certifying;
  /** In the order of their leaves. */
  distrustedRoots: readonly DistrustedRoot[];
  /** The TLS keys of the people who sign with a card, in the order in which the keys were set. */
  tlsKeys: readonly PersonTlsKey[];
  readonly certificates: CertificatesState;
  doubts: DoubtState;
  coverage?: CoverageState;
  readonly backups: Backups;
  /** The planned, active and final interruptions of the service, in the order in which they last changed. */
  interruptions: readonly Interruption[];
  closed?: Closing;
  /** The recoveries since state machine version 7, oldest first. */
  recoveries: readonly Recovery[];
  /**
   * The number of leaves since the last checkpoint boundary. `lastBoundary` is the cluster time of that
   * boundary.
   */
  uncovered: number;
  lastBoundary: TaiNs;
}

/**
 * Remembers the newest accepted commands by the digest of their payload, so that a command that is committed
 * twice takes effect once. When the memory is full, the oldest command is dropped.
 */
export class CommandMemory {
  readonly #leaves = new Map<string, number | null>();
  /** The keys in a ring buffer. Taking the oldest key from the front of a Map gets slower with every deletion. */
  readonly #keys: string[] = [];
  #oldest = 0;

  /**
   * The leaf of an accepted command's record; null if the command is remembered without a leaf; undefined if
   * it is not remembered.
   */
  leafOf(digest: Uint8Array): number | null | undefined {
    return this.#leaves.get(keyOf(digest));
  }

  remember(digest: Uint8Array, leaf: number | null): void {
    const key = keyOf(digest);
    if (this.#leaves.has(key)) return;
    this.#leaves.set(key, leaf);
    const forgotten = this.#keys[this.#oldest];
    if (this.#keys.length < MAX_COMMANDS) this.#keys.push(key);
    else if (forgotten !== undefined) {
      this.#leaves.delete(forgotten);
      this.#keys[this.#oldest] = key;
      this.#oldest = (this.#oldest + 1) % MAX_COMMANDS;
    }
  }

  /**
   * Encodes the memory for a snapshot, oldest command first. Each command takes 24 bytes: 16 bytes of its
   * digest, and 8 bytes for its leaf plus one, where 0 means no leaf.
   */
  pack(): Uint8Array {
    const packed = new Uint8Array(this.#keys.length * 24);
    const view = new DataView(packed.buffer);
    for (let n = 0; n < this.#keys.length; n++) {
      const key = this.#keys[(this.#oldest + n) % this.#keys.length] as string;
      const leaf = this.#leaves.get(key) ?? null;
      const number = leaf === null ? 0 : leaf + 1;
      for (let i = 0; i < 16; i++) packed[n * 24 + i] = key.charCodeAt(i);
      // Written as two halves: thousands of BigInts would cost more than everything else here.
      view.setUint32(n * 24 + 16, Math.floor(number / 2 ** 32));
      view.setUint32(n * 24 + 20, number % 2 ** 32);
    }
    return packed;
  }

  /** Inverse of `pack`; null for any other bytes. */
  static unpack(packed: Uint8Array): CommandMemory | null {
    const memory = new CommandMemory();
    if (packed.length % 24 !== 0 || packed.length > MAX_COMMANDS * 24) return null;
    const view = new DataView(packed.buffer, packed.byteOffset, packed.length);
    for (let at = 0; at < packed.length; at += 24) {
      const leaf = view.getBigUint64(at + 16);
      if (leaf > BigInt(Number.MAX_SAFE_INTEGER)) return null;
      memory.remember(packed.subarray(at, at + 16), leaf === 0n ? null : Number(leaf - 1n));
    }
    return memory.#leaves.size * 24 === packed.length ? memory : null;
  }
}

/** The key of a digest in the map: its first 16 bytes, as one character each. */
function keyOf(digest: Uint8Array): string {
  let key = '';
  for (let i = 0; i < 16; i++) key += String.fromCharCode(digest[i] as number);
  return key;
}

export const auditKey = (device: string, sequence: number): string => `${device}/${sequence}`;

export const nonceKey = (nonce: Uint8Array): string => hexOf(nonce);

/** The audit policy in force for a device: the cluster's policy with the device's own overrides. */
export const policyFor = (
  policy: ClusterPolicy,
  device: Pick<Device, 'policy'> & { readonly tokenAudit?: unknown },
): AuditPolicy =>
  device.tokenAudit === undefined
    ? { ...policy.audit, ...device.policy }
    : // A device that is audited by token has no interlock that could honour a lease, so it gets none.
      { ...policy.audit, maxDelay: tokenPolicyOf(policy).maxDelay, ...device.policy, lease: durNs(0n) };

export const keysInUse = ({ credentials }: Device): readonly Uint8Array[] =>
  credentials.flatMap(({ spki, suspended }) => (suspended ? [] : [spki]));

export function findAudit(state: State, device: string, sequence: number): AuditSummary | undefined {
  return (
    state.pending.get(auditKey(device, sequence)) ??
    state.devices.get(device)?.recent.find((audit) => audit.sequence === sequence)
  );
}

export function pendingOf(state: State, matches: (audit: Audit) => boolean): readonly Audit[] {
  const found: Audit[] = [];
  for (const audit of state.pending.values()) if (matches(audit)) found.push(audit);
  return found.sort((a, b) => a.leaf - b.leaf);
}

/** Whether the node's restriction or fault with this nonce is on record. */
export function isNonceRecorded(state: State, node: string, nonce: Uint8Array): boolean {
  const known = state.delayable.get(node) ?? new Uint8Array(0);
  for (let at = 0; at < known.length; at += 16) {
    if (equalBytes(known.subarray(at, at + 16), nonce)) return true;
  }
  return false;
}

export function rememberNonce(state: State, node: string, nonce: Uint8Array): void {
  const known = state.delayable.get(node) ?? new Uint8Array(0);
  state.delayable.set(
    node,
    concat([known.subarray(Math.max(0, known.length - 16 * (MAX_DELAYED - 1))), nonce]),
  );
}
