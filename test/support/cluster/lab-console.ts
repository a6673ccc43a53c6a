/**
 * Sends requests to the web console of a laboratory that runs as its own process. The console's address is read from that process's output
 * (`printed`).
 */

import { TOKEN_HEADER, type Route } from '#console/view/api.js';
import { labState, useControl, type LabControl } from '#console/view/lab/api.js';
import { until } from './until.js';

export async function callConsole<Query extends Readonly<Record<string, string>>, Answer>(
  printed: string,
  { name }: Route<Query, Answer>,
  query: Query,
): Promise<Answer> {
  const [, origin = '', token = ''] = /(http:\S+)\/#token=(\S+)/.exec(printed) ?? [];
  // A kept connection would time out unnoticed while a shell blocks this process.
  const headers = { origin, [TOKEN_HEADER]: token, 'content-type': 'application/json', connection: 'close' };
  const response = await fetch(`${origin}/api/${name}`, {
    method: 'POST',
    headers,
    body: JSON.stringify(query),
  });
  if (!response.ok) throw new Error(`${name}: ${await response.text()}`);
  return ((await response.json()) as { readonly answer: Answer }).answer;
}

/**
 * @returns the lever's narration
 * @throws Error unless the certificates go on afterwards
 */
export async function pullLever(printed: string, lever: LabControl): Promise<string> {
  await until('the lever', async () => (await callConsole(printed, useControl, { lever })).blocker === null);
  const story = async () => (await callConsole(printed, labState, {})).stories[0];
  await until('its end', async () => (await story())?.ending !== 'watching');
  const ended = await story();
  const told = ended?.sentences.map(({ en }) => en).join('\n') ?? '';
  if (ended?.ending !== 'goesOn') throw new Error(`${lever}: ${told}`);
  return told;
}
