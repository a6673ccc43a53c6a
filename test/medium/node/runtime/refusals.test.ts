/** Tests a node's refusals of unusable keys, documents, backups and transfers of leadership, with the code of each refusal. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import type { NodeCore } from '#node/core/node.js';
import type { ClockService } from '#clock/service.js';
import { NodeBackendAdapter, type NodeBackendOptions } from '#node/runtime/backends/node.js';
import { NodeRegisterBackend } from '#node/runtime/backends/register.js';
import { withBackupSource } from '#node/runtime/backup/source.js';
import { readKeySource } from '#node/runtime/keys/signing-keys.js';
import { DocumentFiles } from '#node/store/documents.js';
import { openKeyDirectory, readSecretFile } from '#platform/pki/key-store.js';
import { generateKey } from '#platform/pki/signer.js';
import { MemoryLedgerStore } from '../../../support/audit/memory-ledger-store.js';
import { directoryFor } from '../../../support/directory-for.js';
import { genesisFixture } from '../../../support/evidence/genesis-fixture.js';
import { S, SmallCluster, type SmallNode } from '../../../support/node/core/small-cluster.js';

test('a key file that is far larger than any key is not read', (t) => {
  const file = join(directoryFor(t), 'tls.key');
  writeFileSync(file, Buffer.alloc(20_000_000), { mode: 0o600 });
  t.throws(() => readSecretFile(file), { code: 'KEY_FILE_SIZE' });
});

test('a key of the wrong algorithm is refused as the log key', (t) => {
  const directory = directoryFor(t);
  const pem = generateKey('ecdsa-p256').export({ type: 'pkcs8', format: 'pem' });
  for (const name of ['issuing', 'log']) writeFileSync(join(directory, `${name}.key`), pem, { mode: 0o600 });
  const config = { directory } as Parameters<typeof readKeySource>[0];
  const files = openKeyDirectory({ directory, passphrase: null });
  t.notThrows(() => readKeySource(config, files, 'issuing'));
  t.throws(() => readKeySource(config, files, 'log'), { code: 'KEY_TYPE' });
});

test('an upload that does not match its hash is refused with the reason of the store', async (t) => {
  const documents = await DocumentFiles.open(directoryFor(t));
  const core = { documents: {}, options: { environment: { documents } } } as unknown as NodeCore;
  const piece = { salt: new Uint8Array(16), size: 3, at: 0, bytes: Uint8Array.of(1, 2, 3) };
  const error = await t.throwsAsync(new NodeRegisterBackend(core).write(new Uint8Array(32), piece), {
    message: /not what its hash says/,
  });
  t.like(error, { reason: 'DOCUMENT_NOT_TAKEN' });
});

test('a node that knows no published checkpoint is not backed up', async (t) => {
  const store = new MemoryLedgerStore();
  const node = {
    identity: { nodeId: 'n1' },
    withLedger: (work: (ledger: MemoryLedgerStore) => unknown) => work(store),
  } as unknown as Parameters<typeof withBackupSource>[0];
  const backUp = (): Promise<never> => Promise.reject(new Error('a backup was begun'));
  await t.throwsAsync(withBackupSource(node, genesisFixture().genesis, null, backUp), {
    code: 'BACKUP_NOT_YET',
  });
});

test('a transfer of leadership to a node that has just died ends with a refusal', async (t) => {
  const cluster = new SmallCluster(3);
  cluster.begin();
  const leader = cluster.leader as SmallNode;
  const successor = cluster.nodes.find((node) => node !== leader) as SmallNode;
  const stoppedClock = { status: () => Promise.reject(new Error('no clock')) } as unknown as ClockService;
  const node = new NodeBackendAdapter(leader.core as NodeCore, stoppedClock, {} as NodeBackendOptions);
  t.teardown(() => node.close());
  cluster.kill(successor);
  const transfer = node.backend.admin.transferLeadership(successor.id);
  cluster.run(30n * S);
  t.like(await t.throwsAsync(transfer), { reason: 'LEADERSHIP_NOT_TAKEN' });
});
