/**
 * Checks that every certificate which a simulated TSA receives is committed and published. The certificate is verified from the genesis
 * alone, as an auditor would do, and is compared with every simulated disk.
 */
import { checkpointPolicy, logOrigin } from '#evidence/log/checkpoint-policy.js';
import type { Genesis } from '#evidence/genesis.js';
import { clientStatementOf } from '#evidence/log/audit-records.js';
import { CborError } from '#base/cbor.js';
import { membershipTrust, type MembershipTrust } from '#evidence/members/membership-chain.js';
import { decodeReceipt, verifyReceipt } from '#evidence/log/receipt.js';
import { decodeStatement } from '#evidence/certificate/statement.js';
import type { OutcomeMessage } from '#platform/wire/messages.js';
import { Violation } from '../violation.js';
import { readStatement, simulatedVerifier } from '../environment/signatures.js';

/** The readings, signed by the device, that the certified measurement rests on; null if the receipt names none. */
export function readingsBehind(receipt: Uint8Array): Uint8Array | null {
  try {
    return clientStatementOf(decodeReceipt(receipt).measurement.leaf);
  } catch (error) {
    if (error instanceof CborError) return null;
    throw error;
  }
}

export class EvidenceCheck {
  /** Certificates by what they say confirmed them. */
  readonly confirmed = { reference: 0, peers: 0 };
  readonly #policy: ReturnType<typeof checkpointPolicy>;
  readonly #membership: MembershipTrust;

  constructor(genesis: Genesis) {
    this.#policy = checkpointPolicy({
      origin: logOrigin(genesis.clusterId),
      nodes: genesis.members.map(({ id, site, logKey }) => ({ name: id, site, key: logKey })),
      ...genesis.trust,
    });
    this.#membership = membershipTrust(genesis);
  }

  /** @throws Violation ReleasedIsPublished, CertificateMatches */
  released(outcome: OutcomeMessage, device: string): void {
    const trust = { policy: this.#policy, verifier: simulatedVerifier, membership: this.#membership };
    const first = verifyReceipt(outcome.receipt, trust);
    if (!first.ok) throw new Violation('ReleasedIsPublished', first.detail);
    const parts = readStatement(first.bundle.certificate);
    if (parts === null) throw new Violation('CertificateMatches', 'the certificate cannot be read');
    const statement = decodeStatement(parts.content);
    const verdict = verifyReceipt(outcome.receipt, trust, statement.auditor.node);
    if (!verdict.ok) throw new Violation('ReleasedIsPublished', verdict.detail);
    const agrees =
      statement.serial === first.bundle.measurement.index &&
      statement.sequence === outcome.sequence &&
      statement.audited.device === device &&
      statement.result.low === outcome.low &&
      statement.result.high === outcome.high &&
      statement.verdict === 'pass';
    if (!agrees) throw new Violation('CertificateMatches', `certificate of ${device}/${outcome.sequence}`);
    if (statement.confirmation !== null) this.confirmed[statement.confirmation.by] += 1;
  }
}
