/** Doubts as `taactl doubt`, `key compromise` and `register incident` read and print them. */

import type { CertificatesOfDevice } from '../../../../src/auditor/evidence/certificates-in-doubt.js';
import { doubtWords } from '../../../../src/authority/concerns/titles.js';
import type { Order } from '../../../../src/authority/orders/index.js';
import { hexOf } from '../../../../src/base/bytes.js';
import { readInstant } from '../../../../src/files/written-instant.js';
import { approvedLeapTable } from '../../../../src/operator/approved-leap-table.js';
import type { Connection } from '../../../../src/operator/connection.js';
import type { LeapTable } from '../../../../src/time/leap-table.js';
import type { TaiNs } from '../../../../src/time/types.js';
import { formatUtc } from '../../../../src/time/utc-label.js';
import { isWithdrawn, type Doubt, type DoubtPeriod } from '../../../../src/verify/doubts/doubt.js';
import type { DoubtsInLog } from '../../../../src/verify/doubts/doubts-in-log.js';
import type { Issuer } from '../../../../src/verify/doubts/key-history.js';
import { written } from '../../cli/durations.js';
import type { Change } from '../../order/changes.js';
import type { Session } from '../../cli/settings.js';
import { renderTable } from '../../cli/output/table.js';

export const DOUBTS_NOT_KEPT =
  'Verifiers learn of doubts only from state machine version 7 on: run taactl node raise-version 7, then taactl doubt enter.';

export const UNKNOWN_DOUBTS =
  'The cluster does not list all doubts that its log shows. Run taactl doubt enter, so that verifiers learn of them.';

/** The members in the genesis, whose issuing keys no record repeats. */
export async function firstMembers(connection: Connection): Promise<readonly Issuer[]> {
  const { verifyGenesis } = await import('../../../../src/verify/genesis.js');
  const { nodeVerifier } = await import('../../../../src/base/crypto.js');
  const { value } = await connection.call('GetGenesis', {});
  return verifyGenesis(new Uint8Array(value.genesis), nodeVerifier).genesis.members;
}

/** What the log of the most recent node shows, and how many leaves that is. */
export async function readDoubts(
  connection: Connection,
  session: Session,
): Promise<{ readonly found: DoubtsInLog; readonly size: number }> {
  const { doubtsFromLog } = await import('../../../../src/auditor/evidence/doubts-from-log.js');
  const { LogReader } = await import('../../../../src/operator/log-reader.js');
  const { tellOfReading } = await import('../audit/index.js');
  await connection.askNewest();
  const log = new LogReader(connection);
  const size = await log.size();
  const first = await firstMembers(connection);
  return { found: await doubtsFromLog(log, size, first, () => tellOfReading(session)), size };
}

/** An end of a period, read with the leap seconds that verifiers will use. @throws CliError usage */
export const parseEnd = (flag: string, text: string, leap: LeapTable): TaiNs =>
  written(flag, () => readInstant(text, leap));

export const periodText = ({ since, until }: DoubtPeriod, leap: LeapTable): string =>
  `${since === null ? 'any time' : `since ${formatUtc(since, leap)}`} until ${formatUtc(until, leap)}`;

/** For example "the key of the device was reported as stolen: since S until U, reported at R". */
export function doubtSentence(doubt: Doubt, leap: LeapTable): string {
  const { cause, node, reported, amendment } = doubt;
  const said = `${doubtWords[cause].en}${node === null ? '' : ` (${node})`}: ${periodText(doubt, leap)}, reported at ${formatUtc(reported, leap)}`;
  return amendment === null ? said : `${said}; ${amendment.kind} at ${formatUtc(amendment.time, leap)}`;
}

const periodJson = ({ since, until }: DoubtPeriod, leap: LeapTable) => ({
  since: since === null ? null : formatUtc(since, leap),
  until: formatUtc(until, leap),
});

export const doubtJson = ({ amendment, ...doubt }: Doubt, leap: LeapTable) => ({
  doubt: String(doubt.id),
  cause: doubt.cause,
  devices: doubt.devices,
  node: doubt.node,
  keySha256: doubt.key === null ? null : hexOf(doubt.key),
  ...periodJson(doubt, leap),
  reported: formatUtc(doubt.reported, leap),
  amendment: amendment && {
    kind: amendment.kind,
    time: formatUtc(amendment.time, leap),
    leaf: String(amendment.leaf),
    original: periodJson(amendment.original, leap),
  },
});

export const certificatesTable = (certificates: readonly CertificatesOfDevice[]): string =>
  renderTable<CertificatesOfDevice>(
    [
      { title: 'device', value: ({ device }) => device },
      { title: 'certificates', value: ({ audits }) => String(audits.length), right: true },
      { title: 'audits', value: ({ audits }) => `${audits[0] ?? ''} to ${audits.at(-1) ?? ''}` },
    ],
    certificates,
  );

/** What an order about doubts would change, for whoever is to sign it. */
export async function doubtChanges(
  connection: Connection,
  order: Order<'correctDoubt' | 'withdrawDoubt' | 'enterDoubts'>,
): Promise<readonly Change[]> {
  const leap = await approvedLeapTable(connection);
  if (order.command === 'enterDoubts')
    return order.doubts.map((doubt) => ({
      what: `doubt ${doubt.id}`,
      from: null,
      to: doubtSentence(doubt, leap),
    }));
  const { listDoubts } = await import('../../../../src/operator/doubts.js');
  const known = (await listDoubts(connection))?.doubts.filter(({ id }) => id === order.doubt) ?? [];
  return known.map((doubt) => ({
    what: `doubt ${doubt.id} (${doubt.cause})`,
    from: isWithdrawn(doubt) ? 'withdrawn' : periodText(doubt, leap),
    to: order.command === 'withdrawDoubt' ? 'withdrawn' : periodText(order, leap),
  }));
}
