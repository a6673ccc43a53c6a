/** Tests how the documents of the register are replicated, with three nodes on virtual time that each have their own store. */

import test from 'ava';
import { RegisterState } from '#state-machine/entries/register-state.js';
import { DocumentReplicator, isReplicated } from '#node/core/catch-up/documents.js';
import { decodeSnapshotMessage, isAboutDocuments } from '#node/core/catch-up/snapshot-messages.js';
import { durNs, monoNs, NS_PER_MS, NS_PER_S } from '#base/time/types.js';
import { hex } from '../../../../support/evidence/random.js';
import { newLife, Scheduler } from '../../../../support/simulation/scheduler.js';
import { S } from '../../../../support/simulation/units.js';
import { documentOf, MemoryDocuments } from '../../../../support/node/core/memory-documents.js';
import type { ReplicationProgress } from '#platform/wire/node-types.js';

const names = ['n1', 'n2', 'n3'];

/** Seconds after its start at which a node first compares its files with the register. */
const FIRST_LOOK = 3;

class World {
  readonly scheduler = new Scheduler();
  readonly register = new RegisterState();
  readonly nodes = new Map<
    string,
    { readonly store: MemoryDocuments; readonly documents: DocumentReplicator }
  >();
  readonly away = new Set<string>();
  /** Nodes that have not applied yet what the others have. */
  readonly behind = new Set<string>();
  /** Bytes that each node was sent. */
  readonly received = new Map<string, number>();

  constructor() {
    for (const node of names) this.start(node, new MemoryDocuments());
    this.run(FIRST_LOOK);
  }

  start(node: string, store: MemoryDocuments): void {
    const timers = this.scheduler.timersFor(newLife(), 1);
    const documents = new DocumentReplicator({
      store,
      node,
      register: () => this.register,
      peers: () => names.filter((name) => name !== node),
      voters: () => names,
      send: (to, bytes) => {
        if (this.away.has(to) || this.away.has(node)) return false;
        this.received.set(to, (this.received.get(to) ?? 0) + bytes.length);
        timers.after(durNs(10n * NS_PER_MS), () => {
          const message = decodeSnapshotMessage(bytes);
          if (message !== null && isAboutDocuments(message)) this.at(to).documents.receive(node, message);
        });
        return true;
      },
      mono: () => monoNs(BigInt(this.scheduler.now)),
      timers,
    });
    const tick = (): void => {
      if (this.nodes.get(node)?.documents !== documents) return;
      documents.tick(!this.behind.has(node));
      timers.after(durNs(100n * NS_PER_MS), tick);
    };
    this.nodes.set(node, { store, documents });
    tick();
  }

  at(node: string) {
    const found = this.nodes.get(node);
    if (found === undefined) throw new Error(`no node ${node}`);
    return found;
  }

  run(seconds: number): void {
    const until = this.scheduler.now + seconds * S;
    while (this.scheduler.step(until));
  }

  /** As a record does it. */
  name(hash: Uint8Array, leaf: number): void {
    this.register.documents.set(hex(hash), { hash, leaf });
  }

  /** Who has it, and whether `n1` was told that a majority does. */
  spread(hash: Uint8Array, seconds: number): ReplicationProgress | null {
    const told: ReplicationProgress[] = [];
    this.at('n1').documents.replicate([hash], durNs(BigInt(seconds) * NS_PER_S), (spread) =>
      told.push(spread),
    );
    this.run(seconds + 1);
    return told[0] ?? null;
  }

  holders(hash: Uint8Array): readonly string[] {
    return names.filter((node) => this.at(node).store.has(hash));
  }
}

test('a document comes to a majority before an order may name it, at a pace that leaves room for audits', (t) => {
  const world = new World();
  const { hash, ...plan } = documentOf('plan', 3_000_000);
  world.at('n1').store.put(hash, plan, () => undefined);
  world.run(1);
  t.deepEqual(world.holders(hash), ['n1']);
  const spread = world.spread(hash, 5);
  t.true(spread !== null && isReplicated(spread));
  t.deepEqual(world.holders(hash), names);
  const before = world.received.get('n2') ?? 0;
  t.true(before < 3_300_000, `${before} bytes for one document`);
});

test('who waits for a majority hears how far the document came, when nobody else takes it', (t) => {
  const world = new World();
  const { hash, ...plan } = documentOf('plan', 1000);
  world.at('n1').store.put(hash, plan, () => undefined);
  world.away.add('n2');
  world.at('n3').store.isFull = true;
  t.deepEqual(world.spread(hash, 3), { holders: ['n1'], needed: 2 });
  t.is(world.at('n3').documents.problem, 'the disk is full');
  world.away.clear();
  const later = world.spread(hash, 3);
  t.deepEqual(later, { holders: ['n1', 'n2'], needed: 2 });
});

