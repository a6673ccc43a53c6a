/** The file `findings` in the data directory, which holds the findings that survive a restart. */

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { codeOf, messageOf } from '#base/thrown.js';
import { writeFileAtomically } from '#platform/files/atomic-file.js';
import type { Logger } from '../../core/environment.js';
import { CheckAlarm } from '../../core/health/check-alarm.js';
import type { FindingStore, ActiveFinding } from './board.js';

const FORMAT = 1;
const RETRY_MS = 10_000;

const isText = (value: unknown): value is string => typeof value === 'string';

function decode(text: string): readonly ActiveFinding[] {
  const { v, findings } = JSON.parse(text) as { readonly v?: unknown; readonly findings?: unknown };
  if (v !== FORMAT || !Array.isArray(findings)) throw new Error('its format is unknown');
  return findings.map(({ code, about, message, data }: Readonly<Record<string, unknown>>) => {
    if (isText(code) && isText(about) && isText(message) && Array.isArray(data) && data.every(isText))
      return { code, about, message, data };
    throw new Error('a finding is incomplete');
  });
}

export class FindingFile implements FindingStore {
  readonly kept: readonly ActiveFinding[];
  readonly #path: string;
  readonly #unsaved: CheckAlarm;
  /** Null once it is on disk. */
  #wanted: readonly ActiveFinding[] | null = null;
  #writing: Promise<void> = Promise.resolve();
  #retry: NodeJS.Timeout | undefined;

  /** A damaged file does not keep the node from starting. */
  static async open(dataDirectory: string, logger: Logger): Promise<FindingFile> {
    const path = join(dataDirectory, 'findings');
    try {
      return new FindingFile(path, decode(await readFile(path, 'utf8')), logger);
    } catch (error) {
      if (codeOf(error) === 'ENOENT') return new FindingFile(path, [], logger);
      const message = `${path} cannot be read (${messageOf(error)}), so findings from before this start may be lost; look for them with journalctl -u taad -p err`;
      logger.notify({ severity: 'alarm', code: 'FINDINGS_LOST', message });
      const file = new FindingFile(path, [], logger);
      file.save([]);
      return file;
    }
  }

  private constructor(path: string, kept: readonly ActiveFinding[], logger: Logger) {
    this.#path = path;
    this.kept = kept;
    this.#unsaved = new CheckAlarm('STORAGE_WRITE_FAILED', logger, 'warning');
  }

  save(findings: readonly ActiveFinding[]): void {
    this.#wanted = findings;
    void this.flush();
  }

  /** Never rejects. A write that fails is repeated. */
  flush(): Promise<void> {
    this.#writing = this.#writing.then(() => this.#write());
    return this.#writing;
  }

  async close(): Promise<void> {
    await this.flush();
    clearTimeout(this.#retry);
  }

  async #write(): Promise<void> {
    clearTimeout(this.#retry);
    const findings = this.#wanted;
    if (findings === null) return;
    try {
      await writeFileAtomically(this.#path, Buffer.from(`${JSON.stringify({ v: FORMAT, findings })}\n`));
      if (this.#wanted === findings) this.#wanted = null;
      this.#unsaved.update(null);
    } catch (error) {
      this.#unsaved.update(
        `${this.#path} cannot be written (${codeOf(error) || messageOf(error)}), so a restart would forget changes to the findings; check the volume`,
      );
      this.#retry = setTimeout(() => void this.flush(), RETRY_MS).unref();
    }
  }
}
