/** The rows of commands with which staff manage a cluster. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createUnit } from '#lab/rfc3161/unit.js';
import { prepareUnitsChange } from '#operations/operator/units.js';
import { encodePem } from '#platform/pki/pem.js';
import type { Client__Output } from '#platform/wire/gen/taa/v1/Client.js';
import { fetchClients } from '#operations/cluster-client/answers.js';
import { LogReader } from '#operations/cluster-client/log-reader.js';
import { registerMany } from '../../test/support/crowd/crowd.js';
import { flagsOf } from '../check/scattered.js';
import { stampAtCluster } from './documents.js';
import type { Cost, Trial } from './trial.js';

/** A TSA may have 32. */
const UNITS_OF_TSA = 30;

const clientsOf = async (trial: Trial): Promise<readonly Client__Output[]> =>
  fetchClients((await trial.cluster()).access, '');

/** Each row has a file, which every node stores. */
export async function importRegister(trial: Trial, rows: number): Promise<Cost> {
  const folder = await trial.input(`register-${rows}`, (into) => {
    const lines = ['kind,title,files'];
    for (let n = 0; n < rows; n++) {
      writeFileSync(join(into, `${n}.txt`), `Minutes ${n} of ${rows}\n`.repeat(100));
      lines.push(`incident,Power cut ${n} of ${rows},${n}.txt`);
    }
    writeFileSync(join(into, 'list.csv'), lines.join('\n'));
  });
  const run = await trial.taactlAtCluster('register', 'import', join(folder, 'list.csv'));
  const { output } = await trial.taactl(
    'register',
    'list',
    '--output',
    'wide',
    ...flagsOf(await trial.cluster(), null),
  );
  return { ...run, done: output.match(new RegExp(`Power cut \\d+ of ${rows}\\b`, 'g'))?.length ?? 0 };
}

/** Registers further TSAs, until the cluster has so many. */
export async function growToTsas(trial: Trial, count: number): Promise<void> {
  const { length: known } = await clientsOf(trial);
  const names = Array.from({ length: count - known }, (_, n) => `tsa-${known + n + 1}`);
  await registerMany(await trial.cluster(), names);
}

export async function listTsas(trial: Trial, count: number): Promise<Cost> {
  await growToTsas(trial, count);
  const run = await trial.taactlAtCluster('client', 'list');
  return { ...run, done: run.output.match(/^tsa-\d+ /gm)?.length ?? 0 };
}

export async function showStatus(trial: Trial, count: number): Promise<Cost> {
  await growToTsas(trial, count);
  const run = await trial.taactlAtCluster('status');
  return { ...run, done: Number(/ of ([\d,]+) may issue/.exec(run.output)?.[1]?.replace(',', '')) };
}

/** Without a flag, the command reads every list of units in the log, to learn whether the key is new. */
export async function addUnit(trial: Trial, earlierUnits: number): Promise<Cost> {
  const cluster = await trial.cluster();
  const log = new LogReader(cluster.operator);
  const countUnits = async (): Promise<number> => {
    const end = await log.size();
    return (await log.find({ filter: { type: 'units' }, start: 0, end, limit: end, newest: false })).length;
  };
  const device = await stampAtCluster(trial, trial.folder, 1, `tsa-${earlierUnits}`);
  let holder = device;
  for (let n = await countUnits(); n < earlierUnits; n++) {
    if (n % UNITS_OF_TSA === 0) ({ device: holder } = await cluster.register(`holder-${n}`));
    const { certificate } = createUnit(`Unit ${n}`);
    const { order, details } = await prepareUnitsChange(cluster.access, holder, (known) => [
      ...known,
      certificate,
    ]);
    await cluster.order(order, details);
  }
  const done = await countUnits();
  const file = join(trial.folder, 'unit.crt');
  writeFileSync(file, encodePem('CERTIFICATE', createUnit('New unit').certificate));
  const run = await trial.taactlAtCluster('client', 'add-unit', device, file);
  const client = (await clientsOf(trial)).find((each) => each.device === device);
  return { ...run, done: client?.recordingKeys.length === 2 ? done : 0 };
}
