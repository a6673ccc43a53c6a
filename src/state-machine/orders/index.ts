/**
 * The list of all orders. Each order is defined once, in its own file. The type `Order`, the encoding, the permitted roles, the effects and
 * the auditors' checks all derive from this list. The fields of orders about members and people are declared in src/evidence, which follows
 * them offline (see src/evidence/members/membership-orders.ts for the reason).
 */

import type { LeafIndex } from '#audit/types.js';
import { CborError, type CborObject } from '#base/cbor.js';
import type { CborReader } from '#base/cbor-reader.js';
import { equalBytes } from '#base/bytes.js';
import type { Role } from '#evidence/identity.js';
import { decodeOrder, encodeOrder, type OrderHead, type SignedOrder } from '#evidence/orders.js';
import type { People, Person } from '#evidence/members/people.js';
import { personOrders } from '#evidence/members/person-orders.js';
import { SINGLE_SIGNATURE, type ApprovalRequirement, type OrderAboutPerson } from '../approval/approvals.js';
import type { Approvals } from '../model.js';
import type { RecordType } from '../records.js';
import { refuse, type CommandOutcome, type CommandRefusal } from '../refusals.js';
import { refusalOfKey } from '../members/retired-keys.js';
import { OLDEST_VERSION, SUPPORTED_VERSION, type State } from '../state.js';
import type { ApplyContext } from '../apply-context.js';
import { addCredential } from './add-credential.js';
import { addDoubt } from './add-doubt.js';
import { addNode } from './add-node.js';
import { approveLeapTable } from './approve-leap-table.js';
import { approveOrder } from './approve-order.js';
import { changeEntry } from './change-entry.js';
import { closeEntry } from './close-entry.js';
import { closeService } from './close-service.js';
import { compromiseKey } from './compromise-key.js';
import { confirmDoubt } from './confirm-doubt.js';
import { correctDoubt } from './correct-doubt.js';
import { deregisterClient } from './deregister-client.js';
import { distrustRoot } from './distrust-root.js';
import { recordCeremony } from './record-ceremony.js';
import { enterDoubts } from './enter-doubts.js';
import { enterLeap } from './enter-leap.js';
import { eraseDocument } from './erase-document.js';
import { eraseSubscriber } from './erase-subscriber.js';
import { importCircularT } from './import-circular-t.js';
import { importCommonView } from './import-common-view.js';
import type { OrderContext, OrderKind } from './kind.js';
import { openEntry } from './open-entry.js';
import { noteForReport } from './note-for-report.js';
import { preferSite } from './prefer-site.js';
import { promoteNode } from './promote-node.js';
import { raiseVersion } from './raise-version.js';
import { registerClient } from './register-client.js';
import { registerPerson } from './register-person.js';
import { registerSubscriberPerson } from './register-subscriber-person.js';
import { registerTokenClient } from './register-token-client.js';
import { recordKeyLoss } from './record-key-loss.js';
import { registerUnits } from './register-units.js';
import { releaseClient } from './release-client.js';
import { releaseClock } from './release-clock.js';
import { releaseHeld } from './release-held.js';
import { rejectOrder } from './reject-order.js';
import { removeNode } from './remove-node.js';
import { renewIssuer } from './renew-issuer.js';
import { replaceNode } from './replace-node.js';
import { restoreCredential } from './restore-credential.js';
import { restorePerson } from './restore-person.js';
import { revokeCredential } from './revoke-credential.js';
import { resumeService } from './resume-service.js';
import { rotatePerson } from './rotate-person.js';
import { sendNotice } from './send-notice.js';
import { setClusterPolicy } from './set-cluster-policy.js';
import { setCoverage } from './set-coverage.js';
import { setDevicePolicy } from './set-device-policy.js';
import { setNoticeText } from './set-notice-text.js';
import { setPersonTlsKey } from './set-person-tls-key.js';
import { setSubscriber } from './set-subscriber.js';
import { setTokenUrl } from './set-token-url.js';
import { stopClient } from './stop-client.js';
import { suspendCredential } from './suspend-credential.js';
import { suspendPerson } from './suspend-person.js';
import { suspendService } from './suspend-service.js';
import { terminateService } from './terminate-service.js';
import { withdrawDoubt } from './withdraw-doubt.js';
import { withdrawOrder } from './withdraw-order.js';
import { setTokenQuota } from './set-token-quota.js';
import { setListPublication } from './set-list-publication.js';

