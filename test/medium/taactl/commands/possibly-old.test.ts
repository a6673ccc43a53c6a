/** Tests the answers and files that `taactl` produces when the only reachable node cannot prove that its state is current. */

import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { MINUTE, taiNs } from '#base/time/types.js';
import { directoryFor } from '../../../support/directory-for.js';
import { AuditedDevice } from '../../../support/evidence/audited-device.js';
import { optIn, publishedEvidence } from '../../../support/evidence/coverage.js';
import { LongLog } from '../../../support/evidence/long-log.js';
import { taactlOnFirstDay as taactl } from '../../../support/today.js';

async function stage(t: ExecutionContext) {
  const log = new LongLog();
  const folder = directoryFor(t);
  const at = (...names: string[]): string => join(folder, ...names);
  log.registerUnit();
  optIn(log);
  log.audits(2);
  log.stamp(at('in'), 'a');
  const since = taiNs(log.cluster.now - MINUTE);
  const until = taiNs(log.cluster.now + MINUTE);
  log.audits(2);
  await publishedEvidence(log);
  /** A node with the log as it is now. */
  const node = async (state: 'current' | 'old') => {
    const { auditor, subscriber, backend } = await log.listen(t, folder);
    backend.doubts.known = () => ({ ...log.cluster.stateMachine.doubts(), listedProposals: [] });
    if (state === 'old')
      backend.log.freshness = () => Promise.resolve({ logSize: 1, ageSeconds: 600, isWorthRetrying: false });
    return {
      backend,
      run: (...args: string[]) => taactl([...args, ...auditor]),
      asSubscriber: (...args: string[]) => taactl([...args, ...subscriber]),
    };
  };
  const addDoubt = () =>
    log.order({ command: 'addDoubt', device: log.device, since, until, reason: 'wrong' });
  return { log, at, node, addDoubt, publish: ['coverage', 'publish', '--out', at('site')] };
}

test.serial(
  'an old state turns a Yes into Provisional, and gives no proof file and no doubts file',
  async (t) => {
    const { at, node } = await stage(t);
    const check = ['check', at('in'), '--final', '-o', 'json'];
    t.is((await (await node('current')).run(...check)).code, 0);
    const { run, asSubscriber } = await node('old');
    for (const checked of [await run(...check, '--save-proof'), await asSubscriber(...check)]) {
      t.like(checked.json(), { rows: [{ answer: 'provisional' }] });
      t.regex(checked.out, /n1 cannot prove that it is current/);
      t.is(checked.err.match(/its\s+state\s+is\s+10\s+min\s+old/g)?.length, 1);
      t.is(checked.code, 6);
    }
    const fetched = await run(
      'cert',
      'get',
      '--token',
      at('in', readdirSync(at('in')).find((name) => /\.ts[rt]$/.test(name)) ?? ''),
      '-o',
      'json',
    );
    t.like(fetched.json(), { answer: 'provisional', doubts: null });
    t.deepEqual(
      readdirSync(at('in')).filter((name) => /\.(proof|doubts)$/.test(name)),
      [],
    );
  },
);

test.serial('a doubt that an old state has counts, also against a saved proof', async (t) => {
  const { at, node, addDoubt } = await stage(t);
  await (await node('current')).run('check', at('in'), '--save-proof');
  const answer = async () => (await (await node('old')).run('check', at('in'), '-o', 'json')).json();
  t.like(await answer(), { rows: [{ answer: 'provisional' }] });
  addDoubt();
  t.like(await answer(), { rows: [{ answer: 'inDoubt' }] });
});

test.serial(
  'published evidence keeps its doubt, whatever a node says of itself, and the other TSAs are published',
  async (t) => {
    const { log, at, node, addDoubt, publish } = await stage(t);
    const withoutDoubt = await (
      await node('current')
    ).backend.doubts.file(log.device, true, new AbortController().signal);
    addDoubt();
    await (await node('current')).run(...publish);
    const contents = () =>
      ['tsa1.evidence', 'tsa1.html'].map((name) => readFileSync(at('site', name), 'base64')).join();
    const published = contents();
    const metrics = `${readFileSync(at('site', 'metrics.txt'), 'utf8')}# as it was\n`;
    writeFileSync(at('site', 'metrics.txt'), metrics);
    optIn(new AuditedDevice(9, undefined, log.keyed, 'other'));
    log.cluster.propose('n1', { kind: 'doubtRoot' });
    for (const state of ['old', 'current'] as const) {
      const {
        run,
        backend: { doubts },
      } = await node(state);
      const { file } = doubts;
      doubts.file = (device, ...rest) =>
        device === log.device ? Promise.resolve(withoutDoubt) : file(device, ...rest);
      const { code, err } = await run(...publish);
      t.regex(err, /tsa1\.evidence\s+is\s+kept/);
      t.is(/rolled\s+back/.test(err), state === 'current');
      t.is(/records\s+that\s+n1\s+lacks/.test(err), state === 'old');
      t.is(code, 6);
      t.true(contents() === published);
      t.is(readFileSync(at('site', 'metrics.txt'), 'utf8'), metrics);
      t.is(existsSync(at('site', 'other.evidence')), state === 'current', 'an old state creates no file');
    }
  },
);

test.serial(
  'an old state replaces damaged evidence, but removes no file, and exports nothing as final',
  async (t) => {
    const { log, at, node, publish } = await stage(t);
    await (await node('current')).run(...publish);
    writeFileSync(at('site', 'tsa1.evidence'), 'damaged');
    const { run } = await node('old');
    t.is((await run(...publish)).code, 6);
    t.is((await run('check', at('in'), '--evidence', at('site', 'tsa1.evidence'))).code, 0);
    const final = await run('service', 'export-final', '--out', at('final'));
    t.regex(final.err, /no final evidence is exported/);
    t.deepEqual([final.code, existsSync(at('final'))], [3, false]);
    log.order({ command: 'setCoverage', device: log.device, choice: 'private', reason: 'asked' });
    const ofOld = await (await node('old')).run(...publish);
    t.like(ofOld, { code: 6, out: 'No file was replaced.\n' });
    t.regex(ofOld.err, /writes no page, no index and no token list, and removes no file/);
    const ofFolder = ['check.html', 'evidence.index', 'genesis'];
    t.deepEqual(readdirSync(at('site')), [...ofFolder, 'metrics.txt', 'tsa1.evidence', 'tsa1.html']);
    t.regex((await (await node('current')).run(...publish)).out, /The files of tsa1 were removed/);
    t.deepEqual(readdirSync(at('site')), ofFolder);
  },
);
