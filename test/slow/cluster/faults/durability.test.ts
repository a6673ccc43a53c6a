/**
 * Tests that a majority of the nodes has completed a disk sync before any batch is acknowledged or any vote is granted. The test traces the
 * processes' sync calls. Killing a process would not reveal a missing sync, because unsynced data survives in the page cache.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import type { ExecutionContext } from 'ava';
import { measureWallOffsetRange, readMono } from '#clock/monotonic.js';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import type { LabAcknowledgement } from '#platform/wire/encoding/lab-messages.js';
import { unsyncedJournal, unsyncedSlotFiles } from '../../../support/cluster/builds/alterations.js';
import { alteredBuild } from '../../../support/cluster/builds/altered-build.js';
import type { Alteration } from '../../../support/cluster/builds/altered-build.js';
import { leaderOf } from '../../../support/cluster/one-node.js';
import { marks, SyncTracer, tracingUnavailable } from '../../../support/cluster/sync-trace.js';
import type { Mark, Sync, Trace } from '../../../support/cluster/sync-trace.js';

const unavailable = tracingUnavailable();
const traced = unavailable === null ? test.serial : test.serial.skip;
const reason = unavailable === null ? '' : ` (${unavailable})`;

const MAJORITY = 2;
const MAX_CLOCK_ERROR_NS = 20_000n;
const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/** One acknowledgement of records sent together. Seconds since 1970 on this machine's clock. */
interface Acknowledged {
  readonly records: number;
  readonly sent: number;
  readonly acknowledged: number;
}

/**
 * `Date.now()` with microseconds, which is the tracer's clock. An acknowledgement may follow its sync by less than a millisecond, so a
 * comparison of the two clocks during which this process was descheduled is repeated.
 */
function wallClock(): () => number {
  const { lo, hi } = measureWallOffsetRange();
  return hi - lo > MAX_CLOCK_ERROR_NS ? wallClock() : () => Number(readMono() + lo) / 1e9;
}

interface Run {
  readonly trace: Trace;
  readonly acknowledged: readonly Acknowledged[];
}

/** Three traced nodes: appends one by one and in bursts, then a kill of the leader, and appends again. */
async function run(t: ExecutionContext, alterations: readonly Alteration[]): Promise<Run> {
  const directory = mkdtempSync(join(tmpdir(), 'taa-durability-'));
  const tracer = new SyncTracer();
  const build = alteredBuild([...marks, ...alterations]);
  let cluster: LabCluster | null = null;
  try {
    cluster = await LabCluster.start({
      directory,
      policy: LAB_POLICY,
      process: { program: build.taad, wrapper: tracer.wrapper },
    });
    const acknowledged = await append(cluster, [1, 1, 1, 1, 1, 1, 1, 1, 8, 16, 32]);
    const leader = await leaderOf(cluster);
    await cluster.process(leader).kill();
    await cluster.startNode(leader);
    acknowledged.push(...(await append(cluster, [1, 1, 8])));
    await cluster.close();
    // The tracers end shortly after the processes that they trace.
    await sleep(300);
    const trace = tracer.read();
    t.log(
      `${recordsOf(acknowledged)} records in ${acknowledged.length} acknowledgements, ${trace.syncs.length} syncs, ${countOf(trace, 'granted')} votes granted, ${countOf(trace, 'elected')} elections won`,
    );
    return { trace, acknowledged };
  } finally {
    await cluster?.close();
    build.remove();
    tracer.remove();
    rmSync(directory, { recursive: true, force: true });
  }
}

const recordsOf = (acknowledged: readonly Acknowledged[]): number =>
  acknowledged.reduce((sum, { records }) => sum + records, 0);

const countOf = (trace: Trace, kind: Mark['kind']): number =>
  trace.marks.filter((mark) => mark.kind === kind).length;

/** Appends groups of records through the leader, each group once the previous one is acknowledged completely. */
async function append(cluster: LabCluster, groups: readonly number[]): Promise<Acknowledged[]> {
  const now = wallClock();
  const leader = await leaderOf(cluster);
  const connection = cluster.connectTo(cluster.files.administrator, [leader]);
  try {
    const stream = (connection.nodes[0] as (typeof connection.nodes)[number]).lab.Append();
    // Errors are handled below while an answer is awaited. One that comes after the last answer (the node is killed next) does
    // not matter, and must not end this process.
    stream.on('error', () => undefined);
    const results: Acknowledged[] = [];
    let nextId = 0;
    for (const count of groups) {
      const firstId = nextId;
      nextId += count;
      const sent = now();
      await new Promise<void>((resolve, reject) => {
        let left = count;
        const heard = (answer: LabAcknowledgement): void => {
          const acknowledged = now();
          left -= answer.count;
          if (answer.refused === '') results.push({ records: answer.count, sent, acknowledged });
          if (left > 0) return;
          stream.off('data', heard);
          stream.off('error', reject);
          resolve();
        };
        stream.on('data', heard);
        stream.once('error', reject);
        for (let i = 0; i < count; i += 1) {
          stream.write({ firstId: firstId + i, records: [Buffer.from(`record ${firstId + i}`)] });
        }
      });
    }
    stream.end();
    return results;
  } finally {
    connection.close();
  }
}

