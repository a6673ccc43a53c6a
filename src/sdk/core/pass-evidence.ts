/**
 * Processes a passed audit: the receipt is verified, then stored, and only then does the interlock open. So a TSA never issues without
 * evidence on disk.
 */

import { min } from '#base/time/arithmetic.js';
import { messageOf } from '#base/thrown.js';
import { type MonoNs, NS_PER_S, durNs, monoNs } from '#base/time/types.js';
import type { OutcomeMessage } from '#platform/wire/messages.js';
import type { RequestedAudit } from './audit-schedule.js';
import { CertificateQueue } from './certificate-queue.js';
import type { Effects } from './effects.js';
import type { ClientPorts, VerifiedCertificate } from './events.js';
import type { Interlock } from './interlock.js';
import type { LiveSession } from './link/node-link.js';

export class PassEvidence {
  readonly #ports: Pick<ClientPorts, 'ownClock' | 'verify'>;
  readonly #interlock: Interlock;
  readonly #effects: Effects;
  readonly #certificates: CertificateQueue;

  constructor(ports: Pick<ClientPorts, 'ownClock' | 'verify'>, interlock: Interlock, effects: Effects) {
    this.#ports = ports;
    this.#interlock = interlock;
    this.#effects = effects;
    this.#certificates = new CertificateQueue((certificate) =>
      effects.add({ kind: 'storeCertificate', certificate }),
    );
  }

  tick(now: MonoNs): void {
    this.#certificates.tick(now);
  }

  /** The client was closed. */
  finish(): void {
    this.#certificates.finish();
  }

  /** @returns whether the receipt of a pass verifies. If so, it is being stored, and then opens the interlock */
  verifyAndStore(
    { device, node }: LiveSession,
    outcome: OutcomeMessage,
    audit: RequestedAudit,
    now: MonoNs,
  ): boolean {
    const { sequence } = outcome;
    try {
      const claim = { device, sequence, statements: audit.statements };
      const certificate = this.#ports.verify(outcome.receipt, claim);
      // A policy may have a lease longer than the life of a certificate, but every token must be covered by one.
      const covered = durNs(certificate.evidenceUntil - certificate.measuredAt);
      const lease = min(min(outcome.lease, certificate.lease), covered);
      const lost = this.#certificates.add({ certificate, audit, lease });
      if (lost !== null) this.#reportDropped(lost.certificate);
      const arrival = { node, requestedAt: audit.requestedAt, arrivedAt: now };
      this.#effects.add({ kind: 'watchLog', certificate, arrival });
      return true;
    } catch (cause) {
      const reason = messageOf(cause);
      this.#interlock.verificationFailed(`the receipt of audit ${sequence} does not verify: ${reason}`);
      this.#effects.error('VERIFICATION_FAILED', reason, false, cause);
      return false;
    }
  }

  stored(certificate: VerifiedCertificate, now: MonoNs): void {
    const pass = this.#certificates.stored();
    this.#effects.notify({ kind: 'certificate', certificate });
    if (pass === null) return;
    const { epoch, requestedAt, interval } = pass.audit;
    const { device, sequence } = certificate;
    const coversFrom = this.#coversFrom(certificate, now);
    this.#interlock.passVerified({
      epoch,
      requestedAt,
      lease: pass.lease,
      interval,
      device,
      sequence,
      coversFrom,
    });
  }

  notStored(cause: unknown, now: MonoNs): void {
    const lost = this.#certificates.notStored(now).map(({ certificate }) => certificate);
    const [first] = lost;
    if (first === undefined) {
      const why = `the certificate could not be stored: ${messageOf(cause)}`;
      if (this.#certificates.holds(this.#interlock.epoch)) this.#interlock.passNotStored(why);
      this.#effects.error('CERTIFICATE_NOT_STORED', why, true, cause);
      return;
    }
    const { device, sequence } = first;
    const which = `${lost.length} certificates of ${device}, from audit ${sequence} on, are dropped`;
    const remedy = `the next start fetches the latest of them, \`taactl cert get ${device} SEQUENCE\` any`;
    const detail = `the client was closed while the disk failed: ${which}; ${remedy}`;
    this.#effects.error('CERTIFICATE_NOT_STORED', detail, false, cause);
  }

  /**
   * The start of the first full second after the measurement and the certificate's record. A verifier counts the permission from the
   * record, and a token may state whole seconds only, so a token of the current second could seem to precede its permission.
   */
  #coversFrom({ measuredAt, recordedAt, low }: VerifiedCertificate, now: MonoNs): MonoNs {
    const own = this.#ports.ownClock();
    if (own === null) return monoNs(now + NS_PER_S);
    // The record exists, so a date in the future comes from a false reference that once moved cluster time ahead, perhaps by years.
    const isDatedAhead = recordedAt > own.tai - low + NS_PER_S;
    const from = isDatedAhead || recordedAt < measuredAt ? measuredAt : recordedAt;
    const wait = ((from + NS_PER_S - 1n) / NS_PER_S) * NS_PER_S - own.tai;
    return monoNs(now + (wait > 0n ? wait : 0n));
  }

  #reportDropped({ device, sequence }: VerifiedCertificate): void {
    const detail = `too many certificates wait for the disk, and that of audit ${sequence} is dropped`;
    const remedy = `the operator of the TAA can fetch it with \`taactl cert get ${device} ${sequence}\``;
    this.#effects.error('CERTIFICATE_NOT_STORED', `${detail}; ${remedy}`, false);
  }
}
