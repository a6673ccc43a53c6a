/**
 * The access table: which role may call which method on which listener, and which calls of the TAA's staff are recorded in the audit log.
 * A node refuses every call that the table does not list. docs/reference/access.md is generated from the table.
 *
 * A client can read nothing that contains data of other clients: only checkpoints, consistency proofs, tiles of hashes, and the receipts
 * and doubts of its own device (checked in log-service.ts). A subscriber's staff have their own service, whose answers are limited to that
 * subscriber (subscriber-service.ts).
 */

import type { Role } from '#evidence/identity.js';
import type { Named } from '#platform/wire/consistency.js';
import type { ServiceName, Services } from '#platform/wire/descriptor.js';

export type ListenerName = 'peers' | 'clients' | 'administration';

export const listenerNames: readonly ListenerName[] = ['peers', 'clients', 'administration'];

const nodes: readonly Role[] = ['node'];
const clients: readonly Role[] = ['client'];
const people: readonly Role[] = ['admin', 'operator', 'security-officer', 'auditor'];
const subscribers: readonly Role[] = ['subscriber'];
const everyone: readonly Role[] = [...nodes, ...clients, ...people];

/** These services are on every listener, but only a laboratory serves reflection. */
const common = {
  '/grpc.health.v1.Health/Check': everyone,
  '/grpc.health.v1.Health/Watch': everyone,
  '/grpc.reflection.v1.ServerReflection/ServerReflectionInfo': everyone,
  '/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo': everyone,
};

/**
 * Whether a call puts its caller on record as a reader of other people's data, with a `logRead` record. Such data is whatever a node
 * knows about a subscriber: its TSAs, audits, documents, notices and staff.
 */
type Recording =
  | 'always'
  /**
   * The handler records the caller if the answer has such data. These methods serve routine commands: for example, every `taactl status`
   * calls `ListExpiries`, and is recorded only if a TSA's certificate is in the list.
   */
  | 'byAnswer'
  | 'never';

interface AdministrationRule {
  readonly roles: readonly Role[];
  readonly recorded: Recording;
}

type PathsOf<Service extends ServiceName> = `/${Service}/${keyof Named<Services[Service]> & string}`;

/** `FindOwnTokenLists` is for TSAs, which use the listener `clients`. */
type AdministrationMethod = Exclude<
  PathsOf<'taa.v1.AdminService'> | PathsOf<'taa.v1.LogService'> | PathsOf<'taa.v1.LabService'>,
  '/taa.v1.LogService/FindOwnTokenLists'
>;

/** The compiler demands a row for each method that is added to one of these services. */
export const administrationRules: Readonly<Record<AdministrationMethod, AdministrationRule>> = {
  '/taa.v1.AdminService/GetStatus': { roles: people, recorded: 'never' },
  // The signature in the command authorises it, so the submitter needs no permission for the order itself.
  '/taa.v1.AdminService/SubmitCommand': { roles: people, recorded: 'never' },
  '/taa.v1.AdminService/CheckOrder': { roles: people, recorded: 'never' },
  '/taa.v1.AdminService/ListClients': { roles: people, recorded: 'always' },
  '/taa.v1.AdminService/GetPolicy': { roles: people, recorded: 'never' },
  '/taa.v1.AdminService/ListPeople': { roles: people, recorded: 'byAnswer' },
  '/taa.v1.AdminService/ListWaitingOrders': { roles: people, recorded: 'never' },
  '/taa.v1.AdminService/GetRecoveryState': { roles: people, recorded: 'always' },
  '/taa.v1.AdminService/ListSubscribers': { roles: people, recorded: 'always' },
  '/taa.v1.AdminService/ListNotices': { roles: people, recorded: 'always' },
  '/taa.v1.AdminService/GetNotice': { roles: people, recorded: 'always' },
  '/taa.v1.AdminService/TestMail': { roles: ['admin', 'operator'], recorded: 'never' },
  // Writes a record of its own, before it answers.
  '/taa.v1.AdminService/IssueNtpKey': { roles: ['admin', 'operator'], recorded: 'never' },
  '/taa.v1.AdminService/ListInterruptions': { roles: people, recorded: 'byAnswer' },
  '/taa.v1.AdminService/GetClock': { roles: people, recorded: 'never' },
  '/taa.v1.AdminService/GetGenesis': { roles: people, recorded: 'never' },
  '/taa.v1.AdminService/ListCertificates': { roles: people, recorded: 'always' },
  '/taa.v1.AdminService/ListExpiries': { roles: people, recorded: 'byAnswer' },
  '/taa.v1.AdminService/ExportCertificates': { roles: people, recorded: 'always' },
  // Needs no signed command: a root has signed the certificates, and their keys are registered.
  '/taa.v1.AdminService/PutCertificates': {
    roles: ['admin', 'operator', 'security-officer'],
    recorded: 'never',
  },
  // Needs no signed command: it changes nothing that lasts.
  '/taa.v1.AdminService/TransferLeadership': { roles: ['admin', 'operator'], recorded: 'never' },
  '/taa.v1.AdminService/DismissFinding': { roles: ['admin', 'operator'], recorded: 'never' },
  '/taa.v1.AdminService/ListEntries': { roles: people, recorded: 'always' },
  '/taa.v1.AdminService/ListDocuments': { roles: people, recorded: 'always' },
  // Auditors get only the documents that the register entry makes available to them.
  '/taa.v1.AdminService/GetDocument': { roles: people, recorded: 'always' },
  '/taa.v1.AdminService/PutDocument': { roles: ['admin', 'operator', 'security-officer'], recorded: 'never' },
  '/taa.v1.LogService/GetCheckpoint': { roles: people, recorded: 'never' },
  '/taa.v1.LogService/GetEntries': { roles: people, recorded: 'always' },
  '/taa.v1.LogService/ListAudits': { roles: people, recorded: 'always' },
  '/taa.v1.LogService/GetTrend': { roles: people, recorded: 'always' },
  '/taa.v1.LogService/FindEntries': { roles: people, recorded: 'always' },
  '/taa.v1.LogService/GetInclusionProof': { roles: people, recorded: 'always' },
  '/taa.v1.LogService/GetConsistencyProof': { roles: people, recorded: 'never' },
  '/taa.v1.LogService/GetTile': { roles: people, recorded: 'never' },
  '/taa.v1.LogService/GetBody': { roles: people, recorded: 'always' },
  '/taa.v1.LogService/GetOwnCertificate': { roles: people, recorded: 'never' },
  '/taa.v1.LogService/GetReceipt': { roles: people, recorded: 'always' },
  '/taa.v1.LogService/GetDoubts': { roles: people, recorded: 'always' },
  '/taa.v1.LogService/ListDoubts': { roles: people, recorded: 'always' },
  '/taa.v1.LogService/ListStandingTimes': { roles: people, recorded: 'never' },
  '/taa.v1.LogService/Tail': { roles: people, recorded: 'always' },
  '/taa.v1.LabService/Append': { roles: ['admin', 'operator'], recorded: 'never' },
};

