/** Tests the register in the state machine: its entries and documents, and the orders that change them. */

import test from 'ava';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { taiNs } from '#base/time/types.js';
import { initialState } from '#state-machine/genesis-state.js';
import type { Order } from '#state-machine/orders/index.js';
import { MAX_ENTRIES } from '#state-machine/entries/entry-rows.js';
import { registerDocument, openIncident, type NewEntry } from '#state-machine/entries/register.js';
import { decodeState, encodeState } from '#state-machine/snapshot.js';
import { ApplyContext } from '#state-machine/apply-context.js';
import { sha256 } from '#base/crypto.js';
import type { Entry } from '#state-machine/register/entry.js';
import { hex, text } from '../../../support/evidence/random.js';
import {
  Cluster,
  S,
  clusterId,
  deps,
  detailOf,
  genesisOf,
  typesOf,
  type Step,
} from '../../../support/state-machine/cluster.js';

const DAY = 86_400n * S;
const document = (name: string): Uint8Array => sha256(text(name));

const open = (...entries: NewEntry[]): Order => ({ command: 'openEntry', entries });
const building: NewEntry = {
  kind: 'fire-resistance',
  fields: { sites: ['tokyo'], responsible: 'olga', until: 21_000, documents: [document('plan')] },
};

function registerOf(version = SUPPORTED_VERSION) {
  const cluster = new Cluster({ ...genesisOf(), stateMachineVersion: version });
  const entry = (number: number): Entry => {
    const found = cluster.stateMachine.register().entries.get(number);
    if (found === undefined) throw new Error(`there is no entry ${number}`);
    return found;
  };
  const step = (number: number) => {
    const { kind, changed: after } = entry(number);
    return { entry: number, kind, after };
  };
  const change = (number: number, fields: Partial<Entry>, stage: string | null = null): Order => ({
    command: 'changeEntry',
    ...step(number),
    stage,
    change: fields,
  });
  const close = (number: number): Order => ({
    command: 'closeEntry',
    ...step(number),
    outcome: 'done',
    reason: 'finished',
  });
  const by = (name: string, order: Order): Step => cluster.order(name, order);
  return { cluster, entry, change, close, by };
}

test('entries are numbered, change, and end; each step is a record with its signature', (t) => {
  const { cluster, entry, change, close, by } = registerOf();
  const opened = by('olga', open(building, { kind: 'training', fields: {} }));
  t.deepEqual(typesOf(opened), ['entryOpened']);
  t.like(Object.fromEntries(opened.records[0] ?? []), { first: 1, signer: 'olga' });
  t.like(entry(1), { kind: 'fire-resistance', stage: 'valid', readers: 'auditors', opened: opened.leaf });
  t.like(entry(2), { kind: 'training', sites: [], documents: [], closed: null });
  cluster.restart();
  const changed = by('ada', change(1, { until: null, documents: [document('new plan')] }));
  t.deepEqual(typesOf(changed), ['entryChanged']);
  t.like(entry(1), { until: null, responsible: 'olga', changed: changed.leaf, opened: opened.leaf });
  t.deepEqual(typesOf(by('olga', close(1))), ['entryClosed']);
  t.is(entry(1).closed, cluster.now);
  t.deepEqual(
    [...cluster.stateMachine.register().documents.keys()],
    [hex(document('plan')), hex(document('new plan'))],
  );
});

test('an invalid entry is refused with the reason, and the order leaves no trace in the register', (t) => {
  const { cluster, by } = registerOf();
  const refusals: readonly (readonly [NewEntry['fields'], RegExp])[] = [
    [{ responsible: 'nobody' }, /nobody is not registered, or suspended/],
    [{ of: 7 }, /there is no entry 7/],
    [{ from: 20_001, until: 20_000 }, /last day comes before its first/],
  ];
  for (const [fields, said] of refusals) {
    const refused = by('olga', open(building, { kind: 'finding', fields }));
    t.is(refused.reason, 'ENTRY_NOT_ALLOWED');
    t.regex(detailOf(refused), said);
  }
  t.is(by('olga', open()).reason, 'ENTRY_NOT_ALLOWED');
  t.is(by('audrey', open(building)).reason, 'ROLE_NOT_ALLOWED');
  t.is(cluster.stateMachine.register().snapshot(), undefined);
});

