/**
 * taa.v1.SubscriberService: the API for a subscriber's staff. Responses list each field explicitly, so that fields added for operators do
 * not leak to subscribers.
 */

import { noticeTime } from '#state-machine/subscribers/outbox.js';
import { isReadBySubscriber } from '#state-machine/register/readership.js';
import { equalBytes, hexOf } from '#base/bytes.js';
import type { Concern } from '#reporting/history/concerns/concern.js';
import { NS_PER_S } from '#base/time/types.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { bytesOf, countOf, textOf } from '#platform/wire/fields.js';
import type { Concern as ConcernMessage } from '#platform/wire/gen/taa/v1/Concern.js';
import type { FindEntriesResponse } from '#platform/wire/gen/taa/v1/FindEntriesResponse.js';
import type { GetClockResponse } from '#platform/wire/gen/taa/v1/GetClockResponse.js';
import type { StoredDocument } from '#platform/wire/gen/taa/v1/StoredDocument.js';
import type { SubscriberServiceDefinition } from '#platform/wire/gen/taa/v1/SubscriberService.js';
import { clientToProto, subscriberToProto } from './admin-service.js';
import { withoutStolenAnnouncements } from './announced-units.js';
import { CallerScope, notInScope } from './caller-scope.js';
import type {
  Caller,
  ClientView,
  ClockMessage,
  HistoryBackend,
  NodeBackend,
  SubscriberView,
} from '../backend.js';
import { listDoubts } from '../doubts.js';
import type { AuthInterceptor } from '../authorize.js';
import { unary, type Answers } from '../handlers.js';
import { handleListStandingTimes, handleGetCheckpoint } from './log-service.js';
import { ownAudits, ownEvidence, ownProof, ownTrend } from './own-evidence.js';
import { withScanFallback } from './own-evidence-scan.js';
import { historyInQueue } from './history.js';
import { UnitListOwners } from './unit-list-owners.js';
import { deliveriesTo } from './deliveries.js';
import type { FairQueue, StepAside } from '../fair-queue.js';
import { recordAs } from '#state-machine/records/index.js';
import { isOld } from '#platform/wire/consistency.js';

/** A call that has its turn in the fair queue. */
interface QueuedCall {
  readonly caller: Caller;
  readonly signal: AbortSignal;
  readonly stepAside: StepAside;
  readonly history: HistoryBackend;
}

