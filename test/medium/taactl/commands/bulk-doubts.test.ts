/** Tests `taactl doubt confirm --device` and `withdraw --device`, against the real state machine behind a real listener. */

import { Readable } from 'node:stream';
import test, { type ExecutionContext } from 'ava';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { runTaactl } from '../../../../cmd/taactl/program.js';
import { DAY } from '#base/time/types.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { runs } from '../../../support/runs.js';
import { S } from '../../../support/state-machine/cluster.js';
import { newUnit } from '../../../support/state-machine/recording.js';
import { taactl, type Ran } from '../../../support/taactl/run.js';
import { AuditedDevice, LEASE } from '../../../support/evidence/audited-device.js';
import { measure } from '../../../support/evidence/leased-device.js';
import { faultsOfLog, reportWrongProbe } from '../../../support/evidence/stories/wrong-clock-story.js';
import { serveCluster } from '../../../support/taactl/served-cluster.js';

const unit = newUnit('bulk').certificate;

function failEverySecondAudit(tsa: AuditedDevice, failures: number): void {
  for (let n = 0; n < failures; n++) {
    measure(tsa, 'n1', 2);
    tsa.wait(10n * S);
    tsa.audit();
  }
}

/** @param answer gives what the person types; without it, the command has --yes */
type Decide = (decision: string, more?: readonly string[], answer?: () => string) => Promise<Ran>;

async function afterBadDay(t: ExecutionContext, failures: number, signatures = 2) {
  const tsa = new AuditedDevice();
  tsa.units([unit]);
  tsa.audit();
  failEverySecondAudit(tsa, failures);
  const served = await serveCluster(t, tsa.keyed);
  const appoint = (name: string, role: 'admin' | 'operator'): Decide => {
    const flags = [...served.appoint(name, role), '--device=tsa1', `--reason=says ${name}`];
    return (decision, more = [], answer) => {
      const stdin = new Readable({
        read(): void {
          this.push(answer?.());
          this.push(null);
        },
      });
      const args = ['doubt', decision, ...more, ...flags, ...(answer ? [] : ['--yes'])];
      return taactl(args, {}, undefined, (options, context) => runTaactl(options, { ...context, stdin }));
    };
  };
  const people = {
    ann: appoint('ann', 'admin'),
    bob: appoint('bob', 'admin'),
    operator: appoint('olga', 'operator'),
  };
  tsa.order({
    command: 'setClusterPolicy',
    basedOn: 1,
    change: { audit: {}, approvals: { permits: { signatures, roles: ['admin'] } } },
  });
  const { stateMachine } = tsa.cluster;
  return {
    ...people,
    tsa,
    node: served.node,
    proposed: () => (stateMachine.doubts().proposed ?? []).map(({ id }) => String(id)),
    amended: (kind: string) =>
      stateMachine
        .doubts()
        .doubts.filter(({ amendment }) => amendment?.kind === kind)
        .map(({ id }) => String(id)),
    waiting: () => stateMachine.waitingOrders().length,
  };
}

test.serial('one person confirms all proposals of a device, except the one without an end', async (t) => {
  const failures = runs(512, 14);
  const { tsa, ann, proposed, amended } = await afterBadDay(t, failures);
  measure(tsa, 'n1', 2);
  const all = proposed();
  const { code, out, err } = await ann('confirm', [], () => 'Yes\r\n');
  t.regex(
    err,
    new RegExp(
      `to confirm +${failures}\nperiods .*\nlongest +2\\d s.*\nmeasured errors +between \\+1.5 s and \\+2.5 s`,
    ),
  );
  t.regex(out, new RegExp(`SKIPPED +doubt ${all.at(-1)}: without an end`));
  t.deepEqual([code, amended('corrected'), proposed()], [6, all.slice(0, failures), all.slice(failures)]);
  t.deepEqual(faultsOfLog(tsa), []);
});

