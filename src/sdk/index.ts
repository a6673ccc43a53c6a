/**
 * The SDK for Time-Stamping Authorities (docs/guides/tsa/sdk.md): distributed time with a proven bound, audits of the TSA's clock,
 * verified certificates stored as evidence, and an interlock that fails closed.
 *
 * ```ts
 * const client = connect({ cluster, trust, endpoints, tls, store });
 * await client.permitted();
 * client.assertMayIssue(); // throws InterlockClosedError while nothing may be issued
 * ```
 */

import '#base/node-version/throw-if-old.js';
import { TsaClient } from './client.js';
import type { ConnectOptions } from './options.js';

/**
 * Returns a client at once; it connects in the background, to the nearest node first, and stays connected until `close`. Its
 * interlock is closed until a session has confirmed that no stop order stands and an audit has been passed.
 *
 * @throws SdkError OPTIONS_INVALID, GENESIS_INVALID, CREDENTIAL_INVALID or STORE_UNUSABLE: what no retry can mend. A
 * damaged stop file is no such error: the client runs and is audited, but its interlock stays closed and says why.
 */
export function connect(options: ConnectOptions): TsaClient {
  return new TsaClient(options);
}

export { requestEnrolment } from './enrolment/request.js';
export type { EnrolmentRequest, RequestOptions } from './enrolment/request.js';
export { enrol, enrolledOptions } from './enrolment/enrol.js';
export type { EnrolledOptions, Enrolment, EnrolOptions } from './enrolment/enrol.js';
export type { TsaClient } from './client.js';
export type { ClientState, TsaClientEvents } from './listeners.js';
export type { Notice } from './store/notice-inbox.js';
export type { ConnectOptions, Endpoint, TsaClock } from './options.js';
export { HostClock } from './host-clock.js';
export type { TlsOptions } from './tls.js';
export { InterlockClosedError } from './core/interlock.js';
export type { ClosedCode, InterlockStatus, Permission, Stop } from './core/interlock.js';
export type { Connection, VerdictEvent, VerifiedCertificate } from './core/events.js';
export type {
  DeviceStateMessage as DeviceState,
  OutcomeMessage as AuditOutcome,
} from '#platform/wire/messages.js';
export type { SignerProblem, TokenFault, WrongTokens } from '#evidence/device-reports.js';
export type { SecondSite } from './core/site-comparison.js';
export type { InterlockReport } from '#evidence/interlock-report.js';
export type { TimeCheck, TokenEntry } from './core/tokens/token-entry.js';
export type { AcceptedTokens, TokenLogStatus, TokenRefusal } from './core/tokens/token-log.js';
export type { UnitFiles } from './units.js';
export type { ServedTime } from './core/disciplined-clock.js';
export { CertificateStore } from './store/certificate-store.js';
export type { StoredReceipt } from './store/certificate-store.js';
export { FailureStore } from './store/failure-store.js';
export type { StoredFailure } from './store/failure-store.js';
export type { Report } from './reports.js';
export { SdkError } from './errors.js';
export type { SdkErrorCode } from './errors.js';
export { builtinLeapTable, taiFromPosixNs } from '#base/time/leap-table.js';
export { formatJst, formatUtc, utcParts } from '#base/time/utc-label.js';
export { dateOf, formatUtcOf } from './utc.js';
export type { TimeOrInstant } from './utc.js';
export { taiNs } from '#base/time/types.js';
export type { DurNs, LeapState, MonoNs, TaiNs } from '#base/time/types.js';
export type { ClockConfirmation } from '#evidence/certificate/confirmation.js';
