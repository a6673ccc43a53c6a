import test from 'ava';
import { verdictTexts } from '#reporting/diagnosis/verdicts.js';
import { checkSituations } from '../../../support/diagnosis/agreement.js';
import { runs } from '../../../support/runs.js';

test("doctor's first line, table, JSON and exit code agree with each other, with the console and with the truth", (t) => {
  const { faults, firstLines } = checkSituations(runs(5000));
  t.deepEqual(faults.slice(0, 3), []);
  t.deepEqual(
    Object.entries(verdictTexts.en).flatMap(([verdict, line]) => (firstLines.has(line) ? [] : verdict)),
    ['noAnswer', 'holdover', 'fragileByDesign'],
    'the verdicts that no situation leads to',
  );
});
