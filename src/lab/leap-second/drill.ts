/**
 * The leap-second drill. A cluster in service cannot be given a leap second, so this program takes a laboratory through a leap second, on
 * loopback and in a temporary directory. The operator's cluster only records the drill in its register.
 */

import { DirectoryAuditor } from '#operations/auditor/offline/auditor.js';
import { withScratch } from '#operations/auditor/offline/scratch.js';
import { nodeVerifier } from '#base/crypto.js';
import { packageVersion } from '#platform/program/version.js';
import type { LabCluster } from '../lab-cluster.js';
import { Laboratory } from '../laboratory.js';
import { passLeapSecond } from './index.js';
import { narrateLeapSecond } from '../watching/narration.js';
import { joinMessages } from '../messages.js';
import { verifyGenesis } from '#evidence/genesis.js';
import type { ClusterAccess } from '#operations/cluster-client/connection.js';
import { drillFailed, type Drill, type DrillContext } from '#operations/procedures/drills/entry.js';
import type { Bilingual } from '#base/language.js';

export async function leapSecondDrill({ connection }: ClusterAccess, withinMs: number): Promise<Drill> {
  const { nodes } = (await connection.call('GetStatus', {})).value;
  const version = packageVersion();
  const others = nodes.filter(({ programVersion }) => programVersion !== '' && programVersion !== version);
  const hold = async (context: DrillContext): Promise<void> => {
    context.note(`a laboratory of version ${version} starts on this machine`);
    for (const { node, programVersion } of others)
      context.note(`${node} runs version ${programVersion}, which is NOT tried`);
    await withLaboratory(async (lab) => {
      await runLeapSecond(lab, context, withinMs);
      await lab.close();
      await verifyLog(lab.cluster, context);
    });
  };
  return { kind: 'drill-leap-second', title: 'A leap second in a laboratory', sites: [], hold };
}

function withLaboratory(work: (lab: Laboratory) => Promise<void>): Promise<void> {
  let lab: Laboratory | undefined;
  const run = async (directory: string): Promise<void> => {
    lab = await Laboratory.prepare(directory, () => undefined);
    try {
      await work(lab);
    } finally {
      await lab.close();
    }
  };
  return withScratch('taa-drill-', run, () => lab?.cluster.killAll());
}

async function runLeapSecond(lab: Laboratory, { note }: DrillContext, withinMs: number): Promise<void> {
  const signal = AbortSignal.timeout(withinMs);
  const tell = ({ en }: Bilingual): void => note(en);
  await lab.startNodes();
  await lab.startTsas();
  const passage = await passLeapSecond(lab, { tell, begin: () => undefined, signal }).catch(
    (error: unknown) => {
      throw signal.aborted ? drillFailed(`waited ${withinMs / 1000} s in vain for the laboratory`) : error;
    },
  );
  const { ending, sentences } = narrateLeapSecond(passage);
  if (ending === 'wrong') throw drillFailed(joinMessages(sentences).en);
  sentences.forEach(tell);
  const { certificates, decisions } = lab.wrong.observation;
  if (certificates > 0) throw drillFailed(`a TSA that is 700 ms wrong got ${certificates} certificates`);
  note(`A TSA that is 700 ms wrong failed ${decisions} audits, and passed none.`);
}

async function verifyLog(cluster: LabCluster, { note }: DrillContext): Promise<void> {
  const auditor = new DirectoryAuditor();
  const path = cluster.dataDirectory(cluster.names[0] as string);
  const genesis = verifyGenesis(cluster.files.genesis, nodeVerifier);
  const { findings, records } = await auditor.audit({ path, genesis }).finally(() => auditor.close());
  const [first] = findings;
  if (first !== undefined)
    throw drillFailed(`the log of the laboratory: ${first.code}, ${first.where}: ${first.detail}`);
  note(`Its log is intact: ${records.records} records, ${records.certificates} certificates verified.`);
}
