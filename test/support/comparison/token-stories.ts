/** Fixed stories about a token, for circumstances that the generators meet too rarely. */

import { taiNs } from '#base/time/types.js';
import { leapSecondStories } from '../evidence/stories/leap-second-stories.js';
import type { Question } from './answers.js';
import { logOf } from './histories.js';

export const tokenStoryTitles: readonly string[] = Object.keys(leapSecondStories);

export function questionOfStory(title: string): Question {
  const story = leapSecondStories[title];
  if (story === undefined) throw new Error(`there is no story "${title}"`);
  const [, tell] = story;
  const { tsa, token, device } = tell();
  return {
    story: title,
    facts: { followsLeapSecond: tsa.leap === 'announced' },
    token,
    device,
    partner: null,
    trust: tsa.trust,
    log: logOf(tsa),
    earlyFiles: () => Promise.resolve([]),
    otherMoment: taiNs(tsa.cluster.now),
  };
}
