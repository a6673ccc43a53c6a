/** Asks the nodes for everything that the diagnosis needs. A node that does not answer is part of the result. */

import { warningsOf } from '#state-machine/expiry/texts.js';
import { bestView } from '../../cluster-client/answers.js';
import type { Connection } from '../../cluster-client/connection.js';
import { devicesOf, listClients } from '../../cluster-client/devices.js';
import { nullIfRpcError } from '../../cluster-client/refusals.js';
import { expiriesOf } from '../renewal/list.js';
import { surveyIn, type Situation } from './summary.js';

export async function observe(connection: Connection): Promise<Situation> {
  const [statuses, clocks, answers] = await Promise.all([
    connection.callAll('GetStatus', {}),
    connection.callAll('GetClock', {}),
    connection.callAll('ListExpiries', { dueOnly: true }),
  ]);
  // A node that is cut off has an outdated list.
  const lists = answers.filter((answer) => 'value' in answer);
  const list = lists.find(({ node }) => node === bestView(statuses)?.node) ?? lists[0];
  const expiry = list === undefined ? null : warningsOf(expiriesOf(list.value.expiries), Date.now() / 1000);
  const observations = { statuses, clocks, expiry };
  const survey = surveyIn(observations);
  if (survey === null) return { ...observations, devices: null, interruptions: [] };
  connection.preferNode(survey.bestNode);
  const [devices, planned] = await Promise.all([
    listClients(connection, survey)
      .then((clients) => devicesOf(connection, clients, survey))
      .catch(nullIfRpcError),
    connection.call('ListInterruptions', {}).catch(nullIfRpcError),
  ]);
  return {
    ...observations,
    devices,
    interruptions: planned?.value.interruptions.filter(({ inForce }) => inForce) ?? [],
  };
}
