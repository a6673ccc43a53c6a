/** Tests the SDK's own npm package, installed in an otherwise empty folder as a TSA would install it. */

import { execFile } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import test from 'ava';
import { build } from 'esbuild';
import { findPackageRoot } from '#platform/files/package-root.js';
import { startCluster } from '../../support/sdk/real-cluster.js';

const run = promisify(execFile);
const root = findPackageRoot();
const folder = mkdtempSync(join(tmpdir(), 'taa sdk 時刻 '));
const project = join(folder, 'tsa');

test.before(async () => {
  await run(process.execPath, [join(root, 'scripts', 'pack-sdk.js'), folder], { cwd: folder });
  mkdirSync(project);
  writeFileSync(join(project, 'package.json'), '{ "name": "tsa", "private": true }');
  const [tarball = ''] = readdirSync(folder).filter((name) => name.endsWith('.tgz'));
  await run('npm', ['install', '--offline', '--no-audit', '--no-fund', join(folder, tarball)], {
    cwd: project,
  });
});
test.after.always(() => rmSync(folder, { recursive: true, force: true }));

test('the SDK is one small package without dependencies or native binaries', (t) => {
  const installed = join(project, 'node_modules');
  const names = readdirSync(installed).filter((name) => !name.startsWith('.'));
  t.deepEqual(names, ['taa-sdk']);
  const files = readdirSync(installed, { recursive: true, encoding: 'utf8' });
  t.deepEqual(
    files.filter((name) => name.endsWith('.node')),
    [],
  );
  const program = readFileSync(join(installed, 'taa-sdk', 'program.js'));
  t.true(program.length < 3_000_000, `${program.length} bytes`);
  const notices = readFileSync(join(installed, 'taa-sdk', 'THIRD-PARTY-NOTICES.txt'), 'utf8');
  for (const name of ['@grpc/grpc-js', 'protobufjs', 'long', '@noble/post-quantum'])
    t.regex(notices, new RegExp(`^${name} \\d`, 'm'));
});

