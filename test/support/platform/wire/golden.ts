/** Holds the contents of the golden files of the wire formats: the messages between nodes, and the data that a TSA signs and stores. */

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { encodeClockGossip } from '#node/core/cluster-time/cluster-time.js';
import { encodeMessage } from '#raft/codec.js';
import type { Stop } from '#sdk/core/interlock.js';
import { readingsStatement, stopStatement } from '#sdk/core/statements.js';
import { StopStore } from '#sdk/store/stop-store.js';
import { builtinLeapTable, taiMinusUtcAt } from '#base/time/leap-table.js';
import { formatJst, formatUtc } from '#base/time/utc-label.js';
import { NS_PER_S, taiNs, type TaiNs } from '#base/time/types.js';
import { posixSeconds } from '#base/calendar.js';
import { messages, sender } from '../../raft/every-message.js';

const ascii = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, 'utf8'));
const bytes = (length: number, first: number): Uint8Array =>
  Uint8Array.from({ length }, (_, at) => (first + at) & 0xff);

/** Of the golden key file. */
export const passphrase = ascii('golden');

/** 2016-12-31T23:59:60 UTC: the second that most representations cannot name. */
const INSERTED = taiNs(1_483_228_836n * NS_PER_S);

/** Around the inserted second: before it, in its middle, after it. */
export const instants: readonly TaiNs[] = [
  taiNs(INSERTED - 1n),
  taiNs(INSERTED + NS_PER_S / 2n),
  taiNs(INSERTED + NS_PER_S),
];

/** One line an instant: TAI ns, TAI − UTC, UTC label, JST label, POSIX seconds. */
export const instantLine = (tai: TaiNs): string => {
  const offset = taiMinusUtcAt(tai, builtinLeapTable);
  const labels = [formatUtc(tai, builtinLeapTable), formatJst(tai, builtinLeapTable)];
  return [tai, offset, ...labels, posixSeconds(tai, offset)].join(' ');
};

export const clockWord = {
  earliest: taiNs(INSERTED - 7n),
  latest: taiNs(INSERTED + 5n),
  certain: true,
  stamps: true,
};

export const readings = {
  cluster: 'taa.example.jp',
  device: 'd-0123456789abcdef',
  session: bytes(16, 0x10),
  request: 3,
  timescale: 'tai',
  readings: [0, 1, 2, 3].map((at) => ({
    nonce: bytes(16, 0x20 + at),
    received: taiNs(INSERTED + BigInt(at) * 1_000_000n),
    transmitted: taiNs(INSERTED + BigInt(at) * 1_000_000n + 40_000n),
  })),
} as const;

/** What `taad recover` prints of a node, and `taactl recovery order` reads. */
export const outline = {
  cluster: readings.cluster,
  node: 'tokyo',
  directory: '12c73f0831d48672bb973f6068858fe4',
  lastIndex: 61,
  lastTerm: 1,
  logSize: 60,
  lost: ['osaka', 'fukuoka'],
  needs: { keys: 2, sites: 2 },
};

export const stop: Stop = { order: 41, reason: 'clock under repair' };

/** The file that the SDK keeps while a stop stands. */
async function stopFile(): Promise<Uint8Array> {
  const directory = mkdtempSync(join(tmpdir(), 'taa-stop-'));
  try {
    const store = new StopStore(directory, readings.cluster);
    await store.store(stop);
    return new Uint8Array(readFileSync(store.file));
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/** By name below test/fixtures/formats; every one is the same at every making. */
export async function golden(): Promise<ReadonlyMap<string, Uint8Array>> {
  const raft = messages.map(
    (message) => `${message.kind} ${Buffer.from(encodeMessage(sender, message)).toString('hex')}\n`,
  );
  return new Map([
    ['instants.txt', ascii(instants.map((tai) => `${instantLine(tai)}\n`).join(''))],
    ['raft-messages.txt', ascii(raft.join(''))],
    ['clock/gossip.cbor', encodeClockGossip({ ...clockWord, state: 'synchronised' })],
    ['tsa/readings.cbor', readingsStatement(readings)],
    ['tsa/stopped.cbor', stopStatement(readings.cluster, stop.order, INSERTED)],
    ['tsa/STOP', await stopFile()],
    ['recovery-outline.yaml', ascii(stringify(outline))],
  ]);
}