test.serial(
  'no proposal is decided in a dry run, without a yes, by an operator, or with a number too',
  async (t) => {
    const { tsa, ann, operator } = await afterBadDay(t, 2);
    const size = tsa.cluster.leaves.length;
    const results = [
      await ann('confirm', ['--dry-run']),
      await ann('confirm', [], () => 'no\n'),
      await ann('withdraw', [], () => ''),
      await operator('withdraw'),
      await ann('confirm', ['7']),
    ];
    t.deepEqual(
      results.map(({ code }) => code),
      [0, 2, 2, 5, 2],
    );
    t.is(tsa.cluster.leaves.length, size);
  },
);

test.serial('two people withdraw in turns, and at most 12 orders of each wait', async (t) => {
  const { tsa, ann, bob, proposed, amended, waiting } = await afterBadDay(t, 26);
  const all = proposed();
  t.deepEqual([(await ann('withdraw')).code, waiting(), proposed().length], [7, 12, 26]);
  t.regex(
    (await bob('withdraw', ['--dry-run'])).out,
    /to withdraw +12\nto approve +12, ordered by ann: says ann/,
  );
  for (const [person, ...expected] of [
    [ann, 7, 12, 26],
    [bob, 7, 12, 14],
    [ann, 7, 2, 2],
    [bob, 0, 0, 0],
    [ann, 0, 0, 0],
  ] as const)
    t.deepEqual([(await person('withdraw')).code, waiting(), proposed().length], [...expected]);
  t.deepEqual(amended('withdrawn'), all);
  t.deepEqual(faultsOfLog(tsa), []);
});

test.serial('a withdrawal that lost its node continues, and orders nothing twice', async (t) => {
  const { node, ann, bob, proposed, waiting } = await afterBadDay(t, 5);
  const { admin } = node.backend;
  const submit = admin.submit.bind(admin);
  admin.submit = (command) => (waiting() < 2 ? submit(command) : Promise.reject(new RpcError('NO_QUORUM')));
  t.regex((await ann('withdraw')).err, /2 of 5 orders are signed; the same command continues/);
  admin.submit = submit;
  await ann('withdraw');
  t.is(waiting(), 5);
  await bob('withdraw');
  t.deepEqual([waiting(), proposed()], [0, []]);
});

test.serial('a withdrawal spares what is partly in force, has no end, or is about a partner', async (t) => {
  const { tsa, ann, proposed, amended } = await afterBadDay(t, 13, 1);
  const partner = new AuditedDevice(SUPPORTED_VERSION, LEASE, tsa.keyed, 'tsa2');
  partner.units([unit]);
  partner.audit();
  failEverySecondAudit(partner, 1);
  reportWrongProbe(tsa, tsa.cluster.now - 3n * DAY, tsa.cluster.now - DAY);
  measure(tsa, 'n1', 2);
  const all = proposed();
  const skipped = ['otherClock', 'partlyInForce', 'noEnd'].map((why, n) => ({ doubt: all[13 + n], why }));
  t.like((await ann('withdraw', ['-o', 'json'])).json(), { decided: all.slice(0, 13), skipped });
  t.deepEqual(amended('withdrawn'), all.slice(0, 13));
  t.deepEqual((await ann('confirm', ['-o', 'json'])).json()['decided'], [all[14]]);
});

test.serial('what is confirmed or proposed while the summary is read is not withdrawn', async (t) => {
  const { tsa, ann, proposed, amended } = await afterBadDay(t, 2, 1);
  const [first, second] = proposed();
  const { out } = await ann('withdraw', [], () => {
    for (const { id, since, until } of tsa.cluster.stateMachine.doubts().proposed?.slice(0, 1) ?? [])
      tsa.order({ command: 'confirmDoubt', doubt: id, since, until, reason: '' });
    failEverySecondAudit(tsa, 1);
    return 'yes\n';
  });
  t.regex(out, new RegExp(`doubt ${first}: changed`));
  t.deepEqual([amended('corrected'), amended('withdrawn'), proposed().length], [[first], [second], 1]);
});
