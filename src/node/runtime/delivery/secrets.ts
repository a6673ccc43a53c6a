/**
 * Parses the credential and CA files of the `notices` section. A running node gets their bytes from its watcher (../watched-files.ts), so
 * a corrected file needs no restart.
 */

import { rootCertificates } from 'node:tls';
import type { FileGroup } from '#platform/files/file-watcher.js';
import { fileKinds, readNamedFile, type FileKind, type ReadFile } from '#platform/files/named-file.js';
import { textOf } from '#base/unicode.js';
import { certificatesOf, explainWrongFile } from '#platform/pki/foreign-files.js';
import { encodePem } from '#platform/pki/pem.js';
import { ConfigError } from '#platform/program/config-section.js';
import type { NoticeConfig, SmtpConfig } from '../config/notices.js';
import { errorText } from '#platform/wire/http/network-errors.js';

export interface Roots {
  /** The public roots and those of a file, in PEM; undefined without a file. */
  readonly ca: string[] | undefined;
}

export interface MailSecrets extends Roots {
  readonly account: { readonly user: string; readonly pass: string } | null;
  /** For OAuth 2.0. */
  readonly clientSecret: string | null;
}

/** The settings of the mail server, with the contents of their files. */
export interface SmtpAccess extends SmtpConfig {
  /** @throws NamedFileError, ConfigError */
  readonly secrets: () => Promise<MailSecrets>;
}

/** For a FileGroup: those of these files that the configuration names. */
export const filesOfKind = (
  kind: FileKind,
  paths: readonly (string | null | undefined)[],
): FileGroup<unknown>['files'] =>
  paths.filter((path) => typeof path === 'string').map((path) => ({ path, kind }));

export const rootsIn = (file: string | null): FileGroup<Roots> => ({
  files: filesOfKind(fileKinds.pem, [file]),
  open: (read) => ({ ca: trustedRoots(file, read) }),
});

export const mailSecretsIn = ({ ca, accountFile, oauth2 }: SmtpConfig): FileGroup<MailSecrets> => ({
  files: [
    ...filesOfKind(fileKinds.pem, [ca]),
    ...filesOfKind(fileKinds.passphrase, [accountFile, oauth2?.clientSecretFile]),
  ],
  open: (read) => ({
    ca: trustedRoots(ca, read),
    account: accountFile === null ? null : readAccount(accountFile, read),
    clientSecret: oauth2 === null ? null : readClientSecret(oauth2.clientSecretFile, read),
  }),
});

/** Warnings for `taad --check-config`. A node starts even with an unusable file, because it must audit even if it cannot send mail. */
export function unusableFiles({ smtp, webhook }: NoticeConfig): readonly string[] {
  const files: readonly (readonly [
    key: string,
    file: string | null | undefined,
    parse: (file: string, read: ReadFile) => unknown,
  ])[] = [
    ['smtp.ca', smtp?.ca, trustedRoots],
    ['smtp.accountFile', smtp?.accountFile, readAccount],
    ['smtp.oauth2.clientSecretFile', smtp?.oauth2?.clientSecretFile, readClientSecret],
    ['webhook.ca', webhook.ca, trustedRoots],
  ];
  return files.flatMap(([key, file, parse]) => {
    try {
      if (typeof file === 'string') parse(file, readNamedFile);
      return [];
    } catch (error) {
      return [`notices cannot be sent, because of notices.${key}: ${errorText(error)}`];
    }
  });
}

/** @throws NamedFileError, ConfigError */
function trustedRoots(file: string | null, read: ReadFile): Roots['ca'] {
  if (file === null) return undefined;
  const bytes = read(file, fileKinds.pem);
  const own = certificatesOf(bytes);
  if (own.length === 0) throw new ConfigError(`${file} ${explainWrongFile('certificate', file, bytes)}`);
  return [...rootCertificates, ...own.map((der) => encodePem('CERTIFICATE', der))];
}

/** The encoding of a password is never guessed, because nobody could be shown the result. @throws NamedFileError, ConfigError */
function readSecretText(file: string, read: ReadFile): string {
  const text = textOf(read(file, fileKinds.passphrase));
  if (text.includes('\ufffd') || text.includes('\0'))
    throw new ConfigError(`${file} is neither in UTF-8 nor in UTF-16; save it as plain text in UTF-8`);
  return text;
}

/** @throws NamedFileError, ConfigError */
export function readAccount(file: string, read: ReadFile): NonNullable<MailSecrets['account']> {
  const [user = '', pass = ''] = readSecretText(file, read).split(/\r\n?|\n/);
  if (user.trim() === '' || pass === '')
    throw new ConfigError(`${file} must have two lines: the name of the account, and its password`);
  return { user: user.trim(), pass };
}

/** @throws NamedFileError, ConfigError */
function readClientSecret(file: string, read: ReadFile): string {
  const secret = readSecretText(file, read).trim();
  if (!/^.+$/.test(secret)) throw new ConfigError(`${file} must have one line: the client secret`);
  return secret;
}
