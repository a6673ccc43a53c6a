/**
 * Applies the steps of an audit: measured → confirmed → issued, or an outcome without a certificate. Invariants: the audits of a device are
 * numbered 1…n, without a gap except at a recovery; each has exactly one outcome; a request leads to exactly one audit; a certificate is
 * accepted only if it states the committed facts and is signed with the registered key of the node that measured.
 */

import { taiNs, type ClockState } from '#base/time/types.js';
import { equalBytes } from '#base/bytes.js';
import { isDatedAhead } from '#evidence/certificate/dating.js';
import { isMeasurementSigned, interlockOfReadings } from '#evidence/device-statements.js';
import { hasFeature } from '#evidence/features.js';
import { hostReportOfReadings } from '#evidence/host-report.js';
import type { Member } from '#evidence/members/membership.js';
import { leafHash } from '#evidence/log/merkle.js';
import { confirmedBy } from './issuance.js';
import { doubtWrittenTimes } from '../doubts.js';
import { mayChangeRun, uncheckedField } from '../unchecked-devices.js';
import { memberInForce } from '../members/members.js';
import { isKeyRetired } from '../members/retired-keys.js';
import type { Audit, AuditOutcome, Device, Judgement, MeasurementFacts, PolicyTerms } from '../model.js';
import { nextAudit } from '../recovery/numbers.js';
import { accept, refuse, type CommandOutcome } from '../refusals.js';
import {
  MAX_SESSIONS,
  MAX_PENDING,
  REMEMBERED_AUDITS,
  auditKey,
  findAudit,
  keysInUse,
  pendingOf,
  policyFor,
  type DeviceState,
  type SessionState,
  type State,
} from '../state.js';
import { restrictionFields, deviceStateFields, withAudit, withRestriction } from './device-state.js';
import { contentOf, wasSignerValid, type StatementCodec } from './statements.js';
import { featureOfReport } from '#evidence/interlock-report.js';
import { certificateFields, withCertificate, withRecordedState } from './leases.js';
import { noteCertifying } from './token-log.js';
import { isOfNewUnit, withAuditedUnit } from '../units.js';
import { factsBody } from './measurement-facts.js';
import type { NodeCommand } from '../commands/node-commands.js';
import { deviceFailed, devicePassed } from '../subscribers/alerts.js';
import type { ApplyContext } from '../apply-context.js';
import { bestSample, clockReason, judge, measuredAt, type InconclusiveReason } from './verdict.js';
import { interruptionAt } from '../subscribers/interruption-state.js';
import type { TokenFacts } from '#evidence/token/audit.js';
import { withoutEvidence } from '../token-audits/encoding.js';
import {
  isContradicted,
  isLateFailure,
  isRestricting,
  isUnitInForce,
  refusalOfTokens,
  withSignerOf,
} from '../token-audits/evidence.js';
import { judgeTokens } from '../token-audits/verdict.js';
import {
  hasCertificate,
  hasMeasurement,
  hasSeed,
  isPending,
  summariesOf,
  type AuditSummary,
} from './summary.js';
import { encodedDevice } from './snapshot.js';

type Of<K extends NodeCommand['kind']> = Extract<NodeCommand, { kind: K }>;

// ---- measured ------------------------------------------------------------------------------------------------------

export function applyMeasure(context: ApplyContext, { facts }: Of<'measure'>): CommandOutcome {
  const { state } = context;
  const member = memberOf(context);
  if (member?.kind !== 'full') return refuse('NODE_IS_WITNESS');
  if (interruptionAt(state, member.site) !== undefined) return refuse('SERVICE_SUSPENDED');
  const entry = state.devices.get(facts.device);
  if (entry === undefined) return refuse('DEVICE_UNKNOWN');
  const { tokenAudit } = facts;
  if (tokenAudit !== undefined) return applyTokenMeasure(context, entry, { ...facts, tokenAudit });
  const known = auditOfRequest(state, facts.device, facts.session, facts.request);
  if (known !== undefined) {
    const same = known.node === context.node && hasMeasurement(known, facts);
    return same ? accept(known.leaf) : refuse('REQUEST_REUSED');
  }
  const session = sessionOf(context, entry, facts);
  if (facts.request <= session.lastRequest) return refuse('REQUEST_FORGOTTEN');
  if (pendingOf(state, ({ device }) => device === facts.device).length >= MAX_PENDING) {
    return refuse('TOO_MANY_PENDING');
  }
  if (!isSignedByDevice(context, entry, facts)) return refuse('NOT_SIGNED_BY_DEVICE');
  const interlock = interlockOfReadings(facts.clientStatement) ?? undefined;
  // Programs of earlier versions cannot read such readings, and all nodes must refuse alike.
  if (interlock !== undefined && !hasFeature(state.version, featureOfReport(interlock)))
    return refuse('NOT_SIGNED_BY_DEVICE');
  if (!hasFeature(state.version, 'clockFindings') && hostReportOfReadings(facts.clientStatement) !== null)
    return refuse('NOT_SIGNED_BY_DEVICE');
  if (isAhead(context, facts)) return refuse('DATED_AHEAD');
  const audit = recordMeasurement(context, entry, facts, interlock);
  if (interlock !== entry.device.interlock) entry.device = { ...entry.device, interlock };
  entry.sessions = sessionsWith(entry, session, facts.request);
  return acceptAudit(context, entry, audit);
}

