/**
 * `node main.js SITUATION DIRECTORY`, as root of new network and mount namespaces: tries all listeners or clients at once with one set-up
 * of host names (./situations.ts), and prints their `Outcomes` as JSON.
 */

import { lookup } from 'node:dns/promises';
import { setTimeout as delay } from 'node:timers/promises';
import { messageOf } from '#base/thrown.js';
import { clientsFor, type Client } from './clients.js';
import { Host } from './host.js';
import { listeners } from './listeners.js';
import { DEAF, situations, type Outcomes, type Situation } from './situations.js';

const PATIENCE_MS = 90_000;
const ABOUT_LOOK_UP = /look-up of host-|Name resolution failed|has no address|no address was found/;

const [title = '', directory = ''] = process.argv.slice(2);
const situation = situations[title] as Situation;
const host = await Host.make(situation, directory);
const newName = (): string => host.newName();

// The resolver may sort the addresses of a name.
if (situation.names[0] === DEAF && (await lookup(newName())).address !== DEAF)
  throw new Error('the address that drops every packet is not the first');

function outcomeOf(run: Client): Promise<string> {
  const said = new Set<string>();
  return new Promise((resolve) => {
    const failed = (message: string): void => {
      said.add(message);
      if (situation.names === 'no query is answered' && ABOUT_LOOK_UP.test(message))
        resolve('names the look-up');
    };
    const giveUp = (error: unknown): void => {
      failed(messageOf(error));
      resolve([...said].join(' | '));
    };
    // The end of this process closes all sockets, and the test removes the directory.
    const trial = { situation, host: newName(), newName, failed, teardown: () => undefined };
    run(trial).then(() => resolve('works'), giveUp);
    void delay(PATIENCE_MS, 'it has not ended').then(giveUp);
  });
}

const subjects: [string, Client][] = [];
if (situation.tries.includes('listeners'))
  for (const [name, listen] of Object.entries(listeners))
    subjects.push([name, (trial) => listen(trial.host)]);
if (situation.tries.includes('clients')) subjects.push(...Object.entries(clientsFor(situation)));

const outcomes = await Promise.all(
  subjects.map(async ([name, run]) => [name, await outcomeOf(run)] as const),
);
process.stdout.write(JSON.stringify(Object.fromEntries(outcomes) satisfies Outcomes), () => process.exit());
