/** Creates a PKCS#11 token of NSS and one of a simulated TPM, each made in a directory by the commands of docs/reference/hsm.md. */

import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '../cluster/until.js';
import { runInShell, runnableBlocks } from '../taactl/documents.js';
import { hasCompiler, proxyOfModules } from './libraries.js';

const PATH = `${process.env['PATH'] ?? ''}:/usr/sbin`;
const hasProgram = (name: string): boolean => PATH.split(':').some((each) => existsSync(join(each, name)));
const libraryPath = (name: string): string | undefined =>
  (existsSync('/usr/lib') ? readdirSync('/usr/lib') : [])
    .map((architecture) => join('/usr/lib', architecture, name))
    .find((path) => existsSync(path));
const hasLibrary = (name: string): boolean => libraryPath(name) !== undefined;

export const hasNss =
  hasCompiler && hasProgram('certutil') && ['libsoftokn3.so', 'p11-kit-proxy.so'].every(hasLibrary);
export const hasTpm =
  ['swtpm', 'tpm2-abrmd', 'dbus-daemon', 'dbus-send', 'pkcs11-tool'].every(hasProgram) &&
  ['libtpm2_pkcs11.so.1', 'libtss2-tcti-swtpm.so.0', 'libtss2-tcti-tabrmd.so.0'].every(hasLibrary);

function followGuide(words: string, directory: string, environment = {}, afterwards = ''): void {
  const blocks = [...runnableBlocks('guides/hsm.md'), ...runnableBlocks('reference/hsm.md')];
  const script = ['new_pin()', words].map((each) => blocks.find((text) => text.includes(each)) ?? 'false\n');
  const { code, out, err } = runInShell(script.join('') + afterwards, directory, environment);
  if (code !== 0) throw new Error(out + err);
}

const uriOf = (token: string, object: string, library: string, directory: string): string =>
  `pkcs11:token=${token};object=${object}?module-path=${library}&pin-source=file:${join(directory, token)}.pin`;

/** Returns the function that gives the URI of a key. */
export function nssToken(directory: string): (object: string) => string {
  followGuide('certutil', directory, {}, 'mkdir modules && mv nss.module modules');
  const library = proxyOfModules(join(directory, 'modules'), directory);
  return (object) => uriOf('nss', object, library, directory);
}

/** swtpm behind a resource manager on a message bus of its own. All their sockets are in the directory. */
export class SimulatedTpm {
  /** For every process that uses the token. */
  readonly environment: Readonly<Record<string, string>>;
  readonly #directory: string;
  readonly #servers: ChildProcess[] = [];

  constructor(directory: string) {
    this.#directory = directory;
    this.environment = {
      DBUS_SESSION_BUS_ADDRESS: `unix:path=${join(directory, 'bus')}`,
      TPM2_PKCS11_TCTI: 'tabrmd:bus_type=session',
      TPM2_PKCS11_STORE: join(directory, 'tpm'),
      TPM2_PKCS11_BACKEND: 'esysdb',
      TPM2_PKCS11_LOG_LEVEL: '0',
    };
  }

  async start(): Promise<void> {
    const at = (name: string): string => join(this.#directory, name);
    const env = { ...process.env, ...this.environment, PATH };
    const serve = (program: string, ...options: readonly string[]): void =>
      void this.#servers.push(spawn(program, options, { env, stdio: 'ignore' }));
    mkdirSync(at('chip'));
    writeFileSync(
      at('bus.conf'),
      `<busconfig><type>session</type><listen>unix:path=${at('bus')}</listen><policy context="default">
       <allow send_destination="*"/><allow receive_sender="*"/><allow own="*"/></policy></busconfig>`,
    );
    serve('dbus-daemon', '--nofork', `--config-file=${at('bus.conf')}`);
    serve(
      ...([
        'swtpm',
        'socket',
        '--tpm2',
        '--flags=not-need-init,startup-clear',
        `--tpmstate=dir=${at('chip')}`,
      ] as const),
      `--server=type=unixio,path=${at('swtpm')}`,
      `--ctrl=type=unixio,path=${at('swtpm.ctrl')}`,
    );
    await until('the sockets', () => ['bus', 'swtpm', 'swtpm.ctrl'].every((name) => existsSync(at(name))));
    serve('tpm2-abrmd', '--session', '--allow-root', `--tcti=swtpm:path=${at('swtpm')}`);
    const ping = ['--print-reply', '--dest=com.intel.tss2.Tabrmd', '/', 'org.freedesktop.DBus.Peer.Ping'];
    await until('the resource manager', () => spawnSync('dbus-send', ping, { env }).status === 0);
    followGuide('TPM2_PKCS11_STORE', this.#directory, this.environment);
  }

  uri(object: string): string {
    return uriOf('tpm', object, libraryPath('libtpm2_pkcs11.so.1') ?? '', this.#directory);
  }

  async stop(): Promise<void> {
    for (const server of this.#servers.splice(0).reverse())
      if (server.kill('SIGKILL')) await once(server, 'exit');
  }
}
