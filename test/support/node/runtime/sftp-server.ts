/**
 * Runs OpenSSH's server for SFTP on loopback. Each connection gets an `sshd -i` without privileges, so that the test controls the connection between
 * client and server.
 */

import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, chmodSync, mkdirSync, rmSync } from 'node:fs';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { userInfo } from 'node:os';
import { dirname, join } from 'node:path';
import type { ExecutionContext } from 'ava';
import { directoryFor } from '../../directory-for.js';
import { put, textAt, type FakeMachine } from '../../operations/installer/machine.js';
import { createCheapRepository } from './cheap-repository.js';

const pathOf = (program: string): string =>
  spawnSync('sh', ['-c', `command -v ${program}`], { encoding: 'utf8' }).stdout.trim();
export const hasSshd = pathOf('sshd') !== '';

/** @returns the public key */
export function makeSshKey(file: string): string {
  mkdirSync(dirname(file), { recursive: true });
  rmSync(file, { force: true });
  execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', file]);
  return textAt(`${file}.pub`);
}

/** ssh takes its home from the system's list of accounts, so the units of this machine get an ssh that looks in theirs. @returns `.ssh` */
export function giveSsh({ root, paths }: FakeMachine): string {
  const ssh = join(paths.data, '.ssh');
  const options = `-F ${put(join(ssh, 'config'), '')} -oIdentityFile=${ssh}/id_ed25519 -oUserKnownHostsFile=${ssh}/known_hosts`;
  chmodSync(
    put(join(root, 'bin/ssh'), `#!/bin/sh\nexec ${pathOf('ssh')} ${options} -oBatchMode=yes "$@"\n`),
    0o700,
  );
  return ssh;
}

export async function sftpServer(t: ExecutionContext) {
  const directory = directoryFor(t, 'taa-sftp-', '/tmp');
  const at = (name: string): string => join(directory, name);
  const { username, uid, gid } = userInfo().uid === 0 ? { username: 'daemon', uid: 1, gid: 1 } : userInfo();
  const settings = [
    `HostKey ${at('host')}`,
    `AuthorizedKeysFile ${put(at('authorized'), '')}`,
    `Banner ${put(at('banner'), 'Authorised use only.\n')}`,
    'AuthenticationMethods publickey',
    'KexAlgorithms curve25519-sha256',
    'StrictModes no',
    'Subsystem sftp internal-sftp',
  ];
  put(at('sshd_config'), `${settings.join('\n')}\n`);
  createCheapRepository(at('repository'), 'password');
  const newHostKey = (): void => {
    makeSshKey(at('host'));
    execFileSync('chown', ['-R', `${uid}:${gid}`, directory]);
  };
  newHostKey();

  /** A connection freezes when its client has sent this much. */
  const line = { freezesAfterBytes: Infinity, open: new Set<Socket>() };
  const server = createServer({ noDelay: true }, (socket) => {
    const sshd = spawn(pathOf('sshd'), ['-i', '-e', '-f', at('sshd_config')], {
      uid,
      gid,
      cwd: '/',
      stdio: ['pipe', 'pipe', 'ignore'],
    });
    line.open.add(socket);
    sshd.stdout.pipe(socket);
    for (const stream of [socket, sshd.stdin]) stream.on('error', () => socket.destroy());
    socket.on('data', (bytes) => {
      if (socket.bytesRead < line.freezesAfterBytes) sshd.stdin.write(bytes);
    });
    socket.on('close', () => {
      line.open.delete(socket);
      sshd.stdin.end();
      sshd.stdout.destroy();
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const stop = (): void => {
    server.close();
    for (const socket of line.open) socket.destroy();
  };
  t.teardown(stop);
  return {
    line,
    newHostKey,
    stop,
    variables: `RESTIC_REPOSITORY=sftp://${username}@127.0.0.1:${port}/${at('repository')}\nRESTIC_PASSWORD=password\n`,
    /** Its line for `known_hosts`. */
    knownHost: (): string => `[127.0.0.1]:${port} ${textAt(at('host.pub'))}`,
    admit: (publicKey: string): void => appendFileSync(at('authorized'), publicKey),
  };
}
