/**
 * Loads the protobuf definitions from proto/ beside package.json. The standalone SDK package embeds them instead: scripts/pack-sdk.js
 * replaces this module.
 */

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { loadSync, type Options, type PackageDefinition } from '@grpc/proto-loader';
import { findPackageRoot } from '../files/package-root.js';

export function loadDefinitions(conversion: Options): PackageDefinition {
  const protoDir = join(findPackageRoot(), 'proto');
  const files = readdirSync(protoDir, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.proto'))
    // The loader has its own google/protobuf files. On Windows it would not recognise ours as the same, and would load both.
    .filter((name) => !name.startsWith(join('google', 'protobuf')))
    .sort();
  return loadSync(files, { ...conversion, includeDirs: [protoDir] });
}
