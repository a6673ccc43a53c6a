/** `taactl doubt`: shows the doubts, and gives the orders that add, confirm, correct or withdraw a doubt, or copy old doubts from the log into the state. */

import type { Order } from '#state-machine/orders/index.js';
import { approvedLeapTable } from '#operations/cluster-client/log/approved-leap-table.js';
import type { TaiNs } from '#base/time/types.js';
import { formatUtc } from '#base/time/utc-label.js';
import type { Doubt } from '#evidence/doubts/doubt.js';
import {
  certificatesJson,
  scopeFields,
  certificatesTables,
  doubtJson,
  formatEnd,
  parseEnd,
  parsePeriodBound,
} from './text.js';
import { command, group, reason, withDryRun, type Command } from '../../cli/options.js';
import type { CommandHelp } from '../../../shared/help/description.js';
import { submitOrder } from '../../order/submit.js';
import { print, warnerOf, withConnection } from '../../cli/settings.js';
import { renderFields, renderTable } from '../../../shared/output/table.js';
import type { ClusterAccess } from '#operations/cluster-client/connection.js';
import { exitCodes, usageError } from '#operations/cluster-client/errors.js';
import {
  doubtSentence,
  errorText,
  historyFields,
  periodText,
} from '#operations/operator/orders/doubt-changes.js';
import { isStolenUnitRecording } from '#operations/operator/recording-units.js';
import { flag, optionalString, requiredString } from '../../../shared/options.js';
import { nameOf } from '#operations/cluster-client/device-lookup.js';
import { fetchClients } from '#operations/cluster-client/answers.js';
import {
  fetchDoubtListing,
  doubtStateOf,
  unknownDoubt,
  prepareConfirmation,
  prepareCorrection,
  prepareWithdrawal,
  prepareEntering,
} from '#operations/procedures/doubts.js';
import { openDoubtsAdvice, proposedDoubtsText } from '#platform/wire/doubts.js';
import {
  fetchEarlierWrongTimes,
  type EarlierWrongTimes,
} from '#operations/procedures/earlier-wrong-times.js';
import { fetchFrozenTimes } from '#operations/operator/frozen-times.js';
import { startFields } from '#operations/procedures/theft-start.js';
import { warnOfLogScan } from '../audit/index.js';

const WHILE_PROPOSED =
  'From state machine version 9 on, the proposed period is in doubt as far as seven days before its report. Older times need taactl doubt confirm.';

const doubtNumber = requiredString('its number in taactl doubt list');

function numberOf(text: string): number {
  const digits = text.normalize('NFKC').trim();
  if (/^[0-9]{1,15}$/.test(digits)) return Number(digits);
  throw usageError(`${text} is not the number of a doubt; taactl doubt list shows the numbers`);
}

/** Returns a function that names the node or devices whose certificates a doubt concerns. */
async function fetchSubjectNamer({ connection }: ClusterAccess): Promise<(doubt: Doubt) => string> {
  const clients = await fetchClients(connection);
  const names = new Map(clients.map((client) => [client.device, nameOf(client)]));
  return ({ devices, node }) =>
    node !== null
      ? `node ${node}`
      : devices.map((device) => names.get(device) ?? device).join(', ') || 'everybody';
}

