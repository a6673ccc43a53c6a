import test from 'ava';
import { stalePages } from '../../support/generated-pages.js';

test('the pages of docs/ that list what the programs know are current (npm run generate writes them)', async (t) => {
  t.deepEqual(
    await stalePages('pages.js', 'referencePages'),
    [],
    'Run npm run generate, and commit these pages',
  );
});
