/**
 * Generates the golden file of the TAA's signed service status, with its genesis. The keys are random, so the program refuses to replace
 * existing files.
 */

import { writeFileSync } from 'node:fs';
import { fixture } from '../../evidence/fixtures.js';
import { signingCluster } from './signed-status.js';

const { genesisFile, signed } = signingCluster();
writeFileSync(fixture('formats/status-genesis.cbor'), genesisFile, { flag: 'wx' });
writeFileSync(fixture('formats/status.json'), signed(), { flag: 'wx' });
