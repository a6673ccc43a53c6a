/** Reads a node's configuration as plain values, to move it between machines. `readConfig` would also open the files that the configuration names. */

import { isAbsolute, normalize } from 'node:path';
import { rootSection } from '#platform/program/config-section.js';
import { readYaml } from '#platform/files/yaml-text.js';
import { addressText, parseHostPort } from '#platform/wire/host-port.js';

export type Values = Readonly<Record<string, unknown>>;

export const isMap = (value: unknown): value is Values =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

export const mapAt = (values: Values, key: string): Values => (isMap(values[key]) ? values[key] : {});

/** @throws ConfigError unless the text is a YAML map */
export function readValues(file: string, text: string): Values {
  rootSection(file, text);
  return readYaml(text).value as Values;
}

/** Maps are merged, and lists are replaced, as the Ansible role does. */
export function merge(base: Values, changes: Values): Values {
  const merged = Object.entries(changes).map(
    ([key, value]) => [key, isMap(value) ? merge(mapAt(base, key), value) : value] as const,
  );
  return { ...base, ...Object.fromEntries(merged) };
}

/** A test compares this with the paths that `readConfig` asks for. */
const FILE_KEY = /\.(file|\w+File|ca|leapSeconds|clientCertificate|clientKey)$/;

/**
 * Replaces the name of each file that the configuration names, except in the section `keys`, which has the node's passphrase and PIN.
 * @param rename gets a key such as `clock.sources.0.key.file`
 */
export function renameFiles(values: Values, rename: (key: string, name: string) => string): Values {
  const visit = (value: unknown, path: readonly string[]): unknown => {
    const key = path.join('.');
    if (typeof value === 'string') return FILE_KEY.test(key) ? rename(key, value) : value;
    if (Array.isArray(value)) return value.map((item, at) => visit(item, [...path, String(at)]));
    if (!isMap(value) || key === 'keys') return value;
    return Object.fromEntries(
      Object.entries(value).map(([name, item]) => [name, visit(item, [...path, name])]),
    );
  };
  return visit(values, []) as Values;
}

/** The names as they are written, by key. */
export function namedFiles(values: Values): ReadonlyMap<string, string> {
  const names = new Map<string, string>();
  renameFiles(values, (key, name) => {
    names.set(key, name);
    return name;
  });
  return names;
}

export const staysInDirectory = (name: string): boolean =>
  !isAbsolute(name) && !/^\.\.(\/|$)/.test(normalize(name));

/** The host at which the other nodes reach the node. */
export const ownHost = (values: Values): string | undefined =>
  parseHostPort(String(mapAt(values, 'advertise')['peers'] ?? mapAt(values, 'listen')['peers']))?.host;

/** Gives the node's own addresses another host. Others, such as that of the metrics on loopback, stay. */
export function withOwnHost(values: Values, host: string): Values {
  const moved = (written: unknown): unknown => {
    const address = parseHostPort(String(written));
    return address !== null && address.host === ownHost(values) ? addressText({ ...address, host }) : written;
  };
  const section = (name: string): Values =>
    Object.fromEntries(Object.entries(mapAt(values, name)).map(([key, written]) => [key, moved(written)]));
  return {
    ...values,
    listen: section('listen'),
    ...('advertise' in values && { advertise: section('advertise') }),
  };
}

export const without = (values: Values, ...keys: readonly string[]): Values =>
  Object.fromEntries(Object.entries(values).filter(([key]) => !keys.includes(key)));
