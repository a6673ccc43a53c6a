/** The thread of the laboratory reference: binds, reports the port, and answers requests until it is terminated. */

import { createSocket, type RemoteInfo } from 'node:dgram';
import { parentPort, workerData } from 'node:worker_threads';
import {
  MODE_CLIENT,
  MODE_SERVER,
  appendMac,
  decodeNtp,
  encodeNtp,
  ntpFromPosixNs,
  refidFromText,
} from '../clock/core/packets/ntp-packet.js';
import { macIsGood, makeMac } from '../clock/mac.js';
import { readMono } from '../clock/monotonic.js';
import { NS_PER_S } from '../time/types.js';
import {
  CONTROLS,
  kissCodes,
  type FromReferenceWorker,
  type ReferenceWorkerData,
} from './reference-server.js';

const REFID = refidFromText('LAB');
/** 2^-29 s, about 2 ns: the resolution of the monotonic clock. */
const PRECISION = -29;
/** 16.16 seconds, about 15 µs: the time stamps are taken by software. */
const ROOT_DISPERSION = 1;

const { controls, base, host, port, key } = workerData as ReferenceWorkerData;
const socket = createSocket('udp4');

const LEAP_INSERT = 1;

/** POSIX nanoseconds of this timescale. */
function now(): bigint {
  const counted = readMono() + base + Atomics.load(controls, CONTROLS.offset);
  const midnight = Atomics.load(controls, CONTROLS.leap);
  return midnight !== 0n && counted >= midnight ? counted - NS_PER_S : counted;
}

function answer(bytes: Uint8Array, from: RemoteInfo): void {
  const received = now();
  const decoded = decodeNtp(bytes);
  // Anything that is not a client's request gets no response.
  if (from.port === 0 || !decoded.ok) return;
  const { version, mode, poll, transmit } = decoded.packet;
  if (mode !== MODE_CLIENT || version < 3 || version > 4) return;
  const keyed = key !== null && decoded.mac !== null;
  if (keyed && !macIsGood(key, decoded.covered, decoded.mac)) return;
  const kiss = kissCodes[Number(Atomics.load(controls, CONTROLS.kiss))] ?? null;
  const header = encodeNtp({
    leap: received < Atomics.load(controls, CONTROLS.leap) ? LEAP_INSERT : 0,
    version,
    mode: MODE_SERVER,
    stratum: kiss === null ? 1 : 0,
    poll,
    precision: PRECISION,
    rootDelay: 0,
    rootDispersion: ROOT_DISPERSION,
    refid: kiss === null ? REFID : refidFromText(kiss),
    reference: ntpFromPosixNs(received),
    origin: transmit,
    receive: ntpFromPosixNs(received),
    transmit: ntpFromPosixNs(now()),
  });
  socket.send(keyed ? appendMac(header, makeMac(key, header)) : header, from.port, from.address);
}

const notifyParent = (message: FromReferenceWorker): void => parentPort?.postMessage(message);

// Later errors are those of sending: the client is gone, and nobody waits for the response.
socket.on('error', (error) => notifyParent({ failed: error.message }));
socket.on('message', answer);
socket.bind(port, host, () => notifyParent({ port: socket.address().port }));
