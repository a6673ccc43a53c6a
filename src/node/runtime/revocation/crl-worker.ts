/** Answers one `CrlQuestion`, and ends. */

import { parentPort, workerData } from 'node:worker_threads';
import { readCrls, type CrlQuestion } from './crl-reading.js';

parentPort?.postMessage(await readCrls(workerData as CrlQuestion));
