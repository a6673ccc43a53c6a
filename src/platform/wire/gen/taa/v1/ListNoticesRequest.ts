// Original file: proto/taa/v1/admin.proto


export interface ListNoticesRequest {
  /**
   * Only those to this subscriber; empty: all.
   */
  'subscriber'?: (string);
  /**
   * At most so many; 1–1,000.
   */
  'count'?: (number);
  /**
   * Also say what has not reached the subscriber. The call then fails with CATCHING_UP while the node searches its log.
   */
  'withDeliveries'?: (boolean);
}

export interface ListNoticesRequest__Output {
  /**
   * Only those to this subscriber; empty: all.
   */
  'subscriber': (string);
  /**
   * At most so many; 1–1,000.
   */
  'count': (number);
  /**
   * Also say what has not reached the subscriber. The call then fails with CATCHING_UP while the node searches its log.
   */
  'withDeliveries': (boolean);
}
