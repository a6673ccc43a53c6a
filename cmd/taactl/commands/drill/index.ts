/** `taactl drill …`: each drill performs the real procedure, such as a restore or a stop, and files its transcript in the register. */

import { parseDuration } from '../../cli/durations.js';
import { command, group } from '../../cli/options.js';
import { deviceId, type GlobalFlags, type Session, withConnection, print } from '../../cli/settings.js';
import { requiredString, optionalString, optionalStrings } from '../../../shared/options.js';
import type { ClusterAccess } from '#operations/cluster-client/connection.js';
import type { Drill } from '#operations/procedures/drills/entry.js';
import { targetFields } from '#operations/operator/orders/target.js';
import { printable } from '#reporting/reports/rendering/font.js';
import { messageOf } from '../../../shared/outcome.js';
import { exitCodes } from '#operations/cluster-client/errors.js';
import { requireWritable } from '../../../shared/output/output.js';
import { renderFields } from '../../../shared/output/table.js';
import { lookUpConfirmed } from '../../order/confirm.js';
import { showProgress } from '../../cli/progress.js';

const entry = {
  type: 'number',
  describe: 'hold the drill that this entry plans, instead of opening a new one',
} as const;

const within = (length: string) =>
  ({ type: 'string', default: length, describe: 'how long to wait for each step' }) as const;

const millisecondsOf = (text: string): number => Number(parseDuration('--within', text) / 1_000_000n);

/** @param plan prepares the drill, and refuses one that cannot pass or would do harm before anything is recorded */
async function holdInTerminal(
  flags: GlobalFlags & { readonly entry?: number | undefined },
  session: Session,
  plan: (connected: ClusterAccess) => Promise<Drill>,
): Promise<void> {
  const { documentMaker } = await import('../register/entry-options.js');
  const { runDrill } = await import('#operations/procedures/drills/run.js');
  const make = await documentMaker(flags, session);
  await withConnection(flags, session, async (connected) => {
    const drill = await plan(connected);
    const passed = await runDrill(connected, drill, flags.entry, make, {
      print: (line) => void session.stderr.write(`${printable(line)}\n`),
      interrupted: () => session.interrupted(),
      describeError: messageOf,
    });
    if (passed?.closed !== true) session.exitCode = exitCodes.waiting;
    if (passed === null) return;
    print(session, flags, { kind: drill.kind, ...passed }, () =>
      renderFields([
        ['drill', `${drill.title}: passed`],
        ...targetFields(drill.target ?? null),
        [
          'entry',
          `${passed.entry}, ${passed.closed ? 'closed' : 'open'}; taactl register show ${passed.entry}`,
        ],
      ]),
    );
  });
}

const restore = command(
  'restore',
  {
    summary: 'Restore a backup for a test, verify it, and compare it with the cluster',
    details: 'The backup is restored into a temporary directory under TMPDIR.',
    examples: ['taactl drill restore --from /mnt/backup/taad'],
  },
  (sub) =>
    sub
      .option('from', requiredString('a copy of what taad backup wrote'))
      .option(
        'keys',
        optionalStrings("copy of a member's directory of keys; together they must allow a recovery"),
      )
      .option(
        'safe',
        optionalStrings(
          "like --keys, but a member's whole folder from the safe, which is unpacked for a test",
        ),
      )
      .option(
        'keys-passphrase-file',
        optionalStrings('file with the passphrase of these keys: one for all, or one for each'),
      )
      .option(
        'state',
        optionalString(
          'skip the signatures and rules that this file of yours shows as verified, and update it',
        ),
      )
      .option('entry', entry),
  async (flags, session) => {
    const { restoreDrill } = await import('#operations/procedures/drills/restore.js');
    const {
      from,
      keys = [],
      safe: safes,
      keysPassphraseFile: passphraseFiles = [],
      state: stateFile,
    } = flags;
    if (stateFile !== undefined) requireWritable('--state', stateFile);
    await holdInTerminal(flags, session, (connected) =>
      restoreDrill(connected, {
        from,
        keys,
        safes,
        passphraseFiles,
        stateFile,
        onProgress: (progress, what) => showProgress(session, progress, what),
      }),
    );
  },
);

const stop = command(
  'stop <device>',
  {
    summary: 'Stop and release a test TSA',
    details:
      'The TSA is really stopped, by a stop order and by an emergency stop, and its subscriber gets notices that say it is a drill. Tell the subscriber beforehand.',
    examples: ['taactl drill stop tsa-test'],
  },
  (sub) => sub.positional('device', deviceId).option('within', within('5m')).option('entry', entry),
  async (flags, session) => {
    const withinMs = millisecondsOf(flags.within);
    const { stopDrill } = await import('#operations/procedures/drills/stop.js');
    await holdInTerminal(flags, session, async (connected) =>
      stopDrill(connected, await lookUpConfirmed(flags, session, connected), withinMs),
    );
  },
);

const siteLoss = command(
  'site-loss <site>',
  {
    summary: 'Watch that the other sites keep certifying while you cut one off',
    details: 'You disconnect the site and bring it back yourself.',
    examples: ['taactl drill site-loss osaka'],
  },
  (sub) =>
    sub
      .positional('site', requiredString('the site (taactl node list)'))
      .option('within', within('30m'))
      .option('entry', entry),
  async (flags, session) => {
    const withinMs = millisecondsOf(flags.within);
    const { siteLossDrill } = await import('#operations/procedures/drills/site-loss.js');
    await holdInTerminal(flags, session, (connected) => siteLossDrill(connected, flags.site, withinMs));
  },
);

const leapSecond = command(
  'leap-second',
  {
    summary: 'Run a laboratory on this machine through a leap second',
    details: 'The real cluster only records the result.',
    examples: ['taactl drill leap-second'],
  },
  (sub) =>
    sub
      .option('within', { ...within('10m'), describe: 'longest time that the drill may take' })
      .option('entry', entry),
  async (flags, session) => {
    const withinMs = millisecondsOf(flags.within);
    const { leapSecondDrill } = await import('#lab/leap-second/drill.js');
    await holdInTerminal(flags, session, (connected) => leapSecondDrill(connected, withinMs));
  },
);

export const drillCommands = group('drill', 'Run a drill and record its result in the register', [
  restore,
  stop,
  siteLoss,
  leapSecond,
]);
