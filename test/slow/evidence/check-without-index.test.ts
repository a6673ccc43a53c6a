/** Tests `taactl check` while no node has finished its history index. The check gives the usual answer, or says how far the indexing has come. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { DAY, MINUTE, NS_PER_S, taiNs } from '#base/time/types.js';
import { evidenceRoutes } from '#console/routes/evidence.js';
import { tokenEvidence } from '#console/view/tsas/evidence-api.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import type { ClusterAccess } from '#operations/cluster-client/connection.js';
import { buildingIndex, NO_SOURCE } from '#platform/wire/missing-history.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import type { NodeBackend } from '#rpc/backend.js';
import { directoryFor } from '../../support/directory-for.js';
import { AuditedDevice } from '../../support/evidence/audited-device.js';
import { LongLog } from '../../support/evidence/long-log.js';
import { taactl } from '../../support/taactl/run.js';

const NEEDS_INDEX = 'needs the index';
const otherUnit = createUnit('Other TSA').certificate;

interface Row {
  readonly file: string;
  readonly answer: string;
  readonly clock: string | null;
}

const indexing = new RpcError('CATCHING_UP', buildingIndex(4_096, 9_000_000), {
  missingHistory: { kind: 'indexing', read: 4_096, size: 9_000_000 },
});

function refuseSearches({ history }: NodeBackend, refusal = indexing): void {
  history.records = () => Promise.reject(refusal);
}

/** The log begins with a day of other TSAs' records, which is more than a check may scan. */
function stage(t: ExecutionContext, version?: number) {
  const log = new LongLog(version);
  const folder = directoryFor(t);
  const documents = join(folder, 'in');
  log.skip(1);
  const node = async (hasIndex: boolean) => {
    const served = await log.listen(t, folder);
    if (!hasIndex) refuseSearches(served.backend);
    return served;
  };
  /** The answer for each document, by its name. */
  const answers = async (who: 'auditor' | 'subscriber', hasIndex: boolean) => {
    const checked = await taactl(['check', documents, '-o', 'json', ...(await node(hasIndex))[who]]);
    const { rows } = checked.json() as unknown as { rows: readonly Row[] };
    const saysHowFar = (row: Row): boolean =>
      row.clock === null && JSON.stringify(row).includes('still building (4096 of 9000000 records are read)');
    return Object.fromEntries(
      rows.map((row) => [/(\w+)\.tsr$/.exec(row.file)?.[1], saysHowFar(row) ? NEEDS_INDEX : row.answer]),
    );
  };
  /** Lets the time pass after which an answer is final. */
  const settle = (): void => {
    log.audits(20);
    log.wait(3n * DAY);
    log.audits(2);
    log.skip(1);
  };
  return { log, documents, node, answers, settle };
}

test.serial('tokens of a registered unit get their answers, for staff and for subscribers', async (t) => {
  const { log, documents, answers, settle } = stage(t);
  log.registerUnit();
  log.audits(2);
  log.stamp(documents, 'good');
  log.audits(2);
  log.order({ command: 'stopClient', device: log.device, reason: 'maintenance' });
  log.wait(MINUTE);
  log.stamp(documents, 'stopped');
  log.wait(MINUTE);
  log.order({ command: 'releaseClient', device: log.device, reason: 'done' });
  log.audits(1);
  // The tokens' list of units is no longer the present one.
  log.units([log.unit.certificate, otherUnit]);
  settle();
  for (const hasIndex of [true, false])
    for (const who of ['auditor', 'subscriber'] as const)
      t.deepEqual(await answers(who, hasIndex), { good: 'yes', stopped: 'no' }, `${who} ${hasIndex}`);
});

test.serial('a recorded token is found in its list, also among the records of other TSAs', async (t) => {
  const { log, documents, answers, settle } = stage(t);
  log.registerUnit(true);
  log.audits(2);
  const token = log.stamp(documents, 'recorded');
  log.stamp(documents, 'unrecorded');
  const neighbour = new AuditedDevice(undefined, undefined, log.keyed, 'neighbour', 'rival');
  log.wait(MINUTE);
  for (let n = 0; n < 100; n++) neighbour.audit();
  log.recordTokens([token], 'confirmed');
  settle();
  for (const hasIndex of [true, false])
    for (const who of ['auditor', 'subscriber'] as const)
      t.deepEqual(
        await answers(who, hasIndex),
        { recorded: 'yes', unrecorded: 'notShown' },
        `${who} ${hasIndex}`,
      );
});

test.serial(
  'the token of a removed unit waits for the index, and the other documents are checked',
  async (t) => {
    const { log, documents, node, answers, settle } = stage(t);
    const successor = new LongLog();
    log.registerUnit();
    log.audits(2);
    log.stamp(documents, 'removed');
    log.audits(2);
    log.units([successor.unit.certificate]);
    log.audits(2);
    successor.stamp(documents, 'present', log.cluster.now);
    new LongLog().stamp(documents, 'foreign', log.cluster.now);
    settle();
    for (const who of ['auditor', 'subscriber'] as const) {
      t.deepEqual(await answers(who, true), { removed: 'yes', present: 'yes', foreign: 'noEvidence' });
      t.deepEqual(await answers(who, false), { removed: NEEDS_INDEX, present: 'yes', foreign: NEEDS_INDEX });
    }

    const { auditor } = await node(false);
    const saved = await taactl(['check', documents, '--save-proof', ...auditor]);
    t.is(saved.code, 6);
    t.deepEqual(
      ['removed', 'present'].map((name) => existsSync(join(documents, `${name}.txt.proof`))),
      [false, true],
    );
    const fetched = await taactl(['cert', 'get', '--token', join(documents, 'removed.tsr'), ...auditor]);
    t.regex(fetched.err.replaceAll(/\s+/g, ' '), /4096 of 9000000 records are read; .* cert get DEVICE/);
    const { subscriber } = await node(false);
    const present = ['--token', join(documents, 'present.tsr'), '--out', join(documents, 'present')];
    t.is((await taactl(['cert', 'get', ...present, ...subscriber])).code, 0);
  },
);

