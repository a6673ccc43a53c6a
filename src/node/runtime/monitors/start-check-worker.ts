/**
 * The worker thread in which ./start-check.ts reads the files that a restart needs. Decrypting the keys takes most of a second, and would
 * delay heartbeats.
 */

import { parentPort, workerData } from 'node:worker_threads';
import { operatorMessage } from '#platform/program/failure.js';
import { readGenesis, requireConfigFitsGenesis } from '../config/genesis-file.js';
import { readConfig } from '../config/index.js';
import { openCredentials, readIssuingFiles } from '../keys/credentials.js';
import { readLeapList } from '../timekeeping/leap-list.js';

/** Why a start with this configuration file would fail; null if it would not. */
function obstacleOf(file: string): string | null {
  try {
    const config = readConfig(file);
    const { genesis } = readGenesis(config);
    requireConfigFitsGenesis(config, genesis);
    const { keys } = openCredentials(config, genesis.genesis);
    keys.source('log');
    readIssuingFiles(keys);
    readLeapList(config.clock.leapSeconds);
    return null;
  } catch (error) {
    return operatorMessage(error);
  }
}

parentPort?.postMessage(obstacleOf(workerData as string));
