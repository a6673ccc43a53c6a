/**
 * Decides who may open a session, and when this node may measure. Each decision uses the current replicated state and the node's own
 * condition, so that a suspension takes effect as soon as it is committed.
 */

import type { StateMachine } from '#state-machine/api.js';
import { tlsKeyInForce } from '#state-machine/members/tls-keys.js';
import { clockReason } from '#state-machine/audits/verdict.js';
import { nextPossibleLeap } from '#clock/core/leap/leap-policy.js';
import { halfWidthOf } from '#clock/core/reading.js';
import { taiNs, type ClockReading } from '#base/time/types.js';
import { equalBytes } from '#base/bytes.js';
import { posixSeconds } from '#base/calendar.js';
import { personNamed } from '#evidence/members/people.js';
import type { Refusal } from '#platform/wire/messages.js';

/** A caller, as authenticated by the TLS handshake. */
export interface AdmittedCaller {
  readonly identity: string;
  readonly role: string;
  /** DER SubjectPublicKeyInfo. */
  readonly spki: Uint8Array;
}

/**
 * Whether replicated state admits this caller; null admits. A registered person is admitted only with the registered role and key,
 * and not while suspended, unless others have yet to confirm that: then the person still reads and votes. A person who is not
 * registered may read, on the strength of a certificate of the cluster's CA, but can order nothing: every order is signed with a
 * registered key and judged at apply. The people of subscribers must be registered.
 *
 * A key that was reported as compromised is refused, except the signing key of registered staff: one signature reports a key, and must not
 * lock out every administrator. That key ends with its holder's suspension.
 * @param acts the call does more than read and submit signed orders
 */
export function admissionRefusal(
  stateMachine: StateMachine,
  caller: AdmittedCaller,
  acts = false,
): Refusal | null {
  if (caller.role === 'node') return reportedKeyRefusal(stateMachine, caller.spki);
  if (caller.role === 'subscriber') return subscriberRefusal(stateMachine, caller);
  if (caller.role !== 'client') return personRefusal(stateMachine, caller, acts);
  const device = stateMachine.deviceByIdentity(caller.identity);
  if (device === undefined) {
    return { reason: 'CLIENT_NOT_REGISTERED', detail: `${caller.identity} is not registered` };
  }
  const key = device.credentials.find(({ spki }) => equalBytes(spki, caller.spki));
  if (key === undefined)
    return { reason: 'CREDENTIAL_NOT_REGISTERED', detail: 'the key is not registered for this device' };
  return key.suspended
    ? { reason: 'CREDENTIAL_SUSPENDED', detail: 'the key of this device is suspended (taactl client show)' }
    : null;
}

const reportedKeyRefusal = (stateMachine: StateMachine, spki: Uint8Array): Refusal | null =>
  stateMachine.isKeyRetired(spki)
    ? { reason: 'CREDENTIAL_SUSPENDED', detail: 'this key was reported as compromised' }
    : null;

const nameIn = (identity: string): string => identity.slice(identity.lastIndexOf('/') + 1);

/** Without the registered key, a caller cannot learn whether this name exists. */
function subscriberRefusal(stateMachine: StateMachine, { identity, spki }: AdmittedCaller): Refusal | null {
  const person = personNamed(stateMachine.people(), nameIn(identity));
  if (person?.role !== 'subscriber' || !equalBytes(person.spki, spki)) {
    const detail = 'this certificate is not registered for a subscriber; ask the operator of the TAA';
    return { reason: 'CREDENTIAL_NOT_REGISTERED', detail };
  }
  if (person.suspended) return { reason: 'CREDENTIAL_SUSPENDED', detail: `${person.name} is suspended` };
  return reportedKeyRefusal(stateMachine, spki);
}

function personRefusal(
  stateMachine: StateMachine,
  { identity, role, spki }: AdmittedCaller,
  acts: boolean,
): Refusal | null {
  const person = personNamed(stateMachine.people(), nameIn(identity));
  if (person === undefined) return reportedKeyRefusal(stateMachine, spki);
  if (person.suspended && (acts || person.unconfirmed !== true)) {
    return { reason: 'CREDENTIAL_SUSPENDED', detail: `${person.name} is suspended (taactl person list)` };
  }
  const isTlsKey = equalBytes(tlsKeyInForce(stateMachine.tlsKeys(), person)?.spki ?? person.spki, spki);
  const isSigningKey = equalBytes(person.spki, spki);
  if (person.role !== role || !(isSigningKey || isTlsKey)) {
    const detail = `${person.name} is registered as ${person.role} with another key (taactl person list)`;
    return { reason: 'CREDENTIAL_NOT_REGISTERED', detail };
  }
  return isSigningKey ? null : reportedKeyRefusal(stateMachine, spki);
}

/** Whether a permission given now could still be valid when a leap second that is in doubt takes place. */
export function leapRefusal(reading: ClockReading, lease: bigint): Refusal | null {
  const across =
    reading.leap === 'infoStale' &&
    reading.latest + lease >= nextPossibleLeap(reading.earliest, reading.taiMinusUtc);
  return across || reading.leap === 'doubtful'
    ? {
        reason: 'LEAP_TABLE_STALE',
        detail: 'whether the coming or last midnight has a leap second is in doubt',
      }
    : null;
}

/**
 * Whether the issuing certificate of this node still covers an audit that begins now.
 * @param notAfter its last second, POSIX
 * @param voidAfter how long an audit may take, ns
 */
export function issuerRefusal(reading: ClockReading, notAfter: number, voidAfter: bigint): Refusal | null {
  const end = taiNs(reading.latest + voidAfter);
  return posixSeconds(end, reading.taiMinusUtc) > notAfter
    ? {
        reason: 'ISSUING_CERTIFICATE_EXPIRED',
        detail: 'the certificate under which this node signs has expired or is about to',
      }
    : null;
}

/** Why a clock in this condition may not measure, or null. @param limit half-width allowed by policy, ns */
export function clockRefusal(reading: ClockReading, limit: bigint): Refusal | null {
  if (reading.peers === 'disagree' && clockReason(reading.state) === null)
    return { reason: 'CLOCK_DISPUTED', detail: 'another clock of the cluster contradicts this one' };
  if (reading.isQuestioned === true && clockReason(reading.state) === null)
    return {
      reason: 'CLOCK_DISPUTED',
      detail:
        'an address of the reference contradicts this clock, and most others have not confirmed the clock yet',
    };
  switch (reading.state) {
    case 'synchronised':
    case 'holdover':
      return halfWidthOf(reading) > limit
        ? { reason: 'CLOCK_OUT_OF_TOLERANCE', detail: 'the bound of the clock exceeds the policy' }
        : null;
    case 'disrupted':
      return { reason: 'CLOCK_DISRUPTED', detail: 'the clock was disrupted' };
    case 'quarantined':
      return { reason: 'CLOCK_QUARANTINED', detail: 'the clock waits for an operator' };
    case 'outOfTolerance':
      return { reason: 'CLOCK_OUT_OF_TOLERANCE', detail: 'the clock is out of tolerance' };
    case 'unsynchronised':
    case 'acquiring':
      return { reason: 'CLOCK_NOT_SYNCHRONISED', detail: 'the clock is not synchronised yet' };
  }
}
