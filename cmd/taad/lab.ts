/** `taad lab`, or `npm start` in a checkout: starts the laboratory, a demo cluster on one machine. */

import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import yargs from 'yargs';
import { shellQuote } from '#base/safe-text.js';
import type { RunningConsole } from '#console/server.js';
import { levers, type LabControl } from '#console/view/lab/api.js';
import type { Laboratory } from '#lab/laboratory.js';
import { joinMessages } from '#lab/messages.js';
import { whenNpmEnds } from '#lab/npm-watch.js';
import { pullLever, waitForLaboratory } from '#lab/remote/levers.js';
import { environmentOf, removeSettings, settingsFile, writeSettings } from '#lab/remote/settings.js';
import { shellCommand } from '#lab/shell-command.js';
import { operatorMessage } from '#platform/program/failure.js';
import { flag } from '../shared/options.js';
import { asTyped } from '../shared/typed-arguments.js';

const print = (line: string): void => {
  process.stdout.write(`${line}\n`);
};

function printWelcome(lab: Laboratory): void {
  const { cluster, gate } = lab;
  const { directory, clusterId } = cluster.files.plan;
  print('');
  print(`laboratory ${clusterId}: its reference is its own clock, NOT UTC(NICT); its certificates say so`);
  for (const [name, ports] of cluster.ports) {
    print(
      `  ${name.padEnd(8)} administration 127.0.0.1:${ports.administration}  clients 127.0.0.1:${ports.clients}  metrics http://127.0.0.1:${ports.metrics}/metrics`,
    );
  }
  print(`  TSA       ${gate.url}  (RFC 3161: tsa-honest, behind the gate of its agent)`);
  print(`  files     ${directory}`);
  print('');
  print('to look around in another terminal:');
  const words = Object.entries(environmentOf(lab)).map(([name, value]) => `${name}=${shellQuote(value)}`);
  print(`  export ${words.join(' ')}`);
  const taactl = join(dirname(fileURLToPath(import.meta.url)), '..', 'taactl.js');
  const here = { directory: process.cwd(), path: process.env['PATH'] ?? '' };
  print(
    `  ${shellCommand('taactl', taactl, here)} status        # or: client list, clock status, audit tail`,
  );
  print('');
}

export interface LaboratoryOptions {
  readonly arguments: readonly string[];
  /** The name by which the command was called, for its help. */
  readonly name: string;
  /** The parent's process id at start-up, if the process started some time before this call. */
  readonly parent?: number;
}

/** @returns the exit code; wrong arguments end the process */
export async function laboratory(call: LaboratoryOptions): Promise<number> {
  const args = await yargs(asTyped(call.arguments))
    .scriptName(call.name)
    .locale('en')
    .option('once', flag('end after the first verified certificate'))
    .option('dir', {
      type: 'string',
      requiresArg: true,
      describe: 'keep the state in this directory',
    })
    .option('wait', flag('start nothing; wait until the laboratory of --dir serves'))
    .option('pull', {
      choices: levers,
      requiresArg: true,
      describe: 'start nothing; pull this lever in the laboratory of --dir, and wait for its effect',
    })
    .check(({ dir, once: isOnce, wait, pull }) => {
      if (Array.isArray(pull) || Array.isArray(dir)) return 'give --dir and --pull only once';
      const isRemote = wait || pull !== undefined;
      return (
        !isRemote ||
        (dir !== undefined && !isOnce) ||
        '--wait and --pull need the --dir of a laboratory, and no --once'
      );
    })
    .version(false)
    .strict()
    .fail((message, _error, cli) => {
      cli.showHelp();
      process.stderr.write(`\n${message}\n`);
      process.exit(2);
    })
    .parseAsync();
  if (args.dir !== undefined && (args.wait || args.pull !== undefined))
    return control(resolve(args.dir), args.wait, args.pull);
  const stop = new AbortController();
  const end = (): void => stop.abort();
  // SIGHUP: the terminal was closed.
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, end);
  whenNpmEnds(end, call.parent);
  // An error means that the terminal or pipe is gone, so nobody is watching the laboratory any more.
  process.stdout.on('error', end);
  const directory = args.dir === undefined ? mkdtempSync(join(tmpdir(), 'taa-lab-')) : resolve(args.dir);
  try {
    return await (args.once ? runOnce : runUntilStopped)(directory, stop.signal);
  } catch (error) {
    // Ctrl-C reaches the nodes too, so anything that waits for them fails.
    if (stop.signal.aborted) return args.once ? 1 : 0;
    return fail(error);
  } finally {
    if (args.dir === undefined) rmSync(directory, { recursive: true, force: true });
    if (!args.once && stop.signal.aborted) print(farewell(call.name, args.dir));
  }
}

