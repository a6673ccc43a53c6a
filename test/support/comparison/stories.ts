/**
 * Identifies one scenario of `npm run compare` by its kind and its seed or title, and lists the scenario's facts without running either
 * compared program.
 */

import { complianceStories } from './compliance-stories.js';
import { evidenceChoices, type Situation } from './difference.js';
import { situationsOfFolder, type FolderStory } from './folders.js';
import { generateHistory } from './histories.js';
import { generateMonth } from './months.js';
import { questionOfStory } from './token-stories.js';
import { questionsOfWorld } from './worlds.js';
import type { Question } from './answers.js';

/** `kind` is the option of `npm run compare` that tells the story. */
export type StoryName =
  | { readonly kind: 'histories' | 'worlds' | 'months'; readonly seed: number }
  | ({ readonly kind: 'folders' } & FolderStory)
  | { readonly kind: 'stories' | 'tables'; readonly title: string };

export async function situationsIn(story: StoryName): Promise<readonly Situation[]> {
  switch (story.kind) {
    case 'histories':
      return situationsOfQuestion(await generateHistory(story.seed, []));
    case 'worlds':
      return (await questionsOfWorld(story.seed)).flatMap(situationsOfQuestion);
    case 'stories':
      return situationsOfQuestion(questionOfStory(story.title));
    case 'months':
      return [{ subject: 'report', facts: generateMonth(story.seed).facts }];
    case 'folders':
      return situationsOfFolder(story);
    case 'tables':
      if (!(story.title in complianceStories)) throw new Error(`there is no story "${story.title}"`);
      return [{ subject: 'row', story: story.title }];
  }
}

const situationsOfQuestion = ({ facts }: Question): readonly Situation[] =>
  evidenceChoices.map((evidence) => ({ subject: 'answer', facts, evidence }));
