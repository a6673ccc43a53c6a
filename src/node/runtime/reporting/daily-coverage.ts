/** Derives the coverage statements of a day when it is this node's turn, in small steps between its other work. */

import { setImmediate as nextTurn } from 'node:timers/promises';
import type { DetachedBody } from '#audit/types.js';
import type { DueCoverage } from '#state-machine/subscribers/coverage.js';
import { equalBytes, hexOf } from '#base/bytes.js';
import { messageOf } from '#base/thrown.js';
import type { NodeCore } from '../../core/node.js';
import type { CommandResult } from '../../core/proposing/proposals.js';
import { firstAt } from '#reporting/reports/scan.js';
import { promisifyCall } from '../../store/index.js';
import { MINUTE } from '#base/time/types.js';
import { trustOfGenesis } from '#evidence/certificate/bundle.js';
import { deriveCoverage, type CoverageLog } from '#reporting/reports/coverage/derive.js';
import { dueAt, formatDay } from '#evidence/coverage/statement.js';
import { digestOfStatements } from '#evidence/coverage/tree.js';
import { isUpToDate } from './monthly-reports.js';
import { stackOf } from '#platform/program/failure.js';

const POLL_MS = 1_000;
/** After an error, or while no other node derives the same. */
const RETRY_MS = 3_600_000;
/** After a command that may have been lost. */
const SOON_MS = 15_000;
/** The longest that a derivation keeps the event loop. */
const STEP_MS = 4;
/** Nodes begin one after the other, so that usually only two do the work. */
const TIME_SLOT = 10n * MINUTE;
const PAGE = 64;

const SCHEDULING = { name: 'scheduling the coverage statements', consequence: 'The node tries again' };

export class DailyCoverage {
  readonly #core: NodeCore;
  readonly #timer = setInterval(
    () => void this.poll().catch((error: unknown) => this.#core.faults.report(SCHEDULING, error)),
    POLL_MS,
  );
  readonly #closed = new AbortController();
  #isBusy = false;
  #retry = { task: '', at: 0 };
  #stepEnd = 0;

  constructor(core: NodeCore) {
    this.#core = core;
  }

  close(): void {
    this.#closed.abort();
    clearInterval(this.#timer);
  }

  /** Derives the days that are due, unless a derivation is running. */
  async poll(): Promise<void> {
    const due = this.#isBusy ? null : this.#core.stateMachine.dueCoverage();
    if (due === null || !this.#isTurn(due) || !isUpToDate(this.#core)) return;
    const task = [due.day, ...due.devices].join();
    if (this.#retry.task === task && performance.now() < this.#retry.at) return;
    this.#isBusy = true;
    const result = await this.#derive(due).catch((error: unknown) => this.#onFailure(due, error));
    this.#retry = {
      task,
      at: performance.now() + (result === null || result.status === 'accepted' ? RETRY_MS : SOON_MS),
    };
    this.#isBusy = false;
    // After an outage the next day is due as soon as this one is confirmed, and a month would otherwise take 30 polls.
    if (result?.status === 'accepted' && !this.#closed.signal.aborted) await this.poll();
  }

  #isTurn({ day }: DueCoverage): boolean {
    const { stateMachine, options, clusterTimeNow } = this.#core;
    const { members } = stateMachine.membership().current;
    const position = members.findIndex(({ id }) => id === options.node);
    return (
      position >= 0 && clusterTimeNow >= dueAt(day) + BigInt((position + day) % members.length) * TIME_SLOT
    );
  }

  async #derive(due: DueCoverage): Promise<CommandResult> {
    const { genesis, environment } = this.#core.options;
    const statements = await deriveCoverage(this.#log(), due, trustOfGenesis(genesis), environment.verifier);
    const hash = digestOfStatements(statements);
    for (const { node } of due.derivations.filter((one) => !equalBytes(one.hash, hash))) {
      const message =
        `${node} derived other coverage statements for ${formatDay(due.day)} than this node: ` +
        'check that both run the same release, and verify their logs with taactl audit verify';
      environment.logger.notify({ severity: 'alarm', code: 'COVERAGE_DIFFERS', message });
    }
    return new Promise((resolve) => this.#core.nodeCommands.coverage(statements, resolve));
  }

  #log(): CoverageLog {
    const { ledger, options } = this.#core;
    const { size } = ledger;
    const pause = (): Promise<void> => this.#pause();
    const read = (start: number, count: number) =>
      promisifyCall<readonly Uint8Array[]>((done) => ledger.leaves(start, count, done));
    return {
      pause,
      recordsSince: async function* (time) {
        let index = await firstAt(async (at) => (await read(at, 1))[0] as Uint8Array, time, size);
        while (index < size) {
          for (const leaf of await read(index, Math.min(PAGE, size - index))) yield { index: index++, leaf };
          await pause();
        }
      },
      body: async (hash) => {
        const body = await promisifyCall<DetachedBody | null>((done) =>
          options.environment.storage.ledger.readBody(hash, done),
        );
        if (body === null) throw new Error(`the detached body ${hexOf(hash)} is missing`);
        return body.bytes;
      },
    };
  }

  async #pause(): Promise<void> {
    if (performance.now() < this.#stepEnd) return;
    await nextTurn(undefined, { signal: this.#closed.signal });
    this.#stepEnd = performance.now() + STEP_MS;
  }

  #onFailure({ day }: DueCoverage, error: unknown): null {
    const reason = messageOf(error);
    const message = `the coverage statements for ${formatDay(day)} cannot be derived here: ${reason}; this node tries again in an hour`;
    if (!this.#closed.signal.aborted)
      this.#core.options.environment.logger.notify({
        severity: 'warning',
        code: 'COVERAGE_FAILED',
        message,
        stack: stackOf(error),
      });
    return null;
  }
}