function fail(error: unknown): number {
  process.stderr.write(`laboratory: ${operatorMessage(error)}\n`);
  return 1;
}

/** `--wait` and `--pull`, for a laboratory in another process. @returns the exit code */
async function control(directory: string, waits: boolean, lever: LabControl | undefined): Promise<number> {
  try {
    if (waits) await waitForLaboratory(directory);
    if (lever === undefined) return 0;
    const story = await pullLever(directory, lever, (activity) => process.stderr.write(`${activity}\n`));
    print(story === null ? 'That is so already.' : joinMessages(story.sentences).en);
    if (story?.ending === 'overtaken') throw new Error('another lever was pulled before the effect was seen');
    return story?.ending === 'wrong' ? 1 : 0;
  } catch (error) {
    return fail(error);
  }
}

/** Loaded on demand, so that pulling a lever is quick. */
const prepare: typeof Laboratory.prepare = async (...given) =>
  (await import('#lab/laboratory.js')).Laboratory.prepare(...given);

const farewell = (name: string, kept: string | undefined): string =>
  kept === undefined
    ? `the laboratory's keys, log and certificates are deleted; to keep them next time: ${name} --dir DIRECTORY`
    : `the laboratory's keys, log and certificates are kept; to go on with them: ${name} --dir ${shellQuote(kept)}`;

async function startLaboratory(lab: Laboratory): Promise<void> {
  await lab.startNodes();
  printWelcome(lab);
  await lab.startTsas();
}

/** @returns the exit code */
async function runOnce(directory: string, stopped: AbortSignal): Promise<number> {
  const interrupted = once(stopped, 'abort').then(() => 'interrupted');
  print('starting the laboratory …');
  const lab = await prepare(directory, print);
  try {
    await startLaboratory(lab);
    if ((await Promise.race([lab.firstCertificate(), interrupted])) === 'interrupted') return 1;
    const report = await lab.report();
    await lab.close();
    print(JSON.stringify(report));
    return report.verified ? 0 : 1;
  } finally {
    await lab.close();
  }
}

/** @returns the exit code */
async function runUntilStopped(directory: string, stopped: AbortSignal): Promise<number> {
  const interrupted = once(stopped, 'abort');
  const { LabTerminal } = await import('./lab-terminal.js');
  const { startLabConsole } = await import('#lab/lab-console.js');
  const { consolePages } = await import('#console/pages.js');
  const terminal = new LabTerminal(process.stdin, process.stdout);
  const lab = await prepare(directory, terminal.print);
  let shown: RunningConsole | undefined;
  try {
    removeSettings(directory);
    shown = await startLabConsole(lab, consolePages(lab.cluster.files.genesisFile), terminal);
    print(`open this in a browser:  ${shown.address}`);
    print(
      'starting the laboratory (Ctrl-C stops it); its TSAs are audited every second, and only changes are printed …',
    );
    await startLaboratory(lab);
    await lab.site.start();
    print(`anybody can check the documents of tsa-honest at ${lab.site.url}`);
    // Scripts take the settings for the sign that they can stamp.
    await lab.waitForGate(stopped);
    await writeSettings(lab, shown.address);
    terminal.print(`the settings for tests and scripts are in ${settingsFile(directory)}`);
    const sample = await lab.stampSample(stopped);
    if (sample !== null) terminal.print(`a time-stamped PDF to try:  taactl check ${shellQuote(sample)}`);
    await interrupted;
    print('stopping …');
    return 0;
  } finally {
    removeSettings(directory);
    await shown?.close();
    terminal.close();
    await lab.close();
  }
}
