/**
 * A worker thread that repeatedly makes eight NTP exchanges in a row, and reports the result of the fastest of each eight: TAI −
 * monotonic, in nanoseconds. Started by ../clock.ts while the main thread is saturated.
 */

import { parentPort, workerData } from 'node:worker_threads';
import { profiles } from '#clock/core/profile.js';
import { makeSample } from '#clock/core/sample.js';
import type { Sample } from '#clock/core/sample.js';
import { validateResponse } from '#clock/core/packet-tests.js';
import { sendNtpRequest } from '#clock/exchange.js';
import { unprotected } from '#clock/protection.js';
import { raiseThreadPriority } from '#clock/thread-priority.js';
import { builtinLeapTable } from '#base/time/leap-table.js';

export interface ExchangesWanted {
  readonly port: number;
  readonly rounds: number;
}

const IN_A_ROW = 8;
const PAUSE_MS = 20;

function exchange(port: number): Promise<Sample | null> {
  const question = { address: '127.0.0.1', family: 4, port, protect: unprotected, windowMs: 1000 } as const;
  return new Promise((resolve) => {
    sendNtpRequest(question, {
      onAnswer: (answer) => {
        const judgement = validateResponse(answer, {
          profile: profiles.lab,
          refid: null,
          nearLeap: () => false,
        });
        resolve(
          judgement.kind === 'accepted'
            ? makeSample(answer, judgement.decoded, judgement.times, builtinLeapTable)
            : null,
        );
      },
      onSilence: () => resolve(null),
    });
  });
}

raiseThreadPriority();
const { port, rounds } = workerData as ExchangesWanted;
const best: bigint[] = [];
while (best.length < rounds) {
  let fastest: Sample | null = null;
  for (let i = 0; i < IN_A_ROW; i++) {
    const sample = await exchange(port);
    if (sample !== null && (fastest === null || sample.delay < fastest.delay)) fastest = sample;
  }
  if (fastest !== null) best.push(fastest.theta);
  await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
}
parentPort?.postMessage(best);
