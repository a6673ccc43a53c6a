/** Tests the taactl commands about nodes and clocks: their tables, their JSON, and their refusals of wrong input. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { parse } from 'yaml';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { exitCodes } from '#operations/cluster-client/errors.js';
import { builtinLeapTable, withLeap, type LeapTable } from '#base/time/leap-table.js';
import {
  circularT,
  circularTRows,
  commonViewPair,
  leapSecondsList,
} from '../../../support/base/time/transfer-files.js';
import { isOneSentence, taactl, type Ran } from '../../../support/taactl/run.js';
import { handLeadershipTo, leaderOf, statusOf } from '../../../support/cluster/one-node.js';
import { until } from '../../../support/cluster/until.js';
import { commandLine, connection } from '../../../support/cluster/command-line.js';

let directory: string;
let cluster: LabCluster;
let asAdmin: ReturnType<typeof commandLine>;

const file = (name: string): string => join(directory, name);

/**
 * Repeats a command while its answer tells of an election or of a late node, which a busy host may cause at any time.
 * After a wait in vain, the caller's checks show what is wrong with the last answer.
 */
async function settled(run: () => Promise<Ran>, isSettled: (ran: Ran) => boolean): Promise<Ran> {
  let ran: Ran | undefined;
  await until('a settled answer', async () => isSettled((ran = await run()))).catch(() => undefined);
  return ran ?? run();
}

/** Whether the answer tells of a node that did not answer in time, or of a moment without a leader. */
const tellsOfDelay = ({ code, err }: Ran): boolean =>
  code === exitCodes.notReachable || code === exitCodes.notFullyChecked || err.includes('may be out of date');

/** The answer of a command that changes nothing, from a moment at which all nodes answered. @param holds a further fact to wait for */
const read = (args: readonly string[], holds: (ran: Ran) => boolean = () => true): Promise<Ran> =>
  settled(
    () => asAdmin(...args),
    (ran) => !tellsOfDelay(ran) && holds(ran),
  );

const ledBy = (leader: string, run: () => Promise<Ran>) => async (): Promise<Ran> => {
  await handLeadershipTo(cluster, leader);
  return run();
};

const rowsOf = (ran: Ran) => ran.json()['nodes'] as Record<string, unknown>[];

const hasOneLeader = (ran: Ran): boolean =>
  rowsOf(ran).filter((row) => row['role'] === 'leader').length === 1;

test.before(async () => {
  directory = mkdtempSync(join(tmpdir(), 'taactl-cluster-'));
  cluster = await LabCluster.start({ directory: file('cluster'), policy: LAB_POLICY });
  asAdmin = commandLine(cluster);
});

test.after.always(async () => {
  await (cluster as LabCluster | undefined)?.close();
  rmSync(directory, { recursive: true, force: true });
});

test.serial('status, node list and clock status each print one table, or one JSON document', async (t) => {
  const table = await read(['status']);
  t.is(table.code, 0, table.out + table.err);
  t.regex(table.out, /^NODE +SITE +ROLE/m);
  t.regex(table.out, /laboratory: not UTC\(NICT\)/);
  const status = (await read(['status', '--output', 'json'], hasOneLeader)).json();
  t.is(status['cluster'], cluster.files.plan.clusterId);
  t.true(cluster.names.includes(status['leader'] as string));
  t.regex(status['logSize'] as string, /^\d+$/, '64-bit numbers are decimal strings');
  const nodes = status['nodes'] as { node: string; role: string; root: string; reachable: boolean }[];
  t.deepEqual(
    nodes.map(({ node, reachable }) => [node, reachable]),
    cluster.names.map((name) => [name, true]),
  );
  t.is(nodes.filter(({ role }) => role === 'leader').length, 1);
  t.regex(nodes[0]?.root ?? '', /^[0-9a-f]{64}$/);
  const yaml = parse((await read(['status', '-o', 'yaml'])).out) as object;
  t.like(yaml, { cluster: cluster.files.plan.clusterId });
  t.deepEqual(Object.keys(yaml), Object.keys(status), 'the same document');

  const members = (await read(['node', 'list', '-o', 'json'])).json()['nodes'] as {
    node: string;
    kind: string;
  }[];
  t.deepEqual(
    members.map(({ node, kind }) => `${node} ${kind}`).sort(),
    cluster.names.map((n) => `${n} full`).sort(),
  );
  t.regex((await read(['node', 'list'])).out, /^NODE +SITE +KIND +TAKES PART AS +LEADS/);

  const clocks = (await read(['clock', 'status', '-o', 'json'])).json()['nodes'] as {
    state: string;
    now: { earliestTaiNs: string; latestTaiNs: string };
    sources: { role: string }[];
  }[];
  t.is(clocks.length, 3);
  for (const { now } of clocks) t.true(BigInt(now.earliestTaiNs) <= BigInt(now.latestTaiNs));
  t.regex(
    (await read(['clock', 'status'])).out,
    /carried by[^]*node - source[^]*laboratory reference[^]*peer - node/i,
  );
});

