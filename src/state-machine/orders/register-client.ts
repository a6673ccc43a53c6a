import { hexOf, concat } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { hasFeature } from '#evidence/features.js';
import { IdentityError, parseIdentity } from '#evidence/identity.js';
import { orderFormat, orNull, spki, text } from '#evidence/order-fields.js';
import { orderDomain } from '#evidence/orders.js';
import type { Device } from '../model.js';
import { holdIfUnconfirmed } from '../recovery/hold.js';
import { accept, refuse, type CommandOutcome } from '../refusals.js';
import { stopIfInterrupted } from '../subscribers/interruptions.js';
import { MAX_DEVICES } from '../state.js';
import { skipEarlierNotices } from '../subscribers/subscribers.js';
import { auditPolicy, details } from './fields.js';
import { orderKind, type GivenFor } from './kind.js';
import type { ApplyContext } from '../apply-context.js';

/** The id of the device that a registration creates. The signer can compute it in advance; to others it is opaque. */
export const deviceIdOf = (nonce: Uint8Array): string =>
  `d-${hexOf(sha256(concat([orderDomain, nonce]))).slice(0, 16)}`;

/** Registers a device. The statement names the client, so it is kept as a detached body, which can be erased one day. */
export const registerClient = orderKind(
  orderFormat('registerClient', {
    /** Opaque id of the subscriber; names and contacts are in the detached body. */
    subscriber: text({ min: 1, max: 64 }),
    /** taa://<cluster>/client/<name> */
    identity: text({ max: 400 }),
    spki,
    policy: auditPolicy,
    details: orNull(details),
  }),
  {
    roles: ['admin', 'operator'],
    approval: 'routine',
    record: 'registration',
    namesClient: true,
    recordFields: (order, nonce) => ({
      device: deviceIdOf(nonce),
      subscriber: order.subscriber,
      spki: order.spki,
      policy: order.policy,
      details: order.details ?? undefined,
    }),
    details: (order) => order.details,
    introducedKeys: ({ spki }) => [spki],
    apply: (context, order, given) =>
      registerDevice(context, order, { credentials: [{ spki: order.spki, suspended: false }] }, given),
  },
);

/** @param method how the device is audited */
export function registerDevice(
  context: ApplyContext,
  order: Pick<Device, 'subscriber' | 'identity' | 'policy'>,
  method: Pick<Device, 'credentials' | 'tokenAudit'>,
  { signed, nonce, record }: GivenFor<'registration'>,
): CommandOutcome {
  const { state, genesis } = context;
  const id = deviceIdOf(nonce);
  if (!isClientOf(order.identity, genesis.clusterId)) return refuse('IDENTITY_NOT_ALLOWED');
  if (state.identities.has(order.identity) || state.devices.has(id)) return refuse('ALREADY_REGISTERED');
  if (state.devices.size >= MAX_DEVICES) return refuse('TOO_MANY_DEVICES');
  // Otherwise one person could grant policy overrides at registration that need several signatures afterwards.
  if (Object.keys(order.policy).length > 0 && (state.policy.approvals?.permits?.signatures ?? 1) > 1)
    return refuse(
      'POLICY_NOT_ALLOWED',
      'register it without exceptions, then set them with taactl client set-policy',
    );
  const statement = context.detached(signed.statement);
  const leaf = record({ statement: undefined, statementHash: statement.hash });
  context.bodies.push(statement);
  const device: Device = {
    id,
    subscriber: order.subscriber,
    identity: order.identity,
    ...method,
    policy: order.policy,
    stop: null,
    lastSequence: 0,
    ...(hasFeature(state.version, 'clockFindings') && { registeredAt: context.time }),
  };
  const entry = { device, sessions: [], recent: [] };
  skipEarlierNotices(context, order.subscriber);
  state.devices.set(id, entry);
  state.identities.set(order.identity, id);
  context.events.push({ kind: 'deviceChanged', device });
  if (!holdIfUnconfirmed(context, entry)) stopIfInterrupted(context, entry);
  return accept(leaf);
}

function isClientOf(uri: string, clusterId: string): boolean {
  try {
    const identity = parseIdentity(uri);
    return identity.role === 'client' && identity.clusterId === clusterId;
  } catch (error) {
    if (error instanceof IdentityError) return false;
    throw error;
  }
}
