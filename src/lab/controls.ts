/**
 * The buttons with which a visitor of the laboratory (`npm start`) causes faults, such as stopping a node or
 * cutting a link. The code also calls a button a *lever*. Each causes a real fault or repair in the running
 * cluster. The class then watches the cluster until the effect is clear, and tells what it saw in a
 * *narration*, which the console shows and the terminal prints.
 */

import { setTimeout as delay } from 'node:timers/promises';
import {
  controlSlots,
  type LabControl,
  type ControlOffer,
  type Narration,
  type ControlNarration,
} from '#console/view/lab/api.js';
import { NS_PER_MS } from '#base/time/types.js';
import { skipUntilCovered } from './coverage/skip-days.js';
import type { Laboratory } from './laboratory.js';
import { hasRoomForLeap, passLeapSecond } from './leap-second/index.js';
import { endMonth } from './month-end.js';
import {
  allRunning,
  heldClocks,
  isClusterStopped,
  STOPPED_NODE,
  type LabObservation,
} from './watching/observation.js';
import {
  extendTrail,
  narrateLeapSecond,
  narrate,
  startTrail,
  type SimpleControl,
} from './watching/narration.js';
import { stealKey } from './theft.js';
import { waitForAudits, type SkipMonitor } from './skipped-time/time-skip.js';
import type { Bilingual } from '#base/language.js';

const POLL_INTERVAL_MS = 250;
/**
 * How far `move-reference` moves the reference. The TSA with the wrong clock is 700 ms ahead, so +200 ms
 * would put that TSA exactly on the limit of 500 ms.
 */
const REFERENCE_ERROR = -200n * NS_PER_MS;
/** A scenario blocks all other controls, so it must time out even if a node was killed by hand. */
const SCENARIO_TIMEOUT_MS = 600_000;
const NARRATIONS_KEPT = 20;

const AWAITING_AUDITS: Bilingual = {
  en: 'Waiting until the newest tokens are on record …',
  ja: '直近のトークンが記録されるのを待っています…',
};

const actions: Readonly<Record<SimpleControl, (lab: Laboratory) => unknown>> = {
  'stop-node': ({ cluster }) => cluster.process(STOPPED_NODE).kill(),
  'start-node': ({ cluster }) => cluster.launch(STOPPED_NODE),
  'stop-cluster': ({ cluster }) => Promise.all(cluster.names.map((name) => cluster.process(name).kill())),
  'start-cluster': ({ cluster }) => cluster.names.map((name) => cluster.launch(name)),
  'cut-link': ({ link }) => link.cut(),
  'mend-link': ({ link }) => link.mend(),
  'set-right': (lab) => (lab.isTsaRight = true),
  'set-wrong': (lab) => (lab.isTsaRight = false),
  'move-reference': ({ time }) => time.falsifyReference(REFERENCE_ERROR),
  'restore-reference': ({ time }) => time.falsifyReference(0n),
  'silence-reference': ({ cluster }) => cluster.reference.stop(),
  'resume-reference': ({ cluster }) => cluster.reference.start(),
  'release-clocks': (lab) => lab.releaseClocks('the reference was moved on purpose'),
};

type Scenario = (lab: Laboratory, monitor: SkipMonitor) => Promise<Narration>;

/** The *scenarios* are the controls that take several steps. Each narrates its own steps. */
const scenarios: Readonly<Record<Exclude<LabControl, SimpleControl>, Scenario>> = {
  'steal-key': stealKey,
  'leap-second': async (lab, monitor) => narrateLeapSecond(await passLeapSecond(lab, monitor)),
  'end-month': endMonth,
  'skip-days': skipUntilCovered,
};

const isSimple = (lever: LabControl): lever is SimpleControl => lever in actions;

export const isControl = (name: string): name is LabControl => Object.hasOwn(controlSlots, name);

const blockers = {
  starting: { en: 'The laboratory is still starting.', ja: '実験環境を起動しています。' },
  busy: { en: 'Wait until the previous action has finished.', ja: '直前の操作が終わるまでお待ちください。' },
  pulled: { en: 'That is so already.', ja: 'すでにその状態です。' },
  stopped: {
    en: 'First release the TSA that was stopped by an order.',
    ja: '先に、停止指示を受けた TSA を解除してください。',
  },
  cluster: { en: 'First start all nodes again.', ja: '先に、全ノードを起動してください。' },
  silent: { en: 'First let the reference answer.', ja: '先に、基準時刻源の応答を再開してください。' },
  clocks: { en: 'First the clocks must serve time.', ja: '先に、時計が時刻を提供している必要があります。' },
  service: {
    en: 'First every running node must be able to certify, and no line may be cut.',
    ja: '先に、回線がつながり、稼働中の全ノードが証明書を発行できる状態にしてください。',
  },
  year: {
    en: 'The certificates of this laboratory would end. Start a new one.',
    ja: 'この実験環境の証明書の期限に達します。新しい実験環境を起動してください。',
  },
} as const;

export class LabControls {
  readonly #lab: Laboratory;
  readonly #print: (line: string) => void;
  /** Newest first. */
  #narrations: readonly ControlNarration[] = [];
  #isBusy = false;
  #watch = new AbortController();
  #watching: Promise<void> = Promise.resolve();
  #isClosed = false;

  constructor(lab: Laboratory, print: (line: string) => void) {
    this.#lab = lab;
    this.#print = print;
  }

  get stories(): readonly ControlNarration[] {
    return this.#narrations;
  }

