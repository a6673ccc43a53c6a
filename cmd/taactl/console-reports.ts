/** The console's page of monthly reports and notices. Its files are those of `taactl report get`. */

import { languages } from '../../src/authority/subscriber-details.js';
import { bytesOf } from '../../src/base/bytes.js';
import { nodeVerifier } from '../../src/base/crypto.js';
import { answering, Refusal, serving, type ConsolePage, type Reach } from '../../src/console/route.js';
import {
  formats,
  listNotices,
  listReports,
  reportFile,
  type Notice,
  type Report,
} from '../../src/console/view/reports/api.js';
import { formatMonth, parseMonth } from '../../src/time/month.js';
import { verifyGenesis } from '../../src/verify/genesis.js';
import { connectedBy } from './console-register.js';
import { ownReports } from './own-reports.js';
import { fileNameOf, fromLog, fromNode } from './report-get.js';
import { reportsAt, reportsIn } from './report-log.js';

const NOTICES = 20;

async function reportsFor(reach: Reach): Promise<readonly Report[]> {
  const { connection } = reach;
  const all = connection.isOfSubscriber
    ? await ownReports(connectedBy(reach), undefined)
    : await reportsIn(await reportsAt(connection));
  return all
    .toSorted((a, b) => b.month - a.month || a.subscriber.localeCompare(b.subscriber) || b.number - a.number)
    .map(({ subscriber, month, number, confirmedBy, disputedBy }) => ({
      subscriber,
      month: formatMonth(month),
      number,
      confirmedBy,
      disputedBy,
    }));
}

async function noticesFor({ connection }: Reach, subscriber: string) {
  const sent = (await connection.call('ListNotices', { subscriber, count: NOTICES + 1 })).value.notices;
  const notices: Notice[] = [];
  // One after the other: a node limits how much it is asked at once.
  for (const { notice, subscribers } of sent.slice(0, NOTICES)) {
    const { subject, text } = (await connection.call('GetNotice', { notice, subscriber })).value;
    notices.push({ notice: Number(notice), subject, text, subscribers });
  }
  return { notices, hasMore: sent.length > NOTICES };
}

/** @param genesis the file that the person trusts; null: that of a node */
export const reportsPage = (genesis: Uint8Array | null): ConsolePage => ({
  id: 'reports',
  title: { en: 'Reports', ja: 'レポート' },
  module: 'view/reports/page.js',
  style: 'browser/records.css',
  routes: [
    answering(listReports, (_asked, reach) => reportsFor(reach)),
    answering(listNotices, (asked, reach) => noticesFor(reach, asked.text('subscriber'))),
    serving(reportFile, async (asked, reach) => {
      const { connection } = reach;
      const month = parseMonth(asked.text('month'));
      const format = formats.find((name) => name === asked.text('format'));
      const language = languages.find((name) => name === asked.text('language'));
      if (month === null || format === undefined || language === undefined)
        throw new Refusal('MALFORMED_MESSAGE', 'there is no such month, format or language');
      const wanted = { subscriber: asked.text('subscriber'), month, number: asked.number('number') };
      const trusted = async () =>
        verifyGenesis(
          genesis ?? new Uint8Array((await connection.call('GetGenesis', {})).value.genesis),
          nodeVerifier,
        ).genesis;
      const { record, contents } = connection.isOfSubscriber
        ? await fromNode(connectedBy(reach), wanted, { format, language }, trusted)
        : await fromLog(await reportsAt(connection), wanted, { format, language });
      return {
        name: fileNameOf(wanted, record.number, format),
        bytes: typeof contents === 'string' ? bytesOf(contents) : contents,
      };
    }),
  ],
});
