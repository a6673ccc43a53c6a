/** The server side of the Clocks page. */

import { sourceName } from '#evidence/messages/certificate.js';
import { jsonHandler, type ConsolePage } from '../route.js';
import { clockHistory, clocks, type NodeClock, type ClockSourceView } from '../view/clocks/api.js';
import { readClockHistory } from './clock-history.js';
import { clockNowOf, limitsOf } from './clock-state.js';
import { survey } from '#operations/cluster-client/survey.js';
import type { Clock } from '#operations/cluster-client/messages.js';

export const clocksPage: ConsolePage = {
  id: 'clocks',
  title: { en: 'Clocks', ja: '時計' },
  module: 'view/clocks/page.js',
  routes: [
    jsonHandler(clocks, async (_query, { connection }) => {
      const { seen, silent } = await survey(connection);
      const nodes = [
        ...seen.map(({ node, clock }) => ({ name: node, clock: clockOf(clock, connection.isOfSubscriber) })),
        ...silent.map(({ node }) => ({ name: node, clock: null })),
      ];
      return {
        nodes: nodes.sort((a, b) => (a.name < b.name ? -1 : 1)),
        limits: await limitsOf(connection),
      };
    }),
    jsonHandler(clockHistory, (query, { connection }) => readClockHistory(query, connection)),
  ],
};

const clockOf = (clock: Clock, isOfSubscriber: boolean): NodeClock => ({
  ...clockNowOf(clock),
  sourceName: sourceName({ name: clock.sourceName }),
  sources: clock.sources.map((source) => sourceOf(source, isOfSubscriber)),
});

function sourceOf(source: Clock['sources'][number], isOfSubscriber: boolean): ClockSourceView {
  const { name, role, address, authenticated, reach } = source;
  const ageS = Number(source.lastAgeNs) / 1e9;
  const used = reach.toString(2).replaceAll('0', '').length;
  return {
    name,
    role,
    last:
      ageS < 0
        ? null
        : { offset: Number(source.lastOffsetNs), uncertainty: Number(source.lastUncertaintyNs), ageS },
    way: isOfSubscriber ? null : { address, authenticated, delay: Number(source.lastDelayNs), used },
  };
}
