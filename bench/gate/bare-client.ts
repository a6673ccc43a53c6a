/** The least that a program with the SDK can do to have the host's clock audited, as docs/guides/tsa/sdk.md shows it. Argument: its options. */

import { builtinLeapTable, connect, taiFromPosixNs, type ConnectOptions } from '#sdk/index.js';

const options = JSON.parse(process.argv[2] ?? '') as Omit<ConnectOptions, 'trust'> & {
  readonly trust: string;
};
const now = () => taiFromPosixNs(BigInt(Date.now()) * 1_000_000n, builtinLeapTable);

await connect({
  ...options,
  trust: Buffer.from(options.trust, 'base64'),
  clock: { timescale: 'utc', now },
}).permitted();
console.log('ready');
