// Original file: proto/taa/v1/admin.proto

import type { SentNotice as _taa_v1_SentNotice, SentNotice__Output as _taa_v1_SentNotice__Output } from '../../taa/v1/SentNotice.js';
import type { NoticeDeliveries as _taa_v1_NoticeDeliveries, NoticeDeliveries__Output as _taa_v1_NoticeDeliveries__Output } from '../../taa/v1/NoticeDeliveries.js';

export interface ListNoticesResponse {
  /**
   * Newest first.
   */
  'notices'?: (_taa_v1_SentNotice)[];
  /**
   * Absent unless it was asked for one subscriber.
   */
  'deliveries'?: (_taa_v1_NoticeDeliveries | null);
}

export interface ListNoticesResponse__Output {
  /**
   * Newest first.
   */
  'notices': (_taa_v1_SentNotice__Output)[];
  /**
   * Absent unless it was asked for one subscriber.
   */
  'deliveries': (_taa_v1_NoticeDeliveries__Output | null);
}
