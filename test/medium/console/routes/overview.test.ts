/** Tests that the first figures of the Overview cost about as much as the list of TSAs, whatever the size of the register and the log. */

import test from 'ava';
import { overview } from '#console/view/overview/api.js';
import { devices } from '#console/view/tsas/api.js';
import type { EmptyQuery, Route } from '#console/view/api.js';
import type { Connection } from '#operations/cluster-client/connection.js';
import { lateStop } from '../../../support/console/late-stop.js';
import { consoleOf, nodeOf } from '../../../support/console/world.js';

/**
 * Notes in which round trip each call goes out. A call that begins after the answer to another one belongs to a later round, however fast
 * the machine is.
 */
function watchRounds(connection: Connection): Map<string, number> {
  const rounds = new Map<string, number>();
  let answered = 0;
  const watched = <Call extends (method: never, ...rest: never[]) => Promise<unknown>>(call: Call): Call =>
    (async (method: never, ...rest: never[]) => {
      const round = answered + 1;
      rounds.set(method, round);
      const answer = await call(method, ...rest);
      answered = Math.max(answered, round);
      return answer;
    }) as Call;
  const forTask = connection.forTask.bind(connection);
  connection.forTask = (...options) => {
    const task = forTask(...options);
    rounds.clear();
    answered = 0;
    task.call = watched(task.call.bind(task));
    task.callAll = watched(task.callAll.bind(task));
    return task;
  };
  return rounds;
}

test.serial(
  'the Overview takes the round trips of the list of TSAs, and reads neither register nor log',
  async (t) => {
    const { world } = lateStop('undated');
    const { ask, connection } = await consoleOf(t, world, await nodeOf(t, world), 'admin');
    const rounds = watchRounds(connection);
    const roundsOf = async <Answer>(route: Route<EmptyQuery, Answer>) => {
      await ask(route, {});
      return Object.fromEntries(rounds);
    };
    const ofList = await roundsOf(devices);
    t.deepEqual(ofList, { GetStatus: 1, GetClock: 1, ListClients: 2 });
    // A node answers each of these from its memory.
    const ofState = {
      GetPolicy: 2,
      ListWaitingOrders: 2,
      ListInterruptions: 2,
      ListDoubts: 2,
      ListExpiries: 2,
    };
    t.deepEqual(await roundsOf(overview), { ...ofList, ...ofState });
  },
);
