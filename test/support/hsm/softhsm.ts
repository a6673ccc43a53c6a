/** Creates SoftHSM2 tokens in a temporary directory, for tests and benchmarks. */

import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export const SOFTHSM_LIBRARY = '/usr/lib/softhsm/libsofthsm2.so';

/** Debian's package softhsm2 has both. */
export const hasSoftHsm = existsSync(SOFTHSM_LIBRARY) && existsSync('/usr/bin/softhsm2-util');

export interface SoftToken {
  readonly pin: string;
  readonly pinFile: string;
  /** @param pinFile null leaves the pin-source out */
  uri(object: string, pinFile?: string | null): string;
  unplug(): void;
  plugIn(): void;
}

export class SoftHsm {
  /** Where SoftHSM2 keeps what is "inside" its tokens. */
  readonly tokens: string;
  readonly #directory: string;

  /** Sets SOFTHSM2_CONF for this process and its children, so there is one SoftHsm at a time. */
  constructor(directory: string) {
    this.#directory = directory;
    this.tokens = join(directory, 'tokens');
    mkdirSync(this.tokens, { recursive: true });
    const configuration = join(directory, 'softhsm2.conf');
    writeFileSync(configuration, `directories.tokendir = ${this.tokens}\nlog.level = ERROR\n`);
    process.env['SOFTHSM2_CONF'] = configuration;
  }

  /** Each half of a pair is an object in a file of its own, which is named by a UUID. */
  countObjects(): number {
    const names = readdirSync(this.tokens, { recursive: true, encoding: 'utf8' });
    return names.filter((name) => /-\w+\.object$/.test(name)).length;
  }

  initToken(label: string): SoftToken {
    const pin = randomBytes(8).toString('hex');
    const before = readdirSync(this.tokens);
    const pins = ['--pin', pin, '--so-pin', randomBytes(8).toString('hex')];
    execFileSync('softhsm2-util', ['--init-token', '--free', '--label', label, ...pins]);
    const name = readdirSync(this.tokens).find((each) => !before.includes(each)) ?? '';
    const plugged = join(this.tokens, name);
    const unplugged = join(this.#directory, name);
    const pinFile = join(this.#directory, `${label}.pin`);
    writeFileSync(pinFile, `${pin}\n`, { mode: 0o600 });
    return {
      pin,
      pinFile,
      uri: (object, source = pinFile) =>
        `pkcs11:token=${encodeURIComponent(label)};object=${object}?module-path=${SOFTHSM_LIBRARY}` +
        (source === null ? '' : `&pin-source=file:${source}`),
      unplug: () => renameSync(plugged, unplugged),
      plugIn: () => renameSync(unplugged, plugged),
    };
  }
}

/** The child processes of a node, which are its signer processes. */
export const childrenOf = (pid: number): readonly number[] =>
  readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ').filter(Boolean).map(Number);
