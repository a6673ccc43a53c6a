/** The laboratory's fault-injection controls. Each causes a real fault or repair, which is then observed until its effect is clear. */

import { setTimeout as delay } from 'node:timers/promises';
import { leverPlaces, type Lever, type Offer, type Story, type Told } from '../console/view/lab/api.js';
import { NS_PER_MS } from '../time/types.js';
import type { Laboratory } from './laboratory.js';
import { hasRoomForLeap, passLeapSecond } from './leap-second.js';
import { allRunning, heldClocks, STOPPED_NODE, type Sight } from './sight.js';
import { extended, leapStory, storyOf, trailFrom, type PlainLever } from './stories.js';
import { together, type Words } from './words.js';

const LOOK_MS = 250;
/** Negative, because a positive error would put the wrong TSA exactly on the limit. */
const REFERENCE_ERROR = -200n * NS_PER_MS;
/** A leap second blocks all other controls, so it must time out even if a node was killed by hand. */
const LEAP_PATIENCE_MS = 600_000;
const STORIES_KEPT = 20;

const deeds: Readonly<Record<PlainLever, (lab: Laboratory) => unknown>> = {
  'stop-node': ({ cluster }) => cluster.process(STOPPED_NODE).kill(),
  'start-node': ({ cluster }) => cluster.launch(STOPPED_NODE),
  'cut-link': ({ link }) => link.cut(),
  'mend-link': ({ link }) => link.mend(),
  'set-right': (lab) => (lab.isTsaRight = true),
  'set-wrong': (lab) => (lab.isTsaRight = false),
  'move-reference': ({ time }) => time.falsifyReference(REFERENCE_ERROR),
  'restore-reference': ({ time }) => time.falsifyReference(0n),
  'release-clocks': (lab) => lab.releaseClocks('the reference was moved on purpose'),
};

export const isLever = (name: string): name is Lever => Object.hasOwn(leverPlaces, name);

const hindrances = {
  starting: { en: 'The laboratory is still starting.', ja: '実験環境を起動しています。' },
  busy: { en: 'Wait until the last lever has done its work.', ja: '直前の操作が終わるまでお待ちください。' },
  pulled: { en: 'That is so already.', ja: 'すでにその状態です。' },
  stopped: {
    en: 'First release the TSA that was stopped by an order.',
    ja: '先に、停止指示を受けた TSA を解除してください。',
  },
  clocks: { en: 'First the clocks must serve time.', ja: '先に、時計が時刻を提供している必要があります。' },
  service: {
    en: 'First every running node must be able to certify, and the line be whole.',
    ja: '先に、回線がつながり、稼働中の全ノードが証明書を発行できる状態にしてください。',
  },
  year: {
    en: 'The certificates of this laboratory would end. Start a new one.',
    ja: 'この実験環境の証明書の期限に達します。新しい実験環境を起動してください。',
  },
} as const;

export class Levers {
  readonly #lab: Laboratory;
  readonly #print: (line: string) => void;
  /** Newest first. */
  #stories: readonly Told[] = [];
  #isBusy = false;
  #watch = new AbortController();
  #watching: Promise<void> = Promise.resolve();
  #isClosed = false;

  constructor(lab: Laboratory, print: (line: string) => void) {
    this.#lab = lab;
    this.#print = print;
  }

  get stories(): readonly Told[] {
    return this.#stories;
  }

  /** The controls to show: from each pair, the one that would change the current state. */
  offers(sight: Sight): readonly Offer[] {
    const { isNodeStopped, isLinkCut, isTsaRight, isReferenceMoved } = sight.positions;
    const levers: readonly Lever[] = [
      isNodeStopped ? 'start-node' : 'stop-node',
      isLinkCut ? 'mend-link' : 'cut-link',
      isTsaRight ? 'set-wrong' : 'set-right',
      isReferenceMoved ? 'restore-reference' : 'move-reference',
      'leap-second',
      ...(heldClocks(sight).length > 0 ? (['release-clocks'] as const) : []),
    ];
    return levers.map((lever) => ({ lever, hindrance: this.#hindrance(lever, sight) }));
  }

  #hindrance(lever: Lever, sight: Sight): Words | null {
    if (sight.honest.certificates === 0 && this.#stories.length === 0) return hindrances.starting;
    if (this.#isBusy || this.#isClosed) return hindrances.busy;
    const place = leverPlaces[lever];
    if (place === 'node' || place === 'link' || place === 'release') return null;
    if (sight.honest.isStopped || sight.wrong.isStopped) return hindrances.stopped;
    // A clock that serves no time could not detect a jump of the reference.
    if (place === 'reference')
      return allRunning(sight, ({ clock }) => clock === 'serving') ? null : hindrances.clocks;
    if (place === 'tsa') return null;
    if (!hasRoomForLeap(this.#lab)) return hindrances.year;
    return !sight.positions.isLinkCut && allRunning(sight, ({ isWell }) => isWell)
      ? null
      : hindrances.service;
  }

  /** @returns why the control cannot be used, or null once its narration has begun */
  async pull(lever: Lever): Promise<Words | null> {
    const before = await this.#lab.sight();
    const offer = this.offers(before).find((each) => each.lever === lever);
    if (offer === undefined) return hindrances.pulled;
    if (offer.hindrance !== null) return offer.hindrance;
    this.#isBusy = true;
    await this.#endWatch();
    this.#watch = new AbortController();
    const number = (this.#stories[0]?.number ?? 0) + 1;
    const begun: Told = { number, lever, ending: 'watching', sentences: [] };
    this.#stories = [begun, ...this.#stories].slice(0, STORIES_KEPT);
    this.#watching = this.#follow(lever, before, this.#watch.signal);
    return null;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#endWatch();
  }

  #endWatch(): Promise<void> {
    this.#watch.abort();
    return this.#watching;
  }

  /** Never rejects. */
  async #follow(lever: Lever, before: Sight, signal: AbortSignal): Promise<void> {
    try {
      await (lever === 'leap-second' ? this.#leap(signal) : this.#plain(lever, before, signal));
    } catch (error) {
      const { message } = error as Error;
      const failed = { en: `It did not work: ${message}`, ja: `実行できませんでした：${message}` };
      this.#add(
        signal.aborted ? { ending: 'overtaken', sentences: [] } : { ending: 'wrong', sentences: [failed] },
      );
    } finally {
      // After an abort, the busy flag belongs to the caller that aborted.
      if (!signal.aborted) this.#isBusy = false;
    }
  }

  async #plain(lever: PlainLever, before: Sight, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    await deeds[lever](this.#lab);
    this.#isBusy = false;
    for (let trail = trailFrom(lever, before); ;) {
      trail = extended(trail, await this.#lab.sight());
      const story = storyOf(trail);
      this.#tell(story);
      if (story.ending !== 'watching') return;
      await delay(LOOK_MS, undefined, { signal });
    }
  }

  async #leap(ended: AbortSignal): Promise<void> {
    const signal = AbortSignal.any([ended, AbortSignal.timeout(LEAP_PATIENCE_MS)]);
    const tell = (step: Words): void => this.#add({ ending: 'watching', sentences: [step] });
    this.#add(leapStory(await passLeapSecond(this.#lab, { tell, signal })));
  }

  #add({ ending, sentences }: Story): void {
    this.#tell({ ending, sentences: [...(this.#stories[0]?.sentences ?? []), ...sentences] });
  }

  #tell(story: Story): void {
    this.#stories = this.#stories.map((told, at) => (at === 0 ? { ...told, ...story } : told));
    if (story.ending !== 'watching' && !this.#isClosed) this.#print(`\n${together(story.sentences).en}\n`);
  }
}
