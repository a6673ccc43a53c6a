import { LeapTableError, parseLeapTable, type LeapTable } from '#base/time/leap-table.js';
import { orderFormat, text } from '#evidence/order-fields.js';
import { fileRulesOf, latin1 } from '../file-rules.js';
import { accept, refuse } from '../refusals.js';
import { details } from './fields.js';
import { orderKind } from './kind.js';

/** Approves a leap-seconds.list, the detached body. Every node parses it itself, from the bytes whose hash was signed. */
export const approveLeapTable = orderKind(
  orderFormat('approveLeapTable', {
    details,
    /** E.g. IERS Bulletin C 73. */
    source: text({ min: 1, max: 128 }),
  }),
  {
    notes: { details: 'a leap-seconds.list' },
    roles: ['admin'],
    approval: 'permits',
    record: 'leapTable',
    recordFields: (order) => ({ details: order.details, source: order.source }),
    details: (order) => order.details,
    apply: (context, { source }, { body, record }) => {
      const read = readTable(body, source, context.state.version);
      if (typeof read === 'string') return refuse('LEAP_TABLE_INVALID', read);
      const { table: approved, entries } = context.state.leap;
      if (approved !== null && read.updatedPosix < approved.updated) return refuse('LEAP_TABLE_OLDER');
      const table = {
        hash: read.hash,
        updated: read.updatedPosix,
        expires: read.expiresPosix,
        taiMinusUtc: (read.entries.at(-1) ?? read.entries[0]).taiMinusUtc,
      };
      const leaf = record(table);
      context.state.leap = { table: { ...table, source, leaf }, entries };
      context.events.push({ kind: 'leapChanged' });
      return accept(leaf);
    },
  },
);

/** The table, or why the file is refused. */
function readTable(file: Uint8Array, source: string, version: number): LeapTable | string {
  try {
    return parseLeapTable(latin1(file), source, fileRulesOf(version));
  } catch (error) {
    if (error instanceof LeapTableError) return error.message.slice(0, 300);
    throw error;
  }
}
