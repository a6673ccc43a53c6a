/** Saves the TAA's notices and monthly reports as files in a folder. People or programs may remove the files after reading them. */

import { rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { safeJson, safeLines, safeText } from '#base/safe-text.js';
import { makeDirectorySync, writeFileAtomicallySync } from '#platform/files/new-file.js';
import { listDirectory } from '#sdk/store/certificate-store.js';
import type { Notice, TsaClient } from '#sdk/index.js';
import { errorText, type Log } from './log.js';

/** A name in the folder of pending reports: month and number. */
const REPORT_NAME = /^(\d{4}-\d\d)-(\d{1,9})$/;

export class Inbox {
  readonly #folder: string;
  /** Has an empty file for each report that was announced and not fetched yet, so that a restart forgets none. */
  readonly #pending: string;
  readonly #client: Pick<TsaClient, 'report'>;
  readonly #log: Log;
  readonly #unwritten = new Set<Notice>();
  #fetching: Promise<void> = Promise.resolve();

  /** @param directory that of the agent */
  constructor(folder: string, directory: string, client: Pick<TsaClient, 'report'>, log: Log) {
    this.#folder = folder;
    this.#pending = join(directory, 'pending-reports');
    this.#client = client;
    this.#log = log;
  }

  /** The notice is written synchronously, because the SDK acknowledges it as soon as its listener returns. */
  receive(notice: Notice): Promise<void> {
    this.#log({ severity: 'warning', code: 'NOTICE', message: `notice ${notice.number}: ${notice.subject}` });
    this.#unwritten.add(notice);
    return this.catchUp();
  }

  /** Writes and fetches whatever is still missing. Never rejects. */
  catchUp(): Promise<void> {
    for (const notice of this.#unwritten) this.#write(notice);
    this.#fetching = this.#fetching
      .then(() => this.#fetchReports())
      .catch((error: unknown) => this.#failed(errorText(error)));
    return this.#fetching;
  }

  #write(notice: Notice): void {
    const { number, topic, subject, text, values } = notice;
    const base = join(this.#folder, `notice-${String(number).padStart(10, '0')}`);
    const report = `${values['month'] ?? ''}-${values['number'] ?? ''}`;
    try {
      if (topic === 'reportMade' && REPORT_NAME.test(report))
        writeFileDurablySync(join(this.#pending, report), '');
      writeFileDurablySync(`${base}.txt`, `${safeText(subject)}\n\n${safeLines(text).trimEnd()}\n`);
      writeFileDurablySync(`${base}.json`, `${safeJson(JSON.stringify(notice))}\n`);
      this.#unwritten.delete(notice);
    } catch (error) {
      // The log is then the only place that outlasts this process.
      this.#failed(`notice ${number} cannot be written (${errorText(error)}), and says: ${text}`);
    }
  }

  async #fetchReports(): Promise<void> {
    for (const name of listDirectory(this.#pending)) {
      const [, month, number] = REPORT_NAME.exec(name) ?? [];
      if (month === undefined) continue;
      try {
        const { bytes, receipt } = await this.#client.report(month, Number(number));
        const file = join(this.#folder, `report-${name}.cbor`);
        writeFileDurablySync(`${file}.receipt`, receipt);
        writeFileDurablySync(file, bytes);
        rmSync(join(this.#pending, name));
        this.#log({ severity: 'info', code: 'REPORT_STORED', message: `the monthly report is in ${file}` });
      } catch (error) {
        this.#failed(`the report ${name} will be fetched again later: ${errorText(error)}`);
      }
    }
  }

  #failed(message: string): void {
    this.#log({ severity: 'alarm', code: 'INBOX_FAILED', message });
  }
}

/** Durable, and never visible in part. */
function writeFileDurablySync(file: string, contents: string | Uint8Array): void {
  makeDirectorySync(dirname(file));
  writeFileAtomicallySync(file, contents, 0o640);
}
