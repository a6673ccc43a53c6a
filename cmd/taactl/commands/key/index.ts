/**
 * `taactl key compromise`: somebody else may have a private key. One command refuses it wherever the cluster knows it, for ever, says which
 * certificates are in doubt, and writes the request to revoke a certificate of another authority.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { CertificatesOfDevice } from '../../../../src/auditor/evidence/certificates-in-doubt.js';
import type { Order } from '../../../../src/authority/orders/index.js';
import { equalBytes, hexOf } from '../../../../src/base/bytes.js';
import { approvedLeapTable } from '../../../../src/operator/approved-leap-table.js';
import type { Committed, Details } from '../../../../src/operator/ordering.js';
import { taiFromDate, type LeapTable } from '../../../../src/time/leap-table.js';
import type { TaiNs } from '../../../../src/time/types.js';
import { formatUtc } from '../../../../src/time/utc-label.js';
import { DOUBTS_VERSION, type KeyUses } from '../../../../src/verify/doubts/causes.js';
import type { Doubt } from '../../../../src/verify/doubts/doubt.js';
import { RpcError } from '../../../../src/wire/rpc-error.js';
import { fingerprintOf } from '../../cli/answers.js';
import { unitsOf } from '../client/units.js';
import {
  certificatesTable,
  doubtJson,
  doubtSentence,
  DOUBTS_NOT_KEPT,
  firstMembers,
  parseEnd,
  UNKNOWN_DOUBTS,
} from '../doubt/text.js';
import { lateNodes } from '../../order/late-nodes.js';
import { command, group, needed, optional, reason, withDryRun } from '../../cli/options.js';
import { rehearse } from '../../order/submit.js';
import { CliError, exitCodes, usageError } from '../../cli/outcome.js';
import { print, withConnection, type Connected, type GlobalFlags, type Session } from '../../cli/settings.js';
import { renderFields } from '../../cli/output/table.js';

/** A key, and the certificate with which it was given, if it was. */
interface GivenKey {
  readonly spki: Uint8Array;
  readonly certificate: Uint8Array | null;
}

/** Who uses the key, as the cluster knows it. */
interface Holders {
  readonly devices: readonly string[];
  /** Devices with a time-stamping unit that has the key. */
  readonly units: readonly string[];
  readonly people: readonly string[];
}

interface Step {
  readonly order: Order;
  readonly details: Details | null;
  /** Whom it restricts. */
  readonly whom: string;
}

const compromise = command(
  'compromise <lost-key>',
  'refuse a key that somebody else may have, wherever it is used, at once and for ever',
  (sub) =>
    withDryRun(sub)
      .positional(
        'lost-key',
        needed(
          'file with its certificate or public key; or the first 8 digits or more of its SHA-256, as client show and person list tell it',
        ),
      )
      .option('since', optional('since when somebody else may have had it; absent: nobody knows'))
      .option('reason', reason)
      .option(
        'private-key',
        optional('the private key, for a proof to the authority that issued the certificate'),
      )
      .option('private-key-passphrase-file', optional('passphrase of that key'))
      .option('out', { type: 'string', default: '.', describe: 'directory for the request to revoke it' }),
  (flags, session) =>
    withConnection(flags, session, async (connected) => {
      await connected.connection.askNewest();
      const { version, now } = await requireKnown(connected);
      const leap = await approvedLeapTable(connected.connection);
      const since = flags.since === undefined ? null : parseEnd('--since', flags.since, leap);
      // Cluster time stands still between two entries, and this computer's clock may be behind.
      if (since !== null && since > now && since > taiFromDate(Date.now()))
        throw usageError('--since is in the future');
      const sinceText = since === null ? null : formatUtc(since, leap);
      const key = await keyGiven(connected, flags.lostKey);
      const holders = await holdersOf(connected, key.spki);
      const uses = version < DOUBTS_VERSION ? undefined : await usesOf(connected, key.spki, holders);
      const steps = await stepsAgainst(connected, holders, {
        spki: key.spki,
        since,
        uses,
        reason: flags.reason,
      });
      if (flags.dryRun === true)
        return rehearse(
          flags,
          session,
          connected,
          steps.map((each) => ({ ...each, isRepeatable: true })),
        );
      const request = await requestFor(connected, key, flags, sinceText);
      const done = await carryOut(connected, steps);
      request?.write();
      const last = Math.max(...done.map(({ committed }) => committed?.raftIndex ?? 0));
      const late = await lateNodes(connected.connection, last);
      const found = await findingsOf(connected, key.spki);
      const untold = version < DOUBTS_VERSION ? holders.units : [];
      tell(session, flags, { key, since, leap, done, late, found, untold, files: request?.files ?? [] });
    }),
);

