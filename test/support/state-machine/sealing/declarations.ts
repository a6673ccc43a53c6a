/** Renders the state machine's declarations, such as its commands and records, as lines of text that a golden file can freeze. */

import { readdirSync, readFileSync } from 'node:fs';
import { nodeCommands } from '#state-machine/commands/node-commands.js';
import { orderRules } from '#state-machine/orders/index.js';
import { policyKeys, type KeyGroup, type PlainKey } from '#state-machine/policy-keys.js';
import { headFields } from '#state-machine/records/declaration.js';
import type { FieldTable } from '#state-machine/records/fields.js';
import { recordTypes } from '#state-machine/records/index.js';
import { OLDEST_VERSION } from '#state-machine/state.js';
import { firstVersionWith } from '#evidence/features.js';
import { fixture } from '../../evidence/fixtures.js';

export interface Declaration {
  readonly line: string;
  readonly since: number;
  /** An order's field or a field's value states no version, so `since` is that of its parent, and the line may be younger. */
  readonly isUndated?: true;
}

/** The first version of each line. */
export type Seal = Readonly<Record<string, number>>;

export const sealFile = fixture('state-machine-seal.json');
export const readSeal = (): Seal => JSON.parse(readFileSync(sealFile, 'utf8')) as Seal;

const undated = (since: number, lines: readonly string[]): Declaration[] =>
  lines.map((line) => ({ line, since, isUndated: true }));

const ofFields = (parent: string, parentSince: number, fields: FieldTable = {}): Declaration[] =>
  Object.entries(fields).flatMap(([key, field]) => {
    const path = `${parent}.${key}`;
    const since = Math.max(parentSince, field.since ?? 0);
    return [
      { line: `${path}${field.isOptional ? '?' : ''}: ${field.cbor}`, since },
      ...undated(
        since,
        (field.values ?? []).map((value) => `${path} = ${value}`),
      ),
      ...ofFields(path, since, field.fields),
    ];
  });

async function ofOrders(): Promise<Declaration[]> {
  const folder = new URL('../../../../src/state-machine/orders/', import.meta.url);
  const files = readdirSync(folder).filter((name) => name.endsWith('.js'));
  type Exports = Record<string, { command?: string; since?: number }>;
  const modules = await Promise.all(
    files.map((name) => import(new URL(name, folder).href) as Promise<Exports>),
  );
  const dated = modules.flatMap((module) => Object.values(module)).filter(({ since }) => since !== undefined);
  return orderRules.flatMap(({ command: name, keys, record, roles, approval }) => {
    const since = dated.find(({ command }) => command === name)?.since ?? OLDEST_VERSION;
    return [
      { line: `order ${name}: ${approval}, by ${roles.join(' or ')}, writes ${record}`, since },
      ...undated(
        since,
        keys.map((key) => `order ${name}.${key}`),
      ),
    ];
  });
}

const ofPolicy = (): Declaration[] =>
  Object.entries<PlainKey | KeyGroup>(policyKeys).flatMap(([name, entry]) => {
    const keys = 'keys' in entry ? Object.entries(entry.keys) : [['', entry] as const];
    return keys.map(([key, { default: value }]) => {
      const shown = typeof value === 'bigint' ? value : JSON.stringify(value);
      return {
        line: `policy ${name}${key && `.${key}`}: default ${shown}`,
        since: entry.since ?? OLDEST_VERSION,
      };
    });
  });

export const declarations = async (): Promise<Declaration[]> => [
  ...Object.entries(firstVersionWith).map(([name, since]) => ({ line: `feature ${name}`, since })),
  ...(await ofOrders()),
  ...ofPolicy(),
  ...Object.entries(nodeCommands).flatMap(([kind, { since, states }]) => [
    { line: `command ${kind}`, since },
    ...ofFields(`command ${kind}`, since, states?.fields),
  ]),
  ...ofFields('record', OLDEST_VERSION, headFields),
  ...Object.entries(recordTypes).flatMap(([type, { since, retention, fields }]) => [
    { line: `record ${type}: ${retention}`, since },
    ...ofFields(`record ${type}`, since, fields),
  ]),
];

/** How the versions up to `released` differ from their seal. */
export function changesOf(declared: readonly Declaration[], seal: Seal, released: number): string[] {
  const kept = new Set<string>();
  const gains = declared.flatMap(({ line, since, isUndated }) => {
    const sealed = seal[line] ?? 0;
    if (isUndated ? sealed >= since : sealed === since) kept.add(line);
    return kept.has(line) || since > released ? [] : [`version ${since} gains ${line}`];
  });
  const losses = Object.entries(seal).filter(([line, since]) => since <= released && !kept.has(line));
  return [...gains, ...losses.map(([line, since]) => `version ${since} loses ${line}`)];
}
