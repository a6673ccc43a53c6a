/** Tests the scrub on a real data directory and state machine. The test plays the peers, so that they can lie. */

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { encodeBundle } from '#audit/tiles.js';
import type { StorageDamage } from '#state-machine/commands/node-commands.js';
import { hexOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { IntegrityMonitor } from '#node/runtime/integrity/monitor.js';
import { bodiesNamedBy } from '#node/runtime/integrity/pieces.js';
import {
  bundlesDue,
  readScrubState,
  writeScrubState,
  type ScrubState,
} from '#node/runtime/integrity/scrub-state.js';
import { Suspicions } from '#node/runtime/integrity/suspicions.js';
import { decodeSnapshotMessage, type SnapshotMessage } from '#node/core/catch-up/snapshot-messages.js';
import type { Logger } from '#node/core/environment.js';
import type { NodeCore } from '#node/core/node.js';
import { isRebuildRequested, isSalvaged } from '#node/store/damage/rebuild.js';
import { DocumentFiles } from '#node/store/index.js';
import { bodyKey, bundleKey, checkpointKey, tileKey } from '#node/store/ledger/values.js';
import { appoint } from '../../../../support/state-machine/people-story.js';
import { backupStage } from '../../../../support/node/runtime/backup-stage.js';
import { flipBit } from '../../../../support/node/store/bit-flips.js';

const DAY_MS = 86_400_000;

async function scrubbedNode(t: ExecutionContext, version = SUPPORTED_VERSION) {
  const stage = await backupStage(t, { version });
  const { cluster, ledger, node: store, data } = stage;
  stage.register('tsa');
  const documentFile = join(data, stage.document('minutes').name);
  stage.records(900);
  await stage.commit();
  const journal: string[] = [];
  const logger: Logger = { notify: ({ severity, code }) => journal.push(`${severity} ${code}`) };
  const peers = {
    asked: [] as string[],
    bundle: (_peer: string, index: number): readonly Uint8Array[] =>
      cluster.leaves.slice(256 * index, 256 * (index + 1)),
  };
  let receive: (from: string, message: SnapshotMessage) => void;
  const send = (peer: string, _lane: string, _kind: string, bytes: Uint8Array): boolean => {
    const request = decodeSnapshotMessage(bytes);
    if (request?.kind === 'askCheckpoints') {
      receive(peer, { kind: 'repair', id: request.id, parts: [] });
      return true;
    }
    if (request?.kind !== 'askBundles') return false;
    peers.asked.push(`${peer} ${request.index}`);
    receive(peer, {
      kind: 'bundles',
      index: request.index,
      bundles: [encodeBundle(peers.bundle(peer, request.index))],
    });
    return true;
  };
  const recorded: string[] = [];
  const storageDamage = (damage: StorageDamage, done: (result: object) => void): void => {
    t.true(cluster.propose('tokyo', { kind: 'storageDamage', ...damage }).accepted);
    recorded.push(damage.phase);
    done({ status: 'accepted' });
  };
  const documents = await DocumentFiles.open(store.directory.documents);
  const core = {
    ledger,
    stateMachine: cluster.stateMachine,
    options: { node: 'tokyo', environment: { transport: { send }, documents, verifier: nodeVerifier } },
    members: { peers: () => ['osaka', 'fukuoka'] },
    nodeCommands: { storageDamage },
    impairments: () => [],
    catchUp: { ledgerComplete: true },
    onRepairMessage: (listener: typeof receive) => (receive = listener),
  } as unknown as NodeCore;
  const suspicions = new Suspicions(logger);
  /** Starts the monitor as a new process would, on this day of its pass, and lets it do what is due. */
  const runOnDay = async (day: number, change: Partial<ScrubState> = {}): Promise<IntegrityMonitor> => {
    await writeScrubState(data, {
      ...readScrubState(data, 0),
      passStartedMs: Date.now() - day * DAY_MS,
      ...change,
    });
    const monitor = new IntegrityMonitor({
      core,
      store,
      suspicions,
      periodMs: 30 * DAY_MS,
      logger,
      restart: () => t.fail('no peer has agreed'),
    });
    // On a slow machine, a slice may end after each bundle.
    for (let bundle = 0; bundle < 4; bundle++) await monitor.tick();
    return monitor;
  };
  const damage = (database: 'tree' | 'index', key: Uint8Array): Promise<void> =>
    store.ledger.databases[database].batch([{ type: 'put', key, value: Buffer.from('damaged') }], false);
  return { ...stage, documentFile, journal, peers, recorded, suspicions, runOnDay, damage };
}

test('the scrub is spread over the month, continues after a restart, and fetches only what is damaged', async (t) => {
  const { damage, runOnDay, peers, journal, recorded } = await scrubbedNode(t);
  await damage('tree', bundleKey(2));
  await runOnDay(16);
  t.deepEqual(journal, []);
  await damage('tree', bundleKey(0));
  t.is((await runOnDay(24)).impairment, null);
  t.deepEqual(peers.asked, ['osaka 2']);
  await runOnDay(31);
  t.deepEqual(journal, ['alarm LEDGER_DAMAGED', 'info LEDGER_DAMAGED', 'info SCRUB_DONE']);
  t.deepEqual(recorded, ['found', 'repaired']);
  await runOnDay(8);
  t.deepEqual(peers.asked, ['osaka 2', 'osaka 0']);
});

test('a pass ends even if the clock of the host went back', (t) => {
  t.deepEqual(
    [-1, 0, 15, 45].map((day) => bundlesDue(day, 30, 100)),
    [100, 0, 50, 100],
  );
});

test('records that the tree does not prove are refused, and the damage stays known until a peer has the right ones', async (t) => {
  const { damage, runOnDay, peers, node } = await scrubbedNode(t);
  const honest = peers.bundle;
  await damage('tree', bundleKey(1));
  peers.bundle = (peer) => honest(peer, 2);
  t.regex((await runOnDay(16)).impairment?.detail ?? '', /no other node has supplied .*records 256 to 511/);
  peers.bundle = (peer, index) => honest(peer, peer === 'osaka' ? 2 : index);
  t.is((await runOnDay(16)).impairment, null);
  await t.notThrowsAsync(node.ledger.verifyAll());
});

test('the scrub reads tiles, bodies, checkpoints and documents, and keeps a damaged document until it has a better one', async (t) => {
  const { damage, runOnDay, cluster, ledger, documentFile, data } = await scrubbedNode(t);
  const hashes = cluster.steps.flatMap(({ bodies }) => bodies.map(({ hash }) => hash));
  t.deepEqual(
    cluster.leaves
      .flatMap(bodiesNamedBy)
      .map(({ hash }) => hash)
      .sort(),
    hashes.map(hexOf).sort(),
  );
  await damage('tree', tileKey(0, 1));
  await damage('index', bodyKey(hashes[0] as Uint8Array));
  await damage('index', checkpointKey(ledger.size));
  flipBit(documentFile, 0);
  await runOnDay(31);
  const kinds = Object.values(readScrubState(data, 0).damaged).map(({ kind }) => kind);
  t.deepEqual([...new Set(kinds)].sort(), ['body', 'checkpoints', 'document', 'tile']);
  t.is(readFileSync(documentFile, 'utf8'), '-inutes');
});

test('a value that has vanished is not written again, because its table is damaged; no backup is made meanwhile', async (t) => {
  const { runOnDay, peers, node, backUp } = await scrubbedNode(t);
  await node.ledger.databases.tree.batch([{ type: 'del', key: bundleKey(1) }], false);
  t.regex((await runOnDay(16)).impairment?.detail ?? '', /must rebuild its ledger: it waits until \w+ is ok/);
  t.deepEqual(peers.asked, []);
  await t.throwsAsync(backUp(), { message: /is being repaired/ });
});

test('a running node finds within a day that its ledger would not open again', async (t) => {
  const { runOnDay, node } = await scrubbedNode(t);
  writeFileSync(join(node.directory.ledger, 'tree/CURRENT'), Buffer.alloc(16));
  const monitor = await runOnDay(0);
  t.is(monitor.impairment, null);
  await monitor.tick(performance.now() + DAY_MS);
  t.regex(monitor.impairment?.detail ?? '', /ledger\/tree is damaged or missing.* must rebuild its ledger/);
});

test('a node asks for a rebuild after three processes have crashed in a read; below version 8 the record waits', async (t) => {
  const { runOnDay, node, data } = await scrubbedNode(t, 7);
  await runOnDay(8, { interruptedReads: 2 });
  t.false(isRebuildRequested(node.directory));
  await runOnDay(16, { interruptedReads: 3 });
  t.true(isRebuildRequested(node.directory));
  t.like(readScrubState(data, 0), { nextBundle: 1, unrecorded: [{ phase: 'found' }] });
});

test('damage of a document goes on record even if the file has been replaced already', async (t) => {
  const { runOnDay, suspicions, cluster, recorded } = await scrubbedNode(t);
  for (const hash of cluster.stateMachine.register().documents.keys())
    suspicions.add({ kind: 'document', hash });
  t.is((await runOnDay(1)).impairment, null);
  t.deepEqual(recorded, ['found', 'repaired']);
});

test('a rebuild ends although no peer supplies a document, whose alarm stays', async (t) => {
  const { runOnDay, suspicions, node, documentFile } = await scrubbedNode(t);
  mkdirSync(`${node.directory.ledger}.damaged`);
  suspicions.isSalvaged = true;
  flipBit(documentFile, 0);
  t.regex((await runOnDay(1)).impairment?.detail ?? '', /damage in document .* no other node has supplied/);
  t.false(isSalvaged(node.directory));
});

test('the scrub reads the details of a registration that waits for approval', async (t) => {
  const { order, register, commit, cluster, damage, runOnDay } = await scrubbedNode(t);
  for (const name of ['second', 'third']) order(appoint(name, 'admin'));
  const two = { signatures: 2, roles: ['admin'] } as const;
  order({
    command: 'setClusterPolicy',
    basedOn: 1,
    change: { audit: {}, approvals: { permits: two, routine: two } },
  });
  register('waiting');
  await commit();
  t.is(cluster.stateMachine.devices().length, 1);
  const details = cluster.steps.at(-1)?.bodies[1]?.hash as Uint8Array;
  await damage('index', bodyKey(details));
  t.regex((await runOnDay(31)).impairment?.detail ?? '', new RegExp(`damage in body ${hexOf(details)}`));
});
