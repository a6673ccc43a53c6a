/** Tests nodes that restart with a build of the program that cannot read their stored ledgers: one node at a time, and all nodes at once. */

import test from 'ava';
import type { FormerLedger } from '#audit/storage.js';
import type { SuspectLog } from '#node/core/environment.js';
import { S, SmallCluster, type SmallNode } from '../../../../support/node/core/small-cluster.js';
import { makeGenesis } from '../../../../support/simulation/genesis.js';

const REMEDY = 'Start one as before';

interface Aside {
  readonly putBack: () => void;
  isLeft: boolean;
  isRemoved: boolean;
}

/** Stops a node; its next start does not read its ledger. */
function loseSight(cluster: SmallCluster, node: SmallNode): Aside {
  const size = node.published;
  cluster.kill(node);
  const aside: Aside = { putBack: node.disk.putLedgerAside(), isLeft: false, isRemoved: false };
  const leave: FormerLedger['leave'] = (done) => {
    aside.isLeft = true;
    done(null);
  };
  node.former = {
    size,
    remedy: REMEDY,
    get leave() {
      return aside.isLeft ? null : leave;
    },
    remove: (done) => {
      aside.isRemoved = true;
      done(null);
    },
  };
  return aside;
}

function trimmedCluster(seed: number, pullRate?: number, version?: number): SmallCluster {
  const cluster = new SmallCluster(
    seed,
    pullRate === undefined ? {} : { pullRate },
    makeGenesis(3, 'reference', version),
  );
  cluster.append(1200, 10);
  cluster.run(10n * S);
  cluster.append(100, 10);
  cluster.run(3n * S);
  return cluster;
}

const firstIndex = (node: SmallNode): number => Number(node.core?.raft.status().firstIndex);

test('a node that cannot read its ledger fetches it from the others; the old one goes when the new one is whole', (t) => {
  const cluster = trimmedCluster(71);
  for (const node of cluster.nodes) {
    t.true(firstIndex(node) > 1, 'the log cannot make the ledger again');
    const aside = loseSight(cluster, node);
    cluster.boot(node);
    cluster.append(100, 10);
    cluster.until(() => aside.isRemoved, 60n * S, `${node.id} has all records`);
    t.true(node.core?.catchUp.ledgerComplete);
    t.true(node.published >= (node.former?.size ?? Infinity));
  }
  cluster.append(100, 10);
  cluster.run(5n * S);
  t.is(new Set(cluster.nodes.map(({ head }) => Buffer.from(head.root).toString('hex'))).size, 1);
  t.deepEqual(cluster.fatal, []);
  t.false(cluster.notices.some((notice) => notice.includes(REMEDY)));
});

test('nodes that all cannot read their ledgers change nothing and say what helps; one that can is enough', (t) => {
  const cluster = trimmedCluster(72);
  const logs = cluster.nodes.map((node) => node.disk.durableEntries.length);
  const asides = cluster.nodes.map((node) => loseSight(cluster, node));
  for (const node of cluster.nodes) cluster.boot(node);
  cluster.run(60n * S);
  t.deepEqual(
    asides.map(({ isLeft }) => isLeft),
    [false, false, false],
  );
  t.is(cluster.leader, undefined);
  t.deepEqual(
    cluster.nodes.map((node) => node.disk.durableEntries.length),
    logs,
  );
  for (const { id } of cluster.nodes)
    t.is(cluster.notices.filter((notice) => notice.startsWith(`${id} CATCHING_UP`)).length, 1);
  t.regex(cluster.notices.join('\n'), new RegExp(`nothing was changed or lost\\. ${REMEDY}`));

  const [first, ...others] = cluster.nodes as [SmallNode, SmallNode, SmallNode];
  cluster.kill(first);
  asides[0]?.putBack();
  first.former = null;
  cluster.boot(first);
  cluster.append(100, 10);
  cluster.until(
    () => asides.slice(1).every(({ isRemoved }) => isRemoved),
    60n * S,
    'the others have all records',
  );
  cluster.run(5n * S);
  for (const node of others) t.deepEqual(node.head, first.head);
  t.deepEqual(cluster.fatal, []);
});

test('the last node that has all records keeps its ledger while the others are still fetching theirs', (t) => {
  const cluster = trimmedCluster(73, 1000);
  const [first, second, last] = cluster.nodes as [SmallNode, SmallNode, SmallNode];
  const hurried = [first, second].map((node) => {
    const aside = loseSight(cluster, node);
    cluster.boot(node);
    cluster.until(() => aside.isLeft, 30n * S, `${node.id} has found the records`);
    return aside;
  });
  cluster.run(5n * S);
  t.false(first.core?.catchUp.ledgerComplete, 'it is switched too early');
  const kept = loseSight(cluster, last);
  cluster.boot(last);
  cluster.run(60n * S);
  t.false(kept.isLeft);
  t.regex(cluster.notices.join('\n'), new RegExp(`${last.id} CATCHING_UP .*${REMEDY}`));
  t.deepEqual(
    hurried.map(({ isRemoved }) => isRemoved),
    [false, false],
  );

  cluster.kill(last);
  kept.putBack();
  last.former = null;
  cluster.boot(last);
  cluster.until(() => hurried.every(({ isRemoved }) => isRemoved), 3600n * S, 'the others have all records');
  t.deepEqual(cluster.fatal, []);
});

