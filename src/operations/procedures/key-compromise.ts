/** Plans the report of a compromised key: finds the key's holder, the orders that end the key's use, and the evidence that is put in doubt. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { CertificatesInDoubt } from '../auditor/evidence/certificates-in-doubt.js';
import type { Order } from '#state-machine/orders/index.js';
import { equalBytes, hexOf } from '#base/bytes.js';
import type { CommittedOrder, Details } from '../operator/submit-order.js';
import { taiFromDate } from '#base/time/leap-table.js';
import type { TaiNs } from '#base/time/types.js';
import type { KeyUses } from '#evidence/doubts/causes.js';
import type { Doubt } from '#evidence/doubts/doubt.js';
import { hasFeature } from '#evidence/features.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { keepsReportedKey } from '#evidence/members/people.js';
import { outstandingSuspensionText } from '#platform/wire/reported-keys.js';
import type { Fields } from '../operator/orders/text.js';
import { fetchPeople } from '../operator/orders/approvers.js';
import { fetchClosing } from '../cluster-client/closing.js';
import type { ClusterAccess } from '../cluster-client/connection.js';
import { CliError, exitCodes, usageError } from '../cluster-client/errors.js';
import {
  fetchCurrentStatus,
  fingerprintOf,
  requireVersion,
  fetchClients,
  fetchGenesis,
} from '../cluster-client/answers.js';
import { nullIfRpcError } from '../cluster-client/refusals.js';
import { fetchUnits } from '../operator/units.js';
import { DOUBTS_NOT_KEPT, UNKNOWN_DOUBTS } from '../operator/orders/doubt-changes.js';
import { findTheftStart, type TheftStart } from './theft-start.js';

/** A public key, with its certificate if one was given. */
export interface GivenKey {
  readonly spki: Uint8Array;
  readonly certificate: Uint8Array | null;
}

/** Who uses the key, as the cluster knows it. */
interface KeyHolders {
  readonly devices: readonly string[];
  /** Devices with a time-stamping unit that has the key. */
  readonly units: readonly string[];
  /** People who sign with the key, and are not suspended. */
  readonly people: readonly string[];
  /** Whether any device, unit or person has the key. */
  readonly isRegistered: boolean;
}

interface Step {
  readonly order: Order;
  readonly details: Details | null;
  /** Whom the order restricts. */
  readonly whom: string;
  /** For the removal of a unit: the commands that do the same later. */
  readonly byHand?: readonly string[];
}

export interface ReportPlan {
  readonly key: GivenKey;
  readonly steps: readonly Step[];
  /** Devices whose unit had the key, and whose subscribers are not notified by a cluster before version 7. */
  readonly untold: readonly string[];
  /** False if the key may be that of a person who has a certificate, but was never registered. */
  readonly isRegistered: boolean;
}

/** The beginning of a new report, which covers every record that may have been made after the theft. @throws CliError, RpcError */
export async function prepareTheftStart(
  { connection }: ClusterAccess,
  given: TaiNs | null,
): Promise<TheftStart> {
  const { openLog } = await import('../cluster-client/log/open-log.js');
  const { clusterTimeTaiNs } = await fetchCurrentStatus(connection);
  // Cluster time stands still between two entries, and this computer's clock may be behind.
  if (given !== null && given > clusterTimeTaiNs && given > taiFromDate(Date.now()))
    throw usageError('--since is in the future');
  return findTheftStart(openLog(connection), given);
}

/**
 * Finds the key and its holders, and plans the orders that end its use. Nothing is signed yet.
 * @param given the key, a file, or the beginning of the key's SHA-256
 * @param since as the orders shall state it
 * @throws CliError, RpcError
 */
