/**
 * Encodes and decodes a snapshot of the whole state. The encoding is deterministic: equal states give equal bytes, however they were
 * reached, so that nodes can compare digests. Decoding is strict and accepts only what `encodeState` writes; the lists of the register are
 * checked when they are first needed. A snapshot of a newer format or state machine is refused with the remedy.
 */

import { taiNs } from '#base/time/types.js';
import { CborError, encode, type CborInput, type CborObject, type CborValue } from '#base/cbor.js';
import { asText, decodeMap, readMap, type CborReader } from '#base/cbor-reader.js';
import { hasFeature } from '#evidence/features.js';
import type { Genesis } from '#evidence/genesis.js';
import { membershipOfGenesis } from '#evidence/members/membership.js';
import { readSignedOrder } from '#evidence/orders.js';
import { earliestDeadline } from './audits/apply.js';
import { auditBody, deviceEncoder, readAudit, readDevice } from './audits/snapshot.js';
import { readCertifying } from './audits/token-log.js';
import { readClosing } from './subscribers/closing.js';
import { coverageBody, readCoverage } from './subscribers/coverage.js';
import { initialDoubts, doubtStateBody, readDoubtState } from './doubts.js';
import { StateMachineError, malformedState, olderVersion } from './errors.js';
import { asMap, leafOrNull, orNull, readMapOf } from './snapshot-readers.js';
import { hasInitialMembers, membersBody, peopleBody, readMembers, readPeople } from './members/snapshot.js';
import { initialMembers } from './members/members.js';
import { clockReleases, type ApprovedLeap, type LeapEntry } from './model.js';
import { outboxBody, readOutbox } from './subscribers/outbox-snapshot.js';
import { emptyOutbox } from './subscribers/outbox.js';
import { certificatesBody, readCertificates } from './expiry/state.js';
import { clocksBody, readClocks } from './members/outages.js';
import { initialPeople } from './members/people.js';
import { readClusterPolicy } from './policy.js';
import { readRecoveries, recoveriesBody } from './recovery/history.js';
import { RegisterState } from './entries/register-state.js';
import { readReports, reportsBody } from './subscribers/reports-snapshot.js';
import { initialReports } from './subscribers/reports.js';
import { refusalReasons, refuse, type CommandOutcome, type RefusalReason } from './refusals.js';
import { backupsBody, readBackups } from './members/backups.js';
import { distrustedRootsBody, readDistrustedRoots } from './members/distrusted-roots.js';
import { readTlsKeys, tlsKeysBody } from './members/tls-keys.js';
import { readRetiredKeys, retiredKeysBody } from './members/retired-keys.js';
import { MAX_INTERRUPTIONS } from './subscribers/interruptions.js';
import {
  CommandMemory,
  MAX_COMMANDS,
  MAX_DELAYED,
  MAX_LEAP_ENTRIES,
  OLDEST_VERSION,
  SUPPORTED_VERSION,
  auditKey,
  type ClockReleased,
  type Denials,
  type NodeState,
  type State,
  type StatementMemory,
  type WaitingOrder,
} from './state.js';
import { serviceScopes, type Interruption } from './subscribers/interruption-state.js';
import { readAnchorServices } from './anchors.js';
import { readUnitKeys } from './unit-keys.js';

/**
 * The newest format. Format 2 added the members, 3 the people, 4 the releases of clocks, 5 the preferred site. Before state machine version
 * 6, a state is written in the oldest format that can express it, and the omitted parts are as in the genesis. From version 6 on, the
 * format number equals the state machine version.
 */
export const SNAPSHOT_VERSION = SUPPORTED_VERSION;

const LIMITS = { maxBytes: 0x7fff_ffff, maxDepth: 10 };

// ---- writing -------------------------------------------------------------------------------------------------------

