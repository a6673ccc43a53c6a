/** The page of one TSA: its status, its audit history, and the orders to stop or release it. */

import {
  deviceAdvice,
  deviceBadge,
  shownState,
  gapAdvice,
  gapMessages,
  deviceTones,
  deviceMessages,
  foundText,
  needsNoInterlockMessage,
  noInterlockMessage,
} from '../devices.js';
import {
  gapToTell,
  hasLapsed,
  isRemedyWaiting,
  kindsOf,
  stateToTell,
} from '../../../operations/cluster-client/device-troubles.js';
import { count, length, momentText, signed, span, time, timeLeft } from '../format.js';
import { address, h, untrustedText, type Child, type Tag } from '../html.js';
import type { Language } from '../language.js';
import { matterFacts, matterTitle, theftAdvice } from '../matters.js';
import {
  badge,
  banner,
  button,
  card,
  choices,
  code,
  columns,
  empty,
  facts,
  figures,
  heading,
  link,
  note,
  table,
  toolbar,
  type TableColumn,
} from '../components.js';
import { HistoryPanel, withGaps } from '../history-panel.js';
import type { Plot } from '../plot.js';
import type { OrderDialog, Visit } from '../visit.js';
import * as api from './api.js';
import { auditAgeText, certificateText, leaseText } from './list.js';
import { momentForm, printButtonOf, tokenField, type PrintButton } from './evidence.js';
import { messages } from './messages.js';

export function openDevice(visit: Visit, device: string): void {
  const say = messages[visit.language];
  let failed = visit.params['failed'] === 'true';
  const past = new HistoryPanel(
    visit,
    () => ({ device, failed: String(failed) }),
    (window) => visit.request(api.deviceHistory, { ...window, device, failed }),
    () => live.redraw(),
  );
  const which = (): Tag =>
    choices(
      say.result,
      [
        [false, say.all],
        [true, say.withoutCertificate],
      ],
      failed,
      (chosen) => {
        failed = chosen;
        past.show();
      },
    );
  const live = visit.live(
    async () => {
      const details = await visit.request(api.device, { device });
      past.follow();
      return details;
    },
    (details) => [
      h('p', { class: 'back' }, link(say.back, 'tsas')),
      heading(
        untrustedText(details.name),
        null,
        orderButton(visit, details, () => live.refresh()),
      ),
      deviceStatus(details, visit.language, visit.session.role === 'subscriber', past.answer?.latest),
      past.answer !== null && doubtBanners(past.answer.doubts, visit.language),
      lapseBanner(past.answer?.lapses ?? null, visit.language),
      historyCard(past, details, visit.language),
      columns(aboutCard(details, visit.language), momentCard(visit, details)),
      past.answer !== null &&
        card(
          say.newest,
          toolbar(which()),
          auditTable(past.answer.audits, device, visit.language, details.laboratory, printButtonOf(visit)),
        ),
    ],
    2_000,
  );
}

function orderButton(visit: Visit, details: api.DeviceDetails, onDone: () => void): Child {
  const { id, name, stop, isHeld, byToken, retired } = details;
  if (retired || (isHeld && stop !== null)) return null;
  const say = messages[visit.language];
  // No release lifts the stop of an interruption, but a stop order can outlast the interruption.
  const isRelease = stop !== null && !details.isInterrupted;
  if (!visit.session.mayOrder.includes(isRelease ? 'releaseClient' : 'stopClient')) return null;
  const { action, title, explanation } = isRelease ? say.release : say.stop;
  const explanationByToken = isRelease ? say.releaseByToken : say.stopByToken;
  const dialog: OrderDialog = {
    title: title(untrustedText(name)),
    explanation: byToken ? explanationByToken : explanation,
    action,
    reason: say.reason,
    whileWaiting: isRelease && say.stillStopped,
    send: (reason) => visit.request(isRelease ? api.release : api.stop, { device: id, reason }),
  };
  return button(
    action,
    () => visit.attempt(visit.order(dialog).then(onDone)),
    isRelease ? 'primary' : 'danger',
  );
}

const failingText = ({ failingSince }: api.LatestAudits, language: Language): Child =>
  failingSince !== null && h('p', {}, messages[language].failingSince(time(failingSince)));

