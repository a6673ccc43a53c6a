/** Tests that `taactl check` and `coverage publish` put a bounded load on a cluster, counted in calls and in files of the history index that are read. */

import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { DAY, HOUR, NS_PER_MS, NS_PER_S } from '#base/time/types.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { until } from '../../support/cluster/until.js';
import { directoryFor } from '../../support/directory-for.js';
import { taactl } from '../../support/taactl/run.js';
import { AuditedDevice } from '../../support/evidence/audited-device.js';
import { optIn, publishedEvidence } from '../../support/evidence/coverage.js';
import { LongLog } from '../../support/evidence/long-log.js';

async function check(path: string, flags: readonly string[], used = { calls: 0, files: 0 }) {
  Object.assign(used, { calls: 0, files: 0 });
  const { out, err } = await taactl(['check', path, '--output', 'json', ...flags]);
  const rows: { answer: string; reason: string; basis?: string }[] | undefined = JSON.parse(out || '{}').rows;
  if (rows === undefined) throw new Error(err + out);
  return { ...used, rows, answers: rows.map(({ answer }) => answer) };
}

test('a bracket with its record takes at most 16 calls, in the tenth year as in the first', async (t) => {
  const costs = [];
  for (const years of [0.5, 5]) {
    const log = new LongLog();
    const folder = directoryFor(t);
    log.registerUnit(true);
    log.skip(1, years);
    log.audits(12);
    log.recordTokens([log.stamp(join(folder, 'one'), 'a')]);
    log.audits(12);
    log.skip(3);
    log.audits(12);
    log.skip(1, years);
    log.audits(1);
    new LongLog().stamp(join(folder, 'foreign'), 'b');
    const { auditor, subscriber, used } = await log.listen(t, folder);
    const start = await check(join(folder, 'foreign'), auditor, used);
    const one = await check(join(folder, 'one'), auditor, used);
    t.like(one.rows, [{ answer: 'yes', basis: 'recorded' }]);
    t.like((await check(join(folder, 'one'), subscriber)).rows, [{ answer: 'yes', basis: 'recorded' }]);
    costs.push({ calls: one.calls - start.calls, files: one.files });
  }
  t.deepEqual(costs[1], costs[0]);
  // The first token of a run also fetches the size, genesis, checkpoint, units and doubts.
  t.true((costs[0]?.calls ?? Infinity) <= 16 + 5);
});

test('a token from years before its TSA joined is answered without a scan of the index', async (t) => {
  const log = new LongLog();
  const folder = directoryFor(t);
  log.skip(20, 3);
  log.stamp(join(folder, 'in'), 'early', log.cluster.now - 10n * DAY);
  const late = new AuditedDevice(9, undefined, log.keyed, 'late');
  late.units([log.unit.certificate]);
  late.audit();
  const { auditor, subscriber, used } = await log.listen(t, folder, 'standing');
  for (const flags of [auditor, subscriber]) {
    const { rows, files } = await check(join(folder, 'in'), flags, used);
    t.regex(rows[0]?.answer ?? '', /^(no|notShown)$/);
    t.notRegex(rows[0]?.reason ?? '', /limit/);
    t.true(files <= 64, `${files} of 7,665 files were read`);
  }
});

test('a search that is cut short gives neither Yes nor No, and the other documents get their answers', async (t) => {
  const log = new LongLog();
  const folder = directoryFor(t);
  log.registerUnit();
  log.audits(2);
  log.stamp(join(folder, 'in'), 'a');
  log.audits(2);
  log.order({ command: 'stopClient', device: log.device, reason: 'closed' });
  log.skip(3);
  log.cluster.propose('n1', { kind: 'checkpoint' });
  log.skip(20, 3);
  log.stamp(join(folder, 'in'), 'b', log.cluster.now - 10n * DAY);
  t.deepEqual((await check(join(folder, 'in'), (await log.listen(t, folder)).auditor)).answers, [
    'yes',
    'no',
  ]);
  const { auditor, used } = await log.listen(t, folder, 'standing');
  const { answers, rows, files } = await check(join(folder, 'in'), auditor, used);
  t.deepEqual(answers, ['yes', 'notShown']);
  t.regex(rows[1]?.reason ?? '', /ended at its limit/);
  t.true(files < 700, `${files} files were read`);
});

