/**
 * Reads the credential and CA files of the `notices` section. They are read again after every failure, so a corrected file needs no
 * restart.
 */

import { createSecureContext, rootCertificates, type SecureContext } from 'node:tls';
import { fileKinds, readNamedFile } from '#platform/files/named-file.js';
import { readWrittenText } from '#platform/files/written-text.js';
import { certificatesOf, explainWrongFile } from '#platform/pki/foreign-files.js';
import { encodePem } from '#platform/pki/pem.js';
import { ConfigError } from '#platform/program/config-section.js';
import type { NoticeConfig } from '../config/notices.js';
import { errorText } from './network-errors.js';

/** Warnings for `taad --check-config`. A node starts even with an unusable file, because it must audit even if it cannot send mail. */
export function unusableFiles({ smtp, webhook }: NoticeConfig): readonly string[] {
  const files: readonly (readonly [
    key: string,
    file: string | null | undefined,
    read: (file: string) => unknown,
  ])[] = [
    ['smtp.ca', smtp?.ca, trustedRoots],
    ['smtp.accountFile', smtp?.accountFile, readAccount],
    ['smtp.oauth2.clientSecretFile', smtp?.oauth2?.clientSecretFile, readClientSecret],
    ['webhook.ca', webhook.ca, trustedRoots],
  ];
  return files.flatMap(([key, file, read]) => {
    try {
      if (typeof file === 'string') read(file);
      return [];
    } catch (error) {
      return [`notices cannot be sent, because of notices.${key}: ${errorText(error)}`];
    }
  });
}

/** The public roots and those in the file, in PEM; undefined without a file. @throws NamedFileError, ConfigError */
export function trustedRoots(file: string | null): string[] | undefined {
  if (file === null) return undefined;
  const bytes = readNamedFile(file, fileKinds.pem);
  const own = certificatesOf(bytes);
  if (own.length === 0) throw new ConfigError(`${file} ${explainWrongFile('certificate', file, bytes)}`);
  return [...rootCertificates, ...own.map((der) => encodePem('CERTIFICATE', der))];
}

/** By the roots in them. A new entry needs a changed CA file. */
const contexts = new Map<string, SecureContext>();

/** Parsing the public roots holds the node's thread for a tenth of a second, which is too long to repeat for each connection. */
export function contextTrusting(roots: string[] | undefined): SecureContext | undefined {
  if (roots === undefined) return undefined;
  const key = roots.join('');
  const context = contexts.get(key) ?? createSecureContext({ ca: roots });
  contexts.set(key, context);
  return context;
}

/** @throws NamedFileError, ConfigError */
export function readAccount(file: string): { readonly user: string; readonly pass: string } {
  const [user = '', pass = ''] = readWrittenText(file, fileKinds.passphrase).split('\n');
  if (user.trim() === '' || pass === '')
    throw new ConfigError(`${file} must have two lines: the name of the account, and its password`);
  return { user: user.trim(), pass };
}

/** @throws NamedFileError, ConfigError */
export function readClientSecret(file: string): string {
  const secret = readWrittenText(file, fileKinds.passphrase).trim();
  if (!/^.+$/.test(secret)) throw new ConfigError(`${file} must have one line: the client secret`);
  return secret;
}
