/** Reads the files that the section `tsaAccess` names. */

import { createPrivateKey } from 'node:crypto';
import { createSecureContext, type SecureContext, type SecureContextOptions } from 'node:tls';
import { fileKinds, readNamedFile, readNamedText, textOf } from '#platform/files/named-file.js';
import { certificatesOf, explainWrongFile } from '#platform/pki/foreign-files.js';
import { encodePem } from '#platform/pki/pem.js';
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

/** @throws an error whose message names the file and never contains a secret */
export function readTsaCredentials(access: TsaAccess): TsaCredentials {
  const account = access.accountFile === null ? null : readAccount(access.accountFile);
  const ca = trustedRoots(access.ca);
  const headers = {
    ...(access.headerFile != null && readHeaders(access.headerFile)),
    ...(account !== null && {
      Authorization: `Basic ${Buffer.from(`${account.user}:${account.pass}`).toString('base64')}`,
    }),
  };
  const { clientCertificate, clientKey } = access;
  if (clientCertificate === null) return { headers, ca, secureContext: contextTrusting(ca) };
  const identity = clientIdentity(clientCertificate, access);
  try {
    return { headers, ca, secureContext: createSecureContext({ ...identity, ca }) };
  } catch (cause) {
    const problem =
      clientKey === null
        ? 'cannot be opened as PKCS#12; check passphraseFile, or export it again with AES'
        : `does not belong to the key ${clientKey}`;
    throw new ConfigError(`${clientCertificate} ${problem} (${errorText(cause)})`, { cause });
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

function clientIdentity(file: string, { clientKey, passphraseFile }: TsaAccess): SecureContextOptions {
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

/** For `taad --check-config`. A node starts in spite of these problems, because it must go on auditing the other devices. */
export const tsaAccessWarnings = (entries: readonly TsaAccess[]): readonly string[] =>
  entries.flatMap((access) => {
    try {
      readTsaCredentials(access);
    } catch (error) {
      return [`${access.url} cannot be asked for tokens, because of tsaAccess: ${errorText(error)}`];
    }
    const isInClear = (access.accountFile ?? access.headerFile) != null && access.url.startsWith('http:');
    return isInClear
      ? [`the password for ${access.url} is sent unencrypted; use https if the TSA offers it`]
      : [];
  });