test('the documents of a covered TSA take calls for each day, and a bracket says why one gets no Yes', async (t) => {
  const log = new LongLog();
  const folder = directoryFor(t);
  log.registerUnit();
  optIn(log);
  for (let day = 0; day < 3; day++) {
    log.wait(DAY);
    for (let i = 0; i < 10; i++) {
      log.audits(2);
      log.stamp(join(folder, 'good'), `${day}-${i}`);
    }
    log.audits(2);
  }
  log.order({ command: 'stopClient', device: log.device, reason: 'closed' });
  log.stamp(join(folder, 'stopped'), 'a', log.cluster.now + HOUR);
  await publishedEvidence(log);
  const { auditor, used, backend } = await log.listen(t, folder);
  const { answers, calls } = await check(join(folder, 'good'), auditor, used);
  t.deepEqual(answers, Array(30).fill('yes'));
  t.true(calls < 25, `${calls} calls`);
  t.deepEqual((await check(join(folder, 'stopped'), auditor)).answers, ['no']);
  backend.doubts.file = () => Promise.reject(new RpcError('OUTCOME_UNKNOWN'));
  t.deepEqual((await check(join(folder, 'good', '0-0.txt'), auditor)).answers, ['provisional']);
});

test('the statement of a day is found although forty days were recorded at once', async (t) => {
  const log = new LongLog();
  const folder = directoryFor(t);
  log.registerUnit();
  optIn(log);
  log.audits(2);
  log.wait(40n * DAY);
  for (let i = 0; i < 10; i++) {
    log.audits(2);
    log.stamp(join(folder, 'in'), String(i));
  }
  log.audits(2);
  await publishedEvidence(log);
  const { auditor, used } = await log.listen(t, folder);
  const { answers, calls } = await check(join(folder, 'in'), auditor, used);
  t.deepEqual(answers, Array(10).fill('yes'));
  t.true(calls < 25, `${calls} calls`);
});

test('for a covered TSA, exactly those stamps have a remark whose own audits disprove their accuracy', async (t) => {
  const log = new LongLog();
  const folder = directoryFor(t);
  log.registerUnit();
  optIn(log);
  for (const [name, offset, accuracyMs] of [
    ['a', 280n, 10],
    ['b', 280n, 250],
    ['c', 280n, 400],
    ['d', 0n, 10],
  ] as const) {
    log.profile = { accuracyMs };
    log.audits(2, offset * NS_PER_MS);
    log.stamp(join(folder, 'in'), name);
    log.audits(2, offset * NS_PER_MS);
  }
  await publishedEvidence(log);
  const { rows } = await check(join(folder, 'in'), (await log.listen(t, folder)).auditor);
  t.deepEqual(
    rows.map(({ reason }) => /The stated accuracy is ([^.]*)/.exec(reason)?.[1]),
    ['disproved', 'disproved', undefined, undefined],
  );
});

test('hourly lists are published only with their consent, once, and when they are settled', async (t) => {
  // From version 10 on, the days without audits in this story would count as an outage, in which no list settles.
  const log = new LongLog(9);
  const folder = directoryFor(t);
  const site = join(folder, 'site');
  const documents = join(folder, 'in');
  log.registerUnit(true);
  optIn(log);
  log.audits(2);
  log.recordTokens([log.stamp(documents, 'genuine')]);
  log.stamp(documents, 'stolen');
  log.audits(2);
  await publishedEvidence(log);
  const lists = () =>
    readdirSync(site)
      .filter((name) => name.endsWith('.tokens'))
      .sort();
  const publish = async () => {
    const { auditor, genesis } = await log.listen(t, folder);
    const { out, err } = await taactl(['coverage', 'publish', '--out', site, '--output', 'json', ...auditor]);
    const { rows } = await check(documents, ['--evidence', join(site, 'tsa1.evidence'), ...genesis]);
    return {
      written: JSON.parse(out || err).published[0].newLists,
      reasons: rows.map(({ reason }) => reason).join('\n'),
    };
  };
  const consent = (choice: 'public' | 'private') =>
    log.order({ command: 'setListPublication', device: log.device, choice, reason: 'asked' });
  t.regex((await publish()).reasons, /is not given.*\n.*is not given/);
  t.deepEqual(lists(), []);
  consent('public');
  const first = await publish();
  t.regex(first.reasons, /on record since.*\n.*not on record/);
  t.is(first.written, lists().length);
  // It is 05:59:23 UTC on 21 November, and a list may come two days late.
  t.is(lists().at(-1), `${log.device}.2026-11-19T04.tokens`);
  t.is((await publish()).written, 0);
  rmSync(join(site, lists()[1] ?? ''));
  log.wait(HOUR);
  t.is((await publish()).written, 2);
  consent('private');
  await publish();
  t.deepEqual(lists(), []);
  const { auditor } = await log.listen(t, folder);
  t.deepEqual((await check(documents, auditor)).answers, ['yes', 'notShown']);
});

