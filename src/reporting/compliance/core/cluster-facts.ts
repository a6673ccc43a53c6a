/**
 * The part of the replicated state that the compliance table needs. This part is limited to what a node serves over gRPC, so that a copied
 * data directory and a running cluster give the same table. The one exception is broken links between nodes, which only a running cluster
 * knows.
 */

import { conditionFactsOf, type ConditionFacts } from '#state-machine/audits/device-condition.js';
import type { StateMachine } from '#state-machine/api.js';
import { hexOf } from '#base/bytes.js';
import type { Expiry } from '#state-machine/expiry/expiry.js';
import type { DrillDays } from '#state-machine/register/drills.js';
import type { Day, Entry } from '#state-machine/register/entry.js';
import type { BrokenLink } from '#evidence/members/membership.js';
import { policyValue } from '#state-machine/policy.js';
import { retirementsIn } from '#state-machine/subscribers/retirement.js';

export interface ClusterFacts {
  readonly cluster: string;
  readonly laboratory: boolean;
  /** Of the state machine. */
  readonly version: number;
  /** Those in force. */
  readonly members: readonly MemberFacts[];
  readonly brokenLinks?: readonly BrokenLink[];
  /** Durations are in ns. */
  readonly policy: {
    readonly version: number;
    readonly sourceName: string;
    readonly sourceOid: string;
    readonly taaStop: bigint;
    /** How many must sign an order that permits something, and in which roles. */
    readonly signatures: number;
    readonly approvers: readonly string[];
    readonly suspensionNotice: bigint;
    readonly terminationNotice: bigint;
    readonly reportDay: number;
    readonly drillDays: DrillDays;
    /** The outside services that time-stamp checkpoints; absent if there are none. */
    readonly anchors?: readonly string[];
  };
  readonly people: readonly PersonFacts[];
  readonly devices: readonly DeviceFacts[];
  /** The subscribers that have contacts or have acknowledged a notice. */
  readonly subscribers: readonly SubscriberFacts[];
  readonly entries: readonly EntryFacts[];
  readonly expiries: readonly Expiry[];
  /** Set if the published TAA policy shows the SHA-256 of the genesis file, and not the TAA's fingerprint. It decides no colour. */
  readonly policyStatesFileHash?: true;
}

export interface MemberFacts {
  readonly id: string;
  readonly site: string;
  /** full, witness or standby */
  readonly kind: string;
}

export interface PersonFacts {
  readonly name: string;
  readonly role: string;
  readonly spki: Uint8Array;
  readonly suspended: boolean;
  readonly unconfirmed: boolean;
  /** The subscriber that the person belongs to; empty for TAA staff. */
  readonly subscriber: string;
}

export interface DeviceFacts extends ConditionFacts {
  readonly id: string;
  readonly subscriber: string;
  readonly retired: boolean;
  /** The limit and lease of the device's audit policy. Unit: ns. */
  readonly limit: bigint;
  readonly lease: bigint;
}

export interface SubscriberFacts {
  readonly id: string;
  /** Hash of its contacts, hexadecimal; empty without any. */
  readonly details: string;
  /** For each contact: the notices before this leaf are settled. */
  readonly contacts: readonly number[];
}

export interface EntryFacts extends Entry {
  /** For each document, whether it was erased. */
  readonly erased: readonly boolean[];
  /** The size of each document in bytes; 0 if unknown. */
  readonly sizes: readonly number[];
  /** See `withFilingDays`; the table adds it from the log. */
  readonly filed?: Day | null;
}

/** @param sizeOf returns a document's size in bytes, or 0 if unknown */
export function factsOf(
  stateMachine: StateMachine,
  laboratory: boolean,
  sizeOf: (hash: Uint8Array) => number = () => 0,
): ClusterFacts {
  const { current } = stateMachine.membership();
  const { entries, erased } = stateMachine.register();
  const policy = stateMachine.policy();
  const suspension = policyValue(policy, 'suspensionNotice');
  const termination = policyValue(policy, 'terminationNotice');
  const retirementOf = retirementsIn(stateMachine.interruptions());
  return {
    cluster: current.clusterId,
    laboratory,
    version: stateMachine.stateMachineVersion(),
    members: current.members.map(({ id, site, kind }) => ({ id, site, kind })),
    policy: {
      version: policy.version,
      sourceName: policy.sourceName,
      sourceOid: policy.sourceOid,
      taaStop: policy.taaStop,
      signatures: policy.approvals?.permits?.signatures ?? 1,
      approvers: policy.approvals?.permits?.roles ?? [],
      suspensionNotice: suspension,
      terminationNotice: termination,
      reportDay: policyValue(policy, 'reportDay'),
      drillDays: policy.drillDays ?? {},
      ...(policy.anchors?.[0] !== undefined && { anchors: policy.anchors }),
    },
    people: stateMachine.people().map((person) => ({ unconfirmed: false, subscriber: '', ...person })),
    devices: stateMachine.devices().map((device) => {
      const { limit, lease } = stateMachine.policyFor(device);
      return {
        ...conditionFactsOf(stateMachine, device),
        id: device.id,
        retired: retirementOf(device).retired,
        subscriber: device.subscriber,
        limit,
        lease,
      };
    }),
    subscribers: [...stateMachine.subscribers()].map(([id, { details, contacts }]) => ({
      id,
      details: details === null ? '' : hexOf(details),
      contacts,
    })),
    expiries: stateMachine.expiry().list(),
    entries: [...entries.values()].map((entry) => ({
      ...entry,
      erased: entry.documents.map((hash) => erased.has(hexOf(hash))),
      sizes: entry.documents.map(sizeOf),
    })),
  };
}

/** A retired device needs no audits and no drills. Its subscriber is still owed the notice of the end, and the last reports. */
export const servedDevices = ({ devices }: ClusterFacts): readonly DeviceFacts[] =>
  devices.filter(({ retired }) => !retired);

/** The subscribers that own a device, sorted. */
export const subscribersOf = ({ devices }: ClusterFacts): readonly string[] =>
  [...new Set(devices.map(({ subscriber }) => subscriber))].sort();

export const sitesOf = ({ members }: ClusterFacts): readonly string[] =>
  [...new Set(members.map(({ site }) => site))].sort();
