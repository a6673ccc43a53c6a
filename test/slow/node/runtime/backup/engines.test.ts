/** Tests a backup and its restore with each storage engine, and at each released version of the state machine. */

import test from 'ava';
import { parse } from 'yaml';
import { hexOf } from '#base/bytes.js';
import { recoveryOutline } from '#node/runtime/backup/recover.js';
import { logIndex } from '#raft/types.js';
import { promisifyCall } from '#node/store/index.js';
import { backupStage, requireIntact } from '../../../../support/node/runtime/backup-stage.js';
import { diskEngines, noRocksdb } from '../../../../support/node/store/harness.js';

for (const engine of ['leveldb', 'rocksdb'] as const) {
  const loads = diskEngines.includes(engine);
  for (const version of [5, 6]) {
    const title = `${engine}, version ${version}: a backup and what is restored from it verify, also of a trimmed log`;
    (loads ? test.serial : test.serial.skip)(loads ? title : `${title}${noRocksdb}`, async (t) => {
      const stage = await backupStage(t, { engine, version });
      stage.register('tsa');
      stage.records(300);
      await stage.commit();
      const { said } = await stage.backUp();
      t.regex(said, version === 5 ? /from version 6 of the state machine on/ : /puts this backup on record/);
      t.is(await requireIntact(t, stage), stage.ledger.size);

      stage.records(4_200);
      await stage.commit();
      const trimmable = logIndex(stage.cluster.index);
      stage.digest();
      stage.records(300);
      await stage.commit();
      await promisifyCall((done) => stage.node.log.compact(trimmable, done));
      const published = stage.ledger.size;
      stage.records(300);
      await stage.commit(false);
      await stage.backUp();
      t.is(await requireIntact(t, stage), published, 'what nobody has signed may never have been committed');

      const { file, data } = stage.configuration('again', { store: { engine } });
      await stage.restore(file);
      t.like(await stage.audit(data), {
        verdict: 'intact',
        head: { size: published },
        checkpoints: 3,
        witnessed: null,
        directory: { engine },
      });
      const outline = parse(await recoveryOutline(file)) as { logSize: number; directory: string };
      t.is(outline.logSize, published);
      t.not(outline.directory, hexOf(stage.node.identity.incarnation));
    });
  }
}
