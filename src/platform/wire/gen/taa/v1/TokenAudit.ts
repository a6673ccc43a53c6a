// Original file: proto/taa/v1/admin.proto


export interface TokenAudit {
  /**
   * Where nodes request tokens (RFC 3161).
   */
  'url'?: (string);
  /**
   * The most tokens that one audit requests.
   */
  'maxTokens'?: (number);
  /**
   * Why the last audit was inconclusive, such as TSA_UNREACHABLE; otherwise empty.
   */
  'lastReason'?: (string);
  /**
   * A few words on that reason, such as "HTTP 503"; may be empty.
   */
  'lastDetail'?: (string);
}

export interface TokenAudit__Output {
  /**
   * Where nodes request tokens (RFC 3161).
   */
  'url': (string);
  /**
   * The most tokens that one audit requests.
   */
  'maxTokens': (number);
  /**
   * Why the last audit was inconclusive, such as TSA_UNREACHABLE; otherwise empty.
   */
  'lastReason': (string);
  /**
   * A few words on that reason, such as "HTTP 503"; may be empty.
   */
  'lastDetail': (string);
}
