// Original file: proto/taa/v1/admin.proto

export const LinkCheck = {
  /**
   * Not known: it could not be tried yet.
   */
  LINK_CHECK_UNSPECIFIED: 'LINK_CHECK_UNSPECIFIED',
  /**
   * It was tried, and works.
   */
  LINK_CHECK_OK: 'LINK_CHECK_OK',
  /**
   * It was tried, and does not work.
   */
  LINK_CHECK_FAILED: 'LINK_CHECK_FAILED',
} as const;

export type LinkCheck =
  /**
   * Not known: it could not be tried yet.
   */
  | 'LINK_CHECK_UNSPECIFIED'
  | 0
  /**
   * It was tried, and works.
   */
  | 'LINK_CHECK_OK'
  | 1
  /**
   * It was tried, and does not work.
   */
  | 'LINK_CHECK_FAILED'
  | 2

export type LinkCheck__Output = typeof LinkCheck[keyof typeof LinkCheck]
