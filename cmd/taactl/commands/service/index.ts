/** `taactl service …`: interrupts or terminates the service. The cluster notifies the subscribers by itself. */

import type { Argv } from 'yargs';
import type { TaiNs } from '#base/time/types.js';
import { parseInstant } from '../../cli/durations.js';
import { command, group, publicReason, reason, withDryRun } from '../../cli/options.js';
import { submitOrder } from '../../order/submit.js';
import { closeCommand, exportFinalCommand } from './close.js';
import { closingOf } from '#operations/cluster-client/closing.js';
import { closingFields, closingJson } from '#operations/operator/closing-text.js';
import { pageCommand } from './page.js';
import { print, withConnection } from '../../cli/settings.js';
import { renderFields, renderTable } from '../../../shared/output/table.js';
import { wholeNumber, usageError } from '#operations/cluster-client/errors.js';
import type { Answer } from '#operations/cluster-client/messages.js';
import { utc } from '#operations/operator/time-text.js';
import { flag, optionalString, requiredNumber } from '../../../shared/options.js';
import type { ServiceScope } from '#state-machine/subscribers/interruption-state.js';

const withScope = <T>(cli: Argv<T>) =>
  cli
    .option('all', flag('apply to all subscribers at all sites'))
    .option('site', optionalString('apply to the nodes at this site; the others keep serving'))
    .option('subscriber', optionalString('apply to all TSAs of this subscriber'))
    .option('device', optionalString('name or id of one TSA'))
    .option('reason', publicReason);

interface ScopeFlags {
  readonly all: boolean;
  readonly site?: string | undefined;
  readonly subscriber?: string | undefined;
  readonly device?: string | undefined;
}

/** @throws CliError usage */
function scopeOf(flags: ScopeFlags): ServiceScope {
  const named = (['site', 'subscriber', 'device'] as const).flatMap((of): ServiceScope[] => {
    const name = flags[of];
    return name === undefined ? [] : [{ of, name }];
  });
  const [scope, ...others]: readonly ServiceScope[] = flags.all ? [{ of: 'all', name: '' }, ...named] : named;
  if (scope === undefined || others.length > 0)
    throw usageError('give exactly one of --all, --site, --subscriber or --device');
  return scope;
}

const instantIf = (name: string, text: string | undefined): TaiNs | null =>
  text === undefined ? null : parseInstant(name, text);

const suspend = command(
  'suspend',
  {
    summary: 'Interrupt the service, and tell the subscribers at once',
    examples: [
      'taactl service suspend --site osaka --from 2027-01-10T03:00+09:00 --until 2027-01-10T05:00+09:00 --reason "power work"',
      'taactl service suspend --all --emergency --reason "the reference clock is suspect"',
    ],
  },
  (sub) =>
    withScope(withDryRun(sub))
      .option(
        'from',
        optionalString('when it begins; taactl policy show says how much notice subscribers need'),
      )
      .option('until', optionalString('when the service resumes by itself'))
      .option('emergency', flag('begin at once, without advance notice, and open an incident'))
      .check(
        ({ from, emergency }) =>
          (from === undefined) === emergency || 'give either --from with a time, or --emergency',
      ),
  async (flags, session) => {
    const from = instantIf('--from', flags.from);
    const until = instantIf('--until', flags.until);
    await submitOrder(flags, session, {
      command: 'suspendService',
      scope: scopeOf(flags),
      from,
      until,
      reason: flags.reason,
    });
  },
);

const terminate = command(
  'terminate',
  {
    summary: 'End the service for good, and tell the subscribers at once',
    details: 'For one TSA, "taactl client retire" chooses the earliest date.',
    examples: [
      'taactl service terminate --subscriber acme --from 2028-04-01T00:00+09:00 --reason "the contract ends"',
    ],
  },
  (sub) =>
    withScope(withDryRun(sub)).option('from', {
      ...optionalString('when the service ends; taactl policy show says how much notice subscribers need'),
      demandOption: true,
    }),
  async (flags, session) => {
    const from = parseInstant('--from', flags.from);
    await submitOrder(flags, session, {
      command: 'terminateService',
      scope: scopeOf(flags),
      from,
      reason: flags.reason,
    });
  },
);

const resume = command(
  'resume <number>',
  {
    summary: 'End an interruption, or cancel one that has not begun',
    examples: ['taactl service resume 4 --reason "the work is done"'],
  },
  (sub) =>
    withDryRun(sub)
      .positional('number', requiredNumber('number of the interruption (taactl service list)'))
      .option('reason', reason),
  (flags, session) =>
    submitOrder(flags, session, {
      command: 'resumeService',
      service: wholeNumber('NUMBER', flags.number, 0),
      reason: flags.reason,
    }),
);

const list = command(
  'list',
  {
    summary: 'List the interruptions that are planned or in force',
    examples: ['taactl service list'],
  },
  (sub) => sub,
  (flags, session) =>
    withConnection(flags, session, async ({ connection }) => {
      const { value } = await connection.call('ListInterruptions', {});
      const closed = closingOf(value);
      const documents = value.interruptions.map(({ leafIndex, fromTaiNs, untilTaiNs, ...rest }) => ({
        number: leafIndex,
        ...rest,
        from: utc(fromTaiNs),
        until: untilTaiNs === 0n ? null : utc(untilTaiNs),
      }));
      print(
        session,
        flags,
        { interruptions: documents, ...(closed && { closed: closingJson(closed) }) },
        () =>
          renderTable(
            [
              { title: 'number', value: (row) => row.number, right: true },
              { title: 'concerns', value: (row) => [row.scope, row.name].join(' ').trim() },
              { title: 'state', value: stateOf },
              { title: 'from (UTC)', value: (row) => row.from, short: (row) => toTheMinute(row.from) },
              {
                title: 'until (UTC)',
                value: (row) => row.until ?? '-',
                short: (row) => toTheMinute(row.until ?? '-'),
              },
              { title: 'reason', value: (row) => row.reason },
            ],
            documents,
          ) + (closed === null ? '' : `\n${renderFields(closingFields(closed))}`),
      );
    }),
);

const toTheMinute = (label: string): string => label.slice(0, 16);

const stateOf = ({
  final,
  inForce,
}: Pick<Answer<'ListInterruptions'>['interruptions'][number], 'final' | 'inForce'>): string =>
  final ? (inForce ? 'ended for good' : 'ends for good') : inForce ? 'interrupted' : 'planned';

export const serviceCommands = group(
  'service',
  'Suspend, resume or end the service, and publish its status',
  [list, suspend, resume, terminate, closeCommand, exportFinalCommand, pageCommand],
);