export const keyCommands = group('key', 'keys that must not be used any more', 'compromise', [compromise]);

/** Before any order is given: an older cluster knows only some of them. @returns the state machine version and the cluster time */
async function requireKnown({
  connection,
}: Connected): Promise<{ readonly version: number; readonly now: bigint }> {
  const { versionFor } = await import('../../../../src/authority/orders/index.js');
  const order = { command: 'compromiseKey', spki: new Uint8Array(0), since: null, reason: '' } as const;
  const version = versionFor(order);
  const { value } = await connection.call('GetStatus', {});
  if (value.stateMachineVersion >= version)
    return { version: value.stateMachineVersion, now: BigInt(value.clusterTimeTaiNs) };
  throw new CliError(
    exitCodes.failed,
    'STATE_MACHINE_OLDER',
    `this needs version ${version} of the state machine, the cluster is at ${value.stateMachineVersion}; until then suspend each key by itself: taactl client suspend-key, taactl person suspend`,
  );
}

// ---- which key -----------------------------------------------------------------------------------------------------

async function keyGiven(connected: Connected, given: string): Promise<GivenKey> {
  if (existsSync(given)) return keyInFile(given);
  const digits = given.toLowerCase();
  if (!/^[0-9a-f]{8,64}$/.test(digits))
    throw usageError(`${given} is neither a file nor the first 8 digits or more of a SHA-256`);
  const { connection } = connected;
  const clients = (await connection.call('ListClients', { device: '' })).value.clients;
  const people = (await connection.call('ListPeople', {})).value.people;
  const known = [...clients.flatMap(({ keys }) => keys), ...people].map(({ spki }) => new Uint8Array(spki));
  const found = new Map(known.map((spki) => [fingerprintOf(spki), spki]));
  const [match, another] = [...found].filter(([digest]) => digest.startsWith(digits));
  if (match === undefined || another !== undefined)
    throw usageError(
      `${match === undefined ? 'no key' : 'more than one key'} of a device or a person has a SHA-256 that begins with ${digits}; of others, name the file of the certificate`,
    );
  return { spki: match[1], certificate: null };
}

async function keyInFile(file: string): Promise<GivenKey> {
  const { fileKinds, readNamedFile } = await import('../../../../src/files/named-file.js');
  const { certificatesOf } = await import('../../../../src/pki/foreign-files.js');
  const { readUnitCertificate } = await import('../../../../src/verify/time-stamp-token.js');
  const found = certificatesOf(readNamedFile(file, fileKinds.pem)).flatMap((der) => {
    const read = readUnitCertificate(der);
    return read === null ? [] : [read];
  });
  const { publicKeyIn } = await import('../../../../src/operator/issuing.js');
  const [first] = found;
  if (first === undefined) return { spki: publicKeyIn(file), certificate: null };
  // In a chain, the others issued it.
  const holders = found.filter(({ subject }) => found.every((other) => !equalBytes(other.issuer, subject)));
  const [holder = first, another] = holders;
  if (another !== undefined && !equalBytes(another.spki, holder.spki))
    throw usageError(`${file} holds the certificates of several keys; leave the right one in it`);
  return { spki: holder.spki, certificate: holder.der };
}

async function holdersOf(connected: Connected, spki: Uint8Array): Promise<Holders> {
  const { connection } = connected;
  const { clients } = (await connection.call('ListClients', { device: '' })).value;
  const { people } = (await connection.call('ListPeople', {})).value;
  const isIt = (key: { readonly spki: Uint8Array }): boolean => equalBytes(new Uint8Array(key.spki), spki);
  const { readUnitCertificate } = await import('../../../../src/verify/time-stamp-token.js');
  const units: string[] = [];
  for (const client of clients) {
    const certificates = await unitsOf(connected, new Uint8Array(client.units));
    if (certificates.some((der) => equalBytes(readUnitCertificate(der)?.spki ?? new Uint8Array(0), spki)))
      units.push(client.device);
  }
  return {
    devices: clients.filter(({ keys }) => keys.some(isIt)).map(({ device }) => device),
    units,
    people: people.filter((person) => isIt(person) && !person.suspended).map(({ name }) => name),
  };
}

