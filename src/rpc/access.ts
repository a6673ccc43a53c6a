/**
 * The access table: which role may call which method on which listener. Anything not listed is refused. docs/reference/access.md is generated from
 * it.
 *
 * A client can read nothing that contains data of other clients: only checkpoints, consistency proofs, tiles of hashes, and the receipts
 * and doubts of its own device (checked in log-service.ts). A subscriber's staff have their own service, whose answers are limited to that
 * subscriber (subscriber-service.ts).
 */

import type { Role } from '#evidence/identity.js';

export type ListenerName = 'peers' | 'clients' | 'administration';

export const listenerNames: readonly ListenerName[] = ['peers', 'clients', 'administration'];

const nodes: readonly Role[] = ['node'];
const clients: readonly Role[] = ['client'];
const people: readonly Role[] = ['admin', 'operator', 'security-officer', 'auditor'];
const subscribers: readonly Role[] = ['subscriber'];
const everyone: readonly Role[] = [...nodes, ...clients, ...people];

/** On every listener; reflection is served by a laboratory only. */
const common = {
  '/grpc.health.v1.Health/Check': everyone,
  '/grpc.health.v1.Health/Watch': everyone,
  '/grpc.reflection.v1.ServerReflection/ServerReflectionInfo': everyone,
  '/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo': everyone,
};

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
  },
  administration: {
    ...common,
    '/taa.v1.AdminService/GetStatus': people,
    // The signature in the command authorises it, so the submitter needs no permission for the order itself.
    '/taa.v1.AdminService/SubmitCommand': people,
    '/taa.v1.AdminService/CheckOrder': people,
    '/taa.v1.AdminService/ListClients': people,
    '/taa.v1.AdminService/GetPolicy': people,
    '/taa.v1.AdminService/ListPeople': people,
    '/taa.v1.AdminService/ListWaitingOrders': people,
    '/taa.v1.AdminService/GetRecoveryState': people,
    '/taa.v1.AdminService/ListSubscribers': people,
    '/taa.v1.AdminService/ListNotices': people,
    '/taa.v1.AdminService/GetNotice': people,
    '/taa.v1.AdminService/TestMail': ['admin', 'operator'],
    '/taa.v1.AdminService/IssueNtpKey': ['admin', 'operator'],
    '/taa.v1.AdminService/ListInterruptions': people,
    '/taa.v1.AdminService/GetClock': people,
    '/taa.v1.AdminService/GetGenesis': people,
    '/taa.v1.AdminService/ListCertificates': people,
    '/taa.v1.AdminService/ListExpiries': people,
    '/taa.v1.AdminService/ExportCertificates': people,
    // Needs no signed command: a root has signed the certificates, and their keys are registered.
    '/taa.v1.AdminService/PutCertificates': ['admin', 'operator', 'security-officer'],
    // Needs no signed command: it changes nothing that lasts.
    '/taa.v1.AdminService/TransferLeadership': ['admin', 'operator'],
    '/taa.v1.AdminService/DismissFinding': ['admin', 'operator'],
    '/taa.v1.AdminService/ListEntries': people,
    '/taa.v1.AdminService/ListDocuments': people,
    // Auditors get only the documents that the register entry makes available to them.
    '/taa.v1.AdminService/GetDocument': people,
    '/taa.v1.AdminService/PutDocument': ['admin', 'operator', 'security-officer'],
    '/taa.v1.LogService/GetCheckpoint': people,
    '/taa.v1.LogService/GetEntries': people,
    '/taa.v1.LogService/ListAudits': people,
    '/taa.v1.LogService/GetTrend': people,
    '/taa.v1.LogService/FindEntries': people,
    '/taa.v1.LogService/GetInclusionProof': people,
    '/taa.v1.LogService/GetConsistencyProof': people,
    '/taa.v1.LogService/GetTile': people,
    '/taa.v1.LogService/GetBody': people,
    '/taa.v1.LogService/GetOwnCertificate': people,
    '/taa.v1.LogService/GetReceipt': people,
    '/taa.v1.LogService/GetDoubts': people,
    '/taa.v1.LogService/ListDoubts': people,
    '/taa.v1.LogService/Tail': people,
    '/taa.v1.LabService/Append': ['admin', 'operator'],
  },
};

/** Methods that reveal data about other parties' devices. Their callers are recorded in the audit log. */
export const recordedReadMethods: ReadonlySet<string> = new Set([
  '/taa.v1.AdminService/ListClients',
  '/taa.v1.AdminService/ListCertificates',
  '/taa.v1.AdminService/ExportCertificates',
  '/taa.v1.LogService/GetEntries',
  '/taa.v1.LogService/ListAudits',
  '/taa.v1.LogService/GetTrend',
  '/taa.v1.LogService/FindEntries',
  '/taa.v1.LogService/GetInclusionProof',
  '/taa.v1.LogService/GetBody',
  '/taa.v1.LogService/GetReceipt',
  '/taa.v1.LogService/GetDoubts',
  '/taa.v1.LogService/ListDoubts',
  '/taa.v1.LogService/Tail',
]);

export const mayCall = (listener: ListenerName, method: string, role: Role): boolean =>
  access[listener][method]?.includes(role) ?? false;
