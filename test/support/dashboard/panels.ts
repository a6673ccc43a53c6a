/** Reads the dashboard for Grafana in deploy. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { findPackageRoot } from '#platform/files/package-root.js';

export const DASHBOARD = 'deploy/grafana/taa.json';

export interface Target {
  readonly refId: string;
  readonly expr: string;
  /** Absent if the panel lists the values of one label. */
  readonly legendFormat?: string;
}

export interface MappingResult {
  readonly text?: string;
  readonly color?: string;
}

export type Mapping =
  | { readonly type: 'value'; readonly options: Readonly<Record<string, MappingResult>> }
  | {
      readonly type: 'range';
      readonly options: { readonly from: number; readonly to: number | null; readonly result: MappingResult };
    }
  | { readonly type: 'regex'; readonly options: { readonly pattern: string; readonly result: MappingResult } }
  | { readonly type: 'special' };

export interface Panel {
  readonly id: number;
  readonly title: string;
  readonly type: string;
  readonly datasource?: { readonly uid: string };
  readonly gridPos: { readonly x: number; readonly y: number; readonly w: number; readonly h: number };
  readonly targets?: readonly Target[];
  readonly fieldConfig?: { readonly defaults: { readonly mappings?: readonly Mapping[] } };
  readonly options?: {
    readonly reduceOptions?: { readonly fields: string; readonly values: boolean; readonly limit?: number };
  };
}

export const { panels } = JSON.parse(readFileSync(join(findPackageRoot(), DASHBOARD), 'utf8')) as {
  readonly panels: readonly Panel[];
};
