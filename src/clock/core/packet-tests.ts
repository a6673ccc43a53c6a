/**
 * Validates an NTP response. Every test is a named boolean, all are computed, and the first that failed is recorded as the reason.
 *
 * The order matters. A packet that an off-path attacker can forge must have no effect, so origin and authentication are tested before kiss
 * codes. Kiss codes come before all tests of the time (RFC 5905 §7.4, §8).
 */

import { NS_PER_S, type MonoNs } from '#base/time/types.js';
import {
  MODE_SERVER,
  decodeNtp,
  nsFromLog2,
  nsFromShort,
  posixNsFromNtp,
  refidMatches,
  refidText,
  type DecodedNtp,
  type NtpPacket,
} from './packets/ntp-packet.js';
import { tuning, type ClockProfile } from './profile.js';
import { isFreeRunning, isSmeared } from './packets/refid-marks.js';

/** All tests. The first one in this order that fails is reported. */
export const packetTests = [
  'wellFormed',
  'originMatches',
  'withinWindow',
  'versionKnown',
  'modeServer',
  'authentic',
  'notKissOfDeath',
  'synchronised',
  'followsReference',
  'notSmeared',
  'stratumAllowed',
  'refidPlausible',
  'timestampsSet',
  'turnroundOrdered',
  'turnroundShort',
  'delayNotNegative',
  'delayWithinMaximum',
  'rootDistanceSmall',
  'referenceTimeOrdered',
  'referenceTimeFresh',
  'awayFromLeap',
] as const;

export type PacketTest = (typeof packetTests)[number];
export type PacketVerdict = Readonly<Record<PacketTest, boolean>>;

/** A request and one datagram that was received for it. */
export interface Exchange {
  /** Monotonic instant just before the request was sent. */
  readonly m1: MonoNs;
  /** Monotonic instant just after the datagram was received. */
  readonly m4: MonoNs;
  readonly nonce: bigint;
  readonly bytes: Uint8Array;
  /** `none`: no key is configured for the source; `good`/`bad`: the MAC was checked, in constant time. */
  readonly authentication: 'none' | 'good' | 'bad';
}

export interface ExchangeTimes {
  /** Server receive and transmit instants, POSIX nanoseconds. */
  readonly t2: bigint;
  readonly t3: bigint;
  /** Round trip without the server's processing, nanoseconds; may be slightly negative. */
  readonly delay: bigint;
}

export type ResponseValidation =
  | {
      readonly kind: 'accepted';
      readonly verdict: PacketVerdict;
      readonly decoded: DecodedNtp;
      readonly times: ExchangeTimes;
    }
  | { readonly kind: 'kiss'; readonly code: string; readonly authenticated: boolean }
  | { readonly kind: 'rejected'; readonly verdict: PacketVerdict; readonly failed: PacketTest };

const rejectedAll = Object.fromEntries(packetTests.map((name) => [name, false])) as unknown as PacketVerdict;

/** Kiss codes that only say that the server is not synchronised yet, and require no back-off. */
const notYetSynchronised: readonly string[] = ['INIT', 'STEP'];

/** Stratum 0 alone is not a kiss-o'-death: an unsynchronised server sends it too, without a code. */
function isKiss({ stratum, refid }: NtpPacket): boolean {
  const code = refidText(refid);
  return stratum === 0 && /^[A-Z][A-Z0-9]{2,3}$/.test(code) && !notYetSynchronised.includes(code);
}

