/**
 * Builds an earlier release from this repository's git history, for tests of compatibility with its programs, libraries and data
 * directories. The clone must have the release's commit, so a shallow clone does not do.
 */

import { execFileSync, spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join, posix } from 'node:path';
import type * as LabModule from '#lab/lab-cluster.js';
import type * as LaboratoryModule from '#lab/laboratory.js';
import type * as TaactlModule from '../../../../cmd/taactl/program.js';
import type * as SdkModule from '#sdk/index.js';
import type * as VerifyModule from '#verifier/index.js';
import { builtPathIn, importFrom } from './other-builds.js';

/** The released commits, by the state machine version that each brought. */
export const RELEASES = {
  5: '5178759',
  6: '49c8dd97',
  7: 'eb7589a6',
  8: '4f9bdc70',
  9: '95081616',
  10: 'f8bac762',
  11: '3c544acc',
} as const;
/** The later releases kept the state machine version of 0.7.0. */
export const RELEASE_0_8 = '9c19358b';
export const RELEASE_0_9 = '6440d5b1';
export const RELEASE_0_10 = '8709e1f3';
export const RELEASE_0_11 = '7184d90d8';
export const RELEASE_0_12 = 'a4db64ff4';
export const RELEASE_0_13 = '3bc185b7b';
export const RELEASE_0_14 = '15b83e358';
export const RELEASE_0_15 = '7401b28cf';
export const RELEASE_0_16 = '260876f72';
export const RELEASE_0_17 = '49ea5bf64';
export const LAST_RELEASE = '68ad96e2a';
export const ALL_RELEASES = [
  ...Object.values(RELEASES),
  RELEASE_0_8,
  RELEASE_0_9,
  RELEASE_0_10,
  RELEASE_0_11,
  RELEASE_0_12,
  RELEASE_0_13,
  RELEASE_0_14,
  RELEASE_0_15,
  RELEASE_0_16,
  RELEASE_0_17,
  LAST_RELEASE,
] as const;
export type ReleasedVersion = keyof typeof RELEASES;
export type Release = (typeof ALL_RELEASES)[number];
export const releasedVersions = Object.keys(RELEASES).map(Number) as readonly ReleasedVersion[];
export const LAST_RELEASED_VERSION = Math.max(...releasedVersions) as ReleasedVersion;

const root = process.cwd();
const FONT = 'src/reporting/reports/rendering/BIZUDPGothic.ttf';
/** Below node_modules, where the released program finds its packages, and where nobody looks for sources. */
const cache = join(root, 'node_modules', '.cache');

export interface ReleasedProgram {
  readonly directory: string;
  readonly taad: string;
  readonly lab: typeof LabModule;
  readonly laboratory: typeof LaboratoryModule;
  readonly taactl: typeof TaactlModule;
  readonly sdk: typeof SdkModule;
  readonly verify: typeof VerifyModule;
}

/** The entry of `taa/verify`, as the release's package names it. */
function verifyEntryIn(directory: string): string {
  const { exports } = JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8')) as {
    exports: { './verify': { default: string } };
  };
  return posix.relative('dist', exports['./verify'].default);
}

/** Builds the commit once for each clone. @param commit a hash, because a branch moves @returns the built checkout */
export function buildCommit(commit: string): string {
  const directory = join(cache, `taa-${commit}`);
  makeOnce(directory, (scratch) => build(commit, scratch));
  return directory;
}

export function buildRelease(release: Release): string {
  const directory = buildCommit(release);
  if (ALL_RELEASES.indexOf(release) <= ALL_RELEASES.indexOf(RELEASE_0_15))
    makeOnce(join(directory, 'node_modules'), lendRocksdb);
  return directory;
}

export async function releasedProgram(release: Release = RELEASES[5]): Promise<ReleasedProgram> {
  const directory = buildRelease(release);
  const load = (module: string): Promise<unknown> => importFrom(directory, module);
  return {
    directory,
    taad: join(directory, 'dist', 'cmd', 'taad.js'),
    lab: (await load('src/lab/lab-cluster.js')) as typeof LabModule,
    laboratory: (await load('src/lab/laboratory.js')) as typeof LaboratoryModule,
    taactl: (await load('cmd/taactl/program.js')) as typeof TaactlModule,
    sdk: (await load('src/sdk/index.js')) as typeof SdkModule,
    verify: (await load(verifyEntryIn(directory))) as typeof VerifyModule,
  };
}

/** Fills a directory of its own that is renamed when complete: two tests may build at the same time. */
function makeOnce(directory: string, fill: (scratch: string) => void): void {
  if (existsSync(directory)) return;
  mkdirSync(cache, { recursive: true });
  const scratch = mkdtempSync(join(cache, 'building-'));
  try {
    fill(scratch);
    renameSync(scratch, directory);
  } catch (error) {
    rmSync(scratch, { recursive: true, force: true });
    if (!existsSync(directory)) throw error;
  }
}

/** Gives a release the RocksDB of this checkout. Up to 0.15.0, a release tries RocksDB under our Node only if the package has a folder `build`. */
function lendRocksdb(modules: string): void {
  const folder = join(modules, 'rocksdb');
  mkdirSync(join(folder, 'build'), { recursive: true });
  writeFileSync(join(folder, 'package.json'), '{ "main": "index.js" }');
  writeFileSync(join(folder, 'index.js'), "module.exports = require('../../../../rocksdb');");
}

/** 0.16.0 asks a library for the encoding of a notice or a list. The tests give that release only UTF-8, so any other text is an error here. */
function standInForEncodingDetector(modules: string): void {
  const folder = join(modules, 'encoding-japanese');
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'package.json'), '{ "main": "index.js" }');
  writeFileSync(
    join(folder, 'index.js'),
    `exports.detect = (bytes, candidates) => {
      if (candidates.includes('UTF8') && !bytes.includes(0) && !bytes.includes(0x1b)) return 'UTF8';
      throw new Error('this build of a release reads only UTF-8');
    };`,
  );
}

function build(release: string, scratch: string): void {
  const parts = ['cmd', 'src', 'proto', 'deploy', 'scripts', 'package.json', 'tsconfig.json'];
  const archive = spawnSync('git', ['archive', release, '--', ...parts], {
    cwd: root,
    maxBuffer: 1 << 28,
  });
  if (archive.status !== 0)
    throw new Error(
      `this clone lacks the released commit ${release} (${archive.stderr.toString().trim()}); fetch it with: git fetch --unshallow`,
    );
  execFileSync('tar', ['-x', '-C', scratch], { input: archive.stdout });
  const tsconfig = join(scratch, 'tsconfig.json');
  writeFileSync(
    tsconfig,
    readFileSync(tsconfig, 'utf8').replace(/"include": \[.*]/, '"include": ["cmd", "src"]'),
  );
  const compiler = join(root, 'node_modules', 'typescript-7', 'bin', 'tsc');
  // Declarations would need the type checker, which is most of the compiler's work.
  const without = ['declaration', 'sourceMap', 'inlineSources'].flatMap((name) => [`--${name}`, 'false']);
  execFileSync(process.execPath, [compiler, '-p', scratch, '--noCheck', ...without], { stdio: 'inherit' });
  standInForEncodingDetector(join(scratch, 'dist', 'node_modules'));
  // From the second release on, taad runs as a bundle, and its reports need a font.
  const bundler = join(scratch, 'scripts', 'join-programs.js');
  if (existsSync(bundler)) {
    execFileSync(process.execPath, [bundler], { stdio: 'inherit' });
    cpSync(builtPathIn(root, FONT), builtPathIn(scratch, FONT));
  }
}
