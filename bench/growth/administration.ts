/** The rows of commands with which staff manage a cluster. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createUnit } from '#lab/rfc3161/unit.js';
import { hasEverRecorded } from '#operations/operator/recording-units.js';
import { prepareUnitsChange } from '#operations/operator/units.js';
import { encodePem } from '#platform/pki/pem.js';
import { fetchClients } from '#operations/cluster-client/answers.js';
import { findRecords } from '#operations/cluster-client/log/log.js';
import { openLog } from '#operations/cluster-client/log/open-log.js';
import type { Client } from '#operations/cluster-client/messages.js';
import { TIMEOUT_MS } from '../../test/support/cluster/until.js';
import { registerMany } from '../../test/support/crowd/crowd.js';
import { stampAtCluster } from './documents.js';
import type { Cost, Trial } from './trial.js';

/** A TSA may have 32, which leaves room for the units that are added in the measured runs. */
const UNITS_OF_TSA = 28;

const clientsOf = async (trial: Trial): Promise<readonly Client[]> =>
  fetchClients((await trial.cluster()).access.connection);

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
  const { value } = await (await trial.cluster()).operator.call('ListEntries', {}, TIMEOUT_MS);
  return { ...run, done: value.entries.filter(({ title }) => title.endsWith(` of ${rows}`)).length };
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

/** Without a flag, the command reads every list of units in the log, to learn whether the key is new. */
export async function addUnit(trial: Trial, earlierUnits: number): Promise<Cost> {
  const cluster = await trial.cluster();
  const log = openLog(cluster.operator);
  const countUnits = async (): Promise<number> => {
    const end = await log.size();
    return (await findRecords(log, { filter: { type: 'units' }, start: 0, end, limit: end, newest: false }))
      .length;
  };
  const findRecorder = async () => (await clientsOf(trial)).find(hasEverRecorded);
  const device = (await findRecorder())?.device ?? (await stampAtCluster(trial, trial.folder, 1, 'tsa-1'));
  const countRecordingKeys = async (): Promise<number> => (await findRecorder())?.recordingKeys.length ?? 0;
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
  const keysBefore = await countRecordingKeys();
  const file = join(trial.folder, 'unit.crt');
  writeFileSync(file, encodePem('CERTIFICATE', createUnit('New unit').certificate));
  const run = await trial.taactlAtCluster('client', 'add-unit', device, file);
  return { ...run, done: (await countRecordingKeys()) === keysBefore + 1 ? done : 0 };
}
