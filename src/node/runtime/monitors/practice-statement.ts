/**
 * Checks that the TAA policy (practice statement) is publicly readable and states the settings that are in force. The state machine can see
 * neither files nor web servers, so each node checks the version in the register, the values that this version states, and the published web
 * page.
 */

import { SINGLE_SIGNATURE } from '#state-machine/approval/approvals.js';
import type { StateMachine } from '#state-machine/api.js';
import type { ExaminedPractice } from '#state-machine/members/node-report.js';
import { practiceEntry } from '#state-machine/entries/register.js';
import { equalBytes, hexOf } from '#base/bytes.js';
import type { Document, DocumentStore, Logger } from '../../core/environment.js';
import type { AlarmLevel } from '../../core/health/check-alarm.js';
import { knownMembers } from '../../core/membership/reconciler.js';
import { findOutdatedVariables, type PracticeTerms } from '#reporting/practice/terms.js';
import { decodeVersion, isComplete, type RegisteredVersion } from '#reporting/practice/version.js';
import type { Entry } from '#state-machine/register/entry.js';
import { promisifyCall } from '../../store/index.js';
import { httpExchange } from '#platform/wire/http/http-client.js';
import { errorText } from '#platform/wire/http/network-errors.js';
import { policyValue } from '#state-machine/policy.js';
import { unknownCaRemedy } from '#platform/wire/sockets/tls-client.js';

/** Unit: ms. */
export interface PracticeTiming {
  /** Between two checks of the state. */
  readonly checkInterval: number;
  /** Between two requests for the page while it is correct, and (`retryInterval`) while it is not. */
  readonly fetchInterval: number;
  readonly retryInterval: number;
  /** A page that is wrong for this long raises an alarm. Uploading a new version takes a person some time. */
  readonly alarmAfter: number;
}

const TIMING: PracticeTiming = {
  checkInterval: 5_000,
  fetchInterval: 3_600_000,
  retryInterval: 60_000,
  alarmAfter: 3_600_000,
};
const FETCH_TIMEOUT_MS = 30_000;

export interface PracticeMonitorDeps {
  readonly stateMachine: () => Pick<StateMachine, 'register' | 'policy' | 'membership'>;
  readonly identity: Pick<PracticeTerms, 'cluster' | 'genesis'>;
  readonly documents: Pick<DocumentStore, 'get'>;
  readonly logger: Logger;
  /** Called when `examined` changes, except at the first check. */
  readonly changed: () => void;
}

interface Registered {
  readonly step: number;
  /** Null if the entry holds no complete policy. */
  readonly found: { readonly version: RegisteredVersion; readonly page: Uint8Array } | null;
}

interface PageCheck {
  readonly page: ExaminedPractice['page'];
  readonly why: string;
}

export class PracticeMonitor {
  readonly #node: PracticeMonitorDeps;
  readonly #timing: PracticeTiming;
  readonly #closed = new AbortController();
  #timer: NodeJS.Timeout;
  #registered: Registered | null = null;
  #served: (PageCheck & { readonly at: number; readonly wrongSince: number | null }) | null = null;
  #examined: ExaminedPractice | undefined;
  /** The message that was logged last, by code. */
  readonly #logged = new Map<string, string>();

  constructor(node: PracticeMonitorDeps, timing = TIMING) {
    this.#node = node;
    this.#timing = timing;
    this.#timer = setTimeout(() => void this.#check(true), timing.checkInterval);
  }

  get examined(): ExaminedPractice | undefined {
    return this.#examined;
  }

  /** The address of the page of the version that was examined. */
  get url(): string | undefined {
    return this.#examined && this.#registered?.found?.version.url;
  }

