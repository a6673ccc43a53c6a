/** The online steps of a renewal by the offline root CA: exports the certificates that expire soon, and uploads the renewed certificates. */

import { commonOf } from '#state-machine/records/index.js';
import { isTlsCertificate, type Expiry } from '#state-machine/expiry/expiry.js';
import { hexOf } from '#base/bytes.js';
import { nodeVerifier, sha256 } from '#base/crypto.js';
import { parseCertificate, type Certificate } from '#base/x509.js';
import { dateFault } from '#platform/files/renewed-certificate.js';
import { DAY_S } from '#base/time/types.js';
import { RENEWAL_DAYS } from '#evidence/certificate-expiry.js';
import { firstVersionWith, hasFeature } from '#evidence/features.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { isIssuedUnder } from '#evidence/roots.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import type { ClusterAccess, Connection } from '../../cluster-client/connection.js';
import { fetchGenesis } from '../enrolment/enrol.js';
import { CliError, exitCodes, usageError } from '../../cluster-client/errors.js';
import { checkOrder, requireAccepted } from '../orders/acceptance.js';
import { prepareOrder, signOrder, submitSigned } from '../submit-order.js';
import { describeCertificate, renewedEnd, type HolderCertificate } from './certificates.js';
import { fetchFreshExpiries } from './list.js';
import { fetchCurrentStatus } from '../../cluster-client/answers.js';
import { openLog } from '../../cluster-client/log/open-log.js';

const DEADLINE_MS = 60_000;
/** As many as `PutCertificates` takes. */
const PAGE = 16;

async function requireRenewalVersion(connection: Connection): Promise<void> {
  if (hasFeature((await fetchCurrentStatus(connection)).stateMachineVersion, 'certificateRenewal')) return;
  throw new CliError(
    exitCodes.failed,
    'STATE_MACHINE_OLDER',
    `the cluster keeps certificates from state machine version ${firstVersionWith.certificateRenewal} on; raise the version with taactl node raise-version, or give each holder's file to taactl ca renew`,
  );
}

export interface Export {
  readonly holders: readonly HolderCertificate[];
  /** The first trusted root that outlasts all renewals, if there is one. */
  readonly root: Certificate | undefined;
  /** The holders that have no certificate on record. */
  readonly missing: readonly string[];
}

/** Everything that would cause a warning before the next yearly visit, or with `all` everything. */
export async function exportCertificates(connection: Connection, all: boolean): Promise<Export> {
  await requireRenewalVersion(connection);
  const list = await fetchFreshExpiries(connection);
  const now = Math.floor(Date.now() / 1000);
  // One day less, so that what was renewed today is not exported again.
  const before = all ? Number.MAX_SAFE_INTEGER : now + (RENEWAL_DAYS - 1) * DAY_S;
  const { value, node } = await connection.call('ExportCertificates', { before }, DEADLINE_MS);
  const holders = value.certificates.map((der) => describeCertificate(parseCertificate(der), node));
  const end = Math.max(...holders.map(({ certificate }) => renewedEnd(certificate, RENEWAL_DAYS, now)));
  const { roots } = await fetchGenesis(connection, null);
  const exported = new Set(holders.map(({ label }) => label));
  return {
    holders,
    // A month is left for the way to the safe.
    root: roots.map(parseCertificate).find(({ notAfter }) => notAfter >= end + 30 * DAY_S),
    missing: list
      .filter((entry) => isTlsCertificate(entry) && entry.source !== 'log' && !exported.has(entry.name))
      .map(({ name }) => name),
  };
}

/**
 * The newest TLS certificate for each key of a holder that has missed or lost its renewal, and so cannot connect to fetch it.
 * @throws CliError if none is on record, or none is valid now
 */
export async function fetchCertificatesOf(
  connection: Connection,
  holder: string,
): Promise<readonly HolderCertificate[]> {
  const own = (await exportCertificates(connection, true)).holders.filter(({ label }) => label === holder);
  if (own.length === 0)
    throw usageError(
      `--holder: no certificate of ${holder} is on record; taactl expiry lists the holders, such as admin/yamada, and taactl ca renew takes a holder's own file`,
    );
  const valid = own.filter(({ certificate }) => dateFault(certificate.der) === null);
  if (valid.length > 0) return valid;
  throw new CliError(
    exitCodes.failed,
    'CERTIFICATE_EXPIRED',
    `the newest certificate of ${holder} has expired too; renew it first, as taactl expiry --help describes`,
  );
}

export interface UploadResult {
  readonly holder: string;
  readonly outcome: 'accepted' | 'waiting' | 'refused';
  /** Why it was refused, or the command with which another person approves it. */
  readonly detail: string;
  /** The certificate that its holder uses lasts at least as long. */
  readonly extendsNothing: boolean;
}

