/**
 * Says, for each gRPC method, whether a node must catch up with the cluster before it answers. A node can lag
 * behind the leader. Without that wait, an operator could register a TSA at one node and then miss it in the
 * list of another node.
 *
 * This file also defines the gRPC metadata in which a caller asks for a consistency, and in which a node says
 * how current its answer is. Nodes and clients share both (docs/reference/access.md, "Current reads").
 */

import { Metadata } from '@grpc/grpc-js';
import type { Services } from './descriptor.js';

export type Consistency =
  /** The node first applies everything that the cluster had committed when the call arrived. */
  | 'current'
  /** The node answers at once, from its own state. */
  | 'local';

/**
 * The rule of a method. `published` is like `current`, and also waits for a checkpoint of that state. A
 * number is how many records the answer needs: the call is `local` if the node has that many, and `current`
 * otherwise.
 */
type Rule = Consistency | 'published' | number;

/** A service type without the index signature that gRPC adds. */
export type Named<Service> = { readonly [M in keyof Service as string extends M ? never : M]: Service[M] };
type MethodName = { [Name in keyof Services]: keyof Named<Services[Name]> }[keyof Services];

/**
 * Reads a numeric field of a request. A client leaves out a field that is 0, and a node gets 64-bit numbers
 * as text.
 */
type Field = (name: string) => number;

/** Only the first page waits, because the later pages continue what the first page found. */
const firstPage =
  (position: string) =>
  (field: Field): Rule =>
    field(position) === 0 ? 'current' : 'local';

const rules: Readonly<Record<MethodName, Rule | ((field: Field) => Rule)>> = {
  GetCheckpoint: 'published',
  GetDoubts: 'published',

  CheckOrder: 'current',
  ExportCertificates: 'current',
  GetGenesis: 'current',
  GetPolicy: 'current',
  GetReceipt: 'current',
  GetRecoveryState: 'current',
  GetTrend: 'current',
  ListClients: 'current',
  ListConcerns: 'current',
  ListDocuments: 'current',
  ListDoubts: 'current',
  ListEntries: 'current',
  ListExpiries: 'current',
  ListInterruptions: 'current',
  ListNotices: 'current',
  ListPeople: 'current',
  ListReports: 'current',
  ListSubscribers: 'current',
  ListWaitingOrders: 'current',
  GetDocument: firstPage('at'),
  GetReport: firstPage('at'),
  ListAudits: firstPage('start'),

  // Old records never change, so a node that has the requested records can answer at once.
  FindEntries: (field) => field('end') || 'current',
  GetConsistencyProof: (field) => field('secondSize'),
  // With `linearizable`, the method itself waits, and fails without a quorum.
  GetEntries: (field) => (field('linearizable') ? 'local' : field('start') + field('count')),
  GetInclusionProof: (field) => field('size') || 'published',
  GetNotice: (field) => field('notice') + 1,
  GetBody: 'local',
  GetTile: 'local',
  Tail: 'local',
  // It is asked about records that the caller has just read, and must not delay them while there is no quorum.
  ListStandingTimes: 'local',

  // These describe the node that answers.
  Check: 'local',
  GetClock: 'local',
  GetStatus: 'local',
  ListCertificates: 'local',
  Watch: 'local',

  // These serve TSAs and peers. An old answer to `GetOwnCertificate` does no harm, because a TSA fetches its
  // renewed TLS certificate weeks before it needs it.
  FindOwnTokenLists: 'local',
  GetOwnCertificate: 'local',
  GetTime: 'local',
  Session: 'local',
  Subscribe: 'local',

  // These act, and read nothing.
  Append: 'local',
  DismissFinding: 'local',
  IssueNtpKey: 'local',
  PutCertificates: 'local',
  PutDocument: 'local',
  SubmitCommand: 'local',
  TestMail: 'local',
  TransferLeadership: 'local',
};

/**
 * How current the answer to this request must be.
 * @param logSize the number of records that the answering node has
 * @param asked what the caller has asked for in place of the method's rule
 */
export function consistencyOf(
  method: string,
  request: object,
  logSize: number,
  asked: Consistency | null,
): Exclude<Rule, number> {
  const declared = rules[method as MethodName];
  const field: Field = (name) => Number((request as Readonly<Record<string, unknown>>)[name] ?? 0);
  const rule = typeof declared === 'function' ? declared(field) : declared;
  if (rule === 'published' && asked !== 'local') return rule;
  return asked ?? (typeof rule !== 'number' ? rule : rule <= logSize ? 'local' : 'current');
}

/** Describes the state behind an answer if the node could not prove that this state is current. */
export interface OldState {
  /** The number of records behind the answer. */
  readonly logSize: number;
  /** The age of the newest of these records; null if the node cannot tell. */
  readonly ageSeconds: number | null;
  /**
   * True if the node has been unable to prove it for only a few seconds, as in an election, so that asking
   * again is worth while.
   */
  readonly isWorthRetrying: boolean;
}

export type Freshness = Consistency | OldState;

export const isOld = (freshness: Freshness | null): freshness is OldState =>
  typeof freshness === 'object' && freshness !== null;

const keys = {
  read: 'taa-read',
  size: 'taa-log-size',
  age: 'taa-state-age',
  retry: 'taa-read-retry',
} as const;

/**
 * Writes gRPC metadata: for a request the consistency that the caller wants, and for an answer how current it
 * is.
 */
export function metadataOf(freshness: Freshness | null): Metadata {
  const metadata = new Metadata();
  if (isOld(freshness)) {
    metadata.set(keys.read, 'possibly-old');
    metadata.set(keys.size, String(freshness.logSize));
    if (freshness.ageSeconds !== null) metadata.set(keys.age, String(freshness.ageSeconds));
    if (freshness.isWorthRetrying) metadata.set(keys.retry, '1');
  } else if (freshness !== null) metadata.set(keys.read, freshness);
  return metadata;
}

/** Reads what `metadataOf` writes. Null if `taa-read` is absent, as in a request that leaves the choice to the method. */
export function freshnessIn(metadata: Metadata): Freshness | null {
  const [read] = metadata.get(keys.read);
  if (read === undefined) return null;
  if (read === 'current' || read === 'local') return read;
  const count = (key: string): number | null => {
    const text = String(metadata.get(key)[0]);
    return /^\d{1,15}$/.test(text) ? Number(text) : null;
  };
  return {
    logSize: count(keys.size) ?? 0,
    ageSeconds: count(keys.age),
    isWorthRetrying: count(keys.retry) === 1,
  };
}
