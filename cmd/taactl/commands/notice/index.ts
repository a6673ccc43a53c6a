/** `taactl notice …`: the messages to subscribers. The cluster sends most of them by itself. */

import { fetchCurrentStatus } from '#operations/cluster-client/answers.js';
import type { Order } from '#state-machine/orders/index.js';
import { noticeKinds } from '#state-machine/subscribers/notice-kinds.js';
import { contactFault, languages } from '#state-machine/subscribers/details.js';
import { fileKinds } from '#platform/files/named-file.js';
import { checkNewTemplate, TemplateError } from '#reporting/notices/template.js';
import { variablesOf } from '#reporting/notices/variables.js';
import { builtinText } from '#reporting/notices/index.js';
import { parseInstant } from '../../cli/durations.js';
import { command, group, withDryRun } from '../../cli/options.js';
import { submitOrder } from '../../order/submit.js';
import { print, withConnection } from '../../cli/settings.js';
import { encodingOption, readWrittenFile } from '../../cli/written-file.js';
import { renderTable } from '../../../shared/output/table.js';
import { argumentBytes } from '../../order/argument-text.js';
import { wholeNumber, exitCodes, usageError } from '#operations/cluster-client/errors.js';
import { optionalString, requiredNumber } from '../../../shared/options.js';
import { emailOf } from '#operations/operator/subscribers/details.js';
import { mailTestRows } from '#operations/operator/subscribers/deliveries.js';
import { mailTestText } from './deliveries.js';

const subscriber = optionalString('only this subscriber; default: all of them');

// ---- list, show ----------------------------------------------------------------------------------------------------

const list = command(
  'list',
  {
    summary: 'List the notices of the last 30 days, newest first',
    examples: ['taactl notice list --subscriber acme'],
  },
  (sub) =>
    sub
      .option('subscriber', subscriber)
      .option('count', { type: 'number', default: 20, describe: 'largest number of notices to list' }),
  (flags, session) =>
    withConnection(flags, session, async ({ connection }) => {
      const count = wholeNumber('--count', flags.count, 1, 1_000);
      const { value } = await connection.call('ListNotices', { subscriber: flags.subscriber ?? '', count });
      const notices: { notice: bigint; topic: string; subject: string; subscribers: readonly string[] }[] =
        [];
      // The calls are sequential, because a node limits concurrent requests.
      for (const { notice, subscribers } of value.notices) {
        const { topic, subject } = (await connection.call('GetNotice', { notice })).value;
        notices.push({ notice, topic, subject, subscribers });
      }
      print(session, flags, { notices }, () =>
        renderTable(
          [
            { title: 'notice', value: (row) => row.notice, right: true },
            { title: 'topic', value: (row) => row.topic },
            { title: 'to', value: (row) => row.subscribers.join(', ') || 'all' },
            { title: 'subject', value: (row) => row.subject },
          ],
          notices,
        ),
      );
    }),
);

const show = command(
  'show <notice>',
  {
    summary: 'Show a notice as its recipient reads it',
    examples: ['taactl notice show 12 --subscriber acme'],
  },
  (sub) =>
    sub
      .positional('notice', requiredNumber('its number (taactl notice list)'))
      .option('subscriber', optionalString('show it as this subscriber reads it; default: in English')),
  (flags, session) =>
    withConnection(flags, session, async ({ connection }) => {
      const notice = wholeNumber('NOTICE', flags.notice, 0);
      const { value } = await connection.call('GetNotice', { notice, subscriber: flags.subscriber ?? '' });
      const { topic, subject, text, values } = value;
      print(
        session,
        flags,
        { notice: String(notice), topic, subject, text, values },
        () => `${subject}\n\n${text}`,
      );
    }),
);

// ---- send ----------------------------------------------------------------------------------------------------------

const send = command(
  'send <about>',
  {
    summary: 'Announce an interruption, an expected recovery or a changed document',
    examples: [
      'taactl notice send interruption --site osaka --from 2027-01-10T03:00+09:00 --until 2027-01-10T05:00+09:00',
    ],
  },
  (sub) =>
    withDryRun(sub)
      .positional('about', {
        choices: ['interruption', 'recovery', 'disclosure'] as const,
        demandOption: true,
        describe: 'subject of the notice',
      })
      .option('from', optionalString('when it begins or takes effect, e.g. 2027-01-10T03:00+09:00'))
      .option('until', optionalString('when it ends, or when the service is expected to recover'))
      .option('site', optionalString('only this site is concerned'))
      .option('subscriber', subscriber)
      .option('message', optionalString('additional text for the subscribers')),
  async (flags, session) => {
    const { detailsOf } = await import('#operations/operator/submit-order.js');
    const { about } = flags;
    const period = {
      interruption: ['from', 'until'],
      recovery: ['until'],
      disclosure: ['from'],
    } as const satisfies Record<typeof about, readonly ('from' | 'until')[]>;
    const given = (['from', 'until'] as const).filter((name) => flags[name] !== undefined);
    if (given.join() !== period[about].join())
      throw usageError(
        `${about} needs ${period[about].map((name) => `--${name}`).join(' and ')}, and no other time`,
      );
    const instant = (name: 'from' | 'until') =>
      flags[name] === undefined ? null : parseInstant(`--${name}`, flags[name]);
    const details = flags.message === undefined ? null : detailsOf(argumentBytes('--message', flags.message));
    const order: Order = {
      command: 'sendNotice',
      about,
      subscriber: flags.subscriber ?? null,
      site: flags.site ?? null,
      from: instant('from'),
      until: instant('until'),
      details: details === null ? null : details.hash,
    };
    await submitOrder(flags, session, order, {
      details,
      extraFields: [['told', flags.subscriber ?? 'all subscribers']],
    });
  },
);