export async function planReport(
  connected: ClusterAccess,
  given: string | GivenKey,
  since: TaiNs | null,
  reason: string,
): Promise<ReportPlan> {
  const version = await requireSupportedVersion(connected);
  const key = typeof given === 'string' ? await resolveKey(connected, given) : given;
  // The large key of an ML-DSA unit needs a later version.
  await requireVersion(connected.connection, { command: 'compromiseKey', spki: key.spki, since, reason });
  const holders = await holdersOf(connected, key.spki);
  const keepsDoubts = hasFeature(version, 'doubts');
  const uses = keepsDoubts ? await usesOf(connected, key.spki, holders) : undefined;
  const steps = await planSteps(connected, holders, { spki: key.spki, since, uses, reason });
  const isRegistered = holders.isRegistered || typeof uses?.node === 'string';
  return { key, steps, untold: keepsDoubts ? [] : holders.units, isRegistered };
}

/**
 * Checks the version before any order is submitted, because an older cluster knows only some of the orders.
 * @returns the state machine version
 */
async function requireSupportedVersion({ connection }: ClusterAccess): Promise<number> {
  const { versionFor } = await import('#state-machine/orders/index.js');
  const order = { command: 'compromiseKey', spki: new Uint8Array(0), since: null, reason: '' } as const;
  const version = versionFor(order);
  const value = await fetchCurrentStatus(connection);
  if (value.stateMachineVersion >= version) return value.stateMachineVersion;
  throw new CliError(
    exitCodes.failed,
    'STATE_MACHINE_OLDER',
    `this needs version ${version} of the state machine, the cluster is at ${value.stateMachineVersion}; until then suspend each key by itself: taactl client suspend-key, taactl person suspend`,
  );
}

// ---- which key -----------------------------------------------------------------------------------------------------

async function resolveKey(connected: ClusterAccess, given: string): Promise<GivenKey> {
  if (existsSync(given)) return readKeyFromFile(given);
  const digits = given.toLowerCase();
  if (!/^[0-9a-f]{8,64}$/.test(digits))
    throw usageError(`${given} is neither a file nor the first 8 digits or more of a SHA-256`);
  const { connection } = connected;
  const clients = await fetchClients(connection);
  const people = (await connection.call('ListPeople', {})).value.people;
  const known = [
    ...clients.flatMap(({ keys }) => keys),
    ...people,
    ...people.flatMap(({ tlsKeys }) => tlsKeys),
  ].map(({ spki }) => spki);
  const isMeant = (bytes: Uint8Array): boolean => fingerprintOf(bytes).startsWith(digits);
  const keys = new Map(
    known.filter(isMeant).map((spki) => [fingerprintOf(spki), { spki, certificate: null }]),
  );
  const [match, another] = keys.size > 0 ? keys.values() : await findUnits(connected, isMeant);
  if (match === undefined || another !== undefined)
    throw usageError(
      `${match === undefined ? 'no key' : 'more than one key'} of a device, a unit or a person has a SHA-256 that begins with ${digits}; of others, name the file of the certificate`,
    );
  return match;
}

/** A unit is known by the hash of its certificate, also after its removal. */
async function findUnits(
  connected: ClusterAccess,
  isMeant: (der: Uint8Array) => boolean,
): Promise<readonly GivenKey[]> {
  const { unitsInCluster } = await import('../auditor/evidence/unit-directory.js');
  const { units } = await unitsInCluster(connected);
  return units.filter(({ der }) => isMeant(der)).map(({ spki, der }) => ({ spki, certificate: der }));
}

async function readKeyFromFile(file: string): Promise<GivenKey> {
  const { fileKinds, readNamedFile } = await import('#platform/files/named-file.js');
  const { certificatesOf } = await import('#platform/pki/foreign-files.js');
  const { readUnitCertificate } = await import('#evidence/time-stamp-token.js');
  const found = certificatesOf(readNamedFile(file, fileKinds.pem)).flatMap((der) => {
    const read = readUnitCertificate(der);
    return read === null ? [] : [read];
  });
  const { publicKeyIn } = await import('../operator/issuing.js');
  const [first] = found;
  if (first === undefined) return { spki: publicKeyIn(file), certificate: null };
  // In a chain, pick the leaf certificate: the one that issued none of the others.
  const holders = found.filter(({ subject }) => found.every((other) => !equalBytes(other.issuer, subject)));
  const [holder = first, another] = holders;
  if (another !== undefined && !equalBytes(another.spki, holder.spki))
    throw usageError(`${file} holds the certificates of several keys; leave the right one in it`);
  return { spki: holder.spki, certificate: holder.der };
}

