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

/**
 * After a rollback, 0.17.0 would show each of these as a problem that nothing ends. So they are stored under a key that it ignores.
 * Later releases skip a code that they do not know (./board.ts).
 */
const UNKNOWN_TO_0_17: readonly string[] = ['UNIT_REVOKED', 'UNIT_REVOCATION_DISMISSED', 'UNIT_CRL_UNREAD'];

function encode(all: readonly ActiveFinding[]): string {
  const { findings = [], laterFindings } = Object.groupBy(all, ({ code }) =>
    UNKNOWN_TO_0_17.includes(code) ? 'laterFindings' : 'findings',
  );
  return `${JSON.stringify({ v: FORMAT, findings, laterFindings })}\n`;
}

const isText = (value: unknown): value is string => typeof value === 'string';

function decode(text: string): readonly ActiveFinding[] {
  const { v, findings, laterFindings = [] } = JSON.parse(text) as Readonly<Record<string, unknown>>;
  if (v !== FORMAT || !Array.isArray(findings) || !Array.isArray(laterFindings))
    throw new Error('its format is unknown');
  return findings
    .concat(laterFindings)
    .map(({ code, about, message, data }: Readonly<Record<string, unknown>>) => {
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
      await writeFileAtomically(this.#path, Buffer.from(encode(findings)));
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