test.serial(
  'without the leader among the endpoints, the state of the others is unknown and the leader is named',
  async (t) => {
    const leader = await leaderOf(cluster);
    const others = cluster.names.filter((name) => name !== leader);
    const ports = new Map([...cluster.ports].filter(([name]) => name !== leader));
    const asked = commandLine(cluster, { ports });
    const listed = await settled(
      ledBy(leader, () => asked('node', 'list', '-o', 'json')),
      (ran) => rowsOf(ran).every((row) => row['lag'] === null),
    );
    for (const row of rowsOf(listed)) {
      t.is(row['lag'], null);
      if (row['node'] !== listed.json()['seenBy'])
        t.like(row, { recentlyActive: null, matchIndex: null, standing: null });
    }
    const remedy = new RegExp(
      `${leader} is the leader, but is not among the endpoints; add ${leader}=HOST:PORT`,
    );
    const table = await settled(
      ledBy(leader, () => asked('node', 'list')),
      ({ out }) => remedy.test(out),
    );
    t.regex(table.out, remedy);
    const transfer = await settled(
      ledBy(leader, () => asked('node', 'transfer-leader', others[0] ?? '')),
      ({ err }) => remedy.test(err),
    );
    t.is(transfer.code, 3);
    t.regex(transfer.err, remedy);
  },
);

test.serial(
  'a transfer of leadership to an unknown node, or to the leader, is refused with the reason',
  async (t) => {
    const toNobody = await settled(
      () => asAdmin('node', 'transfer-leader', 'nowhere'),
      ({ err }) => /those that could are [a-z]+, /.test(err),
    );
    t.is(toNobody.code, 2);
    t.regex(
      toNobody.err,
      /nowhere is not a running voter, so it cannot lead; those that could are [a-z]+, [a-z]+$/m,
    );
    const toItself = await settled(
      async () => asAdmin('node', 'transfer-leader', await leaderOf(cluster)),
      ({ err }) => err.includes('leads already'),
    );
    t.is(toItself.code, 2);
    t.regex(toItself.err, /leads already/);
  },
);

test.serial(
  'the leader goes to the site that an administrator prefers; status and node list name it',
  async (t) => {
    const status = async () =>
      (await read(['status', '-o', 'json'], hasOneLeader)).json() as {
        leader: string | null;
        preferredSite: string | null;
        nodes: { node: string; site: string }[];
      };
    const allPrefer = async (site: string): Promise<void> => {
      for (const name of cluster.names)
        await until(
          `${name} prefers "${site}"`,
          async () => (await statusOf(cluster, name)).preferredSite === site,
        );
    };
    const { leader, nodes } = await status();
    const wanted = nodes.find(({ node }) => node !== leader);
    const site = wanted?.site ?? '';
    for (const neither of [[], [site, '--none']]) {
      const refused = await asAdmin('node', 'prefer-site', ...neither);
      t.is(refused.code, 2);
      t.regex(refused.err, /give either a site, or --none/);
    }
    const unknown = await read(['node', 'prefer-site', 'nowhere']);
    t.is(unknown.code, 1);
    t.regex(unknown.err, /SITE_UNKNOWN: no node could lead at nowhere: .*; name one of /);

    const ordered = await asAdmin('node', 'prefer-site', site);
    t.is(ordered.code, 0, ordered.err);
    await allPrefer(site);
    await until('the preferred site leads', async () => (await status()).leader === wanted?.node);
    t.is((await status()).preferredSite, site);
    for (const command of [['status'], ['node', 'list']])
      t.regex((await read(command)).out, new RegExp(`^preferred site +${site}$`, 'm'));

    t.is((await asAdmin('node', 'prefer-site', '--none')).code, 0);
    await allPrefer('');
    t.is((await status()).preferredSite, null);
    t.notRegex((await read(['node', 'list'])).out, /preferred/);
  },
);

