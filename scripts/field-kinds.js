// Makes src/platform/wire/gen/field-kinds.ts for `npm run generate`. gRPC's loader gives 64-bit integers and enum values as plain strings,
// so the cluster's client needs this table to tell them from texts (src/operations/cluster-client/decode.ts).
import { loadSync } from '@grpc/proto-loader';

/** The services that the client calls. */
const SERVICES = ['AdminService', 'LogService', 'ReportService', 'SubscriberService'];

/** Null for a field that needs no decoding. An enum is named by the prefix of its values, such as `RAFT_ROLE_`. */
function kindOf({ type, typeName }) {
  const name = typeName.split('.').at(-1);
  if (type === 'TYPE_MESSAGE') return name;
  if (type === 'TYPE_ENUM') return `${name.replaceAll(/\B[A-Z]/g, '_$&').toUpperCase()}_`;
  return type.endsWith('64') ? 'int64' : null;
}

/** @param files the .proto files below `protoDir` @returns the source of the table */
export function fieldKindsOf(protoDir, files) {
  const ours = files.filter((name) => name.startsWith('taa'));
  const definitions = loadSync(ours, { includeDirs: [protoDir] });
  const methods = SERVICES.flatMap((service) => Object.values(definitions[`taa.v1.${service}`]));
  const messages = new Set(methods.map(({ responseType }) => responseType.type.name));
  const rows = [];
  // The loop also visits the messages that it adds.
  for (const name of messages) {
    const fields = definitions[`taa.v1.${name}`]?.type.field.filter((field) => kindOf(field) !== null) ?? [];
    for (const field of fields) if (field.type === 'TYPE_MESSAGE') messages.add(kindOf(field));
    const kinds = fields.map((field) => `${field.name}: '${kindOf(field)}'`);
    if (kinds.length > 0) rows.push(`  ${name}: { ${kinds.join(', ')} },\n`);
  }
  return `// Generated from proto/ by scripts/field-kinds.js.\n\nexport const fieldKinds = {\n${rows.sort().join('')}} as const;\n`;
}
