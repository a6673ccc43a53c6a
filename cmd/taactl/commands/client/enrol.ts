/** `taactl client enrol`: certifies and registers a TSA from the TSA's request, and writes the enrolment file with which the TSA joins. */

import { readFileSync } from 'node:fs';
import type { Order } from '#state-machine/orders/index.js';
import { hexOf } from '#base/bytes.js';
import { formatEnrolment, type EnrolmentFile } from '#platform/files/enrolment-file.js';
import { fetchClients, fingerprintOf, requireVersion } from '#operations/cluster-client/answers.js';
import type { ClusterAccess } from '#operations/cluster-client/connection.js';
import type { Applicant } from '#operations/operator/enrolment/enrol.js';
import { usageError, wholeNumber } from '#operations/cluster-client/errors.js';
import type { Client } from '#operations/cluster-client/messages.js';
import type { CommittedOrder, Details } from '#operations/operator/submit-order.js';
import { readGenesisFile } from '#operations/operator/trust.js';
import type { Fields } from '#operations/operator/orders/text.js';
import { describeUnit, fetchUnits } from '#operations/operator/units.js';
import { includesUnit, type Units } from '#evidence/moment/units.js';
import { formatIdentity } from '#evidence/identity.js';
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
import { noteWaiting, type WaitingOutput } from '../../order/waiting.js';
import { warnOfKey, prepareAddition, recordTokens, unitField } from './units.js';
import { isPlainClock, plainClockCommand } from '#operations/operator/plain-clock.js';
import { chooseRecording, type RecordingChoice } from '#operations/operator/recording-choice.js';
import { isRecordingKey, notRecordingWarning, unitKeysOf } from '#operations/operator/recording-units.js';

interface EnrolFlags extends GlobalFlags {
  readonly file: string;
  readonly subscriber: string;
  readonly out: string;
  readonly certificate?: string | undefined;
  readonly authority?: string | undefined;
  readonly authorityPassphraseFile?: string | undefined;
  readonly name?: string | undefined;
  readonly days: number;
  readonly fingerprint?: string | undefined;
  readonly clientEndpoints?: string | undefined;
  readonly addKey: boolean;
  readonly recordTokens?: boolean | undefined;
  readonly plainClock: boolean;
}

export const enrolCommand = command(
  'enrol <file>',
  {
    summary: 'Certify and register a TSA from its request, and write its enrolment file',
    details:
      'It gives two orders, for the TSA and for its units. Repeat it after an approval or an interruption: it does only what remains.',
    examples: [
      'taactl client enrol tsa.csr --certificate issued/tsa-1.crt --subscriber acme --record-tokens --out tsa-1.enrolment',
      'taactl client enrol tsa.csr --subscriber acme --authority ca --record-tokens --out tsa-1.enrolment',
      'taactl client enrol clock.csr --subscriber acme --authority ca --plain-clock --out clock-1.enrolment',
    ],
    readsGenesis: true,
  },
  (sub) =>
    withDryRun(sub)
      .positional(
        'file',
        requiredString("the TSA's certificate request, or only its certificate, which names no units"),
      )
      .option('subscriber', requiredString('id of the subscriber that runs the TSA, e.g. acme'))
      .option('out', requiredString('new file for the TSA, with certificate, genesis and endpoints'))
      .option('certificate', optionalString('the certificate that taactl ca issue made for the request'))
      .option('authority', optionalString('directory of taactl ca init, to issue the certificate here'))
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
        flag('enrol a host that is no TSA: its clock is audited, and it gets no lease and no unit'),
      )
      .option('add-key', flag('the TSA is registered already, and this is its new key')),
  (flags, session) => withConnection(flags, session, (cluster) => enrol(flags, session, cluster)),
);

/** What remains to be done for an applicant. */
interface Plan {
  readonly applicant: Applicant;
  readonly key: string;
  readonly known: Client | undefined;
  /** The order that admits the key; null if the key is registered. */
  readonly order: Order | null;
  readonly plainClock: boolean;
  /** False for a plain clock, and for a TSA that has got its units. */
  readonly isJoining: boolean;
  /** The units to register. */
  readonly units: Units;
  readonly choice: RecordingChoice;
}

const loadEnrolment = () => import('#operations/operator/enrolment/enrol.js');

