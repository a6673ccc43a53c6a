/** The worker thread of the laboratory's reference clock: binds a UDP port, reports the port, and serves NTP until the thread is terminated. */

import { parentPort, workerData } from 'node:worker_threads';
import { refidFromText } from '#clock/core/packets/ntp-packet.js';
import { readMono } from '#clock/monotonic.js';
import type { ServedTime } from '#clock/ntp-server/served-time.js';
import { startNtpServer } from '#clock/ntp-server/server.js';
import { NS_PER_S } from '#base/time/types.js';
import {
  CONTROLS,
  kissCodes,
  type FromReferenceWorker,
  type ReferenceWorkerData,
} from './reference-server.js';

const { controls, base, host, port, key } = workerData as ReferenceWorkerData;

/** This timescale is the laboratory's true time by definition, so its bound is zero. */
function now(): ServedTime {
  const counted = readMono() + base + Atomics.load(controls, CONTROLS.offset);
  const midnight = Atomics.load(controls, CONTROLS.leap);
  const posixNs = midnight !== 0n && counted >= midnight ? counted - NS_PER_S : counted;
  return { posixNs, boundNs: 0n, leap: posixNs < midnight ? 1 : 0 };
}

const report = (message: FromReferenceWorker): void => parentPort?.postMessage(message);

startNtpServer({
  host,
  port,
  stratum: 1,
  refid: refidFromText('LAB'),
  now,
  kissCode: () => kissCodes[Number(Atomics.load(controls, CONTROLS.kiss))] ?? null,
  ...(key !== null && {
    authentication: { required: false, keyOf: (id) => (id === key.id ? key : undefined) },
  }),
}).then(
  (server) => report({ port: server.port }),
  (error: unknown) => report({ failed: (error as Error).message }),
);
