/**
 * Verification of data directories in a process of its own: a damaged table file can make a storage engine end its
 * process (RocksDB's assertions), which is then the finding. One process serves many verifications, one at a time,
 * and is replaced when it ends.
 */

import { fork, type ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import { endsOfDamage } from '../../store/index.js';
import { damage, gap } from '../audit-report.js';
import type { DirectoryAuditOptions } from './checks.js';
import { requireDataDirectory } from './copy.js';
import { unopened, type DirectoryReport } from './report.js';
import type { TellProgress } from '../progress.js';
import { withScratch } from './scratch.js';

/** What the process is asked. */
export interface AuditorQuestion {
  readonly options: DirectoryAuditOptions;
  /** For all its copies. Removed by who asks: a process that is aborted leaves them behind. */
  readonly scratch: string;
}

/** What the process answers. */
export type AuditorAnswer = { readonly report: DirectoryReport } | { readonly failure: string };

/** Progress: the number of leaves verified so far. */
export interface Verified {
  readonly verified: number;
}

/** Something other than the directory went wrong while it was verified. */
export class AuditorError extends Error {
  override readonly name = 'AuditorError';
  readonly code = 'AUDITOR_FAILED';
}

/** How much of the last output of the process is kept. Unit: characters. */
const MAX_LAST_WORDS = 400;

/** With a full heap V8 aborts like an engine that met damage, and says so many lines before the last one. */
const OUT_OF_MEMORY = /heap out of memory|Allocation failed/;

interface Ended {
  readonly signal: NodeJS.Signals | null;
  readonly code: number | null;
  readonly lastWords: string;
  readonly wasOutOfMemory: boolean;
}

interface Auditor {
  readonly process: ChildProcess;
  readonly lastWords: () => string;
  readonly wasOutOfMemory: () => boolean;
}

export class DirectoryAuditor {
  readonly #progress: TellProgress;
  #child: Auditor | null = null;

  /** @param progress told at intervals how many leaves are verified */
  constructor(progress: TellProgress = () => undefined) {
    this.#progress = progress;
  }

  /**
   * Verifies one directory. One call at a time.
   * @throws StoreError DIRECTORY_NOT_FOUND, DIRECTORY_UNUSABLE; AuditorError
   */
  async audit(options: DirectoryAuditOptions): Promise<DirectoryReport> {
    requireDataDirectory(options.path);
    const work = async (scratch: string): Promise<DirectoryReport> => {
      const answer = await this.#ask({ options, scratch });
      if ('report' in answer) return answer.report;
      if ('failure' in answer) throw new AuditorError(answer.failure);
      return unopened(findingOf(answer, options.path));
    };
    return withScratch('taa-audit-', work, () => this.#child?.process.kill('SIGKILL'));
  }

  close(): void {
    this.#child?.process.kill();
    this.#child = null;
  }

  #ask(question: AuditorQuestion): Promise<AuditorAnswer | Ended> {
    const child = (this.#child ??= start());
    return new Promise((resolve, reject) => {
      const settle = (): void => {
        child.process.off('message', onMessage);
        child.process.off('exit', onExit);
        child.process.off('error', reject);
      };
      const onMessage = (message: unknown): void => {
        const answer = message as AuditorAnswer | Verified;
        if ('verified' in answer) {
          this.#progress(answer.verified);
          return;
        }
        settle();
        resolve(answer);
      };
      const onExit = (code: number | null, signal: NodeJS.Signals | null): void => {
        settle();
        this.#child = null;
        resolve({
          code,
          signal,
          lastWords: child.lastWords(),
          wasOutOfMemory: child.wasOutOfMemory(),
        });
      };
      child.process.on('message', onMessage);
      child.process.on('exit', onExit);
      child.process.on('error', reject);
      child.process.send(question);
    });
  }
}

function start(): Auditor {
  const program = join(import.meta.dirname, 'audit-process.js');
  const child = fork(program, { serialization: 'advanced', stdio: ['ignore', 'ignore', 'pipe', 'ipc'] });
  let words = '';
  let wasOutOfMemory = false;
  child.stderr?.on('data', (chunk: Buffer) => {
    words += chunk.toString('utf8');
    wasOutOfMemory ||= OUT_OF_MEMORY.test(words);
    words = words.slice(-MAX_LAST_WORDS);
  });
  return {
    process: child,
    lastWords: () => words.trim().replaceAll(/\s+/g, ' '),
    wasOutOfMemory: () => wasOutOfMemory,
  };
}

function findingOf({ signal, code, lastWords, wasOutOfMemory }: Ended, path: string) {
  if (wasOutOfMemory) {
    const remedy = 'give it more with NODE_OPTIONS=--max-old-space-size=MEGABYTES';
    return gap('AUDITOR_ENDED', path, `the program ran out of memory; ${remedy}`);
  }
  const detail = `the storage engine ended with ${signal ?? `code ${code ?? '?'}`} while it read the database: ${lastWords}`;
  return endsOfDamage.includes(signal)
    ? damage('STORAGE_ENGINE_ENDED', path, detail)
    : gap('AUDITOR_ENDED', path, detail);
}
