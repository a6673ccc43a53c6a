/** Time distribution by NTP, as the nodes record it: who was shown a device's key, and which device took time. No key is ever recorded. */

import { CborError } from '#base/cbor.js';
import type { CborReader } from '#base/cbor-reader.js';
import { DAY, NS_PER_S, type DurNs, type TaiNs } from '#base/time/types.js';
import type { ApplyContext } from './apply-context.js';
import { readDevice, readInstant, readLength } from './commands/values.js';
import { noteNtpKey } from './expiry/key-life.js';
import { accept, refuse, type CommandOutcome } from './refusals.js';
import { markReportsAffectedSince } from './subscribers/reports.js';
import type { CommandBody } from './commands/node-commands.js';

/** In one command. */
export const MAX_NTP_SUMMARIES = 100;

/** The responses with time that one node sent to one device's key on one UTC day. */
export interface NtpSummary {
  readonly device: string;
  readonly first: TaiNs;
  readonly last: TaiNs;
  readonly responses: number;
  /** The largest error bound that a response stated. */
  readonly bound: DurNs;
}

/** @throws CborError */
export function readNtpSummary(reader: CborReader): NtpSummary {
  const summary = {
    device: readDevice(reader),
    first: readInstant(reader, 'first'),
    last: readInstant(reader, 'last'),
    responses: reader.uint('responses', 2 ** 40),
    bound: readLength(reader, 'bound'),
  };
  const { first, last, responses, bound } = summary;
  if (first <= 0n || last < first || last - first > DAY + NS_PER_S || responses === 0 || bound < 0n)
    throw new CborError('outOfRange', 'summaries', 'the responses of one day are expected');
  return summary;
}

export function applyNtpKeyIssued(context: ApplyContext, issue: CommandBody<'ntpKeyIssued'>): CommandOutcome {
  const { device, fresh } = issue;
  if (!context.state.devices.has(device)) return refuse('DEVICE_UNKNOWN');
  const leaf = context.record('ntpKeyIssued', { ...issue, kind: undefined });
  noteNtpKey(context, device, leaf, fresh);
  return accept(leaf);
}

/** Each summary is a record of its own, so that showing one to a subscriber reveals nobody else. */
export function applyNtpServed(context: ApplyContext, summaries: readonly NtpSummary[]): CommandOutcome {
  if (summaries.some(({ last }) => last > context.time))
    return refuse('MALFORMED', 'a summary is ahead of cluster time');
  const leaves = summaries.map(({ device, first, last, responses, bound }) => {
    const leaf = context.record('ntpServed', { device, first, last, responses, bound });
    noteNtpKey(context, device, leaf, false);
    // The device may have been deregistered since. A node that was down may send its summary after the month's report.
    const subscriber = context.state.devices.get(device)?.device.subscriber;
    if (subscriber !== undefined) markReportsAffectedSince(context, leaf, [subscriber], first);
    return leaf;
  });
  return accept(leaves[0] ?? null);
}
