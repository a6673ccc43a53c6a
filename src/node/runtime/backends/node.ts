/** Adapts the callbacks of NodeCore to the backend interfaces that the gRPC services call (src/rpc/backend.ts). */

import type { ClockService, ClockStatus } from '#clock/index.js';
import type {
  AdminBackend,
  ClockMessage,
  ExpiryBackend,
  HistoryBackend,
  LogBackend,
  NodeBackend,
  StatusMessage,
} from '#rpc/backend.js';
import { commandRefused, RpcError } from '#platform/wire/rpc-error.js';
import { LedgerError } from '#audit/errors.js';
import { promisifyCall } from '../../store/index.js';
import type { LeapTable } from '#base/time/leap-table.js';
import { nodeId } from '#raft/types.js';
import { hasFeature } from '#evidence/features.js';
import { encodeMembershipSteps } from '#evidence/members/membership-chain.js';
import { CurrentReads } from './current-reads.js';
import type { NodeCore } from '../../core/node.js';
import { suspicions } from '../../core/membership/participant-monitor.js';
import type { CommandResult } from '../../core/proposing/proposals.js';
import { outstandingSuspensions } from '../monitors/reported-keys.js';
import { fetchingNotes, lastCopyWarnings, stillFetching } from '../monitors/history-copies.js';
import type { SafeMonitor } from '../monitors/safe.js';
import { ownBackupGaps, recoverabilityWarnings } from '../monitors/recoverability.js';
import { expiryWarnings, type CertificateExpiry } from '../keys/certificate-expiry.js';
import { clockStatus } from '../timekeeping/status.js';
import { requireUnexpiredIssuer } from './expiry.js';
import type { Delivery } from '../delivery/index.js';
import type { DiskMonitor } from '../monitors/disk-space.js';
import type { IntegrityMonitor } from '../integrity/monitor.js';
import { LedgerDamagedError } from '../../store/errors.js';
import type { Refusal } from '#platform/wire/messages.js';
import { SubscriberIndex } from './subscriber-index.js';
import { LabAppendBatcher } from './lab-appends.js';
import { NodeDoubtsBackend } from './doubts.js';
import { createNoticeBackend } from './notices.js';
import { currentSiteSafety, nodeStatus } from './node-status.js';
import type { NtpService } from '../ntp/service.js';
import type { AlarmAges } from '../metrics/alarm-ages.js';
import type { FindingBoard, ShownFinding } from '../findings/board.js';
import type { FindingFile } from '../findings/file.js';
import { encodeFindings, joinFindings } from '../findings/shown.js';
import type { BackupMonitor } from '../monitors/backups.js';
import type { LinkMonitor } from '../monitors/links.js';
import type { PeerMonitor } from '../monitors/peers.js';
import type { ProgressMonitor } from '../monitors/progress.js';
import type { ServiceMonitor } from '../monitors/service.js';
import { recoveryState } from './recovery-state.js';
import { NodeRegisterBackend } from './register.js';
import type { ReplicationMonitor } from '../monitors/replication.js';
import { maxTokensFor } from '#state-machine/policy.js';
import { retirementsIn } from '#state-machine/subscribers/retirement.js';
import type { NodeWarning } from '#platform/wire/facts/findings.js';
import type { ImpairmentDetail } from '../../core/health/condition.js';

const CLOSED_NOTE =
  'CLUSTER_CLOSED: the cluster is closed, and accepts only anchors, erasures and new doubts (docs/guides/ending.md)';

const REFRESH_MS = 1000;

