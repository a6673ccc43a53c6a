/** Waits for a laboratory in another process, and triggers its controls (*levers*), such as stopping a node, through the console's HTTP routes. */

import { setTimeout as delay } from 'node:timers/promises';
import { TOKEN_HEADER, type Failure, type FlatJson, type Route } from '#console/view/api.js';
import { labState, useControl, type LabControl, type Narration } from '#console/view/lab/api.js';
import { requestDirectly } from '../direct-request.js';
import { readConsoleAddress } from './settings.js';

const POLL_INTERVAL_MS = 250;
const ANSWER_TIMEOUT_MS = 30_000;
const START_TIMEOUT_MS = 180_000;
/** A blocker that the previous lever has left, such as a clock that still seeks the time, passes within this time. */
const BLOCKER_TIMEOUT_MS = 15_000;
/** Longer than the laboratory allows its longest scenario. */
const EFFECT_TIMEOUT_MS = 660_000;

class NoLaboratoryError extends Error {
  constructor(directory: string) {
    super(`no laboratory serves in ${directory}; start one with this --dir, and wait for it with --wait`);
  }
}

async function ask<Asked extends FlatJson, Answer>(
  directory: string,
  { name }: Route<Asked, Answer>,
  query: Asked,
): Promise<Answer> {
  const address = readConsoleAddress(directory);
  if (address === null) throw new NoLaboratoryError(directory);
  const { origin, hash } = address;
  const response = await requestDirectly(`${origin}/api/${name}`, {
    method: 'POST',
    headers: { origin, [TOKEN_HEADER]: new URLSearchParams(hash.slice(1)).get('token') ?? '' },
    body: JSON.stringify(query),
    signal: AbortSignal.timeout(ANSWER_TIMEOUT_MS),
  }).catch(() => null);
  // A killed laboratory leaves its settings behind, and another one may have got its port.
  if (response?.status !== 200) throw new NoLaboratoryError(directory);
  const said = JSON.parse(response.body.toString()) as
    | { readonly answer: Answer }
    | { readonly failure: Failure };
  if ('failure' in said) throw new Error(said.failure.message);
  return said.answer;
}

/** Repeats `attempt` for as long as it returns an error, and throws the last one when the time is up. */
async function poll<T>(timeoutMs: number, attempt: () => Promise<T | Error>): Promise<T> {
  const deadline = performance.now() + timeoutMs;
  for (;;) {
    const result = await attempt();
    if (!(result instanceof Error)) return result;
    if (performance.now() > deadline) throw result;
    await delay(POLL_INTERVAL_MS);
  }
}

export async function waitForLaboratory(directory: string): Promise<void> {
  await poll(START_TIMEOUT_MS, () =>
    ask(directory, labState, {}).catch((error: unknown) => {
      if (!(error instanceof NoLaboratoryError)) throw error;
      return new Error(
        `no laboratory has started in ${directory} within ${START_TIMEOUT_MS / 1000} s; read its output`,
      );
    }),
  );
}

/**
 * Resolves once the laboratory has observed the effect.
 * @param onActivity is told each new thing that the laboratory is seen doing meanwhile
 * @returns null if the lever is in that position already
 */
export async function pullLever(
  directory: string,
  lever: LabControl,
  onActivity: (line: string) => void,
): Promise<Narration | null> {
  const {
    offers,
    stories: [previous],
  } = await poll(START_TIMEOUT_MS, async () => {
    const view = await ask(directory, labState, {});
    // The laboratory tells each effect by the certificates of this TSA.
    return view.honest.certificate === null
      ? new Error(`${view.honest.name} has got no certificate yet`)
      : view;
  });
  if (!offers.some((offer) => offer.lever === lever)) return null;
  await poll(BLOCKER_TIMEOUT_MS, async () => {
    const { blocker } = await ask(directory, useControl, { lever });
    return blocker && new Error(`${lever} cannot be pulled now. ${blocker.en}`);
  });
  let told = '';
  return poll(EFFECT_TIMEOUT_MS, async () => {
    const { stories } = await ask(directory, labState, {});
    const story = stories.find((each) => each.lever === lever && each.number > (previous?.number ?? 0));
    const activity = story?.activity?.en ?? told;
    if (activity !== told) onActivity(activity);
    told = activity;
    return story === undefined || story.ending === 'watching'
      ? new Error(`${lever} was pulled, but has shown no effect`)
      : story;
  });
}
