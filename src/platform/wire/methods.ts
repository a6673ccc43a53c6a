/**
 * Declares each gRPC method of proto/ in one row: who may call it on which listener, how current its response must be, whether a call by the
 * TAA's staff is recorded in the audit log, and whether subscribers may call it. A node registers and authorises its calls by these rows, and
 * docs/reference/access.md is generated from them. Clients read the rows too, so a row holds only data.
 *
 * A TSA can read nothing that contains data of other TSAs: only checkpoints, consistency proofs, tiles of hashes, and what belongs to its
 * own device. The handlers check the device.
 */

import type { Role } from '#evidence/identity.js';
import type { MethodName, Named, ServiceName, Services } from './descriptor.js';

export const listenerNames = ['peers', 'clients', 'administration'] as const;

export type ListenerName = (typeof listenerNames)[number];

/** How current an answer must be. `Field` is the name of a field of the request. */
export type ConsistencyRule<Field = string> =
  | 'local'
  | 'current'
  /** Like `current`, and the node also waits for a checkpoint of that state. */
  | 'published'
  /** The first page, whose position is 0, is `current`. The later pages continue what the first page found, and are `local`. */
  | { readonly position: Field }
  /** Records never change, so a node whose log has this size answers at once. A request without a size follows `otherwise`. */
  | { readonly size: Field; readonly otherwise: 'local' | 'current' | 'published' }
  /** Likewise for the record at `index`, or for `count` records from there. A request that sets `unless` makes the handler itself wait. */
  | { readonly index: Field; readonly count?: Field; readonly unless?: Field };

interface Row<Field = string> {
  /** The roles that may call the method on each listener. A node refuses every other call. */
  readonly roles: Readonly<Partial<Record<ListenerName, readonly Role[]>>>;
  readonly consistency: ConsistencyRule<Field>;
  /**
   * Whether a call on the listener `administration` writes a `logRead` record. It must if the answer can hold a subscriber's data: its
   * TSAs, audits, documents, notices or staff. With `byAnswer`, the handler decides. For example, every `taactl status` calls
   * `ListExpiries`, and is recorded only if a TSA's certificate is in the list.
   */
  readonly recorded: 'always' | 'byAnswer' | 'never';
  /** The call changes something. So a dry run does not make it, and a client that loses the answer reports that it may have acted. */
  readonly isMutating?: boolean;
  /** SubscriberService repeats the method for a subscriber's staff. It has a handler of its own, which limits the answer to their data. */
  readonly hasSubscriberTwin?: boolean;
}

const nodes: readonly Role[] = ['node'];
const tsas: readonly Role[] = ['client'];
const subscribers: readonly Role[] = ['subscriber'];
const staff: readonly Role[] = ['admin', 'operator', 'security-officer', 'auditor'];

const forStaff = { administration: staff };
const forStaffAndTsas = { administration: staff, clients: tsas };
const forOperators = { administration: ['admin', 'operator'] } as const;
const forStaffExceptAuditors = { administration: ['admin', 'operator', 'security-officer'] } as const;
const forSubscribersAndTsas = { clients: [...tsas, ...subscribers] };
const forHealthChecks = {
  // Not for TSAs: this listener accepts large messages.
  peers: [...nodes, ...staff],
  clients: [...nodes, ...tsas, ...staff],
  administration: [...nodes, ...tsas, ...staff],
};

