/** A copy of the version in package.json, because `taa/verify` opens no file and may be bundled into another program. A test keeps the copy equal. */

export const RELEASE = '0.18.0';
