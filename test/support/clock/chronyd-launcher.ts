/**
 * Starts a real chronyd on loopback, beside any that the host runs: it never touches the clock (`-x`), and has ports, keys and
 * files of its own. For tests and benches.
 */
import { execFileSync, spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { queryChronyd } from '#clock/chronyd/query.js';
import { freePorts } from '#lab/ports.js';
import { until } from '../cluster/until.js';

/** Undefined where chrony is not installed. */
export const chronydPath = ['/usr/sbin/chronyd', '/usr/local/sbin/chronyd'].find((path) => existsSync(path));

export const KEY = { id: 7, secret: new Uint8Array(16).map((_, i) => i * 11 + 1) };
const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex').toUpperCase();

export async function freePort(): Promise<number> {
  const [port = 0] = await freePorts(1);
  return port;
}

export class Chronyd {
  readonly directory: string;
  readonly #commandPort: number;
  #process: ChildProcess | null = null;

  /** @param lines of the configuration, beside files and command port */
  constructor(directory: string, commandPort: number, lines: readonly string[]) {
    this.directory = directory;
    this.#commandPort = commandPort;
    writeFileSync(
      join(directory, 'chrony.conf'),
      [
        ...lines,
        `cmdport ${commandPort}`,
        'bindcmdaddress 127.0.0.1',
        // No Unix socket: its default path belongs to the chronyd of the host.
        'bindcmdaddress /',
        `pidfile ${join(directory, 'chronyd.pid')}`,
        '',
      ].join('\n'),
    );
  }

  async start(): Promise<void> {
    const user = process.getuid?.() === 0 ? ['-u', 'root'] : ['-U'];
    const child = spawn(chronydPath ?? '', ['-x', '-d', ...user, '-f', join(this.directory, 'chrony.conf')], {
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    let log = '';
    child.stderr.on('data', (chunk: Buffer) => (log += chunk.toString()));
    this.#process = child;
    const hasEnded = (): boolean => child.exitCode !== null || child.signalCode !== null;
    // It answers commands only after it has opened all of its ports.
    await until('an answer of chronyd', async () => {
      if (!hasEnded()) await queryChronyd('127.0.0.1', this.#commandPort, 1_000).view;
      return true;
    });
    if (hasEnded()) throw new Error(`chronyd ended with ${String(child.exitCode)}: ${log}`);
  }

  async stop(): Promise<void> {
    const child = this.#process;
    this.#process = null;
    if (child === null || child.exitCode !== null) return;
    await new Promise<void>((resolve) => {
      child.once('exit', () => resolve());
      child.kill('SIGTERM');
    });
  }
}

export interface ServerFiles {
  readonly port: number;
  readonly commandPort: number;
  readonly ntsPort: number;
  /** PEM of the certificate of key establishment, its own authority; empty without NTS. */
  readonly certificate: string;
}

/** Makes `nts.key` and `nts.crt` in the directory. @returns the certificate, which is its own authority, as PEM */
export function ntsCertificate(
  directory: string,
  key: readonly string[] = ['ec', '-pkeyopt', 'ec_paramgen_curve:P-256'],
): string {
  const certificate = join(directory, 'nts.crt');
  const subject = ['-subj', '/CN=localhost', '-addext', 'subjectAltName=DNS:localhost,IP:127.0.0.1'];
  const files = ['-keyout', join(directory, 'nts.key'), '-out', certificate];
  const options = ['-nodes', '-days', '2', ...files, ...subject];
  execFileSync('openssl', ['req', '-x509', '-newkey', ...key, ...options], { stdio: 'pipe' });
  return readFileSync(certificate, 'utf8');
}

/** Where a server listens: on loopback, at free ports by default. */
export interface ServedAt {
  readonly address?: string;
  readonly port?: number;
  readonly ntsPort?: number;
}

/** Serves this host's clock as stratum 1: plain, with `KEY`, and with NTS if asked. Not yet started. */
export async function serverIn(
  directory: string,
  nts = false,
  { address = '127.0.0.1', ...ports }: ServedAt = {},
): Promise<{ server: Chronyd; files: ServerFiles }> {
  const { port = await freePort(), ntsPort = await freePort() } = ports;
  const commandPort = await freePort();
  const inside = (name: string): string => join(directory, name);
  writeFileSync(inside('keys'), `${KEY.id} AES128 HEX:${hex(KEY.secret)}\n`, { mode: 0o600 });
  const certificate = nts ? ntsCertificate(directory) : '';
  const ntsLines = [
    `ntsport ${ntsPort}`,
    `ntsservercert ${inside('nts.crt')}`,
    `ntsserverkey ${inside('nts.key')}`,
    `ntsdumpdir ${directory}`,
    'ntsprocesses 0',
  ];
  const server = new Chronyd(directory, commandPort, [
    'local stratum 1',
    `port ${port}`,
    `bindaddress ${address}`,
    'allow 127.0.0.1',
    `keyfile ${inside('keys')}`,
    ...(nts ? ntsLines : []),
  ]);
  return { server, files: { port, commandPort, ntsPort, certificate } };
}

/** Follows a server (whose clock is this host's, or a laboratory reference). Not yet started. */
export async function clientIn(
  directory: string,
  serverPort: number,
  polling = 'minpoll -4 maxpoll -3',
): Promise<{ client: Chronyd; commandPort: number }> {
  const commandPort = await freePort();
  const client = new Chronyd(directory, commandPort, [
    `server 127.0.0.1 port ${serverPort} ${polling} iburst`,
    'port 0',
  ]);
  return { client, commandPort };
}