/** The device chooses no request numbers here, so an audit that is proposed again is recognised by its seed. */
function applyTokenMeasure(
  context: ApplyContext,
  entry: DeviceState,
  facts: MeasurementFacts & { readonly tokenAudit: TokenFacts },
): CommandOutcome {
  const { state, node } = context;
  const pending = pendingOf(state, ({ device }) => device === facts.device);
  const known = [...pending, ...entry.recent].find(
    (audit) => audit.node === node && hasSeed(audit, facts.seed),
  );
  if (known !== undefined) return accept(known.leaf);
  const judgement = judgeFor(state, entry, facts);
  if (pending.length >= MAX_PENDING && !isRestricting(facts, judgement)) return refuse('TOO_MANY_PENDING');
  const refusal = refusalOfTokens(context, entry.device, facts, judgement);
  if (refusal !== null) return refusal;
  if (isAhead(context, facts)) return refuse('DATED_AHEAD');
  const audit = recordMeasurement(context, entry, facts);
  if (isLateFailure(entry.device, facts, judgement)) entry.device = withRestriction(state, entry.device);
  return acceptAudit(context, entry, audit);
}

function acceptAudit(context: ApplyContext, entry: DeviceState, audit: Audit): CommandOutcome {
  const { state } = context;
  entry.device = withSignerOf(withAudit(state, entry.device, audit), audit);
  noteCertifying(context);
  entry.device = withRecordedState(context, entry.device);
  if (audit.judgement.verdict === 'fail') entry.device = withAuditedUnit(entry.device, audit);
  if (audit.outcome === null) addPending(state, audit);
  else rememberFinishedAudit(state, entry, audit);
  context.events.push({ kind: 'measured', audit });
  if (audit.judgement.verdict === 'fail' || audit.facts.tokenAudit?.failure !== undefined)
    deviceFailed(context, audit);
  if (mayChangeRun(entry, audit)) doubtWrittenTimes(context, entry, audit.leaf);
  return accept(audit.leaf);
}

/**
 * A session begins with its first request signed by the device, not when a node reports that it was opened. Otherwise one node could report
 * so many sessions that the real ones are evicted.
 */
function sessionOf({ node }: ApplyContext, { sessions }: DeviceState, facts: MeasurementFacts): SessionState {
  const known = sessions.find(({ id }) => equalBytes(id, facts.session));
  return known ?? { id: facts.session, node, lastRequest: -1 };
}

function sessionsWith(
  { sessions }: DeviceState,
  session: SessionState,
  lastRequest: number,
): readonly SessionState[] {
  const next = { ...session, lastRequest };
  return [...sessions.filter((other) => other !== session).slice(-(MAX_SESSIONS - 1)), next];
}

/** Whether the device signed its readings. Otherwise whoever has the keys of one node could certify devices that it never measured. */
const isSignedByDevice = (context: ApplyContext, { device }: DeviceState, facts: MeasurementFacts): boolean =>
  isSigned(context, { node: context.node, facts }, keysInUse(device));

function isSigned(
  { genesis, deps }: ApplyContext,
  { node, facts }: Pick<Audit, 'node' | 'facts'>,
  keys: readonly Uint8Array[],
): boolean {
  const { seed, run } = facts;
  return (
    seed !== undefined &&
    isMeasurementSigned(genesis.clusterId, facts, { node, run, seed }, keys, deps.verifier)
  );
}

