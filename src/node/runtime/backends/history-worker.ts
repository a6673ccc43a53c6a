/**
 * The worker thread that builds a node's history index from the log. Reading a record takes as long as applying it, and must not delay
 * heartbeats.
 */

import { parentPort, workerData } from 'node:worker_threads';
import { messageOf } from '#base/thrown.js';
import { decodeBundle } from '#audit/tiles.js';
import { History } from '../../store/history-files/history.js';
import { storedBundle } from '../../store/ledger/values.js';
import { answerTurn } from './history-turn.js';
import type { FromHistoryWorker, ToHistoryWorker } from './history-messages.js';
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
    ? history.query(decodeBundle(rest) ?? [], (segments, isSpent) => answerTurn(segments, question, isSpent))
    : null;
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
    case 'ping':
      post(message);
      return;
    case 'ask': {
      const found = answer(message);
      post(
        { kind: 'answer', id: message.id, answer: found },
        found !== null && 'encoded' in found ? [found.encoded.buffer as ArrayBuffer] : [],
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
