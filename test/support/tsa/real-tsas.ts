/** Starts RFC 3161 servers that contain none of this project's code: `openssl ts` and BouncyCastle, each in a process on loopback. */

import { execFile, execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { findPackageRoot } from '#platform/files/package-root.js';

const JARS = ['bcpkix', 'bcprov', 'bcutil'].map((name) => `/usr/share/java/${name}.jar`);

/** Debian: apt install default-jdk-headless libbcpkix-java */
export const hasBouncyCastle = (): boolean =>
  JARS.every((jar) => existsSync(jar)) && spawnSync('javac', ['-version']).status === 0;

/** The key and the self-signed certificate of a time-stamping unit, as PEM files. */
export interface Unit {
  readonly directory: string;
  readonly key: string;
  readonly certificate: string;
}

/** @param key as `openssl req -newkey` takes it. BouncyCastle gets P-256: with RSA, a busy machine cannot serve many audits at once */
export function makeUnit(directory: string, commonName: string, key: 'rsa:2048' | 'ec' = 'rsa:2048'): Unit {
  mkdirSync(directory, { recursive: true });
  const configuration = [
    `[ req ]\ndistinguished_name = dn\nprompt = no\n[ dn ]\nCN = ${commonName}`,
    '[ unit ]\nkeyUsage = critical,digitalSignature\nextendedKeyUsage = critical,timeStamping',
    '[ tsa ]\ndefault_tsa = answer\n[ answer ]\nserial = serial\nsigner_digest = sha256',
    'default_policy = 1.2.3.4.1\ndigests = sha256, sha384, sha512\n',
  ];
  writeFileSync(join(directory, 'unit.cnf'), configuration.join('\n'));
  writeFileSync(join(directory, 'serial'), '01\n');
  const curve = key === 'ec' ? ' -pkeyopt ec_paramgen_curve:P-256' : '';
  const request = `req -x509 -newkey ${key}${curve} -nodes -keyout unit.key -out unit.pem -days 30 -config unit.cnf -extensions unit`;
  execFileSync('openssl', request.split(' '), { cwd: directory, stdio: 'pipe' });
  return { directory, key: join(directory, 'unit.key'), certificate: join(directory, 'unit.pem') };
}

let queries = 0;

/**
 * One response of `openssl ts` with a wrong clock.
 * @param library the path of libfaketime
 * @param clock as libfaketime takes it: `-60`, `+90`, or a time of UTC
 */
export async function replyWithClock(
  { directory: cwd }: Pick<Unit, 'directory'>,
  query: Uint8Array,
  library: string | undefined,
  clock: string,
): Promise<Buffer> {
  const file = `${queries++}.tsq`;
  writeFileSync(join(cwd, file), query);
  const env = { ...process.env, LD_PRELOAD: library, FAKETIME: clock, TZ: 'UTC' };
  const args = `ts -reply -config unit.cnf -signer unit.pem -inkey unit.key -queryfile ${file}`.split(' ');
  return (await promisify(execFile)('openssl', args, { cwd, env, encoding: 'buffer' })).stdout;
}

export interface RealTsa {
  /** Ends with a slash. */
  readonly url: string;
  close(): Promise<void>;
}

/** Its `genTime` is the host's clock in whole seconds. */
export const startOpensslTsa = ({ directory }: Unit): Promise<RealTsa> =>
  start(process.execPath, [join(import.meta.dirname, 'openssl-tsa-main.js')], directory);

/** It needs a unit with an EC key. Every path under its URL is a clock of its own, in whole seconds unless the URL ends with `?milliseconds`. */
export function startBouncyCastleTsa({ directory, key, certificate }: Unit): Promise<RealTsa> {
  const source = join(findPackageRoot(), 'test/support/tsa/BouncyCastleTsa.java');
  // Without nodelay, a response waits 40 ms for the acknowledgement of its header.
  const options = ['-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-Dsun.net.httpserver.nodelay=true'];
  return start('java', [...options, '-cp', JARS.join(delimiter), source, key, certificate], directory);
}

/** Sets how far the clock at this URL of a BouncyCastle TSA is ahead of the host's. */
export async function plantOffset(url: string, milliseconds: number): Promise<void> {
  const { ok, status } = await fetch(url, { method: 'PUT', body: String(milliseconds) });
  if (!ok) throw new Error(`the TSA answered ${status}`);
}

async function start(program: string, args: readonly string[], cwd: string): Promise<RealTsa> {
  const child = spawn(program, args, { cwd, stdio: ['pipe', 'pipe', 'inherit'] });
  const exited = once(child, 'exit');
  const [port] = (await Promise.race([once(child.stdout, 'data'), exited])) as readonly unknown[];
  if (!Buffer.isBuffer(port)) throw new Error(`${program} ended before it listened`);
  return {
    url: `http://127.0.0.1:${port.toString().trim()}/`,
    close: async () => {
      child.stdin.end();
      await exited;
    },
  };
}
