// `npm run release -- DIR` builds every package of a release, with a software bill of materials and checksums.
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { destinationOf, readCommandLine, wrongUse } from './command-line.js';

const usage = `usage: npm run release -- [--node FOLDER] [--prebuilt-rocksdb] DIR
Writes all packages of taad, taa-agent and the SDK, a CycloneDX SBOM for each, and SHA256SUMS to DIR, which must be new or empty.
  --node FOLDER       the Node that the Debian packages and images bring along; by default the one that runs this
  --prebuilt-rocksdb  saves the compilation of RocksDB, for a trial`;
const { values, positionals } = readCommandLine(usage, {
  node: { type: 'string' },
  'prebuilt-rocksdb': { type: 'boolean' },
});
if (positionals.length === 0) wrongUse(usage, 'give one directory');
const destination = destinationOf(usage, positionals);
// The checksums would vouch for whatever else lies there.
if (existsSync(destination) && readdirSync(destination).length > 0)
  wrongUse(usage, `${destination} is not empty`);

const root = join(import.meta.dirname, '..');

/** Ends this process if the script fails, which has then said why. */
function pack(script, ...args) {
  const command = [join('scripts', script), ...args, destination];
  const { error, status } = spawnSync(process.execPath, command, { cwd: root, stdio: 'inherit' });
  if (error) throw error;
  if (status !== 0) process.exit(status ?? 1);
}

/** A line as `sha256sum --check` reads it. */
const checksumLine = (file) =>
  `${createHash('sha256')
    .update(readFileSync(join(destination, file)))
    .digest('hex')}  ${file}\n`;

const withNode = ['--deb', '--image', ...(values.node === undefined ? [] : ['--node', resolve(values.node)])];
if (values['prebuilt-rocksdb']) withNode.push('--prebuilt-rocksdb');
for (const program of [[], ['--agent']]) {
  pack('pack-release.js', ...program, ...withNode);
  pack('pack-release.js', ...program);
}
pack('pack-sdk.js');
// Written last, so that a directory with this file holds a whole release.
writeFileSync(join(destination, 'SHA256SUMS'), readdirSync(destination).sort().map(checksumLine).join(''));
console.log('SHA256SUMS');