const rows: Rows = {
  'grpc.health.v1.Health': {
    Check: { roles: forHealthChecks, consistency: 'local', recorded: 'never' },
    Watch: { roles: forHealthChecks, consistency: 'local', recorded: 'never' },
  },
  'taa.v1.ConsensusService': {
    Subscribe: { roles: { peers: nodes }, consistency: 'local', recorded: 'never' },
  },
  'taa.v1.TimeService': {
    GetTime: { roles: { clients: [...tsas, ...staff] }, consistency: 'local', recorded: 'never' },
    Session: { roles: { clients: tsas }, consistency: 'local', recorded: 'never' },
  },
  'taa.v1.AdminService': {
    GetStatus: { roles: forStaff, consistency: 'local', recorded: 'never', hasSubscriberTwin: true },
    // The signature in the command authorises it, so the submitter needs no permission for the order itself.
    SubmitCommand: { roles: forStaff, consistency: 'local', recorded: 'never', isMutating: true },
    CheckOrder: { roles: forStaff, consistency: 'current', recorded: 'never' },
    ListClients: { roles: forStaff, consistency: 'current', recorded: 'always', hasSubscriberTwin: true },
    GetPolicy: { roles: forStaff, consistency: 'current', recorded: 'never' },
    ListPeople: { roles: forStaff, consistency: 'current', recorded: 'byAnswer' },
    ListWaitingOrders: { roles: forStaff, consistency: 'current', recorded: 'never' },
    GetRecoveryState: { roles: forStaff, consistency: 'current', recorded: 'always' },
    ListSubscribers: { roles: forStaff, consistency: 'current', recorded: 'always', hasSubscriberTwin: true },
    ListNotices: { roles: forStaff, consistency: 'current', recorded: 'always', hasSubscriberTwin: true },
    GetNotice: {
      roles: forStaff,
      consistency: { index: 'notice' },
      recorded: 'always',
      hasSubscriberTwin: true,
    },
    TestMail: { roles: forOperators, consistency: 'local', recorded: 'never', isMutating: true },
    // Writes a record of its own, before it answers.
    IssueNtpKey: { roles: forOperators, consistency: 'local', recorded: 'never', isMutating: true },
    ListInterruptions: { roles: forStaff, consistency: 'current', recorded: 'byAnswer' },
    GetClock: { roles: forStaff, consistency: 'local', recorded: 'never', hasSubscriberTwin: true },
    GetGenesis: { roles: forStaff, consistency: 'current', recorded: 'never', hasSubscriberTwin: true },
    ListCertificates: { roles: forStaff, consistency: 'local', recorded: 'always' },
    ListExpiries: { roles: forStaff, consistency: 'current', recorded: 'byAnswer' },
    ExportCertificates: { roles: forStaff, consistency: 'current', recorded: 'always' },
    // Needs no signed command: a root has signed the certificates, and their keys are registered.
    PutCertificates: {
      roles: forStaffExceptAuditors,
      consistency: 'local',
      recorded: 'never',
      isMutating: true,
    },
    // Needs no signed command: it changes nothing that lasts.
    TransferLeadership: { roles: forOperators, consistency: 'local', recorded: 'never', isMutating: true },
    DismissFinding: { roles: forOperators, consistency: 'local', recorded: 'never', isMutating: true },
    ListEntries: { roles: forStaff, consistency: 'current', recorded: 'always' },
    ListDocuments: { roles: forStaff, consistency: 'current', recorded: 'always', hasSubscriberTwin: true },
    // Auditors get only the documents that the register entry makes available to them.
    GetDocument: {
      roles: forStaff,
      consistency: { position: 'at' },
      recorded: 'always',
      hasSubscriberTwin: true,
    },
    PutDocument: { roles: forStaffExceptAuditors, consistency: 'local', recorded: 'never', isMutating: true },
  },
  'taa.v1.LogService': {
    GetCheckpoint: {
      roles: forStaffAndTsas,
      consistency: 'published',
      recorded: 'never',
      hasSubscriberTwin: true,
    },
    GetEntries: {
      roles: forStaff,
      consistency: { index: 'start', count: 'count', unless: 'linearizable' },
      recorded: 'always',
    },
    ListAudits: {
      roles: forStaff,
      consistency: { position: 'start' },
      recorded: 'always',
      hasSubscriberTwin: true,
    },
    GetTrend: { roles: forStaff, consistency: 'current', recorded: 'always', hasSubscriberTwin: true },
    FindEntries: {
      roles: forStaff,
      consistency: { size: 'end', otherwise: 'current' },
      recorded: 'always',
      hasSubscriberTwin: true,
    },
    FindOwnTokenLists: { roles: { clients: tsas }, consistency: 'local', recorded: 'never' },
    GetInclusionProof: {
      roles: forStaff,
      consistency: { size: 'size', otherwise: 'published' },
      recorded: 'always',
      hasSubscriberTwin: true,
    },
    GetConsistencyProof: {
      roles: forStaffAndTsas,
      consistency: { size: 'secondSize', otherwise: 'local' },
      recorded: 'never',
    },
    GetTile: { roles: forStaffAndTsas, consistency: 'local', recorded: 'never' },
    GetBody: { roles: forStaff, consistency: 'local', recorded: 'always', hasSubscriberTwin: true },
    // An old answer does no harm, because a TSA fetches its renewed TLS certificate weeks before it needs it.
    GetOwnCertificate: {
      roles: forStaffAndTsas,
      consistency: 'local',
      recorded: 'never',
      hasSubscriberTwin: true,
    },
    GetReceipt: {
      roles: forStaffAndTsas,
      consistency: 'current',
      recorded: 'always',
      hasSubscriberTwin: true,
    },
    GetDoubts: {
      roles: forStaffAndTsas,
      consistency: 'published',
      recorded: 'always',
      hasSubscriberTwin: true,
    },
    ListDoubts: { roles: forStaff, consistency: 'current', recorded: 'always', hasSubscriberTwin: true },
    // It is asked about records that the caller has just read, and must not delay them while there is no quorum.
    ListStandingTimes: { roles: forStaff, consistency: 'local', recorded: 'never', hasSubscriberTwin: true },
    Tail: { roles: forStaff, consistency: 'local', recorded: 'always' },
  },
  'taa.v1.ReportService': {
    ListReports: { roles: forSubscribersAndTsas, consistency: 'current', recorded: 'never' },
    GetReport: { roles: forSubscribersAndTsas, consistency: { position: 'at' }, recorded: 'never' },
  },
  'taa.v1.SubscriberService': {
    ListConcerns: { roles: { clients: subscribers }, consistency: 'current', recorded: 'never' },
  },
  'taa.v1.LabService': {
    Append: { roles: forOperators, consistency: 'local', recorded: 'never', isMutating: true },
  },
};

