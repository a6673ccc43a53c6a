/** Defines the faults and warnings about the web server of a TAA's published folder, for `taactl check`, the verification page and `Verifier`. */

import { HOUR, NS_PER_S, type TaiNs } from '#base/time/types.js';
import { standsIn, type HeldCopy } from '#evidence/published/versions.js';

/** Why a web server has not given a published file. */
export type FailureCause =
  /** No answer has come. */
  | 'unreachable'
  /** The download has broken off, or stood still. */
  | 'interrupted'
  /** The status 401, 403, 407 or 451, as from a firewall. */
  | 'refused'
  /** The status 404 or 410. */
  | 'missing'
  /** The status 429 or 503, also when the request was repeated. */
  | 'busy'
  | 'redirected'
  /** Any other status. */
  | 'serverError'
  /** A web page has come in place of the file, such as the login page of a network. */
  | 'webPage'
  | 'compressed'
  /** The file does not verify, is too large, or is another file than its name says. */
  | 'damaged'
  /** The server has given a later version of the file before. */
  | 'earlierVersion'
  /** The server had failed for other files. */
  | 'notAsked';

export interface ServerFault {
  readonly cause: FailureCause;
  /** The HTTP status, if that is the fault. */
  readonly status?: number;
  /** In English, as a library, the server or the verification has put it. */
  readonly detail?: string;
}

export const damaged = (detail: string): ServerFault => ({ cause: 'damaged', detail });

export const EARLIER_VERSION: ServerFault = { cause: 'earlierVersion' };

/** The way in which a transport tells of a fault. Any other error is a bug, or a mistake of the caller. */
export class DownloadError extends Error {
  override readonly name = 'DownloadError';
  readonly fault: ServerFault;

  constructor(fault: ServerFault) {
    super(fault.detail ?? fault.cause);
    this.fault = fault;
  }
}

/** The server has given a sound index or evidence file, but a newer one may exist, with a new doubt. */
export type ServerWarning =
  /** A cache on the way has answered, and says that it asked the server this long ago. */
  | { readonly cause: 'cached'; readonly ageSeconds: number }
  /** The TAA runs, and its evidence file is more than seven days old. */
  | { readonly cause: 'notRenewed'; readonly knownAt: TaiNs };

/** As long as a `Verifier` may overlook a doubt. */
const MAX_AGE_SECONDS = Number(HOUR / NS_PER_S);

/**
 * @param ageSeconds the `Age` of the server's response
 * @param evidence absent for the index, which bears no date
 */
export function warningAbout(ageSeconds: number, now: TaiNs, evidence?: HeldCopy): ServerWarning | null {
  if (evidence !== undefined && !standsIn(evidence, now))
    return { cause: 'notRenewed', knownAt: evidence.knownAt };
  return ageSeconds > MAX_AGE_SECONDS ? { cause: 'cached', ageSeconds } : null;
}

/** Such evidence may hide a theft, so it does not do for a token without a record. */
export const isNotRenewed = (warning: ServerWarning | null | undefined): boolean =>
  warning?.cause === 'notRenewed';
