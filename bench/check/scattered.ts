/** Real nodes with their log on disk, in which no two tokens share an audit or a bundle of the ledger. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { sha256 } from '#base/crypto.js';
import { LabCluster } from '#lab/lab-cluster.js';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { NS_PER_MS } from '#base/time/types.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { until } from '../../test/support/cluster/until.js';
import { policyFor } from '../audit.js';
import { appendAudits } from '../../test/support/cluster/appender.js';
import { compared, inTurns, type Build } from '../support/builds.js';
import { DelayedLinks } from '../support/delayed-links.js';
import { whenInterrupted } from '../support/interrupt.js';
import { cpuSeconds } from '../support/machine.js';
import { print } from '../support/print.js';
import { registerUnit } from '../support/production.js';
import { rounded } from '../support/statistics.js';
import { timedCheck } from './timed.js';

const AUDIT_EVERY_MS = 100;
const OTHER_AUDITS_BETWEEN_TOKENS = 100;

/** Each build's `taactl` asks the same nodes. Time that neither `taactl` nor a node works is spent waiting. */
export async function measureScattered(
  folder: string,
  files: number,
  builds: readonly Build[],
  delaysMs: readonly number[],
): Promise<void> {
  const cluster = await LabCluster.start({
    directory: join(folder, 'taa'),
    policy: policyFor(AUDIT_EVERY_MS),
  });
  const orderly = whenInterrupted(() => cluster.killAll());
  const links = delaysMs.some((ms) => ms > 0) ? await DelayedLinks.open(cluster.names.length, 0) : null;
  try {
    const documents = join(folder, 'documents');
    await stampBetweenAudits(cluster, documents, files);
    const pids = cluster.names.map((name) => cluster.process(name).pid);
    const flags = flagsOf(cluster, links);
    for (const delayMs of delaysMs) {
      links?.delay(delayMs);
      const results = await inTurns(builds, 3, async ({ name, root }) => {
        const before = cpuSeconds(pids);
        const run = await timedCheck(documents, files, flags, join(root, 'dist/cmd/taactl.js'));
        const figures = { ...run, nodesCpuSeconds: rounded(cpuSeconds(pids) - before) };
        print({ bench: 'check', of: 'scattered tokens', build: name, files, delayMs, ...figures });
        return figures;
      });
      if (builds.length > 1)
        print({ bench: 'check', of: 'scattered tokens', files, delayMs, ...compared(results) });
    }
  } finally {
    links?.close();
    await cluster.close();
    orderly();
  }
}

async function stampBetweenAudits(cluster: LabCluster, folder: string, files: number): Promise<void> {
  mkdirSync(folder);
  const tsa = await cluster.register('tsa');
  const unit = await registerUnit(cluster, tsa.device, { isRecording: false });
  const client = cluster.connectTsa(tsa, {
    auditEveryNs: BigInt(AUDIT_EVERY_MS) * NS_PER_MS,
    clock: cluster.hostClock(),
  });
  let certificates = 0;
  client.on('certificate', () => (certificates += 1));
  // On a busy machine some audits come to nothing, and the next one follows.
  client.on('error', () => undefined);
  const audits = async (count: number): Promise<void> => {
    const wanted = certificates + count;
    await appendAudits(cluster, OTHER_AUDITS_BETWEEN_TOKENS);
    await until('the TSA is audited', () => certificates >= wanted);
  };
  try {
    await audits(30);
    for (let n = 0; n < files; n++) {
      // The order of the names is not that of the times.
      const digest = sha256(Buffer.from(String(n)));
      const path = join(folder, Buffer.from(digest).toString('hex'));
      const request = encodeTimeStampRequest({ digest, nonce: 1n });
      writeFileSync(`${path}.txt`, String(n));
      writeFileSync(`${path}.tsr`, answerTimeStampRequest(request, unit, BigInt(Date.now()) * NS_PER_MS));
      await audits(2);
    }
    await audits(30);
  } finally {
    await client.close();
  }
}

export function flagsOf({ files, ports }: LabCluster, links: DelayedLinks | null): readonly string[] {
  const { authority, certificate, key } = files.administrator.files;
  const endpoints = [...ports].map(
    ([name, { administration }]) => `${name}=127.0.0.1:${links?.to(name, administration) ?? administration}`,
  );
  return [
    ...['--endpoints', endpoints.join(), '--genesis', files.genesisFile],
    ...['--ca', authority, '--cert', certificate, '--key', key],
  ];
}
