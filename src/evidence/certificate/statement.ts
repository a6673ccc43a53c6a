/**
 * The time-audit statement: what a Time Assessment Authority certifies about one audit of one clock, in DER of our own
 * extensible schema (docs/reference/formats.md). A statement has exactly one encoding, and one that contradicts itself is neither
 * encoded nor decoded.
 */

import { clockStates, durNs, leapStates, taiNs } from '#base/time/types.js';
import { concat } from '#base/bytes.js';
import { DerError, DerReader, Tag, context, explicit, retag, sequence } from '#base/der.js';
import {
  count,
  decodeWhole,
  enclosed,
  fields,
  flag,
  int64,
  objectId,
  octets,
  oneOf,
  record,
  text,
  type DerCodec,
} from '#base/der-codec.js';
import { taaOids } from '#base/oids.js';
import { clockConfirmation } from './confirmation.js';
import { outageCodec } from './outage.js';
import { requireConsistent } from './statement-consistency.js';
import {
  StatementError,
  verdicts,
  type Difference,
  type LabelledInstant,
  type StatementExtension,
  type TimeAuditStatement,
} from './statement-facts.js';
import { tokenAuditCodec } from './token-audit.js';

export {
  StatementError,
  differenceOf,
  midpoint,
  type Difference,
  type LabelledInstant,
  type StatementErrorCode,
  type StatementExtension,
  type StatementVerdict,
  type TimeAuditStatement,
} from './statement-facts.js';

const statementVersion = 1;

// ---- the fields, in the order of the encoding -------------------------------------------------------------

const length = int64(durNs);
const difference = record<Difference>({ low: length, offset: length, high: length, uncertainty: length });
const instant = record<LabelledInstant>({ tai: int64(taiNs), utc: text });

const source: DerCodec<TimeAuditStatement['source']> = enclosed({
  write: ({ oid, name }) => concat([...(oid === null ? [] : [objectId.write(oid)]), text.write(name)]),
  read: (reader) => ({
    oid: reader.nextTag === Tag.oid ? objectId.read(reader) : null,
    name: text.read(reader),
  }),
});

const distinguishedName: DerCodec<string | null> = {
  write: (name) => (name === null ? new Uint8Array(0) : retag(context(0, false), text.write(name))),
  read: (reader) => {
    const name = reader.optional(context(0, false));
    return name === undefined ? null : text.read(new DerReader(retag(Tag.utf8String, name.bytes)));
  },
};

type Legs = TimeAuditStatement['legs'];
const sampling = fields<Pick<Legs['tsaMinusTaa'], 'delay' | 'samples' | 'timescale'>>({
  delay: length,
  samples: count,
  timescale: oneOf(['tai', 'utc']),
});
const tsaMinusTaa: DerCodec<Legs['tsaMinusTaa']> = enclosed({
  write: (leg) => concat([difference.write(leg), sampling.write(leg)]),
  read: (reader) => ({ ...difference.read(reader), ...sampling.read(reader) }),
});

const extension: DerCodec<StatementExtension> = enclosed({
  write: ({ oid, critical, value }) =>
    concat([objectId.write(oid), ...(critical ? [flag.write(true)] : []), octets.write(value)]),
  read: (reader) => {
    const oid = objectId.read(reader);
    const critical = reader.nextTag === Tag.boolean;
    if (critical && !flag.read(reader)) throw new DerError('a default value is encoded');
    return { oid, critical, value: octets.read(reader) };
  },
});

const extensions: DerCodec<readonly StatementExtension[]> = {
  write: (all) => (all.length === 0 ? new Uint8Array(0) : explicit(0, sequence(...all.map(extension.write)))),
  read: (reader) => {
    const wrapper = reader.intoOptional(context(0, true));
    if (wrapper === undefined) return [];
    const list = wrapper.into(Tag.sequence);
    wrapper.end();
    const found: StatementExtension[] = [];
    while (!list.done) found.push(extension.read(list));
    if (found.length === 0) throw new DerError('an empty list of extensions is encoded');
    return found;
  },
};

