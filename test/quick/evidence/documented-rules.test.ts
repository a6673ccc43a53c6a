/** Tests that docs/reference/formats.md lists the rules for the answer about a token with the same names and in the same order as the code. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { reasonRules } from '#evidence/answer/covered-reason.js';
import * as lists from '#evidence/moment/rules/index.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { namesOf } from '../../support/evidence/rules.js';

const formats = readFileSync(join(findPackageRoot(), 'docs/reference/formats.md'), 'utf8');

/** The first column of each table whose first heading is "rule". */
const tables = formats
  .split('\n\n')
  .filter((block) => block.startsWith('| rule |'))
  .map((table) => [...table.matchAll(/^\| `(\w+)` \|/gm)].map(([, name]) => name));

for (const [list, rules] of Object.entries({ ...lists, reasonRules }))
  test(`formats.md has a table of the ${list}, in their order`, (t) => {
    const names = namesOf(rules);
    t.deepEqual<unknown, unknown>(
      tables.find((table) => table.some((name) => names.includes(name ?? ''))),
      names,
    );
  });
