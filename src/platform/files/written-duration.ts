/**
 * Parses durations as people write them and the program prints them: `500ms`, `1h30m`, `5 min`, `±1.5 ms`. The result is exact to the
 * nanosecond; ambiguous input is refused.
 */

import { durNs, type DurNs } from '#base/time/types.js';
import { WrittenValueError } from './written-value.js';

const US = 1_000n;
const MS = 1_000n * US;
const S = 1_000n * MS;
const MIN = 60n * S;
const H = 60n * MIN;
const D = 24n * H;

/** Unit names in lower case. Normalisation maps full-width letters and the micro sign to these. */
const units: readonly (readonly [size: bigint, names: string])[] = [
  [7n * D, 'w week weeks 週間'],
  [D, 'd day days 日'],
  [H, 'h hr hrs hour hours 時間'],
  [MIN, 'm min mins minute minutes 分'],
  [S, 's sec secs second seconds 秒'],
  [MS, 'ms msec msecs millisecond milliseconds ミリ秒'],
  [US, 'us μs usec usecs microsecond microseconds'],
  [1n, 'ns nsec nsecs nanosecond nanoseconds'],
];
const sizes = new Map(
  units.flatMap(([size, names]) => names.split(' ').map((name) => [name, size] as const)),
);

const EXAMPLES = 'write a number with ns, us, ms, s, min, h or d, e.g. 500ms or 1h30m';

/** @throws WrittenValueError */
export function readDuration(text: string): DurNs {
  const refuse = (problem: string, remedy: string): never => {
    throw new WrittenValueError(text, problem, remedy);
  };
  const plain = text.normalize('NFKC').trim().replace(/^±\s*/, '');
  if (/^\d+(\.\d+)?$/.test(plain))
    refuse('is not a length of time without a unit', `write e.g. ${plain}ms or ${plain}s`);
  if (/^\d+(:\d+)+$/.test(plain)) refuse('could be hours or minutes', 'write e.g. 1h30m or 1m30s');
  if (/\d,\d/.test(plain)) refuse('has a comma', 'write decimals with a point, and no thousands separator');
  const parts = Array.from(plain.matchAll(/(\d{1,15})(?:\.(\d{1,9}))?\s*(\p{L}+)\s*/gu));
  if (parts.length === 0 || parts.map(([part]) => part).join('') !== plain)
    refuse('is not a length of time', EXAMPLES);
  let sum = 0n;
  let above: bigint | null = null;
  for (const [, whole = '', fraction = '', unit = ''] of parts) {
    if (unit === 'M') refuse('could be minutes or months', 'write min for minutes');
    const size = sizes.get(unit.toLowerCase()) ?? refuse('is not a length of time', EXAMPLES);
    if (above !== null && size >= above)
      refuse('has its units out of order', 'write the largest first, each once');
    const scale = 10n ** BigInt(fraction.length);
    const scaled = BigInt(whole + fraction) * size;
    if (scaled % scale !== 0n) refuse('is finer than a nanosecond', 'leave out the last digits');
    sum += scaled / scale;
    above = size;
  }
  return durNs(sum);
}
