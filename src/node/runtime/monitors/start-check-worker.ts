/** The worker thread that reads what a start would read. Decrypting the keys takes most of a second, which a leader cannot spare. */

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
