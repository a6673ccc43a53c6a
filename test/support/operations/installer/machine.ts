/** Provides a fake of a site's machine in a directory, with a model of systemd and a virtual clock. The tests in test/sites use the real systemd. */

import { execFile } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { ExecutionContext } from 'ava';
import { variablesOf } from '#operations/installer/environment-file.js';
import { SITE_PATHS, type Machine, type ProgramResult } from '#operations/installer/machine.js';
import { nodeAccountIn, type NodeAccount } from '#operations/installer/node-account/tasks.js';
import { directoryFor } from '../../directory-for.js';

export function put(file: string, contents: string | Uint8Array): string {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, contents, { mode: 0o600 });
  return file;
}

export const textAt = (...path: readonly string[]): string => readFileSync(join(...path), 'utf8');

export class FakeMachine implements Machine {
  readonly root: string;
  readonly paths: Machine['paths'];
  asNode: NodeAccount;
  isDryRun = false;
  output = '';
  /** The units that run. Each has the time of its start, and chrony.conf as it was then. */
  readonly units = new Map<string, { readonly startedMs: number; readonly chrony: string }>();
  /** The command is interrupted after this many more programs have run. */
  programsLeft = Infinity;
  #nowMs = 100_000;

  constructor(t: ExecutionContext, paths: Partial<Machine['paths']> = {}) {
    this.root = directoryFor(t, 'taa-site-');
    const below = Object.entries(SITE_PATHS).map(([name, path]) => [name, join(this.root, path)]);
    this.paths = { ...Object.fromEntries(below), ...paths };
    const { node, data, state, sysctl, chrony, packagedChrony, leapZone } = this.paths;
    for (const path of [node, data, state, dirname(sysctl)]) mkdirSync(path, { recursive: true });
    for (const file of [chrony, packagedChrony]) put(file, 'pool debian.example iburst\n');
    put(leapZone, '');
    this.start('chrony');
    this.asNode = nodeAccountIn(this.paths);
  }

  /** What a unit of the node's account gets. A test may put programs into `bin`. */
  get unitEnvironment(): NodeJS.ProcessEnv {
    return { PATH: `${join(this.root, 'bin')}:${process.env['PATH']}`, HOME: this.paths.data };
  }

  readonly step = (): void => undefined;
  readonly say = (line: string): void => void (this.output += `${line}\n`);
  readonly warn = (line: string): void => this.say(`warning: ${line}`);
  readonly uptimeMs = (): number => this.#nowMs;
  readonly sleep = async (ms: number): Promise<void> => void (this.#nowMs += ms);

  attempt = async (program: string, ...args: readonly string[]): Promise<ProgramResult> => {
    if (program === 'install') mkdirSync(args.at(-1) ?? '', { recursive: true });
    const stdout = program === 'systemctl' ? this.#systemctl(args) : '';
    const result =
      program === 'systemd-run'
        ? await realRestic(args, this.unitEnvironment)
        : { isOk: true, stdout, stderr: '' };
    if (--this.programsLeft === 0) throw new Error('interrupted');
    return result;
  };

  start(unit: string): void {
    if (!this.units.has(unit))
      this.units.set(unit, { startedMs: this.#nowMs, chrony: textAt(this.paths.chrony) });
  }

  #systemctl([verb, first = '', ...rest]: readonly string[]): string {
    if (verb === 'stop') this.units.delete(first);
    if (verb === 'enable' && first === '--now') for (const unit of rest) this.start(unit);
    if (rest.includes('--property=ActiveState')) return this.units.has(first) ? 'active' : 'inactive';
    if (rest.includes('--property=NRestarts')) return '0';
    return String((this.units.get(first)?.startedMs ?? 0) * 1000);
  }
}

function realRestic(args: readonly string[], environment: NodeJS.ProcessEnv): Promise<ProgramResult> {
  const property = (name: string): string =>
    args.find((each) => each.includes(`${name}=`))?.split('=')[2] ?? '';
  const options = {
    env: { ...environment, ...Object.fromEntries(variablesOf(textAt(property('EnvironmentFile')))) },
    timeout: 1000 * Number(property('RuntimeMaxSec')),
  };
  return new Promise((resolve) => {
    execFile('restic', args.slice(args.indexOf('restic') + 1), options, (error, stdout, stderr) =>
      resolve({ isOk: error === null, stdout, stderr }),
    );
  });
}
