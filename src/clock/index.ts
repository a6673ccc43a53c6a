/** The clock's interface for other modules. It loads sockets and workers, so pure code imports `./core/…` directly. */

export { startClock } from './service.js';
export type { ClockOptions, ClockService } from './service.js';
export { canSteer, checkSources } from './source-options.js';
export type { ClockSourceOptions, NtpSourceOptions } from './source-options.js';
export { ClockConfigError, ClockError } from './errors.js';
export type { NtpKey } from './mac.js';
export { PeerKeyAgreement } from './peer-keys.js';
export type { ClockStatus } from './worker-protocol.js';
export type { StampStatus } from './kernel-stamps/stamped-requests.js';
export type { PeerStatus } from './core/peers.js';
export type { BoundLimits, PolicyLimits } from './core/machine.js';
export { profiles } from './core/profile.js';
export type { ProfileName } from './core/profile.js';
export type { StandardStatus } from './core/standard/standard.js';
export type { SourceStatus } from './core/sources/source.js';
export type { AnomalyEvent, ClockEvent, ComparisonEvent, SourceRole } from './core/events.js';
export { checkHostClock } from './chronyd/host-check.js';
export type { HostClockFinding } from './chronyd/host-check.js';
export { queryServerClock } from './server-clock.js';
export { measureWallOffsetRange } from './monotonic.js';
export type { LeapKnowledge } from './core/leap/leap-policy.js';
