/** Tests that a log of a newer state machine version than the program knows is reported as not fully checked, rather than as damaged or sound. */

import test from 'ava';
import { Ledger } from '#audit/ledger.js';
import { RecordChecks } from '#operations/auditor/checks/record-checks.js';
import { auditDirectory } from '#operations/auditor/offline/audit.js';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { encode } from '#base/cbor.js';
import { openDataDirectory } from '#node/store/data-directory.js';
import { ArchivedLog, verified } from '../../../support/archive/archived-log.js';
import { addStrangeRecord, newerLog } from '../../../support/archive/newer-log.js';
import { keyedCluster } from '../../../support/state-machine/keyed-cluster.js';
import { asked, temporaryDirectory } from '../../../support/node/store/harness.js';
import { taactl } from '../../../support/taactl/run.js';
import { clusterId } from '../../../support/evidence/genesis-fixture.js';

test('an archive of a newer version is not fully checked, because the program is too old', async (t) => {
  const { code, out } = await taactl(['archive', 'verify', await newerLog().exported(t)]);
  t.is(code, 6, out);
  t.regex(out, /^verdict .*this program is too old for this log$/m);
});

test('a raise to a newer version excuses nothing before it, and nothing at all unless it was ordered', async (t) => {
  const codesOf = async (log: ArchivedLog) =>
    (await verified(await log.exported(t))).findings.map(({ code }) => code);
  const damaged = new ArchivedLog(SUPPORTED_VERSION).audit(1);
  addStrangeRecord(damaged);
  t.deepEqual(await codesOf(newerLog({}, damaged)), ['leafRefused', 'programTooOld']);
  t.deepEqual(await codesOf(newerLog({ signature: new Uint8Array(70) })), ['leafRefused', 'leafRefused']);
});

test('a data directory of a newer version is not replayed', async (t) => {
  const log = newerLog();
  const { leaves, steps, index, now } = log.tsa.cluster;
  const path = temporaryDirectory();
  const node = await openDataDirectory({
    path,
    clusterId,
    nodeId: 'n1',
    engine: 'leveldb',
    genesisBytes: log.genesisFile,
  });
  const ledger = Ledger.restore(null, node.ledger);
  for (const leaf of leaves) ledger.append(leaf);
  const writes = {
    ...ledger.takeWrites(),
    bodies: steps.flatMap(({ bodies }) => bodies),
    checkpoints: [{ size: leaves.length, note: (await log.source()).newest.note }],
    snapshot: ledger.snapshot(index, now, encode({ v: SUPPORTED_VERSION + 1 })),
  };
  await asked((done) => node.ledger.write(writes, done));
  await node.close();
  const { verdict, findings } = await auditDirectory({ path, genesis: null });
  t.deepEqual([verdict, ...findings.map(({ code }) => code)], ['incomplete', 'programTooOld']);
});

test('no record is judged under a genesis of a newer version', (t) => {
  const version = SUPPORTED_VERSION + 1;
  const checks = new RecordChecks({
    ...keyedCluster().genesis,
    stateMachineVersion: version,
    policy: new Map([['newKey', 1]]),
  });
  t.is(checks.inspect(0, encode({ v: 2, type: 'genesis' })), null);
  t.deepEqual(checks.newerVersion, { leaf: 0, version });
});
