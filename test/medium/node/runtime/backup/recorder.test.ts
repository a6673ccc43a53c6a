/** Tests that a node gets the reports of `taad backup` runs, which wait in files, recorded in the audit log in the order of the runs. */

import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import test from 'ava';
import { taiNs } from '#base/time/types.js';
import type { CommandResult } from '#node/core/proposing/proposals.js';
import { BackupRecorder, writeBackupMarker } from '#node/runtime/backup/records.js';
import { backupWorkDirectoryOf } from '#node/store/index.js';
import type { BackupMade } from '#state-machine/members/backups.js';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { until } from '../../../../support/cluster/until.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { fakeNode } from '../../../../support/rpc/fake-node.js';

test('backups go on record in their order, and neither a damaged nor a refused one holds up the rest', async (t) => {
  const data = directoryFor(t);
  const work = backupWorkDirectoryOf(data);
  mkdirSync(work);
  const hash = new Uint8Array(32);
  const leave = (size: number, keys = false): Promise<string> =>
    writeBackupMarker(data, { size, root: hash, until: taiNs(1n), documents: 0, head: hash, keys });
  writeFileSync(await leave(5), 'damaged');
  await leave(100);
  await leave(9);
  // A run with keys and one without may have the same head.
  await leave(10, true);
  await leave(10);

  const proposed: string[] = [];
  const backupMade = ({ size, keys }: BackupMade, done: (result: CommandResult) => void): void => {
    proposed.push(keys ? `${size} with keys` : `${size}`);
    done({ status: size === 9 ? 'refused' : 'accepted' } as CommandResult);
  };
  const node = {
    stateMachine: { stateMachineVersion: () => SUPPORTED_VERSION },
    nodeCommands: { backupMade },
  };
  const recorder = new BackupRecorder(data, node, fakeNode().backend.log);
  t.teardown(() => recorder.close());
  await until('the last record', () => readdirSync(work).length === 0);
  t.deepEqual(proposed, ['9', '10', '10 with keys', '100']);
});
