/** Runs a node: starts its core, the listeners, and the monitors and background jobs around them. */

import { setFlagsFromString } from 'node:v8';
import { startServers, type RunningServers } from '#rpc/server.js';
import { hashGenesisFile } from '#evidence/fingerprint.js';
import type { NodeCore } from '../core/node.js';
import { StateChecks } from './findings/state-checks.js';
import { StartCheck } from './monitors/start-check.js';
import { CertificateExpiryReporter } from './keys/certificate-expiry.js';
import { LeaderMonitor } from './monitors/leader.js';
import { startDailyReport } from './reporting/node-report.js';
import { PracticeMonitor } from './monitors/practice-statement.js';
import type { Bootstrap } from './bootstrap.js';
import { closeHostEnvironment, createCore, openHostEnvironment, type HostOptions } from './environment.js';
import {
  openComponents,
  ownMember,
  participantOf,
  renderMetrics,
  type Components,
  type RunningNode,
} from './components.js';
import { HeavyLoadWatch } from './process/gc-flags.js';
import { Closers } from './process/closers.js';

/** How long open calls may take to finish at a clean stop. */
const STOP_GRACE_MS = 1000;

export interface Daemon {
  readonly core: NodeCore;
  /** Reads the watched files, reloads the TLS certificate and logs the result, repeats the daily report, and reads the CRLs. */
  reload(): Promise<void>;
  /** Hands leadership over, ends sessions, closes everything. */
  stop(): Promise<void>;
}

export async function runNode(
  bootstrap: Bootstrap,
  options: HostOptions,
  logs: Pick<RunningNode, 'alarms' | 'findings' | 'findingFile'>,
): Promise<Daemon> {
  const hostEnv = await openHostEnvironment(options, bootstrap);
  let leaderMonitor: LeaderMonitor | null = null;
  const core = createCore(hostEnv, options, () => leaderMonitor?.check());
  await new Promise<void>((resolve) => core.start(resolve));
  leaderMonitor = new LeaderMonitor({
    status: () => participantOf(core)?.status() ?? null,
    logger: options.logger,
  });
  leaderMonitor.check();
  return serve({ options, core, hostEnvironment: hostEnv, ...logs, closers: new Closers() });
}

/** Things close in reverse order: the jobs, the core, the listeners, the components, and last the files and sockets beneath them. */
async function serve(node: RunningNode): Promise<Daemon> {
  const { options, core, hostEnvironment, closers } = node;
  const stopCore = (): Promise<void> => new Promise((resolve) => core.stop(resolve));
  closers.add({ close: () => closeHostEnvironment(options, hostEnvironment) });
  closers.add(node.findingFile);
  const components = openComponents(node, (tls) => servers.renew(tls));
  const servers: RunningServers = await startListeners(node, components).catch(async (error: unknown) => {
    await stopCore();
    await closers.close();
    throw error;
  });
  const { roots, renewal, useTls } = components;
  roots.watch(() => {
    useTls(renewal.tls);
    servers.closeUntrusted(roots.roots);
  });
  // Close the peer streams first: they never end by themselves, and would hold up the servers.
  closers.add(hostEnvironment.network).start();
  // The core hands leadership over and ends its sessions while the listeners still run.
  closers.add({ close: stopCore });
  closers.add(components.integrity).start();
  return { core, reload: startJobs(node, components), stop: () => closers.close() };
}

async function startListeners(node: RunningNode, components: Components): Promise<RunningServers> {
  const { options, core, hostEnvironment, closers } = node;
  const { config, logger } = options;
  const { served } = components;
  await components.ntp?.start();
  const servers = await startServers({
    clusterId: hostEnvironment.genesis.clusterId,
    listen: config.listen,
    tls: components.roots.restrict(hostEnvironment.tls),
    backend: served.backend,
    peers: hostEnvironment.network,
    calls: hostEnvironment.metrics,
    metrics: {
      contentType: hostEnvironment.metrics.contentType,
      render: () => renderMetrics(node, components),
    },
    unready: () => served.impairments(),
    unreadyDetails: () => served.impairmentDetails(),
    onAnswerError: (path, error) =>
      core.faults.report({ name: `the page ${path}`, consequence: 'The caller got the status 500' }, error),
    onAcceptError: (listener, error) =>
      logger.notify({
        severity: 'warning',
        code: 'ACCEPT_FAILED',
        message: `listen.${listener} cannot accept connections (${error.message}): this host is short of files or memory; stop the program that uses them up`,
      }),
  });
  closers.add({ close: () => servers.close(STOP_GRACE_MS) });
  return servers;
}

/** @returns what they do at a reload */
function startJobs(
  { options, core, hostEnvironment, findings, closers }: RunningNode,
  { renewal, ends, history, records, compliance, backups, safe, rebuildSpace, revocation }: Components,
): Daemon['reload'] {
  const { config, logger } = options;
  closers.add(renewal).start();
  closers.add(new StateChecks(core, findings, safe));
  const startCheck = closers.add(new StartCheck(options));
  hostEnvironment.issuingKeys.start({
    inForce: () => ownMember(core)?.issuingKey ?? null,
    toDestroy: () => core.stateMachine.keysToDestroy(config.node),
    destroyed: (key, done) => core.nodeCommands.keyDestroyed(key, done),
  });
  closers.add(hostEnvironment.issuingKeys);
  closers.add(new CertificateExpiryReporter(ends, logger));
  closers.add(new HeavyLoadWatch(() => core.ledger.size, setFlagsFromString));
  const practice = closers.add(
    new PracticeMonitor({
      stateMachine: () => core.stateMachine,
      identity: {
        cluster: hostEnvironment.genesis.clusterId,
        genesis: hashGenesisFile(hostEnvironment.genesisBytes),
      },
      documents: hostEnvironment.documents,
      logger,
      changed: (): void => daily.runAgain(),
    }),
  );
  const daily = closers.add(
    startDailyReport({
      practice,
      core,
      config,
      history,
      backups,
      logger,
      clock: hostEnvironment.clock,
      host: records.host,
      tls: () => renewal.tls,
      keys: { issuing: hostEnvironment.issuingKeys, log: hostEnvironment.logKey },
    }),
  );
  return async () => {
    void hostEnvironment.fileWatcher.readNow();
    await renewal.reload();
    daily.runAgain();
    void compliance.refresh();
    void rebuildSpace.check();
    void revocation.checkAll();
    void startCheck.check(true);
  };
}
