/** `taactl audit …`: reading the audit log of a running node or of a copied data directory; ./verify.ts verifies it. */

import { builtinLeapTable } from '#base/time/leap-table.js';
import { formatJst } from '#base/time/utc-label.js';
import { bodyFields, summaryOf, viewRecord, type RecordView } from '#operations/auditor/record-view.js';
import {
  fetchFrozenTimes,
  NO_FROZEN_TIMES,
  recordedTimeText,
  type FrozenTimes,
} from '#operations/operator/frozen-times.js';
import { recordText } from '#console/record-text.js';
import { recordTypes } from '#state-machine/records.js';
import { refusalReasons } from '#state-machine/refusals.js';
import { hexOf } from '#base/bytes.js';
import { csvOf } from '#base/csv.js';
import { isErrorReason } from '#platform/wire/reasons.js';
import { bodyKind, leafKind } from './output-kinds.js';
import { pastMeaningOf } from './past-reasons.js';
import { verifyCommand } from './verify.js';
import { warnOfStaleLeapTable } from '../clock/answers.js';
import { renderFitted } from '../../../shared/output/layout.js';
import { requireOutputFile } from '../../cli/output-file.js';
import { followLog } from '#operations/cluster-client/log/follow.js';
import {
  printDocument,
  printStreamed,
  replaceFile,
  replaceSecretFile,
  type Json,
} from '../../../shared/output/output.js';
import {
  warnerOf,
  print,
  resolveFlags,
  withConnection,
  type GlobalFlags,
  type Session,
} from '../../cli/settings.js';
import {
  flattenFields,
  printable,
  renderFields,
  renderTable,
  type TableColumn,
} from '../../../shared/output/table.js';
import { readGenesisFile } from '#operations/operator/trust.js';
import { command, group } from '../../cli/options.js';
import { lookUpDevice, nameOf, selectDevice } from '#operations/cluster-client/device-lookup.js';
import type { Connection } from '#operations/cluster-client/connection.js';
import { periodOf, periodOptions, type PeriodFlags } from '../../cli/period.js';
import {
  wholeNumber,
  CliError,
  exitCodes,
  usageError,
  notFoundError,
} from '#operations/cluster-client/errors.js';
import type { Log } from '#operations/cluster-client/log/log.js';
import { fetchClients } from '#operations/cluster-client/answers.js';
import { utc } from '#operations/operator/time-text.js';
import { flag, optionalString, requiredNumber } from '../../../shared/options.js';
import { proveLeaf } from '#operations/auditor/evidence/leaf-proof.js';

/** A leaf, raw and decoded. */
interface DecodedRecord {
  readonly index: number;
  readonly leaf: Uint8Array;
  readonly view: RecordView | null;
  /** The cluster times that are only lower bounds. */
  readonly frozenTimes?: FrozenTimes;
}

export const decodeLeaf = ({
  index,
  leaf,
}: {
  readonly index: number;
  readonly leaf: Uint8Array;
}): DecodedRecord => ({
  index,
  leaf,
  view: viewRecord(leaf),
});

export const recordJson = ({ index, leaf, view }: DecodedRecord): Json => ({
  leafIndex: String(index),
  leaf: hexOf(leaf),
  record: view,
});

const textOf = (view: RecordView | null, key: string): string => {
  const value = view?.[key];
  return typeof value === 'string' ? value : '';
};

function timeOf(view: RecordView | null, key = 'time', label = utc, frozenTimes = NO_FROZEN_TIMES): string {
  const tai = textOf(view, key);
  return /^[1-9]\d*$/.test(tai) ? recordedTimeText(BigInt(tai), frozenTimes, label) : '-';
}

/** The time of the event, for a record that could only be committed later. */
export function happenedOf(view: RecordView | null): readonly (readonly [string, string])[] {
  const happened = view?.['happened'];
  if (typeof happened !== 'object' || happened === null || Array.isArray(happened)) return [];
  const range = happened as RecordView;
  // No clock knew the time: the range is as wide as a record can state.
  if (BigInt(textOf(range, 'latest')) >= 1n << 62n) return [['happened', 'not known when']];
  return [['happened', `between ${timeOf(range, 'earliest')} and ${timeOf(range, 'latest')}`]];
}

/** Looks up the meaning of a record's reason code: a refusal, or one of docs/reference/error-reasons.md. */
function meaningOf(view: RecordView | null): readonly (readonly [string, string])[] {
  const reason = textOf(view, 'reason');
  const refusals: Readonly<Record<string, string>> = refusalReasons;
  const meaning = textOf(view, 'type') === 'refused' ? refusals[reason] : undefined;
  if (meaning !== undefined) return [['which means', meaning]];
  return isErrorReason(reason) ? [['which means', pastMeaningOf(reason)]] : [];
}

