/** Gathers the daily report of this node (src/state-machine/members/node-report.ts), and puts it on record. */

import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import {
  readNodeReport,
  rolesAt,
  type RecordedRole,
  type ComparedClock,
  type KeyInUse,
  type NodeReport,
  type ReportedKey,
  type ReportedSource,
  type Safeguards,
  type Tracked,
} from '#state-machine/members/node-report.js';
import { MAX_LENGTH } from '#state-machine/commands/values.js';
import { allowList, allowListExceptions, tlsProfile } from '#base/allow-list.js';
import { equalBytes } from '#base/bytes.js';
import { CborReader } from '#base/cbor-reader.js';
import { sha256 } from '#base/crypto.js';
import { keyAlgorithm, parseCertificate } from '#base/x509.js';
import { queryServerClock, canSteer, type ClockService, type ClockSourceOptions } from '#clock/index.js';
import type { Logger } from '../../core/environment.js';
import { CheckAlarm } from '../../core/health/check-alarm.js';
import type { NodeCore } from '../../core/node.js';
import type { CommandResult } from '../../core/proposing/proposals.js';
import type { TlsMaterial } from '#platform/pki/tls.js';
import { promisifyCall } from '../../store/index.js';
import { posixNsFromTai } from '#base/time/leap-table.js';
import { durNs, NS_PER_S, taiNs } from '#base/time/types.js';
import { hasFeature } from '#evidence/features.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { ed25519Spki } from '#evidence/log/checkpoint-policy.js';
import { memberOf, type Member } from '#evidence/members/membership.js';
import { addressText } from '#platform/wire/host-port.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import type { NodeConfig } from '../config/index.js';
import type { SigningKey } from '../keys/signing-keys.js';
import { DailyJob } from './daily-job.js';
import { operatorMessage } from '#platform/program/failure.js';
import { holdoverLeft } from '../timekeeping/holdover.js';
import type { HostClockMonitor } from '../timekeeping/host-clock.js';
import type { BackupMonitor } from '../monitors/backups.js';
import { mailProtection, passphraseProtection } from '../monitors/safeguards.js';
import { volumeEncryption } from '../monitors/volume.js';
import type { NodeHistory } from '../backends/node-history.js';
import type { Installation } from './node-report-worker.js';
import type { PracticeMonitor } from '../monitors/practice-statement.js';

export interface NodeReportDeps {
  readonly core: NodeCore;
  readonly config: NodeConfig;
  readonly clock: ClockService;
  readonly host: HostClockMonitor;
  readonly history: NodeHistory;
  readonly backups: Pick<BackupMonitor, 'check' | 'states'>;
  readonly practice: Pick<PracticeMonitor, 'examined' | 'url'>;
  readonly tls: () => TlsMaterial;
  readonly keys: Readonly<Record<'issuing' | 'log', Pick<SigningKey, 'place'>>>;
  readonly logger: Logger;
}

const CLOCK_WAIT_S = 1_800;

export function startDailyReport(node: NodeReportDeps): DailyJob {
  const alarm = new CheckAlarm('NODE_REPORT', node.logger, 'warning');
  return new DailyJob(async (closed) => {
    try {
      const isRecorded = await report(node, closed);
      if (isRecorded) alarm.update(null);
      return isRecorded;
    } catch (error) {
      // The history is not ready yet, or the node stops.
      if (error instanceof RpcError || closed.aborted) return false;
      const message = `the daily report of this node cannot be made: ${operatorMessage(error)}. It is tried again every minute`;
      alarm.update(message);
      return false;
    }
  });
}

/** @returns whether the report was recorded */
async function report(node: NodeReportDeps, closed: AbortSignal): Promise<boolean> {
  const { core, config } = node;
  const member = memberOf(core.stateMachine.membership().current, config.node);
  // Without a leader, the node would read all files every minute for nothing.
  if (
    !hasFeature(core.stateMachine.stateMachineVersion(), 'nodeReports') ||
    member === undefined ||
    core.raft.status().leader === null
  )
    return false;
  // Wait for the clock, or the comparisons would be missing for a day. A node that never synchronises reports anyway.
  if (node.host.offset() === null && process.uptime() < CLOCK_WAIT_S) return false;
  const last = await lastReport(node);
  const { files, host } = await inspectInstallation(config, closed);
  const now = Math.max(
    0,
    Number(posixNsFromTai(taiNs(core.clusterTimeNow), node.clock.leapTable) / NS_PER_S),
  );
  const gathered: NodeReport = {
    program: {
      version: core.options.version,
      node: process.versions.node,
      openssl: process.versions.openssl,
    },
    files: trackedSince(last && { leaf: last.leaf, tracked: last.report.files }, files, now),
    host,
    ...describeConfiguration(config, core.stateMachine.stateMachineVersion()),
    keys: keysOf(config, member, node.tls()),
    ...(await clocksOf(node)),
    practice: node.practice.examined,
    safeguards: hasFeature(core.stateMachine.stateMachineVersion(), 'safeguards')
      ? await safeguardsOf(node, member, last, now)
      : undefined,
    backups: await backupsOf(node),
    holdover: await holdoverOf(node),
  };
  closed.throwIfAborted();
  const result = await new Promise<CommandResult>((resolve) =>
    core.nodeCommands.nodeReport(gathered, resolve),
  );
  if (result.status === 'refused') throw new Error(`it was refused (${result.reason}: ${result.detail})`);
  return result.status === 'accepted';
}

