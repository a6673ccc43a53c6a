/**
 * Verifies data directories in a child process, because a damaged table file can make a storage engine abort (RocksDB's assertions). The
 * abort is then reported as a fault of the directory. One process serves many verifications, one at a time, and is replaced when it exits.
 */

import { fork, type ChildProcess } from 'node:child_process';
import { engineAbortSignals } from '#node/store/index.js';
import { damage, gap } from '../audit-report.js';
import type { DirectoryAuditOptions } from './checks.js';
import { requireDataDirectory } from './copy.js';
import { unopenedReport, type DirectoryReport } from './report.js';
import type { Progress } from '../progress.js';
import { withScratch } from './scratch.js';

/** The message to the child process. */
export interface AuditorRequest {
  readonly options: DirectoryAuditOptions;
  /** The directory for all temporary copies. The parent removes it, because an aborted child cannot. */
  readonly scratch: string;
}

/** The child process's final message. */
export type AuditorResponse = { readonly report: DirectoryReport } | { readonly failure: string };

/** Sent at intervals before the final message. */
export interface AuditorProgress {
  readonly progress: Progress;
}

/** The verification failed for a reason unrelated to the directory. */
export class AuditorError extends Error {
  override readonly name = 'AuditorError';
  readonly code = 'AUDITOR_FAILED';
}

/** How many characters are kept from the end of the child's stderr. */
const MAX_STDERR_TAIL = 400;

/** V8 aborts on a full heap just as an engine does on damage. Its message comes many lines before the end of the output. */
const OUT_OF_MEMORY = /heap out of memory|Allocation failed/;

interface ProcessExit {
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
  readonly #progress: (progress: Progress) => void;
  #child: Auditor | null = null;

  /** @param progress called at intervals */
  constructor(progress: (progress: Progress) => void = () => undefined) {
    this.#progress = progress;
  }

  /**
   * Verifies one directory. One call at a time.
   * @throws StoreError DIRECTORY_NOT_FOUND, DIRECTORY_UNUSABLE; AuditorError
   */
  async audit(options: DirectoryAuditOptions): Promise<DirectoryReport> {
    requireDataDirectory(options.path);
    const work = async (scratch: string): Promise<DirectoryReport> => {
      const answer = await this.#send({ options, scratch });
      if ('report' in answer) return answer.report;
      if ('failure' in answer) throw new AuditorError(answer.failure);
      return unopenedReport(findingOf(answer, options.path));
    };
    return withScratch('taa-audit-', work, () => this.#child?.process.kill('SIGKILL'));
  }

  close(): void {
    this.#child?.process.kill();
    this.#child = null;
  }

  #send(request: AuditorRequest): Promise<AuditorResponse | ProcessExit> {
    const child = (this.#child ??= start());
    return new Promise((resolve, reject) => {
      const settle = (): void => {
        child.process.off('message', onMessage);
        child.process.off('exit', onExit);
        child.process.off('error', reject);
      };
      const onMessage = (message: unknown): void => {
        const answer = message as AuditorResponse | AuditorProgress;
        if ('progress' in answer) {
          this.#progress(answer.progress);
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
      child.process.send(request);
    });
  }
}

/**
 * The workers occupy every core, so helper threads of the garbage collector would only wait for each other. The heaps hold little
 * but garbage. They are kept from growing, so that a long run takes no more memory than a short one.
 */
const V8_FLAGS = ['--single-threaded-gc', '--max-semi-space-size=8', '--heap-growing-percent=30'];

function start(): Auditor {
  const program = new URL('audit-process.js', import.meta.url);
  const child = fork(program, {
    execArgv: [...V8_FLAGS, ...process.execArgv],
    serialization: 'advanced',
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
  });
  let stderr = '';
  let wasOutOfMemory = false;
  child.stderr?.on('data', (chunk: Buffer) => {
    stderr += chunk.toString('utf8');
    wasOutOfMemory ||= OUT_OF_MEMORY.test(stderr);
    stderr = stderr.slice(-MAX_STDERR_TAIL);
  });
  return {
    process: child,
    lastWords: () => stderr.trim().replaceAll(/\s+/g, ' '),
    wasOutOfMemory: () => wasOutOfMemory,
  };
}

function findingOf({ signal, code, lastWords, wasOutOfMemory }: ProcessExit, path: string) {
  if (wasOutOfMemory) {
    const remedy = 'give it more with NODE_OPTIONS=--max-old-space-size=MEGABYTES';
    return gap('AUDITOR_ENDED', path, `the program ran out of memory; ${remedy}`);
  }
  const detail = `the storage engine ended with ${signal ?? `code ${code ?? '?'}`} while it read the database: ${lastWords}`;
  return engineAbortSignals.includes(signal)
    ? damage('STORAGE_ENGINE_ENDED', path, detail)
    : gap('AUDITOR_ENDED', path, detail);
}
