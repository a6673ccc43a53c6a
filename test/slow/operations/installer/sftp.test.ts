/**
 * Tests the off-site backup and a node's offline recovery copy (safe) with the real OpenSSH and rclone. test/sites/sftp.test.ts runs the
 * guide's recipe under the real systemd.
 */

import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { appendFileSync, existsSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import anyTest, { type ExecutionContext } from 'ava';
import { FindingBoard } from '#node/runtime/findings/board.js';
import { attemptRestic } from '#operations/installer/restic.js';
import { accessIn } from '#operations/installer/safe/access-tree.js';
import { installOwnAccess, installRestoreAccess } from '#operations/installer/safe/restore-access.js';
import { until } from '../../../support/cluster/until.js';
import { guardedSite, sentencesOf } from '../../../support/node/runtime/guarded-site.js';
import { hasRestic } from '../../../support/node/runtime/restic.js';
import { giveSsh, hasSshd, makeSshKey, sftpServer } from '../../../support/node/runtime/sftp-server.js';
import { needs } from '../../../support/needs.js';
import { put, textAt } from '../../../support/operations/installer/machine.js';
import '../../../support/platform/pki/decryption-cache.js';
import { checkSafeguard } from '../../../support/safeguards.js';

const hasPrograms = hasRestic && hasSshd && spawnSync('rclone', ['version']).status === 0;
const test = hasPrograms ? anyTest.serial : needs('restic, sshd and rclone', anyTest.serial.skip);

async function sftpSite(t: ExecutionContext) {
  t.timeout(600_000);
  const board = new FindingBoard({ notify: () => undefined });
  const site = await guardedSite(t, { logger: board });
  const server = await sftpServer(t);
  const ssh = giveSsh(site.machine);
  server.admit(makeSshKey(join(ssh, 'id_ed25519')));
  put(join(ssh, 'known_hosts'), server.knownHost());
  put(site.machine.paths.offsite, server.variables);
  const shown = async (): Promise<string> => {
    const { warnings } = await site.computed();
    const findings = board.shown.map(({ message, isNote }) => (isNote ? `note ${message}` : message));
    return [...sentencesOf(warnings), ...findings].join('\n');
  };
  return { ...site, server, ssh, shown };
}

test('a safe without the configuration of rclone raises a finding and fails the drill, until a variable names that file', async (t) => {
  t.timeout(600_000);
  await checkSafeguard(t, /SAFE_CANNOT_OPEN/, async (node) => {
    const site = await guardedSite(t, node);
    const configuration = put(join(site.stage.data, '.config/rclone/rclone.conf'), '[far]\ntype = local\n');
    site.assign(`RESTIC_REPOSITORY=rclone:far:${site.stage.at('repository')}`);
    await site.night();
    return {
      computed: site.computed,
      async fail() {
        await site.fill();
        await t.throwsAsync(site.drill(), {
          message: /cannot open its off-site backup .*didn't find section/,
        });
      },
      async repair() {
        site.assign(`RCLONE_CONFIG=${configuration}`);
        await site.fill();
        t.regex(await site.drill(), /it opens its off-site backup$/);
      },
    };
  });
});

test('an SSH key counts only if the safe holds it, however the configuration names it', async (t) => {
  const { ssh, machine, fill, shown, drill } = await sftpSite(t);
  const outside = join(machine.root, 'the key');
  renameSync(join(ssh, 'id_ed25519'), outside);
  put(join(ssh, 'config'), `Host 127.0.0.1\n  IdentityFile "${outside}"\n`);
  await fill();
  t.regex(machine.output, /warning: the keys are copied, but .*Permission denied \(publickey\)/);
  t.like(await machine.asNode('safeNote', 'tokyo'), { hasLogKey: true });
  t.regex(await shown(), /^SAFE_CANNOT_OPEN: .*Permission denied/);
  await t.throwsAsync(drill(), { message: /Permission denied/ });

  renameSync(outside, join(ssh, 'storage'));
  put(join(ssh, 'more'), 'IdentityFile %d/.ssh/storage\n');
  for (const configuration of [
    `IdentityFile ${ssh}/storage`,
    'identityfile="~/.ssh/storage" # 鍵\r\nHost other',
    'Include more',
  ]) {
    put(join(ssh, 'config'), `${configuration}\n`);
    await fill();
    t.is(await shown(), '', configuration);
  }
  t.regex(await drill(), /it opens its off-site backup$/);
  t.deepEqual(readdirSync(machine.paths.accesses), [], 'no copy of a key stays behind');
});

test('a new host key of the server makes the safe stale, and that of another host does not', async (t) => {
  const { ssh, server, fill, night, shown, drill, stage } = await sftpSite(t);
  await fill();
  appendFileSync(join(ssh, 'known_hosts'), `other.test ${makeSshKey(stage.at('other'))}`);
  await night();
  t.is(await shown(), '');
  server.newHostKey();
  await night();
  t.regex(await shown(), /^BACKUP_FAILED: .*Host key verification failed.*known_hosts/);
  appendFileSync(join(ssh, 'known_hosts'), server.knownHost());
  await night();
  t.regex(await shown(), /^SAFE_STALE: the safe lacks the present host key/);
  await t.throwsAsync(drill(), { message: /Host key verification failed/ });
  await fill();
  await night();
  t.is(await shown(), '');
});

test('a safe whose storage is out of reach is not tried', async (t) => {
  const { server, machine, fill, shown, drill } = await sftpSite(t);
  server.stop();
  await fill();
  t.regex(await shown(), /^note SAFE_NOT_TRIED: [^\n]*Connection refused[^\n]*$/);
  t.regex(await drill(), /was not tried .*Connection refused/);
  rmSync(machine.paths.offsite);
  t.is(await shown(), '', 'the off-site backup is given up');
});

test('the drill runs no program that a safe names', async (t) => {
  const { ssh, stage, fill, drill } = await sftpSite(t);
  put(join(ssh, 'config'), `Match exec "touch ${stage.at('ran')}"\n`);
  await fill();
  rmSync(stage.at('ran'));
  t.regex(await drill(), /was not tried \(the access names a program/);
  t.false(existsSync(stage.at('ran')));
});

test('two safes and a site each keep their own SSH key on one machine', async (t) => {
  const { machine, ssh, night, shown } = await sftpSite(t);
  const { restore } = machine.paths;
  const ownKey = textAt(ssh, 'id_ed25519');
  for (const lost of [await sftpSite(t), await sftpSite(t)]) {
    await lost.fill();
    await lost.night();
    const accesses = await lost.accessesInSafe();
    rmSync(lost.ssh, { recursive: true });
    machine.output = '';
    await installRestoreAccess(machine, 'osaka', accesses);
    t.regex(machine.output, /its latest snapshot is/);
    const again = await accessIn(machine, restore);
    t.is(
      again?.environment,
      lost.server.variables,
      'the next safe of this machine gets the access as it was',
    );
    t.is(String(again?.ssh.get('known_hosts')), lost.server.knownHost());
    for (const access of accesses) await installOwnAccess(machine, access);
    t.regex(machine.output, /warning: \S+id_ed25519 differs from the safe, and is kept/);
  }
  const repositories = new Set<string>();
  for (const file of [restore, `${restore}.1`]) {
    const { stdout } = await attemptRestic(machine, [`EnvironmentFile=${file}`], 'cat', 'config');
    t.regex(stdout, /"id"/);
    repositories.add(stdout);
  }
  t.is(repositories.size, 2);
  t.is(textAt(ssh, 'id_ed25519'), ownKey);
  await night();
  t.is(await shown(), '');
});

test('a run over a frozen connection is ended with its ssh, and the backups go on', async (t) => {
  const { server, stage, sendOffsite, night, shown } = await sftpSite(t);
  stage.document(randomBytes(500_000).toString('base64'));
  await stage.commit();
  await stage.backUp();
  server.line.freezesAfterBytes = 100_000;
  await t.throwsAsync(sendOffsite({ stallMs: 10_000 }), { code: 'OFFSITE_FAILED' });
  t.regex(await shown(), /^BACKUP_FAILED: .* was ended after .* without progress/);
  await until('ssh to end', () => server.line.open.size === 0);
  server.line.freezesAfterBytes = Infinity;
  await night();
  t.is(await shown(), '');
});
