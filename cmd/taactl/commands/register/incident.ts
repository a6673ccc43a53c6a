/** `taactl register incident`: what the log knows of an incident. Its timeline, and the certificates that it puts in doubt. */

import type { RecordType } from '../../../../src/authority/records.js';
import { equalBytes } from '../../../../src/base/bytes.js';
import type { CborMap } from '../../../../src/base/cbor.js';
import { sha256 } from '../../../../src/base/crypto.js';
import { approvedLeapTable } from '../../../../src/operator/approved-leap-table.js';
import type { Connection } from '../../../../src/operator/connection.js';
import { EVERYBODY } from '../../../../src/register/entry.js';
import {
  incidentCauseNames,
  incidentCauses,
  type IncidentCause,
} from '../../../../src/register/incidents.js';
import { NS_PER_S, taiNs } from '../../../../src/time/types.js';
import { formatUtc } from '../../../../src/time/utc-label.js';
import { integerOf } from '../../../../src/verify/log/audit-records.js';
import { concernsDevice, type Doubt } from '../../../../src/verify/doubts/doubt.js';
import { foundTable, recordJson, seen, tellOfReading } from '../audit/index.js';
import { certificatesTable, doubtJson, doubtSentence, readDoubts } from '../doubt/text.js';
import { command } from '../../cli/options.js';
import { exitCodes, usageError } from '../../cli/outcome.js';
import { recordAt } from '../../order/proposal.js';
import { entryNumbered, type KnownEntry } from './entries.js';
import { print, withConnection, type Session } from '../../cli/settings.js';
import { renderFields } from '../../cli/output/table.js';

/** What led up to it belongs to its timeline; and a clock is found out only some time after it went wrong. */
const BEFORE = 600n * NS_PER_S;
/** Of each type. A flood is told as one, and `taactl audit tail` has the rest. */
const MOST = 100;

/** Everything but the routine of audits, sessions and comparisons. */
const eventful: readonly RecordType[] = [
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
  ...(['keyCompromised', 'keyDestroyed', 'issuerRenewed', 'credential', 'units', 'person'] as const),
  ...(['clusterPolicy', 'devicePolicy'] as const),
];

interface Cause {
  readonly name: IncidentCause;
  readonly leaf: number;
  readonly record: CborMap;
  readonly time: bigint;
}

/** Null for an incident that a person opened. */
async function causeOf(connection: Connection, { opened }: KnownEntry): Promise<Cause | null> {
  const opening = await recordAt(connection, opened);
  const name = incidentCauseNames.find((known) => known === opening.get('cause'));
  const leaf = opening.get('because');
  if (name === undefined || typeof leaf !== 'number') return null;
  const record = await recordAt(connection, leaf);
  return { name, leaf, record, time: integerOf(record.get('time')) ?? 0n };
}

const earlier = (a: bigint, b: bigint): bigint => (a < b ? a : b);

/** An entry of the register causes no doubt. These are the doubts of the record that began it, or else those that fall into its time. */
function doubtsOf(all: readonly Doubt[], entry: KnownEntry, cause: Cause | null): readonly Doubt[] {
  const spki = cause?.record.get('spki');
  if (spki instanceof Uint8Array)
    return all.filter(({ key }) => key !== null && equalBytes(key, sha256(spki)));
  if (cause?.name === 'recovery') return all.filter(({ id }) => id === cause.leaf);
  const began = earlier(entry.since ?? 0n, cause?.time ?? entry.since ?? 0n);
  const during = all.filter(
    ({ since, until }) =>
      until >= began - (cause === null ? 0n : BEFORE) &&
      (entry.closed === null || (since ?? 0n) <= entry.closed),
  );
  if (cause === null) return during;
  const node = cause.name === 'clockOutOfTolerance' ? cause.record.get('node') : null;
  return during.filter((doubt) => doubt.cause === 'clockFault' && doubt.node === node);
}

/** The devices of the subscribers that a person named in the entry; null for all. */
async function devicesOf(
  connection: Connection,
  { subscribers }: KnownEntry,
  cause: Cause | null,
): Promise<readonly string[] | null> {
  if (cause !== null || subscribers.length === 0 || subscribers.includes(EVERYBODY)) return null;
  const { clients } = (await connection.call('ListClients', { device: '' })).value;
  return clients.filter(({ subscriber }) => subscribers.includes(subscriber)).map(({ device }) => device);
}

/** The period that covers all these doubts, or that of the entry if there is none. */
function periodOf(
  doubts: readonly Doubt[],
  entry: KnownEntry,
): { readonly since: bigint | null; readonly until: bigint | null } {
  if (doubts.length === 0) return { since: entry.since, until: entry.closed };
  const since = doubts.map((doubt): bigint => doubt.since ?? 0n).reduce(earlier);
  return {
    since: since === 0n ? null : since,
    until: doubts.map(({ until }) => until).reduce((a, b) => (a > b ? a : b)),
  };
}

async function timelineOf(connection: Connection, entry: KnownEntry, from: bigint, session: Session) {
  const { LogReader } = await import('../../../../src/operator/log-reader.js');
  const { firstAt } = await import('../../../../src/auditor/evidence/receipt.js');
  const { pastRecords } = await import('../../../../src/auditor/evidence/past.js');
  const log = new LogReader(connection);
  const size = await log.size();
  const [start, end] = [await firstAt(log, from, size), entry.closed === null ? size : entry.changed + 1];
  const [records, cut] = [[] as ReturnType<typeof seen>[], [] as RecordType[]];
  for (const type of eventful) {
    const question = { filter: { type }, start, end, limit: MOST + 1, newest: false };
    const found = await pastRecords(log, question, () => type === eventful[0] && tellOfReading(session));
    if (found.length > MOST) cut.push(type);
    records.push(...found.slice(0, MOST).map(seen));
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
      const entry = await entryNumbered(connected, flags.number);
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
      const { records, cut } = await timelineOf(connection, entry, began - BEFORE, session);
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
                    `only the first ${MOST} of ${cut.join(', ')}; taactl audit tail --type has all`,
                  ] as const,
                ]),
          ]),
          ...(doubtful === null || doubtful.length === 0 ? [] : [certificatesTable(doubtful)]),
          foundTable(records),
        ].join('\n'),
      );
    }),
);
