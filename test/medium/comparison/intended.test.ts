import { readFileSync } from 'node:fs';
import test from 'ava';
import { LAST_RELEASE } from '../../support/cluster/builds/released-program.js';
import type {
  AnswerDifference,
  AnswerResult,
  RowDifference,
  RowSituation,
} from '../../support/comparison/difference.js';
import { flawsOf, intend } from '../../support/comparison/intended-difference.js';
import { INTENDED_SINCE, intendedDifferences } from '../../support/comparison/intended.js';
import type { StoryName } from '../../support/comparison/stories.js';
import { opensslTest } from '../../support/openssl.js';

test('the intended differences are those from the last release', (t) => {
  t.is<string, string>(INTENDED_SINCE, LAST_RELEASE, 'empty the list in test/support/comparison/intended.ts');
});

test('the newest entry of the changelog tells of each intended difference', (t) => {
  const [, newest = ''] = readFileSync('CHANGELOG.md', 'utf8').split(/^## /m);
  const text = newest.replaceAll(/\s+/g, ' ');
  const phrases = intendedDifferences.map(({ changelog }) => changelog);
  t.deepEqual(
    phrases.filter((phrase) => !text.includes(phrase)),
    [],
  );
});

for (const entry of intendedDifferences) {
  const declare = entry.subject === 'document' ? opensslTest : test;
  declare(
    `the difference "${entry.changelog}" is intended in ${JSON.stringify(entry.example)}, and in no neighbouring story`,
    async (t) => {
      t.timeout(600_000);
      t.deepEqual(await flawsOf(entry), []);
    },
  );
}

const after = (days: number) => ({ kind: 'tables', title: `in service for ${days} days` }) as const;

const aboutRows = (circumstances: (situation: RowSituation) => boolean, neighbour: StoryName = after(40)) =>
  intend({
    changelog: '',
    subject: 'row',
    circumstances,
    verdicts: [{ before: 'amber', after: 'green' }],
    change: ({ row }) => row === 'japan-taa F6',
    example: after(20),
    neighbours: [neighbour],
  });

const after20Days = ({ story }: RowSituation): boolean => story === after(20).title;

test('an intended difference must hold in its example, and not in a neighbour of the same subject', async (t) => {
  t.deepEqual(await flawsOf(aboutRows(after20Days)), []);
  t.deepEqual(await flawsOf(aboutRows(() => true)), [{ flaw: 'coversNeighbour', story: after(40) }]);
  t.deepEqual(await flawsOf(aboutRows(() => false)), [{ flaw: 'missesExample', story: after(20) }]);
  const history = { kind: 'histories', seed: 1 } as const;
  t.deepEqual(await flawsOf(aboutRows(after20Days, history)), [
    { flaw: 'neighbourOfAnotherSubject', story: history },
  ]);
});

test('an intended difference covers only its change, and only in its circumstances', (t) => {
  const { covers } = aboutRows(after20Days);
  const difference: RowDifference = {
    subject: 'row',
    replay: '',
    story: after(20).title,
    row: 'japan-taa F6',
    fields: ['colour'],
    released: { colour: 'amber' },
    current: { colour: 'green' },
  };
  t.true(covers(difference));
  t.false(covers({ ...difference, story: after(40).title }));
  t.false(covers({ ...difference, current: { colour: 'red' } }));
  t.false(covers({ ...difference, released: { colour: 'red' } }));
  t.false(covers({ ...difference, row: 'japan-taa F7' }));
});

test('an intended difference covers no answer that it does not name, before or after', (t) => {
  const { covers } = intend({
    changelog: '',
    subject: 'answer',
    circumstances: () => true,
    verdicts: [{ before: 'no', after: 'notShown' }],
    change: () => true,
    example: after(20),
    neighbours: [after(40)],
  });
  const change = (released: AnswerResult['answer'], current: AnswerResult['answer']): AnswerDifference => ({
    subject: 'answer',
    replay: '',
    story: '',
    facts: { followsLeapSecond: false },
    evidence: 'own',
    fields: ['answer'],
    released: { answer: released, reason: '', headline: '', judgement: null },
    current: { answer: current, reason: '', headline: '', judgement: null },
    releasedWith: () => released,
  });
  t.true(covers(change('no', 'notShown')));
  t.false(covers(change('altered', 'notShown')));
  t.false(covers(change('no', 'yes')));
});