// ---- reading -------------------------------------------------------------------------------------------------------

const MAX_LINES = 10_000;

const recordTypeNames = Object.keys(recordTypes);

/** Warns of a full scan: a copied directory has no history index, and nodes may still be building theirs. */
export const warnOfLogScan = ({ stderr }: Session): void =>
  void stderr.write('taactl: reading the log, because no history of it is ready; this can take minutes\n');

export interface LogFlags extends GlobalFlags {
  readonly dataDir?: string | undefined;
}

export const dataDir = optionalString(
  'read an archive, a backup or a copied data directory instead of a node',
);

/** The log has only the ids. */
type DeviceNames = readonly { readonly id: string; readonly name: string }[];

const namesOf = (devices: readonly { readonly device: string; readonly identity: string }[]): DeviceNames =>
  devices.map((each) => ({ id: each.device, name: nameOf(each) || each.device }));

const fetchNames = async (connection: Connection): Promise<DeviceNames> =>
  namesOf(await fetchClients(connection));

/** The log of a running node or, with --data-dir, of a copied data directory. */
export async function withLog<T>(
  flags: LogFlags,
  session: Session,
  work: (
    log: Log,
    resolveDevice: (typed: string) => Promise<string>,
    names: () => Promise<DeviceNames>,
    frozenTimes: (shown: readonly DecodedRecord[]) => Promise<FrozenTimes>,
  ) => Promise<T>,
): Promise<T> {
  if (flags.dataDir !== undefined) {
    const { withDirectoryLog } = await import('#operations/auditor/offline/log.js');
    const { readFrozenTimes } = await import('#operations/auditor/frozen-time-finder.js');
    return withDirectoryLog(flags.dataDir, (log) =>
      work(
        log,
        (typed) => Promise.resolve(selectDevice(log.devices, typed).device),
        () => Promise.resolve(namesOf(log.devices)),
        (shown) => readFrozenTimes(log, shown),
      ),
    );
  }
  const { openLog } = await import('#operations/cluster-client/log/open-log.js');
  return withConnection(flags, session, async (connected) => {
    await warnOfStaleLeapTable(connected, session);
    return work(
      openLog(connected.connection),
      async (typed) => (await lookUpDevice(connected, typed)).device,
      () => fetchNames(connected.connection),
      () => fetchFrozenTimes(connected.connection),
    );
  });
}

const tail = command(
  'tail',
  {
    summary: 'Show the newest records of the log',
    examples: ['taactl audit tail --device tsa-1 --lines 50', 'taactl audit tail --follow'],
  },
  (sub) =>
    periodOptions(sub)
      .option('lines', {
        alias: 'n',
        type: 'number',
        default: 10,
        describe: `number of records, up to ${MAX_LINES}`,
      })
      .option('from', { type: 'number', describe: 'leaf index to begin at instead' })
      .option('device', optionalString('only records about this TSA: its name or id'))
      .option('person', optionalString('only records that this person signed, or that are about them'))
      .option('node', optionalString('only records that this node proposed'))
      .option('type', { choices: recordTypeNames, describe: 'only records of this type' })
      .option('csv', flag('print CSV for a spreadsheet'))
      .option('data-dir', dataDir)
      .option('follow', {
        alias: 'f',
        type: 'boolean',
        default: false,
        describe: 'keep printing each new record as one line, until Ctrl-C',
      }),
  async (flags, session) => {
    const lines = wholeNumber('--lines', flags.lines, 0, MAX_LINES);
    const from = flags.from === undefined ? null : wholeNumber('--from', flags.from, 0);
    const beginning = (size: number): number => Math.min(from ?? Math.max(0, size - lines), size);
    if (flags.follow) {
      if (flags.dataDir !== undefined) throw usageError('--follow needs a running node, not --data-dir');
      if (hasFilter(flags) || flags.csv)
        throw usageError('--follow shows every new record; leave out the flags that select older ones');
      await follow(flags, session, beginning);
      return;
    }
    await withLog(flags, session, async (log, resolveDevice, readNames, frozenTimesOf) => {
      const size = await log.size();
      const start = beginning(size);
      const records: DecodedRecord[] = [];
      if (hasFilter(flags))
        records.push(...(await selectRecords(log, resolveDevice, flags, { from, lines, size }, session)));
      else
        for await (const record of log.leaves(start, Math.min(start + lines, size)))
          records.push(decodeLeaf(record));
      if (flags.csv) {
        session.stdout.write(recordCsv(records));
        return;
      }
      const document = { logSize: String(size), records: records.map(recordJson) };
      const names = await readNames();
      const frozenTimes = await frozenTimesOf(records);
      const shown = records.map((record) => ({ ...record, frozenTimes }));
      print(session, flags, document, () =>
        (hasFilter(flags) ? searchResultTable : recordTable)(shown, names),
      );
    });
  },
);

