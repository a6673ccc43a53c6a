/** `taactl clock leap`: shows what is known of the next possible leap second, approves a leap-second list, or enters an announcement. */

import { fetchCurrentStatus } from '#operations/cluster-client/answers.js';
import { fileKinds, readNamedFile } from '#platform/files/named-file.js';
import { MAX_ENTERED_MONTHS } from '#state-machine/orders/enter-leap.js';
import { monthEndsBetween } from '#base/time/leap-renewal.js';
import { FINAL_LIST_DAYS, isFinalList, parseLeapTable } from '#base/time/leap-table.js';
import type { FileRules } from '#base/time/transfer-text.js';
import { daysFromCivil } from '#base/time/utc-label.js';
import { jsonOf } from '../../cli/answers.js';
import { fetchClocks } from './answers.js';
import { readByRulesInForce } from '#operations/operator/orders/imported-files.js';
import { print, withConnection } from '../../cli/settings.js';
import { answerJson } from '../status/index.js';
import { answerCell } from '../status/text.js';
import { submitOrder } from '../../order/submit.js';
import { renderTable } from '../../../shared/output/table.js';
import { command, named, withDryRun } from '../../cli/options.js';
import { usageError } from '#operations/cluster-client/errors.js';
import { fetchLeapStatus, type ClockAnswer, type NodeLeap } from '#operations/cluster-client/clocks.js';
import { day, changes, checkLeapEntry } from '#operations/operator/orders/leap-checks.js';
import { requiredString } from '../../../shared/options.js';

const show = command(
  ['show', '$0'],
  {
    summary: 'Show what every node knows about leap seconds',
    examples: ['taactl clock leap show'],
  },
  (sub) => sub,
  (flags, session) =>
    withConnection(flags, session, async (connected) => {
      const [answers, { node }] = await Promise.all([
        fetchClocks(connected, session),
        fetchCurrentStatus(connected.connection),
      ]);
      const document = {
        nodes: answers.map((answer) =>
          'value' in answer
            ? { node: answer.node, reachable: true, leap: jsonOf(answer.value.leapStatus) }
            : answerJson(answer),
        ),
      };
      print(session, flags, document, () => leapTable(answers, node));
    }),
);

const neverEnds = (status: Pick<NodeLeap, 'tableDaysLeft'> | null): boolean =>
  Number(status?.tableDaysLeft) === FINAL_LIST_DAYS;

/** @param current the node that tells the approved list and the entered announcements */
function leapTable(answers: readonly ClockAnswer[], current: string): string {
  const nodes = renderTable<ClockAnswer>(
    [
      { title: 'node', value: ({ node }) => node },
      {
        title: 'next possible',
        value: answerCell(({ leapStatus }) => `before ${day(leapStatus?.midnightPosixS)}`),
      },
      { title: 'list', detail: true, value: answerCell(({ leapStatus }) => leapStatus?.list ?? '') },
      {
        title: 'indicators',
        detail: true,
        value: answerCell(({ leapStatus }) => leapStatus?.indicator ?? ''),
      },
      { title: 'operator', detail: true, value: answerCell(({ leapStatus }) => leapStatus?.operator ?? '') },
      { title: 'decision', value: answerCell(({ leapStatus }) => leapStatus?.decision ?? '') },
      {
        title: 'table',
        detail: true,
        value: answerCell(({ leapStatus }) => (leapStatus?.tableHash ?? '').slice(0, 8)),
      },
      {
        title: 'ends',
        value: answerCell(({ leapStatus }) =>
          neverEnds(leapStatus) ? 'never' : day(leapStatus?.tableExpiresPosixS),
        ),
      },
      {
        title: 'days left',
        detail: true,
        value: answerCell(({ leapStatus }) =>
          neverEnds(leapStatus) ? '-' : (leapStatus?.tableDaysLeft ?? ''),
        ),
        right: true,
      },
      {
        title: 'approved',
        value: answerCell(({ leapStatus }) => {
          if (leapStatus?.approved !== true) return 'NO: this node does not issue';
          return leapStatus.approvedHash === '' ? 'none yet' : 'yes';
        }),
      },
    ],
    answers,
  );
  const given = answers.filter((answer) => 'value' in answer);
  const known = (given.find(({ node }) => node === current) ?? given[0])?.value.leapStatus ?? null;
  const approved =
    known === null || known.approvedHash === ''
      ? 'no list is approved yet: each node uses the one that its program was built with\n'
      : `approved list: ${known.approvedHash.slice(0, 8)} (${known.approvedSource})\n`;
  const entries = runsOf(known?.announcements ?? []);
  if (entries.length === 0) return `${nodes}\n${approved}`;
  return `${nodes}\n${approved}\n${renderTable(
    [
      { title: 'entered for', value: ({ midnightPosixS, last }) => describeMidnights(midnightPosixS, last) },
      {
        title: 'change',
        value: ({ change }) =>
          change === 0 ? 'none' : change > 0 ? '23:59:60 inserted' : '23:59:59 left out',
      },
      { title: 'reference', value: ({ reference }) => reference },
      { title: 'leaf', value: ({ leafIndex }) => leafIndex, right: true },
    ],
    entries,
  )}`;
}