test('tokens between the same audits share their calls, and each gets the answer that it gets alone', async (t) => {
  const log = new LongLog();
  const folder = directoryFor(t);
  const documents = join(folder, 'in');
  const names: string[] = [];
  log.registerUnit(true);
  log.audits(2);
  for (let audit = 0; audit < 5; audit++) {
    for (let i = 0; i < 10; i++) {
      log.wait(4n * NS_PER_S);
      if (audit === 2 && i === 4) log.order({ command: 'stopClient', device: log.device, reason: 'checked' });
      if (audit === 2 && i === 7) log.order({ command: 'releaseClient', device: log.device, reason: 'fine' });
      // The order of the names is not that of the times.
      names.push(String(100 + ((names.length * 37) % 50)));
      const token = log.stamp(documents, names.at(-1) ?? '');
      if (names.length % 9 !== 0) log.recordTokens([token]);
    }
    log.audit();
  }
  log.audits(12);
  log.wait(3n * DAY);
  log.audits(2);
  const { auditor, subscriber, used } = await log.listen(t, folder);
  const alone: Awaited<ReturnType<typeof check>>['rows'] = [];
  for (const name of names.toSorted())
    alone.push(...(await check(join(documents, `${name}.txt`), auditor)).rows);
  const essence = (rows: typeof alone) =>
    rows.map(({ answer, reason, basis }) => ({ answer, reason, basis }));
  t.true(new Set(alone.map(({ answer }) => answer)).size >= 2);
  for (const flags of [auditor, subscriber]) {
    const { rows, calls } = await check(documents, flags, used);
    t.deepEqual(essence(rows), essence(alone));
    t.true(calls < 1.7 * names.length, `${calls} calls`);
  }
});

test('scattered tokens are searched side by side, and a search that fails ahead changes no answer', async (t) => {
  const log = new LongLog();
  const folder = directoryFor(t);
  const documents = join(folder, 'in');
  log.registerUnit(true);
  for (let i = 0; i < 12; i++) {
    log.audits(6);
    const token = log.stamp(documents, String(100 + i));
    if (i !== 7) log.recordTokens([token]);
  }
  log.audits(12);
  log.wait(3n * DAY);
  log.audits(2);
  const { auditor, subscriber, backend, used } = await log.listen(t, folder);
  const { rows, calls } = await check(documents, auditor, used);
  for (const count of [calls, (await check(documents, subscriber, used)).calls])
    t.true(count <= 15 + 5 * rows.length, `${count} calls; the proofs come with the pages`);
  t.deepEqual(
    rows.flatMap(({ answer }, at) => (answer === 'yes' ? [] : at)),
    [7],
  );
  // Each token begins with one search backwards. That of the second token ends only when those of the next three have arrived.
  const { records } = backend.history;
  const starts = new Set<number | null>();
  backend.history.records = async (query, options) => {
    if (query.newest && query.filter.types !== undefined && !starts.has(query.end)) {
      const { size } = starts.add(query.end);
      if (size === 2) await until('further tokens are searched', () => starts.size >= 5);
      t.false(options?.signal?.aborted, 'the caller gave up first');
      if (size === 8) throw new RpcError('NOT_FOUND');
    }
    return records(query, options);
  };
  t.deepEqual((await check(documents, auditor)).rows, rows);
  t.true(starts.size >= 12);
});

test('the recorded tokens of a covered TSA take one call for many documents', async (t) => {
  const log = new LongLog();
  const folder = directoryFor(t);
  log.registerUnit(true);
  optIn(log);
  log.audits(2);
  for (let i = 0; i < 800; i++) {
    if (i % 10 === 0) log.audits(1);
    log.wait(NS_PER_S);
    const token = log.stamp(join(folder, 'in'), String(1000 + i));
    if (i !== 270) log.recordTokens([token]);
  }
  log.audits(2);
  await publishedEvidence(log);
  const { auditor, used } = await log.listen(t, folder);
  const { rows, calls } = await check(join(folder, 'in'), auditor, used);
  t.deepEqual(
    rows.flatMap(({ answer, basis }, at) => (answer === 'yes' && basis === 'recorded' ? [] : at)),
    [270],
  );
  t.is(rows.length, 800);
  t.true(calls < 45, `${calls} calls`);
});
