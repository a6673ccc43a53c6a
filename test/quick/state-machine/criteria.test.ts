/** Tests that the guides state the retention periods of records correctly. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { recordTypes } from '#state-machine/records.js';
import { findPackageRoot } from '#platform/files/package-root.js';

test('the guides for auditors name the records that may go before ten years', (t) => {
  const sooner = Object.entries(recordTypes)
    .filter(([, { retention }]) => retention === 'operation' || retention === 'access')
    .map(([type, { retention }]) => `${retention} ${type}`);
  for (const document of ['guides/audit/archiving.md', 'ja/audit/archiving.md']) {
    const text = readFileSync(join(findPackageRoot(), 'docs', document), 'utf8');
    const rows = [...text.matchAll(/^\| `(operation|access)` \| \d \| (.*) \|$/gm)];
    const named = rows.flatMap(([, retention = '', records = '']) =>
      [...records.matchAll(/`(\w+)`/g)].map(([, type = '']) => `${retention} ${type}`),
    );
    t.deepEqual(named.sort(), sooner.sort(), document);
  }
});
