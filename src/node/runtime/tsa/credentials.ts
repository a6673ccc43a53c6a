/** Reads the files that the section `tsaAccess` names. */

import { createPrivateKey } from 'node:crypto';
import { createSecureContext, type SecureContext } from 'node:tls';
import type { PosixSeconds } from '#base/calendar.js';
import { fileKinds, readNamedFile, readNamedText, textOf } from '#platform/files/named-file.js';
import { certificatesOf, explainWrongFile } from '#platform/pki/foreign-files.js';
import {
  checkKeyPair,
  ReloadableKeyPair,
  type KeyPair,
  type KeyPairOptions,
} from '#platform/pki/key-pair.js';
import { encodePem } from '#platform/pki/pem.js';
import {
  describeRenewal,
  describeValidity,
  validityAt,
  type ValidityPeriod,
} from '#platform/pki/validity.js';
import { ConfigError } from '#platform/program/config-section.js';
import type { TsaAccess } from '../config/tsa-access.js';
import { errorText } from '../delivery/network-errors.js';
import { contextTrusting, readAccount, trustedRoots } from '../delivery/secrets.js';

export interface TsaCredentials {
  /** The HTTP headers that authenticate the node. */
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** In PEM, for a proxy; undefined for the roots of Node. */
  readonly ca?: string[] | undefined;
  readonly secureContext?: SecureContext | undefined;
}

/** Null without a client certificate. Nothing is read before the first `reload`, whose errors name the file and contain no secret. */
export function clientKeyPairFor(access: TsaAccess): ReloadableKeyPair | null {
  const { clientCertificate, clientKey, passphraseFile } = access;
  if (clientCertificate === null) return null;
  const files = [clientCertificate, clientKey, passphraseFile].filter((file) => file !== null);
  return new ReloadableKeyPair(files, () => readKeyPair(clientCertificate, access));
}

/** @throws an error whose message names the file and never contains a secret */
export function readTsaCredentials(access: TsaAccess, keyPair: KeyPair | null): TsaCredentials {
  const account = access.accountFile === null ? null : readAccount(access.accountFile);
  const ca = trustedRoots(access.ca);
  const headers = {
    ...(access.headerFile != null && readHeaders(access.headerFile)),
    ...(account !== null && {
      Authorization: `Basic ${Buffer.from(`${account.user}:${account.pass}`).toString('base64')}`,
    }),
  };
  const secureContext =
    keyPair === null ? contextTrusting(ca) : createSecureContext({ ...keyPair.options, ca });
  return { headers, ca, secureContext };
}

function readKeyPair(file: string, access: TsaAccess): KeyPair {
  const options = readKeyPairFiles(file, access);
  try {
    return checkKeyPair(options);
  } catch (cause) {
    const problem =
      'pfx' in options
        ? 'cannot be opened as PKCS#12; check passphraseFile, or export it again with AES'
        : `does not belong to the key ${access.clientKey ?? 'in that file'}`;
    throw new ConfigError(`${file} ${problem} (${errorText(cause)})`, { cause });
  }
}

function readHeaders(file: string): Record<string, string> {
  const lines = readNamedText(file, fileKinds.passphrase)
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

function readKeyPairFiles(file: string, { clientKey, passphraseFile }: TsaAccess): KeyPairOptions {
  const passphrase =
    passphraseFile === null ? '' : readNamedText(passphraseFile, fileKinds.passphrase).replace(/\r?\n$/, '');
  const bytes = readNamedFile(file, fileKinds.pem);
  const chain = certificatesOf(bytes);
  if (chain.length === 0 && clientKey === null) return { pfx: Buffer.from(bytes), passphrase };
  if (chain.length === 0) throw new ConfigError(`${file} ${explainWrongFile('certificate', file, bytes)}`);
  const cert = chain.map((der) => encodePem('CERTIFICATE', der)).join('');
  return { cert, key: privateKeyIn(clientKey ?? file, passphrase) };
}

/** The key in PEM, from PEM or from PKCS#8 in DER. */
function privateKeyIn(file: string, passphrase: string): string | Buffer {
  const bytes = readNamedFile(file, fileKinds.pem);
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
  `the client certificate ${file} of tsaAccess ${describeValidity(validity, now)}; ${describeRenewal(validity, 'the file')}, which the node reads again within a minute`;

/** For `taad --check-config`. A node starts in spite of these problems, because it must go on auditing the other devices. */
export const tsaAccessWarnings = (
  entries: readonly TsaAccess[],
  now: PosixSeconds = Math.floor(Date.now() / 1000),
): readonly string[] => entries.flatMap((access) => checkAccess(access, now));

function checkAccess(access: TsaAccess, now: PosixSeconds): readonly string[] {
  const { url, clientCertificate, accountFile, headerFile } = access;
  let keyPair: KeyPair | null;
  try {
    keyPair = clientKeyPairFor(access)?.reload() ?? null;
    readTsaCredentials(access, keyPair);
  } catch (error) {
    return [`${url} cannot be asked for tokens, because of tsaAccess: ${errorText(error)}`];
  }
  if (clientCertificate !== null && keyPair !== null && validityAt(keyPair.validity, now) !== 'valid')
    return [certificateWarning(clientCertificate, keyPair.validity, now)];
  const isInClear = (accountFile ?? headerFile) != null && url.startsWith('http:');
  return isInClear ? [`the password for ${url} is sent unencrypted; use https if the TSA offers it`] : [];
}
