/**
 * Pauses and memory of real nodes with many devices. Auditing each device until the state is full would take 80 minutes, so one TSA is
 * audited, and copied in the snapshots of the stopped nodes. The connected TSAs then make as many audits as all devices would.
 */

import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { LedgerSnapshot } from '#audit/storage.js';
import { decodeState, encodeState } from '#state-machine/snapshot.js';
import { REMEMBERED_AUDITS } from '#state-machine/state.js';
import { nodeVerifier } from '#base/crypto.js';
import { promisifyCall } from '#node/store/index.js';
import { withLedger } from '#node/store/ledger/idle-ledger.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { write } from '../../test/support/node/store/aged-ledger.js';
import { BenchError } from '../support/errors.js';
import { print } from '../support/print.js';
import { rounded } from '../support/statistics.js';
import { AuditedCluster, type ClusterOptions } from './audited-cluster.js';

const INTERVAL_SECONDS = 600;
/** Far more often than by default, so that a short run has several digests. */
const DIGEST_SECONDS = 30;
const CALL_TIMEOUT_MS = 60_000;

export function measureDeviceLimit(options: ClusterOptions, devices: number, seconds: number): Promise<void> {
  return AuditedCluster.run(options, INTERVAL_SECONDS, async (cluster) => {
    const { lab } = cluster;
    await cluster.connect(100, 1);
    while (cluster.certificates < REMEMBERED_AUDITS) await sleep(100);
    await cluster.disconnect();
    // The last audit must be finished on every node, or the copies would differ.
    await sleep(5_000);
    const device = (await lab.operator.call('ListClients', {})).value.clients[0]?.device ?? '';
    await Promise.all(lab.names.map((node) => lab.process(node).stop()));
    let stateBytes = 0;
    for (const node of lab.names) {
      stateBytes = await fillState(cluster, node, devices);
      cluster.configure(node, { store: { trimSeconds: DIGEST_SECONDS } });
    }
    const fileOf = (node: string): string => join(options.directory, `${node}.pauses`);
    const NODE_OPTIONS = `--import ${new URL('./pause-probe.js', import.meta.url).href}`;
    await Promise.all(
      lab.names.map((node) =>
        lab.startNode(node, { environment: { NODE_OPTIONS, TAA_BENCH_PAUSE_FILE: fileOf(node) } }),
      ),
    );

    const takePauses = async (node: string): Promise<object> => {
      rmSync(fileOf(node), { force: true });
      lab.process(node).signal('SIGUSR2');
      while (lab.isRunning(node) && !existsSync(fileOf(node))) await sleep(50);
      return {
        engine: cluster.engineOf(node),
        ...(JSON.parse(readFileSync(fileOf(node), 'utf8')) as object),
      };
    };
    const term = async (): Promise<number> => Number((await lab.status()).value.term);
    const measure = async (during: string, work: () => Promise<unknown>): Promise<void> => {
      const firstTerm = await term();
      await Promise.all(lab.names.map(takePauses));
      cluster.certificates = 0;
      await work();
      const nodes = await Promise.all(lab.names.map(takePauses));
      const counts = { certificates: cluster.certificates, elections: (await term()) - firstTerm };
      print({
        bench: 'aging',
        part: 'devices',
        during,
        devices,
        stateMB: rounded(stateBytes / 1e6),
        ...counts,
        nodes,
      });
    };
    await cluster.connect((1000 * INTERVAL_SECONDS * options.tsas) / devices);
    await measure('audits and digests', () => sleep(1000 * seconds));
    await measure('a new tree of doubts', () => lab.operator.call('GetDoubts', { device }, CALL_TIMEOUT_MS));
    await measure('a list of all devices', () => lab.operator.call('ListClients', {}, CALL_TIMEOUT_MS));
  });
}

/** Adds copies of the audited device to a stopped node's state. @returns the state's size in bytes */
function fillState(cluster: AuditedCluster, node: string, devices: number): Promise<number> {
  const { genesis } = verifyGenesis(cluster.lab.files.genesis, nodeVerifier);
  const location = join(cluster.lab.dataDirectory(node), 'ledger');
  return withLedger({ location, engine: cluster.engineOf(node), readOnly: false }, async (ledger) => {
    const snapshot = await promisifyCall<LedgerSnapshot | null>((done) => ledger.loadSnapshot(done));
    if (snapshot === null) throw new BenchError(`${node} has no snapshot`);
    const state = decodeState(snapshot.state, genesis);
    const audited = [...state.devices.values()].find(({ recent }) => recent.length === REMEMBERED_AUDITS);
    if (audited === undefined) throw new BenchError(`${node} lacks the audits`);
    while (state.devices.size < devices) {
      const id = `d-${String(state.devices.size).padStart(16, '0')}`;
      state.devices.set(id, {
        ...audited,
        device: { ...audited.device, id, identity: `${audited.device.identity}-${id}` },
      });
    }
    const encoded = encodeState(state, genesis.clusterId);
    await write(ledger, { snapshot: { ...snapshot, state: encoded } });
    return encoded.length;
  });
}