/** @param latest what the loaded history knows beyond the few audits that the cluster's state remembers */
export function deviceStatus(
  details: api.DeviceDetails,
  language: Language,
  isOfSubscriber: boolean,
  latest: api.LatestAudits | null = null,
): Child {
  const { state, stop, isHeld, found, byToken, recordedTokens } = details;
  const { isWithoutService = false } = details;
  const alert = isWithoutService && hasLapsed(details) ? null : stateToTell(details);
  const evidenceGap = gapToTell(details);
  const say = messages[language];
  const certified = details.certificate === null ? (latest?.certified ?? null) : null;
  const reader = {
    isOfSubscriber,
    name: details.name,
    isRemedyWaiting: isRemedyWaiting(details),
    closure: details.closure,
  };
  return [
    alert !== null &&
      alert !== 'stopped' &&
      banner(
        deviceTones[state],
        deviceMessages[language][state],
        state === 'failed' && latest !== null && failingText(latest, language),
        h('p', {}, deviceAdvice(alert, kindsOf([details]), language, reader)),
      ),
    stop !== null &&
      !isHeld &&
      !details.retired &&
      banner(
        'warn',
        say.stoppedFor(untrustedText(stop.reason)),
        !byToken && h('p', {}, stop.acknowledged ? say.acknowledged : say.unacknowledged),
        alert === 'stopped' && reader.isRemedyWaiting && h('p', {}, say.releaseWaits),
      ),
    evidenceGap !== null &&
      banner(
        'warn',
        gapMessages(evidenceGap, language).title,
        h('p', {}, gapAdvice(evidenceGap, language, { isOfSubscriber, name: details.name })),
      ),
    needsNoInterlockMessage(details) && note(noInterlockMessage[language]),
    figures([
      { name: say.state, value: deviceBadge(shownState(details), language) },
      { name: say.found(details.laboratory), value: foundText(found) },
      { name: say.lastAudit, value: auditAgeText(details, language) },
      {
        name: say.certificate,
        value: certified === null ? certificateText(details, language) : h('small', {}, time(certified)),
      },
      ...(byToken ? [] : [{ name: say.leaseLeft, value: leaseText(details, language) }]),
      ...(recordedTokens === null ? [] : [{ name: say.recordedTokens, value: count(recordedTokens) }]),
    ]),
  ];
}

/** Further doubts get no banner, but still appear in the plot and the table. */
const MOST_BANNERS = 3;

const doubtBanners = (doubts: api.DeviceHistory['doubts'], language: Language): Child =>
  doubts
    .slice(0, MOST_BANNERS)
    .map((doubt) =>
      banner(
        'warn',
        matterTitle(doubt, language),
        h('p', {}, matterFacts(doubt, language), theftAdvice(doubt, language)),
      ),
    );

function lapseBanner(lapses: api.Lapses | null, language: Language): Child {
  if (lapses === null) return null;
  const say = messages[language];
  const title = say.lapsed(timeLeft(lapses.totalS, language), timeLeft(lapses.examinedS, language));
  return banner('warn', title, h('p', {}, say.lapsedSince(time(lapses.since))));
}

function historyCard(
  past: HistoryPanel<api.DeviceHistory>,
  { limit, laboratory }: api.DeviceDetails,
  language: Language,
): Tag {
  const say = messages[language];
  const total = (what: 'count' | 'failed' | 'undecided'): string =>
    count(past.answer?.points.reduce((sum, point) => sum + point[what], 0) ?? 0);
  const totals = say.totals(total('count'), total('failed'), total('undecided'));
  const keys = [
    ['accent', 'band', say.found(laboratory)],
    ['bad', 'dot', say.results.failed],
    ['warn', 'dot', say.undecided],
    ...((past.answer?.doubts.length ?? 0) > 0 ? [['warn', 'band', say.doubtPeriod] as const] : []),
    ...(past.answer?.lapses ? [['bad', 'band', say.lapse] as const] : []),
    ['bad', 'dashes', `${say.limit} ±${length(limit)}`],
  ] as const;
  return card(
    [say.history, past.answer !== null && h('span', { class: 'aside' }, totals)],
    past.view(keys, (answer) => [
      {
        label: say.found(laboratory),
        plot: {
          ...auditPlot(answer.points, limit),
          shades: [
            ...answer.doubts.map(({ period }) => ({ colour: 'warn', period }) as const),
            ...(answer.lapses?.periods ?? []).map((period) => ({ colour: 'bad', period }) as const),
          ],
        },
      },
    ]),
    past.answer?.areDoubtsKnown === false && note(say.doubtsUnknown),
  );
}

