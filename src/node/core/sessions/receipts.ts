/**
 * Builds receipts: a certificate with the proof that a published checkpoint contains its records. Each receipt is built anew against the
 * newest checkpoint; the certificate's bytes never change.
 */

import type { Ledger } from '#audit/ledger.js';
import type { StateMachine } from '#state-machine/api.js';
import type { StatementCodec } from '#state-machine/audits/statements.js';
import { encodeReceipt, type ProvenLeaf } from '#evidence/log/receipt.js';
import { encodeRecordProof } from '#evidence/log/record-proof.js';
import type { AuditSummary } from '#state-machine/audits/summary.js';
import { readCertificateRecord } from '#evidence/log/audit-records.js';
import type { ContainedFaults } from '../health/contained-faults.js';

/** Where the newest published checkpoint is found. */
export interface PublishedCheckpoint {
  readonly newest: () => { readonly size: number; readonly note: Uint8Array } | null;
}

type Done<T> = (error: Error | null, value?: T) => void;

/** The certificate has no receipt (yet): it was never issued, or no published checkpoint covers its record. */
export class NoReceiptError extends Error {
  override readonly name = 'NoReceiptError';
  readonly code = 'NOT_YET_PUBLISHED';
}

export class Receipts {
  readonly #stateMachine: StateMachine;
  readonly #ledger: Ledger;
  readonly #published: PublishedCheckpoint;
  readonly #codec: Pick<StatementCodec, 'signerOf'>;
  readonly #faults: ContainedFaults;

  constructor(
    stateMachine: StateMachine,
    ledger: Ledger,
    published: PublishedCheckpoint,
    codec: Pick<StatementCodec, 'signerOf'>,
    faults: ContainedFaults,
  ) {
    this.#stateMachine = stateMachine;
    this.#ledger = ledger;
    this.#published = published;
    this.#codec = codec;
    this.#faults = faults;
  }

  of(audit: AuditSummary, done: Done<Uint8Array>): void {
    const { outcome } = audit;
    if (outcome?.kind !== 'certified') {
      done(new NoReceiptError(`audit ${audit.sequence} of ${audit.device} has no certificate`));
      return;
    }
    const checkpoint = this.#published.newest();
    if (checkpoint === null || checkpoint.size <= outcome.leaf) {
      done(new NoReceiptError(`no published checkpoint covers leaf ${outcome.leaf} yet`));
      return;
    }
    const members = this.#stateMachine.membershipSteps(checkpoint.size);
    this.#prove(audit.leaf, checkpoint.size, (error, measurement) => {
      if (error !== null || measurement === undefined) {
        done(error);
        return;
      }
      this.#prove(outcome.leaf, checkpoint.size, (failed, issuance) => {
        if (failed !== null || issuance === undefined) {
          done(failed);
          return;
        }
        this.#encode(`a receipt for ${audit.device}`, done, () => {
          const certificate = readCertificateRecord(issuance.leaf)?.der;
          if (certificate === undefined)
            throw new Error(`leaf ${outcome.leaf} is not the record of a certificate`);
          return encodeReceipt({
            issuance,
            measurement,
            checkpoint: checkpoint.note,
            certificate,
            // The node may have another issuing certificate by now, or be no member any more.
            chain: [this.#codec.signerOf(certificate)],
            policyVersion: audit.policyVersion,
            ...(members.length === 0 ? {} : { members }),
          });
        });
      });
    });
  }

  /** The proof for TSAs that the record at this leaf is in the log. Fails until a published checkpoint covers it. */
  ofRecord(leaf: number, done: Done<Uint8Array>): void {
    const checkpoint = this.#published.newest();
    if (checkpoint === null || checkpoint.size <= leaf) {
      done(new NoReceiptError(`no published checkpoint covers leaf ${leaf} yet`));
      return;
    }
    const members = this.#stateMachine.membershipSteps(checkpoint.size);
    this.#prove(leaf, checkpoint.size, (error, record) => {
      if (error !== null || record === undefined) done(error);
      else
        this.#encode('the proof of a record for a TSA', done, () =>
          encodeRecordProof({ checkpoint: checkpoint.note, members, record }),
        );
    });
  }

  /** Runs on the stack of a read, outside the session or query that has asked. */
  #encode(name: string, done: Done<Uint8Array>, encode: () => Uint8Array): void {
    const bytes = this.#faults.attempt({ name, consequence: 'The client got an error instead' }, encode);
    if (bytes === null) done(new Error(`${name} cannot be made`));
    else done(null, bytes);
  }

  #prove(index: number, size: number, done: Done<ProvenLeaf>): void {
    this.#ledger.leaf(index, (error, leaf) => {
      if (error !== null || leaf === undefined) {
        done(error);
        return;
      }
      this.#ledger.inclusionProof(index, size, (failed, path) => {
        if (failed !== null || path === undefined) done(failed);
        else done(null, { leaf, index, path });
      });
    });
  }
}