async function holdersOf(connected: ClusterAccess, spki: Uint8Array): Promise<KeyHolders> {
  const { connection } = connected;
  const clients = await fetchClients(connection);
  const { people } = (await connection.call('ListPeople', {})).value;
  const isIt = (key: { readonly spki: Uint8Array }): boolean => equalBytes(key.spki, spki);
  const { readUnitCertificate } = await import('#evidence/time-stamp-token.js');
  const units: string[] = [];
  for (const client of clients) {
    const certificates = await fetchUnits(connected, client.units);
    if (certificates.some((der) => equalBytes(readUnitCertificate(der)?.spki ?? new Uint8Array(0), spki)))
      units.push(client.device);
  }
  const devices = clients.filter(({ keys }) => keys.some(isIt)).map(({ device }) => device);
  return {
    devices,
    units,
    isRegistered:
      devices.length + units.length > 0 || people.some((one) => isIt(one) || one.tlsKeys.some(isIt)),
    people: people.filter((person) => isIt(person) && !person.suspended).map(({ name }) => name),
  };
}

/**
 * Finds the units and former issuing keys that had the key, which the cluster cannot tell by itself. It uses only the index, so that the
 * report never waits for a scan of the whole log.
 */
async function usesOf(
  { connection }: ClusterAccess,
  spki: Uint8Array,
  holders: KeyHolders,
): Promise<KeyUses> {
  const { keyUsesFromLog } = await import('../auditor/evidence/doubts-from-log.js');
  const { MAX_UNIT_DEVICES } = await import('#state-machine/orders/compromise-key.js');
  const { openLog } = await import('../cluster-client/log/open-log.js');
  const log = openLog(connection);
  const found = await keyUsesFromLog(
    log,
    await log.size(),
    (await fetchGenesis(connection)).members,
    spki,
  ).catch(nullIfRpcError);
  const { units, node, retired } = found ?? { units: holders.units, node: null, retired: null };
  const partial = found === null || units.length > MAX_UNIT_DEVICES ? true : undefined;
  return { units: units.slice(0, MAX_UNIT_DEVICES), node, retired, partial };
}

// ---- orders --------------------------------------------------------------------------------------------------------

export interface StepResult {
  readonly command: string;
  readonly whom: string;
  /** Null if the key had been reported before. */
  readonly committed: CommittedOrder | null;
}

/**
 * Plans separate orders, each of which can be repeated if this command is interrupted. A person who reports their own key is suspended
 * last.
 */
async function planSteps(
  connected: ClusterAccess,
  { devices, units, people }: KeyHolders,
  report: Omit<Order<'compromiseKey'>, 'command'>,
): Promise<readonly Step[]> {
  const { spki, reason: why } = report;
  // Like `uses`, the `since` of a device's key needs version 7.
  const since = report.uses === undefined ? undefined : (report.since ?? undefined);
  const [device] = devices;
  const self = connected.credentials.person.name;
  const steps: Step[] = [
    ...(device === undefined
      ? []
      : [step({ command: 'revokeCredential', device, spki, since, reason: why }, devices.join(', '))]),
    step({ command: 'compromiseKey', ...report }, 'every role'),
  ];
  // In a closed cluster, no unit signs any more.
  const isOpen = units.length > 0 && (await fetchClosing(connected.connection)) === null;
  for (const each of isOpen ? units : []) steps.push(await removeUnitStep(connected, each, spki));
  for (const name of [...people].sort((a, b) => Number(a === self) - Number(b === self)))
    steps.push(step({ command: 'suspendPerson', name, reason: why }, name));
  return steps;
}

