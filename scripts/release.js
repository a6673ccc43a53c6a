// `npm run release -- DIR` builds every package of a release, with a software bill of materials and checksums.
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { readCommandLine, wrongUse } from './command-line.js';
import { findNode } from './pack/program.js';

const usage = `usage: npm run release -- [--node FOLDER] DIR
Writes all packages of taad, taa-agent and the SDK, a CycloneDX SBOM and SHA256SUMS to DIR, which must be new or empty.
  --node FOLDER    the Node that the Debian packages and images bring along; by default the one that runs this`;
const { values, positionals } = readCommandLine(usage, { node: { type: 'string' } });
if (positionals.length !== 1) wrongUse(usage, 'give one directory');
const destination = resolve(positionals[0]);
// The checksums would vouch for whatever else lies there.
if (existsSync(destination) && readdirSync(destination).length > 0)
  wrongUse(usage, `${destination} is not empty`);

const root = join(import.meta.dirname, '..');
const { name, version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));

/** Development dependencies of which the build copies parts into the packages: the font, the plots, and the browser's cryptography. */
const copiedIn = ['@expo-google-fonts/biz-udpgothic', 'uplot', '@noble/curves', '@noble/hashes'];

/** Ends this process if the command fails, which has then said why. */
function run(command, args, output = 'inherit') {
  const stdio = ['ignore', output, 'inherit'];
  const { error, status, stdout } = spawnSync(command, args, { cwd: root, stdio, maxBuffer: 2 ** 26 });
  if (error) throw error;
  if (status !== 0) process.exit(status ?? 1);
  return stdout;
}

const pack = (script, ...args) => run(process.execPath, [join('scripts', script), ...args, destination]);
const npmSbom = (...args) => JSON.parse(run('npm', ['sbom', '--sbom-format', 'cyclonedx', ...args], 'pipe'));

function billOfMaterials() {
  const sbom = npmSbom('--omit', 'dev', '--sbom-type', 'application');
  // npm takes the name of the checkout's folder.
  sbom.metadata.component.name = name;
  const node = findNode(values.node).version.replace(/^v/, '');
  const added = [
    ...npmSbom().components.filter((component) => copiedIn.includes(component.name)),
    {
      'bom-ref': `node@${node}`,
      type: 'platform',
      name: 'node',
      version: node,
      purl: `pkg:generic/node@${node}`,
    },
  ].map((component) => ({ ...component, scope: 'required' }));
  sbom.components.push(...added);
  const own = sbom.dependencies.find(({ ref }) => ref === sbom.metadata.component['bom-ref']);
  own.dependsOn.push(...added.map((component) => component['bom-ref']));
  return sbom;
}

/** A line as `sha256sum --check` reads it. */
const checksumLine = (file) =>
  `${createHash('sha256')
    .update(readFileSync(join(destination, file)))
    .digest('hex')}  ${file}\n`;

const withNode = ['--deb', '--image', ...(values.node === undefined ? [] : ['--node', resolve(values.node)])];
for (const program of [[], ['--agent']]) {
  pack('pack-release.js', ...program, ...withNode);
  pack('pack-release.js', ...program);
}
pack('pack-sdk.js');
const sbomFile = `${name}-${version}.cdx.json`;
writeFileSync(join(destination, sbomFile), `${JSON.stringify(billOfMaterials(), null, 2)}\n`);
// Written last, so that a directory with this file holds a whole release.
writeFileSync(join(destination, 'SHA256SUMS'), readdirSync(destination).sort().map(checksumLine).join(''));
console.log(`${sbomFile}\nSHA256SUMS`);
