/**
 * Computes and checks the code seal: the hashes of all code, in any module, that the state machine's `apply` can reach. Replaying recorded
 * commands cannot show that a changed parser still refuses every input that a release refuses. So each change of that code needs a person's
 * confirmation that the released versions behave as before.
 */

import { readFileSync } from 'node:fs';
import { fixture } from '../../evidence/fixtures.js';
import { reachableCode, type Root } from './reachable-code.js';

/** Apply, the state before and after it, and everything that a node hands to it. */
const roots: readonly Root[] = [
  {
    file: './src/state-machine/state-machine.js',
    name: 'ReplicatedStateMachine',
    methods: ['apply', 'snapshot'],
  },
  { file: './src/state-machine/state-machine.js', name: 'bootstrapStateMachine' },
  { file: './src/state-machine/state-machine.js', name: 'restoreStateMachine' },
  { file: './src/state-machine/audits/statements.js', name: 'statementCodec' },
  { file: './src/base/crypto.js', name: 'nodeVerifier' },
  { file: './src/evidence/genesis.js', name: 'decodeGenesis' },
  { file: './src/raft/configuration.js', name: 'toApplicableEntry' },
];

/** By source file or npm package: the hash of its sealed code or its version, and why that last changed. */
export type CodeSeal = Readonly<Record<string, { readonly is: string; readonly reason?: string }>>;

export const codeSealFile = fixture('state-machine-code-seal.json');
export const readCodeSeal = (): CodeSeal => JSON.parse(readFileSync(codeSealFile, 'utf8')) as CodeSeal;

export const readBuilt = (file: string): string =>
  readFileSync(new URL(`../../../../${file}`, import.meta.url), 'utf8');

/** The versions of the packages and of their own dependencies, each at the place where npm installs it. */
function versionsOf(names: Iterable<string>): [string, string][] {
  type Locked = Record<string, { version: string; dependencies?: object }>;
  const { packages } = JSON.parse(readBuilt('../package-lock.json')) as { packages: Locked };
  const places = new Set([...names].map((name) => `node_modules/${name}`));
  for (const place of places)
    for (const name of Object.keys(packages[place]?.dependencies ?? {})) {
      const nested = `${place}/node_modules/${name}`;
      places.add(nested in packages ? nested : `node_modules/${name}`);
    }
  return [...places].map((place) => {
    const name = place.replace('node_modules/', '');
    const version = packages[place]?.version;
    // Otherwise the code behind the import would be outside the seal.
    if (version === undefined)
      throw new Error(`the import of ${name} cannot be followed: no such package is locked`);
    return [name, version];
  });
}

/** What apply reaches now, by source file or npm package. */
export function codeOfApply(read = readBuilt): ReadonlyMap<string, string> {
  const { hashes, packages } = reachableCode(roots, read);
  const files = [...hashes].map(([file, hash]) => [file.replace(/^\.\/(.*)js$/, '$1ts'), hash] as const);
  return new Map([...files, ...versionsOf(packages)]);
}

/** The files and packages that have changed, or that apply has begun or ceased to reach. */
export const unsealed = (code: ReadonlyMap<string, string>, seal: CodeSeal): string[] =>
  [...new Set([...code.keys(), ...Object.keys(seal)])]
    .filter((name) => code.get(name) !== seal[name]?.is)
    .sort();

export const adviceOn = (names: readonly string[]): string =>
  [
    'Code that apply reaches has changed:',
    ...names.map((name) => `  ${name}`),
    'Nodes of two releases must accept and record exactly the same, or their cluster splits. Do one of these:',
    '1. If apply is to behave differently, open a state machine version as docs/internals/recipes.md says. Keep the released versions as they are, and reseal.',
    '2. If a program is to accept more input, leave the frozen reader alone, and make its callers tolerant.',
    '3. If the behaviour is the same for every input, reseal with a reason for each file:',
    `   npm run seal -- ${names.map((name) => `--reseal '${name}=REASON'`).join(' ')}`,
  ].join('\n');

/**
 * @param given each as `FILE=REASON`
 * @returns the new seal, or a sentence for each mistake
 */
export function resealed(
  code: ReadonlyMap<string, string>,
  seal: CodeSeal,
  given: readonly string[],
): { readonly seal: CodeSeal } | { readonly mistakes: readonly string[] } {
  const reasons = new Map(
    given.map((text) => {
      const [name = '', ...reason] = text.split('=');
      return [name.trim(), reason.join('=').trim()];
    }),
  );
  const changed = unsealed(code, seal);
  const mistakes = [
    ...changed
      .filter((name) => ['', 'REASON'].includes(reasons.get(name) ?? ''))
      .map((name) => `${name} has changed, and needs a reason.`),
    ...[...reasons.keys()]
      .filter((name) => !changed.includes(name))
      .map((name) => `${name} has no change that apply reaches.`),
  ];
  if (mistakes.length > 0) return { mistakes };
  const entries = [...code]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, is]) => [name, reasons.has(name) ? { is, reason: reasons.get(name) } : seal[name]]);
  return { seal: Object.fromEntries(entries) as CodeSeal };
}

/** One line for each file, so that a review shows each new hash beside its reason. */
export const formatCodeSeal = (seal: CodeSeal): string =>
  `{\n${Object.entries(seal)
    .map(([name, entry]) => `  ${JSON.stringify(name)}: ${JSON.stringify(entry)}`)
    .join(',\n')}\n}\n`;
