/** The version in package.json, for `taa/verify`, which opens no file and may be bundled into another program. The test of the report compares the two. */

export const RELEASE = '0.17.0';
