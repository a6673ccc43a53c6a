/** The thread of the gate. It does nothing else, so its load delays neither the answers to probes nor the closing of the other outputs. */

import { Gate } from './gate.js';
import { listen } from './network.js';
import { runThread } from './threads.js';
import { Prober } from './tokens/prober.js';

await runThread(async (context) => {
  const { config, shared, log } = context;
  if (config.gate === null) throw new Error('the thread of the gate was started without a gate');
  const prober = new Prober(config.gate, context);
  const gate = new Gate(config.gate, shared, prober.check, log);
  await listen(gate.server, 'gate.listen', config.gate.listen);
  prober.poll();
  return {
    changed: () => prober.poll(),
    reload: () => gate.reload(),
    units: (registered) => prober.setUnits(registered),
    stop: () => gate.drain().then(() => prober.stop()),
  };
});