test('a node goes back to the ledger that it left, while the new one lacks records', (t) => {
  const cluster = trimmedCluster(74, 1000);
  const [node] = cluster.nodes as [SmallNode];
  const left = loseSight(cluster, node);
  cluster.boot(node);
  cluster.until(() => left.isLeft, 30n * S, 'it has found the records');
  cluster.append(100, 10);
  cluster.run(5n * S);
  t.false(node.core?.catchUp.ledgerComplete);
  cluster.kill(node);
  left.putBack();
  node.former = null;
  cluster.boot(node);
  cluster.append(100, 10);
  const goal = cluster.leader?.head.size ?? 0;
  const isWhole = (): boolean => node.core?.catchUp.ledgerComplete === true && node.head.size >= goal;
  cluster.until(isWhole, 3600n * S, 'it has all records');
  t.deepEqual(cluster.fatal, []);
});

test('a log that was repaired up to its first entry makes a ledger again that cannot be read', (t) => {
  const cluster = new SmallCluster(75, { limits: { maxUncommittedBytes: 1 << 24, maxAppendBytes: 1 << 20 } });
  cluster.append(160, 2);
  const node = cluster.nodes.find((other) => other !== cluster.leader) as SmallNode;
  const aside = loseSight(cluster, node);
  node.suspect = {
    message: 'LOG_HOLE: entries are missing',
    repair: {
      until: node.disk.loseLogFrom(node.disk.durableEntries.length - 25),
      finish: (done) => {
        node.suspect = null;
        done(null);
      },
    },
  };
  cluster.boot(node);
  cluster.until(() => node.suspect === null, 20n * S, 'its log is repaired');
  t.true(aside.isLeft, 'what is made again goes to the disk');
  cluster.until(() => aside.isRemoved, 20n * S, 'the new ledger is whole');
  t.is(firstIndex(node), 1);
  t.false(node.core?.catchUp.behind);
  t.deepEqual(cluster.fatal, []);
});

test('a repair that ends while the old ledger is being left waits for the new one', (t) => {
  const cluster = trimmedCluster(76);
  const node = cluster.nodes.find((other) => other !== cluster.leader) as SmallNode;
  const aside = loseSight(cluster, node);
  const { former } = node;
  let begun: (() => void) | null = null;
  if (former !== null)
    node.former = {
      ...former,
      get leave() {
        const { leave } = former;
        // It takes a while to make databases.
        if (leave === null || begun !== null) return null;
        return (done: Parameters<typeof leave>[0]) => (begun = () => leave(done));
      },
    };
  let finish: (() => void) | null = null;
  const until = node.disk.loseLogFrom(node.disk.durableEntries.length - 1);
  const repair: NonNullable<SuspectLog['repair']> = {
    until,
    finish: (done) => {
      finish = () => {
        node.suspect = null;
        done(null);
      };
    },
  };
  node.suspect = { message: 'LOG_HOLE: entries are missing', repair };
  cluster.boot(node);
  cluster.until(() => finish !== null, 20n * S, 'its log is repaired');
  node.core?.catchUp.requestSnapshot(firstIndex(node) + 1);
  cluster.until(() => begun !== null, 20n * S, 'somebody has the records');
  const before = node.core?.catchUp;
  (finish as (() => void) | null)?.();
  cluster.run(S);
  t.is(node.core?.catchUp, before, 'no part begins before the new ledger is there');
  (begun as (() => void) | null)?.();
  cluster.until(() => aside.isRemoved, 60n * S, 'it has all records');
  t.not(node.core?.catchUp, before);
  t.deepEqual(cluster.fatal, []);
});

test('a node that rebuilds its ledger is not ready before it has every record, so that a rolling upgrade waits', (t) => {
  const cluster = trimmedCluster(75, 20_000, 11);
  const node = cluster.nodes.find((one) => one !== cluster.leader) as SmallNode;
  loseSight(cluster, node);
  cluster.boot(node);
  cluster.until(
    () => node.ready && (node.core?.catchUp.progress?.fetched ?? 0) > 0,
    60n * S,
    'records arrive',
  );
  t.true(node.core?.impairments().includes('CATCHING_UP'));
  cluster.until(() => node.core?.impairments().length === 0, 60n * S, 'it is ready');
  t.true(node.core?.catchUp.ledgerComplete);
});
