/**
 * A node's NTP thread. It reads the clock from shared memory, and sends the main thread one message a second, however many datagrams arrive.
 * A flood therefore never reaches the thread that sends Raft's heartbeats.
 */

import { getPriority, setPriority } from 'node:os';
import { parentPort, workerData } from 'node:worker_threads';
import { ClockReader } from '#clock/reader.js';
import { DISTRIBUTED_TIME_REFID, servedTimeOf, type ServedTime } from '#clock/ntp-server/served-time.js';
import { startNtpServer, type NtpExchange } from '#clock/ntp-server/server.js';
import { nextLeap } from '#base/time/leap-table.js';
import { clockReason, isContradicted, DAY, durNs, NS_PER_S, taiNs } from '#base/time/types.js';
import type { DeviceKey } from './keys.js';
import { NtpUsage } from './usage.js';
import { noCounts, type FromNtpWorker, type NtpWorkerData, type ToNtpWorker } from './worker-protocol.js';

const REPORT_MS = 1_000;
/** The references are of stratum 1. */
const STRATUM = 2;
/** Added to the nice value, so that under a flood consensus and the clock get the processor first. */
const NICE_INCREMENT = 5;

const { listen, clock } = workerData as NtpWorkerData;
const reader = new ClockReader(clock);
const counts = noCounts();
let table = clock.table;
let keys = new Map<number, DeviceKey>();
let usage = new NtpUsage();
/** The instant that `now` last returned, in TAI. */
let servedAt = taiNs(0n);

function now(): ServedTime | null {
  const reading = reader.reading();
  if (clockReason(reading.state) !== null || isContradicted(reading)) return null;
  servedAt = reading.best;
  const leap = nextLeap(table, servedAt);
  const isNear = leap !== null && leap.at - servedAt <= DAY + NS_PER_S;
  return servedTimeOf(reading, isNear ? leap.after - leap.before : 0);
}

function count(exchange: NtpExchange): void {
  if (exchange.outcome !== 'answered') {
    counts[exchange.outcome] += 1;
    return;
  }
  const { time, keyId } = exchange;
  counts[time === null ? 'unsynchronised' : 'served'] += 1;
  const device = keys.get(keyId ?? 0)?.device;
  if (time === null || device === undefined) return;
  const day = Number(time.posixNs / DAY);
  usage.add({ device, day, first: servedAt, last: servedAt, responses: 1, bound: durNs(time.boundNs) });
}

const send = (message: FromNtpWorker): void => parentPort?.postMessage(message);

function report(): void {
  send({ kind: 'usage', usage: usage.all, counts });
  usage = new NtpUsage();
}

// Only on Linux does a thread have a priority of its own. Lowering it needs no permission.
if (process.platform === 'linux') setPriority(Math.min(19, getPriority() + NICE_INCREMENT));

// A failure to bind reaches the main thread as this thread's error.
const server = await startNtpServer({
  ...listen,
  stratum: STRATUM,
  refid: DISTRIBUTED_TIME_REFID,
  now,
  authentication: { required: true, keyOf: (id) => keys.get(id) },
  onExchange: count,
});
const timer = setInterval(report, REPORT_MS);
send({ kind: 'listening', port: server.port });

parentPort?.on('message', (message: ToNtpWorker) => {
  if (message.kind === 'configure') {
    keys = new Map(message.keys.map((key) => [key.id, key]));
    reader.table = table = message.table;
    return;
  }
  clearInterval(timer);
  void server.close().then(() => {
    report();
    parentPort?.close();
  });
});
