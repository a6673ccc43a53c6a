import test from 'ava';
import { checkPage } from '#verifier/pages/pages.js';

test('the verification page names its own licence before those of its packages', (t) => {
  t.is(/Apache License, Version 2\.0|MIT License/.exec(checkPage())?.[0], 'Apache License, Version 2.0');
});
