/** The API of the Reports and notices page. A subscriber gets only its own monthly reports and notices. */

import { fileRoute, route, type EmptyQuery } from '../api.js';

export interface Report {
  readonly subscriber: string;
  /** 2026-11 */
  readonly month: string;
  readonly number: number;
  readonly confirmedBy: string | null;
  readonly disputedBy: string | null;
}

export interface Notice {
  readonly notice: number;
  /** Null if the cluster had no time yet. */
  readonly time: string | null;
  /** Present if cluster time may have stood still at `time`. */
  readonly isFrozen?: true;
  /** The device that it is about, if any. */
  readonly device: { readonly id: string; readonly name: string } | null;
  /** It announces a monthly report. */
  readonly isAboutReport: boolean;
  readonly subject: string;
  readonly text: string;
  /** Empty if the notice is for all subscribers. */
  readonly subscribers: readonly string[];
}

/** `cbor` is the original, from which the others are drawn. `receipt` proves that the cluster made and confirmed the original. */
export const formats = ['pdf', 'html', 'csv', 'cbor', 'receipt'] as const;

/** Newest first. */
export const listReports = route<EmptyQuery, readonly Report[]>('reports/list');

/** The day of the month on which reports are made; null if the node does not say it. */
export const reportDay = route<EmptyQuery, number | null>('reports/day');

/** The newest notices as the subscriber reads them. An empty `subscriber` gives the notices to anybody, in `language`. */
export const listNotices = route<
  { readonly subscriber: string; readonly language: string },
  { readonly notices: readonly Notice[]; readonly hasMore: boolean }
>('reports/notices');

export const reportFile = fileRoute<{
  readonly subscriber: string;
  readonly month: string;
  readonly number: number;
  readonly format: string;
  readonly language: string;
}>('reports/file');
