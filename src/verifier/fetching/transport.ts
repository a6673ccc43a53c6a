/** Defines `Transport`, the function that requests one of a TAA's published files, and retries a request while the web server is busy. */

export interface Reply {
  readonly status: number;
  /** @param name in lower case */
  readonly header: (name: string) => string | null;
  /** Need not be read beyond the byte that makes it too large for its name. */
  readonly bytes: Uint8Array;
}

/**
 * A reader that does not speak HTTP gives the contents of the file, or null if there is no such file.
 * @param etag that of a copy, for a conditional request. A date would not do: a server whose clock was once ahead would call every later
 *   version unchanged
 * @throws DownloadError
 */
export type Transport = (name: string, etag?: string) => Promise<Reply | Uint8Array | null>;

type Given = Awaited<ReturnType<Transport>>;

/** The pauses before the two repetitions, unless the server says how long to wait. */
const PAUSES_SECONDS = [1, 2];
const MAX_PAUSE_SECONDS = 5;

export const isBusyStatus = (status: number): boolean => status === 429 || status === 503;

const isBusy = (given: Given): given is Reply =>
  given !== null && 'status' in given && isBusyStatus(given.status);

function pauseSecondsAfter({ header }: Reply, usual: number): number {
  const asked = header('retry-after');
  if (asked === null) return usual;
  // The header may also hold a date.
  return /^\d+$/.test(asked) ? Math.min(Number(asked), MAX_PAUSE_SECONDS) : MAX_PAUSE_SECONDS;
}

const sleep = (seconds: number): Promise<void> =>
  new Promise((resolve) => setTimeout(resolve, seconds * 1_000));

/**
 * Repetitions take turns, or a server that limits the rate would refuse them all again. Once they have not helped, there are none until the
 * server gives another answer, so that an outage does not add its pauses to every file.
 */
export function withRetries(transport: Transport, wait = sleep): Transport {
  let turn: Promise<unknown> = Promise.resolve();
  let isDown = false;
  const repeat = async (first: Reply, ask: () => Promise<Given>): Promise<Given> => {
    let given: Given = first;
    for (const usual of isDown ? [] : PAUSES_SECONDS) {
      if (!isBusy(given)) break;
      await wait(pauseSecondsAfter(given, usual));
      given = await ask();
    }
    isDown = isBusy(given);
    return given;
  };
  return async (name, etag) => {
    const first = await transport(name, etag);
    if (!isBusy(first)) {
      isDown = false;
      return first;
    }
    const repeated = turn.then(() => repeat(first, () => transport(name, etag)));
    turn = repeated.catch(() => undefined);
    return repeated;
  };
}