const contents = fields<Omit<TimeAuditStatement, 'confirmation' | 'tokenAudit' | 'outage'>>({
  clusterId: text,
  policy: record({ oid: objectId, version: count }),
  serial: count,
  measurementLeafHash: octets,
  source,
  auditor: record({ node: text, site: text }),
  audited: record({ device: text, subscriber: text, distinguishedName }),
  sequence: count,
  measuredAt: record({ earliest: int64(taiNs), latest: int64(taiNs), taiMinusUtc: int64(Number), utc: text }),
  result: difference,
  legs: fields({ tsaMinusTaa, taaMinusUtc: difference }),
  limits: record({ offset: length, delay: length }),
  verdict: oneOf(verdicts),
  assumptions: record({ rhoPpb: count }),
  clock: record({ state: oneOf(clockStates), epoch: count, leap: oneOf(leapStates), unmonitored: flag }),
  validity: record({ from: instant, to: instant }),
  lease: length,
  extensions,
});

// ---- encoding and decoding --------------------------------------------------------------------------------

/** DER of a statement; equal statements give equal bytes. @throws StatementError when it contradicts itself */
export function encodeStatement(statement: TimeAuditStatement): Uint8Array {
  requireConsistent(statement);
  const { confirmation, tokenAudit, outage } = statement;
  // The extensions that are known here come first and in this order, so that a statement has one encoding.
  const own = [
    confirmation && { oid: taaOids.clockConfirmation, value: clockConfirmation.write(confirmation) },
    tokenAudit && { oid: taaOids.tokenAudit, value: tokenAuditCodec.write(tokenAudit) },
    outage && { oid: taaOids.referenceOutage, value: outageCodec.write(outage) },
  ].flatMap((known) => (known ? [{ ...known, critical: false }] : []));
  const all = { ...statement, extensions: [...own, ...statement.extensions] };
  return sequence(count.write(statementVersion), contents.write(all));
}

/**
 * Decodes a statement. Its signature is not checked here: see `verifyStatement`.
 * @param der exactly what `encodeStatement` would have written
 * @param understood OIDs of critical extensions that the caller will honour; any other one refuses the statement
 * @throws StatementError
 */
export function decodeStatement(der: Uint8Array, understood: readonly string[] = []): TimeAuditStatement {
  const statement = asStatementError(() => readStatement(der));
  requireConsistent(statement);
  const foreign = statement.extensions.find(
    ({ oid: name, critical }) => critical && !understood.includes(name),
  );
  if (foreign) {
    throw new StatementError(
      'UNKNOWN_CRITICAL_EXTENSION',
      `the statement has a critical extension ${foreign.oid} that is not understood here; verify it with a newer version`,
    );
  }
  return statement;
}

function readStatement(der: Uint8Array): TimeAuditStatement {
  const reader = DerReader.whole(der, Tag.sequence);
  const version = reader.integer();
  if (version !== BigInt(statementVersion)) {
    throw new StatementError(
      'STATEMENT_VERSION',
      `the statement has version ${version.toString()}, known is ${statementVersion}; verify it with a newer version`,
    );
  }
  const statement = contents.read(reader);
  reader.end();
  const [confirmation, rest] = takeExtension(
    statement.extensions,
    taaOids.clockConfirmation,
    clockConfirmation,
  );
  const [tokenAudit, later] = takeExtension(rest, taaOids.tokenAudit, tokenAuditCodec);
  const [outage, others] = takeExtension(later, taaOids.referenceOutage, outageCodec);
  const known = { confirmation, ...(tokenAudit && { tokenAudit }), ...(outage && { outage }) };
  return { ...statement, ...known, extensions: others };
}

/** Decodes the first extension if it has this identifier. @returns its value or null, and the remaining extensions */
function takeExtension<T>(
  all: readonly StatementExtension[],
  oid: string,
  codec: DerCodec<T>,
): readonly [T | null, readonly StatementExtension[]] {
  const [first, ...others] = all;
  if (first?.oid !== oid) return [null, all];
  if (first.critical) throw new DerError(`the extension ${oid} is marked as critical`);
  return [decodeWhole(codec, first.value), others];
}

function asStatementError<T>(read: () => T): T {
  try {
    return read();
  } catch (cause) {
    if (!(cause instanceof DerError)) throw cause;
    throw new StatementError('STATEMENT_MALFORMED', `not a time-audit statement: ${cause.message}`, {
      cause,
    });
  }
}
