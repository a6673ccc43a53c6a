/**
 * Records backups in the log. `taad backup` has no key and no connection, so it leaves a marker file in the data directory. The node proposes
 * the file's contents as a node command, and deletes the file once the state machine has accepted or refused that command. A crash in between
 * may duplicate the record, but never loses it.
 */

import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { BackupMade } from '#state-machine/commands/node-commands.js';
import { hexOf } from '#base/bytes.js';
import { decodeMap, orNull } from '#base/cbor-reader.js';
import { encode } from '#base/cbor.js';
import { writeFileAtomically } from '#platform/files/atomic-file.js';
import type { CommandResult } from '../../core/proposing/proposals.js';
import { readFileIfPresent, listDirectory } from '../../store/backup/files.js';
import { backupWorkDirectoryOf } from '../../store/index.js';
import { readBackupMade } from '#state-machine/members/backups.js';
import { hasFeature } from '#evidence/features.js';
import { answerCurrentSize, type CurrentLog } from './current-size.js';

const POLL_MS = 1_000;
/** Marker names sort by the size of the backup, so they are proposed in the order in which the backups were made. */
const NAME = /^made-\d{16}-[0-9a-f]{16}(-keys)?$/;

/** @returns the marker file, which the node deletes once the backup is recorded */
export async function writeBackupMarker(dataDirectory: string, made: BackupMade): Promise<string> {
  const name = `made-${String(made.size).padStart(16, '0')}-${hexOf(made.head).slice(0, 16)}`;
  const file = join(backupWorkDirectoryOf(dataDirectory), made.keys ? `${name}-keys` : name);
  await writeFileAtomically(file, encode({ v: 1, ...made }));
  return file;
}

const decodeMarker = (bytes: Uint8Array): BackupMade | null =>
  orNull(() =>
    decodeMap(bytes, 'made', (reader) => {
      reader.version(1);
      return readBackupMade(reader);
    }),
  );

export interface RecordingNode {
  readonly stateMachine: { stateMachineVersion(): number };
  readonly nodeCommands: { backupMade(made: BackupMade, done: (result: CommandResult) => void): void };
}

export class BackupRecorder {
  readonly #directory: string;
  readonly #node: RecordingNode;
  readonly #log: CurrentLog;
  #timer: NodeJS.Timeout | null = null;
  #isClosed = false;

  constructor(dataDirectory: string, node: RecordingNode, log: CurrentLog) {
    this.#log = log;
    this.#directory = backupWorkDirectoryOf(dataDirectory);
    this.#node = node;
    this.#schedule();
  }

  close(): void {
    this.#isClosed = true;
    if (this.#timer !== null) clearTimeout(this.#timer);
  }

  #schedule(): void {
    if (this.#isClosed) return;
    // After an error the next poll retries; meanwhile `taad backup` reports that the backup is not recorded.
    const again = (): void => this.#schedule();
    this.#timer = setTimeout(() => void this.#poll().then(again, again), POLL_MS).unref();
  }

  async #poll(): Promise<void> {
    const names = await listDirectory(this.#directory);
    await answerCurrentSize(this.#directory, names, this.#log);
    for (const name of names.filter((each) => NAME.test(each)).sort()) {
      const file = join(this.#directory, name);
      const made = decodeMarker((await readFileIfPresent(file)) ?? new Uint8Array(0));
      if (this.#isClosed || !hasFeature(this.#node.stateMachine.stateMachineVersion(), 'backupRecords'))
        return;
      if (made !== null && !(await this.#submit(made))) return;
      await rm(file, { force: true });
    }
  }

  /** Resolves with true once the command is accepted or refused, because a refusal is recorded too. */
  #submit(made: BackupMade): Promise<boolean> {
    return new Promise((resolve) =>
      this.#node.nodeCommands.backupMade(made, ({ status }) =>
        resolve(status === 'accepted' || status === 'refused'),
      ),
    );
  }
}
