/** Tests stopping and releasing a TSA where a release takes two signatures, against the real state machine. */

import { createHash } from 'node:crypto';
import test, { type ExecutionContext } from 'ava';
import { DRILL_REASON } from '#state-machine/register/stop-drill.js';
import { AuditedDevice } from '../../../support/evidence/audited-device.js';
import { taactl } from '../../../support/taactl/run.js';
import { commandLineOf, serveCluster } from '../../../support/taactl/served-cluster.js';

const USAGE = 2;
const WAITS = 7;

async function scene(t: ExecutionContext) {
  const tsa = new AuditedDevice();
  new AuditedDevice(undefined, undefined, tsa.keyed, 'other');
  const { appoint } = await serveCluster(t, tsa.keyed);
  const flagsOfAnn = appoint('ann', 'admin');
  const bob = commandLineOf(appoint('bob', 'admin'));
  const approvals = { permits: { signatures: 2, roles: ['admin'] } } as const;
  tsa.order({ command: 'setClusterPolicy', basedOn: 1, change: { audit: {}, approvals } });
  const ann = commandLineOf(flagsOfAnn);
  return {
    tsa,
    ann,
    bob,
    withReason: (line: string, reason: string) =>
      taactl([...line.split(' '), '--reason', reason, ...flagsOfAnn]),
    /** The commands that the advice below the list of TSAs names, without their options. */
    advised: async () =>
      (await ann('client list')).out
        .replaceAll(/\s+/g, ' ')
        .match(/taactl (client [a-z-]+ \w+|approval list)/g),
  };
}

test.serial(
  "a person cannot give the drill's reason, in any spelling that a notice would show as that",
  async (t) => {
    const { tsa, withReason } = await scene(t);
    const size = tsa.cluster.leaves.length;
    const spellings = [
      ['client stop tsa1', DRILL_REASON],
      ['client stop tsa1 --dry-run', ` ${DRILL_REASON}\n`],
      ['service suspend --device tsa1 --emergency', DRILL_REASON.replace(' これ', '\tこれ')],
      ['register close 1', `\u202a${DRILL_REASON}`],
    ] as const;
    for (const [line, reason] of spellings) {
      const { code, err } = await withReason(line, reason);
      t.is(code, USAGE, line);
      t.regex(err, /--reason: .* taactl drill stop/s);
    }
    t.is(tsa.cluster.leaves.length, size);
    t.like(await withReason('client stop tsa1', `Not so: ${DRILL_REASON}`), { code: 0 });
  },
);

test.serial('the release that a drill has ordered can be approved', async (t) => {
  const { tsa, bob } = await scene(t);
  const { stateMachine } = tsa.cluster;
  tsa.order({ command: 'stopClient', device: tsa.device, reason: DRILL_REASON });
  tsa.order({ command: 'releaseClient', device: tsa.device, reason: DRILL_REASON });
  const [waiting] = stateMachine.waitingOrders();
  const { sha256 } = (await bob(`approval show ${waiting?.leaf} -o json`)).json();
  t.like(await bob(`approval approve ${waiting?.leaf} --sha256 ${String(sha256)}`), { code: 0 });
  t.is(stateMachine.devices().find(({ id }) => id === tsa.device)?.stop, null);
});

test.serial(
  'a release that awaits approval is not advised again, and that of another TSA still is',
  async (t) => {
    const { ann, advised } = await scene(t);
    for (const name of ['tsa1', 'other']) await ann(`client stop ${name} --reason drifts`);
    t.like(await ann('client release tsa1 --reason repaired'), { code: WAITS });
    t.deepEqual(await advised(), [
      'taactl client show other',
      'taactl client release other',
      'taactl client show tsa1',
      'taactl approval list',
    ]);
  },
);

test.serial(
  'the end of an interruption that awaits approval is the advice for the TSA that it stopped',
  async (t) => {
    const { tsa, ann, advised } = await scene(t);
    await ann('service suspend --device tsa1 --emergency --reason fire');
    const [interruption] = tsa.cluster.stateMachine.interruptions();
    t.like(await ann(`service resume ${interruption?.leaf} --reason over`), { code: WAITS });
    t.deepEqual(await advised(), ['taactl approval list']);
  },
);

test.serial('a waiting order replaces only the advice for the state that it would end', async (t) => {
  const { tsa, ann, advised } = await scene(t);
  const key = createHash('sha256').update(tsa.key.spki).digest('hex');
  await ann(`client suspend-key tsa1 ${key} --reason repair`);
  t.like(await ann(`client restore-key tsa1 ${key} --reason repaired`), { code: WAITS });
  t.deepEqual(await advised(), ['taactl client show tsa1', 'taactl approval list']);
  await ann('client stop tsa1 --reason drifts');
  t.deepEqual(await advised(), ['taactl client show tsa1', 'taactl client release tsa1']);
});
