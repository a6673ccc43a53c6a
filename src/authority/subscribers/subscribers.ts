/** How far the subscribers have been told: what nodes testify of messages that they sent, and what devices acknowledge. */

import type { LeafIndex } from '../../audit/types.js';
import { equalBytes } from '../../base/bytes.js';
import { isNoticeSigned } from '../../verify/device-statements.js';
import { noticesTo, type Notice, type Outbox } from './outbox.js';
import { noticeLeaf } from '../recovery/numbers.js';
import { accept, refuse, type CommandOutcome } from '../refusals.js';
import { keysInUse, type State } from '../state.js';
import type { Testimony } from '../commands/node-commands.js';
import type { Turn } from '../apply-context.js';

type Of<K extends Testimony['kind']> = Extract<Testimony, { kind: K }>;

export interface SubscriberState {
  /** SHA-256(salt ‖ body) of name, language and contacts; null: only the SDK reaches them. */
  readonly details: Uint8Array | null;
  /** For each contact, in the order of the details: the notices before this leaf are settled. */
  readonly contacts: readonly LeafIndex[];
  /** A device of theirs has acknowledged the notices before this leaf. */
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

/** The first device of a subscriber is not told what was told before it came. Call it before the device is there. */
export function welcome({ state, nextLeaf }: Turn, subscriber: string): void {
  const { subscribers, notices } = state.outbox;
  if (hasDevice(state, subscriber)) return;
  if (subscribers.has(subscriber) || notices.length > 0)
    subscribers.set(subscriber, { ...subscriberIn(state.outbox, subscriber), acknowledged: nextLeaf });
}

/** Whoever has neither contacts nor a device leaves the list. Otherwise invented names would fill it for good. */
export function farewell(state: State, subscriber: string): void {
  const { subscribers } = state.outbox;
  if (subscribers.get(subscriber)?.details === null && !hasDevice(state, subscriber))
    subscribers.delete(subscriber);
}

const hasDevice = ({ devices }: State, subscriber: string): boolean =>
  [...devices.values()].some(({ device }) => device.subscriber === subscriber);

/** What a subscriber has still to be told. */
export interface Mailbox {
  readonly details: Uint8Array | null;
  /** By contact, in the order of the details. */
  readonly contacts: readonly (readonly Notice[])[];
  /** By the SDK: what no device of theirs has acknowledged. */
  readonly devices: readonly Notice[];
}

/** Notices of a mailbox that are looked at together. */
const A_MAILFUL = 100;

export function mailboxOf(outbox: Outbox, subscriber: string): Mailbox {
  const { details, contacts, acknowledged } = subscriberIn(outbox, subscriber);
  const from = (leaf: LeafIndex): readonly Notice[] => noticesTo(outbox, subscriber, leaf, A_MAILFUL);
  return { details, contacts: contacts.map(from), devices: from(acknowledged) };
}

/**
 * Each message that arrived, never will, or is held up. Who is told by a server that accepts everything and delivers nothing cannot be known here.
 * What was said before, or of contacts that are others by now, is left out.
 */
export function noticesSent(turn: Turn, { results }: Of<'noticesSent'>): CommandOutcome {
  const { outbox } = turn.state;
  const news = results.filter((result) => {
    const { details, contacts } = subscriberIn(outbox, result.subscriber);
    const settled = contacts[result.contact];
    if (details === null || !equalBytes(details, result.details)) return false;
    if (settled === undefined || result.notice < settled) return false;
    const [owed] = noticesTo(outbox, result.subscriber, result.notice, 1);
    if (owed?.leaf !== result.notice) return false;
    if (result.outcome === 'deferred') return true;
    outbox.subscribers.set(result.subscriber, {
      ...subscriberIn(outbox, result.subscriber),
      contacts: contacts.with(result.contact, result.notice + 1),
    });
    return true;
  });
  if (news.length === 0) return accept(null);
  return accept(turn.record('noticesSent', { results: news.map((result) => ({ ...result })) }));
}

/** Stands for all earlier notices as well: a device gets them in their order. */
export function acknowledgeNotice(turn: Turn, command: Of<'noticeAcknowledged'>): CommandOutcome {
  const { state, genesis, deps } = turn;
  const device = state.devices.get(command.device)?.device;
  if (device === undefined) return refuse('DEVICE_UNKNOWN');
  const known = subscriberIn(state.outbox, device.subscriber);
  const notice = noticeLeaf(state.recoveries, command.notice);
  if (notice === null) return refuse('NOTICE_UNKNOWN');
  if (notice < known.acknowledged) return accept(null);
  const [owed] = noticesTo(state.outbox, device.subscriber, notice, 1);
  if (owed?.leaf !== notice) return refuse('NOTICE_UNKNOWN');
  if (!isNoticeSigned(genesis.clusterId, command, keysInUse(device), deps.verifier))
    return refuse('NOT_SIGNED_BY_DEVICE');
  const { statement, signature } = command;
  // The device signed the number, which differs from the leaf after a recovery.
  const number = command.notice === notice ? undefined : command.notice;
  const leaf = turn.record('noticeAcknowledgement', {
    device: device.id,
    notice,
    number,
    statement,
    signature,
  });
  state.outbox.subscribers.set(device.subscriber, { ...known, acknowledged: notice + 1 });
  return accept(leaf);
}