export function subscriberHandlers(backend: NodeBackend, auth: AuthInterceptor, queue: FairQueue) {
  const { admin, log, register, subscriberIndex } = backend;
  const unitListOwners = new UnitListOwners();
  const queued =
    <Request, Answer>(
      answer: (request: Request, scope: CallerScope, call: QueuedCall) => Answer | Promise<Answer>,
    ) =>
    (request: Request, caller: Caller, signal: AbortSignal): Promise<Answer> => {
      const scope = new CallerScope(admin, caller);
      return queue.run(scope.subscriber, signal, (stepAside) => {
        const history = historyInQueue(backend.history, stepAside);
        return answer(request, scope, { caller, signal, stepAside, history });
      });
    };
  return unary(auth, {
    GetStatus: () => {
      const { cluster, laboratory, node, site, logSize, clusterTimeTaiNs, reportIssuer } = admin.status();
      return { cluster, laboratory, node, site, logSize, clusterTimeTaiNs, reportIssuer };
    },
    GetGenesis: () => ({ genesis: admin.genesis(), distrustedRoots: admin.distrustedRoots() }),
    GetOwnCertificate: async (_request, caller) => ({ certificate: await backend.expiry.newest(caller) }),
    GetClock: () => measuredClock(admin.clock()),
    // Not queued: it may wait for a long time, and costs nothing meanwhile.
    GetCheckpoint: async (request, _caller, signal) =>
      pick(await handleGetCheckpoint(log, request, signal), ['note', 'size', 'members']),

    ListClients: queued(async (request, scope, { stepAside }) => {
      const wanted = textOf('device', request.device, 128);
      if (wanted !== '') scope.requireDevice(wanted);
      const views = wanted === '' ? scope.devices() : admin.clients(wanted);
      const clients = await withoutStolenAnnouncements(backend, views);
      // Only on request, because the list of devices must not wait for the index.
      const unitLists = request.withUnitLists
        ? await stepAside(() => subscriberIndex.unitLists(clients.map(({ device }) => device.id)))
        : [];
      return { clients: clients.map(ownClient), unitLists: [...unitLists] };
    }),

    ListSubscribers: queued((_request, { subscriber }) => ({
      subscribers: admin
        .subscribers()
        .filter(({ id }) => id === subscriber)
        .map(ownSubscriber),
    })),

    ListNotices: queued(async (request, scope, { stepAside }) => {
      requireSelf(request.subscriber, scope);
      const notices = admin.notices(scope.subscriber, Math.min(1_000, Math.max(1, request.count)));
      return {
        notices: notices.map((each) => ({
          notice: each.leaf,
          subscribers: each.subscribers === null ? [] : [scope.subscriber],
          timeTaiNs: String(noticeTime(each)),
        })),
        ...(request.withDeliveries && (await stepAside(() => deliveriesTo(backend, scope.subscriber)))),
      };
    }),

    GetNotice: queued(async (request, scope) => {
      requireSelf(request.subscriber, scope);
      const leaf = countOf('notice', request.notice, 0);
      if (!(await isNoticeTo(backend, leaf, scope))) throw notInScope('notice');
      const { topic, subject, text, values } = await admin.notice(leaf, scope.subscriber);
      return { topic, subject, text, values };
    }),

    ListConcerns: queued(async (_request, { subscriber }, { stepAside }) => {
      const all = await stepAside(() => subscriberIndex.concerns(subscriber));
      return { concerns: recentConcerns(all, BigInt(admin.status().clusterTimeTaiNs)).map(concernToProto) };
    }),

    ListDocuments: queued(async (_request, scope) => {
      const names = await documentsFor(backend, scope);
      const documents = (await register.documents()).flatMap(
        ({ hash, leafIndex, here }): StoredDocument[] => {
          const name = names.get(hexOf(hash));
          return name === undefined ? [] : [{ hash, leafIndex, here, name }];
        },
      );
      return { documents };
    }),

    GetDocument: queued(async (request, scope, { caller }) => {
      const hash = bytesOf('hash', request.hash, 32, 32);
      const at = countOf('at', request.at);
      if (!(await documentsFor(backend, scope)).has(hexOf(hash))) throw notInScope('document');
      const { salt, size, bytes } = await register.read(hash, at, caller);
      return { salt, size, data: bytes };
    }),

    ListAudits: queued((request, scope, { history, signal }) => ownAudits(history, request, scope, signal)),
    GetTrend: queued(async (request, scope, { history, signal }) =>
      pick(await ownTrend(history, request, scope, signal), ['steps']),
    ),
    FindEntries: queued(async (request, scope, { history, caller, signal }) => {
      const searched = { log, history: withScanFallback(history, log) };
      const found = await ownEvidence(searched, request, scope, signal, () => auth.mayContinue(caller));
      unitListOwners.learn(request.device, found.entries);
      return pick<FindEntriesResponse>(found, [
        'entries',
        'next',
        'size',
        'timeIndexPlusOne',
        'tokenMatches',
      ]);
    }),
    GetInclusionProof: queued(async (request, scope) =>
      pick(await ownProof(backend, request, scope), ['leaf', 'path', 'size']),
    ),

    GetReceipt: queued(async (request, scope) => {
      const device = textOf('device', request.device, 128);
      scope.requireDevice(device);
      return { receipt: await log.receipt(device, countOf('sequence', request.sequence, 1)) };
    }),

    // Not queued: it waits for consensus and a checkpoint, and must not hold up other subscribers.
    GetDoubts: async (request, caller, signal, freshness) => {
      const device = textOf('device', request.device, 128);
      new CallerScope(admin, caller).requireDevice(device);
      return { file: await backend.doubts.file(device, false, signal, isOld(freshness)) };
    },

    ListStandingTimes: queued(async (_request, _scope, { stepAside }) =>
      pick(await stepAside(() => handleListStandingTimes(backend)), ['timesTaiNs']),
    ),

    ListDoubts: queued((_request, scope) => {
      const own = new Set(scope.devices().map(({ device }) => device.id));
      const list = listDoubts(backend.doubts, (device) => own.has(device));
      // Without `lacksClockHistory`, because the wrong clock may be that of another subscriber.
      return pick(list, ['doubts', 'proposed', 'listedProposals', 'awaitsReview', 'kept', 'complete']);
    }),

    GetBody: queued(async (request, scope, { stepAside }) => {
      const hash = bytesOf('hash', request.hash, 32, 32);
      const device = unitListOwners.deviceOf(hash);
      const isOwnList = device !== undefined && scope.has(device);
      if (!isOwnList && !(await isBodyOf(backend, hash, scope, stepAside))) throw notInScope('text');
      const { salt, bytes } = await log.body(hash);
      return { salt, body: bytes };
    }),
  } satisfies Answers<SubscriberServiceDefinition>);
}

const pick = <Message extends object>(
  message: Message,
  fields: readonly (keyof Message)[],
): Partial<Message> => Object.fromEntries(fields.map((field) => [field, message[field]])) as Partial<Message>;