const kinds = {
  registerClient,
  deregisterClient,
  setDevicePolicy,
  stopClient,
  releaseClient,
  suspendService,
  resumeService,
  terminateService,
  addCredential,
  suspendCredential,
  restoreCredential,
  revokeCredential,
  registerUnits,
  setSubscriber,
  sendNotice,
  setNoticeText,
  compromiseKey,
  setClusterPolicy,
  releaseClock,
  approveLeapTable,
  enterLeap,
  importCommonView,
  importCircularT,
  addNode,
  removeNode,
  replaceNode,
  promoteNode,
  renewIssuer,
  preferSite,
  raiseVersion,
  noteForReport,
  registerPerson,
  registerSubscriberPerson,
  suspendPerson,
  restorePerson,
  rotatePerson,
  approveOrder,
  rejectOrder,
  withdrawOrder,
  openEntry,
  changeEntry,
  closeEntry,
  eraseDocument,
  eraseSubscriber,
  releaseHeld,
  correctDoubt,
  withdrawDoubt,
  enterDoubts,
  registerTokenClient,
  setTokenUrl,
  distrustRoot,
  recordCeremony,
  setPersonTlsKey,
  addDoubt,
  setCoverage,
  recordKeyLoss,
  setTokenQuota,
  setListPublication,
  confirmDoubt,
  closeService,
};

type Values = { [N in keyof typeof kinds]: (typeof kinds)[N] extends OrderKind<N, infer V> ? V : never };
const byName: { readonly [N in keyof Values]: OrderKind<N, Values[N]> } = kinds;

export type OrderName = keyof Values;
/** Any order, or only those with the names `N`. */
export type Order<N extends OrderName = OrderName> = { [P in N]: { readonly command: P } & Values[P] }[N];

/** An order with its envelope: what a person signs. */
export interface OrderStatement extends OrderHead {
  readonly order: Order;
}

export const orderNames: readonly OrderName[] = Object.values(kinds).map(({ command }) => command);

/** The state machine version that introduced an order. */
const knownSince = (name: OrderName): number => byName[name].since ?? OLDEST_VERSION;

/** The state machine version that this order needs with these particular values. */
export const versionFor = <N extends OrderName>(order: Order<N>): number =>
  Math.max(knownSince(order.command), byName[order.command].requiredVersion?.(order) ?? 0);

const isAboutPerson = (order: { readonly command: string }): order is OrderAboutPerson =>
  order.command in personOrders || order.command === 'setPersonTlsKey';

/**
 * How many people must sign the order, and who may.
 * @param hasWaited an order that has had to wait never needs fewer signatures later
 */
export function approvalRequirementOf<N extends OrderName>(
  order: Order<N>,
  people: People,
  approvals: Approvals,
  hasWaited: boolean,
): ApprovalRequirement {
  const { approval: usual, approvalOf, needsFullApproval } = byName[order.command];
  const approval = approvalOf?.(order) ?? usual;
  const approvalClass =
    approval === 'atOnce' && (hasWaited || needsFullApproval?.(order, people, approvals) === true)
      ? 'permits'
      : approval;
  return {
    approval: approvalClass === 'atOnce' ? SINGLE_SIGNATURE : (approvals[approvalClass] ?? SINGLE_SIGNATURE),
    about: isAboutPerson(order) ? order : null,
  };
}

/** Why a waiting order ended without a vote. */
export type Lapse = 'EXPIRED' | 'SIGNER_SUSPENDED' | 'SIGNER_KEY_REPLACED' | 'OVERTAKEN' | 'RECOVERY';

/**
 * Why an order that takes effect ends a waiting order, or null if it does not. Suspending a signer or replacing their key ends it, because
 * the key may be in other hands and the other signers may have been misled.
 * @param waiting null if its statement is unknown, which means that it is a registration
 */
export function lapseCausedBy<N extends OrderName>(
  order: Order<N>,
  waiting: Order | null,
  signers: readonly string[],
): Lapse | null {
  if (isAboutPerson(order) && signers.includes(order.name)) {
    if (order.command === 'suspendPerson') return 'SIGNER_SUSPENDED';
    if (order.command === 'rotatePerson') return 'SIGNER_KEY_REPLACED';
  }
  const ended = byName[order.command].supersedes?.(order);
  if (ended === undefined || waiting === null) return null;
  const fields = new Map<string, unknown>(Object.entries(waiting));
  const isMeant = Object.entries(ended).every(([field, value]) => isSame(fields.get(field), value));
  return isMeant ? 'OVERTAKEN' : null;
}

const isSame = (a: unknown, b: string | Uint8Array): boolean =>
  a instanceof Uint8Array && b instanceof Uint8Array ? equalBytes(a, b) : a === b;

/** Whether the order's statement names a client, and so must not be stored in the log. */
export const namesClient = (name: OrderName): boolean => byName[name].namesClient === true;

