/** Tests that the output of an order names the TSA that the order acts on, and tests `taactl client retire`. The state machine is real. */

import test, { type ExecutionContext } from 'ava';
import { DAY, taiNs } from '#base/time/types.js';
import { recoveryState } from '#node/runtime/backends/recovery-state.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { retirementsIn } from '#state-machine/subscribers/retirement.js';
import { AuditedDevice, LEASE } from '../../../support/evidence/audited-device.js';
import { Story } from '../../../support/reporting/compliance/story.js';
import { TokenAuditedDevice } from '../../../support/state-machine/token-device.js';
import { commandLineOf, serveCluster } from '../../../support/taactl/served-cluster.js';

async function scene(t: ExecutionContext, signatures = 1) {
  const tsa = new AuditedDevice(undefined, LEASE, undefined, 'acme-10', 'acme');
  tsa.audit();
  const { cluster } = tsa;
  const { stateMachine } = cluster;
  const { node, appoint } = await serveCluster(t, tsa.keyed);
  const people = {
    ann: commandLineOf(appoint('ann', 'admin')),
    bob: commandLineOf(appoint('bob', 'admin')),
    olga: commandLineOf(appoint('olga', 'operator')),
  };
  const approvals = { permits: { signatures, roles: ['admin'] } } as const;
  tsa.order({ command: 'setClusterPolicy', basedOn: 1, change: { audit: {}, approvals } });
  const story = Object.assign(new Story(undefined, false), { cluster });
  const retirement = () => stateMachine.devices().map(retirementsIn(stateMachine.interruptions()))[0];
  return { ...people, tsa, cluster, stateMachine, admin: node.backend.admin, story, retirement };
}

const TARGET = /^target +acme-10 \(subscriber acme\)$/m;

test.serial('a stop names its target and the incident, in the dry run and in the result', async (t) => {
  const { ann, stateMachine } = await scene(t);
  for (const mode of [' --dry-run', '']) {
    const { code, out, err } = await ann(`client stop acme-1 --reason x${mode}`);
    t.is(code, 0, err);
    t.regex(out, TARGET);
    t.regex(out, /an incident opens.*taactl client retire/s);
  }
  t.is(stateMachine.register().entries.size, 1);
});

test.serial('a terminal asks before an order acts on a prefix', async (t) => {
  const { ann, cluster } = await scene(t);
  const size = cluster.leaves.length;
  for (const [line, answer] of [
    ['client stop acme-1 --reason x', 'no\n'],
    ['client stop acme-1 --reason x', ''],
    ['client retire acme-1 --reason x', '\n'],
    ['client quota acme-1 --rate 5 --burst 5', 'n\n'],
    ['drill stop acme-1', 'n\n'],
    ['client ntp-keys acme-1 --renew', 'n\n'],
    ['service suspend --device acme-1 --emergency --reason x', 'n\n'],
  ] as const) {
    const { code, out } = await ann(line, answer);
    t.deepEqual(
      [code, out],
      [6, 'No TSA is named acme-1.\nDo you mean acme-10 (subscriber acme)? [yes/no] '],
      line,
    );
  }
  t.is(cluster.leaves.length, size);
  t.like(await ann('client stop acme-1 --reason x --dry-run', 'no\n'), { code: 0 });
  t.like(await ann('client stop acme-1 --reason x', 'ｙｅｓ\n'), { code: 0 });
  t.like(await ann('client release ACME-10 --reason x', 'no\n'), { code: 0 });
  t.like((await ann('client stop acme-1 --reason x -o json', 'no\n')).json(), {
    target: 'acme-10 (subscriber acme)',
  });
});

test.serial('the release after a recovery asks about a prefix, and names the subscriber', async (t) => {
  const { ann, admin, tsa, cluster } = await scene(t);
  tsa.recoverAndHold(DAY);
  const { status, clients } = { ...admin };
  admin.recoveryState = () => recoveryState(cluster.stateMachine, cluster.leaves.length);
  admin.clients = (id) => clients(id).map((client) => ({ ...client, held: true }));
  admin.status = () => ({
    ...status(),
    nodes: status().nodes.map((node) => ({ ...node, inForce: true, supportsVersion: SUPPORTED_VERSION })),
  });
  const review = await ann('recovery review --no-ask');
  t.is(review.code, 0, review.err);
  const line = `recovery release acme-1 --reason x ${/--confirm \S+/.exec(review.out)?.[0]}`;
  const size = cluster.leaves.length;
  t.regex((await ann(line, 'no\n')).out, /^No TSA is named acme-1\.\nDo you mean acme-10 /);
  t.is(cluster.leaves.length, size);
  const { out, err } = await ann(line, 'yes\n');
  t.regex(out, /hold ended +acme-10 \(subscriber acme\)/, err);
});

test.serial('a stop by id is sent before any look-up, and succeeds without one', async (t) => {
  const { ann, admin, tsa, stateMachine } = await scene(t);
  const { clients } = { ...admin };
  admin.clients = (id) => {
    t.truthy(stateMachine.device(tsa.device)?.stop);
    return clients(id);
  };
  t.regex((await ann(`client stop ${tsa.device} --reason x`)).out, TARGET);
  tsa.order({ command: 'releaseClient', device: tsa.device, reason: 'x' });
  admin.clients = () => {
    throw new RpcError('RATE_LIMITED');
  };
  t.like(await ann(`client stop ${tsa.device} --reason x`), { code: 0 });
});

