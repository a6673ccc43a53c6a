/**
 * Defines the type of an item in ./intended.ts, the list of intended differences from the last release. An item has two parts: in which
 * scenarios a difference may occur, and what may differ. The first part does not depend on either program's results, so a test can evaluate
 * it without building a release.
 */

import type { AnswerResult, Difference, Situation } from './difference.js';
import { situationsIn, type StoryName } from './stories.js';

type Subject = Difference['subject'];
type About<Union, S extends Subject> = Extract<Union, { readonly subject: S }>;

type Verdict<S extends Subject> = S extends 'answer' ? AnswerResult['answer'] : string;

interface VerdictChange<S extends Subject> {
  readonly before: Verdict<S>;
  readonly after: Verdict<S>;
}

export const fromEachTo = <Name extends string>(befores: readonly Name[], afters: readonly Name[]) =>
  befores.flatMap((before) => afters.map((after) => ({ before, after })));

const verdictIn = (result: Difference['current']): string =>
  'answer' in result ? result.answer : result.colour;

interface Declaration<S extends Subject> {
  /** Words of the line in CHANGELOG.md that tells users about the difference. */
  readonly changelog: string;
  readonly subject: S;
  /** What must have happened in the story. */
  readonly circumstances: (situation: About<Situation, S>) => boolean;
  /** Each answer or colour of the release, with the one that it may become. A pair of equal values allows only other fields to differ. */
  readonly verdicts: readonly VerdictChange<S>[];
  /** Which further fields may differ, and from which value to which. */
  readonly change: (difference: About<Difference, S>) => boolean;
  /** A story that has the difference. The sample includes this story. */
  readonly example: StoryName;
  /** The most similar stories, in which the same change would be a fault. Empty only for a change of words that is meant everywhere. */
  readonly neighbours: readonly StoryName[];
}

export interface IntendedDifference extends Pick<
  Declaration<Subject>,
  'changelog' | 'subject' | 'example' | 'neighbours'
> {
  readonly appliesIn: (situation: Situation) => boolean;
  readonly covers: (difference: Difference) => boolean;
}

export function intend<S extends Subject>(declared: Declaration<S>): IntendedDifference {
  const { changelog, subject, circumstances, verdicts, change, example, neighbours } = declared;
  const appliesIn = (situation: Situation): boolean =>
    situation.subject === subject && circumstances(situation as About<Situation, S>);
  const isNamed = ({ released, current }: Difference): boolean =>
    verdicts.some(({ before, after }) => before === verdictIn(released) && after === verdictIn(current));
  const covers = (difference: Difference): boolean =>
    appliesIn(difference) && isNamed(difference) && change(difference as About<Difference, S>);
  return { changelog, subject, example, neighbours, appliesIn, covers };
}

export interface Flaw {
  readonly flaw: 'missesExample' | 'coversNeighbour' | 'neighbourOfAnotherSubject';
  readonly story: StoryName;
}

/** Empty if the circumstances hold in the example, and in no neighbour. */
export async function flawsOf(entry: IntendedDifference): Promise<readonly Flaw[]> {
  const { subject, example, neighbours, appliesIn } = entry;
  const flaws: Flaw[] = [];
  if (!(await situationsIn(example)).some(appliesIn)) flaws.push({ flaw: 'missesExample', story: example });
  for (const story of neighbours) {
    const situations = await situationsIn(story);
    if (situations.some(appliesIn)) flaws.push({ flaw: 'coversNeighbour', story });
    if (!situations.some((situation) => situation.subject === subject))
      flaws.push({ flaw: 'neighbourOfAnotherSubject', story });
  }
  return flaws;
}
