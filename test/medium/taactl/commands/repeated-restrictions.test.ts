/** Tests ordering a restriction, such as a stop, a second time while the order to lift the first awaits approval. The state machine is real. */

import { createHash } from 'node:crypto';
import test, { type ExecutionContext } from 'ava';
import { stop } from '#console/view/tsas/api.js';
import { generateKey, spkiOf } from '#platform/pki/signer.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { consoleOf, nodeOf } from '../../../support/console/world.js';
import { AuditedDevice } from '../../../support/evidence/audited-device.js';
import { TwoSubscribers } from '../../../support/rpc/two-subscribers.js';
import { commandLineOf, serveCluster } from '../../../support/taactl/served-cluster.js';

const WAITS = 7;

async function scene(t: ExecutionContext) {
  const tsa = new AuditedDevice();
  const other = new AuditedDevice(undefined, undefined, tsa.keyed, 'other');
  const { node, appoint } = await serveCluster(t, tsa.keyed);
  const people = {
    ann: commandLineOf(appoint('ann', 'admin')),
    bob: commandLineOf(appoint('bob', 'admin')),
    sven: commandLineOf(appoint('sven', 'security-officer')),
  };
  appoint('carl', 'admin');
  appoint('olga', 'operator');
  appoint('otto', 'operator');
  const approvals = { permits: { signatures: 2, roles: ['admin'] } } as const;
  tsa.order({ command: 'setClusterPolicy', basedOn: 1, change: { audit: {}, approvals } });
  const keyOf = ({ name, key }: AuditedDevice): string =>
    `${name} ${createHash('sha256').update(key.spki).digest('hex')}`;
  return {
    ...people,
    admin: node.backend.admin,
    device: tsa.device,
    waiting: () => tsa.cluster.stateMachine.waitingOrders().map(({ leaf }) => Number(leaf)),
    revokeKey: () =>
      tsa.order({ command: 'revokeCredential', device: tsa.device, spki: tsa.key.spki, reason: 'stolen' }),
    /** What is restricted, and another of its kind. */
    targets: { TSA: ['tsa1', 'other'], key: [keyOf(tsa), keyOf(other)], person: ['otto', 'olga'] },
  };
}

for (const [kind, restrict, lift, refusal] of [
  ['TSA', 'client stop', 'client release', 'ALREADY_STOPPED'],
  ['key', 'client suspend-key', 'client restore-key', 'CREDENTIAL_UNKNOWN'],
  ['person', 'person suspend', 'person restore', 'ALREADY_SUSPENDED'],
] as const)
  test.serial(`a second ${restrict} names the waiting ${lift}, and a command that ends it`, async (t) => {
    const { ann, bob, sven, waiting, targets } = await scene(t);
    const [target, another] = targets[kind];
    const restrictAgain = (more = '') => sven(`${restrict} ${target} --reason second${more}`);
    for (const each of [another, target])
      t.like(await sven(`${restrict} ${each} --reason first`), { code: 0 });
    t.like(await ann(`${lift} ${another} --reason over`), { code: WAITS });
    t.notRegex((await restrictAgain()).err, /approval/, 'the order that waits is about another target');

    t.like(await ann(`${lift} ${target} --reason over`), { code: WAITS });
    const [unrelated, lifting] = waiting();
    for (const more of [' --dry-run', ' -o json', '']) {
      const { code, err } = await restrictAgain(more);
      t.is(code, 1);
      t.regex(err, new RegExp(`${refusal}.*Order ${lifting} still waits`));
      t.regex(
        err,
        new RegExp(`root-admin or bob or carl can run: taactl approval reject ${lifting} --reason`),
      );
      t.regex(
        err,
        new RegExp(`ann, who gave the order, can run: taactl approval withdraw ${lifting} --reason`),
      );
    }

    t.like(await bob(`approval reject ${lifting} --reason second`), { code: 0 });
    t.deepEqual(waiting(), [unrelated]);
    t.notRegex((await restrictAgain()).err, /approval/);
  });

