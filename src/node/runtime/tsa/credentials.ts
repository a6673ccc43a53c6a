/** Parses the files that the section `tsaAccess` names. A command reads them once, and a node watches them (./watched-access.ts). */

import { createPrivateKey } from 'node:crypto';
import type { SecureContext } from 'node:tls';
import type { PosixSeconds } from '#base/calendar.js';
import type { FileGroup } from '#platform/files/file-watcher.js';
import { textOf } from '#base/unicode.js';
import { fileKinds, readNamedFile, type ReadFile } from '#platform/files/named-file.js';
import { certificatesOf, explainWrongFile } from '#platform/pki/foreign-files.js';
import { checkKeyPair, type KeyPair, type KeyPairOptions } from '#platform/pki/key-pair.js';
import { decodePassphrase } from '#platform/pki/passphrase.js';
import { encodePem } from '#platform/pki/pem.js';
import {
  describeRenewal,
  describeValidity,
  validityAt,
  type ValidityPeriod,
} from '#platform/pki/validity.js';
import { ConfigError } from '#platform/program/config-section.js';
import type { TsaAccess } from '../config/tsa-access.js';
import { errorText } from '#platform/wire/http/network-errors.js';
import { contextTrusting } from '#platform/wire/sockets/tls-client.js';
import { filesOfKind, readAccount, rootsIn, type Roots } from '../delivery/secrets.js';

export interface TsaCredentials {
  /** The HTTP headers that authenticate the node. */
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** In PEM, for a proxy; undefined for the roots of Node. */
  readonly ca?: string[] | undefined;
  readonly secureContext?: SecureContext | undefined;
}

/** One entry of `tsaAccess`, with the contents of its files. */
export interface CredentialSource {
  readonly access: TsaAccess;
  /** Rejects with an error whose message names the file, and never contains a secret. */
  credentials(): Promise<TsaCredentials>;
}

/** For a command, whose files may be pipes: each is read once, at the first request. */
export function readingOnce(access: TsaAccess): CredentialSource {
  let credentials: Promise<TsaCredentials> | undefined;
  return {
    access,
    credentials: () => (credentials ??= Promise.resolve().then(() => readCredentials(access))),
  };
}

function readCredentials(access: TsaAccess): TsaCredentials & { readonly keyPair: KeyPair | null } {
  const contents = new Map<string, Buffer>();
  // The certificate and its key may be in one file.
  const read: ReadFile = (path, kind) => {
    const bytes = contents.get(path) ?? readNamedFile(path, kind);
    contents.set(path, bytes);
    return bytes;
  };
  const { ca } = rootsIn(access.ca).open(read);
  const { headers } = headersIn(access).open(read);
  const file = access.clientCertificate;
  const keyPair = file === null ? null : openKeyPair(file, access, ca, read);
  return { headers, ca, keyPair, secureContext: keyPair?.secureContext ?? contextTrusting(ca) };
}

export const headersIn = ({
  accountFile,
  headerFile,
}: TsaAccess): FileGroup<Pick<TsaCredentials, 'headers'>> => ({
  files: filesOfKind(fileKinds.passphrase, [accountFile, headerFile]),
  open: (read) => {
    const account = accountFile === null ? null : readAccount(accountFile, read);
    const headers = {
      ...(headerFile != null && readHeaders(headerFile, read)),
      ...(account !== null && {
        Authorization: `Basic ${Buffer.from(`${account.user}:${account.pass}`).toString('base64')}`,
      }),
    };
    return { headers };
  },
});

/** Those that `openKeyPair` reads. */
export const keyPairFiles = (access: TsaAccess): FileGroup<KeyPair>['files'] => [
  ...filesOfKind(fileKinds.pem, [access.clientCertificate, access.clientKey]),
  ...filesOfKind(fileKinds.passphrase, [access.passphraseFile]),
];

