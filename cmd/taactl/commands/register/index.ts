/**
 * `taactl register …` keeps the register: the documents, incidents, audits and drills that a TAA must be able to show beside its
 * measurements. Opening, changing or closing an entry is a signed order.
 */

import type { Order } from '#state-machine/orders/index.js';
import { hexOf } from '#base/bytes.js';
import { fileKinds } from '#platform/files/named-file.js';
import { dayText } from '#platform/files/written-day.js';
import type { DrillDays } from '#state-machine/register/drills.js';
import { UNREGISTERED_PERSON, outcomes } from '#state-machine/register/entry.js';
import { entryKindNames, entryKinds, stagesOf, type EntryKind } from '#state-machine/register/kinds.js';
import { kindNamed, columnNames } from '#state-machine/register/entry-list.js';
import { unmetDemandsOf, lastDay, entryStatusOf } from '#state-machine/register/entry-status.js';
import { taiNs } from '#base/time/types.js';
import { documentMaker, entryOptions, plainFields } from './entry-options.js';
import { describeIncidents } from './incident-titles.js';
import { incidentCommand } from './incident.js';
import { confirmSharings, warnOfSharings } from './sharing.js';
import { submitOrder } from '../../order/submit.js';
import { command, group, reason, withDryRun } from '../../cli/options.js';
import {
  fetchDrillDays,
  fetchEntries,
  fetchEntry,
  nextStepOf,
  today,
  type EntryWithTexts,
} from '#operations/operator/register/entries.js';
import { fetchOpenedNumbers, stepsOf } from '#operations/operator/register/steps.js';
import { print, withConnection, warnerOf } from '../../cli/settings.js';
import { encodingOption, readWrittenFile } from '../../cli/written-file.js';
import { renderFields, renderTable } from '../../../shared/output/table.js';
import type { ClusterAccess } from '#operations/cluster-client/connection.js';
import { usageError } from '#operations/cluster-client/errors.js';
import {
  fetchFrozenTimes,
  NO_FROZEN_TIMES,
  recordedTimeText,
  type FrozenTimes,
} from '#operations/operator/frozen-times.js';
import { utc } from '#operations/operator/time-text.js';
import { warnOfFiles, readDocument } from '#operations/operator/register/entry-documents.js';
import { flag, requiredString, optionalString, requiredNumber } from '../../../shared/options.js';
import { checkNewEntry, prepareOpening, prepareChange } from '#operations/operator/register/entry-orders.js';
import {
  MAX_LIST_ROWS,
  readEntryList,
  prepareImport,
  sharingsOfList,
} from '#operations/operator/register/list-import.js';
import { fetchSharings } from '#operations/operator/register/sharing.js';

const number = requiredNumber('number of the entry (taactl register list)');

const newSite = flag('accept a site that has no node yet');

/** @throws CliError usage */
function kindOf(text: string): EntryKind {
  const kind = kindNamed(text);
  if (kind === null) throw usageError(`there is no kind ${text}; taactl register kinds lists them`);
  return kind;
}

// ---- queries -------------------------------------------------------------------------------------------------------

const kinds = command(
  'kinds',
  {
    summary: 'List the kinds of entries, and what each requires',
    examples: ['taactl register kinds'],
    offline: [],
  },
  (sub) => sub,
  (flags, session) => {
    const rows = entryKindNames.map((kind) => ({ kind, ...entryKinds[kind], stages: [...stagesOf(kind)] }));
    const document = {
      kinds: rows.map(({ demands, tells, rows: criteria, ...kind }) => ({
        ...kind,
        demands: [...demands],
        tells: [...tells],
        criteria: [...criteria],
      })),
    };
    print(session, flags, document, () =>
      renderTable(
        [
          { title: 'kind', value: ({ kind }) => kind },
          { title: 'title', value: ({ en }) => en },
          { title: '名称', value: ({ ja }) => ja },
          { title: 'one for each', detail: true, value: ({ each }) => (each === 'authority' ? 'TAA' : each) },
          { title: 'demands', detail: true, value: ({ demands }) => demands.join(', ') || '-' },
          {
            title: 'valid',
            detail: true,
            value: ({ days }) => (days === null ? 'until closed' : `${days} d`),
          },
          { title: 'criteria', detail: true, value: ({ rows: criteria }) => criteria.join(', ') },
        ],
        rows,
      ),
    );
  },
);

