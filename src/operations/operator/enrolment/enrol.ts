/** The operator's step when a TSA joins: issues a certificate for the TSA's request, builds the order that registers the TSA, and lists the nodes' addresses. */

import { existsSync } from 'node:fs';
import type { Order } from '#state-machine/orders/index.js';
import { equalBytes } from '#base/bytes.js';
import { posixLabel } from '#base/calendar.js';
import { nodeVerifier } from '#base/crypto.js';
import { CertificateError, checkChain, parseCertificate, type Certificate } from '#base/x509.js';
import { EnrolmentFileError, parseEnrolment, type EnrolmentFile } from '#platform/files/enrolment-file.js';
import { fileKinds, NamedFileError, readNamedText } from '#platform/files/named-file.js';
import type { CertificateAuthority } from '#platform/pki/ca.js';
import { certificatesOf } from '#platform/pki/foreign-files.js';
import { pemContents } from '#base/pem.js';
import { DAY_S, durNs } from '#base/time/types.js';
import { verifyGenesis, type VerifiedGenesis } from '#evidence/genesis.js';
import { formatIdentity, isIdentityName, type Identity } from '#evidence/identity.js';
import { peerOf } from '#evidence/peer.js';
import { trustedRoots } from '#evidence/roots.js';
import type { UnitCertificate } from '#evidence/time-stamp-token.js';
import { resolveAnnouncedAddress } from '#platform/wire/peers/announced-address.js';
import { parseHostPort } from '#platform/wire/host-port.js';
import { bestView, fetchAllStatuses } from '../../cluster-client/answers.js';
import { certificateRequestIn } from './certificate-request.js';
import type { Connection } from '../../cluster-client/connection.js';
import { identityOf, readCertificateFile } from '../../cluster-client/credentials.js';
import { CliError, exitCodes, usageError } from '../../cluster-client/errors.js';
import { findRecords } from '../../cluster-client/log/log.js';
import { openLog } from '../../cluster-client/log/open-log.js';
import type { Client } from '../../cluster-client/messages.js';
import { isPlainClock, plainClockCommand } from '../plain-clock.js';
import { readFileOf } from '../trust.js';
import { requestedUnits } from '../units.js';

/** The TSA that wants to join. */
export interface Applicant {
  readonly identity: Identity;
  /** DER SubjectPublicKeyInfo. */
  readonly spki: Uint8Array;
  /** Its certificate and any intermediate ones, if an offline CA has issued it already; otherwise null. */
  readonly chain: readonly Uint8Array[] | null;
  /** The time-stamping units that its request names. */
  readonly units: readonly UnitCertificate[];
}

/**
 * @param file a certificate request, or the certificate that was issued for one
 * @param name replaces the common name of a request
 * @param issued the file with the certificate that an offline CA issued for the request
 * @throws CliError usage
 */
export function readApplicant(
  file: string,
  clusterId: string,
  name: string | undefined,
  issued?: string,
): Applicant {
  const bytes = readFileOf('FILE', file, fileKinds.pem);
  const request = certificateRequestIn(file, bytes);
  if (request === null) {
    if (certificatesOf(bytes).length === 0)
      throw usageError(
        `${file} holds neither a certificate request nor a certificate; name the TSA's file tsa.csr`,
      );
    if (issued !== undefined)
      throw usageError(`${file} is a certificate; with --certificate, name the TSA's request tsa.csr first`);
    return certifiedApplicant(file, clusterId, name);
  }
  if (request.joinDetails !== null)
    throw usageError(
      `${file} is the request of a node or a person, not of a TSA; give it to taactl ca enrol`,
    );
  const units = requestedUnits(file, request);
  if (issued !== undefined) {
    const certified = certifiedApplicant(issued, clusterId, name);
    if (equalBytes(certified.spki, request.spki)) return { ...certified, units };
    throw usageError(
      `${issued} certifies another key than that of ${file}; give the request for which ${certified.identity.name} got this certificate`,
    );
  }
  const chosen = name ?? request.commonName ?? '';
  if (!isIdentityName(chosen))
    throw usageError(
      `${JSON.stringify(chosen)} cannot be the name of a TSA; give --name with up to 64 lower-case letters, digits, '.', '_' and '-'`,
    );
  return { identity: { clusterId, role: 'client', name: chosen }, spki: request.spki, chain: null, units };
}

