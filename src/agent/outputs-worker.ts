/**
 * The agent's worker thread for its *outputs*: status, NTP, SignServer, the commands that stop and start the TSA, and systemd's watchdog.
 * The main thread publishes the SDK's state with a deadline. If that deadline passes, this thread tells the TSA to stop issuing.
 */

import { NS_PER_MS } from '#base/time/types.js';
import { isStale, outputStatus } from './core/status.js';
import { listen } from './network.js';
import { createOutputs } from './outputs/index.js';
import { serveNtp } from './outputs/ntp.js';
import { createStatusServer } from './outputs/status-server.js';
import { startWatchdog } from './outputs/watchdog.js';
import { runThread } from './threads.js';

/** What is told lasts for at least 1.5 s, so one refresh may be lost and the next one late. */
const REFRESH_MS = 500;

await runThread(async ({ config, shared, keyPair, log }) => {
  const outputs = await createOutputs(config, log, keyPair);
  if (config.status !== null)
    await listen(createStatusServer(shared, outputs, log), 'status', config.status, log);
  if (config.ntp !== null) await serveNtp(config.ntp, shared);
  const watchdog = startWatchdog(log);
  let timer: NodeJS.Timeout | undefined;
  const refresh = (): void => {
    const { snapshot, clocks, status } = shared.observe();
    for (const output of outputs) output.update(outputStatus(status, snapshot), clocks);
    if (!isStale(snapshot, clocks)) watchdog?.ping();
    const leftMs = status.open ? Number((status.deadline - clocks.after) / NS_PER_MS) + 1 : REFRESH_MS;
    clearTimeout(timer);
    timer = setTimeout(refresh, Math.min(leftMs, REFRESH_MS));
  };
  // Status and NTP judge the snapshot when they are asked, and need no timer.
  if (outputs.length === 0 && watchdog === null) return { stop: () => Promise.resolve() };
  refresh();
  return {
    changed: refresh,
    useKeyPair: (renewed) => {
      for (const output of outputs) output.useKeyPair?.(renewed);
    },
    stop: async () => {
      refresh();
      clearTimeout(timer);
      await Promise.all(outputs.map((output) => output.finish()));
      watchdog?.close();
    },
  };
});
