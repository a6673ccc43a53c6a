/** Tests the program with which the Ansible role waits for a node. A stub server returns a given sequence of the node's metrics. */

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import test from 'ava';
import { findPackageRoot } from '#platform/files/package-root.js';
import { Metrics, type MetricsSnapshot } from '#node/runtime/metrics/index.js';
import { attempt, type Result } from '../../sites/support/shell.js';
import { snapshot } from '../../support/rpc/metrics-snapshot.js';
import { needs } from '../../support/needs.js';
import { hasPython } from '../../support/evidence/second-verifier.js';

const program = join(findPackageRoot(), 'deploy/ansible/roles/taad/files/wait.py');
const scene = hasPython ? test : needs('python3', test.skip);
const metrics = new Metrics();

type State = Partial<MetricsSnapshot>;

const readinessOf = ({ impairments }: MetricsSnapshot): string =>
  impairments.length === 0 ? 'ok' : `${impairments.join('\n')}\n\nAn explanation.`;

const wait = (states: readonly State[], ...flags: readonly string[]): Promise<Result> =>
  waitFor((state) => metrics.render(state), states, flags);

/** Each reading gets the next state, and the last one stays. */
async function waitFor(
  render: (state: MetricsSnapshot) => Promise<string>,
  states: readonly State[],
  flags: readonly string[],
): Promise<Result> {
  const remaining = states.map((state) => ({ ...snapshot, impairments: [], unindexedRecords: 0, ...state }));
  const server = createServer(({ url }, response) => {
    const [state = snapshot] = remaining;
    if (url === '/readyz') return void response.end(readinessOf(state));
    if (remaining.length > 1) remaining.shift();
    void render(state).then((text) => response.end(text));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  return attempt(['python3', program, 'tokyo', `127.0.0.1:${port}`, ...flags]).finally(() => server.close());
}

const indexing = (...counts: readonly number[]): readonly State[] =>
  counts.map((unindexedRecords) => ({ unindexedRecords }));
const withoutOsaka = (role: 'leader' | 'follower'): State => ({
  raft: { ...snapshot.raft, role },
  criticalSites: ['osaka'],
  restartObstacles: [{ site: 'osaka', reason: 'critical' }],
});

scene(
  'the role waits beyond its limit for an index that grows, but not for one that stands still',
  async (t) => {
    t.regex((await wait(indexing(9e6, 8e6, 0), '--seconds=1')).stdout, /"has_waited": true/);
    t.like(await wait(indexing(9e6, 8e6), '--seconds=60', '--attempt-seconds=0'), { code: 75 });
    const stalled = await wait(indexing(9e6), '--seconds=1');
    t.is(stalled.code, 1);
    t.regex(stalled.output, /9000000 records left to index, and makes no progress/);
  },
);

scene('the role takes only a leader’s word on whether a site is critical', async (t) => {
  const ask = (role: 'leader' | 'follower', site: string): Promise<Result> =>
    wait([withoutOsaka(role)], '--seconds=0', `--stopping=${site}`);
  t.regex((await ask('leader', 'osaka')).output, /the loss of osaka would stop the service/);
  t.deepEqual(JSON.parse((await ask('leader', 'tokyo')).stdout), {
    site: snapshot.site,
    term: snapshot.raft.term,
    is_leader: true,
    is_alone: false,
    has_waited: false,
  });
  t.regex((await ask('follower', 'osaka')).stdout, /"is_leader": false/);
});

scene('the role does not stop a site whose clock would be slow to get its time back', async (t) => {
  const leader: State = {
    raft: { ...snapshot.raft, role: 'leader' },
    criticalSites: [],
    restartObstacles: [
      { site: 'osaka', reason: 'requests' },
      { site: 'fukuoka', reason: 'reference' },
    ],
  };
  const ask = (site: string): Promise<Result> => wait([leader], '--seconds=0', `--stopping=${site}`);
  t.regex((await ask('osaka')).output, /the clock of osaka has too few requests left/);
  t.regex((await ask('fukuoka')).output, /the clock of fukuoka gets no time from its reference/);
  t.like(await ask('tokyo'), { code: 0 });
});

scene('the role waits beyond its limit for requests, before a stop and after the last site', async (t) => {
  const leader = (...reasons: readonly ('requests' | 'reference')[]): State => ({
    raft: { ...snapshot.raft, role: 'leader' },
    criticalSites: [],
    restartObstacles: reasons.map((reason) => ({ site: 'osaka', reason })),
  });
  const short = leader('requests');
  for (const flag of ['--stopping=osaka', '--refilled']) {
    t.regex((await wait([short, short, leader()], '--seconds=1', flag)).stdout, /"has_waited": true/);
    t.like(await wait([short], '--seconds=60', '--attempt-seconds=0', flag), { code: 75 });
  }
  t.like(await wait([leader('requests', 'reference')], '--seconds=1', '--stopping=osaka'), { code: 1 });
  t.like(await wait([leader('reference')], '--seconds=0', '--refilled'), { code: 0 });
});

scene(
  'the role does not wait for the survivor of a recovery, if it only lacks a second member',
  async (t) => {
    const ask = (role: 'leader' | 'follower', ...more: readonly string[]): Promise<Result> =>
      wait(
        [{ raft: { ...snapshot.raft, role }, impairments: ['SECOND_MEMBER_NEEDED', ...more] }],
        '--seconds=0',
      );
    t.regex((await ask('leader')).stdout, /"is_alone": true/);
    t.regex((await ask('leader', 'SIGNER_UNAVAILABLE')).stdout, /"is_alone": true/);
    t.like(await ask('leader', 'DISK_STALLED'), { code: 1 });
    t.like(await ask('follower'), { code: 1 });
  },
);

scene('a node that is being replaced need not be ready', async (t) => {
  const stalled = [{ impairments: ['DISK_STALLED'] }];
  t.like(await wait(stalled, '--seconds=0'), {
    code: 1,
    output: 'tokyo is not ready: DISK_STALLED\n\nAn explanation.\n',
  });
  t.like(await wait(stalled, '--seconds=0', '--may-be-broken'), { code: 0 });
});

scene('the role refuses a running node that cannot say whether a restart is safe', async (t) => {
  const withoutMetric = async (state: MetricsSnapshot): Promise<string> =>
    (await metrics.render(state)).replace(/^.*taa_node_restart_unsafe.*\n/gm, '');
  const leader: State = {
    raft: { ...snapshot.raft, role: 'leader' },
    criticalSites: [],
    restartObstacles: [],
  };
  const flags = ['--seconds=0', '--stopping=osaka'];
  t.like(await wait([leader], ...flags), { code: 0 });
  const refused = await waitFor(withoutMetric, [leader], flags);
  t.is(refused.code, 1);
  t.regex(refused.output, /too old to say whether a restart is safe; stop all nodes/);
});
