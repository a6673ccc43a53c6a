/** `taactl console`: the cluster in a browser, with the person's own certificate. */

import { command } from '../../cli/options.js';
import { print, resolveFlags, withConnection, type Session } from '../../cli/settings.js';
import { wholeNumber } from '#operations/cluster-client/errors.js';
import { readRoots } from '../archive/shared.js';
import { tsaRootsOption } from '../audit/anchors.js';

export const consoleCommand = command(
  'console',
  {
    summary: "Open the cluster's console in a browser on this machine",
    details: 'Orders that you give in the browser are confirmed in this terminal.',
    examples: ['taactl console', 'taactl console --port 8080 --no-open'],
    readsGenesis: true,
  },
  (sub) =>
    sub
      .option('port', { type: 'number', default: 0, describe: 'port on 127.0.0.1; 0 takes any free port' })
      .option('tsa-roots', tsaRootsOption)
      .option('open', {
        type: 'boolean',
        default: true,
        describe: 'start a browser; --no-open only prints the address',
      }),
  (flags, session) => {
    const port = wholeNumber('--port', flags.port, 0, 65_535);
    const roots = flags.tsaRoots === undefined ? null : readRoots(flags.tsaRoots);
    return withConnection(flags, session, async (connected) => {
      const { startConsole } = await import('#console/server.js');
      const { consolePages } = await import('#console/pages.js');
      const { openInBrowser } = await import('#console/opener.js');
      const { createConsoleTerminal } = await import('../../../shared/console-terminal.js');
      const pages = consolePages(resolveFlags(flags, session).genesis, roots);
      const terminal = createConsoleTerminal(process.stdin, session.stderr);
      try {
        const running = await startConsole({ connected, terminal, pages, port });
        connected.follow();
        const ended = waitForShutdown(session);
        const { address } = running;
        print(session, flags, { address }, () => `${address}\n`);
        session.stderr.write(
          `Anybody with this address can read what ${connected.credentials.person.name} may read. Ctrl-C closes the console.\n`,
        );
        const notOpened = (why: string): unknown =>
          session.stderr.write(`No browser was started (${why}); open the address yourself.\n`);
        const removeFile = flags.open ? openInBrowser(address, session.environment, notOpened) : undefined;
        await Promise.race([running.visited, ended]);
        removeFile?.();
        await ended;
        await running.close();
      } finally {
        terminal.close();
      }
    });
  },
);

/** Resolves on Ctrl-C, a closed terminal or a shutdown, so that the file with the console's address is always removed. */
function waitForShutdown(session: Session): Promise<void> {
  const interrupted = session.interrupted();
  return new Promise((resolve) => {
    const done = (): void => {
      process.off('SIGTERM', done).off('SIGHUP', done);
      resolve();
    };
    process.on('SIGTERM', done).on('SIGHUP', done);
    if (interrupted.aborted) done();
    else interrupted.addEventListener('abort', done);
  });
}
