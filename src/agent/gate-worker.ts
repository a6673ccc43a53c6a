/** The thread of the gate. It does nothing else, so its load delays neither the answers to probes nor the closing of the other outputs. */

import { Gate } from './gate.js';
import { listen } from './network.js';
import { runThread } from './threads.js';

/** Requests in flight get so long for their `timeNotAvailable`. */
const DRAIN_MS = 1_000;

await runThread(async ({ config, shared, log }) => {
  if (config.gate === null) throw new Error('the thread of the gate was started without a gate');
  const gate = new Gate(config.gate, shared, log);
  await listen(gate.server, 'gate.listen', config.gate.listen);
  return {
    reload: () => gate.reload(),
    stop: () =>
      new Promise((resolve) => {
        gate.server.close(() => resolve());
        setTimeout(resolve, DRAIN_MS);
      }),
  };
});
