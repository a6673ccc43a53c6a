// Tests run from compiled code. scripts/test/job.js starts one ava for each job, and names the module that imports the job's files.
import { relative } from 'node:path';

const entry = process.env.TAA_TEST_ENTRY;

export default {
  timeout: '120s',
  workerThreads: false,
  // Tests run much code briefly, so inlining it costs more than it saves. Other test processes already use the other processors.
  // The mock timers of node:test, which two test files use, would print an ExperimentalWarning.
  nodeArguments: [
    '--disable-warning=ExperimentalWarning',
    '--no-turbo-inlining',
    '--single-threaded-gc',
    '--min-semi-space-size=16',
  ],
  ...(entry === undefined
    ? { files: ['dist/test/**/*.test.js'], concurrency: 2 }
    : { files: [relative('.', entry)], require: ['./scripts/test/setup.js'], cache: false }),
};
