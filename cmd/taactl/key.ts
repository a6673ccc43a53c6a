/**
 * `taactl key compromise`: somebody else may have a private key. One command refuses it wherever the cluster knows it, for ever, says which
 * certificates are in doubt, and writes the request to revoke a certificate of another authority.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Order } from '../../src/authority/orders/index.js';
import { equalBytes } from '../../src/base/bytes.js';
import type { Committed, Details } from '../../src/operator/ordering.js';
import { taiFromDate } from '../../src/time/leap-table.js';
import type { TaiNs } from '../../src/time/types.js';
import { RpcError } from '../../src/wire/rpc-error.js';
import { fingerprintOf } from './answers.js';
import { unitsOf } from './client-units.js';
import { doubtfulCertificates, doubtfulTable, doubtOfKey, type Doubtful } from './doubtful-certificates.js';
import { parseInstant, utc } from './durations.js';
import { lateNodes } from './late-nodes.js';
import { command, group, needed, optional, reason, withDryRun } from './options.js';
import { rehearse } from './orders.js';
import { CliError, exitCodes, usageError } from './outcome.js';
import { print, withConnection, type Connected, type GlobalFlags, type Session } from './settings.js';
import { renderFields } from './table.js';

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
      const since = flags.since === undefined ? null : parseInstant('--since', flags.since);
      if (since !== null && since > taiFromDate(Date.now())) throw usageError('--since is in the future');
      await connected.connection.askNewest();
      await requireKnown(connected);
      const key = await keyGiven(connected, flags.lostKey);
      const holders = await holdersOf(connected, key.spki);
      const steps = await stepsAgainst(connected, key.spki, holders, since, flags.reason);
      if (flags.dryRun === true) return rehearse(flags, session, connected, steps);
      const request = await requestFor(connected, key, flags, since);
      const done = await carryOut(connected, steps);
      request?.write();
      const last = Math.max(...done.map(({ committed }) => committed?.raftIndex ?? 0));
      const late = await lateNodes(connected.connection, last);
      const refusal = done.find((each) => each.command === 'compromiseKey')?.committed?.leaf ?? null;
      const devices = holders.devices.concat(holders.units);
      const doubt = await doubtOfKey(connected.connection, devices, refusal, { since, until: null });
      const doubtful = await doubtfulCertificates(connected.connection, doubt);
      tell(session, flags, { key, since, done, late, doubtful, files: request?.files ?? [] });
    }),
);

export const keyCommands = group('key', 'keys that must not be used any more', 'compromise', [compromise]);

/** Before any order is given: an older cluster knows only some of them. */
async function requireKnown({ connection }: Connected): Promise<void> {
  const { versionFor } = await import('../../src/authority/orders/index.js');
  const order = { command: 'compromiseKey', spki: new Uint8Array(0), since: null, reason: '' } as const;
  const version = versionFor(order);
  const { value } = await connection.call('GetStatus', {});
  if (value.stateMachineVersion >= version) return;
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
  const { fileKinds, readNamedFile } = await import('../../src/files/named-file.js');
  const { certificatesOf } = await import('../../src/pki/foreign-files.js');
  const { readUnitCertificate } = await import('../../src/verify/time-stamp-token.js');
  const found = certificatesOf(readNamedFile(file, fileKinds.pem)).flatMap((der) => {
    const read = readUnitCertificate(der);
    return read === null ? [] : [read];
  });
  const { publicKeyIn } = await import('../../src/operator/issuing.js');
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
  const { readUnitCertificate } = await import('../../src/verify/time-stamp-token.js');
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
  spki: Uint8Array,
  { devices, units, people }: Holders,
  since: TaiNs | null,
  why: string,
): Promise<readonly Step[]> {
  const [device] = devices;
  const self = connected.credentials.person.name;
  const steps: Step[] = [
    ...(device === undefined
      ? []
      : [step({ command: 'revokeCredential', device, spki, reason: why }, devices.join(', '))]),
    step({ command: 'compromiseKey', spki, since, reason: why }, 'every role'),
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
  const { signAndSubmit } = await import('../../src/operator/ordering.js');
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
  const { detailsOf } = await import('../../src/operator/ordering.js');
  const { encodeUnits } = await import('../../src/verify/units.js');
  const { readUnitCertificate } = await import('../../src/verify/time-stamp-token.js');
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
  since: TaiNs | null,
): Promise<{ readonly files: readonly string[]; readonly write: () => void } | null> {
  if (certificate === null) return null;
  const { readUnitCertificate } = await import('../../src/verify/time-stamp-token.js');
  const issuer = readUnitCertificate(certificate)?.issuer ?? new Uint8Array(0);
  const roots = credentials.tls.trustAnchors.map((der) => readUnitCertificate(der)?.subject);
  if (roots.some((subject) => subject !== undefined && equalBytes(subject, issuer))) return null;
  const { proofOfKey, revocationText } = await import('../../src/operator/revocation.js');
  const { refuseExisting, writeTogether } = await import('../../src/operator/new-files.js');
  const name = join(out, `revoke-${fingerprintOf(certificate).slice(0, 16)}`);
  const by = `${credentials.person.name}, ${connection.cluster}`;
  const text = revocationText({ certificate, since: since === null ? null : utc(since), reason: why, by });
  const made = [{ file: `${name}.txt`, contents: text }];
  if (privateKey !== undefined) {
    const { readKeyFile, readPassphrase } = await import('../../src/pki/key-store.js');
    const { spkiOf } = await import('../../src/pki/signer.js');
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

interface Told {
  readonly key: GivenKey;
  readonly since: TaiNs | null;
  readonly done: readonly Done[];
  readonly late: readonly string[];
  readonly doubtful: readonly Doubtful[] | null;
  readonly files: readonly string[];
}

function tell(session: Session, flags: GlobalFlags, { key, since, done, late, doubtful, files }: Told): void {
  const document = {
    keySha256: fingerprintOf(key.spki),
    since: since === null ? null : utc(since),
    orders: done.map(({ command: name, whom, committed }) => ({
      command: name,
      whom,
      leaf: committed === null ? null : String(committed.leaf),
      waits: committed !== null && committed.waiting !== null,
    })),
    notAppliedYet: late,
    certificatesInDoubt: doubtful === null ? null : doubtful.map((each) => ({ ...each })),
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
        [
          'in doubt',
          doubtful === null
            ? 'this cluster cannot list past audits yet'
            : doubtful.length === 0
              ? 'no certificate'
              : `the certificates below, measured ${since === null ? 'at any time' : `since ${utc(since)}`}`,
        ],
      ]),
      ...(doubtful === null || doubtful.length === 0 ? [] : [doubtfulTable(doubtful)]),
    ].join('\n'),
  );
}
