/** The operations on a node's files that the installer runs under the node's account. Arguments and results must survive a structured clone. */

import { existsSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { hashGenesisFile } from '#evidence/fingerprint.js';
import { bytesOf } from '#base/bytes.js';
import { codeOf, messageOf } from '#base/thrown.js';
import { fileKinds, readNamedText } from '#platform/files/named-file.js';
import { lastBackupsFile, readLastRuns } from '#node/runtime/backup/last-runs.js';
import { readSafeNote, writeSafeNote, type FilledSafe } from '#node/runtime/backup/safe-note.js';
import { LACKS_HISTORY, withBackupSource } from '#node/runtime/backup/source.js';
import { checkConfiguration } from '#node/runtime/config/check.js';
import { readGenesis } from '#node/runtime/config/genesis-file.js';
import { readConfig } from '#node/runtime/config/index.js';
import { probeReadiness, viewOfNode } from '#node/runtime/monitors/readiness-probe.js';
import { checkNodeAnswer, type AnswerFiles } from '../../operator/enrolment/install-enrolment.js';
import { listDirectory } from '#node/store/backup/files.js';
import { layoutOf, readVersion } from '#node/store/directory-files.js';
import { RunningNode } from '#node/store/index.js';
import { requireRecovered } from '#node/store/restored-directory.js';
import { readValues } from '../configuration.js';
import { SiteError } from '../errors.js';
import { contentsOf, InstalledFiles } from '../installed-files.js';
import { collectSafe, readAccessFiles } from '../safe/collect.js';
import type { Files, Safe } from '../safe/format.js';
import { installSafe, type SafeInstallation } from '../safe/install.js';

export interface Answers {
  readonly path: string;
  readonly files: AnswerFiles;
  readonly genesisHash: string;
}

interface NodePaths {
  readonly node: string;
  /** The home of the account, and the usual data directory. */
  readonly data: string;
}

function tasksIn({ node: directory, data: home }: NodePaths) {
  const configFile = join(directory, 'taad.yaml');
  const data = (): string => (existsSync(configFile) ? readConfig(configFile).dataDirectory : home);
  const installed = new InstalledFiles(directory);
  const answerTo = (answers: Answers) => checkNodeAnswer({ ...answers, directory }, answers.files);
  return {
    checkAnswer(answers: Answers) {
      const { node, configuration } = answerTo(answers);
      return { node, configuration };
    },
    enrol: (answers: Answers) => answerTo(answers).install(),
    identity() {
      if (!existsSync(configFile))
        throw new SiteError(
          'SITE_NOT_PREPARED',
          `${configFile} does not exist; give taad up the answers of the certificate authority, or run taad unpack-safe first`,
        );
      const config = readConfig(configFile);
      return { node: config.node, genesis: hashGenesisFile(readGenesis(config).genesisBytes) };
    },
    readText: (file: string) => readNamedText(file, fileKinds.pem),
    compareFile: (file: string, wanted: Uint8Array, untouched: string) =>
      installed.compare(file, wanted, bytesOf(untouched)),
    writeFile: (file: string, bytes: Uint8Array) => installed.write(file, bytes),
    /** The sections in which the configuration differs from this text. */
    differingSections(text: string) {
      const present = readValues(configFile, readNamedText(configFile, fileKinds.configuration));
      const wanted = readValues(configFile, text);
      return Object.keys(wanted).filter((key) => !isDeepStrictEqual(present[key], wanted[key]));
    },
    checkConfiguration: () => checkConfiguration(configFile),
    hasData: async () => (await readVersion(layoutOf(data()))) === 'complete',
    requireRecovered: () => requireRecovered(data()),
    /** The node's reasons not to be ready, and if there are any, its view of the cluster. */
    async readiness() {
      const { isReady, text } = await probeReadiness(configFile);
      // Explanations follow the codes, after an empty line.
      const [codes = ''] = text.split('\n\n');
      return isReady
        ? { reasons: [], view: null }
        : { reasons: codes.split('\n'), view: await viewOfNode(configFile) };
    },
    configurationAgeMs: () => Date.now() - statSync(configFile).mtimeMs,
    /** What the node lacks for a backup. Unlike a backup that fails, this raises no alarm. */
    async backupObstacle(): Promise<'history' | 'checkpoint' | null> {
      const { genesis } = readGenesis(readConfig(configFile)).genesis;
      try {
        return await RunningNode.withReader(data(), (node) =>
          withBackupSource(node, genesis, null, () => Promise.resolve(null)),
        );
      } catch (error) {
        if (codeOf(error) !== 'BACKUP_NOT_YET') throw error;
        return messageOf(error).includes(LACKS_HISTORY) ? 'history' : 'checkpoint';
      }
    },
    lastRuns: (kind: 'local' | 'offsite') => readLastRuns(data(), kind),
    /** Whether this data directory has ever begun an off-site backup. */
    hasSentOffsite: async () =>
      (await listDirectory(lastBackupsFile(data(), ''))).some((name) => name.startsWith('offsite')),
    safeNote: (node: string) => readSafeNote(configFile, node),
    noteSafe: (filled: FilledSafe) => writeSafeNote(configFile, filled),
    collectSafe: (passphrase: Uint8Array, spareLogKey: string | null) =>
      collectSafe(configFile, passphrase, spareLogKey),
    readAccessFiles: (paths: readonly string[], root: string) =>
      readAccessFiles(configFile, paths, home, root),
    installSafe: (safe: Safe, options: SafeInstallation) => installSafe(directory, safe, options),
    /** @returns the files that exist with other contents, and are kept */
    async installSshFiles(files: Files) {
      const kept: string[] = [];
      for (const [name, bytes] of files) {
        const file = join(home, '.ssh', basename(name));
        const present = contentsOf(file);
        if (present === null) await installed.write(file, bytes);
        else if (!present.equals(bytes)) kept.push(file);
      }
      return kept;
    },
  };
}

type Tasks = ReturnType<typeof tasksIn>;

export type NodeAccount = <Name extends keyof Tasks>(
  task: Name,
  ...args: Parameters<Tasks[Name]>
) => Promise<Awaited<ReturnType<Tasks[Name]>>>;

export type TaskReply = { readonly value: unknown } | { readonly failure: object };

/** Performs the tasks in this process. */
export function nodeAccountIn(paths: NodePaths): NodeAccount {
  const tasks = tasksIn(paths);
  return async (task, ...args): Promise<never> => (await Reflect.apply(tasks[task], tasks, args)) as never;
}