export interface NodeBackendOptions {
  readonly genesisFile: Uint8Array;
  readonly storageEngine: string;
  readonly sourceName: string;
  readonly reportIssuer: string | null;
  /** The node's own leap-seconds.list as it is used now. */
  readonly leapList: () => LeapTable;
  readonly certificateEnds: () => readonly CertificateExpiry[];
  readonly expiry: ExpiryBackend;
  readonly roots: { readonly warnings: readonly string[]; readonly notes?: readonly string[] };
  readonly alarms: Pick<AlarmAges, 'ages'>;
  readonly findings: FindingBoard;
  readonly findingFile: Pick<FindingFile, 'flush'>;
  readonly criteriaNotes: () => readonly NodeWarning[];
  readonly disk: DiskMonitor;
  readonly backups: Pick<BackupMonitor, 'states' | 'warnings' | 'notes'>;
  readonly safe: Pick<SafeMonitor, 'note' | 'notes'>;
  readonly peers: Pick<PeerMonitor, 'warnings'>;
  readonly links: Pick<LinkMonitor, 'obstacleOf' | 'warnings' | 'broken' | 'statuses'>;
  readonly administrationOf: (peer: string) => string | null;
  /** Warnings for the operator about this node's clocks. */
  readonly clocks: { readonly warnings: readonly string[]; readonly notes?: readonly string[] };
  readonly notices: Pick<Delivery, 'warnings' | 'testMail'> & Partial<Pick<Delivery, 'notes'>>;
  readonly serving: Pick<ReplicationMonitor, 'impairment'>;
  readonly integrity: Pick<IntegrityMonitor, 'impairment' | 'suspect' | 'mayHaveLost'>;
  readonly progress: Pick<ProgressMonitor, 'impairments' | 'warnings' | 'contributionOf'>;
  readonly service: Pick<ServiceMonitor, 'figures' | 'shutDowns' | 'unreachable' | 'held' | 'closures'>;
  readonly rebuildSpace: { readonly warnings: readonly NodeWarning[] };
  readonly history: HistoryBackend & { readonly warnings?: readonly NodeWarning[] };
  readonly ntp: Pick<NtpService, 'issueKey' | 'warnings'> | null;
}

export class NodeBackendAdapter {
  readonly backend: NodeBackend;
  readonly #core: NodeCore;
  readonly #clock: ClockService;
  readonly #options: NodeBackendOptions;
  readonly #register: NodeRegisterBackend;
  readonly #doubts: NodeDoubtsBackend;
  readonly #reads: CurrentReads;
  readonly #refresh: NodeJS.Timeout;
  #status: ClockStatus | null = null;

