import test from 'ava';
import { SharedAnswers } from '../../../src/sdk/shared-answers.js';

test('hundreds of clients of one program asked each node the same question', async (t) => {
  const answers = new SharedAnswers<number>();
  let asked = 0;
  const ask = (): Promise<number> => Promise.resolve((asked += 1));
  const all = await Promise.all(Array.from({ length: 100 }, () => answers.about('tokyo', ask)));
  t.deepEqual(new Set(all), new Set([1]));
  t.is(await answers.about('osaka', ask), 2);
});

test('who got no answer does not speak for the others', async (t) => {
  const answers = new SharedAnswers<number>();
  t.is(await answers.about('tokyo', () => Promise.resolve(null)), null);
  t.is(await answers.about('tokyo', () => Promise.resolve(7)), 7);
});
