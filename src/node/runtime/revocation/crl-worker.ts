/** The worker thread that looks up time-stamping units in their CRLs (./crl-reading.ts). It answers one `CrlQuestion`, and exits. */

import { parentPort, workerData } from 'node:worker_threads';
import { readCrls, type CrlQuestion } from './crl-reading.js';

parentPort?.postMessage(await readCrls(workerData as CrlQuestion));