async function planOf(flags: EnrolFlags, session: Session, cluster: ClusterAccess): Promise<Plan> {
  const { readApplicant, orderFor, awaitsUnits } = await loadEnrolment();
  if (flags.certificate !== undefined && flags.authority !== undefined)
    throw usageError('--authority would issue a second certificate; give --certificate or --authority');
  const applicant = readApplicant(flags.file, cluster.connection.cluster, flags.name, flags.certificate);
  if (flags.plainClock) checkPlainClock(flags, applicant);
  const key = requireFingerprint(applicant, flags);
  const identity = formatIdentity(applicant.identity);
  const known = (await fetchClients(cluster.connection)).find((client) => client.identity === identity);
  const order = orderFor(applicant, known, flags);
  const plainClock = known === undefined ? flags.plainClock : isPlainClock(known);
  const isJoining = !plainClock && (await awaitsUnits(cluster.connection, applicant, known));
  const units = isJoining ? applicant.units.map(({ der }) => der) : [];
  for (const { spki } of applicant.units) warnOfKey(session, flags.file, spki);
  if (flags.recordTokens === true && units.length === 0)
    await requireRecording(flags, cluster, applicant, known);
  const holder = {
    name: applicant.identity.name,
    subscriber: known?.subscriber ?? flags.subscriber,
    client: known,
  };
  const choice = await chooseRecording(cluster, holder, unitKeysOf(units), flags.recordTokens);
  return { applicant, key, known, order, plainClock, isJoining, units, choice };
}

/** Everything about the device and its file that can be refused is checked before the first order is signed. */
async function enrol(flags: EnrolFlags, session: Session, cluster: ClusterAccess): Promise<void> {
  const enrolment = await loadEnrolment();
  const { refuseExisting, writeTogether } = await import('#operations/operator/new-files.js');
  const { encodePem } = await import('#platform/pki/pem.js');
  const { connection } = cluster;
  const plan = await planOf(flags, session, cluster);
  const { applicant, key, known, order, plainClock, units } = plan;
  // Once all orders are given, --authority asks for a renewal, which must not pass the old certificate off as new.
  const isRenewal = applicant.chain === null && order === null && units.length === 0;
  const earlier = isRenewal ? null : enrolment.earlierChain(flags.out, applicant);
  if (earlier === null) refuseExisting([flags.out]);
  const genesisFile = resolveFlags(flags, session).genesis;
  const expected = genesisFile === undefined ? null : readGenesisFile(genesisFile);
  const { genesis, hash, file, roots } = await enrolment.fetchGenesis(connection, expected);
  const endpoints = chosenEndpoints(flags) ?? (await enrolment.fetchClientEndpoints(connection));
  if (flags.dryRun === true) return preview(flags, session, cluster, plan);
  const chain = applicant.chain ?? earlier ?? (await issue(applicant, flags, genesis.lab));
  const validUntil = enrolment.requireAccepted(chain, roots);
  const certificate = chain.map((der) => encodePem('CERTIFICATE', der)).join('');
  const contents = formatEnrolment({ certificate, genesis: file, endpoints });
  if (earlier !== null && readFileSync(flags.out, 'utf8') !== contents) refuseExisting([flags.out]);

  const committed = order && (await submitOnce(order, session, cluster));
  const keyWaiting = committed && noteWaiting(committed, session);
  if (earlier === null) writeTogether([{ file: flags.out, contents }]);
  if (plan.isJoining && units.length === 0) warnWithoutUnits(flags, session, applicant.identity.name);
  const waiting = keyWaiting ?? (await registerUnits(flags, session, cluster, plan));
  const document = {
    file: flags.out,
    identity: formatIdentity(applicant.identity),
    device: known?.device ?? committed?.device ?? null,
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
      ['identity', `${document.identity} (subscriber ${known?.subscriber ?? flags.subscriber})`],
      ['device', document.device ?? '-'],
      ['key', key],
      ['valid until', validUntil],
      ['genesis', document.genesisHash],
      ...endpoints.map(({ node, address }) => [`node ${node}`, address] as const),
      ['record', committed === null ? 'none: this key is registered already' : `leaf ${committed.leaf}`],
      ...unitFields(plan),
      ...(waiting?.fields ?? []),
      ['next', nextStep(flags.out, plainClock, keyWaiting !== null)],
    ]),
  );
  if (keyWaiting !== null && units.length > 0)
    warnerOf(session)(
      'repeat this command after the approval, to register the units; until then no token gets a Yes',
    );
}

async function preview(
  flags: EnrolFlags,
  session: Session,
  cluster: ClusterAccess,
  plan: Plan,
): Promise<void> {
  const { order, choice } = plan;
  // The order for the units, which gives this warning, can be prepared only for a registered device.
  if (order !== null && choice.ordinary.length > 0) warnerOf(session)(notRecordingWarning);
  const next = order === null ? await prepareUnits(session, cluster, plan) : { order };
  await printDryRun(flags, session, cluster, next === null ? [] : [{ ...next, says: unitFields(plan) }]);
}

function unitFields({ plainClock, units, choice }: Plan): Fields {
  if (plainClock) return [['plain clock', 'audited, with no lease and no unit']];
  if (units.length === 0) return [];
  return [
    ...units.map((der) => unitField(units, der)),
    [
      'recording',
      choice.ordinary.length < unitKeysOf(units).length
        ? 'yes, for ever: the TSA may issue only through the gate, or with recordToken of the SDK'
        : 'no, for ever',
    ],
  ];
}