export function encodeState(state: State, clusterId: string): Uint8Array {
  const pending = [...state.pending.values()].sort((a, b) => a.leaf - b.leaf);
  return encode({
    v: formatOf(state),
    cluster: clusterId,
    stateMachineVersion: state.version,
    policy: state.policy,
    leap: leapBody(state.leap),
    members: hasInitialMembers(state) ? undefined : membersBody(state),
    people: state.people.changed ? peopleBody(state.people) : undefined,
    // The encoder sorts the keys of maps, so the order of insertion does not matter.
    devices: mapValues(state.devices, deviceEncoder(state.version)),
    nodes: mapValues(state.nodes, ({ run, version, supports }) => ({ run, version, supports })),
    clocks: clocksBody(state.clocks),
    pending: pending.map(auditBody),
    anchors: state.anchors.length === 0 ? undefined : state.anchors.map((service) => ({ ...service })),
    minute: state.minute,
    minuteSizes:
      state.minuteSizes[1] === 0
        ? undefined
        : { previous: state.minuteSizes[0], present: state.minuteSizes[1] },
    denials: mapValues(state.denials, ({ identity, reason, suppressed }) => ({
      identity,
      reason,
      suppressed,
    })),
    statements: mapValues(state.statements, (statement) => ({
      ...statement,
      outcome: outcomeBody(statement.outcome),
    })),
    commands: state.commands.pack(),
    delayable: delayableBody(state.delayable),
    releases: releasesBody(state.releases),
    register: state.register.snapshot(),
    outbox: outboxBody(state.outbox),
    reports: reportsBody(state.reports),
    interruptions: state.interruptions.length === 0 ? undefined : state.interruptions.map(interruptionBody),
    closed: state.closed && { ...state.closed },
    waiting: state.people.waiting.size === 0 ? undefined : mapValues(state.people.waiting, waitingBody),
    spentKeys: retiredKeysBody(state.spentKeys),
    distrustedRoots: distrustedRootsBody(state.distrustedRoots),
    tlsKeys: tlsKeysBody(state.tlsKeys),
    certificates: certificatesBody(state.certificates),
    unitKeys: state.unitKeys,
    certifying: state.certifying,
    coverage: coverageBody(state),
    doubts: doubtStateBody(state.doubts),
    backups: backupsBody(state.backups),
    recoveries: recoveriesBody(state.recoveries),
    uncovered: state.uncovered,
    lastBoundary: state.lastBoundary,
  });
}

/** Omits the text of a refusal, because releases may word it differently and the digest of the state is recorded. */
const outcomeBody = (outcome: CommandOutcome): CborObject =>
  outcome.ok ? { ...outcome } : { ok: false, reason: outcome.reason };

function formatOf(state: State): number {
  const { members, people, releases, version } = state;
  if (hasFeature(version, 'versionedSnapshots')) return version;
  if (members.preferredSite !== null) return 5;
  if (releases.size > 0) return 4;
  if (people.changed) return 3;
  const recovered = members.changes.some(({ allowed }) => allowed !== null) || members.pending?.allowed;
  if (recovered) return 3;
  return hasInitialMembers(state) ? 1 : 2;
}

function mapValues<T>(map: ReadonlyMap<string, T>, body: (value: T) => CborInput): Map<string, CborInput> {
  return new Map([...map].map(([key, value]) => [key, body(value)]));
}

/** Undefined while empty, as in snapshots from before this field existed. */
function leapBody({ table, entries }: ApprovedLeap): CborObject | undefined {
  if (table === null && entries.length === 0) return undefined;
  return { table: table === null ? null : { ...table }, entries: entries.map((entry) => ({ ...entry })) };
}

function delayableBody(delayable: State['delayable']): readonly CborObject[] | undefined {
  if (delayable.size === 0) return undefined;
  const entries = [...delayable].map(([node, nonces]) => ({ node, nonces }));
  return entries.sort((a, b) => (a.node < b.node ? -1 : 1));
}

function releasesBody(releases: State['releases']): Map<string, CborObject[]> | undefined {
  if (releases.size === 0) return undefined;
  return new Map([...releases].map(([node, list]) => [node, list.map(({ what, leaf }) => ({ what, leaf }))]));
}

// ---- reading -------------------------------------------------------------------------------------------------------

/** @throws StateMachineError STATE_MALFORMED, STATE_NEWER */
export function decodeState(snapshot: Uint8Array, genesis: Genesis): State {
  try {
    return decodeMap(snapshot, 'state', (reader) => readState(reader, genesis), LIMITS);
  } catch (cause) {
    if (!(cause instanceof CborError)) throw cause;
    throw malformedState(cause.message, cause);
  }
}

function requireKnown(what: string, version: number, known: number): void {
  if (version <= known) return;
  throw new StateMachineError(
    'STATE_NEWER',
    `the state image has ${what} ${version}, this program knows up to ${known}; run a newer program`,
  );
}