/**
 * Whether the measurement is dated in the future. Dates in the past are not refused: a
 * false reference may once have taken cluster time years ahead, and every honest measurement would then look too old.
 * Verifiers check those dates, because they also have the time-stamps of other nodes (src/evidence/certificate/dating.ts).
 */
function isAhead({ time }: ApplyContext, facts: MeasurementFacts): boolean {
  const best = bestSample(facts.samples);
  // Before the first stamp, cluster time is zero.
  if (time === 0n || best === null) return false;
  return isDatedAhead(measuredAt(facts, best), time);
}

function recordMeasurement(
  context: ApplyContext,
  entry: DeviceState,
  facts: MeasurementFacts,
  interlock?: Device['interlock'],
): Audit {
  const { state } = context;
  const { device } = entry;
  const policy = policyFor(state.policy, device);
  const judgement = judgeFor(state, entry, facts);
  const sequence = nextAudit(state.recoveries, device.lastSequence);
  const leaf = context.record('measurement', {
    ...factsBody(facts),
    sequence,
    policy,
    policyVersion: state.policy.version,
    terms: termsOf(state),
    judgement,
    ...deviceStateFields(context, device),
    interlock: interlock && { ...interlock },
    ...uncheckedField(context, entry, { facts, judgement }, interlock),
    newUnit: isOfNewUnit(device, facts) ? true : undefined,
    lastWrongSigner: device.tokenAudit?.lastWrongSigner,
    ...(isLateFailure(device, facts, judgement) && restrictionFields(state, device)),
  });
  return {
    device: device.id,
    sequence,
    node: context.node,
    leaf,
    leafHash: leafHash(context.leaves.at(-1) as Uint8Array),
    facts,
    judgement,
    policy,
    policyVersion: state.policy.version,
    terms: termsOf(state),
    deadline: taiNs(context.time + policy.voidAfter),
    stage: 'measured',
    confirmedBy: null,
    outcome: outcomeOf(judgement),
    certificate: null,
  };
}

const termsOf = ({ policy: { policyOid, sourceOid, sourceName } }: State): PolicyTerms => ({
  policyOid,
  sourceOid,
  sourceName,
});

/** `fail` and `inconclusive` are final at once. Only a `pass` goes on to be confirmed and issued. */
function outcomeOf({ verdict, reason }: Judgement): AuditOutcome | null {
  switch (verdict) {
    case 'pass':
      return null;
    case 'fail':
      return { kind: 'failed' };
    case 'inconclusive':
      return { kind: 'inconclusive', reason };
  }
}

export function judgeFor(state: State, entry: DeviceState, facts: MeasurementFacts): Judgement {
  return (facts.tokenAudit === undefined ? judge : judgeTokens)(facts, {
    policy: policyFor(state.policy, entry.device),
    taaStop: state.policy.taaStop,
    barred: blockingReasonOf(entry, facts),
    judgesDelayFirst: !hasFeature(state.version, 'clockFindings'),
  });
}

function blockingReasonOf(
  { device }: DeviceState,
  { clientStatement }: MeasurementFacts,
): InconclusiveReason | null {
  if (device.stop !== null) return 'CLIENT_STOPPED';
  if (device.tokenAudit !== undefined) return null;
  if (device.credentials.every(({ suspended }) => suspended)) return 'CREDENTIAL_SUSPENDED';
  const mustRecord = device.units?.recording !== undefined;
  return mustRecord && interlockOfReadings(clientStatement)?.records !== true ? 'TOKENS_NOT_RECORDED' : null;
}

export function auditOfRequest(
  state: State,
  device: string,
  session: Uint8Array,
  request: number,
): AuditSummary | undefined {
  const matches = (audit: AuditSummary): boolean =>
    audit.device === device && audit.facts.request === request && equalBytes(audit.facts.session, session);
  return pendingOf(state, matches)[0] ?? state.devices.get(device)?.recent.find(matches);
}

// ---- confirmed, issued ---------------------------------------------------------------------------------------------

export function applyConfirm(context: ApplyContext, command: Of<'confirm'>): CommandOutcome {
  const found = ownAudit(context, command);
  if (!found.ok) return found.refusal;
  const { audit } = found;
  if (!isPending(audit)) return refuse('AUDIT_FINISHED');
  if (audit.stage === 'confirmed') return accept(null);
  const { facts } = audit;
  const by = confirmedBy(context.state.policy.confirmBy, facts, command);
  if (!equalBytes(command.run, facts.run) || by === null) return refuse('NOT_CONFIRMED');
  const leaf = context.record('confirmation', { ...command, kind: undefined, measurement: audit.leaf, by });
  const confirmed: Audit = { ...audit, stage: 'confirmed', confirmedBy: by };
  context.state.pending.set(auditKey(audit.device, audit.sequence), confirmed);
  context.events.push({ kind: 'confirmed', audit: confirmed });
  return accept(leaf);
}

