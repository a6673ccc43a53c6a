/**
 * Checks a cluster at the end of a test as an auditor would: every certificate, every node's Merkle tree, and every device's sequence of
 * audits. The cluster passes if `problems` is empty. An audit that was under way when its client left may lack an outcome, but only until
 * the deadline that the policy sets.
 */
import type { LabCluster } from '#lab/lab-cluster.js';
import { decode } from '#base/cbor.js';
import type { CborMap } from '#base/cbor.js';
import { isMap } from '#base/cbor-reader.js';
import { trustOfGenesis, verifyCertificateBundle } from '#evidence/certificate/bundle.js';
import { nodeVerifier } from '#base/crypto.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { leafHash, nodeHash } from '#evidence/log/merkle.js';
import { decodeReceipt } from '#evidence/log/receipt.js';
import { statusOf, wholeLog } from './one-node.js';
import { until } from './until.js';

export interface Examination {
  readonly leaves: number;
  /** Audits seen in the log, per outcome. */
  readonly outcomes: Readonly<Record<string, number>>;
  readonly problems: readonly string[];
}

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');

export async function verifyCluster(
  cluster: LabCluster,
  receipts: readonly Uint8Array[],
  devices: readonly string[],
): Promise<Examination> {
  const problems: string[] = [];
  const [first = '', ...others] = cluster.names;
  await caughtUp(cluster);
  const rested = await restedLog(cluster, first, devices);
  const logs = [rested, ...(await Promise.all(others.map((node) => wholeLog(cluster, node))))];
  const size = Math.min(...logs.map((log) => log.length));
  const roots = logs.map((log) => hex(rootOf(log.slice(0, size))));
  if (new Set(roots).size !== 1) problems.push(`the roots of ${size} leaves differ: ${roots.join(', ')}`);
  checkReceipts(cluster, receipts, logs, problems);
  const outcomes: Record<string, number> = {};
  for (const device of devices) checkSequences(device, rested, outcomes, problems);
  return { leaves: size, outcomes, problems };
}

/** A certificate needs only a majority, so one node may lag. After a wait in vain, the caller finds what it lacks. */
async function caughtUp(cluster: LabCluster): Promise<void> {
  const sizes = (): Promise<number[]> =>
    Promise.all(cluster.names.map(async (node) => Number((await statusOf(cluster, node)).logSize)));
  const longest = Math.max(...(await sizes()));
  const isEverywhere = async (): Promise<boolean> => Math.min(...(await sizes())) >= longest;
  await until('every node to catch up', isEverywhere).catch(() => undefined);
}

/** The log of one node once every audit in it has an outcome. After a wait in vain, the caller finds which one has none. */
async function restedLog(
  cluster: LabCluster,
  node: string,
  devices: readonly string[],
): Promise<readonly Uint8Array[]> {
  let log = await wholeLog(cluster, node);
  const isOpen = (device: string): boolean =>
    [...auditsOf(device, log).values()].some((found) => found.length === 0);
  await until('the outcome of every audit', async () => {
    if (devices.some(isOpen)) log = await wholeLog(cluster, node);
    return !devices.some(isOpen);
  }).catch(() => undefined);
  return log;
}

function rootOf(leaves: readonly Uint8Array[]): Uint8Array {
  let row = leaves.map((leaf) => leafHash(leaf));
  while (row.length > 1) {
    const next: Uint8Array[] = [];
    for (let i = 0; i < row.length; i += 2) {
      const left = row[i] as Uint8Array;
      const right = row[i + 1];
      next.push(right === undefined ? left : nodeHash(left, right));
    }
    row = next;
  }
  return row[0] ?? new Uint8Array(0);
}

function checkReceipts(
  cluster: LabCluster,
  receipts: readonly Uint8Array[],
  logs: readonly (readonly Uint8Array[])[],
  problems: string[],
): void {
  const trust = trustOfGenesis(verifyGenesis(cluster.files.genesis, nodeVerifier).genesis);
  if (receipts.length === 0) problems.push('no certificate was received at all');
  for (const receipt of receipts) {
    const verdict = verifyCertificateBundle(null, receipt, trust, nodeVerifier);
    if (!verdict.ok) {
      problems.push(`a certificate does not verify: ${verdict.message}`);
      continue;
    }
    const { issuance, measurement } = decodeReceipt(receipt);
    for (const { leaf, index } of [issuance, measurement]) {
      logs.forEach((log, i) => {
        const own = log[index];
        if (own === undefined || hex(own) !== hex(leaf)) {
          problems.push(
            `leaf ${index} of certificate ${verdict.statement.sequence} is not in the log of ${cluster.names[i] ?? '?'}`,
          );
        }
      });
    }
  }
}

/** Checks that the device's audits are numbered 1…n, each with exactly one outcome. */
function checkSequences(
  device: string,
  log: readonly Uint8Array[],
  counts: Record<string, number>,
  problems: string[],
): void {
  let last = 0;
  for (const [sequence, found] of auditsOf(device, log)) {
    if (sequence !== last + 1) problems.push(`${device}: audit ${sequence} after ${last}`);
    last = sequence;
    for (const outcome of found) counts[outcome] = (counts[outcome] ?? 0) + 1;
    if (found.length !== 1)
      problems.push(`${device}: audit ${sequence} has ${found.length} outcomes (${found.join(', ')})`);
  }
}

/** The device's audits in the order in which they were measured, each with its outcomes. */
function auditsOf(device: string, log: readonly Uint8Array[]): ReadonlyMap<number, readonly string[]> {
  const outcomes = new Map<number, string[]>();
  for (const leaf of log) {
    const record = decode(leaf);
    if (!isMap(record) || record.get('device') !== device) continue;
    const sequence = record.get('sequence');
    if (typeof sequence !== 'number') continue;
    const outcome = outcomeOf(record);
    if (outcome === null && record.get('type') !== 'measurement') continue;
    const known = outcomes.get(sequence);
    const again = known !== undefined && record.get('type') === 'measurement' ? ['measured again'] : [];
    outcomes.set(sequence, [...(known ?? []), ...again, ...(outcome === null ? [] : [outcome])]);
  }
  return outcomes;
}

function outcomeOf(record: CborMap): string | null {
  switch (record.get('type')) {
    case 'certificate':
      return 'certified';
    case 'voided':
      return 'voided';
    case 'measurement': {
      const judgement = record.get('judgement');
      const verdict = judgement !== undefined && isMap(judgement) ? judgement.get('verdict') : null;
      return verdict === 'fail' || verdict === 'inconclusive' ? verdict : null;
    }
    default:
      return null;
  }
}
