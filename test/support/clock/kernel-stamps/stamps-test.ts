import test from 'ava';
import { needs } from '../../needs.js';

const { header } = process.report.getReport() as {
  readonly header: { readonly glibcVersionRuntime?: string };
};
const hasStamps =
  process.platform === 'linux' &&
  header.glibcVersionRuntime !== undefined &&
  ['x64', 'arm64'].includes(process.arch);

/** Decided without the code under test, so that a fault in that code skips nothing. */
export const stampsTest = hasStamps ? test : needs('64-bit Linux with glibc', test.skip);