const SUBSCRIBER_SERVICE = 'taa.v1.SubscriberService';

type SubscriberMethod = MethodName<typeof SUBSCRIBER_SERVICE>;

type Twin = SubscriberMethod & MethodName<'taa.v1.AdminService' | 'taa.v1.LogService'>;

type RequestField<Definition> = Definition extends { requestDeserialize: (bytes: Buffer) => infer Request }
  ? keyof Request
  : never;

/** Makes the compiler demand a row for each method of proto/, and `hasSubscriberTwin` for exactly those that SubscriberService repeats. */
type Rows = {
  readonly [Service in ServiceName]: {
    readonly [
      Name in Exclude<MethodName<Service>, Service extends typeof SUBSCRIBER_SERVICE ? Twin : never>
    ]: Row<RequestField<Named<Services[Service]>[Name]>> &
      (Name extends Twin ? { hasSubscriberTwin: true } : { hasSubscriberTwin?: never });
  };
};

export interface MethodDeclaration extends Row {
  readonly service: ServiceName;
  readonly name: string;
  /** As gRPC names the method: `/taa.v1.LogService/GetTile`. */
  readonly path: string;
}

const declare = (service: ServiceName, name: string, row: Row): MethodDeclaration => ({
  ...row,
  service,
  name,
  path: `/${service}/${name}`,
});

const declared = (Object.keys(rows) as ServiceName[]).flatMap((service) =>
  Object.entries<Row>(rows[service]).map(([name, row]) => declare(service, name, row)),
);

/** A twin shares only the consistency of its row. It is not recorded, because subscribers read nothing but their own data. */
const twins = declared
  .filter(({ hasSubscriberTwin }) => hasSubscriberTwin)
  .map(({ name, consistency }) =>
    declare(SUBSCRIBER_SERVICE, name, { roles: { clients: subscribers }, consistency, recorded: 'never' }),
  );

/** Every method of every service. */
export const methods: readonly MethodDeclaration[] = [...declared, ...twins];

/** The row of each method, by its name without the service. A twin has the name of its row. */
export const methodsByName: ReadonlyMap<string, MethodDeclaration> = new Map(
  declared.map((method) => [method.name, method]),
);
