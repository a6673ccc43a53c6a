/**
 * Makes and confirms monthly reports when the schedule assigns them to this node (src/node/core/report-schedule.ts). It works on one at a time,
 * in small steps between the node's other work.
 */

import { reportKey, type ReportOnRecord } from '#state-machine/subscribers/reports.js';
import { equalBytes } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { saltedHash } from '#base/salted-hash.js';
import { messageOf } from '#base/thrown.js';
import type { NodeCore } from '../../core/node.js';
import type { CommandResult } from '../../core/proposing/proposals.js';
import { isScheduledFor, reportTasks, type ReportTask } from '../../core/report-schedule.js';
import { ReportDeriver, type DerivedReport, type ReportLog } from '#reporting/reports/derive.js';
import type { NoReport } from '#reporting/reports/core/report-builder.js';
import { promisifyCall } from '../../store/index.js';
import { formatMonth } from '#base/time/month.js';
import { taiNs } from '#base/time/types.js';
import { hasFeature } from '#evidence/features.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { policyValue } from '#state-machine/policy.js';
import type { ClockRecorder } from '../timekeeping/records.js';
import { stackOf } from '#platform/program/failure.js';

const POLL_MS = 5_000;
/** The first retry, and each one while the node waits for its index or for a clock's record. */
const SOON_MS = 15_000;
/** The pause doubles up to this. Until then the node tries several times, because the next node begins only after ten minutes. */
const MAX_RETRY_MS = 600_000;

const SCHEDULING = { name: 'scheduling the monthly reports', consequence: 'The node tries again' };

type RecordedClock = Pick<ClockRecorder, 'repeatDailyCheck'>;

export class MonthlyReports {
  readonly #core: NodeCore;
  readonly #clock: RecordedClock;
  readonly #log: (size: number) => ReportLog;
  readonly #deriver = new ReportDeriver();
  readonly #timer: NodeJS.Timeout;
  #isBusy = false;
  #isClosed = false;
  /** When each attempted task may be tried again; Infinity if a retry is pointless. */
  readonly #retryAt = new Map<string, number>();
  readonly #failures = new Map<string, number>();
  /** The tasks that have lacked a clock's record, and whether this node has made one for them. */
  readonly #withoutTime = new Map<string, boolean>();
  readonly #now: () => number;

  /** @param log gives this node's log up to a size */
  constructor(
    core: NodeCore,
    clock: RecordedClock,
    log: (size: number) => ReportLog,
    now = (): number => performance.now(),
  ) {
    this.#core = core;
    this.#clock = clock;
    this.#now = now;
    this.#log = log;
    this.#timer = setInterval(() => core.faults.attempt(SCHEDULING, () => this.poll()), POLL_MS);
  }

  close(): void {
    this.#isClosed = true;
    clearInterval(this.#timer);
  }

  /** Begins the first task that is due, unless one is running. */
  poll(): void {
    if (this.#isBusy) return;
    const task = this.#next();
    if (task === undefined) return;
    this.#isBusy = true;
    this.#run(task)
      .catch((error: unknown) => this.#onFailure(task, error))
      .finally(() => {
        this.#isBusy = false;
      });
  }

  #next(): ReportTask | undefined {
    if (!isUpToDate(this.#core)) return undefined;
    const { node } = this.#core.options;
    const at = this.#now();
    const now = taiNs(this.#core.clusterTimeNow);
    return this.#tasks().find(
      (task) => (this.#retryAt.get(nameOf(task)) ?? 0) <= at && isScheduledFor(node, task, now),
    );
  }

  /** Those of all nodes. */
  #tasks(): readonly ReportTask[] {
    const { stateMachine, options, clusterTimeNow } = this.#core;
    const { environment, genesis } = options;
    if (!hasFeature(stateMachine.stateMachineVersion(), 'monthlyReports')) return [];
    return reportTasks({
      reports: stateMachine.reports(),
      subscribers:
        stateMachine.closing() === null ? stateMachine.devices().map(({ subscriber }) => subscriber) : [],
      members: stateMachine.membership().current.members,
      reportDay: policyValue(stateMachine.policy(), 'reportDay'),
      born: genesis.createdAt,
      now: taiNs(clusterTimeNow),
      taiMinusUtc: environment.clockReading().taiMinusUtc,
    });
  }

  async #run(task: ReportTask): Promise<void> {
    const { ledger } = this.#core;
    const size = task.kind === 'confirm' ? task.size : ledger.size;
    const derived = await this.#deriver.derive(this.#log(size), task);
    if (derived === 'NO_TIME' && task.kind === 'make') {
      this.#awaitClockRecord(task);
      return;
    }
    const result =
      task.kind === 'confirm' ? await this.#confirm(task, derived) : await this.#make(task, derived);
    // An unanswered command may have been lost, and is retried at once.
    if (result?.status === 'unknown') return;
    if (result === null || result.status === 'accepted') this.#retryAt.set(nameOf(task), Infinity);
    // A task is gone if another node was faster, which is the usual reason for a refusal.
    else if (this.#tasks().some((each) => nameOf(each) === nameOf(task)))
      this.#retryLater(
        task,
        result.status === 'refused' ? `the log refuses it with ${result.reason}` : 'the log is overloaded',
      );
  }

  /**
   * A report needs a clock's record from after the end of its month. If the whole cluster was down at that time, the clocks may record their
   * starts before cluster time has caught up, and would record nothing more until the next midnight.
   */
  #awaitClockRecord(task: ReportTask): void {
    const name = nameOf(task);
    if (!this.#withoutTime.has(name))
      this.#core.options.environment.logger.notify({
        severity: 'info',
        code: 'REPORT_WAITS',
        message: `${titleOf(task)} waits until a clock has recorded a time after that month`,
      });
    this.#withoutTime.set(name, this.#withoutTime.get(name) === true || this.#clock.repeatDailyCheck());
    this.#retryAt.set(name, this.#now() + SOON_MS);
  }

  async #make(task: ReportTask, found: DerivedReport | NoReport): Promise<CommandResult | null> {
    const before = this.#core.stateMachine.reports().made.get(reportKey(task));
    if (typeof found === 'string' || !isToBeMade(found, task, before)) return null;
    const { subscriber, month, number } = task;
    const { hash, says, report } = found;
    const document = await this.#store(found);
    const command = { subscriber, month, number, hash, says, size: report.log.size, document };
    return new Promise((resolve) => this.#core.nodeCommands.report(command, resolve));
  }

  async #confirm(task: ReportTask, found: DerivedReport | NoReport): Promise<CommandResult> {
    const { stateMachine, options, nodeCommands } = this.#core;
    const { subscriber, month, number } = task;
    const report = stateMachine.reports().made.get(reportKey(task));
    const hash = hashOfDerived(found);
    if (report?.number === number && !equalBytes(report.hash, hash)) {
      const message =
        `${report.node} reported other bytes for ${subscriber} on ${formatMonth(month)} than this node derives from its log: ` +
        'compare them with taactl report verify, and find out which node is wrong';
      options.environment.logger.notify({ severity: 'alarm', code: 'REPORT_DIFFERS', message });
    } else if (typeof found !== 'string') {
      // Store a copy, because the site that made the report may be lost before anybody has fetched the file.
      await this.#store(found);
    }
    return new Promise((resolve) => nodeCommands.reportDerived({ subscriber, month, number, hash }, resolve));
  }