export interface SubmittedSteps {
  readonly done: readonly StepResult[];
  /** The commands that remove the units whose removal was refused because cluster time stands still. The report itself is in force. */
  readonly unitsToRemove: readonly string[];
}

export const removalFields = (unitsToRemove: readonly string[]): Fields =>
  unitsToRemove.map((command) => [
    'LEFT TO DO',
    `The stolen key is refused, but its unit cannot be removed while cluster time stands still. Once the clocks are synchronised, run ${command}`,
  ]);

export async function submitSteps(
  { connection, credentials }: ClusterAccess,
  steps: readonly Step[],
): Promise<SubmittedSteps> {
  const { signAndSubmit } = await import('../operator/submit-order.js');
  const done: StepResult[] = [];
  const unitsToRemove: string[] = [];
  for (const { order, details, whom, byHand } of steps) {
    try {
      const committed = await signAndSubmit(connection, credentials.person, order, details).catch(
        order.command === 'suspendPerson' ? failSuspension : nullIfAlreadyReported,
      );
      done.push({ command: order.command, whom, committed });
    } catch (error) {
      const lacksTime = error instanceof RpcError && error.reason === 'NO_CLUSTER_TIME';
      if (byHand === undefined || !lacksTime) throw error;
      unitsToRemove.push(...byHand);
    }
  }
  return { done, unitsToRemove };
}

const step = (order: Order, whom: string, details: Details | null = null): Step => ({ order, whom, details });

function nullIfAlreadyReported(error: unknown): null {
  if (error instanceof RpcError && error.refusal === 'KEY_COMPROMISED') return null;
  throw error;
}

/** The report is on record by now, so the bare error would hide that the key is left half refused. */
function failSuspension(error: unknown): never {
  if (!(error instanceof RpcError)) throw error;
  const remedy =
    error.reason === 'COMMAND_REFUSED'
      ? 'Replace the key now: taactl person rotate'
      : 'Run this command again';
  const detail = `${error.detail.replace(/\.$/, '')}. The key is reported, but STILL WORKS while its holder's suspension is outstanding. ${remedy}`;
  throw error.withDetail(detail);
}

/** Removes the time-stamping units that have this key from the device, with the CAs that no other unit needs. */
async function removeUnitStep(connected: ClusterAccess, device: string, spki: Uint8Array): Promise<Step> {
  const { detailsOf } = await import('../operator/submit-order.js');
  const { encodeUnits } = await import('#evidence/moment/units.js');
  const { readUnitCertificate } = await import('#evidence/time-stamp-token.js');
  const { withoutUnits } = await import('../operator/unit-issuers.js');
  const { value } = await connected.connection.call('ListClients', { device });
  const hash = new Uint8Array(value.clients[0]?.units ?? []);
  const units = await fetchUnits(connected, hash);
  const stolen = units.filter((der) => equalBytes(readUnitCertificate(der)?.spki ?? new Uint8Array(0), spki));
  const rest = withoutUnits(units, stolen);
  const details = rest.length === 0 ? null : detailsOf(encodeUnits(rest));
  const order: Order = { command: 'registerUnits', device, replaces: hash, details: details?.hash ?? null };
  const byHand = stolen.map(
    (der) => `taactl client remove-unit ${device} ${fingerprintOf(der).slice(0, 16)}`,
  );
  return { ...step(order, `time-stamping unit of ${device}`, details), byHand };
}

// ---- the request to revoke it --------------------------------------------------------------------------------------

interface RequestFlags {
  readonly out: string;
  readonly reason: string;
  readonly privateKey?: string | undefined;
  readonly privateKeyPassphraseFile?: string | undefined;
}

/**
 * Prepares the revocation request before any order is submitted. Null for a certificate of the cluster's own CA, which the cluster refuses
 * by itself.
 */
