// Original file: proto/taa/v1/admin.proto


export interface GetNoticeResponse {
  /**
   * What it is about.
   */
  'topic'?: (string);
  /**
   * One line.
   */
  'subject'?: (string);
  /**
   * The whole message.
   */
  'text'?: (string);
  /**
   * The facts in it, for programs.
   */
  'values'?: ({[key: string]: string});
}

export interface GetNoticeResponse__Output {
  /**
   * What it is about.
   */
  'topic': (string);
  /**
   * One line.
   */
  'subject': (string);
  /**
   * The whole message.
   */
  'text': (string);
  /**
   * The facts in it, for programs.
   */
  'values': ({[key: string]: string});
}
