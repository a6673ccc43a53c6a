/** Reads the operator's settings for a new node: from one file for all sites, or from the offline recovery copy (safe) of the site's former node. */

import { readFileSync } from 'node:fs';
import { dirname, isAbsolute, join } from 'node:path';
import { stringify } from 'yaml';
import { rootSection, Section } from '#platform/program/config-section.js';
import { fileKinds, readNamedFile, readNamedText } from '#platform/files/named-file.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { readYaml, type YamlText } from '#platform/files/yaml-text.js';
import { configOf } from '#node/runtime/config/index.js';
import { PUBLIC_MONITORS } from '../operator/enrolment/node-configuration.js';
import {
  isMap,
  mapAt,
  merge,
  ownHost,
  readValues,
  renameFiles,
  staysInDirectory,
  without,
  withOwnHost,
  type Values,
} from './configuration.js';
import type { Files, SafeContents } from './safe/format.js';
import { portableConfiguration } from './safe/install.js';

export interface Settings {
  /** The text of taad.yaml. */
  readonly configuration: string;
  /** By their names in the node's directory. */
  readonly files: Files;
  /** The text of chrony.conf. */
  readonly chrony: string;
  /** The names of the monitors. */
  readonly monitors: readonly string[];
  /** Whether `notices.staff` names anybody. */
  readonly mailsAlarms: boolean;
}

/** The enrolment decides these, and the units name the data directory. */
const FIXED_KEYS = ['node', 'join', 'genesis', 'dataDirectory'];
export const MONITOR_CHOICES =
  'write "monitors: public" for the NTS servers of PTB, Netnod and Cloudflare, list your own time sources under "monitors", or write "monitors: none"';

export const STAFF_ADVICE =
  'the node will mail its alarms to nobody. Under "notices" in the settings, add "smtp" and "staff: [{ email: ADDRESS }]" (docs/guides/notices.md)';

export const CHRONY_EXAMPLE = 'write whole lines, as in "chronySources: [server 192.0.2.123]"';
/** A directive, a comment or nothing. Only chronyd knows its directives, so it has the last word. */
const CHRONY_LINE = /^\s*([a-z]+(\s|$)|[#!;%]|$)/i;

export const suppliedChrony = (): string =>
  readFileSync(join(findPackageRoot(), 'deploy/chrony.conf'), 'utf8');

/**
 * Checks the settings as the node would, so that a mistake is reported with its line before anything is installed.
 * @param first the configuration that the enrolment gives the node
 * @throws ConfigError, NamedFileError
 */
export function readSettings(file: string, first: string): Settings {
  const text = readNamedText(file, fileKinds.configuration);
  const root = rootSection(file, text);
  const yaml = readYaml(text);
  const fixed = FIXED_KEYS.find((key) => root.has(key));
  if (fixed !== undefined) throw root.error(fixed, 'is set by taad up', 'remove the line');
  const { monitors, chronySources, ...given } = yaml.value as Values;
  const base = merge(readValues(file, first), given);
  configOf(new Section(file, yaml, [], base), ['monitors', 'chronySources']);

  const sources = sourcesOf(base);
  const isDecided = monitors === undefined && sources.some(isMonitor);
  const values = merge(base, {
    clock: { sources: [...sources, ...(isDecided ? [] : monitorsOf(root, monitors))] },
  });
  // All else has passed, so a fault is one of the monitors.
  configOf(new Section(file, withMonitorsAsSources(yaml, sources.length), [], values));

  const files = new Map<string, Uint8Array>();
  const installed = renameFiles(values, (key, name) => {
    if (isAbsolute(name)) return name;
    const target = staysInDirectory(name) ? name : key;
    files.set(target, readNamedFile(join(dirname(file), name), fileKinds.pem));
    return target;
  });
  const lines = chronySources === undefined ? [] : root.texts('chronySources');
  const bare = lines.find((line) => !CHRONY_LINE.test(line));
  if (bare !== undefined)
    throw root.error('chronySources', `${JSON.stringify(bare)} is not a line of chrony.conf`, CHRONY_EXAMPLE);
  return settingsOf(
    installed,
    files,
    suppliedChrony().replace(/^server .*/m, (line) => lines.join('\n') || line),
  );
}

/** Leads a message about `clock.sources.N` to the monitor that has become this source. @param first the N of the first monitor */
const withMonitorsAsSources = (yaml: YamlText, first: number): YamlText => ({
  ...yaml,
  lineOf: () => yaml.lineOf(['monitors']),
  sourceOf: ([, , position, ...rest]) => yaml.sourceOf(['monitors', Number(position) - first, ...rest]),
});

function monitorsOf(root: Section, decision: unknown): readonly unknown[] {
  if (decision === 'none') return [];
  if (decision === 'public') return PUBLIC_MONITORS.map((source) => readYaml(source).value);
  if (!Array.isArray(decision) || decision.length === 0)
    throw root.error(
      'monitors',
      'needs your decision, because only monitors notice a false reference',
      MONITOR_CHOICES,
    );
  for (const monitor of root.list('monitors')) monitor.oneOf('role', ['monitor']);
  return decision;
}

/** Takes over all but the former node's identity, and so also its decision about monitors. */
export function inheritSettings(former: SafeContents, first: string): Settings {
  const base = readValues('taad.yaml', first);
  const { values, files } = portableConfiguration(former);
  const moved = withOwnHost(values, ownHost(base) ?? '');
  const listen = without(mapAt(moved, 'listen'), 'peers', 'peerClock', 'clients', 'administration');
  const inherited = { ...without(moved, ...FIXED_KEYS, 'keys', 'peers', 'advertise'), listen };
  return settingsOf(merge(base, inherited), files, former.chrony ?? suppliedChrony());
}

const sourcesOf = (values: Values): readonly unknown[] => [mapAt(values, 'clock')['sources']].flat();
const isMonitor = (source: unknown): source is Values => isMap(source) && source['role'] === 'monitor';

const settingsOf = (values: Values, files: Files, chrony: string): Settings => ({
  configuration: `# Written by taad up, which keeps your edits. /usr/lib/taad/deploy/taad.yaml explains every key.\n${stringify(values)}`,
  files,
  chrony,
  monitors: sourcesOf(values)
    .filter(isMonitor)
    .map(({ name }) => String(name)),
  mailsAlarms: [mapAt(values, 'notices')['staff']].flat().some(isMap),
});
