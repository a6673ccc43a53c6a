/**
 * Validates a history of clients' operations that another tool has recorded. Every operation must have the documented shape, because the
 * linearizability checker would draw no conclusion from an operation with a misspelt field, and so could pass a faulty history.
 */

import { check } from './checker.js';
import { parseHistory } from './history.js';
import type { History, Operation } from './history.js';

type Kind = 'text' | 'whole number' | 'true or false';
type Shape = Readonly<Record<string, Kind>>;

const call: Shape = {
  process: 'whole number',
  node: 'text',
  called: 'whole number',
  returned: 'whole number',
};
const why: Shape = { reason: 'text' };

interface OperationShape {
  readonly fields: Shape;
  readonly outcomes: Readonly<Record<string, Shape>>;
}

const shapes: Readonly<Record<Operation['operation'], OperationShape>> = {
  append: {
    fields: { ...call, id: 'text' },
    outcomes: { ok: { index: 'whole number' }, refused: why, unknown: why },
  },
  read: {
    fields: { ...call, index: 'whole number', linearizable: 'true or false' },
    outcomes: { record: { id: 'text' }, other: {}, nothing: {}, unknown: why },
  },
};

const is: Readonly<Record<Kind, (value: unknown) => boolean>> = {
  text: (value) => typeof value === 'string',
  'whole number': (value) => Number.isSafeInteger(value) && (value as number) >= 0,
  'true or false': (value) => typeof value === 'boolean',
};

const fieldsOf = (value: unknown): Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null ? { ...value } : {};

/** The entry of a table that a field names. @throws Error with the possible names */
function named<T>(table: Readonly<Record<string, T>>, name: unknown, field: string): T {
  const found = typeof name === 'string' && Object.hasOwn(table, name) ? table[name] : undefined;
  if (found !== undefined) return found;
  throw new Error(`\`${field}\` is ${JSON.stringify(name)}, not one of ${Object.keys(table).join(', ')}`);
}

function requireShape(shape: Shape, given: Readonly<Record<string, unknown>>, prefix = ''): void {
  for (const [name, kind] of Object.entries(shape)) {
    const value = given[name];
    if (!is[kind](value)) throw new Error(`\`${prefix}${name}\` is ${JSON.stringify(value)}, not ${kind}`);
  }
}

function requireOperation(value: unknown): void {
  const given = fieldsOf(value);
  const { fields, outcomes } = named(shapes, given['operation'], 'operation');
  requireShape(fields, given);
  const outcome = fieldsOf(given['outcome']);
  requireShape(named(outcomes, outcome['kind'], 'outcome.kind'), outcome, 'outcome.');
}

/** @throws Error that names the operation, counted from 1, and what is wrong with it */
export function parseForeignHistory(text: string): History {
  const history = parseHistory(text);
  for (const [at, operation] of history.operations.entries()) {
    try {
      requireOperation(operation);
    } catch (cause) {
      throw new Error(`operation ${at + 1}: ${(cause as Error).message}`, { cause });
    }
  }
  // What only several fields or operations together show; no cluster can be at fault.
  const malformed = check(history).find(({ rule }) => rule === 'malformed');
  if (malformed !== undefined) throw new Error(malformed.detail);
  return history;
}