/** @param file that of the client certificate @param ca the roots that the pair's context trusts @throws NamedFileError, ConfigError */
export function openKeyPair(file: string, access: TsaAccess, ca: Roots['ca'], read: ReadFile): KeyPair {
  const options = readKeyPairFiles(file, access, read);
  try {
    return checkKeyPair(options, ca);
  } catch (cause) {
    const problem =
      'pfx' in options
        ? 'cannot be opened as PKCS#12; check passphraseFile, or export it again with AES'
        : `does not belong to the key ${access.clientKey ?? 'in that file'}`;
    throw new ConfigError(`${file} ${problem} (${errorText(cause)})`, { cause });
  }
}

function readHeaders(file: string, read: ReadFile): Record<string, string> {
  const lines = textOf(read(file, fileKinds.passphrase))
    .trim()
    .split(/\s*\n\s*/);
  return Object.fromEntries(
    lines.map((line) => {
      const [, name, value] = /^([\w-]+)\s*:\s*([ -~]+)$/.exec(line) ?? [];
      if (name === undefined || value === undefined)
        throw new ConfigError(
          `${file} must have one HTTP header on each line, in ASCII, such as "X-API-Key: SECRET"`,
        );
      if (/^(host|connection|content-length|transfer-encoding)$/i.test(name))
        throw new ConfigError(`${file} must not set the header ${name}`);
      return [name, value];
    }),
  );
}

function readKeyPairFiles(
  file: string,
  { clientKey, passphraseFile }: TsaAccess,
  read: ReadFile,
): KeyPairOptions {
  const passphrase =
    passphraseFile === null ? '' : decodePassphrase(read(passphraseFile, fileKinds.passphrase));
  const bytes = read(file, fileKinds.pem);
  const chain = certificatesOf(bytes);
  if (chain.length === 0 && clientKey === null) return { pfx: Buffer.from(bytes), passphrase };
  if (chain.length === 0) throw new ConfigError(`${file} ${explainWrongFile('certificate', file, bytes)}`);
  const cert = chain.map((der) => encodePem('CERTIFICATE', der)).join('');
  return { cert, key: privateKeyIn(clientKey ?? file, passphrase, read) };
}

/** The key in PEM, from PEM or from PKCS#8 in DER. */
function privateKeyIn(file: string, passphrase: string, read: ReadFile): string | Buffer {
  const bytes = read(file, fileKinds.pem);
  const text = textOf(bytes);
  try {
    const key = text.includes('-----BEGIN')
      ? createPrivateKey({ key: text, passphrase })
      : createPrivateKey({ key: Buffer.from(bytes), format: 'der', type: 'pkcs8', passphrase });
    return key.export({ format: 'pem', type: 'pkcs8' });
  } catch (cause) {
    throw new ConfigError(`${file} holds no private key that opens; check clientKey and passphraseFile`, {
      cause,
    });
  }
}

/** For a certificate that ends soon, or is not valid. */
export const certificateWarning = (file: string, validity: ValidityPeriod, now: PosixSeconds): string =>
  `the client certificate ${file} of tsaAccess ${describeValidity(validity, now)}; ${describeRenewal(validity, 'the file', 'servers')}. The node reads the file again within a minute`;

/** For `taad --check-config`. A node starts in spite of these problems, because it must go on auditing the other devices. */
export const tsaAccessWarnings = (
  entries: readonly TsaAccess[],
  now: PosixSeconds = Math.floor(Date.now() / 1000),
): readonly string[] => entries.flatMap((access) => checkAccess(access, now));

function checkAccess(access: TsaAccess, now: PosixSeconds): readonly string[] {
  const { url, clientCertificate, accountFile, headerFile } = access;
  let keyPair: KeyPair | null;
  try {
    keyPair = readCredentials(access).keyPair;
  } catch (error) {
    return [`${url} cannot be asked for tokens, because of tsaAccess: ${errorText(error)}`];
  }
  if (clientCertificate !== null && keyPair !== null && validityAt(keyPair.validity, now) !== 'valid')
    return [certificateWarning(clientCertificate, keyPair.validity, now)];
  const isInClear = (accountFile ?? headerFile) != null && url.startsWith('http:');
  return isInClear ? [`the password for ${url} is sent unencrypted; use https if the TSA offers it`] : [];
}
