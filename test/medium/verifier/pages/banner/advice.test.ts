/**
 * Proves the advice of verify.html. A clerk makes mistakes with generated batches of files, and then does
 * exactly what the banner says. OpenSSL is the CA.
 */

import { hash } from 'node:crypto';
import type { ExecutionContext } from 'ava';
import type { DocumentResult } from '#verifier/documents/rows.js';
import { lazily } from '../../../../support/evidence/openssl-ca.js';
import { Random } from '../../../../support/evidence/random.js';
import { opensslTest as test } from '../../../../support/openssl.js';
import { runs } from '../../../../support/runs.js';
import { wholeText } from '../../../../support/verifier/pages/banners.js';
import {
  describeBatch,
  giveBatch,
  mailboxOf,
  possibleMistakes,
  ways,
  type Batch,
} from '../../../../support/verifier/pages/clerk/batches.js';
import { readBanner, type Deed } from '../../../../support/verifier/pages/clerk/clerk.js';
import { createWorld, type Delivery } from '../../../../support/verifier/pages/clerk/deliveries.js';

const STEPS_FOR_MISTAKE = 2;
const WAYS = Object.keys(ways) as readonly Batch['way'][];

const world = lazily(createWorld);

const isHonest = ({ rightAnswer }: Delivery): boolean => rightAnswer !== 'rejected';

function resultOf({ items }: Delivery, documents: readonly DocumentResult[]): DocumentResult | undefined {
  const digest = hash('sha256', items.find(({ part }) => part === 'document')?.bytes ?? '');
  return documents.find(({ sha256 }) => sha256 === digest);
}

const isYesOrValid = (result: DocumentResult | undefined): boolean =>
  result?.answer === 'yes' || result?.answer === 'valid';

/** Undefined if the document has left the page. */
function answerIn(result: DocumentResult | undefined): string | undefined {
  if (result === undefined) return undefined;
  return isYesOrValid(result) && result.warnings.length === 0 ? result.answer : 'rejected';
}

/** @returns the first broken promise with the clerk's steps up to there, or null */
async function findFault(batch: Batch): Promise<string | null> {
  const { deliveries, mistakes } = batch;
  const maxSteps = STEPS_FOR_MISTAKE * (mistakes.length + deliveries.filter((one) => !isHonest(one)).length);
  const story = [describeBatch(batch)];
  const told = (fault: string): string => [fault, ...story].join('\n').replaceAll(/[\u2068\u2069]/g, '');
  let desk = await giveBatch(batch);
  let good: readonly Delivery[] = [];
  for (let steps = 0; steps <= maxSteps; steps++) {
    const { record, banner } = await desk.check(await world());
    story.push(`The page: ${wholeText(banner).en.replaceAll('\n', ' | ')}`);
    const answerOf = (delivery: Delivery) => answerIn(resultOf(delivery, record.documents));
    const isGood = (delivery: Delivery): boolean => isYesOrValid(resultOf(delivery, record.documents));
    if (!good.every(isGood)) return told('a step has cost a document its Yes or Valid');
    good = deliveries.filter(isHonest).filter(isGood);
    if (deliveries.some((one) => !isHonest(one) && answerOf(one) !== 'rejected'))
      return told('an edited or forged document is accepted, or has left the page');

    let next: Deed | undefined;
    for await (const deed of readBanner(banner, desk, mailboxOf(batch))) {
      if (deed.desk.contents !== desk.contents) next = deed;
      if (next !== undefined) break;
      if (deed.deliveries.every(isHonest)) return told(`this step changes nothing: ${deed.line.text}`);
    }
    if (next === undefined) {
      if (deliveries.some((one) => answerOf(one) !== one.rightAnswer)) return told('no step is left');
      const mustBeGreen = deliveries.every(({ rightAnswer }) => rightAnswer === 'yes');
      return mustBeGreen === (banner.tone === 'good') ? null : told(`the last banner is ${banner.tone}`);
    }
    story.push(`The clerk follows: ${next.line.text}`);
    desk = next.desk;
  }
  return told(`the clerk needs more than ${maxSteps} steps`);
}

async function followAdvice(t: ExecutionContext, batches: readonly Batch[]): Promise<void> {
  t.timeout(600_000);
  const faults: string[] = [];
  for (const batch of batches) {
    const fault = await findFault(batch);
    if (fault !== null) faults.push(fault);
  }
  t.true(batches.length > 0);
  t.is(faults.length, 0, faults.slice(0, 3).join('\n\n'));
}

test('the banner leads a clerk from each single mistake to the right answer in two steps', async (t) => {
  const { deliveries } = await world();
  await followAdvice(
    t,
    deliveries
      .flatMap(possibleMistakes)
      .map((mistake) => ({ deliveries: [mistake.delivery], mistakes: [mistake], way: 'own names' })),
  );
});

test("the banner mends the token of one of two suppliers' namesakes, and spares the other's token", async (t) => {
  const [first, second] = (await world()).deliveries as [Delivery, Delivery];
  const ofTokens = [first, second].flatMap(possibleMistakes).filter(({ item }) => item.part === 'token');
  await followAdvice(
    t,
    ofTokens.flatMap((mistake) =>
      WAYS.map((way) => ({ deliveries: [first, second], mistakes: [mistake], way })),
    ),
  );
});

const countTokens = ({ items }: Delivery): number => items.filter(({ part }) => part === 'token').length;

function randomBatch(all: readonly Delivery[], random: Random): Batch {
  const some = <T>(items: readonly T[], most: number): readonly T[] => [
    ...new Set(Array.from({ length: 1 + random.below(most) }, () => random.pick(items))),
  ];
  // An old stamp shows an edit only by its exact name, which only the first of several namesakes keeps.
  const deliveries = some(all, 3).toSorted((a, b) => countTokens(b) - countTokens(a));
  const mistakes = some(deliveries.flatMap(possibleMistakes), 3).filter(
    (one, at, chosen) => at === chosen.findIndex(({ item }) => item === one.item),
  );
  return { deliveries, mistakes, way: random.pick(WAYS) };
}

test('the banner leads a clerk through mixed batches, and never to accepting an edit or a forgery', async (t) => {
  const { deliveries } = await world();
  const random = new Random(1);
  await followAdvice(
    t,
    Array.from({ length: runs(1_500) }, () => randomBatch(deliveries, random)),
  );
});