  /**
   * The controls to show, each with the reason why it cannot be used now, if any. Of a pair such as
   * `cut-link` and `mend-link`, only the one that would change the current state is shown.
   */
  offers(observation: LabObservation): readonly ControlOffer[] {
    const { isNodeStopped, isLinkCut, isTsaRight, isReferenceMoved, isReferenceSilent } =
      observation.positions;
    const levers: readonly LabControl[] = [
      isNodeStopped ? 'start-node' : 'stop-node',
      isClusterStopped(observation) ? 'start-cluster' : 'stop-cluster',
      isLinkCut ? 'mend-link' : 'cut-link',
      isTsaRight ? 'set-wrong' : 'set-right',
      isReferenceMoved ? 'restore-reference' : 'move-reference',
      isReferenceSilent ? 'resume-reference' : 'silence-reference',
      'steal-key',
      'leap-second',
      'end-month',
      'skip-days',
      ...(heldClocks(observation).length > 0 ? (['release-clocks'] as const) : []),
    ];
    return levers.map((lever) => ({ lever, blocker: this.#blocker(lever, observation) }));
  }

  #blocker(lever: LabControl, observation: LabObservation): Bilingual | null {
    if (observation.honest.certificates === 0 && this.#narrations.length === 0) return blockers.starting;
    if (this.#isBusy || this.#isClosed) return blockers.busy;
    if (isClusterStopped(observation)) return lever === 'start-cluster' ? null : blockers.cluster;
    return this.#blockerWhileRunning(lever, observation);
  }

  #blockerWhileRunning(lever: LabControl, observation: LabObservation): Bilingual | null {
    const place = controlSlots[lever];
    if (place === 'node' || place === 'link' || place === 'release' || lever === 'resume-reference')
      return null;
    if (observation.honest.isStopped || observation.wrong.isStopped) return blockers.stopped;
    if (place === 'tsa') return null;
    if (observation.positions.isReferenceSilent) return blockers.silent;
    // A clock that is still acquiring the time has not yet decided about the last jump of the reference.
    if (place === 'reference')
      return allRunning(observation, ({ clock }) => clock !== 'searching') ? null : blockers.clocks;
    if (place === 'outage' || place === 'cluster')
      return allRunning(observation, ({ clock }) => clock === 'serving') ? null : blockers.clocks;
    if (place !== 'theft' && !hasRoomForLeap(this.#lab)) return blockers.year;
    return !observation.positions.isLinkCut && allRunning(observation, ({ isWell }) => isWell)
      ? null
      : blockers.service;
  }

  /** @returns why the control cannot be used, or null once its narration has begun */
  async use(lever: LabControl): Promise<Bilingual | null> {
    const before = await this.#lab.observe();
    const offer = this.offers(before).find((each) => each.lever === lever);
    if (offer === undefined) return blockers.pulled;
    if (offer.blocker !== null) return offer.blocker;
    this.#isBusy = true;
    await this.#endWatch();
    this.#watch = new AbortController();
    const number = (this.#narrations[0]?.number ?? 0) + 1;
    const begun: ControlNarration = { number, lever, ending: 'watching', sentences: [], activity: null };
    this.#narrations = [begun, ...this.#narrations].slice(0, NARRATIONS_KEPT);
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

  /** Carries out a control, and narrates its effect. Never rejects. */
  async #follow(lever: LabControl, before: LabObservation, signal: AbortSignal): Promise<void> {
    try {
      await (isSimple(lever) ? this.#plain(lever, before, signal) : this.#runScenario(lever, signal));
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

  async #plain(lever: SimpleControl, before: LabObservation, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    await actions[lever](this.#lab);
    this.#isBusy = false;
    for (let trail = startTrail(lever, before); ;) {
      trail = extendTrail(trail, await this.#lab.observe());
      const narration = narrate(trail);
      this.#narrate(narration);
      if (narration.ending !== 'watching') return;
      await delay(POLL_INTERVAL_MS, undefined, { signal });
    }
  }

  async #runScenario(lever: Exclude<LabControl, SimpleControl>, ended: AbortSignal): Promise<void> {
    const signal = AbortSignal.any([ended, AbortSignal.timeout(SCENARIO_TIMEOUT_MS)]);
    const tell = (step: Bilingual): void => this.#add({ ending: 'watching', sentences: [step] });
    const begin = (activity: Bilingual): void => this.#begin(activity);
    begin(AWAITING_AUDITS);
    // Wait first, because a scenario may skip days. A token that is not on record before such a skip could
    // never be recorded.
    await waitForAudits(this.#lab, signal);
    this.#add(await scenarios[lever](this.#lab, { tell, begin, signal }));
  }

  #begin(activity: Bilingual): void {
    this.#updateNewest({ activity });
    if (!this.#isClosed) this.#print(activity.en);
  }

  #add({ ending, sentences }: Narration): void {
    this.#narrate({ ending, sentences: [...(this.#narrations[0]?.sentences ?? []), ...sentences] });
  }

  #narrate(narration: Narration): void {
    this.#updateNewest(narration);
    if (narration.ending === 'watching') return;
    this.#updateNewest({ activity: null });
    if (!this.#isClosed) this.#print(`\n${narration.sentences.map(({ en }) => en).join('\n')}\n`);
  }

  #updateNewest(change: Partial<ControlNarration>): void {
    this.#narrations = this.#narrations.map((entry, at) => (at === 0 ? { ...entry, ...change } : entry));
  }
}
