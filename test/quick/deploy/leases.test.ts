/** The leases that the README states. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import type { CborMap } from '#base/cbor.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { readYaml } from '#platform/files/yaml-text.js';
import { LAB_POLICY } from '#lab/laboratory.js';

test('a lease lasts 180 s under the supplied policy, and 3 s in the laboratory', (t) => {
  const supplied = readFileSync(join(findPackageRoot(), 'deploy/policy.yaml'), 'utf8');
  t.like(readYaml(supplied).value, { audit: { lease: '180s' } });
  t.is(Number((LAB_POLICY.get('audit') as CborMap).get('lease')), 3e9);
});
