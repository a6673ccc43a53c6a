/** `taactl register incident`: reads from the log an incident's timeline, and the certificates that it puts in doubt. */

import type { RecordType } from '../../../../src/authority/records.js';
import { approvedLeapTable } from '../../../../src/operator/approved-leap-table.js';
import type { Connection } from '../../../../src/operator/connection.js';
import { incidentCauses } from '../../../../src/register/incidents.js';
import { taiNs } from '../../../../src/time/types.js';
import { formatUtc } from '../../../../src/time/utc-label.js';
import { concernsDevice } from '../../../../src/verify/doubts/doubt.js';
import { searchResultTable, recordJson, decodeLeaf, warnOfLogScan } from '../audit/index.js';
import { certificatesTable, doubtJson, readDoubts } from '../doubt/text.js';
import { command } from '../../cli/options.js';
import { fetchEntry, type EntryWithTexts } from '../../../../src/operator/register/entries.js';
import { print, withConnection, type Session } from '../../cli/settings.js';
import { renderFields } from '../../../shared/output/table.js';
import { exitCodes, usageError } from '../../../../src/operator/errors.js';
import { doubtSentence } from '../../../../src/operator/orders/doubt-changes.js';
import {
  LOOKBACK_NS,
  causeOf,
  earlier,
  doubtsOf,
  devicesOf,
  periodOf,
} from '../../../../src/procedures/incident.js';
/** The most records shown of each type. The output says where it was cut, and `taactl audit tail` has the rest. */
const MAX_PER_TYPE = 100;

/** All record types but the routine ones of audits, sessions and comparisons. */
const timelineTypes: readonly RecordType[] = [
  ...([
    'incident',
    'entryOpened',
    'entryChanged',
    'entryClosed',
    'notice',
    'accessDenied',
    'refused',
  ] as const),
  ...(['clockTransition', 'clockAnomaly', 'clockRelease', 'voided', 'diverged', 'forkEvidence'] as const),
  ...([
    'nodeStarted',
    'nodeStopping',
    'membershipOrder',
    'membershipChanged',
    'recovery',
    'versionRaised',
  ] as const),
  ...([
    'stopOrder',
    'stopAcknowledgement',
    'stopRelease',
    'serviceSuspended',
    'serviceResumed',
    'interruption',
  ] as const),
  ...([
    'keyCompromised',
    'rootDistrusted',
    'keyDestroyed',
    'issuerRenewed',
    'credential',
    'units',
    'person',
  ] as const),
  ...(['clusterPolicy', 'devicePolicy'] as const),
];

async function timelineOf(connection: Connection, entry: EntryWithTexts, from: bigint, session: Session) {
  const { LogReader } = await import('../../../../src/operator/log-reader.js');
  const { firstAt } = await import('../../../../src/auditor/evidence/receipt.js');
  const { pastRecords } = await import('../../../../src/auditor/evidence/history-queries.js');
  const log = new LogReader(connection);
  const size = await log.size();
  const [start, end] = [await firstAt(log, from, size), entry.closed === null ? size : entry.changed + 1];
  const [records, cut] = [[] as ReturnType<typeof decodeLeaf>[], [] as RecordType[]];
  for (const type of timelineTypes) {
    const query = { filter: { type }, start, end, limit: MAX_PER_TYPE + 1, newest: false };
    const found = await pastRecords(log, query, () => type === timelineTypes[0] && warnOfLogScan(session));
    if (found.length > MAX_PER_TYPE) cut.push(type);
    records.push(...found.slice(0, MAX_PER_TYPE).map(decodeLeaf));
  }
  return { records: records.sort((a, b) => a.index - b.index), cut };
}

export const incidentCommand = command(
  'incident <number>',
  'the timeline of an incident and the certificates that it puts in doubt, from the log',
  (sub) => sub.positional('number', { type: 'number', demandOption: true, describe: 'number of its entry' }),
  (flags, session) =>
    withConnection(flags, session, async (connected) => {
      const { connection } = connected;
      const entry = await fetchEntry(connected, flags.number);
      if (entry.kind !== 'incident')
        throw usageError(
          `entry ${entry.number} is no incident; taactl register list --kind incident shows them`,
        );
      const cause = await causeOf(connection, entry);
      const { certificatesInDoubt } =
        await import('../../../../src/auditor/evidence/certificates-in-doubt.js');
      const devices = await devicesOf(connection, entry, cause);
      const doubts = doubtsOf((await readDoubts(connection, session)).found.doubts(), entry, cause).filter(
        (doubt) => devices?.some((device) => concernsDevice(doubt, device)) ?? true,
      );
      const doubtful = await certificatesInDoubt(connection, doubts, devices);
      const leap = await approvedLeapTable(connection);
      const period = periodOf(doubts, entry);
      const began = earlier(entry.since ?? 0n, cause?.time ?? entry.since ?? 0n);
      const { records, cut } = await timelineOf(connection, entry, began - LOOKBACK_NS, session);
      const timeText = (time: bigint | null): string | null =>
        time === null ? null : formatUtc(taiNs(time), leap);
      const [since, until] = [timeText(period.since), timeText(period.until)];
      if (doubtful === null) session.exitCode = exitCodes.notFullyChecked;
      const document = {
        incident: entry.number,
        cause: cause?.name ?? null,
        measured: { since, until },
        certificatesInDoubt: doubtful?.map((each) => ({ ...each })) ?? null,
        doubts: doubts.map((doubt) => doubtJson(doubt, leap)),
        timeline: records.map(recordJson),
        cutShort: cut,
      };
      const measured = `measured from ${since ?? 'the beginning'} until ${until ?? 'now'}`;
      const inDoubt =
        doubtful === null
          ? 'not known: no node has its history ready; ask again later'
          : doubtful.length === 0
            ? 'no certificate'
            : `the certificates below, ${measured}`;
      print(session, flags, document, () =>
        [
          renderFields([
            ['incident', [entry.number, entry.title].join(' ').trim()],
            [
              'cause',
              cause === null
                ? 'reported by a person'
                : `${incidentCauses[cause.name].en}, leaf ${cause.leaf}`,
            ],
            ['stage', entry.closed === null ? entry.stage : `closed ${timeText(entry.closed) ?? ''}`],
            ...doubts.map((doubt) => [`doubt ${doubt.id}`, doubtSentence(doubt, leap)] as const),
            ['in doubt', inDoubt],
            ...(cut.length === 0
              ? []
              : [
                  [
                    'cut short',
                    `only the first ${MAX_PER_TYPE} of ${cut.join(', ')}; taactl audit tail --type has all`,
                  ] as const,
                ]),
          ]),
          ...(doubtful === null || doubtful.length === 0 ? [] : [certificatesTable(doubtful)]),
          searchResultTable(records),
        ].join('\n'),
      );
    }),
);
