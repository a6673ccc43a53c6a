/** Tests that an order erases names and contacts from the Raft log, from the detached bodies beside the ledger, and from backups. */

import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import type { Order } from '#state-machine/orders/index.js';
import { encodeDetails } from '#state-machine/subscribers/details.js';
import { concat, hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { logIndex } from '#raft/types.js';
import { FILE_BYTES } from '#node/store/journal/journal.js';
import { openKeyValueStore } from '#node/store/engines/kv.js';
import { openLedgerStore, UNGUARDED } from '#node/store/ledger/store.js';
import { bodyKey } from '#node/store/ledger/values.js';
import { levelEngine } from '#node/store/engines/level.js';
import { memoryEngine } from '#node/store/engines/memory.js';
import { Cluster, typesOf } from '../../../support/state-machine/cluster.js';
import { directoryFor } from '../../../support/directory-for.js';
import { backupStage } from '../../../support/node/runtime/backup-stage.js';
import { makeGenesis } from '../../../support/simulation/genesis.js';
import {
  asked,
  diskEngines,
  entry,
  hardState,
  loaded,
  openNode,
  persist,
} from '../../../support/node/store/harness.js';
import { S, SmallCluster, type SmallNode } from '../../../support/node/core/small-cluster.js';

/** An order that makes this person the contact, with its detached body. */
function naming(person: string, before: { readonly hash: Uint8Array } | null = null, subscriber = 's-1') {
  const contacts = [{ way: 'email', address: `${person}@tsa.example` }] as const;
  const body = encodeDetails({ name: 'TSA', language: 'en', contacts });
  const bodySalt = new Uint8Array(16);
  const hash = sha256(concat([bodySalt, body]));
  const replaces = before?.hash ?? null;
  const order: Order = { command: 'setSubscriber', subscriber, replaces, details: hash, again: null };
  return { order, hash, body, bodySalt, detached: { body, bodySalt } };
}

const erasure: Order = { command: 'eraseSubscriber', subscriber: 's-1', reason: 'asked for' };
const former = naming('former');
const present = naming('present', former);
const nothing = { bundles: [], tiles: [], bodies: [], checkpoints: [] };

const filesWith = (directory: string, text: string): readonly string[] =>
  readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter(
    (name) => statSync(join(directory, name)).isFile() && readFileSync(join(directory, name)).includes(text),
  );

test('an erasure takes earlier and rejected contacts, and spares those in force, those that wait, and those of others', (t) => {
  const cluster = new Cluster();
  const others = naming('other', null, 's-2');
  for (const { order, detached } of [former, others, naming('next', others, 's-2')])
    cluster.order('olga', order, detached);
  t.is(cluster.order('ada', erasure).reason, 'NOTHING_TO_ERASE');
  cluster.order('olga', present.order, present.detached);
  const two = { signatures: 2, roles: ['admin', 'operator'] } as const;
  const approvals = { permits: two, routine: two };
  cluster.order('ada', { command: 'setClusterPolicy', basedOn: 1, change: { audit: {}, approvals } });
  const proposed = (order: Order, detached = {}): Uint8Array =>
    cluster.order('ada', order, detached).records[0]?.get('waiting') as Uint8Array;
  const rejected = naming('rejected', present);
  const waits = naming('waits', present);
  proposed(waits.order, waits.detached);
  const evidence = { body: Buffer.from('a signed statement'), bodySalt: new Uint8Array(16) };
  const disguised = { ...waits.order, details: sha256(concat([evidence.bodySalt, evidence.body])) };
  for (const waiting of [proposed(rejected.order, rejected.detached), proposed(disguised, evidence)])
    t.true(cluster.order('olga', { command: 'rejectOrder', waiting, reason: 'no' }).accepted);

  const step = cluster.order('olga', { command: 'approveOrder', waiting: proposed(erasure) });
  t.deepEqual(typesOf(step), ['orderVote', 'subscriberErased']);
  t.deepEqual(
    (step.records[1]?.get('bodies') as Uint8Array[]).map(hexOf),
    [former.hash, rejected.hash].map(hexOf),
  );
  t.false(new Cluster().order('ada', erasure).accepted);
});

/** Where a node has these contacts. */
function placesOf(cluster: SmallCluster, { core, disk, life }: SmallNode, { hash, body }: typeof former) {
  const places: string[] = [];
  disk.ledger(life).readBody(hash, (_error, found) => found != null && places.push('ledger'));
  cluster.run(S);
  const log = disk.durableEntries.slice((core?.raft.status().firstIndex ?? 1) - 1);
  const isInLog = log.some(({ payload }) => Buffer.from(payload).includes(Buffer.from(body)));
  return isInLog ? [...places, 'log'] : places;
}

function clusterWithFormerContacts(): SmallCluster {
  // As in service: nothing would be trimmed for an hour, and then not the last 10,000 entries.
  const cluster = new SmallCluster(
    7,
    { limits: { maxUncommittedBytes: 16 << 20, maxAppendBytes: 1 << 20 } },
    makeGenesis(3, 'reference', 6),
  );
  cluster.begin();
  cluster.order(former.order, 1, former.detached);
  cluster.order(present.order, 2, present.detached);
  cluster.run(5n * S);
  return cluster;
}

test('erased contacts leave the ledger and the consensus log of every node, also of one that was away', (t) => {
  const cluster = clusterWithFormerContacts();
  for (const node of cluster.nodes) t.deepEqual(placesOf(cluster, node, former), ['ledger', 'log']);
  const away = cluster.nodes.find((node) => node !== cluster.leader) as SmallNode;
  cluster.kill(away);
  cluster.order(erasure, 3);
  cluster.run(20n * S);
  cluster.boot(away);
  cluster.run(20n * S);
  for (const node of cluster.nodes) {
    t.deepEqual(placesOf(cluster, node, former), [], node.id);
    t.deepEqual(placesOf(cluster, node, present), ['ledger'], node.id);
  }
  t.deepEqual(cluster.fatal, []);
});

test('erased contacts leave a consensus log that had to be repaired first', (t) => {
  const cluster = clusterWithFormerContacts();
  const node = cluster.nodes.find((one) => one !== cluster.leader) as SmallNode;
  const leaf = cluster.order(erasure, 3);
  cluster.until(() => node.published > leaf, 10n * S, 'the erasure is published');
  node.core?.stop(() => cluster.kill(node));
  cluster.until(() => node.core === null, 10n * S, 'it has stopped');
  const until = node.disk.durableEntries.length;
  node.suspect = { message: 'LOG_HOLE', repair: { until, finish: (done) => done(null) } };
  cluster.boot(node);
  cluster.run(20n * S);
  t.true(cluster.notices.some((notice) => notice.startsWith(`${node.id} LOG_REPAIRED`)));
  t.deepEqual(placesOf(cluster, node, former), []);
  t.deepEqual(cluster.fatal, []);
});

test('a node that was killed when its database had only noted an erasure finishes it', async (t) => {
  const path = directoryFor(t, 'taa-erasure-');
  const tree = await openKeyValueStore(memoryEngine());
  const index = await openKeyValueStore(levelEngine(path));
  t.teardown(() => index.close());
  const ledger = await openLedgerStore({ tree, index }, UNGUARDED);
  const bodies = [{ hash: former.hash, salt: former.bodySalt, bytes: former.body }];
  await asked((done) => ledger.write({ ...nothing, bodies }, done));
  await index.compact({ gte: Uint8Array.of(0), lt: Uint8Array.of(255) });
  await index.batch([{ type: 'del', key: bodyKey(former.hash) }], false);
  t.is(filesWith(path, 'former@').length, 1);
  await asked((done) => ledger.write({ ...nothing, erased: [former.hash] }, done));
  t.deepEqual(filesWith(path, 'former@'), []);
});

for (const engine of diskEngines)
  test(`no file of a node on ${engine} holds what was erased, not even one that the journal would reuse`, async (t) => {
    const path = join(directoryFor(t, 'taa-erasure-'), 'data');
    const node = await openNode(path, engine);
    t.teardown(() => node.close());
    await loaded(node.log);
    const payloads = [
      former.body,
      new Uint8Array(FILE_BYTES / 2),
      new Uint8Array(FILE_BYTES / 2),
      former.body,
      'a',
      'b',
    ];
    for (const [at, payload] of payloads.entries())
      await persist(node.log, { hardState: hardState(1), entries: [entry(at + 1, 1, payload)] });
    const bodies = [former, present].map(({ hash, body, bodySalt }) => ({
      hash,
      salt: bodySalt,
      bytes: body,
    }));
    await asked((done) => node.ledger.write({ ...nothing, bodies }, done));
    t.is(filesWith(path, 'former@').length, 3);

    await asked((done) => node.ledger.write({ ...nothing, erased: [former.hash] }, done));
    node.log.retire?.(logIndex(4));
    await asked((done) => node.log.compact(logIndex(5), done));
    t.deepEqual(filesWith(path, 'former@'), []);
    t.is(filesWith(path, 'present@').length, 1);
    t.like(await loaded(node.log), { firstIndex: 6, lastIndex: 6 });
  });

test('erased contacts leave a backup at its next run, which verifies without them and is restored', async (t) => {
  const stage = await backupStage(t);
  for (const { order, body, bodySalt } of [former, present])
    stage.order(order, new Uint8Array(body), new Uint8Array(bodySalt));
  await stage.commit();
  await stage.backUp();
  t.is(filesWith(stage.to, 'former@').length, 3, 'as a body, and in a log entry of both heads');
  stage.order(erasure);
  stage.digest();
  await stage.commit();
  t.regex((await stage.backUp()).said, / 1 erased ones removed/);
  t.deepEqual(filesWith(stage.to, 'former@'), []);
  t.like(await stage.audit(), { verdict: 'intact', findings: [] });
  const { file, data } = stage.configuration('again');
  await stage.restore(file);
  t.deepEqual([filesWith(data, 'former@').length, filesWith(data, 'present@').length], [0, 1]);
});