interface SelectiveFlags extends PeriodFlags {
  readonly device?: string | undefined;
  readonly person?: string | undefined;
  readonly node?: string | undefined;
  readonly type?: string | undefined;
}

const hasFilter = ({ device, person, node, type, since, until }: SelectiveFlags): boolean =>
  [device, person, node, type, since, until].some((given) => given !== undefined);

/** The newest records that match the filters or, with --from, the first ones. */
async function selectRecords(
  log: Log,
  resolveDevice: (typed: string) => Promise<string>,
  flags: SelectiveFlags,
  { from, lines, size }: { readonly from: number | null; readonly lines: number; readonly size: number },
  session: Session,
): Promise<readonly DecodedRecord[]> {
  const { scanning, WHOLE_LOG } = await import('#operations/auditor/scanning.js');
  const { findRecords } = await import('#operations/cluster-client/log/log.js');
  const period = periodOf(flags);
  const place = (time: bigint | null, otherwise: number): number | Promise<number> =>
    time === null ? otherwise : log.firstAt(time, size);
  const device = flags.device === undefined ? undefined : await resolveDevice(flags.device);
  const records = await findRecords(
    scanning(log, WHOLE_LOG, () => warnOfLogScan(session)),
    {
      filter: { type: flags.type, node: flags.node, person: flags.person, device },
      start: Math.max(from ?? 0, await place(period.from, 0)),
      end: await place(period.to, size),
      limit: lines,
      newest: from === null,
    },
  );
  return records.map(decodeLeaf);
}

async function follow(
  flags: GlobalFlags,
  session: Session,
  beginning: (size: number) => number,
): Promise<void> {
  const { openLog } = await import('#operations/cluster-client/log/open-log.js');
  const { FrozenTimeFinder } = await import('#operations/auditor/frozen-time-finder.js');
  await withConnection(flags, session, async (connected) => {
    const { connection } = connected;
    await warnOfStaleLeapTable(connected, session);
    const size = await openLog(connection).size();
    const names = await fetchNames(connection);
    const earlier = await fetchFrozenTimes(connection);
    const finder = new FrozenTimeFinder();
    const show = (leaf: Pick<DecodedRecord, 'index' | 'leaf'>): void => {
      finder.add(leaf);
      const record = decodeLeaf(leaf);
      const frozenTimes = { has: (time: bigint) => earlier.has(time) || finder.times.has(time) };
      printStreamed(session.stdout, flags.output, recordJson(record), () =>
        renderFitted(session, flags.output, () => lineOf({ ...record, frozenTimes }, names)),
      );
    };
    await followLog(connection, beginning(size), session.interrupted(), show, { warn: warnerOf(session) });
  });
}

type Column = TableColumn<DecodedRecord>;

const toTheSecond = (label: string): string => label.slice(0, 19);

const timeColumn = (zone: string, label = utc): Column => ({
  title: `cluster time (${zone})`,
  value: ({ view, frozenTimes }) => timeOf(view, 'time', label, frozenTimes),
  short: ({ view, frozenTimes }) => timeOf(view, 'time', (time) => toTheSecond(label(time)), frozenTimes),
});

const leafColumn: Column = { title: 'leaf', value: ({ index }) => String(index), right: true };

/** The sentence says both, where they matter. */
const originColumns: readonly Column[] = [
  { title: 'type', detail: true, value: ({ view }) => textOf(view, 'type') || 'unreadable' },
  { title: 'node', detail: true, value: ({ view }) => textOf(view, 'node') },
];

const saysColumn = (names: DeviceNames): Column => ({
  title: 'says',
  value: ({ index, leaf }) => recordText(index, leaf, names),
});

const fieldsColumn: Column = {
  title: 'fields',
  detail: true,
  value: ({ view }) => (view === null ? '' : summaryOf(view)),
};

const recordTable = (records: readonly DecodedRecord[], names: DeviceNames): string =>
  renderTable([leafColumn, timeColumn('UTC'), ...originColumns, saysColumn(names), fieldsColumn], records);

const datedColumns: readonly Column[] = [
  leafColumn,
  // UTC is a detail column, because two times would crowd out the sentence.
  { ...timeColumn('UTC'), detail: true },
  timeColumn('JST', (tai) => formatJst(tai, builtinLeapTable)),
  ...originColumns,
];

