/**
 * Fetches the host key of the off-site SFTP server, which `taad fill-safe` stores for a later restore. The server itself is asked, because
 * `known_hosts` also changes for other reasons, and may keep a key that the server no longer uses.
 */

import { execFile } from 'node:child_process';
import { checksumOf } from '#platform/files/checksums.js';

const ASKING_MS = 30_000;
/** restic's two forms, `sftp://USER@HOST:PORT/PATH` and `sftp:USER@HOST:PATH`. */
const SERVER = /^sftp:(?:\/\/(?<authority>[^/]+)|(?<destination>[^:]+):)/;

/** The SHA-256 of every public key in these files of `~/.ssh`, in hexadecimal. */
export const publicKeysIn = (files: ReadonlyMap<string, Uint8Array>): readonly string[] =>
  [...files.values()]
    .flatMap(
      (bytes) =>
        Buffer.from(bytes)
          .toString()
          .match(/(?<=[ \t])AAAA[\w+/=]+/g) ?? [],
    )
    .map((key) => checksumOf(Buffer.from(key, 'base64')));

/** In the form of `publicKeysIn`. Undefined for other storage, and for a server that shows a certificate or does not answer. */
export async function askHostKey(repository: string, env: NodeJS.ProcessEnv): Promise<string | undefined> {
  const { authority, destination = authority && `ssh://${authority}` } =
    SERVER.exec(repository)?.groups ?? {};
  if (destination === undefined) return undefined;
  const args = ['-v', '-oBatchMode=yes', '-oFingerprintHash=sha256', '-s', '--', destination, 'sftp'];
  const log = await new Promise<string>((resolve) => {
    execFile('ssh', args, { env, timeout: ASKING_MS }, (_error, _stdout, stderr) =>
      resolve(stderr),
    ).stdin?.end();
  });
  // A jump host comes first.
  const fingerprint = log.match(/(?<=Server host key: \S+ SHA256:)\S+/g)?.at(-1);
  return fingerprint && Buffer.from(fingerprint, 'base64').toString('hex');
}
