/** Tests that every call, field and value in proto/ has a comment, and every quantity a unit, because some developers have no other documentation. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { findPackageRoot } from '#platform/files/package-root.js';

const folder = join(findPackageRoot(), 'proto/taa/v1');

/** A call, a field, or a value of an enum; the zero of each enum is "not set" and needs no comment. */
const declaration = /^(?:rpc (\w+)\(|(?:repeated |optional )?[\w.]+ (\w+) = \d+;|([A-Z0-9_]+) = [1-9]\d*;)/;
const quantity = /_(?:ns|s|ppb)$/;

/** What lacks a comment of its own, directly above it, or a unit in it. */
function undocumented(proto: string): readonly string[] {
  const found: string[] = [];
  let comment = '';
  for (const line of proto.split('\n').map((text) => text.trim())) {
    const name = declaration.exec(line)?.slice(1).find(Boolean);
    if (name !== undefined && comment === '') found.push(`${name} has no comment`);
    else if (name !== undefined && quantity.test(name) && !comment.includes('Unit: '))
      found.push(`${name} has no unit`);
    comment = line.startsWith('//') ? `${comment} ${line.slice(2).trim()}`.trim() : '';
  }
  return found;
}

for (const name of readdirSync(folder)) {
  test(`${name} explains every call, field and value`, (t) => {
    t.deepEqual(undocumented(readFileSync(join(folder, name), 'utf8')), []);
  });
}

test('a proto element without a comment is found', (t) => {
  const proto = `
    service S {
      rpc Ask(Question) returns (Answer);
    }
    enum E {
      E_UNSPECIFIED = 0;
      E_ONE = 1;
    }
    message M {
      // Both ends of an interval. Unit: ns.
      int64 low_ns = 1;
      int64 high_ns = 2;
      // How long it took.
      int64 delay_ns = 3;
      //
      repeated taa.v1.Instant instants = 4;
      oneof message {
        Hello hello = 5;
      }
    }`;
  t.deepEqual(undocumented(proto), [
    'Ask has no comment',
    'E_ONE has no comment',
    'high_ns has no comment',
    'delay_ns has no unit',
    'instants has no comment',
    'hello has no comment',
  ]);
});