export function applyIssue(context: ApplyContext, command: Of<'issue'>): CommandOutcome {
  const found = ownAudit(context, command);
  if (!found.ok) return found.refusal;
  const { audit } = found;
  if (audit.outcome?.kind === 'certified' && hasCertificate(audit, command.der)) {
    return accept(audit.outcome.leaf);
  }
  if (!isPending(audit)) return refuse('AUDIT_FINISHED');
  if (audit.stage !== 'confirmed') return refuse('NOT_CONFIRMED');
  const entry = context.state.devices.get(audit.device);
  if (entry === undefined || !isCertificateOf(context, audit, command.der))
    return refuse('CERTIFICATE_WRONG');
  const leaf = context.record('certificate', {
    ...command,
    kind: undefined,
    measurement: audit.leaf,
    ...certificateFields(context, entry.device),
  });
  entry.device = withAuditedUnit(withCertificate(context, entry.device, audit), audit);
  const issued: Audit = {
    ...audit,
    stage: 'issued',
    outcome: { kind: 'certified', leaf },
    certificate: command.der,
  };
  finish(context.state, issued);
  context.events.push({ kind: 'issued', audit: issued, leaf });
  devicePassed(context, issued, leaf);
  return accept(leaf);
}

function isCertificateOf(context: ApplyContext, audit: Audit, der: Uint8Array): boolean {
  const { genesis, deps, state } = context;
  const member = memberOf(context);
  const content = contentToCertify(state, genesis, audit, deps.statements);
  if (member === undefined || content === null) return false;
  return deps.statements.check(der, content, member.issuingCertificate, deps.verifier);
}

/** The statement that the measuring node has to sign; null if none follows from the facts, or none that would verify. */
export function contentToCertify(
  state: State,
  { clusterId }: { readonly clusterId: string },
  audit: Audit,
  codec: StatementCodec,
): Uint8Array | null {
  const device = state.devices.get(audit.device)?.device;
  const member = memberInForce(state, audit.node);
  if (device === undefined || member === undefined) return null;
  if (isKeyRetired(state, member.issuingKey)) return null;
  const unitKey = audit.facts.tokenAudit?.unitKey;
  if (unitKey !== undefined && (!isUnitInForce(state, device, unitKey) || isContradicted(device, audit)))
    return null;
  if (!wasSignerValid(audit, codec.validity(member.issuingCertificate))) return null;
  return contentOf(audit, { clusterId, site: member.site, device }, codec);
}

// ---- voided --------------------------------------------------------------------------------------------------------

export function applyVoid(context: ApplyContext, command: Of<'void'>): CommandOutcome {
  const found = ownAudit(context, command);
  if (!found.ok) return found.refusal;
  const { audit } = found;
  if (audit.outcome?.kind === 'voided' && audit.outcome.reason === command.reason) {
    return accept(audit.outcome.leaf);
  }
  if (!isPending(audit)) return refuse('AUDIT_FINISHED');
  return accept(voidAudit(context, audit, command.reason));
}

/** Voids the audits whose deadline has passed. Runs before the entry's command, which is too late to save them. */
export function expireAudits(context: ApplyContext): void {
  const { state, time } = context;
  if (state.nextDeadline === null || time < state.nextDeadline) return;
  for (const audit of pendingOf(state, ({ deadline }) => deadline <= time)) {
    voidAudit(context, audit, audit.stage === 'measured' ? 'NOT_CONFIRMED' : 'NOT_ISSUED_IN_TIME');
  }
}

/** Voids a node's uncertified measurements when its clock can no longer be trusted. */
export function voidForClock(context: ApplyContext, to: ClockState): void {
  const reason = to === 'acquiring' ? null : clockReason(to);
  if (reason === null) return;
  const lost = ({ node, facts }: Audit): boolean => node === context.node && !isLater(context, facts);
  for (const audit of pendingOf(context.state, lost)) voidAudit(context, audit, reason);
}

/**
 * A delayed record of a clock's failure may come when the clock has long recovered. Measurements made since then stay
 * valid.
 */
