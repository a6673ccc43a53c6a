import test from 'ava';
import { NodeReach } from '#sdk/core/node-reach.js';
import { decodeLinkReport, encodeLinkReport } from '#platform/wire/peers/link-report.js';
import { countsFor, isUnreachable, sumTallies, tallyReports } from '#platform/wire/peers/reach-tally.js';

test('a client reports a node as failed after two failures in a row, and says nothing of a node that it has not tried', (t) => {
  const reach = new NodeReach();
  const after = (isConnected: boolean) => {
    reach.tried('osaka', isConnected);
    return reach.report(['osaka', 'fukuoka']);
  };
  t.deepEqual(after(true), { reached: ['osaka'], failed: [] });
  t.deepEqual(after(false), { reached: [], failed: [] });
  t.deepEqual(after(false), { reached: [], failed: ['osaka'] });
  t.deepEqual(reach.report(['fukuoka']), { reached: [], failed: [] });
  t.deepEqual(after(true), { reached: ['osaka'], failed: [] });
});

test('a node is unreachable if most TSAs of the whole cluster have failed to reach it, counting those that report nothing', (t) => {
  const failing = { reached: [], failed: ['fukuoka'] };
  const silent = { reached: [], failed: [] };
  const isLost = (atTokyo: (typeof failing)[], atOsaka: (typeof failing)[]): boolean => {
    const sent = { receptions: new Map(), contribution: null, reach: tallyReports('osaka', atOsaka) };
    const { reach } = decodeLinkReport(encodeLinkReport(sent));
    const tally = sumTallies([tallyReports('tokyo', atTokyo), ...(reach === null ? [] : [reach])]);
    return isUnreachable(countsFor(tally, 'fukuoka'), tally.connected);
  };
  t.false(isLost([], []));
  t.false(isLost([failing], [silent]));
  t.false(isLost([failing], [silent, silent]));
  t.true(isLost([silent], [failing, failing]));
});
