import test from 'ava';
import { readMap } from '#base/cbor-reader.js';
import type { CborMap, CborValue } from '#base/cbor.js';
import { extremeEdits } from '../../support/state-machine/extremes/field-values.js';

test('the generator of commands finds the limits, the choices and the absent fields of a declaration', (t) => {
  const read = (map: CborMap): void =>
    readMap(map, 'body', (body) => {
      body.uint('count', 777);
      body.text('name', { min: 1, max: 5 });
      body.optionalMap('period', (period) => [period.int64('since'), period.oneOf('scale', ['tai', 'utc'])]);
    });
  const edits = extremeEdits(
    new Map<string, CborValue>([
      ['count', 5],
      ['name', 'a'],
    ]),
    read,
  ).flat();
  const valuesOf = (field: string) =>
    edits.flatMap(({ path, value }) => (path.join('.') === field ? [value] : []));
  t.deepEqual(valuesOf('count'), [0, 777, 1]);
  t.deepEqual(valuesOf('name'), ['aaaaa', 'a監監監監']);
  t.deepEqual(valuesOf('period.scale'), ['utc']);
  t.deepEqual(valuesOf('period.since').slice(0, 2), [-(1n << 63n), (1n << 63n) - 1n]);
});
