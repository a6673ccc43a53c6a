/** Writes the log of an audited test device to disk in the form of a backup, without running a node. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Ledger } from '#audit/ledger.js';
import { bytesOf } from '#base/bytes.js';
import { taiNs } from '#base/time/types.js';
import { encodePack, FORMAT, packOf, packPath, saltedPath } from '#node/store/backup/files.js';
import { encodeHead } from '#node/store/backup/head.js';
import { MemoryLedgerStore } from '../audit/memory-ledger-store.js';
import type { AuditedDevice } from '../evidence/audited-device.js';

/** The log must have fewer than 256 records, because only then the head holds them all. */
export async function writeBackupOf(tsa: AuditedDevice, path: string): Promise<void> {
  const write = (file: string, bytes: Uint8Array): void => {
    mkdirSync(dirname(join(path, file)), { recursive: true });
    writeFileSync(join(path, file), bytes);
  };
  const { leaves, steps, index, now, stateMachine } = tsa.cluster;
  const ledger = Ledger.restore(null, new MemoryLedgerStore());
  for (const leaf of leaves) ledger.append(leaf);
  const { note, size } = await tsa.log().checkpoint(0);
  const bodies = steps.flatMap((step) => step.bodies);
  const snapshot = ledger.snapshot(index, taiNs(now), stateMachine.snapshot());
  write('FORMAT', bytesOf(FORMAT));
  write('genesis', tsa.genesisFile);
  write(packPath(packOf(size)), encodePack([{ size, note }]));
  for (const body of bodies) write(saltedPath('bodies', body), body.bytes);
  const names = bodies.map(({ hash, salt }) => ({ hash, salt }));
  const head = {
    node: 'n1',
    checkpoint: note,
    snapshot,
    kept: null,
    bodies: names,
    documents: [],
    entries: [],
  };
  write('head', encodeHead(head));
}
