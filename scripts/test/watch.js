// `npm test -- --watch PATH…`: runs the tests again after each edit. Each run is a process of its own, so that a broken build ends only
// that run. The loop that notices the end of npm also polls the files.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import { changedSince, SOURCES } from '../changed-files.js';

const POLL_MS = 300;

/** @param command the script and the arguments of one run */
export async function watch(command) {
  const parent = process.ppid;
  let run;
  const end = () => {
    run?.kill();
    process.exit(130);
  };
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, end);
  for (;;) {
    const begun = Date.now();
    run = spawn(process.execPath, command, { stdio: ['ignore', 'inherit', 'inherit'] });
    const ended = once(run, 'close').then(
      () => run.killed || console.log('# waiting for an edit; Ctrl-C ends'),
    );
    do {
      await delay(POLL_MS);
      // npm passes no signal on when it is killed.
      if (process.ppid !== parent) end();
    } while (changedSince(begun, [...SOURCES, 'proto']).length === 0);
    run.kill();
    await ended;
  }
}
