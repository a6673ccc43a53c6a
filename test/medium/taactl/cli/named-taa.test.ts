/**
 * Tests that no command trusts the genesis in an archive unless the user identifies the TAA independently, such as by its fingerprint. A
 * forger could make an archive whose genesis bears the real TAA's name.
 */

import { appendFileSync, existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { mock } from 'node:test';
import test, { type ExecutionContext } from 'ava';
import { DAY, NS_PER_MS } from '#base/time/types.js';
import { hashGenesisFile } from '#evidence/fingerprint.js';
import { ArchivedLog } from '../../../support/archive/archived-log.js';
import { directoryFor } from '../../../support/directory-for.js';
import { LongLog } from '../../../support/evidence/long-log.js';
import { copiedDirectory } from '../../../support/taactl/copied-directory.js';
import { taactl } from '../../../support/taactl/run.js';

const ANOTHER_TAA = ['--genesis-hash', hashGenesisFile(new LongLog().genesisFile).fingerprint];

/** A stamped invoice, and an archive that vouches for it. */
async function sentFiles(t: ExecutionContext) {
  const log = new LongLog();
  const folder = directoryFor(t);
  log.registerUnit();
  log.audits(2);
  log.stamp(folder, 'invoice');
  log.audits(2);
  log.wait(3n * DAY);
  log.audits(2);
  await log.doubtsFile();
  const archive = await new ArchivedLog(log).exported(t);
  const today = mock.method(Date, 'now', () => Number(log.cluster.now / NS_PER_MS));
  t.teardown(() => today.mock.restore());
  const itsTaa = ['--genesis-hash', hashGenesisFile(log.genesisFile).fingerprint];
  return { log, folder, archive, itsTaa, invoice: join(folder, 'invoice.txt') };
}

test.serial('check answers from an archive only once the reader has named its TAA', async (t) => {
  const { archive, invoice, itsTaa } = await sentFiles(t);
  const check = (flags: readonly string[], environment = {}) =>
    taactl(['check', invoice, '--data-dir', archive, '--final', '-o', 'json', ...flags], environment);
  const unnamed = await check([]);
  t.is(unnamed.code, 6);
  t.like(unnamed.json(), { documents: [{ answer: 'noEvidence' }], genesis: null });
  t.regex(unnamed.err, /--genesis-hash/);
  t.like(await check(['--save-proof']), { code: 2, out: '' });
  t.like(await check(ANOTHER_TAA), { code: 4, out: '' });
  t.like(await check([...ANOTHER_TAA, '--genesis', join(archive, 'genesis')]), { code: 4, out: '' });
  t.like(await check(['--genesis-hash', 'abc']), { code: 2, out: '' });
  t.like((await check(itsTaa)).json(), { documents: [{ answer: 'yes' }], genesis: { pinned: true } });
  t.is((await check([], { TAACTL_GENESIS: join(archive, 'genesis') })).code, 0);

  appendFileSync(invoice, '0');
  t.like((await check([])).json(), { documents: [{ answer: 'altered' }] });
});

test.serial('a genesis among the documents counts only with its fingerprint', async (t) => {
  const { log, folder, archive, itsTaa } = await sentFiles(t);
  await taactl(['check', folder, '--data-dir', archive, '--save-proof', ...itsTaa]);
  t.like(await taactl(['check', folder, ...itsTaa]), { code: 2, out: '' });
  writeFileSync(join(folder, 'genesis'), log.genesisFile);
  t.is((await taactl(['check', folder])).code, 6);
  t.like(await taactl(['check', folder, ...ANOTHER_TAA]), { code: 2, out: '' });
  const named = await taactl(['check', folder, ...itsTaa, '-o', 'json']);
  t.is(named.code, 0);
  t.like(named.json(), { documents: [{ answer: 'yes' }] });
});

test.serial(
  'cert get answers from an archive only for a named TAA, and copies a certificate for anybody',
  async (t) => {
    const { log, folder, archive, itsTaa } = await sentFiles(t);
    const get = (...flags: readonly string[]) => taactl(['cert', 'get', '--data-dir', archive, ...flags]);
    const token = ['--token', join(folder, 'invoice.tsr')];
    t.like(await get(...token), { code: 2, out: '' });
    t.like(await get(...token, ...ANOTHER_TAA), { code: 4, out: '' });
    t.false(existsSync(join(folder, 'invoice.bracket')));
    t.like((await get(...token, ...itsTaa, '-o', 'json')).json(), { answer: 'yes', genesisIsTheirs: false });
    t.is((await get(log.device, '1', '--out', join(folder, 'audit'))).code, 0);
  },
);

test('an archive is intact only for a named TAA, and damage shows for anybody', async (t) => {
  const log = new ArchivedLog().audit(1);
  const archive = await log.exported(t);
  const verify = (...flags: readonly string[]) =>
    taactl(['archive', 'verify', archive, '-o', 'json', ...flags]);
  for (const flags of [[], ['--files-only']]) {
    const unnamed = await verify(...flags);
    t.is(unnamed.code, 6);
    t.like(unnamed.json(), { verdict: 'incomplete', findings: [{ code: 'taaNotNamed' }] });
  }
  t.like(await verify(...ANOTHER_TAA), { code: 4, out: '' });
  const { fingerprint } = hashGenesisFile(log.genesisFile);
  t.like((await verify('--genesis-hash', fingerprint)).json(), {
    verdict: 'intact',
    trustedGenesis: fingerprint,
  });

  writeFileSync(join(archive, 'checkpoint'), 'something else');
  t.like((await verify()).json(), { verdict: 'damaged' });
});

test('a copied data directory is intact only for a named TAA', async (t) => {
  const { path, hash } = await copiedDirectory();
  const verify = (...flags: readonly string[]) =>
    taactl(['audit', 'verify', '--data-dir', path, '-o', 'json', ...flags]);
  const unnamed = await verify();
  t.is(unnamed.code, 6);
  t.like(unnamed.json(), { verdict: 'incomplete', findings: [{ code: 'taaNotNamed' }] });
  t.like(await verify(...ANOTHER_TAA), { code: 4, out: '' });
  t.like((await verify('--genesis-hash', hash)).json(), { verdict: 'intact', trustedGenesis: hash });
});

test('coverage verify takes the genesis of an archive only by its fingerprint', async (t) => {
  const log = new ArchivedLog().audit(1);
  const archive = await log.exported(t);
  const verify = (...flags: readonly string[]) =>
    taactl(['coverage', 'verify', '--data-dir', archive, ...flags]);
  t.is((await verify()).code, 2);
  t.is((await verify(...ANOTHER_TAA)).code, 4);
  const named = await verify('--genesis-hash', hashGenesisFile(log.genesisFile).fingerprint);
  t.regex(named.err, /no coverage statements/);
});
