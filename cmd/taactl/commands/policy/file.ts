/** Handles the YAML file that holds a whole policy or changes to the policy. */

import { encode, type CborInput, type CborObject } from '#base/cbor.js';
import { decodeMap, parse } from '#base/cbor-reader.js';
import { usageError } from '#operations/cluster-client/errors.js';
import type { YamlText } from '#platform/files/yaml-text.js';
import { policyKeys, type KeyGroup, type PolicyKey } from '#state-machine/policy-keys.js';
import { isGroup, readChange, type PolicyChange } from '#state-machine/policy.js';
import { parseDuration } from '../../cli/durations.js';

/**
 * Reads a policy file. Durations are written as in flags, such as 500ms.
 * @throws CliError usage for an unknown key or an invalid value
 */
export async function readPolicyFile(file: string): Promise<CborObject> {
  const { readYamlMap } = await import('#operations/operator/genesis-making.js');
  const { value, sourceOf } = readYamlMap(file);
  const policy = keysIn(`${file}: `, policyKeys, value, sourceOf);
  changeOf(file, policy);
  return policy;
}

/** @throws CliError usage */
export async function readPolicyChange(file: string): Promise<PolicyChange> {
  const policy = await readPolicyFile(file);
  if (Object.keys(policy).length === 0) throw usageError(`${file} changes nothing`);
  return changeOf(file, policy);
}

function changeOf(file: string, policy: CborObject): PolicyChange {
  const read = parse(() => decodeMap(encode(policy), '', readChange));
  if (!read.ok) throw usageError(`${file}: ${read.error.where.replace(/^\./, '')}: ${read.error.detail}`);
  return read.value;
}

/** @param prefix what stands before the name of a key in a message */
const keysIn = (
  prefix: string,
  known: Readonly<Record<string, PolicyKey | KeyGroup>>,
  map: object,
  sourceOf: YamlText['sourceOf'],
): CborObject =>
  Object.fromEntries(
    Object.entries(map).map(([name, value]: [string, unknown]) => {
      const place = prefix + name;
      const entry = Object.hasOwn(known, name) ? known[name] : undefined;
      if (entry === undefined)
        throw usageError(`${place} is not a known key; the keys are ${Object.keys(known).join(', ')}`);
      if (!isGroup(entry)) return [name, valueIn(place, name, entry, value, sourceOf([name]))];
      if (typeof value === 'object' && value !== null)
        return [name, keysIn(`${place}.`, entry.keys, value, (path) => sourceOf([name, ...path]))];
      throw usageError(
        `${place}: write its keys below it; the keys are ${Object.keys(entry.keys).join(', ')}`,
      );
    }),
  );

/** @param typed the value as it stands in the file */
function valueIn(
  place: string,
  name: string,
  { type }: PolicyKey,
  value: unknown,
  typed = String(value),
): CborInput {
  switch (type.kind) {
    case 'duration':
    case 'period':
      return parseDuration(place, String(value));
    case 'number': {
      const number = Number(String(value).normalize('NFKC'));
      if (Number.isSafeInteger(number) && number > 0) return number;
      throw usageError(`${place} is ${type.range}, without a unit`);
    }
    case 'text':
      // YAML reads an unquoted 1.20 as the number 1.2.
      if (typeof value === 'string') return value;
      throw usageError(`${place} must be a string; put it in quotes: ${name}: "${typed}"`);
    case 'urls':
      if (Array.isArray(value) && value.every((item) => typeof item === 'string')) return value;
      throw usageError(
        `${place} is a list of URLs; write ${name}: [https://tsa.example/], or ${name}: [] for none`,
      );
    case 'approval':
      return typeof value === 'number' ? { signatures: value, roles: ['admin'] } : (value as CborObject);
  }
}
