/** The API of the laboratory page. Only a laboratory's console serves these routes (src/lab/lab-console.ts). */

import { route, type EmptyQuery } from '../api.js';
import type { Bilingual } from '../language.js';

/** The slot of each control on the page. A control shares its slot with the one that undoes it. */
export const controlSlots = {
  'stop-node': 'node',
  'start-node': 'node',
  'stop-cluster': 'cluster',
  'start-cluster': 'cluster',
  'cut-link': 'link',
  'mend-link': 'link',
  'set-right': 'tsa',
  'set-wrong': 'tsa',
  'move-reference': 'reference',
  'restore-reference': 'reference',
  'silence-reference': 'outage',
  'resume-reference': 'outage',
  'steal-key': 'theft',
  'leap-second': 'leap',
  'end-month': 'month',
  'skip-days': 'coverage',
  'release-clocks': 'release',
} as const;

export type LabControl = keyof typeof controlSlots;

export const levers = Object.keys(controlSlots) as readonly LabControl[];

export interface ControlOffer {
  readonly lever: LabControl;
  /** Why the control cannot be used now; null if it can. */
  readonly blocker: Bilingual | null;
}

export interface Narration {
  /**
   * `misled`: certificates continue, based on a false reference. `stopped`: issuance has stopped, as it should. `wrong`: something
   * forbidden happened. `overtaken`: another control was used first.
   */
  readonly ending: 'watching' | 'goesOn' | 'misled' | 'stopped' | 'wrong' | 'overtaken';
  readonly sentences: readonly Bilingual[];
}

export interface ControlNarration extends Narration {
  /** A sequence number that counts the uses of controls. */
  readonly number: number;
  readonly lever: LabControl;
  /** What a control of several steps is doing now; null for other controls, and after the end. */
  readonly activity: Bilingual | null;
}

export interface LabNodeView {
  readonly name: string;
  /** `searching` and `held` describe the node's clock; `alone` means that it has no leader. */
  readonly state: 'leads' | 'follows' | 'alone' | 'searching' | 'held' | 'silent' | 'stopped';
}

export interface LabTsaView {
  readonly name: string;
  readonly mayIssue: boolean;
  /** The number of the TSA's newest certificate. */
  readonly certificate: number | null;
  /** The last measured offset, formatted with its unit. */
  readonly offset: string | null;
}

export interface LabView {
  /** A UTC label from a node's clock; null while no clock serves time. */
  readonly time: string | null;
  readonly isReferenceMoved: boolean;
  readonly isReferenceSilent: boolean;
  readonly isLinkCut: boolean;
  readonly nodes: readonly LabNodeView[];
  readonly honest: LabTsaView;
  readonly wrong: LabTsaView;
  /** Why no certificate will be issued until a control is used. */
  readonly obstacle: Bilingual | null;
  readonly offers: readonly ControlOffer[];
  /** Newest first. */
  readonly stories: readonly ControlNarration[];
}

export const labState = route<EmptyQuery, LabView>('lab/look');
export const useControl = route<{ lever: LabControl }, Pick<ControlOffer, 'blocker'>>('lab/pull');