type Announcement = NodeLeap['announcements'][number];

/** Joins the consecutive months of one order. */
function runsOf(entries: readonly Announcement[]): readonly (Announcement & { last: bigint })[] {
  const runs: (Announcement & { last: bigint })[] = [];
  for (const entry of entries) {
    const run = runs.at(-1);
    if (run?.leafIndex === entry.leafIndex) run.last = entry.midnightPosixS;
    else runs.push({ ...entry, last: entry.midnightPosixS });
  }
  return runs;
}

const describeMidnights = (first: bigint, last: bigint): string =>
  `before ${day(first)}${last === first ? '' : `, and each month until ${day(last)}`}`;

const approve = command(
  'approve',
  {
    summary: 'Approve a new leap-seconds.list for all nodes',
    examples: ['taactl clock leap approve --file leap-seconds.list --source "IERS Bulletin C 72"'],
  },
  (sub) =>
    withDryRun(sub)
      .option('file', requiredString('the list as published by IERS'))
      .option('source', requiredString('where the list comes from, e.g. "IERS Bulletin C 73"')),
  async (flags, session) => {
    const bytes = new Uint8Array(readNamedFile(flags.file, fileKinds.leapSeconds));
    const read = (rules: FileRules) =>
      parseLeapTable(Buffer.from(bytes).toString('latin1'), flags.source, rules);
    // Parse locally first, so that no list is signed that no node would accept.
    const table = read('practice');
    const { detailsOf } = await import('#operations/operator/submit-order.js');
    const details = detailsOf(bytes);
    await submitOrder(
      flags,
      session,
      { command: 'approveLeapTable', details: details.hash, source: flags.source },
      {
        details,
        extraFields: async (connected) => {
          await readByRulesInForce(connected, read);
          return [
            ['check word', table.hash],
            ['ends', endOfList(table.expiresPosix)],
          ];
        },
      },
    );
  },
);

/** An expired list may be the newest that the nodes have, so it can be approved, but not without a warning. */
function endOfList(expiresPosix: bigint): string {
  if (isFinalList(expiresPosix)) return 'never';
  const end = day(expiresPosix);
  if (expiresPosix * 1000n > BigInt(Date.now())) return end;
  return `${end}: it HAS ENDED, so nothing is issued across a month's end that no entry covers; fetch the current list`;
}

const enter = command(
  'enter',
  {
    summary: 'Enter a leap second announcement that the list does not cover',
    examples: ['taactl clock leap enter --month 2027-06 --change none --reference "IERS Bulletin C 73"'],
  },
  (sub) =>
    withDryRun(sub)
      .option('month', requiredString('month at whose end the leap second would be, e.g. 2027-06'))
      .option('until', {
        type: 'string',
        describe: 'with --change none: the last of several months, e.g. 2036-12',
      })
      .option('change', {
        choices: Object.keys(changes) as (keyof typeof changes)[],
        demandOption: true,
        describe: 'insert 23:59:60, remove 23:59:59, or none',
      })
      .option('reference', requiredString('where it was announced, e.g. "IERS Bulletin C 73"')),
  async (flags, session) => {
    const midnight = endOfMonth('--month', flags.month);
    const until = flags.until === undefined ? undefined : endOfMonth('--until', flags.until);
    if (until !== undefined) requireValidRun(midnight, until, flags.change);
    const order = {
      command: 'enterLeap',
      midnight,
      lastMidnight: until,
      change: changes[flags.change],
      reference: flags.reference,
    } as const;
    await submitOrder(flags, session, order, {
      extraFields: async (connected) => [
        ['midnight', describeMidnights(midnight, until ?? midnight)],
        ...checkLeapEntry(order, await fetchLeapStatus(connected)),
      ],
    });
  },
);

function requireValidRun(first: bigint, last: bigint, change: keyof typeof changes): void {
  if (change !== 'none')
    throw usageError('--until needs --change none; enter a leap second for its own month');
  if (last < first) throw usageError('--until is before --month');
  if (monthEndsBetween(first, last).length > MAX_ENTERED_MONTHS)
    throw usageError(
      `--until: one entry covers at most ${MAX_ENTERED_MONTHS} months; enter the rest separately`,
    );
}

/** 00:00:00 UTC of the first of the month after. @throws CliError usage */
function endOfMonth(option: string, month: string): bigint {
  const [, year, number] = /^(\d{4})-(0[1-9]|1[0-2])$/.exec(month) ?? [];
  if (year === undefined || number === undefined) {
    throw usageError(`${option}: ${JSON.stringify(month)} is not a month; write e.g. 2027-06`);
  }
  const [nextYear, next] = number === '12' ? [Number(year) + 1, 1] : [Number(year), Number(number) + 1];
  return BigInt(daysFromCivil(nextYear, next, 1)) * 86_400n;
}

export const leapCommand = named('leap', (cli, session) =>
  cli.command('leap', 'Show and enter leap seconds', (leap) => {
    for (const each of [show, approve, enter]) each(leap, session);
    return leap;
  }),
);