/** Nodes that began and completed a sync of the file between two instants. */
function syncedBetween(syncs: readonly Sync[], file: Sync['file'], from: number, to: number): Set<string> {
  return new Set(
    syncs
      .filter((sync) => sync.file === file && sync.begun >= from && sync.completed <= to)
      .map(({ node }) => node),
  );
}

/** A record that did not exist before `sent` can only be on disk by a sync that began after it. */
function unsafeAcknowledgements({ trace, acknowledged }: Run): readonly string[] {
  return acknowledged.flatMap(({ sent, acknowledged: at }, i) => {
    const nodes = syncedBetween(trace.syncs, 'log', sent, at);
    return nodes.size >= MAJORITY
      ? []
      : [`acknowledgement ${i} after syncs on ${[...nodes].join(', ') || 'no node'}`];
  });
}

/** When a node began to write its vote for this candidate and term to the disk, if that was before `until`. */
function promiseBegun(trace: Trace, vote: Omit<Mark, 'kind' | 'at'>, until: number): number | null {
  const written = trace.marks.filter(
    ({ kind, node, term, candidate, at }) =>
      kind === 'persist' &&
      node === vote.node &&
      term === vote.term &&
      candidate === vote.candidate &&
      at <= until,
  );
  return written[0]?.at ?? null;
}

function isDurable(
  trace: Trace,
  vote: Omit<Mark, 'kind' | 'at'>,
  file: Sync['file'],
  until: number,
): boolean {
  const begun = promiseBegun(trace, vote, until);
  return begun !== null && syncedBetween(trace.syncs, file, begun, until).has(vote.node);
}

function unsafeVotes({ trace }: Run, file: Sync['file']): readonly string[] {
  const granted = trace.marks
    .filter((mark) => mark.kind === 'granted' && !isDurable(trace, mark, file, mark.at))
    .map(
      ({ node, term, candidate }) =>
        `${node} voted for ${candidate} in term ${term} before its ${file} was synced`,
    );
  const nodes = [...new Set(trace.marks.map(({ node }) => node))];
  const elected = trace.marks
    .filter(({ kind }) => kind === 'elected')
    .flatMap(({ term, candidate, at }) => {
      const votes = nodes.filter((node) => isDurable(trace, { node, term, candidate }, file, at));
      return votes.length >= MAJORITY
        ? []
        : [`${candidate} led term ${term} on durable votes of ${votes.join(', ') || 'nobody'} (${file})`];
    });
  return [...granted, ...elected];
}

/** The same run, as if no sync of this file had ever completed. */
const without = (file: Sync['file'], { trace, acknowledged }: Run): Run => ({
  trace: { ...trace, syncs: trace.syncs.filter((sync) => sync.file !== file) },
  acknowledged,
});

traced(
  `every acknowledged batch and granted vote was preceded by a completed sync on a majority${reason}`,
  async (t) => {
    const seen = await run(t, []);
    const granted = countOf(seen.trace, 'granted');
    t.true(recordsOf(seen.acknowledged) > 0 && granted >= 2 && countOf(seen.trace, 'elected') >= 2);
    t.deepEqual(unsafeAcknowledgements(seen), []);
    t.deepEqual(unsafeVotes(seen, 'log'), []);
    t.deepEqual(unsafeVotes(seen, 'guard'), []);
    // The checks can fail: without the syncs of a file, they report everything that depends on it.
    t.is(unsafeAcknowledgements(without('log', seen)).length, seen.acknowledged.length);
    t.true(unsafeVotes(without('log', seen), 'log').length >= granted);
    t.true(unsafeVotes(without('guard', seen), 'guard').length >= granted);
  },
);

traced(`control: without the syncs of log and guard nothing is seen to be safe${reason}`, async (t) => {
  const seen = await run(t, [unsyncedJournal, unsyncedSlotFiles]);
  t.true(recordsOf(seen.acknowledged) > 0);
  t.is(unsafeAcknowledgements(seen).length, seen.acknowledged.length);
  for (const file of ['log', 'guard'] as const)
    t.true(unsafeVotes(seen, file).length >= countOf(seen.trace, 'granted'));
});