test.serial('a stop whose outcome is unknown names its target', async (t) => {
  const { ann, admin } = await scene(t);
  admin.submit = () => Promise.reject(new RpcError('OUTCOME_UNKNOWN'));
  t.regex((await ann('client stop acme-1 --reason x')).err, /OUTCOME_UNKNOWN.*Its target is acme-10/);
});

test.serial(
  'a refused deregistration or termination points to the command that retires the TSA',
  async (t) => {
    const { ann } = await scene(t);
    for (const line of ['client deregister acme-10', 'service terminate --device acme-10 --from 2026-01-01'])
      for (const mode of [' --dry-run', '']) {
        const { code, err } = await ann(`${line} --reason x${mode}`);
        t.is(code, 1);
        t.regex(err, /(DEVICE_MEASURED|NOTICE_TOO_SHORT): .*taactl client retire acme-10 --reason/);
        t.notRegex(err, /emergency|stop it/);
      }
  },
);

test.serial('retiring a TSA opens no incident, and a repetition does only what is missing', async (t) => {
  const { ann, olga, cluster, stateMachine, tsa, retirement } = await scene(t);
  const retire = 'client retire acme-10 --reason gone';
  t.like(await olga(`${retire} --now`), { code: 5 });
  t.like(await ann(`${retire} --now`, 'no\n'), { code: 6 });
  t.regex((await ann(`${retire} --now --dry-run`)).out, /terminateService.*suspendCredential/s);
  t.deepEqual(retirement(), { serviceEnd: null, retired: false });

  t.regex((await ann(retire)).out, /end of service +2027-02-1\d.*served until the end/s);
  t.is(((retirement()?.serviceEnd ?? 0n) - cluster.now) / DAY, 91n);
  t.false(retirement()?.retired);

  const now = await ann(`${retire} --now -o json`);
  t.regex(now.err, /Token lists .* can no longer arrive/);
  t.like(now.json(), {
    orders: [{ givenBefore: true }, { command: 'suspendCredential', givenBefore: false }],
  });
  t.true(retirement()?.retired);
  t.like(stateMachine.device(tsa.device), {
    stop: null,
    credentials: [{ suspended: true, compromised: undefined }],
  });

  const size = cluster.leaves.length;
  t.like(await ann(`${retire} --now`), { code: 0 });
  t.is(cluster.leaves.length, size);
  t.is(stateMachine.register().entries.size, 0);
});

test.serial('a retirement is proposed once, and can still be approved on the seventh day', async (t) => {
  const { ann, bob, cluster, stateMachine, story, retirement } = await scene(t, 2);
  t.like(await ann('client retire acme-10 --reason gone'), { code: 7 });
  story.passDays(6);
  t.like(await ann('client retire acme-10 --reason again'), { code: 7 });
  t.is(stateMachine.waitingOrders().length, 1);
  const { out } = await bob(`approval show ${stateMachine.waitingOrders()[0]?.leaf}`);
  t.regex(out, TARGET);
  cluster.now += (DAY * 23n) / 24n;
  t.like(await bob(/approval approve .*/.exec(out)?.[0] ?? ''), { code: 0 });
  t.not(retirement()?.serviceEnd, null);
});

test.serial('a later end for the whole subscriber does not keep one TSA in service', async (t) => {
  const { ann, tsa, cluster, retirement } = await scene(t);
  const from = taiNs(cluster.now + 300n * DAY);
  tsa.order({ command: 'terminateService', scope: { of: 'subscriber', name: 'acme' }, from, reason: 'x' });
  t.is(retirement()?.serviceEnd, from);
  await ann('client retire acme-10 --reason gone');
  t.true((retirement()?.serviceEnd ?? from) < from);
});

test.serial('a TSA that is audited by token has no --now, and first gives up a shared unit', async (t) => {
  const { ann, tsa } = await scene(t);
  const cloud = new TokenAuditedDevice(tsa.keyed, 'cloud', 'acme');
  tsa.units([cloud.unit.certificate]);
  t.regex((await ann('client retire cloud --now --reason x')).err, /leave out --now/);
  t.regex((await ann('client retire cloud --reason x')).err, /UNIT_SHARED.*remove-unit cloud/);
  cloud.units([new TokenAuditedDevice().unit.certificate]);
  t.regex((await ann('client retire cloud --reason x')).out, /its owner must switch it off/);
  t.like((await ann('client list -o json')).json(), { clients: [{ retired: false }, { retired: false }] });
});

for (const [when, flags, days] of [
  ['once its keys are suspended', ' --now', 0],
  ['after the end', '', 93],
] as const)
  test.serial(`the criteria skip a retired TSA ${when}, but still ask for its subscriber`, async (t) => {
    const { ann, tsa, story } = await scene(t);
    const other = new AuditedDevice(undefined, LEASE, tsa.keyed, 'other');
    const findings = async (): Promise<string> =>
      JSON.stringify(
        [...(await story.table()).sections, ...(await story.table('etsi-319-421')).sections].flatMap(
          ({ rows }) => rows.flatMap((row) => row.findings.map(({ says }) => says.en)),
        ),
      );
    t.true((await story.faults('T3')).includes(tsa.device));
    await ann(`client retire acme-10 --reason gone${flags}`);
    story.passDays(days);
    const found = await findings();
    t.deepEqual(
      [tsa.device, other.device, 'acme'].map((name) => found.includes(name)),
      [false, true, true],
    );
  });