const day = (value: number | null): string => (value === null ? '-' : dayText(value));

const documentOf = (entry: EntryWithTexts, drillDays: DrillDays) => {
  const instant = (value: bigint | null): string | null => (value === null ? null : utc(taiNs(value)));
  const dated = (value: number | null): string | null => (value === null ? null : dayText(value));
  return {
    number: entry.number,
    kind: entry.kind,
    title: entry.title,
    standing: entryStatusOf(entry, today(), drillDays),
    lacks: [...unmetDemandsOf(entry)],
    stage: entry.stage,
    of: entry.of,
    sites: [...entry.sites],
    subscribers: [...entry.subscribers],
    responsible: responsibleFor(entry),
    from: dated(entry.from),
    until: dated(lastDay(entry, drillDays)),
    due: dated(entry.due),
    since: instant(entry.since),
    expected: instant(entry.expected),
    closed: instant(entry.closed),
    outcome: entry.outcome,
    readers: entry.readers,
    note: entry.note,
    documents: entry.documents.map((hash, n) => ({
      hash: hexOf(hash),
      name: entry.files[n] ?? '',
      erased: entry.erased[n] === true,
      size: entry.sizes[n] ?? 0,
    })),
    texts: entry.texts === null ? null : hexOf(entry.texts),
    opened: String(entry.opened),
    changed: String(entry.changed),
  };
};

const responsibleFor = ({ responsible, people }: EntryWithTexts): string | null =>
  responsible === UNREGISTERED_PERSON ? people || '(not here)' : responsible;

const titleOf = ({ title, textsMissing, kind }: EntryWithTexts): string =>
  title !== '' ? title : textsMissing ? '(not here)' : entryKinds[kind].en;

const list = command(
  'list',
  {
    summary: 'List the open entries, the most urgent first',
    examples: ['taactl register list --kind incident'],
  },
  (sub) =>
    sub
      .option('kind', optionalString('only this kind'))
      .option('site', optionalString('only entries about this site'))
      .option('all', flag('also list entries that were closed within the last 400 days')),
  (flags, session) =>
    withConnection(flags, session, async (connected) => {
      const kind = flags.kind === undefined ? null : kindOf(flags.kind);
      const { withFiling } = await import('#operations/auditor/compliance-source.js');
      const entries = (
        await withFiling(connected.connection, await fetchEntries(connected.connection))
      ).filter(
        (entry) =>
          (flags.all || entry.closed === null) &&
          (kind === null || entry.kind === kind) &&
          (flags.site === undefined || entry.sites.includes(flags.site)),
      );
      const drillDays = await fetchDrillDays(connected);
      const urgency = ['failed', 'expired', 'overdue', 'incomplete', 'soon', 'complete', 'closed'];
      const rank = (entry: EntryWithTexts): number =>
        urgency.indexOf(entryStatusOf(entry, today(), drillDays));
      const { withIncidentStart } = await import('#operations/auditor/incident-start.js');
      const sorted: EntryWithTexts[] = [];
      for (const entry of entries.toSorted((a, b) => rank(a) - rank(b) || a.number - b.number))
        sorted.push(await withIncidentStart(connected.connection, entry));
      const isTable = flags.output === 'table' || flags.output === 'wide';
      const incidents = await describeIncidents(connected.connection, isTable ? sorted : []);
      const title = {
        title: 'title',
        value: (entry: EntryWithTexts) => incidents.get(entry.number) ?? titleOf(entry),
      };
      const frozenTimes =
        kind === 'incident' ? await fetchFrozenTimes(connected.connection) : NO_FROZEN_TIMES;
      print(session, flags, { entries: sorted.map((entry) => documentOf(entry, drillDays)) }, () =>
        renderTable<EntryWithTexts>(
          [
            { title: 'no.', value: (entry) => String(entry.number), right: true },
            { title: 'kind', detail: kind !== null, value: (entry) => entry.kind },
            title,
            { title: 'site', detail: true, value: ({ sites }) => sites.join(', ') || '-' },
            { title: 'responsible', detail: true, value: (entry) => responsibleFor(entry) ?? '-' },
            kind === 'incident'
              ? {
                  title: 'since (UTC)',
                  value: ({ since }) =>
                    since === null
                      ? '-'
                      : recordedTimeText(since, frozenTimes, (time) => utc(time).slice(0, 16)),
                }
              : { title: 'valid until', value: (entry) => day(lastDay(entry, drillDays)) },
            { title: 'due', detail: sorted.every(({ due }) => due === null), value: ({ due }) => day(due) },
            { title: 'stage', detail: true, value: ({ stage }) => stage },
            { title: 'standing', value: (entry) => statusText(entry, drillDays) },
          ],
          sorted,
        ),
      );
    }),
);

