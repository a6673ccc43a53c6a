/** The parsing rules and size limits, by state machine version, for the files that orders carry as detached bodies. */

import { TimeTransferError, type FileRules } from '#base/time/transfer-text.js';
import { hasFeature } from '#evidence/features.js';
import { refuse, type CommandOutcome } from './refusals.js';

/** From version 6 on, the parsers accept files as receivers and people write them in practice. */
export const fileRulesOf = (version: number): FileRules =>
  hasFeature(version, 'tolerantParsing') ? 'practice' : 'definition';

/** The size limit of a registration's details, in bytes. Before version 6 it applied to every detached body. */
export const MAX_DETAILS = 524_288;

/** The largest detached body: the files of both receivers for one day, with every code of every satellite. */
export const MAX_BODY = 2_097_152;

/**
 * A body is part of one Raft log entry, which is sent as a whole. Between distant sites the largest body needs a 20 Mbit/s link to arrive
 * before the followers' election timeout.
 */
export const maxBodyOf = (version: number): number =>
  hasFeature(version, 'tolerantParsing') ? MAX_BODY : MAX_DETAILS;

/** Files of time laboratories are ASCII. Any other octet becomes one character, and the parser decides what to make of it. */
export function latin1(bytes: Uint8Array): string {
  let text = '';
  for (let at = 0; at < bytes.length; at += 4096) {
    // A spread argument would take seven times as long, and every node runs this while it applies an entry.
    text += Reflect.apply(String.fromCharCode, null, bytes.subarray(at, at + 4096)) as string;
  }
  return text;
}

/** An import whose file cannot be read is refused with the parser's reason. */
export function refuseUnreadable(work: () => CommandOutcome): CommandOutcome {
  try {
    return work();
  } catch (error) {
    if (error instanceof TimeTransferError) return refuse('IMPORT_INVALID', error.message.slice(0, 300));
    throw error;
  }
}
