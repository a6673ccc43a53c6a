/** Restrictions, compromises and incidents on the first page of a report. Nothing here names a kind, so a new one appears by itself. */

import { concernKinds } from '#state-machine/concerns/table.js';
import { concernTitle, kindTitle } from '#state-machine/concerns/titles.js';
import { safeText } from '#base/safe-text.js';
import type { ReportedConcern } from '../core/format.js';
import { outageAlerts } from './availability-blocks.js';
import { countText } from './figures.js';
import { nameOf } from './names.js';
import type { Block } from './page.js';
import type { RenderContext } from './report-page.js';
import { serviceEndOf } from './service-end.js';

/** Rows that are printed. The report itself and its CSV file have all of them. */
const MAX_ROWS = 200;
/** The most devices that one row names. */
const MAX_NAMED = 3;

/** Sorts the gravest kinds first and unknown kinds last. */
function rankOf({ kind }: ReportedConcern): number {
  const rank = concernKinds.findIndex((known) => known === kind);
  return rank < 0 ? concernKinds.length : rank;
}

/** A concern that is the same for several devices, such as the hold after a recovery, takes one row. */
function rowsOf({ report }: RenderContext): readonly (readonly [ReportedConcern, ...ReportedConcern[]])[] {
  const rows = new Map<string, [ReportedConcern, ...ReportedConcern[]]>();
  for (const concern of report.content.concerns.toSorted((a, b) => rankOf(a) - rankOf(b))) {
    const key = Object.values({ ...concern, leaf: 0, device: '' }).join('\n');
    const row = rows.get(key);
    if (row === undefined) rows.set(key, [concern]);
    else row.push(concern);
  }
  return [...rows.values()];
}

/** The restrictions of a device that was retired before the month never end, but are no event of the month. The table still lists them. */
function isLeftOver({ kind, device, reported }: ReportedConcern, { report }: RenderContext): boolean {
  const { from } = report.content.period;
  const isRestriction = ['termination', 'keySuspended', 'stop', 'hold'].includes(kind);
  return isRestriction && reported < from && (serviceEndOf(report, device) ?? from) < from;
}

/** A summary at the top of the report, so that every kind of concern is named on the first page however long the list is. */
export function concernAlerts(shown: RenderContext): readonly Block[] {
  const { report, words, language } = shown;
  const counts = new Map<string, number>();
  for (const row of rowsOf(shown)) {
    const [{ kind, withdrawn }] = row;
    if (!withdrawn && !row.every((concern) => isLeftOver(concern, shown)))
      counts.set(kind, (counts.get(kind) ?? 0) + 1);
  }
  const kinds = Array.from(counts, ([kind, count]) =>
    words.times(kindTitle(kind, language), countText(count)),
  );
  const inDoubt = report.content.devices.reduce((sum, { audits }) => sum + audits.inDoubt, 0);
  const lines = [
    ...(kinds.length === 0 ? [] : [words.concernsAre(kinds)]),
    ...outageAlerts(shown),
    ...(inDoubt === 0 ? [] : [words.inDoubtAre(countText(inDoubt))]),
    ...(report.version > 1 && !report.log.doubtsComplete ? [words.doubtsIncomplete] : []),
  ];
  return lines.length === 0 ? [] : [{ kind: 'notice', text: lines.join('\n') }];
}

export function concernBlocks(shown: RenderContext): readonly Block[] {
  const { report, words } = shown;
  const heading: Block = { kind: 'heading', text: words.concerns, begins: 'part' };
  if (report.version === 1) return [heading, { kind: 'text', text: words.concernsNotListed }];
  const rows = rowsOf(shown);
  // An outage is an incident to the reader, although no record of the log opens one.
  const outages = outageAlerts(shown).map((alert): Block => ({
    kind: 'text',
    text: words.seeOutages(alert),
  }));
  if (rows.length === 0)
    return [heading, ...(outages.length > 0 ? outages : [{ kind: 'text', text: words.noNotes } as const])];
  const table: Block = {
    kind: 'table',
    columns: [
      { title: words.event, width: 32 },
      { title: words.concerned, width: 16 },
      { title: words.from, width: 15 },
      { title: words.to, width: 15 },
      { title: words.why, width: 22 },
    ],
    rows: rows.slice(0, MAX_ROWS).map((row) => cellsOf(row, shown)),
  };
  const more = rows.length - MAX_ROWS;
  return [
    heading,
    table,
    ...(more > 0 ? [{ kind: 'text', text: words.more(countText(more)) } as const] : []),
    ...outages,
  ];
}

function cellsOf(
  row: readonly [ReportedConcern, ...ReportedConcern[]],
  shown: RenderContext,
): readonly string[] {
  const { words, utc, language } = shown;
  const [concern] = row;
  const { number, since, until, withdrawn, reason } = concern;
  const title = concernTitle(concern, language);
  const kind = kindTitle(concern.kind, language);
  const numbered = number === 0 ? title : `${words.numbered(kind, number)}${title.slice(kind.length)}`;
  return [
    withdrawn ? words.withdrawn(numbered) : numbered,
    whomOf(row, shown),
    since === null ? words.unknown : utc(since),
    until !== null
      ? utc(until)
      : concern.kind === 'doubt'
        ? words.openEnd
        : concern.kind === 'termination'
          ? words.forGood
          : words.goesOn,
    safeText(reason),
  ];
}

function whomOf(
  row: readonly [ReportedConcern, ...ReportedConcern[]],
  { names, words }: RenderContext,
): string {
  const [{ device, node, site }] = row;
  if (row.length > MAX_NAMED && device !== '') return words.deviceCount(countText(row.length));
  if (device !== '') return row.map((concern) => nameOf(names, concern.device)).join(', ');
  return node !== '' ? words.ofNode(node) : site !== '' ? words.ofSite(site) : '';
}
