/**
 * Tests that two ways of installing with npm give the same working programs and libraries, outside any checkout: from git into a project,
 * and globally from a package file. The folders have names that are hard to quote, and npm runs the install scripts of all packages, as it
 * does by default.
 */

import { execFile } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import test from 'ava';
import { findPackageRoot } from '#platform/files/package-root.js';
import { npmEnvironment } from '../../support/cluster/builds/npm-environment.js';

const root = findPackageRoot();
const folder = mkdtempSync(join(tmpdir(), 'taa 導入 '));
const { version, scripts } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
  readonly version: string;
  readonly scripts: object;
};

test.after.always(() => rmSync(folder, { recursive: true, force: true }));

/** Without what npm set for the run of this test: it says nothing to the npm of another folder. */
const environment = Object.fromEntries(
  Object.entries(npmEnvironment).filter(
    ([name]) =>
      !/^npm_(config_(ignore_scripts|loglevel|\w*prefix|package|call)$|package|lifecycle|command)/i.test(
        name,
      ),
  ),
);

async function run(cwd: string, program: string, ...args: readonly string[]): Promise<string> {
  const { stdout } = await promisify(execFile)(program, args, { cwd, env: environment, maxBuffer: 2 ** 26 });
  return stdout.trim();
}

const install = (cwd: string, ...what: readonly string[]): Promise<string> =>
  run(cwd, 'npm', 'install', '--prefer-offline', '--no-audit', '--no-fund', ...what);

function newFolder(...path: readonly string[]): string {
  const made = join(folder, ...path);
  mkdirSync(made, { recursive: true });
  return made;
}

/** Makes a git repository of the folder. @returns its address for npm */
async function commitAll(path: string): Promise<string> {
  const git = (...args: readonly string[]): Promise<string> =>
    run(path, 'git', '-c', 'user.name=test', '-c', 'user.email=test@taa.example', ...args);
  await git('init', '--quiet');
  await git('add', '--all');
  await git('commit', '--quiet', '--message', 'everything');
  return `git+${pathToFileURL(path).href}`;
}

/** The engine that a new node of an installed package gets. */
function engineOf(installed: string): Promise<string> {
  const store = pathToFileURL(join(installed, 'dist', 'src', 'node', 'store', 'index.js')).href;
  const program = `console.log((await (await import('${store}')).chooseEngine({})).engine)`;
  return run(folder, process.execPath, '--input-type=module', '--eval', program);
}

const usesLibraries = `
import { connect } from 'taa/sdk';
import { verifyReceipt } from 'taa/verify';
console.log(typeof connect, typeof verifyReceipt);
`;

test.serial('a package from git has the programs and the libraries', async (t) => {
  // Tests and benchmarks are not installed, and compiling them would be half of the build.
  const left = /^(\.git|node_modules|dist|coverage|lab-data|bench|test\/(?!second-verifier).*)$/;
  const clone = join(folder, 'clone');
  cpSync(root, clone, { recursive: true, filter: (path) => !left.test(relative(root, path)) });
  const repository = await commitAll(clone);
  const project = newFolder('project');
  writeFileSync(join(project, 'package.json'), '{ "name": "project", "private": true }');
  await install(project, repository);
  await run(project, 'npm', 'ci', '--dry-run', '--prefer-offline');
  for (const program of ['taad', 'taactl'])
    t.is(await run(project, join('node_modules', '.bin', program), '--version'), version);
  writeFileSync(join(project, 'program.mjs'), usesLibraries);
  t.is(await run(project, process.execPath, 'program.mjs'), 'function function');
  t.is(await engineOf(join(project, 'node_modules', 'taa')), 'rocksdb');
});

test.serial('a global installation from git is refused with the reason', async (t) => {
  // Without dependencies, which npm would install before it runs the script that refuses.
  const clone = newFolder('scripts only');
  cpSync(join(root, 'scripts'), join(clone, 'scripts'), { recursive: true });
  writeFileSync(
    join(clone, 'package.json'),
    JSON.stringify({ name: 'taa', version, type: 'module', scripts }),
  );
  const repository = await commitAll(clone);
  const refused = await t.throwsAsync(install(folder, '--global', '--prefix', folder, repository));
  t.regex(refused.message, /npm cannot install from git for the whole machine/);
});

test.serial('a tarball installs without compiling RocksDB, and brings the laboratory', async (t) => {
  const packed = await run(folder, process.execPath, join(root, 'scripts', 'pack-release.js'), folder);
  const prefix = newFolder('everybody');
  // There on every machine; npm needs it for its question of scripts.
  newFolder('everybody', 'lib');
  // Without a question for scripts to approve.
  await install(folder, '--global', '--prefix', prefix, '--strict-allow-scripts', join(folder, packed));

  const dist = join(prefix, 'lib', 'node_modules', 'taa', 'dist');
  const files = readdirSync(dist, { recursive: true, encoding: 'utf8' });
  t.deepEqual([...new Set(files.map((name) => name.split('/')[0]))].sort(), ['cmd', 'src'], 'no tests');
  const isWhole = (name: string): boolean =>
    readFileSync(join(dist, name), 'utf8').includes('"sourcesContent":["');
  const pointless = files.filter((name) => name.endsWith('.map') && !isWhole(name));
  t.deepEqual(pointless, [], 'source maps that point nowhere');

  t.is(await engineOf(join(dist, '..')), 'rocksdb');
  const koffi = join(dist, '..', 'node_modules', 'koffi');
  t.notRegex(readFileSync(join(koffi, 'package.json'), 'utf8'), /"scripts"/);
  await run(
    folder,
    process.execPath,
    join(dist, 'src', 'platform', 'pki', 'signers', 'pkcs11', 'cryptoki.js'),
  );

  const taad = join(prefix, 'bin', 'taad');
  const script = join(dist, '..', 'scripts', 'build-rocksdb.js');
  t.regex(await run(folder, process.execPath, script, '--help'), /^usage: /);
  const empty = newFolder('empty');
  const output = await run(empty, taad, 'lab', '--once');
  const report = JSON.parse(output.split('\n').at(-1) ?? '') as { readonly verified: boolean };
  t.true(report.verified, output);
  t.deepEqual(readdirSync(empty), []);
});

test.serial(
  'a project that has installed the tarball can run npm ci, also on another platform',
  async (t) => {
    const packed = await run(folder, process.execPath, join(root, 'scripts', 'pack-release.js'), folder);
    const project = newFolder('tested project');
    writeFileSync(join(project, 'package.json'), '{ "name": "project", "private": true }');
    await install(project, '--save-dev', join(folder, packed));
    await run(project, 'npm', 'ci', '--dry-run', '--offline', '--os=darwin', '--cpu=arm64');
    await run(project, 'npm', 'ci', '--offline', '--no-audit', '--no-fund');
    t.is(await run(project, join('node_modules', '.bin', 'taactl'), '--version'), version);
  },
);