const ownClient = (view: ClientView) =>
  pick(clientToProto(view), [
    'device',
    'subscriber',
    'identity',
    'policy',
    'stopped',
    'stopReason',
    'stopOrder',
    'stopAcknowledged',
    'lastSequence',
    'connected',
    'lastVerdict',
    'lastLowNs',
    'lastHighNs',
    'keys',
    'ownPolicy',
    'units',
    'certifiedSequence',
    'certifiedTaiNs',
    'leaseEndTaiNs',
    'failed',
    'held',
    'reportedStop',
    'lastAuditTaiNs',
    'announcedUnits',
    'signerProblem',
    'tokenAudit',
    'evidenceGap',
    'group',
    'checks',
    'probed',
    'records',
    'recordingKeys',
    'recordedTokens',
    'tokenRate',
    'tokenBurst',
    'publishesLists',
    'serviceEndTaiNs',
    'retired',
    'retirementProposed',
    'stoppedByInterruption',
    'closure',
  ]);

const ownSubscriber = (view: SubscriberView) =>
  pick(subscriberToProto(view), ['subscriber', 'details', 'settledBefore', 'acknowledgedBefore', 'devices']);

/** TAA − UTC(NICT), without addresses and other details that would help an attacker to disturb the clock. */
const measuredClock = ({
  node,
  site,
  now,
  state,
  leap,
  sourceName,
  sources,
}: ClockMessage): GetClockResponse => ({
  node,
  site,
  now,
  state,
  leap,
  sourceName,
  sources: sources
    .filter(({ role }) => role === 'reference')
    .map(({ name, role, lastOffsetNs, lastUncertaintyNs, lastAgeNs }) => ({
      name,
      role,
      lastOffsetNs,
      lastUncertaintyNs,
      lastAgeNs,
    })),
});

const RECENT_NS = 400n * 86_400n * NS_PER_S;
const MAX_CONCERNS = 1_000;

/** The limit drops open concerns last, so that a console never shows "All is well" because of it. */
function recentConcerns(all: readonly Concern[], now: bigint): readonly Concern[] {
  return all
    .filter(
      ({ open, until, reported }) =>
        open || until === null || now - RECENT_NS < (until > reported ? until : reported),
    )
    .sort((a, b) => Number(a.open) - Number(b.open) || a.leaf - b.leaf)
    .slice(-MAX_CONCERNS)
    .sort((a, b) => a.leaf - b.leaf);
}

function concernToProto(concern: Concern): ConcernMessage {
  const { kind, device, node, site, number, cause, reason, open, withdrawn } = concern;
  return {
    kind,
    device,
    node,
    site,
    number,
    cause,
    reason,
    open,
    withdrawn,
    leafIndex: concern.leaf,
    sinceTaiNs: String(concern.since ?? 0n),
    untilTaiNs: String(concern.until ?? 0n),
    reportedTaiNs: String(concern.reported),
  };
}

function requireSelf(named: string, { subscriber }: CallerScope): void {
  if (named !== '' && named !== subscriber) throw notInScope('subscriber id');
}

async function isNoticeTo(
  { log }: NodeBackend,
  index: number,
  { subscriber }: CallerScope,
): Promise<boolean> {
  const [leaf] = index < log.size() ? await log.entries(index, 1) : [];
  const record = leaf === undefined ? null : recordOf(leaf);
  const notice = recordAs('notice', record);
  if (notice === null) return false;
  return !notice.has('subscribers') || notice.subscribers?.includes(subscriber) === true;
}

/**
 * The names of the documents that the subscriber may read, by hexadecimal hash. Closed entries (replaced, ended or mistaken) are left out.
 */
async function documentsFor(
  { register }: NodeBackend,
  scope: CallerScope,
): Promise<ReadonlyMap<string, string>> {
  const entries = (await register.entries()).filter(
    (entry) => entry.closedTaiNs === '0' && isReadBySubscriber(entry, scope.subscriber),
  );
  return new Map(entries.flatMap(({ documents }) => documents.map(({ hash, name }) => [hexOf(hash), name])));
}

async function isBodyOf(
  { admin, subscriberIndex }: NodeBackend,
  hash: Uint8Array,
  scope: CallerScope,
  stepAside: StepAside,
): Promise<boolean> {
  const isWanted = (own: Uint8Array | null | undefined): boolean => own != null && equalBytes(own, hash);
  const devices = scope.devices().map(({ device }) => device);
  const contacts = admin.subscribers().find(({ id }) => id === scope.subscriber)?.details;
  if (isWanted(contacts) || devices.some(({ standing: history }) => isWanted(history?.units))) return true;
  const ids = devices.map(({ id }) => id);
  return (await stepAside(() => subscriberIndex.bodies(scope.subscriber, ids))).some(isWanted);
}