test('a full disk at one site holds up no order, is told, and gets its documents when there is room', (t) => {
  const world = new World();
  const { hash, ...plan } = documentOf('plan', 1000);
  world.at('n1').store.put(hash, plan, () => undefined);
  const { store, documents } = world.at('n3');
  store.isFull = true;
  t.deepEqual(world.spread(hash, 3), { holders: ['n1', 'n2'], needed: 2 });
  world.name(hash, 1);
  world.run(60);
  t.deepEqual([documents.lacking, documents.problem], [1, 'the disk is full']);
  store.isFull = false;
  world.run(10);
  t.deepEqual([documents.lacking, documents.problem, world.holders(hash)], [0, null, names]);
});

test('a document is erased even if another one comes back at the same moment', (t) => {
  const world = new World();
  const gone = documentOf('gone', 10);
  const back = documentOf('back', 10);
  const { documents, erased } = world.register;
  world.at('n1').store.put(gone.hash, gone, () => undefined);
  world.name(gone.hash, 1);
  erased.set(hex(back.hash), { hash: back.hash, leaf: 2 });
  world.run(5);
  erased.clear();
  documents.clear();
  world.name(back.hash, 3);
  erased.set(hex(gone.hash), { hash: gone.hash, leaf: 4 });
  world.run(5);
  t.deepEqual(world.holders(gone.hash), []);
});

test('an order may be submitted where its document is not: the node fetches it first', (t) => {
  const world = new World();
  const { hash, ...plan } = documentOf('plan', 1000);
  world.at('n2').store.put(hash, plan, () => undefined);
  t.true((world.spread(hash, 3)?.holders.length ?? 0) >= 2);
  t.true(world.at('n1').store.has(hash));
});

test('a node that joins or was emptied gets every document again, in spite of a damaged copy', (t) => {
  const world = new World();
  const documents = ['a', 'b', 'c', 'd'].map((name) => documentOf(name, 600_000));
  documents.forEach(({ hash, ...document }, leaf) => {
    for (const node of names) world.at(node).store.put(hash, document, () => undefined);
    world.name(hash, leaf);
  });
  const [first] = documents;
  const damaged = { salt: first?.salt ?? new Uint8Array(16), bytes: new Uint8Array(600_000) };
  world.at('n2').store.put(first?.hash ?? new Uint8Array(32), damaged, () => undefined);
  world.run(1);
  world.start('n1', new MemoryDocuments());
  world.run(FIRST_LOOK - 1);
  t.is(world.at('n1').store.whole.size, 0, 'its start is not held up');
  world.run(11);
  t.is(world.at('n1').store.whole.size, 4);
  t.is(world.at('n1').documents.lacking, 0);
});

test('what is transferred when a node ends is not sent again', (t) => {
  const world = new World();
  const { hash, ...plan } = documentOf('plan', 8_000_000);
  for (const node of ['n2', 'n3']) world.at(node).store.put(hash, plan, () => undefined);
  world.name(hash, 1);
  world.run(1);
  const { store } = world.at('n1');
  const part = store.parts.get(hex(hash))?.length ?? 0;
  t.true(part > 1_000_000 && part < 8_000_000, `${part}`);
  world.received.clear();
  world.start('n1', store);
  world.run(FIRST_LOOK + 5);
  t.true(store.has(hash));
  t.true((world.received.get('n1') ?? 0) < 8_000_000 - part + 600_000);
});

test('a start from an old state does not erase a document that was added again since', (t) => {
  const world = new World();
  const { hash, ...plan } = documentOf('plan', 1000);
  world.register.erased.set(hex(hash), { hash, leaf: 2 });
  for (const node of names) {
    const store = new MemoryDocuments();
    store.put(hash, plan, () => undefined);
    world.behind.add(node);
    world.start(node, store);
  }
  world.run(FIRST_LOOK + 1);
  world.register.erased.clear();
  world.name(hash, 3);
  world.behind.clear();
  world.run(1);
  t.deepEqual(world.holders(hash), names);
});

test('an erased document goes everywhere, and does not come back from a node that was away', (t) => {
  const world = new World();
  const { hash, ...plan } = documentOf('plan', 1000);
  for (const node of names) world.at(node).store.put(hash, plan, () => undefined);
  world.name(hash, 1);
  world.run(1);
  world.register.documents.delete(hex(hash));
  world.register.erased.set(hex(hash), { hash, leaf: 2 });
  world.run(1);
  t.deepEqual(world.holders(hash), []);
  const old = new MemoryDocuments();
  old.put(hash, plan, () => undefined);
  world.start('n3', old);
  world.run(FIRST_LOOK + 1);
  t.deepEqual(world.spread(hash, 3)?.holders, []);
  t.deepEqual(world.holders(hash), []);
});
