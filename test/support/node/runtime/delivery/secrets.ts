/**
 * Provides the files with the credentials for mail and webhooks, for tests of the transports. The files are read at each use, whereas a
 * node would wait for its next poll.
 */

import type { SmtpConfig } from '#node/runtime/config/notices.js';
import { mailSecretsIn, rootsIn, type Roots, type SmtpAccess } from '#node/runtime/delivery/secrets.js';
import type { FileGroup } from '#platform/files/file-watcher.js';
import { readNamedFile } from '#platform/files/named-file.js';

const reading =
  <T>(group: FileGroup<T>) =>
  (): Promise<T> =>
    Promise.resolve(readNamedFile).then(group.open);

export const withSecrets = (config: SmtpConfig): SmtpAccess => ({
  ...config,
  secrets: reading(mailSecretsIn(config)),
});

export const rootsOf = (file: string | null): (() => Promise<Roots>) => reading(rootsIn(file));
