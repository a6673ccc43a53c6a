/**
 * Makes and confirms monthly reports when the schedule assigns them to this node (src/node/report-schedule.ts). It works on one at a time,
 * in small steps between the node's other work.
 */

import { reportKey, type ReportOnRecord } from '../../state-machine/subscribers/reports.js';
import { equalBytes } from '../../base/bytes.js';
import { sha256 } from '../../base/crypto.js';
import { saltedHash } from '../../base/salted-hash.js';
import { messageOf } from '../../base/thrown.js';
import type { NodeCore } from '../../node/node.js';
import type { CommandResult } from '../../node/proposing/proposals.js';
import { isScheduledFor, reportTasks, type ReportTask } from '../../node/report-schedule.js';
import { ReportDeriver, type DerivedReport, type ReportLog } from '../../report/derive.js';
import type { NoReport } from '../../report/core/report-builder.js';
import { promisifyCall } from '../../store/index.js';
import { formatMonth } from '../../time/month.js';
import { taiNs } from '../../time/types.js';
import { hasFeature } from '../../verify/features.js';
import { RpcError } from '../../wire/rpc-error.js';
import { policyValue } from '../../state-machine/policy.js';
import { stackOf } from '../../daemon/failure.js';

const POLL_MS = 5_000;
/** After an error. */
const RETRY_MS = 600_000;
/** The retry delay until the clocks have recorded the end of the month, which each does soon after midnight. */
const SOON_MS = 15_000;

const SCHEDULING = { name: 'scheduling the monthly reports', consequence: 'The node tries again' };

export class MonthlyReports {
  readonly #core: NodeCore;
  readonly #log: (size: number) => ReportLog;
  readonly #deriver = new ReportDeriver();
  readonly #timer: NodeJS.Timeout;
  #isBusy = false;
  #isClosed = false;
  /** When each attempted task may be tried again; Infinity if a retry is pointless. */
  readonly #retryAt = new Map<string, number>();

  /** @param log gives this node's log up to a size */
  constructor(core: NodeCore, log: (size: number) => ReportLog) {
    this.#core = core;
    this.#log = log;
    this.#timer = setInterval(() => core.faults.attempt(SCHEDULING, () => this.#poll()), POLL_MS);
  }

  close(): void {
    this.#isClosed = true;
    clearInterval(this.#timer);
  }

  #poll(): void {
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
    const { authority, options, clusterTimeNow } = this.#core;
    const { environment, genesis, node } = options;
    if (!hasFeature(authority.stateMachineVersion(), 'monthlyReports') || !isUpToDate(this.#core))
      return undefined;
    const now = taiNs(clusterTimeNow);
    const tasks = reportTasks({
      reports: authority.reports(),
      subscribers:
        authority.closing() === null ? authority.devices().map(({ subscriber }) => subscriber) : [],
      members: authority.membership().current.members,
      reportDay: policyValue(authority.policy(), 'reportDay'),
      born: genesis.createdAt,
      now,
      taiMinusUtc: environment.clockReading().taiMinusUtc,
    });
    const at = performance.now();
    return tasks.find(
      (task) => (this.#retryAt.get(nameOf(task)) ?? 0) <= at && isScheduledFor(node, task, now),
    );
  }

  async #run(task: ReportTask): Promise<void> {
    const { ledger } = this.#core;
    const size = task.kind === 'confirm' ? task.size : ledger.size;
    const derived = await this.#deriver.derive(this.#log(size), task);
    if (derived === 'NO_TIME' && task.kind === 'make') {
      this.#retryAt.set(nameOf(task), performance.now() + SOON_MS);
      return;
    }
    const result =
      task.kind === 'confirm' ? await this.#confirm(task, derived) : await this.#make(task, derived);
    // An unanswered command may have been lost, and is retried at once. A refused one may be accepted later.
    if (result?.status === 'refused') this.#retryAt.set(nameOf(task), performance.now() + RETRY_MS);
    else if (result?.status !== 'unknown') this.#retryAt.set(nameOf(task), Infinity);
  }

  async #make(task: ReportTask, found: DerivedReport | NoReport): Promise<CommandResult | null> {
    const before = this.#core.authority.reports().made.get(reportKey(task));
    if (typeof found === 'string' || !isToBeMade(found, task, before)) return null;
    const { subscriber, month, number } = task;
    const { hash, says, report } = found;
    const document = await this.#store(found);
    const command = { subscriber, month, number, hash, says, size: report.log.size, document };
    return new Promise((resolve) => this.#core.nodeCommands.report(command, resolve));
  }

  async #confirm(task: ReportTask, found: DerivedReport | NoReport): Promise<CommandResult> {
    const { authority, options, nodeCommands } = this.#core;
    const { subscriber, month, number } = task;
    const report = authority.reports().made.get(reportKey(task));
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
      this.#retryAt.set(nameOf(task), performance.now() + SOON_MS);
      return;
    }
    this.#retryAt.set(nameOf(task), performance.now() + RETRY_MS);
    const reason = messageOf(error);
    const message = `the report of ${task.subscriber} on ${formatMonth(task.month)} cannot be made here: ${reason}`;
    this.#core.options.environment.logger.notify({
      severity: 'warning',
      code: 'REPORT_FAILED',
      message,
      stack: stackOf(error),
    });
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

const nameOf = (task: ReportTask): string =>
  `${task.kind} ${reportKey(task)}/${task.number} ${task.size} ${task.since}`;
