/** `taactl register incident`: what the log knows of an incident. Its timeline, and the certificates that it puts in doubt. */

import type { RecordType } from '../../src/authority/records.js';
import { equalBytes } from '../../src/base/bytes.js';
import type { CborMap } from '../../src/base/cbor.js';
import type { Connection } from '../../src/operator/connection.js';
import { EVERYBODY } from '../../src/register/entry.js';
import { incidentCauseNames, incidentCauses, type IncidentCause } from '../../src/register/incidents.js';
import { NS_PER_S, taiNs } from '../../src/time/types.js';
import { integerOf, recordOf } from '../../src/verify/audit-records.js';
import { foundTable, recordJson, seen, tellOfReading } from './audit.js';
import { unitsOf } from './client-units.js';
import { doubtfulCertificates, doubtfulTable, doubtOfKey, type Doubt } from './doubtful-certificates.js';
import { utc } from './durations.js';
import { command } from './options.js';
import { exitCodes, usageError } from './outcome.js';
import { recordAt } from './proposal.js';
import { entryNumbered, type KnownEntry } from './register-entries.js';
import { print, withConnection, type Connected, type Session } from './settings.js';
import { renderFields } from './table.js';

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

/** Devices that had the key, or a time-stamping unit with it: the report of the key took that unit from them. */
async function usersOfKey(connected: Connected, cause: Cause): Promise<readonly string[]> {
  const { LogReader } = await import('../../src/operator/log-reader.js');
  const { pastRecords } = await import('../../src/auditor/past.js');
  const { readUnitCertificate } = await import('../../src/verify/time-stamp-token.js');
  const { connection } = connected;
  const isIt = (spki: Uint8Array | undefined): boolean =>
    spki !== undefined && equalBytes(spki, cause.record.get('spki') as Uint8Array);
  const { clients } = (await connection.call('ListClients', { device: '' })).value;
  const users = clients.filter(({ keys }) => keys.some(({ spki }) => isIt(spki))).map(({ device }) => device);
  const question = { filter: { type: 'units' }, start: 0, end: cause.leaf, limit: cause.leaf, newest: false };
  for (const { leaf } of await pastRecords(new LogReader(connection), question, () => undefined)) {
    const record = recordOf(leaf);
    const hash = record?.get('details');
    const units = hash instanceof Uint8Array ? await unitsOf(connected, hash) : [];
    if (units.some((der) => isIt(readUnitCertificate(der)?.spki)))
      users.push(record?.get('device') as string);
  }
  return users;
}

/** What began an incident by itself also ended the harm: the key is refused, the clock or the device stopped. */
async function doubtOf(connected: Connected, entry: KnownEntry, cause: Cause | null): Promise<Doubt> {
  const { connection } = connected;
  const since = entry.since ?? 0n;
  if (cause?.name === 'keyCompromised') {
    const period = { since: integerOf(cause.record.get('since')), until: cause.time };
    return doubtOfKey(connection, await usersOfKey(connected, cause), cause.leaf, period);
  }
  if (cause?.name === 'clockOutOfTolerance') {
    const measuredBy = (node: string): boolean => node === cause.record.get('node');
    return { devices: null, measuredBy, since: earlier(since, cause.time - BEFORE), until: cause.time };
  }
  const { clients } = (await connection.call('ListClients', { device: '' })).value;
  const { nodes } = (await connection.call('GetStatus', {})).value;
  const { sites, subscribers } = entry;
  const stopped = cause?.record.get('device');
  const isAll = subscribers.length === 0 || subscribers.includes(EVERYBODY);
  const theirs = clients.filter(({ subscriber }) => isAll || subscribers.includes(subscriber));
  // A node that has left may be the very one that the incident is about.
  const elsewhere = nodes.filter(({ site }) => sites.length > 0 && !sites.includes(site));
  return {
    devices: typeof stopped === 'string' ? [stopped] : theirs.map(({ device }) => device),
    measuredBy: (name) => !elsewhere.some(({ node }) => node === name),
    since,
    until: cause?.time ?? entry.closed,
  };
}

async function timelineOf(connection: Connection, entry: KnownEntry, from: bigint, session: Session) {
  const { LogReader } = await import('../../src/operator/log-reader.js');
  const { firstAt } = await import('../../src/auditor/receipt-from-log.js');
  const { pastRecords } = await import('../../src/auditor/past.js');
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

const timeText = (time: bigint | null): string | null => (time === null ? null : utc(taiNs(time)));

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
      const doubt = await doubtOf(connected, entry, cause);
      const doubtful = await doubtfulCertificates(connection, doubt);
      const began = earlier(entry.since ?? 0n, cause?.time ?? entry.since ?? 0n);
      const { records, cut } = await timelineOf(connection, entry, began - BEFORE, session);
      const [since, until] = [timeText(doubt.since), timeText(doubt.until)];
      if (doubtful === null) session.exitCode = exitCodes.notFullyChecked;
      const document = {
        incident: entry.number,
        cause: cause?.name ?? null,
        measured: { since, until },
        certificatesInDoubt: doubtful?.map((each) => ({ ...each })) ?? null,
        timeline: records.map(recordJson),
        cutShort: cut,
      };
      const measured = `measured from ${since ?? 'the beginning'} until ${until ?? 'now'}`;
      const inDoubt =
        doubtful === null
          ? 'not known: no node has its history ready; ask again later'
          : `${doubtful.length === 0 ? 'no certificate' : 'the certificates below,'} ${measured}`;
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
          ...(doubtful === null || doubtful.length === 0 ? [] : [doubtfulTable(doubtful)]),
          foundTable(records),
        ].join('\n'),
      );
    }),
);
