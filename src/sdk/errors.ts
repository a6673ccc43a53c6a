/**
 * The error class of the SDK, beside InterlockClosedError. Its message begins with the code and ends with the remedy, so
 * that a log line alone says what to do. The codes are stable: those of docs/reference/error-reasons.md and the ones below.
 */

import { isErrorReason, reasonInfo, type ErrorReason } from '#platform/wire/reasons.js';

const ownRemedies = {
  OPTIONS_INVALID: 'Correct the named option; the declaration of ConnectOptions describes each.',
  GENESIS_INVALID: 'Use the genesis file of this cluster, unchanged, as its operator handed it out.',
  CREDENTIAL_INVALID:
    'Use a certificate that the CA of this cluster issued for taa://<cluster>/client/<name>, and its key, both as PEM.',
  ENROLMENT_INVALID:
    'Use the file that the operator of the TAA made from the request in this directory (taactl client enrol), unchanged.',
  NOT_ENROLLED:
    'Name the directory in which the request was made, and enrol there with the file from the operator of the TAA (docs/guides/tsa/joining.md).',
  CERTIFICATE_ENDS:
    'Ask the operator of the TAA to renew it. A running TSA fetches the new certificate by itself, unless the old one has expired.',
  ROOT_DISTRUSTED:
    "Tell the operator of the TAA. If the certificate is this TSA's, have a new one issued under another root, and restart with it.",
  STORE_UNUSABLE:
    'Use a directory on a local disk that this program can read and write, and no other program uses.',
  STORE_IN_USE:
    'End the other program, or give each a store and a certificate of its own; this one goes on by itself once the other has ended.',
  CERTIFICATE_SHARED:
    'Give each program a certificate of its own: the TAA cannot tell their clocks apart. If no other program of yours runs, tell the operator of the TAA at once: the key may be stolen.',
  CERTIFICATE_NOT_STORED:
    'Check the disk of the store: is it full or failing? A certificate that is not stored permits nothing.',
  STOP_NOT_STORED:
    'Check the disk of the store: is it full or failing? The stop order is in effect all the same.',
  VERIFICATION_FAILED:
    'Check that the genesis file is the one of this cluster; if it is, tell the operator of the TAA at once.',
  CLOCK_JUMPED: 'Find out what suspended this machine or changed its clocks.',
  CLOCK_UNREADABLE:
    'Correct `clock.now`: it must return TAI nanoseconds as a bigint, or null while it does not know the time, and not throw.',
  CHRONY_SLEW:
    'If chronyd reads another file or does not run on this host, say so with `chrony.configuration` or `chrony.runs` in agent.yaml, or with the option `chronyConfiguration` of the SDK.',
  CHRONY_UNREADABLE:
    "Let this program read chrony's files, and correct a malformed line. After each start, the interlock stays closed until they have been read.",
  NO_SECOND_SITE:
    'Let this host reach the nodes of at least two sites. Until then, a false time of the one node would not be noticed.',
  NODE_OUTVOTED: 'Tell the operator of the TAA. The client uses the other nodes.',
  SITES_DISAGREE: 'Tell the operator of the TAA at once. The interlock opens again when two sites agree.',
  FALSE_TIME_FOLLOWED:
    'Tell the operator of the TAA at once. The client reports the period, which puts its tokens in doubt.',
  TOKEN_INVALID: 'Pass the bytes of the signed token, or of the TimeStampResp that holds it.',
  TOKEN_TIME_WRONG:
    'Reject the request. Check that the TSA reads the audited clock, and records each token within ten seconds.',
  TOKEN_NOT_STORED:
    'Check the disk of the store: is it full or failing? A token that is not stored must not leave.',
  TOKENS_EXPIRED:
    'Have their documents stamped again, because these tokens get no Yes, and tell the operator of the TAA.',
  TOKENS_UNCHECKED:
    'Let this host reach every site; the client asks again after each audit. If it lasts, ask the operator of the TAA whether two sites run this release and hold all records.',
  TOKENS_UNLISTED:
    'Ask the operator of the TAA where the lost period begins, and check the tokens since then with taactl check.',
  TOKENS_WAITING: 'Start the program with this store again within two days, or these tokens get no Yes.',
  LOG_CONFLICT:
    'Tokens may have lost their records. Send a copy of the folder to the operator of the TAA and to its auditor, check your recent tokens, and then move the folder out of the store.',
  LOG_RECOVERED: 'Keep the receipts in the store, and read the notice of the TAA about the lost period.',
  LOG_UNCHECKED:
    'Let this host reach every site. If it does, tell the operator of the TAA: a rewritten log might go unnoticed.',
  WRONG_NODE: 'Correct `endpoints`: each must name the node that listens at its address.',
  RUNTIME_UNSUPPORTED: 'Run this program with Node.js. Bun cannot run the SDK.',
  // Overrides the general remedy, which addresses people who sign orders. Here a node's record about this TSA was refused.
  COMMAND_REFUSED:
    'Do nothing: the client tries another node. If it lasts, tell the operator of the TAA, whose audit log says why.',
  // Overrides the general remedy: this is all that a TSA sees of a firewall that drops its packets.
  DEADLINE_EXCEEDED:
    'If no node answers, check that this host may reach their ports directly: no HTTP proxy is used.',
  TIME_UNKNOWN: 'Wait for `client.permitted()`, and check that `state` of the time is not `unsynchronised`.',
  SESSION_ENDED: 'Do nothing: the client opens another session.',
  NOT_PERMITTED_IN_TIME:
    'Look at the state and the errors of the client: they say what closes the interlock.',
} as const;

/** The code of an `SdkError`: a reason that a node gave, or one of the SDK's own. */
export type SdkErrorCode = ErrorReason | keyof typeof ownRemedies;

const hasOwnRemedy = (code: string): code is keyof typeof ownRemedies => Object.hasOwn(ownRemedies, code);

/** An error of the SDK, with a stable code, a remedy, and whether another attempt can succeed. */
export class SdkError extends Error {
  override readonly name = 'SdkError';
  readonly code: SdkErrorCode;
  /** True if the error may go away by itself, false if somebody has to act. Either way, a running client keeps trying. */
  readonly retryable: boolean;
  /** What happened, without the code, the remedy and a full stop. */
  readonly detail: string;
  /** What to do about it, as a sentence. */
  readonly remedy: string;

  constructor(
    code: SdkErrorCode,
    detail: string,
    options: ErrorOptions & { readonly retryable?: boolean } = {},
  ) {
    const remedy = hasOwnRemedy(code) ? ownRemedies[code] : reasonInfo(code).remedy;
    const happened = detail.replace(/\.$/, '');
    super(`${code}: ${happened}. ${remedy}`, options);
    this.code = code;
    this.detail = happened;
    this.retryable = options.retryable ?? (isErrorReason(code) && reasonInfo(code).retryable);
    this.remedy = remedy;
  }
}

/** Converts a code from a node or the state machine to an SDK error code; INTERNAL if it is unknown. */
export const sdkErrorCode = (code: string): SdkErrorCode =>
  isErrorReason(code) || hasOwnRemedy(code) ? code : 'INTERNAL';
