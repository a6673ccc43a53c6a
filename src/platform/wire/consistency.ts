/** Which calls are current, and the metadata that says so (docs/reference/access.md, "Current reads"). Nodes and clients share this table. */

import { Metadata } from '@grpc/grpc-js';
import type { Services } from './descriptor.js';

export type Consistency =
  /** The node first applies everything that the cluster had committed when the call arrived. */
  | 'current'
  /** The node answers at once, from its own state. */
  | 'local';

/** `published` is `current`, and also waits for a checkpoint of that state. A number is `local` if the node has so many records. */
type Rule = Consistency | 'published' | number;

/** A service type without the index signature that gRPC adds. */
export type Named<Service> = { readonly [M in keyof Service as string extends M ? never : M]: Service[M] };
type MethodName = { [Name in keyof Services]: keyof Named<Services[Name]> }[keyof Services];

/** A client leaves out what is 0, and a node gets 64-bit numbers as text. */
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

  // Old records never change.
  FindEntries: (field) => field('end') || 'current',
  GetConsistencyProof: (field) => field('secondSize'),
  // With `linearizable`, the method itself waits, and fails without a quorum.
  GetEntries: (field) => (field('linearizable') ? 'local' : field('start') + field('count')),
  GetInclusionProof: (field) => field('size') || 'published',
  GetNotice: (field) => field('notice') + 1,
  GetBody: 'local',
  GetTile: 'local',
  Tail: 'local',

  // About one node.
  Check: 'local',
  GetClock: 'local',
  GetStatus: 'local',
  ListCertificates: 'local',
  Watch: 'local',

  // For TSAs and peers. A renewed certificate is fetched weeks before it is needed.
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

/** @param logSize of the node that answers @param asked what the caller has asked for in place of the method's rule */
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

/** The node could not prove that its answer is current. */
export interface OldState {
  /** The number of records behind the answer. */
  readonly logSize: number;
  /** The age of the newest of these records; null if the node cannot tell. */
  readonly ageSeconds: number | null;
  /** The failure is only seconds old, as in an election, so asking again is worth while. */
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

/** For a request and for an answer. */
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

/** Null for a request that leaves the choice to the method, and for the answer of a node of 0.9.0 or earlier. */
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
