/**
 * Writes the agent's status to a file that expires. A TSA that reads the file issues only while the host's clock is between `writtenMs` and
 * `expiresMs`, so a dead agent permits nothing, even if that clock steps back.
 */

import { chmod, rename, rm, writeFile } from 'node:fs/promises';
import { safeJson } from '#base/safe-text.js';
import { TEMPORARY_SUFFIX } from '#platform/files/atomic-file.js';
import type { AgentStatus, HostClocks } from '../core/status.js';
import { errorText, type Log } from '../log.js';
import { OutputHealth, statusDocument, type Output } from './output.js';

export class StatusFile implements Output {
  readonly health: OutputHealth;
  readonly #path: string;
  /** The newest text that has not been written yet. */
  #next: string | null = null;
  #writing: Promise<void> | null = null;
  #isFirstWrite = true;

  constructor(path: string, log: Log) {
    this.health = new OutputHealth('statusFile', log);
    this.#path = path;
  }

  update(status: AgentStatus, clocks: HostClocks): void {
    this.#next = `${safeJson(JSON.stringify({ ...statusDocument(status, clocks), writtenMs: clocks.wallMs }))}\n`;
    this.#writing ??= this.#writeAll();
  }

  async finish(): Promise<void> {
    await this.#writing;
  }

  async #writeAll(): Promise<void> {
    for (let text = this.#next; text !== null; text = this.#next) {
      this.#next = null;
      this.health.record(await this.#write(text));
    }
    this.#writing = null;
  }

  /** It is not synced, because it has expired by the time the host is up again. @returns why it failed; null if it did not */
  async #write(text: string): Promise<string | null> {
    const temporary = `${this.#path}${TEMPORARY_SUFFIX}`;
    try {
      // An agent that was killed may have left it.
      if (this.#isFirstWrite) await rm(temporary, { force: true });
      this.#isFirstWrite = false;
      await writeFile(temporary, text, { flag: 'wx' });
      // The TSA's account reads it, whatever the agent's umask is.
      await chmod(temporary, 0o644);
      await rename(temporary, this.#path);
      return null;
    } catch (error) {
      // On a full disk, the old file must not go on saying "open".
      await Promise.allSettled([rm(temporary), rm(this.#path)]);
      return `${this.#path} cannot be written: ${errorText(error)}`;
    }
  }
}
