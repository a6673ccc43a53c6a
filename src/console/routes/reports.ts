/** The server side of the Reports and notices page. A monthly report is downloaded as the same file that `taactl report get` writes. */

import { fetchFrozenTimes } from '#operations/operator/frozen-times.js';
import { checkpointIn, fetchProvenLeaf } from '#operations/auditor/evidence/leaf-proof.js';
import { languages } from '#state-machine/subscribers/details.js';
import { bytesOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { jsonHandler, Refusal, fileHandler, type ConsolePage } from '../route.js';
import { label } from './instants.js';
import { deviceNames } from './matters.js';
import {
  formats,
  listNotices,
  listReports,
  reportDay,
  reportFile,
  type Notice,
  type Report,
} from '../view/reports/api.js';
import { formatMonth, parseMonth } from '#base/time/month.js';
import { verifyGenesis, type Genesis } from '#evidence/genesis.js';
import { decodeMembershipSteps } from '#evidence/members/membership-chain.js';
import { encodeReportReceipt } from '#evidence/report-receipt.js';
import { fileNameOf, reportFromLog, findReportRecord, openReports } from '#operations/auditor/reports/get.js';
import type { ReportSource } from '#operations/auditor/reports/log.js';
import { ownReport, requireSigned, type WantedReport } from '#operations/auditor/reports/own-reports.js';
import type { ClusterAccess } from '#operations/cluster-client/connection.js';
import { openLog } from '#operations/cluster-client/log/open-log.js';
import { fetchClients } from '#operations/cluster-client/answers.js';

const NOTICES = 20;

/** @param given the genesis file that the user trusts; null to use a node's */
async function trustedGenesis({ connection }: ClusterAccess, given: Uint8Array | null): Promise<Genesis> {
  const file = given ?? (await connection.call('GetGenesis', {})).value.genesis;
  return verifyGenesis(file, nodeVerifier).genesis;
}

async function reportsFor(connected: ClusterAccess): Promise<readonly Report[]> {
  const all = await (await openReports(connected, () => trustedGenesis(connected, null))).list();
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

async function noticesFor({ connection }: ClusterAccess, subscriber: string, language: string) {
  const sent = (await connection.call('ListNotices', { subscriber, count: NOTICES + 1 })).value.notices;
  const names = deviceNames(await fetchClients(connection));
  const frozenTimes = await fetchFrozenTimes(connection);
  const notices: Notice[] = [];
  // The calls are sequential, because a node limits concurrent requests.
  for (const { notice, subscribers, timeTaiNs } of sent.slice(0, NOTICES)) {
    const { value } = await connection.call('GetNotice', { notice, subscriber, language });
    const { topic, subject, text, values } = value;
    const id = values['device'];
    const device = id === undefined ? null : { id, name: names.get(id) ?? id };
    const time = timeTaiNs === 0n ? null : label(timeTaiNs);
    const isAboutReport = topic === 'reportMade';
    notices.push({
      notice: Number(notice),
      time,
      ...(frozenTimes.has(timeTaiNs) && { isFrozen: true }),
      device,
      isAboutReport,
      subject,
      text,
      subscribers,
    });
  }
  return { notices, hasMore: sent.length > NOTICES };
}

/** Staff do not call the subscribers' service, so their receipt is assembled from the log. It is verified like a subscriber's. */
async function receiptFromLog(
  { connection }: ClusterAccess,
  reports: ReportSource,
  wanted: WantedReport,
  genesis: Genesis,
) {
  const { leaf, confirmedLeaf, number } = await findReportRecord(reports, wanted);
  if (confirmedLeaf === null)
    throw new Refusal('NOT_FOUND', 'a report has a receipt once a second site has confirmed it');
  const log = openLog(connection);
  const { note, members } = await log.checkpoint(confirmedLeaf + 1);
  const receipt = encodeReportReceipt({
    checkpoint: note,
    members: members.length === 0 ? undefined : decodeMembershipSteps(members),
    report: await fetchProvenLeaf(log, leaf, checkpointIn(note)),
    confirmation: await fetchProvenLeaf(log, confirmedLeaf, checkpointIn(note)),
  });
  const { contents } = await reportFromLog(reports, wanted, { format: 'cbor' });
  requireSigned({ bytes: bytesIn(contents), receipt }, wanted, genesis);
  return { number, receipt };
}

const bytesIn = (contents: string | Uint8Array): Uint8Array =>
  typeof contents === 'string' ? bytesOf(contents) : contents;

/** @param genesis the genesis file that the user trusts; null to use a node's */
export const reportsPage = (genesis: Uint8Array | null): ConsolePage => ({
  id: 'reports',
  title: { en: 'Reports', ja: 'レポート' },
  module: 'view/reports/page.js',
  style: 'browser/records.css',
  routes: [
    jsonHandler(listReports, (_asked, connected) => reportsFor(connected)),
    jsonHandler(reportDay, async (_asked, { connection }) => {
      const { value } = await connection.call(
        connection.offers('GetPolicy') ? 'GetPolicy' : 'ListReports',
        {},
      );
      return value.reportDay || null;
    }),
    jsonHandler(listNotices, (asked, connected) =>
      noticesFor(connected, asked.text('subscriber'), asked.text('language')),
    ),
    fileHandler(reportFile, async (asked, connected) => {
      const month = parseMonth(asked.text('month'));
      const format = formats.find((name) => name === asked.text('format'));
      const language = languages.find((name) => name === asked.text('language'));
      if (month === null || format === undefined || language === undefined)
        throw new Refusal('MALFORMED_MESSAGE', 'there is no such month, format or language');
      const wanted = { subscriber: asked.text('subscriber'), month, number: asked.number('number') };
      const trusted = () => trustedGenesis(connected, genesis);
      const reports = await openReports(connected, trusted);
      if (format === 'receipt') {
        const { number, receipt } =
          reports.log === null
            ? await ownReport(connected, wanted, trusted)
            : await receiptFromLog(connected, reports.log, wanted, await trusted());
        // The same file name as `taactl report get` uses.
        return { name: `${fileNameOf(wanted, number, 'cbor')}.receipt`, bytes: receipt };
      }
      const { record, contents } = await reports.file(wanted, { format, language });
      return {
        name: fileNameOf(wanted, record.number, format),
        bytes: bytesIn(contents),
      };
    }),
  ],
});
