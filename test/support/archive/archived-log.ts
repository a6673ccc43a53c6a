/** Builds a log with real signatures that tests export as an archive, and kinds of damage that the TypeScript and Python verifiers must both report. */

import { cpSync, readdirSync, readFileSync, renameSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { Ledger } from '#audit/ledger.js';
import { exportArchive, type ExportSource } from '#operations/auditor/archive/export.js';
import { ledgerLog } from '#operations/auditor/offline/ledger-log.js';
import { encodeDetails } from '#state-machine/subscribers/details.js';
import { concat } from '#base/bytes.js';
import { encode } from '#base/cbor.js';
import { sha256 } from '#base/crypto.js';
import { MemoryLedgerStore } from '../audit/memory-ledger-store.js';
import { S } from '../state-machine/cluster.js';
import { directoryFor } from '../directory-for.js';
import { taactl } from '../taactl/run.js';
import { AuditedDevice } from '../evidence/audited-device.js';
import type { HasTeardown } from '../teardown.js';

export class ArchivedLog {
  readonly tsa: AuditedDevice;
  /** Signed once, because each signature gives other bytes. */
  readonly genesisFile: Uint8Array;
  /** When each audit was measured. */
  readonly audits: bigint[] = [];
  #details: Uint8Array | null = null;

  /** @param of a state machine version, or a device whose log has been written already */
  constructor(of: number | AuditedDevice = 7) {
    this.tsa = typeof of === 'number' ? new AuditedDevice(of) : of;
    this.genesisFile = this.tsa.genesisFile;
  }

  audit(count: number): this {
    for (let made = 0; made < count; made++) {
      this.tsa.wait(60n * S);
      this.audits.push(this.tsa.audit());
    }
    return this;
  }

  /** Fills the log with records that cost little, because they bypass the state machine. @param bytes of padding in each */
  growTo(size: number, bytes = 0): this {
    const { leaves, now: time, index } = this.tsa.cluster;
    const rnd = Buffer.alloc(16);
    const data = new Uint8Array(bytes);
    while (leaves.length < size) {
      rnd.writeUInt32BE(leaves.length);
      leaves.push(encode({ v: 1, type: 'labItem', ret: 'laboratory', time, index, node: 'n1', rnd, data }));
    }
    return this;
  }

  /** Replaces the subscriber's details. @returns the hash of their body */
  nameSubscriber(name: string): Uint8Array {
    const body = encodeDetails({ name, language: 'en', contacts: [] });
    const bodySalt = this.tsa.cluster.random.bytes(16);
    const replaces = this.#details;
    const details = sha256(concat([bodySalt, body]));
    this.tsa.order(
      { command: 'setSubscriber', subscriber: 's-1', replaces, details, again: null },
      { body, bodySalt },
    );
    return (this.#details = details);
  }

  /** The log as it is now. */
  async source(): Promise<ExportSource> {
    const ledger = Ledger.restore(null, new MemoryLedgerStore());
    for (const leaf of this.tsa.cluster.leaves) ledger.append(leaf);
    const log = this.tsa.log();
    const { genesisFile } = this;
    return { ...ledgerLog(ledger, log), genesisFile, newest: await log.checkpoint() };
  }

  /** Exports it into a new directory, beside which lies the file `genesis`. */
  async exported(t: HasTeardown): Promise<string> {
    const path = join(directoryFor(t, 'taa-archive-'), 'archive');
    writeFileSync(genesisBeside(path), this.genesisFile);
    await exportArchive(path, await this.source());
    return path;
  }
}

export const genesisBeside = (archive: string): string => join(archive, '..', 'genesis');

export const filesIn = (root: string): readonly string[] =>
  readdirSync(root, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => relative(root, join(entry.parentPath, entry.name)))
    .sort();

export interface Verified {
  readonly code: number;
  readonly verdict: string;
  readonly findings: readonly { readonly code?: string; readonly where: string; readonly detail: string }[];
  readonly anchors?: {
    readonly coverage: readonly Readonly<Record<string, unknown>>[];
    readonly unverified: readonly unknown[];
  };
}

export async function verified(path: string, ...more: readonly string[]): Promise<Verified> {
  const ran = await taactl([
    'archive',
    'verify',
    path,
    '--genesis',
    genesisBeside(path),
    '-o',
    'json',
    ...more,
  ]);
  if (ran.out === '') throw new Error(ran.err);
  return { ...(ran.json() as unknown as Verified), code: ran.code };
}

export interface Damage {
  readonly what: string;
  /** What a verifier must name, and nothing else. */
  readonly named: readonly string[];
  /** @returns a function that undoes it */
  readonly plant: () => () => void;
}

/** Each of these files missing, truncated and altered, and each swapped with the next one. */
export function damages(root: string, files: readonly string[]): readonly Damage[] {
  const path = (file: string): string => join(root, file);
  const damage = (what: string, touched: readonly string[], act: () => void, named = touched): Damage => ({
    what: `${touched.join(' and ')} ${what}`,
    named: [...named].sort(),
    plant: () => {
      const saved = touched.map((file) => [file, readFileSync(path(file))] as const);
      act();
      return () => saved.forEach(([file, bytes]) => writeFileSync(path(file), bytes));
    },
  });
  const swap = (one: string, other: string): void => {
    renameSync(path(one), path('swapped'));
    cpSync(path(other), path(one));
    renameSync(path('swapped'), path(other));
  };
  return files.flatMap((file, at) => {
    const bytes = readFileSync(path(file));
    const middle = bytes.length >> 1;
    const altered =
      bytes.length === 0 ? Uint8Array.of(1) : bytes.map((byte, i) => (i === middle ? byte ^ 1 : byte));
    const next = files[at + 1];
    return [
      damage('missing', [file], () => rmSync(path(file)), [file.replace(/^(bodies\/\w+)\.\w+$/, '$1.*')]),
      damage('altered', [file], () => writeFileSync(path(file), altered)),
      ...(bytes.length === 0 ? [] : [damage('truncated', [file], () => truncateSync(path(file), middle))]),
      ...(next === undefined ? [] : [damage('swapped', [file, next], () => swap(file, next))]),
    ];
  });
}

/** One or two files of each kind, in an order in which neighbours do not depend on each other. */
export function filesOfEveryKind(root: string): readonly string[] {
  const all = filesIn(root);
  const kinds = [
    /^ARCHIVE$/,
    /^tile\/entries\/000$/,
    /^tile\/entries\/001$/,
    /^tile\/entries\/.*\.p\//,
    /^README/,
    /^tile\/0\/000$/,
    /^tile\/0\/001$/,
    /^bodies\//,
    /^tile\/0\/.*\.p\//,
    /^tile\/1\/.*\.p\//,
    /^docs\/formats/,
    /^genesis$/,
    /^verifier\/cbor/,
    /^checkpoint$/,
    /^exports\/.*members$/,
    /^exports\/.*registrations$/,
    /^exports\/.*checkpoint$/,
  ];
  return kinds.map((kind) => {
    const file = all.find((name) => kind.test(name));
    if (file === undefined) throw new Error(`the archive has no file like ${kind.source}`);
    return file;
  });
}