test('the packed guides name only modules and pages that the package has', (t) => {
  const docs = join(project, 'node_modules', 'taa-sdk', 'docs');
  const names = readdirSync(docs);
  for (const name of names) {
    const text = readFileSync(join(docs, name), 'utf8');
    t.false(text.includes("from 'taa/"), name);
    const links = [...text.matchAll(/\]\((?!https:)([^)#]+)/g)].map(([, file = '']) => file);
    t.deepEqual(
      links.filter((file) => !existsSync(join(docs, file))),
      [],
      name,
    );
  }
});

const client = `
const { readFileSync } = require('node:fs');
const sdk = require('taa-sdk');
const { nodeVerifier, trustOfGenesis, verifyCertificateBundle, verifyGenesis } = require('taa-sdk/verify');

void (async () => {
  const { connect, InterlockClosedError } = await import('taa-sdk');
  const { trust, ...options } = JSON.parse(readFileSync('options.json', 'utf8'));
  const genesis = Buffer.from(trust, 'base64');
  const client = connect({ ...options, trust: genesis });
  try {
    client.assertMayIssue();
  } catch (error) {
    if (!(error instanceof sdk.InterlockClosedError) || InterlockClosedError !== sdk.InterlockClosedError) throw error;
  }
  const { sequence } = await client.permitted(60_000);
  const { receipt, measuredAt } = client.lastCertificate();
  const report = await client.report('2026-11').catch(({ code }) => code);
  await client.close();
  const { ok } = verifyCertificateBundle(null, receipt, trustOfGenesis(verifyGenesis(genesis, nodeVerifier).genesis), nodeVerifier);
  console.log(JSON.stringify({ sequence, ok, report, measuredAt: String(measuredAt) }));
})();
`;

test('a bundled SDK connects without proto/', async (t) => {
  const { options } = await startCluster(t, ['n1', 'n2']);
  const { cluster, endpoints, tls, trust } = options;
  const given = { cluster, endpoints, tls, store: 'store', trust: Buffer.from(trust).toString('base64') };
  writeFileSync(join(project, 'options.json'), JSON.stringify(given));
  writeFileSync(join(project, 'client.cjs'), client);
  const { stdout } = await run(process.execPath, ['client.cjs'], { cwd: project, timeout: 90_000 });
  const told = JSON.parse(stdout) as Record<string, unknown>;
  // On a busy machine the first audit may be inconclusive.
  t.true(told['ok'] === true && (told['sequence'] as number) >= 1, stdout);
  t.is(told['report'], 'NOT_FOUND', 'it knows the other services, too');
  // More than 2^53: 64-bit numbers are whole.
  const ahead = BigInt(told['measuredAt'] as string) - BigInt(Date.now()) * 1_000_000n;
  t.true(ahead > -120_000_000_000n && ahead < 60_000_000_000n, `${ahead}`);
});

test('a program gets its permission from an SDK that esbuild has bundled into an ES module', async (t) => {
  const { options } = await startCluster(t, ['n1', 'n2']);
  const { cluster, endpoints, tls, trust } = options;
  const contents = `import { connect } from 'taa-sdk';
    import { verifyGenesis, nodeVerifier } from 'taa-sdk/verify';
    const trust = Uint8Array.of(${trust.join()});
    const client = connect({ ...${JSON.stringify({ cluster, endpoints, tls })}, trust, store: 'bundled-store' });
    await client.permitted(60_000);
    console.log(client.now().state, 'genesis' in verifyGenesis(trust, nodeVerifier));
    await client.close();`;
  // Outside the project, where no package can be found.
  const outfile = join(folder, 'bundled.mjs');
  await build({
    stdin: { contents, resolveDir: project },
    bundle: true,
    platform: 'node',
    format: 'esm',
    outfile,
  });
  const { stdout } = await run(process.execPath, [outfile], { cwd: folder, timeout: 90_000 });
  t.is(stdout, 'synchronised true\n');
});

const compiled: readonly (readonly [resolution: string, module: string, files: readonly string[]])[] = [
  ['node16', 'node16', ['module.mts', 'script.cts']],
  ['nodenext', 'nodenext', ['module.mts', 'script.cts']],
  ['bundler', 'esnext', ['module.mts']],
];

test('its types stand alone: for node16, nodenext and bundler, from modules and from CommonJS', async (t) => {
  const esm = `
import { connect, taiNs, type ConnectOptions, type VerifiedCertificate } from 'taa-sdk';
import { connect as same } from 'taa-sdk/sdk';
import { covers, decodeStatement, nodeVerifier, trustOfGenesis, verifyCertificateBundle, verifyGenesis } from 'taa-sdk/verify';
export const clock: ConnectOptions['clock'] = { timescale: 'tai', now: () => taiNs(1n) };
export const check = (genesis: Uint8Array, { receipt, measuredAt }: VerifiedCertificate): boolean => {
  const trust = trustOfGenesis(verifyGenesis(genesis, nodeVerifier).genesis);
  // An instant of one part is an instant of the other.
  return covers(decodeStatement(receipt), measuredAt) && verifyCertificateBundle(null, receipt, trust, nodeVerifier).ok;
};
// @ts-expect-error: no type is \`any\`
export const wrong: number = connect === same ? connect : same;
`;
  writeFileSync(join(project, 'module.mts'), esm);
  writeFileSync(
    join(project, 'script.cts'),
    "import sdk = require('taa-sdk');\nexport const may = (client: sdk.TsaClient): sdk.Permission => client.assertMayIssue();\n",
  );
  const tsc = join(root, 'node_modules', 'typescript-7', 'bin', 'tsc');
  for (const [resolution, module, files] of compiled) {
    const options = ['--noEmit', '--strict', '--skipLibCheck', 'false', '--target', 'es2022'];
    const chosen = ['--moduleResolution', resolution, '--module', module];
    const { stdout } = await run(process.execPath, [tsc, ...options, ...chosen, ...files], {
      cwd: project,
    }).catch((error: unknown) => error as { stdout: string });
    t.is(stdout, '', resolution);
  }
});
