import { spawn, spawnSync } from 'node:child_process';
import type { ChildProcessByStdio } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { cpus, tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import test from 'ava';
import { until } from '../../../support/cluster/until.js';

type Laboratory = ChildProcessByStdio<null, Readable, null>;

const start = join(process.cwd(), 'scripts', 'start.js');

const startOn = (...args: readonly string[]): Laboratory =>
  spawn(process.execPath, [start, ...args], { stdio: ['ignore', 'pipe', 'inherit'] });

async function ended(
  laboratory: Laboratory,
): Promise<{ readonly code: number | null; readonly output: string }> {
  let output = '';
  laboratory.stdout.on('data', (chunk: Buffer) => {
    output += chunk.toString();
  });
  // At 'exit' the last lines may still be in the pipe.
  const code = await new Promise<number | null>((resolve) => laboratory.once('close', resolve));
  return { code, output };
}

/** Command lines of running processes that name the directory. */
function processesOf(directory: string): readonly string[] {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap((pid) => {
      try {
        const line = readFileSync(join('/proc', pid, 'cmdline'), 'utf8').replaceAll('\0', ' ');
        return line.includes(directory) ? [line] : [];
      } catch {
        return []; // it has just ended
      }
    });
}

interface ProcessorTime {
  /** Of this process, and of its descendants that have ended. Unit: s. */
  readonly own: number;
  /** Of everything on this host. Unit: s. */
  readonly all: number;
}

function processorTime(): ProcessorTime {
  const busy = cpus().map(({ times: { user, nice, sys, irq } }) => user + nice + sys + irq);
  // proc(5): utime, stime, cutime, cstime, in hundredths of a second.
  const fields = readFileSync('/proc/self/stat', 'utf8').split(') ')[1]?.split(' ').slice(11, 15) ?? [];
  return {
    own: fields.reduce((sum, field) => sum + Number(field) / 100, 0),
    all: busy.reduce((sum, milliseconds) => sum + milliseconds / 1000, 0),
  };
}

test.serial(
  'npm start has a verified certificate, keeps its state, and Ctrl-C stops everything cleanly',
  async (t) => {
    const directory = mkdtempSync(join(tmpdir(), 'taa-lab-test-'));
    const begun = performance.now();
    const before = processorTime();
    const once = await ended(startOn('--once', '--dir', directory));
    const seconds = (performance.now() - begun) / 1000;
    const after = processorTime();
    t.is(once.code, 0, once.output);
    const report = JSON.parse(once.output.trim().split('\n').at(-1) ?? '') as Record<string, unknown>;
    t.true(report['verified'] === true && (report['certificates'] as number) >= 1, JSON.stringify(report));
    t.true((report['logSize'] as number) > 0);
    t.true(['tokyo', 'osaka', 'fukuoka'].includes(report['leader'] as string));
    // Other tests share the processors, which slows the laboratory down in proportion.
    const share = Math.min(1, (after.own - before.own) / (after.all - before.all));
    t.log(
      `first verified certificate after ${seconds.toFixed(1)} s with ${(100 * share).toFixed(0)} % of the processor time used`,
    );

    const again = startOn('--dir', directory);
    let sequence = 0;
    again.stdout.on('data', (chunk: Buffer) => {
      const [, told] = /tsa-honest +certificate (\d+) by/.exec(chunk.toString()) ?? [];
      if (told === undefined || sequence > 0) return;
      sequence = Number(told);
      again.kill('SIGINT');
    });
    const { code, output } = await ended(again);
    t.is(code, 0, output);
    t.true(sequence > 1, `the audits are numbered on, not from 1 again: ${sequence}`);
    t.regex(output, /^open this in a browser: +http:\/\/127\.0\.0\.1:\d+\/#token=/);
    t.true(output.endsWith(`are kept; to go on with them: npm start -- --dir ${directory}\n`), output);
    t.deepEqual(processesOf(directory), [], 'no process is left behind');
    rmSync(directory, { recursive: true });
  },
);

test.serial('Ctrl-C while the laboratory starts ends it cleanly, and deletes its keys', async (t) => {
  const temporary = mkdtempSync(join(tmpdir(), 'taa-lab-test-'));
  const laboratory = spawn(process.execPath, [start], {
    stdio: ['ignore', 'pipe', 'inherit'],
    env: { ...process.env, TMPDIR: temporary },
    // A terminal signals the whole process group.
    detached: true,
  });
  const end = ended(laboratory);
  await until('a node runs', () => processesOf(temporary).length > 0);
  process.kill(-(laboratory.pid as number), 'SIGINT');
  const { code, output } = await end;
  t.is(code, 0, output);
  t.regex(output, /are deleted; to keep them next time: npm start -- --dir DIRECTORY\n$/);
  t.deepEqual(readdirSync(temporary), []);
  t.deepEqual(processesOf(temporary), []);
  rmSync(temporary, { recursive: true });
});

test.serial('the laboratory and its nodes end when npm ends', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'taa-lab-test-'));
  const npm = spawn('npm', ['start', '--silent', '--', '--dir', directory], { stdio: 'ignore' });
  await until('a node runs', () => processesOf(directory).some((line) => line.includes('taad.yaml')));
  // Its shell lives on, and waits for the laboratory.
  npm.kill('SIGKILL');
  await t.notThrowsAsync(until('everything has ended', () => processesOf(directory).length === 0));
  rmSync(directory, { recursive: true });
});

test.serial('the nodes of a laboratory end when it is killed', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'taa-lab-test-'));
  const laboratory = startOn('--dir', directory);
  await until('a node runs', () => processesOf(directory).some((line) => line.includes('taad.yaml')));
  laboratory.kill('SIGKILL');
  await t.notThrowsAsync(until('everything has ended', () => processesOf(directory).length === 0));
  rmSync(directory, { recursive: true });
});

test.serial('npm start says what is wrong with its arguments', (t) => {
  const run = spawnSync(process.execPath, [start, '--onec'], { encoding: 'utf8', timeout: 60_000 });
  t.is(run.status, 2);
  t.regex(run.stderr, /--once[^]*onec/);
  t.notRegex(run.stderr, /\n\s+at /);
});
