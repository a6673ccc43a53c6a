/** Typed, validating access to the sections of the configuration file. Errors name the line. */

import { dirname, isAbsolute, join } from 'node:path';
import { readDuration } from '../files/written-duration.js';
import { WrittenValueError } from '../files/written-value.js';
import { readYaml, YamlError, type YamlText } from '../files/yaml-text.js';
import { NS_PER_S } from '#base/time/types.js';
import { hostPortFault, parseHostPort, type HostPort } from '../wire/host-port.js';

/** A mistake in the configuration. The message names the place, the cause and the remedy. */
export class ConfigError extends Error {
  override readonly name = 'ConfigError';
  readonly code = 'CONFIG_INVALID';
}

/** @throws ConfigError when the text is not YAML, or no map of keys */
export function rootSection(file: string, text: string): Section {
  try {
    const yaml = readYaml(text);
    return new Section(file, yaml, [], yaml.value);
  } catch (cause) {
    if (!(cause instanceof YamlError)) throw cause;
    throw new ConfigError(`${file}:${cause.line}: not YAML: ${cause.message}`, { cause });
  }
}

/** One map of the parsed document. Its getters throw at the first error, with the line number. */
export class Section {
  readonly #file: string;
  readonly #yaml: YamlText;
  readonly #path: readonly (string | number)[];
  readonly #values: ReadonlyMap<string, unknown>;

  constructor(file: string, yaml: YamlText, path: readonly (string | number)[], value: unknown) {
    this.#file = file;
    this.#yaml = yaml;
    this.#path = path;
    if (typeof value !== 'object' || value === null || Array.isArray(value)) {
      const problem = value === null ? 'is empty' : 'must be a map of keys';
      throw this.error(null, problem, 'write it as "key: value" lines');
    }
    this.#values = new Map(Object.entries(value));
  }

  error(key: string | number | null, problem: string, remedy: string): ConfigError {
    const path = key === null ? this.#path : [...this.#path, key];
    const line = this.#yaml.lineOf(path);
    // For example, "write true or false" would not help somebody who sees `lab: true` and a comment on that line.
    const advice = this.#yaml.warnings.find((warning) => warning.line === line)?.message ?? remedy;
    return new ConfigError(`${this.#file}:${line}: ${path.join('.') || 'the file'}: ${problem}; ${advice}`);
  }

  /** What the whole file probably says by mistake. Each warning begins with the file and the line. */
  get warnings(): readonly string[] {
    return this.#yaml.warnings.map(({ line, message }) => `${this.#file}:${line}: ${message}`);
  }

  allow(keys: readonly string[]): this {
    for (const key of this.#values.keys()) {
      if (!keys.includes(key)) throw this.error(key, 'unknown key', `the keys here are ${keys.join(', ')}`);
    }
    return this;
  }

  /** The directory of the configuration file, from which relative paths count. */
  get directory(): string {
    return dirname(this.#file);
  }

  has(key: string): boolean {
    return this.#values.has(key);
  }

  text(key: string): string {
    const value = this.#values.get(key);
    if (typeof value === 'string' && value !== '') return value;
    if (typeof value === 'number' || typeof value === 'boolean')
      throw this.error(key, `must be a string`, `put it in quotes: ${key}: "${this.#sourceOf(key)}"`);
    if (value === null || value === '') throw this.error(key, 'is empty', `write "${key}: …"`);
    throw this.error(key, value === undefined ? 'is missing' : 'must be a string', `add "${key}: …"`);
  }

  /** The value as it was typed: YAML reads `010` as 10. A value that was merged in from elsewhere has no source here. */
  #sourceOf(key: string): string {
    return this.#yaml.sourceOf([...this.#path, key]) ?? String(this.#values.get(key));
  }

  optionalText(key: string): string | null {
    return this.has(key) ? this.text(key) : null;
  }

