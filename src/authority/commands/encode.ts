/** Encodes node commands; ./decode.ts decodes them. */

import { formatMonth } from '../../time/month.js';
import type { CborInput, CborObject } from '../../base/cbor.js';
import { factsBody } from '../audits/measurement-facts.js';
import { nodeReportBody } from '../members/node-report.js';
import { textLimits, type Testimony } from './node-commands.js';

/**
 * The body to be encoded: the command without its kind. Free texts come from outside. They are truncated and made well-formed here, so that
 * an observation is not lost because its text would be refused.
 */
export function testimonyBody(testimony: Testimony): CborObject {
  switch (testimony.kind) {
    case 'measure':
      return factsBody(testimony.facts);
    case 'clockTransition':
      return clipTexts({ ...testimony, kind: undefined, clock: { ...testimony.clock } });
    case 'leapCheck':
      return { ...testimony, kind: undefined, clock: { ...testimony.clock } };
    case 'nodeReport':
      return nodeReportBody(testimony.report);
    case 'noticesSent':
      return { results: testimony.results.map((result) => ({ ...result })) };
    case 'report':
    case 'reportDerived':
      return { ...testimony, kind: undefined, month: formatMonth(testimony.month) };
    default:
      return clipTexts({ ...testimony, kind: undefined });
  }
}

function clipTexts(body: CborObject): CborObject {
  const clipped: Record<string, CborInput | undefined> = { ...body };
  for (const [key, max] of Object.entries(textLimits)) {
    const text = clipped[key];
    if (typeof text === 'string') clipped[key] = text.slice(0, max).replace(/\p{Surrogate}/gu, '\ufffd');
  }
  return clipped;
}