/** For the table of docs/reference/access.md. */
export const orderRules = Object.values(kinds).map(({ command, keys, notes, record, roles, approval }) => ({
  command,
  keys,
  notes,
  record,
  roles,
  approval,
}));

export const mayOrder = (role: Role, name: OrderName): boolean =>
  byName[name].roles.some((allowed) => allowed === role);

/** Null unless the cluster is closed, and the order is not one that it still accepts. */
export const refusalAfterClosing = <N extends OrderName>(
  { closed }: State,
  order: Order<N>,
): CommandRefusal | null =>
  closed === undefined || byName[order.command].outlivesClosing?.(order) === true
    ? null
    : refuse('CLUSTER_CLOSED');

/** @throws CborError */
export const readOrder = (name: OrderName, body: CborReader): Order => byName[name].read(body);

/** The type of the record that an order makes. */
export const recordTypeOf = (name: OrderName): RecordType => byName[name].record;

// ---- encoding ------------------------------------------------------------------------------------------------------

const bodyOf = <N extends OrderName>(order: Order<N>) => byName[order.command].write(order);

export const statementOf = ({ order, ...head }: OrderStatement): Uint8Array =>
  encodeOrder(head, order.command, bodyOf(order));

/**
 * @param version the state machine version. Orders of later versions are unreadable even if this program knows them, because older programs
 * cannot read them and all nodes must record the same refusal
 * @throws CborError
 */
export function decodeOrderStatement(statement: Uint8Array, version = SUPPORTED_VERSION): OrderStatement {
  const known = orderNames.filter((name) => knownSince(name) <= version);
  const read = decodeOrder(
    statement,
    known.map((command) => ({ command, read: (body: CborReader): Order => readOrder(command, body) })),
  );
  if (versionFor(read.order) <= version) return read;
  throw new CborError('unknownKey', read.order.command, `needs version ${versionFor(read.order)}`);
}

// ---- effect and record ---------------------------------------------------------------------------------------------

/** An order as it was signed and submitted. */
export interface SubmittedOrder {
  readonly by: Person;
  readonly signed: SignedOrder;
  readonly nonce: Uint8Array;
  /** The detached body with its salt; both empty if the order names none. */
  readonly body: Uint8Array;
  readonly bodySalt: Uint8Array;
  /** See `OrderContext`. */
  readonly proposal?: LeafIndex;
  readonly vote: OrderContext['vote'];
}

/** The hash of the detached body that an order names, or null. */
export const detailsOf = <N extends OrderName>(order: Order<N>): Uint8Array | null =>
  byName[order.command].details?.(order) ?? null;

/** The documents that an order names, see `Rules.documents`. */
export const documentsNamedBy = <N extends OrderName>(order: Order<N>): readonly Uint8Array[] =>
  byName[order.command].documents?.(order) ?? [];

/** Applies an order and, if it is accepted, stores its detached body. The body of an order that waited is already stored. */
export function applyOrder<N extends OrderName>(
  context: ApplyContext,
  order: Order<N>,
  submitted: SubmittedOrder,
): CommandOutcome {
  const { body, bodySalt, proposal } = submitted;
  const closed = refusalAfterClosing(context.state, order);
  if (closed !== null) return closed;
  for (const spki of byName[order.command].introducedKeys?.(order, body, context.state.version) ?? []) {
    const refusal = refusalOfKey(context.state, spki);
    if (refusal !== null) return refusal;
  }
  const outcome = byName[order.command].apply(context, order, createOrderContext(context, order, submitted));
  const hash = detailsOf(order);
  if (outcome.ok && hash !== null && proposal === undefined)
    context.bodies.push({ hash, salt: bodySalt, bytes: body });
  return outcome;
}

export function createOrderContext<N extends OrderName>(
  context: ApplyContext,
  order: Order<N>,
  submitted: SubmittedOrder,
): OrderContext {
  const { signed, nonce, proposal } = submitted;
  const { type, fields } = recordOf(order, nonce);
  // `orderKind` has checked these fields against the declaration of the record.
  return {
    ...submitted,
    record: (more) => context.record(type, { ...fields, ...signed, proposal, ...more } as never),
  };
}

/**
 * The type of the order's record, and the fields that it copies from the order.
 * @param nonce the nonce of the order's statement
 */
export function recordOf<N extends OrderName>(
  order: Order<N>,
  nonce: Uint8Array,
): { readonly type: RecordType; readonly fields: CborObject } {
  const { record, recordFields } = byName[order.command];
  return { type: record, fields: recordFields(order, nonce) };
}
