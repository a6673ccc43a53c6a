/**
 * Tests each listener and each client with the host names that ordinary machines have, using the system's resolver and real sockets. Each case
 * runs in a process with private network and mount namespaces, from which no packet can leave.
 */

import { execFile, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import test from 'ava';
import { directoryFor } from '../../support/directory-for.js';
import { needs } from '../../support/needs.js';
import { situations, type Outcomes } from '../../support/network/hosts/situations.js';
import { isFullRun } from '../../support/runs.js';

const MAIN = join(import.meta.dirname, '../../support/network/hosts/main.js');
const IN_NAMESPACES = ['--user', '--map-root-user', '--net', '--mount'];
const PATH = `${process.env['PATH'] ?? ''}:/usr/sbin:/sbin`;

const TRY_TOOLS = 'ip link add type veth && nft add table inet trial && mount --bind /etc/hosts /etc/hosts';
const canIsolate =
  spawnSync('unshare', [...IN_NAMESPACES, 'sh', '-c', TRY_TOOLS], { env: { PATH } }).status === 0;
const hostTest = canIsolate ? test.serial : needs('network namespaces, iproute2 and nftables', test.skip);

const all = Object.entries(situations);
const basic = all.filter(([, { isVariant = false }]) => !isVariant);

for (const [title, { names }] of isFullRun() ? all : basic) {
  const isSilent = names === 'no query is answered';
  const expected = isSilent ? 'names the look-up' : 'works';
  hostTest(`with ${title}, every ${isSilent ? 'client' : 'listener and client'} ${expected}`, async (t) => {
    const directory = directoryFor(t);
    // Node makes only two look-ups at a time. The clients share this process, and must not wait for each other's.
    const env = { PATH, TMPDIR: directory, UV_THREADPOOL_SIZE: '128' };
    const command = [...IN_NAMESPACES, process.execPath, MAIN, title, directory];
    const { stdout } = await promisify(execFile)('unshare', command, { env });
    const outcomes = Object.entries(JSON.parse(stdout) as Outcomes);
    t.not(outcomes.length, 0);
    t.deepEqual(Object.fromEntries(outcomes.filter(([, outcome]) => outcome !== expected)), {});
  });
}
