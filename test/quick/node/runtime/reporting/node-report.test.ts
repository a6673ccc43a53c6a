/** Tests how a node gathers the facts for its daily report, such as packages, open ports and clock comparisons. */

import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { hexOf } from '#base/bytes.js';
import { queryServerClock } from '#clock/index.js';
import { hostFacts } from '#node/runtime/reporting/host-facts.js';
import { installedFiles } from '#node/runtime/reporting/installed-files.js';
import { trackedSince } from '#node/runtime/reporting/node-report.js';
import { startReferenceServer } from '#lab/reference-server.js';
import { needs } from '../../../../support/needs.js';

function folderWith(t: ExecutionContext, files: Readonly<Record<string, string>>): string {
  const root = mkdtempSync(join(tmpdir(), 'taa-node-report-'));
  t.teardown(() => rmSync(root, { recursive: true }));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  return root;
}

const release = {
  'package.json': '{"files": ["dist", "absent"], "dependencies": {"a": "1"}}',
  'dist/taad.js': 'start()',
  'node_modules/a/package.json': '{"dependencies": {"@s/b": "1"}}',
  'node_modules/@s/b/package.json': '{"dependencies": {"a": "1"}}',
  'node_modules/@s/b/index.js': 'b()',
};

const withSha256sum =
  spawnSync('sha256sum', ['--version']).status === 0 ? test : needs('sha256sum', test.skip);

withSha256sum(
  'the digest of the installed files is that of sha256sum, without tools for development',
  (t) => {
    const root = folderWith(t, { ...release, 'node_modules/linter/package.json': '{}' });
    const list = execFileSync('sha256sum', Object.keys(release).sort(), { cwd: root });
    const { count, digest } = installedFiles(root);
    t.deepEqual(
      [count, hexOf(digest)],
      [5, execFileSync('sha256sum', { input: list }).toString().slice(0, 64)],
    );
  },
);

test('a changed file of a needed package is told in every later report', (t) => {
  const before = installedFiles(folderWith(t, release));
  const after = installedFiles(folderWith(t, { ...release, 'node_modules/@s/b/index.js': 'c()' }));
  t.is(trackedSince({ leaf: 4, tracked: trackedSince(null, before, 100) }, before, 200).changed, undefined);
  const files = trackedSince({ leaf: 9, tracked: before }, after, 300);
  t.deepEqual(trackedSince({ leaf: 20, tracked: files }, after, 400).changed, { after: 9, at: 300 });
});

test('packages, confinement and open ports of a host are read from its files', (t) => {
  const socket = (local: string, state = '0A'): string => `   0: ${local} 00000000:0000 ${state} 0\n`;
  const root = folderWith(t, {
    'etc/os-release': 'NAME=x\nPRETTY_NAME="Debian GNU/Linux 12 (bookworm)"\n',
    'var/lib/dpkg/status': [
      'Package: chrony\nStatus: install ok installed\nVersion: 4.3-2',
      'Package: openssh-server\nStatus: deinstall ok config-files\nVersion: 9',
      'Package: nano\nStatus: install ok installed\nVersion: 7',
    ].join('\n\n'),
    'proc/self/status': 'Uid:\t998\t998\t998\t998\nNoNewPrivs:\t1\nSeccomp:\t2\n',
    'proc/net/tcp':
      socket('00000000:0016') +
      socket('0100007F:0019') +
      socket('00000000:1CE9') +
      socket('010200C0:8000', '01'),
    'proc/net/tcp6': socket(`${'0'.repeat(32)}:0050`) + socket(`${'0'.repeat(24)}01000000:0277`),
  });
  utimesSync(join(root, 'var/lib/dpkg/status'), 1_800_000_000, 1_800_000_000);
  t.like(hostFacts([7401], root), {
    system: 'Debian GNU/Linux 12 (bookworm)',
    updated: 1_800_000_000,
    privileged: false,
    confined: true,
  });
  t.deepEqual(hostFacts([7401], root).packages, [{ name: 'chrony', version: '4.3-2' }]);
  t.deepEqual(hostFacts([7401], root).otherPorts, [22, 80]);
  t.like(hostFacts([], folderWith(t, {})), { updated: undefined, confined: false });
});

test('the clock of another server is compared by NTP, and one that is gone gives nothing', async (t) => {
  const server = await startReferenceServer();
  const address = { host: '127.0.0.1', port: server.port };
  const SECOND = 1_000_000_000n;
  const behind = () => {
    const now = BigInt(Date.now()) * 1_000_000n - 100n * SECOND;
    return { earliest: now - SECOND, latest: now + SECOND };
  };
  const { low = 0n, high = 0n } = (await queryServerClock(address, behind)) ?? {};
  await server.stop();
  t.true(90n * SECOND < low && low < 100n * SECOND && 100n * SECOND < high && high < 110n * SECOND);
  t.is(await queryServerClock(address, behind), null);
});