const list = command(
  'list',
  {
    summary: 'List the doubts that stolen keys, wrong clocks and recoveries have caused',
    examples: ['taactl doubt list'],
  },
  (sub) => sub,
  (flags, session) =>
    withConnection(flags, session, async (connected) => {
      const listed = await fetchDoubtListing(connected, () => warnOfLogScan(session));
      const { doubts, note } = listed;
      const subjectOf = await fetchSubjectNamer(connected);
      const leap = await approvedLeapTable(connected.connection);
      const document = {
        complete: note === null,
        doubts: doubts.map((doubt) => ({ ...doubtJson(doubt, leap), state: doubtStateOf(doubt, listed) })),
      };
      const seconds = (time: TaiNs): string => formatEnd(time, leap).replace(/\.[0-9]+Z$/, 'Z');
      const table = (): string =>
        renderTable<Doubt>(
          [
            { title: 'doubt', value: ({ id }) => String(id), right: true },
            { title: 'cause', value: ({ cause }) => cause },
            { title: 'concerns', value: subjectOf },
            { title: 'since', value: ({ since }) => (since === null ? 'any time' : seconds(since)) },
            { title: 'until', value: ({ until }) => seconds(until) },
            { title: 'state', value: (doubt) => doubtStateOf(doubt, listed) },
          ],
          doubts,
        );
      print(session, flags, document, () =>
        [
          doubts.length === 0 ? 'No doubt is known.\n' : table(),
          ...(note === null ? [] : [`${note}\n`]),
          ...(listed.proposed.length === 0 || connected.connection.isOfSubscriber
            ? []
            : [`${proposedDoubtsText(listed.proposed.length)}\n`]),
          ...openDoubtsAdvice(connected.connection.isOfSubscriber ? [] : doubts).map(
            (advice) => `${advice}\n`,
          ),
        ].join('\n'),
      );
    }),
);

const show = command(
  'show <number>',
  {
    summary: 'Show a doubt and the certificates to which it applies',
    examples: ['taactl doubt show 3'],
  },
  (sub) =>
    sub
      .positional('number', doubtNumber)
      .option('all', flag('list all certificates of a long period, which may take hours')),
  (flags, session) =>
    withConnection(flags, session, async (connected) => {
      const id = numberOf(flags.number);
      const listed = await fetchDoubtListing(connected, () => warnOfLogScan(session), id);
      const doubts = listed.doubts.filter((doubt) => doubt.id === id);
      const [doubt] = doubts;
      if (doubt === undefined) throw unknownDoubt(id);
      const { certificatesInDoubt } = await import('#operations/auditor/evidence/certificates-in-doubt.js');
      const { connection } = connected;
      const inForce = doubts.filter((each) => !listed.proposed.includes(each));
      const found = await certificatesInDoubt(connection, doubts, null, flags.all ? Infinity : undefined);
      const certificates = found?.devices ?? null;
      const subjectOf = await fetchSubjectNamer(connected);
      const leap = await approvedLeapTable(connected.connection);
      const isRecording = await isStolenUnitRecording(connection, inForce);
      const frozenTimes = await fetchFrozenTimes(connection);
      const { amendment } = doubt;
      const document = {
        ...doubtJson(doubt, leap),
        state: doubtStateOf(doubt, listed),
        ...certificatesJson(found, leap),
      };
      print(session, flags, document, () =>
        [
          renderFields([
            ...doubts.map(
              (each) =>
                [
                  inForce.includes(each) ? `doubt ${id}` : 'proposed',
                  doubtSentence(each, leap, frozenTimes),
                ] as const,
            ),
            ['concerns', [...new Set(doubts.map(subjectOf))].join(', ')],
            ['state', document.state],
            ...(doubt.measured === undefined ? [] : [['measured error', errorText(doubt.measured)] as const]),
            ...(amendment === null
              ? []
              : [['first reported as', periodText(amendment.original, leap)] as const]),
            [
              'records',
              [id, ...(amendment === null ? [] : [amendment.leaf])].map((leaf) => `leaf ${leaf}`).join(', '),
            ],
            ...(certificates?.length === 0 ? [['in doubt', 'no certificate'] as const] : []),
            ...(inForce.length === doubts.length ? [] : [['meanwhile', WHILE_PROPOSED] as const]),
            ...scopeFields(inForce, found, leap, isRecording),
          ]),
          ...certificatesTables(found),
        ].join('\n'),
      );
    }),
);

