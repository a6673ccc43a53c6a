/** Reads what a `catch` clause received, which may be any value. */

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** For interfaces that must report an Error. */
export function asError(error: unknown): Error {
  return error instanceof Error ? error : new Error(String(error));
}

/** The `code` of a Node error, or an empty string. */
export function codeOf(error: unknown): string {
  return error instanceof Error && 'code' in error && typeof error.code === 'string' ? error.code : '';
}
