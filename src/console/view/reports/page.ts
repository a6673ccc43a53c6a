/** The Reports and notices page, which lists what subscribers have been sent. */

import { recordedTime } from '../format.js';
import { h, untrustedText, type Child } from '../html.js';
import {
  badge,
  button,
  card,
  code,
  empty,
  heading,
  link,
  note,
  select,
  table,
  type TableColumn,
} from '../components.js';
import type { Visit } from '../visit.js';
import { formats, listNotices, listReports, reportDay, reportFile, type Notice, type Report } from './api.js';
import { messages } from './messages.js';

/** The number of reports shown at first: a year's worth for one subscriber. */
const FIRST_REPORTS = 12;

export function reportTable(visit: Visit, reports: readonly Report[], isSubscriber: boolean): Child {
  const { language } = visit;
  const say = messages[language];
  const confirmation = ({ confirmedBy, disputedBy }: Report): Child => {
    if (confirmedBy !== null) return badge('good', say.confirmed(confirmedBy));
    return disputedBy === null ? badge('quiet', say.unconfirmed) : badge('bad', say.disputed(disputedBy));
  };
  const files = ({ subscriber, month, number, confirmedBy }: Report): Child =>
    formats
      .filter((format) => format !== 'receipt' || confirmedBy !== null)
      .map((format) => {
        const onClick = (): void => {
          visit.announce(say.preparing);
          visit.save(reportFile, { subscriber, month, number, format, language });
        };
        const name = format === 'cbor' || format === 'receipt' ? say[format] : format.toUpperCase();
        return h(
          'button',
          { type: 'button', 'aria-label': `${name} ${month} ${subscriber} ${number}`, onClick },
          name,
        );
      });
  const whose: TableColumn<Report> = {
    title: say.columns.subscriber,
    cell: ({ subscriber }) => untrustedText(subscriber),
  };
  return table<Report>(
    say.reports,
    [
      { title: say.columns.month, cell: ({ month, number }) => [month, number > 1 && say.corrected(number)] },
      ...(isSubscriber ? [] : [whose]),
      { title: say.columns.status, cell: confirmation },
      { title: say.columns.files, cell: (report) => h('div', { class: 'files' }, files(report)) },
    ],
    reports,
    ({ subscriber, month, number }) => `${month} ${number} ${subscriber}`,
  );
}

export function noticeTable({ language }: Visit, notices: readonly Notice[], isSubscriber: boolean): Child {
  const say = messages[language];
  const noticeBody = ({ notice, subject, text }: Notice): Child =>
    h(
      'details',
      { class: 'notice' },
      h('summary', {}, untrustedText(subject)),
      h('div', { class: 'letter' }, untrustedText(text)),
      !isSubscriber && note(link(say.record(notice), 'log', { leaf: notice })),
    );
  return table<Notice>(
    say.notices,
    [
      {
        title: say.columns.time,
        cell: (notice) => (notice.time === null ? '–' : recordedTime(notice.time, notice.isFrozen, language)),
      },
      { title: say.columns.notice, cell: noticeBody },
      {
        title: say.columns.device,
        cell: ({ device }) =>
          device === null ? '–' : link(untrustedText(device.name), 'tsas', { device: device.id }),
      },
      {
        title: say.columns.to,
        cell: ({ subscribers }) =>
          subscribers.length === 0 ? say.everybody : untrustedText(subscribers.join(', ')),
      },
    ],
    notices,
    ({ notice }) => notice,
  );
}

/** The list of reports is expensive for a node, so it is loaded again only when a notice announces a new report. */
export function pageLoader(visit: Pick<Visit, 'request' | 'language'>) {
  let all: readonly Report[] | undefined;
  let day: number | null | undefined;
  let announced = 0;
  return async (subscriber: string) => {
    const sent = await visit.request(listNotices, { subscriber, language: visit.language });
    const newest = Math.max(
      announced,
      ...sent.notices.filter((each) => each.isAboutReport).map(({ notice }) => notice),
    );
    if (all === undefined || newest > announced) all = await visit.request(listReports, {});
    announced = newest;
    if (day === undefined) day = await visit.request(reportDay, {});
    return { all, day, ...sent };
  };
}

export function open(visit: Visit): void {
  const say = messages[visit.language];
  const isSubscriber = visit.session.role === 'subscriber';
  let subscriber = isSubscriber ? '' : (visit.params['subscriber'] ?? '');
  let most = FIRST_REPORTS;
  const load = pageLoader(visit);
  const choose = (chosen: string): void => {
    subscriber = chosen;
    visit.replaceParams({ subscriber });
    live.refresh();
  };
  const showAll = (): void => {
    most = Infinity;
    live.redraw();
  };
  const live = visit.live(
    () => load(subscriber),
    ({ all, day, notices, hasMore }) => {
      const reports = all.filter((each) => subscriber === '' || each.subscriber === subscriber);
      const named = [
        subscriber,
        ...all.map((each) => each.subscriber),
        ...notices.flatMap((each) => each.subscribers),
      ];
      const options = [...new Set(['', ...named])].sort().map((id) => [id, id || say.all] as const);
      return [
        isSubscriber
          ? heading(say.title)
          : heading(say.title, null, select(say.subscriber, options, subscriber, choose)),
        card(
          say.reports,
          reports.length === 0
            ? empty([say.noReports, day !== null && say.madeOn(day)])
            : reportTable(visit, reports.slice(0, most), isSubscriber),
          reports.length > most && button(say.moreReports(reports.length), showAll),
          reports.length > 0 &&
            note(
              say.verify(
                code(
                  'taactl report verify SUBSCRIBER MONTH --file ORIGINAL --receipt RECEIPT --genesis GENESIS',
                ),
              ),
            ),
        ),
        card(
          say.notices,
          notices.length === 0 ? empty(say.noNotices) : noticeTable(visit, notices, isSubscriber),
          hasMore && note(say.moreNotices(code('taactl notice list --count 1000'))),
        ),
      ];
    },
    30_000,
  );
}
