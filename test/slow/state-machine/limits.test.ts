/** Tests the commands that the state machine refuses when one of its large tables is full. As in test/medium, the sizes are literal numbers. */

import test from 'ava';
import { sha256 } from '#base/crypto.js';
import type { NewEntry } from '#state-machine/entries/register.js';
import type { Order } from '#state-machine/orders/index.js';
import { encodeDetails } from '#state-machine/subscribers/details.js';
import { text } from '../../support/evidence/random.js';
import { orderWith } from '../../support/state-machine/clock-evidence-story.js';
import { Cluster, detailOf, S, type Step } from '../../support/state-machine/cluster.js';

function requireAccepted(step: Step): void {
  if (!step.accepted) throw new Error(`${step.reason} came before the limit: ${detailOf(step)}`);
}

/** Opens the entries, with as many in each order as one order takes. */
function openEntries(cluster: Cluster, entries: readonly NewEntry[], perOrder: number): void {
  for (let start = 0; start < entries.length; start += perOrder) {
    const order: Order = { command: 'openEntry', entries: entries.slice(start, start + perOrder) };
    requireAccepted(cluster.order('olga', order));
  }
}

/** The fields by which an order names the first entry of the register. */
function firstEntry(cluster: Cluster) {
  const after = cluster.stateMachine.register().entries.get(1)?.changed ?? 0;
  return { entry: 1, kind: 'training', after } as const;
}

test('orders open at most 3,840 entries of the register, and a closed entry makes room', (t) => {
  const cluster = new Cluster();
  const training: NewEntry = { kind: 'training', fields: {} };
  const openOne = (): Step => cluster.order('olga', { command: 'openEntry', entries: [training] });
  openEntries(cluster, Array<NewEntry>(3_840).fill(training), 100);
  const refused = openOne();
  t.is(refused.reason, 'REGISTER_FULL');
  t.regex(detailOf(refused), /open entries/);

  cluster.order('olga', { command: 'closeEntry', ...firstEntry(cluster), outcome: 'done', reason: 'held' });
  t.true(openOne().accepted);
});

test('the register names at most 65,536 documents, whether an entry is opened or changed', (t) => {
  const cluster = new Cluster();
  const document = (number: number): Uint8Array => sha256(text(`document ${number}`));
  const entries = Array.from({ length: 1_024 }, (_, entry): NewEntry => {
    const documents = Array.from({ length: 64 }, (_unused, file) => document(64 * entry + file));
    return { kind: 'training', fields: { documents } };
  });
  openEntries(cluster, entries, 7);

  const ordersNaming = (documents: readonly Uint8Array[]): readonly Order[] => [
    { command: 'openEntry', entries: [{ kind: 'training', fields: { documents } }] },
    { command: 'changeEntry', ...firstEntry(cluster), stage: null, change: { documents } },
  ];
  for (const order of ordersNaming([document(65_536)])) {
    const refused = cluster.order('olga', order);
    t.is(refused.reason, 'REGISTER_FULL', order.command);
    t.regex(detailOf(refused), /documents/);
  }
  for (const order of ordersNaming([document(7)]))
    t.true(cluster.order('olga', order).accepted, `${order.command} with a known document`);
});

const subscriberDetails = encodeDetails({ name: 'Example Ltd', language: 'en', contacts: [] });

/** Each call salts the details anew, so the cluster keeps one more body of personal data. */
function setSubscriber(cluster: Cluster, subscriber: string): Step {
  // A second passes, because a person has only so many orders that have not expired yet.
  cluster.now += S;
  const replaces = cluster.stateMachine.subscribers().get(subscriber)?.details ?? null;
  const order = (details: Uint8Array): Order => ({
    command: 'setSubscriber',
    subscriber,
    replaces,
    details,
    again: null,
  });
  return orderWith(cluster, 'olga', order, subscriberDetails);
}

test('at most 4,096 subscribers have details, and at most 16,384 versions of their details are kept', (t) => {
  const cluster = new Cluster();
  for (let number = 0; number < 4_096; number++) requireAccepted(setSubscriber(cluster, `s-${number}`));
  t.is(setSubscriber(cluster, 'one-more').reason, 'TOO_MANY_SUBSCRIBERS');

  for (let kept = 4_096; kept < 16_384; kept++) requireAccepted(setSubscriber(cluster, 's-0'));
  const refused = setSubscriber(cluster, 's-0');
  t.is(refused.reason, 'TOO_MANY_SUBSCRIBERS');
  t.regex(detailOf(refused), /taactl subscriber erase/);

  const two = { signatures: 2, roles: ['admin', 'security-officer'] } as const;
  const change = { audit: {}, approvals: { permits: two, routine: two } };
  requireAccepted(cluster.order('ada', { command: 'setClusterPolicy', basedOn: 1, change }));
  t.is(setSubscriber(cluster, 's-0').reason, 'TOO_MANY_SUBSCRIBERS', 'an order that would wait');
});