test.serial(
  'the clock commands show sources, approve and enter leap seconds, import corrections, and draw the history',
  async (t) => {
    const sources = (await read(['clock', 'sources', '-o', 'json'])).json()['nodes'] as {
      sources: { role: string; reach: string; gives: string; rejections: object }[];
    }[];
    t.is(sources.length, 3);
    for (const node of sources) {
      t.like(node.sources[0], { role: 'reference', gives: 'phase and label' });
      t.regex(node.sources[0]?.reach ?? '', /^[01]{8}$/);
    }
    const list = file('leap-seconds.list');
    const approve = (table: LeapTable, ...more: readonly string[]): Promise<Ran> => {
      writeFileSync(list, leapSecondsList(table));
      return asAdmin('clock', 'leap', 'approve', '--file', list, '--source', 'IERS Bulletin C 72', ...more);
    };
    const january = 1_767_225_600n;
    const december = 1_796_083_200n; // of 2026
    const old = withLeap(builtinLeapTable, january, 38, december, 'a list that has ended');
    const ended = await approve(old, '--dry-run');
    t.regex(ended.out, /2026-12-01: it HAS ENDED/, ended.err);
    // Two leap seconds at once cannot be derived from the earlier list, so the nodes must read the file from the log.
    const in2090 = 3_786_912_000n;
    const in2091 = 3_818_448_000n;
    const in2096 = 4_000_000_000n;
    const current = withLeap(withLeap(builtinLeapTable, in2090, 38, in2096, ''), in2091, 39, in2096, '');
    const approved = await approve(current);
    t.is(approved.code, 0, approved.err);
    const entry = [
      '--month',
      '2080-06',
      '--until',
      '2089-06',
      '--change',
      'none',
      '--reference',
      'IERS Bulletin C 73',
    ];
    t.is((await asAdmin('clock', 'leap', 'enter', ...entry)).code, 0);
    const shown = await read(['clock', 'leap', '-o', 'json'], (ran) =>
      rowsOf(ran).every((row) => (row['leap'] as { approved: boolean }).approved),
    );
    const leap = shown.json()['nodes'] as { leap: object }[];
    for (const node of leap) {
      t.like(node.leap, {
        approved: true,
        approvedSource: 'IERS Bulletin C 72',
        tableHash: current.hash,
      });
    }
    const { own, nict } = commonViewPair();
    writeFileSync(file('own.cggtts'), own);
    writeFileSync(file('nict.cggtts'), nict);
    writeFileSync(file('cirt.456'), circularT('present', 456, 61_037, circularTRows));
    const of = cluster.names[0] ?? '';
    const files = ['--own', file('own.cggtts'), '--nict', file('nict.cggtts')];
    const view = await asAdmin('clock', 'import', 'common-view', '--of', of, ...files);
    t.is(view.code, 0, view.err);
    t.regex(view.out, /-12\.600 ns, spread 0\.085 ns/);
    const exchanged = ['--own', file('nict.cggtts'), '--nict', file('own.cggtts')];
    const refused = await asAdmin('clock', 'import', 'common-view', '--of', of, ...exchanged);
    t.is(refused.code, 2, 'exchanged files would give the wrong sign');
    t.is((await asAdmin('clock', 'import', 'circular-t', '--file', file('cirt.456'))).code, 0);
    const wrong = await asAdmin('clock', 'import', 'circular-t', '--file', list);
    t.is(wrong.code, 2);
    t.true(isOneSentence(wrong.err), wrong.err);
    const factsOf = (ran: Ran) => ran.json()['facts'] as { kind: string; phase?: string }[];
    const kinds = ['comparison', 'transition', 'leap'];
    // The nodes record the facts about their own clocks when they get to it.
    const recorded = await read(['clock', 'history', '-o', 'json'], (ran) =>
      kinds.every((kind) => factsOf(ran).some((fact) => fact.kind === kind)),
    );
    const history = factsOf(recorded);
    for (const kind of kinds)
      t.true(
        history.some((fact) => fact.kind === kind),
        kind,
      );
    t.is(history.filter((fact) => fact.kind === 'correction').length, 7);
    t.true(history.some(({ phase }) => phase === 'dailyCheck'));
    for (const [command, said] of [
      ['plot', 'TAA clock - reference'],
      ['diagram', 'laboratory, not UTC(NICT)'],
    ] as const) {
      const drawn = await read(['clock', command, '--svg', file(`${command}.svg`)]);
      t.is(drawn.code, 0, drawn.err);
      t.true(readFileSync(file(`${command}.svg`), 'utf8').includes(said));
    }
  },
);