/** Can be repeated after an interruption: what is on record, or waits for approval, is not sent again. */
export async function uploadCertificates(
  connected: ClusterAccess,
  holders: readonly HolderCertificate[],
): Promise<readonly UploadResult[]> {
  const { connection } = connected;
  await requireRenewalVersion(connection);
  const tls = holders.filter(({ isIssuing }) => !isIssuing);
  requireReachable(connected, tls);
  const list = await fetchFreshExpiries(connection);
  const ends = new Map(
    list
      .filter((entry) => entry.source === 'log' && (isTlsCertificate(entry) || entry.kind === 'issuing'))
      .map(({ key, until }) => [hexOf(key), until]),
  );
  const describe = ({ label, key, certificate }: HolderCertificate) => ({
    holder: label,
    extendsNothing: certificate.notAfter <= (ends.get(key) ?? 0),
  });
  const results: UploadResult[] = [];
  for (let at = 0; at < tls.length; at += PAGE) {
    const page = tls.slice(at, at + PAGE);
    const certificates = page.map(({ certificate }) => certificate.der);
    const { refusals } = (await connection.call('PutCertificates', { certificates }, DEADLINE_MS)).value;
    for (const [i, holder] of page.entries())
      results.push({
        ...describe(holder),
        outcome: refusals[i] === '' ? 'accepted' : 'refused',
        detail: refusals[i] ?? '',
      });
  }
  for (const holder of holders.filter(({ isIssuing }) => isIssuing))
    results.push({ ...describe(holder), ...(await orderIssuing(connected, holder, list)) });
  return results;
}

/** Nodes present their new certificates within a minute, which would lock out a person who lacks the root. */
function requireReachable({ credentials }: ClusterAccess, holders: readonly HolderCertificate[]): void {
  for (const { identity, certificate, label } of holders)
    if (
      identity.role === 'node' &&
      !isIssuedUnder([certificate.der], credentials.tls.trustAnchors, certificate.notBefore, nodeVerifier)
    )
      throw usageError(
        `your --ca file lacks the root that issued the certificate of ${label}; add that root to everybody's --ca file first`,
      );
}

async function orderIssuing(
  { connection, credentials }: ClusterAccess,
  { certificate, identity, key }: HolderCertificate,
  list: readonly Expiry[],
): Promise<Pick<UploadResult, 'outcome' | 'detail'>> {
  const refused = (detail: string) => ({ outcome: 'refused', detail }) as const;
  const present = list.find(({ kind, name }) => kind === 'issuing' && name === `node/${identity.name}`);
  if (present === undefined || hexOf(present.key) !== key)
    return refused('no member signs with this key; a new key needs taactl node renew-issuing');
  const fault = dateFault(certificate.der);
  if (fault !== null) return refused(fault);
  if (certificate.notAfter === present.until) return { outcome: 'accepted', detail: '' };
  if (certificate.notAfter < present.until) return refused('it ends before the certificate that is in force');
  const earlier = await findWaiting(connection, certificate.der);
  if (earlier !== null) return { outcome: 'waiting', detail: earlier };
  try {
    const order = { command: 'renewIssuer', node: identity.name, certificate: certificate.der } as const;
    requireAccepted(await checkOrder(connection, order, null));
    const prepared = await prepareOrder(connection, order);
    const signed = await signOrder(connection, credentials.person, prepared, null);
    const { waiting } = await submitSigned(connection, signed);
    if (waiting === null) return { outcome: 'accepted', detail: '' };
    return { outcome: 'waiting', detail: approvalCommand(waiting.leafIndex, prepared.statement) };
  } catch (error) {
    if (error instanceof RpcError && error.reason === 'COMMAND_REFUSED') return refused(error.detail);
    throw error;
  }
}

const approvalCommand = (leaf: bigint, statement: Uint8Array): string =>
  `taactl approval approve ${leaf} --sha256 ${hexOf(sha256(statement))}`;

/** The command that approves the waiting order for this certificate; null if none waits. */
async function findWaiting(connection: Connection, certificate: Uint8Array): Promise<string | null> {
  const { orders } = (await connection.call('ListWaitingOrders', {})).value;
  for (const { leafIndex } of orders.filter(({ command }) => command === 'renewIssuer')) {
    const [leaf] = await openLog(connection).page(Number(leafIndex), 1);
    const statement = leaf && commonOf(recordOf(leaf)).statement;
    if (statement !== undefined && Buffer.from(statement).includes(Buffer.from(certificate)))
      return approvalCommand(leafIndex, statement);
  }
  return null;
}
