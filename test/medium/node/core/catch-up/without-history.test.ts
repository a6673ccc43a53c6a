/** Tests the readiness and the status of a voting node that is still fetching old records from its peers. */

import test from 'ava';
import { saltedHash } from '#base/salted-hash.js';
import { readApprovedList } from '#node/runtime/timekeeping/leap-list.js';
import type { ApprovedLeapTable } from '#state-machine/model.js';
import { withInsertion } from '../../../../support/state-machine/clock-evidence-story.js';
import { leapSecondsList } from '../../../../support/base/time/transfer-files.js';
import {
  fetchingNotes,
  indexRefusal,
  lastCopyWarnings,
  stillFetching,
} from '#node/runtime/monitors/history-copies.js';
import { currentSiteSafety } from '#node/runtime/backends/node-status.js';
import { isWorthRepeating } from '#platform/wire/missing-history.js';
import { isUpToDate } from '#node/runtime/reporting/monthly-reports.js';
import type { NodeCore } from '#node/core/node.js';
import { firstVersionWith } from '#evidence/features.js';
import { S, SmallCluster, type SmallNode } from '../../../../support/node/core/small-cluster.js';
import { makeGenesis } from '../../../../support/simulation/genesis.js';

const coreOf = ({ core }: SmallNode): NodeCore => core as NodeCore;

/** A follower has lost its ledger, and fetches it again over about a minute. */
function stage(version: number = firstVersionWith.earlyVoting, atFirst?: (cluster: SmallCluster) => void) {
  const cluster = new SmallCluster(7, { pullRate: 10_000 }, makeGenesis(3, 'reference', version));
  cluster.begin();
  cluster.append(2000, 100);
  atFirst?.(cluster);
  cluster.append(2000, 100);
  const isTrimmed = (node: SmallNode): boolean => coreOf(node).raft.status().firstIndex > 60;
  cluster.until(() => (cluster.append(5, 1), cluster.nodes.every(isTrimmed)), 60n * S, 'logs are trimmed');
  const leader = cluster.leader as SmallNode;
  const [fetching, other] = cluster.nodes.filter((node) => node !== leader) as [SmallNode, SmallNode];
  cluster.kill(fetching);
  fetching.disk.loseLedger();
  cluster.boot(fetching);
  cluster.until(
    () => fetching.ready && (coreOf(fetching).catchUp.progress?.fetched ?? 0) > 512,
    120n * S,
    'records arrive',
  );
  return { cluster, leader, fetching, other };
}

test('a voter that lacks only old records is ready, says how long they will take, and derives no report', (t) => {
  const { cluster, fetching } = stage();
  t.deepEqual(coreOf(fetching).impairments(), []);
  t.false(isUpToDate(coreOf(fetching)));
  const [note = ''] = fetchingNotes(coreOf(fetching));
  const promised = Number(
    /^FETCHING_HISTORY: 768 of \d+ old records have arrived, and about (\d+) s/.exec(note)?.[1],
  );
  const begun = cluster.scheduler.now;
  cluster.until(() => coreOf(fetching).catchUp.ledgerComplete, 300n * S, 'all have arrived');
  const took = (cluster.scheduler.now - begun) / 1e9;
  t.true(Math.abs(promised - took) < took / 4, `${note}; it took ${took} s`);
  t.deepEqual(fetchingNotes(coreOf(fetching)), []);
  t.true(isUpToDate(coreOf(fetching)));
});

test('before version 11 such a voter is not ready, and stores nothing that an older program cannot read', (t) => {
  const { cluster, fetching } = stage(10);
  t.deepEqual(coreOf(fetching).impairments(), ['CATCHING_UP']);
  const keys: string[] = [];
  fetching.disk.ledger(fetching.life).loadOrigin((_error, origin) => keys.push(...Object.keys(origin ?? {})));
  cluster.run(S / 100n);
  t.deepEqual(keys.sort(), ['appliedIndex', 'appliedTerm', 'next', 'present', 'size', 'time']);
});

test('the leader warns while only one running member has all records', (t) => {
  const { cluster, leader, fetching, other } = stage();
  t.deepEqual(lastCopyWarnings(coreOf(leader)), []);
  cluster.kill(other);
  cluster.run(2n * S);
  t.regex(
    lastCopyWarnings(coreOf(leader)).join(),
    new RegExp(`^LAST_COMPLETE_COPY: old records are missing at ${fetching.id}, and only ${leader.id} has`),
  );
  cluster.until(() => coreOf(fetching).catchUp.ledgerComplete, 300n * S, 'all have arrived');
  cluster.run(S);
  t.deepEqual(lastCopyWarnings(coreOf(leader)), []);
});

test('a voter that restarts while it fetches old records needs no peer for its bodies', (t) => {
  const { cluster, fetching } = stage();
  for (const node of cluster.nodes) cluster.kill(node);
  cluster.boot(fetching);
  cluster.until(() => fetching.ready, 10n * S, 'it starts');
  t.like(coreOf(fetching).catchUp, { hasBodies: true, ledgerComplete: false });
});

test('a voter finds the approved leap-second list before the record of its approval has arrived', async (t) => {
  const { cluster, fetching } = stage(undefined, (early) => {
    const body = Buffer.from(leapSecondsList(withInsertion));
    const bodySalt = new Uint8Array(16);
    const details = saltedHash(bodySalt, body);
    early.order({ command: 'approveLeapTable', details, source: 'IERS' }, 9, { body, bodySalt });
  });
  const core = coreOf(fetching);
  const list = readApprovedList(core, core.stateMachine.leap().table as ApprovedLeapTable);
  cluster.run(S / 100n);
  t.is((await list).hash, withInsertion.hash);
});

test('the site with the last complete copy is not safe to restart, although every node is ready', (t) => {
  const { cluster, leader, other } = stage();
  const obstacles = () =>
    currentSiteSafety(
      coreOf(leader),
      { broken: [], obstacleOf: () => null },
      { contributionOf: () => 'all' },
      { unreachable: [] },
    ).restartObstacles;
  t.deepEqual(obstacles(), []);
  cluster.kill(other);
  other.disk.loseLedger();
  cluster.boot(other);
  cluster.until(
    () => other.ready && coreOf(other).catchUp.progress !== null && coreOf(other).impairments().length === 0,
    60n * S,
    'it is ready',
  );
  t.deepEqual(obstacles(), [{ site: coreOf(leader).site, reason: 'history' }]);
  cluster.until(() => obstacles().length === 0, 300n * S, 'a second copy');
});

test('a node without a source promises no time, and tells callers not to wait until one is back', (t) => {
  const { cluster, leader, fetching, other } = stage();
  const core = coreOf(fetching);
  t.regex(indexRefusal(core)?.detail ?? '', /still fetching old records.* are left/);
  t.is(indexRefusal(coreOf(leader)), null);
  for (const node of [leader, other]) cluster.kill(node);
  cluster.run(120n * S);
  t.regex(fetchingNotes(core).join(), /no running member gives the rest of the first \d+ records/);
  t.is(core.catchUp.progress?.timeLeft, null);
  t.false(isWorthRepeating(stillFetching(core)));
  cluster.boot(leader);
  cluster.until(() => core.catchUp.progress?.timeLeft != null, 60n * S, 'an estimate');
  t.true(isWorthRepeating(stillFetching(core)));
  t.true((core.catchUp.progress?.timeLeft ?? 0n) < 100n * S, 'the wait does not count for the pace');
});
