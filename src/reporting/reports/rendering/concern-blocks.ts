/**
 * Builds a monthly report's table of events (*concerns*) such as stops, stolen keys and incidents, and the tables of drills and retired
 * TSAs. A new kind of concern appears in the first table without a change here.
 */

import { concernKinds } from '#state-machine/concerns/table.js';
import { concernTitle, kindTitle } from '#state-machine/concerns/titles.js';
import { safeText } from '#base/safe-text.js';
import type { ReportedConcern } from '../core/format.js';
import { intersectSpans, subtractSpans } from '../core/spans.js';
import { outageBlocks } from './availability-blocks.js';
import { isOfDrill } from './drills.js';
import { countText } from './figures.js';
import { nameOf } from './names.js';
import { isolated, type Block } from './page.js';
import type { RenderContext } from './context.js';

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
function rowsOf(
  concerns: readonly ReportedConcern[],
): readonly (readonly [ReportedConcern, ...ReportedConcern[]])[] {
  const rows = new Map<string, [ReportedConcern, ...ReportedConcern[]]>();
  for (const concern of concerns.toSorted((a, b) => rankOf(a) - rankOf(b))) {
    const key = Object.values({ ...concern, leaf: 0, device: '' }).join('\n');
    const row = rows.get(key);
    if (row === undefined) rows.set(key, [concern]);
    else row.push(concern);
  }
  return [...rows.values()];
}

/** A TSA's own termination, and the suspensions of keys that lasted into its retirement. They are routine, and no incidents. */
function isOfRetirement({ kind, device, since, until }: ReportedConcern, shown: RenderContext): boolean {
  if (device === '' || (kind !== 'termination' && kind !== 'keySuspended')) return false;
  const { period } = shown.report.content;
  const lasted = { from: since ?? period.from, to: until ?? period.to };
  return (
    kind === 'termination' || shown.serviceEndOf(device).retired.some((span) => intersectSpans(span, lasted))
  );
}

/** A restriction from an earlier month on a TSA that is owed no service never ends, but is no event of this month. */
function isLeftOver({ kind, device, since, reported }: ReportedConcern, shown: RenderContext): boolean {
  const { period } = shown.report.content;
  if (kind === 'termination') return (since ?? reported) < period.from;
  const isRestriction = ['stop', 'hold', 'keySuspended'].includes(kind);
  const isOwed = (): boolean => subtractSpans([period], shown.serviceEndOf(device).notOwed).length > 0;
  return isRestriction && reported < period.from && !isOwed();
}

/** The concerns that the result of the month must name. The tables also list the others. */
export const eventsOfMonth = (shown: RenderContext): readonly ReportedConcern[] =>
  shown.report.content.concerns.filter(
    (concern) => !concern.withdrawn && !isOfRetirement(concern, shown) && !isLeftOver(concern, shown),
  );

export function concernBlocks(shown: RenderContext): readonly Block[] {
  const { report, words } = shown;
  const heading: Block = { kind: 'heading', text: words.concerns, begins: 'part' };
  if (report.version === 1) return [heading, { kind: 'text', text: words.concernsNotListed }];
  const listed = report.content.concerns.filter(
    (concern) => !isOfRetirement(concern, shown) && !isOfDrill(concern, shown),
  );
  // An outage is an incident to the reader, although no record of the log opens one.
  const outages = outageBlocks(shown);
  if (listed.length + outages.length === 0) return [heading, { kind: 'text', text: words.noNotes }];
  return [heading, ...concernTable(listed, shown), ...stolenUnitNotes(listed, shown), ...outages];
}

/** The columns of the table are too narrow for the name of a certificate. */
function stolenUnitNotes(
  concerns: readonly ReportedConcern[],
  { names, words }: RenderContext,
): readonly Block[] {
  const doubts = concerns.filter(({ kind, cause }) => kind === 'doubt' && cause === 'unitKey');
  const texts = [...new Set(doubts.map(({ leaf }) => leaf))].flatMap((leaf) => {
    const name = names.stolenUnits?.get(leaf);
    return name === undefined ? [] : [words.stolenUnit(leaf, isolated(name))];
  });
  if (doubts.some(({ withdrawn }) => !withdrawn)) texts.push(words.stolenUnitText);
  return texts.map((text) => ({ kind: 'text', text }));
}

export function drillBlocks(shown: RenderContext): readonly Block[] {
  const { report, words } = shown;
  const listed = report.content.concerns.filter((concern) => isOfDrill(concern, shown));
  if (listed.length === 0) return [];
  return [
    { kind: 'heading', text: words.drills, begins: 'part' },
    { kind: 'text', text: words.drillsText },
    ...concernTable(listed, shown),
  ];
}

export function retirementBlocks(shown: RenderContext): readonly Block[] {
  const { report, words } = shown;
  const listed = report.content.concerns.filter((concern) => isOfRetirement(concern, shown));
  if (listed.length === 0) return [];
  return [{ kind: 'heading', text: words.retirements, begins: 'part' }, ...concernTable(listed, shown)];
}

function concernTable(concerns: readonly ReportedConcern[], shown: RenderContext): readonly Block[] {
  const { words } = shown;
  const rows = rowsOf(concerns);
  if (rows.length === 0) return [];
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
  return [table, ...(more > 0 ? [{ kind: 'text', text: words.more(countText(more)) } as const] : [])];
}

function cellsOf(
  row: readonly [ReportedConcern, ...ReportedConcern[]],
  shown: RenderContext,
): readonly string[] {
  const { words, recorded, language } = shown;
  const [concern] = row;
  const { number, since, until, withdrawn, reason } = concern;
  const title = concernTitle(concern, language);
  const kind = kindTitle(concern.kind, language);
  const numbered = number === 0 ? title : `${words.numbered(kind, number)}${title.slice(kind.length)}`;
  const named = isOfDrill(concern, shown) ? words.ofDrill(numbered) : numbered;
  return [
    withdrawn ? words.withdrawn(named) : named,
    whomOf(row, shown),
    since === null ? words.unknown : recorded(since),
    until !== null
      ? recorded(until)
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
