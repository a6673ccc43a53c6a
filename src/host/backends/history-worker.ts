/**
 * The worker thread that builds a node's history index from the log. Reading a record takes as long as applying it, and must not delay
 * heartbeats.
 */

import { parentPort, workerData } from 'node:worker_threads';
import { messageOf } from '../../base/thrown.js';
import { queryAudits, forEachAudit } from '../../history/past-audits.js';
import { queryClocks } from '../../history/past-clocks.js';
import { queryRecords } from '../../history/past-records.js';
import type { Segment } from '../../history/segment.js';
import { queryTrend } from '../../history/trend.js';
import { decodeBundle } from '../../audit/tiles.js';
import { History } from '../../store/history-files/history.js';
import { storedBundle } from '../../store/ledger/values.js';
import { encodePastAudits } from '../../wire/past-audits.js';
import type { FromHistoryWorker, HistoryQuery, ToHistoryWorker } from './history-messages.js';
import { lowerThreadPriority } from '../process/cpu-priority.js';

/** A lower priority than the node's other threads, but not so low that queries starve under load. */
const NICE = 5;

const history = new History(workerData as string);

const post = (message: FromHistoryWorker, transfer: ArrayBuffer[] = []): void =>
  parentPort?.postMessage(message, transfer);

function requestNextBundle(problem: string | null = null): void {
  const { wanted, newest } = history;
  const kept = newest === null ? null : { leaf: newest.end - 1, hash: newest.lastHash };
  post({ kind: 'wants', leaf: wanted, kept, problem });
}

function indexBundle({ index, bytes, stored }: Extract<ToHistoryWorker, { kind: 'bundle' }>): void {
  const leaves = stored ? storedBundle(index, bytes) : decodeBundle(bytes);
  if (leaves === null) throw new Error(`bundle ${index} of the ledger is damaged`);
  history.add(leaves);
}

function answer({ rest, from, question }: Extract<ToHistoryWorker, { kind: 'ask' }>) {
  return from === history.wanted
    ? history.query(decodeBundle(rest) ?? [], (segments) => answerOf(segments, question))
    : null;
}

function answerOf(segments: readonly Segment[], query: HistoryQuery) {
  switch (query.kind) {
    case 'audits':
      return encodePastAudits(query.size, (found) => forEachAudit(segments, query.audits, found));
    case 'rows':
      return queryAudits(segments, query.audits);
    case 'records':
      return queryRecords(segments, query.records);
    case 'clocks':
      return queryClocks(segments, query.clocks);
    case 'trend':
      return queryTrend(segments, query.trend);
  }
}

function receive(message: ToHistoryWorker): void {
  switch (message.kind) {
    case 'bundle':
      indexBundle(message);
      requestNextBundle();
      return;
    case 'forget':
      history.reset();
      requestNextBundle();
      return;
    case 'ask': {
      const found = answer(message);
      post(
        { kind: 'answer', id: message.id, answer: found },
        found instanceof Uint8Array ? [found.buffer as ArrayBuffer] : [],
      );
      // The query found a damaged file, whose bundles must be indexed again.
      if (found === null) requestNextBundle();
    }
  }
}

lowerThreadPriority(NICE);
parentPort?.on('message', (message: ToHistoryWorker) => {
  try {
    receive(message);
  } catch (error) {
    const problem = messageOf(error);
    if (message.kind === 'ask') post({ kind: 'failed', id: message.id, problem });
    else requestNextBundle(problem);
  }
});
requestNextBundle();