// ---- test ----------------------------------------------------------------------------------------------------------

/** A node gives up after 60 s. */
const TEST_DEADLINE_MS = 70_000;

const test = command(
  'test',
  {
    summary: 'Send a test e-mail from every node, through its mail server',
    examples: ['taactl notice test --to operator@example.jp'],
  },
  (sub) =>
    sub.option(
      'to',
      optionalString(
        'recipient; one outside your domain also tests relaying. Default: the sender and notices.staff',
      ),
    ),
  async (flags, session) => {
    const to = flags.to === undefined ? '' : emailOf(flags.to);
    const fault = flags.to === undefined ? null : contactFault({ way: 'email', address: to }, false);
    if (fault !== null) throw usageError(`--to: ${JSON.stringify(flags.to)} ${fault}`);
    await withConnection(flags, session, async ({ connection }) => {
      const status = await fetchCurrentStatus(connection);
      const answers = await connection.callAll('TestMail', { to }, TEST_DEADLINE_MS);
      const nodes = mailTestRows(status.nodes, answers);
      print(session, flags, { nodes }, () => mailTestText(nodes));
      if (nodes.some(({ result }) => result === 'failed')) session.exitCode = exitCodes.failed;
      else if (nodes.some(({ result }) => result === 'not tested'))
        session.exitCode = exitCodes.notFullyChecked;
    });
  },
);

// ---- texts ---------------------------------------------------------------------------------------------------------

const topic = { choices: noticeKinds, demandOption: true, describe: 'topic of the notice' } as const;
const language = { choices: languages, demandOption: true, describe: 'language of the text' } as const;

const showText = command(
  'show <topic> <language>',
  {
    summary: 'Print the built-in text of a notice, and the values that it can mention',
    examples: ['taactl notice text show deviceStopped en'],
  },
  (sub) => sub.positional('topic', topic).positional('language', language),
  (flags, session) => {
    const kind = flags.topic;
    const of = flags.language;
    const document = { topic: kind, language: of, variables: variablesOf(kind), text: builtinText(kind, of) };
    print(session, flags, document, () => `${document.text}\n`);
  },
);

const setText = command(
  'set <topic> <language> [file]',
  {
    summary: 'Replace the text of a notice',
    details: 'Without a file, the built-in text is used again.',
    examples: ['taactl notice text set deviceStopped en stopped.txt'],
  },
  (sub) =>
    withDryRun(sub)
      .positional('topic', topic)
      .positional('language', language)
      .positional(
        'file',
        optionalString(
          'file with the text: the first line is the subject, and placeholders such as {device} stand for values',
        ),
      )
      .option('encoding', encodingOption),
  async (flags, session) => {
    const { detailsOf } = await import('#operations/operator/submit-order.js');
    const text =
      flags.file === undefined
        ? null
        : await readWrittenFile(flags, session, flags.file, fileKinds.configuration);
    if (text !== null) requireTemplate(flags.file ?? '', () => checkNewTemplate(flags.topic, text));
    const details = text === null ? null : detailsOf(Buffer.from(text));
    await submitOrder(
      flags,
      session,
      {
        command: 'setNoticeText',
        kind: flags.topic,
        language: flags.language,
        details: details === null ? null : details.hash,
      },
      { details },
    );
  },
);

/**
 * Checks the template now, instead of when the first message is due.
 * @throws CliError usage
 */
function requireTemplate(file: string, read: () => unknown): void {
  try {
    read();
  } catch (cause) {
    if (!(cause instanceof TemplateError)) throw cause;
    throw usageError(`${file}, ${cause.message}`, { cause });
  }
}

export const noticeCommands = group('notice', 'Send and read the notices to subscribers', [
  list,
  show,
  send,
  test,
  group('notice text', 'Show and change the wording of notices', [showText, setText]),
]);