function readState(reader: CborReader, genesis: Genesis): State {
  const { clusterId } = genesis;
  const first = membershipOfGenesis(genesis);
  const format = reader.uint('v');
  requireKnown('format version', format, SNAPSHOT_VERSION);
  const cluster = reader.text('cluster');
  if (cluster !== clusterId) throw malformedState(`it is of cluster ${cluster}, this is ${clusterId}`);
  const version = reader.uint('stateMachineVersion');
  requireKnown('state machine version', version, SUPPORTED_VERSION);
  if (version < OLDEST_VERSION) throw olderVersion(version);
  const devices = readMapOf(reader, 'devices', (device, id) => readDevice(device, id, version));
  const pending = reader.maps('pending', readAudit);
  const state: State = {
    version,
    policy: reader.map('policy', readClusterPolicy),
    leap: reader.optionalMap('leap', readLeap) ?? { table: null, entries: [] },
    members: reader.optionalMap('members', (inner) => readMembers(inner, first)) ?? initialMembers(first),
    people: {
      ...(reader.optionalMap('people', readPeople) ?? initialPeople(genesis)),
      waiting: reader.has('waiting') ? readMapOf(reader, 'waiting', readWaiting) : new Map<string, never>(),
    },
    devices,
    identities: new Map([...devices.values()].map(({ device }) => [device.identity, device.id])),
    nodes: readMapOf(reader, 'nodes', readNode),
    clocks: readClocks(reader),
    pending: new Map(pending.map((audit) => [auditKey(audit.device, audit.sequence), audit])),
    nextDeadline: null,
    anchors: readAnchorServices(reader),
    minute: reader.int64('minute'),
    minuteSizes: reader.optionalMap(
      'minuteSizes',
      (sizes) => [sizes.uint('previous'), sizes.uint('present')] as const,
    ) ?? [0, 0],
    denials: readMapOf(reader, 'denials', readDenials),
    statements: readMapOf(reader, 'statements', readStatement),
    commands: readCommands(reader),
    delayable: readDelayable(reader),
    releases: reader.has('releases') ? readReleases(reader) : new Map<string, never>(),
    register: reader.optionalMap('register', (inner) => new RegisterState(inner)) ?? new RegisterState(),
    outbox: reader.optionalMap('outbox', readOutbox) ?? emptyOutbox(),
    reports: reader.optionalMap('reports', readReports) ?? initialReports(),
    distrustedRoots: readDistrustedRoots(reader, version),
    tlsKeys: readTlsKeys(reader, version),
    certificates: readCertificates(reader, version),
    spentKeys: reader.has('spentKeys')
      ? readRetiredKeys(reader.value('spentKeys'))
      : new Map<string, never>(),
    ...readCoverage(reader),
    ...readCertifying(reader),
    ...(reader.has('unitKeys') && { unitKeys: reader.map('unitKeys', readUnitKeys) }),
    doubts:
      (hasFeature(version, 'doubts') ? reader.optionalMap('doubts', readDoubtState) : undefined) ??
      initialDoubts,
    backups: reader.has('backups') ? readBackups(reader.value('backups')) : new Map<string, never>(),
    interruptions: reader.has('interruptions')
      ? reader.maps('interruptions', readInterruption, MAX_INTERRUPTIONS)
      : [],
    ...(hasFeature(version, 'closing') &&
      reader.has('closed') && { closed: reader.map('closed', readClosing) }),
    recoveries: readRecoveries(reader),
    uncovered: reader.uint('uncovered'),
    lastBoundary: taiNs(reader.int64('lastBoundary')),
  };
  if (formatOf(state) !== format) throw malformedState(`format ${format} does not say what it holds`);
  state.nextDeadline = earliestDeadline(state);
  // Fills the encoding cache now, while nobody waits for this node. Otherwise its first snapshot could outlast the election timeout.
  devices.forEach(deviceEncoder(version));
  return state;
}

const readLeap = (reader: CborReader): ApprovedLeap => ({
  table: orNull(reader, 'table', (table) => ({
    hash: table.text('hash'),
    updated: table.int64('updated'),
    expires: table.int64('expires'),
    taiMinusUtc: table.int('taiMinusUtc'),
    source: table.text('source'),
    leaf: table.uint('leaf'),
  })),
  entries: reader.maps('entries', readLeapEntry, MAX_LEAP_ENTRIES),
});

