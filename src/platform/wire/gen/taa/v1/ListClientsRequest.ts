// Original file: proto/taa/v1/admin.proto


export interface ListClientsRequest {
  /**
   * Opaque device id, at most 128 characters; empty lists all.
   */
  'device'?: (string);
  /**
   * Asks SubscriberService for `unit_lists`. The call then fails with CATCHING_UP while the node builds its index.
   */
  'withUnitLists'?: (boolean);
}

export interface ListClientsRequest__Output {
  /**
   * Opaque device id, at most 128 characters; empty lists all.
   */
  'device': (string);
  /**
   * Asks SubscriberService for `unit_lists`. The call then fails with CATCHING_UP while the node builds its index.
   */
  'withUnitLists': (boolean);
}
