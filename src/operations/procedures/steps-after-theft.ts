/** Lists what people still have to do after the report of a stolen key, in the order in which to do it. */

import type { Doubt } from '#evidence/doubts/doubt.js';
import { fetchClients } from '../cluster-client/answers.js';
import type { Connection } from '../cluster-client/connection.js';
import { nameOf } from '../cluster-client/device-lookup.js';
import { commandFor } from '../cluster-client/device-troubles.js';
import type { Client } from '../cluster-client/messages.js';
import { nullIfRpcError } from '../cluster-client/refusals.js';
import { findIncidentsOfKey } from './incident.js';

export interface RemainingStep {
  readonly step: 'tellCa' | 'publish' | 'replaceKey' | 'closeIncident';
  readonly text: string;
  /** Words in capitals are for the reader to fill in. */
  readonly commands: readonly string[];
}

export interface ReportedTheft {
  readonly spki: Uint8Array;
  /** The doubts about the key; null if they could not be read. */
  readonly doubts: readonly Doubt[] | null;
  /** The files of the request to revoke the key's certificate. */
  readonly requestFiles: readonly string[];
}

/** The report is in force by now, so a node that does not answer only makes a step less exact. */
export async function listStepsAfterTheft(
  connection: Connection,
  { spki, doubts, requestFiles }: ReportedTheft,
): Promise<readonly RemainingStep[]> {
  const unitDoubt = doubts?.find(({ cause }) => cause === 'unitKey');
  const incidents = await findIncidentsOfKey(connection, spki).catch(nullIfRpcError);
  const steps: RemainingStep[] = [];
  if (requestFiles.length > 0 || unitDoubt !== undefined) steps.push(tellCa(requestFiles));
  if (doubts === null || doubts.length > 0) steps.push(PUBLISH);
  steps.push(unitDoubt === undefined ? REPLACE_KEY : registerUnit(await fetchHolders(connection, unitDoubt)));
  if (incidents === null || incidents.length > 0) steps.push(closeIncidents(incidents));
  return steps;
}

function tellCa(files: readonly string[]): RemainingStep {
  const text =
    files.length === 0
      ? 'Tell the CA that issued the certificate of the key, so that it revokes the certificate.'
      : `Tell the CA that issued the certificate, unless it has revoked it for this theft already: send it ${files.join(' and ')}.`;
  return { step: 'tellCa', text, commands: [] };
}

const PUBLISH: RemainingStep = {
  step: 'publish',
  text: 'If you publish evidence, run taactl coverage publish at once, because holders of documents get a Yes until then. Where the supplied timer publishes, run this on its host:',
  commands: ['sudo systemctl start taa-coverage'],
};

const REPLACE_KEY: RemainingStep = {
  step: 'replaceKey',
  text: 'Give whoever used the key another one: taactl client add-key, person rotate, node request-issuing; for a root, key distrust-root.',
  commands: [],
};

async function fetchHolders(connection: Connection, { devices }: Doubt): Promise<readonly Client[]> {
  const clients = await fetchClients(connection).catch(nullIfRpcError);
  return clients?.filter(({ device, retired }) => devices.includes(device) && !retired) ?? [];
}

function registerUnit(holders: readonly Client[]): RemainingStep {
  const command = 'taactl client add-unit DEVICE CERTIFICATE';
  // A TSA that is audited by token cannot record.
  const commandOf = (holder: Client): string =>
    commandFor(holder.tokenAudit == null ? `${command} --record-tokens` : command, nameOf(holder));
  return {
    step: 'replaceKey',
    text: 'Register the next unit before the TSA signs with it. The subscriber makes that unit with a new key, and sends you its certificate:',
    commands: holders.length === 0 ? [command] : holders.map(commandOf),
  };
}

function closeIncidents(numbers: readonly number[] | null): RemainingStep {
  const close = (number: number | string): string => `taactl register close ${number} --reason TEXT`;
  return {
    step: 'closeIncident',
    text: 'Close the incident once the key is replaced:',
    commands: numbers?.map(close) ?? ['taactl register list --kind incident', close('NUMBER')],
  };
}
