/** Runs a test TSA that connects with the options in a JSON file, waits until it may issue, and prints the number of its certificate. */

import { readFileSync } from 'node:fs';
import { connect, type ConnectOptions } from '#sdk/index.js';
import { TIMEOUT_MS } from '../../support/cluster/until.js';

const options = JSON.parse(readFileSync(process.argv[2] ?? '', 'utf8')) as ConnectOptions;
const tsa = connect({ ...options, trust: readFileSync('genesis') });
tsa.on('error', ({ message }) => console.log(message));
const { sequence } = await tsa.permitted(TIMEOUT_MS);
await tsa.close();
console.log(`certificate ${sequence}`);