function readLeapEntry(reader: CborReader): LeapEntry {
  const change = reader.int('change');
  if (change !== -1 && change !== 0 && change !== 1) {
    throw new CborError('outOfRange', 'state.leap', 'a leap second changes TAI − UTC by one');
  }
  return {
    midnight: reader.int64('midnight'),
    change,
    reference: reader.text('reference'),
    leaf: reader.uint('leaf'),
  };
}

const readNode = (reader: CborReader): NodeState => ({
  run: reader.bytes('run', { length: 16 }),
  version: reader.text('version'),
  supports: reader.uint('supports'),
});

const readDenials = (reader: CborReader): Denials => ({
  identity: reader.text('identity'),
  reason: reader.text('reason'),
  suppressed: reader.uint('suppressed'),
});

const readStatement = (reader: CborReader): StatementMemory => ({
  digest: reader.bytes('digest', { length: 32 }),
  expires: taiNs(reader.int64('expires')),
  outcome: reader.map('outcome', readOutcome),
  signer: reader.text('signer'),
  since: reader.has('since') ? taiNs(reader.int64('since')) : undefined,
});

const reasons = Object.keys(refusalReasons) as RefusalReason[];

function readOutcome(reader: CborReader): CommandOutcome {
  if (reader.bool('ok')) return { ok: true, leaf: leafOrNull(reader, 'leaf') };
  return refuse(reader.oneOf('reason', reasons));
}

function readCommands(reader: CborReader): CommandMemory {
  const memory = CommandMemory.unpack(reader.bytes('commands', { max: MAX_COMMANDS * 24 }));
  if (memory === null) throw new CborError('outOfRange', 'state.commands', 'not a list of commands');
  return memory;
}

/** The snapshot omits this part while it is empty. */
function readDelayable(reader: CborReader): Map<string, Uint8Array> {
  const entries = reader.optionalArray('delayable', (value, path) =>
    readMap(value, path, (entry): [string, Uint8Array] => {
      const nonces = entry.bytes('nonces', { max: 16 * MAX_DELAYED });
      if (nonces.length % 16 !== 0)
        throw new CborError('outOfRange', path, 'nonces of 16 bytes are expected');
      return [entry.text('node'), nonces];
    }),
  );
  return new Map(entries ?? []);
}

function readReleases(reader: CborReader): Map<string, readonly ClockReleased[]> {
  const entries = [...asMap(reader.value('releases'), 'releases')];
  return new Map(
    entries.map(([node, list]) => {
      const path = `releases.${node}`;
      if (!Array.isArray(list)) throw new CborError('wrongType', path, 'a list is expected');
      return [node, list.map((item: CborValue) => readMap(item, path, readRelease))];
    }),
  );
}

const waitingBody = ({ signed, body, bodySalt, leaf, until, approvedBy }: WaitingOrder): CborObject => ({
  ...signed,
  body,
  bodySalt,
  leaf,
  until,
  approvedBy,
});

const readWaiting = (reader: CborReader): WaitingOrder => ({
  signed: readSignedOrder(reader),
  body: reader.bytes('body'),
  bodySalt: reader.bytes('bodySalt'),
  leaf: reader.uint('leaf'),
  until: taiNs(reader.int64('until')),
  approvedBy: reader.array('approvedBy', (value, path) => asText(value, {}, path)),
});

const readRelease = (reader: CborReader): ClockReleased => ({
  what: reader.oneOf('what', clockReleases),
  leaf: reader.uint('leaf'),
});

const interruptionBody = ({ scope, ...rest }: Interruption): CborObject => ({ ...rest, scope: { ...scope } });

const readInterruption = (reader: CborReader): Interruption => ({
  leaf: reader.uint('leaf'),
  scope: reader.map('scope', (scope) => ({ of: scope.oneOf('of', serviceScopes), name: scope.text('name') })),
  from: taiNs(reader.int64('from')),
  until: reader.value('until') === null ? null : taiNs(reader.int64('until')),
  isFinal: reader.bool('isFinal'),
  reason: reader.text('reason'),
  hasBegun: reader.bool('hasBegun'),
});
