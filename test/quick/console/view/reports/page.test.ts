/** Tests that the Reports page reloads the list of reports only when needed, because that request is expensive for a node. */

import test from 'ava';
import { listReports, type Notice } from '#console/view/reports/api.js';
import { pageLoader } from '#console/view/reports/page.js';
import type { Visit } from '#console/view/visit.js';

test('the list of reports is loaded again for the notice of a new report, and for no other poll', async (t) => {
  const notices: Pick<Notice, 'notice' | 'isAboutReport'>[] = [];
  let listings = 0;
  const request = ({ name }: { readonly name: string }) => {
    if (name !== listReports.name) return Promise.resolve({ notices, hasMore: false });
    listings += 1;
    return Promise.resolve([]);
  };
  const load = pageLoader({ language: 'en', request: request as Visit['request'] });
  const listingsAfterPoll = async (): Promise<number> => {
    await load('');
    return listings;
  };

  t.is(await listingsAfterPoll(), 1);
  notices.unshift({ notice: 7, isAboutReport: false });
  t.is(await listingsAfterPoll(), 1);
  notices.unshift({ notice: 9, isAboutReport: true });
  t.is(await listingsAfterPoll(), 2);
  t.is(await listingsAfterPoll(), 2);
});