async function holdoverOf({ core, clock }: NodeReportDeps): Promise<NodeReport['holdover']> {
  if (!hasFeature(core.stateMachine.stateMachineVersion(), 'holdoverDoubts')) return undefined;
  const left = holdoverLeft(await clock.status(), clock.reading());
  return left === 0n ? undefined : left;
}

async function backupsOf({ core, backups }: NodeReportDeps): Promise<NodeReport['backups']> {
  if (!hasFeature(core.stateMachine.stateMachineVersion(), 'backupReports')) return undefined;
  // An operator may ask for this report right after a run.
  await backups.check();
  const tried = backups.states
    .filter(({ until, failure }) => until !== null || failure !== null)
    .map(({ kind, until, failure }) => ({ kind, until: until ?? undefined, failed: failure !== null }));
  return tried.length === 0 ? undefined : tried;
}

interface PreviousReport {
  readonly leaf: number;
  readonly report: NodeReport;
}

/** Reads the previous report from the log, because whoever changes the files could also change a note on disk. @throws RpcError */
async function lastReport({ core, config, history }: NodeReportDeps): Promise<PreviousReport | null> {
  const filter = { type: 'nodeReport', node: config.node };
  const [leaf] = (await history.records({ filter, start: 0, end: null, limit: 1, newest: true })).leaves;
  if (leaf === undefined) return null;
  const record = recordOf(await promisifyCall<Uint8Array>((done) => core.ledger.leaf(leaf, done)));
  return { leaf, report: readNodeReport(new CborReader(record ?? new Map(), `leaf ${leaf}`)) };
}

/** Each report repeats the last change, so the newest report is enough to check whether that change was approved. */
export function trackedSince<T extends Tracked>(
  last: { readonly leaf: number; readonly tracked: Tracked | undefined } | null,
  present: T,
  now: number,
): T & Tracked {
  if (last?.tracked === undefined) return present;
  const isSame = equalBytes(last.tracked.digest, present.digest);
  return { ...present, changed: isSame ? last.tracked.changed : { after: last.leaf, at: now } };
}

async function safeguardsOf(
  { config, practice, tls, keys }: NodeReportDeps,
  member: Member,
  last: PreviousReport | null,
  now: number,
): Promise<Safeguards> {
  const [certificate = new Uint8Array(0)] = tls().chain;
  const before = last && { leaf: last.leaf, tracked: last.report.safeguards?.tlsKey };
  return {
    passphrase: await passphraseProtection(config.keys),
    tlsKey: trackedSince(before, { digest: sha256(parseCertificate(certificate).spki) }, now),
    mail: mailProtection(config.notices.smtp),
    policyUrl: practice.url,
    keys: await keysInUse(keys, member, tls()),
    dataVolume: volumeEncryption(config.dataDirectory),
  };
}

/** Asks the keys that sign, not their files: after an import, the node goes on with the log key in its memory until it is restarted. */
async function keysInUse(
  keys: NodeReportDeps['keys'],
  member: Member,
  { chain, trustAnchors }: TlsMaterial,
): Promise<readonly KeyInUse[]> {
  const digestOf = (certificate: Uint8Array): Uint8Array => sha256(parseCertificate(certificate).spki);
  const signing = async (name: 'issuing' | 'log', spki: Uint8Array): Promise<KeyInUse> => ({
    name,
    digest: sha256(spki),
    ...(await keys[name].place(spki)),
  });
  return [
    ...chain.slice(0, 1).map((der): KeyInUse => ({ name: 'tls', digest: digestOf(der), place: 'file' })),
    ...(member.kind === 'witness' ? [] : [await signing('issuing', member.issuingKey)]),
    await signing('log', ed25519Spki(member.logKey)),
    ...trustAnchors.map((der): KeyInUse => ({ name: 'root', digest: digestOf(der) })),
  ];
}