test('an entry cannot be changed or closed if it has changed since the signer saw it', (t) => {
  const { entry, change, close, by } = registerOf();
  by('olga', open({ kind: 'incident', fields: {} }));
  const seen = change(1, {}, 'contained');
  const alsoSeen = close(1);
  t.true(by('olga', seen).accepted);
  t.is(by('ada', alsoSeen).reason, 'ENTRY_CHANGED');
  t.is(by('ada', change(1, {}, 'planned')).reason, 'ENTRY_NOT_ALLOWED');
  t.is(entry(1).stage, 'contained');
  t.true(by('ada', close(1)).accepted);
  t.is(by('olga', close(1)).reason, 'ENTRY_CLOSED');
  t.is(by('olga', change(1, {})).reason, 'ENTRY_CLOSED');
  const other = { entry: 1, kind: 'training', after: 1, outcome: 'done', reason: '' } as const;
  t.is(by('olga', { command: 'closeEntry', ...other }).reason, 'ENTRY_UNKNOWN');
});

test('the kind of an entry says how many must agree to a step', (t) => {
  const { cluster, close, by } = registerOf();
  const two = { signatures: 2, roles: ['admin', 'operator'] } as const;
  by('ada', { command: 'setClusterPolicy', basedOn: 1, change: { audit: {}, approvals: { permits: two } } });
  t.deepEqual(typesOf(by('olga', open({ kind: 'finding', fields: {} }))), ['entryOpened']);
  const closing = by('olga', close(1));
  t.deepEqual(typesOf(closing), ['orderProposed']);
  const waiting = closing.records[0]?.get('waiting') as Uint8Array;
  t.deepEqual(typesOf(by('ada', { command: 'approveOrder', waiting })), ['orderVote', 'entryClosed']);
  t.not(cluster.stateMachine.register().entries.get(1)?.closed, null);
});

test('subscribers hear of an incident that concerns them: its beginning, the expected recovery, its end', (t) => {
  const { cluster, change, close, by } = registerOf();
  const since = cluster.now - 3600n * S;
  const expected = cluster.now + 7200n * S;
  by('olga', open({ kind: 'incident', fields: {} }));
  const opened = by('olga', open({ kind: 'incident', fields: { subscribers: ['s-1'], since, expected } }));
  t.deepEqual(typesOf(opened), ['entryOpened', 'notice']);
  t.like(Object.fromEntries(opened.records[1] ?? []), { kind: 'incidentOpened', subscribers: ['s-1'] });
  t.deepEqual(typesOf(by('olga', change(2, {}, 'contained'))), ['entryChanged']);
  const unnamed = by('olga', change(2, { expected: expected + S }));
  t.is(unnamed.reason, 'ENTRY_NOT_ALLOWED', 'each stage has its own number of signatures');
  const later = by('olga', change(2, { expected: expected + S }, 'contained'));
  t.is(later.records[1]?.get('kind'), 'incidentChanged');
  t.is(by('olga', close(2)).records[1]?.get('kind'), 'incidentClosed');
  t.deepEqual(typesOf(by('olga', close(1))), ['entryClosed']);
});

test('a subscriber who is added to an incident is told of it, and cannot be taken out', (t) => {
  const { cluster, change, close, by } = registerOf();
  const told = ({ records }: Step) =>
    records.slice(1).map((notice) => [notice.get('kind'), notice.get('subscribers')]);
  cluster.device('a');
  const other = cluster.stateMachine.devices()[0]?.subscriber;
  by('olga', open({ kind: 'incident', fields: { subscribers: ['x-1'] } }));
  t.deepEqual(told(by('olga', change(1, { subscribers: ['x-1', 'x-2'], expected: cluster.now + DAY }))), [
    ['incidentOpened', ['x-2']],
    ['incidentChanged', ['x-1']],
  ]);
  t.regex(detailOf(by('olga', change(1, { subscribers: ['x-2'] }))), /name x-1 again/);
  t.deepEqual(told(by('olga', change(1, { subscribers: ['all'] }))), [['incidentOpened', [other]]]);
  t.regex(detailOf(by('olga', change(1, { subscribers: ['x-1', 'x-2'] }))), /name all again/);
  t.deepEqual(told(by('olga', close(1))), [['incidentClosed', undefined]]);
  by('olga', open({ kind: 'training', fields: { subscribers: ['x-1'] } }));
  t.deepEqual(
    typesOf(by('olga', change(2, { subscribers: [] }))),
    ['entryChanged'],
    'nobody was told of a paper',
  );
});

test('a closed entry leaves the state after more than a year; its documents stay', (t) => {
  const { cluster, close, by } = registerOf();
  by('olga', open(building, building));
  by('olga', close(1));
  const numbers = (): readonly number[] => [...cluster.stateMachine.register().entries.keys()];
  cluster.now += 399n * DAY;
  by('olga', open(building));
  t.deepEqual(numbers(), [1, 2, 3]);
  cluster.now += DAY;
  by('olga', open(building));
  t.deepEqual(numbers(), [2, 3, 4]);
  t.is(cluster.stateMachine.register().documents.size, 1);
});

