/**
 * The agent's worker thread for the gate and the probes. Load on this thread delays neither the clock readings for audits nor the other means of
 * stopping the TSA.
 */

import { randomBytes } from 'node:crypto';
import { nodeVerifier } from '#base/crypto.js';
import { closeAll, type OpenPort } from '#platform/wire/listen-addresses.js';
import { readLocalClocks } from '#sdk/local-clocks.js';
import { Gate } from './gate.js';
import { listen } from './network.js';
import { runThread } from './threads.js';
import { hostTimers } from './tokens/ports.js';
import { probeTransport } from './tokens/probe-transport.js';
import { Prober } from './tokens/prober.js';
import { Recorder } from './tokens/recorder.js';

await runThread(async ({ config, shared, keyPair, log, onGateUpdate, onBatch, onStall }) => {
  if (config.probe === null) throw new Error('the thread of the gate was started without a TSA');
  const requireRegisteredUnit = config.gate?.requireRegisteredUnit ?? false;
  const prober = new Prober(
    { ...config.probe, hasGate: config.gate !== null, requireRegisteredUnit },
    {
      timers: hostTimers,
      random: randomBytes,
      verifier: nodeVerifier,
      log,
      uptime: () => readLocalClocks().uptime,
      observe: () => shared.observe(),
      send: probeTransport(config.probe),
      onGateUpdate,
    },
  );
  const recorder = new Recorder(onBatch, config.probe.timeoutMs, onStall);
  let gate: Gate | undefined;
  let ports: readonly OpenPort[] = [];
  if (config.gate !== null) {
    const { check, availability } = prober;
    gate = new Gate(config.gate, { shared, check, availability, recorder, keyPair, log });
    ports = await listen(gate.server, 'gate.listen', config.gate.listen, log);
  }
  return {
    changed: () => prober.poll(),
    useKeyPair: (renewed) => gate?.useKeyPair(renewed),
    receive: (message) => {
      if ('accepted' in message) recorder.stored(message);
      else if ('probing' in message) prober.start(message.probing);
      else prober.setUnits(message.units, message.stolen);
    },
    stop: async () => {
      // Every address refuses new clients at once, so that a load balancer tries another host.
      await closeAll(ports);
      await gate?.drain();
      prober.stop();
    },
  };
});