async function inspectInstallation({ listen }: NodeConfig, signal: AbortSignal): Promise<Installation> {
  const workerData = Object.values(listen).flatMap((address) => (address === null ? [] : [address.port]));
  const worker = new Worker(new URL('./node-report-worker.js', import.meta.url), { workerData });
  try {
    return ((await once(worker, 'message', { signal })) as [Installation])[0];
  } finally {
    await worker.terminate();
  }
}

export function describeConfiguration(
  { listen, clock: { sources } }: Pick<NodeConfig, 'listen' | 'clock'>,
  version: number,
): Pick<NodeReport, 'listeners' | 'sources' | 'algorithms'> {
  const [nts] = allowListExceptions;
  return {
    listeners: Object.entries(listen).flatMap(([name, address]) =>
      address === null ? [] : [{ function: name, address: addressText(address) }],
    ),
    sources: sources
      .map((source) => ({
        name: source.name,
        role: roleOf(source),
        ...describeSource(source),
        ...(hasFeature(version, 'sourceOperators') && { operator: source.operator }),
      }))
      .filter(({ role }) => rolesAt(version).includes(role)),
    algorithms: {
      list: allowList.edition,
      tls: [tlsProfile.version, ...tlsProfile.cipherSuites, ...tlsProfile.groups],
      exceptions: sources.some((source) => 'nts' in source) ? [nts.name] : [],
    },
  };
}

function roleOf(source: ClockSourceOptions): RecordedRole {
  if (canSteer(source)) return 'reference';
  return 'role' in source && source.role === 'standard' ? 'standard' : 'monitor';
}

function describeSource(source: ClockSourceOptions): Pick<ReportedSource, 'address' | 'authentication'> {
  if ('nts' in source) return { address: source.nts.server, authentication: 'nts' };
  if ('chronyd' in source) return { address: `chronyd ${source.chronyd.address}`, authentication: 'none' };
  return {
    address: [source.host].flat().join(' '),
    authentication: source.key === undefined ? 'none' : 'aes-cmac',
  };
}

/** With a passphrase a node opens only encrypted keys. */
function keysOf({ keys }: NodeConfig, member: Member, { chain }: TlsMaterial): readonly ReportedKey[] {
  const encrypted = keys.passphraseFile !== null;
  const certified = (name: string, der: Uint8Array): ReportedKey => {
    const { spki, notBefore, notAfter } = parseCertificate(der);
    return { name, algorithm: keyAlgorithm(spki), encrypted, from: Math.max(0, notBefore), until: notAfter };
  };
  return [
    ...chain.slice(0, 1).map((der) => certified('tls', der)),
    ...(member.kind === 'witness' ? [] : [certified('issuing', member.issuingCertificate)]),
    { name: 'log', algorithm: 'ed25519', encrypted },
  ];
}

/** Clamps the offset of a clock that is decades off to the largest that a record can hold. */
const clampDuration = (ns: bigint) =>
  durNs(ns > MAX_LENGTH ? MAX_LENGTH : ns < -MAX_LENGTH ? -MAX_LENGTH : ns);

const toComparedClock = (
  name: string,
  found: { readonly low: bigint; readonly high: bigint } | null,
): ComparedClock =>
  found === null || found.low > found.high
    ? { name }
    : {
        name,
        difference: {
          offset: clampDuration((found.low + found.high) / 2n),
          uncertainty: clampDuration((found.high - found.low) / 2n + 1n),
        },
      };

async function clocksOf({ config, clock, host }: NodeReportDeps) {
  const now = () => {
    const { state, earliest, latest } = clock.reading();
    if (state !== 'synchronised' && state !== 'holdover') return null;
    return {
      earliest: posixNsFromTai(earliest, clock.leapTable),
      latest: posixNsFromTai(latest, clock.leapTable),
    };
  };
  const otherClocks = await Promise.all(
    config.clock.otherServers.map(async ({ name, address }) =>
      toComparedClock(name, await queryServerClock(address, now)),
    ),
  );
  const own = host.offset();
  const bounds = own && { low: own.offsetNs - own.uncertaintyNs, high: own.offsetNs + own.uncertaintyNs };
  return {
    hostClock: toComparedClock('host clock', bounds),
    hostFindings: host.findings.map(({ code }) => code),
    otherClocks,
  };
}