const add = command(
  'add',
  {
    summary: 'Add a doubt about a clock that was found to be wrong by other means',
    examples: [
      'taactl doubt add --device tsa-1 --since 2026-11-24T09:00:00Z --until 2026-11-24T11:00:00Z --reason "its clock was set by hand"',
    ],
  },
  (sub) =>
    withDryRun(sub)
      .option('device', optionalString('the TSA whose clock wrote the times of the period into wrong tokens'))
      .option('faulty-node', optionalString('the node whose certificates of the period are in doubt'))
      .option('since', requiredString('beginning of the period'))
      .option('until', requiredString('end of the period, or "open" until an order gives one'))
      .option('reason', reason),
  (flags, session) => {
    if ((flags.device === undefined) === (flags.faultyNode === undefined))
      throw usageError('give either --device or --faulty-node');
    return submitOrder(flags, session, async ({ connection }): Promise<Order> => {
      const leap = await approvedLeapTable(connection);
      const since = parsePeriodBound('--since', flags.since, leap);
      const until = parseEnd(flags.until, leap);
      if (since > until) throw usageError('--until is before --since');
      return {
        command: 'addDoubt',
        device: flags.device,
        node: flags.faultyNode,
        since,
        until,
        reason: flags.reason,
      };
    });
  },
);

/** A command that decides one doubt, or all proposals about one device. */
const decisionCommand = (
  decision: 'confirm' | 'withdraw',
  prepare: typeof prepareConfirmation,
  help: CommandHelp,
): Command =>
  command(
    `${decision} [number]`,
    help,
    (sub) =>
      withDryRun(sub)
        .positional('number', optionalString(doubtNumber.describe))
        .option(
          'device',
          optionalString(`instead of a number: ${decision} all proposed doubts about the clock of this TSA`),
        )
        .option('yes', flag('with --device: sign without asking'))
        .option('reason', reason),
    async (flags, session) => {
      const { number, device } = flags;
      if (device !== undefined && number === undefined) {
        const { decideInBulk } = await import('./bulk.js');
        return decideInBulk(flags, session, { decision, device, reason: flags.reason });
      }
      if (device !== undefined || number === undefined)
        throw usageError('give either the number of a doubt or --device');
      const id = numberOf(number);
      return submitOrder(flags, session, (connected) => prepare(connected, id, flags.reason));
    },
  );

const confirm = decisionCommand('confirm', prepareConfirmation, {
  summary: 'Confirm a doubt as it stands, which puts a proposed doubt in force',
  details:
    'With --device, it shows a summary and asks once. It skips proposals without an end, and then exits with 6.',
  examples: [
    'taactl doubt confirm 3 --reason "the TSA confirmed the fault"',
    'taactl doubt confirm --device tsa-1 --reason "its clock failed all night"',
  ],
});

const correct = command(
  'correct <number>',
  {
    summary: 'Correct the period of a doubt',
    details:
      'For a clock whose error was measured, give true times, such as when the host was switched off. The cluster widens the period by the error, and keeps the times at which the clock was seen wrong. A doubt that was withdrawn is put in force again.',
    examples: ['taactl doubt correct 3 --since 2026-11-24T10:00:00Z --reason "the fault began later"'],
  },
  (sub) =>
    withDryRun(sub)
      .positional('number', doubtNumber)
      .option(
        'since',
        optionalString('new beginning of the period, or "unknown" for none; absent: unchanged'),
      )
      .option('until', optionalString('new end of the period; absent: unchanged'))
      .option(
        'clear-measured',
        flag(
          'take the times as tokens claim them, even if that clears times at which the clock was measured wrong',
        ),
      )
      .option('reason', reason),
  (flags, session) => {
    const id = numberOf(flags.number);
    let period = '';
    const correction = async (connected: ClusterAccess): Promise<Order> => {
      const leap = await approvedLeapTable(connected.connection);
      const isOpen = flags.since?.trim().toLowerCase() === 'unknown';
      const since =
        flags.since === undefined
          ? undefined
          : isOpen
            ? null
            : parsePeriodBound('--since', flags.since, leap);
      const until = flags.until === undefined ? undefined : parseEnd(flags.until, leap);
      const change = { since, until, clearsMeasured: flags.clearMeasured };
      const prepared = await prepareCorrection(connected, id, change, flags.reason, leap);
      const { start } = prepared;
      period = periodText(prepared.period, leap);
      // An order that waits for approval prints no fields, and its signer must still learn what they have signed.
      for (const [, text] of start === null ? [] : startFields(start, leap, id)) warnerOf(session)(text);
      return prepared.order;
    };
    return submitOrder(flags, session, correction, {
      extraFields: () => Promise.resolve([['period', period]]),
    });
  },
);

