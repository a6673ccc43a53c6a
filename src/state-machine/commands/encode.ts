/** Encodes node commands; ./decode.ts decodes them. */

import { formatMonth } from '../../time/month.js';
import type { CborInput, CborObject } from '../../base/cbor.js';
import { factsBody } from '../audits/measurement-facts.js';
import { nodeReportBody } from '../members/node-report.js';
import { textLimits, type NodeCommand } from './node-commands.js';

/**
 * The body to be encoded: the command without its kind. Free texts come from outside. They are truncated and made well-formed here, so that
 * an observation is not lost because its text would be refused.
 */
export function nodeCommandBody(command: NodeCommand): CborObject {
  switch (command.kind) {
    case 'measure':
    case 'tokenFailure':
      return factsBody(command.facts);
    case 'clockTransition':
      return clipTexts({ ...command, kind: undefined, clock: { ...command.clock } });
    case 'clockOutage':
      return clipTexts({
        ...command,
        kind: undefined,
        comparison: command.comparison && { ...command.comparison },
      });
    case 'leapCheck':
      return { ...command, kind: undefined, clock: { ...command.clock } };
    case 'nodeReport':
      return nodeReportBody(command.report);
    case 'ntpServed':
      return {
        summaries: command.summaries.map(({ device, first, last, responses, bound }) => ({
          device,
          first,
          last,
          responses,
          bound,
        })),
      };
    case 'noticesSent':
      return { results: command.results.map((result) => ({ ...result })) };
    case 'report':
    case 'reportDerived':
      return { ...command, kind: undefined, month: formatMonth(command.month) };
    default:
      return clipTexts({ ...command, kind: undefined });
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