test('a document is erased for ever, unless somebody adds it anew', (t) => {
  const { cluster, change, by } = registerOf();
  by('olga', open(building));
  const erase: Order = { command: 'eraseDocument', document: document('plan'), reason: 'names a person' };
  t.is(by('olga', erase).reason, 'ROLE_NOT_ALLOWED');
  t.deepEqual(typesOf(by('sven', erase)), ['documentErased']);
  t.is(by('sven', erase).reason, 'DOCUMENT_UNKNOWN');
  cluster.restart();
  const { documents, erased } = cluster.stateMachine.register();
  t.deepEqual([documents.size, [...erased.keys()]], [0, [hex(document('plan'))]]);
  t.true(by('olga', change(1, { documents: [document('plan')] })).accepted);
  const again = cluster.stateMachine.register();
  t.deepEqual([again.documents.size, again.erased.size], [1, 0]);
});

test('a cluster at version 5 cannot read orders about the register', (t) => {
  t.is(registerOf(5).by('olga', open(building)).reason, 'MALFORMED');
});

// ---- incidents that begin by themselves ----------------------------------------------------------------------------

function turnIn(version: number): ApplyContext {
  const { state } = initialState({ ...genesisOf(), stateMachineVersion: version });
  const entry = { index: 1, term: 1, time: taiNs(1n), payload: text('entry') };
  return new ApplyContext(state, genesisOf(), deps, entry, sha256(text('entry')), 1);
}

test('an event opens an incident automatically, with a record of its own', (t) => {
  const turn = turnIn(6);
  const cause = { cause: 'keyCompromised', leaf: 1, subscribers: ['s-1'] } as const;
  t.is(openIncident(turn, cause), 1);
  t.is(openIncident(turn, { cause: 'emergencyStop', leaf: 1, sites: ['tokyo'] }), 2);
  t.is(turn.leaves.length, 2);
  const [first, second] = [...turn.state.register.entries.values()];
  t.like(first, { number: 1, kind: 'incident', stage: 'reported', subscribers: ['s-1'], opened: 1 });
  t.like(second, { number: 2, sites: ['tokyo'], opened: 2, closed: null });
});

test('a cluster of an earlier version has no register', (t) => {
  const turn = turnIn(5);
  t.is(openIncident(turn, { cause: 'emergencyStop', leaf: 1 }), null);
  t.is(turn.leaves.length, 0);
});

test('no incident is opened once the register is full', (t) => {
  const turn = turnIn(6);
  for (let n = 0; n < MAX_ENTRIES; n++) openIncident(turn, { cause: 'emergencyStop', leaf: 1 });
  t.is(openIncident(turn, { cause: 'emergencyStop', leaf: 1 }), null);
});

test('entries and documents survive in the image of the state', (t) => {
  const turn = turnIn(6);
  const { state, genesis } = turn;
  openIncident(turn, { cause: 'keyCompromised', leaf: 1 });
  for (const name of ['b', 'a']) registerDocument(turn, { hash: sha256(text(name)), leaf: 2 ** 33 });
  registerDocument(turn, { hash: sha256(text('a')), leaf: 7 });
  const snapshot = encodeState(state, clusterId);
  const restored = decodeState(snapshot, genesis);
  t.deepEqual(encodeState(restored, clusterId), snapshot);
  t.deepEqual(restored.register.entries, state.register.entries);
  t.deepEqual(restored.register.documents, state.register.documents);
  t.deepEqual(
    [...restored.register.documents.values()].map(({ leaf }) => leaf),
    [2 ** 33, 2 ** 33],
  );
});

test('an erased document is known after a restart, even if nothing else is in the register', (t) => {
  const { cluster } = registerOf();
  const hash = new Uint8Array(32).fill(7);
  cluster.stateMachine.register().erased.set('07'.repeat(32), { hash, leaf: 3 });
  cluster.restart();
  t.deepEqual([...cluster.stateMachine.register().erased.keys()], ['07'.repeat(32)]);
});

test('there is one TAA policy, and every subscriber hears of each of its versions', (t) => {
  const { by, change, close } = registerOf();
  const policy: NewEntry = { kind: 'taa-policy', fields: { documents: [document('version 1')] } };
  const told = ({ records }: Step) => records.flatMap((record) => record.get('kind') ?? []);
  t.is(by('ada', open(policy, policy)).reason, 'ENTRY_NOT_ALLOWED');
  t.deepEqual(told(by('ada', open(policy))), ['disclosureChanged']);
  t.is(by('ada', open(policy)).reason, 'ENTRY_NOT_ALLOWED');
  t.deepEqual(told(by('ada', change(1, { responsible: 'olga' }))), []);
  const documents = [document('version 2'), document('version 1')];
  t.deepEqual(told(by('ada', change(1, { documents }))), ['disclosureChanged']);
  t.deepEqual(told(by('ada', close(1))), []);
  t.deepEqual(told(by('ada', open(policy))), ['disclosureChanged']);
});