/** The table of search results. It adds JST, in which people know the time of an event. */
export const searchResultTable = (records: readonly DecodedRecord[], names: DeviceNames = []): string =>
  renderTable([...datedColumns, saysColumn(names), fieldsColumn], records);

/** CSV has the fields instead of the sentence. */
const csvColumns: readonly Column[] = [...datedColumns, { ...fieldsColumn, title: 'says' }];

const recordCsv = (records: readonly DecodedRecord[]): string =>
  csvOf([
    csvColumns.map(({ title }) => title),
    ...records.map((record) => csvColumns.map(({ value }) => String(value(record)))),
  ]);

const lineOf = ({ index, leaf, view, frozenTimes }: DecodedRecord, names: DeviceNames): string =>
  `${index}  ${timeOf(view, 'time', utc, frozenTimes).replace(/\.\d+/, '')}  ${printable(`${textOf(view, 'type')}  ${recordText(index, leaf, names)}`)}\n`;

const get = command(
  'get <leaf>',
  {
    summary: 'Show one record with all its fields',
    examples: ['taactl audit get 1200'],
  },
  (sub) =>
    sub
      .positional('leaf', requiredNumber('position of the record in the log (its leaf index), from 0'))
      .option('raw', optionalString('write the leaf as stored (CBOR) to this file'))
      .option(
        'body',
        optionalString(
          'write its detached body to this file; a second one, the signed statement, to FILE.statement',
        ),
      )
      .option('data-dir', dataDir),
  async (flags, session) => {
    const index = wholeNumber('LEAF', flags.leaf, 0);
    if (flags.raw !== undefined) await requireOutputFile('--raw', flags.raw, leafKind);
    await withLog(flags, session, async (reader, _resolveDevice, _readNames, frozenTimesOf) => {
      const [leaf] = await reader.page(index, 1);
      if (leaf === undefined)
        throw new CliError(
          exitCodes.failed,
          'BEYOND_LOG',
          `there is no leaf ${index} in this log of ${await reader.size()}`,
        );
      const record = decodeLeaf({ index, leaf });
      if (flags.raw !== undefined) await replaceFile(flags.raw, record.leaf, 0o644);
      if (flags.body !== undefined) {
        const hashes = bodyFields.map((field) => textOf(record.view, field)).filter((hash) => hash !== '');
        if (hashes.length === 0) throw notFoundError(`leaf ${index} names no body`);
        const outputs = [];
        for (const [i, hash] of hashes.entries()) {
          const file = i === 0 ? flags.body : `${flags.body}.statement`;
          const { body } = await reader.body(Buffer.from(hash, 'hex'));
          await requireOutputFile('--body', file, bodyKind(body));
          outputs.push({ file, body });
        }
        // A body may hold personal data, so an existing file, which others might read, is replaced instead of written to.
        for (const { file, body } of outputs) await replaceSecretFile(file, body);
      }
      const frozenTimes = await frozenTimesOf([record]);
      print(session, flags, recordJson(record), () =>
        renderFields([
          ['leaf', String(index)],
          ['cluster time', timeOf(record.view, 'time', utc, frozenTimes)],
          ...happenedOf(record.view),
          ...flattenFields(record.view ?? {}, ''),
          ...meaningOf(record.view),
        ]),
      );
    });
  },
);

const prove = command(
  'prove <leaf>',
  {
    summary: 'Print a proof that a record is in the published log (C2SP tlog-proof)',
    examples: ['taactl audit prove 1200 > 1200.tlog-proof'],
    readsGenesis: true,
  },
  (sub) =>
    sub
      .positional('leaf', requiredNumber('position of the record in the log (its leaf index), from 0'))
      .option('raw', optionalString('write the proven leaf as stored (CBOR) to this file'))
      .option('data-dir', dataDir),
  async (flags, session) => {
    const index = wholeNumber('LEAF', flags.leaf, 0);
    if (flags.raw !== undefined) await requireOutputFile('--raw', flags.raw, leafKind);
    const { genesis } = resolveFlags(flags, session);
    await withLog(flags, session, async (log) => {
      const trusted = genesis === undefined ? null : readGenesisFile(genesis).genesis;
      const proven = await proveLeaf(log, index, trusted);
      if (flags.raw !== undefined) await replaceFile(flags.raw, proven.leaf, 0o644);
      const document = {
        leafIndex: String(index),
        size: String(proven.size),
        leaf: hexOf(proven.leaf),
        proof: proven.text,
        quorumVerified: proven.isQuorumVerified,
      };
      // A proof that was wrapped to the terminal would not verify.
      printDocument(session.stdout, flags.output, document, () => proven.text);
    });
  },
);

export const auditCommands = group('audit', 'Read and verify the audit log', [
  tail,
  get,
  verifyCommand,
  prove,
]);
