/** `taactl client enrol`: certifies and registers a TSA from its request, and writes the one file with which it joins. */

import type { Order } from '../../../../src/state-machine/orders/index.js';
import { hexOf } from '../../../../src/base/bytes.js';
import { formatEnrolment, type EnrolmentFile } from '../../../../src/files/enrolment-file.js';
import { fetchClients, fingerprintOf, requireVersion } from '../../../../src/client/answers.js';
import type { ClusterAccess } from '../../../../src/client/connection.js';
import type { Applicant } from '../../../../src/operator/enrolment/enrol.js';
import { usageError, wholeNumber } from '../../../../src/client/errors.js';
import type { Details } from '../../../../src/operator/submit-order.js';
import { readGenesisFile } from '../../../../src/operator/trust.js';
import { describeUnit } from '../../../../src/operator/units.js';
import { formatIdentity } from '../../../../src/verify/identity.js';
import { flag, optionalString, requiredString } from '../../../shared/options.js';
import { renderFields } from '../../../shared/output/table.js';
import { ANY_NODE } from '../../cli/endpoints.js';
import { command, withDryRun } from '../../cli/options.js';
import {
  parseEndpoints,
  print,
  resolveFlags,
  withConnection,
  type GlobalFlags,
  type Session,
  warnerOf,
} from '../../cli/settings.js';
import { checkBeforeProposing, printDryRun } from '../../order/submit.js';
import { noteWaiting } from '../../order/waiting.js';
import { warnOfKey, prepareAddition, recordTokens } from './units.js';
import { isPlainClock, plainClockCommand } from '../../../../src/operator/plain-clock.js';
import { notRecordingWarning, recordingWarning } from '../../../../src/operator/recording-units.js';

interface EnrolFlags extends GlobalFlags {
  readonly file: string;
  readonly subscriber: string;
  readonly out: string;
  readonly authority?: string | undefined;
  readonly authorityPassphraseFile?: string | undefined;
  readonly name?: string | undefined;
  readonly days: number;
  readonly fingerprint?: string | undefined;
  readonly clientEndpoints?: string | undefined;
  readonly addKey: boolean;
  readonly recordTokens: boolean;
  readonly plainClock: boolean;
}

export const enrolCommand = command(
  'enrol <file>',
  {
    summary: 'Certify and register a TSA from its request, and write its enrolment file',
    examples: [
      'taactl client enrol tsa.csr --subscriber acme --authority ca --record-tokens --out tsa-1.enrolment',
      'taactl client enrol clock.csr --subscriber acme --authority ca --plain-clock --out clock-1.enrolment',
    ],
  },
  (sub) =>
    withDryRun(sub)
      .positional(
        'file',
        requiredString("the TSA's certificate request, or the certificate that an offline CA issued for it"),
      )
      .option('subscriber', requiredString('id of the subscriber that runs the TSA, e.g. acme'))
      .option('out', requiredString('new file for the TSA, with certificate, genesis and endpoints'))
      .option('authority', optionalString('directory of taactl ca init; needed for a request'))
      .option('authority-passphrase-file', optionalString("file with the passphrase of the authority's key"))
      .option('name', optionalString('name of the TSA (the common name of the request)'))
      .option('days', {
        type: 'number',
        default: 365,
        describe: 'number of days for which the certificate is valid',
      })
      .option(
        'fingerprint',
        optionalString("refuse a key with another SHA-256; the TSA's first command prints it"),
      )
      .option(
        'client-endpoints',
        optionalString('name=host:port,… at which this TSA must reach the nodes (as they announce)'),
      )
      .option('record-tokens', recordTokens)
      .option(
        'plain-clock',
        flag('the client is no TSA: it has its clock audited, and gets no lease and no unit'),
      )
      .option('add-key', flag('the TSA is registered already, and this is its new key')),
  (flags, session) => withConnection(flags, session, (cluster) => enrol(flags, session, cluster)),
);

