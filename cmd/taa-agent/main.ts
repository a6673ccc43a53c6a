/** The main module of `taa-agent`, the program that runs beside a TSA (docs/guides/tsa/agent.md). */

import { exitProcess, isReading } from '#platform/program/exit.js';
import { operatorMessage, stackOf } from '#platform/program/failure.js';
import { runAction } from '../shared/output/standard-output.js';
import { actionOf, UsageError } from './commands.js';

const main = async (): Promise<number | null> => runAction('taa-agent', actionOf(process.argv.slice(2)));

// By default SIGUSR1 opens Node's debugger to every user of this host, and this process holds a private key.
process.on('SIGUSR1', () => undefined);

main().then(
  (code) => {
    if (code === null) return;
    process.exitCode = code;
    // A read that hangs would keep the process for ever.
    if (isReading()) void exitProcess(code);
  },
  (error: unknown) => {
    const isUsage = error instanceof UsageError;
    const text = isUsage ? `${error.message}\n` : `${operatorMessage(error)}\n${stackOf(error) ?? ''}`;
    process.stderr.write(`taa-agent: ${text}`);
    void exitProcess(isUsage ? 2 : 1);
  },
);
