// The reference page of all record types, made from their compiled declarations in src/state-machine/records/.
import { code, compiled } from './markdown.js';

/** One row for each field, followed by the rows of the fields inside it. */
const rowsOf = (fields, version, prefix = '') =>
  Object.entries(fields).flatMap(([key, field]) => {
    const since = Math.max(version, field.since ?? 0);
    const values = field.values === undefined ? '' : ` Values: ${field.values.map(code).join(', ')}.`;
    const cells = [
      code(prefix + key),
      field.cbor,
      field.isOptional ? 'yes' : 'no',
      since,
      field.meaning + values,
    ];
    const inside = `${prefix}${key}${field.cbor.startsWith('array') ? '[]' : ''}.`;
    return [`| ${cells.join(' | ')} |`, ...rowsOf(field.fields ?? {}, since, inside)];
  });

const table = (fields, version) =>
  [
    '| Field | CBOR type | Optional | Since | Meaning |',
    '| --- | --- | --- | --- | --- |',
    ...rowsOf(fields, version),
  ].join('\n');

export async function recordsPage() {
  const { recordTypes, retentionClasses } = await compiled('state-machine/records.js');
  const { headFields } = await compiled('state-machine/records/declaration.js');
  const classes = Object.entries(retentionClasses).map(
    ([name, { minimumYears }]) => `${code(name)} ${minimumYears}`,
  );
  const types = Object.keys(recordTypes).sort();
  const sections = types.map((type) => {
    const { says, retention, since, fields } = recordTypes[type];
    return `## ${type}\n\n${says}\n\nThe retention class is ${code(retention)}. The type exists since version ${since}.\n\n${table(fields, since)}\n`;
  });
  return `# Record types

Made from \`src/state-machine/records/\` by \`npm run generate\`.

Each leaf of the audit log is one record: a map with text keys in deterministic CBOR. This page lists every type with all its fields.
\`taactl audit get LEAF\` shows the record at a leaf.

${types.map((type) => `[${type}](#${type.toLowerCase()})`).join(', ')}

## How to read the tables

- A verifier must ignore fields that it does not know, because later versions add fields, values and types.
- \`uint\` is an integer from 0 to 2⁵³ − 1, \`int\` is one within ±(2⁵³ − 1), and \`int64\` is a signed 64-bit integer. \`text\` is a text
  string, and \`bytes\` is a byte string.
- An optional field is left out when it has no value. A field is null only where its type says so.
- \`a.b\` is the field \`b\` of the map \`a\`, and \`a[].b\` is that field in each map of the array \`a\`.
- *Since* is the first version of the state machine that writes the field. Version 5 is the oldest one that was released.
- *TAI ns* are nanoseconds on the TAI timescale, as in all evidence. A *leaf* is the index of a record in the log, from 0.
- A *salted hash* is SHA-256(salt ‖ contents). It names a *detached body* or a document, which is kept beside the log.
- Where \`statement\`, \`signature\`, \`signer\` and \`algorithm\` are all optional, the cluster can also make the record by itself. Such a
  record has none of them, and names its cause in \`service\`, \`recovery\` or \`extends\`.
- The retention class says for how many years a record is kept at least: ${classes.join(', ')}.

## Fields of every record

${table(headFields, 5)}

${sections.join('\n')}`;
}
