/**
 * The worker thread that builds a node's history index from the log. Reading a record takes as long as applying it, and must not delay
 * heartbeats.
 */

import { setPriority } from 'node:os';
import { parentPort, workerData } from 'node:worker_threads';
import { auditsIn, eachAuditIn } from '../../history/past-audits.js';
import { clocksIn } from '../../history/past-clocks.js';
import { recordsIn } from '../../history/past-records.js';
import type { Stretch } from '../../history/stretch.js';
import { trendIn } from '../../history/trend.js';
import { decodeBundle } from '../../audit/tiles.js';
import { History } from '../../store/history-files/history.js';
import { storedBundle } from '../../store/ledger/values.js';
import { encodePastAudits } from '../../wire/past-audits.js';
import type { FromHistory, HistoryQuestion, ToHistory } from './history-messages.js';

/** A lower priority than the node's other threads, but not so low that queries starve under load. */
const NICE = 5;

const history = new History(workerData as string);

const say = (message: FromHistory, given: ArrayBuffer[] = []): void =>
  parentPort?.postMessage(message, given);

function want(problem: string | null = null): void {
  const { wanted, newest } = history;
  const kept = newest === null ? null : { leaf: newest.end - 1, hash: newest.lastHash };
  say({ kind: 'wants', leaf: wanted, kept, problem });
}

function take({ index, bytes, stored }: Extract<ToHistory, { kind: 'bundle' }>): void {
  const leaves = stored ? storedBundle(index, bytes) : decodeBundle(bytes);
  if (leaves === null) throw new Error(`bundle ${index} of the ledger is damaged`);
  history.add(leaves);
}

function answer({ rest, from, question }: Extract<ToHistory, { kind: 'ask' }>) {
  return from === history.wanted
    ? history.ask(decodeBundle(rest) ?? [], (stretches) => answerOf(stretches, question))
    : null;
}

function answerOf(stretches: readonly Stretch[], question: HistoryQuestion) {
  switch (question.kind) {
    case 'audits':
      return encodePastAudits(question.size, (found) => eachAuditIn(stretches, question.audits, found));
    case 'rows':
      return auditsIn(stretches, question.audits);
    case 'records':
      return recordsIn(stretches, question.records);
    case 'clocks':
      return clocksIn(stretches, question.clocks);
    case 'trend':
      return trendIn(stretches, question.trend);
  }
}

function receive(message: ToHistory): void {
  switch (message.kind) {
    case 'bundle':
      take(message);
      want();
      return;
    case 'forget':
      history.forget();
      want();
      return;
    case 'ask': {
      const found = answer(message);
      say(
        { kind: 'answer', id: message.id, answer: found },
        found instanceof Uint8Array ? [found.buffer as ArrayBuffer] : [],
      );
      // The query found a damaged file, whose bundles must be indexed again.
      if (found === null) want();
    }
  }
}

try {
  setPriority(0, NICE);
} catch {
  // Not permitted: the thread keeps its normal priority.
}
parentPort?.on('message', (message: ToHistory) => {
  try {
    receive(message);
  } catch (error) {
    const problem = error instanceof Error ? error.message : String(error);
    if (message.kind === 'ask') say({ kind: 'failed', id: message.id, problem });
    else want(problem);
  }
});
want();
