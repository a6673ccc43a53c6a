/** Runs a node: starts its core, the listeners, and the monitors and background jobs around them. */

import { startServers, type RunningServers } from '../rpc/server.js';
import { hexOf } from '../base/bytes.js';
import { sha256 } from '../base/crypto.js';
import type { NodeCore } from '../node/node.js';
import type { AlarmAges } from './metrics/alarm-ages.js';
import { EndsTeller } from './keys/certificate-expiry.js';
import { LeaderWatch } from './monitors/leader.js';
import { reportDaily } from './reporting/node-report.js';
import { PracticeWatch } from './monitors/practice-statement.js';
import type { Ground } from './bootstrap.js';
import { closeWorld, coreIn, openWorld, type WorldOptions } from './environment.js';
import {
  openComponents,
  ownMember,
  participantOf,
  renderMetrics,
  type Components,
  type RunningNode,
} from './components.js';
import { Closers } from './process/closers.js';

/** How long open calls may take to finish at a clean stop. */
const STOP_GRACE_MS = 1000;

export interface Daemon {
  readonly core: NodeCore;
  /** Reloads the TLS certificate, logs the result, and repeats the daily report. */
  reload(): Promise<void>;
  /** Hands leadership over, ends sessions, closes everything. */
  stop(): Promise<void>;
}

export async function runOn(ground: Ground, options: WorldOptions, alarms: AlarmAges): Promise<Daemon> {
  const world = await openWorld(options, ground);
  let leaders: LeaderWatch | null = null;
  const core = coreIn(world, options, () => leaders?.look());
  await new Promise<void>((resolve) => core.start(resolve));
  leaders = new LeaderWatch({ status: () => participantOf(core)?.status() ?? null, notifier: alarms });
  leaders.look();
  return serve({ options, core, world, alarms, closers: new Closers() });
}

/** Things close in reverse order: the jobs, the core, the listeners, the components, and last the files and sockets beneath them. */
async function serve(node: RunningNode): Promise<Daemon> {
  const { options, core, world, closers } = node;
  const stopCore = (): Promise<void> => new Promise((resolve) => core.stop(resolve));
  closers.add({ close: () => closeWorld(options, world) });
  const components = openComponents(node, (tls) => servers.renew(tls));
  const servers: RunningServers = await startListeners(node, components).catch(async (error: unknown) => {
    await stopCore();
    await closers.close();
    throw error;
  });
  // Close the peer streams first: they never end by themselves, and would hold up the servers.
  closers.add(world.network).start();
  // The core hands leadership over and ends its sessions while the listeners still run.
  closers.add({ close: stopCore });
  return { core, reload: startJobs(node, components), stop: () => closers.close() };
}

async function startListeners(node: RunningNode, components: Components): Promise<RunningServers> {
  const { options, world, closers } = node;
  const { config, notifier } = options;
  const { served } = components;
  const servers = await startServers({
    clusterId: world.genesis.clusterId,
    listen: config.listen,
    tls: world.tls,
    doors: served.doors,
    peers: world.network,
    calls: world.metrics,
    metrics: { contentType: world.metrics.contentType, render: () => renderMetrics(node, components) },
    unready: () => served.impairments(),
    unreadyDetails: () => served.impairmentDetails(),
    onAcceptError: (listener, error) =>
      notifier.notify({
        severity: 'warning',
        code: 'ACCEPT_FAILED',
        message: `listen.${listener} cannot accept connections (${error.message}): this host is short of files or memory; end what uses them up`,
      }),
  });
  closers.add({ close: () => servers.close(STOP_GRACE_MS) });
  return servers;
}

/** @returns what they do at a reload */
function startJobs(
  { options, core, world, closers }: RunningNode,
  { renewal, ends, history, records, compliance }: Components,
): Daemon['reload'] {
  const { config, notifier } = options;
  closers.add(renewal).start();
  world.issuingKeys.start({
    inForce: () => ownMember(core)?.issuingKey ?? null,
    toDestroy: () => core.authority.keysToDestroy(config.node),
    destroyed: (key, done) => core.testimony.keyDestroyed(key, done),
  });
  closers.add(world.issuingKeys);
  closers.add(new EndsTeller(ends, notifier));
  const practice = closers.add(
    new PracticeWatch({
      authority: () => core.authority,
      identity: { cluster: world.genesis.clusterId, genesis: hexOf(sha256(world.genesisBytes)) },
      documents: world.documents,
      notifier,
      changed: (): void => daily.again(),
    }),
  );
  const daily = closers.add(
    reportDaily({
      practice,
      core,
      config,
      history,
      notifier,
      clock: world.clock,
      host: records.host,
      tls: () => renewal.tls,
    }),
  );
  return async () => {
    await renewal.reload();
    daily.again();
    void compliance.refresh();
  };
}
