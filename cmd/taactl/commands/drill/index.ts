/** `taactl drill …`: each drill performs the real procedure, and files its protocol in the register. */

import { parseDuration } from '../../cli/durations.js';
import { command, group } from '../../cli/options.js';
import { deviceId, type GlobalFlags, type Session, withConnection, print } from '../../cli/settings.js';
import { requiredString, optionalString, optionalStrings } from '../../../shared/options.js';
import type { ClusterAccess } from '../../../../src/client/connection.js';
import type { Drill } from '../../../../src/procedures/drills/entry.js';
import { printable } from '../../../../src/report/rendering/font.js';
import { messageOf } from '../../../shared/outcome.js';
import { exitCodes } from '../../../../src/client/errors.js';
import { requireWritable } from '../../../shared/output/output.js';
import { renderFields } from '../../../shared/output/table.js';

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
  const { runDrill } = await import('../../../../src/procedures/drills/run.js');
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
  'restore a backup into a temporary directory (TMPDIR), verify it, and compare it with the cluster',
  (sub) =>
    sub
      .option('from', requiredString('a copy of what taad backup wrote'))
      .option(
        'keys',
        optionalStrings("copy of a member's directory of keys; together they must allow a recovery"),
      )
      .option(
        'keys-passphrase-file',
        optionalStrings('passphrase of these keys: one for all, or one for each'),
      )
      .option(
        'state',
        optionalString(
          'skip the signatures and rules that this file of yours shows as verified, and update it',
        ),
      )
      .option('entry', entry),
  async (flags, session) => {
    const { restoreDrill } = await import('../../../../src/procedures/drills/restore.js');
    const { from, keys = [], keysPassphraseFile: passphraseFiles = [], state: stateFile } = flags;
    if (stateFile !== undefined) requireWritable('--state', stateFile);
    await holdInTerminal(flags, session, (connected) =>
      restoreDrill(connected, { from, keys, passphraseFiles, stateFile }),
    );
  },
);

const stop = command(
  'stop <device>',
  'really stop a test device, by a stop order and by an emergency stop, and release it; its subscriber is told',
  (sub) => sub.positional('device', deviceId).option('within', within('5m')).option('entry', entry),
  async (flags, session) => {
    const withinMs = millisecondsOf(flags.within);
    const { stopDrill } = await import('../../../../src/procedures/drills/stop.js');
    await holdInTerminal(flags, session, (connected) => stopDrill(connected, flags.device, withinMs));
  },
);

const siteLoss = command(
  'site-loss <site>',
  'while you cut a site off and bring it back, watch that the others go on certifying',
  (sub) =>
    sub
      .positional('site', requiredString('the site (taactl node list)'))
      .option('within', within('30m'))
      .option('entry', entry),
  async (flags, session) => {
    const withinMs = millisecondsOf(flags.within);
    const { siteLossDrill } = await import('../../../../src/procedures/drills/site-loss.js');
    await holdInTerminal(flags, session, (connected) => siteLossDrill(connected, flags.site, withinMs));
  },
);

const leapSecond = command(
  'leap-second',
  'take a laboratory of this program, on this machine, through 23:59:60; the cluster only gets the entry',
  (sub) =>
    sub.option('within', { ...within('10m'), describe: 'how long it may take' }).option('entry', entry),
  async (flags, session) => {
    const withinMs = millisecondsOf(flags.within);
    const { leapSecondDrill } = await import('../../../../src/lab/leap-second-drill.js');
    await holdInTerminal(flags, session, (connected) => leapSecondDrill(connected, withinMs));
  },
);

export const drillCommands = group(
  'drill',
  'drills that do the real thing, and leave their protocol in the register',
  'restore, stop, site-loss, leap-second',
  [restore, stop, siteLoss, leapSecond],
);
