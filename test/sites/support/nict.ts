/**
 * Holds the addresses and rate limits of the imitated ntp.nict.jp, whose servers run on the test router. The limits are those of NICT's
 * public service.
 */

import { existsSync, readFileSync } from 'node:fs';

/** Like the real name, it also has IPv6 addresses, which the machines cannot reach. */
export const NICT_ADDRESSES = {
  ipv4: ['10.0.0.163', '10.0.0.164', '10.0.0.243', '10.0.0.244', '10.0.0.130'],
  ipv6: ['2001:db8::3', '2001:db8::4'],
} as const;

const REQUESTS_PER_DAY = 480;
const DAY_MS = 86_400_000;
const MIN_SPACING_MS = 16_000;

export interface NictRequest {
  readonly client: string;
  readonly server: string;
  readonly program: 'taad' | 'chronyd';
  readonly atMs: number;
}

/** taad cannot know when and where the host's chronyd asks. After a boot, both begin within seconds, and the later request is lost. */
export const AFTER_OTHER_PROGRAM = 'too soon after the other program of this host';

export interface JudgedRequest extends NictRequest {
  /** The limit that the request broke; null if it was answered. */
  readonly refusal: string | null;
}

export function judgeRequest(request: NictRequest, earlier: readonly NictRequest[]): JudgedRequest {
  const within = (periodMs: number): readonly NictRequest[] =>
    earlier.filter(({ client, atMs }) => client === request.client && request.atMs - atMs < periodMs);
  if (within(DAY_MS).length >= REQUESTS_PER_DAY) return { ...request, refusal: 'too many in a day' };
  const recent = within(MIN_SPACING_MS).filter(({ server }) => server === request.server);
  if (recent.length === 0) return { ...request, refusal: null };
  const isOwn = recent.some(({ program }) => program === request.program);
  return { ...request, refusal: isOwn ? 'too soon at this address' : AFTER_OTHER_PROGRAM };
}

/** @param file has one request on each line */
export const readRequests = (file: string): readonly JudgedRequest[] =>
  (existsSync(file) ? readFileSync(file, 'utf8') : '')
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as JudgedRequest);