const rulesByMethod: ReadonlyMap<string, AdministrationRule> = new Map(Object.entries(administrationRules));

export const access: Readonly<Record<ListenerName, Readonly<Record<string, readonly Role[]>>>> = {
  peers: {
    ...common,
    // Not for clients: this listener accepts large messages.
    '/grpc.health.v1.Health/Check': [...nodes, ...people],
    '/grpc.health.v1.Health/Watch': [...nodes, ...people],
    '/taa.v1.ConsensusService/Subscribe': nodes,
  },
  clients: {
    ...common,
    '/taa.v1.TimeService/GetTime': [...clients, ...people],
    '/taa.v1.TimeService/Session': clients,
    '/taa.v1.LogService/GetCheckpoint': clients,
    '/taa.v1.LogService/GetConsistencyProof': clients,
    '/taa.v1.LogService/GetTile': clients,
    '/taa.v1.LogService/GetReceipt': clients,
    '/taa.v1.LogService/GetDoubts': clients,
    '/taa.v1.LogService/GetOwnCertificate': clients,
    '/taa.v1.LogService/FindOwnTokenLists': clients,
    '/taa.v1.ReportService/ListReports': [...clients, ...subscribers],
    '/taa.v1.ReportService/GetReport': [...clients, ...subscribers],
    '/taa.v1.SubscriberService/GetStatus': subscribers,
    '/taa.v1.SubscriberService/GetGenesis': subscribers,
    '/taa.v1.SubscriberService/GetOwnCertificate': subscribers,
    '/taa.v1.SubscriberService/GetClock': subscribers,
    '/taa.v1.SubscriberService/ListClients': subscribers,
    '/taa.v1.SubscriberService/ListSubscribers': subscribers,
    '/taa.v1.SubscriberService/ListNotices': subscribers,
    '/taa.v1.SubscriberService/GetNotice': subscribers,
    '/taa.v1.SubscriberService/ListConcerns': subscribers,
    '/taa.v1.SubscriberService/ListDocuments': subscribers,
    '/taa.v1.SubscriberService/GetDocument': subscribers,
    '/taa.v1.SubscriberService/ListAudits': subscribers,
    '/taa.v1.SubscriberService/GetTrend': subscribers,
    '/taa.v1.SubscriberService/FindEntries': subscribers,
    '/taa.v1.SubscriberService/GetInclusionProof': subscribers,
    '/taa.v1.SubscriberService/GetCheckpoint': subscribers,
    '/taa.v1.SubscriberService/GetReceipt': subscribers,
    '/taa.v1.SubscriberService/GetBody': subscribers,
    '/taa.v1.SubscriberService/GetDoubts': subscribers,
    '/taa.v1.SubscriberService/ListDoubts': subscribers,
    '/taa.v1.SubscriberService/ListStandingTimes': subscribers,
  },
  administration: {
    ...common,
    ...Object.fromEntries([...rulesByMethod].map(([method, { roles }]) => [method, roles])),
  },
};

/** Only the TAA's staff are recorded. On the listener `clients`, subscribers and TSAs read nothing but their own data. */
export const isAlwaysRecorded = (listener: ListenerName, method: string): boolean =>
  listener === 'administration' && rulesByMethod.get(method)?.recorded === 'always';

export const mayCall = (listener: ListenerName, method: string, role: Role): boolean =>
  access[listener][method]?.includes(role) ?? false;
