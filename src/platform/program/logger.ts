/** Formats the log output of taad and taa-agent: one JSON object per line, readable by log collectors and people. */

import { fstatSync } from 'node:fs';
import { safeJson } from '#base/safe-text.js';

export type LogFields = Readonly<Record<string, unknown>>;

/** The values that Grafana expects in `level`, with their syslog priorities. */
const levels = { critical: 2, error: 3, warning: 4, info: 6 } as const;

function levelOf({ severity, code }: LogFields): keyof typeof levels {
  if (severity === 'alarm') return code === 'FATAL' ? 'critical' : 'error';
  return severity === 'warning' ? 'warning' : 'info';
}

export interface LogDestination {
  /** Null until the configuration is read. */
  readonly node: string | null;
  /** journald takes `<priority>` from the beginning of a line, and keeps the rest. */
  readonly isJournald: boolean;
}

export function formatLogLine(at: Date, entry: LogFields, { node, isJournald }: LogDestination): string {
  const level = levelOf(entry);
  const line = safeJson(JSON.stringify({ at: at.toISOString(), ...entry, level, node }));
  return `${isJournald ? `<${levels[level]}>` : ''}${line}\n`;
}

/**
 * Whether this descriptor is connected to journald. The variable alone does not prove it, because child processes inherit it even if their
 * output goes elsewhere.
 * @param stream systemd's JOURNAL_STREAM
 */
export function isJournaldStream(descriptor: number, stream: string | undefined): boolean {
  if (stream === undefined) return false;
  const { dev, ino } = fstatSync(descriptor, { bigint: true });
  return stream === `${dev}:${ino}`;
}
