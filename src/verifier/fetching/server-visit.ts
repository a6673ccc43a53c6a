/**
 * Makes the requests of one check of documents to the web server of a TAA's published folder, for `taactl check`, the verification page and
 * `Verifier`. Only this code distinguishes an unpublished file from a server failure. The caller verifies each downloaded file.
 */

import { latin1Of } from '#base/bytes.js';
import { safeText } from '#base/safe-text.js';
import { INDEX_NAME, isListName, maxBytesOfPublished } from '#evidence/published/names.js';
import { damaged, DownloadError, type FailureCause, type ServerFault } from './faults.js';
import { isBusyStatus, type Reply, type Transport } from './transport.js';

/** One bad file must not cost the others, and a year of hourly lists must not wait for a dead server one by one. */
const MAX_FAILURES_IN_ROW = 3;
/** The other causes may concern a single file. */
const OF_WHOLE_SERVER: readonly FailureCause[] = [
  'unreachable',
  'interrupted',
  'refused',
  'busy',
  'redirected',
  'serverError',
];
const MAX_QUOTED = 500;

export type Download =
  /** `ageSeconds` is how long a cache on the way has had the response. */
  | {
      readonly kind: 'file';
      readonly bytes: Uint8Array;
      readonly etag?: string | undefined;
      readonly ageSeconds: number;
    }
  | { readonly kind: 'unchanged'; readonly ageSeconds: number }
  /** Only an hourly list may be missing from a sound folder, and is then `notPublished`. */
  | { readonly kind: 'notPublished' | 'failed'; readonly fault: ServerFault };

/** The answer to a request that is not conditional. */
export type WholeDownload = Exclude<Download, { readonly kind: 'unchanged' }>;

const failed = (fault: ServerFault): Download => ({ kind: 'failed', fault });

export class ServerVisit {
  readonly #transport: Transport;
  #failuresInRow = 0;
  #hasGivenUp = false;
  #indexAgain: Promise<Download> | undefined;

  constructor(transport: Transport) {
    this.#transport = transport;
  }

  /** @param etag that of a copy @throws only what the transport throws besides a DownloadError */
  get(name: string): Promise<WholeDownload>;
  get(name: string, etag: string | undefined): Promise<Download>;
  async get(name: string, etag?: string): Promise<Download> {
    if (this.#hasGivenUp) return failed({ cause: 'notAsked' });
    let download = await this.#download(name, etag);
    if (download.kind === 'failed' && isListName(name) && (await this.#meansNotPublished(download.fault)))
      download = { kind: 'notPublished', fault: download.fault };
    const cause = download.kind === 'failed' ? download.fault.cause : null;
    this.#failuresInRow = cause !== null && OF_WHOLE_SERVER.includes(cause) ? this.#failuresInRow + 1 : 0;
    const isDead = name === INDEX_NAME && cause === 'unreachable';
    if (isDead || this.#failuresInRow >= MAX_FAILURES_IN_ROW) this.#hasGivenUp = true;
    return download;
  }

  /** An object store answers 403 for a missing file, unless it lets everybody list its files. A firewall that blocks refuses the index too. */
  async #meansNotPublished({ cause, status }: ServerFault): Promise<boolean> {
    if (status !== 403) return cause === 'missing';
    this.#indexAgain ??= this.#download(INDEX_NAME);
    return (await this.#indexAgain).kind === 'file';
  }

  async #download(name: string, etag?: string): Promise<Download> {
    if (maxBytesOfPublished(name) === null) return failed({ cause: 'missing' });
    try {
      const given = await this.#transport(name, etag);
      if (given === null) return failed({ cause: 'missing' });
      return 'status' in given ? judgeReply(name, given, etag) : judgeFile(name, given);
    } catch (error) {
      if (error instanceof DownloadError) return failed(error.fault);
      throw error;
    }
  }
}

function judgeReply(name: string, { status, header, bytes }: Reply, etag: string | undefined): Download {
  const ageSeconds = Number.parseInt(header('age') ?? '', 10) || 0;
  if (status === 304 && etag !== undefined) return { kind: 'unchanged', ageSeconds };
  if (status === 200) return judgeFile(name, bytes, ageSeconds, header('etag') ?? undefined);
  // The reader has chosen which server may learn the TSAs and hours of the documents. A browser shows a redirection as the status 0.
  if (status === 0) return failed({ cause: 'redirected' });
  const cause = causeOfStatus(status);
  const location = cause === 'redirected' ? header('location') : null;
  if (location === null) return failed({ cause, status });
  return failed({ cause, status, detail: `it leads to ${safeText(location.slice(0, MAX_QUOTED))}` });
}

function causeOfStatus(status: number): FailureCause {
  if ([401, 403, 407, 451].includes(status)) return 'refused';
  if ([404, 410].includes(status)) return 'missing';
  if ([301, 302, 303, 307, 308].includes(status)) return 'redirected';
  return isBusyStatus(status) ? 'busy' : 'serverError';
}

/** The contents decide and not the type, because some servers call every unknown file text/html. */
function judgeFile(name: string, bytes: Uint8Array, ageSeconds = 0, etag?: string): Download {
  const maxBytes = maxBytesOfPublished(name) ?? 0;
  if (bytes.length > maxBytes) return failed(damaged(`it is larger than ${maxBytes} bytes`));
  const head = latin1Of(bytes.subarray(0, 256));
  if (/^(\xef\xbb\xbf)?[\t\n\r ]*</.test(head)) return failed({ cause: 'webPage' });
  if (head.startsWith('\x1f\x8b')) return failed({ cause: 'compressed', detail: 'gzip' });
  return { kind: 'file', bytes, etag, ageSeconds };
}