/** The cluster cannot tell by itself which units or former issuing keys had the key. The report never waits for the whole log to be read. */
async function usesOf({ connection }: Connected, spki: Uint8Array, holders: Holders): Promise<KeyUses> {
  const { keyUsesFromIndex } = await import('../../../../src/auditor/evidence/doubts-from-log.js');
  const { MAX_UNIT_DEVICES } = await import('../../../../src/authority/orders/compromise-key.js');
  const { LogReader } = await import('../../../../src/operator/log-reader.js');
  const log = new LogReader(connection);
  const found = await keyUsesFromIndex(log, await log.size(), await firstMembers(connection), spki).catch(
    unreadable,
  );
  const { units, node, retired } = found ?? { units: holders.units, node: null, retired: null };
  const partial = found === null || units.length > MAX_UNIT_DEVICES ? true : undefined;
  return { units: units.slice(0, MAX_UNIT_DEVICES), node, retired, partial };
}

function unreadable(error: unknown): null {
  if (error instanceof RpcError) return null;
  throw error;
}

// ---- orders --------------------------------------------------------------------------------------------------------

interface Done {
  readonly command: string;
  readonly whom: string;
  /** Null: it had been reported before. */
  readonly committed: Committed | null;
}

/** Each order is told apart on record, and can be given again if this command is interrupted. Whoever reports their own key is the last. */
async function stepsAgainst(
  connected: Connected,
  { devices, units, people }: Holders,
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
  for (const each of units) steps.push(await withoutUnit(connected, each, spki));
  for (const name of [...people].sort((a, b) => Number(a === self) - Number(b === self)))
    steps.push(step({ command: 'suspendPerson', name, reason: why }, name));
  return steps;
}

async function carryOut(
  { connection, credentials }: Connected,
  steps: readonly Step[],
): Promise<readonly Done[]> {
  const { signAndSubmit } = await import('../../../../src/operator/ordering.js');
  const done: Done[] = [];
  for (const { order, details, whom } of steps) {
    const committed = await signAndSubmit(connection, credentials.person, order, details).catch(
      reportedBefore,
    );
    done.push({ command: order.command, whom, committed });
  }
  return done;
}

const step = (order: Order, whom: string, details: Details | null = null): Step => ({ order, whom, details });

function reportedBefore(error: unknown): null {
  if (error instanceof RpcError && error.detail.startsWith('KEY_COMPROMISED')) return null;
  throw error;
}

/** The device keeps its other time-stamping units. */
async function withoutUnit(connected: Connected, device: string, spki: Uint8Array): Promise<Step> {
  const { detailsOf } = await import('../../../../src/operator/ordering.js');
  const { encodeUnits } = await import('../../../../src/verify/moment/units.js');
  const { readUnitCertificate } = await import('../../../../src/verify/time-stamp-token.js');
  const { value } = await connected.connection.call('ListClients', { device });
  const hash = new Uint8Array(value.clients[0]?.units ?? []);
  const rest = (await unitsOf(connected, hash)).filter(
    (der) => !equalBytes(readUnitCertificate(der)?.spki ?? new Uint8Array(0), spki),
  );
  const details = rest.length === 0 ? null : detailsOf(encodeUnits(rest));
  const order: Order = { command: 'registerUnits', device, replaces: hash, details: details?.hash ?? null };
  return step(order, `time-stamping unit of ${device}`, details);
}

// ---- the request to revoke it --------------------------------------------------------------------------------------

interface RequestFlags {
  readonly out: string;
  readonly reason: string;
  readonly privateKey?: string | undefined;
  readonly privateKeyPassphraseFile?: string | undefined;
}