function statusText(entry: EntryWithTexts, drillDays: DrillDays): string {
  const status = entryStatusOf(entry, today(), drillDays);
  const lacks = unmetDemandsOf(entry);
  return lacks.length === 0 || status === 'closed' ? status : `${status}: no ${lacks.join(', no ')}`;
}

const recordedFields = ({ since, closed }: EntryWithTexts, frozenTimes: FrozenTimes) => ({
  since: since === null ? null : recordedTimeText(since, frozenTimes, utc),
  closed: closed === null ? null : recordedTimeText(closed, frozenTimes, utc),
});

const show = command(
  'show <number>',
  {
    summary: 'Show one entry with its documents and its steps',
    examples: ['taactl register show 17'],
  },
  (sub) => sub.positional('number', number),
  (flags, session) =>
    withConnection(flags, session, async (connected) => {
      const { withFiling } = await import('#operations/auditor/compliance-source.js');
      const { withIncidentStart } = await import('#operations/auditor/incident-start.js');
      const listed = await withIncidentStart(connected.connection, await fetchEntry(connected, flags.number));
      const [entry = listed] = await withFiling(connected.connection, [listed]);
      const steps = await stepsOf(connected.connection, entry);
      const drillDays = await fetchDrillDays(connected);
      const frozenTimes = await fetchFrozenTimes(connected.connection);
      const document = documentOf(entry, drillDays);
      const { documents, ...fields } = document;
      print(
        session,
        flags,
        { ...document, steps: steps.map(({ recorded: _recorded, ...step }) => step) },
        () =>
          [
            renderFields([
              ...Object.entries({
                ...fields,
                ...recordedFields(entry, frozenTimes),
                standing: statusText(entry, drillDays),
              }).flatMap(([name, value]) => {
                const text = Array.isArray(value) ? value.join(', ') : String(value ?? '');
                return text === '' || ['texts', 'lacks'].includes(name) ? [] : [[name, text] as const];
              }),
              ...documents.map(
                ({ hash, name, erased }) =>
                  ['document', `${name || '-'}  ${erased ? 'erased' : hash}`] as const,
              ),
            ]),
            renderTable(
              [
                { title: 'time (UTC)', value: (step) => recordedTimeText(step.recorded, frozenTimes, utc) },
                { title: 'by', value: (step) => step.by },
                { title: 'step', value: (step) => step.what },
                { title: 'record', value: (step) => `leaf ${step.leaf}` },
              ],
              steps,
            ),
          ].join('\n'),
      );
    }),
);

// ---- steps ---------------------------------------------------------------------------------------------------------

const open = command(
  'open <kind>',
  {
    summary: 'Open an entry, such as a document, an incident, an audit or a drill',
    examples: ['taactl register open incident --title "Power cut in Osaka" --site osaka'],
  },
  (sub) =>
    withDryRun(sub)
      .positional('kind', requiredString('its kind (taactl register kinds)'))
      .option('title', requiredString('title of the entry'))
      .options(entryOptions)
      .option('new-site', newSite),
  async (flags, session) => {
    const kind = kindOf(flags.kind);
    const input = { ...flags, fields: plainFields(flags) };
    checkNewEntry(kind, input, warnerOf(session));
    const make = await documentMaker(flags, session);
    const files = (flags.file ?? []).map((path) => readDocument(path, make));
    warnOfFiles(warnerOf(session), [{ kind, files }]);
    const prepare = async (connected: ClusterAccess): Promise<Order> => {
      const order = await prepareOpening(connected, kind, input, files, make);
      await confirmSharings(flags, session, await fetchSharings(connected.connection, order));
      return order;
    };
    await submitOrder(flags, session, prepare, { fetchResults: fetchOpenedNumbers });
  },
);