  /** A path. A relative one is resolved against the folder of the configuration file. */
  path(key: string): string {
    const value = this.text(key);
    return isAbsolute(value) ? value : join(dirname(this.#file), value);
  }

  oneOf<const T extends string>(key: string, values: readonly T[], fallback?: T): T {
    if (!this.has(key) && fallback !== undefined) return fallback;
    const value = this.text(key);
    const found = values.find((candidate) => candidate === value);
    if (found === undefined)
      throw this.error(key, `"${value}" is not possible`, `use one of ${values.join(', ')}`);
    return found;
  }

  integer(key: string, min: number, max: number, fallback?: number): number {
    const value = this.has(key) ? this.#values.get(key) : fallback;
    if (typeof value === 'number' && Number.isInteger(value) && value >= min && value <= max) return value;
    const meant = typeof value === 'string' ? wholeNumberIn(value) : null;
    if (meant === null || meant < min || meant > max)
      throw this.error(
        key,
        `${this.#sourceOf(key)} is not possible`,
        `use a whole number from ${min} to ${max}`,
      );
    throw value === String(meant)
      ? this.error(key, 'is a quoted string', `remove the quotes: ${key}: ${meant}`)
      : this.error(key, `"${String(value)}" is not a plain number`, `write ${key}: ${meant}`);
  }

  /** Whole seconds, as a number or as a length of time: `3600` or `1h`. */
  seconds(key: string, min: number, max: number, fallback: number): number {
    const value = this.#values.get(key);
    if (typeof value !== 'string' || wholeNumberIn(value) !== null)
      return this.integer(key, min, max, fallback);
    const length = this.#lengthIn(key, value);
    if (length % NS_PER_S === 0n && length >= BigInt(min) * NS_PER_S && length <= BigInt(max) * NS_PER_S)
      return Number(length / NS_PER_S);
    throw this.error(key, `"${value}" is not possible`, `use whole seconds, from ${min} to ${max}`);
  }

  #lengthIn(key: string, value: string): bigint {
    try {
      return readDuration(value);
    } catch (cause) {
      if (!(cause instanceof WrittenValueError)) throw cause;
      throw this.error(key, `"${value}" ${cause.problem}`, cause.remedy);
    }
  }

  boolean(key: string, fallback: boolean): boolean {
    const value = this.has(key) ? this.#values.get(key) : fallback;
    if (typeof value === 'boolean') return value;
    if (value === 'true' || value === 'false')
      throw this.error(key, 'is a quoted string', `remove the quotes: ${key}: ${value}`);
    throw this.error(key, 'must be true or false', `write "${key}: true" or "${key}: false"`);
  }

  /** "host:port", with an IPv6 host in brackets. */
  hostPort(key: string): HostPort {
    const value = this.text(key);
    const address = parseHostPort(value);
    if (address === null) {
      throw this.error(
        key,
        `"${value}" ${hostPortFault(value) ?? 'is not an address'}`,
        'write host:port, for example 192.0.2.1:7401 or [2001:db8::1]:7401',
      );
    }
    return address;
  }

  section(key: string): Section {
    if (!this.has(key)) throw this.error(key, 'is missing', `add the section "${key}:"`);
    return new Section(this.#file, this.#yaml, [...this.#path, key], this.#values.get(key));
  }

  texts(key: string): readonly string[] {
    const value = this.#values.get(key);
    const texts = Array.isArray(value)
      ? value.filter((item): item is string => typeof item === 'string')
      : [];
    if (!Array.isArray(value) || texts.length !== value.length)
      throw this.error(key, 'must be a list of strings', 'write its items as "- …" lines, numbers in quotes');
    return texts;
  }

  list(key: string): readonly Section[] {
    const value = this.#values.get(key);
    if (!Array.isArray(value)) throw this.error(key, 'must be a list', 'write its items as "- …" lines');
    return value.map(
      (item: unknown, i) => new Section(this.#file, this.#yaml, [...this.#path, key, i], item),
    );
  }
}

/** The number that somebody meant with `"20000"`, `20,000`, `20 000`, `20_000` or `２００００`; null for anything else. */
function wholeNumberIn(text: string): number | null {
  const plain = text.normalize('NFKC').trim();
  const isNumber = /^\d+$/.test(plain) || /^\d{1,3}([ ,_']\d{3})+$/.test(plain);
  return isNumber ? Number(plain.replace(/\D/g, '')) : null;
}
