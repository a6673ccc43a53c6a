/** Tracks the delivery of notices to each subscriber: the results that nodes report, and the acknowledgements of devices. */

import type { LeafIndex } from '#audit/types.js';
import { equalBytes } from '#base/bytes.js';
import { isNoticeSigned } from '#evidence/device-statements.js';
import { noticesTo, type Notice, type Outbox } from './outbox.js';
import { noticeLeaf } from '../recovery/numbers.js';
import { accept, refuse, type CommandOutcome } from '../refusals.js';
import { keysInUse, type State } from '../state.js';
import type { NodeCommand } from '../commands/node-commands.js';
import type { ApplyContext } from '../apply-context.js';

type Of<K extends NodeCommand['kind']> = Extract<NodeCommand, { kind: K }>;

export interface SubscriberState {
  /** SHA-256(salt ‖ body) of name, language and contacts; null if the subscriber is reached only through the SDK. */
  readonly details: Uint8Array | null;
  /** For each contact, in the order of the details: the leaf before which no notice remains to be sent. */
  readonly contacts: readonly LeafIndex[];
  /** A device of the subscriber has acknowledged the notices before this leaf. */
  readonly acknowledged: LeafIndex;
}

/** The limit keeps an operator's key from filling the memory of all nodes. */
export const MAX_SUBSCRIBERS = 4_096;

const unknown: SubscriberState = { details: null, contacts: [], acknowledged: 0 };

export const subscriberStateOf = (
  subscribers: ReadonlyMap<string, SubscriberState>,
  name: string,
): SubscriberState => subscribers.get(name) ?? unknown;

export const subscriberIn = ({ subscribers }: Outbox, name: string): SubscriberState =>
  subscriberStateOf(subscribers, name);

/** Keeps a subscriber's first device from receiving notices that predate it. Call this before the device is added. */
export function skipEarlierNotices({ state, nextLeaf }: ApplyContext, subscriber: string): void {
  const { subscribers, notices } = state.outbox;
  if (hasDevice(state, subscriber)) return;
  if (subscribers.has(subscriber) || notices.length > 0)
    subscribers.set(subscriber, { ...subscriberIn(state.outbox, subscriber), acknowledged: nextLeaf });
}

/** Removes a subscriber that has neither contacts nor a device. Otherwise invented names would fill the list permanently. */
export function removeSubscriberIfUnused(state: State, subscriber: string): void {
  const { subscribers } = state.outbox;
  if (subscribers.get(subscriber)?.details === null && !hasDevice(state, subscriber))
    subscribers.delete(subscriber);
}

const hasDevice = ({ devices }: State, subscriber: string): boolean =>
  [...devices.values()].some(({ device }) => device.subscriber === subscriber);

/** A subscriber's undelivered notices. */
export interface Mailbox {
  readonly details: Uint8Array | null;
  /** By contact, in the order of the details. */
  readonly contacts: readonly (readonly Notice[])[];
  /** For the SDK: the notices that none of the subscriber's devices has acknowledged. */
  readonly devices: readonly Notice[];
}

/** The most notices in each list of a mailbox. */
const MAILBOX_PAGE_SIZE = 100;

export function mailboxOf(outbox: Outbox, subscriber: string): Mailbox {
  const { details, contacts, acknowledged } = subscriberIn(outbox, subscriber);
  const from = (leaf: LeafIndex): readonly Notice[] => noticesTo(outbox, subscriber, leaf, MAILBOX_PAGE_SIZE);
  return { details, contacts: contacts.map(from), devices: from(acknowledged) };
}

/**
 * Records the delivery results that a node reports, except duplicates and results for contacts that have changed since. A server that
 * accepts messages and then drops them cannot be detected here.
 */
export function noticesSent(context: ApplyContext, { results }: Of<'noticesSent'>): CommandOutcome {
  const { outbox } = context.state;
  const newResults = results.filter((result) => {
    const { details, contacts } = subscriberIn(outbox, result.subscriber);
    const settled = contacts[result.contact];
    if (details === null || !equalBytes(details, result.details)) return false;
    if (settled === undefined || result.notice < settled) return false;
    const [queued] = noticesTo(outbox, result.subscriber, result.notice, 1);
    if (queued?.leaf !== result.notice) return false;
    if (result.outcome === 'deferred') return true;
    outbox.subscribers.set(result.subscriber, {
      ...subscriberIn(outbox, result.subscriber),
      contacts: contacts.with(result.contact, result.notice + 1),
    });
    return true;
  });
  if (newResults.length === 0) return accept(null);
  return accept(context.record('noticesSent', { results: newResults.map((result) => ({ ...result })) }));
}

/** An acknowledgement covers all earlier notices as well, because a device receives them in order. */
export function acknowledgeNotice(context: ApplyContext, command: Of<'noticeAcknowledged'>): CommandOutcome {
  const { state, genesis, deps } = context;
  const device = state.devices.get(command.device)?.device;
  if (device === undefined) return refuse('DEVICE_UNKNOWN');
  const known = subscriberIn(state.outbox, device.subscriber);
  const notice = noticeLeaf(state.recoveries, command.notice);
  if (notice === null) return refuse('NOTICE_UNKNOWN');
  if (notice < known.acknowledged) return accept(null);
  const [queued] = noticesTo(state.outbox, device.subscriber, notice, 1);
  if (queued?.leaf !== notice) return refuse('NOTICE_UNKNOWN');
  if (!isNoticeSigned(genesis.clusterId, command, keysInUse(device), deps.verifier))
    return refuse('NOT_SIGNED_BY_DEVICE');
  // The device signed the number, which differs from the leaf after a recovery.
  const number = command.notice === notice ? undefined : command.notice;
  const leaf = context.record('noticeAcknowledgement', { ...command, kind: undefined, notice, number });
  state.outbox.subscribers.set(device.subscriber, { ...known, acknowledged: notice + 1 });
  return accept(leaf);
}