const change = command(
  'change <number>',
  {
    summary: 'Move an entry to another stage, or correct it',
    details: 'What you leave out stays as it is.',
    examples: ['taactl register change 17 --due 2027-04-01 --file findings.pdf'],
  },
  (sub) =>
    withDryRun(sub)
      .positional('number', number)
      .option('stage', optionalString('its new stage (taactl register kinds -o json)'))
      .option('title', optionalString('title of the entry'))
      .options(entryOptions)
      .option('new-site', newSite),
  async (flags, session) => {
    if (
      ['stage', 'title', ...Object.keys(entryOptions)].every((name) => Reflect.get(flags, name) === undefined)
    )
      throw usageError('give at least one change, e.g. --stage, --until or --file');
    const make = await documentMaker(flags, session);
    const files = (flags.file ?? []).map((path) => readDocument(path, make));
    const input = { ...flags, fields: plainFields(flags) };
    await submitOrder(flags, session, async (connected) => {
      const order = await prepareChange(connected, input, files, make, warnerOf(session));
      await confirmSharings(flags, session, await fetchSharings(connected.connection, order));
      return order;
    });
  },
);

const close = command(
  'close <number>',
  {
    summary: 'Close an entry that is done, replaced or mistaken',
    examples: ['taactl register close 17 --outcome done --reason "the power supply was replaced"'],
  },
  (sub) =>
    withDryRun(sub)
      .positional('number', number)
      .option('outcome', { choices: outcomes, default: outcomes[0], describe: 'why the entry is closed' })
      .option('reason', reason),
  (flags, session) =>
    submitOrder(flags, session, async (connected): Promise<Order> => {
      const entry = await fetchEntry(connected, flags.number);
      return { command: 'closeEntry', ...nextStepOf(entry), outcome: flags.outcome, reason: flags.reason };
    }),
);

const importCommand = command(
  'import <list>',
  {
    summary: `Open up to ${MAX_LIST_ROWS} entries from a list in CSV or YAML`,
    details:
      'If one row is faulty, no entry is opened. A list of more than about 90 rows takes several orders; if it is interrupted, repeat the command.',
    examples: ['taactl register import papers.csv --check'],
  },
  (sub) =>
    withDryRun(sub)
      .positional(
        'list',
        requiredString(
          `file with the columns ${columnNames.join(', ')}; file paths are relative to its folder`,
        ),
      )
      .option('new-site', flag('accept sites that have no node yet'))
      .option('check', flag('only check the list, its dates and its files; open nothing'))
      .option('encoding', encodingOption),
  async (flags, session) => {
    const make = await documentMaker(flags, session);
    const text = await readWrittenFile(flags, session, flags.list, fileKinds.table);
    const rows = readEntryList(flags.list, text, make);
    const entries = rows.map(({ listed, files }) => ({ kind: listed.kind, files }));
    warnOfFiles(warnerOf(session), entries);
    const sharings = sharingsOfList(rows);
    if (flags.check) {
      warnOfSharings(session, sharings);
      session.stdout.write(`${rows.length} entries can be imported\n`);
      return;
    }
    await withConnection(flags, session, async (connected) => {
      const prepared = await prepareImport(connected, flags.list, rows, flags.newSite, make);
      await confirmSharings(flags, session, sharings);
      const { submitImport } = await import('./import-orders.js');
      await submitImport(flags, session, connected, prepared);
    });
  },
);

export const registerCommands = group(
  'register',
  'Keep the register (台帳) of documents, incidents, audits, drills and keys',
  [kinds, list, show, incidentCommand, open, change, close, importCommand],
);
