/** Tests that a site which is downgraded to the last release can still use its backups, its restored ledger and its history index. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { Ledger } from '#audit/ledger.js';
import type { LedgerSnapshot } from '#audit/storage.js';
import { decodeBundle, entriesPath, TILE_WIDTH } from '#audit/tiles.js';
import { nodeVerifier } from '#base/crypto.js';
import { verifyGenesis } from '#evidence/genesis.js';
import * as restore from '#node/runtime/backup/restore.js';
import { restoreThreadsFor } from '#node/runtime/backup/restore-threads.js';
import { History } from '#node/store/history-files/history.js';
import { directoryOpenerOf, importFrom } from '../../../support/cluster/builds/other-builds.js';
import { LAST_RELEASE, releasedProgram } from '../../../support/cluster/builds/released-program.js';
import { directoryFor } from '../../../support/directory-for.js';
import { backupStage } from '../../../support/node/runtime/backup-stage.js';
import { asked, diskEngines } from '../../../support/node/store/harness.js';
import { writeAuditLogs } from '../../../support/operations/auditor/audit-log.js';

const AUDITS = 1_400;
/** So many are enough for a thread of the restore, and the log of the audits has more. */
const BUNDLES = 16;
const SEGMENT_LEAVES = 4 * TILE_WIDTH;

const filesIn = (folder: string) =>
  readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => [name, readFileSync(join(parentPath, name), 'base64')]);

for (const engine of diskEngines)
  test.serial(
    `${engine}: the last release restores a new backup, and opens a new ledger with its index`,
    async (t) => {
      t.timeout(600_000);
      const { directory: released } = await releasedProgram(LAST_RELEASE);
      const stage = await backupStage(t);
      const logs = directoryFor(t);
      const genesisBytes = readFileSync(writeAuditLogs(logs, [AUDITS], 10));
      const { genesis } = verifyGenesis(genesisBytes, nodeVerifier);
      const names = { clusterId: genesis.clusterId, nodeId: 'n1', engine };
      const bundles = Array.from(
        { length: BUNDLES },
        (_, index) => decodeBundle(readFileSync(join(logs, entriesPath(index)))) ?? [],
      );
      const restoreWith = async (program: typeof restore, from: string, path: string): Promise<void> => {
        const { backup, state } = await program.openVerifiedBackup(from, genesisBytes, genesis);
        await program.restoreInto({ ...names, path, awaitsRecovery: false }, backup, state, () => undefined);
      };

      t.true(restoreThreadsFor(BUNDLES) > 0);
      const ours = stage.configuration('ours');
      const theirs = stage.configuration('theirs');
      await restoreWith(restore, join(logs, String(AUDITS)), ours.data);
      await stage.backUp({ configFile: ours.file });
      await restoreWith(
        await importFrom(released, 'src/node/runtime/backup/restore.js'),
        stage.to,
        theirs.data,
      );

      const openReleased = await directoryOpenerOf(released);
      for (const { data: path } of [ours, theirs]) {
        const directory = await openReleased({ ...names, path, genesisBytes });
        try {
          await directory.ledger.verifyAll();
          const snapshot = await asked<LedgerSnapshot | null>((done) => directory.ledger.loadSnapshot(done));
          const ledger = Ledger.restore(snapshot, directory.ledger);
          const leaves = await asked<readonly Uint8Array[]>((done) =>
            ledger.leaves(0, BUNDLES * TILE_WIDTH, done),
          );
          t.true(Buffer.concat(leaves).equals(Buffer.concat(bundles.flat())), path);
        } finally {
          await directory.close();
        }
      }

      const old = await importFrom<{ History: typeof History }>(
        released,
        'src/node/store/history-files/history.js',
      );
      for (const [Index, { data }] of [
        [History, ours],
        [old.History, theirs],
      ] as const) {
        const history = new Index(join(data, 'history'), SEGMENT_LEAVES);
        for (const leaves of bundles) history.add(leaves);
        history.close();
      }
      t.deepEqual(filesIn(join(ours.data, 'history')), filesIn(join(theirs.data, 'history')));
      const reopened = new old.History(join(ours.data, 'history'), SEGMENT_LEAVES);
      t.teardown(() => reopened.close());
      t.is(reopened.wanted, BUNDLES * TILE_WIDTH, 'no file is built again');
    },
  );
