/** Tests that leases last as long as the README states. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import type { CborMap } from '#base/cbor.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { readYaml } from '#platform/files/yaml-text.js';
import { DEFAULT_LAB_POLICY } from '#lab/laboratory.js';

test('a lease lasts 180 s under the supplied policy, and 15 s in the laboratory', (t) => {
  const supplied = readFileSync(join(findPackageRoot(), 'deploy/policy.yaml'), 'utf8');
  t.like(readYaml(supplied).value, { audit: { lease: '180s' } });
  t.is(Number((DEFAULT_LAB_POLICY.get('audit') as CborMap).get('lease')), 15e9);
});