/** Null for a certificate of the cluster's own authority, which the cluster refuses by itself. Made before anything is ordered. */
async function requestFor(
  { connection, credentials }: Connected,
  { certificate, spki }: GivenKey,
  { out, reason: why, privateKey, privateKeyPassphraseFile }: RequestFlags,
  since: string | null,
): Promise<{ readonly files: readonly string[]; readonly write: () => void } | null> {
  if (certificate === null) return null;
  const { readUnitCertificate } = await import('../../../../src/verify/time-stamp-token.js');
  const issuer = readUnitCertificate(certificate)?.issuer ?? new Uint8Array(0);
  const roots = credentials.tls.trustAnchors.map((der) => readUnitCertificate(der)?.subject);
  if (roots.some((subject) => subject !== undefined && equalBytes(subject, issuer))) return null;
  const { proofOfKey, revocationText } = await import('../../../../src/operator/revocation.js');
  const { refuseExisting, writeTogether } = await import('../../../../src/operator/new-files.js');
  const name = join(out, `revoke-${fingerprintOf(certificate).slice(0, 16)}`);
  const by = `${credentials.person.name}, ${connection.cluster}`;
  const text = revocationText({ certificate, since, reason: why, by });
  const made = [{ file: `${name}.txt`, contents: text }];
  if (privateKey !== undefined) {
    const { readKeyFile, readPassphrase } = await import('../../../../src/pki/key-store.js');
    const { spkiOf } = await import('../../../../src/pki/signer.js');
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

// ---- what is told --------------------------------------------------------------------------------------------------

interface Findings {
  readonly doubts: readonly Doubt[];
  readonly certificates: readonly CertificatesOfDevice[] | null;
  /** What keeps verifiers from learning of these doubts, with the remedy; null if nothing does. */
  readonly unpublished: string | null;
}

/** The doubts about the key as they now stand, also if it had been reported before. Null if the log cannot be searched. */
async function findingsOf({ connection }: Connected, spki: Uint8Array): Promise<Findings | null> {
  const { certificatesInDoubt } = await import('../../../../src/auditor/evidence/certificates-in-doubt.js');
  const { doubtsFromIndex } = await import('../../../../src/auditor/evidence/doubts-from-log.js');
  const { LogReader } = await import('../../../../src/operator/log-reader.js');
  await connection.askNewest();
  const log = new LogReader(connection);
  const found = await (async () =>
    doubtsFromIndex(log, await log.size(), await firstMembers(connection)))().catch(unreadable);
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

interface Told {
  readonly key: GivenKey;
  readonly since: TaiNs | null;
  readonly leap: LeapTable;
  readonly done: readonly Done[];
  readonly late: readonly string[];
  readonly found: Findings | null;
  /** Devices whose unit had the key, and whose subscribers a cluster before version 7 does not tell. */
  readonly untold: readonly string[];
  readonly files: readonly string[];
}

function tell(
  session: Session,
  flags: GlobalFlags,
  { key, since, leap, done, late, found, untold, files }: Told,
): void {
  const doubtful = found?.certificates ?? null;
  // One signature does not change the period of a doubt that exists already.
  const other = found?.doubts.find(
    (doubt) => doubt.since !== since && done.some(({ committed }) => committed === null),
  );
  const document = {
    keySha256: fingerprintOf(key.spki),
    since: since === null ? null : formatUtc(since, leap),
    orders: done.map(({ command: name, whom, committed }) => ({
      command: name,
      whom,
      leaf: committed === null ? null : String(committed.leaf),
      waits: committed !== null && committed.waiting !== null,
    })),
    notAppliedYet: late,
    certificatesInDoubt: doubtful === null ? null : doubtful.map((each) => ({ ...each })),
    doubts: found?.doubts.map((doubt) => doubtJson(doubt, leap)) ?? null,
    subscribersNotToldOf: untold,
    revocationRequest: files,
  };
  const stateOf = ({ committed }: Done): string =>
    committed === null
      ? 'reported before'
      : committed.waiting === null
        ? `in force, leaf ${committed.leaf}`
        : `WAITS for more signatures: taactl approval show ${committed.waiting.leafIndex}`;
  print(session, flags, document, () =>
    [
      renderFields([
        ['key', document.keySha256],
        ...done.map((each) => [each.command, `${each.whom}: ${stateOf(each)}`] as const),
        ['not applied yet', late.length === 0 ? 'none: every node refuses it' : late.join(', ')],
        ...files.map((file) => ['for the authority', file] as const),
        ['next', 'give whoever used it another key: taactl client add-key, person rotate, ca renew-issuing'],
        ...(found?.doubts ?? []).map((doubt) => [`doubt ${doubt.id}`, doubtSentence(doubt, leap)] as const),
        ...(other === undefined
          ? []
          : [
              [
                'period',
                `The earlier report stands. To change its period, run taactl doubt correct ${other.id}.`,
              ] as const,
            ]),
        ...untold.map(
          (device) =>
            [
              'NOT TOLD',
              `Below state machine version 7, the subscriber of ${device} gets no notice of this. Tell it with taactl notice send.`,
            ] as const,
        ),
        ...(found?.unpublished == null ? [] : [['verifiers', found.unpublished] as const]),
        [
          'in doubt',
          doubtful === null
            ? 'not known, because no node has indexed its log yet; run taactl doubt list later'
            : doubtful.length === 0
              ? 'no certificate'
              : 'the certificates below',
        ],
      ]),
      ...(doubtful === null || doubtful.length === 0 ? [] : [certificatesTable(doubtful)]),
    ].join('\n'),
  );
}