  constructor(core: NodeCore, clock: ClockService, options: NodeBackendOptions) {
    this.#core = core;
    this.#clock = clock;
    this.#options = options;
    this.#register = new NodeRegisterBackend(core);
    this.#reads = new CurrentReads(core, clock);
    this.#refresh = setInterval(() => {
      this.#refreshSources();
      this.#reads.probe();
    }, REFRESH_MS);
    this.#refreshSources();
    const log = this.#log();
    this.#doubts = new NodeDoubtsBackend(core, log);
    this.backend = {
      clockReading: () => clock.reading(),
      certified: () => core.canCertify() && options.serving.impairment === null,
      sessions: { open: (caller, send, end) => core.openSession(caller, send, end) },
      log,
      history: options.history,
      subscriberIndex: new SubscriberIndex(log, options.history),
      doubts: this.#doubts,
      admin: this.#admin(),
      register: this.#register,
      expiry: options.expiry,
      lab: core.options.genesis.lab
        ? new LabAppendBatcher((items, done) => core.nodeCommands.labAppend(items, done))
        : null,
      admission: (caller, acts) => core.admission(caller, acts),
      read: ({ identity, address }) => core.logRead({ identity, address }),
      denied: (caller, identity, reason) => core.denied({ identity, reason, address: caller?.address }),
      failed: (method, caller, thrown) => {
        const name = `the call ${method}${caller === null ? '' : ` of ${caller.identity}`}`;
        core.faults.report({ name, consequence: 'The caller got the error INTERNAL' }, thrown);
      },
    };
  }

  /** The clock worker's latest status, about a second old; null before its first answer. */
  get clockStatus(): ClockStatus | null {
    return this.#status;
  }

  /** The core's impairments, plus those that the host's monitors have detected. */
  impairments(): readonly string[] {
    return [
      ...new Set([...this.#core.impairments(), ...this.#hostImpairments.map(({ reason }) => reason)]),
    ].sort();
  }

  /** One explanatory sentence for each impairment that has one. */
  impairmentDetails(): readonly string[] {
    return this.explainedImpairments.map(({ detail }) => detail);
  }

  /** Whatever else this node knows to be wrong. No finding changes its readiness, or whom it admits. */
  findings(logged = this.#options.findings.shown): readonly ShownFinding[] {
    const { certificateEnds, disk, backups, peers, clocks, notices, findings } = this.#options;
    const { progress, rebuildSpace, history, ntp, links, criteriaNotes, safe } = this.#options;
    const hasHistory = this.#core.catchUp.ledgerComplete;
    const gaps = ownBackupGaps(this.#core.stateMachine, this.#core.options.node, safe.note, hasHistory);
    // A closed cluster refuses the entries that the register and the criteria would ask for.
    const isOpen = this.#core.stateMachine.closing() === null;
    const warnings = {
      // The leader goes on ignoring such a member after a person has dismissed the finding.
      member: findings.active('MEMBER_SUSPECT').length > 0 ? [] : suspicions(this.#core.raft.status()),
      LAST_COMPLETE_COPY: lastCopyWarnings(this.#core),
      certificate: expiryWarnings(certificateEnds()),
      root: this.#options.roots.warnings,
      logKey: recoverabilityWarnings(this.#core),
      SUSPENSION_OUTSTANDING: outstandingSuspensions(this.#core.stateMachine),
      disk: [...disk.warnings, ...rebuildSpace.warnings, ...progress.warnings],
      link: [...peers.warnings, ...links.warnings],
      clock: clocks.warnings,
      backup: backups.warnings,
      BACKUP_NOT_RESUMED: gaps.warnings,
      notice: notices.warnings,
      register: isOpen ? this.#register.warnings : [],
      doubt: this.#doubts.warnings,
      index: history.warnings ?? [],
      ntp: ntp?.warnings ?? [],
    };
    const notes = {
      clock: clocks.notes ?? [],
      criteria: isOpen ? criteriaNotes() : [],
      CLUSTER_CLOSED: isOpen ? [] : [CLOSED_NOTE],
      FETCHING_HISTORY: fetchingNotes(this.#core),
      BACKUP_ELSEWHERE: gaps.notes,
      BACKUP_NOT_SEPARATE: backups.notes,
      SAFE_BEHIND: safe.notes,
      NO_STAFF_MAIL: notices.notes ?? [],
      ONE_ROOT_LEFT: this.#options.roots.notes ?? [],
    };
    return joinFindings({ warnings, notes }, logged, this.impairments());
  }

  get explainedImpairments(): readonly ImpairmentDetail[] {
    return [...this.#core.impairmentDetails(), ...this.#hostImpairments];
  }

  get #hostImpairments(): readonly Pick<Refusal, 'reason' | 'detail'>[] {
    const { serving, integrity, progress } = this.#options;
    return [serving.impairment, integrity.impairment, ...progress.impairments].filter(
      (found) => found !== null,
    );
  }

  close(): void {
    clearInterval(this.#refresh);
  }

  #refreshSources(): void {
    this.#clock.status().then(
      (status) => {
        this.#status = status;
      },
      // The worker has stopped. The last status is kept, and the clock's own state reports the failure.
      () => undefined,
    );
  }

  /** Reads from the ledger. If this node is still fetching old records or meets damage, the error makes the caller ask another one. */
  async #read<T>(read: Parameters<typeof promisifyCall<T>>[0]): Promise<T> {
    try {
      return await promisifyCall(read);
    } catch (error) {
      if (error instanceof LedgerDamagedError) throw new RpcError('LEDGER_DAMAGED');
      if (!(error instanceof LedgerError) || error.piece === null) throw error;
      if (error.code === 'missing' && !this.#core.catchUp.ledgerComplete) throw stillFetching(this.#core);
      this.#options.integrity.suspect(error.piece);
      throw new RpcError('LEDGER_DAMAGED');
    }
  }

  #log(): LogBackend {
    const core = this.#core;
    return {
      size: () => core.ledger.size,
      checkpoint: (minSize, signal) =>
        new Promise((resolve, reject) => {
          const cancel = core.publication.whenPublished(minSize, (size, note) => {
            const steps = core.stateMachine.membershipSteps(size);
            const members = steps.length === 0 ? new Uint8Array(0) : encodeMembershipSteps(steps);
            resolve({ size, note, members });
          });
          signal.addEventListener('abort', () => {
            cancel();
            reject(new RpcError('NOT_YET_PUBLISHED', `no published checkpoint covers ${minSize} leaves yet`));
          });
        }),
      current: () => this.#reads.require(),
      freshness: (needsCheckpoint) => this.#reads.freshness(needsCheckpoint),
      entries: (start, count) => this.#read((done) => core.ledger.leaves(start, count, done)),
      inclusionProof: async (leaf, size) => {
        const tree = size === 0 ? core.publication.publishedSize : size;
        if (leaf >= tree)
          throw new RpcError('NOT_YET_PUBLISHED', `no published checkpoint covers leaf ${leaf} yet`);
        const [bytes, path] = await Promise.all([
          this.#read<Uint8Array>((done) => core.ledger.leaf(leaf, done)),
          this.#read<readonly Uint8Array[]>((done) => core.ledger.inclusionProof(leaf, tree, done)),
        ]);
        return { leaf: bytes, path, size: tree };
      },
      consistencyProof: (first, second) =>
        this.#read((done) => core.ledger.consistencyProof(first, second, done)),
      tile: async (level, index) => {
        try {
          return await this.#read((done) => core.ledger.tile(level, index, done));
        } catch (error) {
          if (!(error instanceof LedgerError) || error.code !== 'outOfRange') throw error;
          throw new RpcError('BEYOND_LOG', `the log has no tile ${index} of level ${level} yet`);
        }
      },
      body: async (hash) => {
        const body = await this.#read<{ salt: Uint8Array; bytes: Uint8Array } | null>((done) =>
          core.readBody(hash, done),
        );
        if (body === null && !core.catchUp.hasBodies) throw stillFetching(core);
        if (body === null && this.#options.integrity.mayHaveLost(hash)) throw new RpcError('LEDGER_DAMAGED');
        if (body === null) throw new RpcError('NOT_FOUND', 'no detached body has this hash here');
        return body;
      },
      receipt: (device, sequence) => {
        const audit = core.stateMachine.audit(device, sequence);
        if (audit === undefined)
          throw new RpcError(
            'NOT_FOUND',
            `audit ${sequence} of ${device} is older than the audits that nodes keep in memory; taactl cert get finds older ones in the log`,
          );
        // The outcome is final: answering "not yet" would make the caller retry for ever.
        if (audit.outcome !== null && audit.outcome.kind !== 'certified')
          throw new RpcError(
            'NOT_FOUND',
            `audit ${sequence} of ${device} ended without a certificate: ${audit.outcome.kind}`,
          );
        return this.#read((done) => core.receipts.of(audit, done));
      },
      onAppend: (listener) => core.onGrowth(listener),
    };
  }

  #admin(): AdminBackend {
    const core = this.#core;
    return {
      status: () => this.#nodeStatus(),
      submit: async (command) => {
        requireUnexpiredIssuer(command.statement);
        await this.#register.requireDocuments(command.statement);
        const result = await new Promise<CommandResult>((done) => core.submitSigned(command, done));
        if (result.status !== 'accepted') throw errorOf(result);
        const waiting = core.stateMachine.waitingAfter(command.statement);
        return { leaf: result.leaf ?? 0, raftIndex: result.raftIndex, waiting };
      },
      clients: (id) => {
        const retirementOf = retirementsIn(core.stateMachine.interruptions());
        const ending = new Set(core.stateMachine.waitingOrders().map(({ endsDevice }) => endsDevice));
        const { closures } = this.#options.service;
        return core.stateMachine
          .devices()
          .filter((device) => id === null || device.id === id)
          .map((device) => ({
            device,
            policy: core.stateMachine.policyFor(device),
            connected: core.isConnected(device.id),
            closure: closures.get(device.id),
            lastAudit: core.stateMachine.audit(device.id, device.lastSequence) ?? null,
            evidenceGap: core.stateMachine.evidenceGap(device.id),
            lastResults: this.#options.service.held.resultsOf(device),
            maxTokens: maxTokensFor(core.stateMachine.policy(), device),
            held: core.isHeld(device.id),
            reportedStop: core.reportedStop(device.id),
            ...retirementOf(device),
            terminationProposed: ending.has(device.id),
          }));
      },
      isKeyRetired: (spki) => core.stateMachine.isKeyRetired(spki),
      revokedUnits: () =>
        ['UNIT_REVOKED', 'UNIT_REVOCATION_UNVERIFIED', 'UNIT_REVOCATION_DISMISSED']
          .flatMap((code) => this.#options.findings.active(code))
          .map(({ about, message }) => ({ unit: about, message })),
      checkOrder: (order) => core.stateMachine.checkOrder(order),
      policy: () => core.stateMachine.policy(),
      people: () => core.stateMachine.people(),
      tlsKeys: () => core.stateMachine.tlsKeys(),
      waitingOrders: () => core.stateMachine.waitingOrders(),
      recoveryState: () => recoveryState(core.stateMachine, core.ledger.size),
      ...createNoticeBackend(core),
      testMail: (to) => this.#options.notices.testMail(to),
      issueNtpKey: (device, renew, identity) =>
        this.#options.ntp?.issueKey(device, renew, identity) ?? Promise.resolve(null),
      interruptions: () => core.stateMachine.interruptions(),
      closing: () => core.stateMachine.closing(),
      clock: () => this.#clockMessage(),
      genesis: () => this.#options.genesisFile,
      distrustedRoots: () => core.stateMachine.distrustedRoots().map(({ key }) => key),
      transferLeadership: (to) => this.#transferLeadership(to),
      dismissFindings: (code, reason, caller) => this.#dismissFindings(code, reason, caller),
    };
  }

  #clockMessage(): ClockMessage {
    const { site, options, stateMachine } = this.#core;
    const { leapList, sourceName } = this.#options;
    return clockStatus(
      { clock: this.#clock, status: this.#status, leapList: leapList(), approvedLeap: stateMachine.leap() },
      { node: options.node, site, sourceName },
    );
  }

  #transferLeadership(to: string | null): Promise<string | null> {
    const { raft } = this.#core;
    const { role, leader } = raft.status();
    if (role !== 'leader') return Promise.reject(new RpcError('NOT_LEADER', undefined, { leader }));
    return new Promise((resolve, reject) => {
      raft.transferLeadership(to === null ? null : nodeId(to), (transferred) => {
        if (transferred) resolve(raft.status().leader);
        else reject(new RpcError('LEADERSHIP_NOT_TAKEN', `${to ?? 'nobody'} did not take over in time`));
      });
    });
  }

  /** The record comes first, so that no finding ends without one. Before version 10, only the journal names the person. */
  async #dismissFindings(code: string, reason: string, identity: string): Promise<number> {
    const { findings, findingFile } = this.#options;
    const dismissed = findings.dismissible(code);
    if (dismissed.length === 0) return 0;
    const { stateMachine, nodeCommands } = this.#core;
    if (hasFeature(stateMachine.stateMachineVersion(), 'nodeFindings')) {
      const dismissal = { code, identity, detail: reason };
      const result = await new Promise<CommandResult>((done) =>
        nodeCommands.findingDismissed(dismissal, done),
      );
      if (result.status !== 'accepted') throw errorOf(result);
    }
    findings.dismiss(dismissed, identity, reason);
    await findingFile.flush();
    return dismissed.length;
  }

  #nodeStatus(): StatusMessage {
    const { storageEngine, disk, backups, progress, links, service } = this.#options;
    const { figures } = service;
    const explained = this.explainedImpairments;
    return nodeStatus(
      this.#core,
      {
        impairments: [...this.impairments()],
        impairmentDetails: explained.map(({ detail }) => detail),
        impairmentDetailReasons: explained.map(({ reason }) => reason),
        storageEngine,
        links: links.statuses(this.#status?.peers ?? []),
        brokenLinks: [...links.broken],
        ...currentSiteSafety(this.#core, links, progress, service),
        service: { ...figures, reach: [...figures.reach], shutDowns: service.shutDowns },
        reportIssuer: this.#options.reportIssuer ?? '',
        ...encodeFindings(this.findings()),
        backups: backups.states.map(({ kind, ageSeconds, failure }) => ({
          kind,
          ageSeconds: String(ageSeconds ?? -1),
          failed: failure !== null,
        })),
        alarms: Object.entries(this.#options.alarms.ages).map(([code, age]) => ({
          code,
          ageSeconds: String(Math.floor(age)),
        })),
        diskFreeBytes: String(disk.space?.free ?? 0),
        diskSizeBytes: String(disk.space?.total ?? 0),
      },
      this.#options.administrationOf,
    );
  }
}

function errorOf(result: Exclude<CommandResult, { status: 'accepted' }>): RpcError {
  if (result.status === 'refused') return commandRefused(result.reason, result.detail);
  if (result.status === 'overloaded') return new RpcError('OVERLOADED');
  if (result.status === 'noClusterTime') return new RpcError('NO_CLUSTER_TIME');
  return new RpcError('OUTCOME_UNKNOWN', undefined, { leader: result.leader });
}