function certifiedApplicant(file: string, clusterId: string, name: string | undefined): Applicant {
  const { certificate, identity, authorities } = readCertificateFile(file);
  const expected = formatIdentity({ clusterId, role: 'client', name: name ?? identity.name });
  if (formatIdentity(identity) !== expected)
    throw usageError(`${file} is the certificate of ${formatIdentity(identity)}, not of ${expected}`);
  return {
    identity,
    spki: certificate.spki,
    chain: [certificate, ...authorities].map(({ der }) => der),
    units: [],
  };
}

/** The certificates that an earlier run wrote into the enrolment file `file` for this applicant; null for any other file, or none. */
export function earlierChain(file: string, { identity, spki }: Applicant): readonly Uint8Array[] | null {
  if (!existsSync(file)) return null;
  try {
    const { certificate } = parseEnrolment(readNamedText(file, fileKinds.genesis));
    const chain = pemContents(certificate, 'CERTIFICATE');
    const leaf = parseCertificate(chain[0] ?? new Uint8Array(0));
    return equalBytes(leaf.spki, spki) && identityOf(file, leaf).name === identity.name ? chain : null;
  } catch (error) {
    if ([NamedFileError, EnrolmentFileError, CertificateError].some((kind) => error instanceof kind))
      return null;
    throw error;
  }
}

/**
 * Whether the units of the request are still to be registered. A renewal repeats the first request, whose units people may have removed
 * since. Audits do not tell the two apart, because a TSA may start between the approval of its registration and the order for its units.
 */
export async function awaitsUnits(
  connection: Connection,
  { units }: Applicant,
  known: Client | undefined,
): Promise<boolean> {
  if (known === undefined) return true;
  if (known.units.length > 0) return false;
  if (Number(known.lastSequence) === 0) return true;
  if (units.length === 0) return false;
  const log = openLog(connection);
  const filter = { type: 'units', device: known.device };
  return (await findRecords(log, { filter, limit: 1, newest: true })).length === 0;
}

/** @throws IssueRefusedError */
export function certify(
  { identity, spki }: Applicant,
  authority: CertificateAuthority,
  days: number,
): Uint8Array {
  const now = Math.floor(Date.now() / 1000);
  return authority.issue({ identity, spki, purpose: 'tls', notBefore: now, notAfter: now + days * DAY_S });
}

/**
 * Checks what the nodes will check in the handshake, so that the operator finds a wrong CA before the TSA does.
 * @returns when the certificate expires, in UTC
 * @throws CliError usage
 */
export function requireAccepted(chain: readonly Uint8Array[], roots: readonly Uint8Array[]): string {
  try {
    const [leaf, ...intermediates] = chain.map(parseCertificate) as [Certificate, ...Certificate[]];
    peerOf(leaf.der, 'client');
    const trustAnchors = roots.map(parseCertificate);
    const at = Math.floor(Date.now() / 1000);
    checkChain({ leaf, intermediates, trustAnchors, at, keyUsage: 'digitalSignature' }, nodeVerifier);
    return posixLabel(leaf.notAfter);
  } catch (cause) {
    if (!(cause instanceof CertificateError)) throw cause;
    const isOtherRoot = cause.code === 'UNKNOWN_ISSUER' || cause.code === 'SIGNATURE_WRONG';
    const why = isOtherRoot
      ? 'it is not issued under a root that this cluster trusts; use another CA'
      : cause.message;
    throw usageError(`the nodes would refuse the TSA's certificate: ${why}`, { cause });
  }
}

interface EnrolmentChoices {
  readonly subscriber: string;
  readonly addKey: boolean;
  readonly plainClock: boolean;
}