const withdraw = decisionCommand('withdraw', prepareWithdrawal, {
  summary: 'Withdraw a doubt',
  details:
    "The doubt stays visible, and a stolen key stays refused. With --device, it shows a summary and asks once. It approves your colleagues' withdrawals for that TSA, and lets at most 12 of your orders wait. It skips proposals that have no end or are partly in force, and then exits with 6.",
  examples: [
    'taactl doubt withdraw 3 --reason "the clock was right"',
    'taactl doubt withdraw --device tsa-1 --reason "no token left that night"',
  ],
});

const enter = command(
  'enter',
  {
    summary: "Add the doubts that only the log shows to the cluster's list",
    details:
      'These are, for example, the doubts from before state machine version 7, and who held which key before version 10. It also lists the earlier failed audits and reports of wrong clocks that people must decide on.',
    examples: ['taactl doubt enter --dry-run'],
  },
  (sub) => withDryRun(sub),
  async (flags, session) => {
    const { next, earlier, leap } = await withConnection(flags, session, async ({ connection }) => ({
      next: await prepareEntering(connection, () => warnOfLogScan(session)),
      earlier: await fetchEarlierWrongTimes(connection),
      leap: await approvedLeapTable(connection),
    }));
    const commandFor = ({ device, finding, leaf, since, until }: EarlierWrongTimes): string =>
      `taactl doubt add --device ${device} --since ${formatUtc(since, leap)} --until ${formatEnd(until, leap)} --reason '${finding} at leaf ${leaf}'`;
    const toAdd = earlier.byToken.map(commandFor);
    const candidates = earlier.withLease.map(commandFor);
    if (next === null && toAdd.length + candidates.length > 0) {
      // A candidate may rightly stay as it is for ever.
      if (toAdd.length > 0) session.exitCode = exitCodes.notFullyChecked;
      const section = (advice: string, lines: readonly string[]) =>
        lines.length === 0 ? [] : [advice, ...lines, ''];
      print(session, flags, { command: null, toAdd, candidates }, () =>
        [
          ...section(
            'Audits by token failed under an earlier state machine version. Put the times that those clocks wrote in doubt:',
            toAdd,
          ),
          ...section(
            'These clocks were found wrong under an earlier state machine version. Add the doubt if the device then had a unit that does not record:',
            candidates,
          ),
        ].join('\n'),
      );
      return;
    }
    if (next === null) {
      print(session, flags, { command: null }, () => 'The cluster lists all doubts already.\n');
      return;
    }
    const { doubts, history, logSize } = next;
    return submitOrder(flags, session, next, {
      extraFields: [
        ...doubts.map((doubt) => [`doubt ${doubt.id}`, doubtSentence(doubt, leap)] as const),
        ...historyFields(history, leap),
        ...toAdd.map((line) => ['also run', line] as const),
        ...candidates.map((line) => ['if tokens left unchecked', line] as const),
        logSize === null
          ? ['next', 'More doubts remain than one order holds. Run taactl doubt enter again.']
          : ['complete', `The cluster lists every doubt that its first ${logSize} records cause.`],
      ],
    });
  },
);

export const doubtCommands = group(
  'doubt',
  'Manage doubts: periods whose certificates and tokens may be wrong',
  [list, show, add, confirm, correct, withdraw, enter],
);