test.serial(
  'a second suspension that must itself wait names the order that would lift the first',
  async (t) => {
    const { ann, bob, sven, waiting } = await scene(t);
    await sven('person suspend carl --reason first');
    await ann('person restore carl --reason over');
    const [lifting] = waiting();
    const { code, err } = await sven('person suspend carl --reason second');
    t.is(code, WAITS);
    t.regex(err, new RegExp(`warning: Order ${lifting} still waits, and would lift the suspension`));

    const confirmation = String(waiting()[1]);
    const { sha256 } = (await bob(`approval show ${confirmation} -o json`)).json();
    t.like(await bob(`approval approve ${confirmation} --sha256 ${String(sha256)}`), { code: 0 });
    t.deepEqual(waiting(), [], 'a restriction that takes effect ends the order to lift it');
  },
);

test.serial('client retire --now names the waiting order that would restore a suspended key', async (t) => {
  const { ann, sven, waiting, targets, revokeKey } = await scene(t);
  await sven(`client suspend-key ${targets.key[0]} --reason first`);
  await ann(`client restore-key ${targets.key[0]} --reason over`);
  const [lifting] = waiting();
  t.notRegex((await ann('client retire tsa1 --reason gone')).err, /would lift/, 'the TSA is still served');
  const { err } = await ann('client retire tsa1 --now --reason gone');
  t.regex(err, new RegExp(`warning: Order ${lifting} still waits, and would lift the suspension`));

  revokeKey();
  t.true(waiting().includes(lifting as number));
  const afterTheft = await ann('client retire tsa1 --now --reason gone');
  t.notRegex(afterTheft.err, /would lift/, 'no order can restore a stolen key');
});

test.serial('a second stop names every release that waits', async (t) => {
  const { ann, bob, sven, waiting } = await scene(t);
  await sven('client stop tsa1 --reason first');
  await ann('client release tsa1 --reason over');
  await bob('client release tsa1 --reason over');
  const [first, second] = waiting();
  const { err } = await sven('client stop tsa1 --reason second');
  t.regex(err, new RegExp(`Order ${first} still waits.* would lift it too: ${second}\\.`));
});

test.serial('a second stop keeps its refusal if the waiting orders cannot be listed', async (t) => {
  const { sven, admin, device } = await scene(t);
  await sven('client stop tsa1 --reason first');
  admin.waitingOrders = () => {
    throw new RpcError('INTERNAL');
  };
  // By id, because the list in which a name is looked up also reads the waiting orders.
  const { err } = await sven(`client stop ${device} --reason second`);
  t.regex(err, /ALREADY_STOPPED.*may be waiting: taactl approval list/);
});

test.serial('the console names the release that waits, when its stop is refused', async (t) => {
  const world = new TwoSubscribers();
  const { device, cluster } = world;
  world.order({
    command: 'registerPerson',
    name: 'bob',
    role: 'admin',
    spki: spkiOf(generateKey('ecdsa-p256')),
  });
  const approvals = { permits: { signatures: 2, roles: ['admin'] } } as const;
  world.order({ command: 'setClusterPolicy', basedOn: 1, change: { audit: {}, approvals } });
  world.order({ command: 'stopClient', device, reason: 'first' });
  world.order({ command: 'releaseClient', device, reason: 'over' });
  const [release] = cluster.stateMachine.waitingOrders();

  const started = await nodeOf(t, world);
  started.node.backend.admin.waitingOrders = () => cluster.stateMachine.waitingOrders();
  started.node.submit = () => Promise.reject(new RpcError('COMMAND_REFUSED', 'ALREADY_STOPPED'));
  const { ask, shown, keyboard } = await consoleOf(t, world, started, 'security-officer');
  const refused = t.throwsAsync(ask(stop, { device, reason: 'second' }), {
    message: new RegExp(`ALREADY_STOPPED.* bob can run: taactl approval reject ${release?.leaf} `),
  });
  keyboard.write(`${/type (\d{4}) and Enter/.exec(await shown())?.[1]}\n`);
  await refused;
});
