// The reference page of the policy keys, made from their compiled table.
import { code, compiled, made, table } from './markdown.js';

const units = { d: 86_400_000_000_000n, s: 1_000_000_000n, ms: 1_000_000n, ns: 1n };

function defaultText(value) {
  if (value === null) return 'not set';
  if (typeof value !== 'bigint') return value.length === 0 ? 'empty' : code(value);
  const [unit, size] = Object.entries(units).find(([, ns]) => value % ns === 0n);
  return code(`${value / size}${unit}`);
}

const rowsOf = (entries, prefix = '', version = 5) =>
  Object.entries(entries).flatMap(([name, { keys, since = version, ...key }]) =>
    keys === undefined
      ? [[code(prefix + name), key.meaning, defaultText(key.default), key.type.range, since]]
      : rowsOf(keys, `${name}.`, since),
  );

export async function policy() {
  const { policyKeys } = await compiled('state-machine/policy-keys.js');
  const { FIRST_LIMITS } = await compiled('operations/operator/genesis-making.js');
  return `# Policy keys

${made('src/state-machine/policy-keys.ts')}

The policy holds every setting that can change a verdict or a record, so it is the same on all nodes. The genesis contains the first policy,
and [\`taactl policy change\`](../guides/service.md#policy) orders the next. The file names only the keys that change:

\`\`\`yaml
audit: { limit: 250ms, interval: 30s }
approvals: { permits: 2 }
\`\`\`

${table(['Key', 'Meaning', 'Default', 'Range', 'Since'], rowsOf(policyKeys))}

A new genesis states \`taaAlarm\` as ${defaultText(FIRST_LIMITS.taaAlarm)} and \`taaStop\` as ${defaultText(FIRST_LIMITS.taaStop)}, unless its policy file says otherwise. The
defaults of these two keys apply to a genesis of release 0.6 or earlier.

*Since* is the first state machine version that knows the key. \`taactl client set-policy\` overrides values of \`audit\` and \`maxTokens\` for
one device.
`;
}
