/** Made the golden status with its genesis, once. Its keys are random, so it refuses to replace them. */

import { writeFileSync } from 'node:fs';
import { fixture } from '../../evidence/fixtures.js';
import { signingCluster } from './signed-status.js';

const { genesisFile, signed } = signingCluster();
writeFileSync(fixture('formats/status-genesis.cbor'), genesisFile, { flag: 'wx' });
writeFileSync(fixture('formats/status.json'), signed(), { flag: 'wx' });