/**
 * The order that admits this key; null if it is registered already, as it is when its certificate is renewed.
 * @param known the device that has the applicant's identity, if there is one
 * @throws CliError usage
 */
export function orderFor(
  { identity, spki }: Applicant,
  known: Client | undefined,
  { subscriber, addKey, plainClock }: EnrolmentChoices,
): Order | null {
  const uri = formatIdentity(identity);
  if (known === undefined) {
    if (addKey)
      throw usageError(`--add-key: no device is registered as ${uri}; leave the flag out for a new one`);
    const policy = plainClock ? { lease: durNs(0n) } : {};
    return { command: 'registerClient', subscriber, identity: uri, spki, policy, details: null };
  }
  if (known.subscriber !== subscriber)
    throw usageError(
      `${uri} is a device of the subscriber ${known.subscriber}; give the new TSA another --name`,
    );
  if (plainClock && !isPlainClock(known))
    throw usageError(
      `--plain-clock: ${uri} is registered as a TSA; to make it a plain clock, remove its units and run: ${plainClockCommand(identity.name)}`,
    );
  const key = known.keys.find((each) => equalBytes(each.spki, spki));
  if (key?.suspended === true)
    throw usageError(`this key of ${uri} is suspended; have the TSA make a request in a new directory`);
  if (key !== undefined) return null;
  // Anybody can write any name into a request, so a name alone must not take over a device.
  if (!addKey)
    throw usageError(
      `${uri} is registered with another key; give --add-key if this is its new key, or another --name for another TSA`,
    );
  return { command: 'addCredential', device: known.device, spki };
}

/** The genesis as a node hands it out, with the roots that are still trusted. @throws CliError if it is not the expected one */
export async function fetchGenesis(
  connection: Connection,
  expected: VerifiedGenesis | null,
): Promise<VerifiedGenesis & { readonly file: Uint8Array; readonly roots: readonly Uint8Array[] }> {
  const { value, node } = await connection.call('GetGenesis', {});
  const file = value.genesis;
  const verified = verifyGenesis(file, nodeVerifier);
  const roots = trustedRoots(verified.genesis.trustAnchors, value.distrustedRoots);
  if (expected === null || equalBytes(expected.hash, verified.hash)) return { ...verified, file, roots };
  throw new CliError(
    exitCodes.verificationFailed,
    'WRONG_CLUSTER',
    `${node} has another genesis than the file of --genesis; check which cluster you are connected to`,
  );
}

/**
 * Where TSAs reach the members that audit them, as those announce it. A member whose address no node knows is left out: the TSA learns it
 * later.
 * @throws CliError usage if no address is known
 */
export async function fetchClientEndpoints(connection: Connection): Promise<EnrolmentFile['endpoints']> {
  const answers = await fetchAllStatuses(connection);
  const views = answers.flatMap((answer) => ('value' in answer ? [answer.value] : []));
  const addressOf = (member: string): string | null => {
    const told = (view: (typeof views)[number]): string =>
      view.nodes.find(({ node }) => node === member)?.clients ?? '';
    // A peer's word comes first, because it is what TSAs will be told later.
    const byPeer = views.find((view) => view.node !== member && told(view) !== '');
    if (byPeer !== undefined) return told(byPeer);
    const own = views.find(({ node }) => node === member);
    const dialled = connection.nodes.find(({ endpoint }) => endpoint.node === member)?.endpoint.address ?? '';
    return own === undefined ? null : resolveAnnouncedAddress(told(own), parseHostPort(dialled)?.host ?? '');
  };
  const endpoints = (bestView(answers)?.nodes ?? []).flatMap(({ node, kind, inForce }) => {
    const address = kind === 'full' && inForce ? addressOf(node) : null;
    return address === null ? [] : [{ node, address, hint: true }];
  });
  if (endpoints.length > 0) return endpoints;
  throw usageError('no node announces an address for TSAs; give --client-endpoints NAME=HOST:PORT,…');
}