function runPacketTests(
  exchange: Exchange,
  decoded: DecodedNtp,
  times: ExchangeTimes,
  limits: ResponseLimits,
): PacketVerdict {
  const { packet } = decoded;
  const { profile } = limits;
  const reference = posixNsFromNtp(packet.reference);
  const rootDistance = nsFromShort(packet.rootDelay) / 2n + nsFromShort(packet.rootDispersion);
  return {
    wellFormed: true,
    originMatches: packet.origin === exchange.nonce,
    withinWindow: exchange.m4 >= exchange.m1 && exchange.m4 - exchange.m1 <= profile.windowNs,
    versionKnown: packet.version === 4 || packet.version === 3,
    modeServer: packet.mode === MODE_SERVER,
    authentic: exchange.authentication !== 'bad',
    notKissOfDeath: !isKiss(packet),
    synchronised: packet.leap !== 3 && packet.stratum !== 0,
    followsReference: profile.mayFollowNothing || !isFreeRunning(packet),
    notSmeared: !isSmeared(packet, times.t3),
    stratumAllowed: packet.stratum <= profile.maxStratum,
    refidPlausible: limits.refid === null || refidMatches(packet.refid, limits.refid),
    timestampsSet: packet.receive !== 0n && packet.transmit !== 0n && packet.reference !== 0n,
    turnroundOrdered: times.t3 >= times.t2,
    turnroundShort: times.t3 - times.t2 <= tuning.maxTurnroundNs,
    delayNotNegative: times.delay >= -nsFromLog2(packet.precision) - tuning.minSampleErrorNs,
    delayWithinMaximum: times.delay <= profile.maxDelayNs,
    rootDistanceSmall: rootDistance <= profile.maxRootDistanceNs,
    // The reference time may be up to a second later than the response.
    referenceTimeOrdered: times.t3 + NS_PER_S >= reference,
    referenceTimeFresh: times.t3 - reference <= tuning.maxReferenceAgeNs,
    awayFromLeap: !limits.nearLeap(times.t3),
  };
}

/** The kiss codes that ask something of a client. A free-running server may send stratum 0 with any other word, such as `LOCL` or `DOWN`. */
const demands: readonly string[] = ['RATE', 'DENY', 'RSTR'];

/**
 * A frequency standard follows nothing, so the tests of a server's synchronisation do not apply. Its stratum and refid are judged with its
 * measurement (./standard/identity.ts). Its answers must be authenticated.
 */
const standardVerdict = ({ authentication }: Exchange, packet: NtpPacket): Partial<PacketVerdict> => ({
  authentic: authentication === 'good',
  notKissOfDeath: !isKiss(packet) || !demands.includes(refidText(packet.refid)),
  synchronised: true,
  followsReference: true,
  stratumAllowed: true,
  refidPlausible: true,
  timestampsSet: packet.receive !== 0n && packet.transmit !== 0n,
  rootDistanceSmall: true,
  referenceTimeOrdered: true,
  referenceTimeFresh: true,
});

export interface ResponseLimits {
  readonly isStandard?: boolean;
  readonly profile: ClockProfile;
  /** Expected refid of the source, or null if any will do. */
  readonly refid: string | null;
  /** Whether a POSIX instant (ns) lies within the guard interval around a leap second. */
  readonly nearLeap: (posixNs: bigint) => boolean;
}

export function validateResponse(exchange: Exchange, limits: ResponseLimits): ResponseValidation {
  const decoded = decodeNtp(exchange.bytes);
  if (!decoded.ok) return { kind: 'rejected', verdict: rejectedAll, failed: 'wellFormed' };
  const t2 = posixNsFromNtp(decoded.packet.receive);
  const t3 = posixNsFromNtp(decoded.packet.transmit);
  const times = { t2, t3, delay: exchange.m4 - exchange.m1 - (t3 - t2) };
  const tested = runPacketTests(exchange, decoded, times, limits);
  const verdict =
    limits.isStandard === true ? { ...tested, ...standardVerdict(exchange, decoded.packet) } : tested;
  const failed = packetTests.find((name) => !verdict[name]);
  if (failed === undefined) return { kind: 'accepted', verdict, decoded, times };
  if (failed === 'notKissOfDeath') {
    return {
      kind: 'kiss',
      code: refidText(decoded.packet.refid),
      authenticated: exchange.authentication === 'good',
    };
  }
  return { kind: 'rejected', verdict, failed };
}