test.serial('a proof file gives no Yes that a doubt in the log may take back', async (t) => {
  const { log, documents, node, answers, settle } = stage(t);
  log.registerUnit();
  log.audits(2);
  log.stamp(documents, 'a');
  const now = taiNs(log.cluster.now);
  settle();
  await taactl(['check', documents, '--save-proof', ...(await node(true)).auditor]);
  log.units([otherUnit]);
  log.order({ command: 'addDoubt', device: log.device, since: now, until: now, reason: 'wrong' });
  t.deepEqual(await answers('auditor', true), { a: 'inDoubt' });
  t.deepEqual(await answers('auditor', false), { a: NEEDS_INDEX });
});

test.serial('a key that has moved is not judged by its new device for the time of the old one', async (t) => {
  const { log, documents, answers } = stage(t);
  const former = new AuditedDevice(undefined, undefined, log.keyed, 'former');
  const both = (): void => {
    log.audits(1);
    former.audit();
  };
  former.units([log.unit.certificate]);
  both();
  both();
  log.stamp(documents, 'before');
  both();
  former.units([otherUnit]);
  log.registerUnit();
  both();
  both();
  log.stamp(documents, 'after');
  both();
  log.wait(3n * DAY);
  both();
  t.deepEqual(await answers('auditor', true), { before: 'yes', after: 'yes' });
  t.deepEqual(await answers('auditor', false), { before: NEEDS_INDEX, after: 'yes' });
});

for (const [version, withIndex, withoutIndex] of [
  [7, 'notShown', NEEDS_INDEX],
  [undefined, 'inDoubt', 'inDoubt'],
] as const)
  test.serial(
    `a key that a failing device also had gets no Yes, at version ${version ?? 'now'}`,
    async (t) => {
      const { log, documents, answers } = stage(t, version);
      const former = new AuditedDevice(version, undefined, log.keyed, 'former');
      for (const one of [log, former]) one.units([log.unit.certificate]);
      log.audits(1);
      former.audit();
      log.audits(1);
      former.audit(5n * NS_PER_S);
      log.audits(1);
      log.stamp(documents, 'shared');
      log.audits(1);
      former.units([otherUnit]);
      log.audits(2);
      log.wait(3n * DAY);
      log.audits(2);
      t.deepEqual(await answers('auditor', true), { shared: withIndex });
      t.deepEqual(await answers('auditor', false), { shared: withoutIndex });
    },
  );

test.serial('a doubt that only the log shows is not missed', async (t) => {
  const { log, documents, node, settle } = stage(t);
  log.registerUnit();
  log.audits(2);
  log.stamp(documents, 'a');
  const now = taiNs(log.cluster.now);
  settle();
  log.order({ command: 'addDoubt', device: log.device, since: now, until: now, reason: 'wrong' });
  for (const hasIndex of [true, false]) {
    const { backend, auditor } = await node(hasIndex);
    backend.doubts.file = () => Promise.reject(new RpcError('NOT_FOUND', 'there is no list of doubts'));
    const checked = await taactl(['check', documents, '-o', 'json', ...auditor]);
    t.like(checked.json(), { rows: [{ answer: hasIndex ? 'inDoubt' : 'cannotTell' }] });
  }
});

test.serial('a check fails at once if no node has the old records', async (t) => {
  const { log, documents, node } = stage(t);
  log.stamp(documents, 'a');
  const { backend, auditor } = await node(true);
  refuseSearches(backend, new RpcError('CATCHING_UP', NO_SOURCE, { missingHistory: { kind: 'noSource' } }));
  const { out, err } = await taactl(['check', documents, ...auditor]);
  t.is(out, '');
  t.regex(err, /lacks\s+old\s+records/);
});

test.serial('the console answers a subscriber, who gets nothing of another subscriber', async (t) => {
  const log = new LongLog();
  const folder = directoryFor(t);
  const rival = new AuditedDevice(undefined, undefined, log.keyed, 'neighbour', 'rival');
  log.registerUnit(true);
  rival.units([otherUnit]);
  log.audits(2);
  const token = log.stamp(folder, 'a');
  log.wait(MINUTE);
  log.recordTokens([token]);
  for (let n = 0; n < 100; n++) rival.audit();
  log.audits(20);
  const { node, connection } = await log.serve(t);
  const doubts = await log.doubtsFile();
  node.backend.doubts.file = () => Promise.resolve(doubts);
  node.backend.admin.genesis = () => log.genesisFile;
  refuseSearches(node.backend);
  const route = evidenceRoutes(null, null).find(({ name }) => name === tokenEvidence.name);
  const asked = { device: log.device, token: Buffer.from(token).toString('base64') };
  const answer = await route?.handle(asked, { connection } as ClusterAccess, () =>
    Promise.reject(new Error()),
  );
  t.like(answer, { answer: 'provisional' });

  const search = { device: log.device, start: 0, end: 256, count: 256 };
  const { entries } = (await connection.call('FindEntries', search)).value;
  t.true(entries.length > 0 && entries.every(({ leaf }) => !Buffer.from(leaf).includes(rival.device)));
  await t.throwsAsync(connection.call('FindEntries', { ...search, device: rival.device }), {
    code: 'NOT_FOUND',
  });
  await t.throwsAsync(connection.call('FindEntries', { ...search, end: 257 }), { code: 'CATCHING_UP' });
});
