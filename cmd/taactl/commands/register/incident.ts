/** `taactl register incident`: reads from the log an incident's timeline, and the audit certificates that the incident puts in doubt. */

import { approvedLeapTable } from '#operations/cluster-client/log/approved-leap-table.js';
import { taiNs } from '#base/time/types.js';
import { formatUtc } from '#base/time/utc-label.js';
import { searchResultTable, recordJson, warnOfLogScan, decodeLeaf } from '../audit/index.js';
import { certificatesJson, scopeFields, certificatesTables, doubtJson } from '../doubt/text.js';
import { command } from '../../cli/options.js';
import { print, withConnection } from '../../cli/settings.js';
import { renderFields } from '../../../shared/output/table.js';
import { fetchFrozenTimes, recordedTimeText } from '#operations/operator/frozen-times.js';
import { exitCodes } from '#operations/cluster-client/errors.js';
import { doubtSentence } from '#operations/operator/orders/doubt-changes.js';
import { isStolenUnitRecording } from '#operations/operator/recording-units.js';
import { incidentCauses } from '#state-machine/register/kinds.js';
import { requiredNumber } from '../../../shared/options.js';

export const incidentCommand = command(
  'incident <number>',
  {
    summary: 'Show the timeline of an incident, and the certificates that it puts in doubt',
    examples: ['taactl register incident 17'],
  },
  (sub) => sub.positional('number', requiredNumber('number of its entry')),
  (flags, session) =>
    withConnection(flags, session, async (connected) => {
      const { investigateIncident, MAX_PER_TYPE } = await import('#operations/procedures/incident.js');
      const {
        entry,
        cause,
        doubts,
        doubtful: listed,
        period,
        timeline,
      } = await investigateIncident(connected, flags.number, () => warnOfLogScan(session));
      const frozenTimes = await fetchFrozenTimes(connected.connection);
      const records = timeline.records.map((record) => ({ ...decodeLeaf(record), frozenTimes }));
      const cut = timeline.cut;
      const doubtful = listed?.devices ?? null;
      const leap = await approvedLeapTable(connected.connection);
      const timeText = (time: bigint | null): string | null =>
        time === null ? null : formatUtc(taiNs(time), leap);
      const since = timeText(period.since);
      const until = timeText(period.until);
      if (doubtful === null) session.exitCode = exitCodes.notFullyChecked;
      const document = {
        incident: entry.number,
        cause: cause?.name ?? null,
        measured: { since, until },
        ...certificatesJson(listed, leap),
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
      const isRecording = await isStolenUnitRecording(connected.connection, doubts);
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
            [
              'stage',
              entry.closed === null
                ? entry.stage
                : `closed ${recordedTimeText(entry.closed, frozenTimes, (time) => formatUtc(time, leap))}`,
            ],
            ...doubts.map((doubt) => [`doubt ${doubt.id}`, doubtSentence(doubt, leap, frozenTimes)] as const),
            ['in doubt', inDoubt],
            ...scopeFields(doubts, listed, leap, isRecording),
            ...(cut.length === 0
              ? []
              : [
                  [
                    'cut short',
                    `only the first ${MAX_PER_TYPE} of ${cut.join(', ')}; taactl audit tail --type TYPE has all`,
                  ] as const,
                ]),
          ]),
          ...certificatesTables(listed),
          searchResultTable(records),
        ].join('\n'),
      );
    }),
);