export function auditPlot(points: readonly api.AuditPoint[], limit: number): Omit<Plot, 'period' | 'onZoom'> {
  const all = withGaps(points);
  const values = (of: (point: api.AuditPoint) => number | null) => all.map(({ point }) => point && of(point));
  const low = values(({ found }) => found?.low ?? null);
  const high = values(({ found }) => found?.high ?? null);
  const farthest = ({ found }: api.AuditPoint): number =>
    found === null ? 0 : -found.low > found.high ? found.low : found.high;
  return {
    times: all.map(({ at }) => at),
    bands: [{ colour: 'accent', low, high }],
    lines: [
      { colour: 'accent', values: low },
      { colour: 'accent', values: high },
      {
        colour: 'warn',
        dots: true,
        values: values((point) => (point.undecided > 0 ? farthest(point) : null)),
      },
      { colour: 'bad', dots: true, values: values((point) => (point.failed > 0 ? farthest(point) : null)) },
    ],
    limits: [{ colour: 'bad', ns: limit }],
    marks: [],
    describe: (index) => {
      const point = all[index]?.point;
      return point?.found == null
        ? ''
        : `${momentText(point.label)}\n${signed(point.found.low)} … ${signed(point.found.high)}`;
    },
  };
}

function aboutCard(details: api.DeviceDetails, language: Language): Tag {
  const say = messages[language];
  return card(
    say.about,
    facts([
      [say.id, code(details.id)],
      [say.subscriber, untrustedText(details.subscriber)],
      details.url === null
        ? [say.connectedTo, untrustedText(details.connectedTo.join(', ') || '–')]
        : [say.auditedAt, untrustedText(details.url)],
      [say.interval, span(details.interval / 1e9, language)],
      [say.lease, details.byToken ? '–' : span(details.lease / 1e9, language)],
      [say.lastSequence, details.lastSequence === 0 ? '–' : String(details.lastSequence)],
    ]),
    h('p', {}, link(say.log, 'log', { device: details.id })),
  );
}

function momentCard(visit: Visit, { id, now, byToken }: api.DeviceDetails): Tag {
  const say = messages[visit.language];
  return card(
    say.ofMoment,
    h('p', { class: 'muted' }, byToken ? say.momentHowByToken : say.momentHow),
    momentForm(visit, { device: id, at: '' }, `${now.slice(0, 10)} 09:30:00`),
    tokenField(visit, id),
  );
}

const resultTones = {
  passed: 'good',
  failed: 'bad',
  inconclusive: 'warn',
  voided: 'warn',
  waiting: 'quiet',
} as const;

export function auditTable(
  audits: readonly api.Audit[],
  device: string,
  language: Language,
  laboratory?: boolean,
  printButton: PrintButton = () => null,
): Tag {
  const say = messages[language];
  const result = ({ result: kind, reason, doubts, afterLapseS }: api.Audit): Child => [
    doubts.length === 0
      ? badge(resultTones[kind], say.results[kind])
      : [badge('warn', say.inDoubt), h('span', { class: 'aside' }, say.doubtNumbers(doubts.join(', ')))],
    reason !== null && h('span', { class: 'aside' }, reason[language]),
    afterLapseS > 0 &&
      h('span', { class: 'aside' }, badge('warn', say.afterLapse(timeLeft(afterLapseS, language)))),
  ];
  const evidence = ({ sequence, moment }: api.Audit): Tag =>
    h(
      'a',
      { href: address('tsas', { device, at: moment }), 'aria-label': say.evidenceOf(sequence) },
      say.evidence,
    );
  const shown: readonly TableColumn<api.Audit>[] = [
    { title: say.audit, cell: ({ sequence, leaf }) => link(sequence, 'log', { leaf }) },
    { title: say.time, cell: ({ label }) => time(label) },
    { title: say.result, cell: result },
    { title: say.node, cell: ({ node }) => untrustedText(node) },
    { title: say.found(laboratory), number: true, cell: ({ found }) => foundText(found) },
    { title: say.evidence, number: true, cell: evidence },
    {
      title: say.printed,
      number: true,
      cell: (audit) => audit.result === 'passed' && printButton(device, audit.sequence),
    },
  ];
  return audits.length === 0
    ? empty(say.noAudits)
    : table(say.newest, shown, audits, ({ sequence }) => sequence);
}
