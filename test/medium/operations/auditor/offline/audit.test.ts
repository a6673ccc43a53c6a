/** Tests the offline verification of data directories that are hard to read, such as an unreadable copy or the directory of a running node. */

import { fork } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { Ledger } from '#audit/ledger.js';
import { auditDirectory } from '#operations/auditor/offline/audit.js';
import { copyInto, requireDataDirectory } from '#operations/auditor/offline/copy.js';
import type { AuditorResponse, AuditorRequest } from '#operations/auditor/offline/auditor.js';
import { openDataDirectory } from '#node/store/data-directory.js';
import { keyedCluster } from '../../../../support/state-machine/keyed-cluster.js';
import {
  asked,
  hardState,
  openNode,
  persist,
  temporaryDirectory,
} from '../../../../support/node/store/harness.js';
import { clusterId, signGenesis } from '../../../../support/evidence/genesis-fixture.js';
import { directoryFor } from '../../../../support/directory-for.js';

test('a copy that this account may not read is reported as unreadable, with the remedy', (t) => {
  const parent = directoryFor(t, 'taa-copy-');
  chmodSync(parent, 0o755);
  const copy = join(parent, 'copy');
  mkdirSync(copy);
  t.throws(() => requireDataDirectory(copy), { code: 'DIRECTORY_NOT_FOUND' });
  writeFileSync(join(copy, 'VERSION'), '1');
  t.notThrows(() => requireDataDirectory(copy));
  chmodSync(copy, 0);
  // Nothing is closed to root.
  const isRoot = process.getuid?.() === 0;
  if (isRoot) process.seteuid?.(61_234);
  try {
    t.throws(() => requireDataDirectory(copy), {
      code: 'DIRECTORY_UNUSABLE',
      message: /this account may not read .*copy.*sudo/,
    });
  } finally {
    if (isRoot) process.seteuid?.(0);
    chmodSync(copy, 0o700);
  }
});

test('an interrupted verification removes the copies that LevelDB makes for itself', async (t) => {
  const path = temporaryDirectory();
  const scratch = temporaryDirectory();
  await (await openNode(path, 'leveldb')).close();
  // The joined program, which taactl starts, has to find the storage engine from its own folder.
  const program = join(import.meta.dirname, '../../../../../cmd/verifier-joined/audit-process.js');
  // Where nothing can be left, a copy outside of `scratch` fails.
  const env = { ...process.env, TMPDIR: join(scratch, 'nowhere') };
  const child = fork(program, { serialization: 'advanced', env });
  t.teardown(() => child.kill());
  child.send({ options: { path, genesis: null }, scratch } satisfies AuditorRequest);
  const [answer] = (await once(child, 'message')) as [AuditorResponse];
  t.like(answer, { report: { directory: { engine: 'leveldb' } } });
  child.disconnect();
  await once(child, 'exit');
  t.false(existsSync(scratch), 'when its parent is killed, the process removes the copies itself');
});

test('the index of a running node is copied before its tree', (t) => {
  const path = temporaryDirectory();
  mkdirSync(join(path, 'ledger'));
  // The first that is no directory is named.
  for (const database of ['tree', 'index']) writeFileSync(join(path, 'ledger', database), '');
  t.throws(() => copyInto(temporaryDirectory(), path), { message: /ENOTDIR.*ledger\/index/ });
});

test('a new node that is still fetching the record of its own addition is incomplete, not damaged', async (t) => {
  const { fixture, genesis, cluster, order, attest } = keyedCluster();
  order({ command: 'addNode', member: fixture.n4 });
  cluster.configure(['n1', 'n2', 'n3', 'n4']);
  attest(['n1', 'n2', 'n3']);
  while (cluster.leaves.length < 300)
    cluster.propose('n1', { kind: 'clockAnomaly', code: 'c', source: '', detail: '' });
  const path = temporaryDirectory();
  const genesisBytes = signGenesis(genesis, fixture.base.admin);
  const node = await openDataDirectory({ path, clusterId, nodeId: 'n4', engine: 'leveldb', genesisBytes });
  const ledger = Ledger.restore(null, node.ledger);
  for (const leaf of cluster.leaves) ledger.append(leaf);
  const { size, root } = ledger.head();
  const policy = cluster.stateMachine.checkpointPolicy(size);
  const at = { appliedIndex: cluster.index, appliedTerm: 1, time: cluster.now };
  const writes = {
    tiles: ledger.takeWrites().tiles,
    bundles: [],
    bodies: [],
    checkpoints: [{ size, note: fixture.note(policy, size, root, ['n1', 'n3', 'n4']) }],
    snapshot: ledger.snapshot(cluster.index, cluster.now, cluster.stateMachine.snapshot()),
    origin: { ...at, size, present: 0, next: { kind: 'bundle', index: 0 } as const },
  };
  await asked((done) => node.ledger.write(writes, done));
  await persist(node.log, { hardState: hardState(2, null, cluster.index), entries: cluster.entries });
  await node.close();
  const { verdict, findings } = await auditDirectory({ path, genesis: null });
  t.deepEqual(
    findings.map(({ code }) => code),
    ['stillFetched'],
  );
  t.is(verdict, 'incomplete');
});
