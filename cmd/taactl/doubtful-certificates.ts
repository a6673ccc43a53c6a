/** Certificates that rest on something which may have been wrong: a key that somebody else may have had, a clock, a site. */

import type { Connection } from '../../src/operator/connection.js';
import { RpcError } from '../../src/wire/rpc-error.js';
import { recordAt } from './proposal.js';
import { renderTable } from './table.js';

export interface Doubtful {
  readonly device: string;
  /** Numbers of the audits with a certificate, ascending. */
  readonly audits: readonly number[];
}

/** Null narrows nothing. */
export interface Doubt {
  readonly devices: readonly string[] | null;
  readonly measuredBy: ((node: string) => boolean) | null;
  /** When the clocks were measured. TAI ns. */
  readonly since: bigint | null;
  readonly until: bigint | null;
}

const PAGE = 20_000;

/**
 * Of the devices that used the key, every certificate; if it is the issuing key of a node, those that this node signed.
 * @param refusal leaf of the record that refuses the key in every role; null: it is older
 */
export async function doubtOfKey(
  connection: Connection,
  devices: readonly string[],
  refusal: number | null,
  period: Pick<Doubt, 'since' | 'until'>,
): Promise<Doubt> {
  const record = devices.length > 0 || refusal === null ? null : await recordAt(connection, refusal);
  const issuer = record?.get('issuing') === true ? record.get('holder') : null;
  return typeof issuer === 'string'
    ? { ...period, devices: null, measuredBy: (node) => node === issuer }
    : { ...period, devices, measuredBy: null };
}

/** @returns null if the nodes cannot tell: they are older, or still prepare their history */
export async function doubtfulCertificates(
  connection: Connection,
  doubt: Doubt,
): Promise<readonly Doubtful[] | null> {
  const devices =
    doubt.devices ??
    (await connection.call('ListClients', { device: '' })).value.clients.map(({ device }) => device);
  const found: Doubtful[] = [];
  try {
    for (const device of new Set(devices)) {
      const audits = await certified(connection, device, doubt);
      if (audits.length > 0) found.push({ device, audits });
    }
  } catch (error) {
    if (error instanceof RpcError) return null;
    throw error;
  }
  return found;
}

async function certified(
  connection: Connection,
  device: string,
  { measuredBy, since, until }: Doubt,
): Promise<readonly number[]> {
  const { pastAuditsOf } = await import('../../src/wire/past-audits.js');
  const period = { fromTaiNs: String(since ?? 0n), toTaiNs: String(until ?? 0n) };
  const found: number[] = [];
  for (let start: number | null = 0; start !== null;) {
    const { value } = await connection.call('ListAudits', { device, ...period, start, count: PAGE });
    const page = pastAuditsOf(value);
    for (const audit of page.audits)
      if (audit.end?.kind === 'certified' && measuredBy?.(audit.node) !== false) found.push(audit.sequence);
    start = page.next;
  }
  return found;
}

export const doubtfulTable = (doubtful: readonly Doubtful[]): string =>
  renderTable<Doubtful>(
    [
      { title: 'device', value: ({ device }) => device },
      { title: 'certificates', value: ({ audits }) => String(audits.length), right: true },
      { title: 'audits', value: ({ audits }) => `${audits[0] ?? ''} to ${audits.at(-1) ?? ''}` },
    ],
    doubtful,
  );
