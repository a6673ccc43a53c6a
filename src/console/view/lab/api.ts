/** The page of a laboratory. Only its own console answers these routes (src/lab/lab-console.ts). */

import { route, type Nothing } from '../api.js';
import type { InBoth } from '../language.js';

/** Where each lever is: one that was pulled gives its place to the one that undoes it. */
export const leverPlaces = {
  'stop-node': 'node',
  'start-node': 'node',
  'cut-link': 'link',
  'mend-link': 'link',
  'set-right': 'tsa',
  'set-wrong': 'tsa',
  'move-reference': 'reference',
  'restore-reference': 'reference',
  'leap-second': 'leap',
  'release-clocks': 'release',
} as const;

export type Lever = keyof typeof leverPlaces;

export interface Offer {
  readonly lever: Lever;
  /** Why it cannot be pulled now. */
  readonly hindrance: InBoth<string> | null;
}

export interface Story {
  /**
   * `misled`: certificates go on, by a false reference. `stopped`: rightly, nothing is issued. `wrong`: something happened that must not.
   * `overtaken`: by the next lever.
   */
  readonly ending: 'watching' | 'goesOn' | 'misled' | 'stopped' | 'wrong' | 'overtaken';
  readonly sentences: readonly InBoth<string>[];
}

export interface Told extends Story {
  /** Counts the pulls. */
  readonly number: number;
  readonly lever: Lever;
}

export interface SceneNode {
  readonly name: string;
  /** `searching` and `held` are said of its clock. `alone`: it has no leader. */
  readonly state: 'leads' | 'follows' | 'alone' | 'searching' | 'held' | 'silent' | 'stopped';
}

export interface SceneTsa {
  readonly name: string;
  readonly mayIssue: boolean;
  /** Number of its newest one. */
  readonly certificate: number | null;
  /** As last measured, with its unit. */
  readonly offset: string | null;
}

export interface Scene {
  /** UTC label by the clock of a node; null while none serves. */
  readonly time: string | null;
  readonly isReferenceMoved: boolean;
  readonly isLinkCut: boolean;
  readonly nodes: readonly SceneNode[];
  readonly honest: SceneTsa;
  readonly wrong: SceneTsa;
  /** Why nothing will be issued until a lever is pulled. */
  readonly obstacle: InBoth<string> | null;
  readonly offers: readonly Offer[];
  /** Newest first. */
  readonly stories: readonly Told[];
}

export const look = route<Nothing, Scene>('lab/look');
export const pull = route<{ lever: Lever }, Pick<Offer, 'hindrance'>>('lab/pull');
