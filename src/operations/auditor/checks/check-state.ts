/**
 * Saves and restores everything that the checks of a log remember, for `audit verify --state`. A check has no code of its own for this, so
 * a new field cannot be forgotten: every property that is reachable from `RecordChecks` is saved. That imposes two rules on checks:
 *
 * - Fields are declared `private`, not with `#`, which would hide them. A test looks for such fields.
 * - A field holds either plain data (primitives, bytes, arrays, plain objects, `Map`, `Set`) or another check that the constructor creates.
 *   Saving anything else throws. Verifiers and caches are passed as arguments, or belong to the module.
 */

import { deserialize, serialize } from 'node:v8';

type Fields = Record<string, unknown>;

/** One serialisation covers all checks, so values that two fields share are still shared after `restoreChecks`. @throws TypeError */
export const saveChecks = (checks: object): Uint8Array => serialize(fieldsToSave(checks, 'checks'));

/**
 * @param checks newly constructed, from the same genesis
 * @param saved what `saveChecks` of this very program returned
 */
export function restoreChecks(checks: object, saved: Uint8Array): void {
  assignFields(checks as Fields, deserialize(saved) as Fields);
}

/** Whether a value is an instance of a class of ours, as opposed to plain data. */
export const isCheck = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && contentsOf(value) === null;

function fieldsToSave(check: object, path: string): Fields {
  const fields: Fields = {};
  for (const [name, value] of Object.entries(check) as [string, unknown][]) {
    if (!isCheck(value)) requirePlainData(value, `${path}.${name}`, new Set());
    fields[name] = isCheck(value) ? new SavedCheck(fieldsToSave(value, `${path}.${name}`)) : value;
  }
  return fields;
}

/** Marks the fields of a nested check. The serialisation keeps the property and drops the class. */
class SavedCheck {
  readonly fieldsOfCheck: Fields;

  constructor(fields: Fields) {
    this.fieldsOfCheck = fields;
  }
}

function assignFields(check: Fields, saved: Fields): void {
  for (const [name, value] of Object.entries(saved)) {
    const nested = (value as Partial<SavedCheck> | null | undefined)?.fieldsOfCheck;
    const own = check[name];
    if (nested === undefined) check[name] = value;
    else if (isCheck(own)) assignFields(own, nested);
    else throw new TypeError(`the check in ${name} cannot be restored, because no constructor creates it`);
  }
}

/** The serialisation would silently turn an instance of a class into a plain object without its methods. */
function requirePlainData(value: unknown, path: string, seen: Set<unknown>): void {
  if (typeof value === 'function') throw new TypeError(`${path} holds a function, which cannot be saved`);
  if (typeof value !== 'object' || value === null || seen.has(value)) return;
  seen.add(value);
  const contents = contentsOf(value);
  if (contents === null)
    throw new TypeError(
      `${path} holds a ${value.constructor.name}, which is not plain data and cannot be saved`,
    );
  for (const inner of contents) requirePlainData(inner, path, seen);
}

/** The values inside plain data; null for an instance of any other class. */
function contentsOf(value: object): Iterable<unknown> | null {
  if (value instanceof Uint8Array) return [];
  if (Array.isArray(value) || value instanceof Set || value instanceof Map) return value as Iterable<unknown>;
  return Object.getPrototypeOf(value) === Object.prototype ? Object.values(value) : null;
}
