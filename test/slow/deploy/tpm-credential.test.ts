/** Tests that a systemd credential which is encrypted as the guides say still opens after an update of Secure Boot. The TPM is simulated. */

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import test from 'ava';
import { findPackageRoot } from '#platform/files/package-root.js';
import { until } from '../../support/cluster/until.js';
import { directoryWithoutSpaces } from '../../support/directory-for.js';
import { needs } from '../../support/needs.js';

const SOURCES = ['docs/guides/ceremony.md', 'docs/ja/ceremony.md', 'deploy/taad-token.conf'];

/** The flags of the file's command that encrypts. */
function flagsIn(source: string): readonly string[] {
  const text = readFileSync(join(findPackageRoot(), source), 'utf8');
  return /systemd-creds encrypt((?: --\S+)+)/.exec(text)?.[1]?.trim().split(' ') ?? [];
}

/** @returns the response code */
async function sendCommand(path: string, hex: string): Promise<number> {
  const socket = connect(path);
  socket.write(Buffer.from(hex, 'hex'));
  const [response] = (await once(socket, 'data')) as [Buffer];
  socket.destroy();
  return response.readUInt32BE(6);
}

/** TPM2_PCR_Extend of PCR 7 with one SHA-256, which is what new lists of Secure Boot do to that register. */
function updateSecureBoot(path: string): Promise<number> {
  const header = '8002' + '00000041' + '00000182';
  const emptyPassword = '00000009' + '40000009' + '0000' + '00' + '0000';
  const digests = '00000001' + '000b' + 'db'.repeat(32);
  return sendCommand(path, `${header}00000007${emptyPassword}${digests}`);
}

/** TPM2_FlushContext of each session and loaded key. systemd leaves that to the kernel's resource manager, and the TPM has room for few. */
async function flushHandles(path: string): Promise<void> {
  const header = '8001' + '0000000e' + '00000165';
  for (const kind of ['02', '03', '80'])
    for (const slot of ['000000', '000001', '000002']) await sendCommand(path, header + kind + slot);
}

const hasPrograms = ['/usr/bin/swtpm', '/usr/bin/systemd-creds'].every(existsSync);

(hasPrograms ? test : needs('swtpm and systemd', test.skip))(
  'a credential that was encrypted as the guides say opens after an update of Secure Boot',
  async (t) => {
    const directory = directoryWithoutSpaces(t);
    const socket = join(directory, 'tpm');
    const tpm = spawn('swtpm', [
      'socket',
      '--tpm2',
      '--flags=not-need-init,startup-clear',
      `--tpmstate=dir=${directory}`,
      `--server=type=unixio,path=${socket}`,
      `--ctrl=type=unixio,path=${socket}.ctrl`,
    ]);
    t.teardown(() => void tpm.kill());
    await until('the TPM', () => existsSync(socket) && existsSync(`${socket}.ctrl`));
    // The host's own secret is left out, because systemd would write it into /var/lib.
    const creds = async (input: string, ...args: readonly string[]): Promise<string> => {
      await flushHandles(socket);
      const command = [`--tpm2-device=swtpm:path=${socket}`, ...args, '-', '-'];
      return spawnSync('systemd-creds', command, { input, encoding: 'utf8' }).stdout;
    };
    const flagSets = [['--name=keys.pass'], ...SOURCES.map(flagsIn)];
    const credentials: { readonly name: string; readonly text: string }[] = [];
    for (const flags of flagSets) {
      const name = flags.find((flag) => flag.startsWith('--name=')) ?? '';
      credentials.push({ name, text: await creds('the passphrase', 'encrypt', '--with-key=tpm2', ...flags) });
    }
    const tryEach = async (): Promise<readonly boolean[]> => {
      const opens = [];
      for (const { name, text } of credentials)
        opens.push((await creds(text, 'decrypt', name)) === 'the passphrase');
      return opens;
    };
    t.deepEqual(await tryEach(), [true, true, true, true]);
    t.is(await updateSecureBoot(socket), 0);
    t.deepEqual(await tryEach(), [false, true, true, true], 'only the defaults of systemd are locked out');
  },
);
