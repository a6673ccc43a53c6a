/** Why answers of a time source were not used, in words; JSON has the names of the tests that failed (docs/internals/clock.md). */

import { refusalReasons } from '../../../../src/clock/core/sources/refusal-reasons.js';

const reasons: Readonly<Record<string, { readonly what: string } | undefined>> = refusalReasons;

/** `no answer: 7, server not synchronised: 2`. A newer node may know a test that has no words here. */
export const rejectionText = (
  rejections: readonly { readonly test: string; readonly count: string }[],
): string => rejections.map(({ test, count }) => `${reasons[test]?.what ?? test}: ${count}`).join(', ');