function isLater({ happened }: ApplyContext, facts: MeasurementFacts): boolean {
  const best = bestSample(facts.samples);
  if (happened === undefined || best === null) return false;
  return measuredAt(facts, best).earliest > happened.latest;
}

/** A restarted process has another monotonic clock, so what the old one measured can no longer be confirmed. */
export function voidForRun(context: ApplyContext, run: Uint8Array): void {
  const lost = ({ node, stage, facts }: Audit): boolean =>
    node === context.node && stage === 'measured' && !equalBytes(facts.run, run);
  for (const audit of pendingOf(context.state, lost)) voidAudit(context, audit, 'NOT_CONFIRMED');
}

/** Devices that were stopped get no certificate for earlier measurements either. */
export function voidForStop(context: ApplyContext, devices: ReadonlySet<string>): void {
  for (const audit of pendingOf(context.state, ({ device }) => devices.has(device)))
    voidAudit(context, audit, 'CLIENT_STOPPED');
}

/** Voids the audits that were signed with a suspended key of the device, because somebody else may have that key. */
export function voidForKey(context: ApplyContext, device: Device): void {
  const keys = keysInUse(device);
  const isSafe = (audit: Audit): boolean => keys.length > 0 && isSigned(context, audit, keys);
  for (const audit of pendingOf(context.state, (pending) => pending.device === device.id && !isSafe(pending)))
    voidAudit(context, audit, 'CREDENTIAL_SUSPENDED');
}

/** A node that is no longer a member issues nothing more. */
export function voidForNode(context: ApplyContext, node: string): void {
  for (const audit of pendingOf(context.state, (pending) => pending.node === node)) {
    voidAudit(context, audit, 'NODE_REMOVED');
  }
}

function voidAudit(context: ApplyContext, audit: Audit, reason: string): number {
  const leaf = context.record('voided', {
    device: audit.device,
    sequence: audit.sequence,
    measurement: audit.leaf,
    measuredBy: audit.node,
    stage: audit.stage,
    reason,
  });
  const voided: Audit = { ...audit, outcome: { kind: 'voided', leaf, reason } };
  finish(context.state, voided);
  context.events.push({ kind: 'voided', audit: voided });
  return leaf;
}

// ---- shared --------------------------------------------------------------------------------------------------------

const memberOf = (context: ApplyContext): Member | undefined => memberInForce(context.state, context.node);

type OwnAudit =
  | { readonly ok: true; readonly audit: AuditSummary }
  | { readonly ok: false; readonly refusal: CommandOutcome };

function ownAudit(
  context: ApplyContext,
  name: { readonly device: string; readonly sequence: number },
): OwnAudit {
  const audit = findAudit(context.state, name.device, name.sequence);
  if (audit === undefined) return { ok: false, refusal: refuse('AUDIT_UNKNOWN') };
  if (audit.node !== context.node) return { ok: false, refusal: refuse('NOT_THE_MEASURING_NODE') };
  return { ok: true, audit };
}

function addPending(state: State, audit: Audit): void {
  state.pending.set(auditKey(audit.device, audit.sequence), audit);
  if (state.nextDeadline === null || audit.deadline < state.nextDeadline) state.nextDeadline = audit.deadline;
}

function finish(state: State, audit: Audit): void {
  state.pending.delete(auditKey(audit.device, audit.sequence));
  state.nextDeadline = earliestDeadline(state);
  const entry = state.devices.get(audit.device);
  if (entry !== undefined) rememberFinishedAudit(state, entry, audit);
}

export function earliestDeadline(state: State): State['nextDeadline'] {
  let earliest: State['nextDeadline'] = null;
  for (const { deadline } of state.pending.values()) {
    if (earliest === null || deadline < earliest) earliest = deadline;
  }
  return earliest;
}

/** Audits may finish out of order. The list stays sorted by sequence number, and the lowest are dropped. */
function rememberFinishedAudit(state: State, entry: DeviceState, audit: Audit): void {
  const { recent } = entry;
  const at = recent.findLastIndex(({ sequence }) => sequence < audit.sequence) + 1;
  const all = [...recent.slice(0, at), withoutEvidence(audit), ...recent.slice(at)];
  entry.recent = all.slice(-REMEMBERED_AUDITS);
  if (hasFeature(state.version, 'auditSummaries')) summariseAudits(entry);
}

export function summariseAudits(entry: DeviceState): void {
  entry.recent = summariesOf(entry.recent);
  // Every device may be audited between two snapshots. Encoding each one now spreads the work that would otherwise block the node.
  encodedDevice(entry);
}