  /** Stores the report as a document, which every node keeps once it is recorded. @returns the document's hash */
  async #store({ file, report }: DerivedReport): Promise<Uint8Array> {
    const salt = saltOf(report.log.last);
    const hash = saltedHash(salt, file);
    const { documents } = this.#core.options.environment;
    if (documents !== undefined)
      await promisifyCall<undefined>((done) =>
        documents.put(hash, { salt, bytes: file }, (error) => done(error, undefined)),
      );
    return hash;
  }

  #onFailure(task: ReportTask, error: unknown): void {
    if (this.#isClosed) return;
    // The node's history is not ready yet.
    if (error instanceof RpcError && error.reason === 'CATCHING_UP') {
      this.#retryAt.set(nameOf(task), this.#now() + SOON_MS);
      return;
    }
    this.#retryLater(task, messageOf(error), stackOf(error));
  }

  /** The first failure raises no finding unless it is a bug, because the retry usually succeeds. */
  #retryLater(task: ReportTask, reason: string, stack?: string): void {
    const name = nameOf(task);
    const { logger } = this.#core.options.environment;
    const failures = this.#failures.get(name) ?? 0;
    const pauseMs = Math.min(MAX_RETRY_MS, SOON_MS * 2 ** failures);
    this.#failures.set(name, failures + 1);
    this.#retryAt.set(name, this.#now() + pauseMs);
    const work = task.kind === 'make' ? 'made' : 'confirmed';
    const message = `${titleOf(task)} cannot be ${work} here: ${reason}; this node tries again in ${pauseMs / 1000} s`;
    if (failures === 0 && stack === undefined)
      logger.notify({ severity: 'info', code: 'REPORT_WAITS', message });
    else logger.notify({ severity: 'warning', code: 'REPORT_FAILED', message, stack });
  }
}

/** Whether this node's log matches the cluster's from the first record on, and the node can commit commands. */
export function isUpToDate(core: NodeCore): boolean {
  const away = ['CATCHING_UP', 'LEDGER_DIVERGED', 'LOG_SUSPECT', 'SHUTTING_DOWN', 'NO_QUORUM'];
  return core.impairments().every((reason) => !away.includes(reason)) && core.catchUp.ledgerComplete;
}

/** Whether to make the report. After a confirmed report, a new one is made only if its contents differ. */
export const isToBeMade = (
  found: DerivedReport,
  task: ReportTask,
  before: Pick<ReportOnRecord, 'confirmed'> | undefined,
): boolean => found.report.number === task.number && (before?.confirmed == null || !found.saysNothingNew);

/** If no report can be derived, this is the hash of nothing, which differs from that of any report. */
export const hashOfDerived = (found: DerivedReport | NoReport): Uint8Array =>
  typeof found === 'string' ? sha256(new Uint8Array(0)) : found.hash;

/** The salt is the same on every node that derives the report: 16 bytes of the leaf that the report names. */
export const saltOf = (last: Uint8Array): Uint8Array => last.slice(0, 16);

const titleOf = ({ subscriber, month }: ReportTask): string =>
  `the report of ${subscriber} on ${formatMonth(month)}`;

const nameOf = (task: ReportTask): string =>
  `${task.kind} ${reportKey(task)}/${task.number} ${task.size} ${task.since}`;