/** Everything that can be refused is checked before the order is signed. If writing the file fails, the command can be repeated. */
async function enrol(flags: EnrolFlags, session: Session, cluster: ClusterAccess): Promise<void> {
  const enrolment = await import('../../../../src/operator/enrolment/enrol.js');
  const { refuseExisting, writeTogether } = await import('../../../../src/operator/new-files.js');
  const { encodePem } = await import('../../../../src/pki/pem.js');
  const { connection } = cluster;
  refuseExisting([flags.out]);
  const applicant = enrolment.readApplicant(flags.file, connection.cluster, flags.name);
  if (flags.plainClock) checkPlainClock(flags, applicant);
  const identity = formatIdentity(applicant.identity);
  const key = requireFingerprint(applicant, flags);
  const known = (await fetchClients(cluster, '')).find((client) => client.identity === identity);
  const order = enrolment.orderFor(applicant, known, flags);
  const genesisFile = resolveFlags(flags, session).genesis;
  const expected = genesisFile === undefined ? null : readGenesisFile(genesisFile);
  const { genesis, hash, file, roots } = await enrolment.fetchGenesis(connection, expected);
  const endpoints = chosenEndpoints(flags) ?? (await enrolment.fetchClientEndpoints(connection));
  const plainClock = known === undefined ? flags.plainClock : isPlainClock(known);
  // A renewal repeats the first request, whose units people may have removed since.
  const isJoining =
    !plainClock && (known === undefined || (known.units.length === 0 && Number(known.lastSequence) === 0));
  const units = isJoining ? applicant.units.map(({ der }) => der) : [];
  for (const { spki } of applicant.units) warnOfKey(session, flags.file, spki);
  checkRecording(flags, session, applicant.identity.name, units);
  if (flags.dryRun === true)
    return printDryRun(
      flags,
      session,
      cluster,
      order === null ? [] : [{ order, says: units.map(unitField) }],
    );
  const chain = await chainOf(applicant, flags, genesis.lab);
  const validUntil = enrolment.requireAccepted(chain, roots);
  const committed = order === null ? null : await submit(order, session, cluster);
  const waiting = committed === null ? null : noteWaiting(committed, session);
  const certificate = chain.map((der) => encodePem('CERTIFICATE', der)).join('');
  writeTogether([{ file: flags.out, contents: formatEnrolment({ certificate, genesis: file, endpoints }) }]);
  const device = known?.device ?? committed?.device ?? null;
  const unitFields = isJoining
    ? await registerUnits(flags, session, cluster, {
        name: applicant.identity.name,
        units,
        isWaiting: waiting !== null,
      })
    : [];
  const document = {
    file: flags.out,
    identity,
    device,
    key,
    validUntil,
    genesisHash: hexOf(hash),
    endpoints: endpoints.map(({ node, address }) => ({ node, address })),
    command: order?.command ?? null,
    leaf: committed && String(committed.leaf),
    units: units.map(describeUnit),
    plainClock,
    ...waiting?.json,
  };
  print(session, flags, document, () =>
    renderFields([
      ['identity', identity],
      ['device', device ?? '-'],
      ['key', key],
      ['valid until', validUntil],
      ['genesis', document.genesisHash],
      ...endpoints.map(({ node, address }) => [`node ${node}`, address] as const),
      ['record', committed === null ? 'none: this key is registered already' : `leaf ${committed.leaf}`],
      ...(waiting?.fields ?? []),
      ...unitFields,
      ...(plainClock ? [['plain clock', 'audited, with no lease and no unit'] as const] : []),
      ['next', nextStep(flags.out, plainClock, waiting !== null)],
    ]),
  );
}

const nextStep = (file: string, plainClock: boolean, isWaiting: boolean): string =>
  `send ${file} to the ${plainClock ? 'client' : 'TSA'}${isWaiting ? ', which connects once the order is approved' : ''}${plainClock ? '; its agent.yaml needs "plainClock: true"' : ''}`;

function checkPlainClock({ file, recordTokens: isRecording }: EnrolFlags, { units }: Applicant): void {
  if (isRecording) throw usageError('a plain clock signs no tokens; give --plain-clock or --record-tokens');
  if (units.length > 0)
    throw usageError(
      `${file} names a time-stamping unit, so it is the request of a TSA; leave out --plain-clock, or ask for a request without --unit`,
    );
}

/** A dry run never prepares the order for the units, which would give the warning. */
function checkRecording(
  { file, dryRun, recordTokens: isRecording }: EnrolFlags,
  session: Session,
  name: string,
  units: readonly Uint8Array[],
): void {
  if (isRecording && units.length === 0)
    throw usageError(
      `${file} registers no unit; leave out --record-tokens, and give it to taactl client add-unit ${name} CERTIFICATE`,
    );
  if (dryRun === true && units.length > 0)
    warnerOf(session)(isRecording ? recordingWarning(name) : notRecordingWarning);
}

