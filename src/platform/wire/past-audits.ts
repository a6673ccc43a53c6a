/**
 * Encodes the response to ListAudits. One device has some 43,000 audits a month, so the node encodes them with a hand-written
 * codec, in the thread that found them. Clients decode them like any other message.
 */

import type { DurNs, TaiNs } from '#base/time/types.js';
import type { StatementVerdict } from '#evidence/certificate/statement-facts.js';
import { MessageWriter } from './encoding/message-writer.js';

/** The longest period that a subscriber may ask for in one call. */
export const OWN_AUDITS_DAYS = 92;

/** One audit in our own types: the rows of src/reporting/history have these fields. */
export interface PastAuditMessage {
  readonly sequence: number;
  readonly leaf: number;
  readonly node: string;
  readonly found: {
    readonly earliest: TaiNs;
    readonly latest: TaiNs;
    readonly low: DurNs;
    readonly high: DurNs;
  } | null;
  readonly verdict: StatementVerdict;
  readonly reason: string;
  readonly limit: DurNs;
  readonly interval: DurNs;
  readonly lease: DurNs;
  readonly certificateLife: DurNs;
  readonly policyVersion: number;
  readonly unitKey: string;
  readonly recorded: TaiNs;
  readonly taiMinusUtc: number;
  readonly end: EndMessage | null;
}

type EndMessage =
  | { readonly kind: 'certified'; readonly leaf: number; readonly recorded: TaiNs }
  | { readonly kind: 'voided'; readonly leaf: number; readonly recorded: TaiNs; readonly reason: string };

const verdictNumbers: Readonly<Record<StatementVerdict, number>> = { pass: 1, fail: 2, inconclusive: 3 };

/**
 * Encodes a ListAuditsResponse.
 * @param find calls `found` for each audit, and returns where the next page begins, or null after the last page
 */
export function encodePastAudits(
  size: number,
  find: (found: (audit: PastAuditMessage) => void) => number | null,
): Uint8Array {
  const writer = new MessageWriter();
  const policyFields = new PolicyFieldsWriter();
  const next = find((audit) => writeAudit(writer, audit, policyFields));
  return writer
    .integer(2, next ?? 0)
    .integer(3, size)
    .finish();
}

/** Most audits have the same verdict and policy as the previous one, so its encoded fields are copied. */
class PolicyFieldsWriter {
  #last: { readonly audit: PastAuditMessage; readonly start: number; readonly end: number } | null = null;

  write(writer: MessageWriter, audit: PastAuditMessage): void {
    const last = this.#last;
    if (last !== null && haveSamePolicyFields(last.audit, audit)) {
      writer.repeatRange(last.start, last.end);
      return;
    }
    const start = writer.length;
    writePolicyFields(writer, audit);
    this.#last = { audit, start, end: writer.length };
  }
}

const haveSamePolicyFields = (a: PastAuditMessage, b: PastAuditMessage): boolean =>
  a.verdict === b.verdict &&
  a.reason === b.reason &&
  a.limit === b.limit &&
  a.interval === b.interval &&
  a.lease === b.lease &&
  a.certificateLife === b.certificateLife &&
  a.policyVersion === b.policyVersion;

function writePolicyFields(writer: MessageWriter, audit: PastAuditMessage): void {
  writer
    .integer(5, verdictNumbers[audit.verdict])
    .text(6, audit.reason)
    .long(7, audit.limit)
    .long(8, audit.interval)
    .long(9, audit.lease)
    .long(10, audit.certificateLife)
    .integer(11, audit.policyVersion);
}

function writeAudit(writer: MessageWriter, audit: PastAuditMessage, policyFields: PolicyFieldsWriter): void {
  const { found, end } = audit;
  const whole = writer.begin(1);
  writer.integer(1, audit.sequence).integer(2, audit.leaf).text(3, audit.node);
  if (found !== null) {
    const part = writer.begin(4);
    writer.long(1, found.earliest).long(2, found.latest).long(3, found.low).long(4, found.high).end(part);
  }
  policyFields.write(writer, audit);
  writer.long(12, audit.recorded).integer(13, zigzag(audit.taiMinusUtc));
  if (end !== null) {
    const part = writer.begin(14);
    writer.integer(1, end.leaf).long(2, end.recorded);
    writer.text(3, end.kind === 'voided' ? end.reason : '').end(part);
  }
  writer.text(15, audit.unitKey).end(whole);
}

/** The ZigZag encoding of an sint32. */
const zigzag = (value: number): number => (value < 0 ? -2 * value - 1 : 2 * value);
