import test from 'ava';
import { Publication } from '#node/core/publication.js';
import { relativeCost } from '../../../support/relative-cost.js';

test('thousands of callers that stop waiting for a checkpoint together do not stall the node', (t) => {
  const untouched = null as never;
  const publication = new Publication(untouched, untouched, 'n1', untouched, untouched, untouched);
  const cancellations = Array.from({ length: 30_000 }, () =>
    publication.whenPublished(1, () => t.fail('nothing was published')),
  );
  const cost = relativeCost(() => {
    for (const cancel of cancellations) cancel();
  });
  // Far more if each had to look at all the others.
  t.true(cost < 10, String(cost));
});
