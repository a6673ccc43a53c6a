/**
 * Traces which data three nodes made durable and when, as the kernel sees it. `strace` records every completed fdatasync, every write to
 * the log with its file, and how the log's files were opened (with O_DSYNC a write is a sync). It also records the marks that an altered
 * build leaves right where it writes a vote to the disk, grants a vote, or takes the lead. All times are from the one clock of this
 * machine.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Alteration } from './builds/altered-build.js';

/** A path that does not exist: looking it up leaves a line in the trace and nothing else. */
const MARK = '/taa-test-mark';

/** Adds the function that leaves marks to a file, before its class. */
const marking = (file: string, find: string): Alteration => ({
  file,
  find,
  replace: `import { existsSync as testExists } from 'node:fs';
function testMark(...words) {
    testExists(['${MARK}', ...words].join('/'));
}
${find}`,
});

/** Leaves a mark when a write with a term and vote begins, when a vote is granted, and when an election is won. */
export const marks: readonly Alteration[] = [
  {
    file: 'src/raft/driver.js',
    find: 'const { seq, batch } = this.#gather.take();',
    replace: `const { seq, batch } = this.#gather.take();
        if (batch.hardState !== undefined)
            testMark(this.#config.id, 'persist', batch.hardState.term, batch.hardState.vote ?? '-');`,
  },
  {
    file: 'src/raft/outbox.js',
    find: 'this.#transport.send(to, laneOf(message), this.#encoded.bytes);',
    replace: `if (message.kind === 'voteReply' && message.granted)
            testMark(this.#sender.id, 'granted', message.term, to);
        this.#transport.send(to, laneOf(message), this.#encoded.bytes);`,
  },
  {
    file: 'src/raft/driver.js',
    find: 'this.#options.onEvent(effect.event);',
    replace: `if (effect.event.kind === 'role' && effect.event.role === 'leader')
                    testMark(this.#config.id, 'elected', effect.event.term, this.#config.id);
                this.#options.onEvent(effect.event);`,
  },
  marking('src/raft/driver.js', 'class Driver {'),
  marking('src/raft/outbox.js', 'export class Outbox {'),
];

export interface Sync {
  readonly node: string;
  /** A file of the log, or the guard. */
  readonly file: 'log' | 'guard';
  /** Seconds since 1970. */
  readonly begun: number;
  readonly completed: number;
}

export interface Mark {
  readonly node: string;
  readonly kind: 'persist' | 'granted' | 'elected';
  readonly term: number;
  /** Whom the vote is for; `-` for a new term without one. */
  readonly candidate: string;
  readonly at: number;
}

export interface Trace {
  readonly syncs: readonly Sync[];
  readonly marks: readonly Mark[];
}

/** Why processes cannot be traced here; null if they can. */
export function tracingUnavailable(): string | null {
  const probe = spawnSync('strace', ['-f', '--seccomp-bpf', '-e', 'trace=fdatasync', 'true'], {
    encoding: 'utf8',
  });
  if (probe.status === 0) return null;
  return `no strace: ${probe.error?.message ?? probe.stderr.split('\n')[0] ?? ''}; apt-get install strace`;
}

export class SyncTracer {
  readonly #directory = mkdtempSync(join(tmpdir(), 'taa-trace-'));

  /**
   * To be put before `node`. The tracer is a grandchild (-D), so that signals reach the node itself; one file a thread
   * (-ff), so that every line is a completed call.
   */
  get wrapper(): readonly string[] {
    return [
      'strace',
      '-D',
      '-ff',
      '--seccomp-bpf',
      '-ttt',
      '-T',
      '-y',
      '-e',
      'trace=fdatasync,fsync,pwritev,openat,?access,?faccessat,?faccessat2',
      '-o',
      join(this.#directory, 'thread'),
    ];
  }

  /** The trace so far; complete once the nodes have ended. */
  read(): Trace {
    const lines = readdirSync(this.#directory).flatMap((file) =>
      readFileSync(join(this.#directory, file), 'utf8').split('\n'),
    );
    const unsynced = new Set(lines.flatMap(openedUnsynced));
    return {
      syncs: lines.flatMap(syncOf).filter(({ node, file }) => file === 'guard' || !unsynced.has(node)),
      marks: lines.flatMap(markOf).sort((a, b) => a.at - b.at),
    };
  }

  remove(): void {
    rmSync(this.#directory, { recursive: true, force: true });
  }
}

/** `1795522422.118836 fdatasync(18</…/nodes/tokyo/data/guard>) = 0 <0.011587>` */
const SYNC = /^(\d+\.\d+) fdatasync\(\d+<[^>]*\/nodes\/([^/]+)\/data\/(guard)>\) += 0 <(\d+\.\d+)>$/;
/** `1795522422.118836 pwritev(18</…/nodes/tokyo/data/raft/000000000003.log>, …) = 1024 <0.011587>` */
const SYNCED_WRITE =
  /^(\d+\.\d+) pwritev\(\d+<[^>]*\/nodes\/([^/]+)\/data\/(raft\/\d+\.log)>.*\) += \d+ <(\d+\.\d+)>$/;
const OPENED_TO_WRITE = /^\S+ openat\(.*\/nodes\/([^/]+)\/data\/raft\/\d+\.\w+", (O_RDWR[^,)]*)/;
const MARKED = new RegExp(
  `^(\\d+\\.\\d+) f?access\\w*\\([^"]*"${MARK}/([^/]+)/(persist|granted|elected)/(\\d+)/([^"]+)"`,
);

function syncOf(line: string): Sync[] {
  const [, begun, node, file, took] = SYNC.exec(line) ?? SYNCED_WRITE.exec(line) ?? [];
  if (begun === undefined || node === undefined || file === undefined || took === undefined) return [];
  return [
    {
      node,
      file: file === 'guard' ? 'guard' : 'log',
      begun: Number(begun),
      completed: Number(begun) + Number(took),
    },
  ];
}

/** The node that opened a file of its log so that writes to it are not synced. */
function openedUnsynced(line: string): string[] {
  const [, node, flags] = OPENED_TO_WRITE.exec(line) ?? [];
  return node === undefined || flags?.includes('O_DSYNC') === true ? [] : [node];
}

function markOf(line: string): Mark[] {
  const [, at, node, kind, term, candidate] = MARKED.exec(line) ?? [];
  if (at === undefined || node === undefined || term === undefined || candidate === undefined) return [];
  return [{ node, kind: kind as Mark['kind'], term: Number(term), candidate, at: Number(at) }];
}
