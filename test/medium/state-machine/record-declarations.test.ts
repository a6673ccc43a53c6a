/** Tests that the declarations of the record types match the records that are written, and that the compiler and the record parsers enforce them. */

import test from 'ava';
import { ApplyContext } from '#state-machine/apply-context.js';
import { orderKind } from '#state-machine/orders/kind.js';
import { headFields } from '#state-machine/records/declaration.js';
import type { FieldTable } from '#state-machine/records/fields.js';
import {
  commonOf,
  fieldsOf,
  recordAs,
  recordTypes,
  strictFieldsOf,
  type RecordType,
} from '#state-machine/records/index.js';
import { accept } from '#state-machine/refusals.js';
import { isMap } from '#base/cbor-reader.js';
import { CborError, decode, encode, type CborInput, type CborMap, type CborValue } from '#base/cbor.js';
import { orderFormat, uint } from '#evidence/order-fields.js';
import { goldenStories } from '../../support/state-machine/recorded-story.js';
import { runSeed } from '../../support/simulation/world.js';
import { releasedVersions } from '../../support/cluster/builds/released-program.js';

const mapOf = (value: CborInput): CborMap => decode(encode(value)) as CborMap;

function misfitsOf(fields: FieldTable, map: CborMap, version: number, path: string): string[] {
  const undeclared = [...map.keys()]
    .filter((key) => !(key in fields))
    .map((key) => `${path}.${key} is undeclared`);
  const wrong = Object.entries(fields).flatMap(([key, field]) => {
    const value = map.get(key);
    const at = `${path}.${key}`;
    if (value === undefined) return field.isOptional ? [] : [`${at} is missing`];
    if (field.read(value, at) === undefined) return [`${at} is no ${field.cbor}`];
    if ((field.since ?? 0) > version) return [`${at} exists in version ${version}`];
    const items: readonly CborValue[] = Array.isArray(value) ? value : [value];
    if (items.some((item) => field.values?.some((known) => known === item) === false))
      return [`${at} has an undeclared value`];
    return items.filter(isMap).flatMap((item) => misfitsOf(field.fields ?? {}, item, version, at));
  });
  return [...undeclared, ...wrong];
}

function misfitsIn(leaves: readonly Uint8Array[], version: number): string[] {
  const found = leaves.flatMap((leaf) => {
    const record = decode(leaf) as CborMap;
    const type = record.get('type') as RecordType;
    const { fields, since } = recordTypes[type];
    if (since > version) return [`${type} exists in version ${version}`];
    return misfitsOf({ ...headFields, ...fields }, record, version, type);
  });
  return [...new Set(found)];
}

for (const version of releasedVersions) {
  test(`every golden record of version ${version} fits its declaration exactly`, (t) => {
    const leaves = goldenStories(version).flatMap(({ story }) => story.records);
    t.true(leaves.length > 100);
    t.deepEqual(misfitsIn(leaves, version), []);
  });
}

test('every record of some simulated worlds fits its declaration exactly', (t) => {
  const leaves: Uint8Array[] = [];
  // A world does not hand out its log, so the records are collected where they are made.
  const record = Reflect.get(ApplyContext.prototype, 'record') as (
    this: ApplyContext,
    ...given: unknown[]
  ) => number;
  t.teardown(() => Reflect.set(ApplyContext.prototype, 'record', record));
  Reflect.set(ApplyContext.prototype, 'record', function (this: ApplyContext, ...given: unknown[]): number {
    const leaf = record.apply(this, given);
    leaves.push(...this.leaves.slice(-1));
    return leaf;
  });
  for (const seed of [1, 2, 3]) runSeed(seed);
  t.true(leaves.length > 100);
  t.deepEqual(misfitsIn(leaves, Infinity), []);
});

test('a tolerant reader gives undefined for a malformed field, and a strict one names leaf and field', (t) => {
  const record = mapOf({
    type: 'stopOrder',
    time: 5,
    device: 7,
    happened: { earliest: 'x', latest: 2 },
    later: 1,
  });
  const tolerant = fieldsOf('stopOrder', record);
  t.deepEqual(
    [
      tolerant.time,
      tolerant.device,
      tolerant.has('device'),
      tolerant.happened?.earliest,
      tolerant.happened?.latest,
    ],
    [5n, undefined, true, undefined, 2n],
  );
  t.is(recordAs('stopRelease', record), null);
  t.is(commonOf(null).type, undefined);
  const strict = strictFieldsOf('stopOrder', record, 9);
  t.is(strict.service, undefined);
  t.throws(() => strict.reason, { instanceOf: CborError, message: /missingKey at leaf 9\.reason/ });
  t.throws(() => strict.happened?.earliest, {
    instanceOf: CborError,
    message: /wrongType at leaf 9\.happened\.earliest/,
  });
});

/** Never called: the build fails if one of the marked lines compiles. */
export function misuse(context: ApplyContext, record: CborMap, run: Uint8Array): unknown {
  const extra = { rum: run };
  const happened = { earliest: 0n, latest: 0n, best: 0n };
  // @ts-expect-error A key is missing.
  context.record('nodeStopping', {});
  // @ts-expect-error A value has the wrong type.
  context.record('nodeStopping', { run: 'text' });
  // @ts-expect-error A spread brings an undeclared key.
  context.record('nodeStopping', { run, ...extra });
  // @ts-expect-error A nested map has an undeclared key.
  context.record('diverged', { detail: '', happened });

  const format = orderFormat('example', { version: uint() });
  const rules = { roles: [], approval: 'routine', record: 'versionRaised' } as const;
  orderKind(format, {
    ...rules,
    // @ts-expect-error The record of an order has an undeclared key.
    recordFields: ({ version }) => ({ version, verson: version }),
    apply: () => accept(null),
  });
  orderKind(format, {
    ...rules,
    // @ts-expect-error The record of an order has a value of the wrong type.
    recordFields: ({ version }) => ({ version: String(version) }),
    apply: () => accept(null),
  });
  orderKind(format, {
    ...rules,
    recordFields: () => ({}),
    // @ts-expect-error Neither `repeats` nor the effect gives `version`.
    apply: (_context, _order, given) => accept(given.record()),
  });
  // @ts-expect-error A reader has no undeclared field.
  return fieldsOf('nodeStopping', record).rum;
}