export async function prepareRevocationRequest(
  { connection, credentials }: ClusterAccess,
  { certificate, spki }: GivenKey,
  { out, reason: why, privateKey, privateKeyPassphraseFile }: RequestFlags,
  since: string | null,
): Promise<{ readonly files: readonly string[]; readonly write: () => void } | null> {
  if (certificate === null) return null;
  const { readUnitCertificate } = await import('#evidence/time-stamp-token.js');
  const issuer = readUnitCertificate(certificate)?.issuer ?? new Uint8Array(0);
  const roots = credentials.tls.trustAnchors.map((der) => readUnitCertificate(der)?.subject);
  if (roots.some((subject) => subject !== undefined && equalBytes(subject, issuer))) return null;
  const { proofOfKey, revocationText } = await import('../operator/revocation.js');
  const { refuseExisting, writeTogether } = await import('../operator/new-files.js');
  const name = join(out, `revoke-${fingerprintOf(certificate).slice(0, 16)}`);
  const by = `${credentials.person.name}, ${connection.cluster}`;
  const text = revocationText({ certificate, since, reason: why, by });
  const made = [{ file: `${name}.txt`, contents: text }];
  if (privateKey !== undefined) {
    const { readKeyFile, readPassphrase } = await import('#platform/pki/key-store.js');
    const { spkiOf } = await import('#platform/pki/signer.js');
    const passphrase =
      privateKeyPassphraseFile === undefined ? null : readPassphrase(privateKeyPassphraseFile);
    const key = readKeyFile(privateKey, passphrase);
    if (!equalBytes(spkiOf(key), spki)) throw usageError(`${privateKey} is not the key of that certificate`);
    made.push({ file: `${name}.csr`, contents: proofOfKey(key, certificate) });
  }
  const files = made.map(({ file }) => file);
  refuseExisting(files);
  return { files, write: () => writeTogether(made, out) };
}

// ---- output --------------------------------------------------------------------------------------------------------

/**
 * Why nodes that have applied the report still accept the key, with the remedy; empty if they refuse it.
 * @returns null if the caller has reported their own key, and is now refused
 */
export async function remainingAccess(
  { connection }: ClusterAccess,
  { key, isRegistered }: ReportPlan,
): Promise<readonly string[] | null> {
  if (!isRegistered) return [];
  try {
    return (await fetchPeople(connection))
      .filter((person) => equalBytes(person.spki, key.spki) && keepsReportedKey(person))
      .map(outstandingSuspensionText);
  } catch (error) {
    if (RpcError.from(error).reason === 'CREDENTIAL_SUSPENDED') return null;
    throw error;
  }
}

export interface KeyFindings {
  readonly doubts: readonly Doubt[];
  readonly certificates: CertificatesInDoubt | null;
  /** What keeps verifiers from learning of these doubts, with the remedy; null if nothing does. */
  readonly unpublished: string | null;
}

/** The present doubts about the key, even if it had been reported before. Null if the log cannot be searched. */
export async function findingsOf(
  { connection }: ClusterAccess,
  spki: Uint8Array,
): Promise<KeyFindings | null> {
  const { certificatesInDoubt } = await import('../auditor/evidence/certificates-in-doubt.js');
  const { doubtsFromLog } = await import('../auditor/evidence/doubts-from-log.js');
  const { openLog } = await import('../cluster-client/log/open-log.js');
  const log = openLog(connection);
  const found = await (async () =>
    doubtsFromLog(log, await log.size(), (await fetchGenesis(connection)).members))().catch(nullIfRpcError);
  if (found === null) return null;
  const doubts = found.doubts().filter(({ key }) => key !== null && hexOf(key) === fingerprintOf(spki));
  const unpublished =
    found.recorded === null
      ? DOUBTS_NOT_KEPT
      : found.recorded.unknownUntil !== null || found.missing().length > 0
        ? UNKNOWN_DOUBTS
        : null;
  return { doubts, certificates: await certificatesInDoubt(connection, doubts), unpublished };
}
