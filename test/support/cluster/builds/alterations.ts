/** Lists the code replacements that tests of real processes make in their [copy of the build](altered-build.ts). */

import type { Alteration } from './altered-build.js';

/**
 * A process kills itself when it reaches the step of the pipeline that is named in the file TAA_TEST_KILL_FILE. The first one
 * renames the file, so that no other process dies.
 */
export const killAtStep: readonly Alteration[] = [
  {
    file: 'src/node/runtime/environment.js',
    find: 'hooks: {',
    replace: `hooks: {
      event: (event) => testStep(event.kind),
      step: (kind) => testStep(kind),
      published: () => testStep('published'),`,
  },
  {
    file: 'src/node/runtime/environment.js',
    find: 'export async function openHostEnvironment(',
    replace: `import { readFileSync as testRead, renameSync as testRename } from 'node:fs';
function testStep(step) {
  const file = process.env.TAA_TEST_KILL_FILE;
  if (file === undefined) return;
  try {
    if (testRead(file, 'utf8') !== step) return;
    testRename(file, file + '.' + process.pid);
  } catch {
    return;
  }
  process.kill(process.pid, 'SIGKILL');
}
export async function openHostEnvironment(`,
  },
];

/** Steps that `killAtStep` knows, in the order of the pipeline. */
export const pipelineSteps = [
  'measured',
  'confirm',
  'confirmed',
  'sign',
  'propose',
  'issued',
  'published',
  'deliver',
] as const;

const shorten = (file: string, name: string, real: string, ms: number): Alteration => ({
  file: `src/node/runtime/${file}.js`,
  find: `${name} ${real}`,
  replace: `${name} ${ms}`,
});

export const shortTimers: readonly Alteration[] = [
  shorten('keys/credentials-renewal', 'POLL_MS =', '5_000', 1_000),
  shorten('keys/issuing-keys', 'POLL_MS =', '5_000', 1_000),
  shorten('monitors/practice-statement', 'checkInterval:', '5_000', 1_000),
  shorten('monitors/practice-statement', 'retryInterval:', '60_000', 2_000),
  shorten('reporting/daily-coverage', 'POLL_MS =', '1_000', 200),
  shorten('reporting/daily-job', 'RETRY_MS =', '60_000', 2_000),
  shorten('reporting/monthly-reports', 'POLL_MS =', '5_000', 1_000),
  shorten('reporting/monthly-reports', 'SOON_MS =', '15_000', 2_000),
];

/** The SDK looks for a renewed certificate every second. */
export const promptRenewal: Alteration = { file: 'src/sdk/renewal.js', find: '1_800_000', replace: '1_000' };

export const unsyncedJournal: Alteration = {
  file: 'src/node/store/journal/file.js',
  find: 'const WRITING = O_RDWR | O_DSYNC;',
  replace: 'const WRITING = O_RDWR;',
};

export const unsyncedSlotFiles: Alteration = {
  file: 'src/node/store/slot-file.js',
  find: 'await this.#file.datasync();',
  replace: '',
};

/** A node takes its own cosignature alone for a published checkpoint. */
export const withoutCosigning: readonly Alteration[] = [
  { file: 'src/audit/publisher.js', find: '< policy.quorum)', replace: '< 0 || own.length === 0)' },
  {
    file: 'src/audit/checkpoint-note.js',
    find: 'return publicationFaults(',
    replace: 'return true || publicationFaults(',
  },
];

/** While the file TAA_TEST_NO_COSIGNING exists, a node drops the cosignatures of its peers. Consensus goes on. */
export const pausedCosigning: Alteration = {
  file: 'src/audit/cosigner.js',
  find: 'this.#takeMessage(input.from, input.bytes);',
  replace: `if (!process.getBuiltinModule('node:fs').existsSync(process.env.TAA_TEST_NO_COSIGNING))
    this.#takeMessage(input.from, input.bytes);`,
};

/** A wrong clock passes its audit. */
export const withoutFailures: Alteration = {
  file: 'src/state-machine/audits/verdict.js',
  find: "return 'fail';",
  replace: "return 'pass';",
};

/** A node presents a statement that somebody else has signed as the administrator's. */
export const forgedSigner: Alteration = {
  file: 'src/node/core/proposing/node-commands.js',
  find: 'const { statement, signature, signer, algorithm, body, bodySalt } = command;',
  replace: `const { statement, signature, algorithm, body, bodySalt } = command;
        const signer = 'administrator';`,
};

/** Three seconds after its first reading, the boot clock is 33 ms ahead. */
export const briefSuspend: Alteration = {
  file: 'src/clock/monotonic.js',
  find: 'new JumpProbe(readUptime,',
  replace:
    'new JumpProbe(() => readUptime() + (performance.now() - (globalThis.began ??= performance.now()) > 3_000 ? 33_000_000n : 0n),',
};

export const BLOCKING_ROUNDS = 77;

/** Asked for `BLOCKING_ROUNDS`, the clock's worker does nothing at all until a file `released` exists beside its module. */
export const blockedWorker: Alteration = {
  file: 'src/clock/worker.js',
  find: "case 'input':",
  replace: `case 'input':
    for (let i = 0; message.input.rounds === ${BLOCKING_ROUNDS} && i < 6_000; i++) {
      if (process.getBuiltinModule('node:fs').existsSync(new URL('released', import.meta.url))) break;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10);
    }`,
};

/** The offsets of reports that bring out one of the `plantedBugs`. */
export const IN_APPLY = 666n;
export const IN_SESSION = 667n;

const plant = (file: string, before: string, condition = 'true'): Alteration => ({
  file: `src/${file}.js`,
  find: before,
  replace: `if (${condition}) throw new TypeError('planted'); ${before}`,
});

/** One throw in apply, and one in each part that serves a single client. */
export const plantedBugs: readonly Alteration[] = [
  plant(
    'state-machine/audits/device-reports',
    'const count = countInHour(entry',
    `report.offset === ${IN_APPLY}n`,
  ),
  plant(
    'node/core/sessions/session-reports',
    "if (report?.report === 'tokenList')",
    `report?.offset === ${IN_SESSION}n`,
  ),
  plant('reporting/notices/index', 'const text = own ??', "kind === 'wrongTokens'"),
  plant('node/runtime/backends/notices', 'const known = stateMachine.subscribers()'),
  plant('node/runtime/reporting/monthly-reports', 'const task = this.#next()'),
  plant('node/runtime/reporting/daily-coverage', 'const due = this.#isBusy'),
  plant('node/runtime/delivery/dispatcher', 'void this.#record()'),
];

/** A minute of the schedule of alarm mails takes two seconds. */
export const shortAlarmMinutes: readonly Alteration[] = [
  {
    file: 'src/reporting/diagnosis/alarm-mail/schedule.js',
    find: 'MINUTE_MS = 60_000',
    replace: 'MINUTE_MS = 2_000',
  },
];
