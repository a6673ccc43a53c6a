/** Tests that a call of SubscriberService that waits for the log's history index does not block the queue that all subscribers share. */

import test from 'ava';
import { bytesOf } from '#base/bytes.js';
import { DAY } from '#base/time/types.js';
import type { Connection } from '#operations/cluster-client/connection.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import type { SearchOptions } from '#rpc/backend.js';
import { MONTH, TwoSubscribers } from '../../../support/rpc/two-subscribers.js';

type Call = (connection: Connection, device: string) => Promise<unknown>;

const world = new TwoSubscribers();
world.wait(32n * DAY);
world.report('s-1', bytesOf('a report'));

const period = { fromTaiNs: '1', toTaiNs: '2' };

/** Each call, with the method of an index for which it waits. */
const calls: readonly (readonly [name: string, waitsFor: string, call: Call])[] = [
  ['ListClients', 'unitLists', (to) => to.call('ListClients', { withUnitLists: true })],
  ['ListNotices', 'deliveries', (to) => to.call('ListNotices', { withDeliveries: true })],
  ['ListConcerns', 'concerns', (to) => to.call('ListConcerns', {})],
  ['GetBody', 'bodies', (to) => to.call('GetBody', { hash: Buffer.alloc(32) })],
  ['ListReports', 'reports', (to) => to.call('ListReports', {})],
  ['GetReport', 'reports', (to) => to.call('GetReport', { month: MONTH })],
  ['GetReport', 'reportBackground', (to) => to.call('GetReport', { month: MONTH })],
  ['FindEntries', 'records', (to, device) => to.call('FindEntries', { device, count: 1 })],
  ['ListAudits', 'audits', (to, device) => to.call('ListAudits', { device, count: 1, ...period })],
  ['GetTrend', 'trend', (to, device) => to.call('GetTrend', { device, stepNs: '1', ...period })],
];

for (const [name, waitsFor, call] of calls)
  test(`other queries are answered while ${name} waits in ${waitsFor}() of an index`, async (t) => {
    const { node, connection } = await world.serve(t);
    const { subscriberIndex, history } = node.backend;
    // The wait ends only when another query has had its turn.
    const wait = async (): Promise<never> => {
      await connection.call('ListSubscribers', {});
      throw new RpcError('NOT_FOUND', 'the other query was answered');
    };
    const search = (_query: unknown, { stepAside }: SearchOptions) => stepAside?.(wait) ?? wait();
    if (waitsFor in history) Object.assign(history, { [waitsFor]: search });
    else Object.assign(subscriberIndex, { [waitsFor]: wait });
    t.like(await t.throwsAsync(call(connection, world.device)), { detail: 'the other query was answered' });
  });