const nextStep = (file: string, plainClock: boolean, isWaiting: boolean): string =>
  `send ${file} to the ${plainClock ? 'client' : 'TSA'}${isWaiting ? ', which connects once the order is approved' : ''}${plainClock ? '; its agent.yaml needs "plainClock: true"' : ''}`;

function checkPlainClock({ file, recordTokens: isRecording }: EnrolFlags, { units }: Applicant): void {
  if (isRecording === true)
    throw usageError('a plain clock signs no tokens; give --plain-clock or --record-tokens');
  if (units.length > 0)
    throw usageError(
      `${file} names a time-stamping unit, so it is the request of a TSA; leave out --plain-clock, or ask for a request without --unit`,
    );
}

/** A run that registers no unit accepts --record-tokens only if an earlier run has done what the flag asks for. */
async function requireRecording(
  { file }: EnrolFlags,
  cluster: ClusterAccess,
  { identity: { name }, units }: Applicant,
  known: Client | undefined,
): Promise<void> {
  const requested = units.map(({ der }) => der);
  const registered = known === undefined ? [] : await fetchUnits(cluster, known.units);
  if (
    known === undefined ||
    requested.length === 0 ||
    !requested.every((der) => includesUnit(registered, der))
  )
    throw usageError(
      `${file} registers no unit; leave out --record-tokens, and give it to taactl client add-unit ${name} CERTIFICATE`,
    );
  if (!unitKeysOf(requested).every((key) => isRecordingKey(known, key)))
    throw usageError(
      `${name} has a unit of ${file} without recording; --record-tokens needs a unit with a new key`,
    );
}

function warnWithoutUnits({ file }: EnrolFlags, session: Session, name: string): void {
  warnerOf(session)(
    `warning: ${file} names no time-stamping unit, and no token gets a Yes until you run: taactl client add-unit ${name} CERTIFICATE --record-tokens. If ${name} is no TSA, make it a plain clock instead: ${plainClockCommand(name)}`,
  );
}

const prepareUnits = async (session: Session, cluster: ClusterAccess, { applicant, units, choice }: Plan) =>
  units.length === 0
    ? null
    : prepareAddition(
        { device: applicant.identity.name, added: units, choice, isJoining: true },
        session,
        cluster,
      );

/** Gives the second order of a joining. @returns null unless that order waits for signatures */
async function registerUnits(
  flags: EnrolFlags,
  session: Session,
  cluster: ClusterAccess,
  plan: Plan,
): Promise<WaitingOutput | null> {
  try {
    const change = await prepareUnits(session, cluster, plan);
    if (change === null) return null;
    await requireVersion(cluster.connection, change.order);
    return noteWaiting(await submitOnce(change.order, session, cluster, change.details), session);
  } catch (error) {
    warnerOf(session)(
      `${plan.applicant.identity.name} is registered and ${flags.out} is written, but no token gets a Yes without the units; repeat this command once the following is mended`,
    );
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

async function issue(
  applicant: Applicant,
  flags: EnrolFlags,
  isLab: boolean,
): Promise<readonly Uint8Array[]> {
  const { authority, authorityPassphraseFile: passphraseFile, file } = flags;
  if (authority === undefined)
    throw usageError(
      `--authority is missing, and ${file} is a request; if your CA is offline, run taactl ca issue --authority CA_DIR --authority-passphrase-file FILE --cluster CLUSTER --role client --name NAME --public-key ${file} --out issued there, and add --certificate issued/NAME.crt here`,
    );
  if (passphraseFile === undefined && !isLab)
    throw usageError('--authority-passphrase-file is missing: only a laboratory may have unencrypted keys');
  const { readPassphrase } = await import('#operations/cluster-client/credentials.js');
  const { openAuthorityDirectory } = await import('#operations/operator/issuing.js');
  const { certify } = await loadEnrolment();
  const days = wholeNumber('--days', flags.days, 1, 3653);
  const passphrase = passphraseFile === undefined ? null : readPassphrase(passphraseFile);
  return [certify(applicant, openAuthorityDirectory(authority, passphrase), days)];
}

async function submitOnce(
  order: Order,
  session: Session,
  { connection, credentials }: ClusterAccess,
  details: Details | null = null,
): Promise<Pick<CommittedOrder, 'leaf' | 'device' | 'waiting'>> {
  const { findSameWaitingOrder } = await import('#operations/operator/orders/same-order.js');
  const waiting = await findSameWaitingOrder(connection, order, details);
  if (waiting !== null) return { leaf: Number(waiting.leafIndex), device: null, waiting };
  const { signAndSubmit } = await import('#operations/operator/submit-order.js');
  await checkBeforeProposing(connection, session, order, details);
  return signAndSubmit(connection, credentials.person, order, details);
}
