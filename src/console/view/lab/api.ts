/** The API of the laboratory page. Only a laboratory's console serves these routes (src/lab/lab-console.ts). */

import { route, type Nothing } from '../api.js';
import type { InBoth } from '../language.js';

/** The slot of each control on the page. A control shares its slot with the one that undoes it. */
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
  /** Why the control cannot be used now; null if it can. */
  readonly hindrance: InBoth<string> | null;
}

export interface Story {
  /**
   * `misled`: certificates continue, based on a false reference. `stopped`: issuance has stopped, as it should. `wrong`: something
   * forbidden happened. `overtaken`: another control was used first.
   */
  readonly ending: 'watching' | 'goesOn' | 'misled' | 'stopped' | 'wrong' | 'overtaken';
  readonly sentences: readonly InBoth<string>[];
}

export interface Told extends Story {
  /** A sequence number that counts the uses of controls. */
  readonly number: number;
  readonly lever: Lever;
}

export interface SceneNode {
  readonly name: string;
  /** `searching` and `held` describe the node's clock; `alone` means that it has no leader. */
  readonly state: 'leads' | 'follows' | 'alone' | 'searching' | 'held' | 'silent' | 'stopped';
}

export interface SceneTsa {
  readonly name: string;
  readonly mayIssue: boolean;
  /** The number of the TSA's newest certificate. */
  readonly certificate: number | null;
  /** The last measured offset, formatted with its unit. */
  readonly offset: string | null;
}

export interface Scene {
  /** A UTC label from a node's clock; null while no clock serves time. */
  readonly time: string | null;
  readonly isReferenceMoved: boolean;
  readonly isLinkCut: boolean;
  readonly nodes: readonly SceneNode[];
  readonly honest: SceneTsa;
  readonly wrong: SceneTsa;
  /** Why no certificate will be issued until a control is used. */
  readonly obstacle: InBoth<string> | null;
  readonly offers: readonly Offer[];
  /** Newest first. */
  readonly stories: readonly Told[];
}

export const look = route<Nothing, Scene>('lab/look');
export const pull = route<{ lever: Lever }, Pick<Offer, 'hindrance'>>('lab/pull');
