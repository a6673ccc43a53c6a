/** The example intake as a program, against a web server. test/slow/deploy/examples.test.ts runs it from the packed libraries. */

import { execFile } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { bytesOf } from '#base/bytes.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { directoryFor } from '../../../support/directory-for.js';
import { evidenceFileOf, publishedEvidence } from '../../../support/evidence/coverage.js';
import { MemoryFolder } from '../../../support/verifier/entry/memory-folder.js';
import { StampingTsa } from '../../../support/verifier/entry/stamping-tsa.js';

const program = join(findPackageRoot(), 'examples/intake/main.mjs');

/** A service has accepted these invoices. `a-again.txt` is `a.txt` with a later stamp. */
async function startService(t: ExecutionContext, names = ['a.txt', 'b.txt', 'c.txt', 'a-again.txt']) {
  const cwd = directoryFor(t);
  const tsa = new StampingTsa({ isRecording: true });
  const tokens: Record<string, Uint8Array> = {};
  for (const name of names) {
    const bytes = bytesOf(`invoice ${name[0]}`);
    tokens[name] = tsa.stamp(bytes);
    writeFileSync(join(cwd, name), bytes);
    writeFileSync(join(cwd, `${name}.tsr`), tokens[name]);
  }
  const evidence = await publishedEvidence(tsa.tsa);
  const site = new MemoryFolder(tsa.genesis).publish({ tsa: evidence }, await tsa.hourlyList());
  // People leave out the last slash.
  const taa = ['--taa', (await site.serve(t)).slice(0, -1), '--fingerprint', tsa.fingerprint];
  const run = (...words: readonly string[]) =>
    new Promise<{ code: unknown; lines: string[]; stderr: string }>((resolve) => {
      const all = [program, ...taa, '--archive', 'archive', '--now', tsa.now.toISOString(), ...words];
      execFile(process.execPath, all, { cwd }, (error, stdout, stderr) => {
        const lines = stdout
          .split('\n')
          .filter(Boolean)
          .map((line) => line.replace(/ \(.*/, ''));
        resolve({ code: error?.code ?? 0, lines: lines.sort(), stderr });
      });
    });
  t.deepEqual((await run(...names)).lines, names.map((name) => `${name}: accepted`).sort());
  const accepted = join(cwd, 'archive', 'accepted');
  const folders = readdirSync(accepted).map((id) => join(accepted, id));
  async function publishDoubts(...doubted: readonly string[]): Promise<void> {
    for (const name of doubted) {
      tsa.token = tokens[name] as Uint8Array;
      tsa.doubtLastToken();
    }
    site.publish({ tsa: await evidenceFileOf(tsa.tsa) });
  }
  return { tsa, site, tokens, folders, run, publishDoubts };
}

test('the intake keeps both stamps of one invoice, and the first result of each', async (t) => {
  const { tsa, tokens, folders, run } = await startService(t, ['a.txt', 'a-again.txt']);
  const stored = (name: string) => folders.map((folder) => readFileSync(join(folder, name), 'hex')).sort();
  t.deepEqual(
    stored('document.tsr'),
    Object.values(tokens)
      .map((token) => Buffer.from(token).toString('hex'))
      .sort(),
  );
  const results = stored('result.json');
  t.deepEqual((await run('a.txt', '--now', tsa.daysLater(1).toISOString())).lines, ['a.txt: accepted']);
  t.deepEqual(stored('result.json'), results);
});

test('after a doubt, the nightly job of the intake names exactly the documents that the doubt hits', async (t) => {
  const { site, run, publishDoubts } = await startService(t);
  site.takeRequests();
  t.deepEqual(await run('--nightly'), { code: 0, lines: [], stderr: '' });
  t.deepEqual(site.takeRequests(), ['evidence.index', 'tsa.evidence']);
  await publishDoubts('b.txt', 'a-again.txt');
  const lines = ['a-again.txt: withdrawn', 'b.txt: withdrawn'];
  t.deepEqual(await run('--nightly'), { code: 4, lines, stderr: '' });
});

test('the nightly job of the intake never passes for a check that did not happen', async (t) => {
  const { site, folders, run, publishDoubts } = await startService(t, ['a.txt', 'b.txt']);
  t.like(await run('--nightly', '--archive', 'mistyped'), { code: 2 });
  site.isDown = true;
  const { stderr, ...outage } = await run('--nightly');
  t.deepEqual(outage, { code: 6, lines: ['a.txt: unchecked', 'b.txt: unchecked'] });
  t.regex(stderr, /^evidence\.index of the TAA \w{64} cannot be read: .*HTTP 500.*\n$/);
  site.isDown = false;
  await publishDoubts('a.txt', 'b.txt');
  writeFileSync(join(folders[0] as string, 'result.json'), '');
  const { code, lines } = await run('--nightly');
  t.deepEqual([code, lines.map((line) => line.split(': ')[1]).sort()], [4, ['unchecked', 'withdrawn']]);
});
