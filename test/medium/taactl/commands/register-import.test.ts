/** Tests `taactl register import` with a list that is too long for one order, against the real state machine. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { exitCodes } from '#operations/cluster-client/errors.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { directoryFor } from '../../../support/directory-for.js';
import { keyedCluster } from '../../../support/state-machine/keyed-cluster.js';
import { commandLineOf, serveCluster } from '../../../support/taactl/served-cluster.js';

const rowsOf = (count: number): string[] =>
  Array.from({ length: count }, (_, n) => `training,Course ${n},ann,2020-01-01,,`);

async function scene(t: ExecutionContext) {
  const keyed = keyedCluster();
  const { appoint, node } = await serveCluster(t, keyed);
  const ann = commandLineOf(appoint('ann', 'admin'));
  const directory = directoryFor(t, 'register-import-');
  const list = join(directory, 'papers.csv');
  return {
    keyed,
    appoint,
    directory,
    ann,
    admin: node.backend.admin,
    demandTwoSignatures: () => {
      appoint('bob', 'admin');
      const two = { signatures: 2, roles: ['admin'] } as const;
      const change = { audit: {}, approvals: { permits: two, routine: two } };
      keyed.order({ command: 'setClusterPolicy', basedOn: 1, change });
    },
    waiting: async () => ((await ann('approval list -o json')).json() as { orders: unknown[] }).orders.length,
    opened: (): number => keyed.cluster.stateMachine.register().entries.size,
    importRows: (rows: readonly string[], ...flags: readonly string[]) => {
      writeFileSync(list, ['kind,title,responsible,from,until,file,due', ...rows].join('\n'));
      return ann(['register import', list, ...flags].join(' '));
    },
  };
}

test.serial('the 107 papers of seven sites are imported by one command, and only once', async (t) => {
  const { importRows, opened } = await scene(t);
  const dryRun = await importRows(rowsOf(107), '--dry-run');
  t.deepEqual([dryRun.code, opened()], [0, 0], dryRun.err);

  const imported = await importRows(rowsOf(107), '-o json');
  t.is(imported.code, 0, imported.err);
  t.like(imported.json(), { orders: [{ entries: '1 to 100' }, { entries: '101 to 107' }] });

  const again = await importRows(rowsOf(107));
  t.deepEqual([again.code, opened()], [exitCodes.usage, 107]);
  t.regex(again.err, /line 6 is entry 5 and 102 more$/m);
  const longer = await importRows(rowsOf(108).toSpliced(50, 0, 'training,New,ann,,,,'));
  t.regex(longer.err, /take out these lines: 2 to 51, 53 to 109$/m);
});

test.serial(
  'a few rows with many files are divided too, because an order has a limited length',
  async (t) => {
    const { importRows, opened, directory } = await scene(t);
    const files = Array.from({ length: 30 }, (_, n) => `${n}.txt`);
    for (const name of files) writeFileSync(join(directory, name), name.repeat(100));
    const imported = await importRows(rowsOf(16).map((row) => row + files.join('|')));
    t.deepEqual([imported.code, opened()], [0, 16], imported.err);
    t.is(imported.out.match(/openEntry/g)?.length, 2);
  },
);

test.serial('a last row that the cluster refuses keeps all rows out', async (t) => {
  const { importRows, opened, keyed, appoint } = await scene(t);
  appoint('bob', 'operator');
  keyed.order({ command: 'suspendPerson', name: 'bob', reason: 'left' });
  const refused = await importRows([...rowsOf(101), 'training,Late,bob,,,']);
  t.not(refused.code, 0);
  t.regex(refused.err, /would refuse lines 102 to 103/);
  t.is(opened(), 0);
});

test.serial('repeating an interrupted import opens the remaining rows', async (t) => {
  const { importRows, opened, admin } = await scene(t);
  const submit = admin.submit.bind(admin);
  admin.submit = (...command) => {
    if (opened() > 0) throw new RpcError('COMMAND_REFUSED', 'REGISTER_FULL');
    return submit(...command);
  };
  const interrupted = await importRows(rowsOf(107));
  t.regex(interrupted.err, /1 of 2 orders were given/);
  t.is(opened(), 100);

  admin.submit = submit;
  const repeated = await importRows(rowsOf(107));
  t.deepEqual([repeated.code, opened()], [0, 107], repeated.err);
});

test.serial('where papers need two signatures, each order waits and names its number', async (t) => {
  const { importRows, opened, demandTwoSignatures } = await scene(t);
  demandTwoSignatures();
  const proposed = await importRows(rowsOf(107));
  t.deepEqual([proposed.code, opened()], [exitCodes.waiting, 0], proposed.err);
  t.is(new Set(proposed.out.match(/approval show \d+/g)).size, 2);
});

test.serial('rows that await approval are not proposed again', async (t) => {
  const { importRows, waiting, demandTwoSignatures } = await scene(t);
  demandTwoSignatures();
  t.is((await importRows(rowsOf(100))).code, exitCodes.waiting);

  const again = await importRows(rowsOf(100));
  t.deepEqual([again.code, await waiting()], [exitCodes.usage, 1]);
  t.regex(again.err, /line 2 awaits approval in order \d+/);

  const longer = await importRows(rowsOf(107));
  t.deepEqual([longer.code, await waiting()], [exitCodes.waiting, 2], longer.err);
});

test.serial(
  'a row is not opened again after its entry was changed, until that entry is closed',
  async (t) => {
    const { importRows, opened, ann } = await scene(t);
    const [, second = ''] = rowsOf(3);
    await importRows(rowsOf(3));
    const changed = await ann('register change 2 --title Renamed');
    t.is(changed.code, 0, changed.err);

    const again = await importRows([second]);
    t.deepEqual([again.code, opened()], [exitCodes.usage, 3]);
    t.regex(again.err, /line 2 is entry 2/);

    const closed = await ann('register close 2 --outcome mistaken --reason typo');
    t.is(closed.code, 0, closed.err);
    t.is((await importRows([second])).code, 0);
  },
);

for (const [column, first, second] of [
  ['due', 'training,Drill,ann,,,,2099-04-01', 'training,Drill,ann,,,,2099-10-01'],
  ['responsible', 'training,Drill,ann,,,,', 'training,Drill,bob,,,,'],
] as const)
  test.serial(`a row that differs only in ${column} is another entry, and is opened once`, async (t) => {
    const { importRows, opened, appoint } = await scene(t);
    appoint('bob', 'operator');
    await importRows([first]);
    const imported = await importRows([second]);
    t.deepEqual([imported.code, opened()], [0, 2], imported.err);
    for (const row of [first, second]) t.is((await importRows([row])).code, exitCodes.usage);
  });

test.serial('a list of more than 1000 rows is refused', async (t) => {
  const { importRows, opened } = await scene(t);
  t.deepEqual([(await importRows(rowsOf(1001))).code, opened()], [exitCodes.usage, 0]);
});
