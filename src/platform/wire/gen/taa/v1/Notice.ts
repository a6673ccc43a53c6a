// Original file: proto/taa/v1/time.proto

import type { Long } from '@grpc/proto-loader';

export interface Notice {
  /**
   * Number of the notice: its leaf index in the audit log, or a higher number after a recovery. It may come again, with the same number.
   */
  'notice'?: (number | string | Long);
  /**
   * What it is about (src/state-machine/subscribers/notice-kinds.ts); later releases send further kinds.
   */
  'topic'?: (string);
  /**
   * One line, in the language of the subscriber, or in English.
   */
  'subject'?: (string);
  /**
   * What happened, since when, what it means and what to do.
   */
  'text'?: (string);
  /**
   * The facts in it, for programs: times in UTC, lengths in ns, devices by their opaque id.
   */
  'values'?: ({[key: string]: string});
}

export interface Notice__Output {
  /**
   * Number of the notice: its leaf index in the audit log, or a higher number after a recovery. It may come again, with the same number.
   */
  'notice': (string);
  /**
   * What it is about (src/state-machine/subscribers/notice-kinds.ts); later releases send further kinds.
   */
  'topic': (string);
  /**
   * One line, in the language of the subscriber, or in English.
   */
  'subject': (string);
  /**
   * What happened, since when, what it means and what to do.
   */
  'text': (string);
  /**
   * The facts in it, for programs: times in UTC, lengths in ns, devices by their opaque id.
   */
  'values': ({[key: string]: string});
}
