/** The GetTrend handler, shared by LogService and SubscriberService. */

import { FIVE_MINUTES } from '#reporting/history/clock-sums.js';
import { countOf, instantOf, lengthOf, textOf } from '#platform/wire/fields.js';
import type { GetTrendRequest__Output } from '#platform/wire/gen/taa/v1/GetTrendRequest.js';
import type { GetTrendResponse } from '#platform/wire/gen/taa/v1/GetTrendResponse.js';
import { MalformedMessage } from '#platform/wire/malformed.js';
import type { HistoryBackend } from '../backend.js';

const MAX_STEPS = 2_000n;

export async function handleGetTrend(
  history: HistoryBackend,
  request: GetTrendRequest__Output,
  signal: AbortSignal,
): Promise<GetTrendResponse> {
  const device = textOf('device', request.device, 128);
  const node = textOf('node', request.node, 64);
  const from = instantOf('from_tai_ns', request.fromTaiNs);
  const to = instantOf('to_tai_ns', request.toTaiNs);
  const step = lengthOf('step_ns', request.stepNs);
  if ((device === '') === (node === ''))
    throw new MalformedMessage('device', 'give either this field or node');
  if (to <= from || to - from > step * MAX_STEPS)
    throw new MalformedMessage('step_ns', `the period has 1–${MAX_STEPS} steps`);
  if (node !== '' && (step % FIVE_MINUTES !== 0n || from % FIVE_MINUTES !== 0n))
    throw new MalformedMessage('step_ns', 'for a node, it and from_tai_ns are multiples of five minutes');
  const steps = await history.trend(
    {
      of: node === '' ? { device } : { node },
      period: { from, to: to - 1n },
      step,
      start: countOf('start', request.start),
      end: countOf('end', request.end) || Infinity,
    },
    { signal },
  );
  return {
    steps: steps.map(({ from: at, range, bound, ...counts }) => ({
      ...counts,
      fromTaiNs: String(at),
      measured: range !== null,
      lowestNs: String(range?.lowest ?? 0),
      highestNs: String(range?.highest ?? 0),
      boundNs: String(bound),
    })),
  };
}
