/**
 * Builds a test site with its three safeguards: the local backup, the off-site backup with the real restic, and the safe (the copy of the keys).
 * Only systemd is stubbed.
 */

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { ExecutionContext } from 'ava';
import { copyOffsite, type OffsiteOptions } from '#node/runtime/backup/offsite.js';
import { BackupMonitor } from '#node/runtime/monitors/backups.js';
import type { MonitorFindings } from '#node/runtime/findings/shown.js';
import { SafeMonitor } from '#node/runtime/monitors/safe.js';
import { variablesOf } from '#operations/installer/environment-file.js';
import { fillSafe } from '#operations/installer/safe/fill.js';
import { readContents } from '#operations/installer/safe/format.js';
import { trySafe } from '#operations/installer/safe/trial.js';
import { nodeVerifier } from '#base/crypto.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { openKeyDirectory, readPassphrase } from '#platform/pki/key-store.js';
import { DAY_S, NS_PER_S, taiNs } from '#base/time/types.js';
import { directoryFor } from '../../directory-for.js';
import type { Computed, WatchingNode } from '../../safeguards.js';
import { FakeMachine, put, textAt } from '../../operations/installer/machine.js';
import { backupStage } from './backup-stage.js';
import { mountedAt } from './mounts.js';
import { resticRepository } from './restic.js';
import { serveRepository } from './restic-server.js';

export type GuardedSite = Awaited<ReturnType<typeof guardedSite>>;

export async function guardedSite(t: ExecutionContext, { logger }: Pick<WatchingNode, 'logger'>) {
  const stage = await backupStage(t);
  const { configFile, data: dataDirectory } = stage;
  await stage.commit();
  const backupVolume = mountedAt(t, stage.to);
  const offsite = stage.at('nodes/tokyo-offsite.env');
  const machine = new FakeMachine(t, { node: stage.at('nodes/tokyo'), data: dataDirectory, offsite });
  const repository = await resticRepository(stage.at('repository'));
  const storage = await serveRepository(stage.at('repository'));
  /** Adds lines to the access file. As in systemd, the last assignment counts. */
  const assign = (lines: string): string => put(offsite, `${textAt(offsite)}${lines}\n`);
  put(
    offsite,
    `RESTIC_REPOSITORY=${storage.address}\nRESTIC_PASSWORD=${repository.environment['RESTIC_PASSWORD']}\n`,
  );
  const medium = join(machine.root, 'medium');
  mkdirSync(medium);
  const passphraseFile = join(machine.root, 'safe.pass');
  const keyDirectory = stage.at('nodes/tokyo/keys');

  let passedMs = 0;
  const watched = { configFile, dataDirectory, logger };
  const backups = new BackupMonitor({
    ...watched,
    recordedUntil: () => null,
    nowMs: () => Date.now() + passedMs,
  });
  const spkiOf = (name: string): Uint8Array =>
    openKeyDirectory({ directory: keyDirectory, passphrase: null }).signer(name).spki;
  const safe = new SafeMonitor({
    ...watched,
    node: 'tokyo',
    isClosed: () => false,
    publicKeys: () => ({ tls: spkiOf('tls'), issuing: spkiOf('issuing'), log: spkiOf('log') }),
  });
  backups.close();

  const journal: string[] = [];
  const sendOffsite = (options: Partial<OffsiteOptions> = {}): Promise<void> => {
    const environment = {
      ...machine.unitEnvironment,
      RESTIC_CACHE_DIR: stage.at('cache'),
      ...Object.fromEntries(variablesOf(textAt(offsite))),
    };
    return copyOffsite(
      { dataDirectory, from: stage.to, keepDays: 28, environment, ...options },
      { say: (line) => void journal.push(line) },
    );
  };

  return {
    stage,
    machine,
    repository,
    storage,
    backupVolume,
    keyDirectory,
    assign,
    sendOffsite,
    journal,
    accessesInSafe: async () =>
      (await readContents(join(medium, 'tokyo'), readPassphrase(passphraseFile))).offsite,
    /** @returns what the restore drill says of the safe */
    async drill(): Promise<string> {
      const { summary } = await trySafe({
        folder: join(medium, 'tokyo'),
        passphrase: readPassphrase(passphraseFile),
        genesis: verifyGenesis(stage.files.genesis, nodeVerifier),
        scratch: directoryFor(t),
        isRetired: () => false,
      });
      return summary;
    },
    fill: () =>
      fillSafe(machine, 'tokyo', { medium, passphraseFile, spareLogKey: null, allowsUnmounted: true }),
    /** What the timer starts. Nobody reads the exit codes. */
    night: (): Promise<unknown> =>
      stage
        .backUp()
        .then(() => sendOffsite())
        .catch(() => undefined),
    /** @param isConnected whether the node gets the records of these days */
    async passDays(days: number, isConnected = true): Promise<void> {
      passedMs += 1000 * days * DAY_S;
      stage.cluster.now = taiNs(stage.cluster.now + BigInt(days * DAY_S) * NS_PER_S);
      if (!isConnected) return;
      stage.records(1);
      await stage.commit();
    },
    async computed(): Promise<Required<Computed>> {
      await safe.check();
      await backups.check();
      return {
        warnings: { backup: backups.warnings },
        notes: { BACKUP_NOT_SEPARATE: backups.notes, SAFE_BEHIND: safe.notes },
        metrics: { backups: backups.states },
      };
    },
  };
}

export const sentencesOf = (findings: MonitorFindings): readonly string[] =>
  Object.values(findings)
    .flat()
    .map((finding) => (typeof finding === 'string' ? finding : finding.message));