  close(): void {
    this.#closed.abort();
    clearTimeout(this.#timer);
  }

  async #check(isFirst = false): Promise<void> {
    // A disk that cannot be read has an alarm of its own.
    const examined = await this.#checkPractice().catch(() => this.#examined);
    if (this.#closed.signal.aborted) return;
    this.#timer = setTimeout(() => void this.#check(), this.#timing.checkInterval);
    const hasChanged = !isFirst && JSON.stringify(examined) !== JSON.stringify(this.#examined);
    this.#examined = examined;
    this.#logFindings(examined);
    if (hasChanged) this.#node.changed();
  }

  async #checkPractice(): Promise<ExaminedPractice | undefined> {
    const entry = practiceEntry(this.#node.stateMachine().register());
    if (entry === undefined) return undefined;
    if (entry.changed !== this.#registered?.step) {
      const registered = await this.#read(entry);
      if (registered === null) return this.#examined;
      this.#registered = registered;
      this.#served = null;
    }
    const { step, found } = this.#registered;
    if (found === null) return { step, version: 0, outdated: [], page: 'other' };
    const { page } = await this.#fetchIfDue(found.version.url, found.page);
    const terms = termsOf(this.#node.stateMachine(), this.#node.identity);
    return {
      step,
      version: found.version.number,
      outdated: findOutdatedVariables(found.version.stated, terms),
      page,
    };
  }

  /** Null until the entry's documents have reached this node. */
  async #read({ changed: step, documents: [newest] }: Entry): Promise<Registered | null> {
    const first = newest === undefined ? 'none' : await this.#document(newest);
    if (first === null) return null;
    const version = first === 'none' ? null : decodeVersion(first);
    if (version === null || !isComplete(version)) return { step, found: null };
    const page = await this.#document(version.page);
    if (page === null) return null;
    return { step, found: page === 'none' ? null : { version, page } };
  }

  async #document(hash: Uint8Array): Promise<Uint8Array | 'none' | null> {
    if (!this.#node.stateMachine().register().documents.has(hexOf(hash))) return 'none';
    return (
      (await promisifyCall<Document | null>((done) => this.#node.documents.get(hash, done)))?.bytes ?? null
    );
  }

  async #fetchIfDue(url: string, page: Uint8Array): Promise<PageCheck> {
    const last = this.#served;
    const pause = last?.page === 'registered' ? this.#timing.fetchInterval : this.#timing.retryInterval;
    if (last !== null && performance.now() - last.at < pause) return last;
    const served = await fetchAndCompare(url, page, this.#closed.signal);
    const at = performance.now();
    this.#served = {
      ...served,
      at,
      wrongSince: served.page === 'registered' ? null : (last?.wrongSince ?? at),
    };
    return served;
  }

  #logFindings(examined: ExaminedPractice | undefined): void {
    const { outdated = [], version = null } = examined ?? {};
    const stale =
      version === 0
        ? 'the register holds no TAA policy with all items'
        : outdated.length > 0 &&
          `the TAA policy states other values than are in force (${outdated.join(', ')})`;
    this.#logChange(
      'PRACTICE_OUTDATED',
      'warning',
      stale &&
        `${stale}; see taactl practice list. Once a new version is drafted, run taactl practice publish`,
    );
    const { why = '', wrongSince = null } = (examined && this.#served) ?? {};
    const isLong = wrongSince !== null && performance.now() - wrongSince >= this.#timing.alarmAfter;
    const remedy =
      'see taactl practice list. If the web server runs, put the files of taactl practice export there, unchanged';
    // A web server may be down for a while.
    this.#logChange('PRACTICE_PAGE', isLong ? 'alarm' : 'note', wrongSince !== null && `${why}; ${remedy}`);
  }

  /** @param problem false if there is none, which clears an earlier one */
  #logChange(code: string, level: AlarmLevel, problem: string | false): void {
    const said = problem === false ? undefined : `${level} ${problem}`;
    if (said === this.#logged.get(code)) return;
    if (said === undefined) this.#logged.delete(code);
    else this.#logged.set(code, said);
    this.#node.logger.notify(
      problem === false
        ? { severity: 'info', code, message: 'the TAA policy is in order again' }
        : {
            severity: level === 'alarm' ? 'alarm' : 'warning',
            code,
            message: problem,
            isNote: level === 'note',
          },
    );
  }
}

/** Requests only the URL that an order named, and reads no more than is needed to compare it with the page. */
async function fetchAndCompare(url: string, page: Uint8Array, closed: AbortSignal): Promise<PageCheck> {
  try {
    const signal = AbortSignal.any([closed, AbortSignal.timeout(FETCH_TIMEOUT_MS)]);
    const request = {
      method: 'GET',
      maxResponseBytes: page.length + 1,
      signal,
      variables: process.env,
    } as const;
    const answer = await httpExchange(new URL(url), request);
    if (answer.status !== 200) return { page: 'unreachable', why: `${url} answers HTTP ${answer.status}` };
    return equalBytes(answer.body, page)
      ? { page: 'registered', why: '' }
      : { page: 'other', why: `the page at ${url} is not the TAA policy of the register` };
  } catch (error) {
    const problem = `the TAA policy cannot be read at ${url} (${errorText(error)})`;
    return { page: 'unreachable', why: problem + unknownCaRemedy(error, 'NODE_EXTRA_CA_CERTS') };
  }
}

function termsOf(
  stateMachine: Pick<StateMachine, 'policy' | 'membership'>,
  identity: PracticeMonitorDeps['identity'],
): PracticeTerms {
  const policy = stateMachine.policy();
  const suspension = policyValue(policy, 'suspensionNotice');
  const termination = policyValue(policy, 'terminationNotice');
  return {
    ...identity,
    ...policy,
    ...policy.audit,
    sites: knownMembers(stateMachine.membership()).map(({ site }) => site),
    suspensionNotice: suspension,
    terminationNotice: termination,
    reportDay: policyValue(policy, 'reportDay'),
    signatures: (policy.approvals?.permits ?? SINGLE_SIGNATURE).signatures,
  };
}