function unitField(der: Uint8Array): readonly [string, string] {
  const { subject, until } = describeUnit(der);
  return ['unit', `${subject}, until ${until}`];
}

/** Gives the second order of a joining, or says what remains to be done. @returns the fields to print */
async function registerUnits(
  flags: EnrolFlags,
  session: Session,
  cluster: ClusterAccess,
  {
    name,
    units,
    isWaiting,
  }: { readonly name: string; readonly units: readonly Uint8Array[]; readonly isWaiting: boolean },
): Promise<readonly (readonly [string, string])[]> {
  const { file, out } = flags;
  const remedy = `no token gets a Yes until you run: taactl client add-unit ${name} ${units.length === 0 ? 'CERTIFICATE' : file}${flags.recordTokens || units.length === 0 ? ' --record-tokens' : ''}`;
  if (units.length === 0 || isWaiting) {
    warnerOf(session)(
      units.length === 0
        ? `warning: ${file} names no time-stamping unit, and ${remedy}. If ${name} is no TSA, make it a plain clock instead: ${plainClockCommand(name)}`
        : `warning: units can be registered only after the approval, and ${remedy}`,
    );
    return [];
  }
  try {
    const { order, details } = await prepareAddition({ ...flags, device: name }, session, cluster, units);
    await requireVersion(cluster.connection, order);
    const waiting = noteWaiting(await submit(order, session, cluster, details), session);
    return [...units.map(unitField), ...(waiting?.fields ?? [])];
  } catch (error) {
    session.stderr.write(`taactl: ${name} is registered and ${out} is written, but ${remedy}\n`);
    throw error;
  }
}

/** @returns the fingerprint of the applicant's key */
function requireFingerprint({ spki }: Applicant, { file, fingerprint }: EnrolFlags): string {
  const actual = fingerprintOf(spki);
  if (fingerprint === undefined || fingerprint.replaceAll(/[:\s]/g, '').toLowerCase() === actual)
    return actual;
  throw usageError(
    `the key in ${file} has the SHA-256 ${actual}, not that of --fingerprint; ask the TSA for its request again`,
  );
}

function chosenEndpoints({ clientEndpoints }: EnrolFlags): EnrolmentFile['endpoints'] | null {
  if (clientEndpoints === undefined) return null;
  const endpoints = parseEndpoints(clientEndpoints, '--client-endpoints');
  if (endpoints.every(({ node }) => node !== ANY_NODE)) return endpoints;
  throw usageError('--client-endpoints needs the name of each node, e.g. tokyo=192.0.2.1:7402');
}

async function chainOf(
  applicant: Applicant,
  flags: EnrolFlags,
  isLab: boolean,
): Promise<readonly Uint8Array[]> {
  const { authority, authorityPassphraseFile: passphraseFile, file } = flags;
  if (applicant.chain !== null) return applicant.chain;
  if (authority === undefined)
    throw usageError(
      `--authority is missing, and ${file} is a request; if your CA is offline, run taactl ca issue --authority CA_DIR --authority-passphrase-file FILE --cluster CLUSTER --role client --name NAME --public-key ${file} --out issued there, and name the certificate here`,
    );
  if (passphraseFile === undefined && !isLab)
    throw usageError('--authority-passphrase-file is missing: only a laboratory may have unencrypted keys');
  const { readPassphrase } = await import('../../../../src/client/credentials.js');
  const { openAuthorityDirectory } = await import('../../../../src/operator/issuing.js');
  const { certify } = await import('../../../../src/operator/enrolment/enrol.js');
  const days = wholeNumber('--days', flags.days, 1, 3653);
  const passphrase = passphraseFile === undefined ? null : readPassphrase(passphraseFile);
  return [certify(applicant, openAuthorityDirectory(authority, passphrase), days)];
}

async function submit(
  order: Order,
  session: Session,
  { connection, credentials }: ClusterAccess,
  details: Details | null = null,
) {
  const { signAndSubmit } = await import('../../../../src/operator/submit-order.js');
  await checkBeforeProposing(connection, session, order, details);
  return signAndSubmit(connection, credentials.person, order, details);
}