test.serial(
  'forbidden, missing and malformed requests each get their exit code and one sentence',
  async (t) => {
    const auditor = connection(cluster.files.enrol('auditor', 'auditor-1'), cluster.ports);
    const registered = await cluster.register('tsa-1');
    const { device } = registered;
    const client = connection(registered, cluster.ports);
    const admin = connection(cluster.files.administrator, cluster.ports);
    const [, , ...withoutEndpoints] = admin;
    const cases: readonly (readonly [args: readonly string[], code: number, says: RegExp])[] = [
      [['status', ...client], 5, /ROLE_NOT_ALLOWED/],
      [['client', 'stop', device, '--reason', 'x', ...auditor], 5, /SIGNER_UNKNOWN|ROLE_NOT_ALLOWED/],
      [['client', 'show', 'd-0000000000000000', ...admin], 1, /NOT_FOUND/],
      [['client', 'stop', 'd-0000000000000000', '--reason', 'x', ...admin], 1, /DEVICE_UNKNOWN/],
      [['audit', 'get', '99999999', ...admin], 1, /BEYOND_LOG/],
      [['status', ...withoutEndpoints], 2, /--endpoints is missing/],
      [['status', '--endpoints', 'tokyo=127.0.0.1:1', ...withoutEndpoints], 3, /UNREACHABLE/],
      [['status', '--endpoints', 'tokyo', ...withoutEndpoints], 2, /name=host:port/],
      [['client', 'register', '--client-cert', file('none'), '--subscriber', 's', ...admin], 2, /ENOENT/],
      [
        [
          'client',
          'register',
          '--client-cert',
          file('none'),
          '--subscriber',
          's',
          '--limit',
          '500',
          ...admin,
        ],
        2,
        /not a length of time/,
      ],
      [['audit', 'verify', ...admin], 2, /--genesis is missing/],
    ];
    for (const [args, code, says] of cases) {
      const ran = await settled(
        () => taactl(args),
        (answer) => code === exitCodes.notReachable || !tellsOfDelay(answer),
      );
      t.is(ran.code, code, `${args.slice(0, 3).join(' ')}: ${ran.err}`);
      t.regex(ran.err, says);
      t.true(isOneSentence(ran.err), ran.err);
      t.is(ran.out, '');
    }
    const asAuditor = await settled(
      () => taactl(['status', ...auditor]),
      (answer) => !tellsOfDelay(answer),
    );
    t.is(asAuditor.code, 0, 'an auditor reads');
  },
);

test.serial('a node that is down: the others answer, and the exit code says that one did not', async (t) => {
  await cluster.process('fukuoka').stop();
  // The others may have to elect a leader first.
  const hasQuorum = ({ code }: Ran): boolean => code !== exitCodes.notReachable;
  const status = await settled(() => asAdmin('status', '-o', 'json'), hasQuorum);
  t.is(status.code, 6);
  t.like((status.json()['nodes'] as object[]).at(-1), {
    node: 'fukuoka',
    reachable: false,
    error: 'UNREACHABLE',
  });
  const verified = await settled(() => asAdmin('audit', 'verify', '-o', 'json'), hasQuorum);
  t.is(verified.code, 6);
  t.like(verified.json(), { verdict: 'incomplete' });
});

test.serial('a removal is refused while a member that must sign it is down', async (t) => {
  const refused = await settled(
    async () => {
      // A new leader takes every node for active at first.
      await until('the leader misses fukuoka', async () => {
        const { role, nodes } = await statusOf(cluster, await leaderOf(cluster));
        const missed = nodes.some(({ node, recentlyActive }) => node === 'fukuoka' && !recentlyActive);
        return role === 'leader' && missed;
      });
      return asAdmin('node', 'remove', 'osaka', '--reason', 'the site closes');
    },
    (ran) => !tellsOfDelay(ran) && !/until (tokyo or fukuoka|fukuoka or tokyo) is back/.test(ran.err),
  );
  t.is(refused.code, 1);
  t.regex(refused.err, /TOO_FEW_SIGN: no certificate would be issued until fukuoka is back/);
  t.true(isOneSentence(refused.err));
});

test.serial(
  'the removal of one of three voters warns which losses would then stop the service',
  async (t) => {
    const removed = await settled(
      () => asAdmin('node', 'remove', 'fukuoka', '--reason', 'the site closes', '-o', 'json'),
      ({ err }) => !/NO_QUORUM|TOO_FEW_SIGN/.test(err),
    );
    t.is(removed.code, 0, removed.err);
    t.like(removed.json(), { command: 'removeNode', node: 'fukuoka' });
    t.regex(
      removed.err,
      /^taactl: once this is in force, the loss of site (tokyo, or of site osaka|osaka, or of site tokyo) stops the service; place voters/,
    );
    t.true(isOneSentence(removed.err));
  },
);
