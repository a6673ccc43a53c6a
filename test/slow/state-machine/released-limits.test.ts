/**
 * Tests that, under a released state machine version, `apply` accepts the same field values as the release did. Each field of each command
 * is set to values around every limit, and the last release judges the same bytes.
 */

import test from 'ava';
import { isMap, parse, readMap } from '#base/cbor-reader.js';
import { decode, encode, type CborMap, type CborValue } from '#base/cbor.js';
import * as commands from '#state-machine/commands/commands.js';
import { nodeCommands } from '#state-machine/commands/node-commands.js';
import { decodeSignedCommand } from '#state-machine/commands/node-signature.js';
import * as policy from '#state-machine/policy.js';
import { factFields } from '#state-machine/records/audits.js';
import { importFrom } from '../../support/cluster/builds/other-builds.js';
import {
  LAST_RELEASE,
  LAST_RELEASED_VERSION,
  releasedProgram,
  releasedVersions,
} from '../../support/cluster/builds/released-program.js';
import { filled } from '../../support/state-machine/filled-fields.js';
import { goldenStories } from '../../support/state-machine/recorded-story.js';

const around = (limits: readonly number[]) => limits.flatMap((limit) => [limit - 1, limit, limit + 1]);
const DAY = 86_400_000_000_000n;
const texts = around([1, 16, 32, 64, 128, 256, 400, 1000]).map((length) => 'A'.repeat(length));
const bytes = around([1, 16, 32, 1024, 4096, 8192, 16_384, 32_768, 65_536]).map(
  (length) => new Uint8Array(length),
);
const numbers = [
  ...around([-1000, -1, 1, 8, 16, 28, 31, 255, 366, 1000, 65_535, 1_000_000, 0xffff_ffff, 2 ** 40]),
  ...[60_000_000_000n, 3653n * DAY, 1n << 60n, 1n << 62n].flatMap((limit) => [
    limit,
    limit + 1n,
    -limit,
    -limit - 1n,
  ]),
];

function othersThan(value: CborValue): readonly CborValue[] {
  const misfits = [null, true, 'standard', 1, []];
  if (typeof value === 'string') return [...misfits, ...texts];
  if (value instanceof Uint8Array) return [...misfits, ...bytes];
  if (typeof value === 'number' || typeof value === 'bigint') return [...misfits, ...numbers];
  if (isMap(value)) return [...misfits, ...variantsOf(value)];
  if (!Array.isArray(value) || value.length === 0) return misfits;
  const [first, ...rest] = value as [CborValue, ...CborValue[]];
  const lengths = around([4, 8, 16, 64, 100]).map((length) => Array.from({ length }, () => first));
  return [...misfits, ...lengths, ...othersThan(first).map((other) => [other, ...rest])];
}

/** The map itself, with an unknown key, and with each of its values missing or replaced. */
const variantsOf = (map: CborMap): CborMap[] => [
  map,
  new Map([...map, ['unknown', 1]]),
  ...[...map].flatMap(([key, value]) => [
    new Map([...map].filter(([other]) => other !== key)),
    ...othersThan(value).map((other) => new Map([...map, [key, other]])),
  ]),
];

const stored = (value: object) => decode(encode(value as CborMap)) as CborMap;

/** One body of each kind from the golden histories, and each declared body with all its fields. */
function bodies(): (readonly [string, CborMap])[] {
  const golden = new Map<string, CborMap>();
  for (const { story } of releasedVersions.flatMap(goldenStories))
    for (const { payload } of story.entries) {
      const decoded = commands.decodeCommand(payload, LAST_RELEASED_VERSION);
      if (!decoded.ok || decoded.envelope.command.kind === 'signed') continue;
      const command = decode(decodeSignedCommand(payload).payload) as CborMap;
      golden.set(decoded.envelope.command.kind, command.get('body') as CborMap);
    }
  const declared = Object.entries(nodeCommands).flatMap(([kind, { states }]) =>
    states ? [[kind, stored(filled(states.fields))] as const] : [],
  );
  const samples = [[1n, 2n, 3n, 4n]];
  const measurements = [filled(factFields), filled(factFields, 'outage', 'tokenAudit')];
  return [
    ...golden,
    ...declared,
    ...measurements.map((facts) => ['measure', stored({ ...facts, samples })] as const),
  ];
}

async function released<Module>(path: string): Promise<Module> {
  const { directory } = await releasedProgram(LAST_RELEASE);
  return importFrom(directory, `src/${path}`);
}

test('under every released version, a command of a node is accepted exactly if the last release accepts it', async (t) => {
  const release = await released<typeof commands>('state-machine/commands/commands.js');
  const counts = { accepted: 0, refused: 0 };
  const differing = new Set<string>();
  for (const [kind, whole] of bodies())
    for (const body of variantsOf(whole)) {
      const payload = encode({ v: 1, kind, node: 'n1', nonce: new Uint8Array(16), body });
      for (const version of body === whole ? releasedVersions : [6, ...releasedVersions.slice(-2)]) {
        const { ok } = commands.decodeCommand(payload, version);
        counts[ok ? 'accepted' : 'refused'] += 1;
        const changed = [...whole.keys()].filter((key) => whole.get(key) !== body.get(key));
        if (ok !== release.decodeCommand(payload, version).ok)
          differing.add(`${kind}.${changed.join()} at ${version}`);
      }
    }
  t.deepEqual([...differing], []);
  t.true(counts.accepted > 1000 && counts.refused > 1000);
});

test('a change of the policy is read exactly as the last release reads it', async (t) => {
  const release = await released<typeof policy>('state-machine/policy.js');
  const reader = await released<{ readMap: typeof readMap; parse: typeof parse }>('base/cbor-reader.js');
  const keys = Object.entries(policy.policyField.fields ?? {}).filter(
    ([name, { since = 5 }]) => name !== 'version' && since <= LAST_RELEASED_VERSION,
  );
  const approval = { signatures: 2, roles: ['admin'] };
  const whole = stored({
    ...filled(Object.fromEntries(keys)),
    approvals: { permits: approval, routine: approval },
  });
  let accepted = 0;
  for (const change of variantsOf(whole)) {
    const now = parse(() => readMap(change, 'change', policy.readChange));
    const then = reader.parse(() => reader.readMap(change, 'change', release.readChange));
    t.deepEqual(now.ok && now.value, then.ok && then.value);
    if (now.ok) accepted += 1;
  }
  t.true(accepted > 100);
});
